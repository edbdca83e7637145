# SPDX-License-Identifier: Apache-2.0
# fish completion for kmeta-browse; written by tools/generate, do not edit

# Directories, segments and checkpoints among the files that fish offers to any command.
function __kmeta_browse_addresses
    complete -C "__kmeta_browse_any_command "(commandline -ct) |
        string match -r '^[^\t]*(?:/|\.(?:log|checkpoint)(?:\.(?:gz|zst|lz4))?)(?=\t|$)'
end

complete -c kmeta-browse -f -a '(__kmeta_browse_addresses)'
complete -c kmeta-browse -l command -x -d 'Press these keys at the start: <Enter>, <Down>, <C-d>, <lt> for <'
complete -c kmeta-browse -l keys -x -d 'Keys of your own: lines such as <C-n> down'
complete -c kmeta-browse -l print -d 'Use no terminal: print the screen after --command'
complete -c kmeta-browse -l size -x -d 'The screen of --print; default 80x24'
complete -c kmeta-browse -l theme -x -a 'auto\t"what COLORFGBG or the terminal says, or else dark" dark\t"for a dark background" light\t"for a light background" none\t"no colours"' -d 'Colours for this background'
complete -c kmeta-browse -l config -x -d 'The server.properties of a node'
complete -c kmeta-browse -l without -x -d 'As if these left: 3, rack:NAME, directory:ID'
complete -c kmeta-browse -l schemas -x -d 'Decode unknown records by Kafka\'s JSON files there'
complete -c kmeta-browse -l command-config -x -d 'With HOST:PORT: properties file of a client'
complete -c kmeta-browse -l timeout -x -d 'With HOST:PORT: how long to wait; default 10s'
complete -c kmeta-browse -l dialect -x -a 'auto 2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3 4.4' -d 'Use the record layouts of this release: 2.8, 3.2, ...; default auto'
complete -c kmeta-browse -l raw-cells -d 'No apostrophe before cells that look like formulas'
complete -c kmeta-browse -l color -x -a 'auto\t"on a terminal" always never' -d 'Colours'
complete -c kmeta-browse -l utc -d 'Times in UTC, not local time'
complete -c kmeta-browse -l show-secrets -d 'Begin with credentials and sensitive configs shown'
complete -c kmeta-browse -l progress -x -a 'auto\t"on a terminal" always never' -d 'A progress line'
complete -c kmeta-browse -s q -l quiet -d 'Print only errors as messages'
complete -c kmeta-browse -l bootstrap-server -x -d 'An input: HOST:PORT of a broker'
complete -c kmeta-browse -l bootstrap-controller -x -d 'An input: HOST:PORT of a controller'
complete -c kmeta-browse -s s -l snapshot -x -d 'An input, as for kafka-metadata-shell'
complete -c kmeta-browse -l directory -x -d 'The same as --snapshot'
complete -c kmeta-browse -s h -l help -d 'Print this help'
complete -c kmeta-browse -s V -l version -d 'Print the version'
