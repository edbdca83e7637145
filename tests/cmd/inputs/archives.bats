#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# archives.bats: tar and zip, by name and as a stream, give what the volume gives.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../support

PATH=$KMETA_BIN:$PATH
quorum=$TESTDATA/situations/healthy-quorum
node=$TESTDATA/real/kraft-4.3-full/node-1

setup() {
	grep -q KMETA_WITH_ARCHIVE "$KMETA_BIN/flags" || skip "built without libarchive"
	cd "$BATS_TEST_TMPDIR" || return
	mkdir scratch
	export TMPDIR=$PWD/scratch
}

teardown() {
	[ -z "$(ls -A "$BATS_TEST_TMPDIR/scratch" 2>/dev/null)" ]
}

# put DIRECTORY PATH
put() {
	mkdir -p "$2" && cp -r "$1/." "$2"
}

# put_broker PATH: a real broker with the messages of its partitions
put_broker() {
	put "$TESTDATA/cases/broker-ahead-of-the-survivor/broker-11" "$1"
	put "$TESTDATA/messages" "$1"
}

# lay_out PLATFORM: writes the directory "volume" of a broker as that platform has it, and prints its log directory
lay_out() {
	local path
	case $1 in
	strimzi) path=data-1/kafka-log11 ;;
	bitnami) path=kafka/data ;;
	confluent) path=data0/logs ;;
	apache) path=kraft-combined-logs ;;
	esac
	rm -rf volume
	put_broker "volume/$path"
	mkdir -p volume/lost+found volume/kafka/config
	echo node.id=11 >volume/kafka/config/server.properties
	if [ "$1" = strimzi ]; then
		mkdir -p volume/data-0/kafka-log11
		mv "volume/$path"/late-* volume/data-0/kafka-log11
		sed 's/^directory.id=./directory.id=x/' "volume/$path/meta.properties" >volume/data-0/kafka-log11/meta.properties
	fi
	echo "volume/$path"
}

# screen ARGUMENT...: with its status, and paths as inside the volume. Steps differ, since an archive cannot be changed.
screen() {
	{ kmeta "$@" 2>/dev/null && echo "status 0" || echo "status $?"; } |
		sed -E '/^first:/,/^status/{/^status/!d}; s#(volume|volume\.tgz|-)/##g; s/ +/ /g'
}

# same_screens ARGUMENT...
same_screens() {
	screen "$@" volume >of-volume
	screen "$@" volume.tgz | diff of-volume -
	tar cf - -C volume . | screen "$@" - | diff of-volume -
}

@test "four platforms: volume, archive and stream give the same screen" {
	long_test
	for platform in strimzi bitnami confluent apache; do
		directory=$(lay_out $platform)
		tar czf volume.tgz -C volume .
		same_screens info -v
		grep -q '^clean' of-volume
		printf x | dd of="$directory/__cluster_metadata-0/00000000000000000000.log" bs=1 seek=3000 conv=notrunc status=none
		tar czf volume.tgz -C volume .
		same_screens info
		grep -q '^damaged' of-volume
		same_screens verify
	done
}

@test "a stray file and an unknown folder are seen in an archive too" {
	put_broker volume/data
	echo text >volume/data/__cluster_metadata-0/gc.log
	mkdir volume/data/old
	tar czf volume.tgz -C volume .
	same_screens verify
	grep -q "gc.log" of-volume
	same_screens info -v
	grep -qw old of-volume
	# Without members for the directories.
	touch volume/data/old/file
	(cd volume && find . -type f | tar czf ../volume.tgz -T -)
	same_screens info -v
}

@test "each format, by name, from a file and from a pipe" {
	long_test
	put "$node" 'łódź/my node'
	truncate -s 10M łódź/*/*/00000000000000000000.index
	tar cf a.tar --format=pax łódź
	tar cf a.sparse --sparse --label=backup łódź
	for tool in gzip 'lz4 -q' 'pzstd -q' 'xz -0' bzip2; do
		! command -v "${tool% *}" >/dev/null || $tool <a.tar >"a.${tool% *}"
	done
	python3 -m zipfile -c a.zip łódź
	kmeta verify łódź >expected
	for archive in a.*; do
		{
			LC_ALL=C kmeta verify "$archive"
			kmeta verify - <"$archive"
			kmeta verify <(cat "$archive")
		} | sed 's|.*/łódź|łódź|' | diff <(cat expected expected expected) -
	done
}

