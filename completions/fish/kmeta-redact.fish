# SPDX-License-Identifier: Apache-2.0
# fish completion for kmeta-redact; written by tools/generate, do not edit

# Directories, segments and checkpoints among the files that fish offers to any command.
function __kmeta_redact_addresses
    complete -C "__kmeta_redact_any_command "(commandline -ct) |
        string match -r '^[^\t]*(?:/|\.(?:log|checkpoint)(?:\.(?:gz|zst|lz4))?)(?=\t|$)'
end

# The given words that are not yet in the typed list, each after that list.
function __kmeta_redact_list
    set -l typed (commandline -ct | string replace -r '^--[a-z-]+=' '')
    set -l before (string match -r '^.*,' -- $typed)
    for word in $argv
        contains -- $word (string split , -- $before)
        or printf '%s\n' "$before$word"
    end
end

complete -c kmeta-redact -f -a '(__kmeta_redact_addresses)'
complete -c kmeta-redact -l out -x -d 'The directory or file to create'
complete -c kmeta-redact -l keep -x -a '(__kmeta_redact_list topic user group client host rack listener transaction value)' -d 'Do not replace these kinds of names'
complete -c kmeta-redact -l hide-ids -d 'Also replace topic, directory and incarnation IDs'
complete -c kmeta-redact -l key-file -x -d 'Compute pseudonyms from the key in this file'
complete -c kmeta-redact -l map -x -d 'Write the pseudonym map to this new file; keep it secret'
complete -c kmeta-redact -l command-config -x -d 'Client properties (TLS, SASL) for HOST:PORT'
complete -c kmeta-redact -l timeout -x -d 'How long to wait for HOST:PORT (default: 10s)'
complete -c kmeta-redact -l dialect -x -a 'auto 2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3 4.4' -d 'Use this Kafka release\'s record layouts: 2.8, 3.2, ... (default: auto)'
complete -c kmeta-redact -s n -l dry-run -d 'Show what would be done, without writing anything'
complete -c kmeta-redact -l no-verify -d 'Skip verification after writing'
complete -c kmeta-redact -l mode -x -d 'File permissions, such as 640 (default: 600)'
complete -c kmeta-redact -l color -x -a 'auto\t"on a terminal" always never' -d 'Use colors'
complete -c kmeta-redact -l utc -d 'Use UTC instead of local time'
complete -c kmeta-redact -l show-secrets -d 'Accepted and ignored: secrets are always replaced'
complete -c kmeta-redact -l progress -x -a 'auto\t"on a terminal" always never' -d 'Show progress'
complete -c kmeta-redact -s q -l quiet -d 'Print only errors'
complete -c kmeta-redact -l bootstrap-server -x -d 'Broker to connect to (Kafka 3.9+)'
complete -c kmeta-redact -l bootstrap-controller -x -d 'Controller to connect to'
complete -c kmeta-redact -s h -l help -d 'Print this help; -h prints a short version'
complete -c kmeta-redact -s V -l version -d 'Print the version'
