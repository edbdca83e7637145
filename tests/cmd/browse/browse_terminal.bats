#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# browse_terminal.bats: kmeta-browse in a terminal of tmux: sends keys and captures the screen.
#
# The screen must be the same as with --print, so no golden files are needed.

# shellcheck disable=SC2154,SC2034,SC2030,SC2031 # variables come from and go to support.bash and bats
load ../support
load ../browse
load ../browse_terminal

# ---- the same everywhere ----

# The keys for each view, and for moving in it. A page is as high as the log was last drawn, so PageUp begins a step.
steps=('' '3j<Down><Enter>' '<Tab>l' 'q' 'G<Up>' 's' 'jj<Enter>' 'zz' 'q' '20kma' '<PageUp>d' 't' 'q' 'E' '>' '+' 'q' '?' 'q' '/TOPIC<Enter>')

# same_everywhere TERM ADDRESS...
same_everywhere() {
	local address step keys
	python3 "$scripts/hostile_log.py" hostile.log '\x1b[2J\x1b]52;c;QUJD\x07' '\u202eevil' \
		'日本語のトピック' '\x9b31m' 'tab\there'
	mv hostile.log 00000000000000000000.log
	for address in "${@:2}" 00000000000000000000.log; do
		echo "$1 $address"
		start 100 30 "$(within "$1" "$address")"
		keys=
		for step in "${steps[@]}"; do
			keys=$keys$step
			send "$step"
			same 100x30 "$keys" "$address"
		done
		send Q
		sees '^status 0$'
	done
}

