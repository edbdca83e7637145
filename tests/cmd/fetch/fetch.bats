#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# fetch.bats: kmeta-fetch against a controller in Python that serves a real log, with faults on request.

# shellcheck disable=SC2154,SC2034 # variables come from and go to support.bash and bats
load ../support
load ../fetch

# ---- the copy ----

@test "a copy has the same bytes as the log, and names its source" {
	serve
	fetch "$at" --out copy
	[ "$status" -eq 0 ]
	[ -z "$output" ]
	said "$at is the leader: controller 1, epoch 3"
	said "copy ends at offset 1174, epoch 3, high watermark 1174"
	same_log
	[ "$(ls copy/$name)" = 00000000000000000000.log ]
	[ "$(jq -c '[.clusterId, .leader, .leaderEpoch, .highWatermark, .startOffset, .endOffset, .lastEpoch]' copy/fetch.json)" = \
		'["a1B2c3D4e5F6g7H8i9J0kQ",1,3,1174,0,1174,3]' ]
	[ "$(stat -c %a copy copy/fetch.json copy/$name/*.log | tr '\n' ' ')" = "700 600 600 " ]
	"$KMETA_BIN/kmeta-verify" copy | grep -q "note .*a kmeta-fetch backup has no meta.properties"
}

@test "releases before 3.7, which name neither the cluster nor the leader's address" {
	serve --release 3.3
	fetch "$at" --out copy
	[ "$status" -eq 0 ]
	same_log
	[ "$(jq -c .clusterId copy/fetch.json)" = null ]
}

