#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# unknown_writer.bats: logs of other distributions and of newer releases. All are constructed.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load support

PATH=$KMETA_BIN:$PATH
level=$TESTDATA/cases/level-of-a-distribution
records=$TESTDATA/cases/records-of-a-distribution
newer=$TESTDATA/cases/log-of-a-newer-release

@test "unknown is not damaged, and nothing is claimed about the start" {
	for disk in "$level" "$records" "$newer"; do
		run -1 kmeta verify "$disk"
		[[ ${lines[0]} == "whole: written by a newer release or another distribution: "*"cannot tell what starts"* ]]
		kmeta verify -o json "$disk" | jq -es 'last.summary | .unknownWriter and (has("starts") | not)'
		kmeta verify -q --accept-unknown "$disk"
		run -1 kmeta verify --accept-unknown --release=4.3 "$disk"
		[[ ${lines[0]} == "cannot start: "* ]]
		run -0 kmeta "$disk"
		[[ $output == *"newer release"* && $output != *"can start"* ]]
	done
}

@test "damage in such a log is still damage" {
	cp -r "$records" disk
	head -c 9 /dev/zero >disk/__cluster_metadata-0/leader-epoch-checkpoint
	run -1 kmeta verify --accept-unknown disk
	[[ ${lines[0]} == "damaged: no release of Kafka starts"* ]]
	rm disk/__cluster_metadata-0/leader-epoch-checkpoint
	printf xx | dd of=disk/__cluster_metadata-0/00000000000000000000.log bs=1 seek=3000 conv=notrunc
	run -1 kmeta verify --accept-unknown disk
	[[ ${lines[0]} == "damaged at offset "* ]]
}

@test "one line counts the records, and Kafka's own entities are answered" {
	for question in image 'image --problems' report 'history --brokers'; do
		# shellcheck disable=SC2086 # several words
		run -0 --separate-stderr kmeta $question "$records"
		[[ $(grep -c 511 <<<"$stderr") = 1 && $stderr == *"9 records of type 511 were not interpreted"* ]]
	done
	run -0 kmeta image -o records "$level"
	[[ $output == *confluent.metadata.version*REGISTER_CONTROLLER*'"directories"'* ]]
}

@test "kmeta-snapshot drops nothing unasked, and --keep-log keeps every byte" {
	for disk in "$level" "$records" "$newer"; do
		run -2 kmeta snapshot --voters=1 --out=new "$disk"
		[[ $output == *--keep-log* && ! -e new ]]
		run -1 kmeta snapshot --voters=1 --force --out=forced "$disk"
		kmeta snapshot --voters=1 --keep-log --out=new "$disk"
		cmp -n "$(stat -c %s "$disk"/*/*.log)" "$disk"/*/*.log new/*/*.log
		kmeta verify --accept-unknown new
		rm -r new forced
	done
}

@test "--keep-log keeps the history, and changes only voters and epoch" {
	kmeta snapshot --keep-log --voters=3 --out=new "$log/.."
	kmeta verify new
	diff <(kmeta history "$log" topics) <(kmeta history new topics)
	kmeta info -o json new | jq -es 'first | .lastEpoch == 103 and (.voters | map(.id)) == [3]'
	for wrong in --voters=static --only=topic --metadata-version=3.9; do
		run -2 kmeta snapshot --keep-log "$wrong" --out=other "$log/.."
	done
	run -2 kmeta snapshot --keep-log --out=other "$log/..@900"
}
