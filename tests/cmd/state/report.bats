#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# report.bats: the events of kmeta-report, compared with the records and with what was done to the clusters.

# shellcheck disable=SC2154,SC2034 # variables come from and go to support.bash and bats
load ../support

report_of() {
	run --separate-stderr "$KMETA_BIN/kmeta-report" "$@"
}

# events JQ-EXPRESSION: applies it to all events of the log
events() {
	"$KMETA_BIN/kmeta-report" -o json "$log" | jq -s -c "map(select(.event)) | $1"
}

@test "--help explains every option" {
	report_of --help
	[ "$status" -eq 0 ]
	silent
	for option in time offset only ignore topic broker verbose out output dialect quiet utc; do
		grep -qE -- "--$option( |=)" <<<"$output" || { echo "$option" && false; }
	done
}

@test "mistakes on the command line" {
	for arguments in "" "--time=5 $log" "--offset=a..b $log" "--offset=.. $log" "--offset=9..5 $log" \
		"--offset= $log" "--only=fenced $log" "--ignore=x $log" "--broker=-1 $log" "--output=xml $log" \
		"--time=-1h.. --offset=1.. $log"; do
		# shellcheck disable=SC2086 # words
		report_of $arguments
		[ "$status" -eq 2 ] || { echo "$arguments" && false; }
		[ -z "$output" ]
		said "(kmeta-report --help)"
	done
	report_of --only=broker-fence "$log"
	said "did you mean broker-fenced"
	report_of --only= "$log"
	said "--only requires an event"
	report_of --time=14:15-14:16 "$log"
	said "'14:15-14:16' is not a range: use 14:15..14:16"
	[ "$("$KMETA_BIN/kmeta-report" --offset=990 "$log" | grep -v -e --offset)" = "$("$KMETA_BIN/kmeta-report" --offset=990..990 "$log" | grep -v -e --offset)" ]
	report_of --out="$BATS_TEST_TMPDIR/none" nowhere
	[ "$status" -eq 2 ]
	[ ! -e "$BATS_TEST_TMPDIR/none" ]
}

@test "every record of every real log belongs to one event" {
	long_test
	count=0
	while read -r directory; do
		told=$("$KMETA_BIN/kmeta-report" -q -o json "$directory" |
			jq -s '[.[] | select(.event) | .records] | add')
		total=$("$KMETA_BIN/kmeta-report" -q -o json "$directory" | jq '.summary.records // empty')
		first=$("$KMETA_BIN/kmeta-report" -q -o json "$directory" | jq '.summary.firstOffset // empty')
		records=$("$KMETA_BIN/kmeta-dump" -q -o json --offset="$first.." "$directory" | wc -l)
		[ "$told" -eq "$records" ] && [ "$total" -eq "$records" ] ||
			{ echo "$directory: $told of $records" && false; }
		count=$((count + 1))
	done < <(find "$TESTDATA/real" -type d -name '*metadata-0')
	[ "$count" -ge 8 ]
}

@test "there are no gaps between events" {
	[ "$(events 'sort_by(.offset) | [range(1; length) as $i | .[$i].offset - .[$i-1].lastOffset] | unique')" = '[1]' ]
}

@test "changes of the cluster: controllers, brokers, voters, features" {
	[ "$(events 'map(select(.event == "controller-elected") | .broker)')" = '[2,1,3]' ]
	[ "$(events 'map(select(.event == "broker-shutting-down") | .broker)')" = '[12,11,12,11]' ]
	[ "$(events 'map(select(.event == "broker-unregistered") | .broker)')" = '[12]' ]
	[ "$(events 'map(select(.event == "broker-restarted") | .broker)')" = '[11]' ]
	[ "$(events 'map(select(.event == "voters-changed")) | length')" = 1 ]
	[ "$(events 'map(select(.event == "feature") | .about)')" = \
		'["features/metadata.version","features/eligible.leader.replicas.version","features/metadata.version"]' ]
	[ "$(events 'map(select(.event == "topic-deleted") | .about)')" = \
		'["topics/tiny","topics/bulk-3","topics/bulk-4"]' ]
	[ "$(events 'map(select(.event == "broker-fenced" or .event == "other")) | length')" = 0 ]
}

@test "a shutdown includes the changes of partitions after it" {
	[ "$(events '.[] | select(.offset == 378) | [.event, .records, .effects.moved, .effects.lost, .effects.shrunk, .effects.to]')" = \
		'["broker-shutting-down",110,51,1,109,{"11":51}]' ]
	[ "$("$KMETA_BIN/kmeta-dump" -o json --type=PARTITION_CHANGE --offset=379..487 "$log" | wc -l)" = 109 ]
}

@test "the return of a broker says how long it was away" {
	[ "$(events '.[] | select(.event == "broker-unfenced" and .endsOffset) | [.broker, .endsOffset, .after]' |
		head -n 1)" = '[12,378,10252]' ]
}

@test "an unclean election is an error" {
	[ "$(events 'map(select(.effects.unclean > 0) | [.event, .severity, .offset])')" = \
		'[["unclean-election","error",610]]' ]
}

