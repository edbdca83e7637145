#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# no_memory.bats: questions about some hundred odd situations, while one allocation after the other fails.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../support

PATH=$KMETA_BIN:$PATH
export TESTDATA

@test "with too little memory, a command fails or gives the same advice" {
	! is_sanitized || skip "nothing can be preloaded"
	cc -D_GNU_SOURCE -shared -fPIC -o no_memory.so "$scripts/no_memory.c"
	python3 -B "$scripts/answers.py" "$scripts/odd_questions.txt" "$PWD/no_memory.so" >asked.txt
	[ "$(tr -d '\0' <places | wc -c)" -gt 500 ]
}

@test "with too little memory, SQL fails or gives the same rows" {
	! is_sanitized || skip "nothing can be preloaded"
	[ -x "$KMETA_BIN/kmeta-sql" ] || skip "built without kmeta-sql"
	cc -D_GNU_SOURCE -shared -fPIC -o no_memory.so "$scripts/no_memory.c"
	ln -s "$TESTDATA/real/kraft-4.3-full/node-1" node
	query=(kmeta-sql node "select typeof(rowid), leader from kmeta_partitions('node') order by leader")
	wanted=$("${query[@]}")
	failures=-1
	touch places
	until [ "$failures" -eq "$(tr -d '\0' <places | wc -c)" ]; do
		failures=$(tr -d '\0' <places | wc -c)
		run --separate-stderr env NO_MEMORY=places LD_PRELOAD="$PWD/no_memory.so" "${query[@]}"
		[[ $status == 2 || $status == 0 && $output == "$wanted" ]]
	done
	[ "$failures" -gt 20 ]
}
