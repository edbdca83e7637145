#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# make changes must find what was planted in a build. The present commands play the base.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../cmd/support

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	mkdir old new
}

# plant COMMAND SCRIPT: in the new build, the script replaces the command, which it calls as $real
plant() {
	touch old/kmeta new/kmeta
	ln -s "$KMETA_BIN/kmeta-$1" old
	printf '#!/bin/sh\nreal="%s"\n%s\n' "$KMETA_BIN/kmeta-$1" "$2" >"new/kmeta-$1"
	chmod +x "new/kmeta-$1"
}

# changes STATUS REGEX: asks these questions about the sample
changes() {
	run "-$1" python3 "$project/tests/promises/changes.py" --inputs=sample --only="$2" new old
}

@test "a changed message and a changed screen are found" {
	is_built browse || skip "built without the browser"
	plant dump '"$real" "$@" 2>err; status=$?; sed "s/did you mean/perhaps/" err >&2; exit $status'
	plant browse '"$real" "$@" | sed "s/^__transaction_state /__trans…state /"'
	changes 0 '^dump --topic=ordres |--command=GT '
	[[ $output == *'==== 2 x screen of --command=GT'*$'\n- __transaction_state '*$'\n+ __trans…state '* ]]
	[[ $output == *'==== 3 x wording of dump'*$'\n- kmeta-dump: '*'did you mean'*$'\n+ kmeta-dump: '*perhaps* ]]
}

@test "a change on terminals of 24 rows alone is found, and so is a status" {
	plant stat '[ "$(stty size 2>/dev/null)" != "24 80" ] || echo; "$real" "$@"; [ $# = 1 ]'
	changes 0 '^stat '
	[[ $output == *'==== 1 x layout in the output of stat, on a terminal'*'# on a terminal of 80x24'* ]]
	[[ $output == *'==== 1 x status of stat, from 0 to 1'*'4 questions in '*': 2 differ, in 2 groups' ]]
}

@test "an answer that varies between runs fails, but the time of the run does not" {
	plant verify '"$real" "$@"; [ "$1" != --list ] || echo $$'
	changes 0 '^verify -o prometheus'
	[[ $output == '1 questions in '*': 0 differ, in 0 groups' ]]
	changes 1 '^verify --list'
	[[ $output == *': NOT REPEATABLE'* ]]
}

@test "alike differences share a group, and no changed message is lost among them" {
	PYTHONPATH=$project/tests/promises run -0 python3 "$project/tests/tools/changes_groups.py"
	[[ $output == *'Ran '[1-9]* ]]
}
