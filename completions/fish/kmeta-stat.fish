# SPDX-License-Identifier: Apache-2.0
# fish completion for kmeta-stat; written by tools/generate, do not edit

# Directories, segments and checkpoints among the files that fish offers to any command.
function __kmeta_stat_addresses
    complete -C "__kmeta_stat_any_command "(commandline -ct) |
        string match -r '^[^\t]*(?:/|\.(?:log|checkpoint)(?:\.(?:gz|zst|lz4))?)(?=\t|$)'
end

complete -c kmeta-stat -f -a '(__kmeta_stat_addresses)'
complete -c kmeta-stat -l since -x -d 'From this offset, time or snapshot on: 1500, 14:05, -1h, snapshot'
complete -c kmeta-stat -l until -x -d 'Up to this end offset, time or snapshot, as INPUT@POINT'
complete -c kmeta-stat -l topic -x -d 'Only these topics: names, globs, ids'
complete -c kmeta-stat -l not-topic -x -d 'Leave out these topics'
complete -c kmeta-stat -l broker -x -d 'Only what names these brokers: numbers, ranges'
complete -c kmeta-stat -l offset -x -d 'Only these offsets: A, A..B, A.. or ..B, both ends included'
complete -c kmeta-stat -l time -x -d 'Only these times: 2026-11-24T14:05[Z], 14:05, -10m, now'
complete -c kmeta-stat -l schemas -x -d 'Decode unknown records by Kafka\'s JSON files there'
complete -c kmeta-stat -l accept-unknown -d 'Do not fail on records of newer or other software'
complete -c kmeta-stat -l command-config -x -d 'With HOST:PORT: properties file of a client'
complete -c kmeta-stat -l timeout -x -d 'With HOST:PORT: how long to wait; default 10s'
complete -c kmeta-stat -l dialect -x -a 'auto 2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3 4.4' -d 'Use the record layouts of this release: 2.8, 3.2, ...; default auto'
complete -c kmeta-stat -s o -l output -x -a 'text\t"for people, the default" json\t"one line per input"' -d 'The format'
complete -c kmeta-stat -l top -x -d 'Print the first N topics and brokers; default 10'
complete -c kmeta-stat -l json -d 'The same as -o json'
complete -c kmeta-stat -l wide -d 'Do not wrap or shorten lines on a terminal'
complete -c kmeta-stat -l no-pager -d 'Use no pager on a terminal'
complete -c kmeta-stat -l color -x -a 'auto\t"on a terminal" always never' -d 'Colours'
complete -c kmeta-stat -l utc -d 'Times in UTC, not local time'
complete -c kmeta-stat -l show-secrets -d 'Print credentials and sensitive configs'
complete -c kmeta-stat -l progress -x -a 'auto\t"on a terminal" always never' -d 'A progress line'
complete -c kmeta-stat -s q -l quiet -d 'Print only errors as messages'
complete -c kmeta-stat -l bootstrap-server -x -d 'An input: HOST:PORT of a broker'
complete -c kmeta-stat -l bootstrap-controller -x -d 'An input: HOST:PORT of a controller'
complete -c kmeta-stat -s s -l snapshot -x -d 'An input, as for kafka-metadata-shell'
complete -c kmeta-stat -l directory -x -d 'The same as --snapshot'
complete -c kmeta-stat -s h -l help -d 'Print this help'
complete -c kmeta-stat -s V -l version -d 'Print the version'
