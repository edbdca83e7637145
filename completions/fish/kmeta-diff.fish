# SPDX-License-Identifier: Apache-2.0
# fish completion for kmeta-diff; written by tools/generate, do not edit

# Directories, segments and checkpoints among the files that fish offers to any command.
function __kmeta_diff_addresses
    complete -C "__kmeta_diff_any_command "(commandline -ct) |
        string match -r '^[^\t]*(?:/|\.(?:log|checkpoint)(?:\.(?:gz|zst|lz4))?)(?=\t|$)'
end

# The given words that are not yet in the typed list, each after that list.
function __kmeta_diff_list
    set -l typed (commandline -ct | string replace -r '^--[a-z-]+=' '')
    set -l before (string match -r '^.*,' -- $typed)
    for word in $argv
        contains -- $word (string split , -- $before)
        or printf '%s\n' "$before$word"
    end
end

complete -c kmeta-diff -f -a '(__kmeta_diff_addresses)'
complete -c kmeta-diff -l since -x -d 'From this offset, time or snapshot on: 1500, 14:05, -1h, snapshot'
complete -c kmeta-diff -l until -x -d 'Up to this end offset, time or snapshot, as INPUT@POINT'
complete -c kmeta-diff -l topic -x -d 'Only these topics: names, globs, ids'
complete -c kmeta-diff -l not-topic -x -d 'Leave out these topics'
complete -c kmeta-diff -l broker -x -d 'Only what names these brokers: numbers, ranges'
complete -c kmeta-diff -n 'not __fish_contains_opt log' -l only -x -a '(__kmeta_diff_list voter feature zk-migration broker controller topic partition config quota producer-ids acl scram token)' -d 'Only these kinds'
complete -c kmeta-diff -n 'not __fish_contains_opt log' -l ignore -x -d 'Ignore these fields, such as brokerEpoch or directories'
complete -c kmeta-diff -n 'not __fish_contains_opt log' -l by-name -d 'Compare two clusters: by names, without ids and leaders'
complete -c kmeta-diff -l exclude -x -d 'With --by-name or -o sh: leave out topics or paths'
complete -c kmeta-diff -l prefix -x -d 'With --by-name: drop this from topics, such as prod.'
complete -c kmeta-diff -l default -x -d 'With --by-name: NAME=VALUE is the same as not set'
complete -c kmeta-diff -n 'not __fish_contains_opt only ignore by-name from-log -s n limit stat' -l log -d 'Compare two logs batch by batch instead'
complete -c kmeta-diff -n 'not __fish_contains_opt log' -l from-log -d 'Replay only segments, no checkpoints'
complete -c kmeta-diff -l accept-unknown -d 'Do not fail on records of newer or other software'
complete -c kmeta-diff -l command-config -x -d 'With HOST:PORT: properties file of a client'
complete -c kmeta-diff -l timeout -x -d 'With HOST:PORT: how long to wait; default 10s'
complete -c kmeta-diff -l dialect -x -a 'auto 2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3 4.4' -d 'Use the record layouts of this release: 2.8, 3.2, ...; default auto'
complete -c kmeta-diff -s o -l output -x -a 'text\t"for people, the default" json\t"one line per change" sh\t"the calls of Kafka's tools that make the changes"' -d 'The format'
complete -c kmeta-diff -n 'not __fish_contains_opt log' -s n -l limit -x -d 'Print at most N changes'
complete -c kmeta-diff -n 'not __fish_contains_opt log' -l stat -d 'Print only counts by kind'
complete -c kmeta-diff -s v -l verbose -d 'Also list partitions that differ only in epochs or ISR order'
complete -c kmeta-diff -l json -d 'The same as -o json'
complete -c kmeta-diff -l wide -d 'Do not wrap or shorten lines on a terminal'
complete -c kmeta-diff -l no-pager -d 'Use no pager on a terminal'
complete -c kmeta-diff -l color -x -a 'auto\t"on a terminal" always never' -d 'Colours'
complete -c kmeta-diff -l utc -d 'Times in UTC, not local time'
complete -c kmeta-diff -l show-secrets -d 'Print credentials and sensitive configs'
complete -c kmeta-diff -l progress -x -a 'auto\t"on a terminal" always never' -d 'A progress line'
complete -c kmeta-diff -s q -l quiet -d 'Print only errors as messages'
complete -c kmeta-diff -l bootstrap-server -x -d 'An input: HOST:PORT of a broker'
complete -c kmeta-diff -l bootstrap-controller -x -d 'An input: HOST:PORT of a controller'
complete -c kmeta-diff -s s -l snapshot -x -d 'An input, as for kafka-metadata-shell'
complete -c kmeta-diff -l directory -x -d 'The same as --snapshot'
complete -c kmeta-diff -s h -l help -d 'Print this help'
complete -c kmeta-diff -s V -l version -d 'Print the version'
