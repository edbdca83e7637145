#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# browse_session.bats: what kmeta-browse saves in a session on request, and restores from one.

# shellcheck disable=SC2154,SC2034,SC2030,SC2031 # variables come from and go to support.bash and bats
load ../support
load ../browse

eval "$(declare -f setup | sed '1s/setup/setup_browse/')"

setup() {
	setup_browse
	export XDG_STATE_HOME=$PWD/state
}

# Prints the screen without its last line, and without the log, which loading scrolls.
without_message() {
	head -n -1 <<<"$output" | grep -vE '^ +([0-9]+  14:|    [a-z])'
}

@test "a session restores marks, filter, place, and open views" {
	long_test
	while read -r keys; do
		echo "$keys"
		press "$keys:session save it<Enter>" 100x30
		answers "session saved to $PWD/state/kmeta/sessions/it"
		without_message >before
		press ':session load it<Enter>' 100x30
		answers 'session loaded'
		without_message | diff before -
	done <<-'END'
		5j
		20jmaG
		:20<Enter>ma:900<Enter>mb:870<Enter>
		&topic=orders<Enter>3j
		11j<Enter>
		G:topics<Enter>
		:1016<Enter>:partitions leader=none<Enter><Right><Right>>3jz
		G:brokers<Enter>Hjw
		E
		t
		O
		!
	END
	[ "$(stat -c %a state/kmeta/sessions/it)" = 600 ]
	# The cursor goes to an entity in the state.
	press ':1016<Enter>s/min.insync<Enter>:session save it<Enter>' 100x30
	press ':session load it<Enter>' 100x30
	shows '^  . . .*min.insync.replicas'
	press ':1016<Enter>:partitions<Enter>o:session save it<Enter>' 100x30
	press ':session load it<Enter>' 100x30
	shows '^── history of topics/__transaction_state/0 '
	press ':900<Enter>maGd:session save it<Enter>' 100x30
	press ':session load it<Enter>' 100x30
	shows '^── changes between the mark and the cursor '
	answers '146 differences between @901 and @1174; 1 added'
	# It also says so after an error.
	press ':session save<Enter>:session save it<Enter>' 100x30
	answers "session saved to $PWD/state/kmeta/sessions/it"
	# All marks are restored, including the last one.
	press '20jma30jmbG:session save marks<Enter>'
	press ":session load marks<Enter>'ad" 100x30
	shows '^ offset 21 .*mark b'
	press ":session load marks<Enter>'b"
	shows '^ offset 51 '
}

@test "a session is written only on request, and replaces no other file" {
	press '20jmaGs:topics<Enter>:session load it<Enter>'
	[ ! -e state ]
	press ':session save ./here<Enter>'
	answers 'session saved to ./here'
	[ ! -e state ]
	press '5j:session save ./here<Enter>'
	answers 'session saved to ./here'
	grep -q '^at 5 ' here
	echo precious >file
	press ':session save ./file<Enter>'
	answers './file: the file exists and is not a saved session'
	[ "$(cat file)" = precious ]
	press ':session save no/such/directory<Enter>'
	answers 'no/such/directory: No such file or directory'
	[ ! -e no ]
	press ':session<Enter>' 140x24
	answers ':session save NAME saves marks, filter, position and tables; :session load NAME loads them'
	press ':session save<Enter>' 140x24
	answers ':session save NAME saves marks, filter, position and tables; :session load NAME loads them'
	press ':session save  <Enter>'
	answers 'specify a session name or path'
}

@test "Tab completes commands, names and paths of sessions" {
	press ':session save first<Enter>:session save second<Enter>:session save ./third<Enter>'
	press ':sess<Tab>l<Tab>f<Tab>'
	answers ':session load first'
	press ':session load ./th<Tab>'
	answers ':session load ./third'
}

# refused NAME MESSAGE: loading the session prints this message and changes nothing
refused() {
	press "7j:session load ./$1<Enter>" 120x24
	shows "^./$1: $2"
	shows '^ offset 7 '
}

