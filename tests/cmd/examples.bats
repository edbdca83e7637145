#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# examples.bats: the examples of the pages and manuals print what they show. KMETA_UPDATE_GOLDEN=1 rewrites them.
# shellcheck disable=SC2154 # variables come from support.bash
load support

export KMETA_BIN TESTDATA

@test "README and tutorial" {
	python3 "$BATS_TEST_DIRNAME/examples.py" "$project"/README.md "$project"/docs/*.md
}

@test "manuals" {
	python3 "$BATS_TEST_DIRNAME/examples.py" "$project"/man/*.[137]
}

@test "an example that differs fails, and is rewritten with its gaps" {
	printf '%s\n' '```' '$ seq -f "line %g of five" 5' 'line 1 ...' ... 'line 4 of four' ... '```' >page.md
	KMETA_UPDATE_GOLDEN='' run -1 python3 "$BATS_TEST_DIRNAME/examples.py" page.md
	KMETA_UPDATE_GOLDEN=1 python3 "$BATS_TEST_DIRNAME/examples.py" page.md
	[ "$(sed -n 3,6p page.md)" = $'line 1 ...\n...\nline 4 of five\n...' ]
}
