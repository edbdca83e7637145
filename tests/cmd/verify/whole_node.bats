#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# whole_node.bats: the verdict on what lies beside the metadata log, and the cures. tests/servers boots them.
# shellcheck disable=SC2154,SC2034 # variables come from and go to support.bash and bats
load ../support

PATH=$KMETA_BIN:$PATH
own=data/__cluster_metadata-0

setup() {
	cd "$BATS_TEST_TMPDIR" && cp -r "$TESTDATA/nodes/single/data" . && chmod -R u+w .
}

# cured DIR...: the script of the steps makes all well
cured() {
	run -1 --separate-stderr kmeta -o sh "$@"
	sh -c "$output" plan </dev/null
	kmeta "$@"
}

@test "a node that was stopped is well" {
	run -0 kmeta data
	[[ ${lines[0]} == "clean: "* && ${lines[1]} == "Kafka was stopped"* && ${lines[-1]} == "all is well: "* ]]
	kmeta verify --fail-on=note data
}

@test "a copy of the log alone raises no alarm, and says what was not checked" {
	rm -r data/orders-* data/state-*
	run -0 kmeta data
	[[ $output == *"partitions were not checked"* ]]
	run -0 kmeta verify data
	[[ $output == *"partitions were not checked"* ]]
}

@test "corrupt small files stop the broker, and kmeta-verify names the cure too" {
	local file
	for file in replication-offset-checkpoint orders-1/leader-epoch-checkpoint state-0/partition.metadata; do
		head -c 20 /dev/zero >data/$file
		run -1 kmeta verify data
		[[ $(verdict) == *"a broker fails on startup; $file is corrupt"* && $output == *"first: "*"mv -n"*"$file"* ]]
		kmeta verify -o json data | jq -es 'last.summary | .controllerStarts and (.brokerStarts | not) and .steps[0].command'
		cured data
	done
	diff <(tail -n 1 data/state-0/partition.metadata) <(tail -n 1 data/state-1/partition.metadata; echo)
}

@test "a partition without its topic id is named before a start puts it aside" {
	rm data/orders-2/partition.metadata
	run -1 kmeta data
	[[ ${lines[0]} == "at risk: "* && $output == *"NAME-stray or deleted on the next startup: orders-2"* ]]
	run -1 kmeta verify data
	[[ $output == *stray-partition* ]]
	run -1 kmeta info --partitions data
	[[ $output == *orders-2* ]]
	cured data
}

@test "partitions that a start has put aside come back" {
	mv data/state-1 data/state-1.0123456789abcdef0123456789abcdef-stray
	run -1 kmeta verify data
	[[ $output == *partition-put-aside* ]]
	cured data
	diff -r {.,"$TESTDATA/nodes/single"}/data/state-1
}

@test "a partition whose folder is gone is named before it begins empty" {
	mv data/orders-1 elsewhere
	run -1 kmeta data
	[[ ${lines[0]} == "at risk: "* && $output == *"lack acknowledged records: orders-1"*"first: restore the partition directories"* ]]
	run -1 kmeta verify data
	[[ $output == *"missing-partition"*"up to offset 9"*"no other replica"* ]]
	tar cf data.tar data
	run -1 kmeta data.tar
	sed -i 's/^orders 1 .*/orders 1 0/' data/replication-offset-checkpoint
	kmeta data
}

@test "a missing folder needs a recovery, and is no risk outside the ISR" {
	rm -r data
	python3 - <<-'END'
		from pathlib import Path
		from kit import made
		from kit.batches import batch
		uuid, nodes = bytes(range(16)), [1, 2, 3]
		records = [made.feature('metadata.version', 21), *(made.broker(node, False) for node in nodes), made.topic('a', uuid),
		           *(made.partition(uuid, number, nodes, isr, 0) for number, isr in enumerate([nodes, [3, 2], nodes]))]
		for node, length in zip(nodes, (5, 4, 5)):
		    home = Path(f'node {node}')
		    made.write_node(home, node)
		    made.write_metadata(home, f'{0:020}.log', made.control_batch([made.leader_change(1, nodes)], 0, 1) + batch(records, offset=1))
		    (home / 'replication-offset-checkpoint').write_text('0\n3\na 0 4\na 1 4\na 2 4\n')
		    for number in range(3):
		        made.write_folder(home / f'a-{number}', uuid, {0: 0})
		        (home / f'a-{number}' / f'{0:020}.log').write_bytes(b''.join(made.message(n, 0, -1) for n in range(length)))
	END
	rm -r 'node 1'/a-1
	kmeta node*
	rm -r 'node 1'/a-0
	run -1 kmeta 'node 1'
	[[ $output == *"lack acknowledged records: a-0"$'\n'* ]]
	kmeta collect -q --out=3.tar 'node 3' && mkdir packed && tar xf 3.tar -C packed
	for third in 3.tar packed; do
		run -1 kmeta 'node 1' 'node 2' $third
		[[ $output == *"lack acknowledged records: a-0"* ]]
	done
	sh -ec "$(kmeta -o json node* | jq -rs 'last.summary.steps[].command // empty')"
	kmeta image -o json 'node 1' | jq -e '.topics.a.partitions["0"].isr == [3]'
	kmeta node*
}

