#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# dump_damage.bats: unreadable files, full disks, damaged logs.

# shellcheck disable=SC2154,SC2034,SC2016 # variables come from and go to support.bash and bats
load ../support

# ---- unreadable files ----

# unreadable MESSAGE ADDRESS: status 2, one line on standard error, no output
unreadable() {
	local message=$1
	shift
	dump "$@"
	[ "$status" -eq 2 ]
	[ -z "$output" ]
	[ "${#stderr_lines[@]}" -eq 1 ]
	[[ $stderr == "kmeta-dump: "* ]]
	said "$message"
}

@test "a missing file" {
	unreadable "kmeta-dump: nowhere.log: cannot open: No such file or directory" nowhere.log
	unreadable "kmeta-dump: $segment/below: cannot open: Not a directory" "$segment/below"
	unreadable "an argument is empty; check for an unset shell variable" ''
}

@test "a directory without a log" {
	mkdir empty
	unreadable "kmeta-dump: empty: not a metadata or log directory" empty
	mkdir other other/orders-0
	unreadable "kmeta-dump: other: not a metadata or log directory" other
	cp "$segment" other/orders-0
	dump other
	said "found other/orders-0"
}

@test "a directory with only checkpoints" {
	mkdir only
	cp "$checkpoint" only
	dump only
	[ "$status" -eq 0 ]
	[ "$output" = "$("$KMETA_BIN/kmeta-dump" "$checkpoint")" ]
	[[ $output == *SNAPSHOT_HEADER*SNAPSHOT_FOOTER* ]]
}

@test "a file and a directory without permission to read" {
	need_nobody
	open_directory
	cp "$segment" "$public/closed.log"
	mkdir "$public/closed"
	chmod 000 "$public/closed.log" "$public/closed"
	for name in closed.log closed; do
		run --separate-stderr as_nobody "$KMETA_BIN/kmeta-dump" "$public/$name"
		[ "$status" -eq 2 ]
		said "kmeta-dump: $public/$name: cannot open"
		said "Permission denied"
	done
}

@test "an empty device is no log" {
	dump /dev/null
	[ "$status" -eq 2 ]
	[ -z "$output" ]
}

