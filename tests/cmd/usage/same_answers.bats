#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# One question has one answer, whichever command is asked.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../support

PATH=$KMETA_BIN:$PATH

# agree QUESTION: on every log of the test data
agree() {
	[[ -x $KMETA_BIN/kmeta-sql && -x $KMETA_BIN/kmeta-browse ]] || skip "built without kmeta-sql or kmeta-browse"
	find "$TESTDATA" -name '*.log' -not -path '*/typed/*' -printf '%h\0' | sort -zu | xargs -0 python3 "$scripts/same_answers.py" "$1"
}

@test "troubles of partitions, fenced brokers and counts" {
	long_test
	agree partitions
}

@test "releases" {
	agree releases
}

@test "printed paths are accepted" {
	long_test
	agree paths
}

@test "a replica that is being added, or a minimum above the replicas, is no trouble" {
	run -1 kmeta image --under-replicated "$TESTDATA/cases/under-replicated-while-moving"
	run -0 kmeta image --reassigning "$TESTDATA/cases/under-replicated-while-moving"
	run -1 kmeta image --under-min-isr "$TESTDATA/cases/under-min-isr-of-one-replica"
}

@test "a star finds a setting of any resource, and a quota of any user" {
	python3 "$scripts/hostile_log.py" quotas.log '[["user","kafka/host@REALM"]]' '[["user","CN=a\\b[1]"]]'
	for command in image history; do
		run -0 kmeta $command "$TESTDATA/cases/image-does-not-find-the-setting" 'configs/*/unclean.leader.election.enable'
		[[ $output == *configs/topic/orders/unclean* ]]
		[ "$(kmeta $command quotas.log 'quotas/*/*rate' | wc -l)" = 2 ]
		run -0 kmeta $command quotas.log 'quotas/user:"CN=a\b[1]"'
	done
	run -1 kmeta image "$log" 'configs/topic/*.ms'
}

@test "the id and the path of a topic do for its name" {
	id=$(kmeta image -o json "$log" | jq -r .topics.orders.topicId)
	for word in "$id" topics/orders; do
		kmeta dump --topic="$word" "$log" | grep ' TOPIC  *orders '
		kmeta report -o json --topic="$word" "$log" | grep '"topic-made".*"topics/orders"'
		kmeta image "$log" -- "$word" | grep '^topics/orders/0 '
		kmeta history "$log" -- "$word" | grep ' topics/orders/0 '
	done
}
