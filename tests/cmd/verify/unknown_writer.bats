#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# unknown_writer.bats: logs of other distributions and of newer releases. All are constructed.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../support

PATH=$KMETA_BIN:$PATH
level=$TESTDATA/cases/level-of-a-distribution
records=$TESTDATA/cases/records-of-a-distribution
newer=$TESTDATA/cases/log-of-a-newer-release

@test "unknown is not damaged, and nothing is claimed about the start" {
	for disk in "$level" "$records" "$newer"; do
		run -1 kmeta verify "$disk"
		[[ $(verdict) == "no damage: written by a newer release or another distribution; "*"cannot tell whether Kafka will start"* ]]
		kmeta verify -o json "$disk" | jq -es 'last.summary | .unknownWriter and (has("starts") | not)'
		kmeta verify -q --accept-unknown "$disk"
		run -1 kmeta verify --accept-unknown --release=4.3 "$disk"
		[[ ${lines[0]} == "cannot start: "* ]]
		run -0 kmeta "$disk"
		[[ $output == *"newer release"* && $output != *"can start"* ]]
	done
}

@test "damage in such a log is still damage" {
	cp -r "$records" disk
	head -c 9 /dev/zero >disk/__cluster_metadata-0/leader-epoch-checkpoint
	run -1 kmeta verify --accept-unknown disk
	[[ ${lines[0]} == "damaged: no Kafka release can start"* ]]
	rm disk/__cluster_metadata-0/leader-epoch-checkpoint
	printf xx | dd of=disk/__cluster_metadata-0/00000000000000000000.log bs=1 seek=3000 conv=notrunc
	run -1 kmeta verify --accept-unknown disk
	[[ ${lines[0]} == "damaged at offset "* ]]
}