@test "the unclean elections are those of kmeta-history, in every log" {
	long_test
	found=0
	while read -r directory; do
		told=$("$KMETA_BIN/kmeta-report" -q -o json "$directory" | jq -s '[.[] | .effects.unclean // 0] | add')
		listed=$("$KMETA_BIN/kmeta-history" -q -o json --unclean "$directory" | wc -l)
		[ "$told" -eq "$listed" ] || { echo "$directory: $told, not $listed" && false; }
		found=$((found + told))
	done < <(find "$TESTDATA/real" "$TESTDATA/cases/unclean-elections" -type d -name '*metadata-0')
	[ "$found" -gt 1 ]
}

@test "early releases have other records for fencing, and none for a shutdown" {
	[ "$("$KMETA_BIN/kmeta-report" -o json "$TESTDATA/real/kraft-3.0/node-1" |
		jq -c 'select(.event and (.event | test("broker-(shut|stop|fenced)|leaders"))) | [.event, .broker, .offset, .lastOffset]')" = \
		'["broker-shutting-down",12,100,152]
["broker-stopped",12,153,154]
["broker-shutting-down",11,255,338]
["broker-stopped",11,339,341]
["broker-shutting-down",12,342,425]
["broker-stopped",12,426,510]' ]
	# Broker 12 was killed, 11 was stopped.
	[ "$("$KMETA_BIN/kmeta-report" -o json "$TESTDATA"/incidents/early/*.log |
		jq -c 'select(.event and (.event | test("broker-(shut|stop|fenced)|leaders"))) | [.event, .broker, .offset, .lastOffset]')" = \
		'["broker-fenced",12,15,22]
["broker-shutting-down",11,32,38]
["broker-stopped",11,39,40]' ]
	[ "$("$KMETA_BIN/kmeta-report" -o json "$TESTDATA/real/kraft-2.8-early-access/node-1" |
		jq -s 'map(select(.event == "controller-elected")) | length')" -ge 1 ]
}

@test "text: verdict, numbers, events, downtime, problems, commands" {
	log=$(nearby "$log")
	report_of -v --utc "$log"
	[ "$status" -eq 0 ]
	silent
	[[ "${lines[0]}" == "1 election was unclean, partitions lost their leader 149 times, 1 broker restarted, brokers shut down 3 times;"* ]]
	for part in "without a leader 0 -> 143, under-replicated 0 -> 143" \
		"! 2026-11-24T14:15:33.348Z  @378       broker-shutting-down  broker 12: 51 leaders moved (11: 51)" \
		"back after 10 s" "Configs changed before the first error" "compression.type=zstd" \
		"Without leader" "__transaction_state/0  21 s in total, and affected again at the end for 11 s" "after-change-0/0  11 s, until the end" "Problems at the end" \
		"kmeta dump --offset=378..477 $log"; do
		grep -qF -- "$part" <<<"$output" || { echo "$part" && false; }
	done
}

@test "the verdict covers all events, also those that are not printed" {
	report_of -v "$log"
	verdict=${lines[0]}
	for filter in --only=topic-deleted --topic=payments --broker=11 --ignore=broker-shutting-down; do
		report_of -v "$filter" "$log"
		[ "${lines[0]#Cluster-wide: }" = "$verdict" ]
	done
	report_of -v --offset=1132..1140 "$log"
	[[ "${lines[0]}" == "No broker was fenced, "*"; at the end 142 partitions have no leader; brokers 11 and 12 are down, "* ]]
}

@test "sentences have no repetitions and no ambiguous words" {
	incident=$TESTDATA/incidents/kraft-4.3
	report_of -v "$incident"
	# A partition without a leader also has too few replicas in sync, which is not repeated.
	[[ $output == *$'Below min.insync.replicas\n  same partitions and durations as above\n'* ]]
	[[ $output == *"  5 partitions, 0 still affected at the end; at least 56 s total across all partitions"* ]]
	grep -qE 'broker 11: 2 leaders moved .*, 5 partitions lost their leader, 17 ISRs shrunk; back after at least 14 s$' <<<"$output"
	report_of -v "$TESTDATA/real/kraft-3.0/node-1"
	grep -qE 'broker 12: 30 leaders moved \(11: 30\), 1 partition lost its leader, 52 ISRs shrunk; back after 15 s$' <<<"$output"
	grep -qE 'broker 12: 84 partitions changed \(same leader and ISR\)$' <<<"$output"
	report_of -v "$TESTDATA/real/kraft-2.8-early-access/node-1"
	grep -qE '^  bulk-0/0  [0-9]+ ms, until the end$' <<<"$output"
	run ! grep -qE '[^0-9]0\.0 s' <<<"$output"
}

@test "a line for several events has all of their effects" {
	report_of -o html "$log"
	grep -qE '>config  configs/topic/payments \(2 events\)  min.insync.replicas=1, min.insync.replicas=\(removed\)<' <<<"$output"
	report_of -v "$TESTDATA/cases/voters-over-time/in"
	[ "$(grep -oE 'voters-changed .*' <<<"$output" | tr -s ' ' | tr '\n' ';')" = \
		'voters-changed voters=[1,2,3];voters-changed voter 3 left; voters=[1,2];voters-changed voter 3 joined; voters=[1,2,3];' ]
	# The event has an end.
	python3 "$scripts/hostile_log.py" 00000000000000000000.log a=1 a=2 a=3 a=4 a=5 "a=$(printf '%0150d' 6)" a=7 a=8
	KMETA_HARMLESS_SETTINGS=a report_of -o html 00000000000000000000.log
	grep -qE '\(8 events\)  a=1, a=2, a=3, a=4, a=5, \.\.\.<' <<<"$output"
}

