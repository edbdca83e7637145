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
complete -c kmeta-diff -l since -x -d 'Start at this point: 1500, 14:05, -1h or snapshot'
complete -c kmeta-diff -l until -x -d 'Stop at this point; 14:05 includes that minute'
complete -c kmeta-diff -l topic -x -d 'Only these topics (name, glob or ID)'
complete -c kmeta-diff -l not-topic -x -d 'Exclude these topics'
complete -c kmeta-diff -l broker -x -d 'Only these brokers (IDs or ranges)'
complete -c kmeta-diff -n 'not __fish_contains_opt log' -l only -x -a '(__kmeta_diff_list voter feature zk-migration broker controller topic partition config quota producer-ids acl scram token)' -d 'Only these kinds'
complete -c kmeta-diff -n 'not __fish_contains_opt log' -l ignore -x -d 'Ignore these fields, such as brokerEpoch or directories'
complete -c kmeta-diff -n 'not __fish_contains_opt log' -l by-name -d 'Compare two clusters, ignoring IDs and leaders'
complete -c kmeta-diff -l exclude -x -d 'With --summary, --by-name or -o sh, exclude topics or paths'
complete -c kmeta-diff -l prefix -x -d 'With --by-name, strip this prefix from topic names'
complete -c kmeta-diff -l default -x -d 'With --by-name, treat NAME=VALUE as unset'
complete -c kmeta-diff -n 'not __fish_contains_opt only ignore by-name from-log partial -s n limit summary name-only stat' -l log -d 'Find the batch at which two logs diverge'
complete -c kmeta-diff -n 'not __fish_contains_opt log' -l from-log -d 'Ignore snapshots, and replay the log segments'
complete -c kmeta-diff -n 'not __fish_contains_opt log' -l partial -d 'Accept states with unknown values'
complete -c kmeta-diff -l accept-unknown -d 'Do not fail on records from a newer Kafka release or another distribution'
complete -c kmeta-diff -l command-config -x -d 'Client properties (TLS, SASL) for HOST:PORT'
complete -c kmeta-diff -l timeout -x -d 'How long to wait for HOST:PORT (default: 10s)'
complete -c kmeta-diff -l dialect -x -a 'auto 2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3 4.4' -d 'Use this Kafka release\'s record layouts: 2.8, 3.2, ... (default: auto)'
complete -c kmeta-diff -s o -l output -x -a 'text\t"default" json\t"one line per change" sh\t"a script that applies the changes with Kafka's tools" reassignment\t"the file for kafka-reassign-partitions"' -d 'Output format'
complete -c kmeta-diff -n 'not __fish_contains_opt log' -s n -l limit -x -d 'Print at most N changes'
complete -c kmeta-diff -n 'not __fish_contains_opt log' -l summary -d 'One line per operation (the default on a terminal)'
complete -c kmeta-diff -n 'not __fish_contains_opt log' -l name-only -d 'Print only the changed paths'
complete -c kmeta-diff -n 'not __fish_contains_opt log' -l stat -d 'Print only the number of changes of each kind'
complete -c kmeta-diff -s v -l verbose -d 'List every change'
complete -c kmeta-diff -l json -d 'Same as -o json'
complete -c kmeta-diff -l wide -d 'Do not wrap or shorten lines on a terminal'
complete -c kmeta-diff -l no-pager -d 'Do not use a pager'
complete -c kmeta-diff -l color -x -a 'auto\t"on a terminal" always never' -d 'Use colors'
complete -c kmeta-diff -l utc -d 'Use UTC instead of local time'
complete -c kmeta-diff -l show-secrets -d 'Print credentials and sensitive configs'
complete -c kmeta-diff -l progress -x -a 'auto\t"on a terminal" always never' -d 'Show progress'
complete -c kmeta-diff -s q -l quiet -d 'Print only errors, --stat, a script or a reassignment'
complete -c kmeta-diff -l bootstrap-server -x -d 'Broker to connect to (Kafka 3.9+)'
complete -c kmeta-diff -l bootstrap-controller -x -d 'Controller to connect to'
complete -c kmeta-diff -s s -l snapshot -x -d 'Read this file, or a directory\'s newest snapshot'
complete -c kmeta-diff -l directory -x -d 'Read this directory'
complete -c kmeta-diff -s h -l help -d 'Print this help; -h prints a short version'
complete -c kmeta-diff -s V -l version -d 'Print the version'
