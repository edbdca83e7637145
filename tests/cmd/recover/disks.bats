#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# Disks with which a wrong answer destroys a cluster or its messages: real ones, and random ones against models.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../support

PATH=$KMETA_BIN:$PATH

take_case() {
	cp -r "$TESTDATA/cases/$1"/* .
	chmod -R u+w .
}

# state_has ADDRESS JQ-EXPRESSION
state_has() {
	kmeta-image -o json "$1" | jq -e "$2"
}

# ---- logs without a common history ----

@test "a controller that was formatted again does not beat the log with the topics" {
	take_case reformatted-controller-wins
	run -1 kmeta-info formatted survivor
	[[ $output == *"metadata logs with no shared history"*"in 'survivor': 12 topics"*"--log-of=survivor"* ]]
	run -2 kmeta-recover --voters=1 --out=new formatted survivor
	[ ! -e new ]
	run -1 kmeta-recover -q --voters=1 --out=new --log-of=survivor formatted survivor
	state_has new '.topics | length == 12'
}

@test "of nodes that were each formatted as the only voter, the one with topics stays" {
	take_case standalone-on-every-node
	run -1 kmeta-info node-1 node-2 node-3
	[[ $output == *"3 metadata logs with no shared history"*"in node-1: 3 topics"* ]]
	kmeta-info -o sh node-1 node-2 node-3 >plan.sh || [ $? = 1 ]
	sh plan.sh </dev/null
	[ "$(echo node-?/__cluster_metadata-0)" = node-1/__cluster_metadata-0 ]
}

@test "two clusters with one id are two for every command" {
	local command
	cp -r "$TESTDATA"/real/kraft-4.3-full/node-2 "$TESTDATA"/real/kraft-3.3/node-1 .
	sed -i "s/^cluster.id=.*/$(grep ^cluster.id node-2/meta.properties)/" node-1/meta.properties
	run -1 kmeta-info node-2 node-1
	[[ $output == *"2 metadata logs with no shared history"* ]]
	for command in salvage 'recover --voters=1'; do
		# shellcheck disable=SC2086 # words
		run -2 kmeta-$command --out=new node-2 node-1
		[[ $output == *"shares no history"* && $output == *"--out=new"*" node-1"* && $output == *"--out=new"*" node-2"* ]]
		[ ! -e new ]
	done
}

# ---- the first screen ----

@test "a restored node beside the old majority" {
	take_case restored-node-and-old-majority
	run -1 kmeta-recover -q --voters=1 --out=new behind
	run -1 kmeta-info new old-2 old-3
	[[ $output == *"can elect a leader"*"is missing records that exist on node 2"*"--log-of=old-2"* ]]
}

@test "two logs with other bytes at one offset are not well" {
	take_case restored-node-and-old-majority
	python3 "$scripts/reseal.py" old-3/__cluster_metadata-0/00000000000000000000.log '\x03t8' '\x03u8'
	run -1 kmeta-verify old-2 old-3
	run -1 kmeta-info old-2 old-3
	[[ $output == "at risk: two logs diverge within the same epoch"* ]]
}

@test "a directory that cannot start has status 1" {
	take_case broker-ahead-of-the-survivor
	rm controller-1/meta.properties
	run -1 kmeta-info controller-1
	[[ $output == "cannot start"* ]]
}

@test "a copy by kmeta-fetch leads to kmeta-recover" {
	take_case backup-older-than-partitions
	run -0 kmeta-info backup
	[[ $output == *"kmeta-fetch backup"*"kmeta recover --out=new"* ]]
	kmeta-info -o json backup | grep -F '"doNotBelong":[]'
}

