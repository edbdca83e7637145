#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# in_effect.bats: the settings and rights that are in effect, and their problems.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../support

PATH=$KMETA_BIN:$PATH
data=$TESTDATA/in-effect
shop=$data/shop

# cells COLUMNS ARGUMENT...: prints these columns of a table in one line
cells() {
	kmeta "${@:2}" -q -o csv --no-headers --columns="$1" | paste -sd ' '
}

# with LINE...: writes the settings of the shop with these lines to "file"
with() {
	{ cat "$shop.properties" && printf '%s\n' "$@"; } >file
}

@test "an old retention is named before the start, and until it is cured" {
	for moment in stopped later; do
		run kmeta "$data/$moment"
		[[ $output == *"topics/orders"*retention.ms=5000*log.initial.task.delay.ms*--add-config*--delete-config* ]]
		[[ $output != *"all is well"* ]]
		run -1 kmeta image --restart=1 "$data/$moment"
		[[ $output == *retention.ms=5000* ]]
	done
	run -0 kmeta -v "$data/cured"
	[[ $output != *retention* ]]
	# This release writes the settings of a new topic before the topic.
	[[ $(kmeta image --problems "$TESTDATA/real/kraft-3.3/node-1") != *old-setting* ]]
}

@test "a topic shows what it inherits, and configs names --all" {
	kmeta topics "$shop" orders.eu | grep -E '^retention.ms +3600000 +cluster$'
	run -1 --separate-stderr kmeta configs "$shop" orders.eu
	said --all
	run -0 --separate-stderr kmeta configs --all "$shop" orders.eu
	said "may override the defaults"
	run -1 --separate-stderr kmeta configs --all "$shop" orders.e
	said orders.eu
	[ "$(cells resource,value configs --all "$shop" retention.ms --topic='clicks,orders*' --sort=value -n 1)" = orders.eu,3600000 ]
	[ "$(cells resource,source configs --all "$shop" --broker=1,2 --config="$shop.properties" num.io.threads)" = "1,file 2,default" ]
}

@test "secrets of the file stay hidden, and its text stays text" {
	with ssl.key.password=hunter2 plugin.token=hunter2 'broker.rack==a\u001b[2J'
	for format in table csv json; do
		run -0 kmeta configs --all --config=file -o $format "$shop" 1
		[[ $output == *plugin.token*"[hidden]"* && $output != *hunter2* ]]
		[[ $output != *$'\e'* || $output == *",'=a"* ]]
	done
	[ "$(kmeta configs --all --config=file --show-secrets "$shop" 1 | grep -c hunter2)" = 2 ]
}

@test "the first screen names what the log overrides, with both values" {
	run kmeta --config="$shop.properties" "$shop"
	[[ $output == *log.retention.hours=720*log.retention.ms=3600000*min.insync.replicas=2*min.insync.replicas=1* ]]
	with log.retention.hours=1 min.insync.replicas=1
	run kmeta --config=file "$shop"
	[[ $output != *overridden* ]]
}

@test "a name gets the ACLs that apply to it" {
	[ "$(cells principal acls "$shop" orders.eu --sort=principal)" = "User:alice User:carol User:eve User:eve" ]
	for name in alice User:alice; do
		[ "$(cells principal acls "$shop" $name --sort=principal)" = "User:* User:alice" ]
	done
	run -0 --separate-stderr kmeta acls "$shop" typo
	said "no topic"
	run -1 kmeta acls "$shop" group/orders.eu
}

@test "a principal alone gets the topics that it may use" {
	[ "$(cells resource,operation access "$shop" User:eve)" = "clicks,write clicks,describe" ]
	run -1 --separate-stderr kmeta access "$shop" User:eve --not-topic=clicks
	said "no --config=FILE specified; assuming"
}

@test "access needs Kafka's own authorizer, or none" {
	with authorizer.class.name=
	[ "$(cells decision access --config=file "$shop" User:eve orders.eu -n 2)" = "allow allow" ]
	with authorizer.class.name=com.example.Other
	run -2 --separate-stderr kmeta access --config=file "$shop" orders.eu
	said com.example.Other
	run -2 --separate-stderr kmeta access --config="$shop.properties" --config=file "$shop" orders.eu
	said ". Pass only one of the files to --config"
	for word in --host=example.com grup/a cluster/mine --output=hash --partial --all; do
		run -2 kmeta access "$shop" $word
	done
}

@test "SQL has both tables" {
	is_built sql || skip "needs kmeta-sql"
	diff <(kmeta access -o json "$shop" | jq -c '.rows[]') <(kmeta sql -o json "$shop" 'SELECT * FROM access')
	diff <(kmeta access -o json "$shop" User:bob | jq -c '.rows[]') \
		<(kmeta sql -o json "$shop" "SELECT a.* FROM logs, kmeta_access(log, 'User:bob', '10.0.0.1') a")
	diff <(kmeta configs --all -o json --config="$shop.properties" "$shop" '*' 1 2 3 | jq -c '.rows[]') \
		<(kmeta sql -o json --config="$shop.properties" "$shop" 'SELECT * FROM all_configs')
}

@test "the browser has both answers for a topic, at the cursor" {
	is_built browse || skip "needs kmeta-browse"
	screen() {
		kmeta browse --print --size=100x70 --config="$shop.properties" --command="$1" "$shop"
	}
	screen 'G:topics topic=orders.eu<Enter>c' | grep -E 'retention.ms +3600000 +cluster'
	screen 'G:topics topic=orders.eu<Enter>a' >access
	grep -E 'User:eve +deny: read, write' access
	screen 'G:access orders.eu<Enter>/User:admin<Enter><Enter>' | grep -A2 -E '^- User:admin +allow: read, write' | grep -E '^ +write +super.users$'
	screen 'G:access orders.eu<Enter>:5<Enter>' | grep 'does not exist at this offset'
}

@test "problems that people often report" {
	run -0 kmeta image --problems --strict --severity=warning "$shop"
	run -1 kmeta image --problems --strict "$shop"
	[[ $output == *"__consumer_offsets (internal-one-replica)"*"(throttle-left)"* ]]
	moving=$(kmeta dump -o json --type=PARTITION_CHANGE "$shop" | jq -s 'map(select(.data.addingReplicas | length > 0))[0].offset + 1')
	kmeta configs "$shop@$moving" | grep throttled
	[[ $(kmeta image --problems "$shop@$moving") != *throttle* ]]
	run -1 kmeta image --problems --strict --severity=error "$data/high-minimum"
	[[ $(kmeta --config="$data/one-broker.properties" "$data/one-broker") == *offsets.topic.replication.factor=1* ]]
}

@test "a refusal in the output of Kafka ends when the topic is created" {
	awk '/^====/ { is_it = /__consumer_offsets$/; next } is_it' "$TESTDATA/outputs/3.9.txt" >server.log
	run -1 kmeta server.log
	[[ $output == *offsets.topic.replication.factor* ]]
	echo '[main] INFO Created log for partition __consumer_offsets-0' >>server.log
	run -0 kmeta server.log
}

@test "a topic inherits a config that a patch release has added" {
	"$KMETA_BIN/kmeta" configs -q --all "$TESTDATA/cases/config-of-a-patch-release-is-not-inherited/node" orders \
		max.decompressed.message.bytes | grep -E ' 200000 .*cluster$'
}
