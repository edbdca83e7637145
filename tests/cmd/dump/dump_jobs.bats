#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# dump_jobs.bats: printing batches in parallel has the same output as with one thread.

# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../support

# Joins logs of several releases repeatedly: offsets jump, and topics are created and removed. Then come large
# batches, and the first logs again.
setup_file() {
	cd "$BATS_FILE_TMPDIR" || return
	local once=$TESTDATA/real/kraft-4.3-full/node-1/__cluster_metadata-0 i
	cat "$TESTDATA"/real/kraft-3.0/node-1/*/*.log "$once"/*.log "$TESTDATA"/generated/gen-{3.5.2,4.1.2,3.9.2}/*.log >mixed
	while [ "$(stat -c %s mixed)" -lt 1800000 ]; do
		cat mixed "$once"/*.log >longer && mv longer mixed
	done
	cp mixed 00000000000000000000.log
	for i in 600000 90000 700000; do
		"$scripts/large_batch.py" "$once"/00000000000000000000.log 00000000000000000000.log "$i"
	done
	cat mixed >>00000000000000000000.log
	cp 00000000000000000000.log damaged.log
	for i in 1500000 1900000 1900100 2400000 2800000 3900000; do
		printf '\377\0\377\0' | dd of=damaged.log bs=1 seek=$i conv=notrunc status=none
	done
}

# same OPTION...: one thread and several have the same output, messages and status
same() {
	local jobs
	"$KMETA_BIN/kmeta-dump" -j1 "$@" >one 2>one.said || echo $? >>one.said
	[ -s one ]
	for jobs in 2 5; do
		"$KMETA_BIN/kmeta-dump" -j$jobs "$@" >several 2>several.said || echo $? >>several.said
		cmp one several
		command cmp one.said several.said
	done
}

@test "a sound log in each format" {
	long_test
	cd "$BATS_FILE_TMPDIR"
	for format in text json kafka; do
		same -o $format 00000000000000000000.log
		same -o $format --batch --show-secrets 00000000000000000000.log
	done
	same --color=always 00000000000000000000.log
}

@test "a damaged log: up to the damage, or with --salvage" {
	cd "$BATS_FILE_TMPDIR"
	for format in $(share text json kafka); do
		same -o $format damaged.log
		same -o $format --salvage damaged.log
	done
}

@test "a limit, filters, and --dialect" {
	long_test
	cd "$BATS_FILE_TMPDIR"
	same -o json -n 1 00000000000000000000.log
	same -o json -n 29000 00000000000000000000.log
	same -n 31234 --salvage damaged.log
	same -o kafka --type=partition 00000000000000000000.log
	same -o text --batch --type=topic,partition 00000000000000000000.log
	same -o json --broker=11 --salvage damaged.log
	same --topic=orders 00000000000000000000.log
	same -o json --grep=orders --salvage damaged.log
	same --fold 00000000000000000000.log
	same -o json --dialect=3.0 00000000000000000000.log
}

@test "topics that are created, renamed and deleted" {
	cd "$BATS_TEST_TMPDIR"
	"$scripts/named_log.py" named.log 2200000
	same named.log
	same --batch --color=always named.log
	same --type=partition_change named.log
	same --topic='again-7*' named.log
	same --grep=topic-30 named.log
	"$scripts/named_log.py" damaged.log 1500000 damaged
	same --salvage damaged.log
}

@test "damage after the limit is not reported" {
	local records
	cd "$BATS_FILE_TMPDIR"
	records=$("$KMETA_BIN/kmeta-dump" -j1 -o json damaged.log 2>/dev/null | wc -l)
	same -o json -n "$records" damaged.log
	run ! grep CRC several.said
	same -o kafka -n $((records - 3)) damaged.log
	same -o kafka -n $((records - 3)) damaged.log 00000000000000000000.log
}

# named_log.py writes no batch that is large enough for several threads.
@test "a topic that was removed just before the first record" {
	python3 - <<'PYTHON'
from kit.batches import batch
from kit.replays import topic

removal = b'\x01\x09\x00' + topic(b'', 0)[4:]
change = b'\x01\x05\x00' + bytes(4) + topic(b'', 0)[4:-1] + b'\x01\x01\x04' + bytes(4)
with open('00000000000000000000.log', 'wb') as file:
    file.write(batch([topic(b'orders', 0), removal]) + batch([change] * 30000, offset=2))
PYTHON
	same --offset=2.. 00000000000000000000.log
	run ! grep orders several
}

@test "standard input, several addresses, and a directory" {
	cd "$BATS_FILE_TMPDIR"
	same -o kafka 00000000000000000000.log damaged.log
	same -o json "$log" 00000000000000000000.log
	"$KMETA_BIN/kmeta-dump" -j1 -o json 00000000000000000000.log >one || true
	"$KMETA_BIN/kmeta-dump" -j3 -o json - <00000000000000000000.log >several || true
	cmp one several
}

@test "a closed pipe is not an error" {
	cd "$BATS_FILE_TMPDIR"
	"$KMETA_BIN/kmeta-dump" -j3 -q -o json 00000000000000000000.log 2>said | head -n 1 >first
	[ -s first ]
	[ ! -s said ]
}

@test "a wrong number of jobs" {
	dump -j0 "$log"
	[ "$status" -eq 2 ]
	said '--jobs'
	dump -j65 "$log"
	[ "$status" -eq 2 ]
}
