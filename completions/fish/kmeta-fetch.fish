# SPDX-License-Identifier: Apache-2.0
# fish completion for kmeta-fetch; written by tools/generate, do not edit

# Directories, segments and checkpoints among the files that fish offers to any command.
function __kmeta_fetch_addresses
    complete -C "__kmeta_fetch_any_command "(commandline -ct) |
        string match -r '^[^\t]*(?:/|\.(?:log|checkpoint)(?:\.(?:gz|zst|lz4))?)(?=\t|$)'
end

complete -c kmeta-fetch -f -a '(__kmeta_fetch_addresses)'
complete -c kmeta-fetch -n 'not __fish_contains_opt status' -l out -x -d 'The backup directory, or - for standard output'
complete -c kmeta-fetch -n 'not __fish_contains_opt status' -s f -l follow -d 'Keep copying new records until ^C'
complete -c kmeta-fetch -l latest -d 'Start at the newest snapshot instead of the oldest'
complete -c kmeta-fetch -l over-gap -d 'Continue even if records were deleted before being backed up'
complete -c kmeta-fetch -l checkpoints -d 'Also fetch each new snapshot from the leader'
complete -c kmeta-fetch -l retain -x -d 'Retention time or size, such as 30d or 10GiB (default: all)'
complete -c kmeta-fetch -l segment-bytes -x -d 'Segment size (default: 1GiB)'
complete -c kmeta-fetch -l sync-every -x -d 'Fsync interval with --follow (default: 1s)'
complete -c kmeta-fetch -n 'not __fish_contains_opt out -s f follow' -l status -d 'Show the quorum status instead of copying'
complete -c kmeta-fetch -l command-config -x -d 'Client properties (TLS, SASL), as in Kafka\'s tools'
complete -c kmeta-fetch -l cluster-id -x -d 'Fetch from this cluster only'
complete -c kmeta-fetch -l timeout -x -d 'How long to wait for a connection, a response or a leader (default: 30s)'
complete -c kmeta-fetch -l max-rate -x -d 'Rate limit in bytes per second'
complete -c kmeta-fetch -l dialect -x -a 'auto 2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3 4.4' -d 'Accepted and ignored'
complete -c kmeta-fetch -s o -l output -x -a 'text\t"default" json\t"one object"' -d '--status output format'
complete -c kmeta-fetch -l json -d 'Same as -o json'
complete -c kmeta-fetch -l wide -d 'Do not wrap or shorten lines on a terminal'
complete -c kmeta-fetch -l no-pager -d 'Do not use a pager'
complete -c kmeta-fetch -l color -x -a 'auto\t"on a terminal" always never' -d 'Use colors'
complete -c kmeta-fetch -l utc -d 'Use UTC instead of local time'
complete -c kmeta-fetch -l show-secrets -d 'Accepted and ignored'
complete -c kmeta-fetch -l progress -x -a 'auto\t"on a terminal" always never' -d 'Show progress'
complete -c kmeta-fetch -s q -l quiet -d 'Print only errors on standard error'
complete -c kmeta-fetch -l bootstrap-server -x -d 'Broker to connect to (Kafka 3.9+)'
complete -c kmeta-fetch -l bootstrap-controller -x -d 'Controller to connect to'
complete -c kmeta-fetch -s h -l help -d 'Print this help; -h prints a short version'
complete -c kmeta-fetch -s V -l version -d 'Print the version'
