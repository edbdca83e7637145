#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# settings.bats: a server.properties as an address, and with --config. tests/servers/outputs.py boots such settings.
# shellcheck disable=SC2154,SC2016 # variables come from support.bash and bats; steps have dollar signs
load support

PATH=$KMETA_BIN:$PATH
quorum=$TESTDATA/situations/healthy-quorum
static=$TESTDATA/cases/static-or-dynamic-quorum

# configure FILE LINE...
configure() {
	printf '%s\n' "${@:2}" >"$1"
}

# codes ARGUMENT...: of the errors and warnings of kmeta verify
codes() {
	kmeta verify -q -o json "$@" | jq -r '.code // empty' | paste -s -d ' '
}

@test "every command takes the directories from it, as Java reads them" {
	cp -r "$log/.." 'my däta'
	printf '# log.dirs=/no\r\nlog.dirs = /old\r\nprocess.roles:controller\r\nlog.dirs \\\r\n   my\\ d\\u00e4ta/ ,\r\n' >server.properties
	for line in 'dump {}' 'image {}@500' 'stat {}' 'history {} orders' 'diff {}@100 {}@700'; do
		ln -sfn 'my däta' data
		# shellcheck disable=SC2086 # words
		diff <(kmeta ${line//\{\}/server.properties} 2>/dev/null | sed 's/my däta/data/') <(kmeta ${line//\{\}/data} 2>/dev/null)
	done
	run -0 --separate-stderr kmeta verify server.properties
	[[ ${lines[0]} == "clean: a controller of Kafka "* ]]
	said "found my däta"
}

@test "directories that are not here, and files that are no settings" {
	configure server.properties process.roles=broker log.dirs=/no/such/place
	run -2 kmeta server.properties
	[[ $output == *"/no/such/place is not here"*"kmeta --config=server.properties DIR" ]]
	run -2 kmeta --config="$quorum/node-1/meta.properties" "$quorum/node-1"
	[[ $output == *"this is no server.properties"* ]]
	configure server.properties process.roles=broker 'x=\u12'
	run -2 kmeta --config=server.properties "$quorum/node-1"
	[[ $output == *"Kafka cannot read this file"* ]]
}

@test "another node id stops the node, and is no damage" {
	configure server.properties process.roles=controller node.id=2
	run -1 kmeta --config=server.properties "$quorum/node-1"
	[[ ${lines[0]} == "cannot start: "*"node.id=2, but $quorum/node-1 is the disk of node 1" ]]
	[ "$(codes --config=<(cat server.properties) "$quorum/node-1")" = other-node-id ]
	run -0 kmeta --config=server.properties "$quorum"/node-*
}

@test "what a config provider fills in contradicts nothing" {
	configure server.properties process.roles=controller 'node.id=${env:ID}' 'controller.quorum.voters=${env:VOTERS}'
	run -0 kmeta --config=server.properties "$static"
}

@test "a static quorum needs its voters, and then they are not assumed" {
	local id
	id=$(sed -n 's/^node.id=//p' "$static/meta.properties")
	configure server.properties process.roles=controller "node.id=$id" controller.quorum.bootstrap.servers=a:9093
	[ "$(codes --config=server.properties "$static")" = bad-settings ]
	configure server.properties process.roles=controller "node.id=$id" controller.quorum.voters=77@a:9093
	[[ $(codes --config=server.properties "$static") == *bad-settings ]]
	run -1 kmeta --config=server.properties "$TESTDATA/real/kraft-3.3/node-1"
	[ "${lines[-1]}" = "first: correct its settings, and change nothing on the disk" ]
	configure server.properties process.roles=controller "node.id=$id" "controller.quorum.voters=$id@a:9093, 77@b:9093,78@c:9093"
	diff <(kmeta -o json --config=server.properties "$static" | tail -n 1) \
		<(kmeta -o json --static-voters="$id,77,78" "$static" | tail -n 1 | sed 's/: Kafka/: a controller of Kafka/')
}

@test "the directories of one node must agree" {
	cp -r "$quorum/node-1" first
	mkdir second
	configure server.properties process.roles=controller,broker node.id=1 log.dirs=first,second
	[ "$(codes server.properties)" = no-properties ]
	sed 's/^cluster.id=./cluster.id=_/; /^directory.id/d' first/meta.properties >second/meta.properties
	run -1 kmeta verify server.properties
	[[ $output == *"other-cluster       the settings also name second"* ]]
	sed '/^directory.id/d' first/meta.properties >second/meta.properties
	run -0 kmeta server.properties
	echo metadata.log.dir=second >>server.properties
	run -1 kmeta server.properties
	[[ ${lines[0]} == *"expect the metadata log in second, but it is in first"* ]]
}

@test "roles and listeners that do not fit the voters of the log" {
	configure server.properties process.roles=broker node.id=1
	[ "$(codes --config=server.properties "$quorum/node-1")" = odd-settings ]
	configure server.properties process.roles=controller node.id=1 controller.listener.names=CONTROLLER,MORE \
		listeners=MORE://:1,controller://:7
	run -0 kmeta --config=server.properties "$quorum/node-1"
	[[ $output == *"node 1: its controller listener has port 7, but the log has port "* ]]
}

@test "min.insync.replicas counts where the log sets none" {
	local disk=$TESTDATA/departures/kraft-3.9
	configure server.properties process.roles=broker min.insync.replicas=3
	diff <(kmeta image --under-min-isr --config=server.properties "$disk") <(kmeta image --under-min-isr --min-isr=3 "$disk")
	[ "$(kmeta -o json --config=server.properties "$disk" | jq '[.summary.causes[]?.problems["under-min-isr"]] | add // empty')" = \
		"$(kmeta image --problems -o json --min-isr=3 "$disk" | jq '[.summary.causes[]?.problems["under-min-isr"]] | add // empty')" ]
	[ "$(kmeta image --under-min-isr --min-isr=3 "$disk" | wc -l)" -gt "$(kmeta image --under-min-isr "$disk" | wc -l)" ]
}

@test "steps get CONFIG and DIR" {
	configure 'node 3' process.roles=controller node.id=3 'log.dirs=/var/lib/my data'
	tar cf disks.tar -C "$TESTDATA/situations/wrong-cluster-id" .
	run -1 kmeta --config='node 3' disks.tar
	[[ $output == *"    DIR='/var/lib/my data'"$'\n'*'"$DIR"'*"    CONFIG='$(pwd -P)/node 3'"$'\n    kafka-storage.sh format'* ]]
}

@test "so do the steps of a recovery" {
	configure server.properties process.roles=controller node.id=1 metadata.log.dir=/meta log.dirs=/data
	tar cf disk.tar -C "$quorum/node-1" .
	run kmeta snapshot -n --voters=1 --out=new --config=server.properties disk.tar
	[[ $output == *$'On node 1, put the new log in place:\n     DIR=/meta\n'* ]]
}
