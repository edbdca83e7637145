#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# A long log with checkpoints: what kmeta-info and --problems read of it, and what they say of the rest.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../support

PATH=$KMETA_BIN:$PATH
long=$BATS_FILE_TMPDIR/long/__cluster_metadata-0
quiet=$BATS_FILE_TMPDIR/quiet/__cluster_metadata-0

make_quiet() {
	mkdir -p "$quiet"
	python3 - <<-END
		import sys
		from kit.batches import batch
		from kit.replays import OLD, record
		no_ops = batch([record(20, 0)] * 1000)[8:]
		with open('$quiet/' + '0' * 20 + '.log', 'wb') as file:
		    file.write(batch([OLD]) + b''.join(at.to_bytes(8, 'big') + no_ops for at in range(1, 3200000, 1000)))
	END
	kmeta recover -q --exact --node-id=1 --cluster-id=test --out=made "$quiet@3199001"
	mv made/*/*.checkpoint "$quiet"
}

setup() {
	long_test
	cd "$BATS_TEST_TMPDIR" || return
}

setup_file() {
	! is_brief || return 0
	cd "$BATS_FILE_TMPDIR" || return
	mkdir -p "$long"
	"$KMETA_BIN/tests/churn" 42 "$long"
	for end in $(offsets --type=NO_OP --reverse -n 200 "$long" | sed -n '100p; 200p'); do
		kmeta recover -q --exact --node-id=1 --cluster-id=test --out="at-$end" "$long@$end" || [ $? = 1 ]
	done
	mv at-*/*/*.checkpoint "$long"
	make_quiet
}

# Once for the checksums, and once for the problems. The ends of the newest segment are read again, to notice a truncation.
has_read_twice() {
	local file bytes
	for file in "$quiet"/*; do
		bytes=$(grep -hF "${file##*/}>" reads.* | awk '{ sum += $NF } END { print sum }')
		[ $((10 * bytes / $(wc -c <"$file"))) = 20 ]
	done
}

@test "kmeta-info reads each file of a healthy cluster twice, and says what it left out" {
	need_strace
	run -0 strace -ff -y -s 0 -e trace=/read -o reads kmeta-info "$quiet"
	has_read_twice
	run -0 kmeta info "$long"
	[[ $output == *"records before the snapshot"* ]]
	kmeta info -o json "$long" | head -n 1 | jq -c '[.endOffset, .lastEpoch, .topics, .partitions]' >said
	kmeta image -o json --kind=topic,partition "$long" |
		jq -c '[.endOffset, .epoch, (.topics | length), ([.topics[].partitions | length] | add)]' | diff said -
}

@test "kmeta-info reads the log no more often if a file beside it has an error" {
	need_strace
	cp -r "${quiet%/*}" node
	echo wrong >node/meta.properties
	run -1 strace -ff -y -s 0 -e trace=/read -o reads kmeta-info node
	has_read_twice
}

@test "kmeta-info names a gap that only the part before the checkpoint has" {
	cp -r "$TESTDATA/real/kraft-4.3-full/node-1" node
	rm node/*/*0000.log
	"$scripts/spoil.py" node/*/*0310.log 3 drop
	run -1 kmeta info -o json node
	[[ $output == *'"damage":"records are missing between two batches"'* ]]
}

@test "kmeta-info finds damage before the checkpoint, and in an older checkpoint" {
	for kind in log checkpoint; do
		cp -r "$long" "$kind"
		files=("$kind"/*."$kind")
		printf damage | dd of="${files[0]}" bs=1 seek=500000 conv=notrunc status=none
		run -1 kmeta info "$kind"
		[[ ${lines[0]} == damaged* ]]
	done
}

@test "--problems replays the past for a problem that began there" {
	kmeta image --problems -o json "$long" >all
	grep '"under-replicated",' all >found
	[ "$(tail -n 1 all | jq .summary.historyFrom)" = 0 ]
	kmeta image --problems -o json --from-log "$long" | grep '"under-replicated",' | diff found -
}

@test "--problems replays the past of a healthy cluster too" {
	run -0 --separate-stderr kmeta image --problems -o json "$quiet"
	[[ -z $stderr && $(jq .summary.historyFrom <<<"${lines[-1]}") = 0 ]]
}
