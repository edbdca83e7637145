#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# promises.bats: the names that scripts and programs rely on, the manual's programs, the last release's
# examples, and stored data.
#
# The lists in tests/promises are golden files, which KMETA_UPDATE_GOLDEN=1 rewrites. A line that goes may
# break a program, and then needs an entry in the changelog.

# shellcheck disable=SC2154,SC2030,SC2031 # variables come from and go to support.bash and bats
load ../support

project=$BATS_TEST_DIRNAME/../../..
recorded=$project/tests/promises
node=$TESTDATA/real/kraft-4.3-full/node-1
damaged=$TESTDATA/faults/checkpoint-no-footer

setup() {
	cd "$BATS_TEST_TMPDIR" || return
}

# holds NAME: standard input has the lines of the list
holds() {
	LC_ALL=C sort -u >now
	[ -s now ]
	[ -z "${KMETA_UPDATE_GOLDEN-}" ] || cp now "$recorded/$1.txt"
	# Commands that this build leaves out are ignored.
	while read -r name rest; do
		[[ $name == kmeta-* && ! -x $KMETA_BIN/${name%--*} ]] || echo "$name${rest:+ $rest}"
	done <"$recorded/$1.txt" | diff - now
}

commands() {
	local command
	for command in "$KMETA_BIN"/kmeta-*; do
		[ -d "$command" ] || echo "${command##*/}"
	done
}

# keys NAME: compares the keys of the JSON on standard input, except those below fields that Kafka's schemas
# or the log name
keys() {
	jq -r --arg name "$1" 'paths | map(if type == "number" then "[]" else . end) | join(".") | "\($name) \(.)"' |
		grep -vE '^\S+ (data|fields)\.|^\S+ key\.[^.]*$|\.problems\.|\.to\.' | sort -u
}

@test "options, their letters, and the formats" {
	for command in $(commands); do
		"$KMETA_BIN/$command" --print-table-of-options | jq -r '.name as $command | .options[] |
			"\($command) --\(.name)\(if .letter then " -\(.letter)" else "" end)",
			(select(.name == "output") | .words[]? | "\($command) --output=\(.[0])")'
	done | holds options
}

@test "names of commands and tables" {
	"$KMETA_BIN/kmeta" help | awk '/^Tables/, !NF { if (/^ /) print; next } /^Guides/ { exit } /^ / { print $1 }' |
		xargs -n 1 | holds commands
}

@test "codes of findings, of problems, and of causes" {
	{
		sed -nE 's/^[[:space:]]*X\([A-Z0-9_]+, *[A-Z]+, *"([a-z0-9-]+)".*/finding \1/p' "$project/libkmeta/kmeta/codes.h"
		sed -nE 's/^[[:space:]]*X\([A-Z0-9_]+, *[A-Z]+, *"([a-z0-9-]+)".*/problem \1/p' "$project/libkmeta/kmeta/problems.h"
		sed -nE 's/^[[:space:]]*X\([A-Z0-9_]+, *[A-Z]+, *"([a-z0-9-]+)".*/cause \1/p' "$project/libkmeta/kmeta/events.h"
	} | holds codes
}

@test "kinds of steps" {
	sed -nE 's/^[[:space:]]*X\([A-Z_]+, "([a-z-]+)".*/\1/p' "$project/libkmeta/repair/plan/step_kinds.h" | holds step-kinds
}

@test "keys of JSON" {
	{
		"$KMETA_BIN/kmeta-dump" -o json --batch --hex "$node" | keys kmeta-dump
		"$KMETA_BIN/kmeta-dump" -o json --salvage "$TESTDATA/faults"/bad-utf8 "$TESTDATA/faults/bitflip-crc" 2>/dev/null | keys kmeta-dump
		"$KMETA_BIN/kmeta-image" -o json "$node" | jq -c 'map_values(if type == "object" then {} else . end)' | keys kmeta-image
		"$KMETA_BIN/kmeta-image" --problems -o json "$node" | keys kmeta-image--problems
		"$KMETA_BIN/kmeta-diff" -o json "$node@100" "$node@700" | keys kmeta-diff
		"$KMETA_BIN/kmeta-history" -o json "$node" orders | keys kmeta-history
		"$KMETA_BIN/kmeta-report" -o json "$node" | keys kmeta-report
		"$KMETA_BIN/kmeta-stat" -o json "$node" | keys kmeta-stat
		"$KMETA_BIN/kmeta-info" -o json "$node" | keys kmeta-info
		"$KMETA_BIN/kmeta-info" -o json "$TESTDATA/situations/controller-damaged/node-3" | keys kmeta-info
		"$KMETA_BIN/kmeta-info" -o json "$TESTDATA/situations/stray-file/node-3" | keys kmeta-info
		"$KMETA_BIN/kmeta-info" -o json "$TESTDATA/outputs/4.3.txt" | keys kmeta-info
		"$KMETA_BIN/kmeta-verify" -o json --explain=all | keys kmeta-verify--explain
		"$KMETA_BIN/kmeta-verify" -o json "$node" "$damaged" | keys kmeta-verify
	} 2>/dev/null | holds keys
}

