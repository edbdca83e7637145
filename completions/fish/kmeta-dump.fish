# SPDX-License-Identifier: Apache-2.0
# fish completion for kmeta-dump; written by tools/generate, do not edit

# Directories, segments and checkpoints among the files that fish offers to any command.
function __kmeta_dump_addresses
    complete -C "__kmeta_dump_any_command "(commandline -ct) |
        string match -r '^[^\t]*(?:/|\.(?:log|checkpoint)(?:\.(?:gz|zst|lz4))?)(?=\t|$)'
end

# The given words that are not yet in the typed list, each after that list.
function __kmeta_dump_list
    set -l typed (commandline -ct | string replace -r '^--[a-z-]+=' '')
    set -l before (string match -r '^.*,' -- $typed)
    for word in $argv
        contains -- $word (string split , -- $before)
        or printf '%s\n' "$before$word"
    end
end

# The same, in lower case if the typed text is.
function __kmeta_dump_list_any_case
    if commandline -ct | string match -qr '[a-z][^,=]*$'
        __kmeta_dump_list (string lower $argv)
    else
        __kmeta_dump_list $argv
    end
end

complete -c kmeta-dump -f -a '(__kmeta_dump_addresses)'
complete -c kmeta-dump -n 'not __fish_contains_opt checkpoint' -l since -x -d 'From this offset, time or snapshot on: 1500, 14:05, -1h, snapshot'
complete -c kmeta-dump -l until -x -d 'Up to this end offset, time or snapshot, as INPUT@POINT'
complete -c kmeta-dump -l topic -x -d 'Only records that name these topics: names, globs, ids'
complete -c kmeta-dump -l not-topic -x -d 'Leave out these topics'
complete -c kmeta-dump -l broker -x -d 'Only records that name these brokers: numbers, ranges'
complete -c kmeta-dump -l offset -x -d 'Only these offsets: A, A..B, A.. or ..B, both ends included'
complete -c kmeta-dump -l time -x -d 'Only these times: 2026-11-24T14:05[Z], 14:05, -10m, now'
complete -c kmeta-dump -l type -x -a '(__kmeta_dump_list_any_case REGISTER_BROKER UNREGISTER_BROKER TOPIC PARTITION CONFIG PARTITION_CHANGE ACCESS_CONTROL FENCE_BROKER UNFENCE_BROKER REMOVE_TOPIC DELEGATION_TOKEN USER_SCRAM_CREDENTIAL FEATURE_LEVEL CLIENT_QUOTA PRODUCER_IDS REMOVE_FEATURE_LEVEL BROKER_REGISTRATION_CHANGE ACCESS_CONTROL_ENTRY REMOVE_ACCESS_CONTROL_ENTRY NO_OP ZK_MIGRATION_STATE REMOVE_USER_SCRAM_CREDENTIAL BEGIN_TRANSACTION END_TRANSACTION ABORT_TRANSACTION REMOVE_DELEGATION_TOKEN REGISTER_CONTROLLER CLEAR_ELR UNREGISTER_CONTROLLER ABORT COMMIT LEADER_CHANGE SNAPSHOT_HEADER SNAPSHOT_FOOTER KRAFT_VERSION KRAFT_VOTERS)' -d 'Only these record types: names, globs, numbers; or list'
complete -c kmeta-dump -l not-type -x -a '(__kmeta_dump_list_any_case REGISTER_BROKER UNREGISTER_BROKER TOPIC PARTITION CONFIG PARTITION_CHANGE ACCESS_CONTROL FENCE_BROKER UNFENCE_BROKER REMOVE_TOPIC DELEGATION_TOKEN USER_SCRAM_CREDENTIAL FEATURE_LEVEL CLIENT_QUOTA PRODUCER_IDS REMOVE_FEATURE_LEVEL BROKER_REGISTRATION_CHANGE ACCESS_CONTROL_ENTRY REMOVE_ACCESS_CONTROL_ENTRY NO_OP ZK_MIGRATION_STATE REMOVE_USER_SCRAM_CREDENTIAL BEGIN_TRANSACTION END_TRANSACTION ABORT_TRANSACTION REMOVE_DELEGATION_TOKEN REGISTER_CONTROLLER CLEAR_ELR UNREGISTER_CONTROLLER ABORT COMMIT LEADER_CHANGE SNAPSHOT_HEADER SNAPSHOT_FOOTER KRAFT_VERSION KRAFT_VOTERS)' -d 'All but these record types'
complete -c kmeta-dump -l epoch -x -d 'Only records of these leader epochs'
complete -c kmeta-dump -l partition -x -d 'Only records that name these partitions: numbers, ranges'
complete -c kmeta-dump -l grep -x -d 'Only records whose line contains this text'
complete -c kmeta-dump -l control -d 'Only control records'
complete -c kmeta-dump -s n -l limit -x -d 'At most N records'
complete -c kmeta-dump -n 'not __fish_contains_opt reverse max-bytes' -l tail -x -d 'Only the last N records that match'
complete -c kmeta-dump -n 'not __fish_contains_opt -s f follow since' -l checkpoint -d 'Print the snapshot of a directory, not its log'
complete -c kmeta-dump -n 'not __fish_contains_opt tail -s f follow max-bytes' -l reverse -d 'The newest record first'
complete -c kmeta-dump -n 'not __fish_contains_opt reverse checkpoint' -s f -l follow -d 'Wait for new records, also after segment rolls and truncation'
complete -c kmeta-dump -l salvage -d 'Continue after damage, at the next sound batch'
complete -c kmeta-dump -s j -l jobs -x -d 'Print N batches in parallel; by default one for each processor'
complete -c kmeta-dump -l schemas -x -d 'Decode unknown records by Kafka\'s JSON files there'
complete -c kmeta-dump -l command-config -x -d 'With HOST:PORT: properties file of a client'
complete -c kmeta-dump -l timeout -x -d 'With HOST:PORT: how long to wait; default 10s'
complete -c kmeta-dump -l dialect -x -a 'auto 2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3 4.4' -d 'Use the record layouts of this release: 2.8, 3.2, ...; default auto'
complete -c kmeta-dump -s o -l output -x -a 'text\t"for people, the default" json\t"one line per record" kafka\t"as kafka-dump-log" arrow\t"an Arrow stream"' -d 'The format'
complete -c kmeta-dump -l batch -d 'Also print the fields of each record\'s batch'
complete -c kmeta-dump -l names -d 'With -o json: add the name of each record\'s topic'
complete -c kmeta-dump -l fold -d 'Hide no-op records, and say how many'
complete -c kmeta-dump -l json -d 'The same as -o json'
complete -c kmeta-dump -l wide -d 'Do not wrap or shorten lines on a terminal'
complete -c kmeta-dump -l no-pager -d 'Use no pager on a terminal'
complete -c kmeta-dump -l color -x -a 'auto\t"on a terminal" always never' -d 'Colours'
complete -c kmeta-dump -l utc -d 'Times in UTC, not local time'
complete -c kmeta-dump -l show-secrets -d 'Print credentials and sensitive configs'
complete -c kmeta-dump -l progress -x -a 'auto\t"on a terminal" always never' -d 'A progress line'
complete -c kmeta-dump -s q -l quiet -d 'Print only errors as messages'
complete -c kmeta-dump -l files -x -d 'The inputs, and -o kafka; alone it prints only batches'
complete -c kmeta-dump -l cluster-metadata-decoder -d 'Print records with their content, as -o kafka'
complete -c kmeta-dump -l print-data-log -d 'The same here'
complete -c kmeta-dump -l deep-iteration -d 'Print records, also without their content'
complete -c kmeta-dump -l skip-record-metadata -d 'Print only the content of records'
complete -c kmeta-dump -n 'not __fish_contains_opt reverse tail' -l max-bytes -x -d 'Only the batches in the first N bytes of each input'
complete -c kmeta-dump -l max-message-size -x -d 'No effect, as for any segment'
complete -c kmeta-dump -l bootstrap-server -x -d 'An input: HOST:PORT of a broker'
complete -c kmeta-dump -l bootstrap-controller -x -d 'An input: HOST:PORT of a controller'
complete -c kmeta-dump -s s -l snapshot -x -d 'An input, as for kafka-metadata-shell'
complete -c kmeta-dump -l directory -x -d 'The same as --snapshot'
complete -c kmeta-dump -s h -l help -d 'Print this help'
complete -c kmeta-dump -s V -l version -d 'Print the version'