@test "the first line names what is still wrong at the end" {
	report_of -v --offset=..577 "$log"
	[[ "${lines[0]}" == *"; at the end "*"broker 12 is down, "*"$("$KMETA_BIN/kmeta" partitions --under-replicated -o json "$log@578" | jq '.rows | length') partitions are under-replicated"* ]]
	report_of -v --offset=..300 "$log"
	[[ "${lines[0]}" == *"; at the end every partition has a leader." ]]
}

@test "a fenced leader is not reported as a recovery" {
	report_of -v "$TESTDATA/cases/who-can-be-elected/node-1"
	[[ "${lines[0]}" == "No broker was fenced, "*"; at the end 1 partition has an offline leader; "*" down"* ]]
	[[ $output == *"partitions without a leader 0, with an offline leader 0 -> 1, under-replicated"* ]]
	end=$(report_of -o json --offset=0.. "$TESTDATA/cases/who-can-be-elected/node-1" && jq -c 'select(.summary) | .summary | [.before.offline, .after.offline]' <<<"$output")
	[ "$end" = '[0,1]' ]
	# Without events, the verdict still mentions problems.
	report_of -v -q --offset=1174.. "$log"
	[[ "${lines[0]}" == "There is no event to report; at the end 143 partitions have no leader; brokers 11 and 12 are down, "* ]]
	report_of -v "$TESTDATA/cases/replicas-on-brokers-that-are-gone/in"
	[[ "${lines[0]}" == *"; at the end 1 partition has no leader, and 4 partitions have an offline leader"* ]]
}

@test "range, numbers and downtimes cover all records read, also events that are not printed" {
	report_of -v "$log"
	range=$(grep '^offsets 0 to ' <<<"$output")
	down=$(grep -E '^  [0-9]+ partitions, .* total across all partitions$' <<<"$output")
	for filter in --ignore=no-op,directories-assigned --only=topic-deleted --broker=11 --topic=no-such-topic; do
		report_of -q -v "$filter" "$log"
		[ "$(grep '^offsets 0 to ' <<<"$output")" = "$range" ]
		[ "$(grep -E '^  [0-9]+ partitions, .* total across all partitions$' <<<"$output")" = "$down" ]
		grep -qE '^1174 records in 153 events; the filters match [0-9]+ records? in [0-9]+ events?$' <<<"$output"
	done
	[[ $output == *$'Events\n  no events to show\n'* ]]
	all=$("$KMETA_BIN/kmeta-report" -o json "$log" | jq -c 'select(.summary) | .summary | [.firstOffset, .lastOffset, .firstTimestamp, .lastTimestamp]')
	report_of -o json --only=topic-deleted "$log"
	[ "$(jq -c 'select(.summary) | .summary | [.firstOffset, .lastOffset, .firstTimestamp, .lastTimestamp]' <<<"$output")" = "$all" ]
	[ "$(jq -s -c '[.[-1].summary.events, .[-1].summary.records] == [length - 1, (.[:-1] | map(.records) | add)]' <<<"$output")" = true ]
	# The charts of a page cover all records too.
	ticks() {
		"$KMETA_BIN/kmeta-report" -o html "$@" "$log" | grep -oE '<text( class="(middle|end)")? x="[0-9]+" y="[0-9]+">[0-9:]{8}</text>'
	}
	[ "$(ticks --only=topic-deleted)" = "$(ticks)" ]
}

# late OFFSET: writes a segment that begins at this offset of an incident; the state there is unknown
late() {
	local whole=$TESTDATA/incidents/kraft-4.3/__cluster_metadata-0/00000000000000000000.log

	tail -c +$(($("$KMETA_BIN/kmeta-dump" --batch -o json --offset="$1" "$whole" | jq -s '.[0].batch.position') + 1)) \
		"$whole" >"late-$1.log"
}

# acts: prints cause, subject and number of partitions of the events on standard input
acts() {
	jq -c 'select(.event and (.event | test("^(broker|leaders|isr|reassignment|unclean|recovered)")))
		| [.event, .offset, .records, .broker, .effects, .leaderless]'
}

@test "a log that begins late has the same events as the whole one, if its records have enough data" {
	late 140
	"$KMETA_BIN/kmeta-report" -q -o json --offset=140.. "$TESTDATA/incidents/kraft-4.3/__cluster_metadata-0" | acts >whole
	"$KMETA_BIN/kmeta-report" -q -o json late-140.log | acts >told
	grep -q '^\["broker-fenced",149,' told
	# Only the missing records have the directories of the broker, so only the whole log shows that one
	# was lost.
	diff <(grep -v ',510,' whole) <(grep -v ',510,' told)
}

@test "a log that begins late: an ISR without a known previous value changed, but neither grew nor shrank" {
	late 251
	report_of --verbose late-251.log
	[[ $output == *"; the state before offset 251 is unknown"* ]]
	[ "$(grep -cE '@(251|253|261) +isr-changed' <<<"$output")" = 3 ]
	run -1 grep -E "none that (is|are) known|  other  " <<<"$output"
}

