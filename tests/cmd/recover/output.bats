#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# output.bats: the checkpoint of kmeta-recover, its directory, and the files after a failure.

# shellcheck disable=SC2154,SC2034 # variables come from and go to support.bash and bats
load ../support

# bats writes its own files beside those of the test.
setup() {
	mkdir "$BATS_TEST_TMPDIR/work" && cd "$BATS_TEST_TMPDIR/work" || return
}

# A controller. Without its brokers' disks, a directory is at risk, and has the status 1.
node=$TESTDATA/real/kraft-4.3-full/node-1
own=1@Aa1Aa1Aa1Aa1Aa1Aa1Aa1A@localhost:19093

recover() {
	run --separate-stderr "$KMETA_BIN/kmeta-recover" "$@"
}

records() {
	"$KMETA_BIN/kmeta-image" -o records --show-secrets "$@"
}

# control FILE: prints its control records, one per line
control() {
	"$KMETA_BIN/kmeta-dump" -o json --control "$1" | jq -c '[.type, .epoch, .data]'
}

# refused TEXT ARGUMENT...: status 2, no output and no files
refused() {
	local text=$1
	shift
	recover "$@"
	[ "$status" -eq 2 ]
	[ -z "$output" ]
	said "$text"
	[ -z "$(ls -A)" ]
}

# same_state ADDRESS ADDRESS
same_state() {
	diff <(records "$1") <(records "$2")
}

@test "the directory has three files, is clean, and has the state" {
	recover --exact --voters="$own" --out=new "$node@700"
	[ "$status" -eq 1 ]
	silent
	[ "$(find new -printf '%P %y %m\n' | sort)" = " d 700
__cluster_metadata-0 d 700
__cluster_metadata-0/00000000000000000700-0000000103.checkpoint f 600
check.sh f 600
meta.properties f 600" ]
	[ "$(cat new/meta.properties)" = "version=1
node.id=1
cluster.id=a1B2c3D4e5F6g7H8i9J0kQ
directory.id=Aa1Aa1Aa1Aa1Aa1Aa1Aa1A" ]
	"$KMETA_BIN/kmeta-verify" --fail-on=note new
	same_state "$node@700" new
	[ "$(ls -A)" = new ]
}

@test "points between and inside batches, by time, and the end: all nodes have the same states" {
	local point n=0
	for point in @1 @580 @700 @@1795529728042 @ "@end"; do
		point=${point%@}
		recover -q --out="$((++n)).checkpoint" "$log$point"
		[ "$status" -eq 0 ]
		case $point in
		@1 | '' | @end) silent ;;
		*) said "do not use this state with existing broker data" ;;
		esac
		[ -z "$output" ]
		if [ "$point" = @1 ]; then
			[ -z "$(records "$log$point" && records "$n.checkpoint" || echo failed)" ]
		else
			same_state "$log$point" "$n.checkpoint"
		fi
	done
	"$KMETA_BIN/kmeta-recover" -q --out=other.checkpoint "$TESTDATA/real/kraft-4.3-full/node-2"
	cmp other.checkpoint 6.checkpoint
}

@test "checkpoints of Kafka are written with the same bytes" {
	local file
	for file in "$TESTDATA"/real/*/node-*/*/*[1-9]-*.checkpoint; do
		recover -q --out="${file##*/}" "$file"
		[ "$status" -eq 0 ]
		same_state "$file" "${file##*/}"
		diff <(control "$file" | jq -c '.[0]' | sort -u) <(control "${file##*/}" | jq -c '.[0]' | sort -u)
		rm "${file##*/}"
	done
}

