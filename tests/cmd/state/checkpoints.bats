#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# checkpoints.bats: kmeta snapshots, and the points @snapshot and @snapshot-N.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../support

PATH=$KMETA_BIN:$PATH
chain=$TESTDATA/real/upgrade-chain/final/node-1/__cluster_metadata-0

@test "the table has what the names, the files and their records say" {
	for file in "$chain"/*.checkpoint; do
		kmeta dump -o json "$file" | jq -sc --arg file "${file##*/}" --argjson size "$(wc -c <"$file")" \
			'[$file, ($file | scan("[0-9]+") | tonumber), .[0].data.lastContainedLogTimestamp, $size, length, true]'
	done >wanted
	kmeta snapshots --json "$chain" | jq -c '.rows[] | [.file, .offset, .epoch, .time, .size, .records, .whole]' | diff wanted -
	[ "$(kmeta snapshots --json "$chain@300" | jq -c '[.rows[].offset]')" = '[118,170,289]' ]
	[ "$(kmeta snapshots --json "$chain@2026-11-24T14:24:00Z" | jq -c '[.rows[].offset]')" = '[118,170]' ]
}

@test "each point has the state of its file" {
	kmeta snapshots -o csv "$chain" | sed 1d >rows
	[ "$(cut -d, -f8 rows | tail -n 2 | xargs)" = "snapshot-1 snapshot" ]
	while IFS=, read -r file _ _ _ _ _ _ point; do
		diff <(kmeta image -o hash "$chain/$file" | cut -d" " -f1-3) <(kmeta image -o hash "$chain@$point" | cut -d" " -f1-3)
	done <rows
	diff <(kmeta diff "$chain@snapshot-1" "$chain@snapshot") <(kmeta diff "$chain"/*0436-*.checkpoint "$chain"/*0504-*.checkpoint)
	[ "$(kmeta dump -o json "$chain@snapshot" | tail -n 1 | jq .offset)" = 503 ]
}

@test "a snapshot after the end of the log is not taken for the end" {
	mkdir short
	cp "$chain"/*.checkpoint "$chain/00000000000000000000.log" short
	"$KMETA_BIN/kmeta-dump" -o json --batch -n 1 --offset=50.. short/*.log | jq .batch.position | xargs -I{} truncate -s {} short/*.log
	run -0 --separate-stderr kmeta image -o json short@snapshot-1
	[ "$(jq .endOffset <<<"$output")" = 436 ]
	silent
	is_built sql || return 0
	[ "$(kmeta sql -o csv short@snapshot-5 'SELECT count(*) FROM topics' | sed 1d)" = "$(kmeta topics --json short@snapshot-5 | jq '.rows | length')" ]
}

@test "the point is found below a volume, and in an archive" {
	mkdir -p volume/kafka
	cp -r "$log" "$log/../meta.properties" volume/kafka
	tar cf node.tar volume
	for input in volume node.tar; do
		[ "$(kmeta image -q -o json "$input@snapshot" | jq .endOffset)" = 580 ]
		[ "$(kmeta snapshots -q "$input" | wc -l)" -eq 3 ]
	done
}

@test "a damaged snapshot is not whole, and one that cannot be read is unknown" {
	cp -r "$chain" copy
	chmod -R u+w copy
	printf x | dd of="$(echo copy/*0504-*.checkpoint)" bs=1 seek=900 conv=notrunc status=none
	truncate -s -75 copy/*0436-*.checkpoint
	truncate -s 0 copy/*0363-*.checkpoint
	run -1 --separate-stderr kmeta snapshots --json copy
	[ "$(jq -c '[.rows[].whole]' <<<"$output")" = '[true,true,true,false,false,false]' ]
	said CRC-32C
	said "no footer"
	run -2 --separate-stderr kmeta diff copy@snapshot-3 copy@snapshot
	said 0504-
	mkfifo copy/00000000000000000505-0000000005.checkpoint
	run -2 --separate-stderr timeout 20 kmeta snapshots -o csv copy
	[[ ${lines[-1]} == *,505,5,\?,0,\?,\?,snapshot ]]
}

@test "a snapshot that is not there" {
	run -2 --separate-stderr kmeta diff "$log@snapshot-2" "$log"
	said "there are only 2 snapshots"
	mkdir young
	cp "$segment" young
	run -2 --separate-stderr kmeta image young@snapshot
	said "no snapshot exists yet"
	[ "$(kmeta snapshots --json young)" = '{"rows":[]}' ]
	for input in "$segment@snapshot" -@snapshot; do
		run -2 --separate-stderr kmeta image "$input"
		said "not a directory"
	done
	for point in snapshot- snapshot+1 snapshot--1 snapshots snapshot-99999999999999999999; do
		run -2 --separate-stderr kmeta image "$log@$point"
		said "snapshot-N"
	done
	run -2 kmeta snapshots "$log" orders
	run -2 kmeta snapshots -o hash "$log"
}
