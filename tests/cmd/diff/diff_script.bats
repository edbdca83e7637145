#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# diff_script.bats: the script of kmeta-diff -o sh, with the tools of fake_tools.py.

# shellcheck disable=SC2154,SC2016 # variables come from support.bash and bats; tools get their own $1
load ../support

trials() {
	python3 "$scripts/alter_trials.py" "$@"
}

script() {
	run --separate-stderr "$KMETA_BIN/kmeta-diff" -o sh "$@"
	printf '%s\n' "$output" >undo.sh
	output=${output%%print_judge*}
}

between() {
	rm -f calls
	trials pair "$1" "$2"
	script "${@:3}" from.log to.log
}

# run_script STATUS [VARIABLE=VALUE]...
run_script() {
	run "-$1" --separate-stderr env PATH=".:$PATH" BOOTSTRAP=b:1 "${@:2}" sh undo.sh
}

# Changes the running cluster by a filter of jq.
meanwhile() {
	jq "$1" cluster.json >changed.json
	mv changed.json cluster.json
}

lists() {
	[[ $output == *"$1"* ]]
}

@test "random settings: no topic keeps less than both states, and newer values stay" {
	trials settings "${SEED-1}" "${ROUNDS-40}"
}

@test "random ACLs: nobody gets a right of neither state, and a later topic keeps its ACLs" {
	trials acls "${SEED-1}" "${ROUNDS-60}"
}

@test "ACLs share calls" {
	long_test
	[ "$(trials many)" -le 40 ]
}

@test "only what is known to be harmless runs without consent" {
	while IFS='|' read -r from to left; do
		echo "$from -> $to"
		between "$from" "$to" --show-secrets
		run_script "$left"
		[ "$(grep -c 'needs approval' <<<"$output")" = "$left" ]
		[ "$(grep -c '^To approve' <<<"$output")" = "$left" ]
		[ "$left" = 0 ] || [ ! -e calls ]
	done <<-END
		t/retention.bytes=9|t/retention.bytes=10|0
		t/retention.bytes=-1|t/retention.bytes=10|1
		t/retention.ms=1000||0
		t/retention.ms=-1||1
		t/retention.ms=604800001||1
		t/retention.ms=9 /log.retention.ms=9 1/log.retention.ms=1|/log.retention.ms=9 1/log.retention.ms=1|1
		t/cleanup.policy=compact||1
		t/cleanup.policy=compact /log.cleanup.policy=compact|/log.cleanup.policy=compact|0
		|/log.cleanup.policy=compact|1
		t/min.compaction.lag.ms=9223372036854775807|t/min.compaction.lag.ms=5|1
		t/min.cleanable.dirty.ratio=1|t/min.cleanable.dirty.ratio=0.5|1
		t/min.cleanable.dirty.ratio=0.25|t/min.cleanable.dirty.ratio=0.5|0
		t/message.timestamp.type=LogAppendTime||1
		t/segment.ms=9|t/segment.ms=8|1
		t/flush.ms=9|t/flush.ms=8|0
		t/flush.ms=8|t/flush.ms=9|1
		t/min.insync.replicas=2|t/min.insync.replicas=1|1
		t/remote.storage.enable=false||0
		|t/unclean.leader.election.enable=TRUE|1
		t/unclean.leader.election.enable=true||0
		t/unclean.leader.election.enable=false||1
		t/unclean.leader.election.enable=false|t/unclean.leader.election.enable=fal|1
		t/max.message.bytes=1 /num.io.threads=3||0
		|t/of.a.newer.release=1|1
		/plugin.size=1||1
		1/log.cleaner.threads=0||1
	END
}

@test "every running broker must agree on what a topic inherits" {
	between t/retention.ms=7200000 ""
	meanwhile '.files["2"] = {"log.retention.hours": "168", "log.retention.minutes": "1"}'
	run_script 1
	lists '7200000 -> unset (so 604800000 or 60000): retention time may decrease'
	meanwhile '.files["2"] = {"log.retention.hours": "168"}'
	sed -i 's/^brokers=1$/brokers=3/' undo.sh
	run_script 1
	lists 'unset (so unknown or 604800000)'
}

