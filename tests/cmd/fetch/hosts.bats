#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# hosts.bats: HOST:PORT as an input, against a controller in Python. tests/servers has real ones.

# shellcheck disable=SC2154,SC2034 # variables come from and go to support.bash and bats
load ../support
load ../fetch

kmeta() {
	mkdir -p scratch
	TMPDIR=$PWD/scratch timeout 20 "$KMETA_BIN/kmeta" "$@"
}

# As a job on a terminal: in a group of its own, and not deaf to Ctrl-C.
begin() {
	mkdir -p scratch
	TMPDIR=$PWD/scratch setsid env --default-signal=INT "$KMETA_BIN/kmeta" "$@" >followed 2>notes 3>&- &
	follower=$!
}

soon() {
	patience=60 eventually "$@"
}

has_printed() {
	grep -q "^{\"offset\":$1," followed
}

is_fetching() {
	pgrep -f -- "--out=$PWD/scratch" >/dev/null
}

nothing_is_left() {
	[ -z "$(ls scratch)" ] && ! is_fetching
}

# A kmeta-fetch that writes its arguments into "calls".
count_fetches() {
	[ ! -L "$KMETA_BIN/kmeta-fetch" ] || skip "the commands are one program"
	mkdir bin
	cp "$KMETA_BIN"/kmeta{,-diff,-dump,-image} bin
	[ ! -e "$KMETA_BIN/kmeta-sql" ] || cp "$KMETA_BIN/kmeta-sql" bin
	printf '#!/bin/sh\necho "$*" >>calls\nexec "%s" "$@"\n' "$KMETA_BIN/kmeta-fetch" >bin/kmeta-fetch
	chmod +x bin/kmeta-fetch
	KMETA_BIN=$PWD/bin
}

@test "a host gives what its directory gives" {
	long_test
	# Such a leader names its snapshot, on which the problems of the next start depend.
	serve --faults withholds
	log=$(nearby "$log")
	for line in 'dump --json --tail=20 X' 'dump X' 'dump --tail=3 --type=TOPIC X' 'diff X@500 X' 'diff --by-name X X@end-20s' \
		'history X orders' 'topics X' 'acls X User:1000' 'image -o hash X@700' 'image --problems X'; do
		read -ra words <<<"$line"
		run --separate-stderr kmeta "${words[@]/#X/$log}"
		expected=("$status" "${output//"$log"/$at}")
		run --separate-stderr kmeta "${words[@]/#X/$at}"
		[ "$status" -lt 2 ]
		[ "$status" = "${expected[0]}" ]
		diff <(echo "$output") <(echo "${expected[1]}")
		[[ $stderr != *kmeta-fetch* && $stderr != *scratch* ]]
	done
	diff <(kmeta report --json "$at" | sed '$d') <(kmeta report --json "$log" | sed '$d')
	kmeta report "$at" | grep -q '^cluster a1B2c3D4e5F6g7H8i9J0kQ: '
	kmeta stat "$at" | grep -q PARTITION_CHANGE
	nothing_is_left
}

@test "verify says what it has checked" {
	serve
	run -0 kmeta verify "$at"
	[ "$(verdict)" = "clean; for $at, kmeta checked the leader's committed log, not the files on disk" ]
	kmeta verify --json "$at" | jq -e '.summary.verdict | test("not the files on disk")'
}

@test "a disk beside a host is still checked for its start" {
	serve
	cp -r "$log/.." disk && chmod -R u+w disk
	run -0 kmeta verify disk "$at"
	rm disk/meta.properties
	run -1 kmeta verify disk "$at"
	[[ $output == *meta.properties* ]]
}

@test "a host is fetched once, and for the end only from its newest checkpoint" {
	serve
	count_fetches
	run -1 kmeta diff "$at" "$at@500"
	kmeta topics "$at"
	kmeta dump --tail=5 "$at"
	[ "$(grep -o -e --latest -e --checkpoints calls | xargs)" = "--checkpoints --latest --latest" ]
	[ "$(kmeta dump --json --tail=1000 "$at" | wc -l)" = 1000 ]
}

