#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# fetch_retain.bats: kmeta-fetch --retain keeps its bound, and every moment that it keeps can be restored.

# shellcheck disable=SC2154,SC2034 # variables come from and go to support.bash and bats
load ../support
load ../fetch

PATH=$KMETA_BIN:$PATH

# serve_records EXPRESSION: serves a log with this list of records of Python, one a minute up to now
serve_records() {
	mkdir served
	python3 - >served/00000000000000000000.log <<-END
		import sys, time
		from hostile_log import record
		from kit.batches import batch, compact
		def settings(count):
		    return [bytes([1, 4, 0, 4, 1]) + compact(b'log.retention.ms') + compact(b'%d' % i) + bytes(1) for i in range(count)]
		def empty(type):
		    return bytes([1, type, 0, 0])
		values = [record(b'level 21', 0), *$1]
		for offset, value in enumerate(values):
		    sys.stdout.buffer.write(batch([value], offset=offset, time=int(time.time() - 60 * (len(values) - offset)) * 1000))
	END
	served=served
	serve
}

# checkpoints OFFSET...: puts checkpoints into the copy, as if they had been fetched
checkpoints() {
	for offset in "$@"; do
		kmeta recover -q --force --out="$(printf %020d "$offset")-0000000001.checkpoint" "$served@$offset"
	done
	mv ./*.checkpoint copy/$name
}

size() {
	cat copy/fetch.json copy/$name/* | wc -c
}

# restorable: the copy begins with a checkpoint, and has the states of the source from there to its end
restorable() {
	local start end offset
	start=$(jq .startOffset copy/fetch.json)
	end=$(jq .endOffset copy/fetch.json)
	ls copy/$name/"$(printf %020d "$start")"-*.checkpoint
	for offset in "$start" $(((start + end) / 2)) "$end"; do
		diff <(records_of "copy@$offset") <(records_of "${served:-$log}@$offset")
	done
	kmeta verify -q --fail-on=error copy
}

@test "a size is a bound, although the leader has no checkpoint" {
	serve_records 'settings(2999)'
	fetch "$at" --out copy --retain 40K
	[ "$status" -eq 0 ]
	[[ $(size) -le 40960 && $(size) -gt 25000 && $stderr != *exceeds* ]]
	restorable
	[ "$(jq .endOffset copy/fetch.json)" -eq 3000 ]
}

@test "the bound holds for a real log" {
	serve
	kmeta fetch -q "$at" --out copy --retain 80K
	[ "$(size)" -le 81920 ]
	restorable
}

@test "a checkpoint of its own is never inside a transaction" {
	serve_records '[empty(23), *settings(30), empty(24)] * 20'
	fetch "$at" --out copy --retain 16K
	[[ $status = 0 && $(size) -le 16384 && $stderr != *exceeds* ]]
	[ $(($(jq .startOffset copy/fetch.json) % 32)) -eq 1 ]
}

@test "a copy with one large segment is cut to the bound, and goes on" {
	echo 2900 >hw
	serve_records 'settings(2999)'
	serve --high-watermark hw
	fetch "$at" --out copy
	checkpoints 500 2500
	fetch "$at" --out copy --retain 20K
	[[ $status = 0 && $(size) -le 20480 && $(size) -gt 12000 ]]
	restorable
	echo 3000 >hw
	fetch "$at" --out copy --retain 20K
	[[ $status = 0 && $(size) -le 20480 ]]
	restorable
}

@test "a bound below one checkpoint is said at once, also with --quiet" {
	serve
	fetch "$at" --out copy --checkpoints
	cp "$checkpoint" copy/$name
	fetch "$at" -q --out copy --retain 4K
	[[ $status = 0 && ${#stderr_lines[@]} = 1 ]]
	said "the backup exceeds --retain=4096: the snapshot is $(stat -c %s "$checkpoint") bytes"
	restorable
}

@test "records that kmeta does not know are never replaced by a checkpoint of its own" {
	serve_records '[empty(99), *settings(300)]'
	fetch "$at" -q --out copy --retain 10K
	[ "$status" -eq 0 ]
	said "segments will be retained until the leader's next snapshot"
	same_log served
}

@test "a time keeps all its moments, and few checkpoints" {
	serve_records 'settings(1499)'
	fetch "$at" --out copy
	checkpoints $(seq 420 20 1480)
	cp -r copy/$name before
	fetch "$at" --out copy --checkpoints
	diff -r before copy/$name
	fetch "$at" --out copy --retain 16h
	[ "$status" -eq 0 ]
	[ "$(jq .startOffset copy/fetch.json)" -eq 540 ]
	[ "$(find copy -name '*.checkpoint' | wc -l)" -eq 17 ]
	restorable
}

@test "the checkpoint after a gap is not thinned out" {
	serve_records 'settings(299)'
	fetch "$at" --out copy --segment-bytes 2K
	checkpoints 10 200 220 290
	rm "$(find copy -name '*.log' | sort | sed -n 5p)"
	fetch "$at" --out copy --retain 30d
	[ "$(cd copy/$name && echo ./*.checkpoint | grep -oE '[1-9][0-9]+-' | tr -d '\n')" = 10-200-290- ]
}
