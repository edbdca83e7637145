# SPDX-License-Identifier: Apache-2.0
# fish completion for kmeta-info; written by tools/generate, do not edit

# Directories, segments and checkpoints among the files that fish offers to any command.
function __kmeta_info_addresses
    complete -C "__kmeta_info_any_command "(commandline -ct) |
        string match -r '^[^\t]*(?:/|\.(?:log|checkpoint)(?:\.(?:gz|zst|lz4))?)(?=\t|$)'
end

complete -c kmeta-info -f -a '(__kmeta_info_addresses)'
complete -c kmeta-info -l partitions -d 'Compare the partition directories with the metadata'
complete -c kmeta-info -l static-voters -x -d 'The node IDs in controller.quorum.voters'
complete -c kmeta-info -s v -l verbose -d 'Do not limit the output to one screen'
complete -c kmeta-info -l config -x -d 'Also read this server.properties'
complete -c kmeta-info -l accept-unknown -d 'Do not fail on records from a newer Kafka release or another distribution'
complete -c kmeta-info -l command-config -x -d 'Client properties (TLS, SASL) for HOST:PORT'
complete -c kmeta-info -l timeout -x -d 'How long to wait for HOST:PORT (default: 10s)'
complete -c kmeta-info -l dialect -x -a 'auto 2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3 4.4' -d 'Use this Kafka release\'s record layouts: 2.8, 3.2, ... (default: auto)'
complete -c kmeta-info -s o -l output -x -a 'text\t"default" json\t"one line per directory" sh\t"a script that runs the steps"' -d 'Output format'
complete -c kmeta-info -l json -d 'Same as -o json'
complete -c kmeta-info -l wide -d 'Do not wrap or shorten lines on a terminal'
complete -c kmeta-info -l no-pager -d 'Do not use a pager'
complete -c kmeta-info -l color -x -a 'auto\t"on a terminal" always never' -d 'Use colors'
complete -c kmeta-info -l utc -d 'Use UTC instead of local time'
complete -c kmeta-info -l show-secrets -d 'Print credentials and sensitive configs'
complete -c kmeta-info -l progress -x -a 'auto\t"on a terminal" always never' -d 'Show progress'
complete -c kmeta-info -s q -l quiet -d 'Print only errors on standard error'
complete -c kmeta-info -l bootstrap-server -x -d 'Broker to connect to (Kafka 3.9+)'
complete -c kmeta-info -l bootstrap-controller -x -d 'Controller to connect to'
complete -c kmeta-info -s s -l snapshot -x -d 'Read this file, or a directory\'s newest snapshot'
complete -c kmeta-info -l directory -x -d 'Read this directory'
complete -c kmeta-info -s h -l help -d 'Print this help; -h prints a short version'
complete -c kmeta-info -s V -l version -d 'Print the version'
