#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# browse_search.bats: in a long log, kmeta-browse finds the same text as in the lines of kmeta-dump, although
# it skips most records by their bytes.

# shellcheck disable=SC2154,SC2034,SC2030,SC2031 # variables come from and go to support.bash and bats
load ../support
load ../browse

# found WORD BACK FROM: prints the offset of the next line with a word after an offset, or before it, or from
# the other end
found() {
	awk -v back="$2" -v from="$3" '
		back ? $1 < from : $1 > from { if (!back && !near) near = $1 + 1; if (back) near = $1 + 1 }
		{ if (!first) first = $1 + 1; last = $1 + 1 }
		END { print (near ? near : back ? last : first) - 1 }' <(grep -iF -- "$1" lines)
}

@test "the next match, the previous one, and past both ends" {
	long_log 00000000000000000000.log
	"$KMETA_BIN/kmeta-dump" --utc 00000000000000000000.log >lines
	last=$(tail -1 lines | awk '{ print $1 }')
	[ "$(wc -l <lines)" -gt 100000 ]
	mapfile -t starts < <(share "payments 0 \\" "after-change 100007 /" "SCRAM-SHA-512 $last /" "while-12-is $((last - 400)) \\")
	for start in "${starts[@]}"; do
		read -r word from key <<<"$start"
		press "G:$from<Enter>$key$word<Enter>" 100x24 00000000000000000000.log
		[ "$key" = / ] && back= || back=1
		wanted=$(found "$word" "$back" "$from")
		echo "$word $key from $from: $wanted"
		shows "^ offset $wanted "
	done
	press 'G:100007<Enter>/nobody-has-this<Enter>' 100x24 00000000000000000000.log
	answers 'not found: nobody-has-this'
	shows '^ offset 100007 '
}

@test "a match outside of the screen scrolls into view" {
	press '/lastKnownElr<Enter>'
	shows '^ offset 400 '
	shows '^ {7}eligibleLeaderReplicas=.* lastKnownElr='
	shows '^ {3}401 '
	press '/lastKnownElr<Enter>j'
	shows_no 'lastKnownElr'
	press 'Gs/h1J0c9G<Enter>'
	shows '^ +directories=.*h1J0c9G'
	press 'G:partitions<Enter>/h1J0c9G<Enter>'
	shows '^topic +partition +leader +isr +directories '
	# The screen does not scroll for a visible match.
	press 'G:partitions<Enter>/orders2<Enter>'
	shows '^topic +partition +leader +isr '
}

@test "a match in a line of 44 kB scrolls into view, and an expression that gives up says so" {
	local early=testdata/generated/gen-2.8.2/00000000000000000000.log
	press '/4446-32767.$<Enter>' 120x9 "$early"
	shows ':4446-32767\]$'
	shows '^ offset 71 '
	press '/4446-32767.$<Enter>j' 120x9 "$early"
	shows '^ {8}72  '
	press '/^(.|x)*4446-32767.$<Enter>' 120x9 "$early"
	shows '^ offset 71 '
	press '/(.+)+(.+)+%zz<Enter>' 120x9 "$early"
	answers 'not found (some lines were too long to search): (.+)+(.+)+%zz'
}

@test "a date is found, even if the lines are too narrow to show it" {
	local size
	for size in 80x24 140x24; do
		press '/2026-11-24T14:15:55<Enter>' "$size"
		shows '^ offset 990 '
		press '/2026-11-23<Enter>' "$size"
		answers 'not found: 2026-11-23'
	done
	press '/6-11-2<Enter>'
	shows '^ offset 1 '
	# Too little of a date finds only the times of a token.
	press '/1-24<Enter>'
	shows '^ offset 291 '
}

@test "the state and its table find a partition by the name that its topic has in the log" {
	press 'Gs/orders2/1<Enter>o'
	shows ' history of topics/orders2/1 '
	press 'Gs/topics/orders2/1<Enter>o'
	shows ' history of topics/orders2/1 '
	press 'G:partitions<Enter>/orders2/1<Enter>o'
	shows ' history of topics/orders2/1 '
	press 'G:partitions<Enter>/orders2/7<Enter>'
	answers 'not found: orders2/7'
}

