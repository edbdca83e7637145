#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# info.bats: which node a disk belongs to, and comparing several disks.

# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../support

cases=$TESTDATA/cases
quorum=$TESTDATA/real/kraft-4.3-full

info() {
	run --separate-stderr "$KMETA_BIN/kmeta-info" --utc -v "$@"
}

# has TEXT: the output contains it. " / " stands for the start of an indented line.
has() {
	[[ $output == *"${1// \/ /$'\n  '}"* ]] || {
		echo "no '$1' in: $output"
		return 1
	}
}

# first TEXT: the first step begins with it
first() {
	[[ ${output/ with the disks/} == *$'\n'"first: $1"* || $1 == "all is well"* && ${output/ with the disks/} == *$'\n'"$1"* ]] || {
		echo "no first step '$1' in: $output"
		return 1
	}
}

@test "one directory" {
	info "$quorum/node-3"
	[ "$status" -eq 0 ]
	silent
	has "node          3, directory Cc3Cc3Cc3Cc3Cc3Cc3Cc3A"
	has "cluster       a1B2c3D4e5F6g7H8i9J0kQ (meta.properties version 1)"
	has "quorum-state  epoch 3, leader 3"
	has "offsets 0 to 1173, last epoch 3, 2026-11-24T14:16:06.093Z"
	has "@580, 2026-11-24T14:15:36.220Z; followed by 594 records, "
	has "metadata.version 29 (4.2-IV1), kraft.version 1, 2 brokers, 44 topics, 143 partitions"
	has "3  Cc3Cc3Cc3Cc3Cc3Cc3Cc3A  CONTROLLER://localhost:19107  (this node)"
	has "all is well: this node is one of 2 voters"
	has "Kafka was stopped"
	info "$quorum/node-1"
	has ": the node is an observer"
	# The metadata directory has the same result.
	info -o json "$quorum/node-3"
	jq -s '.[0] | del(.address)' <<<"$output" >whole
	info -o json "$quorum/node-3/__cluster_metadata-0"
	diff whole <(jq -s '.[0] | del(.address)' <<<"$output")
}

@test "which nodes can be elected, how they voted, and which records would be lost" {
	info "$cases"/who-can-be-elected/node-{1,2,3}
	[ "$status" -eq 0 ]
	[[ ${lines[3]} =~ ^' '+1' '+1' '+16' '+12' '+-' '+3' '+yes' '+no,\ 1\ of\ 3 ]]
	[[ ${lines[4]} =~ ^' '+2' '+4' '+22' '+11' '+-' '+-' '+yes' '+yes,\ 3\ of\ 3 ]]
	[[ ${lines[5]} =~ ^' '+3' '+1' '+26' '+12' '+-' '+3' '+yes' '+yes,\ 2\ of\ 3 ]]
	has "voters [1,2,3] (from quorum-state): the input includes 3, and a majority is 2"
	has "if node 1 is elected later: node 2 loses offsets 16..21 (not replicated to a majority) / node 3 loses offsets 16..25"
	[[ $("$KMETA_BIN/kmeta-info" "$cases"/who-can-be-elected/node-{1,2,3}) != *"is elected later"* ]]
	has "if node 2 wins: node 3 loses offsets 16..25 (not replicated to a majority)"
	has "if node 3 wins: node 2 loses offsets 16..21 (not replicated to a majority)"
	has "To elect the node with the newest log, start nodes 2 and 3 / start node 1 only when node 3 has caught up"
	[[ $output != clean* && $output != *"all is well"* && $output != *"any order"* ]]
	# kmeta-diff finds the same offset where the logs differ.
	run "$KMETA_BIN/kmeta-diff" --log "$cases"/who-can-be-elected/node-{1,2}
	has "in common: offsets 0 to 15"
}

@test "the order of the directories does not matter" {
	info -o json "$cases"/who-can-be-elected/node-{3,1,2}
	jq -se '.[-1].summary | .majority == 2 and .votersGiven == 3 and
		(.elections | map({(.nodeId | tostring): [.votes, .canWin]}) | add) ==
		{"1": [1, false], "2": [3, true], "3": [2, true]}' <<<"$output" >/dev/null
}

