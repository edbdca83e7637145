#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# gaps.bats: the commands on a copy that lacks the records 3 to 99, and has a checkpoint after them.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../support

PATH=$KMETA_BIN:$PATH

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	cp -r "$TESTDATA/cases/verify-first-record-after-gap/copy" .
}

# record FIRST LAST: writes this gap into fetch.json
record() {
	jq ".gaps = [{firstOffset: $1, lastOffset: $2}]" copy/fetch.json >about
	mv about copy/fetch.json
}

@test "the replay of kmeta-verify has the first record after a gap" {
	run -1 kmeta verify -o json copy
	[ "$(jq -r 'select(.severity == "error").code' <<<"$output")" = offset-gap ]
}

@test "the report goes on after a gap, unless its range ends there" {
	run -2 --separate-stderr kmeta report copy
	[[ $output == *num.io.threads* ]]
	said "records 3 to 99 are missing, but a later snapshot covers them"
	run kmeta report -o json copy@50
	[[ $output != *num.io.threads* ]]
	rm copy/*/*.checkpoint
	run -2 kmeta report -o json copy
	[[ $output == *num.io.threads* ]]
}

@test "a gap that fetch.json records is a note" {
	record 3 99
	run -0 kmeta verify -q copy/__cluster_metadata-0
	[ -z "$output" ]
	run -0 kmeta verify -o json copy
	[[ $output == *'"recorded-gap"'* ]]
	for command in 'report copy' 'history copy configs' 'dump copy'; do
		# shellcheck disable=SC2086 # words
		run -0 --separate-stderr kmeta $command
		[[ $output == *num.io.threads* ]]
		said "records 3 to 99 are missing from the backup"
	done
	run -0 kmeta report copy
	[[ $output == *"a gap at offset 3"* && $output != *"No broker was fenced"* ]]
	kmeta report -o json copy | jq -se '.[-1].summary.complete == false'
	run -0 kmeta info copy
	run -2 kmeta image copy@50
	! is_built sql || kmeta sql copy 'SELECT count(*) FROM records'
}

@test "a gap that is larger than the recorded one is damage" {
	for gap in '4 99' '3 98' 'null 99'; do
		record "${gap% *}" "${gap#* }"
		run -1 kmeta verify -q copy
		run -1 kmeta info copy
	done
	echo '{"gaps":' >copy/fetch.json
	run -1 kmeta verify -q copy
}