@test "a broker that is fenced again during its start was neither stopped nor fenced" {
	report_of -v "$TESTDATA/incidents/slow-start"/*.log
	[[ $output == *"broker-changed  broker 13  fenced again during startup"* ]]
	[[ $output == *"broker-unfenced  broker 13"*"broker-unfenced  broker 11"* ]]
	[[ $output == *"unclean-election  topics/"*": 1 leader moved (13: 1), 1 unclean election"* ]]
	run -1 grep -E "broker-(fenced|stopped)" <<<"$output"
}

@test "a broker was stopped if it is fenced again within a minute: random logs, alone and merged" {
	long_test
	for seed in 1 2 3; do
		"$scripts/stopped_brokers.py" log "$seed" >stopped
		[ "$(wc -l <stopped)" -gt 50 ]
		for logs in log 'log log'; do
			# shellcheck disable=SC2086 # words
			"$KMETA_BIN/kmeta-report" -o json $logs | jq 'select(.event == "broker-stopped").offset' | diff stopped -
		done
	done
}

@test "a broker without leaders can be away too, and return in another rack" {
	report_of -v "$TESTDATA/incidents/moved-broker"/*.log
	[[ "${lines[0]}" == "1 broker restarted; at the end there are no known leaderless partitions." ]]
	# A fenced broker was in no ISR.
	[[ $output == *"@843       isr-grown  topics/"*"/3  broker 14: 1 ISR grown"* ]]
	[[ $output == *"@895       broker-stopped  broker 14: 16 ISRs shrunk; back after 47 s"* ]]
	[[ $output == *"@925       broker-silent  broker 14"* ]]
	# The rack was r2, and is r3.
	[[ $output == *"@1000      broker-restarted  broker 14  changed: rack"* ]]
}

@test "a checkpoint has a state and no events, whatever its name" {
	cp "$checkpoint" x.log
	report_of x.log
	[ "$status" -eq 1 ]
	said "no event found in the log"
	[[ "${lines[0]}" == "There is no event to report"* ]]
	[[ $output == *"0 records in 0 events"* ]]
	# The same for a node that was formatted but never started.
	report_of "$TESTDATA/cases/directory-with-checkpoints-only/fresh"
	[ "$status" -eq 1 ]
	[[ "${lines[0]}" == "There is no event to report"* ]]
}

@test "a stream or file may be a checkpoint with its log after it" {
	local range
	told() {
		"$KMETA_BIN/kmeta-report" -o json "$@" | sed 's/"address":"[a-z-]*"//'
	}
	cd "$BATS_TEST_TMPDIR"
	make_stream
	diff <(told late) <(told - <stream)
	for range in --offset=800..900 --time=..2026-11-24T14:15:50Z --time=2026-11-24T14:15:50Z..; do
		diff <(told "$range" late) <(told "$range" stream)
	done
	# A range that begins before the log also begins with the checkpoint.
	diff <(told late) <(told --offset=0.. late)
	diff <(told late) <(told --time=2026-11-01.. late)
	report_of - <late/*.checkpoint
	[ "$status" -eq 1 ]
	said "no event found in the log"
}

@test "markdown says that there are more lines, and leaves out notes" {
	report_of -o markdown "$log"
	grep -qE '^- \.\.\. and [0-9]+ more; use -o text to list all$' <<<"$output"
	report_of -o markdown --offset=..20 "$log"
	grep -qxF -- '- none at warning level or above' <<<"$output"
}

@test "the suggested commands use the same range" {
	log=$(nearby "$log")
	# The first bad event is a few records before the end.
	report_of --offset=950.. "$log@1020"
	[ "$status" -eq 0 ]
	first=$(sed -nE 's/^  kmeta dump --offset=([0-9]+)\.\..*/\1/p' <<<"$output")
	[ "$first" -gt 920 ]
	grep -qF "  kmeta dump --offset=$first..1019 $log" <<<"$output"
	[ "$("$KMETA_BIN/kmeta-dump" -o json --offset="$first..1019" "$log" | wc -l)" = "$((1020 - first))" ]
}

@test "a range begins with the state at its beginning" {
	report_of -o json --offset=378..487 "$log"
	[ "$status" -eq 0 ]
	[ "$(jq -c 'select(.summary) | .summary | [.records, .firstOffset, .lastOffset, .before.topics, .after.topics, .after.leaderless]' <<<"$output")" = \
		'[110,378,487,32,32,1]' ]
	report_of -o json --time=2026-11-24T14:15:33.348Z..2026-11-24T14:15:33.348Z "$log"
	[ "$(jq -c 'select(.summary) | .summary.firstOffset' <<<"$output")" = 378 ]
	report_of -o json "$log@378"
	[ "$(jq -c 'select(.summary) | .summary.lastOffset' <<<"$output")" = 377 ]
}

@test "a range of times from the evening to the morning" {
	summary() {
		"$KMETA_BIN/kmeta-report" -q --utc -o json --time="$1" "$log" | jq -c 'select(.summary) | .summary | [.firstOffset, .lastOffset]'
	}
	[ "$(summary 14:15:33..01:00)" = "$(summary 2026-11-24T14:15:33Z..)" ]
	[ "$(summary 23:00..14:15:33)" = "$(summary ..2026-11-24T14:15:33Z)" ]
	report_of --time=2026-11-24T14:15Z..2026-11-24T14:14Z "$log"
	[ "$status" -eq 2 ]
	said "starts after it ends"
}

