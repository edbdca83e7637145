#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# tables.bats: the formats table and csv of kmeta-image, and the commands that are short for them.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../support

PATH=$KMETA_BIN:$PATH
unset COLUMNS

csv_as_json() {
	python3 -c 'import csv, json, sys; [print(json.dumps(row)) for row in csv.DictReader(sys.stdin)]'
}

# on_terminal COLUMNS ARGUMENT...: what kmeta prints there
on_terminal() {
	script -qec "stty cols $1; kmeta $(printf '%q ' "${@:2}") --no-pager" /dev/null </dev/null | tr -d '\r'
}

need_terminal() {
	command -v script >/dev/null || skip "no script(1)"
}

tables="topics partitions brokers controllers voters features acls configs quotas users snapshots"

@test "the tables fit a terminal" {
	long_test
	need_terminal
	for table in $tables "topics payments"; do
		read -r table name <<<"$table"
		on_terminal 80 "$table" "$log@901" ${name:+"$name"} | awk -v table="$table" 'NR <= 16 || table !~ /topics|partitions/'
		echo
	done | golden tables.txt
	for table in $tables; do
		for width in 60 80; do
			on_terminal $width "$table" "$log" | grep -v "^kmeta $table: " >rows
			[ "$(wc -L <rows)" -le $width ]
			# Only this name has no room in its row.
			[ "$(grep -cvx ' *transactional-id prefix tx-' rows)" -eq "$(kmeta "$table" "$log" | wc -l)" ]
		done
	done
}

@test "a table says that it was cut, and --wide and --columns are not cut" {
	need_terminal
	[[ $(on_terminal 30 acls "$log") == *'the table was cut to fit; --wide prints all of it' ]]
	diff <(on_terminal 30 acls --wide "$log") <(kmeta acls --wide "$log")
	diff <(on_terminal 30 topics --columns=topic,id,problems "$log" | sed 1d | xargs) \
		<(kmeta topics --columns=topic,id,wrong "$log" | sed 1d | xargs)
}

@test "a terminal gets ACLs by principal and resource" {
	need_terminal
	on_terminal 200 acls --columns=principal,resource --no-headers "$log@289" | tr -s ' ' >shown
	kmeta acls --columns=principal,resource --no-headers "$log@289" | tr -s ' ' >piped
	LC_ALL=C sort piped | diff - shown
	run ! cmp -s piped shown
}

@test "columns line up on a terminal, beside wide and long names, and without a locale" {
	need_terminal
	python3 "$scripts/hostile_log.py" odd.log '\u6ce8\u6587\u6ce8\u6587' 'e\u0301' plain "$(printf 'x%.0s' {1..70})"
	LC_ALL=C on_terminal 80 topics odd.log | grep -e ' -$' >rows
	[ "$(wc -l <rows)" -eq 4 ]
	[ "$(while IFS= read -r row; do wc -L <<<"$row"; done <rows | sort -u | wc -l)" -eq 1 ]
}

@test "in a pipe each row is one line, and JSON has as many rows and columns as CSV" {
	long_test
	for table in $tables; do
		kmeta "$table" -o csv "$log" >all.csv
		[ "$(COLUMNS=40 kmeta "$table" "$log" | wc -l)" -eq "$(wc -l <all.csv)" ]
		kmeta "$table" --json "$log" | jq -r '.rows[] | keys_unsorted | join(",")' | sed 's/[A-Z]/-\l&/g' >keys
		[ "$(wc -l <keys)" -eq "$(($(wc -l <all.csv) - 1))" ]
		[ "$(uniq keys)" = "$(head -n 1 all.csv)" ]
	done
	kmeta configs "$log" | grep -qE '^topic +orders +cleanup.policy +compact,delete$'
}

@test "one huge cell does not pad the other rows" {
	python3 "$scripts/hostile_log.py" odd.log short "$(printf 'x%.0s' {1..3000})"
	kmeta topics odd.log | grep -xE 'short .{1,72}'
}

@test "the rows of JSON have types, beside the keys of the state" {
	[ "$(kmeta topics --json "$log@580" payments | jq -c '.rows[] | [.topic, .partitions, .rf, .underReplicated, .settings]')" = \
		'["payments",3,2,3,{"min.insync.replicas":"2"}]' ]
	[ "$(kmeta partitions --json "$log@1050" orders/3 | jq -c '.rows[] | [.leader, .isr, .replicas, .underMinIsr, .reassigning]')" = \
		'[-1,[],[11,12],true,null]' ]
	[ "$(kmeta partitions --json --partial "$log/00000000000000000730.log" | jq -c '[.rows[].offline] | unique')" = '[{"unknown":true}]' ]
}

@test "each table has its own help" {
	for table in $tables; do
		kmeta "$table" --help >shown
		diff shown <(kmeta help "$table")
		grep -q "^usage: kmeta $table " shown
		[[ $(tr -d ' \n' <shown) == *"Columns:$(kmeta "$table" -o csv "$log" | head -n 1)."* && $(<shown) != *--restart* ]]
		grep -qw "$table" "$project/completions/bash/kmeta"
		grep -qw "$table" "$project/completions/zsh/_kmeta"
		grep -qw "$table" "$project/completions/fish/kmeta.fish"
	done
}

