# SPDX-License-Identifier: Apache-2.0
# fish completion for kmeta-salvage; written by tools/generate, do not edit

# Directories, segments and checkpoints among the files that fish offers to any command.
function __kmeta_salvage_addresses
    complete -C "__kmeta_salvage_any_command "(commandline -ct) |
        string match -r '^[^\t]*(?:/|\.(?:log|checkpoint)(?:\.(?:gz|zst|lz4))?)(?=\t|$)'
end

complete -c kmeta-salvage -f -a '(__kmeta_salvage_addresses)'
complete -c kmeta-salvage -l out -x -d 'Output directory'
complete -c kmeta-salvage -l past-holes -d 'Build a snapshot from all valid records, including those after an unrecoverable gap'
complete -c kmeta-salvage -l dialect -x -a 'auto 2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3 4.4' -d 'Use this Kafka release\'s record layouts: 2.8, 3.2, ... (default: auto)'
complete -c kmeta-salvage -s o -l output -x -a 'text\t"default" json\t"one line per offset range or loss, and a summary" sh\t"a script that runs the steps"' -d 'Output format'
complete -c kmeta-salvage -s n -l dry-run -d 'Show what would be done, without writing anything'
complete -c kmeta-salvage -l no-verify -d 'Skip verification after writing'
complete -c kmeta-salvage -l mode -x -d 'File permissions, such as 640 (default: 600)'
complete -c kmeta-salvage -l json -d 'Same as -o json'
complete -c kmeta-salvage -l wide -d 'Do not wrap or shorten lines on a terminal'
complete -c kmeta-salvage -l no-pager -d 'Do not use a pager'
complete -c kmeta-salvage -l color -x -a 'auto\t"on a terminal" always never' -d 'Use colors'
complete -c kmeta-salvage -l utc -d 'Use UTC instead of local time'
complete -c kmeta-salvage -l show-secrets -d 'Print credentials and sensitive configs'
complete -c kmeta-salvage -l progress -x -a 'auto\t"on a terminal" always never' -d 'Show progress'
complete -c kmeta-salvage -s q -l quiet -d 'Print only errors'
complete -c kmeta-salvage -s h -l help -d 'Print this help; -h prints a short version'
complete -c kmeta-salvage -s V -l version -d 'Print the version'