@test "filters, also without matches" {
	[ "$("$KMETA_BIN/kmeta-report" -o json --only=acl-added,acl-removed "$log" | jq -r '.event // empty' | sort | uniq -c | tr -s ' ')" = \
		$' 6 acl-added\n 1 acl-removed' ]
	report_of -o json --topic=tiny "$log"
	[ "$(jq -r 'select(.event) | .event' <<<"$output" | sort -u | tr '\n' ' ')" = 'directories-assigned topic-deleted topic-made ' ]
	report_of -o json --broker=12 --only=broker-unfenced "$log"
	[ "$(jq -r 'select(.event) | .broker' <<<"$output" | sort -u)" = 12 ]
	report_of -q --topic=nobody "$log"
	[ "$status" -eq 1 ]
}

@test "a pipe gets the summary, and --verbose each event" {
	same_text "$("$KMETA_BIN/kmeta-report" --summary "$log")" "$("$KMETA_BIN/kmeta-report" "$log")"
	[ "$("$KMETA_BIN/kmeta-report" --verbose --only=acl-added "$log" | grep -c ' acl-added ')" = 6 ]
}

@test "a rolling restart is one line of the summary, and each broker has its own events" {
	incident=$TESTDATA/incidents/kraft-4.3-long
	report_of --summary --offset=562..874 "$incident"
	[ "$status" -eq 0 ]
	[[ $output == *"@562  rolling restart of brokers 11, 12, 13 and 14; down for up to 14s"* ]]
	# The report knows that a broker is back even if that event is after the range.
	for filter in --only=broker-shutting-down --broker=13 --ignore=broker-unfenced; do
		report_of -v "$filter" "$incident"
		[[ $output == *"back after 1"[0-9]" s"* && $output != *"still down at"* ]] || { echo "$filter" && false; }
	done
	[ "$("$KMETA_BIN/kmeta-report" -q -v --offset=562..874 "$incident" | grep -c ' broker-shutting-down ')" = 4 ]
}

@test "the report makes no claims about the time after its range" {
	incident=$TESTDATA/incidents/kraft-4.3-long
	report_of -v --offset=293..320 "$incident"
	[[ $output == *"broker-shutting-down  broker 13:"*"14 ISRs shrunk; still down at the end"* ]]
	report_of -v --offset=293..370 "$incident"
	[[ $output == *"broker-shutting-down  broker 13:"*"14 ISRs shrunk; back after 25 s"* ]]
}

@test "secrets are hidden" {
	"$KMETA_BIN/kmeta-dump" --show-secrets -o json "$log" | jq -r '.data | .salt, .storedKey, .serverKey, .tokenId | values' >secrets
	[ "$(sort -u secrets | wc -l)" -eq 13 ]
	run -0 "$KMETA_BIN/kmeta-report" -o json "$log"
	[[ $output == *'"scram/carol"'*'"tokens/[hidden]"'* ]]
	run -1 grep -Ff secrets <<<"$output"
}

@test "markdown has 60 lines at most" {
	report_of -o markdown "$log"
	[ "$status" -eq 0 ]
	[ "${#lines[@]}" -le 60 ]
	[ "$(wc -l <<<"$output")" -le 60 ]
	[ "${lines[0]}" = '## What happened' ]
}

@test "markdown fills its lines with the worst of the summary, in the order of time" {
	"$KMETA_BIN/kmeta-report" --utc -o markdown "$log" >ticket
	[ "$(wc -l <ticket)" = 60 ]
	grep -oE '^- (\*\*)?2[^ ]* @[0-9]+' ticket | grep -oE '[0-9]+$' >told
	sort -nu told | cmp - told
	[ "$(grep -c '^- \*\*2' ticket)" = "$("$KMETA_BIN/kmeta-report" "$log" | grep -c '^! ')" ]
	[ "$(grep -c deleted ticket)" = "$("$KMETA_BIN/kmeta-report" "$log" | grep -c deleted)" ]
	grep -qF "3 controller elections" ticket
	grep -qx '### Without leader' ticket
	# Each cluster has its own lines.
	"$KMETA_BIN/kmeta-report" -q -o markdown "$log" "$TESTDATA/incidents/kraft-4.3-long" >tickets
	[ "$(sed -n '2,$ { /^## /,$p }' tickets | wc -l)" = 60 ]
}

@test "--out writes a new file, and replaces none" {
	mkdir "$BATS_TEST_TMPDIR/new"
	report_of -o json --out="$BATS_TEST_TMPDIR/new/story" "$log"
	[ "$status" -eq 0 ]
	[ -z "$output" ]
	"$KMETA_BIN/kmeta-report" -o json "$log" | cmp - "$BATS_TEST_TMPDIR/new/story"
	report_of --out="$BATS_TEST_TMPDIR/new/story" "$log"
	[ "$status" -eq 2 ]
	[ "$(ls "$BATS_TEST_TMPDIR/new")" = story ]
}

