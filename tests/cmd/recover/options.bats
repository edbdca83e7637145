#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# options.bats: kmeta-recover with several disks, and the states that it rewrites.
# tests/servers holds the same against real servers.

# shellcheck disable=SC2154,SC2034,SC2016 # variables of support.bash and bats; steps have variables too
load ../support
load ../recover

setup() {
	PATH=$KMETA_BIN:$PATH
	mkdir "$BATS_TEST_TMPDIR/work" && cd "$BATS_TEST_TMPDIR/work" || return
	cp -r "$TESTDATA"/cases/broker-ahead-of-the-survivor/* .
}

full=$TESTDATA/real/kraft-4.3-full
segment=__cluster_metadata-0/00000000000000000000.log

refused() {
	local text=$1
	shift
	writes 2 "$@"
	said "$text"
	[[ -z $output && ! -e new ]]
}

says() {
	[[ $output == *"$1"* ]]
}

same_state() {
	kmeta-image -o records "$1" >../state
	kmeta-image -o records "$2" | diff ../state -
}

# fields TYPE FILTER: of the records in "new"
fields() {
	kmeta-dump -o json --type="$1" new/*/*.checkpoint | jq -c ".data | $2" | paste -sd' '
}

# step TEXT: runs the commands below the step with this text
step() {
	awk -v text="$1" '/^(first|then): / { on = index($0, text); next } on && /^    /' <<<"$output" | sh -eu
}

# ---- several disks ----

@test "the broker's newer log makes the controller's directory, in any order" {
	touch broker-11/.kafka_cleanshutdown
	writes 0 --voters=1 controller-1 broker-11
	says "broker-11 (node 11) ends in epoch 1 at offset 91: the most up-to-date log"
	says $'behind: controller-1 lacks topic late\nnot given: the metadata logs from controllers 2 and 3, which'
	[[ $output != *warning* && $output != *strays* ]]
	same_state new broker-11
	[ "$(fields KRAFT_VOTERS '.voters[] | [.voterId, .voterDirectoryId, .endpoints[0].port]')" = '[1,"Aa1Aa1Aa1Aa1Aa1Aa1Aa1A",20303]' ]
	diff <(grep -v '^#' controller-1/meta.properties | sort) <(sort new/meta.properties)
	mv new first
	writes 0 --voters=1 broker-11 controller-1
	diff -r -x check.sh first new
	writes 0 --voters=1 broker-11
	diff -r -x check.sh first new
}

@test "a controller alone: the brokers may be ahead" {
	writes 1 --voters=1 controller-1
	says "and from broker 11, which may have newer records"
	says "kmeta collect archive"
	says "--keep-brokers"
}

@test "kmeta-info prints the command, without the disk of another cluster" {
	touch broker-11/.kafka_cleanshutdown
	mv broker-11 "it's here"
	cp -r controller-1 stranger
	sed -i 's/^cluster.id=.*/cluster.id=other/' stranger/meta.properties
	refused "this node belongs to another cluster" --voters=1 controller-1 stranger
	said "kmeta recover --out=new --voters=1,2,3 stranger"
	kmeta-info controller-1 "it's here" stranger | grep -m1 -o 'kmeta recover --.*' | sh -e
	same_state new "it's here"
}

@test "the epoch is above all that a disk has seen" {
	sed -i 's/"leaderEpoch":1/"leaderEpoch":500/' controller-1/*/quorum-state
	writes 0 --voters=1 controller-1 broker-11
	says 00000000000000000092-0000000600.checkpoint
	refused "--epoch 500 must be greater than epoch 500" --epoch=500 --voters=1 controller-1 broker-11
	sed -i 's/:500/:2147483647/' controller-1/*/quorum-state
	refused "found on disk is close to overflowing" --voters=1 controller-1 broker-11
}

@test "a recovered directory wins over the old disks" {
	writes 1 --voters=1 controller-1
	mv new recovered
	writes 1 --voters=1 recovered broker-11
	kmeta-image new topics | grep -q late
	writes 1 --exact --voters=1 recovered broker-11
	same_state new recovered
	says "lost: broker-11 diverges at offset 46; its branch contains topic late"
}

@test "others fill damage; a torn end is a loss, and a hole is refused" {
	cp -r broker-11 sound
	"$scripts/spoil.py" "broker-11/$segment" 5 flip
	writes 0 --voters=1 controller-1 broker-11
	writes 1 --exact --voters=1 controller-1 broker-11
	same_state new sound
	truncate -s -3 "broker-11/$segment"
	writes 1 --exact --voters=1 controller-1 broker-11
	says "lost: records from offset 91"
	same_state new sound@91
	refused "--past-holes" --voters=1 broker-11
	writes 1 --past-holes --voters=1 broker-11
	kmeta-image new topics | grep -q late
}

