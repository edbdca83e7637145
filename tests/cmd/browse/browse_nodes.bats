#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# browse_nodes.bats: kmeta-browse with the logs of several nodes: two side by side by offset, their
# differences, and the epochs of all.

# shellcheck disable=SC2154,SC2034,SC2030,SC2031 # variables come from and go to support.bash and bats
load ../support
load ../browse

quorum=testdata/real/kraft-4.3-full
apart=testdata/cases/quota-entity-order-changes-hash

@test "two logs side by side, below the epochs of all" {
	screen nodes '' 100x24 "$quorum/node-1" "$quorum/node-2" "$quorum/node-3"
	screen nodes-wide ':870<Enter>' 250x40 "$quorum/node-1" "$quorum/node-2"
	screen help-nodes '?' 120x60 "$quorum/node-1" "$quorum/node-2"
	press ':870<Enter>' 140x24 "$quorum/node-1" "$quorum/node-2"
	shows '^ +870  .*orders/3 isr=\[12\] leader=12.* = .*orders/3 isr=\[12\] leader=12'
	shows_no '^ +[0-9]+  .* [-!+?] '
}

# ends ADDRESS: prints the offset after the log, with another command
ends() {
	"$KMETA_BIN/kmeta-dump" -o json "$1" | tail -1 | jq '.offset + 1'
}

@test "a log that ends earlier or later, or at a point" {
	press G 120x24 "$quorum/node-1" "$quorum/node-2@572"
	shows "^end +$(ends "$quorum/node-1") +572$"
	shows '^3 +833 +-$'
	shows 'ends @572, 602 behind: offsets 0 to 571'
	shows '^ +1173 .* - is missing$'
	press G 120x24 testdata/cases/nodes-compared-with-first-only/node-1 \
		testdata/cases/nodes-compared-with-first-only/node-2
	shows "ends @22, 6 ahead: offsets"
	shows '^ +17  is missing +\+ 5 no-ops up to offset 21$'
	shows '^ offset 17 is not in this log '
}

@test "topics that only the other log has are shown by name" {
	press 20j 140x40 "$quorum/node-1" testdata/real/kraft-4.4/node-1
	shows '^ +23  .* orders/0 .* ! .* orders/1 replicas=\[1\]'
	mkdir short
	cp "$quorum"/node-1/*/00000000000000000000.log short/
	press G 140x40 short "$quorum/node-1@330"
	shows '^ +370  is missing .* [+] .* after-change-9/3 replicas='
	# If a log begins late, its checkpoint has the names.
	mkdir late
	cp "$quorum"/node-1/*/00000000000000000{580-0000000002.checkpoint,730.log} late/
	press G 140x40 testdata/real/kraft-4.4/node-1 late@900
	shows ' [+] .* PARTITION_CHANGE  bulk-[0-9]+/[0-9] isr='
}

@test "a log that ends at an impossible offset can be shown beside another" {
	press '' 120x24 "$node" "$faults/offset-overflow"
	shows '^the right log is corrupt at offset '
	press '' 120x24 "$faults/offset-overflow" "$node"
	shows '^the left log is corrupt at offset '
}

@test "nothing is shown before the first record, even if its offset is high" {
	python3 "$scripts/timed_log.py" high.log 1000
	# Changes the first byte of the offset.
	printf '\x60' | dd of=high.log conv=notrunc status=none
	press k 120x24 high.log high.log
	shows '^ offset 6917529027641081856 '
}

@test "n goes to the next difference, N to the previous one" {
	press n 120x24 "$apart/1" "$apart/2"
	shows ': diverges at offset 2$'
	shows '^ offset 2 '
	shows '^ +2  .*user:a,client-id.* ! .*client-id:b,user:a'
	press nn 120x24 "$apart/1" "$apart/2"
	answers 'no more differences'
	# Consecutive missing records are one difference.
	press n 120x24 "$quorum/node-1" "$quorum/node-2@572"
	shows '^ offset 572 '
	press nn 120x24 "$quorum/node-1" "$quorum/node-2@572"
	answers 'no more differences'
	press GN 120x24 "$quorum/node-1" "$quorum/node-2@572"
	shows '^ offset 572 '
	press GNN 120x24 "$quorum/node-1" "$quorum/node-2@572"
	answers 'no earlier differences'
}

# altered FROM OFFSET: prints a copy of a log in which one record has another time, with a correct checksum
altered() {
	mkdir -p altered
	python3 - "$1" "$2" altered <<'PYTHON'
import pathlib, sys
from kit.batches import batches

source, wanted, target = sys.argv[1:]
for path in pathlib.Path(source).glob('*/*.log'):
    with open(f'{target}/{path.name}', 'wb') as out:
        for batch in batches(path):
            later = batch.offset <= int(wanted) < batch.end
            out.write(batch.changed(first_time=batch.first_time + later, time=batch.time + later))
PYTHON
}

