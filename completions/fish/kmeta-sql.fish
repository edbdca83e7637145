# SPDX-License-Identifier: Apache-2.0
# fish completion for kmeta-sql; written by tools/generate, do not edit

# Directories, segments and checkpoints among the files that fish offers to any command.
function __kmeta_sql_addresses
    complete -C "__kmeta_sql_any_command "(commandline -ct) |
        string match -r '^[^\t]*(?:/|\.(?:log|checkpoint)(?:\.(?:gz|zst|lz4))?)(?=\t|$)'
end

complete -c kmeta-sql -f -a '(__kmeta_sql_addresses)'
complete -c kmeta-sql -l salvage -d 'Skip corrupt batches instead of failing'
complete -c kmeta-sql -l config -x -d 'Also read this server.properties'
complete -c kmeta-sql -l without -x -d 'Simulate the loss of these brokers, racks or log directories: 3, rack:NAME, directory:ID'
complete -c kmeta-sql -l schemas -x -d 'Decode unknown records with the Kafka message definitions (JSON) in DIR'
complete -c kmeta-sql -l accept-unknown -d 'Do not fail on records from a newer Kafka release or another distribution'
complete -c kmeta-sql -l command-config -x -d 'Client properties (TLS, SASL) for HOST:PORT'
complete -c kmeta-sql -l timeout -x -d 'How long to wait for HOST:PORT (default: 10s)'
complete -c kmeta-sql -l dialect -x -a 'auto 2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3 4.4' -d 'Use this Kafka release\'s record layouts: 2.8, 3.2, ... (default: auto)'
complete -c kmeta-sql -s o -l output -x -a 'text\t"default" json\t"one object per row" csv\t"with a header row"' -d 'Output format'
complete -c kmeta-sql -l raw-cells -d 'Do not escape cells that look like formulas'
complete -c kmeta-sql -l json -d 'Same as -o json'
complete -c kmeta-sql -l wide -d 'Do not wrap or shorten lines on a terminal'
complete -c kmeta-sql -l no-pager -d 'Do not use a pager'
complete -c kmeta-sql -l color -x -a 'auto\t"on a terminal" always never' -d 'Use colors'
complete -c kmeta-sql -l utc -d 'Use UTC instead of local time'
complete -c kmeta-sql -l show-secrets -d 'Print credentials and sensitive configs'
complete -c kmeta-sql -l progress -x -a 'auto\t"on a terminal" always never' -d 'Show progress'
complete -c kmeta-sql -s q -l quiet -d 'Print only errors on standard error'
complete -c kmeta-sql -l bootstrap-server -x -d 'Broker to connect to (Kafka 3.9+)'
complete -c kmeta-sql -l bootstrap-controller -x -d 'Controller to connect to'
complete -c kmeta-sql -s s -l snapshot -x -d 'Read this file, or a directory\'s newest snapshot'
complete -c kmeta-sql -l directory -x -d 'Read this directory'
complete -c kmeta-sql -s h -l help -d 'Print this help; -h prints a short version'
complete -c kmeta-sql -s V -l version -d 'Print the version'
