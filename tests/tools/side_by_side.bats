#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# make check-released must notice a broken build. The present commands play the release.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../cmd/support

# compare_with COMMAND SCRIPT [OPTION...]: in the new build, the script replaces the command, which it calls as $real
compare_with() {
	rm -rf new
	mkdir new
	ln -s "$KMETA_BIN"/kmeta* new
	rm "new/kmeta-$1"
	printf '#!/bin/sh\nreal="%s"\n%s\n' "$KMETA_BIN/kmeta-$1" "$2" >"new/kmeta-$1"
	chmod +x "new/kmeta-$1"
	run python3 "$project/tests/promises/side_by_side.py" --inputs="${inputs-stored}" \
		--only="^$1 .*testdata/nodes/single/data\$" "${@:3}" new "$KMETA_BIN"
}

@test "a dump that prints 7 for every offset fails, in JSON and in Kafka's format" {
	compare_with dump '"$real" "$@" | sed -E "s/(\"offset\":|offset: )[0-9]+/\17/"'
	[ "$status" -eq 1 ]
	[[ $output == *'dump -o json --batch testdata/nodes/single/data: [1].offset 1 -> 7'* ]]
	[[ $output == *'dump -o kafka '*'| offset: 1 '*' -> "| offset: 7 '* ]]
}

@test "a list of partitions that always fails is not excused by a correction" {
	compare_with info '[ "$1" != --partitions ] || exit 2; exec "$real" "$@"'
	[ "$status" -eq 1 ]
	[[ $output == *'info --partitions -o json testdata/nodes/single/data: status 0 -> 2'* ]]
}

@test "a column of CSV may be added only at the end" {
	long_test
	compare_with image '[ "$2" = csv ] || exec "$real" "$@"; "$real" "$@" | sed "s/^/new,/"'
	[ "$status" -eq 1 ]
	compare_with image '[ "$2" = csv ] || exec "$real" "$@"; "$real" "$@" | sed "s/\$/,new/"'
	[ "$status" -eq 0 ]
}

@test "a new key and another sentence pass" {
	compare_with verify '"$real" "$@" | sed "s/^{/{\"new\":1,/; s/can start/starts/"'
	[ "$status" -eq 0 ]
}

@test "a correction excuses the value that it states, but no other value or type" {
	long_test
	echo 'testdata/nodes/single/data ^stat ' >rules
	compare_with stat 'exec "$real" "$@"' --corrected=rules
	[[ $output == 'rules:1: a rule must end with '* ]]
	echo 'testdata/nodes/single/data ^stat -> 7, {"unknown": true}' >rules
	compare_with stat '"$real" "$@" | sed -E "s/(\"records\":)[0-9]+/\18/"' --corrected=rules
	[ "$status" -eq 1 ]
	compare_with stat '"$real" "$@" | sed -E "s/(\"records\":)[0-9]+/\17/"' --corrected=rules
	[ "$status" -eq 0 ]
	[[ $output != *' 0 corrected results'* ]]
	compare_with stat '"$real" "$@" | sed -E "s/(\"records\":)[0-9]+/\1{\"unknown\":true}/"' --corrected=rules
	[ "$status" -eq 1 ]
	[[ $output == *'-> {"unknown": true} (another type)'* ]]
}

@test "the past of an aged node and of a busy week is compared" {
	long_test
	inputs=aged compare_with history '"$real" "$@" | sed "0,/{\"unknown\":true}/s//-1/"' --only='^history -o json IN \* .*-[0-9.]+/node-1$'
	[ "$status" -eq 1 ]
	for node in aged-quorum-4.3.1/node-1 small-week-3.9.2/node-1; do
		[[ $output == *"$node"*'{"unknown": true} -> -1 (another type)'* ]]
	done
}

@test "a rule excuses only its inputs, or its number of differences" {
	long_test
	for rule in '0 1 ^stat' '1 0 ^stat' '1 testdata/nodes ^stat' '1 ^stat .*status'; do
		echo "${rule#* } -> 1" >rules
		compare_with stat '"$real" "$@"; exit 1' --corrected=rules
		[ "$status" -eq "${rule%% *}" ]
	done
	[[ $output == 'rules:1: a rule must begin with its inputs'* ]]
	PYTHONPATH=$project/tests/promises python3 -Bc '
from side_by_side import Rule
assert [Rule("2", None, [], n).is_miscounted(True) for n in (1, 2, 3)] == [True, False, True]
assert [Rule("testdata/a", None, [], n).is_miscounted(True) for n in (0, 1)] == [True, False]'
}

@test "no rule excuses a guard that blocks the healthy quorum" {
	echo '100 ^verify --before-start -> 1' >rules
	compare_with verify '"$real" "$@"; exit 1' --corrected=rules --only='^verify --before-start .*healthy-quorum'
	[ "$status" -eq 1 ]
	[[ $output == *'healthy-quorum/node-1: status 0 -> 1'* ]]
}

@test "SQL is asked about several named files" {
	is_built sql || skip "built without kmeta-sql"
	inputs=named compare_with sql '"$real" "$@" | sed "s/\"log\":/\"other\":/"' --only='^sql .*select log.*/kraft-4.3-full/'
	[ "$status" -eq 1 ]
	[[ $output == *'.log testdata/'*'.log: [0].log '*' -> "(absent)"'* ]]
}

@test "a single file beside a corrupt snapshot, and a node with a dead disk, are compared" {
	long_test
	is_sanitized && skip "nothing can be preloaded"
	inputs=snapshot compare_with report '"$real" "$@"; exit 2' --only='^report .*corrupt-snapshot'
	[[ $output == *'-o json side-by-side/corrupt-snapshot/__cluster_metadata-0/00000000000000000310.log: status 0 -> 2'* ]]
	inputs=unreadable compare_with info '"$real" "$@"; exit 0' --only='^info '
	[[ $output == *'side-by-side/unreadable-more: status 2 -> 0'* ]]
}
