# SPDX-License-Identifier: Apache-2.0
# fish completion for kmeta-recover; written by tools/generate, do not edit

# Directories, segments and checkpoints among the files that fish offers to any command.
function __kmeta_recover_addresses
    complete -C "__kmeta_recover_any_command "(commandline -ct) |
        string match -r '^[^\t]*(?:/|\.(?:log|checkpoint)(?:\.(?:gz|zst|lz4))?)(?=\t|$)'
end

# The given words that are not yet in the typed list, each after that list.
function __kmeta_recover_list
    set -l typed (commandline -ct | string replace -r '^--[a-z-]+=' '')
    set -l before (string match -r '^.*,' -- $typed)
    for word in $argv
        contains -- $word (string split , -- $before)
        or printf '%s\n' "$before$word"
    end
end

complete -c kmeta-recover -f -a '(__kmeta_recover_addresses)'
complete -c kmeta-recover -l out -x -d 'The new directory, or FILE.checkpoint, or - for standard output'
complete -c kmeta-recover -l voters -x -d 'The new voters: keep (default), static, ID,... or ID@DIRECTORYID@HOST:PORT,...'
complete -c kmeta-recover -l epoch -x -d 'The epoch to write (default: last epoch, plus 100 for a recovery)'
complete -c kmeta-recover -l node-id -x -d 'The node.id to write (default: same as the input)'
complete -c kmeta-recover -l cluster-id -x -d 'The cluster.id to write (default: same as the input)'
complete -c kmeta-recover -l directory-id -x -d 'The directory.id to write (default: same as the input)'
complete -c kmeta-recover -n 'not __fish_contains_opt ignore' -l only -x -a '(__kmeta_recover_list voter feature zk-migration broker controller topic partition config quota producer-ids acl scram token)' -d 'Write only these kinds of entities'
complete -c kmeta-recover -n 'not __fish_contains_opt only' -l ignore -x -a '(__kmeta_recover_list voter feature zk-migration broker controller topic partition config quota producer-ids acl scram token)' -d 'Omit entity kinds or single entities (e.g. controllers/8)'
complete -c kmeta-recover -l metadata-version -x -d 'Rewrite the state for an older release, such as 3.9'
complete -c kmeta-recover -l keep-brokers -x -d 'Keep only these brokers in the replica assignments'
complete -c kmeta-recover -l bootstrap -x -d 'Write a bootstrap.checkpoint with the existing users, ACLs and quotas'
complete -c kmeta-recover -n 'not __fish_contains_opt past-holes' -l keep-log -d 'Copy the log as is and append the new voters'
complete -c kmeta-recover -n 'not __fish_contains_opt exact' -l topics -x -d 'Restore these topics from their partition directories (NAME:N also sets the partition count)'
complete -c kmeta-recover -n 'not __fish_contains_opt topics' -l exact -d 'Write the state unchanged, even if the partition data is newer'
complete -c kmeta-recover -l no-hold -d 'Do not suspend retention and compaction for topics whose configs may be outdated'
complete -c kmeta-recover -l tiered -x -d 'Treat these topics as using tiered storage'
complete -c kmeta-recover -l not-tiered -x -d 'Treat these topics as not using tiered storage'
complete -c kmeta-recover -l users-of -x -d 'Add the SCRAM users from this freshly formatted directory'
complete -c kmeta-recover -l force -d 'Write even if no leader could be elected or records would be lost'
complete -c kmeta-recover -l config -x -d 'Also read this server.properties'
complete -c kmeta-recover -l from-log -d 'Ignore snapshots, and replay the log segments'
complete -c kmeta-recover -l log-of -x -d 'Use this input\'s log if the logs have diverged'
complete -c kmeta-recover -n 'not __fish_contains_opt keep-log' -l past-holes -d 'Also replay the valid records after a corrupt range'
complete -c kmeta-recover -l skip-checksums -d 'Do not verify each partition\'s last segment'
complete -c kmeta-recover -l dialect -x -a 'auto 2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3 4.4' -d 'Use this Kafka release\'s record layouts: 2.8, 3.2, ... (default: auto)'
complete -c kmeta-recover -s o -l output -x -a 'text\t"default" json\t"the report and steps as one object" sh\t"a script that runs the steps"' -d 'Output format'
complete -c kmeta-recover -s v -l verbose -d 'Do not shorten lists of names and commands'
complete -c kmeta-recover -s n -l dry-run -d 'Show what would be done, without writing anything'
complete -c kmeta-recover -l no-verify -d 'Skip verification after writing'
complete -c kmeta-recover -l mode -x -d 'File permissions, such as 640 (default: 600)'
complete -c kmeta-recover -l json -d 'Same as -o json'
complete -c kmeta-recover -l wide -d 'Do not wrap or shorten lines on a terminal'
complete -c kmeta-recover -l no-pager -d 'Do not use a pager'
complete -c kmeta-recover -l color -x -a 'auto\t"on a terminal" always never' -d 'Use colors'
complete -c kmeta-recover -l utc -d 'Use UTC instead of local time'
complete -c kmeta-recover -l show-secrets -d 'Accepted and ignored'
complete -c kmeta-recover -l progress -x -a 'auto\t"on a terminal" always never' -d 'Show progress'
complete -c kmeta-recover -s q -l quiet -d 'Print only errors on standard error'
complete -c kmeta-recover -s h -l help -d 'Print this help; -h prints a short version'
complete -c kmeta-recover -s V -l version -d 'Print the version'
