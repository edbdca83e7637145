#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# diff.bats: the output of kmeta-diff for two states, and for two logs.

# shellcheck disable=SC2154,SC2034 # variables come from and go to support.bash and bats
load ../support

other=$TESTDATA/real/kraft-4.3-full/node-2/__cluster_metadata-0

diff_states() {
	run --separate-stderr "$KMETA_BIN/kmeta-diff" "$@"
}

@test "--help explains every option" {
	diff_states --help
	[ "$status" -eq 0 ]
	silent
	for option in output stat limit only ignore log from-log dialect quiet color utc show-secrets; do
		grep -qE -- "--$option( |=)" <<<"$output" || { echo "$option" && false; }
	done
}

@test "mistakes on the command line" {
	for arguments in "" "$checkpoint" "--log $log $log $log" "--summary --stat $log" "--name-only --json $log" \
		"--output=xml $log $log" "--only=tables $log $log"; do
		# shellcheck disable=SC2086 # words
		diff_states $arguments
		[ "$status" -eq 2 ]
		[ -z "$output" ]
		said "(kmeta-diff --help)"
	done
}

@test "equal states: no output, and status 0" {
	diff_states "$log@580" "$checkpoint"
	[ "$status" -eq 0 ]
	[ -z "$output" ]
	silent
}

@test "different states: status 1, also with --quiet" {
	diff_states --quiet "$log@580" "$log@590"
	[ "$status" -eq 1 ]
	[ -z "$output" ]
}

@test "unreadable input: status 2" {
	diff_states "$log" nowhere
	[ "$status" -eq 2 ]
	said nowhere
}

@test "changes of one broker and its partitions, as text" {
	diff_states "$log@900" "$log@1000"
	[ "$status" -eq 1 ]
	grep -q "^~ brokers/11  fenced false -> true$" <<<"$output"
	grep -q "^~ topics/after-change-1/0  isr \[11,12\] -> \[12\], leader 11 -> 12" <<<"$output"
}

@test "in reverse order, additions are removals" {
	count() {
		"$KMETA_BIN/kmeta-diff" -o json "$1" "$2" | jq -s --arg c "$3" 'map(select(.change == $c)) | length'
	}
	[ "$(count "$log@100" "$log@900" added)" -eq "$(count "$log@900" "$log@100" removed)" ]
	[ "$(count "$log@100" "$log@900" changed)" -eq "$(count "$log@900" "$log@100" changed)" ]
	[ "$(count "$log@100" "$log@900" added)" -gt 50 ]
}

@test "the changes, applied to the records of the first state, make the second" {
	long_test
	local here=$TESTDATA/real
	for pair in "$log@start $log@end" "$log@end $log@start" "$log@100 $log@200" "$log@300 $log@900" \
		"$here/kraft-3.0/node-1@start $here/kraft-3.0/node-1" \
		"$here/upgrade-chain/final@start $here/upgrade-chain/final" \
		"$here/zk-migration-3.6/final/node-3000@100 $here/zk-migration-3.6/final/node-3000"; do
		read -r first second <<<"$pair"
		{
			records_of "$first"
			# -o records does not print the voters.
			{ "$KMETA_BIN/kmeta-diff" --show-secrets -o json "$first" "$second" || [ $? -eq 1 ]; } |
				jq -c 'select(.entity != "voter")'
		} | fold >changed
		records_of "$second" | fold >wanted
		[[ $second == *@start ]] || grep -q '"replicas"' wanted
		diff changed wanted
	done
}

@test "only the requested kinds and fields" {
	diff_states -o json --only=broker,topic "$log@100" "$log"
	[ "$(jq -r .entity <<<"$output" | sort -u | tr '\n' ' ')" = "broker config partition topic " ]
	diff_states --only=partition --ignore=isr,leader,leaderEpoch,partitionEpoch,lastKnownElr,eligibleLeaderReplicas \
		"$log@900" "$log@1000"
	[ "$status" -eq 0 ]
	[ -z "$output" ]
}

@test "--only: plurals, groups and names of records, in any case, mean the kind" {
	only() {
		"$KMETA_BIN/kmeta-diff" --only="$1" "$log@100" "$log" || [ $? -eq 1 ]
	}
	for words in topic=topics topic=Topic topic=TOPIC_RECORD topic=remove_topic partition=Partitions \
		partition=PARTITION_CHANGE config=configs broker=REGISTER_BROKER_RECORD scram=USER_SCRAM_CREDENTIAL \
		producer-ids=PRODUCER_ID topic,config=CONFIG_RECORD,topics; do
		echo "$words"
		[ -n "$(only "${words%=*}")" ]
		diff <(only "${words%=*}") <(only "${words#*=}")
	done
	diff_states --only=NO_OP "$log@100" "$log"
	[ "$status" -eq 2 ]
	said "--only: 'NO_OP' is not a valid entity kind: use voter, feature, "
}

