# SPDX-License-Identifier: Apache-2.0
# bad_disk.bats: a disk that cannot read some of its bytes.
load ../support

# The second page of the first segment.
page=00000000000000000000.log:4096:8192

setup_file() {
	cc -D_GNU_SOURCE -shared -fPIC -o "$BATS_FILE_TMPDIR/bad_disk.so" "$scripts/bad_disk.c"
}

# on_bad_disk SECTORS COMMAND ARGUMENT...: leaves $status, $output and $stderr
on_bad_disk() {
	local sectors=$1 command=$2
	shift 2
	run --separate-stderr env LD_PRELOAD="$BATS_FILE_TMPDIR/bad_disk.so" BAD_DISK="$sectors" \
		"$KMETA_BIN/kmeta-$command" "$@"
}

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	# The sanitizer must be loaded first. The copy is made because the original may be read-only.
	! is_sanitized || [[ $BATS_TEST_DESCRIPTION == *"no file"* ]] || skip "nothing can be preloaded"
	mkdir node
	cp "$log"/*.log node/
	chmod -R u+w node
}

@test "batches before and after bad sectors are printed" {
	on_bad_disk "$page" dump -o json --salvage node
	[ "$status" -eq 2 ]
	said "I/O error reading bytes 4096 to 8191: Input/output error"
	said "resuming after"
	lost=$(sed -n 's/.*corrupt bytes covering offsets \([0-9]*\) to \([0-9]*\).*/.offset < \1 or .offset > \2/p' <<<"$stderr")
	[ -n "$lost" ]
	diff <(jq -c "select($lost).offset" <<<"$output") <(dump_offsets "$lost")
	on_bad_disk "$page" dump -o json --salvage --reverse node
	diff <(jq -c "select($lost).offset" <<<"$output" | sort -n) <(dump_offsets "$lost")
}

@test "an archive lacks only the bad page, and says so" {
	local segment=__cluster_metadata-0/00000000000000000000.log
	on_bad_disk "$page" collect --out=new.tar "$log/.."
	[ "$status" -eq 1 ]
	tar -xf new.tar
	cmp -n 4096 node-1.disk1/$segment "$log/../$segment"
	cmp -i 8192 node-1.disk1/$segment "$log/../$segment"
	# Zeros at the end of the log look like preallocated space.
	on_bad_disk 1148.log:1582:4096 collect --out=end.tar "$log/.."
	run ! "$KMETA_BIN/kmeta-verify" end.tar
	[[ $output == *"had to omit files that it could not read"* ]]
}

dump_offsets() {
	"$KMETA_BIN/kmeta-dump" -o json node | jq "select($1).offset"
}

@test "each of several bad places is reported" {
	local between
	# There are complete batches between the first two ranges, none between the next two, and the last two
	# are in one batch.
	on_bad_disk "$page:16384:20480" dump -o json --salvage node
	[ "$(grep -o 'reading bytes [0-9]* to [0-9]*' <<<"$stderr" | xargs)" = "reading bytes 4096 to 8191 reading bytes 16384 to 20479" ]
	between=$(jq .offset <<<"$output" | awk '$1 > 117 && $1 < 146' | wc -l)
	[ "$between" -eq 28 ]
	on_bad_disk "$page:8704:12288" verify node
	[[ $output == *"reading bytes 4096 to 8191: Input/output error; 5014 bytes lost (offsets 38..117)"* ]]
	[[ $output == *"reading bytes 8704 to 12287: Input/output error; 3618 bytes lost (offsets 118..143)"* ]]
	on_bad_disk "$page:8704:12288" dump -o json --salvage node
	said "): resuming after 8632 corrupt bytes covering offsets 38 to 143"
	on_bad_disk 00000000000000000000.log:4096:4608:9728:10240 dump -o json --salvage node
	[ "$(grep -c 'I/O error reading' <<<"$stderr")" -eq 2 ]
}

@test "a segment that the disk cannot read at all hides no other" {
	on_bad_disk 00000000000000000310.log:0:999999 dump -o json --salvage node
	[ "$status" -eq 2 ]
	said "node/00000000000000000310.log: byte 0: cannot read: Input/output error"
	diff <(jq -c .offset <<<"$output") <(dump_offsets ".offset < 310 or .offset >= 730")
}

@test "a log with bad sectors is not clean, but Kafka does not truncate it" {
	on_bad_disk "$page" verify node
	[ "$status" -eq 1 ]
	[[ $output == *"error    unreadable  "*"I/O error reading bytes 4096 to 8191"* ]]
	[[ $(verdict) == damaged*": some data is unreadable; back up whatever can be read before starting Kafka" ]]
	on_bad_disk "$page" info node
	[[ $output == *"'node': 00000000000000000000.log: byte "*"I/O error reading bytes 4096 to 8191"* ]]
	[[ $output != *"Kafka will truncate it"* ]]
}

@test "another node has the records in the bad sectors" {
	mkdir other
	# The other node has only the beginning of the log.
	head -c 12000 "$segment" >other/00000000000000000000.log
	on_bad_disk "node/$page" salvage --out=out node other
	"$KMETA_BIN/kmeta-dump" out -o json | jq -c .offset | diff - <(dump_offsets true)
}

@test "every command reports a segment that is not a file" {
	mkdir -p odd/00000000000000009999.log
	cp "$segment" odd/
	for arguments in "dump odd" "dump --reverse odd" "history --leaders odd" "history odd *" "stat odd" "info odd" \
		"image odd" "report odd" "recover --dry-run odd" "diff odd odd" "diff --log odd odd" "salvage --dry-run odd"; do
		IFS=' ' read -ra words <<<"$arguments"
		run "$KMETA_BIN/kmeta-${words[0]}" "${words[@]:1}"
		[ "$status" -eq 2 ] && [[ $output == *"00000000000000009999.log: cannot read: Is a directory"* ]] || {
			echo "kmeta-$arguments: $status: $output"
			return 1
		}
	done
}

@test "an index that Kafka creates after kmeta has missed it is no error" {
	cp -r "$TESTDATA/real/kraft-4.3-full/node-1" running
	chmod -R u+w running
	index=running/__cluster_metadata-0/00000000000000001148.index
	rm "$index"
	LATE_FILE=$index on_bad_disk no-such-file verify running
	[ "$status" -eq 0 ]
	[ -e "$index" ]
}