@test "without a majority no node can win, and the missing voters are named" {
	info "$cases"/who-can-be-elected/node-3 "$quorum/node-11"
	[ "$status" -eq 1 ]
	cp -r "$cases"/who-can-be-elected/node-1 one
	sed -i 's/node.id=1/node.id=9/' one/meta.properties
	info "$cases"/who-can-be-elected/node-3 one
	[ "$status" -eq 1 ]
	has "no, 1 of 3"
	has "first: locate the logs of nodes 1 and 2 before you format anything / The input includes 1 of 3 voters, and a majority needs 2"
}

@test "a record that a majority has is marked" {
	cp -r "$cases"/who-can-be-elected/node-3 two
	sed -i 's/node.id=3/node.id=2/' two/meta.properties
	info "$cases"/who-can-be-elected/node-{1,3} two
	has "if node 1 is elected later: node 3 loses offsets 16..25 (replicated to a majority) / node 2 loses offsets 16..25 (replicated to a majority)"
	info "$cases"/who-can-be-elected/node-{1,3}
	has "if node 1 is elected later: node 3 loses offsets 16..25 (possibly replicated to a majority)"
}

@test "a node of another cluster, two nodes with one id, another directory than the voter's" {
	cases=$(nearby "$cases")
	info "$cases"/cluster-id-differs/node-{1,2,3}
	[ "$status" -eq 1 ]
	has "node 3: its cluster.id CoWQoAeRnmhr0zQd2mS3Yw does not match that of the other nodes"
	first "do not start the node in directory $cases/cluster-id-differs/node-3 as a member of this cluster"
	cp -r "$cases/cluster-id-differs/node-1" twin
	info "$cases"/cluster-id-differs/node-{1,2} twin
	[ "$status" -eq 1 ]
	has "twin: another directory also has node ID 1"
	has "the input includes 2, "
	first "determine which directory belongs to node 1"
	info "$cases"/voter-directory-id-differs/node-{1,2,3}
	[ "$status" -eq 1 ]
	has "node 3: its directory.id is rqAkySPAYg03iDcoxoks5g, but voter 3 is registered with ewwhYcKViWZSgbttemTGPw"
	has " / Node 3 cannot vote, because it has a new directory.id"
	info "$cases"/voter-directory-id-differs/node-3
	[ "$status" -eq 1 ]
	has ", so the node is only an observer"
}

@test "voters that were formatted again can elect one another" {
	for node in 1 2; do
		mkdir -p "blank-$node"
		cp "$cases/who-can-be-elected/node-$node/meta.properties" "blank-$node"
		cp "$quorum/node-1/bootstrap.checkpoint" "blank-$node"
	done
	info blank-1 blank-2 "$cases/who-can-be-elected/node-3"
	has "node 1: the log is empty (as if newly formatted) / with an empty log, it votes for any candidate, even one that is missing records"
	has "if node 1 wins: node 3 loses offsets 0..25"
	first "start nodes 1 and 3; start node 2 only when node 1 has caught up"
	info "$cases"/who-can-be-elected/node-{2,3} blank-1
	first "start nodes 2 and 3; start node 1 only when node 3 has caught up"
}

@test "voters differ between quorum-state and the log" {
	cp -r "$cases"/who-can-be-elected/node-1 one
	sed -i 's/{"voterId":3}/{"voterId":4}/' one/__cluster_metadata-0/quorum-state
	info one
	has "node 1: quorum-state lists the voters [1,2,4], but the last election in the log lists [1,2,3]"
}

@test "only checkpoints, only formatted, only bootstrap.checkpoint" {
	info "$cases/directory-with-checkpoints-only/in"
	[ "$status" -eq 1 ]
	has "ends @300, last epoch 2, no records after the snapshot"
	has "meta.properties is missing, so the node ID is unknown"
	info "$cases/directory-with-checkpoints-only/fresh"
	has "formatted, with no records yet"
	has "metadata.version 33 (4.4-IV2), kraft.version 1"
	first "all is well: this node is formatted"
	mkdir boot empty empty/__cluster_metadata-0
	cp "$quorum"/node-1/{meta.properties,bootstrap.checkpoint} boot
	cp "$quorum"/node-1/meta.properties empty
	for directory in boot empty; do
		info $directory
		[ "$status" -eq 0 ]
		has "formatted, with no records"
	done
	info "$cases/empty-cluster-id/in"
	[ "$status" -eq 0 ]
	has "node 1: the cluster.id in meta.properties is empty"
	has "first: to check this broker's partitions"
}

