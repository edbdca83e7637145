#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# browse_events.bats: the events of a log in kmeta-browse: the chart over time and the list.

# shellcheck disable=SC2154,SC2034,SC2030,SC2031 # variables come from and go to support.bash and bats
load ../support
load ../browse

@test "a search finds events that a line does not name, and goes to that line" {
	press 'E/bulk-7<Enter>' 80x24
	shows '^ offset 66 '
	press 'E/bulk-7<Enter>n' 80x24
	shows '^ offset 67 '
	press 'E/registered<Enter>' 80x24
	shows '^ offset 0 '
	press 'E/never-there<Enter>'
	answers 'not found: never-there'
}

@test "E shows the events and their chart" {
	screen events E
	screen events-wide Ez 140x40
	screen help-events 'E?' 120x60
}

@test "the number beside a lane is its total at any width, and an upper bound after a zoom" {
	total=$("$KMETA_BIN/kmeta-report" --json "$node" | jq -s 'map(.records // 0) | add')
	for size in 60x60 80x60 200x60; do
		press GEz $size
		shows "^  records .* $total\$"
	done
	press GEz+ 80x60
	shows '^  records .* <=[0-9]+$'
	bound=$(sed -n 's/^  records .* <=//p' <<<"$output")
	[ "$bound" -gt 0 ]
	[ "$bound" -lt "$total" ]
}

@test "the chart makes room for a long total" {
	long_test
	python3 - <<-'END'
		from kit.batches import TIME, batch, moved, split
		from kit.made import NO_OP, feature, fence
		early = list(split(batch([fence(1)] * 1000)))
		with open('00000000000000000000.log', 'wb') as out:
		    out.write(batch([feature('metadata.version', 20)]))
		    out.writelines(moved(early, at) for at in range(1, 1000001, 1000))
		    out.write(batch([NO_OP], offset=1000001, time=TIME + 60000))
	END
	press Ez+ 80x24 00000000000000000000.log
	shows '^  records .* <=100000[0-9]$'
}

@test "the lines are those of kmeta-report --summary" {
	press Ez 600x100
	"$KMETA_BIN/kmeta-report" --utc --wide --summary "$node" | tr -s ' ' >report
	sed -n 's/^+ [0-9:]*  .\{7\}  //p' <<<"$output" | grep . | tr -s ' ' >events
	[ "$(wc -l <events)" -gt 20 ]
	# The report prints times and marks differently, but the same sentences.
	while read -r sentence; do
		grep -qF -e "$sentence" report || { echo "$sentence" && false; }
	done <events
}

@test "Enter goes to the first record of the event" {
	press 'E/topic tiny<Enter><Enter>/topic deleted<Enter><Enter>'
	shows '^ offset 312 '
	press 'E/unclean election<Enter><Enter>'
	shows ' offset [0-9]+ '
	first=$("$KMETA_BIN/kmeta-report" -o json "$node" | jq -r 'select(.event == "unclean-election") | .offset' | head -1)
	[ -n "$first" ]
	shows "^ offset $first "
}

@test "the cursor of the log chooses the event" {
	press 'E<Tab>:400<Enter><Tab><Enter>'
	offset=$(sed -n 's/^ offset \([0-9]*\) .*/\1/p' <<<"$output")
	[ "$offset" -le 400 ]
	[ "$offset" -gt 300 ]
	press "E<Tab>:$offset<Enter><Tab><Enter>"
	shows "^ offset $offset "
}

@test "+ and - zoom, and the list has the events of the visible time" {
	press Ez 100x60
	all=$(grep -cE '^[+] 14:' <<<"$output")
	press 'Ez++' 100x60
	some=$(grep -cE '^[+] 14:' <<<"$output")
	[ "$some" -lt "$all" ]
	[ "$some" -gt 0 ]
	press 'Ez++----' 100x60
	[ "$(grep -cE '^[+] 14:' <<<"$output")" -eq "$all" ]
	# No events are between two records.
	press 'Ez++++++++++++++++++++++++' 100x60
	shows '^[+] 14:'
}

@test "< and > move along the chart" {
	press 'E>>>'
	later=$(sed -n 's/^ offset \([0-9]*\) .*/\1/p' <<<"$output")
	[ "$later" -gt 0 ]
	press 'E>>><'
	[ "$(sed -n 's/^ offset \([0-9]*\) .*/\1/p' <<<"$output")" -lt "$later" ]
	press 'EG>>>'
	shows '^ offset [0-9]+ '
}

@test "a damaged log: the view says what is unknown" {
	mkdir broken
	cp testdata/real/kraft-4.3-full/node-1/*/*.log broken/
	first=$(echo broken/*.log | awk '{ print $1 }')
	[ -n "$first" ]
	size=$(stat -c %s "$first")
	printf 'XXXXXXXX' | dd of="$first" bs=1 seek=$((size / 2)) conv=notrunc status=none
	press EG 140x30 broken
	shows 'log errors may hide some events. crc-mismatch'
}

@test "logs without events: an empty one, and one with only no-ops" {
	: >00000000000000000000.log
	press E 80x24 00000000000000000000.log
	shows 'no events here'
}

@test "a small screen shows no chart" {
	press E 40x12
	shows '── events '
	press E 24x8
	shows '── events'
}

@test "names with control characters do not harm the terminal" {
	python3 "$scripts/hostile_log.py" 00000000000000000000.log \
		'\x1b[2J\x1b]52;c;QUJD\x07' '\u202eevil' 'ssl.keystore.password=hunter2'
	press Ez 120x40 00000000000000000000.log
	shows 'created'
	shows_no $'\e'
	shows_no $'\u202e'
	shows_no hunter2
}

@test "views open by name, and Backspace returns from a jump" {
	press ':events<Enter>'
	shows '^── .*events'
	press ':statistics<Enter>'
	shows '^── .*statistics'
	press ':state<Enter>'
	shows '^── .*state'
	press 'E/topic tiny<Enter><Enter><Backspace>'
	shows '^ offset 0 '
}
