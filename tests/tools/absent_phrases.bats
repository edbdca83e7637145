#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# tools/absent-phrases finds assertions that can no longer fail.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../cmd/support

@test "a phrase that is asserted absent needs a twin in code, not in a comment" {
	long_test
	phrase=$(tr - ' ' <<<reworded-sentence)
	printf '# %s\nassert "%s" not in said\n' "$phrase" "$phrase" >test_a.py
	printf '[[ $output !%s *"%s"* ]]\n' = "$phrase" >b.bats
	run "$project/tools/absent-phrases" test_a.py b.bats
	[[ $status -eq 1 && ${lines[0]} == "test_a.py:2: "*"$phrase"* && ${lines[1]} == "b.bats:1: "*"$phrase"* ]]
	printf '[[ $output == *"a %s"* ]]\n' "$phrase" >c.bats
	"$project/tools/absent-phrases" test_a.py b.bats c.bats
}