@test "one line counts the records, and Kafka's own entities are answered" {
	for question in image 'image --problems' report 'history --brokers'; do
		# shellcheck disable=SC2086 # several words
		run -0 --separate-stderr kmeta $question --accept-unknown "$records"
		[[ $(grep -c 511 <<<"$stderr") = 1 && $stderr == *"9 records were not applied (unknown record type 511)"* ]]
	done
	run -2 kmeta image "$records" topics
	[[ $output == topics/* ]]
	KMETA_ACCEPT_UNKNOWN=1 kmeta image "$records"
	run -0 kmeta image -o records "$level"
	[[ $output == *confluent.metadata.version*REGISTER_CONTROLLER*'"directories"'* ]]
}

@test "kmeta-recover drops nothing unasked, and --keep-log keeps every byte" {
	for disk in "$level" "$records" "$newer"; do
		run -2 kmeta recover --voters=1 --out=new "$disk"
		[[ $output == *--keep-log* && ! -e new ]]
		run -1 kmeta recover --voters=1 --force --out=forced "$disk"
		run -1 kmeta recover --voters=1 --keep-log --out=new "$disk"
		cmp -n "$(stat -c %s "$disk"/*/*.log)" "$disk"/*/*.log new/*/*.log
		kmeta verify --accept-unknown new
		rm -r new forced
	done
}

@test "--keep-log keeps the history, and changes only voters and epoch" {
	run -1 kmeta recover --keep-log --voters=3 --out=new "$log/.."
	kmeta verify new
	diff <(kmeta history "$log" topics) <(kmeta history new topics)
	kmeta info -o json new | jq -es 'first | .lastEpoch == 103 and (.voters | map(.id)) == [3]'
	for wrong in --voters=static --only=topic --metadata-version=3.9; do
		run -2 kmeta recover --keep-log "$wrong" --out=other "$log/.."
	done
	run -2 kmeta recover --keep-log --out=other "$log/..@900"
}

# batch_of EXPRESSION: prints a batch with this list of values, which may use kit.batches
batch_of() {
	python3 -c "import struct, sys; from kit.batches import *; sys.stdout.buffer.write(batch($1))"
}

bucket='b"\1" + unsigned(600) + b"\0\0\0\0\7\7s3cret\2\0\5\0\1\0\1\3"'

@test "where the level is unknown, an entity keeps its unknown tags" {
	local tagged='b"\1\2\0\2a" + bytes(range(16)) + b"\1\x09\2hi"'
	batch_of "[b'\1\x0c\0\x11metadata.version\0\x63\0', $tagged]" >newer.log
	batch_of "[b'\1\x0c\0\x11metadata.version\0\x15\0', $tagged]" >known.log
	kmeta image -o records --show-secrets newer.log topics | jq -e '.unknownTags == [{tag: 9, value: "aGk="}]'
	kmeta image -o records known.log topics | jq -e 'has("unknownTags") | not'
}

@test "kmeta-diff shows unknown records that came or went" {
	for side in 1 2; do
		{
			batch_of '[bytes(11)], [b"\0\0\0\3"], attributes=CONTROL'
			batch_of "[b'\1\x50\0same', b'\1\x5$side\0'], offset=1"
			batch_of '[bytes(3)], [b"\0\0\0\4"], offset=3, attributes=CONTROL'
		} >$side.checkpoint
	done
	run -1 --separate-stderr kmeta diff --show-secrets 1.checkpoint 2.checkpoint
	[ "$output" = $'- unknown record of type 81  version=0 raw=AVEA\n+ unknown record of type 82  version=0 raw=AVIA' ]
	kmeta diff -o json 1.checkpoint 2.checkpoint | jq -e '.fields.raw == "[hidden]"'
	kmeta diff 1.checkpoint 1.checkpoint
}

@test "--schemas: commands decode and filter by name" {
	export KMETA_SCHEMAS=$TESTDATA/schemas
	run -0 kmeta dump --type=next_id "$records"
	[[ ${#lines[@]} = 9 && $output == *" NEXT_ID "*nextId=* ]]
	run -0 kmeta verify "$records"
	[[ $output == *"NEXT_ID_RECORD was decoded with a user-supplied definition (9 records)"* ]]
	run -0 kmeta stat "$records"
	[[ $output == *NEXT_ID* ]]
	run -2 kmeta recover --voters=1 --out=new "$records"
	is_built sql && is_built browse || skip "built without kmeta-sql or kmeta-browse"
	kmeta sql -o json "$records" "SELECT count(data ->> 'nextId') AS n FROM records WHERE type = 'NEXT_ID_RECORD'" | jq -e '.n == 9'
	[ "$(kmeta browse --print --command='&type=NEXT_ID<Enter>' "$records" | grep -c nextId=)" = 9 ]
	kmeta browse --print --command='/nextId<Enter><Enter>' "$records" | grep '^ offset 18 '
}

@test "--schemas: structs, tags, new versions, and secrets" {
	batch_of "[$bucket, b'\1\2\1\2a' + bytes(16) + b'\1\0']" >log
	run -0 kmeta dump --schemas="$TESTDATA/schemas" -o json --broker=7 log
	[[ $output == *'"S3_BUCKET_RECORD","version":0,"data":{"owner":7,"address":"[hidden]","parts":[{"size":5}],"limit":3}}' ]]
	run -0 kmeta dump --schemas="$TESTDATA/schemas" --show-secrets log
	[[ $output == *address=s3cret*diskless=true* ]]
	run -1 kmeta dump --schemas="$TESTDATA/schemas" --grep=s3cret log
	batch_of "[$bucket + b'more']" >log
	run -2 kmeta dump --schemas="$TESTDATA/schemas" log
	[[ $output == *"does not match its definition"*"[hidden]"* ]]
}

@test "--schemas: a bad definition is refused with file, line and cause" {
	mkdir bad
	run -2 kmeta dump --schemas=bad "$records"
	while IFS='|' read -r change message; do
		sed "$change" "$TESTDATA/schemas/S3BucketRecord.json" >bad/a.json
		run -2 kmeta dump --schemas=bad "$records"
		[[ $output == *"bad: a.json: line $message"* ]]
	done <<-'END'
		s/"int32"/"int33"/|6: Owner: "type" is not a known
		s/"int16"/"Part"/|12: Part: "fields" exceeds the limit of 256
		s/"0-1"/"1-0"/|4: S3BucketRecord: "validVersions" is not a version range
		s/600/-1/|3: S3BucketRecord: "apiKey"
		s/"Owner"/"a b"/|6: a b: "name"
		s/600/2/; s/Owner/Name/|6: Name: "type" differs from Apache Kafka's definition of this field
		7s/},/}/|8: ']' expected
	END
}

@test "the definitions in the jars of Kafka 4.4 give the JSON of the built-in layouts" {
	local jar=${XDG_CACHE_HOME:-$HOME/.cache}/kmeta/kafka-4.4.0/libs/kafka-metadata-4.4.0.jar
	[ -e "$jar" ] || skip "needs the jars of tools/kafka-jars 4.4.0"
	python3 -m zipfile -e "$jar" jar
	kmeta dump -q -n 1 --schemas=jar/common/metadata "$log" | grep LEADER_CHANGE
	mapfile -t logs < <(find "$TESTDATA"/{real,generated} ${CORPUS:+"$CORPUS"} -name '*.log' -o -name '*.checkpoint')
	for file in jar/common/metadata/*.json; do
		"$KMETA_BIN/tests/by_definition" "${logs[@]}" <"$file"
	done
}