@test "the name of --out sets the format, unless --output is given" {
	local name format
	cd "$BATS_TEST_TMPDIR"
	while read -r name format; do
		report_of --out="$name" "$log"
		[ "$status" -eq 0 ]
		"$KMETA_BIN/kmeta-report" -o "$format" "$log" | cmp - "$name"
	done <<-'END'
		night.html html
		NIGHT.HTM html
		ticket.md markdown
		events.json json
		night.txt text
		html text
	END
	report_of -o text --out=text.html "$log"
	cmp text.html night.txt
	# - is standard output, as everywhere.
	report_of --out=- "$log"
	[ "$output" = "$(cat night.txt)" ]
	[ ! -e ./- ]
	report_of --out= "$log"
	[ "$status" -eq 2 ]
	said "--out requires a file name"
}

@test "a damaged log is reported up to the damage" {
	cp -r "$log" "$BATS_TEST_TMPDIR/damaged"
	rm -f "$BATS_TEST_TMPDIR"/damaged/*.checkpoint
	segment=$(find "$BATS_TEST_TMPDIR/damaged" -name '*.log' | sort | sed -n 2p)
	printf 'XXXX' | dd of="$segment" bs=1 seek=200 conv=notrunc status=none
	report_of -o json "$BATS_TEST_TMPDIR/damaged"
	[ "$status" -eq 2 ]
	grep -qF "$segment" <<<"$stderr"
	[ "$(jq -c 'select(.summary) | .summary.complete' <<<"$output")" = false ]
	[ "$(jq -c 'select(.summary) | .summary.records' <<<"$output")" -gt 100 ]
}

@test "the report itself mentions the damage" {
	damaged=$TESTDATA/faults/bitflip-crc
	for format in text markdown html json; do
		report_of -o $format "$damaged"
		[ "$status" -eq 2 ]
		grep -qF 'The log is damaged (crc-mismatch at byte 3690, offset 38), and the report may be incomplete.' <<<"$output"
		run -1 grep -qF 'No broker was fenced' <<<"$output"
	done
	report_of -o json "$damaged"
	[ "$(tail -n 1 <<<"$output" | jq -c .summary.damage)" = '{"code":"crc-mismatch","position":3690,"offset":38}' ]
	for kind in type version; do
		report_of "$TESTDATA/faults/unknown-record-$kind"
		[ "$status" -eq 2 ]
		[[ $output == "A record was not understood ("*" offset 1), and the report may be incomplete. "* ]]
		report_of -o json "$TESTDATA/faults/unknown-record-$kind"
		[ "$status" -eq 2 ]
		[ "$(tail -n 1 <<<"$output" | jq -c '[.summary.complete, .summary.damage.offset]')" = '[false,1]' ]
	done
	report_of --topic=no-such-topic "$log"
	[[ $output == "Cluster-wide: 1 election was unclean, "* ]]
}

@test "the summary of an empty log has no range" {
	mkdir empty
	: >empty/00000000000000000000.log
	report_of -o json empty
	[ "$status" -eq 1 ]
	[ "$(jq -c '.summary | [.events, .records, .complete, has("firstOffset", "lastOffset", "firstTimestamp", "lastTimestamp")]' <<<"$output")" = \
		'[0,0,true,false,false,false,false]' ]
}

@test "standard input, and a single segment" {
	report_of -o json - <"$log/00000000000000000000.log"
	[ "$status" -eq 0 ]
	[ "$(tail -n 1 <<<"$output" | jq -c '.summary | [.records, .firstOffset, .lastOffset]')" = '[310,0,309]' ]
	report_of --offset=5.. - <"$log/00000000000000000000.log"
	[ "$status" -eq 0 ]
	report_of -v "$log/00000000000000001148.log"
	[ "$status" -eq 0 ]
	[[ $output == *'the state before offset 1148 is unknown'* ]]
	[[ $output == *'broker-shutting-down  broker 11: 6 partitions lost their leader'* ]]
}

@test "html: one page without external parts, whose policy allows only its own script and style" {
	report_of -o html "$log"
	[ "$status" -eq 0 ]
	silent
	printf '%s' "$output" >page
	[ "$(wc -c <page)" -lt 2000000 ]
	run ! grep -qE 'https?://|src=|href=|@import|url\(| style="| on[a-z]+="' page
	for part in script style; do
		hash=$(tr -d '\n' <page | sed -E "s/.*<$part>(.*)<\/$part>.*/\1/" | tr -d '\n' |
			python3 -c 'import base64, hashlib, sys; print(base64.b64encode(hashlib.sha256(sys.stdin.buffer.read()).digest()).decode())')
		grep -qF "$part-src 'sha256-$hash'" page || { echo "$part: $hash" && false; }
	done
	[ "$(grep -c '<tr data-s=' page)" -gt 40 ]
	grep -qF '<td class="error">error</td><td class="what">unclean election  topics/__transaction_state/0' page
	# The chart of kinds has a row for each kind, which is empty for kinds that were not chosen.
	report_of -o html --only=topic-deleted,topic-made "$log"
	kinds=$(grep -oE '<h2>Events over time by kind</h2>|<svg[^>]*by kind".*' <<<"$output" | sed 's/<text/\n<text/g')
	[ "$(grep -cE '>(controllers|brokers|leaders|ISRs|replicas|topics|configs|other)</text>' <<<"$kinds")" = 8 ]
	[ "$(grep -E '</text><rect' <<<"$kinds" | grep -oE '>[a-zA-Z]+</text>')" = '>topics</text>' ]
}