@test "each stretch of differences is found in both directions, as by another program" {
	altered "$quorum/node-1" 300
	mv altered once
	mkdir -p in/x
	mv once/* in/x
	altered in 700
	for log in "$quorum/node-1" altered; do
		"$KMETA_BIN/kmeta-dump" -o json "$log" >"$(basename "$log").json"
	done
	# A difference begins at a line that differs, after one that does not.
	paste -d '\n' node-1.json altered.json | awk 'NR % 2 { a = $0; next } { d = a != $0; if (d && !b) print (NR - 2) / 2; b = d }' >wanted
	[ "$(wc -l <wanted)" -eq 2 ]
	first=$(head -1 wanted) second=$(tail -1 wanted)
	press n 120x24 "$quorum/node-1" altered
	shows "^ offset $first "
	press nn 120x24 "$quorum/node-1" altered
	shows "^ offset $second "
	press GN 120x24 "$quorum/node-1" altered
	shows "^ offset $second "
	press GNN 120x24 "$quorum/node-1" altered
	shows "^ offset $first "
}

@test "the cursor moves through both logs as through one" {
	for keys in 20j '20j5k' G 'G10k' '<PageDown>' '<PageDown><PageUp>' 'Gg' '<C-d>' 'G<C-u>'; do
		press "$keys" 100x24 "$quorum/node-1" "$quorum/node-2"
		echo "$keys"
		offset=$(sed -nE 's/^ offset ([0-9]+) .*/\1/p' <<<"$output")
		shows "^ +$offset  "
	done
	press '20j' 100x24 "$quorum/node-1" "$quorum/node-2"
	shows '^ offset 21 '
	press 'G' 100x24 "$quorum/node-1" "$quorum/node-2"
	shows '^ offset 1173 '
	press '/SCRAM<Enter>' 100x24 "$quorum/node-1" "$quorum/node-2"
	shows '^ offset 8 '
	press '<Enter>' 100x24 "$quorum/node-1" "$quorum/node-2"
	shows '^── logs side by side > record'
	press '><lt>' 100x24 "$quorum/node-1" "$quorum/node-2" "$quorum/node-3"
	shows '^ +OFFSET .*node-1 .*node-2$'
	press '>' 100x24 "$quorum/node-1" "$quorum/node-2" "$quorum/node-3"
	shows '^ +OFFSET .*node-1 .*node-3$'
	press 'w' 100x24 "$quorum/node-1" "$quorum/node-2"
	shows_no '…$'
}

@test "selected differences are written in the format of diff" {
	press ':571<Enter>vjYfile<Enter>' 120x24 "$quorum/node-1" "$quorum/node-2@572"
	[ "$(cut -c 1-11 file | tr -s ' ')" = "$(printf ' 571\n- 572\n- 573')" ]
	press 'vYfile2<Enter>' 120x24 "$apart/1" "$apart/2"
	press '2jvYfile3<Enter>' 120x24 "$apart/1" "$apart/2"
	[ "$(cut -c 1 file3 | tr -d '\n')" = '-+' ]
}

@test "damage of another log does not count as missing records" {
	mkdir broken
	cp testdata/real/kraft-4.3-full/node-2/*/*.log broken/
	first=$(echo broken/*.log | awk '{ print $1 }')
	size=$(stat -c %s "$first")
	printf 'XXXXXXXX' | dd of="$first" bs=1 seek=$((size / 2)) conv=notrunc status=none
	bad=$("$KMETA_BIN/kmeta-verify" -o json broken | jq -r 'select(.code == "crc-mismatch") | .offset' | head -1)
	[ -n "$bad" ]
	press ":$bad<Enter>" 120x24 "$quorum/node-1" broken
	shows "^ +$bad  .* [?] unreadable: the log is corrupt at this offset"
	press 'n' 120x24 "$quorum/node-1" broken
	shows "^ offset $bad "
}

@test "secrets of other logs are hidden too" {
	"$KMETA_BIN/kmeta-dump" -o json "$quorum/node-1" --type=USER_SCRAM_CREDENTIAL -n 1 >one
	offset=$(jq -r .offset one)
	press ":$offset<Enter>" 250x40 "$quorum/node-1" "$quorum/node-2"
	shows "^ +$offset .*SCRAM.*hidden.* = .*hidden"
}

@test "things that are not another log are refused" {
	browse "$node" no-such-log
	[ "$status" -eq 2 ]
	said 'no-such-log: cannot open'
	browse "$node" - </dev/null
	[ "$status" -eq 2 ]
	said 'standard input can be read only once'
	press '=' 80x24 "$node"
	shows 'no other log to compare: run kmeta browse LOG OTHER'
}

@test "topics of other clusters, and checkpoints, cause no errors" {
	press '3j' 100x24 "$quorum/node-1" testdata/real/kraft-3.0/node-1
	shows ': diverges at offset|no batches in common'
	checkpoint=$(echo testdata/real/kraft-4.3-full/node-1/*/*580*.checkpoint)
	press '=3j' 100x24 "$quorum/node-1" "$checkpoint"
	shows '^── logs side by side'
}