@test "ALLOW takes single changes, CHECK changes nothing, and a second run makes no call" {
	between "t/retention.ms=9 t/retention.bytes=9" "t/retention.ms=1 t/retention.bytes=1 t/preallocate=TRUE"
	run_script 1 CHECK=yes MAY_DELETE=yes
	lists 'configs/topic/t/retention.ms  9 -> 1: would be changed'
	run_script 2 CHECK=1
	[ ! -e calls ]
	run_script 1 ALLOW='configs/topic/t/retention configs/topic/t/retention.bytes'
	[ "$(jq -c .topics.t cluster.json)" = '{"retention.ms":"9","retention.bytes":"1","preallocate":"TRUE"}' ]
	meanwhile '.topics.t.preallocate = "true"'
	run_script 0 ALLOW=configs/topic/t
	rm calls
	run_script 0
	[ "$output" = Done. ]
	[ ! -e calls ]
}

@test "min.insync.replicas needs consent while a partition has eligible leaders" {
	for resource in t ""; do
		between "$resource/min.insync.replicas=1" "$resource/min.insync.replicas=2"
		meanwhile '.ids.t.elr = "2"'
		run_script 1
		lists 'will clear the ELR'
		meanwhile '.ids.t.elr = ""'
		run_script 0
	done
	script "$TESTDATA"/cases/undo-clears-eligible-leaders/node{,@72}
	lists 'has_elr metrics'
}

@test "a key store and its password change together, or not at all" {
	store=1/listener.name.tls.ssl.keystore
	between "$store.location=new $store.password=new" "$store.location=old $store.password=old 1/num.io.threads=3"
	said 'location  value new -> old: this change depends on'
	run_script 0 MAY_DELETE=yes
	[ "$(grep -c keystore calls)" = 0 ]
	between "$store.location=new $store.password=new" "$store.location=old $store.password=old" --show-secrets
	run_script 1 "ALLOW=configs/broker/$store.location"
	lists "must be changed together with configs/broker/$store.password"
	meanwhile '.brokers["1"]["listener.name.tls.ssl.keystore.location"] = "newer"'
	run_script 1 MAY_DELETE=yes
	[ ! -e calls ]
	meanwhile '.brokers["1"]["listener.name.tls.ssl.keystore.location"] = "new"'
	run_script 0 MAY_DELETE=yes
	[ "$(jq -c '[.brokers["1"][]]' cluster.json)" = '["old","old"]' ]
}

@test "a topic that somebody else has created in between stays as it is" {
	"$KMETA_BIN/kmeta-image" -o json "$log@100" >image.json
	trials of image.json
	script --only=topics --exclude='__*' "$log@100" "$log"
	meanwhile '.ids["after-change-1"] = {id: "other", partitions: 7}'
	run_script 1 MAY_DELETE=yes
	lists 'topics/after-change-1  partitions 0 -> '
	[ "$(grep -c after-change-1 calls)" = 0 ]
	[ "$(jq -c '[.ids.orders.partitions, .topics.orders2]' cluster.json)" = '[9,{"min.insync.replicas":"2"}]' ]
	between t/max.message.bytes=1 t/max.message.bytes=2
	meanwhile '.ids.t.id = "other"'
	sed -i 's/^cluster=.*/cluster=c/' undo.sh
	printf '#!/bin/sh\necho "Cluster ID: c"\n' >kafka-cluster
	chmod +x kafka-cluster
	run_script 1
	lists 'the cluster has a different topic with this name'
}

@test "partitions that somebody has added in between stay as they are" {
	"$KMETA_BIN/kmeta-image" -o json "$log@100" >image.json
	trials of image.json
	script --only=topics --exclude='__*' "$log@100" "$log"
	meanwhile '.ids.orders.partitions = 7'
	run_script 1 MAY_DELETE=yes
	lists 'topics/orders  partitions 6 -> 9: has since been changed to 7'
	[ "$(jq .ids.orders.partitions cluster.json)" = 7 ]
}

@test "a point before the first record is refused, and a later one is no undo" {
	for point in 2020-01-01 start 1; do
		script -q "$log" "$log@$point"
		[ "$status" -eq 2 ]
		[ -z "$output" ]
		said "before the cluster's first record"
	done
	script "$log@580" "$log"
	said 'This script is not an undo'
	lists 'This script is not an undo'
}

@test "the end of tiered storage is no call, since Kafka refuses it" {
	between t/remote.storage.enable=true ""
	said 'disabling tiered storage would delete'
	[ "$(sh undo.sh)" = "There is nothing to change." ]
}