@test "--limit: the first changes, and the number of others" {
	"$KMETA_BIN/kmeta-diff" "$log@100" "$log" >all || [ $? -eq 1 ]
	diff_states --limit=3 "$log@100" "$log"
	[ "$status" -eq 1 ]
	diff <(head -n 3 all) <(echo "$output")
	[ "$stderr" = "kmeta-diff: $(($(wc -l <all) - 3)) more are not shown" ]
	diff_states -o json -n $(($(wc -l <all) - 1)) "$log@100" "$log"
	[ "$stderr" = "kmeta-diff: 1 more is not shown" ]
	diff_states --limit="$(wc -l <all)" "$log@100" "$log"
	silent
	diff all <(echo "$output")
	diff_states --limit=0 "$log@100" "$log"
	[ "$status" -eq 1 ]
	[ -z "$output" ]
	diff_states --limit=0 --stat "$log@100" "$log"
	silent
	diff <("$KMETA_BIN/kmeta-diff" --stat "$log@100" "$log") <(echo "$output")
	diff_states --limit=many "$log" "$log"
	[ "$status" -eq 2 ]
}

@test "--stat counts the lines of the diff" {
	diff_states --stat "$log@100" "$log"
	[ "$status" -eq 1 ]
	stat=$output
	added=$("$KMETA_BIN/kmeta-diff" -o json --only=partition "$log@100" "$log" |
		jq -s 'map(select(.change == "added")) | length')
	grep -E '^ *partition' <<<"$stat" | grep -qw "$added"
}

@test "secrets are hidden unless --show-secrets is given" {
	diff_states -o json --only=scram "$log@start" "$log"
	[[ $output == *'"storedKey":[null,"[hidden]"]'* ]]
	diff_states -o json --only=scram --show-secrets "$log@start" "$log"
	[[ $output != *"[hidden]"* ]]
}

@test "--log: two nodes of one quorum agree up to the end of the shorter log" {
	diff_states --log "$log" "$log"
	[ "$status" -eq 0 ]
	diff_states --log -o json "$log" "$other"
	[ "$(jq .differ <<<"$output")" = false ]
}

@test "--log: the first batch that differs is reported" {
	mkdir changed
	cp "$log"/*.log changed/
	chmod u+w changed/*
	# The checksum does not cover the epoch of the batch at offset 310.
	printf '\x09' | dd of=changed/00000000000000000310.log bs=1 seek=15 conv=notrunc status=none
	diff_states --log "$log" changed
	[ "$status" -eq 1 ]
	[[ $output == *"00000000000000000310.log at byte 0: offsets 310"* ]]
}

@test "--log: a damaged log is not called the same" {
	log=$(nearby "$log")
	mkdir damaged
	cp "$log"/*.log damaged/
	printf '\377\377' | dd of=damaged/00000000000000000310.log bs=1 seek=5000 conv=notrunc status=none
	for pair in "$log damaged" "damaged $log"; do
		# shellcheck disable=SC2086 # two words
		diff_states --log $pair
		[ "$status" -eq 2 ]
		said "damaged/00000000000000000310.log: byte 710 (offset 321): CRC-32C mismatch: computed"
		[ "$(wc -l <<<"$stderr")" -eq 1 ]
	done
	diff_states --log "$log" - < <(cat damaged/*.log)
	[ "$status" -eq 2 ]
	said "(offset 321): CRC-32C mismatch: computed"
}

@test "--log: addresses that cannot be compared are reported" {
	local address
	for address in nowhere "$checkpoint"; do
		diff_states --log "$log" "$address"
		[ "$status" -eq 2 ]
		said "kmeta-diff: $address: "
		diff_states --log "$address" "$log"
		[ "$status" -eq 2 ]
		said "kmeta-diff: $address: "
	done
	diff_states --log --only=topic "$log" "$log"
	[ "$status" -eq 2 ]
	said "--only and --log cannot be combined"
}

@test "standard input, also up to a point, and on both sides" {
	diff_states - "$log@200" <"$segment"
	[ "$status" -eq 1 ]
	diff_states "$log@200" -@200 <"$segment"
	[ "$status" -eq 0 ]
	diff_states - -@200 <"$segment"
	[ "$status" -eq 1 ]
}

@test "--log -o json: where two logs differ" {
	mkdir changed
	cp "$log"/*.log changed/
	chmod u+w changed/*
	printf '\x09' | dd of=changed/00000000000000000310.log bs=1 seek=15 conv=notrunc status=none
	diff_states --log -o json "$log" changed
	[ "$status" -eq 1 ]
	batch=$("$KMETA_BIN/kmeta-dump" -o json --batch --offset=310 --limit=1 "$log" | jq .batch)
	# The first side is the log itself; the other differs only in file and epoch.
	[ "$(jq -c '[.firstCommonOffset, .lastCommonOffset, .lastCommonEpoch, .endOffsets, .differ]' <<<"$output")" = \
		"[0,309,$("$KMETA_BIN/kmeta-dump" -o json --offset=309 --limit=1 "$log" | jq .epoch),[1174,1174],true]" ]
	[ "$(jq -c '.first | [.position, .baseOffset, .lastOffset, .crc]' <<<"$output")" = \
		"$(jq -c '[.position, .baseOffset, .lastOffset, .crc]' <<<"$batch")" ]
	[ "$(jq -c '.first | del(.file, .epoch)' <<<"$output")" = "$(jq -c '.second | del(.file, .epoch)' <<<"$output")" ]
	[ "$(jq .second.epoch <<<"$output")" -eq 9 ]
	[ "$(jq -r '.first.file, .second.file' <<<"$output")" = "$log/00000000000000000310.log
changed/00000000000000000310.log" ]
}

@test "--log -o json: a log that ends earlier, and logs without a common batch" {
	diff_states --log -o json "$segment" "$log"
	[ "$status" -eq 1 ]
	[ "$(jq -c . <<<"$output")" = '{"firstCommonOffset":0,"lastCommonOffset":309,"lastCommonEpoch":1,"endOffsets":[310,1174],"differ":false}' ]
	diff_states --log -o json "$segment" "$log/00000000000000000310.log"
	[ "$status" -eq 1 ]
	[ "$(jq -c '[.firstCommonOffset, .lastCommonOffset, .endOffsets, .differ]' <<<"$output")" = "[-1,-1,[310,730],false]" ]
	diff_states --log "$segment" "$log/00000000000000000310.log"
	[ "${lines[0]}" = "no batches in common" ]
}

# ---- what matters ----

@test "text counts the partitions that differ only in epochs or order, and lists all others" {
	long_test
	minor='.entity == "partition" and .change == "changed" and (.fields | del(.leaderEpoch, .partitionEpoch) | to_entries |
		all((.key | IN("isr", "eligibleLeaderReplicas")) and (.value[0] // [] | sort) == (.value[1] // [] | sort)))'
	RANDOM=1 folded=0
	for _ in {1..25}; do
		set -- "$log@$((300 + RANDOM % 400))" "$log@$((700 + RANDOM % 450))"
		"$KMETA_BIN/kmeta-diff" --json "$@" | jq "$minor" >is_minor
		"$KMETA_BIN/kmeta-diff" -v "$@" | paste is_minor - | sed -n 's/^false\t//p' >wanted
		count=$(grep -c true is_minor) || true
		folded=$((folded + count))
		[ "$count" -eq 0 ] || echo "$count" >>wanted
		diff wanted <("$KMETA_BIN/kmeta-diff" "$@" | sed 's/ partitions* differs* only in .*//')
	done
	[ "$folded" -gt 0 ]
}