@test "an empty volume, one mounted a level higher, and a log directory without metadata" {
	mkdir -p bare/lost+found volume/data/kafka-log0 jbod/orders-0
	cp "$quorum"/node-1/meta.properties jbod
	cp "$quorum"/node-1/meta.properties volume/data/kafka-log0
	info bare
	[ "$status" -eq 2 ]
	has "not a Kafka directory"
	info volume
	has "volume/data/kafka-log0"
	info jbod jbod
	[ "$status" -eq 1 ]
	has "first: do not start any node yet / Look for a metadata log with these topics"
	info jbod
	has "a log directory without metadata"
	has "partitions    1 directory"
	has "kmeta recover --out=new -o sh jbod"
}

@test "a single file" {
	info "$checkpoint"
	[ "$status" -eq 0 ]
	has "a single file"
	has "ends @580, last epoch 2"
	info "$log/00000000000000000310.log"
	[ "$status" -eq 0 ]
	has "offsets 310 to 729"
	has "cannot determine the metadata state"
}

@test "Kafka begins at a checkpoint after the end of the log" {
	mkdir one
	cp "$log"/00000000000000000000.log "$log"/00000000000000000580-*.checkpoint one
	info -o json one
	jq -se '.[0] | .endOffset == 580 and .lastEpoch == 2' <<<"$output" >/dev/null
}

@test "damage ends the log, and comes first in the advice" {
	cp -r "$quorum/node-1" .
	printf '\377' | dd of=node-1/__cluster_metadata-0/00000000000000000730.log bs=1 seek=23950 conv=notrunc status=none
	info node-1
	[ "$status" -eq 1 ]
	has "the log is corrupt at offset 1143, where Kafka will truncate it"
	has "offsets 0 to 1142"
	has "first: keep node 1 stopped / Once the quorum has a leader, move the stopped node's metadata log aside"
	info node-1 "$quorum/node-2"
	has "then: run kmeta again"
}

@test "segments that overlap, and missing offsets: Kafka reads the records after them" {
	cp -r "$quorum/node-1" twice
	cat "$log"/*0730.log >>twice/__cluster_metadata-0/00000000000000000310.log
	info twice
	[ "$status" -eq 1 ]
	has "the log is corrupt at offset 1148, and Kafka will not repair it on startup / the next batch repeats earlier offsets"
	has "offsets 0 to 1173"
	cp -r "$quorum/node-1" hole
	rm hole/__cluster_metadata-0/00000000000000000310.log
	info hole
	[ "$status" -eq 1 ]
	has "the log is corrupt at offset 310, and Kafka will not repair it on startup / records are missing between two batches"
	has "offsets 0 to 1173"
	# Damage at which Kafka truncates the log comes first.
	printf '\377' | dd of=hole/__cluster_metadata-0/00000000000000000730.log bs=1 seek=23950 conv=notrunc status=none
	info hole
	has "the log is corrupt at offset 1143, where Kafka will truncate it"
}

@test "a point after the input" {
	info "$log@100"
	[ "$status" -eq 2 ]
	said "$log@100: kmeta info does not accept @POINT; use kmeta image to see the state at an offset or time"
	[ -z "$output" ]
	info "$log@end"
	[ "$status" -eq 0 ]
	has "offsets 0 to 1173"
}

@test "unexpected files, and names with control characters" {
	cp -r "$cases"/who-can-be-elected/node-1 one
	touch one/backup.tgz "one/__cluster_metadata-0/$(printf 'a\033[31mb')"
	sed -i "s/cluster.id=.*/cluster.id=x\\\\u001b[31m/" one/meta.properties
	info one
	has "unexpected files in its log directory: 'a?[31mb', backup.tgz"
	[[ $output != *$'\033'* ]]
	[[ $output == *"x?[31m"* ]]
}

@test "small files that are damaged, missing, or not files" {
	for what in empty array text fifo directory; do
		cp -r "$cases"/who-can-be-elected/node-1 $what
		rm $what/__cluster_metadata-0/quorum-state
		case $what in
		empty) : >$what/__cluster_metadata-0/quorum-state ;;
		array) echo '[1]' >$what/__cluster_metadata-0/quorum-state ;;
		text) printf '\377\376{' >$what/__cluster_metadata-0/quorum-state ;;
		fifo) mkfifo $what/__cluster_metadata-0/quorum-state ;;
		directory) mkdir $what/__cluster_metadata-0/quorum-state ;;
		esac
		run --separate-stderr timeout 10 "$KMETA_BIN/kmeta-info" $what
		case $what in fifo | directory) wanted=2 ;; *) wanted=1 ;; esac
		[ "$status" -eq $wanted ] || { echo "$what: $status $output" && false; }
	done
	info nothing-there
	[ "$status" -eq 2 ]
	said "nothing-there: cannot open"
	mkfifo pipe
	run --separate-stderr timeout 10 "$KMETA_BIN/kmeta-info" pipe
	[ "$status" -eq 2 ]
	info
	[ "$status" -eq 2 ]
}