@test "a real log: topics return empty, none goes, and the rest is listed twice" {
	script "$log" "$log@100"
	[ "$status" -eq 1 ]
	sh -n undo.sh
	[[ $output == *"--create --topic=tiny "* && $output != *"--delete "* ]]
	for line in "topics/tiny: the topic will be created empty" "topics/end: topic and configs" "scram/carol/SCRAM-SHA-256" \
		"features/metadata.version" "topics/orders: the topic will still have 9 partitions, not 6" "bulk-0: moving"; do
		said "$line"
		grep -q "^#  .*$line" undo.sh
	done
	script "$log" "$log"
	[ "$status" -eq 0 ]
	[ "$(sh undo.sh)" = "There is nothing to change." ]
}

@test "--only and --exclude narrow it" {
	script --only=acls --exclude='orders,acls/User:dave*' "$log@100" "$log"
	[ "$(grep -o 'run kafka-[a-z]*' <<<"$output" | uniq -c | xargs)" = "3 run kafka-acls" ]
	script --only=topics --exclude='after-*' "$log@100" "$log"
	[[ $output == *"orders2/min.insync.replicas unset =2"*"--topic=orders2 "* && $output != *after-change* && $output != *"run kafka-configs"* ]]
	script --stat "$log" "$log"
	[ "$status" -eq 2 ]
}

@test "secrets need --show-secrets, and never are an argument of a tool" {
	between "" '/ssl.key.password=[a]\é'
	said "hidden; use --show-secrets"
	[[ $output != *"[a]"* ]]
	between "" '/ssl.key.password=[a]\é' --show-secrets
	run_script 0 MAY_DELETE=yes
	[ "$(jq -r '.brokers[""][]' cluster.json)" = '[a]\é' ]
	[[ $output$stderr$(cat calls) != *"[a]"* ]]
	between "" /ssl.key.password=plain --show-secrets
	run_script 0 MAY_DELETE=yes
	[[ $(jq -r '.brokers[""][]' cluster.json) == plain && $(cat calls) != *plain* ]]
	between /ssl.key.password=old-one ""
	[[ $output != *old-one* ]]
}

@test "it refuses another cluster" {
	trials pair "" ""
	script "$log" "$log@580"
	printf '#!/bin/sh\necho "Cluster ID: other"\n' >kafka-cluster
	chmod +x kafka-cluster
	run_script 2
	said "b:1 belongs to cluster 'other'"
	rm kafka-cluster
	run_script 2
	said "it is another cluster"
	[ ! -e calls ]
}

@test "it goes on after a call that fails, and says Done only for what it has seen" {
	between "" "t/preallocate=true /num.io.threads=3"
	meanwhile '.refuses = ["preallocate"]'
	run_script 2
	said refused
	lists 'preallocate  unset -> true: Kafka rejected call 1'
	grep -q num.io.threads=3 calls
	meanwhile '.refuses = ["--describe --entity-type=topics"]'
	run_script 2
	lists 'preallocate  unset -> true: cannot read the current value'
	meanwhile '.refuses = [] | .ignores = ["preallocate"]'
	run_script 1
	lists 'Kafka accepted the request, but does not show the change'
}

@test "it waits for a change that the broker shows late" {
	between "" "t/preallocate=true"
	cp cluster.json before.json
	run_script 0
	mv cluster.json after.json
	jq '.ignores = ["preallocate"]' before.json >cluster.json
	printf '#!/bin/sh\n[ "$1" = 0 ] || cp after.json cluster.json\n' >./sleep
	chmod +x sleep
	run_script 0
	lists Done.
}

@test "the script runs with BusyBox, and with the awk of BSD" {
	long_test
	command -v busybox && command -v original-awk || skip "needs busybox and original-awk"
	mkdir busybox bsd
	busybox --install -s busybox
	ln -s "$(command -v original-awk)" bsd/awk
	for tools in "$PWD/busybox" "$PWD/bsd"; do
		PATH=$tools:$PATH trials settings 2 8
		PATH=$tools:$PATH trials acls 2 12
	done
}

@test "the first screen has each change as a call, with the time of what it reverts" {
	script "$log@726" "$log@600"
	head -n 24 undo.sh | grep -A1 '^#   reverts 2026-11-24T14:15:46.*(offset 725)' >listed
	[ "$(tail -n 1 listed)" = '#     kafka-configs --alter --entity-type=topics --entity-name=payments --add-config=min.insync.replicas=2' ]
}
