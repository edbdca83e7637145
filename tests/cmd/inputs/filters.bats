#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# The filters that commands share, the options of tables, and inputs that are less than they seem.
# shellcheck disable=SC2154,SC2086 # variables come from support.bash and bats; lines are split into words
load ../support

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	PATH=$KMETA_BIN:$PATH
	ln -s "${log%/*}" LOG
	set -f
}

# same LINE LINE [JQ]: both print the same, which is not nothing. JQ first chooses among the lines of the second.
same() {
	echo "$1 | $2"
	kmeta $1 2>/dev/null >first || [ $? -eq 1 ]
	kmeta $2 2>/dev/null >second || [ $? -eq 1 ]
	[ -s first ]
	if [ -n "${3-}" ]; then
		[ "$(wc -l <first)" -lt "$(wc -l <second)" ]
		diff <(jq -c . first) <(jq -c "select($3)" second)
	else
		diff first second
	fi
}

@test "the matrix: each filter means the same in every command" {
	long_test
	for command in dump history report; do
		same "$command --json --since=700 LOG" "$command --json --offset=700.. LOG"
		same "$command --json --since=snapshot --until=901 LOG" "$command --json --offset=580..900 LOG"
		same "$command --json --since=14:15:46 --until=14:15:50 LOG" "$command --json --time=14:15:46..14:15:50 LOG"
	done
	same 'history --json --offset=700..726 LOG' 'history --json LOG *' '.offset >= 700 and .offset <= 726'
	same 'dump --json --since=700 --offset=5,800 LOG' 'dump --json --offset=800 LOG'
	same 'diff --since=snapshot LOG' 'diff LOG@580 LOG'
	same 'diff --since=14:15:46 --until=900 LOG' 'diff LOG@14:15:45.999 LOG@900'
	for point in 700 14:15:46.999 snapshot; do
		for command in dump 'history --brokers' stat 'image --json' 'image --problems' topics partitions snapshots 'diff --since=5'; do
			same "$command --until=$point LOG" "$command LOG@$point"
		done
	done
	ours='IN("orders", "payments")'
	topic='(.key.topic // .key.resource // ([.fields.resourceName] | flatten | add))'
	for command in 'diff --since=600' history; do
		same "$command --json --topic=orders,payments LOG" "$command --json --until=end LOG" "$topic | $ours or . == \"pay\""
		same "$command --json --not-topic=orders,payments LOG" "$command --json --until=end LOG" "$topic | $ours | not"
	done
	same 'dump --json --names --not-topic=orders,payments LOG' 'dump --json --names LOG' ".topic | $ours | not"
	same 'report --json --only=topic-made --not-topic=[!p]* LOG' 'report --json --only=topic-made --topic=p* LOG'
	for table in topics partitions configs; do
		same "$table --topic=orders,payments LOG" "$table LOG orders payments"
		same "$table --topic=orders*,payments --not-topic=payments LOG" "$table LOG orders*"
	done
	same 'partitions --broker=12,99 LOG' 'partitions --on-broker=12 LOG'
	same 'brokers --broker=11,12 LOG' 'brokers LOG 11 12'
	same 'report --broker=12,99 LOG' 'report --broker=12 LOG'
	same 'history --broker 12 LOG brokers' 'history LOG brokers/12'
	same 'diff --json --since=5 --only=partition --broker=12 LOG' 'diff --json --since=5 --only=partition LOG' '.fields.replicas[1] | index(12)'
	for filter in --since=700 --since=14:15:46 --since=snapshot --topic=orders,payments --not-topic=bulk* --broker=3,12; do
		[ "$(kmeta stat --json $filter LOG | jq -c '[.records, ([.types[].records] | add), .firstOffset]')" = \
			"$(kmeta dump --json $filter LOG | jq -sc '[length, length, .[0].offset]')" ]
	done
}

@test "a filter that cannot be right is refused, and a topic that never existed is named" {
	for command in dump history report stat diff; do
		run -2 kmeta $command --since=soon LOG
		run -2 kmeta $command --since=900 --until=700 LOG
		run -2 kmeta $command --until=700 LOG@800
		run -1 --separate-stderr kmeta $command --since=5 --topic=paymnts LOG
		said "no topic named 'paymnts'; did you mean"
	done
}

@test "--since before a log that begins late gives all that is known, and says so" {
	set +f
	make_stream
	for command in dump history report stat diff; do
		same "$command --json --since=2020-01-01 late" "$command --json --since=start late"
		run --separate-stderr kmeta $command --since=2020-01-01 late
		said 'but the log starts at'
	done
	run -1 kmeta dump --since=end late
}

@test "the filters of diff narrow its script and the comparison by name" {
	same 'diff -o sh --not-topic=payments LOG LOG@600' 'diff -o sh --exclude=payments LOG LOG@600'
	same 'diff --by-name --not-topic=bulk* LOG@5 LOG' 'diff --by-name --exclude=bulk* LOG@5 LOG'
}

