# SPDX-License-Identifier: Apache-2.0
# fish completion for kmeta-report; written by tools/generate, do not edit

# Directories, segments and checkpoints among the files that fish offers to any command.
function __kmeta_report_addresses
    complete -C "__kmeta_report_any_command "(commandline -ct) |
        string match -r '^[^\t]*(?:/|\.(?:log|checkpoint)(?:\.(?:gz|zst|lz4))?)(?=\t|$)'
end

# The given words that are not yet in the typed list, each after that list.
function __kmeta_report_list
    set -l typed (commandline -ct | string replace -r '^--[a-z-]+=' '')
    set -l before (string match -r '^.*,' -- $typed)
    for word in $argv
        contains -- $word (string split , -- $before)
        or printf '%s\n' "$before$word"
    end
end

complete -c kmeta-report -f -a '(__kmeta_report_addresses)'
complete -c kmeta-report -l since -x -d 'Start at this point: 1500, 14:05, -1h or snapshot'
complete -c kmeta-report -l until -x -d 'Stop at this point; 14:05 includes that minute'
complete -c kmeta-report -l topic -x -d 'Only events about these topics (name, glob or ID)'
complete -c kmeta-report -l not-topic -x -d 'Exclude these topics'
complete -c kmeta-report -l broker -x -d 'Only events about these brokers or controllers'
complete -c kmeta-report -n 'not __fish_contains_opt offset' -l time -x -d 'Only this time range: 14:00..15:00, -1h..'
complete -c kmeta-report -n 'not __fish_contains_opt time' -l offset -x -d 'Only these offsets (inclusive)'
complete -c kmeta-report -l only -x -a '(__kmeta_report_list controller-elected controller-registered controller-unregistered voters-changed kraft-version broker-registered broker-restarted broker-registered-again broker-unfenced broker-shutting-down broker-stopped broker-fenced broker-unregistered directory-lost directories-changed broker-changed unclean-election leaders-lost leaders-moved leaders-preferred isr-shrunk isr-grown recovered reassignment-begun reassignment-changed reassignment-done reassignment-cancelled directories-assigned epochs-raised elr-changed elr-cleared topic-made topic-made-again topic-grown topic-deleted setting quota acl-added acl-removed scram-set scram-removed token-set token-removed feature migration transaction transaction-aborted producer-ids no-op other isr-changed broker-silent replicas-reordered)' -d 'Only these kinds of events, such as broker-fenced'
complete -c kmeta-report -l ignore -x -a '(__kmeta_report_list controller-elected controller-registered controller-unregistered voters-changed kraft-version broker-registered broker-restarted broker-registered-again broker-unfenced broker-shutting-down broker-stopped broker-fenced broker-unregistered directory-lost directories-changed broker-changed unclean-election leaders-lost leaders-moved leaders-preferred isr-shrunk isr-grown recovered reassignment-begun reassignment-changed reassignment-done reassignment-cancelled directories-assigned epochs-raised elr-changed elr-cleared topic-made topic-made-again topic-grown topic-deleted setting quota acl-added acl-removed scram-set scram-removed token-set token-removed feature migration transaction transaction-aborted producer-ids no-op other isr-changed broker-silent replicas-reordered)' -d 'Exclude these kinds of events'
complete -c kmeta-report -l config -x -d 'Also read this server.properties'
complete -c kmeta-report -l accept-unknown -d 'Do not fail on records from a newer Kafka release or another distribution'
complete -c kmeta-report -l command-config -x -d 'Client properties (TLS, SASL) for HOST:PORT'
complete -c kmeta-report -l timeout -x -d 'How long to wait for HOST:PORT (default: 10s)'
complete -c kmeta-report -l dialect -x -a 'auto 2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3 4.4' -d 'Use this Kafka release\'s record layouts: 2.8, 3.2, ... (default: auto)'
complete -c kmeta-report -l summary -d 'One line for each cause or change (default in text)'
complete -c kmeta-report -s v -l verbose -d 'List every event, including no-ops'
complete -c kmeta-report -l out -x -d 'Write to this new file; .html, .md or .json selects the format'
complete -c kmeta-report -s o -l output -x -a 'text\t"default" markdown\t"for tickets, 60 lines at most" html\t"a single page, 2 MB at most" json\t"one line per event, and a summary"' -d 'Output format'
complete -c kmeta-report -l json -d 'Same as -o json'
complete -c kmeta-report -l wide -d 'Do not wrap or shorten lines on a terminal'
complete -c kmeta-report -l no-pager -d 'Do not use a pager'
complete -c kmeta-report -l color -x -a 'auto\t"on a terminal" always never' -d 'Use colors'
complete -c kmeta-report -l utc -d 'Use UTC instead of local time'
complete -c kmeta-report -l show-secrets -d 'Print credentials and sensitive configs'
complete -c kmeta-report -l progress -x -a 'auto\t"on a terminal" always never' -d 'Show progress'
complete -c kmeta-report -s q -l quiet -d 'Print only errors on standard error'
complete -c kmeta-report -l bootstrap-server -x -d 'Broker to connect to (Kafka 3.9+)'
complete -c kmeta-report -l bootstrap-controller -x -d 'Controller to connect to'
complete -c kmeta-report -s h -l help -d 'Print this help; -h prints a short version'
complete -c kmeta-report -s V -l version -d 'Print the version'
