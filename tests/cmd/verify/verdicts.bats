#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# Verdicts on elections and on the start. tests/servers holds the same rules against real servers.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../support

cases=$TESTDATA/cases
quorum=$TESTDATA/real/kraft-4.3-full
metadata=__cluster_metadata-0
PATH=$KMETA_BIN:$PATH

@test "empty disks vote, and an order of starting keeps the log" {
	run -1 kmeta info "$cases"/empty-voters-outvote-the-log/node-{2,0,1}
	[[ ${lines[0]} == "at risk: node "[12]" can be elected with an empty log"* ]]
	[[ $output == *"any controller in the input may be a voter (see --static-voters)"* && $output != *"nothing is lost"* ]]
	[ "${lines[-1]}" = "first: start nodes 0 and 1; start node 2 only when node 1 has caught up" ]
}

@test "other damaged directories never change the beginning of a verdict" {
	cd "$cases/salvage-lost-beginning"
	run -1 kmeta verify -o json --checksum-only a b c
	jq -e '.summary.verdict == "damaged at offset 0; corruption in \u0027a\u0027, \u0027b\u0027, \u0027c\u0027"' <<<"${lines[-1]}"
	run -1 kmeta verify a b c
	[[ ${lines[0]} == "damaged at offset 0: "*" in directory 'a' (also damaged: 'b', 'c')" ]]
}

@test "--static-voters says who votes" {
	run -1 kmeta info -o json --static-voters=0,1,2 "$cases"/empty-voters-outvote-the-log/node-*
	jq -e '.summary | .startFirst == [0,1] and .startLater == [2] and (.votersAssumed | not)' <<<"${lines[-1]}"
	run -0 kmeta info -o json --static-voters=0 "$cases"/empty-voters-outvote-the-log/node-*
	jq -e '[.summary.elections[] | select(.canWin).nodeId] == [0]' <<<"${lines[-1]}"
	run -2 kmeta info --static-voters=zero "$cases"/empty-voters-outvote-the-log/node-*
}

@test "a former leader must not resign to a node that knows no voters" {
	cp -r "$TESTDATA"/situations/healthy-quorum/node-[23] .
	rm -r node-3/__cluster_metadata-0
	run -1 kmeta info node-*
	[[ $output == *"set leaderId to -1 in the quorum-state file of node 2 ("*"then start nodes 2 and 3"* ]]
}

@test "a former leader with an empty disk starts last, or the others must forget it" {
	cp -r "$cases"/empty-voters-outvote-the-log/node-* .
	sed -i 's/"leaderId": *0/"leaderId":1/; s/"currentVoters": *\[/&{"voterId":1},{"voterId":2},/' \
		node-0/$metadata/quorum-state
	run -1 kmeta info node-*
	[[ ${lines[-1]} == "first: start nodes 0 and 2; start node 1 only when"* ]]
	run -1 kmeta info node-[01]
	[[ ${lines[-1]} == *"set leaderId to -1 in the quorum-state file of node 0 ("*"then start nodes 0 and 1"* ]]
}

@test "a log that ends inside a batch of another has diverged from it" {
	run -1 kmeta info "$cases"/log-ends-inside-a-batch/node-*
	[[ $output == *"node 2: log end offset 7 is not a batch boundary in the log of node 1"* ]]
	[[ $output == *"first: node 2 has diverged from node 1"* ]]
}

@test "brokers and further log directories are no broken quorum" {
	run -0 kmeta info "$cases/broker-disk-has-no-fault"
	[[ $output == *"all is well"*" this node is a broker"* ]]
	run -0 kmeta info "$quorum"/node-1[12]
	[[ $output == *"all is well"* ]]
	mkdir second
	grep -v directory.id "$quorum/node-11/meta.properties" >second/meta.properties
	run -0 kmeta info second "$quorum/node-11"
	[[ $output == *"first: to check this broker's partitions"* ]]
}

@test "a static quorum needs controller.quorum.voters" {
	run -0 kmeta info "$cases/static-or-dynamic-quorum"
	grep '^quorum  *static voters ' <<<"$output"
}

@test "a voter at localhost among other hosts" {
	run -1 kmeta info "$cases/voters-say-localhost"
	[[ $output == *"first: fix advertised.listeners on node 2"* ]]
	run kmeta image --problems "$cases/voters-say-localhost"
	[[ $output == *"warning: voters/2 (voter-unreachable)"* ]]
	run kmeta image --problems "$log"
	[[ $output == *no-leader* && $output != *voter-unreachable* ]]
}

