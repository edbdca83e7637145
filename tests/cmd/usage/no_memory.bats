#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# no_memory.bats: questions about some hundred odd situations, while one allocation after the other fails.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../support

PATH=$KMETA_BIN:$PATH
export TESTDATA

build_library() {
	! is_sanitized || skip "nothing can be preloaded"
	cc -D_GNU_SOURCE -shared -fPIC -o no_memory.so "$scripts/no_memory.c"
	touch places
}

count_failures() {
	tr -d '\0' <places | wc -c
}

# Runs a command with the next allocation failing. False: none was left.
run_without_memory() {
	local before
	before=$(count_failures)
	run --separate-stderr env NO_MEMORY=places LD_PRELOAD="$PWD/no_memory.so" "$@"
	[ "$(count_failures)" -ne "$before" ]
}

@test "with too little memory, a command fails or gives the same advice" {
	build_library
	python3 -B "$scripts/answers.py" "$scripts/odd_questions.txt" "$PWD/no_memory.so" >asked.txt
	[ "$(count_failures)" -gt "$(rounds 500)" ]
}

@test "with too little memory, SQL fails or gives the same rows" {
	[ -x "$KMETA_BIN/kmeta-sql" ] || skip "built without kmeta-sql"
	build_library
	ln -s "$TESTDATA/real/kraft-4.3-full/node-1" node
	query=(kmeta-sql node "select typeof(rowid), leader from kmeta_partitions('node') order by leader")
	wanted=$("${query[@]}")
	while run_without_memory "${query[@]}"; do
		[[ $status == 2 || $status == 0 && $output == "$wanted" ]]
	done
	[ "$(count_failures)" -gt 20 ]
}

@test "with too little memory, a summary fails or has the same lines" {
	build_library
	for node in "$TESTDATA"/{real/kraft-4.3-full/node-1,stories/*/controller,cases/brokers-share-an-address/node}; do
		for command in "kmeta-report --summary" "kmeta-diff --summary --since=20"; do
			read -ra words <<<"$command"
			run --separate-stderr "${words[@]}" "$node"
			wanted="$status $output"
			while run_without_memory "${words[@]}" "$node"; do
				[[ $status == 2 && $stderr == *memory* || "$status $output" == "$wanted" ]]
			done
		done
	done
	[ "$(count_failures)" -gt 100 ]
}

@test "with too little memory for a message, a command says so" {
	build_library
	while run_without_memory kmeta-dump absent.log; do
		[[ $stderr == "kmeta-dump: "*@(No such file|memory)* ]]
	done
	[ "$(count_failures)" -gt 2 ]
}

@test "a directory that cannot be listed is named whole" {
	build_library
	cp -r "$TESTDATA/real/kraft-4.3-full/node-1" 'A. B; C'
	until [[ ${output-} == *"'A. B; C/__cluster_metadata-0': Cannot allocate memory"* ]]; do
		run_without_memory kmeta-info 'A. B; C'
	done
}
