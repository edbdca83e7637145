#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# pipes.bats: a pipe with a name is read once, as standard input is. A second reader would take bytes away, and
# make a sound log look damaged.

# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../support

PATH=$KMETA_BIN:$PATH
busy=$BATS_FILE_TMPDIR/00000000000000000000.log

setup_file() {
	"$KMETA_BIN/tests/churn" "$(is_brief && echo 1 || echo 40)" "$BATS_FILE_TMPDIR"
}

# piped COMMAND...: runs it with the log in the pipe /dev/fd/5
piped() {
	"$@" 5< <(cat "$busy")
}

events() {
	kmeta report -o json "$1" | grep '^{"event' >events && cksum <events
}

@test "a report of a pipe is that of the file" {
	same_text "$(piped events /dev/fd/5)" "$(events "$busy")"
}

@test "a point in time does not take the first bytes" {
	long_test
	piped kmeta image -o hash /dev/fd/5@-1h | cut -d' ' -f1 >state
	kmeta image -o hash "$busy" | cut -d' ' -f1 | diff state -
	piped kmeta stat /dev/fd/5@-1h
}

@test "what needs a second reading gets a copy, except in verify" {
	same_text "$(piped kmeta report -o json --offset=5000..9000 /dev/fd/5 | grep '^{"event' | cksum)" \
		"$(kmeta report -o json --offset=5000..9000 "$busy" | grep '^{"event' | cksum)"
	same_text "$(piped kmeta diff /dev/fd/5@1000 /dev/fd/5@5000 | cksum)" "$(kmeta diff "$busy@1000" "$busy@5000" | cksum)"
	run -0 piped kmeta diff --log /dev/fd/5 /dev/fd/5
	run -0 piped kmeta verify /dev/fd/5 "$busy"
	[[ $output == *"not compared with the other nodes: a pipe can be read only once"* ]]
}

@test "SQL does not take a pipe that was read for an empty log" {
	[ -x "$KMETA_BIN/kmeta-sql" ] || skip "built without kmeta-sql"
	local query='select (select count(*) from topics), (select count(*) from records)'
	same_text "$(piped kmeta sql /dev/fd/5 "$query")" "$(kmeta sql "$busy" "$query")"
}

@test "a report opens a file at most four times, however many brokers are fenced" {
	long_test
	need_strace
	strace -f -e trace=/^open -o opened kmeta-report -o json "$busy" >told
	[ "$(grep -c broker-fenced told)" -gt 10 ]
	[ "$(grep -c '0\.log"' opened)" -le 4 ]
}
