#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# browse_lines.bats: wrapped lines and selections in kmeta-browse, and views beside the log.

# shellcheck disable=SC2154,SC2034,SC2030,SC2031 # variables come from and go to support.bash and bats
load ../support
load ../browse
load ../browse_terminal

# ---- long lines ----

@test "w wraps the lines of the log, of a record and of the state" {
	screen wrapped-log ':1016<Enter>w' 100x24
	shows '^ offset 1016 '
	screen wrapped-state ':1016<Enter>ws' 80x30
	screen wrapped-record ':11<Enter>w<Enter>' 80x30
	press ':1016<Enter>ww' 100x24
	answers 'long lines are truncated'
	shows '…$'
}

@test "wrapped lines are complete at any width" {
	long_test
	"$KMETA_BIN/kmeta-dump" -o text --utc --offset=11 "$node" | tr -s ' ' '\n' | grep '=' >words
	[ "$(wc -l <words)" -ge 5 ]
	for width in 20 21 37 60 80 119; do
		press 'w:11<Enter>' "${width}x60"
		while read -r word; do
			tr -d ' \n' <<<"$output" | grep -qF -- "$word"
		done <words
		[ "$(wc -L <<<"$output")" -le "$width" ]
	done
}

@test "lines are not pushed out of the screen" {
	press 30l 80x14
	shows 'ations=4096$'
	press 99999lh 80x14
	shows ' iterations=4096$'
	press 's99l' 80x24
	shows '^  state @1 '
	press '<Enter>99l'
	shows '_CHANGE v0 '
}

@test "a long message is complete, with the prompt below it" {
	press 'G:partitions<Enter>&nocol=3<Enter>'
	shows "^unknown column 'nocol'; expected topic, "
	shows '^under-min-isr, .*, under-replicated, wrong;$'
	shows '^for text, use grep=nocol=3$'
	shows '^ offset 1173 '
	press '&type='
	shows "^WORD, !WORD, or a filter "
	answers '&type='
	press '&x=1<Enter>' 20x4
	[ "$(wc -l <<<"$output")" -eq 4 ]
}

@test "a number typed before a key is shown until that key" {
	press '50'
	shows '^ offset 0 .*  typed 50  '
	press '50j'
	shows_no 'typed'
	press '50<Esc>'
	shows_no 'typed'
}

@test "the hints in the last line fit into 80 columns" {
	long_test
	local keys
	for keys in '' '<Enter>' s d mad t = E '?' 'G:topics<Enter>' 'G:topics<Enter>o'; do
		press "$keys"
		[[ $output != *… ]]
		[[ ${lines[-1]} =~ /\ search|q\ close|differences|changes ]]
	done
}

@test "the cursor stays on the screen when lines wrap, whatever moves it" {
	long_test
	local size keys
	for size in 40x12 80x24 100x9; do
		for keys in G 'Gk' '<PageDown><PageDown>' 'G<PageUp>' ':1016<Enter>' ':1016<Enter>30k' '100j' '100j50k' '<C-d><C-d><C-u>'; do
			press "w$keys" "$size"
			offset=$(sed -nE 's/^ offset ([0-9]+) .*/\1/p' <<<"$output")
			echo "$size $keys: $offset"
			shows "^ +$offset +[0-9]"
		done
	done
}

# ---- beside the log ----

@test "on a wide screen, a record and the state are beside the log" {
	screen beside-state ':1016<Enter>s' 250x40
	screen beside-record ':1016<Enter><Enter>' 220x40
	# Tables and charts use the whole width, and so does a single part.
	press ':1016<Enter>:partitions<Enter>' 250x40
	shows '^── partitions ─ @.* ─+$'
	press ':1016<Enter>sz' 250x40
	shows '^── state ─ @.* ─+$'
	press ':1016<Enter>s' 219x40
	shows '^── state ─ @.* ─+$'
}

# ---- selecting ----

