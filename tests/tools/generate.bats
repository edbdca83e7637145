#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# generate.bats: runs tools/generate on a copy of the tree.

setup() {
	root=$(cd "$BATS_TEST_DIRNAME/../.." && pwd)
	: "${KMETA_BIN:=$root/build/release}"
	cd "$BATS_TEST_TMPDIR" || return
	mkdir -p libkmeta/kmeta debian
	cp "$root/debian/changelog" debian
	cp -r "$root/tools" "$root/completions" "$root/man" "$root/docs" .
	cp "$root/libkmeta/kmeta/types.h" libkmeta/kmeta
}

@test "the generated files in the tree match the tables" {
	run tools/generate --check "$KMETA_BIN"
	[ "$status" -eq 0 ]
	[ -z "$output" ]
}

@test "--check names files that differ, and tools/generate writes them" {
	echo "# by hand" >>completions/bash/kmeta-dump
	sed -i 's/^Print only records of these types\.$/Only some records./' man/kmeta-dump.1
	rm completions/fish/kmeta-stat.fish
	run tools/generate --check "$KMETA_BIN"
	[ "$status" -eq 1 ]
	[ "${#lines[@]}" -eq 3 ]
	for file in completions/bash/kmeta-dump man/kmeta-dump.1 completions/fish/kmeta-stat.fish; do
		grep -q "^$file is not what the table" <<<"$output"
	done
	tools/generate "$KMETA_BIN"
	diff -r completions "$root/completions"
	diff -r man "$root/man"
}

@test "the errors of Kafka come from the table of the library" {
	sed -i '/No readable meta.properties/d' docs/troubleshooting.md
	run tools/generate --check "$KMETA_BIN"
	[[ $output == docs/troubleshooting.md* ]]
	tools/generate "$KMETA_BIN"
	grep -A2 '^- `No readable meta.properties files found` ' docs/troubleshooting.md | grep -q 'Cause (no-properties)'
}

@test "the figures keep the main rows and the busy week, and name their input" {
	{
		grep -m2 '^|' docs/figures.md
		grep '^|' docs/figures.md | grep -v '^| \(what\|---\)'
		printf '%s\n' '| kmeta-new, log of 1 GiB | 3 s |' '| kmeta-new, busy week of 7 GiB   | 1 s |' '| kmeta-dump --new, the same | 2 s |'
		sed '1,/^## Machine/d' docs/figures.md
	} >table
	tools/figures table
	[ "$(diff "$root/docs/figures.md" docs/figures.md | grep -c '^<\|^> | kmeta')" = 2 ]
	sed -n '/^## A week/,$p' docs/figures.md | grep -F '| kmeta-dump --new, busy week of 7 GiB | 2 s |'
	sed -i /kafka-topics/d table
	run tools/figures table
	[[ $status = 1 && $output == *'no row matches "kafka-topics"'* ]]
	grep -q kafka-topics docs/figures.md
}

@test "text outside of the comments is not changed" {
	sed -i 's/^\.Sh EXAMPLES$/.Sh SOME EXAMPLES/' man/kmeta-dump.1
	run tools/generate --check "$KMETA_BIN"
	[ "$status" -eq 0 ]
	tools/generate "$KMETA_BIN"
	grep -qx '.Sh SOME EXAMPLES' man/kmeta-dump.1
}

@test "every manual gets the date of the newest release" {
	sed -i '0,/^ -- /s/>  .*/>  Tue, 02 Mar 2027 23:30:00 -0800/' debian/changelog
	run tools/generate --check "$KMETA_BIN"
	[ "$status" -eq 1 ]
	[[ $output == *man/libkmeta.3* ]]
	tools/generate "$KMETA_BIN"
	[ "$(grep -h '^\.Dd' man/*.[1-8] | sort -u)" = '.Dd March 2, 2027' ]
}

@test "a manual without the comments is an error" {
	sed -i '/begin options/d' man/kmeta-diff.1
	run tools/generate --check "$KMETA_BIN"
	[ "$status" -eq 1 ]
	[[ $output == *"man/kmeta-diff.1 does not say where options begin and end" ]]
}

@test "a directory without commands, or no directory, is an error" {
	run tools/generate .
	[ "$status" -eq 1 ]
	[[ $output == *"there is no command in ." ]]
	run tools/generate
	[ "$status" -eq 1 ]
	[[ $output == usage:* ]]
}