# packed FILE: writes the quorum's log with compressed batches
packed() {
	python3 - "$log" "$1" <<'PYTHON'
import gzip, sys
from kit.batches import GZIP, batches

with open(sys.argv[2], 'wb') as out:
    for batch in batches(sys.argv[1]):
        out.write(batch.changed(gzip.compress(batch.body), attributes=batch.attributes | GZIP))
PYTHON
}

@test "compressed batches have the same matches" {
	packed 00000000000000000000.log
	"$KMETA_BIN/kmeta-dump" --utc 00000000000000000000.log >lines
	diff lines <("$KMETA_BIN/kmeta-dump" --utc "$node")
	for word in payments after-change SCRAM-SHA-512 while-12-is lrJtNziKDDTI49 alice; do
		press ":500<Enter>/$word<Enter>" 100x24 00000000000000000000.log
		wanted=$(found "$word" '' 500)
		echo "$word: $wanted"
		shows "^ offset $wanted "
	done
	press ':500<Enter>/nobody-has-this<Enter>' 100x24 00000000000000000000.log
	answers 'not found: nobody-has-this'
}

@test "damage is searched line by line" {
	local searched=0
	for address in testdata/faults/garbage-at-end/*.log $(share testdata/faults/*/*.log); do
		"$KMETA_BIN/kmeta-dump" --utc "$address" >lines 2>/dev/null || true
		word=$(grep -oE '[a-z]{5,}-[0-9a-z-]+' lines | tail -1)
		[ -n "$word" ] || continue
		press "G/$word<Enter>" 100x24 "$address"
		shows_no "^not found"
		searched=$((searched + 1))
	done
	[ "$searched" -gt 0 ]
}

# ---- memory ----

# many_records FILE COUNT: writes a small batch with so many records when unpacked
many_records() {
	python3 - "$@" <<'PYTHON'
import gzip, sys
from kit.batches import GZIP, batch_around, varint

count = int(sys.argv[2])
# The records are NO_OPs, which differ only in their number.
records = bytearray()
for i in range(count):
    number = varint(i)
    records += bytes([2 * (9 + len(number)), 0, 0]) + number + b'\x01\x08\x01\x14\x00\x00\x00'
with open(sys.argv[1], 'wb') as out:
    out.write(batch_around(gzip.compress(records, 1), count, attributes=GZIP))
PYTHON
}

# kibibytes ARGUMENT...: prints the peak memory of the browser
kibibytes() {
	python3 - "$KMETA_BIN/kmeta-browse" --print "$@" <<-'END'
		import resource, subprocess, sys
		subprocess.run(sys.argv[1:], stdout=subprocess.DEVNULL, check=True)
		print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss)
	END
}

@test "a small batch of a million records takes at most 300 MiB, and is reported as incomplete" {
	long_test
	is_sanitized && skip "the address sanitizer takes more"
	many_records 00000000000000000000.log 1000000
	[ "$("$KMETA_BIN/kmeta-dump" -o json 00000000000000000000.log | wc -l)" -eq 1000000 ]
	for keys in $(share Gs G '/no-such-word<Enter>' '&topic=none<Enter>'); do
		used=$(kibibytes --command "$keys" 00000000000000000000.log)
		echo "$keys: $used KiB"
		[ "$used" -lt 307200 ]
	done
	press G 120x24 00000000000000000000.log
	shows 'CORRUPT at byte 0: too-large: the batch has 1000000 records; reading only the first 762600'
	press f 120x24 00000000000000000000.log
	shows '^ +3  .*NO_OP$'
}

@test "folded changes are found in both directions, and again from the other end" {
	local keys='ma:150<Enter>d'
	press "$keys/orders/3 <Enter>" 120x24
	shows '^      [+] topics/orders/3  replicas='
	answers 'Enter details  Tab switch to the log  / search  q close'
	press "$keys/orders/3 <Enter><Enter>" 120x24
	shows '^        partitionId=3$'
	press "$keys/orders/3 <Enter>n" 120x24
	answers 'search wrapped'
	press "$keys/orders/[34] <Enter>n<Enter>" 120x24
	shows '^        partitionId=4$'
	press "$keys/orders/[34] <Enter>nN<Enter>" 120x24
	shows '^        partitionId=3$'
	press "$keys/^. orders <Enter>" 120x24
	shows ' [+] orders +9 partitions, RF 2'
	press "$keys/no such thing<Enter>" 120x24
	answers 'not found: no such thing'
	shows_no ' topics/orders/'
}