@test "a word that begins another option is refused with the option that was meant" {
	while read -r word meant line; do
		run -2 --separate-stderr kmeta ${line/WORD/$word}
		[ -z "$output" ]
		[[ $stderr == *"unknown option '$word'; "*"$meant"* ]]
	done <<-END
		--exclude --not-topic topics LOG WORD bulk*
		--topics --topic? topics LOG WORD orders
		--leader --broker= partitions LOG WORD 11
		--time --until= info LOG WORD 14:15
		--to --until? report LOG WORD 520
		--top --limit? dump LOG WORD 3
		--top --sort= topics LOG WORD 3
		--skip --not-type= dump -n 2 LOG WORD NO_OP
		--from --since? diff WORD 5 LOG
		--principal User:bob acls WORD User:alice LOG
	END
	run -2 kmeta dump --partition orders-3 LOG
	[[ $output == *'use --topic=TOPIC-N'* ]]
}

@test "the values of a repeated list add up" {
	while read -r option first second line; do
		echo "$option: $line"
		run --separate-stderr kmeta ${line/LIST/$option=$second}
		last=$status$output
		run --separate-stderr kmeta ${line/LIST/$option=$first,$second}
		both=$status$output$stderr
		[[ $status -le 1 && $status$output != "$last" ]]
		run --separate-stderr kmeta ${line/LIST/$option=$first $option=$second}
		[ "$status$output$stderr" = "$both" ]
	done <<-END
		--without 11 12 image LOG@370 LIST
		--restart 11 12 image LOG LIST
		--kind topic acl image LOG LIST
		--columns topic rf topics LOG LIST
		--only topic acl diff LOG@5 LOG LIST
		--only topic-made broker-registered report LOG LIST
		--only start order verify -o json LOG LIST
		--static-voters 1 2 info $TESTDATA/cases/empty-voters-outvote-the-log LIST
		--voters 1 2 recover -n --out=new LOG LIST
		--keep-brokers 11 12 recover -n --voters=1 --out=new LOG LIST
	END
	kmeta recover --voters=1 --out=new.checkpoint --ignore=acls --ignore=quotas LOG
	[ "$(kmeta dump --json new.checkpoint | jq -r .type | grep -E 'ACCESS|QUOTA|^TOPIC' | sort -u)" = TOPIC_RECORD ]
}

@test "tables sort before the limit, choose columns, and drop their head" {
	for column in partitions topic rf; do
		diff <(kmeta topics --json LOG | jq ".rows | sort_by(.$column)") <(kmeta topics --json --sort=$column LOG | jq .rows)
	done
	diff <(kmeta topics --json LOG | jq -r '.rows | sort_by(-.partitions)[:3][] | "\(.partitions),\(.topic)"') \
		<(kmeta topics -q -o csv --sort -partitions -n 3 --columns=partitions,topic --no-headers LOG)
	[ "$(kmeta topics --no-headers --columns=topic LOG orders)" = orders ]
	[ "$(kmeta snapshots --json --sort=-offset --columns=offset LOG)" = '{"rows":[{"offset":580},{"offset":0}]}' ]
	[ "$(kmeta topics -q -n 2 --json LOG | jq '.rows | length')" -eq 2 ]
	run -2 --separate-stderr kmeta topics --sort=size LOG
	[[ $stderr == "kmeta topics: unknown column 'size', which is no topic config either: use topic, "*'(kmeta topics --help)' ]]
}

@test "a state from one file of a log that goes on gets a line, and one from the whole log none" {
	for file in "$segment" "$checkpoint"; do
		run -0 --separate-stderr kmeta topics "$file"
		if [ "$file" = "$segment" ]; then
			said "${file##*/} is not the last segment"
		else
			said "${file##*/} is older than the end of the log"
		fi
		mkdir "alone-${file##*.}"
		cp "$file" "alone-${file##*.}"
		run -0 --separate-stderr kmeta topics "alone-${file##*.}/${file##*/}"
		silent
	done
}

@test "a dump up to a snapshot gives the call that dumps the snapshot, also in an archive" {
	tar -chf node.tar LOG
	for input in LOG node.tar; do
		run -0 --separate-stderr kmeta dump --json $input@snapshot
		diff <(eval "${stderr##*itself, run }") <(kmeta dump --json "$checkpoint")
	done
}

@test "one directory with two names is one disk" {
	cp -r "$TESTDATA/nodes/single/data" data
	ln -s data link
	(cat "$TESTDATA/settings/single.properties" && echo "log.dirs=$PWD/data") >server.properties
	same 'data link data/__cluster_metadata-0' data
	same 'server.properties link' server.properties
	same 'verify data server.properties' 'verify --config=server.properties data'
}
