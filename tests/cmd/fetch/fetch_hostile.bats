#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# fetch_hostile.bats: other servers than Kafka's, faulty ones, and hostile ones.

# shellcheck disable=SC2154,SC2034 # variables come from and go to support.bash and bats
load ../support
load ../fetch

@test "no server, a broker, and other programs: fails quickly, with one line" {
	serve --faults broker --release 3.3
	fetch "$at" --out copy
	refused "this is a broker listener"
	[ "$(wc -l <<<"$stderr")" -eq 1 ]
	kill "${servers[@]}"
	wait "${servers[@]}" || true
	fetch "$at" --out copy
	refused "$at: cannot connect: Connection refused"
	serve --faults close
	fetch "$at" --out copy --timeout 300ms
	refused "closed the connection without a response (the listener may require TLS or SASL"
	serve --faults alert
	fetch "$at" --out copy --timeout 300ms
	refused "the listener uses TLS: set security.protocol=SSL"
	serve --faults http
	fetch "$at" --out copy --timeout 300ms
	refused "bytes: this is not a Kafka listener"
	serve --faults silent
	fetch "$at" --out copy --timeout 300ms
	refused "timed out"
}

@test "hostile responses: lengths, counts, garbage, wrong ids, endless epochs" {
	long_test
	local fault
	for fault in huge negative garbage counts correlation epochs cut gap flip-always; do
		serve --faults "$fault"
		fetch "$at" --out copy --timeout 300ms
		if [ $fault = gap ]; then
			[ "$status" -eq 0 ]
			said "the server skipped records; retrying"
			same_log
			rm -r copy
		else
			echo "$fault: $stderr"
			[ "$status" -eq 2 ]
			rm -rf copy
		fi
	done
	said "the server sent a batch with an invalid CRC"
}

@test "flipped bits and broken connections: the batch is fetched again" {
	serve --faults flip
	fetch "$at" --out copy
	[ "$status" -eq 0 ]
	said "CRC"
	same_log
	rm -r copy
	serve --faults drop
	fetch "$at" --out copy --max-rate 100K
	[ "$status" -eq 0 ]
	same_log
}

@test "checkpoints that are damaged on the way, deleted, or endless" {
	mkdir served
	cp "$checkpoint" "$log"/00000000000000000310.log "$log"/00000000000000000730.log "$log"/00000000000000001148.log served
	served=served
	local fault
	for fault in snapshot-flip snapshot-gone; do
		serve --log-start 580 --faults $fault
		fetch "$at" --out copy
		[ "$status" -eq 0 ]
		cmp copy/$name/*.checkpoint "$checkpoint"
		rm -r copy
	done
	for fault in snapshot-flip-always snapshot-position snapshot-grows; do
		serve --log-start 580 --faults $fault
		fetch "$at" --out copy
		refused ""
		rm -r copy
	done
}
