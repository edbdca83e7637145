#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# stories.bats: what the commands conclude, compared with what real clusters did and said.

# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../support

new=$TESTDATA/stories/kraft-4.3/controller
old=$TESTDATA/stories/kraft-3.9/controller
storm=$TESTDATA/cases/election-storm

# events LOG OFFSETS: prints name, severity and detail of each event but the no-ops
events() {
	"$KMETA_BIN/kmeta-report" -o json --ignore=no-op --offset="$2" "$1" |
		jq -r 'select(.event) | "\(.event) \(.severity) \(.detail)"'
}

@test "a loss without an unclean election is an error, and the verdict begins with it" {
	[[ $(events "$old" 93) == "reassignment-cancelled error "*"records may be lost" ]]
	[[ $(events "$old" 156) == "broker-restarted error "*"records may be lost in 2 partitions" ]]
	run -0 "$KMETA_BIN/kmeta-report" --offset=86..193 "$old"
	[[ ${lines[0]} == "Partitions may have lost records 3 times, "* ]]
}

@test "no step elects an empty replica, also where only a checkpoint is left" {
	"$KMETA_BIN/kmeta-image" -q --problems "$old@172" >watched || true
	"$KMETA_BIN/kmeta-recover" -q --exact --out=172.checkpoint "$old@172"
	"$KMETA_BIN/kmeta-image" -q --problems 172.checkpoint >unwatched || true
	for answer in watched unwatched; do
		grep -q "suggests that its replica is empty" $answer
		grep -q "an empty replica may become leader.*. If there is no risk, start broker 13" $answer
		run -1 grep kafka-leader-election $answer
	done
}

@test "the last leader that is back after a crash is named as that, unless it is empty" {
	[ "$(events "$new" 450..451)" = "unclean-election error the last leader restarted after an unclean shutdown (as detected by Kafka)" ]
	[ "$(events "$new" 181..182)" = "unclean-election error the last leader restarted with a log directory missing, so its replica may be empty and records may be lost" ]
	run -0 "$KMETA_BIN/kmeta-image" --problems "$TESTDATA/cases/last-leader-called-unclean/in"
	[[ $output == *"broker 2 was the last leader, and restarted"* && $output != *records-lost* ]]
}

@test "only the replicas of a replaced disk are lost" {
	log=$TESTDATA/cases/one-replaced-disk-hides-loss/in
	run "$KMETA_BIN/kmeta-image" --problems=records-lost "$log"
	[[ $output == *orders/1* && $output != *orders/0* ]]
	"$KMETA_BIN/kmeta-report" "$log" | grep -q '1 partition may have lost records'
	for point in 152 156 190; do
		"$KMETA_BIN/kmeta-image" --problems "$log@$point" | grep -q '. If there is no risk, start broker 3'
		cp -r "$log" $point
		truncate -s "$("$KMETA_BIN/kmeta-dump" -o json --batch --offset=$point "$log" | jq .batch.position)" $point/*/*.log
		"$KMETA_BIN/kmeta-info" $point | grep -q 'If there is no risk, start broker 3'
	done
}

@test "no start is advised that elects an empty last leader" {
	log=$TESTDATA/cases/start-elects-empty-last-leader/in
	"$KMETA_BIN/kmeta-image" --problems "$log@179" | grep -q 'next: start broker 3'
	"$KMETA_BIN/kmeta-recover" -q --exact --out=260.checkpoint "$log@260"
	for input in "$log@185" "$log@260" 260.checkpoint "$log@280"; do
		run "$KMETA_BIN/kmeta-image" --problems "$input"
		[[ $output == *"kmeta help recovery"* && $output != *"next: start"* ]]
	done
	"$KMETA_BIN/kmeta-image" --problems "$log@260" | grep -q 'stop broker 2 before another replica starts'
	"$KMETA_BIN/kmeta-image" --problems "$log" | grep -q 'log directory: records may be lost'
}

@test "unclean elections in the batch of a fencing are its effects" {
	[ "$(events "$new" 586..593)" = "broker-fenced error " ]
}

@test "a broker without replicas that stops is a note" {
	[ "$(events "$new" 661)" = "broker-fenced note had no replicas, so it may have been stopped on purpose" ]
}

@test "another order of the replicas is no move" {
	[ "$(events "$new" 120..123)" = "replicas-reordered note " ]
}

@test "a crash has its own line among restarts" {
	run -0 "$KMETA_BIN/kmeta-report" --summary -v --offset=343..390 --only=broker-restarted "$TESTDATA/cases/crash-and-restart"
	[[ ${lines[0]} == "1 broker crashed, "* ]]
	grep -q '^ *!.*broker-restarted .*crashed and restarted before it was' <<<"$output"
	grep -q '^ *2.*broker-restarted' <<<"$output"
}

@test "a storm of elections is one line and a problem, and no step sets it off again" {
	run -0 "$KMETA_BIN/kmeta-report" --offset=96.. "$storm"
	[[ ${lines[0]} == "A controller was elected 143 times"* ]]
	grep -q '^!.* 143 controller elections' <<<"$output"
	run "$KMETA_BIN/kmeta-info" "$storm"
	[[ $output == *"143 controller elections in 104 s"*"keep broker 31 stopped"* ]]
	[[ $output != *"start broker"* ]]
	run "$KMETA_BIN/kmeta-image" --problems "$storm@108"
	[[ $output == *"start broker 31"* ]]
}

@test "kmeta-stat counts a leader as often as the history has a new one" {
	for in in "$old" "$new"; do
		diff <("$KMETA_BIN/kmeta-stat" -o json "$in" | jq -c '[.brokers[] | [.broker, .leaderships]] | sort') \
			<("$KMETA_BIN/kmeta-history" -o json "$in" topics |
				jq -sc 'map(.fields.leader[1] // empty | select(. >= 0)) | group_by(.) | map([.[0], length])')
	done
}

@test "an ISR that a late log does not know is no loss" {
	at=$("$KMETA_BIN/kmeta-dump" -o json --batch --offset=157 "$old" | jq .batch.position)
	tail -c +$((at + 1)) "$old"/*/*.log >00000000000000000157.log
	run "$KMETA_BIN/kmeta-image" --partial --problems=records-lost,unclean-election -o json 00000000000000000157.log@194
	[[ $output == *'"summary"'* && $output != *'"entity"'* ]]
	run "$KMETA_BIN/kmeta-history" --partial --elections 00000000000000000157.log@194
	[[ $output == *"(unknown) -> 12"* && $output != *unclean* ]]
}
