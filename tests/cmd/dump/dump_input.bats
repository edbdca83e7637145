#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# dump_input.bats: the inputs of kmeta-dump, which it never changes.

# shellcheck disable=SC2154,SC2034,SC2016 # variables come from and go to support.bash and bats
load ../support

# Prints the records alone, which must be the same for every input.
records() {
	"$KMETA_BIN/kmeta-dump" -o json --show-secrets "$@"
}

@test "a file beside its packed copy counts once" {
	cp -r "$log/.." node
	gzip -k node/*/*.log node/*/*.checkpoint
	zstd -q node/*/*310.log
	diff <(offsets node) <(offsets "$log")
	diff <("$KMETA_BIN/kmeta-verify" node | tail -n 1) <("$KMETA_BIN/kmeta-verify" "$log/.." | tail -n 1)
	[ ! -x "$KMETA_BIN/kmeta-redact" ] || "$KMETA_BIN/kmeta-redact" -q --out=copy node
}

@test "files by pzstd and zstd --long, and with zeros after them, are sound" {
	pzstd -q -c "$segment" >parallel
	zstd -q --long=29 <"$segment" >long
	for tool in gzip zstd lz4; do
		{ $tool -c "$segment" && head -c 100000 /dev/zero; } >"padded-$tool"
	done
	for file in parallel long padded-*; do
		dump "$file"
		[[ $status = 0 && ${#lines[@]} = 310 ]]
	done
	echo more >>padded-gzip
	run -2 "$KMETA_BIN/kmeta-dump" padded-gzip
}

@test "a metadata directory, a log directory, all segments by name" {
	records "$log" >wanted
	[ "$(wc -l <wanted)" -eq 1174 ]
	records "$log/" | cmp - wanted
	records "${log%/*}" | cmp - wanted
	records "$log"/*.log | cmp - wanted
	(cd "$log" && records .) | cmp - wanted
	ln -s "$log" link
	records link | cmp - wanted
}

@test "the directory of release 2.8" {
	[ "$(records "$TESTDATA/real/kraft-2.8-early-access/node-1" | wc -l)" -eq 182 ]
}

@test "checkpoints, whatever their names" {
	records "$checkpoint" >wanted
	[ "$(head -n 1 wanted | jq -r .type)" = SNAPSHOT_HEADER ]
	[ "$(tail -n 1 wanted | jq -r .type)" = SNAPSHOT_FOOTER ]
	cp "$checkpoint" "a name"
	records "a name" | cmp - wanted
	[ "$(records "${log%/*}/bootstrap.checkpoint" | jq -r .type | tail -n 1)" = SNAPSHOT_FOOTER ]
}

@test "standard input" {
	records "$segment" >wanted
	records - <"$segment" | cmp - wanted
	# shellcheck disable=SC2002 # a pipe is what is tested
	cat "$segment" | records - | cmp - wanted
	cat "$log"/*.log | records - | cmp - <(records "$log")
	records /dev/stdin <"$segment" | cmp - wanted
}

@test "a checkpoint with its log after it: no records are missing between them" {
	make_stream
	dump -o json - <stream
	[ "$status" -eq 0 ]
	silent
	diff <(cat late/*.checkpoint late/*.log | "$KMETA_BIN/kmeta-dump" -o json - | tail -n 444) <("$KMETA_BIN/kmeta-dump" -o json late)
}

@test "a pipe that delivers single bytes" {
	head -c 3000 "$segment" >start
	dd if=start bs=1 status=none | records - 2>/dev/null | cmp - <(records start 2>/dev/null)
}

@test "a named pipe" {
	mkfifo pipe
	cat "$segment" >pipe &
	records pipe | cmp - <(records "$segment")
	wait
}

@test "compressed files" {
	records "$segment" >wanted
	gzip -c "$segment" >one.gz
	zstd -qc "$segment" >two.zst
	lz4 -qc "$segment" >three.lz4
	for file in one.gz two.zst three.lz4; do
		records $file | cmp - wanted
		records - <$file | cmp - wanted
		records --offset=100..120 $file | cmp - <(records --offset=100..120 "$segment")
		records --reverse $file | tac | cmp - wanted
		run --separate-stderr -2 "$KMETA_BIN/kmeta-dump" --follow $file
		said "only an uncompressed regular file can be followed"
	done
}

@test "a directory with compressed segments" {
	mkdir copy
	cp "$log"/*.log copy
	gzip copy/00000000000000000000.log
	zstd -q --rm copy/00000000000000000310.log
	lz4 -q --rm copy/00000000000000000730.log copy/00000000000000000730.log.lz4
	records copy | cmp - <(records "$log")
}

@test "an unfinished compressed file is damage" {
	for tool in gzip zstd lz4; do
		$tool -qc <"$segment" | head -c 1500 >cut.log
		dump -o json cut.log
		[ "$status" -eq 2 ]
		said "kmeta-dump: cut.log: byte "
	done
}

@test "--follow accepts only plain files" {
	run --separate-stderr -2 "$KMETA_BIN/kmeta-dump" --follow - <"$segment"
	said "only an uncompressed regular file can be followed"
}

@test "unusual names of files" {
	for name in 'with blank' $'new\nline' '-dash' 'uml채ut' '%s%n'; do
		mkdir -p "d/$name"
		cp "$segment" "d/$name/00000000000000000000.log"
		records "d/$name" | cmp - <(records "$segment")
		[ "$("$KMETA_BIN/kmeta-dump" -o json --batch -n 1 "d/$name" | jq -r .batch.file)" = "d/$name/00000000000000000000.log" ]
	done
}

@test "logs of early releases are read without options" {
	for directory in kraft-2.8-early-access/node-1 kraft-3.0/node-1 kraft-3.3/node-1 upgrade-chain/final/node-1; do
		dump -o json "$TESTDATA/real/$directory"
		[ "$status" -eq 0 ]
		silent
		[ "$(jq -c 'select(.error)' <<<"$output" | wc -l)" -eq 0 ]
	done
}

@test "--dialect uses the layouts of one release" {
	file=$(echo "$TESTDATA"/generated/gen-3.0.2/*.log)
	records --dialect=3.0 "$file" | jq -c .data >got
	jq -c .data "$file.expected.jsonl" | cmp - got
	records --dialect=3.0.2 "$file" | jq -c .data | cmp - got
	run -2 --separate-stderr "$KMETA_BIN/kmeta-dump" --dialect=4.3 "$file"
	run -0 "$KMETA_BIN/kmeta-dump" --dialect=auto "$log"
}

# ---- no changes ----

# Prints everything that could change: names, sizes, times, modes, owners. Not the times of access.
look() {
	find "$1" -printf '%p %s %T@ %C@ %m %u %n\n' | sort
}

@test "no file is created, changed or locked" {
	cp -r "${log%/*}" copy
	touch copy/.lock
	flock --no-fork copy/.lock sleep 60 3>&- &
	locker=$!
	look copy >before
	for options in '' -ojson -okafka --reverse --salvage --topic=orders '--offset=400..500' --time=-1h..; do
		# shellcheck disable=SC2086 # a word, or none
		"$KMETA_BIN/kmeta-dump" $options copy >/dev/null || [ $? -eq 1 ]
	done
	"$KMETA_BIN/kmeta-dump" --follow copy >/dev/null 3>&- &
	follower=$!
	eventually is_waiting $follower
	look copy | diff before -
	kill $locker
}

@test "a read-only directory" {
	need_nobody
	open_directory
	cp -r "${log%/*}" "$public/node"
	chmod -R a-w,a+rX "$public/node"
	run -0 as_nobody "$KMETA_BIN/kmeta-dump" -o json "$public/node"
	[ "${#lines[@]}" -eq 1174 ]
}
