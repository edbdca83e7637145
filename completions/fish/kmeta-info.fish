# SPDX-License-Identifier: Apache-2.0
# fish completion for kmeta-info; written by tools/generate, do not edit

# Directories, segments and checkpoints among the files that fish offers to any command.
function __kmeta_info_addresses
    complete -C "__kmeta_info_any_command "(commandline -ct) |
        string match -r '^[^\t]*(?:/|\.(?:log|checkpoint)(?:\.(?:gz|zst|lz4))?)(?=\t|$)'
end

complete -c kmeta-info -f -a '(__kmeta_info_addresses)'
complete -c kmeta-info -l partitions -d 'Compare directories of partitions with the state'
complete -c kmeta-info -l static-voters -x -d 'The voters that the servers are configured with'
complete -c kmeta-info -s v -l verbose -d 'All facts, causes and notes, however long'
complete -c kmeta-info -l config -x -d 'The server.properties of a node'
complete -c kmeta-info -l accept-unknown -d 'Do not fail on records of newer or other software'
complete -c kmeta-info -l command-config -x -d 'With HOST:PORT: properties file of a client'
complete -c kmeta-info -l timeout -x -d 'With HOST:PORT: how long to wait; default 10s'
complete -c kmeta-info -l dialect -x -a 'auto 2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3 4.4' -d 'Use the record layouts of this release: 2.8, 3.2, ...; default auto'
complete -c kmeta-info -s o -l output -x -a 'text\t"for people, the default" json\t"one line per directory" sh\t"a script that makes the changes of the steps"' -d 'The format'
complete -c kmeta-info -l json -d 'The same as -o json'
complete -c kmeta-info -l wide -d 'Do not wrap or shorten lines on a terminal'
complete -c kmeta-info -l no-pager -d 'Use no pager on a terminal'
complete -c kmeta-info -l color -x -a 'auto\t"on a terminal" always never' -d 'Colours'
complete -c kmeta-info -l utc -d 'Times in UTC, not local time'
complete -c kmeta-info -l show-secrets -d 'Print credentials and sensitive configs'
complete -c kmeta-info -l progress -x -a 'auto\t"on a terminal" always never' -d 'A progress line'
complete -c kmeta-info -s q -l quiet -d 'Print only errors as messages'
complete -c kmeta-info -l bootstrap-server -x -d 'An input: HOST:PORT of a broker'
complete -c kmeta-info -l bootstrap-controller -x -d 'An input: HOST:PORT of a controller'
complete -c kmeta-info -s s -l snapshot -x -d 'An input, as for kafka-metadata-shell'
complete -c kmeta-info -l directory -x -d 'The same as --snapshot'
complete -c kmeta-info -s h -l help -d 'Print this help'
complete -c kmeta-info -s V -l version -d 'Print the version'
