#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# kafka_words.bats: the options and names of Kafka's own tools.
# shellcheck disable=SC2154,SC2086 # variables come from support.bash and bats; options are words
load ../support

PATH=$KMETA_BIN:$PATH

@test "the options of kafka-dump-log print what its release 4.3.1 printed, by cksum" {
	cd "$log"
	while read -r sum size options; do
		[ "$(kmeta dump --show-secrets $options --files "${segment##*/},${checkpoint##*/}" | cksum)" = "$sum $size" ]
	done <<-END
		2713658926 15698
		1635525876 63313 --deep-iteration
		2713658926 15698 --skip-record-metadata
		3506319446 16190 --deep-iteration --skip-record-metadata
		396770971 172360 --cluster-metadata-decoder --print-data-log --deep-iteration --max-message-size 100
		2954355993 125722 --cluster-metadata-decoder --skip-record-metadata
		4276699889 18361 --cluster-metadata-decoder --max-bytes 5000
		2691539255 142 --max-bytes 1
	END
	run -2 --separate-stderr kmeta dump --offsets-decoder --files "$segment"
	said "reads only the metadata log"
	run -2 --separate-stderr kmeta dump --index-sanity-check --files "$segment"
	said "kmeta verify"
	run -2 kmeta dump --files ,
}

@test "a snapshot is read by kmeta image" {
	diff <(kmeta image brokers --snapshot "$checkpoint") <(kmeta image "$checkpoint" brokers)
}

@test "names of classes, features and principals" {
	diff <(offsets --type=PartitionChangeRecord,NoOp,AccessControlEntryRecord "$log") \
		<(offsets --type=PARTITION_CHANGE,NO_OP,ACCESS_CONTROL_ENTRY "$log")
	diff <(kmeta history "$log" metadata.version) <(kmeta history "$log" features/metadata.version)
	[ "$(kmeta history --json "$log" User:carol | jq -r .entity | sort -u | xargs)" = "acl scram" ]
	run -1 kmeta history "$log" User:svc/host@REALM
	python3 "$scripts/hostile_log.py" odd.log ClientQuota metadata.version
	[ "$(kmeta history odd.log ClientQuota metadata.version | grep -c '+ topics/')" -eq 2 ]
}

@test "--tail is tail" {
	for options in "" --topic=payments --type=CONFIG --grep=tiny --offset=..400; do
		for n in 3 500; do
			diff <(kmeta dump --tail=$n $options "$log") <(kmeta dump $options "$log" | tail -n $n)
		done
	done
	diff <(kmeta history --tail=4 "$log" orders) <(kmeta history "$log" orders | tail -n 4)
	"$KMETA_BIN/kmeta" dump --json --tail=2 --follow "$log" >followed 3>&- &
	follower=$!
	eventually grep -q '^{"offset":1173,' followed
	eventually is_waiting "$follower"
	[ "$(jq .offset followed | xargs)" = "1172 1173" ]
	gzip <"$segment" >segment.gz
	diff <(kmeta dump --tail=1 segment.gz) <(kmeta dump --tail=1 "$segment")
}

@test "the filters of kafka-topics" {
	for pair in unavailable:leaderless under-replicated:under-replicated under-min-isr:under-min-isr; do
		diff <(kmeta image "--${pair%:*}-partitions" "$log@901") <(kmeta image "--${pair#*:}" "$log@901")
	done
	diff <(kmeta image --at-min-isr-partitions "$log@901" --topic orders | cut -d' ' -f1) \
		<(kmeta image "$log@901" 'orders/*' | grep -E ' isr=\[[0-9]+\]' | cut -d' ' -f1)
	[ "$(kmeta topics -o csv --topics-with-overrides --exclude-internal "$log" | cut -d, -f1 | xargs)" = \
		"topic after-change-1 orders orders2 while-12-is-down" ]
}

@test "all segments of a directory are its log, and some of them are a part of it" {
	diff <(kmeta image -q "$log"/*.log orders) <(kmeta image "$log" orders)
	diff <(kmeta history -q "$log"/*.log orders) <(kmeta history "$log" orders)
	[[ $(kmeta "$log"/*.log 2>&1) != *"CAN WIN"* ]]
	diff <(kmeta image -q "$log"/*0.log orders) <(kmeta image "$log@1148" orders)
	run -2 --separate-stderr kmeta image --partial "$log"/*0.log
	said "use kmeta diff. To read several segments, specify their directory"
}
