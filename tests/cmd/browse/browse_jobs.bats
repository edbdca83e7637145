#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# browse_jobs.bats: keys are answered while a view loads, and returning to it does not start again.
#
# A load blocks for as long as the file "blocks" exists, so a key that waited for it would never be answered.

# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../support
load ../browse
load ../browse_terminal

setup_file() {
	cc -D_GNU_SOURCE -shared -fPIC -o "$BATS_FILE_TMPDIR/bad_disk.so" "$scripts/bad_disk.c"
}

# Opens the log, and blocks all later jobs once those of the header have ended.
start_blocked() {
	! is_sanitized || skip "nothing can be preloaded"
	start 100 30 "$(ESCDELAY=20 within "xterm-256color SLOW_DISK=1 LD_PRELOAD=$BATS_FILE_TMPDIR/bad_disk.so" "$node@end")"
	sees '^ clean  44 topics'
	touch blocks
}

@test "the events load beside the help and the log, once" {
	start_blocked
	send E
	sees 'loading events'
	eventually test -s blocked
	cp blocked before
	send '?'
	sees '\[[?] help\]'
	send q
	sees 'loading events'
	send R
	sees '^\[R log\]'
	run ! says 'loading events'
	send E
	sees 'loading events'
	cmp before blocked
	rm blocks
	sees 'leaders lost'
	touch blocks
	send RE
	sees 'leaders lost'
	cmp before blocked
}

@test "a view goes on loading below the help" {
	start_blocked
	send t
	sees ' counting'
	send '?'
	sees '\[[?] help\]'
	send '<Esc>'
	sees ' counting'
	rm blocks
	sees 'by type'
	touch blocks
	send R
	sees '^\[R log\]'
	send t
	sees 'by type'
}

@test "a view goes on loading below another tab" {
	start_blocked
	send t
	sees ' counting'
	eventually test -s blocked
	cp blocked before
	send R
	sees '^\[R log\]'
	send t
	sees ' counting'
	cmp before blocked
	rm blocks
	sees 'by type'
}

@test "in a large log, the verdict lowers its priority, but the counts of the header and of matches do not" {
	long_test
	! is_sanitized || skip "nothing can be preloaded"
	cc -D_GNU_SOURCE -shared -fPIC -o note_priority.so "$scripts/note_priority.c"
	python3 - <<-'END'
		from kit.batches import batch, moved, split
		from kit.made import config, feature
		large = list(split(batch([config(4, '', 'metric.reporters', 'x' * 30000)] * 2)))
		with open('00000000000000000000.log', 'wb') as out:
		    out.write(batch([feature('metadata.version', 20)]))
		    out.writelines(moved(large, at) for at in range(1, 2400, 2))
	END
	start 100 30 "$(within "xterm-256color LD_PRELOAD=$PWD/note_priority.so" 00000000000000000000.log)"
	sees '^ clean  0 topics'
	send '/metric.reporters<Enter>'
	sees ' match 1 of 2400 '
	[ "$(cat lowered)" = x ]
}