@test "v selects records, and Y writes them as JSON" {
	press ':1014<Enter>v3jYfile<Enter>'
	answers 'written to file'
	diff file <("$KMETA_BIN/kmeta-dump" -o json --offset=1014..1017 "$node")
	# Selecting also works upwards, and includes folded records.
	press ':20<Enter>v2kYup<Enter>'
	diff up <("$KMETA_BIN/kmeta-dump" -o json --offset=17..20 "$node")
	press ':18<Enter>vYfold<Enter>'
	diff fold <("$KMETA_BIN/kmeta-dump" -o json --offset=18..19 "$node")
	press 'v3j<Esc>Yone<Enter>'
	diff one <("$KMETA_BIN/kmeta-dump" -o json --offset=3 "$node")
	press 'v3j<Esc>'
	shows_no selecting
}

@test "v selects lines of a view, and rows of a table" {
	press ':1016<Enter>s4jv2jYlines<Enter>' 100x40
	diff lines - <<-'END'
		controllers (3)
		voters (2)
		configs (15)
	END
	press 'G:brokers<Enter>vjYrows<Enter>' 200x40
	[ "$(wc -l <rows)" -eq 3 ]
	[ "$(head -1 rows | cut -f 1)" = broker ]
	[ "$(cut -f 1 rows | tail -2 | paste -sd ' ')" = '11 12' ]
	# Sorting would change the selected rows, so it ends the selection.
	press 'G:brokers<Enter>vj<Right>>' 200x40
	shows_no selecting
}

# keys: <Drag>
@test "dragging selects, y copies the selection to the clipboard, and Escape removes it" {
	start 100 24 "$(within xterm-256color "$node")"
	same 100x24 '' "$node"
	raw $'\e[<0;10;7M'
	raw $'\e[<32;10;8M\e[<32;12;9M'
	sees '^ offset 5 .*selecting'
	raw $'\e[<32;10;10M\e[<0;10;10m'
	sees '^ offset 6 .*selecting'
	send y
	sees '^copied the selection'
	diff <(mux show-buffer) <("$KMETA_BIN/kmeta-dump" -o json --offset=3..6 "$node")
	# A terminal that does not report moves only says where the button was released.
	raw $'\e[<0;10;7M\e[<0;10;5m'
	sees '^ offset 1 .*selecting'
	send '<Esc>'
	same 100x24 j "$node"
	# Dragging beyond the edge of a view scrolls it.
	send s
	same 100x24 js "$node"
	raw $'\e[<0;10;13M\e[<32;10;14M'
	sees 'selecting'
	raw $'\e[<32;10;24M\e[<0;10;24m'
	send y
	sees '^copied the selection'
	[ "$(mux show-buffer | wc -l)" -eq 2 ]
}

@test "a selection that is too large for the clipboard, or too large at all" {
	long_test
	long_log 00000000000000000000.log
	start 100 24 "$(within xterm-256color 00000000000000000000.log)"
	sees '^ offset 0 '
	send 'v:9000<Enter>'
	sees '^ offset 9000 .*selecting'
	send y
	sees 'KiB is too large for the clipboard: press Y to save to a file'
	send G
	eventually says '100%.*selecting'
	send y
	eventually says '^more than 100000 lines are selected: use kmeta dump --offset=A..B'
}

@test "the log shows where the day changes" {
	python3 "$scripts/no_op_log.py" days.log '3600000*30'
	press f 80x24 days.log
	[[ $(grep -A 1 '^ *-- 2023-11-15 --' <<<"$output") == *' 2 00:13:20 NO_OP' ]]
	press fG 80x12 days.log
	shows '^ *-- 2023-11-16 --'
	shows '^ +30 04:13:20 '
}

@test "a removed ACL is described, and a search finds it" {
	press '/User:bob<Enter>n' 160x24
	shows '^ +290 .* User:bob deny '
	shows '^ offset 290 '
}

@test "the line of a huge record is not wrapped to its end" {
	long_test
	grep -q -e -O2 "$KMETA_BIN/flags" || skip "the limit is for an optimized build"
	run -0 with_cpu_limit 7 "$KMETA_BIN/kmeta-browse" --print --command=G \
		"$TESTDATA/cases/record-with-millions-of-fields/00000000000000000000.log"
	[[ $output == *"!! CLIENT_QUOTA_RECORD"* ]]
}
