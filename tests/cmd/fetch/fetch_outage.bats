#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# fetch_outage.bats: kmeta-fetch while restarted controllers know no users and no ACLs.

# shellcheck disable=SC2154,SC2034 # variables come from and go to support.bash and bats
load ../support
load ../fetch

login=(--login SCRAM-SHA-256:alice:secret)

scram() {
	need_tls
	properties security.protocol=SASL_PLAINTEXT sasl.mechanism=SCRAM-SHA-256 "$(jaas scram.ScramLoginModule alice "$1")"
}

@test "a follower survives controllers that know no ACLs and no SCRAM users, and asks them seldom" {
	scram secret
	echo 600 >hw
	serve "${login[@]}" --high-watermark hw --state state
	follow "$at" --command-config client.properties
	eventually copy_ends_at 600
	echo restarted >state
	eventually grep -q "(authentication may fail until a leader is elected): $at: authentication failed" notes
	sleep 2
	[ "$(grep -c connection "$errors")" -le 4 ]
	rm state
	echo 1174 >hw.new && mv hw.new hw
	eventually copy_ends_at 1174
	kill -TERM "$follower"
	wait "$follower"
	same_log
}

@test "a follower survives a properties file that is away for a moment" {
	properties security.protocol=PLAINTEXT
	echo 600 >hw
	serve --high-watermark hw --state state
	follow "$at" --command-config client.properties
	eventually copy_ends_at 600
	mv client.properties away
	echo down >state
	eventually grep -q "No such file" notes
	rm state
	mv away client.properties
	echo 1174 >hw.new && mv hw.new hw
	eventually copy_ends_at 1174
}

@test "a follower goes on at another address while one denies it" {
	echo 600 >hw
	serve --high-watermark hw --state state
	first=$at
	serve --node 2 --leader 2 --epoch 4
	follow "$first,$at"
	eventually copy_ends_at 600
	echo restarted >state
	eventually copy_ends_at 1174
}

@test "a wrong password at the first login fails at once, at the first address" {
	scram wrong
	serve "${login[@]}"
	first=$at
	serve "${login[@]}"
	fetch "$first,$at" --follow --out copy --command-config client.properties
	refused "authentication failed"
	[ "$(cat server.*.err | grep -c connection)" -eq 1 ]
	fetch "$first,$at" --status --command-config client.properties
	refused "authentication failed" "authentication may be failing because there is no leader"
	[ "$(cat server.*.err | grep -c connection)" -eq 3 ]
}

@test "--status gives 1 if restarted controllers deny it, and no leader is to be had" {
	scram secret
	echo restarted >state
	serve "${login[@]}" --state state
	denying=$at
	serve "${login[@]}" --leader -1
	survivor=$at
	serve --faults close
	for addresses in "$denying,$survivor" "$survivor,$denying" "$denying,$at,$at"; do
		fetch --status --timeout 300ms --command-config client.properties "$addresses"
		[ "$status" -eq 1 ]
		[[ $output == "no leader: "*"because there is no leader"*"$denying  authentication failed"* ]]
	done
	serve --state state
	denying=$at
	serve --leader -1
	fetch --status -o json --timeout 300ms "$denying,$at"
	[ "$status" -eq 1 ]
	jq -e '.leader == null and (.verdict | contains("because there is no leader")) and all(.addresses[]; .answers)' <<<"$output"
}
