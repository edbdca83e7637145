#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# typed.bats: what people type, paste and save, for every option and command that takes it.

# shellcheck disable=SC2154,SC2034,SC2016 # variables come from and go to support.bash and bats
load ../support

cases=$TESTDATA/typed

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	PATH=$KMETA_BIN:$PATH
	ln -s "${log%/*}" LOG
	ln -s "$TESTDATA/cases/broker-ahead-of-the-survivor" DISKS
}

# ask LINE [VALUE]: runs the words of the line, with the value for {}; sets $status, $output and $stderr
ask() {
	local words
	read -ra words <<<"$1"
	asked="kmeta ${words[*]//\{\}/${2-}}" status=0
	output=$(kmeta "${words[@]//\{\}/${2-}}" 2>said </dev/null) || status=$?
	stderr=$(<said)
}

# bats shows this if a test fails.
teardown() {
	echo "last: $asked: status $status: ${output:0:1000} $stderr"
}

# same LINE PLAIN FORM...: each form has the result of the plain one
same() {
	is_built "$1" || return 0
	ask "$1" "$2"
	[[ $status -lt 2 && -n $output ]]
	local wanted=$status$output form
	for form in "${@:3}"; do
		ask "$1" "$form"
		[ "$status$output" = "$wanted" ]
	done
}

# ends STATUS TEXT LINE [VALUE]
ends() {
	is_built "$3" || return 0
	ask "${@:3}"
	[[ $status -eq $1 && $output$stderr == *"$2"* ]]
}

lists='orders payments dump LOG --topic={}
orders payments report -o json LOG --topic={}
orders payments dump LOG --not-topic={}
orders payments report -o json LOG --not-topic={}
11 12 report -o json LOG --broker={}
orders payments diff LOG@100 LOG --topic={}
orders payments diff LOG@100 LOG --not-topic={}
11 12 diff LOG@100 LOG --broker={}
orders payments history LOG --topic={}
orders payments history LOG --not-topic={}
11 12 history LOG --broker={}
orders payments stat LOG --topic={}
orders payments stat LOG --not-topic={}
11 12 stat LOG --broker={}
orders payments image LOG --topic={}
orders payments image LOG --not-topic={}
11 12 image LOG --broker={}
25 700..900 history LOG --offset={}
14:15:30 14:15:33,5.. history LOG --time={}
5 7..9 stat LOG --offset={}
14:15:30 14:15:33,5.. stat LOG --time={}
topic rf image -o table LOG --columns={}
TOPIC CONFIG dump LOG --type={}
TOPIC CONFIG dump LOG --not-type={}
5 7..9 dump LOG --offset={}
14:15:30 14:15:33,5.. dump LOG --time={}
1 3 dump LOG --epoch={}
LOG/__cluster_metadata-0/00000000000000001148.log LOG/__cluster_metadata-0/00000000000000000730.log dump --files={}
1 3 dump LOG --partition={}
11 12 dump LOG --broker={}
11 12 image -o records LOG@300 --without={}
11 12 sql LOG@300 select*from(partitions) --without={}
11 12 browse --print --size=20x24 --command=s LOG@300 --without={}
orders payments browse --print --size=20x24 LOG --topic={}
orders payments browse --print --size=20x24 LOG --not-topic={}
11 12 browse --print --size=20x24 LOG --broker={}
TOPIC CONFIG browse --print --size=20x24 LOG --type={}
TOPIC CONFIG browse --print --size=20x24 LOG --not-type={}
5 7..9 browse --print --size=20x24 LOG --offset={}
14:15:30 14:15:33,5.. browse --print --size=20x24 LOG --time={}
1 3 browse --print --size=20x24 LOG --epoch={}
1 3 browse --print --size=20x24 LOG --partition={}
topic acl image LOG --kind={}
topic acl diff LOG@100 LOG --only={}
leader isr diff LOG@100 LOG --ignore={}
orders payments diff --by-name LOG@5 LOG --exclude={}
cleanup.policy=compact min.insync.replicas=2 diff --by-name LOG@5 LOG --default={}
leader isr history LOG orders --ignore={}
topic-made broker-fenced report -o json LOG --only={}
topic-made broker-fenced report -o json LOG --ignore={}
bytes order verify LOG --only={}
meaning start verify LOG --skip={}
broker controller verify LOG --role={}
c1:9093 c2:9093 verify --before-start LOG --ask-quorum={}
0123 4567 verify --before-start LOG --accept-start={}
1 2@c2:9093 verify LOG --static-voters={}
1 2@c2:9093 info LOG --static-voters={}
topic host redact -n LOG --keep={}
11 12 recover -n --force --out=new LOG@300 --keep-brokers={}
orders payments recover -n --node-id=2 --force --out=new LOG --topics={}
early late recover -n --voters=1 --force --out=new DISKS/controller-1 DISKS/broker-11 --tiered={}
early late recover -n --voters=1 --force --out=new DISKS/controller-1 DISKS/broker-11 --not-tiered={}
acl quota recover -n --node-id=2 --force --out=new LOG --ignore={}
feature acl recover -n --node-id=2 --force --out=new LOG --only={}
1@WGR0S1dzUFNRUnVxdzB3Zw@a:1 2@XGR0S1dzUFNRUnVxdzB3Zw@b:1 recover -n --force --out=new LOG --voters={}'