@test "a history as CSV has the changes of its JSON" {
	long_test
	for options in "" --reverse --tail=3 --elections; do
		diff <(kmeta history -o csv $options "$log" orders brokers acls | csv_as_json | jq -r '[.offset, .epoch, .by, .change, .entity] | @tsv') \
			<(kmeta history -o json $options "$log" orders brokers acls | jq -r '[.offset, .epoch, .by, .change, .entity] | @tsv')
	done
	[ "$(kmeta history -o csv --color=always --since=870 -n 1 "$log" orders/3 | csv_as_json | jq -r '.path + " " + .fields')" = \
		"topics/orders/3 isr [11,12] -> [12], leader 11 -> 12, leaderEpoch 0 -> 1, partitionEpoch 4 -> 5" ]
	[ "$(kmeta history -o csv --leaders "$log" | csv_as_json | jq -r '[.before, .leader, .voters] | join(":")' | xargs)" = \
		":2:1, 2, 3 2:1:1, 2, 3 1:3:2, 3" ]
	incident=$TESTDATA/incidents/kraft-4.3
	diff <(kmeta history -o csv "$incident" topics | csv_as_json | jq -r 'select(.unclean == "yes").offset') \
		<(kmeta history -o json --unclean "$incident" | jq .offset | grep . || echo none)
}

@test "CSV has the partitions and settings of the records" {
	diff <(kmeta partitions -o csv "$log@901" | csv_as_json | jq -r '[.["topic-id"], .partition, .leader, .isr, .replicas] | @tsv') \
		<(kmeta image -o records --kind=partition "$log@901" | jq -r '.data |
			[.topicId, .partitionId, (.leader | if . < 0 then "none" else . end), (.isr | join(", ")), (.replicas | join(", "))] | @tsv')
	[ "$(kmeta topics -o csv "$log@901" orders | csv_as_json | jq -r '[.partitions, .rf, .wrong, .settings] | join("|")')" = \
		"9|2|9 under-replicated|cleanup.policy=compact,delete compression.type=zstd max.message.bytes=2097152" ]
	[[ $(kmeta partitions -o csv "$log" orders/0 | csv_as_json | jq -r '.replicas + ":" + .directories') =~ ^11,\ 12:[^\ ]+,[^\ ]+$ ]]
	run -2 kmeta image -o csv "$log" brokers acls
}

@test "words are names of the kind, in every format" {
	[ "$(kmeta topics -o csv "$log" 'o*' | wc -l)" -eq 3 ]
	[ "$(kmeta partitions -o csv "$log" orders/3 payments/0 | wc -l)" -eq 3 ]
	diff <(kmeta topics "$log" orders/3) <(kmeta partitions "$log" orders/3)
	diff <(kmeta acls "$log" alice) <(kmeta acls "$log" User:alice)
	diff <(kmeta acls "$log" 'alic?') <(kmeta acls "$log" orders)
	diff <(kmeta brokers --json "$log" 11 | jq -c 'del(.rows)') <(kmeta image --json "$log" brokers/11)
	diff <(kmeta topics --under-replicated "$log@901") <(kmeta partitions --under-replicated "$log@901")
	run -1 --separate-stderr kmeta topics "$log" order
	said "did you mean orders"
	run -1 --separate-stderr kmeta users "$log" nobody
	said "named 'nobody'"
	run -2 kmeta acls --leaderless "$log"
}

@test "names stay text, and secrets hidden" {
	python3 "$scripts/hostile_log.py" odd.log '\x1b[2J' '@sum(a1)' features 'ssl.key.password=hunter2' 'listeners="a", b\nc'
	kmeta image -o table --wide odd.log topics configs >shown
	[[ $(<shown) == *"[hidden]"* && $(<shown) != *hunter2* && $(<shown) != *$'\x1b'* ]]
	kmeta topics -o csv odd.log | grep -q "^'@sum(a1),"
	[ "$(kmeta topics -o csv odd.log features | wc -l)" -eq 2 ]
	kmeta topics --json odd.log | jq -e 'any(.rows[]; .topic == "\u001b[2J")'
	[ "$(kmeta configs --json odd.log | jq -c '[.rows[].value]')" = '["\"a\", b\nc","[hidden]"]' ]
	[[ $(kmeta history -o csv odd.log configs) != *hunter2* ]]
	[ "$(kmeta configs -o csv odd.log | csv_as_json | jq -c .value | paste -sd' ')" = '"\"a\", b\nc" "[hidden]"' ]
}

@test "a list is not lost after a row in which it is empty" {
	kmeta brokers -o json "$TESTDATA/generated/gen-3.6.2" |
		jq -e '[.rows[].features | length] == [.brokers[].features | length] and (.rows | length > 8)'
}

@test "kraft.version is a row of the features, but no entity of the state" {
	"$KMETA_BIN/kmeta" features --json "$log" |
		jq -e '.rows[2].feature == "kraft.version" and .rows[2].level == 1 and .features["kraft.version"] == null'
	run -0 "$KMETA_BIN/kmeta" features -o csv --no-headers "$log" kraft.version
	[[ $output == 'kraft.version,1,'* ]]
	"$KMETA_BIN/kmeta" features --json "$TESTDATA/real/kraft-3.3/node-1" | jq -e '[.rows[].feature] == ["metadata.version"]'
	is_built browse || return 0
	"$KMETA_BIN/kmeta-browse" --print --command=GL "$log" | grep -E '^kraft.version +1'
}