@test "columns of CSV, and their places" {
	# columns NAME: of the CSV on standard input
	columns() {
		sed -n 1p | tr , '\n' | awk -v name="$1" '{ print name, NR, $0 }'
	}
	{
		for kind in $("$KMETA_BIN/kmeta-image" --print-table-of-options | jq -r '.options[] | select(.name == "kind").words[][0]'); do
			"$KMETA_BIN/kmeta-image" -o csv --kind="$kind" "$node" | columns "$kind"
		done
		"$KMETA_BIN/kmeta-image" -o csv --checkpoints "$node" | columns checkpoint
		"$KMETA_BIN/kmeta-history" -o csv "$node" orders | columns history
		"$KMETA_BIN/kmeta-history" -o csv --leaders "$node" | columns leaders
	} | holds csv
}

@test "exit statuses" {
	node=$(nearby "$node") damaged=$(nearby "$damaged")
	for question in "verify $node" "verify $damaged" "verify nowhere" "dump $node" "dump nowhere" "diff $node@100 $node@700" \
		"diff $node@100 $node@100" "image --problems --strict $node" "image $node" "history $node orders" "dump --nonsense"; do
		read -ra words <<<"$question"
		"$KMETA_BIN/kmeta-${words[0]}" "${words[@]:1}" >/dev/null 2>&1 && status=0 || status=$?
		echo "${question//testdata\//}: $status"
	done | holds statuses
}

@test "functions of the library" {
	sed -nE 's/^[[:space:]]*(kmeta_[a-z0-9_]+);$/\1/p' "$project/libkmeta/libkmeta.map" | holds functions
}

@test "the binary interface: values of constants, layouts of structs" {
	echo '#include <kmeta.h>' | cc -std=c17 -I"$project/libkmeta" -g -fno-eliminate-unused-debug-types -c -o types.o -x c -
	readelf --debug-dump=info --wide types.o | awk -f "$recorded/layouts.awk" | holds layouts
}

# prototypes HEADER: prints the functions that it declares
prototypes() {
	echo "#include <$1>" | gcc -std=c17 -I"$project/libkmeta" -aux-info declared -fsyntax-only -x c -
	sed -nE 's|^/\*.*\*/ (extern\|static) (.*kmeta_.*\));.*|\2|p' declared
}

@test "prototypes, and the lowest header that declares each" {
	command -v gcc >/dev/null || skip "needs gcc"
	prototypes kmeta.h | holds prototypes
	for header in base record log net print state events check; do
		prototypes "kmeta/$header.h" | grep -oE 'kmeta_[a-z0-9_]+ \(' | sed "s|(|kmeta/$header.h|"
	done | awk '!seen[$1]++' | holds headers
}

@test "columns of SQL" {
	[ -x "$KMETA_BIN/kmeta-sql" ] || skip "built without kmeta-sql"
	"$KMETA_BIN/kmeta-sql" -o json "$node" "SELECT m.name || ' ' || c.name || ' ' ||
		iif(c.hidden, 'argument', c.cid || ' ' || c.type) AS line
		FROM pragma_module_list m, pragma_table_xinfo(m.name) c WHERE m.name GLOB 'kmeta_*'
		UNION SELECT 'view ' || name FROM sqlite_temp_schema" | jq -r '.line | rtrimstr(" ")' | holds sql
}

@test "columns of Arrow" {
	long_test
	{
		"$KMETA_BIN/kmeta-dump" -o arrow "$node" | python3 "$recorded/arrow_columns.py" records
		for type in $("$KMETA_BIN/kmeta-dump" -o json "$node" | jq -r .type | sort -u); do
			"$KMETA_BIN/kmeta-dump" -o arrow --type="$type" "$node" | python3 "$recorded/arrow_columns.py" "$type"
		done
		for kind in $("$KMETA_BIN/kmeta-diff" -o json "$node@0" "$node" | jq -r .entity | sort -u); do
			"$KMETA_BIN/kmeta-image" -o arrow --kind="$kind" "$node" | python3 "$recorded/arrow_columns.py" "$kind"
		done
	} | holds arrow
}

@test "signatures of Python" {
	python3 "$recorded/signatures.py" "$project/python/kmeta" | holds python
}

@test "the program in the manual that counts topics compiles and runs" {
	! is_sanitized || skip "the library needs the sanitizers' runtime"
	sed -n '/^Count the topics/,/^\.Ed$/p' "$project/man/libkmeta.3" | sed '1,2d; $d; s/\\e/\\/' >example.c
	cc -std=c17 -Wall -Wextra -Werror -I"$project/libkmeta" -o example example.c "$KMETA_BIN/libkmeta.so.0"
	[ "$(LD_LIBRARY_PATH=$KMETA_BIN ./example "$node")" = "44 topics" ]
	cp -r "$node" lost
	rm "$(ls lost/*/*.log | tail -n 1)"
	run -2 env LD_LIBRARY_PATH="$KMETA_BIN" ./example lost
}

