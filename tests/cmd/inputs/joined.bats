#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# joined.bats: a checkpoint with its log after it, in one file or on standard input, has the same results as a
# directory with both.

# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../support

# In "both" the log begins at the end of the checkpoint's state, in "early" before it.
setup() {
	cd "$BATS_TEST_TMPDIR" || return
	"$KMETA_BIN/kmeta-recover" -q --out=state.checkpoint "$log@730"
	cat state.checkpoint "$log"/*{730,1148}.log >both
	cat "$checkpoint" "$log"/*{310,730,1148}.log >early
}

# tool NAME ARGUMENT...: sets $status, $output and $stderr
tool() {
	run --separate-stderr "$KMETA_BIN/kmeta-$1" "${@:2}"
}

@test "the state and the events are those of the directory" {
	local file summary='if .summary then .summary | {records, firstOffset, lastOffset, verdict} else . end'
	"$KMETA_BIN/kmeta-image" -o records "$log" >state
	for file in both early; do
		"$KMETA_BIN/kmeta-image" -o records $file | diff state -
		"$KMETA_BIN/kmeta-image" -o records - <$file | diff state -
		"$KMETA_BIN/kmeta-report" -o json $file | jq -c "$summary" >told
		"$KMETA_BIN/kmeta-report" -o json - <$file | jq -c "$summary" | diff told -
	done
	jq -es 'last | .records == 594 and .firstOffset == 580 and .lastOffset == 1173' told
	"$KMETA_BIN/kmeta-image" -o records "$log@900" >state
	"$KMETA_BIN/kmeta-image" -o records early@900 | diff state -
	diff <("$KMETA_BIN/kmeta-history" -o json early '*') \
		<("$KMETA_BIN/kmeta-history" -o json "$log" '*' | jq -c 'select(.offset >= 580)')
}

@test "kmeta-verify finds no damage in it" {
	local file
	for file in both early; do
		tool verify $file
		[ "$status" -eq 0 ]
		[[ ${#lines[@]} -eq 2 && $output == clean*"..1173, "* ]]
		tool verify - <$file
		[[ $status -eq 0 && ${lines[0]} == clean ]]
		tool sql $file 'SELECT count(*) FROM findings'
		[[ $output == *0 ]]
		tool sql $file 'SELECT max(offset) FROM records'
		[[ $status -eq 0 && $output == *1173 ]]
		silent
		"$KMETA_BIN/kmeta-diff" --log $file "$log"
	done
	tool info -o json early
	jq -e '.startOffset == 310 and .endOffset == 1174 and .checkpoint.endOffset == 580 and (.damage | not)' \
		<<<"${lines[0]}"
	tool stat both
	[[ $output == *"offsets            730 to 1173"* ]]
	# In a file with Kafka's name for checkpoints, nothing may follow.
	cp both 00000000000000000730-0000000002.checkpoint
	tool verify 00000000000000000730-0000000002.checkpoint
	[[ $status -eq 1 && $output == *behind-footer* ]]
	tool image 00000000000000000730-0000000002.checkpoint
	[ "$status" -eq 2 ]
	said "the snapshot has data after its footer"
}

@test "its log can be compared and reported with other nodes" {
	tool verify both early "$log"
	[ "$status" -eq 0 ]
	tool report both "$log"
	[ "$status" -eq 0 ]
	silent
	[[ $output == *"  both  offsets 730 to 1173"* && $output == *"1174 records in "* ]]
	# A single checkpoint has no log.
	tool report state.checkpoint both
	[[ $status -eq 0 && $output == *"  state.checkpoint  no valid batch"* ]]
	tool salvage --out=none both
	[ "$status" -eq 2 ]
	said "both: the input is a snapshot, not a log"
}

@test "only states at points after the checkpoint are known" {
	local point
	for point in 500 2026-11-24T14:15:30Z; do
		tool image "early@$point"
		[ "$status" -eq 2 ]
		said "is unknown: this snapshot only contains the state"
	done
	tool verify early@900
	[[ $status -eq 0 && $output == *"offsets 310..9"* ]]
	tool verify both@start
	[[ $status -eq 0 && $output == *", 185 records" ]]
}

@test "damage directly after the checkpoint does not change its state" {
	python3 "$scripts/spoil.py" both 3 flip
	tool image both
	[ "$status" -eq 2 ]
	said "CRC-32C mismatch: computed"
	said "the state is known up to @start"
	"$KMETA_BIN/kmeta-image" -o records state.checkpoint >state
	"$KMETA_BIN/kmeta-image" -o records both@start | diff state -
	"$KMETA_BIN/kmeta-image" -o records -@start <both | diff state -
	for file in both -; do
		tool report $file <both
		[ "$status" -eq 2 ]
		[[ $output == *"topics 33, partitions 112"* ]]
		tool history $file topics/after-change-0 <both
		[[ $status -eq 2 && $output == *after-change-0* ]]
		tool verify $file <both
		[[ $status -eq 1 && $output == *"1 error, "* && $output == *"offsets below 770"* ]]
	done
	tool info both
	[[ $status -eq 1 && $output == *"33 topics"* && $output == *"corrupt starting at its first batch"* ]]
}

@test "missing records between checkpoint and log are reported" {
	cat "$checkpoint" "$log"/*{310,1148}.log >gap
	tool image gap
	[ "$status" -eq 2 ]
	said "records 730 to 1147 are missing; the state is known up to @730"
	# Here the missing records include the end of that state.
	"$KMETA_BIN/kmeta-recover" -q --out=later.checkpoint "$log@900"
	cat later.checkpoint "$log"/*{310,1148}.log >gap
	for command in image report; do
		tool $command gap
		[ "$status" -eq 2 ]
		said "records may be missing"
	done
	tool verify gap
	[[ $status -eq 1 && $output == *offset-gap* && $output == damaged*"1 error"* ]]
}
