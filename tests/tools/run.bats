#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# run.bats: what chooses tests, and what reports their failures.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../cmd/support

@test "a failed check stops its test, and is named with its line" {
	printf '%s\n' "load '$project/tests/cmd/support'" 'check() {' '[ 1 = 2 ]' true '}' '@test "fails" {' check true '}' >x.bats
	run -1 "$BATS_ROOT/bin/bats" --tap x.bats
	[[ $output == *'not ok 1 fails'*'x.bats, line 3,'*'x.bats, line 7)'* ]]
}

@test "TESTS links only the programs that it runs" {
	run -0 env -u MAKEFLAGS -u SANITIZE make -C "$project" --dry-run --always-make OUT=out tests TESTS='test_kind fuzz_net'
	[ "$(grep -o 'LD   [^"]*' <<<"$output")" = $'LD   out/tests/unit/test_kind\nLD   out/tests/fuzz/replay_net' ]
}

@test "the benchmark marks a row that takes a quarter more CPU time or memory than its base" {
	for turns in 'WORSE|1.25 10 1 10' 'WORSE|1 13 1 10' '1.20 times|9 10 1 10\n1.2 12 2 10' 'not measured|1 10'; do
		[[ $(printf '%b\n' "${turns#*|}" | awk -f "$project/tests/bench/base.awk") == "${turns%|*}"* ]]
	done
}

@test "diff and cmp refuse an empty first input, and still compare" {
	touch empty
	for program in diff cmp; do
		run -2 $program empty empty
		run -2 $program <(true) <(true)
		run -2 $program - empty <empty
		run -1 $program <(echo a) <(echo b)
		echo a | $program - <(echo a)
	done
}

@test "a sanitizer's report fails a test that loses the status in a pipe" {
	long_test
	echo 'int main(int count, char **words) { return count + 0x7fffffff + !words; }' >overflow.c
	cc -fsanitize=undefined -o overflow overflow.c || skip "needs the sanitizer's library"
	mkdir -p build/tests/results/sanitizers
	touch build/tests/results/missing
	printf '#!/bin/sh\n"%s/overflow" | cat\necho 1 passed, 0 failed\n' "$PWD" >piped
	chmod +x piped
	run -0 "$project/tests/run" "$PWD/build" --one script "$PWD/piped"
	[[ $output == *'FAIL: a sanitizer wrote '*'signed integer overflow'*'piped: 1 of 2 '* ]]
}

@test "make lib builds no command, and make kmeta-dump only the layers that dump links" {
	run -0 env -u MAKEFLAGS -u SANITIZE make -C "$project" --dry-run OUT=out lib
	[[ $output == *'AR   out/libkmeta.a'* && $output != *'CC   out/cmd/'* ]]
	run -0 env -u MAKEFLAGS -u SANITIZE make -C "$project" --dry-run OUT=out kmeta-dump
	[ "$(grep -o 'LD   [^"]*' <<<"$output")" = 'LD   out/kmeta-dump' ]
	[ "$(grep -oP 'CC   out/libkmeta/\K\w+' <<<"$output" | sort -u | xargs)" = 'cluster core diagnose' ]
}
