#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# search.bats: a directory above the log stands for the log directories below it.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../support

PATH=$KMETA_BIN:$PATH
quorum=$TESTDATA/situations/healthy-quorum
broker=$TESTDATA/cases/broker-ahead-of-the-survivor/broker-11

# put DIRECTORY PATH
put() {
	mkdir -p "$(dirname "$2")" && cp -r "$1" "$2"
}

@test "the mount point of a volume gives the verdict on the log below" {
	put "$TESTDATA/situations/controller-damaged/node-3" kafka/data/kafka-log3
	run -1 --separate-stderr kmeta kafka
	[[ ${lines[0]} == damaged* && $output = "$(kmeta kafka/data/kafka-log3)" ]]
	said "found kafka/data/kafka-log3"
	run -1 --separate-stderr kmeta -q kafka
	silent
}

@test "every command takes the only log, also at a point" {
	put "$log/.." volume/data
	for line in 'dump {}' 'verify {}' 'image {}@500' 'stat {}' 'history {} orders' 'diff {}@100 {}@700' 'report {}'; do
		# shellcheck disable=SC2086 # words
		diff <(kmeta ${line//\{\}/volume} 2>/dev/null) <(kmeta ${line//\{\}/volume/data} 2>/dev/null)
	done
	kmeta recover -q --out=state.checkpoint volume
	kmeta salvage -q --out=whole volume
	! is_built redact || kmeta redact -q --out=copy volume
	! is_built sql || [ "$(kmeta sql -o json volume 'SELECT count(*) AS n FROM topics' | jq .n)" = 44 ]
}

@test "several nodes get the table, and commands for one log list them" {
	put "$quorum/node-1" all/kafka-9/data
	put "$quorum/node-2" all/kafka-10/data
	put "$quorum/node-3" 'all/kafka 3'
	run -0 kmeta all
	[ "$output" = "$(kmeta 'all/kafka 3' all/kafka-9/data all/kafka-10/data)" ]
	run -0 kmeta verify all
	for line in 'dump all' 'image all' 'history all orders' 'diff all all'; do
		# shellcheck disable=SC2086 # words
		run -2 kmeta $line
		[ "${output#*: }" = "all has 3 logs; specify one of them:
  'all/kafka 3'
  all/kafka-9/data
  all/kafka-10/data" ]
	done
}

@test "the log directories of one node are one node" {
	put "$broker" kafka/data-1/kafka-log11
	mkdir -p kafka/data-0/kafka-log11
	mv kafka/data-1/kafka-log11/late-* kafka/data-0/kafka-log11
	sed 's/^directory.id=./directory.id=x/' "$broker/meta.properties" >kafka/data-0/kafka-log11/meta.properties
	diff <(kmeta kafka) <(kmeta kafka/data-?/kafka-log11)
	diff <(kmeta dump -q kafka) <(kmeta dump "$broker")
	run -0 kmeta verify kafka
}

@test "an empty directory beside others is still a voter" {
	mkdir -p empty/lost+found
	put "$quorum/node-1" volume/data
	diff <(kmeta -q volume empty) <(kmeta volume/data empty)
	run kmeta volume empty
	[[ $output == *empty* ]]
}

@test "partitions, hidden directories and __MACOSX are not entered" {
	put "$quorum/node-1" top/node
	put "$quorum/node-2" top/__MACOSX/node
	put "$quorum/node-2" top/.snapshot/node
	put "$quorum/node-2" top/node/orders-0/node
	put "$TESTDATA/messages/early-0" top/copies/early-0
	put "$TESTDATA/messages/late-0" top/copies/late
	cp "$broker/late-0/partition.metadata" top/copies/late
	run -0 --separate-stderr kmeta dump top
	said "found top/node"
	mkdir top/node-2
	cp "$segment" top/node-2
	run -2 kmeta dump top
}

@test "links are followed, but not in circles and not upwards" {
	put "$quorum/node-1" top/z/node
	put "$quorum/node-2" neighbour
	ln -s z top/a
	ln -s .. top/z/back
	ln -s .. top/up
	ln -s self top/self
	ln -s nowhere top/dangling
	run -0 --separate-stderr kmeta dump top
	said "found top/z/node"
	put "$quorum/node-3" disk/node
	ln -s ../disk top/mounted
	run -2 kmeta dump top
	[[ $output == *"2 logs"*top/mounted/node*top/z/node ]]
}

@test "a directory with the name of a topic stays a topic" {
	put "$quorum/node-1" orders/node
	diff <(kmeta history "$log" orders) <(cd / && kmeta history "$log" orders)
}

@test "what is too deep is said, with status 2" {
	put "$quorum/node-1" "deep/$(seq -s/ 16)"
	run -0 kmeta deep
	mv deep deeper && mkdir deep && mv deeper deep
	run -2 --separate-stderr kmeta deep
	said "15/16 was not searched: nested too deeply"
}

@test "too many log directories are refused" {
	mkdir -p many/{0..1000}/__cluster_metadata-0
	run -2 --separate-stderr kmeta many
	said "many: found more than 1000 log directories"
}

@test "a directory that cannot be read is said, with status 2" {
	need_nobody
	put "$quorum/node-1" top/node
	mkdir -m 0 top/lost+found
	run -0 as_nobody kmeta top
	mkdir -m 0 top/closed
	run -2 --separate-stderr as_nobody kmeta top
	said "top/closed was not searched: Permission denied"
}
