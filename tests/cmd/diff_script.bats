#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# diff_script.bats: the script of kmeta-diff -o sh, with tools that only record their words.

# shellcheck disable=SC2154,SC2016 # variables come from support.bash and bats; tools get their own $1
load support

trials() {
	python3 -B "$BATS_TEST_DIRNAME/alter_trials.py" "$KMETA_BIN/kmeta-diff" "$@"
}

script() {
	run --separate-stderr "$KMETA_BIN/kmeta-diff" -o sh "$@"
	printf '%s\n' "$output" >undo.sh
	output=${output%%# ---- the same*}
}

between() {
	trials pair "$1" "$2"
	script "${@:3}" from.log to.log
}

run_script() {
	run --separate-stderr env PATH=".:$PATH" BOOTSTRAP=b:1 sh undo.sh
}

@test "random states: the script arrives, and in between gives no right and no retention of neither state" {
	trials random 1 80
}

@test "ACLs share calls" {
	[ "$(trials many)" -le 40 ]
}

@test "what can delete records needs MAY_DELETE, and nothing else does" {
	while IFS='|' read -r from to guarded; do
		between "$from" "$to"
		[ "$(grep -c 'if may_delete' <<<"$output")" = "$guarded" ] || { echo "$from -> $to" && false; }
	done <<-END
		t/retention.bytes=9|t/retention.bytes=10|0
		t/retention.bytes=-1|t/retention.bytes=10|1
		t/retention.ms=9 /log.retention.ms=9|/log.retention.ms=9|0
		t/retention.ms=9 /log.retention.ms=9 1/log.retention.ms=1|/log.retention.ms=9 1/log.retention.ms=1|1
		t/cleanup.policy=compact||1
		|/log.cleanup.policy=compact|1
		t/min.compaction.lag.ms=9223372036854775807|t/min.compaction.lag.ms=5|1
		t/remote.storage.enable=true|t/remote.storage.enable=false|1
		t/remote.storage.enable=false||0
		|t/unclean.leader.election.enable=TRUE|1
		t/unclean.leader.election.enable=true||0
		t/unclean.leader.election.enable=false||1
		t/unclean.leader.election.enable=false|t/unclean.leader.election.enable=FALSE|0
		t/unclean.leader.election.enable=false|t/unclean.leader.election.enable=fal|1
		t/unclean.leader.election.enable=false|t/unclean.leader.election.enable=maybe|1
	END
	between t/retention.ms=9 t/retention.ms=1
	run_script
	[ "$status" -eq 0 ]
	said "skipped without MAY_DELETE=yes: ~ configs/topic/t/retention.ms"
	[ ! -e calls ]
}

@test "a real log: topics return empty, none goes, and the rest is listed twice" {
	script "$log" "$log@100"
	[ "$status" -eq 1 ]
	sh -n undo.sh
	[[ $output == *"--create --if-not-exists --topic=tiny "* && $output != *"--delete "* ]]
	for line in "topics/tiny: is created empty" "topics/end: stays with its settings" "scram/carol/SCRAM-SHA-256" \
		"features/metadata.version" "topics/orders: keeps its 9 partitions instead of 6" "bulk-0: the placement"; do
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
	[[ $output == *"--topic=orders2 "*"--config min.insync.replicas=2"* && $output != *after-change* && $output != *kafka-configs* ]]
	script --stat "$log" "$log"
	[ "$status" -eq 2 ]
}

@test "secrets need --show-secrets, and never are an argument of a tool" {
	between "" '/ssl.key.password=[a]\é'
	said "hidden without --show-secrets"
	[[ $output != *"[a]"* ]]
	between "" '/ssl.key.password=[a]\é' --show-secrets
	printf '#!/bin/sh\ncat "${4#*=}" >got\n' >kafka-configs.sh
	run_script
	[ "$(cat got)" = 'ssl.key.password=[a]\u005c\u00e9' ]
}

@test "it refuses another cluster and another topic, and stops at the first error" {
	trials pair "" ""
	script "$log" "$log@580"
	printf '#!/bin/sh\necho "Cluster ID: other"\n' >kafka-cluster
	chmod +x kafka-cluster
	run_script
	[ "$status" -eq 2 ]
	said "b:1 is the cluster 'other'"
	rm kafka-cluster
	run_script
	[ "$status" -eq 2 ]
	said "has no topic payments with the id"
	[ ! -e calls ]
	between "" "t/segment.ms=1 /num.io.threads=3"
	printf '#!/bin/sh\necho refused; echo >>calls; exit 1\n' >kafka-configs.sh
	run_script
	[ "$status" -eq 2 ]
	said refused
	[ "$(wc -l <calls)" -eq 1 ]
}

@test "a second run leaves out what is deleted already" {
	between "t/flush.ms=1 t/segment.ms=1" t/flush.messages=2
	printf '#!/bin/sh\ncase $* in *flush.ms*) echo "Invalid config(s): flush.ms"; exit 1; esac; echo "$@" >calls\n' >kafka-configs.sh
	run_script
	[ "$status" -eq 0 ]
	grep -q -- '--add-config=flush.messages=2 --delete-config=segment.ms --bootstrap-server b:1$' calls
}
