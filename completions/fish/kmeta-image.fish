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
complete -c kmeta-image -l until -x -d 'Stop at this point; 14:05 includes that minute'
complete -c kmeta-image -l topic -x -d 'Only these topics (name, glob or ID)'
complete -c kmeta-image -l not-topic -x -d 'Exclude these topics'
complete -c kmeta-image -l broker -x -d 'Only these brokers (IDs or ranges)'
complete -c kmeta-image -n 'not __fish_contains_opt access' -l kind -x -a '(__kmeta_image_list voter feature zk-migration broker controller topic partition config quota producer-ids acl scram token)' -d 'Only entities of these kinds'
complete -c kmeta-image -l names -d 'Treat arguments as names, not paths (requires a single --kind)'
complete -c kmeta-image -n 'not __fish_contains_opt problems restart all access' -l checkpoints -d 'List the snapshots, like kmeta snapshots'
complete -c kmeta-image -n 'not __fish_contains_opt checkpoints access' -l all -d 'Show all effective configs and their sources'
complete -c kmeta-image -n 'not __fish_contains_opt checkpoints kind all' -l access -d 'Show what the ACLs allow, like kmeta access'
complete -c kmeta-image -l host -x -d 'Check access for a client at this address'
complete -c kmeta-image -l leaderless -d 'Only offline (leaderless) partitions'
complete -c kmeta-image -l under-replicated -d 'Only partitions with out-of-sync replicas'
complete -c kmeta-image -l under-min-isr -d 'Only partitions below min.insync.replicas'
complete -c kmeta-image -l reassigning -d 'Only partitions that are being reassigned'
complete -c kmeta-image -l not-preferred -d 'Only partitions not led by their preferred replica'
complete -c kmeta-image -l on-broker -x -d 'Only partitions with a replica on this broker'
complete -c kmeta-image -l on-directory -x -d 'Only partitions with a replica in this log directory'
complete -c kmeta-image -n 'not __fish_contains_opt checkpoints restart topics-with-overrides exclude-internal' -l problems -a '(__kmeta_image_list no-leader leader-offline under-min-isr level-unsupported open-transaction broker-fenced replica-without-broker replica-without-directory under-replicated reassignment-stuck unclean-election voter-not-registered level-held-back migration-unfinished broker-of-zookeeper controller-not-ready config-without-topic setting-unknown producer-ids-end checkpoints-stopped reassigning broker-shutting-down controller-no-voter config-without-broker setting-removed no-op-rate old-metadata-version level-can-rise voter-unreachable no-migration topics-held records-lost election-storm old-setting-deletes old-setting min-isr-above-replicas groups-lack-brokers transactions-lack-brokers internal-one-replica throttle-left setting-overridden start-drops-defaults thread-count-unchecked kept-only-by-log setting-ignored setting-in-snapshot old-setting-waits start-loses-users users-depend-on-order setting-unrecognized address-conflict address-shared all-cordoned broker-cordoned)' -d 'List cluster problems by cause, or the entities affected by the specified problems'
complete -c kmeta-image -s v -l verbose -d 'With --problems, list the affected entities'
complete -c kmeta-image -l severity -x -a 'note\t"worth knowing" warning\t"unusual, or likely to become a problem" error\t"something is broken"' -d 'Only problems of at least this severity'
complete -c kmeta-image -n 'not __fish_contains_opt problems -s n limit checkpoints topics-with-overrides exclude-internal' -l restart -d 'Check whether each broker or rack can be restarted safely'
complete -c kmeta-image -l without -x -d 'Simulate the loss of these brokers, racks or log directories: 3, rack:NAME, directory:ID'
complete -c kmeta-image -l min-isr -x -d 'The brokers\' static min.insync.replicas'
complete -c kmeta-image -l config -x -d 'Also read this server.properties'
complete -c kmeta-image -l from-log -d 'Ignore snapshots, and replay the log segments'
complete -c kmeta-image -l partial -d 'Accept a state with unknown values'
complete -c kmeta-image -l strict -d 'Stop at the first record that Kafka rejects'
complete -c kmeta-image -l accept-unknown -d 'Do not fail on records from a newer Kafka release or another distribution'
complete -c kmeta-image -l command-config -x -d 'Client properties (TLS, SASL) for HOST:PORT'
complete -c kmeta-image -l timeout -x -d 'How long to wait for HOST:PORT (default: 10s)'
complete -c kmeta-image -l dialect -x -a 'auto 2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3 4.4' -d 'Use this Kafka release\'s record layouts: 2.8, 3.2, ... (default: auto)'
complete -c kmeta-image -s o -l output -x -a 'text\t"default" json\t"one document" records\t"JSON Lines, one per record" hash\t"a digest of each input's state" arrow\t"an Arrow stream of one entity kind" table\t"the main columns" csv\t"all columns of one entity kind"' -d 'Output format'
complete -c kmeta-image -n 'not __fish_contains_opt restart' -s n -l limit -x -d 'Print at most N entities'
complete -c kmeta-image -l sort -x -d 'Sort by this column; -COLUMN sorts descending'
complete -c kmeta-image -l columns -x -d 'Print only these table columns'
complete -c kmeta-image -l no-headers -d 'Omit the table header'
complete -c kmeta-image -l newest -d 'Use the newest record schema versions'
complete -c kmeta-image -l json -d 'Same as -o json'
complete -c kmeta-image -l wide -d 'Do not wrap or shorten lines on a terminal'
complete -c kmeta-image -l no-pager -d 'Do not use a pager'
complete -c kmeta-image -l color -x -a 'auto\t"on a terminal" always never' -d 'Use colors'
complete -c kmeta-image -l utc -d 'Use UTC instead of local time'
complete -c kmeta-image -l show-secrets -d 'Print credentials and sensitive configs'
complete -c kmeta-image -l progress -x -a 'auto\t"on a terminal" always never' -d 'Show progress'
complete -c kmeta-image -s q -l quiet -d 'Print only errors on standard error'
complete -c kmeta-image -l unavailable-partitions -d 'Same as --leaderless'
complete -c kmeta-image -l under-replicated-partitions -d 'Same as --under-replicated'
complete -c kmeta-image -l under-min-isr-partitions -d 'Only partitions below min.insync.replicas, or without a leader'
complete -c kmeta-image -l at-min-isr-partitions -d 'Only partitions exactly at min.insync.replicas'
complete -c kmeta-image -n 'not __fish_contains_opt problems restart' -l topics-with-overrides -d 'Only topics with config overrides'
complete -c kmeta-image -n 'not __fish_contains_opt problems restart' -l exclude-internal -d 'Exclude Kafka\'s internal topics'
complete -c kmeta-image -l bootstrap-server -x -d 'Broker to connect to (Kafka 3.9+)'
complete -c kmeta-image -l bootstrap-controller -x -d 'Controller to connect to'
complete -c kmeta-image -s s -l snapshot -x -d 'Read this file, or a directory\'s newest snapshot'
complete -c kmeta-image -l directory -x -d 'Read this directory'
complete -c kmeta-image -s h -l help -d 'Print this help; -h prints a short version'
complete -c kmeta-image -s V -l version -d 'Print the version'