@test "verdict and steps name the file that stops a broker, also beyond --max-findings" {
	head -c 20 /dev/zero >data/replication-offset-checkpoint
	touch $own/00000000000000000001.log.deleted
	run -1 --separate-stderr kmeta verify --max-findings=1 data
	[[ $(verdict) == *"replication-offset-checkpoint is corrupt"* && $output == *"mv -n"*replication-offset-checkpoint* ]]
}

@test "a partition that was moved to another log directory is not missing" {
	rm -r data && cp -r "$TESTDATA"/nodes/two-disks/* . && chmod -R u+w .
	mv "$(echo more/orders-* | cut -d' ' -f1)" data
	kmeta data more
}

@test "partitions of ZooKeeper are at risk only under a new log" {
	rm -r $own data/bootstrap.checkpoint
	cp data/meta.properties formatted
	printf 'version=0\nbroker.id=1\ncluster.id=Tm9kZXNEcmlsbDAwMDAwMQ\n' >data/meta.properties
	kmeta data
	mv formatted data/meta.properties
	run -1 kmeta data
	[[ $output == *"orders-0, orders-1"* && $output == *"kmeta recover"* ]]
}

@test "a disk without a log may be one of many, unless it is that of the only voter" {
	rm -r $own
	run -1 kmeta data
	[[ $output == *"start the node only if"*"kmeta recover"* ]]
	run -1 kmeta info --static-voters=1 data
	[[ $output != *"start the node only if"* && $output == *"kmeta recover"* ]]
}

@test "an edited node.id is put back" {
	sed -i 's/^node.id=1/node.id=1001/' data/meta.properties
	run -1 kmeta verify data
	[[ $output == *"other-node-id"*"node.id is 1001"*", but the log assigns this directory to node 1"* ]]
	cured data
	diff <(grep -v '^#' data/meta.properties | sort) <(grep -v '^#' "$TESTDATA/nodes/single/data/meta.properties" | sort)
}

@test "a wrong cluster.id on a second disk does not cost its partitions" {
	rm -r data && cp -r "$TESTDATA"/nodes/two-disks/* . && chmod -R u+w .
	sed -i 's/^\(cluster.id=....\).*/\1/' more/meta.properties
	cured data more
	diff -r -x meta.properties -x '__cluster_metadata-1' more "$TESTDATA/nodes/two-disks/more"
}

@test "all log directories of a node are checked" {
	rm -r data && cp -r "$TESTDATA"/nodes/two-disks/* . && chmod -R u+w .
	run -0 kmeta verify data
	[[ $output == *"in 1 of the broker's 2 log directories"* ]]
	kmeta verify --fail-on=note .
	echo x >more/recovery-point-offset-checkpoint
	run -1 kmeta verify .
	[[ $output == *"at risk: a corrupt file will take a log directory offline"* ]]
	run -1 kmeta verify -o prometheus data more
	[[ $output == *'code="bad-offset-checkpoint"} 1'* ]]
	mkdir more/lost+found
	cured data more
}

@test "a folder stops a broker before its first topic, but not a dedicated metadata.log.dir" {
	rm -r data && cp -r "$TESTDATA/nodes/first-start" data && chmod -R u+w data
	mkdir data/lost+found
	run -1 kmeta data
	[[ $(verdict) == *"lost+found"* ]]
	sed -i 's/^directory.id=.*/directory.id=Yy8Yy8Yy8Yy8Yy8Yy8Yy8A/' data/meta.properties
	kmeta data
}

@test "a cluster that lies one folder deeper stays where it is" {
	mkdir volume && cp data/{meta.properties,bootstrap.checkpoint} volume && mv data volume
	run -1 kmeta volume
	[[ $output == *"in a subdirectory"*"kmeta volume/data"* && $output != *"mv -n"* ]]
}

@test "Kafka may start from a bootstrap.checkpoint without its end, but not from one without its records" {
	truncate -s -9 data/bootstrap.checkpoint
	run -1 kmeta -o json data
	jq -es 'first | has("starts") | not' <<<"$output"
	truncate -s 100 data/bootstrap.checkpoint
	run -1 kmeta -o json data
	jq -es 'first.starts == false' <<<"$output"
	cured data
}

