#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# shell_paths.bats: the paths and options of kafka-metadata-shell.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../support

PATH=$KMETA_BIN:$PATH

@test "every path that the shell of 4.3.1 finds names something" {
	mapfile -t paths <"$TESTDATA/sample-answers/expected-images/shell-paths-1174.txt"
	[ ${#paths[@]} -gt 50 ]
	kmeta image "$log" "${paths[@]}" >/dev/null
	kmeta history "$log" "${paths[@]}" >/dev/null
}

@test "a path names the same as that of kmeta, in a state and in a history" {
	long_test
	while read -r shell own; do
		read -ra own <<<"$own"
		for command in image history; do
			kmeta $command "$log@580" "${own[@]}" >wanted
			kmeta $command "$log@580" "$shell" | diff wanted -
		done
	done <<-'END'
		/image/topics/byName/orders orders
		image/topics/byName//orders/ orders
		/image/topics/byName/orders/id orders
		/image/topics/byName/ord*/1 ord*/1
		/image/topics/byId/6Iw0X54eRwa0cl6YaNpYAg/3 orders/3
		/image/topics topics
		/image/cluster brokers controllers
		/image/cluster/brokers/11 brokers/11
		/image/features/metadataVersion features/metadata.version
		/image/features/finalized_group.version features/group.version
		/image/configs/TOPIC:orders configs/topic/orders
		/image/configs/BROKER configs/broker/(default)
		/image/configs/CLIENT_METRICS:probe/interval.ms configs/client-metrics
		/image/configs/*/cleanup.policy configs/*/*/cleanup.policy
		/image/clientQuotas/ip(10.1.2.3) quotas/ip:10.1.2.3
		/image/clientQuotas/clientId()_user() quotas/client-id:(default),user:(default)
		/image/scram/SCRAM-SHA-512/carol scram/carol/SCRAM-SHA-512
		/image/scram/SCRAM-SHA-256 scram/*/SCRAM-SHA-256
		/image/acls/byId acls
		/image/delegationToken tokens
		/topics/orders/3/data orders/3
		/brokers/11/isFenced brokers/11
	END
	[ "$(kmeta history -o json "$log" /image | wc -l)" -eq "$(kmeta history -o json "$log" topics voters features brokers controllers \
		configs quotas acls scram tokens producer-ids zk-migration 2>/dev/null | wc -l)" ]
	diff <(kmeta topics "$log" /image/topics/byName/orders) <(kmeta topics "$log" orders)
}

@test "names that look like parts of a path" {
	python3 "$scripts/hostile_log.py" odd.log name image '[["client-id", "a)b"], ["user", "CN=a,O=b"]]'
	[ "$(kmeta image odd.log /image/topics/byName/name | cut -d' ' -f1)" = topics/name ]
	[ "$(kmeta image odd.log image | cut -d' ' -f1)" = topics/image ]
	[ "$(kmeta image odd.log '/image/clientQuotas/clientId(a\)b)_user(CN=a,O=b)')" = "$(kmeta image odd.log quotas)" ]
	for broken in 'user(' "user(a\\" '(' ')(' _; do
		run -1 kmeta image odd.log "/image/clientQuotas/$broken"
	done
}

@test "a path of nothing says so" {
	run -1 --separate-stderr kmeta image "$log" /image/topics/byName/order
	said "did you mean orders"
	run -2 --separate-stderr kmeta image "$log" /image/provenance
	said "without a path"
}

@test "--snapshot and --directory name the input" {
	diff <(kmeta --snapshot "$checkpoint") <(kmeta "$checkpoint")
	diff <(kmeta --directory "$log" --json) <(kmeta "$log" --json)
	diff <(kmeta dump -s "$checkpoint") <(kmeta dump "$checkpoint")
	diff <(kmeta history orders --directory="$log") <(kmeta history "$log" orders)
	diff <(kmeta diff --snapshot "$checkpoint" --directory "$log") <(kmeta diff "$checkpoint" "$log")
	diff <(kmeta --snapshot "$checkpoint" cat /image/topics/byName/orders/3) <(kmeta image "$checkpoint" orders/3)
	diff <(kmeta -s "$checkpoint" ls /) <(kmeta image "$checkpoint" '*')
	run -2 kmeta salvage --out=new --directory="$log"
}
