#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# first_screen.bats: kmeta without a command, and problems by cause. tests/servers runs the steps.
# shellcheck disable=SC2154,SC2034 # variables come from and go to support.bash and bats
load ../support
load ../fetch

PATH=$KMETA_BIN:$PATH

@test "the first screen of each real situation" {
	for situation in "$TESTDATA"/situations/*; do
		cp -r "$situation" disks
		echo "---- ${situation##*/}"
		(cd disks && kmeta node-* --utc || echo "status $?") | sed "s|$(pwd -P)/disks|/data|g"
		rm -r disks
	done | golden first_screens.txt
}

@test "no screen of one disk has more than 24 lines, and a healthy one has the facts" {
	while read -r disk; do
		[ "$(kmeta "$disk" | grep -cv '^  [^ ]')" -le 24 ]
	done < <(find "$TESTDATA/" -name meta.properties -printf '%h\n' | sort | share)
	run -0 kmeta "$TESTDATA/situations/healthy-controller/node-1"
	[ "$(cut -d' ' -f1 <<<"$output" | paste -sd' ')" = 'clean:  cluster version brokers topics quorum history  all ' ]
}

@test "a command wins over a directory, and a misspelled one is no address" {
	cp -r "$TESTDATA/situations/broker-down/node-1" dump
	run -2 kmeta dump
	[[ $output == "kmeta dump:"* ]]
	diff <(kmeta ./dump) <(kmeta-info ./dump)
	[ "$(kmeta -o json ./dump | jq -c '.summary.steps // empty')" = '[{"text":"start broker 11","command":null,"kind":"cure-cause","cause":"brokers/11"}]' ]
	run -2 kmeta verfy
	[[ $output == *"did you mean verify"* ]]
}

@test "each problem has one cause, at any moment" {
	for at in $(seq 100 37 1100); do
		kmeta image --problems -o json "$TESTDATA/incidents/kraft-4.3-all@$at" | jq -es '
			(.[:-1] | group_by(.cause) | map({(.[0].cause): length}) | add) ==
			(last.summary.causes | map({(.cause): (.problems | add)}) | add)'
	done
}

@test "causes come first, and entities on request" {
	local disk=$TESTDATA/departures/kraft-3.9
	kmeta image --utc --problems - < <(cat "$disk"/*/*.log) | golden causes.txt
	run -0 kmeta image --problems=broker-fenced "$disk"
	[[ $output == *"brokers/12  broker 12 is fenced"* && $output != *topics/* ]]
	run -0 kmeta image --strict --problems=open-transaction "$disk"
	run -2 kmeta image --problems=fenced "$disk"
	run -0 kmeta report "$disk"
	[[ $output == *"error: rack b is down (since"* ]]
}

@test "a controller that is gone: the cure depends on metadata.version" {
	run -0 kmeta image --problems "$TESTDATA/cases/ghost-controller/node-1@29"
	[[ $output == *"kafka-cluster.sh unregister-controller --bootstrap-server HOST:PORT --id 7"* ]]
	run -0 kmeta image --problems "$log"
	[[ $output == *"kmeta recover --ignore=controllers/"* && $output != *unregister-controller* ]]
}

@test "a running quorum" {
	serve
	run -0 kmeta "$at"
	[[ $output == "running: controller 1 is the leader, and 3 of 3 voters are caught up"$'\n'"the cluster has a problem: all brokers are down"*"first: start brokers 11, 12"* ]]
	kmeta -o json "$at" | jq -e '.summary | .quorum.leader == 1 and .causes[0].cause == "brokers"'
	serve --lag 20000
	run -1 kmeta "$at"
	[[ $output == "at risk: "*"first: start controller 8"* ]]
}

@test "a quorum without a leader" {
	serve --leader -1
	run -1 kmeta fetch --status --timeout=3s "$at"
	[[ $output == *"no leader: 1 of 1 controllers responded; an election is in progress"* && $output != *"controller 0"* ]]
	run -1 kmeta --timeout=3s "$at"
	[[ $output == "no leader: "* ]]
}