times=('dump LOG --time={}..' 'dump LOG --time=..{}' 'report -o json LOG --time={}..' 'history LOG orders --since={}'
	'image -o records LOG@{}' 'sql LOG@{} select*from(state)')

@test "lists may have blanks and line ends" {
	long_test
	while read -r a b line; do
		same "$line" "$a,$b" "$a, $b" " $a ,$b, " "$a"$'\r\n'"$b" "$a,"$'\xc2\xa0'"$b"
	done <<<"$lists"
	ends 0 ' orders ' 'browse --print LOG --command={}' 'G:topics topic=payments, orders<Enter>'
	ends 0 ' orders ' 'browse --print LOG --command=&topic={}<Enter>' 'payments, orders'
	ends 0 ' orders ' 'browse --print LOG --command=&topic={}<Enter>' 'orders, payments'
}

@test "the table has every option that takes a list" {
	for command in "$KMETA_BIN"/kmeta-*; do
		for name in $("$command" --help | sed -nE 's/^ +(-., )?--([a-z-]+)=[A-Z]+,\.\.\..*/\2/p'); do
			asked="$command --$name"
			grep -q " ${command##*-} .*--$name=" <<<"$lists"
		done
	done
	[ -n "$asked" ]
}

@test "each name that never existed is named, with the nearest" {
	for line in 'dump LOG --topic={}' 'report LOG --topic={}'; do
		ends 1 "'paymnts'; did you mean payments?" "$line" 'orders,paymnts,Orders'
		said "'Orders'; did you mean orders"
		[[ $output == *orders* ]]
		ends 1 'separate names with commas' "$line" 'orders payments'
		# One was deleted, and one is behind a pattern.
		ends 0 tiny "$line" 'tiny,ord*,topics/orders'
	done
	ends 0 orders 'dump LOG -n 1 --topic=orders,last-5'
	ends 0 "'paymnts'" 'dump LOG --follow -n 1 --topic=orders,paymnts'
	ends 1 "no broker named '99'" 'dump LOG --broker=11,99'
	run -1 kmeta dump --topic=orders,paymnts - <"$segment"
	[[ $output == *"'paymnts'"* ]]
	for line in 'image LOG {}' 'history LOG {}'; do
		ends 1 'did you mean orders' "$line" ORDERS
		ends 1 'separate names with spaces' "$line" orders,payments
	done
	same 'image LOG topics -o {}' json JSON
}