@test "a zip that spells a directory in two encodings is refused, and has no empty volume" {
	put "$node" größe/node
	python3 - <<-'END'
		import pathlib, zipfile

		# Each name in CP437 replaces an ASCII name of the same size, since releases of Python choose differently.
		for archive, of_files in (('mixed.zip', 'größe'), ('legacy.zip', 'grOSe')):
		    with zipfile.ZipFile(archive, 'w') as out:
		        for path in sorted(pathlib.Path('größe').rglob('*')):
		            out.write(path, str(path).replace('größe', 'grOSe' if path.is_dir() else of_files))
		    packed = pathlib.Path(archive)
		    packed.write_bytes(packed.read_bytes().replace(b'grOSe', 'größe'.encode('cp437')))
	END
	run -2 kmeta mixed.zip
	[[ $output == *'another encoding'* && $output != *'at risk'* ]]
	mkdir $'\xe4lt' && echo notes >$'\xe4lt/notes.txt'
	tar cf notes.tar größe $'\xe4lt'
	for input in legacy.zip mixed.zip/größe/node notes.tar; do
		run -0 kmeta verify "$input"
		[[ $output == *clean:* ]]
	done
}

@test "every command reads an archive, and none names the temporary place" {
	mkdir in
	tar cf node.tar -C "$node/.." node-1
	cd in
	for line in 'info -v {}' 'info -o json {}' 'dump --batch -o json {}' 'dump -o kafka {}' 'verify -o prometheus {}' \
		'image --problems {}@1050' 'stat {}' 'history {} orders' 'diff --stat {}@100 {}@700' 'report -o markdown {}' \
		'report -o html --out=report.html {}' 'recover --out=new.checkpoint {}' 'salvage --out=whole {}' 'redact --out=copy {}' \
		'sql {} SELECT*FROM(records)LIMIT(1)' 'browse --print --size=250x40 --command=<Enter> {}'; do
		is_built "$line" || continue
		read -ra words <<<"${line//\{\}/../node.tar}"
		run kmeta "${words[@]}"
		echo "$line: status $status"
		[[ $status -lt 2 && $output != *scratch* && $output != *unpacked* ]]
	done
	run -1 grep -rl 'scratch\|kmeta-unpacked' .
	[ "$(kmeta image -o hash copy ../node.tar "$node" | cut -d' ' -f1 | tail -n 2 | uniq | wc -l)" = 1 ]
}

@test "messages name the file inside the archive, and that name is an address" {
	put "$quorum" all
	truncate -s -3 all/node-2/*/*.log
	tar cf 'a "b".tar' all
	run -2 kmeta dump 'a "b".tar'
	[[ ${lines[2]} = "  'a \"b\".tar/all/node-2'" ]]
	run -2 --separate-stderr kmeta dump "$PWD/a \"b\".tar/all/node-2"
	said "kmeta dump: $PWD/a \"b\".tar/all/node-2/__cluster_metadata-0/00000000000000000000.log: byte"
	kmeta verify -o json 'a "b".tar' | jq -es 'any(.file == "a \"b\".tar/all/node-2/__cluster_metadata-0/00000000000000000000.log")'
	tar cf - all | kmeta image -/all/node-3@50 | diff - <(kmeta image all/node-3@50)
}

@test "an archive for each node, and one of an empty volume" {
	mkdir -p empty/lost+found
	run kmeta "$quorum"/node-{1,2} empty
	expected=${lines[0]}
	[[ $expected == "at risk: "* ]]
	run --separate-stderr kmeta <(tar cf - -C "$quorum/node-1" .) <(tar czf - -C "$quorum/node-2" .) <(tar cf - -C empty .)
	[ "${lines[0]}" = "$expected" ]
}

@test "a metadata directory that is named like a partition, and files that are named twice or linked" {
	put "$log" node-1
	diff <(tar cf - node-1 | kmeta dump -) <(kmeta dump "$log")
	put "$node" a
	cp -rl a b
	tar cf twice.tar a b a/meta.properties
	run -0 kmeta verify twice.tar/b
}

@test "a log on a pipe is read as before" {
	gzip -c "$segment" | kmeta dump - | diff - <(kmeta dump "$segment")
	run -2 --separate-stderr kmeta dump - < <(gzip -c "$segment" | head -c 3000)
	said "the compressed file is truncated"
}

# refused TEXT ARGUMENT...
refused() {
	run -2 --separate-stderr kmeta "${@:2}"
	[ -z "$output" ] && said "$1"
}

@test "a cut or damaged archive gets no verdict" {
	tar cf whole.tar --sort=name -C "$node" .
	for size in 1024 1500 20480; do
		head -c $size whole.tar >cut.tar
		refused "cut.tar: the archive is truncated or corrupt in or after ./" cut.tar
		refused "-: the archive is truncated or corrupt" - < <(cat cut.tar)
	done
	gzip -c whole.tar | head -c -4 >cut.tgz
	refused "the compressed file is truncated" cut.tgz
	refused "do not use -t" - < <(perl -pe 's/\n/\r\n/' whole.tar)
	refused "concatenated archives are not supported" - < <(cat whole.tar whole.tar)
	run -0 kmeta verify - < <(cat whole.tar && echo 'pod "look" deleted')
}

@test "what cannot be done with an archive is said" {
	tar cf other.tar -C "$project" LICENSE
	refused "other.tar: no log directory" other.tar
	refused "--follow requires a live log, but other.tar is an archive" dump -f other.tar
	TMPDIR=nowhere refused "cannot create a temporary directory in nowhere: No such file or directory; set TMPDIR" other.tar
}

made() {
	python3 "$scripts/made_archive.py" "$1" "$quorum/node-1" >"$1.tgz"
}

@test "names and links never lead outside" {
	mkdir out
	echo kept >out/kept
	made outside
	run -0 --separate-stderr kmeta outside.tgz
	said "skipped archive entries whose names contain '..' or are too long (for example, ../"
	made macos
	run -0 kmeta verify --fail-on=warning macos.tgz
	for kind in link hard-link directory-link; do
		made $kind
		refused "is a link or special file" $kind.tgz
	done
	[ "$(grep -r '' out)" = out/kept:kept ] && [ "$(ls out)" = kept ]
}

@test "archives beyond the limits are refused" {
	made large-log
	refused "archives are limited to 8192 MiB of metadata" large-log.tgz
	made large-file
	refused "archives are limited to 16384 MiB per file" large-file.tgz
	made large-other
	refused "archives are limited to 4096 MiB of unrelated compressed files" large-other.tgz
}

@test "an archive with too many members is refused" {
	[ "${SWEEP_PERCENT:-100}" = 100 ] || skip "takes long; SWEEP_PERCENT=100 runs it"
	made many
	refused "archives are limited to 4000000 members" many.tgz
}

has_unpacked() {
	[ -n "$(find scratch -name "$1")" ]
}

is_gone() {
	[ -z "$(ls -A scratch)" ]
}

@test "the temporary place is private, and goes away after a signal" {
	mkfifo pipe
	tar cf node.tar -C "$node" .
	for signal in TERM HUP KILL; do
		kmeta - <pipe 3>&- &
		exec 5>pipe
		head -c 40960 node.tar >&5
		eventually has_unpacked '0*'
		[ "$(stat -c %a scratch/*)" = 700 ]
		kill -$signal $!
		wait $! || [ "$(kill -l $?)" = $signal ]
		exec 5>&-
		[ $signal != KILL ] || eventually is_gone
		is_gone
	done
}

@test "a zip with a compression method that libarchive lacks is not called corrupt" {
	# Stored blocks are the same in Deflate and in Deflate64, which is method 9.
	python3 - "$node"/*/00000000000000000000.log <<-'END'
		import pathlib, sys, zipfile
		with zipfile.ZipFile('a.zip', 'w', zipfile.ZIP_DEFLATED, compresslevel=0) as archive:
		    archive.write(sys.argv[1], '__cluster_metadata-0/00000000000000000000.log')
		data = bytearray(pathlib.Path('a.zip').read_bytes())
		data[8] = data[data.rindex(b'PK\1\2') + 10] = 9
		pathlib.Path('a.zip').write_bytes(data)
	END
	for input in a.zip -; do
		run -2 kmeta verify $input < <(cat a.zip)
		[[ $output == *': Unsupported ZIP compression method ('*'); extract the archive first' ]]
	done
}

