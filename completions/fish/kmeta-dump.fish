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
complete -c kmeta-dump -n 'not __fish_contains_opt checkpoint' -l since -x -d 'Start at this point: 1500, 14:05, -1h or snapshot'
complete -c kmeta-dump -l until -x -d 'Stop at this point; 14:05 includes that minute'
complete -c kmeta-dump -l topic -x -d 'Only records for these topics (name, glob or ID)'
complete -c kmeta-dump -l not-topic -x -d 'Exclude these topics'
complete -c kmeta-dump -l broker -x -d 'Only records for these brokers (IDs or ranges)'
complete -c kmeta-dump -l offset -x -d 'Only these offsets: A, A..B, A.. or ..B (inclusive)'
complete -c kmeta-dump -l time -x -d 'Only these times: 14:00..15:00, -10m.., 2026-11-24'
complete -c kmeta-dump -l type -x -a '(__kmeta_dump_list_any_case REGISTER_BROKER UNREGISTER_BROKER TOPIC PARTITION CONFIG PARTITION_CHANGE ACCESS_CONTROL FENCE_BROKER UNFENCE_BROKER REMOVE_TOPIC DELEGATION_TOKEN USER_SCRAM_CREDENTIAL FEATURE_LEVEL CLIENT_QUOTA PRODUCER_IDS REMOVE_FEATURE_LEVEL BROKER_REGISTRATION_CHANGE ACCESS_CONTROL_ENTRY REMOVE_ACCESS_CONTROL_ENTRY NO_OP ZK_MIGRATION_STATE REMOVE_USER_SCRAM_CREDENTIAL BEGIN_TRANSACTION END_TRANSACTION ABORT_TRANSACTION REMOVE_DELEGATION_TOKEN REGISTER_CONTROLLER CLEAR_ELR UNREGISTER_CONTROLLER ABORT COMMIT LEADER_CHANGE SNAPSHOT_HEADER SNAPSHOT_FOOTER KRAFT_VERSION KRAFT_VOTERS)' -d 'Only these record types; --type=list shows them all'
complete -c kmeta-dump -l not-type -x -a '(__kmeta_dump_list_any_case REGISTER_BROKER UNREGISTER_BROKER TOPIC PARTITION CONFIG PARTITION_CHANGE ACCESS_CONTROL FENCE_BROKER UNFENCE_BROKER REMOVE_TOPIC DELEGATION_TOKEN USER_SCRAM_CREDENTIAL FEATURE_LEVEL CLIENT_QUOTA PRODUCER_IDS REMOVE_FEATURE_LEVEL BROKER_REGISTRATION_CHANGE ACCESS_CONTROL_ENTRY REMOVE_ACCESS_CONTROL_ENTRY NO_OP ZK_MIGRATION_STATE REMOVE_USER_SCRAM_CREDENTIAL BEGIN_TRANSACTION END_TRANSACTION ABORT_TRANSACTION REMOVE_DELEGATION_TOKEN REGISTER_CONTROLLER CLEAR_ELR UNREGISTER_CONTROLLER ABORT COMMIT LEADER_CHANGE SNAPSHOT_HEADER SNAPSHOT_FOOTER KRAFT_VERSION KRAFT_VOTERS)' -d 'Exclude these record types'
complete -c kmeta-dump -l epoch -x -d 'Only records in these leader epochs'
complete -c kmeta-dump -l partition -x -d 'Only records for these partition numbers'
complete -c kmeta-dump -l grep -x -d 'Only records whose line contains this text'
complete -c kmeta-dump -l where -x -d 'Only records whose fields match, as in \'isr<2 leader=-1\''
complete -c kmeta-dump -l control -d 'Only control records'
complete -c kmeta-dump -s n -l limit -x -d 'Print at most N records'
complete -c kmeta-dump -n 'not __fish_contains_opt reverse max-bytes' -l tail -x -d 'Print only the last N matching records'
complete -c kmeta-dump -n 'not __fish_contains_opt -s f follow since' -l checkpoint -d 'Print the newest snapshot instead of the log'
complete -c kmeta-dump -n 'not __fish_contains_opt tail -s f follow max-bytes' -l reverse -d 'Print the newest record first'
complete -c kmeta-dump -n 'not __fish_contains_opt reverse checkpoint pretty count' -s f -l follow -d 'Keep waiting for new records, like tail -f'
complete -c kmeta-dump -l salvage -d 'Print corrupt batches too, marked, instead of stopping'
complete -c kmeta-dump -s j -l jobs -x -d 'Use N threads (default: one per CPU)'
complete -c kmeta-dump -l schemas -x -d 'Decode unknown records with the Kafka message definitions (JSON) in DIR'
complete -c kmeta-dump -l command-config -x -d 'Client properties (TLS, SASL) for HOST:PORT'
complete -c kmeta-dump -l timeout -x -d 'How long to wait for HOST:PORT (default: 10s)'
complete -c kmeta-dump -l dialect -x -a 'auto 2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3 4.4' -d 'Use this Kafka release\'s record layouts: 2.8, 3.2, ... (default: auto)'
complete -c kmeta-dump -s o -l output -x -a 'text\t"default" json\t"one line per record" kafka\t"like kafka-dump-log" arrow\t"IPC"' -d 'Output format'
complete -c kmeta-dump -n 'not __fish_contains_opt -s f follow' -l pretty -d 'Print one indented JSON array'
complete -c kmeta-dump -n 'not __fish_contains_opt -s f follow' -l count -d 'Print only the number of matching records'
complete -c kmeta-dump -l batch -d 'Also print batch headers'
complete -c kmeta-dump -l hex -d 'Also print the bytes of each record, in hex'
complete -c kmeta-dump -l names -d 'Add names of topics and codes, and times, to JSON'
complete -c kmeta-dump -n 'not __fish_contains_opt no-fold' -l fold -d 'Hide no-op records, and print their count'
complete -c kmeta-dump -n 'not __fish_contains_opt fold' -l no-fold -d 'Print all no-ops, even on a terminal'
complete -c kmeta-dump -l json -d 'Same as -o json'
complete -c kmeta-dump -l wide -d 'Do not wrap or shorten lines on a terminal'
complete -c kmeta-dump -l no-pager -d 'Do not use a pager'
complete -c kmeta-dump -l color -x -a 'auto\t"on a terminal" always never' -d 'Use colors'
complete -c kmeta-dump -l utc -d 'Use UTC instead of local time'
complete -c kmeta-dump -l show-secrets -d 'Print credentials and sensitive configs'
complete -c kmeta-dump -l progress -x -a 'auto\t"on a terminal" always never' -d 'Show progress'
complete -c kmeta-dump -s q -l quiet -d 'Print only errors on standard error'
complete -c kmeta-dump -l files -x -d 'Print these files in kafka-dump-log format'
complete -c kmeta-dump -l cluster-metadata-decoder -d 'Decode the records, like -o kafka'
complete -c kmeta-dump -l print-data-log -d 'Same as --cluster-metadata-decoder'
complete -c kmeta-dump -l deep-iteration -d 'Print a line per record, even without a decoder'
complete -c kmeta-dump -l skip-record-metadata -d 'Print only the payload of each record'
complete -c kmeta-dump -n 'not __fish_contains_opt reverse tail' -l max-bytes -x -d 'Read only the first N bytes of each input'
complete -c kmeta-dump -l max-message-size -x -d 'Accepted and ignored'
complete -c kmeta-dump -l bootstrap-server -x -d 'Broker to connect to (Kafka 3.9+)'
complete -c kmeta-dump -l bootstrap-controller -x -d 'Controller to connect to'
complete -c kmeta-dump -s s -l snapshot -x -d 'Read this file, or a directory\'s newest snapshot'
complete -c kmeta-dump -l directory -x -d 'Read this directory'
complete -c kmeta-dump -s h -l help -d 'Print this help; -h prints a short version'
complete -c kmeta-dump -s V -l version -d 'Print the version'
