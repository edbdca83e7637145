#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# what_if.bats: --without, --restart, and two clusters by name.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../support

PATH=$KMETA_BIN:$PATH
new=$TESTDATA/departures/kraft-4.3
old=$TESTDATA/departures/kraft-3.9

# filled LOG: its address when it has all content, and before anything left
filled() {
	echo "$1@$(($(offsets --type=USER_SCRAM_CREDENTIAL "$1") + 1))"
}

@test "each prediction is what Kafka's controller then did" {
	is_built sql || skip "built without kmeta-sql"
	run -0 python3 -m kit.departures "$new" "$old" "$TESTDATA"/incidents/{kraft*,early} \
		"$TESTDATA"/real/kraft-{3.0,3.3,4.3-full}/node-1
	jq -e '.departures > 100 and .directories and .unclean and .elr and .reassigning' <<<"$output"
}

@test "a colon in the name of a rack does not change the sentence" {
	cat "$old"/*/*.log >"$BATS_TEST_TMPDIR/log"
	python3 "$scripts/reseal.py" "$BATS_TEST_TMPDIR/log" '\x02b\x01' '\x02:\x01'
	run -0 kmeta image --utc --problems "$BATS_TEST_TMPDIR/log"
	[[ $output =~ "rack : is down (since "[^\ ]*"Z): " ]]
}

@test "a rack whose name could end a fact is quoted" {
	cat "$old"/*/*.log >"$BATS_TEST_TMPDIR/log"
	python3 "$scripts/reseal.py" "$BATS_TEST_TMPDIR/log" '\x02b\x01' '\x02;\x01'
	run -0 kmeta image --problems "$BATS_TEST_TMPDIR/log"
	[[ $output == *"rack ';' is down (since "* ]]
}

@test "a rack is its brokers, and every command answers for the prediction" {
	diff <(kmeta image -o json --without=rack:b "$(filled "$new")") <(kmeta image -o json --without='13, 12' "$(filled "$new")")
	run -1 kmeta image --leaderless "$(filled "$new")"
	run -0 --separate-stderr kmeta image --leaderless --without=rack:b "$(filled "$new")"
	[[ ${#lines[@]} = 5 && $stderr == *"simulating the loss"*"min.insync.replicas=1"* ]]
	run -0 kmeta image --problems --without=rack:b "$(filled "$new")"
	[[ $output == *"rack b is down"*"5 partitions have no leader"* ]]
	is_built sql && is_built browse || skip "built without kmeta-sql or kmeta-browse"
	[ "$(kmeta sql -o json --without=rack:b "$(filled "$new")" 'SELECT sum(leaderless) AS n FROM partitions' | jq .n)" = 5 ]
	run -0 kmeta browse --print --size=120x24 --without=rack:b --command=P "$(filled "$new")"
	[[ $output == *"leaderless 5 "*"simulating the loss of rack:b"* ]]
}

@test "--restart ends with 1 while waiting can help" {
	run -0 kmeta image --restart "$(filled "$new")"
	[[ $output == *"rack:b "*"too few replicas): topics/single/0"*" old; assuming"* ]]
	run -0 kmeta image --restart=11 "$log@900"
	run -1 kmeta image --restart=12 "$log@900"
	[[ $output == *"no, wait"*"138 partitions would have no in-sync leader: topics/after-change-0/0"* ]]
	cat "$log"/*.log >stream
	run -1 kmeta image --restart=12 -- -@900 <stream
}

@test "--min-isr stands for server.properties" {
	[ "$(kmeta image --restart=11 -o json "$(filled "$old")" | jq .cannotSpare.count)" = 1 ]
	[ "$(kmeta image --restart=11 --min-isr=2 -o json "$(filled "$old")" | jq .cannotSpare.count)" = 4 ]
}

@test "who is not in the cluster is an error, never safe" {
	for who in 99 rack:z directory:x directory:AAAAAAAAAAAAAAAAAAAAzA '' ',' eleven; do
		run -2 kmeta image --restart="$who" "$new"
		run -2 kmeta image --without="$who" "$new"
	done
	run -2 kmeta image --restart "$new" 11
}

@test "two clusters with the same content are the same by name" {
	run -1 --separate-stderr kmeta diff "$(filled "$old")" "$(filled "$new")"
	[[ $output == *cluster* && $output != *topics/* ]]
	run -1 kmeta diff --by-name "$(filled "$old")" "$(filled "$new")"
	[ "$(grep -v features/ <<<"$output")" = "+ configs/broker/(default)/min.insync.replicas  value=1" ]
	run -0 kmeta diff --by-name --exclude=features --default=min.insync.replicas=1 <(cat "$old"/*/*.log) <(cat "$new"/*/*.log)
	[ -z "$output" ]
}

@test "by name: what differs, and what is left out" {
	local other=$TESTDATA/real/kraft-3.3/node-1
	run -1 kmeta diff --by-name "$log" "$other"
	[[ $output == *"+ topics/placed  partitions=2 replicationFactor=1"*"value zstd -> lz4"*"+ quotas/"*" acls/"*" scram/"* ]]
	run -1 kmeta diff --by-name --exclude='__*' --exclude='bulk-*' "$log" "$other"
	[[ $output != *__transaction* && $output != *bulk-* ]]
	run -1 kmeta diff --by-name --prefix=while- "$log" "$other"
	[[ $output == *"+ topics/down "*"configs/topic/12-is-down/"* ]]
	run -2 kmeta diff --prefix=x "$log" "$other"
}

@test "--restart excuses no partition that can spare each broker alone" {
	local node=$TESTDATA/cases/restart-of-all-replicas/node
	run -0 kmeta image --restart=11 "$node"
	run -1 kmeta image --restart=11,12 -o json "$node"
	jq -e '.safe == false and .loseLeader.count == 6 and .cannotSpare.count == 0' <<<"$output"
}

@test "--restart agrees with --without, for random sets of brokers and racks" {
	long_test
	run -0 python3 "$scripts/restarts_random.py" 1 12 "$(filled "$new")" "$(filled "$old")" "$log@900" "$log" \
		"$TESTDATA/cases/restart-of-all-replicas/node"
	jq -e '.safe and .unsafe and .racks and .loseLeader and .belowMinimum and .cannotSpare' <<<"$output"
}

@test "by name: a prefixed ACL with the old name does not cover the copies" {
	cd "$TESTDATA/cases/by-name-prefixed-acl"
	run -1 kmeta diff --by-name --prefix=prod. prod standby
	[[ ${#lines[@]} = 2 && $output == *"+ acls/"*"(local)ord"* && $output == *"- acls/"*" ord "* ]]
	run -0 kmeta diff --by-name --prefix=prod. standby standby
}

@test "by name: --exclude and --default take lists, and a name that is not there is named" {
	local other=$TESTDATA/real/kraft-3.3/node-1
	differences() {
		kmeta diff --by-name "$@" "$log" "$other" || [ $? = 1 ]
	}
	diff <(differences --exclude='__*' --exclude='bulk-*' --exclude=quotas) <(differences --exclude='__*, bulk-*,quotas,')
	diff <(differences --default=compression.type=lz4 --default=compression.type=zstd) \
		<(differences --default=cleanup.policy=compact,delete,compression.type=lz4,compression.type=zstd)
	run -0 --separate-stderr differences --exclude='placed,plcaed,none-*,quotas/client-id:b,user:a'
	[[ $output != *topics/placed* && $stderr != *none-* ]]
	said "'plcaed' matches nothing"
	said "'quotas/client-id:b,user:a' matches nothing"
}
