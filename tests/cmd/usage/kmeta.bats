#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# kmeta.bats: kmeta NAME runs kmeta-NAME.

# shellcheck disable=SC2154,SC2030,SC2031 # variables come from and go to support.bash and bats
load ../support

project=$BATS_TEST_DIRNAME/../../..

setup() {
	cd "$BATS_TEST_TMPDIR" || return
}

kmeta() {
	run --separate-stderr "$KMETA_BIN/kmeta" "$@"
}

@test "a command gets its arguments, and its exit status is returned" {
	kmeta dump --limit=3 "$log"
	[ "$status" -eq 0 ]
	[ "$output" = "$("$KMETA_BIN/kmeta-dump" --limit=3 "$log")" ]
	kmeta diff "$log@100" "$log@700"
	[ "$status" -eq 1 ]
	kmeta dump nowhere
	[ "$status" -eq 2 ]
	said "kmeta dump: nowhere:"
}

@test "help lists every command, and so does the manual" {
	kmeta help
	[ "$status" -eq 0 ]
	list=$output
	[ "$(awk '/^  / { print $1 }' <<<"$list" | head -n 4 | xargs)" = "dump diff browse verify" ]
	for command in "$KMETA_BIN"/kmeta-*; do
		name=${command##*/kmeta-}
		grep -qE "^  $name +[a-z]" <<<"$list" || { echo "$name is not in kmeta help" && false; }
		grep -q "^.Xr kmeta-$name 1" "$project/man/kmeta.1" || { echo "$name is not in kmeta(1)" && false; }
	done
	kmeta --help
	[ "$output" = "$list" ]
	kmeta
	[ "$status" -eq 2 ]
	[ -z "$output" ]
	[ "$stderr" = "$list" ]
}

@test "help NAME prints every manual into a pipe" {
	for page in "$project"/man/*.[137]; do
		name=${page##*/}
		[ "$name" = kmeta.7 ] || name=${name%.?}
		diff <("$KMETA_BIN/kmeta" help "${name#kmeta-}") <(mandoc -T ascii "$page" | sed $'s/.\b//g')
	done
}

@test "a command calls itself by the name that was typed" {
	for name in dump diff verify info image topics recover salvage; do
		kmeta $name --no-such-option
		[[ $stderr == "kmeta $name: unknown option"*"(kmeta $name --help)" ]]
	done
	kmeta kmeta-dump --no-such-option
	[[ $stderr == "kmeta-dump: unknown option"* ]]
	ln -s "$KMETA_BIN" "kmeta 1.1"
	run "kmeta 1.1/kmeta-dump" --no-such-option
	[[ $output == "kmeta-dump: unknown option"* ]]
}

@test "help PAGE prints a page of the documents" {
	for page in tutorial questions recovery containers; do
		diff <("$KMETA_BIN/kmeta" help $page) <(grep -v '^<!--' "$project/docs/$page.md")
	done
	diff <("$KMETA_BIN/kmeta" help troubleshooting | tr -s ' \n' '\n') \
		<(sed '/^<!--/d; s/\\_/_/g' "$project/docs/troubleshooting.md" | tr -s ' \n' '\n')
	[ -z "$("$KMETA_BIN/kmeta" help troubleshooting | awk 'length > 80')" ]
	command -v script >/dev/null || skip "no script(1)"
	KMETA_PAGER='head -n 1' run script -qec "'$KMETA_BIN/kmeta' help tutorial" /dev/null
	[[ $status = 0 && $output == '# Tutorial'? ]]
}

@test "the full name of a command works too, as in the manuals" {
	kmeta kmeta-dump --limit=3 "$log"
	[ "$status" -eq 0 ]
	[ "${#lines[@]}" -eq 3 ]
	[ "$output" = "$("$KMETA_BIN/kmeta-dump" --limit=3 "$log")" ]
	kmeta help kmeta-stat
	[ "$output" = "$("$KMETA_BIN/kmeta" help stat)" ]
}

@test "on a terminal, help NAME opens the manual, also before make install" {
	[ "$KMETA_BIN" = "$(cd "$project/build/release" && pwd)" ] || skip "another build"
	command -v man >/dev/null || skip "needs man"
	MANPAGER='col -b' run script -qc "'$KMETA_BIN/kmeta' help stat" /dev/null
	[[ $output == *DESCRIPTION* ]]
}

@test "kmeta snapshot writes nothing, and says what to type" {
	kmeta snapshot --voters=static --out=new "$log@700"
	[[ $status == 2 && $stderr == *"kmeta recover"*"kmeta snapshots"* && ! -e new ]]
}

@test "the sample of the README has only Kafka's files" {
	for name in info verify; do
		kmeta $name "$log/.."
		[[ $status = 0 && $output != *unexpected* && $output != *stray* ]]
	done
}

@test "unknown names" {
	kmeta dmup
	[ "$status" -eq 2 ]
	[ "$stderr" = "kmeta: unknown command 'dmup'; did you mean dump? (see kmeta help)" ]
	kmeta help $'x\033[31m'
	[ "$status" -eq 2 ]
	[ "$stderr" = "kmeta: unknown command 'x\x1b[31m' (see kmeta help)" ]
	for name in ../kmeta-dump '' kmeta- kmeta-kmeta-dump; do
		kmeta "$name"
		[ "$status" -eq 2 ]
	done
}

@test "a command in PATH, and the version" {
	printf '#!/bin/sh\necho mine "$@"\n' >kmeta-mine
	chmod +x kmeta-mine
	PATH=$PWD:$PATH kmeta mine a b
	[ "$output" = 'mine a b' ]
	kmeta --version
	[ "${output#kmeta }" = "$("$KMETA_BIN/kmeta-dump" --version | sed 's/^kmeta-dump //')" ]
}

@test "bash completes the names of commands, and their operands" {
	complete_words() {
		# shellcheck disable=SC2016 # for the other bash
		PATH=$KMETA_BIN:$PATH bash -c '
			. "$0"
			COMP_WORDS=("$@") COMP_CWORD=$(($# - 1))
			_kmeta
			printf "%s\n" "${COMPREPLY[@]}"
		' "$project/completions/bash/kmeta" "$@"
	}
	[ "$(complete_words kmeta hi)" = history ]
	[ "$(complete_words kmeta help sal)" = salvage ]
	[ "$(complete_words kmeta stat --out)" = --output= ]
	[ "$(complete_words kmeta rec)" = recover ]
	[ "$(complete_words kmeta recover --vot)" = --voters= ]
	[ "$(complete_words kmeta access --hos)" = --host= ]
	[ "$(complete_words kmeta nonsense x)" = '' ]
}

@test "a command that was not built is named as that" {
	cp "$KMETA_BIN/kmeta" .
	run --separate-stderr env PATH=/nowhere ./kmeta browse
	[ "$status" -eq 2 ]
	[[ $stderr == "kmeta: kmeta-browse is not installed; "* ]]
}