@test "hostile names are escaped in every format" {
	python3 "$scripts/hostile_log.py" 00000000000000000000.log '\x1b[2J' '\x9b31m' '\u202eevil' \
		'<script>alert(1)</script>' '"><img src=x onerror=alert(1)>' 'a|b`c*d' 'x\ny' '&lt;'
	for format in text markdown html json; do
		"$KMETA_BIN/kmeta-report" -o "$format" --verbose 00000000000000000000.log >"$format"
		run ! env LC_ALL=C grep -q "$(printf '\302\233\|\342\200\256\|\033')" "$format"
		grep -q evil "$format"
	done
	[ "$(grep -c '<script' html)" = 1 ]
	run ! grep -q '<img' html
	grep -qF 'topics/&#60;script&#62;alert(1)&#60;/script&#62;' html
	run ! grep -qE '(^|[^\])<(script|img)' markdown
	grep -qF 'a\|b\`c\*d' markdown
}

@test "the reports of real incidents have the right events, seconds and numbers" {
	long_test
	judge=$project/tests/servers/incident_judge.py
	for incident in "$TESTDATA"/incidents/kraft-*; do
		run python3 "$judge" "$incident"
		echo "$output"
		[ "$status" -eq 0 ]
		[ "${lines[-1]}" = told ]
	done
	# The script reports events that are missing, wrong, or too many.
	cp -r "$incident" "$BATS_TEST_TMPDIR/lie"
	for lie in '.acts += [.acts[] | select(.event == "topic-deleted") | .from += 60 | .to += 60]' \
		'(.acts[] | select(.event == "broker-fenced") | .numbers.shrunk) += 1' \
		'del(.acts[] | select(.event == "controller-elected"))' \
		'.totals[0].least += 1' \
		'(.totals[] | select(.event == "recovered")) |= (.least = 0 | .most = 1)' \
		'.follow = []'; do
		jq "$lie" "$incident/truth.json" >"$BATS_TEST_TMPDIR/lie/truth.json"
		run -1 python3 "$judge" "$BATS_TEST_TMPDIR/lie"
		[[ $output == *"NOT TOLD" ]]
	done
}

@test "features have their previous levels, and the migration from ZooKeeper its steps" {
	[ "$(events 'map(select(.event == "feature") | .detail)')" = \
		'["featureLevel=28 (4.2-IV0), before 27 (4.1-IV1)","featureLevel=1, as before","featureLevel=29 (4.2-IV1), before 28 (4.2-IV0)"]' ]
	[ "$("$KMETA_BIN/kmeta-report" -q -o json "$TESTDATA/real/zk-migration-3.6/final/node-3000" |
		jq -r 'select(.event == "migration") | .detail' | sed 's/.*=//' | tr '\n' ' ')" = 'pre-migration migration post-migration ' ]
	# A state without a migration is not a step of it.
	[ "$("$KMETA_BIN/kmeta-report" -q -o json "$TESTDATA/real/upgrade-chain/final/node-1" | grep -c '"migration"')" = 0 ]
}

@test "a removed quota is not printed as 0" {
	log=$TESTDATA/real/kraft-4.4/node-1
	[ "$(events 'map(select(.event == "quota") | .detail) | .[-1]')" = '"consumer_byte_rate=(removed)"' ]
}

@test "a removed ACL is printed with its content" {
	[ "$(events '.[] | select(.event == "acl-removed") | .detail')" = \
		'"principal=User:bob permissionType=deny operation=write resourceType=topic resourceName=pay patternType=prefixed host=10.0.0.1"' ]
}

@test "a controller that fails inside a transaction: the next one, and the aborted transaction" {
	cp -r "$TESTDATA/real/zk-migration-abort-3.9/killed/node-3000" "$BATS_TEST_TMPDIR/node"
	cd "$BATS_TEST_TMPDIR/node"
	chmod -R u+w .
	log=$PWD
	[ "$(events '.[-1] | [.event, .detail]')" = '["transaction","name=\"ZK Migration\", still open at the end"]' ]
	# The first records of the cluster's next controller: LEADER_CHANGE and ABORT_TRANSACTION.
	base64 -d >>__cluster_metadata-0/00000000000000000000.log <<-END
		AAAAAAAAASsAAABPAAAAAgKiKYtBACAAAAAAAAABog4JgX0AAAGiDgmBff//////////////////AAAAAToAAAAIAAAAAiYAAAAAC7gCAAALuAACAAALuAAAAAAA
		AAAAAAEsAAAAUgAAAAICPF6DXAAAAAAAAAAAAaIOCYJQAAABog4JglD//////////////////wAAAAFAAAAAATQBGQABABQUQ29udHJvbGxlciBmYWlsb3ZlcgA=
	END
	[ "$(events '.[-2:] | map([.event, .offset, .lastOffset])')" = \
		'[["transaction-aborted",35,298],["controller-elected",299,300]]' ]
	# A range that begins inside the transaction does not report its records as committed.
	[ "$("$KMETA_BIN/kmeta-report" -o json --offset=100.. . | jq -s -c 'map([.event, .records]) | .[:-1]')" = \
		'[["transaction-aborted",199],["controller-elected",2]]' ]
}

