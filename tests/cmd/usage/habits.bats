#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# habits.bats: what people type because other tools have it.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../support

PATH=$KMETA_BIN:$PATH

@test "--json and --format=json are -o json" {
	for command in "dump -n 3 $log" "image $log topics/orders" "diff $log@100 $log@200" "history $log orders/0" \
		"report $log@100" "stat $log" "verify $log"; do
		# shellcheck disable=SC2086 # words
		diff <(kmeta $command --json) <(kmeta $command -o json)
		# shellcheck disable=SC2086
		diff <(kmeta $command --format=json) <(kmeta $command -o json)
	done
	for command in "$KMETA_BIN"/kmeta-*; do
		"$command" --print-table-of-options | jq -e '.options | all(.name != "output") or
			(any(.name == "json") and any(.name == "output" and any(.words[]; .[0] == "json")))'
	done
}

@test "an alias works only in full, and only where its option does" {
	[ "$(kmeta topics --csv "$log")" = "$(kmeta topics -o csv "$log")" ]
	[ "$(kmeta dump --batches --exclude-type NO_OP "$log")" = "$(kmeta dump --batch --not-type=NO_OP "$log")" ]
	[ "$(kmeta verify --kafka-version=4.3 "$log")" = "$(kmeta verify --release=4.3 "$log")" ]
	for words in 'dump --forma=json' 'stat --batches' 'dump --kafka-version=4.3'; do
		# shellcheck disable=SC2086 # words
		run -2 --separate-stderr kmeta $words "$log"
		said "unknown option"
	done
	run -2 --separate-stderr kmeta dump --csv "$log"
	said "For CSV, run"
}

@test "only a terminal shows the last time of a fold" {
	script -qec "kmeta dump --no-pager --color=never --utc --fold --offset=307..309 $log" /dev/null | grep 'offset 309 at 14:15:27'
	script -qec "kmeta dump --no-pager --color=never --utc --fold --reverse --offset=307..309 $log" /dev/null | grep 'offset 307 at 14:15:26'
	kmeta dump --fold --offset=307..309 "$log" | grep 'offset 309$'
}

@test "--names adds the topic, the time and the names of codes, and nothing else" {
	kmeta dump -o json --names "$log" >named
	diff <(sed -E 's/,"time":"[^"]*"//; s/(,"topic":"[^"]*")?(,"acl":\{[^}]*\})?(,"names":\{[^}]*\})?\}$/}/' named) <(kmeta dump -o json "$log")
	diff <(jq 'select(.topic == "orders").offset' named) <(offsets --topic=orders "$log")
	# With --batch every record is decoded.
	diff <(jq -c '[.offset, .topic]' named) <(kmeta dump -o json --names --batch "$log" | jq -c '[.offset, .topic]')
	diff <(sed -n 1001,1100p named) <(kmeta dump -o json --names --offset=1000..1099 "$log")
	diff <(sed -n 1001,1100p named) <(cat "$log"/*.log | kmeta dump -o json --names --offset=1000..1099 -)
	diff <(grep '"topic":"payments"' named) <(kmeta dump -o json --names --grep=payments "$log")
	kmeta dump -o json --names --type=PARTITION_CHANGE - <"$log/00000000000000000730.log" |
		jq -se 'all(has("topic")) and any(.topic == null)'
	run -2 kmeta dump --names "$log"
}

@test "end-1h counts from the end of the log, and the note about a later point proposes it" {
	[ "$(kmeta image -o json "$log@end-30s" | cksum)" = "$(kmeta image -o json "$log@2026-11-24T14:15:36.093Z" | cksum)" ]
	diff <(offsets --time=end-10s.. "$log") <(offsets --time=2026-11-24T14:15:56.093Z.. "$log")
	mkdir old
	python3 "$scripts/hostile_log.py" old/00000000000000000000.log orders
	run -0 --separate-stderr kmeta diff old old@-1d
	said "using the end. Use @end-1d to count back from the last record"
	run -1 kmeta diff old@end-1d old
	diff <(kmeta image -o json -- -@end-2s <"$segment") <(kmeta image -o json "$segment@end-2s")
}

@test "the usual words name the command, and run nothing" {
	for pair in snapshot:recover restore:recover repair:salvage backup:fetch check:verify fsck:verify; do
		run -2 --separate-stderr kmeta "${pair%:*}" "$log"
		[ -z "$output" ]
		said "kmeta ${pair#*:} "
	done
	run -0 kmeta help
	[[ $output == *$'\nRepair and recover:\n  salvage '* && $(wc -L <<<"$output") -le 80 ]]
}

@test "each chart of a report has a key" {
	kmeta report -o html "$log" >page
	[ "$(grep -c '<p class="key">' page)" -eq "$(grep -c 'role="img"' page)" ]
	grep -q '<rect class="f2" [^>]*></svg>without leader' page
}

@test "at 80 columns, the browser shows all of the current record, its change, and an event" {
	is_built browse || skip "built without kmeta-browse"
	run -0 kmeta browse --print --size=80x24 --command=':400<Enter>s' "$log"
	[[ $output == *"lastKnownElr=[12]"*"lastKnownElr (none) -> [12]"* ]]
	run -0 kmeta browse --print --size=80x24 --command=E "$log"
	[[ $output == *" 14:15:21 "*"3 controller elections"*"paused for up to 2s"* ]]
}
