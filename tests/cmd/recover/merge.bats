#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# merge.bats: the rule by which kmeta-salvage and kmeta-report make one log of several copies.

# shellcheck disable=SC2154,SC2034 # variables come from and go to support.bash and bats
load ../support

metadata=__cluster_metadata-0

# gives STATUS COMMAND ARGUMENT...
gives() {
	run "-$1" --separate-stderr "$KMETA_BIN/kmeta-$2" "${@:3}"
}

take_case() {
	rm -rf a b c out
	cp -r "$TESTDATA/cases/$1"/{a,b,c} .
}

# copies NAME...: of the sound node
copies() {
	local name
	for name; do
		cp -r "${log%/*}" "$name"
	done
}

# spoil COPY SEGMENT NUMBER HOW
spoil() {
	"$scripts/spoil.py" "$1/$metadata/$(printf %020d "$2").log" "$3" "$4"
}

is_restored() {
	cmp <(cat "$log"/*.log) <(cat out/$metadata/*.log)
}

@test "one bit in an epoch is no branch, and is not written" {
	for name in salvage-one-bit-outvotes-two-nodes salvage-wrong-epoch-status-0; do
		take_case $name
		gives 0 salvage --out=out a b c
		said "the epoch of the batch is inconsistent with adjacent"
		is_restored
	done
}

@test "the report of a damaged node and two sound ones is that of a sound one" {
	for name in report-nothing-went-wrong report-ignores-sound-checkpoint report-one-cluster-as-two; do
		take_case $name
		gives 0 report -o json a b c
		diff <(jq -c 'del(.summary.nodes)' <<<"$output") <("$KMETA_BIN/kmeta-report" -o json c | jq -c 'del(.summary.nodes)')
		[ "$(jq -c '.summary.nodes // empty | map(has("damage"))' <<<"$output")" = '[true,false,false]' ]
	done
}

@test "a lost beginning is a loss, unless the range does not need it" {
	take_case salvage-lost-beginning
	gives 1 salvage --out=out a b c
	[[ ${lines[0]} == "lost: offsets 0.."* ]]
	gives 2 report a b c
	[[ ${lines[0]} == "The log is damaged (missing-records, offset 0)"* ]]
	gives 2 report --offset=100..900 a b c
	gives 0 report --offset=600..900 a b c
}

@test "a log that lost only offset 0 has a report" {
	for name in a b; do
		cp -r "$TESTDATA/real/kraft-3.3/node-1" $name
		spoil $name 0 0 flip
	done
	gives 2 report a b
	said "records 0 to 0 are missing from all inputs"
}

@test "a lost end is a loss, also if the damage begins before the end of another copy" {
	copies a b
	spoil a 1148 -1 flip
	spoil a 1148 -2 flip
	spoil b 1148 -1 end
	gives 1 salvage --out=out a b
	[[ $output == *"lost: offsets 1173 and later"* ]]
	gives 2 report a b
	gives 0 report --offset=..1172 a b
	# Only leader-epoch-checkpoint shows this one.
	rm {a,b}/$metadata/*{0730,1148}.log
	gives 1 salvage -n a b
	[[ $output == *"lost: offsets 730 and later"* ]]
}

@test "a branch is not the whole log if leader-epoch-checkpoint knows a later leader" {
	copies a b
	spoil b 1148 -3 end
	printf '0\n2\n3 833\n4 1170\n' >b/$metadata/leader-epoch-checkpoint
	gives 1 salvage -n a b
	[[ $output == *"lost: "*"these records were written"* ]]
	gives 2 report a b
}

@test "two copies outvote a third that has other bytes in the same epoch" {
	copies a b c
	spoil a 730 20 branch
	spoil a 730 20 epoch
	gives 1 salvage --out=out a b c
	[[ $output == *"dropped: a, offsets 988 "* && $output != *doubtful* ]]
	is_restored
	gives 1 salvage -n a b
	[[ $output == *"the logs diverge here, and kmeta cannot tell which branch is correct"* ]]
}

@test "a late log without its checkpoint has no complete report" {
	take_case report-ignores-sound-checkpoint
	rm {b,c}/$metadata/*.checkpoint
	gives 2 report a b c
	said "no input has a snapshot covering the earlier records"
}

@test "a damaged checkpoint is named, also if a copy before it has a sound one" {
	copies a b
	"$scripts/spoil.py" b/$metadata/*0580-*.checkpoint 1 flip
	gives 0 report -o json a b
	[ "$(jq -c '.summary.nodes // empty | map(has("damage"))' <<<"$output")" = '[false,true]' ]
}

@test "a directory with the name of a checkpoint is none" {
	copies a
	cp -r "$log" a/$metadata/00000000000000001174-0000000003.checkpoint
	gives 0 salvage --out=out a
	said "discarded: not a regular file"
	[ ! -e out/$metadata/00000000000000001174-0000000003.checkpoint ]
}

# remove_meanwhile OUT: stops kmeta-salvage when it begins to write, and removes the newest checkpoint of "a"
remove_meanwhile() {
	local tracer
	strace -f -qq -o trace -e trace=/^mkdir -e inject=/^mkdir:signal=STOP:when=1 "$KMETA_BIN/kmeta-salvage" --out="$1" a 3>&- &
	tracer=$!
	patience=60 eventually grep -qs "stopped by SIGSTOP" trace
	rm a/$metadata/*0580-*.checkpoint trace
	pkill -CONT -P $tracer
	wait $tracer
}

@test "a checkpoint that is removed meanwhile stops only a log that needs it" {
	need_strace
	copies a
	run -0 --separate-stderr remove_meanwhile out
	said "the file was deleted during the run"
	is_restored
	cp "$log"/*0580-*.checkpoint a/$metadata
	rm a/$metadata/*0000.log
	run -2 --separate-stderr remove_meanwhile late
	said "Kafka would reject the log"
	[ ! -e late ]
}

@test "--past-holes doubts a transaction that is open where the end is lost" {
	python3 - >00000000000000000000.log <<-'END'
		import sys
		from kit.batches import batch
		from kit.replays import OLD, record
		log = [batch([OLD]), *(batch([record(kind, 0)], offset=at, time=at) for at, kind in enumerate((20, 20, 20, 20, 23, 20, 20), 1))]
		for lost in 3, 7:
		    log[lost] = log[lost][:-1] + b'x'
		sys.stdout.buffer.write(b''.join(log))
	END
	gives 1 salvage -n --past-holes 00000000000000000000.log
	[[ $output == *"doubtful: incomplete transaction starting at offset 5: some records are lost"* ]]
}

@test "--past-holes begins with a checkpoint that ends inside the hole" {
	copies a
	for number in $(seq 12 21); do
		spoil a 310 "$number" flip
	done
	gives 1 salvage --past-holes --out=out a
	[[ $output == *"lost: offsets 488..580"* ]]
	"$KMETA_BIN/kmeta-diff" out "$log"
}

@test "the neighbours correct a header that is wrong in every copy" {
	copies a b
	for name in a b; do
		spoil $name 730 5 base
		spoil $name 310 9 epoch
	done
	gives 0 salvage --out=out a b
	is_restored
}

@test "even evidence is reported" {
	copies a b
	spoil a 1148 -1 base
	gives 1 salvage -n a
	said "batch skipped: cannot determine its base offset"
	rm b/$metadata/leader-epoch-checkpoint
	spoil b 1148 -1 epoch
	spoil b 1148 -2 flip
	spoil a 1148 -1 end
	gives 1 salvage --out=out a b
	[[ $output == *"doubtful: offset 1173 in b/"*"cannot determine the batch's epoch"* ]]
	is_restored
	gives 2 report a b
}

@test "a last batch whose damaged offset is inside another batch does not vanish" {
	copies a b
	# Only "a" has offset 1173. It says 1150, and the batches before it are zeros.
	file=a/$metadata/00000000000000001148.log
	size=$(stat -c %s $file)
	head -c $((size - 72)) /dev/zero | dd of=$file conv=notrunc status=none
	printf '\x7e' | dd of=$file bs=1 seek=$((size - 72 + 7)) conv=notrunc status=none
	spoil b 1148 -1 end
	gives 1 salvage -n a b
	[[ $output == *"doubtful: offset 1150 in a/"* ]]
}

@test "a last batch that a copy has twice after damage is one batch, and no loss" {
	copies a b
	spoil a 1148 -2 flip
	spoil a 1148 -1 repeat
	spoil b 1148 -1 end
	gives 0 salvage --out=out a b
	said "duplicate batch offset"
	is_restored
}

@test "the same bytes before and after a hole do not hide it" {
	gives 1 salvage -n "$faults/gzip-cut"
	[[ $output == *"lost: offsets 1.."* ]]
}

@test "a node that lost all its files does not stop the others" {
	copies a b
	rm a/$metadata/*
	sed -i 's/^node.id=.*/node.id=2/' b/meta.properties
	gives 0 salvage --out=out a b
	is_restored
}

@test "the cluster id says what is one cluster; without one, the batches do" {
	copies a b
	sed -i 's/^cluster.id=.*/cluster.id=other/' b/meta.properties
	gives 0 report a b
	said "logs from 2 clusters"
	rm b/meta.properties
	spoil b 0 0 epoch
	gives 0 report b a
	[ "$(grep -c '^Summary' <<<"$output")" = 1 ]
	gives 0 report b "$TESTDATA/real/kraft-3.0/node-1"
	said "logs from 2 clusters"
}

@test "the checkpoint in a stream can be the first state" {
	make_stream
	cp stream second
	gives 0 report -o json stream second
	diff <(jq -c 'select(.event)' <<<"$output") <("$KMETA_BIN/kmeta-report" -o json late | jq -c 'select(.event)')
}