@test "an empty file is an empty log" {
	dump "$faults"/empty/*.log
	[ "$status" -eq 0 ]
	[ -z "$output" ]
	silent
}

# ---- writing ----

@test "a full disk" {
	log=$(nearby "$log") segment=$(nearby "$segment")
	[ -e /dev/full ] || skip "no /dev/full"
	for arguments in "--limit=1 $segment" "$log" "-o json $log" --help --version; do
		# shellcheck disable=SC2086 # words
		run --separate-stderr bash -c '"$0" "$@" >/dev/full' "$KMETA_BIN/kmeta-dump" $arguments
		[ "$status" -eq 2 ]
		[ "$stderr" = "kmeta-dump: cannot write: No space left on device" ]
	done
}

@test "a closed pipe is not an error" {
	for format in text json kafka; do
		run -0 bash -c 'set -o pipefail; "$0" -o "$1" "$2" "$2" "$2" 2>stderr | head -n 1 | wc -l' \
			"$KMETA_BIN/kmeta-dump" $format "$TESTDATA/real"/kraft-4.3-full/node-1
		[ "$output" -eq 1 ]
		[ ! -s stderr ]
	done
	run -0 bash -c 'set -o pipefail; "$0" "$1" 2>stderr | true' "$KMETA_BIN/kmeta-dump" "$log"
	[ ! -s stderr ]
}

# ---- damage ----

@test "damage is reported with file, byte and offset, and with advice" {
	dump "$faults"/bitflip-payload-0/*.log
	[ "$status" -eq 2 ]
	[ "${#stderr_lines[@]}" -eq 2 ]
	[[ ${stderr_lines[0]} =~ ^"kmeta-dump: $faults/bitflip-payload-0/00000000000000000000.log: byte 11726 (offset 138): CRC-32C mismatch: computed "[0-9a-f]{8}", stored "[0-9a-f]{8}$ ]]
	[ "${stderr_lines[1]}" = "kmeta-dump: stopped at corrupt data; use --salvage to continue past it" ]
	[ "${#lines[@]}" -eq 138 ]
}

@test "--salvage continues, marks doubtful records, and still ends with 2" {
	dump --salvage "$faults"/bitflip-payload-0/*.log
	[ "$status" -eq 2 ]
	said "byte 11726 (offset 138): CRC-32C mismatch: computed"
	[ "${#lines[@]}" -ge 307 ]
	[ "$(grep -c '!! CRC-32C mismatch: computed' <<<"$output")" -ge 1 ]
	[ "$("$KMETA_BIN/kmeta-dump" -o json --salvage "$faults"/bitflip-payload-0/*.log 2>/dev/null |
		jq -c 'select(.error) | .offset' | head -n 1)" = 138 ]
}

@test "reading stops at damage inside a batch, and a note names --salvage" {
	dump -o json "$faults"/count-too-high/*.log
	[ "$status" -eq 2 ]
	said "byte 258 (offset 4): the batch declares a record count of 9, but contains 3"
	said "stopped at corrupt data; use --salvage to continue past it"
	dump -o json --salvage "$faults"/count-too-high/*.log
	[ "$status" -eq 2 ]
	[ "$(jq -s 'map(.offset) | last' <<<"$output")" -eq 10 ] || [ "${#lines[@]}" -ge 5 ]
}

@test "a record that cannot be decoded is printed as a line, and reading continues" {
	dump -o json "$faults"/string-longer-than-record/*.log
	[ "$status" -eq 2 ]
	[ "$(jq -c '[.offset, (.error != null)]' <<<"$output" | paste -sd ' ')" = "[0,false] [1,true] [2,false]" ]
	[ "${#stderr_lines[@]}" -eq 1 ]
}

@test "unknown records of newer releases are printed, but the status is 2" {
	for fault in unknown-record-type unknown-record-version; do
		dump "$faults/$fault"/*.log
		[ "$status" -eq 2 ]
		said "unknown"
		[ "${#lines[@]}" -eq 3 ]
	done
}

@test "zeros at the end are a warning" {
	dump "$faults"/zeros-at-end/*.log
	[ "$status" -eq 0 ]
	[ "$stderr" = "kmeta-dump: $faults/zeros-at-end/00000000000000000000.log: byte 24565 (offset 310): 4096 trailing zero bytes, typical of a power failure or preallocation" ]
	[ "${#lines[@]}" -eq 310 ]
}

@test "missing offsets are an error" {
	dump "$faults"/offset-gap/*.log
	[ "$status" -eq 2 ]
	said "byte 95 (offset 41): records 1 to 40 are missing"
	dump --offset=0.. "$faults"/offset-gap/*.log
	[ "$status" -eq 2 ]
	dump --offset=41.. "$faults"/offset-gap/*.log
	silent
	dump "$log"
	silent
}

@test "a missing segment in the middle is an error" {
	mkdir copy
	cp "$log"/00000000000000000000.log "$log"/00000000000000000730.log copy
	dump copy
	[ "$status" -eq 2 ]
	said "copy/00000000000000000730.log: byte 0 (offset 730): records 310 to 729 are missing"
	# All existing records were printed.
	[ "${#lines[@]}" -eq $(("$(offsets "$log"/00000000000000000000.log | wc -l)" + "$(offsets "$log"/00000000000000000730.log | wc -l)")) ]
}

@test "damage in one segment, and the next one" {
	mkdir copy
	cp "$log"/*.log copy
	truncate -s -5 copy/00000000000000000310.log
	dump -o json copy
	[ "$status" -eq 2 ]
	[ "$(jq .offset <<<"$output" | tail -n 1)" -lt 730 ]
	dump -o json --salvage copy
	[ "$status" -eq 2 ]
	[ "$(jq .offset <<<"$output" | tail -n 1)" -eq 1173 ]
	[ "$(jq .offset <<<"$output" | wc -l)" -ge 1170 ]
}

@test "-o kafka reports a cut end on standard output, like kafka-dump-log" {
	dump -o kafka "$faults"/trunc-07-into-batch/*.log
	[ "$status" -eq 2 ]
	[ "${lines[-1]}" = "Found 7 invalid bytes at the end of 00000000000000000000.log" ]
}

@test "--salvage prints the same for a sound log" {
	for file in "$log" "$TESTDATA"/generated/gen-4.4.0/*.log; do
		for format in text json kafka; do
			diff <("$KMETA_BIN/kmeta-dump" -o $format "$file") <("$KMETA_BIN/kmeta-dump" -o $format --salvage "$file")
		done
	done
}

@test "a cut compressed file is printed as far as possible" {
	gzip -c "$segment" | head -c 3000 >cut.gz
	for option in '' --salvage; do
		run --separate-stderr timeout 20 "$KMETA_BIN/kmeta-dump" -o json $option cut.gz
		[ "$status" -eq 2 ]
		[ "${#lines[@]}" -gt 10 ]
		said "the compressed file is truncated"
		[ "$(grep -c 'is truncated' <<<"$stderr")" -eq 1 ]
	done
}

# ---- memory ----

@test "decompression bombs take at most 256 MiB" {
	long_test
	is_sanitized && skip "the address sanitizer takes more"
	for fault in gzip-bomb zstd-bomb; do
		for format in text json kafka; do
			run --separate-stderr bash -c 'ulimit -v 262144 -t 20; exec "$0" -o "$1" --salvage "$2"' \
				"$KMETA_BIN/kmeta-dump" $format "$faults"/$fault/00000000000000000000.log
			[ "$status" -eq 2 ]
			said "data decompresses to more than the limit of 64 MiB"
		done
	done
}

@test "memory does not grow with the log" {
	is_sanitized && skip "the address sanitizer takes more"
	for _ in $(seq 300); do
		cat "$segment"
	done >large.log
	for options in '' -ojson -okafka --reverse --salvage --fold --topic=orders; do
		# shellcheck disable=SC2086 # a word, or none
		bash -c 'ulimit -v 32768; exec "$0" "$@"' "$KMETA_BIN/kmeta-dump" -q $options large.log >out
		[ "$(wc -l <out)" -gt 300 ]
	done
	bash -c 'ulimit -v 32768; exec "$0" -q -' "$KMETA_BIN/kmeta-dump" <large.log >out
	[ "$(wc -l <out)" -eq 93000 ]
}

@test "--salvage counts the readable records of a batch only if some are not" {
	dump --salvage "$faults"/bitflip-count/*.log
	said "7 of the batch's records can be read"
	cp "$faults"/bitflip-crc/*.log cut.log
	chmod u+w cut.log
	printf '\377' | dd of=cut.log bs=1 seek=$((3058 + 61)) conv=notrunc status=none
	dump --salvage cut.log
	said "0 of the batch's 7 records can be read"
	dump --salvage "$faults"/bitflip-crc/*.log
	said "CRC-32C mismatch"
	[[ $stderr != *"records can be read"* ]]
}
