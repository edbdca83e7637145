# SPDX-License-Identifier: Apache-2.0
# fish completion for kmeta-browse; written by tools/generate, do not edit

# Directories, segments and checkpoints among the files that fish offers to any command.
function __kmeta_browse_addresses
    complete -C "__kmeta_browse_any_command "(commandline -ct) |
        string match -r '^[^\t]*(?:/|\.(?:log|checkpoint)(?:\.(?:gz|zst|lz4))?)(?=\t|$)'
end

# The given words that are not yet in the typed list, each after that list.
function __kmeta_browse_list
    set -l typed (commandline -ct | string replace -r '^--[a-z-]+=' '')
    set -l before (string match -r '^.*,' -- $typed)
    for word in $argv
        contains -- $word (string split , -- $before)
        or printf '%s\n' "$before$word"
    end
end

# The same, in lower case if the typed text is.
function __kmeta_browse_list_any_case
    if commandline -ct | string match -qr '[a-z][^,=]*$'
        __kmeta_browse_list (string lower $argv)
    else
        __kmeta_browse_list $argv
    end
end

complete -c kmeta-browse -f -a '(__kmeta_browse_addresses)'
complete -c kmeta-browse -l since -x -d 'Start at this point: 1500, 14:05, -1h or snapshot'
complete -c kmeta-browse -l until -x -d 'Stop at this point; 14:05 includes that minute'
complete -c kmeta-browse -l topic -x -d 'Only these topics (name, glob or ID)'
complete -c kmeta-browse -l not-topic -x -d 'Exclude these topics'
complete -c kmeta-browse -l broker -x -d 'Only these brokers (IDs or ranges)'
complete -c kmeta-browse -l offset -x -d 'Only these offsets: A, A..B, A.. or ..B (inclusive)'
complete -c kmeta-browse -l time -x -d 'Only these times: 14:00..15:00, -10m.., 2026-11-24'
complete -c kmeta-browse -l type -x -a '(__kmeta_browse_list_any_case REGISTER_BROKER UNREGISTER_BROKER TOPIC PARTITION CONFIG PARTITION_CHANGE ACCESS_CONTROL FENCE_BROKER UNFENCE_BROKER REMOVE_TOPIC DELEGATION_TOKEN USER_SCRAM_CREDENTIAL FEATURE_LEVEL CLIENT_QUOTA PRODUCER_IDS REMOVE_FEATURE_LEVEL BROKER_REGISTRATION_CHANGE ACCESS_CONTROL_ENTRY REMOVE_ACCESS_CONTROL_ENTRY NO_OP ZK_MIGRATION_STATE REMOVE_USER_SCRAM_CREDENTIAL BEGIN_TRANSACTION END_TRANSACTION ABORT_TRANSACTION REMOVE_DELEGATION_TOKEN REGISTER_CONTROLLER CLEAR_ELR UNREGISTER_CONTROLLER ABORT COMMIT LEADER_CHANGE SNAPSHOT_HEADER SNAPSHOT_FOOTER KRAFT_VERSION KRAFT_VOTERS)' -d 'Only these record types'
complete -c kmeta-browse -l not-type -x -a '(__kmeta_browse_list_any_case REGISTER_BROKER UNREGISTER_BROKER TOPIC PARTITION CONFIG PARTITION_CHANGE ACCESS_CONTROL FENCE_BROKER UNFENCE_BROKER REMOVE_TOPIC DELEGATION_TOKEN USER_SCRAM_CREDENTIAL FEATURE_LEVEL CLIENT_QUOTA PRODUCER_IDS REMOVE_FEATURE_LEVEL BROKER_REGISTRATION_CHANGE ACCESS_CONTROL_ENTRY REMOVE_ACCESS_CONTROL_ENTRY NO_OP ZK_MIGRATION_STATE REMOVE_USER_SCRAM_CREDENTIAL BEGIN_TRANSACTION END_TRANSACTION ABORT_TRANSACTION REMOVE_DELEGATION_TOKEN REGISTER_CONTROLLER CLEAR_ELR UNREGISTER_CONTROLLER ABORT COMMIT LEADER_CHANGE SNAPSHOT_HEADER SNAPSHOT_FOOTER KRAFT_VERSION KRAFT_VOTERS)' -d 'Only other record types'
complete -c kmeta-browse -l epoch -x -d 'Only these leader epochs'
complete -c kmeta-browse -l partition -x -d 'Only these partition numbers'
complete -c kmeta-browse -l grep -x -d 'Only lines with this text'
complete -c kmeta-browse -l control -d 'Only control records'
complete -c kmeta-browse -l config -x -d 'Also read this server.properties'
complete -c kmeta-browse -l without -x -d 'Simulate the loss of these brokers, racks or log directories: 3, rack:NAME, directory:ID'
complete -c kmeta-browse -l schemas -x -d 'Decode unknown records with the Kafka message definitions (JSON) in DIR'
complete -c kmeta-browse -l command-config -x -d 'Client properties (TLS, SASL) for HOST:PORT'
complete -c kmeta-browse -l timeout -x -d 'How long to wait for HOST:PORT (default: 10s)'
complete -c kmeta-browse -l dialect -x -a 'auto 2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3 4.4' -d 'Use this Kafka release\'s record layouts: 2.8, 3.2, ... (default: auto)'
complete -c kmeta-browse -l command -x -d 'Keys to send on startup, such as G<Enter> (<C-d> is Ctrl-D; <lt> is <)'
complete -c kmeta-browse -l keys -x -d 'Read key bindings from FILE (e.g. <C-n> down)'
complete -c kmeta-browse -l print -d 'Print the screen after --command, and exit'
complete -c kmeta-browse -l size -x -d 'Screen size for --print (default: 80x24)'
complete -c kmeta-browse -l theme -x -a 'auto\t"detect from COLORFGBG or the terminal, otherwise paint a dark background" dark\t"for a dark background" light\t"for a light background" none\t"no colors"' -d 'Color theme'
complete -c kmeta-browse -l raw-cells -d 'Do not escape cells that look like formulas'
complete -c kmeta-browse -l color -x -a 'auto\t"on a terminal" always never' -d 'Use colors'
complete -c kmeta-browse -l utc -d 'Use UTC instead of local time'
complete -c kmeta-browse -l show-secrets -d 'Start with credentials and sensitive configs visible'
complete -c kmeta-browse -l progress -x -a 'auto\t"on a terminal" always never' -d 'Show progress'
complete -c kmeta-browse -s q -l quiet -d 'Print only errors on standard error'
complete -c kmeta-browse -l bootstrap-server -x -d 'Broker to connect to (Kafka 3.9+)'
complete -c kmeta-browse -l bootstrap-controller -x -d 'Controller to connect to'
complete -c kmeta-browse -s s -l snapshot -x -d 'Read this file, or a directory\'s newest snapshot'
complete -c kmeta-browse -l directory -x -d 'Read this directory'
complete -c kmeta-browse -s h -l help -d 'Print this help; -h prints a short version'
complete -c kmeta-browse -s V -l version -d 'Print the version'