@test "a zip with LZMA and an empty file is called corrupt only if it is cut" {
	python3 - "$node"/*/00000000000000000000.log <<-'END'
		import sys, zipfile
		with zipfile.ZipFile('a.zip', 'w', zipfile.ZIP_LZMA) as archive:
		    archive.write(sys.argv[1], '__cluster_metadata-0/00000000000000000000.log')
		    archive.writestr('__cluster_metadata-0/00000000000000000000.index', '')
	END
	run kmeta dump a.zip
	# Whether it can be read depends on the release of libarchive.
	[[ $status:$output == 0:*TOPIC* || $status:$output == 2:*'; extract the archive first' ]]
	truncate -s 1000 a.zip
	run -2 kmeta dump a.zip
	[[ $output == *'truncated or corrupt'* ]]
}

@test "no part of a split zip is read as a segment" {
	python3 -m zipfile -c whole.zip "$node"
	for marker in PK00 'PK\007\010'; do
		{ printf %b "$marker" && cat whole.zip; } >one.zip
		run -2 kmeta verify one.zip
		[[ $output == *'this is a split zip archive; extract it first: 7z x one.zip'* ]]
	done
	split -n 3 --numeric-suffixes=1 one.zip parts.z
	mv parts.z03 parts.zip
	for part in parts.z01 parts.z02 parts.zip; do
		run -2 kmeta verify $part
		[[ $output == *'this is part of a split zip archive; extract it first: 7z x parts.zip'* ]]
	done
	{ head -c -18 parts.zip && printf '\002' && tail -c 17 parts.zip; } >last.zip
	run -2 kmeta verify last.zip
	[[ $output == *'this is part of a split zip archive'* ]]
	cp whole.zip parts.zip
	run -0 kmeta verify parts.zip
}

@test "an empty zip has no log" {
	python3 -m zipfile -c empty.zip
	run -2 kmeta verify empty.zip
	[[ $output == *'not a metadata or log directory'* ]]
}