@test "two hosts are two logs" {
	echo 600 >hw
	serve --high-watermark hw
	behind=$at
	serve
	run -1 kmeta diff "$behind" "$at"
	[[ $output == *"the leader's log is being compared with itself"* && $output != *"behind but has not diverged"* ]]
	run -0 kmeta diff "$at" "$at@end"
}

@test "a question about records gets all of them, also beside a checkpoint" {
	serve --log-start=310
	count_fetches
	kmeta diff --log "$at" "$at"
	kmeta diff --from-log "$at" "$at" || :
	kmeta dump --tail=5 --type=TOPIC "$at"
	kmeta dump --tail=5 --fold "$at"
	kmeta dump "$at"
	kmeta image --checkpoints "$at"
	kmeta image --from-log "$at" || :
	[ "$(grep -c -e --checkpoints calls)" = 7 ]
}

@test "a tail that begins before the newest checkpoint is whole" {
	serve --log-start=310
	count_fetches
	cmp <(kmeta dump --json --tail=800 "$at") <(kmeta dump --json --tail=800 "$log")
	[ "$(grep -o -e --latest -e --checkpoints calls | xargs)" = "--latest --checkpoints" ]
}

@test "SQL knows a host by its name, and fetches the history only for tables that have it" {
	[ -e "$KMETA_BIN/kmeta-sql" ] || skip "kmeta-sql is not built"
	serve
	count_fetches
	run -0 kmeta sql -o csv "$at" "$log" "select count(*) from topics join logs using (log) where log = '$at'"
	[ "${lines[1]%$'\r'}" = 44 ]
	kmeta sql "$at" "select 1 from Records where file like '$at/%' limit 1"
	cmp <(kmeta sql "$at" "select * from kmeta_topics('$at@500')") <(kmeta sql "$log@500" 'select * from topics')
	kmeta sql "$at" <<<'select 1;'
	[ "$(grep -o -e --latest -e --checkpoints calls | xargs)" = "--latest --checkpoints --checkpoints --checkpoints" ]
}

@test "a file of that name wins, and a time or a name is no host" {
	ln -s "$log" localhost:1
	run -0 kmeta topics localhost:1
	run -2 kmeta dump 14:05
	[[ $output == *"No such file"* ]]
	run -1 kmeta topics "$log" localhost:2
	for name in 'missing@localhost:3' 'missing/localhost:3' 'missing localhost:3'; do
		run -2 kmeta dump "$name"
		[[ $output == "kmeta dump:"* ]]
	done
}

@test "a list that is longer than the name of a file" {
	serve
	run -0 kmeta topics "$(printf "$at,%.0s" {1..30})$at"
}

@test "failures have the message of kmeta-fetch, and status 2" {
	serve --login PLAIN:alice:secret
	properties security.protocol=SASL_PLAINTEXT sasl.mechanism=PLAIN "$(jaas plain.PlainLoginModule alice wrong)"
	run -2 kmeta topics --command-config=client.properties "$at"
	[[ $output == kmeta-fetch:*PLAIN* ]]
	properties security.protocol=SASL_PLAINTEXT sasl.mechanism=PLAIN "$(jaas plain.PlainLoginModule alice secret)"
	run -0 kmeta topics --command-config=client.properties "$at"
	serve --leader -1
	run -2 kmeta dump -f --timeout=300ms "$at"
	[[ $output == kmeta-fetch:*leader* ]]
	nothing_is_left
}

@test "a copy that kmeta-fetch has not finished is not read" {
	serve
	count_fetches
	sed -i 's/^exec //; $a exit 2' bin/kmeta-fetch
	run -2 kmeta topics "$at"
	[ -z "$output" ]
}

@test "commands for disks name kmeta fetch" {
	run -2 kmeta salvage localhost:1 --out=new
	[[ $output == *"kmeta fetch localhost:1 --out=DIR"* ]]
	run -2 kmeta info localhost:1 "$log"
	[[ $output == *"and cannot be combined with other inputs or"* ]]
}

@test "following keeps up, and leaves nothing after any signal" {
	serve --high-watermark hw
	for signal in INT TERM KILL; do
		echo 600 >hw
		begin dump -f --json "$at"
		soon has_printed 500
		run ! has_printed 1173
		echo 1174 >hw
		soon has_printed 1173
		kill -$signal "$follower"
		soon nothing_is_left
		[ ! -s notes ]
	done
}

