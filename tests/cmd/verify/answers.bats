#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# answers.bats: what kmeta advises after common accidents, and that odd ones do not crash it.
# A change of a rule shows there as a change of advice.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../support

PATH=$KMETA_BIN:$PATH
export TESTDATA

# make_situation TITLE: in the directory "disks", which becomes the current one
make_situation() {
	python3 -c 'import sys, situations, pathlib; situations.make(sys.argv[1], pathlib.Path("disks"))' "$1"
	cd disks || return
}

@test "the approved answers" {
	grep -q KMETA_WITH_ARCHIVE "$KMETA_BIN/flags" || skip "built without libarchive"
	python3 "$scripts/answers.py" "$project/tests/cmd/golden/answers.txt" >today.txt
	golden answers.txt <today.txt
	# Nobody reads more in a review.
	[ "$(wc -l <today.txt)" -le 1800 ]
}

@test "no odd situation makes a command touch memory that is not its own" {
	is_sanitized || skip "only a sanitizer shows it"
	python3 "$scripts/answers.py" "$scripts/odd_questions.txt" >today.txt
	[ "$(grep -c '^(status [012])$' today.txt)" = "$(grep -c '^\$ ' "$scripts/odd_questions.txt")" ]
	run -1 grep -B20 -A20 -E 'Sanitizer|runtime error' today.txt
}

@test "an empty volume is named, and the recovery does without it" {
	make_situation 'cluster 1344: restore-all-logs node-3, nothing node-3'
	run -1 kmeta node-1 node-2 node-3
	[[ $output == *"node-3: no Kafka files found"* ]]
	grep -m1 '^ *kmeta recover' <<<"$output" | sh || [ $? = 1 ]
	[ -s new.sh ]
}

@test "beside a disk that has lost its log, kmeta-verify has the verdict and the steps of the first screen" {
	make_situation 'cluster 444: no-log node-3'
	run -1 kmeta node-1 node-2 node-3
	local verdict=${lines[0]} step=${output##*first:}
	run -2 kmeta verify node-1 node-2 node-3
	[[ ${lines[0]} == "$verdict" && $verdict == "at risk: "* && $output == *"first:${step%%$'\n'*}"* ]]
	run -2 kmeta verify node-1 node-2 node-3 absent
	[[ ${lines[0]} == "not checked: "* && $output != *first:* ]]
}