@test "records that the log has twice are reported once" {
	cp -r "$log" twice
	cat "$log"/*1148.log >>twice/00000000000000001148.log
	cp "$log"/*0310.log twice/00000000000000000311.log
	report_of -o json twice
	[ "$status" -eq 0 ]
	silent
	diff <(jq -c 'del(.summary.nodes, .summary.cluster)' <<<"$output") \
		<("$KMETA_BIN/kmeta-report" -o json "$log" | jq -c 'del(.summary.nodes, .summary.cluster)')
}

@test "records without a meaning in their place do not end the report" {
	long_test
	for directory in "$TESTDATA"/generated/*/ "$TESTDATA"/faults-dir/*/; do
		report_of -q -o json "$directory"
		[ "$status" -le 2 ] || { echo "$directory: $status" && false; }
		[ -z "$output" ] || jq -e . <<<"$output" >"$BATS_TEST_TMPDIR/read"
	done
}

@test "downtimes from before a range count from its beginning" {
	log=$TESTDATA/real/kraft-3.0/node-1
	report_of -v --offset=155..157 "$log"
	[[ $output == *"placed/0  0 ms, until the end"* ]]
}

@test "several threads make the same report as one" {
	long_test
	cd "$BATS_TEST_TMPDIR"
	"$KMETA_BIN/tests/churn" 36 .
	"$KMETA_BIN/kmeta-report" --verbose 00000000000000000000.log | sed '/^More details$/q; /^0*\.log$/d' >several
	# A pipe is read by one thread.
	cat 00000000000000000000.log | "$KMETA_BIN/kmeta-report" --verbose - | sed '/^More details$/q; /^-$/d' >one
	[ "$(wc -l <one)" -gt 1000 ]
	diff one several
}

@test "2..3 means offsets, not hours" {
	for range in 2..3 14:15..3 2pm..3pm; do
		report_of --time=$range "$log"
		[ "$status" -eq 2 ]
		[ -z "$output" ]
		said "is invalid; expected 2026-11-24T14:05[:00][Z], -10m, now, A..B, A.. or ..B"
		case $range in
		*pm) said "; did you mean 14:00?" ;;
		*) said "; use --offset for offsets" ;;
		esac
	done
}

@test "a single time means the whole day or minute, as in kmeta-dump" {
	for time in 2026-11-24 14:15 2026-11-24T14:15:33Z; do
		report_of -o json --time=$time "$log"
		[ "$status" -eq 0 ]
		[ "$(jq -c 'select(.summary) | .summary | [.firstOffset, .lastOffset]' <<<"$output")" = \
			"[$(offsets --time=$time "$log" | sed -n '1p;$p' | paste -sd,)]" ]
	done
}

@test "if no event matches, the message has the times of the log, or suggests a topic" {
	report_of --time=02:00..03:00 "$log"
	[ "$status" -eq 1 ]
	said "no event matches; the log begins at @0, 2026-11-24T14:15:21.357"
	said ", and ends at @1174, 2026-11-24T14:16:06.093"
	report_of --topic=order "$log"
	[ "$status" -eq 1 ]
	said "no topic named 'order'; did you mean orders or orders2?"
}

@test "a node with misplaced batches, and one that has them in place" {
	local how
	"$KMETA_BIN/kmeta-report" -o json "$log" | jq -c 'select(.event)' >wanted
	cp -r "$log" sound
	for how in "10 swap" "10 far" "3 move"; do
		cp -r "$log" mixed
		chmod -R u+w mixed
		# shellcheck disable=SC2086 # words
		"$scripts/spoil.py" mixed/00000000000000000730.log $how
		run --separate-stderr "$KMETA_BIN/kmeta-report" -o json mixed sound
		diff wanted <(jq -c 'select(.event)' <<<"$output")
		rm -r mixed
	done
}

@test "a damaged length before the checkpoint does not hide the rest of the segment" {
	mkdir late
	cp "$checkpoint" "$log"/*0310.log late
	"$KMETA_BIN/kmeta-report" -o json --since=312 late >wanted
	printf '\x10' | dd of=late/00000000000000000310.log bs=1 seek=9 conv=notrunc status=none
	"$KMETA_BIN/kmeta-report" -o json --since=312 late | diff wanted -
	gzip late/*.log
	"$KMETA_BIN/kmeta-report" -o json --since=312 late | diff wanted -
}

@test "a topic that a transaction deletes is not down afterwards" {
	for log in "$TESTDATA"/generated/history-{3.9.2-11,4.3.1-12}; do
		report_of -o json "$log"
		jq -e '.summary | .withoutLeader.still == .after.leaderless' <<<"${lines[-1]}"
		"$KMETA_BIN/kmeta-image" "$log" | grep ": $(jq '.summary.after | .leaderless + .offline' <<<"${lines[-1]}") without a leader"
	done
}

@test "a removed ACL is named by its principal and operations" {
	python3 - >acls.log <<-'END'
		import sys
		from kit import batches, made
		grants = [made.acl(bytes([n]) * 16, 2, 'orders', 3, 'User:bob', '*', n, 3) for n in (3, 4)]
		sys.stdout.buffer.write(batches.batch(grants + [b'\1\23\0' + bytes([n]) * 16 + b'\0' for n in (3, 4)]))
	END
	run "$KMETA_BIN/kmeta-report" -o html acls.log
	[[ $output == *'ACL removed (2 events)  User:bob allow read, write on topic orders'* ]]
}

@test "--html is -o html" {
	cmp <("$KMETA_BIN/kmeta-report" --html "$log" | head -n 1) <(echo '<!doctype html>')
}