@test "a controller ends where a broker starts" {
	for directory in "$cases"/controller-dies-on-warnings/*; do
		run -1 kmeta verify "$directory"
		[[ $(verdict) == "damaged: a controller exits at offset 3"[45]"; "*"; a broker can start"* ]]
		run -1 kmeta verify --only=start --role=controller "$directory"
		run -0 kmeta verify --only=start --role=broker "$directory"
		run -1 kmeta info "$directory"
	done
}

@test "a level that is unstable in a release stops it by default" {
	directory=$cases/features-of-4x-on-3.9/group.version
	run -0 kmeta verify "$directory"
	[ "${lines[0]}" = "clean: Kafka 4.0 to $newest can start from this directory" ]
	run -1 kmeta verify --only=start --release=3.9.2 "$directory"
	run -1 kmeta verify --release=4.4 "$TESTDATA/real/kraft-4.4/node-1"
	[[ ${lines[0]} == *unstable.feature.versions.enable* ]]
	run -0 kmeta verify --release=4.4 --unstable "$TESTDATA/real/kraft-4.4/node-1"
}

@test "what upgrades leave is clean" {
	for name in kraft-version-as-a-feature removed-topic-setting-checkpoint; do
		run -0 kmeta verify "$cases/$name/node-1"
		[[ ${lines[0]} == "clean: Kafka "*" can start from this directory" ]]
	done
}

@test "a node that was only formatted is clean" {
	run -0 kmeta verify "$cases/empty-voters-outvote-the-log/node-1"
	[[ ${lines[0]} == "clean: formatted, and still empty"* ]]
}

@test "a restored controller and a broker that kept its log are clean" {
	run -0 kmeta verify "$cases"/restored-with-other-voters/node-*
	[[ ${lines[0]} == clean:* && $output == *voters-replaced* ]]
	run -0 kmeta info "$cases"/restored-with-other-voters/node-*
}

@test "deleted segments are missed" {
	cp -r "$quorum/node-3" node
	rm node/$metadata/*.log
	run -1 kmeta verify node
	[[ ${lines[0]} == *"records from offset 580 onward are missing"* && $output == *log-missing* ]]
	run -1 kmeta info node
}

@test "zeros end the log, unless they are in the newest segment" {
	cp -r "$quorum/node-3" node
	truncate -s +4096 node/$metadata/*1148.log
	run -1 kmeta verify node
	[[ ${lines[0]} == "no damage:"* ]]
	truncate -s +4096 node/$metadata/*730.log
	run -1 kmeta verify node
	[[ ${lines[0]} == "damaged at offset 1148: Kafka will truncate the log"* ]]
}

@test "a segment without an offset in its name stops Kafka" {
	cp -r "$quorum/node-3" node
	touch node/$metadata/backup.log
	run -1 kmeta verify node
	[[ $(verdict) == "cannot start: "*"'backup.log' (the name must be an offset); move the file elsewhere" ]]
	[[ ${lines[-1]} == "0 errors in the log, but startup fails; 1 warning in "* ]]
}

@test "a segment of root stops a server of another user" {
	cp -r "$quorum/node-3" node
	chown -R 999:999 node 2>/dev/null || skip "only root can give files away"
	run -0 kmeta verify node
	chown 0:0 node/$metadata/*1148.log
	run -1 kmeta verify node
	[[ ${lines[0]} == "cannot start: "*"1148.log is owned by user 0"* ]]
}

# on_small_disk COMMAND: judges the start of a sound node on a file system of its own, after the command
on_small_disk() {
	unshare --mount sh -c "mount -t tmpfs -o size=30m,nr_inodes=99 disk disk && cd disk &&
		cp -r \"\$0\" node && { $1; } 2>/dev/null; kmeta verify --only=start node" "$quorum/node-3"
}

@test "a full or read-only disk stops Kafka" {
	mkdir disk
	unshare --mount mount -t tmpfs disk disk 2>/dev/null || skip "needs the right to mount"
	run -0 on_small_disk true
	run -1 on_small_disk 'cat /dev/zero >filler'
	[[ ${lines[0]} == "cannot start: "*"the disk is full"*"Kafka needs 21 MiB"* ]]
	run on_small_disk 'head -c 20m /dev/zero >filler; kmeta node; exit'
	[[ $output == *"the disk is nearly full"* ]]
	run -1 on_small_disk 'seq 99 | xargs touch'
	[[ ${lines[0]} == "cannot start: "*"0 inodes are free"* ]]
	run -1 on_small_disk 'mount -o remount,ro .'
	[[ ${lines[0]} == "cannot start: "*"mounted read-only"* ]]
}

@test "stat names the releases that verify names" {
	directory=$cases/stat-names-releases-that-do-not-start
	[ "$(kmeta stat -o json "$directory" | jq -r .lowestRelease)" = 4.4.0 ]
	run -0 kmeta verify "$directory"
	[ "${lines[0]/ to $newest/}" = "clean: Kafka 4.4 can start from this directory" ]
}

@test "--checksum-only has the steps too" {
	run -1 "$KMETA_BIN/kmeta-verify" --checksum-only -o json "$TESTDATA/situations/controller-damaged/node-3"
	jq -e '.summary.steps[0].command | test("mv ")' <<<"${lines[-1]}"
}