@test "Ctrl-C leaves nothing, also while kmeta-fetch waits" {
	serve --faults silent
	begin stat --timeout=1m "$at"
	soon is_fetching
	kill -INT -- "-$follower"
	wait "$follower" || status=$?
	[ "$status" = 130 ]
	soon nothing_is_left
	[ ! -s notes ]
}

@test "a copy that is followed drops its oldest records" {
	long_test
	mkdir busy
	"$KMETA_BIN/tests/churn" 75 busy
	echo 3000 >hw
	served=busy serve --high-watermark hw
	begin dump -f --json --type=NO_OP,FEATURE_LEVEL "$at"
	soon test -s followed
	echo 99000000 >hw
	soon has_printed "$(kmeta dump --json --type=NO_OP --tail=1 busy | jq .offset)"
	[ "$(du -sm scratch | cut -f1)" -le 66 ]
	[ ! -s notes ]
}

@test "following ends with status 2 if kmeta-fetch ends" {
	serve
	begin history -f "$at" orders
	soon test -s followed
	kill "$(pgrep -P "$follower" -f -- --out=)"
	wait "$follower" || status=$?
	[ "$status" = 2 ]
	grep -q 'no more records' notes
}

@test "no reading command links TLS or Kerberos" {
	[ ! -L "$KMETA_BIN/kmeta-fetch" ] || skip "the commands are one program"
	run -0 ldd "$KMETA_BIN"/kmeta-{dump,diff,image,history,verify,report,stat}
	[[ $output != *libssl* && $output != *krb5* ]]
}

@test "a broker leads to the controllers, also by Kafka's options" {
	long_test
	serve
	serve --faults broker --leader-port "$port"
	for words in "$at orders" "orders --bootstrap-server $at" "--bootstrap-controller=$at orders"; do
		# shellcheck disable=SC2086 # several words
		diff <(kmeta topics "$log" orders) <(kmeta topics $words)
	done
	run -0 --separate-stderr kmeta fetch --status --bootstrap-server "$at"
	silent
	serve --faults broker --release 3.3
	run -2 --separate-stderr kmeta topics "$at"
	said 'only in Kafka 3.9 or later'
}

@test "a broker that names the controller of another cluster gets no answer from that" {
	serve
	serve --faults broker --leader-port "$port" --cluster zzzzzzzzzzzzzzzzzzzzzw
	run -2 --separate-stderr kmeta topics "$at"
	[ -z "$output" ]
	said zzzzzzzzzzzzzzzzzzzzzw
}

@test "a loopback name is not followed from a broker on another address" {
	unshare -rn ip address add 192.0.2.1/32 dev lo || skip "needs a network namespace and ip"
	export -f serve eventually
	export scripts log PATH=$KMETA_BIN:$PATH
	# shellcheck disable=SC2016 # variables of the inner shell
	run -2 --separate-stderr unshare -rn bash -ec 'ip link set lo up; ip address add 192.0.2.1/32 dev lo
		servers=()
		trap "kill \${servers[@]}" EXIT
		serve
		serve --faults broker --leader-port "$port" --listen 192.0.2.1
		kmeta topics "192.0.2.1:$port"'
	said 'Forward port'
	[ ! -s server.0.err ]
}

@test "a question is asked again if retention deletes records meanwhile" {
	serve --faults retention
	run -0 --separate-stderr kmeta dump --json "$at"
	[ "$(tail -n 1 <<<"$output" | jq .offset)" = 1173 ]
	[ "$(grep -c connection "$errors")" -gt 1 ]
}

@test "the controller behind a broker gets the login of the file, or nothing" {
	long_test
	properties security.protocol=SASL_PLAINTEXT sasl.mechanism=PLAIN "$(jaas plain.PlainLoginModule alice one)"
	for login in '' PLAIN:alice:two; do
		serve --login "$login"
		controller=$at
		serve --faults broker --leader-port "$port" --login PLAIN:alice:one
		run -2 --separate-stderr kmeta topics --command-config=client.properties "$at"
		said "$controller"
		said PLAIN
	done
}

