#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# trial.bats: plans are tried before they are printed, and their script checks what it does.
# shellcheck disable=SC2154,SC2034 # variables come from and go to support.bash and bats
load ../support

PATH=$KMETA_BIN:$PATH
cases=$TESTDATA/advice

take() {
	cp -r "$1"/* . && chmod -R u+w .
}

# The disks of a controller and of a broker, and a script that recovers them.
make_script() {
	take "$TESTDATA/cases/broker-ahead-of-the-survivor"
	kmeta-recover -q -o sh --voters=1 --out=new controller-1 broker-11 >plan.sh
}

# ---- the trial ----

@test "settings that differ from the disk are suspected first" {
	take "$cases/one-voter-becomes-three"
	run -1 kmeta --config=server.properties node-1
	[[ $output == *"first: do not modify the log directory"*"[1]"*"to change the voters"*"--voters=1,2,3"* ]]
	take "$cases/settings-name-one-voter"
	run -1 kmeta --config=server.properties node
	[[ $output == *"first: do not modify the log directory"*"[1,2,3]"* && $output != *"mv "* ]]
}

@test "no order elects an empty log beside a backup" {
	take "$cases/order-elects-an-empty-log"
	run -1 kmeta -o json backup node-1 node-2 node-3
	jq -e '.summary | (.startFirst | not) and any(.steps[]; .command // "" | test("recover.*--voters=1,2,3"))' <<<"${lines[-1]}"
}

@test "logs that are older than their partitions get a recovery, after which the disks are sound" {
	take "$cases/old-logs-told-to-salvage"
	run -1 kmeta node-1 node-2 node-3
	grep -m1 '^ *kmeta recover' <<<"$output" | sh || [ -s new.sh ]
	sh new.sh
	run kmeta node-1 node-2 node-3
	[[ ${lines[0]} == clean* ]]
}

@test "a recovery that leaves a majority of empty voters says so" {
	take "$cases/old-logs-told-to-salvage"
	run kmeta recover -n --voters=1 node-1 node-2 node-3
	[[ $output == *"restarting nodes 2 and 3"$'\n'"  With empty logs, those nodes would form their own quorum"* ]]
	run kmeta recover -n --voters=1,2,3 node-1 node-2 node-3
	[[ $output != *"would form their own quorum"* ]]
}

# ---- the script ----

@test "the script installs no file that was cut short, or is another plan's" {
	make_script
	cp -r new short && truncate -s 700 short/*/*.checkpoint
	run -1 kmeta-recover -q --voters=1 --out=other controller-1
	for NEW in short other; do
		NEW=$NEW run -2 sh plan.sh
		[[ $output == *"does not match this plan"* ]]
	done
	[ ! -e controller-1/__cluster_metadata-101 ]
}

@test "the script fails if another log has come in since its first run" {
	make_script
	sh plan.sh
	rm controller-1/__cluster_metadata-0/*.checkpoint
	run -2 sh plan.sh
	[[ $output == *"was modified by Kafka or another plan"* ]]
}

@test "undo refuses after Kafka has written, and names the recovery" {
	make_script
	sh plan.sh
	cat "$segment" >>broker-11/late-0/00000000000000000000.log
	run -2 sh plan.sh undo
	[[ $output == *"undo would lose those writes"*"kmeta recover"* ]]
	diff -r {new,controller-1}/__cluster_metadata-0
	LOSE_WRITES=yes sh plan.sh undo
	[ -d broker-11/__cluster_metadata-0 ]
}

@test "the log goes to metadata.log.dir, also to an empty one, and a saved folder is no obstacle" {
	take "$TESTDATA/nodes/two-disks"
	rm -r data/__cluster_metadata-0
	mkdir meta && cp -r data/orders-0 data/orders-0.bak
	{ cat "$TESTDATA/settings/single.properties" && echo "log.dirs=$PWD/data,$PWD/more" && echo "metadata.log.dir=$PWD/meta"; } >settings
	kmeta recover -q --config=settings --voters=1 --out=new -o sh data more meta >plan.sh || [ $? = 1 ]
	ACCEPT_RISKS=yes NODE=1 sh plan.sh data more meta
	diff -r {new,meta}/__cluster_metadata-0
	[[ -f meta/meta.properties && ! -e data/__cluster_metadata-0 && ! -e data/orders-0.bak ]]
}

@test "a name with a newline is the same in every shell" {
	take "$TESTDATA/nodes/two-disks"
	mv data $'da\nta'
	mkdir $'da\nta/my\nbackup'
	run -1 --separate-stderr kmeta -o sh $'da\nta' more
	dash -c "$output" plan
	kmeta $'da\nta' more
}

# ---- the steps ----

@test "more than three commands become the call that writes the script, and -v has them all" {
	take "$TESTDATA/nodes/two-disks"
	mkdir data/{one,two,three}
	run -1 kmeta data more
	[[ $(grep -c '^    cd ' <<<"$output") = 1 && $(grep -c ' mv ' <<<"$output") = 3 ]]
	mkdir data/four
	run -1 kmeta -v data more
	[ "$(grep -c ' mv ' <<<"$output")" = 4 ]
	run -1 kmeta data more
	[[ $output != *" mv "* && $(grep -c 'non-partition directories' <<<"$output") = 1 ]]
	grep '^    ' <<<"$output" | sh || true
	kmeta data more
}

@test "steps for an archive show no path of the temporary directory" {
	take "$TESTDATA/nodes/two-disks"
	mkdir data/one real && ln -s real scratch
	echo broken >data/log-start-offset-checkpoint
	tar cf disks.tar data more
	for format in text json sh; do
		TMPDIR=$PWD/scratch run -1 kmeta -v -o $format disks.tar
		[[ $output == *"deleted records may reappear"* && $output != */scratch/* && $output != */real/* ]]
	done
}
