#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# library.bats: programs build against an installed copy of the library, and agree with the commands.

# shellcheck disable=SC2046,SC2154 # lists of flags; variables of support.bash
load ../cmd/support

setup_file() {
	! is_sanitized || return 0
	export prefix=$BATS_FILE_TMPDIR/prefix
	export PKG_CONFIG_PATH=$prefix/lib/pkgconfig examples=$prefix/share/doc/libkmeta/examples
	env -u MAKEFLAGS make -s -C "$BATS_TEST_DIRNAME/../.." -o all -o "$KMETA_BIN/libkmeta.a" install-strip \
		OUT="$KMETA_BIN" PREFIX="$prefix"
}

setup() {
	! is_sanitized || skip "the library needs the sanitizers' runtime"
	cd "$BATS_TEST_TMPDIR" || return
	PATH=$prefix/bin:$PATH
}

# Leaves out OpenSSL and Kerberos, which a program that only decodes must not need.
static_flags() {
	pkg-config --static --cflags --libs libkmeta | sed -E 's/-lkmeta/-l:libkmeta.a/; s/-l(ssl|crypto|gssapi_krb5)\b//g'
	! is_counted || echo --coverage
}

# build NAME: as ./shared and ./static
build() {
	cc -std=c17 -Wall -Wextra -Wpedantic -Werror -o shared "$examples/$1.c" $(pkg-config --cflags --libs libkmeta) \
		-Wl,-rpath,"$prefix/lib"
	cc -o static "$examples/$1.c" $(static_flags)
}

@test "the example isr prints the types and ISRs of kmeta dump" {
	long_test
	build isr
	kmeta dump --json "$log" |
		jq -r '"\(.offset) \(.type)" + (.data.isr // [] | if . == [] then "" else " isr=" + (map(tostring) | join(",")) end)' >wanted
	grep -q isr=11,12 wanted
	for program in ./shared ./static; do
		$program "$log" >got
		cmp got wanted
		run -2 $program nowhere
		[[ $output == 'nowhere: cannot open'* ]]
		run -2 $program "$TESTDATA/faults/bitflip-crc"
		[[ $output == *'CRC-32C mismatch'*PARTITION* ]]
	done
}

@test "the example elections has the names of kmeta dump after retention, in C and in C++" {
	long_test
	build elections
	c++ -std=c++17 -Wall -Wextra -Wpedantic -Werror -o plus -x c++ "$examples/elections.c" $(pkg-config --cflags --libs libkmeta) \
		-Wl,-rpath,"$prefix/lib"
	cp -r "$log" aged
	rm aged/00000000000000000000.*
	kmeta dump --json --names aged | jq -r 'select(.data.leader) | "\(.offset) \(.topic // .data.topicId)/\(.data.partitionId) leader=\(.data.leader)"' >wanted
	grep -q ' orders/3 ' wanted
	for program in ./shared ./static ./plus; do
		$program aged | cmp wanted -
		run -2 $program <"$TESTDATA/faults/unknown-record-type/00000000000000000000.log"
	done
}