@test "a forwarded follower names its leader, and gives neither an alarm nor an all-clear" {
	for faults in '' no-alter; do
		# A name with an empty label fails without a question to a name server.
		serve --node 2 --leader 3 --leader-port 9093 --host pod..invalid --faults "$faults"
		for command in 1:info '1:fetch --status' 2:topics; do
			# shellcheck disable=SC2086 # several words
			run "-${command%:*}" kmeta ${command#*:} --timeout=1h "$at"
			[[ $output == *'reports controller 3 as the leader'*'pod..invalid:9093'*'forward the port'* ]]
			[[ $output != *'no leader'* && $output != *'start '* ]]
		done
	done
}

@test "a controller with two addresses counts once" {
	serve --node 2 --leader 3 --leader-port 1
	run -1 kmeta fetch -q --status --timeout=1s "127.0.0.1:$port"
	[[ $output == 'no leader: 1 of 2 controllers responded'* ]]
}

@test "files of --command-config pair with the hosts in their order" {
	hosts=()
	for password in one two; do
		serve --login PLAIN:alice:$password
		hosts+=("$at")
		properties security.protocol=SASL_PLAINTEXT sasl.mechanism=PLAIN "$(jaas plain.PlainLoginModule alice $password)"
		mv client.properties $password
	done
	run -2 kmeta diff --command-config={one,two,two} "${hosts[@]}"
	[ ! -s server.0.err ]
	kmeta diff --command-config={one,two} "${hosts[@]}"
	kmeta diff --command-config={one,two} "${hosts[0]}" --bootstrap-controller "${hosts[1]}"
	kmeta diff --command-config={one,two} "$at@end" "$at"
}

@test "a host works with SIGCHLD ignored, and says that it gives only its newest snapshot" {
	serve
	env --ignore-signal=CHLD "$KMETA_BIN/kmeta" topics "$at"
	run -2 --separate-stderr kmeta topics "$at@snapshot-2"
	said 'only the newest snapshot is available'
}

@test "a directory that lags behind a host is called behind" {
	serve
	mkdir copy
	cp "$segment" copy
	run -1 "$KMETA_BIN/kmeta-diff" "$at" copy
	[[ $output == *'copy is behind but has not diverged'* ]]
}

@test "the redacted copy of a host is clean, and fetch never appends to it" {
	[ -x "$KMETA_BIN/kmeta-redact" ] || skip "built without kmeta-redact"
	serve
	kmeta redact --out=redacted "$at"
	kmeta verify redacted
	run -2 kmeta fetch --out=redacted "$at"
	[[ $output == *"this is a redacted copy"* ]]
}

@test "the manual's pipeline resumes without a gap or a repeated record" {
	serve --high-watermark hw
	recipe=$(sed -n "/^touch records.jsonl/,/>>records.jsonl/{ s/^kmeta /exec &/; s/controller-1:9093/$at/; p; }" "$project/man/kmeta-dump.1")
	for end in 580 1174; do
		echo $end >hw
		PATH=$KMETA_BIN:$PATH sh -c "$recipe" 3>&- &
		follower=$!
		soon grep -qs "^{\"offset\":$((end - 1))," records.jsonl
		kill "$follower"
		wait "$follower" || true
	done
	kmeta dump --json "$log" | cmp - records.jsonl
}

@test "the first screen of a host names a recent loss, and a recovery's retention hold" {
	served=$TESTDATA/cases/all-is-well-after-every-record-is-lost/node-1/__cluster_metadata-0 serve
	run kmeta "$at"
	[[ $output == *"(records-lost)"*"kmeta history --unclean $at "* ]]
	kmeta recover -q --out=new "$TESTDATA"/cases/guard-blocks-a-recovered-voter/node-? --voters=1,2,3
	python3 -c 'import sys; from kit import made
sys.stdout.buffer.write(made.control_batch([made.leader_change(1, [1, 2, 3])], 107, 102))' >new/__cluster_metadata-0/00000000000000000107.log
	served=new/__cluster_metadata-0 serve --log-start=107
	run kmeta "$at"
	[[ $output == *"(topics-held)"* ]]
}
