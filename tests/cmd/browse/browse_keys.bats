#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# browse_keys.bats: the names of kmeta-browse's actions, and user-defined keys.

# shellcheck disable=SC2154,SC2034,SC2030,SC2031 # variables come from and go to support.bash and bats
load ../support
load ../browse

# Prints the names of actions in the sources: a table and a name per line.
names() {
	local file
	for file in "$project"/cmd/browse/control/actions.c "$project"/cmd/browse/views/*_view.c "$project"/cmd/browse/views/way.h; do
		sed -nE '/binding [a-z]*_keys\[\]|define WAY_KEYS/,/^\};|clang-format on/s/.*"([a-z-]+)" \}.*/\1/p' "$file" |
			sed "s|^|$(basename "$file") |"
	done
}

@test "every action has a unique name, and is in the help" {
	long_test
	names >names
	[ "$(wc -l <names)" -gt 60 ]
	[ -z "$(sort names | uniq -d)" ]
	# Actions in the help have names. The jumps are in each view.
	helped=$(cat "$project"/cmd/browse/control/actions.c "$project"/cmd/browse/views/*_view.c | tr '\n' ' ' |
		grep -oE "\{ ('[^']+'|'\\\\''|PRESS_[A-Z0-9_]+|CONTROL\('.'\)), \"[^}]*\}" | grep -cE 'NULL \}$' || true)
	[ "$helped" -eq 0 ]
	for view in '<Enter>' s T To t E =; do
		press "G$view?" 200x120
		echo "$output"
	done >help
	cut -d' ' -f2 names | sort -u | while read -r name; do
		grep -qE " :$name( |\$)" help || { echo "$name" && false; }
	done
}

@test ": runs an action by name, and Tab completes it" {
	press ':down<Enter>:down<Enter>'
	shows '^ offset 2 '
	press ':events<Enter>'
	shows '^── .*events'
	press ':next-l<Tab><Enter>'
	shows '^ offset 317 '
	press ':search<Enter>SCRAM<Enter>'
	shows '^ offset 8 '
	press ':mark<Enter>a'
	shows 'mark a set'
	# The part with the focus is searched first.
	press ':1120<Enter>:partitions<Enter>:reverse<Enter>'
	shows '^── .*partitions'
	press ':reverse<Enter>'
	answers "unknown command 'reverse'; try :OFFSET, :@TIME, :N%, :topics, :w FILE, :q"
}

@test "a file can define keys" {
	printf '%s\n' '# mine' '' '<C-n> down' $'\t<C-p>\tup  ' 'j events' >keys
	press '<C-n><C-n><C-n><C-p>' 80x24 --keys=keys "$node"
	shows '^ offset 2 '
	press 'j' 80x24 --keys=keys "$node"
	shows '^── .*events'
	# An action that this view does not have does nothing.
	echo 'x open' >keys
	press 'x' 80x24 --keys=keys "$node"
	answers 'x is not bound here: press ? for help'
	press 'sx' 80x24 --keys=keys "$node"
	shows '^── .*state'
	press '?' 80x24 --keys=keys "$node"
	shows '^  custom keys'
	shows '^    x +:open'
	# The last line for a key counts.
	printf 'x up\nx end\n' >keys
	press 'x' 80x24 --keys=keys "$node"
	shows '^ offset 1173 '
}

@test "a wrong file of keys is refused, with the position of the mistake" {
	for line in 'x' 'x evnets' '<Nokey> down' 'xy down' 'x a-name-that-is-far-too-long-to-be-one-of-an-action'; do
		printf 'j down\n%s\n' "$line" >keys
		browse --keys=keys "$node"
		[ "$status" -eq 2 ] || { echo "$line" && false; }
		said 'keys: line 2: '
	done
	printf 'xy\tdown\n' >keys
	browse --keys=keys "$node"
	said "line 1: unknown key 'xy'"
	browse --keys=no-such-file "$node"
	[ "$status" -eq 2 ]
	said 'no-such-file: No such file'
	browse --keys=. "$node"
	[ "$status" -eq 2 ]
	said 'not a regular file'
	mkfifo pipe
	browse --keys=pipe "$node"
	[ "$status" -eq 2 ]
	python3 -c "import random, sys; sys.stdout.buffer.write(random.Random(${SEED-1}).randbytes(100000))" >keys
	browse --keys=keys "$node"
	[ "$status" -eq 2 ]
	for _ in {1..200}; do echo 'x down'; done >keys
	browse --keys=keys "$node"
	[ "$status" -eq 2 ]
	said 'line 129: too many key bindings'
}

@test "without --keys, --print does not read the user's keys" {
	mkdir -p config/kmeta
	echo 'j end' >config/kmeta/browse
	XDG_CONFIG_HOME=$PWD/config press j
	shows '^ offset 1 '
}