@test "a copy by kmeta-fetch says its cluster and its epoch" {
	mkdir backup
	cp -r broker-11/__cluster_metadata-0 backup
	refused "specify the cluster ID with --cluster-id" --voters=2 backup
	echo '{"clusterId": "of-the-backup", "leaderEpoch": 7}' >backup/fetch.json
	writes 1 --voters=2 backup
	says "epoch 107"
	[ "$(paste -sd' ' new/meta.properties)" = "version=1 node.id=2 cluster.id=of-the-backup directory.id=Bb2Bb2Bb2Bb2Bb2Bb2Bb2A" ]
	refused "this node belongs to another cluster" --voters=1 controller-1 backup
}

@test "voters by id: a replaced disk, a static quorum, and nodes that are no controllers" {
	rm -r controller-1/__cluster_metadata-0
	sed -i 's/=Aa1/=Zz9/' controller-1/meta.properties
	writes 0 --voters=2,1 controller-1 broker-11
	[ "$(fields KRAFT_VOTERS '.voters[].voterDirectoryId[:3]')" = '"Zz9" "Bb2"' ]
	refused "the log has no address for controller 11" --voters=11 broker-11
	kmeta-recover -q --voters=static --out=static broker-11
	writes 1 --voters=3 static
	says "controller.quorum.voters=3@localhost:20307"
	[ -z "$(fields KRAFT_VOTERS .)" ]
	refused "controller 4 does not appear in the log" --voters=4 static
	writes 1 --voters=static --node-id=4 static
	says "set this config on every other node"
}

@test "an earlier point: what is undone, and the strays in each directory of a broker" {
	mkdir second
	sed 's/^directory.id=.*/directory.id=SecondSecondSecondSecA/' broker-11/meta.properties >second/meta.properties
	mv broker-11/late-1 second
	echo garbage >broker-11/early-0/partition.metadata
	writes 0 -n --voters=1 controller-1@50 broker-11 second
	says "kept at their latest values"
	[[ $output != *strays:* ]]
	run kmeta-recover -n --exact --voters=1 controller-1@50 broker-11 second
	says "undone: rolling back from @92 to @50 discards topic late"
	says $'strays: broker-11 has partitions that are not assigned to it in the new metadata: late-0\n'
	says $'strays: \'second\' has partitions that are not assigned to it in the new metadata: late-1\n'
	says "not checked: broker-11 has partitions that cannot be read: early-0"
	says "will rename these directories"
	writes 1 --exact --voters=static --metadata-version=3.6 broker-11@50
	says "discards topic late"
	says "earlier will delete these directories"
	refused "append @POINT to only one" controller-1@40 broker-11@50
}

# ---- the steps ----

@test "the steps exchange only the metadata log, and delete nothing even if they run twice" {
	local node='a "b" $(c)'"'"
	mv controller-1 "$node"
	cp -r broker-11/early-0 "$node"
	find . -type f -exec md5sum {} + | cut -c-32 | sort >../before
	writes 0 --voters=1 "$node/__cluster_metadata-0" broker-11/
	step "move the old"
	step "install the new log"
	if step "install the new log"; then false; fi
	step "move the old" || true
	diff -r new/__cluster_metadata-0 "$node/__cluster_metadata-0"
	[[ -d $node/early-0 && ! -e broker-11/__cluster_metadata-0 ]]
	[ -z "$(find . -type f -exec md5sum {} + | cut -c-32 | sort | comm -13 - ../before)" ]
}

@test "the steps for another cluster do not touch the old one" {
	writes 0 --voters=static --cluster-id=other controller-1
	[[ $output != *controller-1* && $output != *"stop every"* && $output != *20303* ]]
	[[ $output == *"then: "*start* ]]
}

# ---- rewriting ----

@test "an older release: older records, no unknown features, the ELR in the ISR" {
	writes 1 --metadata-version=3.9 "$TESTDATA/cases/back-to-an-older-level/in"
	says "does not support them: features eligible.leader.replicas.version, share.version"
	says "only the metadata is downgraded"
	[ "$(fields FEATURE_LEVEL '[.name, .featureLevel]')" = '["metadata.version",21]' ]
	[ "$(fields PARTITION '[.isr, .leader, .eligibleLeaderReplicas, .partitionEpoch]')" = '[[1],-1,null,2]' ]
	writes 1 --metadata-version=4.0-IV3 "$TESTDATA/cases/back-to-an-older-level/in"
	[ "$(fields PARTITION '[.isr, .eligibleLeaderReplicas]')" = '[[],[1]]' ]
}

@test "each older release can start from the result" {
	local release
	for release in 3.6 3.7 3.8 3.9 4.0 4.1 4.2; do
		writes 1 --metadata-version=$release --voters=2 "$full/node-2"
		kmeta-verify --release=$release new
	done
	writes 1 --metadata-version=21 "$full/node-2"
	says "considers the level unstable: feature transaction.version"
	says "config group/g1/consumer.session.timeout.ms"
	writes 1 --metadata-version=3.3 "$full/node-2"
	says "the quorum becomes static"
	says "multiple log directories require metadata.version 3.7-IV2. Affected: brokers 11, 12"
	says "lost: 3 SCRAM credentials, 1 delegation token"
	kmeta-verify --release=3.3 new
	writes 1 --metadata-version=4.3 "$TESTDATA/real/kraft-4.4/node-1"
	says "lowered to the highest level that the older release supports: feature share.version"
	kmeta-verify --release=4.3 new
}

