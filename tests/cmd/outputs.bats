#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# outputs.bats: the output of Kafka says why a server stopped. tests/servers/outputs.py has recorded it.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load support

PATH=$KMETA_BIN:$PATH

# boot NAME: prints what 4.3 said at that fault
boot() {
	awk -v name=": $1" '/^====/ { is_it = substr($0, length($0) - length(name) + 1) == name; next } is_it' "$TESTDATA/outputs/4.3.txt"
}

# told ARGUMENT...: prints fate and finding
told() {
	kmeta -o json "$@" | jq -r '.output | "\(.fate) \(.decisive.code)"'
}

# as_layout NAME: turns the lines of boot() into those of a logger
as_layout() {
	python3 "$BATS_TEST_DIRNAME/log_layouts.py" "$1"
}

@test "each recorded boot leads to its finding, and each row of the table is from such a boot" {
	kmeta verify --explain=all -o json | jq -r '.kafkaSays[] | .words as $w | .releases / " " | .[] | "\(.) \($w)"' >rows
	for file in "$TESTDATA"/outputs/*.txt; do
		release=$(basename "$file" .txt)
		mkdir "$release"
		awk -v to="$release" '/^====/ { close(name); name = sprintf("%s/%04d", to, NR); print $2 >(to ".codes"); next } { print >name }' "$file"
		kmeta -o json "$release"/* | jq -r '.output.decisive.code + ":"' | diff "$release.codes" -
	done
	while read -r release words; do
		grep -qE -- "$(sed 's/[][().]/\\&/g; s/\*/.*/g' <<<"$words")" "$TESTDATA/outputs/$release.txt" || { echo "$release: $words" && false; }
	done <rows
}

@test "the screen has the cause, the decisive line, and the next command" {
	boot lost+found | as_layout log4j >server.log
	run -1 kmeta server.log
	printf '%s\n' "$output" | golden output_screen.txt
	run -1 kmeta - < <(gzip <server.log)
	[[ $output == *"in standard input"*"kmeta '/var/lib/kafka data/node-1'" ]]
}

@test "plain, prefixed and JSON lines" {
	for layout in log4j strimzi timestamps cri compose kubectl docker json ecs docker-json journal; do
		for fault in 'log without an offset:crashed stray-file' 'flipped segment:reports crc-mismatch'; do
			[ "$(boot "${fault%:*}" | as_layout $layout | told -)" = "${fault#*:}" ] || { echo "$layout $fault" && false; }
		done
		boot 'garbled offsets' | as_layout $layout | kmeta -o json - |
			jq -e '.output | .nodeId == 1 and .logDirs == "/var/lib/kafka data/node-1"'
	done
}

@test "the lines of several containers are told apart" {
	paste -d '\n' <(boot 'another node.id' | sed 's/^/a-1  | /') <(boot 'empty quorum-state' | sed 's/^/b-1  | /') \
		<(echo 'web-1  | ERROR no page') >compose.log
	[ "$(kmeta -o json compose.log | jq -r '.output | "\(.container) \(.decisive.code)"')" = $'a-1 other-node-id\nb-1 bad-quorum-state' ]
}

@test "the last start counts, and harm of an earlier one is named" {
	boot 'flipped segment' | grep -E 'signal handlers|Server started' >well
	[ "$(cat <(boot lost+found) <(boot 'empty quorum-state') | told -)" = "crashed bad-quorum-state" ]
	[ "$(cat <(boot lost+found) <(head -n 1 well) | told -)" = "crashed stray-folder" ]
	run -0 kmeta <(boot lost+found && cat well)
	[[ ${lines[0]} == started:* ]]
	run -0 kmeta <(boot 'flipped segment' && cat well)
	[[ $output == *"also: the metadata log was corrupt"* ]]
	run -0 kmeta <(head -n 1 well)
	[[ ${lines[0]} == "no error:"* && $output == *--previous* ]]
}

@test "a controller that could not be reached for a while is not the cause" {
	[ "$(boot 'voters down' | grep -v ' ERROR ' | grep '^\[' | told -)" = "waits cannot-connect" ]
	[ "$(cat <(boot 'voters down' | grep WARN) <(echo '[main] INFO Kafka Server started') | told -)" = "started null" ]
	[ "$(cat <(boot 'voters down' | grep WARN) <(echo '[main] ERROR Encountered fatal fault: new') | told -)" = "crashed null" ]
}

@test "an unknown error is shown, and called unknown" {
	boot lost+found | sed 's/Found directory.*/The moon is full/' >server.log
	run -1 kmeta server.log
	[[ $output == "crashed: node 1: kmeta does not know this error"*"Encountered fatal fault"*"The moon is full"* ]]
}

@test "secrets are not repeated, and text stays text" {
	while read -r line; do
		printf '[main] ERROR kafka.Kafka$ - Exiting Kafka due to fatal exception\n%s\n\tat kafka.server.KafkaConfig\n' "$line" >server.log
		run -1 kmeta server.log
		[[ $output == *"[hidden]"* && $output$(kmeta -o json server.log)$(kmeta --explain "$line") != *hunter2* ]]
		run -1 kmeta --show-secrets server.log
		[[ $output == *hunter2* ]]
	done <<-'END'
		ConfigException: Invalid value hunter2 for configuration ssl.keystore.password: no
		java.lang.IllegalArgumentException: Value not specified for key 'hunter2' in JAAS config
		RuntimeException: Unable to replay ConfigRecord(resourceType=4, name='a.b', value='hunter2')
		java.io.IOException: cannot get https://me:hunter2@example.org/
	END
	printf 'ERROR kafka: Found directory /a\033]0;b\a $(c)/d, %s\n' "'d' is not in the form of topic-partition" >server.log
	run -1 kmeta server.log
	[[ $output != *$'\033'* && $output == *"kmeta '/a'"*"' \$(c)'" ]]
}

@test "a long output, and a long line, take little memory" {
	boot lost+found >end
	is_sanitized || ulimit -v 200000
	[ "$({ head -c 250M /dev/zero | tr '\0' x && echo && cat end; } | told -)" = "crashed stray-folder" ]
}

@test "an output beside a disk" {
	boot lost+found >server.log
	run -1 kmeta server.log "$TESTDATA/situations/healthy-controller/node-1"
	[[ $output == crashed:*$'\n\nclean: '* ]]
}

@test "--explain takes a pasted line" {
	run -0 kmeta --explain "java.lang.RuntimeException: Error while reading the Quorum status from the file /d/__cluster_metadata-0/quorum-state"
	[[ ${lines[0]} = "quorum-state is corrupt (bad-quorum-state)" && ${lines[-1]} = "    kmeta /d" ]]
	[ "$(kmeta verify -o json --explain 'No readable meta.properties files found.' | jq -r .code)" = no-properties ]
	run -1 kmeta --explain 'the moon is full'
	[[ $output == *"this line is unknown"* ]]
	run -0 kmeta verify --explain stray-folder
	[[ $output == *"Kafka says:"*"is not in the form of topic-partition" ]]
}