@test "the example memory prints the JSON of kmeta dump" {
	long_test
	build memory
	for program in ./shared ./static; do
		for file in "$log"/*.log "$log"/*.checkpoint; do
			$program <"$file" >got
			kmeta dump --json "$file" | cmp - got
		done
		run -2 $program < <(head -c -1 "$file")
		[[ $output == *'the file ends'* ]]
	done
}

@test "the example compare prints the lines of kmeta diff" {
	build compare
	snapshots=("$log"/*.checkpoint)
	run -1 --separate-stderr kmeta diff "${snapshots[@]: -2}"
	wanted=$output
	for program in ./shared ./static; do
		run -1 $program "${snapshots[@]: -2}"
		[ "$output" = "$wanted" ]
		run -0 $program "${snapshots[-1]}" "${snapshots[-1]}"
		run -2 $program "${snapshots[-1]}" nowhere
	done
}

@test "the example leader prints the changes of a leader, from the start or after a snapshot" {
	long_test
	build leader
	[ "$(wc -l <"$examples/leader.c")" -lt 100 ]
	snapshot=$(find "$log" -name '*.checkpoint' | sort | sed -n 2p)
	name=$(basename "$snapshot" .checkpoint)
	for program in ./shared ./static; do
		cat "$log"/*.log | $program topics/orders2/0 >whole
		[ "$(wc -l <whole)" -gt 2 ]
		while read -r point leader; do
			[ "$(kmeta image --json "$log$point" topics/orders2/0 | jq '.topics.orders2.partitions["0"].leader // -1')" = "$leader" ]
		done <whole
		cat "$snapshot" "$log"/*.log | $program topics/orders2/0 "$snapshot" >later
		diff <(awk -v from="${name%-*}" 'substr($1, 2) + 0 > from + 0' whole) <(awk -v from="${name%-*}" 'substr($1, 2) + 0 > from + 0' later)
		run -2 $program topics/orders2/0 <"$snapshot"
		[[ $output == *kmeta_image_new_at* ]]
		run -2 $program topics/orders2/0 renamed.checkpoint <"$snapshot"
		run -0 $program topics/orders2/0 <"$TESTDATA/faults/unknown-record-type/00000000000000000000.log"
		[[ $output == *"warning: offset "*"unknown"* ]]
		run -2 $program
	done
}

@test "the macros have the version of the library" {
	IFS=. read -r major minor patch < <(pkg-config --modversion libkmeta)
	printf '#include <kmeta.h>\n#if KMETA_VERSION_NUMBER != %d\n#error\n#endif\n' $((major * 10000 + minor * 100 + patch)) |
		cc -fsyntax-only $(pkg-config --cflags libkmeta) -x c -
}

# prefixed_archive MAKE-VARIABLE...: builds that of one small file
prefixed_archive() {
	rm -rf out
	env -u MAKEFLAGS make -s -C "$BATS_TEST_DIRNAME/../.." OUT="$PWD/out" LIBRARY=core/base/table "$@" "$PWD/out/libkmeta-prefixed.a"
}

@test "the installed archive has the prefix with link-time optimization too, or the build fails" {
	long_test
	for flags in -flto '-flto -ffat-lto-objects'; do
		prefixed_archive CFLAGS="$flags"
		nm -g --defined-only out/libkmeta-prefixed.a | grep -q ' kmeta_private_table_'
	done
	# shellcheck disable=SC2016 # a script
	printf '#!/bin/sh\ncp "$2" "$3"\n' | install /dev/stdin copy
	run -2 prefixed_archive OBJCOPY="$PWD/copy"
	[[ $output == *'lacks the prefix'* ]]
}

@test "every global name of the installed archive has the prefix" {
	nm -g --defined-only "$prefix/lib/libkmeta.a" | awk 'NF == 3 { print $3 }' >names
	grep -qx kmeta_decode names
	run -1 grep -v '^kmeta_' names
}

@test "a program keeps its own crc32c(), and the uuid_parse() of a later library" {
	echo 'int uuid_parse(void) { return 7; }' | cc -shared -fPIC -o libother.so -x c -
	cat >own.c <<-'END'
		#include <kmeta.h>
		int uuid_parse(void);
		int crc32c(void) { return 0; }
		int main(int argc, char **argv)
		{
			struct kmeta_source *source;
			struct kmeta_batch batch;
			struct kmeta_finding why;
			uint8_t id[16];

			return kmeta_source_open(&source, argv[argc - 1], NULL, &why) || kmeta_source_next(source, &batch, &why) ||
			       !kmeta_uuid_parse("Aa1Aa1Aa1Aa1Aa1Aa1Aa1A", id) || uuid_parse() != 7;
		}
	END
	cc -o own own.c $(static_flags) "$PWD/libother.so"
	./own "$log"
}

@test "install-strip leaves no symbol table in programs and shared libraries" {
	long_test
	for file in "$prefix"/bin/* "$prefix/lib/libkmeta.so"; do
		[[ $(nm "$file" 2>&1) == *'no symbols' ]]
	done
}
