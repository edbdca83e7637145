#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# options.bats: help, mistakes, completions and manuals, which are made from the tables of options.

# shellcheck disable=SC2154,SC2034,SC2016 # variables come from and go to support.bash and bats
load ../support

# commands: prints the names of the commands in this build
commands() {
	local file
	for file in "$KMETA_BIN"/kmeta-*; do
		[[ ${file##*/} == *.* ]] || echo "${file##*/}"
	done
}

# table COMMAND JQ-EXPRESSION: applies it to the table of the command
table() {
	"$KMETA_BIN/$1" --print-table-of-options | jq -r "$2"
}

# command ARGUMENT...: sets $status, $output and $stderr
command() {
	run --separate-stderr "$KMETA_BIN/$1" "${@:2}"
}

# refused COMMAND MESSAGE ARGUMENT...: status 2, one line with the mistake and where to find help
refused() {
	command "$1" "${@:3}"
	[ "$status" -eq 2 ]
	[ -z "$output" ]
	[ "$stderr" = "$1: $2 ($1 --help)" ] || {
		echo "standard error: $stderr"
		return 1
	}
}

# ---- help and manual ----

@test "the tests cover every command" {
	[ "$(commands | grep -cE '^kmeta-(dump|verify|image|diff|history|stat|recover|salvage)$')" -eq 8 ]
}

@test "--help fits a terminal of 80 columns" {
	local name
	for name in $(commands); do
		"$KMETA_BIN/$name" --help >help
		grep -qe --version help
		run -1 grep -E '.{81}' help
	done
}

@test "--help lists the options below the titles of their groups" {
	long_test
	local name
	for name in $(commands); do
		diff <(table "$name" '[.options[].group] | map(. + ":") | reduce .[] as $g ([]; if last == $g then . else . + [$g] end) | .[]') \
			<("$KMETA_BIN/$name" --help | grep -E '^[A-Z][a-z ]*:$' | grep -vx Examples:)
		diff <(table "$name" '.options | group_by(.group) | map("\(.[0].group): \(map(.name) | sort | join(" "))") | .[]' | sort) \
			<("$KMETA_BIN/$name" --help | awk '
				/^[A-Z][a-z ]*:$/ { group = $0; next }
				/^$/ { group = "" }
				group && match($0, /^  (-.,|   ) --[a-z-]+/) {
					name = substr($0, RSTART, RLENGTH)
					sub(/.*--/, "", name)
					print group, name
				}' | sort | awk -F': ' '
				$1 != last { if (last) print last ": " all; last = $1; all = $2; next }
				{ all = all " " $2 }
				END { print last ": " all }' | sort)
	done
}

# lacks_none WHERE PERL-REGEX: standard input has a match for each line of the file "options"
lacks_none() {
	diff options <(comm -12 options <(grep -oP -- "$2" | sort -u)) || { echo "not in $1" && false; }
}

@test "every option is in the help, the manual and the completions of three shells" {
	long_test
	local name
	for name in $(commands); do
		table "$name" '.options[].name' | sort >options
		[ "$(wc -l <options)" -gt 8 ]
		"$KMETA_BIN/$name" --help | sed 's/$/ /' | lacks_none "the help of $name" '(?<= --)[a-z0-9-]+(?=[[= ])'
		sed -n '/^\.Ss Shared options/,/end options/p' "$project/man/$name.1" | grep -oP -- 'Fl -[a-z-]+' >in-common
		{ grep '^\.It ' "$project/man/$name.1" && grep '^\.It ' "$project/man/kmeta.1" | grep -wFf in-common; } |
			lacks_none "man/$name.1" '(?<=Fl -)[a-z0-9-]+(?= |$)'
		tr '\n\t' '  ' <"$project/completions/bash/$name" | lacks_none bash "(?<=[' ]--)[a-z0-9-]+(?=[= '])"
		lacks_none zsh "(?<=[')*,]--)[a-z0-9-]+(?=[=[}])" <"$project/completions/zsh/_$name"
		lacks_none fish '(?<= -l )[a-z0-9-]+(?= )' <"$project/completions/fish/$name.fish"
	done
}

@test "help has the letter and the argument of each option" {
	local name
	for name in $(commands); do
		"$KMETA_BIN/$name" --help | sed 's/\[=/ /' >help
		grep -qe '-h, --help ' help
		table "$name" '.options[] | "\(if .letter then "-\(.letter), " else "    " end)--\(.name)\(if .argument then "=\(.argument)" else " " end)"' |
			awk 'NR == FNR { help = help $0 " \n"; next } !index(help, $0) { print FILENAME ": " $0; lacks = 1 } END { exit lacks }' help -
	done
}

@test "the tables are complete: each option has help, a sentence for the manual, and its values" {
	local name
	for name in $(commands); do
		same_text '[]' "$(table "$name" '.options | map(select((.help and (.manual | endswith(".")) and (.argument == null or .value)) | not).name)')"
	done
}

@test "--print-table-of-options must be the only option" {
	refused kmeta-dump "unknown option '--print-table-of-options'" --print-table-of-options "$segment"
	refused kmeta-dump "unknown option '--print-table'" --print-table
}

# ---- values ----

@test "numbers: not a number, below and above the limits" {
	refused kmeta-stat "--top: expected a number of topics and brokers, got 'many'" --top=many "$log"
	refused kmeta-stat "--top: expected a number of topics and brokers, got '-1'" --top -1 "$log"
	refused kmeta-dump "--limit: expected a number of records, got '3 4'" -n '3 4' "$segment"
	refused kmeta-verify "--jobs: expected a number from 1 to 64, got '0'" -j0 "$log"
	refused kmeta-verify "--jobs: expected a number from 1 to 64, got '65'" --jobs=65 "$log"
	refused kmeta-image "--on-broker: expected a number from 0 to 2147483647, got '2147483648'" \
		--on-broker=2147483648 "$log"
}

@test "words: an unknown one, and one that only begins like a known one" {
	refused kmeta-image "--output: expected text, json, records, hash, arrow, table or csv, got 'js'" -o js "$log"
	refused kmeta-verify "--fail-on: expected note, warning or error, got ''" --fail-on= "$log"
	refused kmeta-diff "--color: expected auto, always or never, got 'alway'" --color=alway "$log" "$log"
}

@test "sets of words: the message names the first unknown word" {
	refused kmeta-diff "--only: 'tables' is not a valid entity kind: use $(table kmeta-diff \
		'.options[] | select(.name == "only").words | map(.[0]) | "\(.[:-1] | join(", ")) or \(last)"')" \
		--only=topic,tables,lists "$log" "$log"
	refused kmeta-verify "--skip: ',' is not a valid class of checks: use $(table kmeta-verify \
		'.options[] | select(.name == "skip").words | map(.[0]) | "\(.[:-1] | join(", ")) or \(last)"')" \
		--skip=, "$log"
}

@test "the last value of a repeated option counts, if it is no list" {
	command kmeta-dump --limit=9 -o kafka --limit=2 -o json "$segment"
	[ "$status" -eq 0 ]
	[ "$(jq -s length <<<"$output")" -eq 2 ]
}

@test "values that functions parse" {
	refused kmeta-image "--on-directory: expected a 22-character ID, got 'short'" --on-directory=short "$log"
	refused kmeta-history "--leaders takes no ENTITY (unexpected argument 'orders')" --leaders "$log" orders
}

@test "options that exclude each other, in either order" {
	refused kmeta-dump "--follow and --reverse cannot be combined" --follow --reverse "$segment"
	refused kmeta-dump "--follow and --reverse cannot be combined" --reverse -f "$segment"
	refused kmeta-history "--leaders and --brokers cannot be combined" --brokers --leaders "$log"
	refused kmeta-verify "--checksum-only and --skip cannot be combined" --skip=bytes --checksum-only "$log"
}

@test "no prefix of an option is accepted, and the refusal names an option" {
	local name short
	refused kmeta-dump "unknown option '--lim'; did you mean --limit or --time?" --lim 2 "$segment"
	refused kmeta-verify "unknown option '--check'; did you mean --checksum-only?" --check "$log"
	for name in $(commands); do
		for short in $(table "$name" '[.options[].name] | map(.[:-1]) - . | .[]' | share); do
			command "$name" "--$short"
			[ "$status" -eq 2 ]
			[[ $stderr == "$name: unknown option '--$short'; "*--* ]]
		done
	done
}

@test "letters may be combined, and followed by a value" {
	command kmeta-dump -qn2 -ojson "$segment"
	[ "$status" -eq 0 ]
	[ "$(jq -s length <<<"$output")" -eq 2 ]
}

# ---- completions ----

# completes COMMAND WORD...: prints the completions of bash for the last word, sorted. Words are divided at
# "=", like in bash.
completes() {
	bash --norc -c '
		source "$1"
		compopt() { :; }
		COMP_WORDS=("${@:2}")
		COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
		"_${2//-/_}"
		printf "%s\n" "${COMPREPLY[@]}"
	' bash "$project/completions/bash/$1" "$@" | sort
}

# offers EXPECTED COMMAND WORD...
offers() {
	diff <(tr ' ' '\n' <<<"$1" | sort) <(completes "${@:2}")
}

@test "bash: each option is completed, with = if it takes a value" {
	long_test
	local name
	for name in $(commands); do
		diff <(table "$name" '.options[] | "--\(.name)\(if .argument then "=" else "" end)"' | sort) \
			<(completes "$name" --)
		diff <(table "$name" '.options[] | if .letter then "-\(.letter)" else empty end' | sort) \
			<(completes "$name" - | grep -v '^--')
	done
	offers "--not-topic= --not-type= --no-fold --no-pager" kmeta-dump --no
	offers "--leaderless" kmeta-image "$log" --lea
}

@test "bash: the words of every option that has some" {
	long_test
	local name option words
	for name in $(commands); do
		while read -r option words; do
			diff <(tr ' ' '\n' <<<"$words" | sed "s/^/--$option=/" | sort) <(completes "$name" "--$option=")
		done < <(table "$name" '.options[] | select(.words) | "\(.name) \(.words | map(.[0]) | join(" "))"')
	done
	# The result is the same, however bash divides the word.
	table kmeta-dump '.options[] | select(.name == "output").words[][0]' | sort >wanted
	diff wanted <(completes kmeta-dump --output = '')
	diff wanted <(completes kmeta-dump --output =)
	diff wanted <(completes kmeta-dump --output '')
}

@test "bash: words that begin with the typed text, after letters and whole options" {
	offers "json" kmeta-dump -o j
	offers "kafka" kmeta-dump --output = k
	offers "--output=kafka" kmeta-dump --output=k
	offers "always auto" kmeta-stat --color = a
	offers "$(echo 3.{0..9})" kmeta-diff --dialect = 3
	offers "" kmeta-dump --limit = ''
	offers "" kmeta-image --on-broker ''
}

@test "bash: lists continue after a comma, without words that are already there" {
	offers "bytes,records bytes,replay-match" kmeta-verify --only = bytes,re
	offers "--skip=order,nodes" kmeta-verify --skip=order,n
	offers "topic,partition topic,producer-ids" kmeta-diff --only = topic,p
	offers "" kmeta-diff --only = topic,topi
	offers "TOPIC,FENCE_BROKER TOPIC,FEATURE_LEVEL" kmeta-dump --type = topic,fe
}

@test "bash: segments, checkpoints and directories; any file if there are none" {
	mkdir one.d
	touch one.log one.log.gz one.checkpoint one.txt two.txt -- -one.log
	offers "one.checkpoint one.d one.log one.log.gz" kmeta-dump o
	offers "two.txt" kmeta-dump tw
	offers "one.checkpoint one.d one.log one.log.gz" kmeta-dump --limit = 3 one
	offers "-one.log" kmeta-dump -- -o
}

# press_keys TEXT: sends keys to an interactive bash with the completions of kmeta-verify. A command with this
# name prints its arguments, and this prints the output.
press_keys() {
	python3 - "$project/completions/bash/kmeta-verify" "$1" <<-'END'
		import os, pty, re, select, sys
		script, keys = sys.argv[1:]
		prepare = f"source '{script}'; kmeta-verify() {{ printf '<%s>' \"$@\"; echo; }}\n"
		child, terminal = pty.fork()
		if not child:
		    os.environ.update(TERM='dumb', INPUTRC='/dev/null', PS1='')
		    os.execvp('bash', ['bash', '--norc', '--noprofile', '-i'])
		os.write(terminal, (prepare + keys + '\nexit\n').encode())
		said = b''
		while select.select([terminal], [], [], 20)[0]:
		    try:
		        said += os.read(terminal, 65536)
		    except OSError:
		        break
		os.waitpid(child, 0)
		print('\n'.join(re.findall(r'^<.*>(?=\r?$)', said.decode(), re.MULTILINE)))
	END
}

@test "bash: the Tab key completes options, their values, lists and addresses" {
	mkdir nodes
	touch nodes/one.log nodes/notes.txt
	[ "$(press_keys $'kmeta-verify --max-\t3 no\ton\t')" = "<--max-findings=3><nodes/one.log>" ]
	[ "$(press_keys $'kmeta-verify --on\tby\t --skip bytes,rec\t')" = "<--only=bytes><--skip><bytes,records>" ]
	[ "$(press_keys $'kmeta-verify -o js\t --color=al\t nodes')" = "<-o><json><--color=always><nodes>" ]
}

@test "zsh accepts its completions" {
	type zsh >/dev/null 2>&1 || skip "zsh is not installed"
	local file
	for file in "$project"/completions/zsh/_kmeta-*; do
		zsh -n "$file"
	done
}

@test "fish accepts its completions, and offers the words of the tables" {
	type fish >/dev/null 2>&1 || skip "fish is not installed"
	local name
	for name in $(commands); do
		fish --no-config -c "source '$project/completions/fish/$name.fish'; complete -C '$name --'" |
			cut -f1 | sort -u >offered
		diff <(table "$name" '.options[] | "--\(.name)"' | sort) offered
	done
	fish --no-config -c "source '$project/completions/fish/kmeta-verify.fish'; complete -C 'kmeta-verify --only=bytes,re'" |
		cut -f1 | sort >offered
	diff <(printf '%s\n' --only=bytes,records --only=bytes,replay-match) offered
}

@test "a message suggests the matching option if another command has it" {
	refused kmeta-report "unknown option '--from=14:00'; did you mean --since?" --from=14:00 "$log"
	refused kmeta-diff "unknown option '--time=14:00'; did you mean --since?" --time=14:00 "$log"
	refused kmeta-image "unknown option '--time'; append the offset or time to the input, as in DIR@14:05" --time 14:00 "$log"
	refused kmeta-image "unknown option '--list': use kmeta topics DIR to list topics, or kmeta topics DIR NAME to describe one" --list "$log"
	refused kmeta-history "unknown option '--exclude'; did you mean --not-topic?" --exclude orders "$log"
}

@test "the newest release of Kafka, which no other test spells out" {
	[ "$newest" = 4.4 ]
	refused kmeta-dump "unknown release '5.7': use 2.8 to 4.4.0, or auto" --dialect=5.7 "$segment"
}
