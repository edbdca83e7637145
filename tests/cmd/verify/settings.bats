#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# settings.bats: a server.properties as an address, and with --config. tests/servers boots such settings.
# shellcheck disable=SC2154,SC2016 # variables come from support.bash and bats; steps have dollar signs
load ../support

PATH=$KMETA_BIN:$PATH
quorum=$TESTDATA/situations/healthy-quorum
static=$TESTDATA/cases/static-or-dynamic-quorum

# configure FILE LINE...: the lines come after those of a sound controller
configure() {
	printf '%s\n' controller.listener.names=CONTROLLER listeners=CONTROLLER://:22093 'controller.quorum.voters=${VOTERS}' "${@:2}" >"$1"
}

# changed NAME LINE...: prints sound settings, and then these lines
changed() {
	cat "$TESTDATA/settings/$1.properties"
	printf '%s\n' "${@:2}"
}

as_variables() {
	awk -F = -v prefix="$1" '{ name = toupper($1); gsub(/\./, "_", name); sub(/[^=]*/, ""); print prefix name $0 }'
}

# codes ARGUMENT...: of the errors and warnings of kmeta verify
codes() {
	kmeta verify -q -o json "$@" | jq -r 'select(.severity != "note") | .code // empty' | paste -s -d ' '
}

@test "every command takes the directories from it, as Java reads them" {
	cp -r "$log/.." 'my däta'
	configure server.properties node.id=1
	printf '# log.dirs=/no\r\nlog.dirs = /old\r\nprocess.roles:controller\r\nlog.dirs \\\r\n   my\\ d\\u00e4ta/ \r\n' >>server.properties
	for line in 'dump {}' 'image {}@500' 'stat {}' 'history {} orders' 'diff {}@100 {}@700'; do
		ln -sfn 'my däta' data
		# shellcheck disable=SC2086 # words
		diff <(kmeta ${line//\{\}/server.properties} 2>/dev/null | sed 's/my däta/data/') <(kmeta ${line//\{\}/data} 2>/dev/null)
	done
	run -0 --separate-stderr kmeta verify server.properties
	[[ ${lines[0]} == "clean: a controller running Kafka "* ]]
	said "found my däta"
}

@test "directories that are not here, and files that are no settings" {
	configure server.properties process.roles=broker log.dirs=/no/such/place
	run -2 kmeta verify server.properties
	[[ $output == *"/no/such/place not found"*"kmeta --config=server.properties DIR, where"* ]]
	run -2 kmeta --config="$quorum/node-1/meta.properties" "$quorum/node-1"
	[[ $output == *"not a server.properties"* ]]
	configure server.properties process.roles=broker 'x=\u12'
	run -2 kmeta --config=server.properties "$quorum/node-1"
	[[ $output == *"Kafka cannot read this file"* ]]
}

@test "another node id stops the node, and is no damage" {
	configure server.properties process.roles=controller node.id=2 listeners=CONTROLLER://:22094
	run -1 kmeta --config=server.properties "$quorum/node-1"
	[[ ${lines[0]} == "cannot start: "*"node.id=2, but $quorum/node-1 belongs to node 1" ]]
	[ "$(codes --config=<(cat server.properties) "$quorum/node-1")" = other-node-id ]
	run -0 kmeta --config=server.properties "$quorum"/node-*
}

@test "what a config provider fills in contradicts nothing" {
	configure server.properties process.roles=controller 'node.id=${env:ID}' 'controller.quorum.voters=${env:VOTERS}'
	run -0 kmeta --config=server.properties "$static"
	[[ $output == *"not checked: controller.quorum.voters, node.id "* ]]
}

@test "a static quorum needs its voters, and then they are not assumed" {
	local id
	id=$(sed -n 's/^node.id=//p' "$static/meta.properties")
	configure server.properties process.roles=controller "node.id=$id" controller.quorum.voters= controller.quorum.bootstrap.servers=a:9093
	[ "$(codes --config=server.properties "$static")" = bad-settings ]
	configure server.properties process.roles=controller "node.id=$id" controller.quorum.voters=77@a:9093
	[[ $(codes --config=server.properties "$static") == *bad-settings ]]
	run -1 kmeta --config=server.properties "$TESTDATA/real/kraft-3.3/node-1"
	[ "${lines[-1]}" = "first: fix the node's configuration; do not modify the log directory" ]
	configure server.properties process.roles=controller "node.id=$id" "controller.quorum.voters=$id@a:22093, 77@b:9093,78@c:9093"
	diff <(kmeta -o json --config=server.properties "$static" | tail -n 1 | sed 's/ --config=server.properties//') \
		<(kmeta -o json --static-voters="$id,77,78" "$static" | tail -n 1 | sed 's/: Kafka/: a controller running Kafka/')
}

@test "the directories of one node must agree" {
	cp -r "$quorum/node-1" first
	mkdir second
	configure server.properties process.roles=controller node.id=1 metadata.log.dir=first log.dirs=first,second
	[ "$(codes server.properties)" = no-properties ]
	sed 's/^cluster.id=./cluster.id=_/; /^directory.id/d' first/meta.properties >second/meta.properties
	run -1 kmeta verify server.properties
	[[ $output == *"other-cluster       configured log directory second"* ]]
	sed '/^directory.id/d' first/meta.properties >second/meta.properties
	run -0 kmeta server.properties
	echo metadata.log.dir=second >>server.properties
	run -1 kmeta server.properties
	[[ ${lines[0]} == *"configuration expects the metadata log in second, but it is in first"* ]]
}

@test "roles and listeners that do not fit the voters of the log" {
	configure server.properties process.roles=broker node.id=1 listeners=PLAINTEXT://:9092
	[ "$(codes --config=server.properties "$quorum/node-1")" = odd-settings ]
	configure server.properties process.roles=controller node.id=1 controller.listener.names=CONTROLLER,MORE \
		listeners=MORE://:1,controller://:7
	run -0 kmeta --config=server.properties "$quorum/node-1"
	[[ $output == *"node 1: the controller listener is configured as :7, but the log has CONTROLLER://"* ]]
}

@test "voters that have moved get their new addresses from a recovery" {
	local node
	for node in 1 2 3; do
		cp -r "$TESTDATA/situations/healthy-quorum/node-$node" . && chmod -R u+w .
		configure $node.properties process.roles=controller node.id=$node log.dirs=node-$node \
			controller.listener.names=CONTROLLER listeners=CONTROLLER://moved-$node:9093
	done
	run -0 kmeta 1.properties node-2 node-3
	[[ $output != clean* && $output != *"all is well"* && $output != *"any order"* ]]
	run -1 --separate-stderr kmeta 1.properties 2.properties node-3
	[[ $output == "at risk: most voters have changed address"* ]]
	run -1 --separate-stderr kmeta ./?.properties
	[[ $output == "at risk: most voters have changed address"* ]]
	grep -E '^ +(kmeta recover|sh new)' <<<"$output" | ACCEPT_RISKS=yes sh
	kmeta ./?.properties | grep '^no repair is needed'
	kmeta image node-2 voters | grep moved-3
	sed -i 's/moved-[0-9]:9093/0.0.0.0:9094/' ./[12].properties
	run -1 --separate-stderr kmeta ./?.properties
	for node in 1:9094 2:9094 3:9093; do
		[[ $output == *[=,]"${node%:*}@$(sed -n 's/^directory.id=//p' "node-${node%:*}/meta.properties")@moved-$node"[,\ ]* ]]
	done
}

@test "a lost mount is trouble, and other settings say that no disk was looked at" {
	sed "s|^log.dirs=.*|log.dirs=mount/kafka/|" "$TESTDATA/advice/one-voter-becomes-three/server.properties" >server.properties
	run -0 kmeta server.properties
	[[ ${lines[0]} == *"can parse them; log directories, keys and credentials were not checked"* ]]
	mkdir mount
	run -2 kmeta server.properties
	[[ $output == "not checked: "*mounted* ]]
	touch mount/other
	run -0 kmeta server.properties
}

@test "min.insync.replicas counts where the log sets none" {
	local disk=$TESTDATA/departures/kraft-3.9
	configure server.properties process.roles=broker min.insync.replicas=3
	diff <(kmeta image --under-min-isr --config=server.properties "$disk") <(kmeta image --under-min-isr --min-isr=3 "$disk")
	[ "$(kmeta -o json --config=server.properties "$disk" | jq '[.summary.causes[]?.problems["under-min-isr"]] | add // empty')" = \
		"$(kmeta image --problems -o json --min-isr=3 "$disk" | jq '[.summary.causes[]?.problems["under-min-isr"]] | add // empty')" ]
	[ "$(kmeta image --under-min-isr --min-isr=3 "$disk" | wc -l)" -gt "$(kmeta image --under-min-isr "$disk" | wc -l)" ]
}

@test "steps get DIR" {
	configure 'node 3' process.roles=controller node.id=3 'log.dirs=/var/lib/my data'
	tar cf disks.tar -C "$TESTDATA/situations/wrong-cluster-id" .
	run -1 kmeta --config='node 3' disks.tar
	[[ $output == *"    DIR='/var/lib/my data'"$'\n'*'"${DIR:?}"'* ]]
}

@test "so do the steps of a recovery" {
	configure server.properties process.roles=controller node.id=1 metadata.log.dir=/meta log.dirs=/data
	tar cf disk.tar -C "$quorum/node-1" .
	run kmeta recover -n --voters=1 --out=new --config=server.properties disk.tar
	[[ $output == *$'on node 1, install the new log:\n    DIR=/meta\n'* ]]
}

# Prints the accepting releases, without those for which Kafka's verdicts were never recorded.
recorded_releases() {
	jq -r --arg all "$(cut -f 1 verdicts | sort -u | paste -sd ,)" '.settings.releases | . - (. - ($all | split(","))) | join(",")'
}

@test "the releases that take settings are those that Kafka's own classes named, in a file and as variables" {
	long_test
	cat "$TESTDATA"/settings/{verdicts,bounds}.txt >verdicts
	awk -F '\t' -v from="$TESTDATA/settings" '{
		file = sprintf("%04d", NR); split("", set)
		while ((getline line <(from "/" $2 ".properties")) > 0) set[substr(line, 1, index(line, "=") - 1)] = line
		close(from "/" $2 ".properties")
		for (i = 3; i <= NF; i++) if (index($i, "=")) set[substr($i, 1, index($i, "=") - 1)] = $i; else delete set[$i]
		for (name in set) {
			print set[name] >(file ".properties")
			variable = toupper(name); gsub(/\./, "_", variable)
			print "export KAFKA_" variable "=\"" substr(set[name], length(name) + 2) "\"" >(file ".env")
		}
		close(file ".properties"); close(file ".env") }' verdicts
	printf -- '--config=%s\n' ./*.properties | xargs kmeta -o json | recorded_releases | diff <(cut -f 1 verdicts) -
	# An image derives the listeners that are missing.
	printf -- '--config=%s\n' ./*.env | xargs kmeta -o json | recorded_releases | paste - verdicts |
		awk -F '\t' '$1 != $2 && !/\tlisteners(\t|$)/ { print; exit 1 }'
}

@test "a refusal names the line, the setting and what to write" {
	changed controller node.id=1 num.io.threads=four process.roles=broker,controller | sed s/^controller.listener.names/controller_listener_name/ >server.properties
	run -1 kmeta --config=server.properties "$quorum/node-1"
	[[ ${lines[0]} == "cannot start: "*"server.properties, line 9: num.io.threads is 'four': use an integer (digits only)" ]]
	[[ $output == *"controller.listener.names is missing: set it to "*$'\n'"  it is misspelled on line 5 as 'controller_listener_name'"* ]]
	run -0 kmeta - < <(changed single log.retention.hour=1)
	[[ $output == *"line 8: Kafka ignores 'log.retention.hour'; did you mean log.retention.hours?"* ]]
	run -1 kmeta - < <(changed single controller.quorum.voters=1@localhost:29093)
	[[ ${lines[0]} == *"specifies port 29093 for the only voter, but that voter listens on port 9093"* ]]
	run -1 kmeta - < <(changed single 'compression.type=a\u001b[2J')
	[[ $output == *"is 'a?[2J'"* ]]
}

@test "a number that is too large for its type is refused" {
	run -0 kmeta - < <(changed single socket.request.max.bytes=2147483647)
	run -1 kmeta - < <(changed single socket.request.max.bytes=2147483648)
	[[ $output == *"use a number up to 2147483647"* ]]
}

@test "what only some releases refuse narrows those that start" {
	local disk=$TESTDATA/departures/kraft-3.9
	configure server.properties process.roles=controller 'node.id=${ID}' 'listeners=${LISTENERS}' log.segment.bytes=1000
	run kmeta verify --config=server.properties "$disk"
	[[ $output == *"Kafka 3.9 can start"* && $output == *"line 7: log.segment.bytes is 1000: use 1048576 or more (for Kafka 4.0 to "* ]]
	[[ $(codes --release=4.3 --config=server.properties "$disk") == *bad-settings* ]]
}

@test "settings without their disk get a verdict alone" {
	changed single >server.properties
	run -0 kmeta server.properties
	[[ $output == "settings accepted: Kafka 3.3 to "*"/no/data not found"*'kmeta --config=server.properties "$DIR"' ]]
	echo node.id=x >>server.properties
	mkdir empty
	for operands in server.properties --config=server.properties '--config=server.properties empty'; do
		# shellcheck disable=SC2086 # words
		run ! kmeta $operands
		[[ ${lines[0]} == "cannot start: server.properties, line 9: node.id is 'x'"* ]]
	done
}

@test "variables are read as the images read them, and what is missing may come from the image" {
	{ echo HOME=/ && echo KAFKA_HEAP_OPTS=-Xmx1g && changed controller | as_variables KAFKA_; } >kafka.env
	run -0 kmeta - <kafka.env
	[ "$(codes --config=- "$quorum/node-1" <kafka.env | cut -d ' ' -f 1)" = other-node-id ]
	run -0 kmeta - < <(grep -v LISTENER_NAMES kafka.env)
	[[ ${lines[0]} == "not checked: "* && ${lines[1]} == *"controller.listener.names is missing"*"(unless the container image sets it)" ]]
	[[ $(grep -v LISTENER_NAMES kafka.env | codes --config=- "$quorum/node-1") == *bad-settings* ]]
	run -0 kmeta - < <(changed broker | grep -v ^listeners | as_variables KAFKA_)
	[[ $output == "settings accepted: "* ]]
	run -0 kmeta - < <(changed broker | grep -v ^sasl.enabled | as_variables KAFKA_CFG_)
	[[ $output == *"(unless the container image sets sasl.enabled.mechanisms)"* ]]
	run -0 kmeta - < <(cat kafka.env && echo KAFKA_PORT=tcp://192.0.2.1:9092)
	[[ $output == *enableServiceLinks* ]]
	run -0 kmeta - < <(changed controller | grep -v listener.names | as_variables KAFKA_CFG_)
	[[ $output == *"(unless the container image sets it)"* ]]
	run -1 kmeta - < <(changed controller node.id=9 | as_variables KAFKA_CFG_ && echo KAFKA_NODE_ID=2)
	[[ ${lines[0]} == *"does not include this controller (node.id=9)"* ]]
}

@test "a Compose file or a manifest leads to the command that prints the variables" {
	printf '%s\n' services: '  kafka:' '    environment:' '      KAFKA_TOOLS_LOG4J_LOGLEVEL: ERROR # quiet' >compose.yaml
	printf '%s\n' --- 'apiVersion: apps/v1' 'kind: StatefulSet' '  - name: KAFKA_NODE_ID' >kafka.yaml
	for operand in compose.yaml --config=compose.yaml -; do
		run -2 kmeta "$operand" <compose.yaml
		[[ $output == *"Compose file"*"docker inspect -f "*" | kmeta -"* ]]
	done
	run -2 kmeta verify kafka.yaml
	[[ $output == *"kubectl set env "*" --list --resolve | kmeta -"* ]]
}

@test "a list that is too long to compare is not checked, and says so" {
	run -0 kmeta - < <(changed controller "controller.quorum.voters=$(seq -f %g@a:1 -s , 30000)")
	[[ $output == *"not checked: controller.quorum.voters"* ]]
}

@test "a refusal of 3.9.0 alone is a remark" {
	printf '%s\n' process.roles=controller node.id=1 controller.quorum.voters=1@one:9093 \
		controller.listener.names=CONTROLLER listeners=CONTROLLER://0.0.0.0:9093 log.dirs=/no/such/data >zero.properties
	run -0 "$KMETA_BIN/kmeta-info" zero.properties
	[[ $output == "settings accepted, with remarks"*"line 5: Kafka 3.9.0 rejects 0.0.0.0"* ]]
	sed -i s/0.0.0.0// zero.properties
	run -0 "$KMETA_BIN/kmeta-info" zero.properties
	[[ $output != *3.9.0* ]]
}

@test "a byte order mark is not called a misspelling" {
	file=$BATS_TEST_TMPDIR/server.properties
	printf '\xef\xbb\xbf' | cat - "$TESTDATA/cases/backup-counts-as-a-live-disk/2.properties" >"$file"
	run "$KMETA_BIN/kmeta-info" "$file"
	[[ $output == *'a byte order mark hides it on line 1'* ]]
	printf '\xef\xbb\xbfnum.io.threads=3\n' | cat - "$TESTDATA/cases/backup-counts-as-a-live-disk/2.properties" >"$file"
	run "$KMETA_BIN/kmeta-info" "$file"
	[[ $output == *'a byte order mark hides num.io.threads'* ]]
}

@test "cordoned directories must be in log.dirs, and the rebalance protocols must include classic" {
	for value in '*' '*,*' /b '/b, /a' ''; do
		changed broker log.dirs=/a,/b "cordoned.log.dirs=$value" >server.properties
		run -0 kmeta server.properties
		[[ $output != *cordoned* ]]
	done
	for value in /c '*,/a'; do
		changed broker log.dirs=/a,/b "cordoned.log.dirs=$value" >server.properties
		run kmeta server.properties
		[[ $output == *"which is not in log.dirs"* ]]
	done
	changed broker group.coordinator.rebalance.protocols=consumer >server.properties
	run kmeta server.properties
	[[ $output == *"must include classic"* ]]
	changed broker 'group.coordinator.rebalance.protocols=consumer, classic' >server.properties
	run -0 kmeta server.properties
	[[ $output != *"must include classic"* ]]
}

@test "a password in a URL is hidden" {
	changed controller listeners=CONTROLLER://user:hunter2@host:1 >server.properties
	run -1 kmeta server.properties
	[[ $output == *"CONTROLLER://"* && $output != *hunter2* ]]
}