@test "an unreadable segment is named" {
	cp -r "$log" a
	rm a/*1148.log
	ln -s gone a/00000000000000001148.log
	info a
	[ "$status" -eq 2 ]
	[[ $output == *": 00000000000000001148.log: dangling symbolic link"* ]]
}

@test "--partitions: directories that do not match the state" {
	info --partitions "$cases/stray-partition-directories/in"
	[ "$status" -eq 1 ]
	has "no-topic          gone-3  id q9ykOvgQyJV0UudgwZStPw"
	has "other-topic-id    orders-0  id q6useibvWd0iNr7eZ3T4Uw"
	has "A new topic with this name has ID uExfqA6ecJufAoppHWSDcg"
	info --partitions -o json "$cases/stray-partition-directories/in"
	jq -se 'length == 2 and .[1].is == "other-topic-id"' <<<"$output" >/dev/null
	info --partitions "$cases/diverged-partial-logs-compare-equal"
	said "--partitions expects log directories"
	[ "$status" -eq 2 ]
}

@test "--partitions: suffixes, missing directories, other brokers and directories" {
	cp -r "$cases/stray-partition-directories/in" .
	rm -r in/gone-3
	sed -i 's/topic_id: .*/topic_id: uExfqA6ecJufAoppHWSDcg/' in/orders-0/partition.metadata
	mkdir in/orders-0.0123456789abcdef0123456789abcdef-delete in/orders-1 in/a.b-7-stray in/no
	info --partitions -o json in
	jq -se 'map({(.directory): .is}) | add ==
		{"orders-0": "sound", "orders-1": "no-partition", "orders-0.0123456789abcdef0123456789abcdef-delete": "being-deleted"}' <<<"$output" >/dev/null || {
		echo "$output"
		false
	}
	rm -r in/orders-1 in/a.b-7-stray
	info --partitions in
	[ "$status" -eq 0 ]
	# The state has the directory of the replica.
	id=$("$KMETA_BIN/kmeta-image" -o json in | jq -r '.topics.orders.partitions["0"].directories[0]')
	echo "directory.id=$id" >>in/meta.properties
	rm -r in/orders-0
	info --partitions in
	[ "$status" -eq 1 ]
	has "missing           orders-0  id uExfqA6ecJufAoppHWSDcg"
	mkdir in/orders-0
	sed -i 's/directory.id=.*/directory.id=q9ykOvgQyJV0UudgwZStPw/' in/meta.properties
	info --partitions in
	has "other-directory   orders-0"
	sed -i 's/node.id=1/node.id=2/' in/meta.properties
	info --partitions in
	has "no-replica        orders-0  the partition no longer has a replica on broker 2"
	echo nothing >in/orders-0/partition.metadata
	info --partitions in
	has "unreadable        orders-0"
}

