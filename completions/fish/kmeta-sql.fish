# SPDX-License-Identifier: Apache-2.0
# fish completion for kmeta-sql; written by tools/generate, do not edit

# Directories, segments and checkpoints among the files that fish offers to any command.
function __kmeta_sql_addresses
    complete -C "__kmeta_sql_any_command "(commandline -ct) |
        string match -r '^[^\t]*(?:/|\.(?:log|checkpoint)(?:\.(?:gz|zst|lz4))?)(?=\t|$)'
end

complete -c kmeta-sql -f -a '(__kmeta_sql_addresses)'
complete -c kmeta-sql -l salvage -d 'Continue after damage'
complete -c kmeta-sql -l config -x -d 'The server.properties of a node'
complete -c kmeta-sql -l without -x -d 'As if these left: 3, rack:NAME, directory:ID'
complete -c kmeta-sql -l schemas -x -d 'Decode unknown records by Kafka\'s JSON files there'
complete -c kmeta-sql -l accept-unknown -d 'Do not fail on records of newer or other software'
complete -c kmeta-sql -l command-config -x -d 'With HOST:PORT: properties file of a client'
complete -c kmeta-sql -l timeout -x -d 'With HOST:PORT: how long to wait; default 10s'
complete -c kmeta-sql -l dialect -x -a 'auto 2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3 4.4' -d 'Use the record layouts of this release: 2.8, 3.2, ...; default auto'
complete -c kmeta-sql -s o -l output -x -a 'text\t"for people, in columns, the default" json\t"an object a row" csv\t"with the names of columns first"' -d 'The format'
complete -c kmeta-sql -l raw-cells -d 'No apostrophe before cells that look like formulas'
complete -c kmeta-sql -l json -d 'The same as -o json'
complete -c kmeta-sql -l wide -d 'Do not wrap or shorten lines on a terminal'
complete -c kmeta-sql -l no-pager -d 'Use no pager on a terminal'
complete -c kmeta-sql -l color -x -a 'auto\t"on a terminal" always never' -d 'Colours'
complete -c kmeta-sql -l utc -d 'Times in UTC, not local time'
complete -c kmeta-sql -l show-secrets -d 'Print credentials and sensitive configs'
complete -c kmeta-sql -l progress -x -a 'auto\t"on a terminal" always never' -d 'A progress line'
complete -c kmeta-sql -s q -l quiet -d 'Print only errors as messages'
complete -c kmeta-sql -l bootstrap-server -x -d 'An input: HOST:PORT of a broker'
complete -c kmeta-sql -l bootstrap-controller -x -d 'An input: HOST:PORT of a controller'
complete -c kmeta-sql -s s -l snapshot -x -d 'An input, as for kafka-metadata-shell'
complete -c kmeta-sql -l directory -x -d 'The same as --snapshot'
complete -c kmeta-sql -s h -l help -d 'Print this help'
complete -c kmeta-sql -s V -l version -d 'Print the version'
