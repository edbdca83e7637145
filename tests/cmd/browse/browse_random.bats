#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# browse_random.bats: random keys, in damaged and in sound logs, do not crash kmeta-browse.
#
# A failed test prints its seed. KMETA_TEST_SEED repeats the keys of that run.

# shellcheck disable=SC2154 # variables come from support.bash
load ../support
load ../browse

# pressed PATH...: runs several at once, since they mostly wait
pressed() {
	local seed=${KMETA_TEST_SEED:-$((RANDOM * 32768 + RANDOM))}
	echo "KMETA_TEST_SEED=$seed"
	export XDG_STATE_HOME=$PWD/state
	# In a prompt for a file to write, Tab must not complete to the link to testdata.
	mkdir empty && cd empty || return
	printf '../%s\n' "$@" | shuf -n "$(rounds $#)" --random-source=<(yes "$seed") |
		xargs -P 4 -n 16 python3 "$scripts/press_by_lot.py" "$seed" "$KMETA_BIN/kmeta-browse"
}

# without_topics: drops the partition directories of regular topics, which the browser refuses
without_topics() {
	while read -r directory; do
		if [[ $directory == */__cluster_metadata-0 ]] ||
			! grep -qsP 'topic_id: (?!A{21}Q)' "$directory/partition.metadata"; then
			echo "$directory"
		fi
	done
}

@test "damaged logs" {
	mapfile -t logs < <(find testdata/faults/ -name '*.log' -o -name '*.checkpoint' | sort)
	[ ${#logs[@]} -ge 100 ]
	pressed "${logs[@]}"
}

@test "directories of nodes, damaged and sound" {
	mapfile -t logs < <(find testdata/faults-dir/ testdata/real/ testdata/cases/ -name '*.log' -printf '%h\n' |
		grep -vE '/node(-[0-9]+)?/([a-z]|__(con|tra|rem))' | sort -u | without_topics)
	[ ${#logs[@]} -ge 40 ]
	pressed "${logs[@]}"
}
