#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# boots.bats: kmeta-verify predicts whether Kafka starts on a directory, compared with servers that were
# started on it.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../support

@test "kmeta-verify predicts for each directory whether the server starts" {
	wrong=''
	share <"$TESTDATA/boots/verdicts.tsv" >verdicts.tsv
	"$scripts/boots.py" "$TESTDATA" directories
	while IFS=$'\t' read -r node faults voters release verdict; do
		configured=()
		[ "$voters" = log ] || configured=(--static-voters="$voters")
		answer=starts
		"$KMETA_BIN/kmeta-verify" -q --json --only=start --release="$release" "${configured[@]}" \
			"directories/$node/$faults" >said ||
			answer=ends
		# Corrupt bytes fail the check although the server starts.
		[[ $(<said) != *'"severity":"error"'*'"starts":true'*'"truncatesAt"'* ]] || answer=starts
		if [ "$verdict" = ends ]; then
			run -1 "$KMETA_BIN/kmeta-verify" --before-start --release="$release" "${configured[@]}" "directories/$node/$faults"
			[[ $output == *$'\nfirst: '* ]]
		fi
		[ "$answer" = "$verdict" ] ||
			wrong+="$node $faults $voters $release: $verdict, but: $(cat said)"$'\n'
	done <verdicts.tsv
	[ -z "$wrong" ] || { echo "$wrong" && false; }
}

# starting DIRECTORY ROLE: prints the releases from 3.6 on that start, as replays.tsv has them
starting() {
	local release releases=()
	for release in 3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3 4.4; do
		! "$KMETA_BIN/kmeta-verify" --only=start --role="$2" --release=$release "$1" >/dev/null || releases+=("$release")
	done
	echo "${releases[*]:-none}"
}

@test "kmeta-verify predicts for each role and release which records stop Kafka's own classes" {
	python3 -m kit.replays logs
	printf '%s\n' logs/* | LC_ALL=C sort | share | while read -r directory; do
		printf '%s\t%s\t%s\n' "${directory#logs/}" "$(starting "$directory" controller)" "$(starting "$directory" broker)"
	done | diff <(share <"$TESTDATA/boots/replays.tsv") -
}

@test "a transaction directly after the newest snapshot stops a controller, and one record later it does not" {
	python3 -c 'from kit.replays import *; write("node", [OLD, ORDERS, BEGIN, END])'
	local log=node/__cluster_metadata-0 all
	all=$(starting node broker)
	"$KMETA_BIN/kmeta-recover" node@1 --out=$log/00000000000000000001-0000000001.checkpoint
	[ "$(starting node controller)" = "$all" ]
	"$KMETA_BIN/kmeta-recover" node@2 --out=$log/00000000000000000002-0000000001.checkpoint
	[ "$(starting node controller)" = none ]
	[ "$(starting node broker)" = "$all" ]
	run -1 "$KMETA_BIN/kmeta-verify" -o json --role=controller node
	[ "$(jq 'select(.code == "controller-ends").offset' <<<"$output")" = 2 ]
}

@test "a controller that 4.4 formatted to join a quorum is not damaged" {
	run "$KMETA_BIN/kmeta-verify" "$TESTDATA/boots/joining-4.4"
	[ "$status" -eq 0 ]
	[[ $output == "clean: formatted"*"can only join a quorum"* ]]
	"$KMETA_BIN/kmeta-info" "$TESTDATA/boots/joining-4.4"
}

@test "an unreadable record in the first batch after the snapshot stops a start" {
	cp -r "$TESTDATA/real/kraft-3.3/node-1/__cluster_metadata-0" .
	python3 - __cluster_metadata-0/*656.log <<-'END'
		import sys
		from kit.batches import batches
		only, = batches(sys.argv[1])
		# The last record says that it has five tagged fields, and has one.
		before, _, after = only.body.rpartition(bytes.fromhex('010104ffffffff'))
		only.path.write_bytes(only.changed(before + bytes.fromhex('050104ffffffff') + after))
	END
	run "$KMETA_BIN/kmeta-verify" --only=start __cluster_metadata-0
	[ "$status" -eq 1 ]
	[[ ${lines[0]} == *"no Kafka release can start"* ]]
}
