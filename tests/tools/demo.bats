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
	cat >./make <<-'END'
		#!/bin/sh
		case $* in
		*show-*) seq 60 ;;
		*left-out) [ -z "$LACKS" ] || echo "built without $LACKS" ;;
		kmeta-dump) seq -f '  CC   %g.o' 8 && ln -s "$KMETA_BIN" build/release ;;
		all) seq -f '  CC   %g.o' 60 ;;
		*) echo 'no compiler' && exit 1 ;;
		esac
	END
	chmod +x tools/setup make
}

@test "the demo counts the files, and ends with the main jobs on one screen" {
	run -0 "$demo" screen build/release ./make
	[[ $output == *'building: 51 of 60 files'*'# Dump'*'{"offset":'*'"brokerId":11,'*'"fenced":1}'*'# Diff'* ]]
	[[ $output == *'# Diff'*'1 partition on broker 11'*'4 partitions missing broker 11'*'fenced'*'# Verify'* ]]
	[ ! -e "$KMETA_BIN/kmeta-browse" ] || [[ $output == *'# Browse'*'broker 11 down'*'100%'*'# Verify'* ]]
	[[ $output == *'# Verify'*'/00000000000000000000.log'*'crc-mismatch'*'byte 3690'*'# Try next'*'kmeta DIR'* ]]
	[ "$(sed -n '/^\$ PATH/,$p' <<<"$output" | fold -w 80 | wc -l)" -le 50 ]
}

@test "the demo neither runs nor suggests a terminal UI that was not built" {
	mkdir build/bare
	ln -s "$KMETA_BIN"/kmeta{,-dump,-diff,-verify} build/bare
	run -0 "$demo" screen build/bare ./make
	[ "$(grep -oE '^[$ ] kmeta [a-z]+' <<<"$output" | cut -c 9- | paste -sd ' ')" = 'dump diff verify' ]
}

@test "the tour runs to its end" {
	run -0 "$demo" tour build/release ./make
	[[ $output == *'$ kmeta salvage'* ]]
}

@test "a failed build shows its last lines, and no demo" {
	run -1 "$demo" screen build/release ./make broken
	[[ $output == *'no compiler'*'build/demo.log has it all' ]]
}

@test "a first build shows records as JSON before it builds the other commands" {
	rm build/release
	run -0 "$demo" screen build/release ./make
	[[ $output == *'{"offset":'*'building: 1 of 52 files'*'Try next'* ]]
}

@test "the demo ends with the features that were left out, and what they need" {
	LACKS=sql run -0 "$demo" screen build/release ./make
	[ "${lines[-1]}" = 'built without sql' ]
	printf '#!/bin/sh\ncase $* in *"sqlite3 >="* | *snappy*) exit 1 ;; esac\n' >old-pkg-config
	run -0 env -u MAKEFLAGS -u WITHOUT make -s -C "${demo%/*}/.." PKG_CONFIG="sh $BATS_TEST_TMPDIR/old-pkg-config" left-out
	[[ ${lines[0]} == 'built without snappy: it needs libsnappy-dev'* ]]
	[[ ${lines[1]} == 'built without sql: it needs libsqlite3-dev (3.38 or later)'* ]]
	[ ${#lines[@]} = 2 ]
}