@test "the smallest cure comes first" {
	printf x | dd of="$(echo $own/*.checkpoint)" bs=1 seek=200 conv=notrunc status=none
	run -1 kmeta data
	[[ $output == *"kmeta salvage --out=new"* ]]
	cp "$TESTDATA"/nodes/single/$own/*.checkpoint $own
	printf x | dd of="$(echo $own/*.log)" bs=1 seek=200 conv=notrunc status=none
	run -1 kmeta data
	[[ $output == *"kmeta salvage --out=new"* ]]
	rm $own/*.checkpoint
	run -1 kmeta data
	[[ $output == *"kmeta recover --past-holes"* ]]
}

@test "a torn last batch ends with: start it" {
	rm $own/*.snapshot
	truncate -s -9 $own/*.log
	run -1 kmeta data
	[[ ${lines[0]} == *"the last batch is torn"* && ${lines[-2]} == *"start the node: Kafka will discard the incomplete batch"* ]]
}

@test "a log that has lost the producer IDs of its partitions is not just torn, and not well" {
	local size
	rm $own/*.snapshot
	size=$(kmeta dump -o json --batch --type=PRODUCER_IDS data | jq .batch.position)
	truncate -s $((size + 9)) $own/*.log
	run -1 kmeta data
	[[ $output == *"kmeta recover --past-holes"* ]]
	truncate -s "$size" $own/*.log
	touch -d 2100-01-01 data/replication-offset-checkpoint
	run -1 kmeta verify data
	[[ $output == *"producer ID"*"kmeta recover"* ]]
}

@test "partitions that are newer than a sound log are an error" {
	printf '0\n2\n0 0\n9 5\n' >data/orders-0/leader-epoch-checkpoint
	run -1 kmeta data
	[[ ${lines[0]} == *"newer than the metadata log"* && $output == *"kmeta recover"* ]]
}

@test "a value that later releases refuse" {
	cp -r "$TESTDATA/nodes/small-segments" old
	run -0 kmeta old
	[[ $output == *"Kafka 3.9 to 4.0 can start"*"segment.bytes=102400"*"the nearest safe value is 1048576"* ]]
	run -1 kmeta verify --release=4.3 old
	[[ $(verdict) == *"segment.bytes=102400"* ]]
	kmeta verify --release=4.0 old
}

@test "hours in which a node was off do not count for checkpoints" {
	run -0 kmeta -v "$TESTDATA/nodes/switched-off"
	[[ $output != *checkpoints-stopped* ]]
}

# made PYTHON: writes node 1 with these lines, which append to "log"
made() {
	python3 -c "
from pathlib import Path
from kit.made import *
from kit.batches import batch
directory = bytes(range(16))
log = [control_batch([leader_change(1, [1])], 0, 1), batch([feature('metadata.version', 21)], offset=1)]
$1
write_node(Path('made'), 1, directory)
write_metadata(Path('made'), f'{0:020}.log', b''.join(log))"
}

@test "a quorum that began without the setting for a migration" {
	made ''
	run -0 kmeta made
	[[ $output == *"can no longer migrate"* ]]
}

@test "a broker that is down for days, while its node runs as a controller, is to be unregistered" {
	cp -r "$TESTDATA/situations/roles-changed/node-1" late && chmod -R u+w late
	run -0 kmeta late
	[[ $output == *"first: start broker 3"* ]]
	python3 - late/*-0/*.log "$(kmeta -o json late | jq -r 'select(.endOffset) | "\(.endOffset) \(.lastEpoch) \(.lastTimestamp)"')" <<'PYTHON'
import sys
from kit.batches import batch
from kit.made import NO_OP
offset, epoch, time = map(int, sys.argv[-1].split())
with open(sys.argv[-2], 'ab') as file:
    file.write(batch([NO_OP], offset=offset, time=time + 3 * 86400000, epoch=epoch))
PYTHON
	run -0 kmeta late
	[[ $output == *"is now controller-only, unregister it as a broker"*"kafka-cluster.sh unregister"*"--id 3"* ]]
}

@test "after a recovery, the controllers that only observe are named" {
	run -1 kmeta recover -q --voters=1 --out=new "$TESTDATA/situations/healthy-quorum/node-1"
	run -0 kmeta new
	[[ $output == *"controllers 2 and 3 will not vote until you run add-controller"* ]]
}

@test "files that the user who asks may not write" {
	[ "$(id -u)" = 0 ] || skip "needs root"
	need_nobody
	open_directory
	cp -r data "$public"
	chmod -R a+rX "$public"
	run -0 as_nobody "$KMETA_BIN/kmeta-info" "$public/data"
	[[ $output == *"the current user (65534) cannot write to"*"owned by user 0"* ]]
}

@test "a partition of root among the files of Kafka's user" {
	chown -R 4321:4321 data || skip "needs root"
	chown 0:0 data/orders-1
	run -1 kmeta data
	[[ $output == *"orders-1 is owned by user 0"*"chown -R -H 4321:4321 $PWD/data"$'\n'* ]]
}

@test "a file of root that Kafka's user may not read is named in the verdict" {
	[ "$(id -u)" = 0 ] || skip "needs root"
	need_nobody
	open_directory
	cp -r data "$public"
	chown -R 65534:65534 "$public/data"
	chown 0:0 "$public/$own/quorum-state"
	chmod 600 "$public/$own/quorum-state"
	run -2 --separate-stderr as_nobody "$KMETA_BIN/kmeta-info" "$public/data"
	[[ ${lines[0]} == "not checked: Kafka cannot start"*"quorum-state is owned by user 0"* && ${lines[1]} == *chown* ]]
}
