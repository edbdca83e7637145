#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# demo.bats: make demo shows its progress, and ends on one screen.

bats_require_minimum_version 1.5.0

# A tree whose build is done already; its make only prints what a build would.
setup() {
	demo=$BATS_TEST_DIRNAME/../../tools/demo
	cd "$BATS_TEST_TMPDIR" || return
	mkdir tools build
	ln -s "$TESTDATA" testdata
	ln -s "$KMETA_BIN" build/release
	printf '#!/bin/sh\n' >tools/setup
	printf '#!/bin/sh\ncase $1 in -s) seq 60 ;; all) seq -f "  CC   %%g.o" 60 ;; *) echo "no compiler"; exit 1 ;; esac\n' >./make
	chmod +x tools/setup make
}

@test "the demo counts the files, and ends with records, a difference and the verdict on one screen" {
	run -0 "$demo" screen build/release ./make
	[[ $output == *'building: 51 of 60 files'*'{"offset":'*'missing broker 11'*'clean: '*'Try next'* ]]
	[ "$(sed -n '/^\$ PATH/,$p' <<<"$output" | fold -w 80 | wc -l)" -lt 24 ]
}

@test "the tour runs to its end" {
	run -0 "$demo" tour build/release ./make
	[[ $output == *'$ kmeta salvage'* ]]
}

@test "a failed build shows its last lines, and no demo" {
	run -1 "$demo" screen build/release ./make broken
	[[ $output == *'no compiler'*'build/demo.log has it all' ]]
}
