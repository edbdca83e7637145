# SPDX-License-Identifier: Apache-2.0
# fish completion for kmeta-collect; written by tools/generate, do not edit

# Directories, segments and checkpoints among the files that fish offers to any command.
function __kmeta_collect_addresses
    complete -C "__kmeta_collect_any_command "(commandline -ct) |
        string match -r '^[^\t]*(?:/|\.(?:log|checkpoint)(?:\.(?:gz|zst|lz4))?)(?=\t|$)'
end

complete -c kmeta-collect -f -a '(__kmeta_collect_addresses)'
complete -c kmeta-collect -l out -x -d 'Output archive, or - for standard output'
complete -c kmeta-collect -l skip-checksums -d 'Do not verify each partition\'s last segment'
complete -c kmeta-collect -l dialect -x -a 'auto 2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3 4.4' -d 'Accepted and ignored'
complete -c kmeta-collect -l mode -x -d 'File permissions, such as 640 (default: 600)'
complete -c kmeta-collect -l color -x -a 'auto\t"on a terminal" always never' -d 'Use colors'
complete -c kmeta-collect -l utc -d 'Use UTC instead of local time'
complete -c kmeta-collect -l show-secrets -d 'Accepted and ignored'
complete -c kmeta-collect -l progress -x -a 'auto\t"on a terminal" always never' -d 'Show progress'
complete -c kmeta-collect -s q -l quiet -d 'Print only errors'
complete -c kmeta-collect -s h -l help -d 'Print this help; -h prints a short version'
complete -c kmeta-collect -s V -l version -d 'Print the version'
