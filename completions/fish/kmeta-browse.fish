# SPDX-License-Identifier: Apache-2.0
# fish completion for kmeta-browse; written by tools/generate, do not edit

# Directories, segments and checkpoints among the files that fish offers to any command.
function __kmeta_browse_addresses
    complete -C "__kmeta_browse_any_command "(commandline -ct) |
        string match -r '^[^\t]*(?:/|\.(?:log|checkpoint)(?:\.(?:gz|zst|lz4))?)(?=\t|$)'
end

complete -c kmeta-browse -f -a '(__kmeta_browse_addresses)'
complete -c kmeta-browse -l command -x -d 'Press these keys on startup, such as G<Enter>; <C-d> is Ctrl-D, and <lt> is <'
complete -c kmeta-browse -l keys -x -d 'Read key bindings, such as <C-n> down, from FILE'
complete -c kmeta-browse -l print -d 'Print the screen after --command, and exit'
complete -c kmeta-browse -l size -x -d 'Screen size for --print (default: 80x24)'
complete -c kmeta-browse -l theme -x -a 'auto\t"ask COLORFGBG or the terminal, else dark" dark\t"for a dark background" light\t"for a light background" none\t"no colours"' -d 'Colour theme'
complete -c kmeta-browse -l config -x -d 'Also read this server.properties'
complete -c kmeta-browse -l without -x -d 'Simulate the loss of these brokers, racks or log directories: 3, rack:NAME, directory:ID'
complete -c kmeta-browse -l schemas -x -d 'Decode unknown records with the Kafka message definitions (JSON) in DIR'
complete -c kmeta-browse -l command-config -x -d 'Client properties (TLS, SASL) for HOST:PORT'
complete -c kmeta-browse -l timeout -x -d 'How long to wait for HOST:PORT (default: 10s)'
complete -c kmeta-browse -l dialect -x -a 'auto 2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3 4.4' -d 'Decode records as this Kafka release wrote them: 2.8, 3.2, ... (default: auto)'
complete -c kmeta-browse -l raw-cells -d 'Do not escape cells that look like formulas'
complete -c kmeta-browse -l color -x -a 'auto\t"on a terminal" always never' -d 'Use colours'
complete -c kmeta-browse -l utc -d 'Use UTC instead of local time'
complete -c kmeta-browse -l show-secrets -d 'Start with credentials and sensitive configs visible'
complete -c kmeta-browse -l progress -x -a 'auto\t"on a terminal" always never' -d 'Show progress'
complete -c kmeta-browse -s q -l quiet -d 'Suppress notes and warnings'
complete -c kmeta-browse -l bootstrap-server -x -d 'Read from the cluster of this broker (Kafka 3.9+)'
complete -c kmeta-browse -l bootstrap-controller -x -d 'Read from the quorum of this controller'
complete -c kmeta-browse -s s -l snapshot -x -d 'Read this file, as in kafka-metadata-shell'
complete -c kmeta-browse -l directory -x -d 'The same as --snapshot'
complete -c kmeta-browse -s h -l help -d 'Print this help; -h prints a short version'
complete -c kmeta-browse -s V -l version -d 'Print the version'
