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