@test "times as logs and programs print them" {
	long_test
	for line in "${times[@]}"; do
		same "$line" 2026-11-24T14:15:30.123Z '2026-11-24 14:15:30,123' '[2026-11-24 14:15:30,123]' 14:15:30,123 \
			'2026-11-24 15:15:30.123 +0100' @1795529730123 @1795529730.123 @1795529730123456 @1795529730123456789
		same "$line" 2026-11-24T14:15:30Z @1795529730 '2026-11-24 14:15:30 UTC' ' 2026-11-24, 14:15:30 '
	done
	same 'dump LOG --time={}' -9999d now-9999d
	same 'dump LOG --time={}..' @1795529730 1795529730 1795529730000
	same 'report -o json LOG --time={}..' @1795529730 1795529730 1795529730000
}

@test "other times are refused with the nearest form" {
	while IFS='|' read -r typed meant; do
		for line in "${times[@]}"; do
			ends 2 "$meant" "$line" "$typed"
		done
	done <<-'END'
		Nov 24, 2026 @ 14:15:30.123|mean 2026-11-24T14:15:30?
		24.11.2026 14:15|mean 2026-11-24T14:15?
		11/12/2026, 2:15:30 PM|mean 2026-11-12T14:15:30 or 2026-12-11T14:15:30?
		Tue Nov 24 14:15:30 UTC 2026|mean 2026-11-24T14:15:30 (add a time zone
		2026-11-24 15:15 CET|mean 2026-11-24T15:15 (add a time zone
		yesterday 9:05|mean YYYY-MM-DDT09:05?
		last 10 minutes|mean -10m?
		2026-11-24-09|mean 2026-11-24?
	END
	for line in 'image LOG@{}' 'history LOG orders --since={}' "sql LOG select*from(kmeta_state('LOG@{}'))"; do
		ends 2 'use 2026-11-24T14:15:30.000Z' "$line" 1795529730
	done
	ends 0 'using the end' 'image LOG@9999999999'
	TZ=CET-1CEST,M3.5.0,M10.5.0/3 ends 2 'is invalid; expected 2026' 'dump LOG --time=2026-03-29T02:30'
}

@test "numbers with separators" {
	for line in 'image -o records LOG@{}' 'history LOG topics --since={}' 'report -o json LOG --offset={}..' 'dump LOG -n {}' \
		'image LOG topics -n {}' 'history LOG orders -n {}' 'diff LOG@5 LOG -n {}'; do
		same "$line" 1050 1,050 1_050 "1'050" '1 050'
		ends 2 1.050 "$line" 1.050
	done
	same 'dump LOG --offset={}..' 1050 1_050 "1'050" '1 050'
	ends 2 '; do not use them inside numbers' 'dump LOG --offset=1,050'
	ends 0 'is parsed as a list' 'dump LOG --offset=1,150..'
	ends 2 101,102 'image LOG --on-broker=101,102'
}

@test "text has times, and JSON has numbers" {
	ln -s "$cases/times-as-milliseconds" in
	run -0 kmeta image in tokens
	[[ ${lines[0]} == *alice*'expirationTimestamp=2026-11-23T14:15:00.000+00:00 (expired)' && ${lines[1]} != *expired* ]]
	ends 0 1795443300000 'dump -o json in'
	cp "$checkpoint" .
	for line in 'dump --batch in' 'history in tokens' 'diff in@1 in' "dump --batch ${checkpoint##*/}" "image ${checkpoint##*/}@2026-11-01"; do
		ask "$line"
		[[ $output$stderr == *2026-11-* && ! $output$stderr =~ 179[0-9]{10} ]]
	done
}

@test "files that are no log are named as what they are" {
	long_test
	printf '7z\274\257\047\034' >node.7z
	python3 -c 'import lzma, sys; sys.stdout.buffer.write(lzma.compress(sys.stdin.buffer.read()))' <"$segment" >segment.xz
	kmeta dump -o kafka "$segment" >00000000000000000001.log
	echo '[2026-11-24 14:15:30,123] INFO Kafka Server started' >server.log
	cp "$log"/{quorum-state,00000000000000000000.index} "$cases"/topic/*.log .
	while read -r file what; do
		for line in 'dump {}' 'verify {}' 'image {}' 'stat {}' 'history {} orders' 'diff {} LOG' 'report {}' \
			'sql {} select*from(records)' 'browse --print {}' 'recover --out=new.checkpoint {}' 'salvage --out=new {}' \
			'redact --out=new.log {}'; do
			ends 2 "$what" "$line" "$file"
			[[ $output$stderr != *damage* && $output$stderr != *corrupt* ]]
		done
		[ "$file" = server.log ] || ends 2 "$what" 'info {}' "$file"
	done <<-'END'
		node.7z 7z x node.7z
		segment.xz xz -dk segment.xz
		00000000000000000001.log kafka-dump-log output
		server.log a server log
		quorum-state pass the directory instead
		00000000000000000000.index an offset index
		00000000000000000000.log this log belongs to a regular topic
	END
}

@test "every file of a directory is the directory" {
	for command in verify dump image stat; do
		run -0 --separate-stderr kmeta $command "$log"/*
		same_text "$output" "$(kmeta $command "$log")"
	done
}

@test "a copy through a terminal is named, and the printed command undoes it" {
	mkdir copy
	for file in "$segment" "$checkpoint"; do
		perl -pe 's/\n/\r\n/' "$file" | tee "copy/${file##*/}" >'my copy'
		ends 2 'CR LF' 'verify {}' 'my copy'
		[[ $output != *damaged* ]]
		ends 2 'CR LF' 'info {}' 'my copy'
		ends 2 'CR LF' 'dump {}' 'my copy'
		sh -c "${stderr##*convert it back: }"
		cmp fixed "$file"
	done
	ends 1 'CR LF' 'verify copy'
}

@test "meta.properties may have a blank after its version, as for Kafka" {
	mkdir node
	cp -r "$log" node
	sed 's/^version=1/& /' LOG/meta.properties >node/meta.properties
	ends 0 clean 'verify node'
	sed -i 's/^node.id=1/& /' node/meta.properties
	ends 1 "is not a number: '1 '" 'verify node'
}

@test "settings of plugins are secret" {
	cp "$cases"/secret-of-a-plugin/*.checkpoint in
	for line in 'dump in' 'dump -o json in' 'dump -o kafka in' 'image in configs' 'image -o json in' 'diff LOG in' \
		'sql in select*from(configs)'; do
		is_built "$line" || continue
		ask "$line"
		[[ $output == *hidden* && $output != *VERYSECRET* ]]
		ask "$line --show-secrets"
		[[ $output == *VERYSECRET1* ]]
	done
	KMETA_HARMLESS_SETTINGS='plugin.license, my.plugin.*, vault.*' ask 'dump in'
	[ "$(grep -o 'VERYSECRET.' <<<"$output" | sort | xargs)" = 'VERYSECRET4 VERYSECRET8' ]
}

@test "kmeta-redact keeps only the names of Kafka's settings" {
	is_built redact || skip "built without kmeta-redact"
	kmeta dump "$cases/redact-names-of-settings" | grep -q acmebank
	kmeta redact --out=copy "$cases/redact-names-of-settings"
	run -1 grep -rai -e acmebank -e bigcustomer copy
	kmeta redact --out=real LOG/ || [ $? -eq 1 ]
	ends 0 retention.ms 'image real configs'
}

@test "statuses of the usual endings" {
	cp -r "$faults/bitflip-crc" BAD
	while IFS='|' read -r command good found; do
		ends 0 '' "$command --help"
		ends 2 unknown "$command --nonesuch"
		ends 0 '' "$command $good"
		ends 2 nowhere "$command ${good//LOG/nowhere}"
		[ -z "$found" ] || ends 1 '' "$command $found"
	done <<-'END'
		dump|LOG|LOG --topic=nonesuch
		image|LOG|LOG nonesuch
		history|LOG orders|LOG nonesuch
		diff|LOG LOG|LOG@5 LOG
		verify|LOG|BAD
		info|LOG|BAD
		stat|LOG|
		report|LOG|LOG --topic=nonesuch
		sql|LOG .tables|LOG select*from(topics)where(0)
		browse|--print LOG|
		recover|-n --out=new.checkpoint LOG@300|-n --exact --out=new LOG@300
		salvage|-n --out=new LOG|-n --out=new BAD
		redact|-n LOG/__cluster_metadata-0/00000000000000000000.log|-n BAD
	END
	ends 2 'invalid controller address' 'fetch --status nowhere'
}

@test "printed commands can be pasted, whatever a directory is called" {
	for name in 'my disk$(touch run)' "it's"$'\e[31m\xe2\x80\xae'; do
		cp -r "$cases/paths-not-quoted" "$name"
		ask 'verify {}' "$name"
		run -1 sh -c "$(sed -n 's/.*; see: //p' <<<"$output" | head -n 1)"
		ask 'report {}' "$name"
		run -0 sh -c "$(grep -m 1 '^  kmeta-image' <<<"$output")"
		[ ! -e run ]
	done
	ln -s LOG 'a`<u>b'
	ends 0 'a\`\<u\>b' 'report -o markdown {}' 'a`<u>b'
}

@test "no control or direction character reaches the terminal" {
	long_test
	wild=$'n\e[31m\e]0;x\a\xc2\x9b\xe2\x80\xae'
	cp -r "$cases/escapes-reach-the-terminal" node
	cp -r node "$wild"
	for line in 'dump --batch {}' 'dump {}' 'verify {}' 'info {}' 'info {} LOG' 'image {}' 'image --problems {}' 'image {} *' \
		'image -o hash {}' 'stat {}' 'history {} configs' 'diff {} LOG' 'diff --log {} LOG' 'report {}' 'report -o markdown {}' \
		'report -o html {}' 'sql {} select*from(records)' 'recover -n --force --out={}o {}' 'salvage -n --out={}o {}' \
		'redact -n --out={}o {}' 'browse --print {}' 'dump {}.missing' 'dump --{}' '{}x'; do
		for name in node "$wild"; do
			ask "$line" "$name"
			[ -n "$output$stderr" ]
			run -1 grep -c $'[\e\a\xc2\x9b\xe2\x80\xae]' <<<"$output$stderr"
		done
	done
	ask 'info --color=always node'
	[[ $output == *$'\e[1m'* && $output != *$'\e[31m'* && $output != *$'\e]'* ]]
}

@test "text in exports is no formula" {
	is_built sql && is_built browse || skip "built without kmeta-sql or kmeta-browse"
	query="select '=1+1' '@a', '-1' b, -1 c, '-1+A1' d, ' +x,y' e"
	ends 0 "'@a,b,c,d,e"$'\n'"'=1+1,-1,-1,'-1+A1,\"' +x,y\"" 'sql -o csv LOG {}' "$query"
	ends 0 $'\n''=1+1,-1,-1,-1+A1," +x,y"' 'sql --raw-cells -o csv LOG {}' "$query"
	kmeta browse --print --command='GBgvGYsafe<Enter>' "$cases/formula-in-export"
	kmeta browse --print --raw-cells --command='GBgvGYraw<Enter>' "$cases/formula-in-export"
	grep $'\t\'=1' safe
	grep $'\t=1' raw
}

@test "too many addresses, a file of SQL, and the lists of tables" {
	ends 2 'To compare two inputs, use kmeta diff' 'image LOG LOG@5'
	ends 2 '--log expects 2 inputs, got 3' 'diff --log LOG LOG third'
	ends 0 "$(kmeta image -o hash LOG@5 && kmeta image -o hash LOG)" 'image -o hash LOG@5 LOG'
	ends 2 '@1174  LOG' 'image -o hash ./nowhere LOG'
	echo 'select 1' >my.sql
	ends 2 'kmeta sql LOG <my.sql' 'sql LOG my.sql'
	ends 0 $'\npartitions\n' 'sql LOG .tables'
	ends 0 $'type\ntopics,topic,TEXT\ntopics,topic_id,TEXT' 'sql -o csv LOG {}' '.schema topics'
	ends 2 '; expected .tables or .schema' 'sql LOG .mode'
}

@test "kmeta-stat orders equal counts by name" {
	kmeta stat -o json --top=1000 LOG |
		jq -e '(.types | . == sort_by(-.bytes, .type, .version)) and (.topics | . == sort_by(-.bytes, .topic))'
}
