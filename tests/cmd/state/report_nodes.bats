#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# report_nodes.bats: kmeta-report combines several nodes of a cluster to one report.

# shellcheck disable=SC2154,SC2034 # variables come from and go to support.bash and bats
load ../support

quorum=$TESTDATA/real/kraft-4.3-full
metadata=__cluster_metadata-0

report_of() {
	run --separate-stderr "$KMETA_BIN/kmeta-report" "$@"
}

# node NUMBER: copies it to n1 and so on, without checkpoints, which could replace the log
node() {
	mkdir "n$1"
	cp "$quorum/node-$1/meta.properties" "n$1"
	cp -r "$quorum/node-$1/$metadata" "n$1"
	rm -f "n$1/$metadata"/*.checkpoint
}

spoil() {
	"$scripts/spoil.py" "n$1/$metadata/$(printf %020d "$2").log" "$3" "$4"
}

# same_events ARGUMENT... -- ARGUMENT...: both reports have the same events
same_events() {
	local first=()
	while [ "$1" != -- ]; do
		first+=("$1")
		shift
	done
	shift
	diff <("$KMETA_BIN/kmeta-report" -q -o json "${first[@]}" | jq -c 'select(.event)') \
		<("$KMETA_BIN/kmeta-report" -q -o json "$@" | jq -c 'select(.event)')
}

summary() {
	"$KMETA_BIN/kmeta-report" -q -o json "${@:2}" | jq -c "select(.summary) | .summary | $1"
}

@test "nodes of one cluster have one report, which lists what each node has" {
	report_of --utc "$quorum"/node-{1,2,3,11,12}
	[ "$status" -eq 0 ]
	silent
	[ "$(grep -c '^Summary' <<<"$output")" = 1 ]
	grep -qxF 'cluster a1B2c3D4e5F6g7H8i9J0kQ: controllers 1, 2, 3; brokers 11, 12' <<<"$output"
	grep -qxF "  node 12   $quorum/node-12  offsets 0 to 1131; 42 records behind" <<<"$output"
	same_events "$quorum"/node-{12,2,3,11,1} -- "$log"
	[ "$(summary '[.cluster, (.nodes | map([.node, .lastOffset]))]' "$quorum"/node-{1,12})" = \
		'["a1B2c3D4e5F6g7H8i9J0kQ",[[1,1173],[12,1131]]]' ]
}

@test "each record comes from a node that has it undamaged" {
	node 1
	node 2
	spoil 1 310 1 flip
	spoil 1 730 3 zero
	spoil 2 0 4 flip
	spoil 2 730 9 cut
	report_of n1 n2
	[ "$status" -eq 0 ]
	said "CRC-32C"
	[[ ${lines[0]} == "1 election was unclean"* ]]
	grep -qE '^  node 1 +n1  offsets 0 to 1173; corrupt \(crc-mismatch at byte [0-9]+, offset 312\)$' <<<"$output"
	same_events n1 n2 -- "$log"
	same_events --offset=600..900 n1 n2 -- --offset=600..900 "$log"
	same_events --time=2026-11-24T14:15:33Z..2026-11-24T14:15:50Z n1 n2 -- \
		--time=2026-11-24T14:15:33Z..2026-11-24T14:15:50Z "$log"
	[ "$(summary .complete n1 n2)" = true ]
	# No single node has all records.
	[ "$(summary .complete n1)$(summary .complete n2)" = falsefalse ]
}

@test "the report names the records that no node has, and goes on" {
	node 1
	node 2
	spoil 1 310 1 flip
	spoil 2 310 1 flip
	report_of n1 n2
	[ "$status" -eq 2 ]
	[[ ${lines[0]} == "The log is damaged (missing-records"*"and the report may be incomplete."* ]]
	[ "$(summary .lastOffset n1 n2)" = 1173 ]
}

@test "a node whose log differs is ignored from there on" {
	node 1
	node 2
	number=$("$KMETA_BIN/kmeta-dump" -o json --batch "n2/$metadata/00000000000000000730.log" |
		jq -s '(map(.batch.position) | unique) as $all | (map(select(.type == "LEADER_CHANGE"))[0].batch.position) as $at | $all | index($at)')
	spoil 2 730 "$number" branch
	sed -i 's/^3 833$/11 833/' "n2/$metadata/leader-epoch-checkpoint"
	spoil 2 730 $((number + 1)) end
	rm -f "n2/$metadata"/00000000000000001148.* "n2/$metadata"/*.snapshot
	report_of n1 n2
	[ "$status" -eq 0 ]
	grep -qF 'n1  offsets 0 to 1173; diverges at offset 833 (later records are ignored)' <<<"$output"
	same_events n1 n2 -- n2
	[ "$(summary '.nodes[0].differsFrom' n1 n2)" = 833 ]
}

@test "segments of one node make one log" {
	same_events "$log"/00000000000000000{000,310}.log -- "$log@730"
}

@test "logs of several clusters have one report after another" {
	other=$TESTDATA/real/kraft-4.4/node-1
	report_of "$quorum/node-1" "$other" "$quorum/node-2"
	[ "$status" -eq 0 ]
	said "found logs from 2 clusters; reporting each separately"
	[ "$(grep -c '^Summary' <<<"$output")" = 2 ]
	[ "$("$KMETA_BIN/kmeta-report" -q -o json "$quorum/node-1" "$other" "$quorum/node-2" |
		jq -c 'select(.summary) | .summary | [.address, (.nodes | length)]' | tr '\n' ' ')" = \
		"[\"$quorum/node-1\",2] [\"$other\",1] " ]
	report_of -o html "$quorum/node-1" "$other"
	[ "$status" -eq 2 ]
	said "an HTML report can show only one cluster, but $other and $quorum/node-1"
	report_of "$quorum/node-1@100" "$quorum/node-2"
	[ "$status" -eq 2 ]
	said ". Use --offset or --time instead"
	report_of "$quorum/node-1" nowhere
	[ "$status" -eq 2 ]
	[ "$stderr" = "kmeta-report: nowhere: cannot open: No such file or directory" ]
	[ "$(grep -c '^Summary' <<<"$output")" = 1 ]
}

@test "html and markdown name the nodes" {
	for format in html markdown; do
		report_of -o $format "$quorum"/node-{1,12}
		[ "$status" -eq 0 ]
		grep -qF 'offsets 0 to 1131; 42 records behind' <<<"$output"
	done
	[ "${#lines[@]}" -le 60 ]
}