@test "after restarts, another order of an ISR has no line, but a shrunk one has" {
	node=$TESTDATA/cases/order-of-isr-is-no-change
	run -1 "$KMETA_BIN/kmeta-diff" -v --only=partition "$node@80" "$node@296"
	[[ $output == *'topics/orders/2  isr ['* ]]
	run -1 "$KMETA_BIN/kmeta-diff" --only=partition "$node@80" "$node@296"
	[[ $output != *topics/orders/2* && $output == *'topics/orders/1  isr [12,13,11] -> [12,13]'* ]]
	[ "${lines[-1]}" = '1 partition differs only in epochs or ISR/ELR order; use -v for details' ]
}

@test "a copy that is only behind is called so, and one with another batch is not" {
	mkdir behind
	cp "$segment" behind
	run -1 --separate-stderr "$KMETA_BIN/kmeta-diff" "$log" behind
	said 'behind is behind but has not diverged (log end @'
	run -0 "$KMETA_BIN/kmeta-diff" "$(grep -o -- '--until=[0-9]*' <<<"$stderr")" "$log" behind
	python3 "$scripts/reseal.py" behind/*.log payments paymentz
	run -1 --separate-stderr "$KMETA_BIN/kmeta-diff" "$log" behind
	silent
}

@test "diff, hash and a new snapshot say what they do with unknown tagged fields" {
	node=$TESTDATA/cases/tagged-field-is-dropped
	run -0 --separate-stderr "$KMETA_BIN/kmeta-diff" "$node" "$node"
	said 'these fields are not compared'
	run -0 --separate-stderr "$KMETA_BIN/kmeta-image" -o hash "$node"
	said 'these fields are not included in the hash'
	run -1 --separate-stderr "$KMETA_BIN/kmeta-recover" --force --voters=1 --out=new "$node"
	said 'these fields will be omitted from the new snapshot'
	run -1 "$KMETA_BIN/kmeta-recover" -q --voters=1 --keep-log --out=kept "$node"
	"$KMETA_BIN/kmeta-dump" kept | grep -q tag100
}

@test "two partial logs with the same offsets are equal only if their records are" {
	in=$TESTDATA/cases/diverged-partial-logs-compare-equal
	run -2 "$KMETA_BIN/kmeta-diff" --partial "$in/a" "$in/b"
	[[ $output == *'cannot tell whether the states are equal'* ]]
	cp -r "$in/a" copy
	run -0 "$KMETA_BIN/kmeta-diff" --partial "$in/a" copy
}

@test "a series that includes offset 0 is sorted" {
	run -1 "$KMETA_BIN/kmeta-diff" --stat "$log@700" "$log@0" "$log@300"
	[ "$(grep '^@' <<<"$output" | grep -o '@[0-9]*' | xargs)" = "@0 @300 @300 @700" ]
}