@test "levels that cannot be written" {
	local level
	for level in 3.2 6 99 3.9-IV7 '' x; do
		refused "--metadata-version: expected" --metadata-version="$level" controller-1
	done
	refused "is higher than the current" --metadata-version=4.4 controller-1
	refused "needs Kafka 3.9" --metadata-version=3.8 --voters=1@Aa1Aa1Aa1Aa1Aa1Aa1Aa1A@h:1 controller-1
}

@test "fewer brokers: replicas, ISR, leaders, epochs and directories" {
	writes 1 --exact --keep-brokers=3,1 "$TESTDATA/cases/one-third-of-the-brokers/in"
	[ "$(fields REGISTER_BROKER .brokerId)" = "1 3" ]
	[ "$(fields PARTITION '[.replicas, .isr, .leader, .leaderEpoch, .partitionEpoch]')" = '[[1,3],[1,3],1,1,1] [[1,3],[1,3],1,1,1]' ]
	[ "$(fields PARTITION '.directories | map(.[-2:])')" = '["AQ","AQ"] ["AQ","AQ"]' ]
	kmeta-verify new
	writes 1 --exact --keep-brokers=11,12 "$full/node-2"
	same_state new "$full/node-2"
	writes 1 --exact --keep-brokers=11 "$full/node-2"
	says $'no leader for partition __transaction_state/0\n'
	says "may be missing records will become leader of partitions after-change-0/0, "
	refused "cannot keep broker 4" --keep-brokers=11,4 controller-1
	refused "--keep-brokers: expected broker IDs such" --keep-brokers=11,x controller-1
}

@test "a controller's own setting is no problem, and stays with fewer brokers" {
	cp -r "$full/node-2" node
	python3 "$scripts/appended.py" node settings 1 11 12 99
	[ "$(kmeta-image --problems=config-without-broker -o json node | grep -o 'configs/broker/[0-9]*' | sort -u)" = configs/broker/99 ]
	writes 1 --keep-brokers=11 node
	[ "$(fields CONFIG 'select(.name == "max.connections").resourceName | tonumber')" = "1 11" ]
}

@test "random histories stay coherent with half of their brokers, on an older release" {
	local history kept ignored=()
	for history in "$TESTDATA"/generated/{history-4.3.1-12,history-4.4.0-13e,image-4.3.1}; do
		kept=$(kmeta-image -o records "$history" brokers | jq .data.brokerId | sed -n 'p;n' | paste -sd,)
		rm -rf new
		# No broker can parse the random values of this one's topic configs.
		[[ $history != */image-* ]] || ignored=(--ignore=configs/topic)
		kmeta-recover -q --node-id=1 --cluster-id=x --exact --force --metadata-version=3.7 --keep-brokers="$kept" \
			"${ignored[@]}" --out=new "$history" || [ $? = 1 ]
		fields PARTITION . | jq -se --argjson kept "[$kept]" --slurpfile old <(kmeta-image -o records "$history") '
			[., [$old[] | select(.type == "PARTITION_RECORD").data]] | transpose | length > 0 and all(
			.[1] as $was | ($was.replicas - $kept) as $gone | .[0] |
			if $gone == [] then .replicas == $was.replicas and .leader == $was.leader
			elif $gone == $was.replicas then .replicas == $gone and .leader == -1
			else .replicas == $was.replicas - $gone and .isr - .replicas == [] and [.leader] - .isr == [] and
				.leaderEpoch == $was.leaderEpoch + 1 and .addingReplicas + .removingReplicas == [] end)'
		kmeta-verify --only=start --role=broker --release=3.7 new
	done
}

@test "users, ACLs and quotas for a new cluster, whose own records stay" {
	run --separate-stderr kmeta-recover -n --bootstrap=controller-1 "$full/node-1"
	said "the node already has a log"
	rm controller-1/*/*.log
	refused "--bootstrap writes one file" --bootstrap=controller-1 "$full/node-1"
	refused "cannot be combined" --bootstrap=controller-1 --voters=1 "$full/node-1"
	run -0 kmeta-recover --bootstrap=controller-1 --out=bootstrap.checkpoint "$full/node-1"
	step "replace the bootstrap metadata written by"
	diff <(kmeta-image -o records --show-secrets controller-1/bootstrap.checkpoint) \
		<(kmeta-image -o records controller-1/__cluster_metadata-1/bootstrap.checkpoint && kmeta-image -o records --show-secrets "$full/node-1" quotas acls scram)
	run -0 kmeta-recover -n --only=acl --bootstrap=controller-1 "$TESTDATA/real/kraft-3.3/node-1"
	says "2 quotas"
	run -0 kmeta-recover -n --bootstrap=controller-1 "$TESTDATA/real/kraft-4.4/node-1"
	says "because the new cluster already defines them: "
}