@test "voters: those of the log, none, others" {
	run -1 "$KMETA_BIN/kmeta-recover" -q --out=keep "$TESTDATA/real/kraft-4.3-full/node-2"
	diff <(control keep/*/*.checkpoint | grep VOTERS | jq -c '.[2].voters') \
		<(control "$log" | grep VOTERS | tail -n 1 | jq -c '.[2].voters')
	run -1 "$KMETA_BIN/kmeta-recover" -q --voters=static --out=static "$node"
	[ "$(control static/*/*.checkpoint | jq -r '.[0]' | tr '\n' ' ')" = "SNAPSHOT_HEADER SNAPSHOT_FOOTER " ]
	run -1 "$KMETA_BIN/kmeta-recover" -q --voters="$own,2@localhost:9:Bb2Bb2Bb2Bb2Bb2Bb2Bb2A,3@Cc3Cc3Cc3Cc3Cc3Cc3Cc3A@ODD://[::1]:10" \
		--out=given "$node"
	[ "$(control given/*/*.checkpoint | grep VOTERS | jq -c '.[2].voters[] | [.voterId, .voterDirectoryId, .endpoints[0].name, .endpoints[0].host, .endpoints[0].port]')" = \
		'[1,"Aa1Aa1Aa1Aa1Aa1Aa1Aa1A","CONTROLLER","localhost",19093]
[2,"Bb2Bb2Bb2Bb2Bb2Bb2Bb2A","CONTROLLER","localhost",9]
[3,"Cc3Cc3Cc3Cc3Cc3Cc3Cc3A","ODD","::1",10]' ]
	[ "$(control given/*/*.checkpoint | grep KRAFT_VERSION | jq '.[2].kRaftVersion')" = 1 ]
}

@test "--epoch: in the name and in all batches, but not lower than that of the log" {
	recover --epoch=50 --out=new "$TESTDATA/real/kraft-4.3-full/node-2"
	[ "$status" -eq 1 ]
	[ "$("$KMETA_BIN/kmeta-dump" -o json new/*/*-0000000050.checkpoint | jq .epoch | sort -u)" = 50 ]
	rm -r new
	refused "--epoch 2 is below the last batch's epoch 3" --epoch=2 --out=new "$TESTDATA/real/kraft-4.3-full/node-2"
}

@test "voters without a directory: the message says where to find its id" {
	refused "DIRECTORYID is the directory.id in the node's meta.properties)" --voters=1@kafka1:9093 --out=new "$node"
}

@test "other voters may have had another leader: a directory gets a higher epoch, and a file a hint" {
	recover --exact --voters="$own" --out=new "$node"
	[[ $output == *", epoch 103, "* && $output != *"use --epoch"* ]]
	recover --voters="$own" --out=new.checkpoint "$node"
	[ "$status" -eq 0 ]
	[[ $output == *"since epoch 3"*"use --epoch 103"* ]]
	recover --voters="$own" --epoch=103 --out=newer.checkpoint "$node"
	[[ $output != *"use --epoch"* ]]
	recover --out=same "$TESTDATA/real/kraft-4.3-full/node-2"
	[[ $output != *"use --epoch"* ]]
	[[ $output == *"the voters are 2 and 3; 2 of them must be running to elect a leader"* ]]
}

@test "a directory from which no node can lead is refused, unless --force is given" {
	refused "node 1 is not among the voters (2 and 3)" --out=new "$node"
	refused "directory.id in meta.properties is Aa1Aa1Aa1Aa1Aa1Aa1Aa1A" \
		--voters=1@Bb1Aa1Aa1Aa1Aa1Aa1Aa1A@localhost:1 --out=new "$node"
	refused "voter 2 has directory ID" --directory-id=Bb1Aa1Aa1Aa1Aa1Aa1Aa1A --out=new \
		"$TESTDATA/real/kraft-4.3-full/node-2"
	recover --exact --force --out=new "$node"
	[ "$status" -eq 1 ]
	[[ $output == *"no node can be elected with this snapshot: node 1 is not among the voters"* ]]
	same_state new "$node"
}

@test "meta.properties: of the source, or with other values" {
	cp -r "$log" copy
	recover --voters=static --out=new copy
	[ "$status" -eq 2 ]
	said "meta.properties not found: specify the node ID with --node-id and the cluster ID with --cluster-id"
	# The message comes before the log is read, which may take long, or find damage.
	recover --out=new "$faults/bitflip-payload-1/00000000000000000000.log"
	said "meta.properties not found"
	recover -q --exact --voters="$own" --node-id=1 --cluster-id=x:y --out=new copy
	[ "$status" -eq 1 ]
	[ "$(tail -n 3 new/meta.properties)" = 'node.id=1
cluster.id=x\:y
directory.id=Aa1Aa1Aa1Aa1Aa1Aa1Aa1A' ]
	run -1 "$KMETA_BIN/kmeta-recover" -q --exact --voters=static --node-id=9 --out=nine "$node"
	[ "$(cat nine/meta.properties)" = "version=1
node.id=9
cluster.id=a1B2c3D4e5F6g7H8i9J0kQ" ]
}

@test "existing files are not replaced" {
	mkdir there
	echo precious >there.checkpoint
	ln -s nowhere dangling
	for name in there there/ there.checkpoint dangling; do
		recover --voters=static --out="$name" "$node"
		[ "$status" -eq 2 ]
		said "refusing to overwrite: File exists"
	done
	[ "$(cat there.checkpoint)" = precious ]
	[ -z "$(ls -A there)" ]
	recover --out=no/where "$node"
	[ "$status" -eq 2 ]
	said "the parent directory does not exist"
}

@test "the input is read only" {
	cp -r "$node" input
	find input -type f -exec md5sum {} + | sort >before
	recover --voters=static --out=new input
	[ "$status" -eq 1 ]
	diff before <(find input -type f -exec md5sum {} + | sort)
}

@test "a single file: any name except that of another state" {
	recover --out=any.checkpoint "$node"
	[ "$status" -eq 0 ]
	[[ $output == *"name the file 00000000000000001174-0000000003.checkpoint"* ]]
	[ "$(stat -c %a any.checkpoint)" = 600 ]
	rm any.checkpoint
	refused "the file name does not match the snapshot's offset and epoch: expected 00000000000000001174-0000000003" \
		--out=00000000000000001174-0000000004.checkpoint "$node"
	refused "and require an output directory" --node-id=1 --out=any.checkpoint "$node"
}

@test "standard output has the checkpoint, standard error the messages" {
	"$KMETA_BIN/kmeta-recover" --out=- "$node" >00000000000000001174-0000000003.checkpoint 2>words
	"$KMETA_BIN/kmeta-verify" --fail-on=note 0*.checkpoint
	same_state "$node" 0*.checkpoint
	grep -q "^wrote standard output: the state @1174, epoch 3" words
	recover --out=- "$node" --voters=static --dry-run
	[ -z "$output" ]
}

@test "standard input: a checkpoint there has no name, so its end offset is unknown" {
	recover --out=x.checkpoint - <"$checkpoint"
	[ "$status" -eq 2 ]
	said "restore the end offset in the snapshot's file name"
	cat "$log"/*.log | "$KMETA_BIN/kmeta-recover" -q --out=x.checkpoint -
	same_state "$log" x.checkpoint
}

@test "a dry run prints the same and writes nothing" {
	recover --dry-run --voters="$own" --out=new "$node"
	[ "$status" -eq 1 ]
	[ -z "$(ls -A)" ]
	words=$output
	recover --voters="$own" --out=new "$node"
	[ "${words/would write/wrote}" = "${output/, read back and verified/}" ]
	refused_now=$(ls -A)
	recover --dry-run --out=new "$node"
	[ "$status" -eq 2 ]
	[ "$(ls -A)" = "$refused_now" ]
	# A checkpoint on standard output needs no name.
	recover --dry-run --voters="$own" "$node"
	[ "$status" -eq 1 ]
	words=${words/write new with/write a directory with}
	[ "$output" = "${words//"$PWD"\/new/\"\$NEW\"}" ]
}

@test "kinds that are left out, and others that depend on them" {
	recover --exact --voters=static --ignore=brokers,controller,ACLs --out=some "$node"
	[ "$status" -eq 1 ]
	diff <(records "$node" | grep -vE '"(REGISTER_[A-Z]*|ACCESS_CONTROL_ENTRY)_RECORD"') <(records some)
	[[ $output == *"left out: 2 brokers, 3 controllers, 5 ACLs"* ]]
	[[ $output == *"warning: 143 partitions have replicas on omitted brokers"* ]]
	# metadata.version remains, and settings of topics are left out with the topics
	recover --voters=static --ignore=topic,feature --out=none "$node"
	[ "$status" -eq 1 ]
	diff <(records "$node" | grep -vE '"(TOPIC|PARTITION)_RECORD"|"CONFIG_RECORD".*"resourceType":2|"FEATURE_LEVEL') \
		<(records none | grep -v '"FEATURE_LEVEL')
	records none | grep -q '"name":"metadata.version"'
	"$KMETA_BIN/kmeta-verify" none
	recover --voters=static --only=topic --out=topics "$node"
	[[ $output == *"44 topics have no partitions"* ]]
	rm -r some none topics
	refused "use --voters" --ignore=voter --out=new "$node"
	refused "cannot be combined" --ignore=acl --only=topic --out=new "$node"
}

@test "a mode with more permissions" {
	recover -q --voters=static --mode=640 --out=new "$node"
	[ "$(find new -printf '%y%m\n' | sort -u | tr '\n' ' ')" = "d750 f640 " ]
	recover -q --mode=44 --out=x.checkpoint "$node"
	[ "$(stat -c %a x.checkpoint)" = 644 ]
	rm -r new x.checkpoint
	refused "--mode: expected an octal mode" --mode=rw --out=new "$node"
	refused "--mode: expected an octal mode" --mode=7777 --out=new "$node"
}

@test "mistakes on the command line" {
	refused "--out is required" "$node"
	refused "--out is required" --out= "$node"
	refused "has a compression suffix" --out=state.checkpoint.gz "$node"
	refused "specify one or more directories" --out=new
	refused "--voters: invalid value" --voters=1@short@h:1 --out=new "$node"
	refused "--voters: invalid value" --voters="1@Aa1Aa1Aa1Aa1Aa1Aa1Aa1A@h" --out=new "$node"
	refused "--voters: invalid value" --voters="1@Aa1Aa1Aa1Aa1Aa1Aa1Aa1A@h:0" --out=new "$node"
	refused "--voters: invalid value" --voters="1@Aa1Aa1Aa1Aa1Aa1Aa1Aa1A@h:65536" --out=new "$node"
	refused "--voters: invalid value" --voters=, --out=new "$node"
	refused "--voters: invalid value" --voters=keep,static --out=new "$node"
	refused "lists node 1 twice" --voters="$own,$own" --out=new "$node"
	refused "--directory-id: expected a" --directory-id=x --out=new "$node"
	refused "--cluster-id: invalid" --cluster-id= --out=new "$node"
	refused "No such file" --out=new nowhere
	refused "Kafka cannot start from a snapshot at offset 0" --exact --voters=static --out=new "$node@0"
}

@test "lost records are reported, and the status is 1" {
	cp -r "$node" damaged
	# The newest checkpoint has no footer, so an older one and the log are used.
	truncate -s -5 damaged/__cluster_metadata-0/00000000000000000580-0000000002.checkpoint
	recover --exact --voters=static --out=new damaged
	[ "$status" -eq 1 ]
	said "00000000000000000580-0000000002.checkpoint"
	same_state "$node" new
}

@test "an unknown state is not written" {
	cp -r "$node" damaged
	printf '\377' | dd of=damaged/__cluster_metadata-0/00000000000000000730.log bs=1 seek=20000 conv=notrunc status=none
	recover --voters=static --out=new damaged
	[ "$status" -eq 2 ]
	said "the state is known up to @"
	[ ! -e new ]
}

# ---- failures ----

# interrupted SYSCALL RULE WANTED: the command ends with this status if the call is disturbed, and leaves only
# its result
interrupted() {
	run --separate-stderr strace -f -qq -o trace -e trace="$1" -e inject="$1:$2" \
		"$KMETA_BIN/kmeta-recover" --voters=static --out=new "$node"
	rm -f trace
	[ "$status" -eq "$3" ]
}

@test "a full disk, and a disk that fails: no files are left" {
	need_strace
	for rule in write:error=ENOSPC:when=1 write:error=EIO:when=4 fsync:error=EIO:when=1 fsync:error=EIO:when=3 \
		renameat2:error=EACCES mkdir:error=EDQUOT:when=2; do
		interrupted "${rule%%:*}" "${rule#*:}" 2
		said "kmeta-recover: new: "
		[ -z "$(ls -A)" ]
	done
}

@test "an interrupt leaves no files" {
	need_strace
	for rule in fsync:signal=INT:when=1 fsync:signal=TERM:when=2 fsync:signal=HUP:when=4 fchmod:signal=QUIT:when=2; do
		interrupted "${rule%%:*}" "${rule#*:}" $((128 + $(kill -l "$(sed 's/.*signal=\([A-Z]*\).*/\1/' <<<"$rule")")))
		[ -z "$(ls -A)" ]
	done
}

@test "killed at any system call: a complete directory, or none" {
	local call at
	need_strace
	for call in mkdir fchmod write fsync renameat2; do
		for ((at = 1, status = 137; status == 137; at++)); do
			status=0
			strace -f -qq -o trace -e trace="$call" -e inject="$call:signal=KILL:when=$at" \
				"$KMETA_BIN/kmeta-recover" --exact --voters=static --out=new "$node" >words 2>&1 || status=$?
			if [[ -e new || $status != 137 ]]; then
				[ -s new/meta.properties ]
				same_state "$node" new
				"$KMETA_BIN/kmeta-verify" -q new
			fi
			rm -rf new trace words .new.*
		done
		[ "$status" -eq 1 ]
		[ "$at" -gt 2 ]
	done
}

@test "a path that another program creates meanwhile is not changed" {
	need_strace
	# Another process creates the directory before the last step.
	cat >take <<-'EOF'
		while [ ! -e .new.*/meta.properties ]; do :; done
		mkdir new
	EOF
	sh take 2>/dev/null &
	run --separate-stderr strace -f -qq -o trace -e trace=fsync -e inject=fsync:delay_enter=400000 \
		"$KMETA_BIN/kmeta-recover" --voters=static --out=new "$node"
	wait
	[ "$status" -eq 2 ]
	said "File exists"
	[ -z "$(ls -A new)" ]
	[ -z "$(ls -Ad .new.* 2>/dev/null)" ]
}