@test "xterm-256color: the same screens as printed" {
	mapfile -t nodes < <(share testdata/real/*/node-1)
	same_everywhere xterm-256color "${nodes[@]}"
}

@test "screen: the same screens as printed" {
	long_test
	same_everywhere screen testdata/real/kraft-4.3-full/node-1
}

@test "linux: the same screens as printed" {
	long_test
	# Here ncurses uses libgpm for the mouse, whose leaks are not ours.
	ASAN_OPTIONS=${ASAN_OPTIONS:+$ASAN_OPTIONS:}detect_leaks=0 same_everywhere linux testdata/real/kraft-4.3-full/node-1
}

@test "vt100: the same screens as printed" {
	long_test
	same_everywhere vt100 testdata/real/kraft-4.3-full/node-1
}

@test "it starts on an unknown terminal, with a stale size, and without a controlling terminal" {
	for before in TERM=no-such-terminal 'COLUMNS=200 LINES=50' "$(command -v setsid >/dev/null && echo setsid -w)"; do
		start 80 24 "$before $KMETA_BIN/kmeta-browse --utc --command= $node"
		sees 'R log'
		send jj
		same 80x24 jj "$node"
	done
}

@test "the keypad works without a mouse, and a paste without a locale" {
	start 80 24 "LC_ALL=C $(within vt100 "$node")"
	sees 'R log'
	mux send-keys -t browse / KP8 KP7 \; set-buffer München-app \; paste-buffer -p -t browse
	sees '^/87M.nchen-app$'
}

@test "an unsuitable terminal is refused in one line" {
	for term in dumb ''; do
		start 80 24 "TERM='$term' $KMETA_BIN/kmeta-browse $node 2>err; echo \"status \$?\"; sleep 30"
		sees '^status 2$'
		[ "$(captured)" = 'status 2' ]
		[ "$(wc -l <err)" -eq 1 ]
		grep -qF " terminal '$term'" err
		grep -qF -- 'use --print' err
	done
}

@test "without terminfo, the family of the terminal is enough" {
	for term in xterm-of-tomorrow tmux-of-tomorrow; do
		start 80 24 "$(within $term "$node")"
		same 80x24 '' "$node"
		eventually is_coloured
	done
}

# ---- colour, size ----

is_coloured() {
	captured -e | grep -qE $'\e\\[([0-9]+;)*(3[1-6]|38;5;[0-9]+)m'
}

# has_color SGR: the window has this colour somewhere
has_color() {
	captured -e | grep -qE $'\e\\[([0-9]+;)*'"$1"'(;[0-9]+)*m'
}

@test "colours, and none if they are switched off" {
	start 80 24 "$(within xterm-256color "$node")"
	same 80x24 '' "$node"
	eventually is_coloured
	for term in 'xterm-256color NO_COLOR=1' vt100; do
		start 80 24 "TERM=$term $KMETA_BIN/kmeta-browse --utc --command= $node@start"
		same 80x24 '' "$node"
		run ! is_coloured
	done
	start 80 24 "$(within xterm-256color --color=never "$node")"
	same 80x24 '' "$node"
	run ! is_coloured
}

# screens_in TERM THEME: writes five screens with all colours to the file "screens"
screens_in() {
	local keys
	: >screens
	for keys in 3j ':1017<Enter>s' ':1017<Enter>s<Tab>' ':20<Enter>maGd' ':1120<Enter>:partitions<Enter>'; do
		start 100 24 "$(within "$1" --theme="$2" --command="$(printf %q "$keys")" "$node")"
		same 100x24 "$keys" "$node"
		captured -e >>screens
	done
}

# readable LIGHTNESS FEWEST: "screens" has at least so many colours, and all are readable on a black (0) or
# white (1) background and on a selected line, with the contrast that WCAG requires for text
readable() {
	python3 - "$@" <<-'END'
		import re, sys

		def lightness(number):
		    levels = (0, 95, 135, 175, 215, 255)
		    cube = number - 16
		    parts = [8 + 10 * (number - 232)] * 3 if number >= 232 else [levels[cube // 36], levels[cube // 6 % 6], levels[cube % 6]]
		    linear = [c / 255 / 12.92 if c <= 10 else ((c / 255 + 0.055) / 1.055) ** 2.4 for c in parts]
		    return 0.2126 * linear[0] + 0.7152 * linear[1] + 0.0722 * linear[2]

		def contrast(a, b):
		    return (max(a, b) + 0.05) / (min(a, b) + 0.05)

		ground, fewest = float(sys.argv[1]), int(sys.argv[2])
		text = open('screens', encoding='utf-8').read()
		colors = {int(n) for n in re.findall(r'\x1b\[(?:\d+;)*38;5;(\d+)', text)}
		behind = {int(n) for n in re.findall(r'\x1b\[(?:\d+;)*48;5;(\d+)', text)}
		assert len(colors) >= fewest and min(colors) >= 16, colors
		# Bars are reversed, and set the expected background as the colour of their text.
		behind.remove(231 if ground else 16)
		assert (16 if ground else 231) in colors, colors
		assert len(behind) == 1, behind
		# A terminal may dim text as much as it likes.
		assert not re.search(r'\x1b\[(?:[01];)*2[;m]', text)
		for color in colors:
		    assert contrast(lightness(color), ground) >= 4.5, (color, ground)
		    # Dim text is plain in a selected line.
		    assert color in (242, 246) or contrast(lightness(color), lightness(min(behind))) >= 4.5, (color, behind)
	END
}

@test "themes: the colours are readable on dark and on light backgrounds" {
	long_test
	screens_in xterm-256color dark
	readable 0 5
	screens_in xterm-256color light
	readable 1 5
	screens_in xterm light
	grep -q $'\e\\[[0-9;]*31m' screens
	run ! grep -qE $'\e\\[([0-9]+;)*(3[236]|38;5;[0-9]+)m' screens
	screens_in xterm dark
	grep -q $'\e\\[[0-9;]*33m' screens
	run ! grep -qE $'\e\\[([0-9]+;)*(34|38;5;[0-9]+)m' screens
}

@test "themes: an unknown background is painted, and a known one is kept" {
	answered '' $'8j\f' | grep -aqE $'\e\\[38;5;231m\e\\[48;5;16m *\e\\[[0-9]*[XK]|48;5;16m\e\\[H'
	run ! grep -aqE '48;5;16m.\[H' < <(answered '\x1b]11;rgb:0000/0000/0000\x07\x1b[?1;2c' $'8j\f')
}

@test "themes: by COLORFGBG, by the option, and none" {
	long_test
	while IFS='|' read -r environment options color; do
		echo "$environment, $options: $color"
		# The selected line has no other colours.
		start 80 24 "$(within "xterm-256color $environment" "$options" --command=j "$node")"
		same 80x24 j "$node"
		if [ "$color" = none ]; then
			run ! is_coloured
		else
			eventually has_color "$color"
		fi
	done <<-'END'
		COLORFGBG='0;15'||38;5;90
		COLORFGBG='0;default;7'||38;5;90
		COLORFGBG='15;0'||38;5;176
		COLORFGBG=15||38;5;176
		COLORFGBG='0;default'||38;5;176
		COLORFGBG=||38;5;176
		COLORFGBG='0;15'|--theme=dark|38;5;176
		COLORFGBG='15;0'|--theme=light|38;5;90
		COLORFGBG='0;15'|--theme=auto|38;5;90
		COLORFGBG='0;15'|--theme=none|none
		COLORFGBG=|--theme=none --color=always|none
		NO_COLOR=1|--theme=light|none
		NO_COLOR=|--theme=light --color=never|none
		NO_COLOR=1|--color=always --theme=light|38;5;90
	END
}

# row_of REGEX: prints the only matching row of the window, with its style
row_of() {
	captured -e -N | grep -E -e "$1"
}

@test "deny is bold and red among the ACLs, and allow is plain" {
	start 100 24 "$(within xterm --theme=dark --command=A "$node@290")"
	same 100x24 A "$node@290"
	row_of 'deny' | grep -qE $'\e\\[1m\e\\[31mdeny|\e\\[1;31mdeny'
	row_of ' allow ' | grep -qv $'\e\\[31m'
}

@test "the cursor is also visible in the part without the focus" {
	long_test
	for place in 'xterm-256color dark 48;5;237' 'xterm-256color light 48;5;254' 'xterm light 4' 'xterm none 4' 'vt100 dark 4'; do
		read -r term theme style <<<"$place"
		echo "$place"
		start 80 24 "$(within "$term" --theme="$theme" --command=':1017\<Enter\>s' "$node")"
		same 80x24 ':1017<Enter>s' "$node"
		sees '^ offset 1017 '
		row_of '1017 14:' | grep -qE $'\e\\[([0-9]+;)*'"$style"'(;[0-9]+)*m'
		row_of '1016 14:' | grep -qvE $'\e\\[([0-9]+;)*'"$style"'(;[0-9]+)*m'
		row_of 'topics/orders/3' | grep -qE $'\e\\[([0-9]+;)*7(;[0-9]+)*m'
		send '<Tab>'
		same 80x24 ':1017<Enter>s<Tab>' "$node"
		row_of '1017 14:' | grep -qE $'\e\\[([0-9]+;)*7(;[0-9]+)*m'
		row_of 'topics/orders/3' | grep -qE $'\e\\[([0-9]+;)*'"$style"'(;[0-9]+)*m'
	done
}

@test "tiny screens, huge ones, and back" {
	long_test
	start 80 24 "$(within xterm-256color "$node")"
	same 80x24 '' "$node"
	send 's'
	same 80x24 's' "$node"
	for size in 20x4 300x100 21x5 10x2 300x100 80x24; do
		mux resize-window -t browse -x "${size%x*}" -y "${size#*x}"
		same "$size" 's' "$node"
	done
	# This screen has no room for any text.
	mux resize-window -t browse -x 10 -y 1
	sees '^too small$'
	send ':w file<Enter>'
	mux resize-window -t browse -x 80 -y 24
	sees '^nothing to save: the screen is too small$'
	[ ! -e file ]
	mux resize-window -t browse -x 1 -y 1
	mux resize-window -t browse -x 80 -y 24
	send 'j'
	same 80x24 'sj' "$node"
}

# ---- suspending and quitting ----

# keys: <C-z>
@test "^Z suspends, and fg continues" {
	start 80 24 "TERM=xterm-256color bash --norc --noprofile -i"
	send "$KMETA_BIN/kmeta-browse --utc --command= $node@start<Enter>"
	same 80x24 '' "$node"
	send '5j<C-z>'
	sees 'Stopped'
	send 'echo $((6 * 7)) in between<Enter>'
	sees '^42 in between'
	send 'fg<Enter>'
	same 80x24 5j "$node"
	send j
	same 80x24 6j "$node"
	send q
	sees '^42 in between'
}

# with_pid: prints the command line of a browser whose process ID is in the file "pid"
with_pid() {
	echo "TERM=xterm-256color sh -c 'echo \$\$ >pid; exec $KMETA_BIN/kmeta-browse --utc --command= $node@start'"
}

# The earlier settings are restored.
left_as_it_was() {
	[ -s after ] && cmp -s before after &&
		[ "$(mux display-message -p -t browse '#{alternate_on} #{cursor_flag} #{keypad_cursor_flag} #{mouse_any_flag}')" = '0 1 0 0' ]
}

@test "the terminal is restored, however the browser ends" {
	for end in q TERM HUP QUIT INT SEGV ABRT; do
		rm -f before after status pid
		start 80 24 "ulimit -c 0; echo before it; stty -g >before; $(with_pid); echo \$? >status; stty -g >after; sleep 30"
		same 80x24 '' "$node"
		[ "$(mux display-message -p -t browse '#{alternate_on} #{mouse_any_flag}')" = '1 1' ]
		if [ "$end" = q ]; then
			send q
			wanted=0
		else
			kill -s "$end" "$(cat pid)"
			wanted=$((128 + $(kill -l "$end")))
		fi
		echo "$end"
		eventually left_as_it_was
		[ "$(cat status)" = "$wanted" ]
		sees '^before it$'
	done
}

ended() {
	! kill -0 "$(cat pid)" 2>/dev/null
}

@test "the browser ends if its terminal goes away" {
	start 80 24 "$(with_pid)"
	same 80x24 '' "$node"
	run ! ended
	mux kill-ses -t browse
	eventually ended
}

@test "keys that the terminfo of a terminal does not have" {
	start 80 24 "$(within vt100 "$node")"
	send s
	same 80x24 s "$node"
	raw $'\e[99~'
	raw $'\e[1;2C'
	send '<Tab>'
	raw $'\e[6~'
	same 80x24 's<Tab><PageDown>' "$node"
	raw $'\e[5~'
	send 5j
	raw $'\e[1~'
	same 80x24 's<Tab>' "$node"
	mux send-keys -t browse -l $'\e'
	same 80x24 's<Esc>' "$node"
}

# keys: <C-l>
@test "^L redraws after output of another program" {
	start 80 24 "$(within xterm-256color "$node")"
	same 80x24 '' "$node"
	printf '\e[5;1Hspoilt by another program' >"$(mux display -p -t browse '#{pane_tty}')"
	sees '^spoilt by another'
	mux send-keys -t browse C-l
	same 80x24 '' "$node"
}

@test "a terminal that shrank and grew back between two draws gets the whole screen again" {
	start 80 24 "$(with_pid)"
	same 80x24 '' "$node"
	# The browser notices only this: the signal arrives, and the size is the same.
	printf '\e[2J' >"$(mux display -p -t browse '#{pane_tty}')"
	eventually is_captured ''
	kill -WINCH "$(cat pid)"
	same 80x24 '' "$node"
}

@test "F1 is help, in all its codes" {
	start 80 24 "$(within vt100 "$node")"
	same 80x24 '' "$node"
	raw $'\eOP'
	same 80x24 '?' "$node"
	send q
	raw $'\e[11~'
	same 80x24 '?' "$node"
	start 80 24 "$(within xterm-256color "$node")"
	same 80x24 '' "$node"
	mux send-keys -t browse F1
	same 80x24 '<F1>' "$node"
}

# Takes seconds in a long log. A search for a plain word may end at once, and leave nothing to stop.
slow_search='/(.*[0-9]){2}[@~]'

@test "^G stops a long search, and the browser continues" {
	long_test
	# Repeats the first segment with continuous offsets.
	python3 - "$segment" 00000000000000000000.log <<'PYTHON'
import sys
from kit.batches import batches, moved
once = [*batches(sys.argv[1])]
with open(sys.argv[2], 'wb') as out:
    out.writelines(moved(once, i * once[-1].end) for i in range(1500))
PYTHON
	start 80 24 "$(within xterm-256color 00000000000000000000.log)"
	sees '^ +0 .*LEADER_CHANGE'
	raw "$slow_search"$'\r\007'
	sees '^stopped$'
	send '5j'
	sees '^ offset 5  '
	mux send-keys -t browse C-g
	sees '^press q to quit$'
	send '/no-such<Enter>'
	sees '^not found: no-such$'
}

# ---- while the index is built ----

# typed KEYS: sends the bytes of these keys at once; of the names of --command only <Enter> and <Tab>
typed() {
	local keys=${1//<Enter>/$'\r'}
	raw "${keys//<Tab>/$'\t'}"
}

@test "input while the index is built has the same result as afterwards" {
	long_test
	mkdir long
	long_log long/00000000000000000000.log
	mapfile -t inputs < <(share 'G\orders/3<Enter>' '/orders/3 .*leader=none<Enter>' ':@2026-11-24T14:15:55.049Z<Enter>' \
		':200997<Enter>' ':999999<Enter>' '&topic=orders partition=3<Enter>G' '&topic=orders partition=3<Enter>' \
		"Gma&topic=orders partition=3<Enter>g'a" '&topic=orders partition=3<Enter>:200997<Enter>' \
		'&topic=orders partition=3<Enter>G\isr=.11]<Enter>' '&topic=no-such<Enter>' '100%{' \
		'Gs/^orders <Enter>' 'Gt/REGISTER_CONTROLLER<Enter>' ':200997<Enter><Enter><Tab>jl')
	for keys in "${inputs[@]}"; do
		echo "$keys"
		start 100 24 "$(within xterm-256color long)"
		sees '^ +0 .*LEADER_CHANGE'
		typed "$keys"
		same 100x24 "$keys" long
	done
}

@test "another key that moves the cursor cancels the jump to the end" {
	long_test
	mkdir long
	long_log long/00000000000000000000.log
	start 100 24 "$(within xterm-256color long)"
	sees '^ +0 .*LEADER_CHANGE'
	typed '&type=TOPIC,LEADER_CHANGE<Enter>Gg'
	same 100x24 '&type=TOPIC,LEADER_CHANGE<Enter>' long
}

@test "Esc and ^G cancel a waiting search or jump, and Esc cancels --command" {
	long_test
	mkdir long
	long_log long/00000000000000000000.log
	for key in $'\e' $'\007'; do
		for keys in "$slow_search<Enter>" "&type=CONFIG<Enter>$slow_search<Enter>" ':@2026-11-24T14:15:55.049Z<Enter>'; do
			echo "$keys"
			start 100 24 "$(ESCDELAY=20 within xterm-256color long)"
			sees '^ +0 .*LEADER_CHANGE'
			typed "$keys$key"
			# The jump does not wait if the index was finished before the test.
			sees '^(stopped|press q to quit)$'
			[[ $keys == :* ]] || says '^stopped$'
			run ! says ' (searching|going) '
		done
	done
	start 100 24 "$(ESCDELAY=20 within xterm-256color --command="$(printf %q "$slow_search<Enter>nnnnnnnnjjj")" long)"
	sees ' searching '
	raw $'\e'
	sees '^(stopped|press q to quit)$'
	send 5j
	sees '^ offset 5  '
}

# ---- --command ----

@test "each key of --command waits for the result of the previous one" {
	long_test
	mkdir long
	long_log long/00000000000000000000.log
	mapfile -t inputs < <(share '25j' 'G\orders/3<Enter>5k' '&topic=orders partition=3<Enter>G2ks/^leader=<Enter>n' \
		'Gsma10kdjjq' '200990j5jf3k}' 'Gtj/TOPIC<Enter>k' ':@2026-11-24T14:15:55.049Z<Enter>s[jj')
	for keys in "${inputs[@]}"; do
		echo "$keys"
		start 100 24 "$(within xterm-256color --command="$(printf %q "$keys")" long)"
		same 100x24 "$keys" long
	done
	# Input typed meanwhile comes after it.
	start 100 24 "$(within xterm-256color --command=G5k long)"
	typed '2k'
	same 100x24 G7k long
	start 100 24 "$(within xterm-256color --command=5jQ long)"
	sees '^status 0$'
}

# ---- Esc ----

@test "Esc never quits, and a key whose bytes arrive slowly is still that key" {
	long_test
	start 80 24 "$(within xterm-256color "$node")"
	same 80x24 '' "$node"
	for _ in 1 2 3; do
		raw $'\e'
		sees '^press q to quit$'
		send j
		sees '^Enter record  s state'
	done
	same 80x24 3j "$node"
	# The bytes arrive slowly.
	raw $'\e'
	sleep 0.3
	raw '[B'
	same 80x24 4j "$node"
	raw $'\e'
	sees '^press q to quit$'
	raw '[B'
	same 80x24 5j "$node"
	raw $'\e['
	sleep 1
	raw '1;5'
	sleep 0.1
	raw 'B'
	send k
	same 80x24 4j "$node"
	# A single Esc closes the top view.
	send s
	same 80x24 4js "$node"
	raw $'\e'
	same 80x24 4j "$node"
	# Also after bytes that look like the beginning of a terminal's answer.
	send s
	same 80x24 4js "$node"
	raw $'\e]x'
	raw $'\e'
	same 80x24 4j "$node"
	raw $'\e]x'
	send '<Enter>'
	same 80x24 '4j<Enter>' "$node"
	# And if another key follows the Esc at once.
	raw $'\e]x\e\f'
	same 80x24 4j "$node"
}

@test "ESCDELAY sets how long to wait for the rest of a key" {
	start 80 24 "$(ESCDELAY=20000 within xterm-256color "$node")"
	send s
	same 80x24 s "$node"
	raw $'\e'
	sleep 1
	raw '[B'
	same 80x24 's<Down>' "$node"
}

# ---- the mouse ----

# click ROW: clicks on a row, counted from 1
click() {
	raw $'\e[<0;10;'"$1M"
	raw $'\e[<0;10;'"$1m"
}

# keys: <Click>
# keys: <WheelUp>
# keys: <WheelDown>
@test "the mouse: its wheel, and a click on a line of each part" {
	start 80 24 "$(within xterm-256color "$node")"
	same 80x24 '' "$node"
	raw $'\e[<65;10;5M'
	same 80x24 '3j' "$node"
	raw $'\e[<65;10;5M'
	same 80x24 '6j' "$node"
	raw $'\e[<64;10;5M'
	same 80x24 '3j' "$node"
	# The heading is the third row.
	click 14
	same 80x24 '10j' "$node"
	send 's'
	same 80x24 '10js' "$node"
	# The wheel moves the part under the pointer, whichever has the focus.
	raw $'\e[<65;10;15M'
	same 80x24 '10jsjjj' "$node"
	send 'kkk'
	send '<Tab>'
	raw $'\e[<65;10;15M'
	send '<Tab>'
	same 80x24 '10jsjjj' "$node"
	send 'kkk'
	raw $'\e[<65;10;5M'
	same 80x24 '10js<Tab>jjj<Tab>' "$node"
	raw $'\e[<64;10;5M'
	same 80x24 '10js' "$node"
	# This row has the third line of the state, a group.
	click 14
	send '<Enter>'
	same 80x24 '10jsgjj<Enter>' "$node"
	# After scrolling, it has another line.
	send 'G'
	same 80x24 '10jsgjj<Enter>G' "$node"
	click 14
	send '<Enter>'
	same 80x24 "10jsgjj<Enter>G$(printf 'k%.0s' {1..8})<Enter>" "$node"
	click 5
	sees '^Enter record  s state'
	# Clicks on the header, the heading, the line between the parts, the status and the last line do nothing.
	shown=$output
	for row in 1 3 11 23 24; do
		click "$row"
	done
	sleep 0.2
	[ "$(captured)" = "$shown" ]
}

# At this width no line wraps, so each row is one record.
@test "the mouse: the bytes of its clicks may arrive together or separately" {
	long_test
	start 100 24 "$(within xterm-256color "$node")"
	same 100x24 '' "$node"
	# Two clicks and a turn of the wheel in one piece.
	raw $'\e[<0;10;7M\e[<0;10;7m\e[<0;10;14M\e[<0;10;14m\e[<65;10;7M'
	same 100x24 13j "$node"
	# The button is pressed, a key comes, and the button is released.
	raw $'\e[<0;10;11M'
	same 100x24 7j "$node"
	raw $'j\e[<0;10;11m'
	same 100x24 8j "$node"
	# The mouse may move within the line while the button is pressed.
	raw $'\e[<0;10;14M\e[<32;11;14M\e[<0;12;14m'
	same 100x24 10j "$node"
	# Two clicks on one line are no double click, and other buttons do nothing.
	raw $'\e[<0;10;7M\e[<0;10;7m\e[<0;10;7M\e[<0;10;7m\e[<2;10;11M\e[<2;10;11m'
	same 100x24 3j "$node"
	for row in 6 14 9 22 5 17 11; do
		raw $'\e[<0;10;'"${row}M"
		raw $'\e[<0;10;'"${row}m"
		same 100x24 "$((row - 4))j" "$node"
	done
	# The bytes arrive slowly.
	raw $'\e[<0;1'
	sleep 0.3
	raw '0;7M'
	same 100x24 3j "$node"
	raw $'\e[<0;10;7m'
	# Keys after bytes that only look like a click are not delayed.
	raw $'\e[<'
	send j
	same 100x24 4j "$node"
}

@test "keys come from the terminal if the log comes from standard input" {
	start 80 24 "cat '$segment' | $(within xterm-256color -)"
	sees '^ offset 0  .*  -'
	send '5j'
	sees '^ offset 5  .*  -'
	send G
	sees '^ offset 307  .*  -'
	send q
	sees '^status 0$'
}

# ---- tables and jumps ----

@test "each key of tables and jumps" {
	long_test
	local way=':900<Enter>:partitions<Enter>'
	start 100 30 "$(within xterm-256color "$node")"
	same 100x30 '' "$node"
	keys=
	for step in "$way" '3j' '<Right><Right>' '>' 'r' '<lt>' 'h' '<Left>' 'H' '+rf<Enter>' '+<Enter>' '&leader=12<Enter>' \
		'/bulk<Enter>' 'n' 'N' '<PageDown>' '<PageUp>' 'G' 'g' 'J' 'K' 'z' 'z' 'b' 'p' 'l' '<Backspace>' \
		'<Backspace>' 'o' '<Enter>' '<Backspace>' '<Backspace>' '<Backspace>' '<Enter>' 'p' '<Backspace>' 'o' '<Backspace>' \
		'l' 'e' '<Backspace>' '<Backspace>' '<Backspace>' '&<Enter>' '?' 'q' '<Tab>' 'j' '<Tab>' 'q'; do
		keys=$keys$step
		echo "$keys"
		send "$step"
		same 100x30 "$keys" "$node"
	done
}

@test "a click on the head of a column sorts by it, and another click reverses the order" {
	local table=':900<Enter>:partitions<Enter>'
	start 100 30 "$(within xterm-256color "$node")"
	send "$table"
	same 100x30 "$table" "$node"
	# The log has five rows. After them come a border, the headline, and the heads.
	raw $'\e[<0;36;10M\e[<0;36;10m'
	same 100x30 "$table<Right><Right><lt>" "$node"
	sees '^topic +partition +leader<'
	raw $'\e[<0;36;10M\e[<0;36;10m'
	same 100x30 "$table<Right><Right><lt>>" "$node"
	# A click on a row goes there.
	raw $'\e[<0;50;15M\e[<0;50;15m'
	send '<Enter>'
	same 100x30 "$table<Right><Right><lt>>4j<Right><Enter>" "$node"
}

@test "a click on the chart of events goes to its time" {
	start 100 30 "$(within xterm-256color "$node")"
	send E
	same 100x30 E "$node"
	raw $'\e[<0;73;12M\e[<0;73;12m'
	sees '^ offset 989  2026-11-24T14:15:54.781Z '
	raw $'\e[<0;17;12M\e[<0;17;12m'
	sees '^ offset 0  '
}

# ---- prompts ----

@test "the next run remembers the input of each prompt" {
	start 80 24 "$(within xterm-256color "$node")"
	same 80x24 '' "$node"
	send ':20<Enter>/TOPIC<Enter>:30<Enter>:30<Enter>/with 日本<Enter>'
	sees '^not found: with 日本$'
	send 'Y<Esc>Wx.txt<Enter>'
	sees '^screen written to x.txt; for all lines, press g v G Y$'
	send Q
	sees '^status 0$'
	# Each input is a line with its prompt; without repetitions and names of files.
	printf '%s\n' ':20' '/TOPIC' ':30' '/with 日本' | diff - state/kmeta/browse-history
	[ "$(stat -c %a state/kmeta/browse-history)" = 600 ]
	[ "$(stat -c %a state/kmeta)" = 700 ]
	start 80 24 "$(within xterm-256color "$node")"
	same 80x24 '' "$node"
	send ':<Up>'
	sees '^:30$'
	send '<Up>'
	sees '^:20$'
	send '<Esc>/<Up><Up>'
	sees '^/TOPIC$'
	send '<Down>'
	sees '^/with 日本$'
	# Another run at the same time adds its own input.
	echo ':40' >>state/kmeta/browse-history
	send '<Esc>:50<Enter>Q'
	sees '^status 0$'
	[ "$(tail -n 2 state/kmeta/browse-history | tr '\n' ' ')" = ':40 :50 ' ]
}

@test "a long history of input is cut, and a damaged one causes no errors" {
	mkdir -p state/kmeta
	{
		seq -f ':%.0f' 20000
		printf '/\e[2Jevil\xff\n\0\n\nXnothing\n:%02000d\n&ok\n' 7
	} >state/kmeta/browse-history
	start 80 24 "$(within xterm-256color "$node")"
	same 80x24 '' "$node"
	send '/<Up>'
	sees '^/\[2Jevil'
	send '<Esc>&<Up>'
	sees '^&ok$'
	send '<Esc>:<Up><Up>'
	sees '^:20000$'
	send '<Esc>Q'
	sees '^status 0$'
	[ "$(wc -l <state/kmeta/browse-history)" -le 64 ]
	[ "$(stat -c %a state/kmeta/browse-history)" = 600 ]
	[ ! -e state/kmeta/browse-history.part ]
	# If the file cannot be written, nothing is saved, and everything else works.
	for kind in link pipe directory; do
		rm -rf state
		mkdir -p state/kmeta
		case $kind in
		link) ln -s /dev/null state/kmeta/browse-history ;;
		pipe) mkfifo state/kmeta/browse-history ;;
		directory) mkdir state/kmeta/browse-history ;;
		esac
		start 80 24 "$(within xterm-256color "$node")"
		same 80x24 '' "$node"
		send ':20<Enter>'
		same 80x24 ':20<Enter>' "$node"
		send Q
		sees '^status 0$'
	done
}

@test "Tab completes in the same way without a terminal" {
	start 80 24 "$(within xterm-256color "$node")"
	for keys in ':par<Tab>' '<Esc>:qu<Tab>' '<Tab>' '<Tab>'; do
		send "$keys"
	done
	sees '^:quit-at-once  quotas  quit-at-once  quit$'
	send '<Esc>'
}

# ---- files that change ----

@test "broker= forgets a move that a truncation has withdrawn" {
	python3 - <<-'END'
		from pathlib import Path
		from kit import made
		from kit.batches import batch
		topic = b'a' * 16
		first = [made.feature('metadata.version', 14), made.topic('a', topic), made.partition(topic, 0, [1, 2], [1, 2], 0)]
		change = made.partition_change(topic, 0, isr=[1])
		for name, rest in ('old', [made.partition_change(topic, 0, replicas=[1]), *[change] * 4]), ('new', [change] * 3):
		    Path(name).write_bytes(b''.join(batch([value], offset=offset) for offset, value in enumerate(first + rest)))
	END
	mkdir live
	cp old live/00000000000000000000.log
	start 100 24 "$(within xterm-256color live)"
	sees '^ offset 0  '
	send '&broker=2<Enter>F'
	sees '^ offset 3  .*following'
	mv new live/00000000000000000000.log
	sees '^ offset 5  .*following'
}

@test "a log that grows, rolls, is truncated, vanishes and returns" {
	local whole=$TESTDATA/real/kraft-4.3-full/node-1/__cluster_metadata-0
	mkdir live
	cp "$whole/00000000000000000000.log" "$whole/00000000000000000310.log" live/
	start 100 24 "$(within xterm-256color live)"
	sees '^ offset 0  '
	send F
	sees '^ offset 729  .*following'
	# A new segment begins, and ends with half a batch.
	head -c 4000 "$whole/00000000000000000730.log" >live/00000000000000000730.log
	sees '^ offset [78][0-9][0-9]  .*following'
	# The log grows.
	tail -c +4001 "$whole/00000000000000000730.log" >>live/00000000000000000730.log
	sees '^ offset 1147  .*following'
	cp "$whole/00000000000000001148.log" live/
	sees '^ offset 1173  .*following'
	send 's'
	sees '  state @1174 '
	# The log is truncated.
	truncate -s 200 live/00000000000000001148.log
	sees '; reloaded$'
	send qg
	sees '^ offset 0  '
	# The log disappears.
	mv live gone
	sees '; showing the records read so far$'
	send '7j'
	sees '^ offset 7  '
	send 's'
	sees '^── state'
	send q
	# The log returns, and then another one.
	mkdir live
	cp "$whole/00000000000000000000.log" live/
	sees ': was replaced; reloaded$'
	send G
	sees ' up to offset 309 at [0-9:]*$'
	cp "$whole/00000000000000000310.log" live/
	sees '^ offset 729  .*following'
	send Q
	sees '^status 0$'
}

@test "place, marks, filter and the way back remain when the oldest segment is deleted" {
	mkdir live
	cp "$TESTDATA"/real/kraft-4.3-full/node-1/__cluster_metadata-0/*.log live/
	start 100 24 "$(within xterm-256color live)"
	sees '^ offset 0  '
	send ':1017<Enter>ma:900<Enter>:950<Enter>&type=PARTITION_CHANGE<Enter>'
	sees '^ offset 950  .*& type=PARTITION_CHANGE  mark a'
	rm live/00000000000000000000.log
	sees '^00000000000000000000.log: was removed; reloaded$'
	sees '^ offset 950  .*& type=PARTITION_CHANGE  mark a'
	send '<Backspace>'
	sees '^ offset 900  '
	send "'a"
	sees '^ offset 1017  '
}

@test "a filter also finds new records" {
	long_test
	mkdir live
	head -c 2300 "$segment" >live/00000000000000000000.log
	start 100 24 "$(within xterm-256color live)"
	send '&topic=orders partition=3<Enter>'
	sees '^  no record matches'
	tail -c +2301 "$segment" >>live/00000000000000000000.log
	sees ' PARTITION +orders/3 '
	send G
	same 100x24 '&topic=orders partition=3<Enter>G' live
	cp "${segment%/*}/00000000000000000310.log" live/
	sees ' 638 .*orders/3 '
	send G
	same 100x24 '&topic=orders partition=3<Enter>G' live
}

@test "the events follow a growing log, unless the chart is zoomed" {
	mkdir live
	cp "$segment" live/
	start 100 24 "$(within xterm-256color live)"
	sees '^ offset 0  '
	send FE
	sees ' delegation token .* issued '
	cp "${segment%/*}/00000000000000000310.log" live/
	sees ' the last leader restarted'
	send +
	sees '^  [+] - < > .* to 2026-11-24T14:15:46'
	cp "${segment%/*}/00000000000000000730.log" live/
	sees '^ offset 1147  .*following'
	sees '^  [+] - < > .* to 2026-11-24T14:15:46'
}

@test "a history, the statistics and the snapshots follow a growing log, or say that they are paused" {
	mkdir live
	cp "$segment" live/
	start 100 24 "$(within xterm-256color live)"
	sees '^ offset 0  '
	send 'G:brokers<Enter>'
	sees 'row 1 of 2'
	send jo
	sees 'history of brokers/12 ──'
	cp "${segment%/*}/00000000000000000310.log" "${segment%/*}/00000000000000000730.log" live/
	sees 'history of brokers/12 ─ paused [(]F follows[)]'
	send F
	sees '^ +1131  2026.* brokers/12 '
	send t
	sees '1,?148 records'
	cp "${segment%/*}/00000000000000001148.log" live/
	sees '1,?174 records'
	send O
	sees 'no snapshots yet'
	cp "${segment%/*}"/00000000000000000580-*.checkpoint live/
	sees '@580 .* valid'
}

@test "keys that wait are all taken before the view follows" {
	start 100 24 "$(within xterm-256color "$node")"
	sees '^ offset 0  '
	send ':1017<Enter>P'
	sees 'partitions ─ @1130,'
	raw KKKKKKKJJJJo
	sees 'partitions > history of '
	send '<Backspace>'
	sees 'partitions ─ @985,'
}

# ---- the clipboard ----

copied() {
	[ "$(mux show-buffer 2>/dev/null)" = "$1" ]
}

@test "y copies the record to the terminal's clipboard" {
	start 80 24 "$(within xterm-256color "$node@1018")"
	sees '^ offset 1017  '
	send y
	sees '^copied the record as JSON'
	eventually copied "$("$KMETA_BIN/kmeta-dump" -o json --utc --offset=1017 "$node")"
	send T
	sees '^topic  +partitions '
	send y
	sees '^record 1017 copied to the clipboard; to take this row, press v first$'
}

@test "user-defined keys work in a terminal, which also shows a mistake in them" {
	mkdir -p config/kmeta
	printf 'x end\n' >config/kmeta/browse
	start 80 24 "XDG_CONFIG_HOME=$PWD/config $(within xterm-256color "$node")"
	sees '^ offset 0 '
	send x
	sees '^ offset 1173 '
	printf 'x ned\n' >config/kmeta/browse
	start 80 24 "XDG_CONFIG_HOME=$PWD/config $(within xterm-256color "$node")"
	sees 'kmeta/browse: line 1: '
	send G
	sees '^ offset 1173 '
}

# ---- the colour of the background ----

# answered ANSWERS KEYS [BEFORE]: prints what the browser writes to a terminal that gives these answers to its
# questions
answered() {
	python3 - "$KMETA_BIN/kmeta-browse" "$node@start" "$@" <<-'PYTHON'
		import fcntl, os, pty, select, struct, sys, termios, time
		command, node, answers, keys = sys.argv[1:5]
		pid, fd = pty.fork()
		if not pid:
		    os.environ.update(TERM='xterm-256color')
		    os.environ.pop('COLORFGBG', None)
		    os.execv(command, [command, '--utc', node])
		fcntl.ioctl(fd, termios.TIOCSWINSZ, struct.pack('HHHH', 24, 80, 0, 0))
		seen, asked, begun = b'', False, time.monotonic()
		while time.monotonic() < begun + 20 and b'offset 8' not in seen:
		    if select.select([fd], [], [], 0.1)[0]:
		        seen += os.read(fd, 65536)
		    if not asked and b'\x1b]11;?' in seen:
		        asked = True
		        os.write(fd, answers.encode().decode('unicode_escape').encode('latin-1'))
		    if asked and keys and b'DETAILS' in seen:
		        os.write(fd, keys.encode())
		        keys = ''
		os.write(fd, b'Q')
		sys.stdout.buffer.write(seen)
	PYTHON
}

@test "the browser asks the terminal whether its background is light" {
	long_test
	local second='\x1b[?1;2c'
	# ^L draws all of it again.
	answered '\x1b]11;rgb:ffff/ffff/ffff\x07'"$second" $'8j\f' | grep -qF '38;5;90'
	answered '\x1b]11;rgb:fd/f6/e3\x1b\\'"$second" $'8j\f' | grep -qF '38;5;90'
	answered '\x1b]11;rgb:0000/0000/0000\x07'"$second" $'8j\f' | grep -qF '38;5;176'
	# The terminal does not know the question, or does not answer.
	answered "$second" $'8j\f' | grep -qF '38;5;176'
	answered '' $'8j\f' | grep -qF '38;5;176'
	# Keys typed meanwhile count, and a late answer is not taken for keys.
	answered '8\x1b]11;rgb:ffff/ffff/ffff\x07'"$second"'j' $'\f' | grep -qF 'offset 8'
	answered '' $'\e]11;rgb:ffff/ffff/ffff\a8j\f' | grep -qF 'offset 8'
}

@test "it opens at the end with the verdict, and marks the past" {
	start 100 24 "TERM=xterm-256color $KMETA_BIN/kmeta-browse --utc $node"
	sees '^ clean  44 topics .* 2 brokers down$'
	sees ' offset 1173 '
	send P
	sees '^── partitions ─ @1174, the end'
	send ':14:15:50<Enter>'
	sees 'IN THE PAST'
	send ,
	sees ' offset 610 '
}

@test "keys work where poll() rejects /dev/tty, as on macOS" {
	! is_sanitized || skip "nothing can be preloaded"
	cc -D_GNU_SOURCE -shared -fPIC -o macos_poll.so "$scripts/macos_poll.c"
	start 100 30 "$(within "xterm-256color LD_PRELOAD=$PWD/macos_poll.so" "$node")"
	same 100x30 '' "$node"
	send 3j
	same 100x30 3j "$node"
	send q
	sees 'status 0'
}