@test "mistakes on the command line" {
	for arguments in "--output=xml $log" "--partitions $log $checkpoint" "--partitions $checkpoint"; do
		# shellcheck disable=SC2086 # words
		info $arguments
		[ "$status" -eq 2 ] || { echo "$arguments" && false; }
	done
}

@test "the releases that start on a directory" {
	run --separate-stderr "$KMETA_BIN/kmeta-info" -v "$TESTDATA/real/kraft-4.3-full/node-2"
	[[ $output == *"starts on     Kafka 4.2 to $newest"* ]]
	run --separate-stderr "$KMETA_BIN/kmeta-info" -o json "$TESTDATA/real/kraft-4.3-full/node-2"
	jq -es --arg newest "$newest" '.[0] | [.starts, .firstRelease, .lastRelease] == [true, "4.2", $newest]' <<<"$output"
	cp -r "$TESTDATA/real/kraft-4.3-full/node-2" a
	chmod -R u+w a
	echo nonsense >a/__cluster_metadata-0/leader-epoch-checkpoint
	run --separate-stderr "$KMETA_BIN/kmeta-info" a
	[[ $(verdict) == "damaged: no Kafka release can start from this directory; leader-epoch-checkpoint: "* ]]
}

# of_topic DIRECTORY: writes the log of a topic's partition, like a broker
of_topic() {
	mkdir -p "$1"
	cp "$segment" "$1"
	printf 'version: 0\ntopic_id: k7SxFCGaTT2B9fzW3x0abc' >"$1/partition.metadata"
}

@test "the log of a topic's partition is not a metadata log" {
	of_topic orders-0
	info orders-0
	[ "$status" -eq 0 ]
	has "path          orders-0: a topic partition's log"
	first "run kmeta on the log directory that contains __cluster_metadata-0"
	for command in dump image stat report "recover --out=new" "salvage --out=new"; do
		# shellcheck disable=SC2086 # a command with its option
		run --separate-stderr "$KMETA_BIN"/kmeta-$command orders-0
		[ "$status" -eq 2 ]
		said "orders-0: partition.metadata shows that this log belongs to a regular topic;"
		[ ! -e new ]
	done
	run "$KMETA_BIN/kmeta-verify" orders-0
	[ "$status" -eq 2 ]
	has "not-a-log"
	echo '{}' >orders-0/quorum-state
	run -2 "$KMETA_BIN/kmeta-verify" orders-0
	# With a quorum-state and the name of the metadata log, the wrong id is reported.
	mv orders-0 __cluster_metadata-0
	run "$KMETA_BIN/kmeta-verify" __cluster_metadata-0
	[ "$status" -eq 1 ]
	has "bad-properties"
}

@test "a file that was never part of a log is not reported as damaged" {
	info "$quorum/node-1/meta.properties"
	[ "$status" -eq 2 ]
	has "meta.properties: neither a segment nor a snapshot"
	first "not a log file (contains node and cluster IDs"
}

@test "standard input is refused" {
	info - <"$segment"
	[ "$status" -eq 2 ]
	said "standard input is not an archive"
}

@test "a log that is damaged from its first batch on" {
	info "$faults/text-file"
	[ "$status" -eq 1 ]
	has "text-file: a metadata log"
	has "the log is corrupt starting at its first batch / "
}

@test "a directory with nothing of Kafka below it is no log" {
	mkdir -p top/below
	for command in image verify; do
		run "$KMETA_BIN/kmeta-$command" top
		[ "$status" -eq 2 ]
		has "snapshots or __cluster_metadata-0 found); run kmeta info for details"
	done
}

@test "an unreadable meta.properties is not reported as missing" {
	need_nobody
	open_directory
	for shown in "$public/node/meta.properties" "'$public/my node/meta.properties'"; do
		node=$(dirname "${shown//\'/}")
		cp -r "$quorum/node-2" "$node"
		chmod -R a+rX "$node"
		chmod 000 "$node/meta.properties"
		run -2 as_nobody "$KMETA_BIN/kmeta-info" "$node"
		has "$shown: cannot open: Permission denied"
		[[ $output != *"meta.properties "@(is missing|not found)* ]]
	done
}
