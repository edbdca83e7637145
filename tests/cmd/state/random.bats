#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# random.bats: properties of states of the real logs, at random points.
#
# A failed test prints its seed. KMETA_TEST_SEED repeats the points of that run.

# shellcheck disable=SC2154,SC2034 # variables come from and go to support.bash and bats
load ../support

# draw LIMIT: sets $drawn to a number from 0 to LIMIT
draw() {
	drawn=$(((RANDOM * 32768 + RANDOM) % ($1 + 1)))
}

setup_file() {
	export seed=${KMETA_TEST_SEED:-$((RANDOM * 32768 + RANDOM))}
	# Lists the offset after the last record of each metadata directory, and the directory.
	find "$TESTDATA/real" -name '*.log' -printf '%h\n' | sort -u | while read -r directory; do
		echo "$("$KMETA_BIN/kmeta-stat" -o json "$directory" | jq '.lastOffset + 1') $directory"
	done >"$BATS_FILE_TMPDIR/directories"
}

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	mapfile -t directories <"$BATS_FILE_TMPDIR/directories"
	[ ${#directories[@]} -ge 12 ]
	RANDOM=$seed
	echo "KMETA_TEST_SEED=$seed"
}

# draw_address: sets $directory and $point
draw_address() {
	local end

	draw $((${#directories[@]} - 1))
	read -r end directory <<<"${directories[drawn]}"
	draw "$end"
	point=$drawn
}

@test "the diff between two related states, applied to the first one, makes the second" {
	local first second i
	for ((i = $(rounds 40); i > 0;)); do
		draw_address
		first=$directory@$point
		# Half of the pairs are two states of the same log.
		draw 1
		if [ "$drawn" = 1 ]; then
			read -r end _ < <(grep -F " $directory" "$BATS_FILE_TMPDIR/directories")
			draw "$end"
			point=$drawn
		else
			draw_address
		fi
		second=$directory@$point
		echo "$first $second"
		"$KMETA_BIN/kmeta-diff" --show-secrets -o json "$first" "$second" >changes || [ $? -eq 1 ]
		# Unrelated states are compared by name, which does not tell the IDs.
		grep -q '"entity":"cluster"' changes && continue
		{
			records_of "$first"
			# -o records does not print the voters.
			jq -c 'select(.entity != "voter")' changes
		} | fold >made
		records_of "$second" | fold >wanted
		diff made wanted
		cat wanted >>compared
		i=$((i - 1))
	done
	grep -qE '"(featureLevel|replicas)"' compared
}

# untold_since ADDRESS: prints the offset where the open transaction began; its records are not part of the
# state
untold_since() {
	"$KMETA_BIN/kmeta-image" "$1" | sed -n 's/^transaction .*offset \([0-9]*\).*/\1/p'
}

@test "the history up to any point makes the state at that point" {
	local everything=('*' topics brokers controllers features configs quotas acls scram tokens producer-ids zk-migration)
	local directory end until i
	while read -r end directory; do
		records_of "$directory@start" >start
		"$KMETA_BIN/kmeta-history" --show-secrets -o json "$directory" "${everything[@]}" >history || [ $? -eq 1 ]
		[ -s history ]
		for ((i = $(rounds 4); i > 0; i--)); do
			draw "$end"
			echo "$directory@$drawn"
			until=$(untold_since "$directory@$drawn")
			jq -c --argjson until "${until:-$drawn}" 'select(.by and .offset < $until)' history >told
			cat start told | fold >made
			records_of "$directory@$drawn" | fold >wanted
			diff made wanted
		done
	done <"$BATS_FILE_TMPDIR/directories"
}