@test "a log that begins with a checkpoint: the oldest, or the newest with --latest" {
	mkdir served
	cp "$log"/*0580*.checkpoint "$log"/00000000000000000730.log "$log"/00000000000000001148.log served
	cp "$log"/00000000000000000310.log served
	cp "$checkpoint" served/00000000000000000730-0000000002.checkpoint
	served=served
	serve --log-start 580
	fetch "$at" --out copy
	[ "$status" -eq 0 ]
	cmp copy/$name/00000000000000000580-0000000002.checkpoint "$checkpoint"
	[ "$(ls copy/$name | tr '\n' ' ')" = "00000000000000000580-0000000002.checkpoint 00000000000000000580.log " ]
	[ "$(offsets copy/$name | head -n 1)" -eq 580 ]
	[ "$(offsets copy/$name | tail -n 1)" -eq 1173 ]
	fetch "$at" --out latest --latest
	[ "$status" -eq 0 ]
	[ "$(ls latest/$name | head -n 1)" = 00000000000000000730-0000000002.checkpoint ]
	[ "$(offsets latest/$name | head -n 1)" -eq 730 ]
	fetch "$at" --out copy --checkpoints
	[ "$status" -eq 0 ]
	[ -e copy/$name/00000000000000000730-0000000002.checkpoint ]
}

@test "a copy has no records above the high watermark" {
	echo 600 >hw
	serve --high-watermark hw
	fetch "$at" --out copy
	[ "$status" -eq 0 ]
	[ "$(offsets copy/$name | tail -n 1)" -le 599 ]
	[ "$(offsets copy/$name | tail -n 1)" -gt 500 ]
	echo 900 >hw
	fetch "$at" --out copy
	[ "$status" -eq 0 ]
	[ "$(offsets copy/$name | tail -n 1)" -lt 900 ]
	rm hw && echo 1174 >hw
	fetch "$at" --out copy
	same_log
}

@test "a leader that does not know the high watermark yet is asked again" {
	echo -1 >hw
	serve --high-watermark hw
	(eventually grep -q 'no high watermark' "$errors" && echo 1174 >hw.new && mv hw.new hw) 3>&- &
	fetch "$at" --out copy
	[ "$status" -eq 0 ]
	same_log
	echo -1 >hw
	fetch "$at" --out other --timeout 500ms
	[ "$status" -eq 2 ]
	said "is not sending committed records"
}

@test "the incomplete end left by a killed run is removed, and other bytes are never changed" {
	serve
	fetch "$at" --out copy
	truncate -s -30 copy/$name/*.log
	touch copy/$name/00000000000000000580-0000000002.checkpoint.part
	fetch "$at" --out copy
	[ "$status" -eq 0 ]
	said "truncated "
	same_log
	[ "$(ls copy/$name)" = 00000000000000000000.log ]
	head -c 100 /dev/zero >>copy/$name/00000000000000000000.log
	fetch "$at" --out copy
	[ "$status" -eq 0 ]
	said "truncated 100 bytes"
	same_log
	printf x | dd of=copy/$name/00000000000000000000.log bs=1 seek=20000 conv=notrunc status=none
	cp copy/$name/*.log before
	fetch "$at" --out copy
	[ "$status" -eq 2 ]
	said "the backup is corrupt; nothing was changed. Run"
	cmp before copy/$name/*.log
}

@test "a full disk: reported, and the next run continues from there" {
	serve
	(
		trap '' XFSZ
		ulimit -f 40
		! "$KMETA_BIN/kmeta-fetch" -q "$at" --out copy 2>full
	)
	grep -q "cannot write: File too large" full
	[ "$(wc -l <full)" -eq 1 ]
	fetch "$at" --out copy
	[ "$status" -eq 0 ]
	said "truncated"
	same_log
}

@test "segments have the requested size, and a copy continues in the last one" {
	serve
	fetch "$at" --out copy --segment-bytes 20K
	[ "$status" -eq 0 ]
	same_log
	[ "$(ls copy/$name | wc -l)" -ge 4 ]
	[ "$(stat -c %s copy/$name/*.log | sort -n | tail -n 1)" -le 20480 ]
	truncate -s 0 "$(ls copy/$name/*.log | tail -n 1)"
	fetch "$at" --out copy --segment-bytes 20K
	[ "$status" -eq 0 ]
	same_log
	"$KMETA_BIN/kmeta-verify" --skip=start copy/$name
}

@test "standard output: a checkpoint and batches, for other commands" {
	serve
	"$KMETA_BIN/kmeta-fetch" -q "$at" --out - >stream
	cmp stream <(all_of "$log")
	cmp stream <("$KMETA_BIN/kmeta-fetch" -q "$at" -o -)
	diff <("$KMETA_BIN/kmeta-image" -o records - <stream) <("$KMETA_BIN/kmeta-image" --from-log -o records "$log")
	mkdir served
	cp "$checkpoint" "$log"/00000000000000000310.log "$log"/00000000000000000730.log "$log"/00000000000000001148.log served
	served=served
	serve --log-start 580
	"$KMETA_BIN/kmeta-fetch" -q "$at" --out - >stream
	cmp -n "$(stat -c %s "$checkpoint")" stream "$checkpoint"
	diff <("$KMETA_BIN/kmeta-image" -o records - <stream) <("$KMETA_BIN/kmeta-image" -o records "$log")
	"$KMETA_BIN/kmeta-fetch" -q "$at" --out - | head -c 100 >/dev/null
}

# ---- copies that cannot be continued ----

@test "another cluster, found by its id or by its log: the copy does not change" {
	serve
	fetch "$at" --out copy --cluster-id zzzzzzzzzzzzzzzzzzzzzz
	refused "cluster ID mismatch: got a1B2c3D4e5F6g7H8i9J0kQ, expected zzzzzzzzzzzzzzzzzzzzzz"
	fetch "$at" --out copy
	find copy -type f -exec sha256sum {} + >before
	serve --cluster other-cluster
	fetch "$at" --out copy
	[ "$status" -eq 2 ]
	said "cluster ID mismatch: got other-cluster"
	serve --cluster other-cluster --release 3.3
	fetch "$at" --out copy
	[ "$status" -eq 2 ]
	said INCONSISTENT_CLUSTER_ID
	mkdir served
	cp "$log"/00000000000000000000.log served
	served=served
	serve --epoch 9
	fetch "$at" --out copy
	[ "$status" -eq 2 ]
	said "log divergence at offset"
	said "the backup in copy was not changed"
	rm -r served && mkdir served
	head -c 300 "$log"/00000000000000000000.log >served/00000000000000000000.log
	serve
	fetch "$at" --out copy
	[ "$status" -eq 2 ]
	said "$at: the epoch decreased to 1 (was"
	said "the quorum has lost"
	find copy -type f -exec sha256sum {} + | diff before -
}

@test "a log with other bytes at the same offsets is another log" {
	serve --release 3.3
	fetch "$at" --out copy
	mkdir served
	cp "$log"/*.log served
	# The last batch has another time, and a correct checksum.
	python3 - served/00000000000000001148.log <<-'END'
		import sys
		from kit.batches import batches
		*_, last = batches(sys.argv[1])
		last.path.write_bytes(last.path.read_bytes()[:last.position] + last.changed(first_time=last.first_time ^ 1))
	END
	served=served
	serve --release 3.3
	fetch "$at" --out copy
	[ "$status" -eq 2 ]
	said "batch mismatch at offset 1173: the quorum belongs to a different"
}

@test "a quorum that deleted the next records: reported, or skipped with --over-gap" {
	echo 300 >hw
	serve --high-watermark hw
	fetch "$at" --out copy
	mkdir served
	cp "$checkpoint" "$log"/00000000000000000310.log "$log"/00000000000000000730.log "$log"/00000000000000001148.log served
	served=served
	serve --log-start 580
	cp -r copy before
	fetch "$at" --out copy
	[ "$status" -eq 2 ]
	said "the leader has deleted the records after offset 295: its log starts at 580"
	said "use --over-gap to fetch the remaining records"
	diff -r before copy
	fetch "$at" --out copy --over-gap
	[ "$status" -eq 0 ]
	said "offsets 295 to 579 are lost"
	[ "$(ls copy/$name | tr '\n' ' ')" = "00000000000000000000.log 00000000000000000580-0000000002.checkpoint 00000000000000000580.log " ]
	fetch "$at" --out copy
	[ "$status" -eq 0 ]
	[ "$(jq -c .gaps copy/fetch.json)" = '[{"firstOffset":295,"lastOffset":579}]' ]
	run -0 "$KMETA_BIN/kmeta-verify" -q copy/$name
	[ -z "$output" ]
}

# restarted LOG-START: serves the log from there, and one checkpoint of a later epoch
restarted() {
	mkdir -p served
	cp "$log"/*.log served
	"$KMETA_BIN/kmeta-recover" -q --force --out=served/00000000000000001160-0000000003.checkpoint "$log@1160"
	served=served
	serve --log-start "$1" --epoch 40
}

@test "a restarted leader, whose log begins at no checkpoint, gives all of it" {
	served=$TESTDATA/cases/fetch-from-restarted-leader/served
	serve --log-start 100
	fetch "$at" --out copy
	[ "$status" -eq 0 ]
	said "records before offset 130 were fetched, but there is no earlier snapshot, so the state before that offset is unknown"
	same_log "$served"
	"$KMETA_BIN/kmeta-verify" -q copy
	"$KMETA_BIN/kmeta-fetch" -q "$at" --out - | "$KMETA_BIN/kmeta-image" - configs | grep 1000139
	rm -r copy
	restarted 310
	fetch "$at" --out copy --max-rate 100K
	[ "$status" -eq 0 ]
	cmp <(all_of copy/$name) <(cat "$log"/*{0310,0730,1148}.log)
	diff <(records_of copy) <(records_of "$log")
}

@test "a copy that ends before the epoch of the oldest checkpoint goes on, unless the log is another" {
	echo 600 >hw
	serve --high-watermark hw
	fetch "$at" --out copy
	cp -r copy other
	restarted 310
	fetch "$at" --out copy
	[ "$status" -eq 0 ]
	same_log
	# The epoch of the last batch is outside of its checksum.
	position=$("$KMETA_BIN/kmeta-dump" -o json --batch other | tail -n 1 | jq .batch.position)
	printf '\1' | dd of=other/$name/00000000000000000000.log bs=1 seek=$((position + 15)) conv=notrunc status=none
	fetch "$at" --out other --over-gap
	[ "$status" -eq 2 ]
	said "offset 599 has epoch 2 in this quorum's log, expected 1"
}

@test "--over-gap gets all that a restarted leader has, also after a kill" {
	echo 200 >hw
	serve --high-watermark hw
	fetch "$at" --out copy
	restarted 310
	touch copy/$name/00000000000000000310.log
	fetch "$at" --out copy --over-gap
	[ "$status" -eq 0 ]
	cmp copy/$name/00000000000000000310.log <(cat "$log"/*{0310,0730,1148}.log)
	[ "$(jq .gaps[].lastOffset copy/fetch.json)" = 309 ]
	"$KMETA_BIN/kmeta-verify" -q copy
	"$KMETA_BIN/kmeta-report" -o json copy >events
	[ "$(jq -s 'map(.offset | select(. >= 200)) | min' events)" = 310 ]
}

@test "a directory that is not a copy, and one that another run is writing" {
	serve
	cp -r "$log/.." node
	find node -type f -exec sha256sum {} + >before
	fetch "$at" --out node
	[ "$status" -eq 2 ]
	said "not a kmeta-fetch backup: the directory has a metadata log but no fetch.json"
	find node -type f -exec sha256sum {} + | diff before -
	fetch "$at" --out copy
	exec 9<copy/$name
	flock 9
	fetch "$at" --out copy
	[ "$status" -eq 2 ]
	said "another kmeta-fetch is writing to this directory"
	exec 9<&-
	echo '{' >copy/fetch.json
	fetch "$at" --out copy
	[ "$status" -eq 2 ]
	said "cannot read fetch.json"
	touch file
	fetch "$at" --out file
	[ "$status" -eq 2 ]
	fetch "$at" --out missing/copy
	[ "$status" -eq 2 ]
	said "No such file"
}

# ---- leaders ----

@test "a follower names the leader and its address" {
	serve --node 2 --leader 2
	leader=$port
	serve --node 1 --leader 2 --leader-port "$leader"
	fetch "$at" --out copy
	[ "$status" -eq 0 ]
	said "localhost:$leader is the leader: controller 2"
	same_log
}

@test "releases before 3.7 do not give the address: the user must name all controllers" {
	serve --node 2 --leader 2 --release 3.3
	leader=$port
	serve --node 1 --leader 2 --release 3.3
	fetch "$at" --out copy --timeout 500ms
	refused "reports controller 2 as the leader" "(address: unknown); specify all controller addresses"
	fetch "$at,localhost:$leader" --out copy
	[ "$status" -eq 0 ]
	same_log
}

@test "without a leader, the search ends" {
	serve --leader -1
	fetch "$at" --out copy --timeout 500ms
	refused "no active controller" "no known leader"
}

@test "a follower without a leader waits for the next one" {
	echo 600 >hw
	serve --high-watermark hw
	first=$port
	serve
	second=$port
	kill "${servers[1]}"
	"$KMETA_BIN/kmeta-fetch" "localhost:$first,localhost:$second" --out copy --follow --timeout 1s 2>notes 3>&- &
	follower=$!
	eventually grep -q "is the leader: controller 1" notes
	eventually test -s copy/$name/00000000000000000000.log
	kill "${servers[0]}"
	eventually grep -q "looking for the leader" notes
	kill -TERM "$follower"
	wait "$follower"
	[ "$(offsets copy/$name | tail -n 1)" -eq 599 ]
	[ "$(jq .endOffset copy/fetch.json)" -eq 600 ]
}

# ---- following ----

@test "--follow continues as records are committed, and ends with a signal" {
	echo 600 >hw
	serve --high-watermark hw
	"$KMETA_BIN/kmeta-fetch" "$at" --out copy --follow 2>notes 3>&- &
	follower=$!
	eventually eval '[ "$(offsets copy/$name 2>/dev/null | tail -n 1)" = 599 ]'
	"$KMETA_BIN/kmeta-dump" -o json --follow copy >records 3>&- &
	reader=$!
	servers+=("$reader")
	echo 1000 >hw.new && mv hw.new hw
	eventually eval '[ "$(offsets copy/$name 2>/dev/null | tail -n 1)" -gt 900 ]'
	echo 1174 >hw.new && mv hw.new hw
	eventually grep -q '^{"offset":1173,' records
	kill -INT "$follower"
	wait "$follower"
	same_log
	kill "$reader"
	diff <(jq -c .offset records) <(offsets "$log")
	[ "$(jq .endOffset copy/fetch.json)" -eq 1174 ]
	grep -q "copy ends at offset 1174" notes
}

# ---- status ----

@test "--status prints voters and observers; status 1 if no majority is up to date" {
	serve
	fetch --status "$at"
	[ "$status" -eq 0 ]
	[[ $output == *"voters          3 of 3 caught up"* ]]
	[[ $output == *"CONTROLLER://localhost:$port"* ]]
	[[ $output == *observer* ]]
	run -1 grep -E '[[:blank:]]$' <<<"$output"
	fetch --status -o json "$at"
	[ "$(jq -c '[.clusterId, .leader, .epoch, .highWatermark, .voters, .votersInStep, (.replicas | length)]' <<<"$output")" = \
		'["a1B2c3D4e5F6g7H8i9J0kQ",1,3,1174,3,3,4]' ]
	[ "$(jq -c '[.replicas[3] | .voter, .lag, .leader]' <<<"$output")" = '[false,3,false]' ]
	serve --lag 60000
	fetch --status -o json "$at"
	[ "$status" -eq 1 ]
	[ "$(jq .votersInStep <<<"$output")" -eq 1 ]
	serve --release 3.3
	fetch --status "$at"
	[ "$status" -eq 0 ]
	serve --faults control
	fetch --status "$at"
	[ "$status" -eq 0 ]
	[[ $output != *$'\033'* ]]
}

# ---- the command line ----

@test "mistakes on the command line" {
	for arguments in "" "localhost:1" "localhost:1 localhost:2 --out copy" "localhost --out copy" "host:0 --out copy" \
		"host:70000 --out copy" "a:1,, --out copy" "::1:9093 --out copy" "h:1 --out copy --timeout 5" \
		"h:1 --out copy --retain x" "h:1 --out copy --segment-bytes 4GiB" "h:1 --out copy --max-rate 0" \
		"h:1 --status --out copy" "h:1 --status -f" "h:1 --out copy -o xml" "h:1 --out - --checkpoints"; do
		# shellcheck disable=SC2086 # words
		fetch $arguments
		echo "$arguments: $stderr"
		refused "kmeta-fetch: "
	done
	for option in out follow status retain command-config cluster-id; do
		"$KMETA_BIN/kmeta-fetch" --help | grep -q -- "--$option"
	done
}

@test "a leader that answers offset 0 with a checkpoint still gives its history" {
	serve --faults withholds
	fetch "$at" --out copy
	[ "$status" -eq 0 ]
	same_log
	[ -e copy/$name/00000000000000000580-0000000002.checkpoint ]
	fetch "$at" --out latest --latest
	said "the backup starts at offset 580, 2026-11-24T"
}

@test "wrong addresses before a good one are skipped" {
	serve --faults broker --release 3.3
	broker=$at
	serve --cluster zzzzzzzzzzzzzzzzzzzzzz
	other=$at
	serve
	fetch "1@$broker, 2@$other, PLAINTEXT://$at" --out copy --cluster-id=a1B2c3D4e5F6g7H8i9J0kQ
	[ "$status" -eq 0 ]
	said "$broker was skipped"
	said "$other was skipped"
	same_log
}

@test "the members of a live quorum are its leader and epoch" {
	serve --node 7 --leader 7 --epoch 41
	[ "$("$KMETA_BIN/tests/leader" "$at")" = $'-1 -1 -1\n7 41 -1' ]
}

@test "a copy that lacks only offset 0 has every state" {
	# Here offset 0 has metadata, and the election comes second.
	served=$TESTDATA/real/kraft-3.3/node-1/$name
	serve --faults withholds
	fetch "$at" --out late
	said "the backup starts at offset 1, "
	run -0 "$KMETA_BIN/kmeta-verify" late
	run -2 "$KMETA_BIN/kmeta-image" late@30
	"$KMETA_BIN/kmeta-fetch" "$at" --out - | "$KMETA_BIN/kmeta-image" - features
	served=$TESTDATA/real/upgrade-chain/final/node-1/$name
	serve --faults withholds
	fetch "$at" --out copy
	said "the backup starts at offset 1, "
	fetch "$at" --out copy
	[ "$status" -eq 0 ]
	run -0 "$KMETA_BIN/kmeta-verify" copy
	[[ $output == clean* ]]
	for question in 'image -o records LOG@30' 'image -o records --from-log LOG' 'history -q -o json LOG topics features' \
		'report -o json --only=topic-made LOG'; do
		# shellcheck disable=SC2086 # several words
		"$KMETA_BIN/kmeta" ${question/LOG/copy} >got
		# shellcheck disable=SC2086
		diff <("$KMETA_BIN/kmeta" ${question/LOG/$(nearby "$served")} | grep -v summary) <(grep -v summary got)
	done
}

@test "--status on a terminal" {
	serve
	run -0 python3 -c 'import pty, sys; sys.exit(pty.spawn(sys.argv[1:]) != 0)' "$KMETA_BIN/kmeta-fetch" --no-pager --status "$at" </dev/null
	[[ $output == *voter* ]]
}

@test "behind a forwarded port, the address that worked is tried first" {
	serve
	advertised=$errors
	serve --leader-port "$port" --faults flip
	fetch "$at" --out copy
	said "retrying"
	same_log
	run -1 grep connection "$advertised"
}

@test "the cron line in the manual makes a backup, and prints nothing" {
	serve
	run -0 as_cron kmeta-fetch.1 "$KMETA_BIN" "s/controller-1:9093/$at/"
	[ -z "$output" ]
	same_log
}