@test "a damaged session, or one of another log, changes nothing" {
	long_test
	press '20jma:partitions leader=none<Enter>:session save ./good<Enter>' 100x30
	: >empty
	refused empty 'the file is truncated'
	cp "$node"/*/*.log . && mv 00000000000000000000.log binary
	refused binary 'not a kmeta-browse session'
	refused missing 'No such file or directory'
	mkdir directory && refused directory 'not a regular file'
	mkfifo pipe && refused pipe 'not a regular file'
	for lines in $(seq $(($(wc -l <good) - 1))); do
		head -n "$lines" good >part
		refused part 'the file is truncated'
	done
	head -c 60 good >part
	refused part 'line [0-9]+ is corrupt'
	sed 's/^view.*/view nonsense/' good >odd
	refused odd 'line [0-9]+ is corrupt, or from a newer release'
	while read -r line; do
		sed "2i $line" good >odd
		refused odd 'line 2 is corrupt, or from a newer release'
	done <<-'END'
		mark a -1 0 0
		mark A 1 2 3
		mark a 1 -1 3
		mark a 1 2
		mark a 99999999999999999999999999 2 3 4
		at 1 2 3 4
		of nothing
		table partition
		table partition topic,topic
		table partition nonsense
		table partition topic nonsense<
		table partition topic topic
		table nothing topic
		zoomed twice
		filter
		run rm
	END
	python3 -c 'print("kmeta-browse session 1\nfilter " + "x" * 9000 + "\nend")' >long
	refused long 'line 2 is corrupt'
	python3 -c 'print("kmeta-browse session 1\nfilter a\0b\nend")' >nul
	refused nul 'line 2 is corrupt'
	sed -E 's/^(mark a .*) [0-9]+$/\1 5/' good >other
	refused other 'this session was saved for a different log: no record at offset 21 with the saved timestamp'
	press ':session load ./good<Enter>' 120x24 testdata/real/kraft-3.0/node-1
	shows 'this session was saved for a different log'
}

@test "a session still works after the oldest segments were deleted" {
	mkdir log
	cp "$node"/*/*.log log/
	press ':100<Enter>ma:400<Enter>mb:500<Enter>:session save ./it<Enter>' 100x24 log
	rm log/00000000000000000000.log
	press ':session load ./it<Enter>' 100x24 log
	shows '^ offset 500 '
	answers 'session loaded; 1 saved positions no longer exist in the log'
	press ":session load ./it<Enter>'b" 100x24 log
	shows '^ offset 400 '
	press ":session load ./it<Enter>'a" 100x24 log
	answers 'mark not set'
	rm log/00000000000000000310.log
	press ':session load ./it<Enter>' 100x24 log
	answers './it: the log now starts at offset 730, so none of the saved positions exist'
}

@test "the content of a session cannot harm a terminal or a file" {
	long_test
	printf '%s\n' 'kmeta-browse session 1' $'filter \e]52;c;QUJD\a' 'view table' 'of topic' $'terms \e[2J' \
		$'path topics/\u202e../../x' end >hostile
	press ':session load ./hostile<Enter>' 100x30
	run ! grep -qP '[\x00-\x08\x0b-\x1f]|\xe2\x80\xae' <<<"$output"
	printf '%s\n' 'kmeta-browse session 1' 'filter type=NONSENSE' 'view log' end >wrong
	press ':session load ./wrong<Enter>' 100x30
	shows "NONSENSE"
	# Random changes of bytes do not crash the browser.
	press '20jma:partitions leader=none<Enter>:session save ./good<Enter>' 100x30
	for seed in $(seq 12); do
		python3 - "$seed" <<-'PYTHON'
			import random, sys
			r = random.Random(int(sys.argv[1]))
			data = bytearray(open('good', 'rb').read())
			for _ in range(r.randint(1, 4)):
			    data[r.randrange(23, len(data))] = r.randrange(256)
			open('odd', 'wb').write(data)
		PYTHON
		press ':session load ./odd<Enter>' 100x30
	done
}

@test "a session that the first release saved is loaded whole" {
	install -D -m 600 "$project/tests/promises/stored/browser" state/kmeta/sessions/it
	press ':20<Enter>ma:1016<Enter>:partitions leader=none<Enter><Right><Right>>j' 100x30
	# At the end of the batch, the saved partition is in the second row.
	shows ' row 2 of 142 '
	cat <<<"$output" >before
	press ':session load it<Enter>' 100x30
	answers 'session loaded'
	press ':session load it<Enter><C-l>' 100x30
	diff before - <<<"$output"
	press ":session load it<Enter><Esc>'a" 100x30
	shows '^ offset 20 '
}