@test "records in strays come back in place of empty folders" {
	take_case data-in-strays
	cat node-11/early-?.*-stray/*.log >records
	run -1 kmeta-info node-11
	[[ $output == *"marked as stray on an earlier startup: early-0."* ]]
	kmeta-recover -q -o sh --voters=1 --out=new node-11 >plan.sh
	sh plan.sh </dev/null
	cat node-11/early-?/*.log | cmp records -
	state_has new '[.topics.early.partitions[].leader] == [11, 11, 11]'
}

# ---- recoveries ----

@test "the metadata directory may be a link" {
	take_case broker-ahead-of-the-survivor
	mv controller-1/__cluster_metadata-0 on-ssd
	ln -s ../on-ssd controller-1/__cluster_metadata-0
	run -1 kmeta-recover -q --voters=1 --out=new controller-1
	grep -qx node.id=1 new/meta.properties
}

@test "what a script moves aside stays on the volume if the log directory is its mount point" {
	unshare -rm mount -t tmpfs none . || skip "needs a mount namespace"
	take_case broker-ahead-of-the-survivor
	mkdir -p host/volume
	unshare -rm sh -ec 'mount -t tmpfs none host/volume
		cp -r controller-1/. host/volume
		kmeta-recover -q -o sh --voters=1 --out=new host/volume >plan.sh || [ $? = 1 ]
		ACCEPT_RISKS=yes sh plan.sh </dev/null
		diff -r new/__cluster_metadata-0 host/volume/__cluster_metadata-0
		diff -r controller-1/__cluster_metadata-0 host/volume/__cluster_metadata-[1-9]*/__cluster_metadata-0
		sh plan.sh undo
		diff -r controller-1/__cluster_metadata-0 host/volume/__cluster_metadata-0'
	[ "$(find host -mindepth 1)" = host/volume ]
}

@test "a backup that is older than the partitions follows them" {
	take_case backup-older-than-partitions
	kmeta-recover -q --voters=1 --out=new backup node-1 node-2 node-3
	state_has new '.topics.pay.partitions["1"] | (.isr | sort) == [1, 2] and .leaderEpoch > 2'
	state_has new '.topics.moved.partitions["0"] | (.isr | sort) == [1, 2] and (.replicas | sort) == [1, 2]'
	state_has new ".nextProducerId > $(kmeta-image -o json backup | jq .nextProducerId) + 1000000"
	run -1 kmeta-recover -nv --force --voters=1 backup node-1 node-3
	[[ $output == *"at risk: "*"pay-1"*"broker 2"* ]]
	run -1 kmeta-recover --exact --voters=1 --out=exact backup node-1 node-2 node-3
	[[ $output == *"acknowledged records will be lost"*"strays: "* ]]
	state_has exact '.topics.pay.partitions["1"].isr | index(3)'
}

@test "without any metadata, the voters are named, or else guessed with a warning" {
	take_case backup-older-than-partitions
	run -1 kmeta-recover -n node-1 node-2 node-3
	[[ $output == *"which nodes are controllers"*"voters=1@HOST:PORT"$'\n'* ]]
	run -1 kmeta-recover --voters=1,2,3 --out=new node-1 node-2 node-3
	[[ $output != *"which nodes are controllers"* && $output == *"start nodes 1, 2 and 3"* ]]
	state_has new '.topics.pay.partitions["1"] | (.isr | sort) == [1, 2] and (.replicas | sort) == [1, 2, 3]'
}

@test "an earlier point undoes a user, and keeps the partitions of the end" {
	take_case earlier-point-old-isr
	kmeta-image node-1 scram | grep -q mistake
	run -1 kmeta-recover -q --voters=1,2,3 --out=new node-1@238 node-2 node-3
	state_has new 'tostring | contains("mistake") | not'
	state_has new '.topics.orders.partitions | all(.isr | index(3) | not) and .["2"].leaderEpoch >= 1'
	run kmeta-recover -n --exact --out=alone node-1@238
	[[ $output == *"do not use this state with existing broker data"*"without --exact"* ]]
}

@test "voters keep all controller listeners" {
	take_case snapshot-two-controller-listeners
	kmeta-recover -q --voters=1,2 --out=new node-1 node-2
	run -0 kmeta-image new voters
	[ "$(grep -c 'CONTROLLER_SSL://c[12][^ ]*:9093' <<<"$output")" = 2 ]
	[ "$(grep -c 'CONTROLLER://c[12][^ ]*:9094' <<<"$output")" = 2 ]
}

@test "an ACL for a network, which an older release ignores, needs --force" {
	take_case cidr-acl-on-older-release
	run -2 kmeta-recover --metadata-version=4.3 --out=new node
	[[ $output == *10.0.0.0/8* ]]
	[ ! -e new ]
	run kmeta-recover --force --metadata-version=4.3 --out=new node
	[[ $output == *10.0.0.0/8* ]]
	[ -d new ]
}

@test "--log-of takes a disk in an archive, as the first screen prints it" {
	take_case reformatted-controller-wins
	tar cf disks.tar formatted survivor
	run -1 kmeta-info disks.tar
	[[ $output == *"--log-of=disks.tar/survivor"* ]]
	run -1 kmeta-recover -q --voters=1 --out=new --log-of=disks.tar/survivor disks.tar/formatted disks.tar/survivor
	state_has new '.topics | length == 12'
}
