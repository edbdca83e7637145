# SPDX-License-Identifier: Apache-2.0
# fish completion for kmeta-history; written by tools/generate, do not edit

# Directories, segments and checkpoints among the files that fish offers to any command.
function __kmeta_history_addresses
    complete -C "__kmeta_history_any_command "(commandline -ct) |
        string match -r '^[^\t]*(?:/|\.(?:log|checkpoint)(?:\.(?:gz|zst|lz4))?)(?=\t|$)'
end

complete -c kmeta-history -f -a '(__kmeta_history_addresses)'
complete -c kmeta-history -l since -x -d 'From this offset, time or snapshot on: 1500, 14:05, -1h, snapshot'
complete -c kmeta-history -l until -x -d 'Up to this end offset, time or snapshot, as INPUT@POINT'
complete -c kmeta-history -l topic -x -d 'Only these topics: names, globs, ids'
complete -c kmeta-history -l not-topic -x -d 'Leave out these topics'
complete -c kmeta-history -l broker -x -d 'Only what names these brokers: numbers, ranges'
complete -c kmeta-history -l offset -x -d 'Only these offsets: A, A..B, A.. or ..B, both ends included'
complete -c kmeta-history -l time -x -d 'Only these times: 2026-11-24T14:05[Z], 14:05, -10m, now'
complete -c kmeta-history -l ignore -x -d 'Ignore these fields, such as partitionEpoch'
complete -c kmeta-history -n 'not __fish_contains_opt brokers elections unclean' -l leaders -d 'The active controllers, one after another'
complete -c kmeta-history -n 'not __fish_contains_opt leaders brokers' -l elections -d 'Every change of a partition\'s leader'
complete -c kmeta-history -n 'not __fish_contains_opt leaders brokers' -l unclean -d 'Only elections that may have lost records'
complete -c kmeta-history -n 'not __fish_contains_opt tail' -s n -l limit -x -d 'At most N lines'
complete -c kmeta-history -n 'not __fish_contains_opt -s n limit -s f follow' -l tail -x -d 'Only the last N lines'
complete -c kmeta-history -n 'not __fish_contains_opt leaders elections unclean' -l brokers -d 'Registrations, fencing and restarts of all brokers'
complete -c kmeta-history -l partial -d 'Accept a log that begins late, and mark what is unknown'
complete -c kmeta-history -n 'not __fish_contains_opt -s f follow' -l reverse -d 'The newest change first'
complete -c kmeta-history -n 'not __fish_contains_opt reverse tail' -s f -l follow -d 'Wait for new records'
complete -c kmeta-history -l accept-unknown -d 'Do not fail on records of newer or other software'
complete -c kmeta-history -l command-config -x -d 'With HOST:PORT: properties file of a client'
complete -c kmeta-history -l timeout -x -d 'With HOST:PORT: how long to wait; default 10s'
complete -c kmeta-history -l dialect -x -a 'auto 2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3 4.4' -d 'Use the record layouts of this release: 2.8, 3.2, ...; default auto'
complete -c kmeta-history -s o -l output -x -a 'text\t"for people, the default" json\t"one line per change" csv\t"one row per change"' -d 'The format'
complete -c kmeta-history -l json -d 'The same as -o json'
complete -c kmeta-history -l wide -d 'Do not wrap or shorten lines on a terminal'
complete -c kmeta-history -l no-pager -d 'Use no pager on a terminal'
complete -c kmeta-history -l color -x -a 'auto\t"on a terminal" always never' -d 'Colours'
complete -c kmeta-history -l utc -d 'Times in UTC, not local time'
complete -c kmeta-history -l show-secrets -d 'Print credentials and sensitive configs'
complete -c kmeta-history -l progress -x -a 'auto\t"on a terminal" always never' -d 'A progress line'
complete -c kmeta-history -s q -l quiet -d 'Print only errors as messages'
complete -c kmeta-history -s s -l snapshot -x -d 'An input, as for kafka-metadata-shell'
complete -c kmeta-history -l directory -x -d 'The same as --snapshot'
complete -c kmeta-history -s h -l help -d 'Print this help'
complete -c kmeta-history -s V -l version -d 'Print the version'