@test "the program in the manual that walks a state finds the under-replicated partitions of all topics" {
	! is_sanitized || skip "the library needs the sanitizers' runtime"
	sed -n '/^Walk a state/,/^\.Ed$/p' "$project/man/libkmeta.3" | sed '1,2d; $d; s/\\e/\\/' >example.c
	cc -std=c17 -Wall -Wextra -Werror -I"$project/libkmeta" -o example example.c "$KMETA_BIN/libkmeta.so.0"
	[ "$(LD_LIBRARY_PATH=$KMETA_BIN ./example "$node")" = "143 under-replicated partitions" ]
}

@test "the reading program in the manual learns of missing segments" {
	! is_sanitized || skip "the library needs the sanitizers' runtime"
	sed -n '/^This program prints each change/,/^\.Ed$/p' "$project/man/libkmeta.3" | sed '1,2d; $d; s/\\e/\\/' >example.c
	cc -std=c17 -Wall -Wextra -Werror -I"$project/libkmeta" -o example example.c "$KMETA_BIN/libkmeta.so.0"
	export LD_LIBRARY_PATH=$KMETA_BIN
	run -0 ./example "$node"
	[[ $output == *' orders/3 leader='* ]]
	for segment in 2 '$'; do
		rm -rf lost
		cp -r "$node" lost
		rm "$(ls lost/*/*.log | sed -n "${segment}p")"
		run -2 ./example lost
		[[ $output == *'records '*' are missing'* ]]
	done
}

@test "kmeta.h and the manual begin with the example elections" {
	words() {
		tr -s ' \t\n' ' '
	}
	program=$(sed -n '/^#include/,$p' "$project/libkmeta/examples/elections.c" | words)
	[[ $program == *kmeta_records_next* ]]
	[[ $(sed 's/^ \*//' "$project/libkmeta/kmeta.h" | words) == *"$program"* ]]
	[[ $(sed 's/\\e/\\/' "$project/man/libkmeta.3" | words) == *"$program"* ]]
}

@test "the program in the manual that writes a record compiles and runs" {
	! is_sanitized || skip "the library needs the sanitizers' runtime"
	sed -n '/^Write a segment with one record/,/^\.Ed$/p' "$project/man/libkmeta.3" | sed '1,2d; $d' >example.c
	cc -std=c17 -Wall -Wextra -Werror -I"$project/libkmeta" -o example example.c "$KMETA_BIN/libkmeta.so.0"
	record='{"type":"TOPIC_RECORD","version":0,"data":{"name":"orders","topicId":"6Iw0X54eRwa0cl6YaNpYAg"}}'
	[ "$(LD_LIBRARY_PATH=$KMETA_BIN ./example "$record" | "$KMETA_BIN/kmeta-dump" --json - | jq -c '{type, version, data}')" = "$record" ]
}

@test "a stored copy of kmeta-fetch opens, and is continued" {
	load ../fetch
	cp -r "$recorded/stored/copy" .
	same_text "$("$KMETA_BIN/kmeta-image" -o hash copy | cut -d" " -f1)" "$("$KMETA_BIN/kmeta-image" -o hash "$node@600" | cut -d" " -f1)"
	serve
	fetch "$at" --out copy
	[ "$status" -eq 0 ]
	same_text "$("$KMETA_BIN/kmeta-image" -o hash copy | cut -d" " -f1)" "$("$KMETA_BIN/kmeta-image" -o hash "$node" | cut -d" " -f1)"
}

@test "the examples of the last release still work, except for the breaks in the changelog" {
	KMETA_BIN=$KMETA_BIN TESTDATA=$TESTDATA python3 "$scripts/released_examples.py"
}

@test "a stored archive of kmeta-collect gets the answers of its disks" {
	grep -q KMETA_WITH_ARCHIVE "$KMETA_BIN/flags" || skip "built without libarchive"
	local disks=$TESTDATA/nodes/two-disks
	replicas() { "$KMETA_BIN/kmeta-info" --partitions --json "$@" | jq -c '{directory, is, topicId}'; }
	for version in 1 2; do
		same_text "$("$KMETA_BIN/kmeta-image" -o hash "$recorded/stored/collect-$version.tar.gz" | cut -d" " -f1)" \
			"$("$KMETA_BIN/kmeta-image" -o hash "$disks/data" | cut -d" " -f1)"
	done
	same_text "$(replicas "$recorded/stored/collect-1.tar.gz")" "$(replicas "$disks/data" "$disks/more")"
	run -0 "$KMETA_BIN/kmeta-verify" "$recorded/stored/collect-1.tar.gz"
	# Its collector could not read a partition.
	run -2 "$KMETA_BIN/kmeta-info" "$recorded/stored/collect-2.tar.gz"
	[[ $output == *"not checked"* && $output == *orders-1* ]]
}

@test "a stored JSON dump keeps the bytes of an unknown record" {
	local log=$TESTDATA/faults/unknown-record-type
	run -2 --separate-stderr "$KMETA_BIN/kmeta-dump" --json --show-secrets "$recorded/stored/unknown-record.json"
	[[ $output == *'"type":"UNKNOWN('*'"value":"'[A-Za-z0-9+/]* ]]
	same_text "$output" "$("$KMETA_BIN/kmeta-dump" --json --show-secrets "$log")"
}
