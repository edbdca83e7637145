#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# dump_usage.bats: help, version, and all mistakes on the command line of kmeta-dump.

# shellcheck disable=SC2154,SC2034,SC2016 # variables come from and go to support.bash and bats
load ../support

# refused MESSAGE ARGUMENT...: status 2, one line with the mistake and where to find help, nothing else
refused() {
	local message=$1
	shift
	dump "$@"
	[ "$status" -eq 2 ]
	[ -z "$output" ]
	[ "${#stderr_lines[@]}" -eq 1 ]
	[[ $stderr == "kmeta-dump: "*" (kmeta-dump --help)" ]]
	said "$message"
}

@test "--help explains every option" {
	dump --help
	[ "$status" -eq 0 ]
	silent
	[[ ${lines[0]} == "usage: kmeta-dump [options] INPUT..." ]]
	for option in output type not-type offset time epoch topic partition broker grep control batch limit \
		reverse follow salvage fold dialect quiet color progress utc show-secrets help version; do
		grep -qE -- "--$option( |=)" <<<"$output" || { echo "$option" && false; }
	done
	dump -h
	[ "$status" -eq 0 ]
	[[ $output == usage:* ]]
}

@test "--version prints name, number, commit, codecs and releases" {
	dump --version
	[ "$status" -eq 0 ]
	silent
	[[ ${output%%$'\n'*} =~ ^kmeta-dump\ [0-9]+\.[0-9]+\.[0-9]+$ ]]
	[[ ${output#*$'\n'} =~ ^commit\ ([0-9a-f]+|unknown),\ codecs\ gzip.*,\ Kafka\ 2\.8[.0-9]*\ to\ [4-9][.0-9]*$ ]]
	version=$output
	dump -V
	[ "$output" = "$version" ]
}

@test "--help and --version come before other mistakes" {
	dump --limit=3 --help nowhere
	[ "$status" -eq 0 ]
	[[ $output == usage:* ]]
}

@test "no address" {
	refused "specify a segment, a snapshot, a directory, or - for standard input"
	refused "specify a segment" --reverse
}

@test "unknown options" {
	refused "unknown option '--colour'" --colour "$segment"
	refused "unknown option '--no-such=3'" "$segment" --no-such=3
	refused "unknown option '--ofset=3'; did you mean --offset?" "$segment" --ofset=3
	refused "unknown option -x" -x "$segment"
	refused "unknown option -x" -qx "$segment"
	refused "unknown option -x" --batch "$segment" -xq
}

@test "missing values, and unexpected ones" {
	refused "-o needs a value" -o
	refused "--limit needs a value" "$segment" --limit
	refused "'--batch=1' does not take a value" --batch=1 "$segment"
	refused "'--quiet=1' does not take a value" "$segment" --quiet=1
}

@test "unknown values" {
	refused "--output: expected text, json, kafka or arrow, got 'xml'" -o xml "$segment"
	refused "--color: expected auto, always or never, got 'yes'" --color=yes "$segment"
	refused "--progress: expected auto, always or never, got ''" --progress= "$segment"
	refused "unknown release '5.7': use 2.8 to" --dialect=5.7 "$segment"
	refused "unknown release 'new'" --dialect=new "$segment"
}

@test "limits that are not numbers" {
	for limit in x 1x -1 '' 1.5 0x10; do
		refused "--limit: expected a number of records, got '$limit'" --limit="$limit" "$segment"
	done
}

@test "wrong ranges" {
	for option in offset epoch partition broker; do
		refused "--$option 'x' is invalid; expected a number or range: A, A..B, A.. or ..B" --$option=x "$segment"
		refused "--$option '9..1' is invalid; the range starts after it ends" --$option=9..1 "$segment"
		refused "--$option '..' is invalid; expected a number or range" --$option=.. "$segment"
		refused "--$option needs a value" --$option= "$segment"
	done
}

@test "wrong times" {
	for time in Monday 25:00 2026-02-30 -10 12..; do
		refused "--time '$time' is invalid; expected 2026-11-24T14:05[:00][Z]" \
			--time=$time "$segment"
	done
	refused "--time 'now..-1h' is invalid; the range starts after it ends" --time=now..-1h "$segment"
}

@test "unknown types: the message names the first, and similar ones" {
	refused "--type: 'TOPICZ' is not a known record type; see --type=list; did you mean TOPIC?" --type=TOPICZ "$segment"
	refused "--type: 'partitoin' is not a known record type; see --type=list; did you mean PARTITION?" \
		--type=TOPIC,partitoin,nothing "$segment"
	refused "--type: 'part' is not a known record type; see --type=list; did you mean PARTITION or PARTITION_CHANGE?" \
		--type=part "$segment"
	refused "--type: 'brokr' is not a known record type; see --type=list; did you mean broker?" --type=brokr "$segment"
	refused "--not-type: 'x*' is not a known record type; see --type=list (" --not-type='topic,x*' "$segment"
	refused "--type needs a value" --type=, "$segment"
}

@test "--type=list: every type with number and purpose, without an address" {
	long_test
	for address in "" "$segment" nowhere; do
		# shellcheck disable=SC2086 # none or one
		dump --type=list $address
		[ "$status" -eq 0 ]
		silent
		[ "${lines[0]}" = " 0  REGISTER_BROKER               a broker started: its endpoints, features and log directories" ]
	done
	diff <(awk '{ print $2 }' <<<"$output") <("$KMETA_BIN/kmeta-dump" --print-table-of-options |
		jq -r '.options[] | select(.name == "type").words[][0]')
	run -1 grep -vE '^( -|[ 0-9][0-9])  [A-Z_]+ +[a-zA-Z].{10}' <<<"$output"
	dump --type=LIST
	[ "$status" -eq 0 ]
	refused "specify a segment, a snapshot, a directory, or - for standard input" --type=topic
	refused "--not-type: 'list' is not a known record type" --not-type=list "$segment"
	# All numbers and names in the list are accepted as types.
	while read -r number name _; do
		[ "$number" = - ] || dump -q --type="$number" --limit=0 "$segment"
		[ "$status" -eq 0 ]
		dump -q --type="$name" --limit=0 "$segment"
		[ "$status" -eq 0 ]
	done < <("$KMETA_BIN/kmeta-dump" --type=list)
}

@test "options that exclude each other" {
	refused "--follow and --reverse cannot be combined" --follow --reverse "$segment"
	refused "--follow accepts only one input" -f "$segment" "$segment"
}

@test "options anywhere" {
	dump "$segment" --limit=2 -o json
	[ "$status" -eq 0 ]
	[ "${#lines[@]}" -eq 2 ]
}

@test "everything after -- is an address" {
	cp "$segment" ./--limit
	dump -o json -- --limit
	[ "$status" -eq 0 ]
	[ "${#lines[@]}" -eq 310 ]
}

@test "mistakes are found before anything is read" {
	refused "--type: 'nothing' is not a known record type" --type=nothing nowhere
}

@test "--type takes Kafka's class names of control records" {
	local pair
	for pair in VotersRecord:KRAFT_VOTERS KRaftVersionRecord:KRAFT_VERSION LeaderChangeMessage:LEADER_CHANGE \
		SnapshotHeaderRecord:SNAPSHOT_HEADER SnapshotFooterRecord:SNAPSHOT_FOOTER; do
		"$KMETA_BIN/kmeta-dump" --json "--type=${pair%:*}" "$segment" "$checkpoint" >records
		[ "$(jq -r .type records | sort -u)" = "${pair#*:}" ]
	done
}

@test "-o csv points to kmeta sql" {
	run -2 --separate-stderr "$KMETA_BIN/kmeta-dump" -o csv "$segment"
	said "For CSV, run: kmeta sql -o csv INPUT 'SELECT * FROM records'"
}
