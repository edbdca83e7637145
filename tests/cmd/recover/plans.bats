#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# plans.bats: the scripts of -o sh, kmeta-collect, and recoveries that follow the partitions.

bats_require_minimum_version 1.5.0

setup() {
	PATH=$KMETA_BIN:$PATH
	mkdir "$BATS_TEST_TMPDIR/work" && cd "$BATS_TEST_TMPDIR/work" || return
	cp -r "$TESTDATA"/cases/broker-ahead-of-the-survivor/* .
	chmod -R u+w .
}

# in_use: the files that Kafka sees, with their content
in_use() {
	find controller-1 broker-11 -name '__cluster_metadata-[1-9]*' -prune -o -type f -exec md5sum {} + | sort
}

make_script() {
	kmeta-recover -q -o sh --voters=1 --out=new controller-1 broker-11 >plan.sh
}

@test "the offered script writes beside the result, however many slashes end --out" {
	run -0 kmeta recover --voters=1 --out=new// "$TESTDATA/cases/data-in-strays"
	[[ $output == *' -o sh --out=new-again >plan.sh'* ]]
}

@test "a script exchanges the log, can run again, and takes everything back" {
	local shell
	make_script
	in_use >before
	for shell in sh dash 'busybox sh'; do
		command -v "${shell% *}" || continue
		$shell plan.sh </dev/null
		$shell plan.sh </dev/null
		diff -r new/__cluster_metadata-0 controller-1/__cluster_metadata-0
		[ ! -e broker-11/__cluster_metadata-0 ]
		$shell plan.sh undo
		in_use | diff before -
	done
}

@test "a script needs no stat and no awk, and names a missing tool before it changes anything" {
	command -v busybox || skip "needs busybox"
	make_script
	in_use >before
	mkdir tools
	busybox --install -s tools
	rm -f tools/{stat,awk,cksum}
	run -2 env PATH="$PWD/tools" /bin/sh plan.sh </dev/null
	[[ $output == *'needs cksum'* ]]
	in_use | diff before -
	ln -s "$(command -v cksum)" tools
	env PATH="$PWD/tools" /bin/sh plan.sh </dev/null
	diff -r new/__cluster_metadata-0 controller-1/__cluster_metadata-0
}

@test "a script goes on after an interruption at any command" {
	local tool n=0
	make_script
	mkdir tools sound
	cp -r controller-1 broker-11 sound
	for tool in mv cp mkdir; do
		# shellcheck disable=SC2016 # the tool's own variables
		printf '#!/bin/sh\n%s "$@" || exit\necho >>%s/calls\n[ "$(wc -l <%s/calls)" != "$LAST" ]\n' \
			"$(command -v $tool)" "$PWD" "$PWD" >tools/$tool
	done
	chmod +x tools/*
	until : >calls && LAST=$((++n)) PATH=$PWD/tools:$PATH sh plan.sh </dev/null; do
		sh plan.sh </dev/null
		diff -r new/__cluster_metadata-0 controller-1/__cluster_metadata-0
		diff -r sound/broker-11/__cluster_metadata-0 broker-11/__cluster_metadata-[1-9]*/__cluster_metadata-0
		rm -r controller-1 broker-11
		cp -r sound/* .
		n=$(($(wc -l <calls)))
	done
	[ "$(wc -l <calls)" -gt 5 ]
}

@test "a script refuses a directory that is in use, has changed, or is another" {
	make_script
	: >controller-1/.lock
	in_use >before
	run -2 python3 -c 'import fcntl, subprocess, sys
lock = open("controller-1/.lock", "w")
fcntl.lockf(lock, fcntl.LOCK_EX)
sys.exit(subprocess.call(["sh", "plan.sh"]))'
	[[ $output == *"Kafka is running on"* ]]
	mkdir other
	run -2 sh plan.sh other
	[[ $output == *"not a directory that this plan was generated for"* ]]
	in_use | diff before -
	echo more >>broker-11/__cluster_metadata-0/00000000000000000000.log
	run -2 sh plan.sh
	[[ $output == *"has changed since the plan was made"* ]]
}

@test "a script refuses partitions that have got records since the plan" {
	touch broker-11/{early,late}-{0,1}/00000000000000000000.log
	make_script
	echo more >>broker-11/early-0/00000000000000000000.log
	in_use >before
	run -2 sh plan.sh
	[[ $output == *"has changed since the plan was made"* ]]
	in_use | diff before -
}

@test "a script refuses a new file with the right size and other content" {
	local file
	make_script
	file=$(echo new/__cluster_metadata-0/*.checkpoint)
	printf x | dd of="$file" bs=1 seek=100 conv=notrunc status=none
	in_use >before
	run -2 sh plan.sh
	in_use | diff before -
}

@test "undo refuses after Kafka has written only to partitions" {
	make_script
	sh plan.sh </dev/null
	echo more >>broker-11/early-0/00000000000000000000.log
	in_use >before
	run -2 sh plan.sh undo
	[[ $output == *"undo would lose those writes"* ]]
	in_use | diff before -
}

@test "the steps of snapshot and salvage are JSON too" {
	kmeta-recover -n -o json --voters=1 controller-1 broker-11 | jq -e '.summary.steps | any(.inScript)'
	kmeta-salvage -n -o json broker-11 | jq -se 'last.summary.steps | any(.inScript)'
}

@test "an archive of kmeta-collect has no message, and gives the state that the disk gives" {
	local long
	long=$(printf 'x%.0s' {1..240})-0
	mkdir "broker-11/$long"
	cp broker-11/__cluster_metadata-0/00000000000000000000.log broker-11/early-0
	truncate -s -3 broker-11/early-0/00000000000000000000.log
	kmeta-collect --out=broker.tar broker-11
	kmeta-collect -q --out=- broker-11 | tar t | grep -qx "node-11.disk1/$long/"
	tar xf broker.tar
	[ -z "$(find node-11.disk1 -name '*.log' -not -path '*/__cluster_metadata-0/*')" ]
	jq -e '.version == 1 and .partitions["early-0"].endOffset == 91' node-11.disk1/collect.json
	kmeta-recover -q --voters=1 --out=of-disk controller-1 broker-11 || [ $? = 1 ]
	kmeta-recover -q --voters=1 --out=of-archive controller-1 node-11.disk1 || [ $? = 1 ]
	diff -r of-disk of-archive
	run -2 kmeta-collect --out=broker.tar broker-11
	run -2 kmeta-collect --out=other.tar of-disk/meta.properties
}

@test "without any metadata, the partitions make the state" {
	rm -r broker-11/__cluster_metadata-0
	run -1 kmeta-recover --out=new broker-11
	[ "$(kmeta-image -o records new topics | jq -r 'select(.type == "TOPIC_RECORD").data.name' | sort | paste -sd' ')" = "early late" ]
	kmeta-verify new
}

@test "a damaged bootstrap.checkpoint beside a log is moved away" {
	head -c 300 /dev/zero >controller-1/bootstrap.checkpoint
	kmeta-info -o sh controller-1 >plan.sh || [ $? = 1 ]
	sh plan.sh </dev/null
	[ ! -e controller-1/bootstrap.checkpoint ]
	kmeta-info controller-1
}
