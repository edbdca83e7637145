# SPDX-License-Identifier: Apache-2.0
# fish completion for kmeta-image; written by tools/generate, do not edit

# Directories, segments and checkpoints among the files that fish offers to any command.
function __kmeta_image_addresses
    complete -C "__kmeta_image_any_command "(commandline -ct) |
        string match -r '^[^\t]*(?:/|\.(?:log|checkpoint)(?:\.(?:gz|zst|lz4))?)(?=\t|$)'
end

# The given words that are not yet in the typed list, each after that list.
function __kmeta_image_list
    set -l typed (commandline -ct | string replace -r '^--[a-z-]+=' '')
    set -l before (string match -r '^.*,' -- $typed)
    for word in $argv
        contains -- $word (string split , -- $before)
        or printf '%s\n' "$before$word"
    end
end

complete -c kmeta-image -f -a '(__kmeta_image_addresses)'
complete -c kmeta-image -l until -x -d 'Up to this end offset, time or snapshot, as INPUT@POINT'
complete -c kmeta-image -l topic -x -d 'Only these topics: names, globs, ids'
complete -c kmeta-image -l not-topic -x -d 'Leave out these topics'
complete -c kmeta-image -l broker -x -d 'Only what names these brokers: numbers, ranges'
complete -c kmeta-image -n 'not __fish_contains_opt access' -l kind -x -a '(__kmeta_image_list voter feature zk-migration broker controller topic partition config quota producer-ids acl scram token)' -d 'Only entities of these kinds'
complete -c kmeta-image -l names -d 'With one --kind: the words are names, not paths'
complete -c kmeta-image -n 'not __fish_contains_opt problems restart all access' -l checkpoints -d 'List the snapshots of a directory, as kmeta snapshots'
complete -c kmeta-image -n 'not __fish_contains_opt checkpoints access' -l all -d 'Every setting of topics or brokers, with its source'
complete -c kmeta-image -n 'not __fish_contains_opt checkpoints kind all' -l access -d 'Who may do what, as kmeta access'
complete -c kmeta-image -l host -x -d 'For access: the address of the client'
complete -c kmeta-image -l leaderless -d 'Only partitions without a leader'
complete -c kmeta-image -l under-replicated -d 'Only partitions with replicas out of sync'
complete -c kmeta-image -l under-min-isr -d 'Only partitions below min.insync.replicas'
complete -c kmeta-image -l reassigning -d 'Only partitions that are being moved'
complete -c kmeta-image -l on-broker -x -d 'Only partitions with a replica on this broker'
complete -c kmeta-image -l on-directory -x -d 'Only partitions with a replica in this log directory'
complete -c kmeta-image -n 'not __fish_contains_opt checkpoints restart topics-with-overrides exclude-internal' -l problems -a '(__kmeta_image_list no-leader leader-offline under-min-isr level-unsupported open-transaction broker-fenced replica-without-broker replica-without-directory under-replicated reassignment-stuck unclean-election voter-not-registered level-held-back migration-unfinished broker-of-zookeeper controller-not-ready config-without-topic setting-unknown producer-ids-end checkpoints-stopped reassigning broker-shutting-down controller-no-voter config-without-broker setting-removed no-op-rate old-metadata-version level-can-rise voter-unreachable no-migration topics-held records-lost election-storm old-setting-deletes old-setting min-isr-above-replicas groups-lack-brokers transactions-lack-brokers internal-one-replica throttle-left setting-overridden)' -d 'What is wrong, by cause; or what has these problems'
complete -c kmeta-image -s v -l verbose -d 'With --problems: list the entities'
complete -c kmeta-image -l severity -x -a 'note\t"worth knowing" warning\t"unusual, or may soon be a problem" error\t"something does not work"' -d 'Only problems of at least this severity; default note'
complete -c kmeta-image -n 'not __fish_contains_opt problems -s n limit checkpoints topics-with-overrides exclude-internal' -l restart -d 'Is a restart safe: of each broker and rack, or of WHO'
complete -c kmeta-image -l without -x -d 'As if these left: 3, rack:NAME, directory:ID'
complete -c kmeta-image -l min-isr -x -d 'Min.insync.replicas of server.properties; default 1'
complete -c kmeta-image -l config -x -d 'The server.properties of a node'
complete -c kmeta-image -l from-log -d 'Replay only segments, no checkpoints'
complete -c kmeta-image -l partial -d 'Accept a log that begins late, and mark unknown fields'
complete -c kmeta-image -l strict -d 'Stop at the first record that Kafka rejects'
complete -c kmeta-image -l accept-unknown -d 'Do not fail on records of newer or other software'
complete -c kmeta-image -l command-config -x -d 'With HOST:PORT: properties file of a client'
complete -c kmeta-image -l timeout -x -d 'With HOST:PORT: how long to wait; default 10s'
complete -c kmeta-image -l dialect -x -a 'auto 2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3 4.4' -d 'Use the record layouts of this release: 2.8, 3.2, ...; default auto'
complete -c kmeta-image -s o -l output -x -a 'text\t"for people, the default" json\t"one document" records\t"JSON Lines, one per record" hash\t"equal for equal states, of one or more inputs" arrow\t"an Arrow stream of one kind" table\t"the columns of the browser" csv\t"all of these columns, for one kind"' -d 'The format'
complete -c kmeta-image -n 'not __fish_contains_opt restart' -s n -l limit -x -d 'Print at most N entities'
complete -c kmeta-image -l sort -x -d 'Sort a table by this column; with - the largest first'
complete -c kmeta-image -l columns -x -d 'Print only these columns of a table'
complete -c kmeta-image -l no-headers -d 'Print a table without the names of its columns'
complete -c kmeta-image -l newest -d 'Records in their newest versions, as for the hash'
complete -c kmeta-image -l json -d 'The same as -o json'
complete -c kmeta-image -l wide -d 'Do not wrap or shorten lines on a terminal'
complete -c kmeta-image -l no-pager -d 'Use no pager on a terminal'
complete -c kmeta-image -l color -x -a 'auto\t"on a terminal" always never' -d 'Colours'
complete -c kmeta-image -l utc -d 'Times in UTC, not local time'
complete -c kmeta-image -l show-secrets -d 'Print credentials and sensitive configs'
complete -c kmeta-image -l progress -x -a 'auto\t"on a terminal" always never' -d 'A progress line'
complete -c kmeta-image -s q -l quiet -d 'Print only errors as messages'
complete -c kmeta-image -l unavailable-partitions -d 'The same as --leaderless'
complete -c kmeta-image -l under-replicated-partitions -d 'The same as --under-replicated'
complete -c kmeta-image -l under-min-isr-partitions -d 'Only partitions below min.insync.replicas, or without a leader'
complete -c kmeta-image -l at-min-isr-partitions -d 'Only partitions that can lose no in-sync replica'
complete -c kmeta-image -n 'not __fish_contains_opt problems restart' -l topics-with-overrides -d 'Only topics with settings of their own'
complete -c kmeta-image -n 'not __fish_contains_opt problems restart' -l exclude-internal -d 'Not Kafka\'s own topics'
complete -c kmeta-image -l bootstrap-server -x -d 'An input: HOST:PORT of a broker'
complete -c kmeta-image -l bootstrap-controller -x -d 'An input: HOST:PORT of a controller'
complete -c kmeta-image -s s -l snapshot -x -d 'An input, as for kafka-metadata-shell'
complete -c kmeta-image -l directory -x -d 'The same as --snapshot'
complete -c kmeta-image -s h -l help -d 'Print this help'
complete -c kmeta-image -s V -l version -d 'Print the version'
