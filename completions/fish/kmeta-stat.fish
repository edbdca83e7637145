# SPDX-License-Identifier: Apache-2.0
# fish completion for kmeta-stat; written by tools/generate, do not edit

# Directories, segments and checkpoints among the files that fish offers to any command.
function __kmeta_stat_addresses
    complete -C "__kmeta_stat_any_command "(commandline -ct) |
        string match -r '^[^\t]*(?:/|\.(?:log|checkpoint)(?:\.(?:gz|zst|lz4))?)(?=\t|$)'
end

complete -c kmeta-stat -f -a '(__kmeta_stat_addresses)'
complete -c kmeta-stat -l since -x -d 'Start at this point: 1500, 14:05, -1h or snapshot'
complete -c kmeta-stat -l until -x -d 'Stop at this point; 14:05 includes that minute'
complete -c kmeta-stat -l topic -x -d 'Only these topics (name, glob or ID)'
complete -c kmeta-stat -l not-topic -x -d 'Exclude these topics'
complete -c kmeta-stat -l broker -x -d 'Only these brokers (IDs or ranges)'
complete -c kmeta-stat -l offset -x -d 'Only these offsets: A, A..B, A.. or ..B (inclusive)'
complete -c kmeta-stat -l time -x -d 'Only these times: 14:00..15:00, -10m.., 2026-11-24'
complete -c kmeta-stat -l schemas -x -d 'Decode unknown records with the Kafka message definitions (JSON) in DIR'
complete -c kmeta-stat -l accept-unknown -d 'Do not fail on records from a newer Kafka release or another distribution'
complete -c kmeta-stat -l command-config -x -d 'Client properties (TLS, SASL) for HOST:PORT'
complete -c kmeta-stat -l timeout -x -d 'How long to wait for HOST:PORT (default: 10s)'
complete -c kmeta-stat -l dialect -x -a 'auto 2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3 4.4' -d 'Use this Kafka release\'s record layouts: 2.8, 3.2, ... (default: auto)'
complete -c kmeta-stat -s o -l output -x -a 'text\t"default" json\t"one line per input"' -d 'Output format'
complete -c kmeta-stat -l top -x -d 'List the top N topics and brokers (text: 10)'
complete -c kmeta-stat -l json -d 'Same as -o json'
complete -c kmeta-stat -l wide -d 'Do not wrap or shorten lines on a terminal'
complete -c kmeta-stat -l no-pager -d 'Do not use a pager'
complete -c kmeta-stat -l color -x -a 'auto\t"on a terminal" always never' -d 'Use colors'
complete -c kmeta-stat -l utc -d 'Use UTC instead of local time'
complete -c kmeta-stat -l show-secrets -d 'Print credentials and sensitive configs'
complete -c kmeta-stat -l progress -x -a 'auto\t"on a terminal" always never' -d 'Show progress'
complete -c kmeta-stat -s q -l quiet -d 'Print only errors on standard error'
complete -c kmeta-stat -l bootstrap-server -x -d 'Broker to connect to (Kafka 3.9+)'
complete -c kmeta-stat -l bootstrap-controller -x -d 'Controller to connect to'
complete -c kmeta-stat -s s -l snapshot -x -d 'Read this file, or a directory\'s newest snapshot'
complete -c kmeta-stat -l directory -x -d 'Read this directory'
complete -c kmeta-stat -s h -l help -d 'Print this help; -h prints a short version'
complete -c kmeta-stat -s V -l version -d 'Print the version'
