#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# terminal.bats: output to a terminal: lines are wrapped at its width, and output longer than the screen goes
# through a pager.

# shellcheck disable=SC2154,SC2034,SC2016 # variables come from and go to support.bash and bats
load ../support

eval "$(declare -f setup | sed '1s/setup/setup_support/')"

setup() {
	setup_support
	command -v script >/dev/null || skip "no script(1)"
	unset COLUMNS PAGER KMETA_PAGER LESS LV
	PATH=$KMETA_BIN:$PATH
	export NO_COLOR=1 TERM=xterm TESTDATA log segment checkpoint
}

# on_terminal COLUMNS ROWS COMMAND: sets $output to the output on a terminal of this size, and $status; the
# terminal has no input
on_terminal() {
	status=0
	script -qec "stty cols $1 rows $2; $3" /dev/null </dev/null >screen || status=$?
	output=$(tr -d '\r' <screen)
	mapfile -t lines <<<"$output"
}

# Prints a text without its blanks and line ends, and without what only a pipe or only a terminal adds to values.
squeezed() {
	tr -d ' \n' | sed -E 's/(T[0-9:]{8})\.[0-9]{3}\+00:00/\1/g; s/\([0-9.]+([dhms0-9]+|[KMG]iB(\/s)?)\)//g; s/[0-9.]+(bytes|KiB)/SIZE/g'
}

# unwrapped COMMAND: prints what a terminal shows that is wide enough for every line
unwrapped() {
	script -qec "stty cols 999 rows 0; $1 --no-pager" /dev/null </dev/null | tr -d '\r'
}

# pager LINE...: writes a shell script with these lines, as the first "less" in PATH
pager() {
	mkdir -p bin
	printf '%s\n' '#!/bin/sh' "$@" >bin/less
	chmod +x bin/less
	PATH=$PWD/bin:$PATH
}

# ---- lines ----

@test "the first screen wraps its sentences between words, and leaves commands whole" {
	cp -r "$TESTDATA"/situations/voter-formatted/node-* .
	kmeta -v node-* >piped || true
	for width in 60 80 120; do
		on_terminal $width 200 'kmeta -v node-*'
		[ "$(tr -s ' \n' ' ' <<<"$output")" = "$(unwrapped 'kmeta -v node-*' | tr -s ' \n' ' ')" ]
		[ "$(grep '^    [a-z]' <<<"$output")" = "$(grep '^    [a-z]' piped)" ]
		[ "$(grep -vE '^(    [a-z]|NODE| +[0-9]+  )' <<<"$output" | wc -L)" -le $width ]
	done
}

@test "the first screen drops facts before faults, and says so" {
	tar -xf "$TESTDATA"/names/production-names-*.tar.xz
	on_terminal 80 24 'kmeta --no-pager node-9990'
	[[ ${lines[1]} == 'the cluster has 3 problems, including: broker 1003 is down; broker 1004 is down' ]]
	[[ $output == *'error: broker 1003 '*'error: broker 1004 '*'use -v'* ]]
	[ "$(wc -l <<<"$output")" -lt 24 ]
	on_terminal 80 24 'kmeta --no-pager "$TESTDATA/cases/unclean-elections/in"'
	[[ $output == *'records on other replicas may be lost'* ]]
	printf X | dd of=node-9990/__cluster_metadata-0/00000000000000000000.log bs=1 seek=75100 conv=notrunc
	on_terminal 80 24 'kmeta --no-pager node-9990'
	[[ $output == *'use -v for more details'* ]]
	on_terminal 80 60 'kmeta --no-pager node-9990'
	[[ $output == *', directory BF4OI4WgnNWiwvL4Habw2g'* ]]
}

@test "the first screen leaves room for an earlier message, and for a command wider than the terminal" {
	cp -R "$TESTDATA"/situations/{controller-damaged,voter-formatted} .
	for parent in controller-damaged voter-formatted; do
		on_terminal 80 24 "KMETA_PAGER='echo paged' kmeta $parent"
		[[ ${lines[0]} == 'kmeta info: found '* && $output == *'first: '* && $output != *paged* ]]
		[[ $output == *'cluster       a1B2c3D4e5F6g7H8i9J0kQ'* ]]
	done
}

@test "the hint for a copy of the log alone does not displace its corruption" {
	cp -r "$TESTDATA/faults-dir/segments-swapped" copy-of-the-metadata-log-of-a-broken-node
	on_terminal 80 24 'KMETA_PAGER=cat kmeta copy-of-the-metadata-log-of-a-broken-node'
	[[ $output == *'the log is corrupt'*'To check only the log'* ]]
}

@test "the first screen starts the pager rather than hide a warning" {
	cp "$TESTDATA/cases/check-passes-a-newer-node/disks.tar.gz" .
	on_terminal 80 24 "KMETA_PAGER='sed s/^/paged:/' kmeta disks.tar.gz"
	[[ $output == *'paged:warning: broker 1 is down'*'(unclean-election)'*'kmeta history --unclean'* ]]
}

@test "report prints its summary on a terminal, and with -v the events" {
	on_terminal 200 0 'kmeta-report --no-pager "$log"'
	[[ $output == *"44 topics: created"* && $output != *"topic created  topics/orders"* ]]
	on_terminal 200 0 'kmeta-report --no-pager -v "$log"'
	[[ $output != *"44 topics: created"* && $output == *"topic created  topics/orders"* ]]
}

@test "damaged and error have colour" {
	unset NO_COLOR
	on_terminal 200 50 'kmeta "$TESTDATA/situations/controller-damaged/node-3"'
	[[ ${lines[0]} == *$'\033[1;31mdamaged\033[0m'* ]]
	on_terminal 200 50 'kmeta "$TESTDATA/situations/broker-down/node-1"'
	[[ $output == *$'\n\033[1;31merror\033[0m: broker 11'* ]]
}

@test "every command wraps its text, loses nothing, and leaves commands whole" {
	long_test
	cp -r "$TESTDATA"/real/kraft-4.3-full/node-{1,11} "$TESTDATA"/situations/controller-damaged/node-3 .
	printf '%s\n' 'kmeta-image node-1 "topics/orders/*"' 'kmeta-diff --summary --only=broker,config node-1@580 node-1' 'kmeta-verify node-3' \
		'kmeta-image --problems -v node-1' 'kmeta-image --restart node-1@800' 'kmeta-report --summary node-1' \
		'kmeta-salvage -n node-1 node-11' 'kmeta-recover -n --voters=1 node-1 node-11' >commands
	is_command='^ +(next: )?(kmeta|kafka-[a-z-]*\.sh|cd|if|mkdir|test|controller\.quorum)[ .]'
	while read -r command; do
		for width in 60 80 120; do
			echo "$width: $command"
			# Its headings take two lines there, which test_long_names.py checks.
			[[ $width:$command != 60:*--restart* ]] || continue
			COLUMNS=$width bash -c "$command" >whole 2>/dev/null || true
			on_terminal $width 0 "$command --no-pager 2>/dev/null"
			same_text "$(squeezed <whole)" "$(squeezed <<<"$output")"
			grep -E "$is_command" whole >to_copy || true
			[ "$(grep -Fxf to_copy <<<"$output")" = "$(cat to_copy)" ]
			[ "$(grep -vFxf to_copy <<<"$output" | wc -L)" -le $width ]
		done
	done <commands
	[ "$(wc -l <commands)" -eq 8 ]
}

@test "the command for a cause has a line of its own" {
	on_terminal 60 0 'kmeta-image --no-pager --problems "$log"'
	grep -Fx '    kafka-features.sh --bootstrap-server HOST:PORT upgrade --feature metadata.version=31' <<<"$output"
	[ "$(kmeta-image --problems "$log" | squeezed)" = "$(squeezed <<<"$output")" ]
}

@test "a report in a file is not wrapped" {
	on_terminal 50 0 'kmeta-report -o text --out=report "$log"'
	kmeta-report "$log" | cmp - report
}

# Prints the lines of records without blanks, dates, zones and epochs. With an argument, also without types.
said_by() {
	sed -E "/^[0-9-]{10} \(.*\), epoch/d; s/[0-9-]{10}T([0-9:.]{12})\+00:00 +e[0-9]+ +${1:+[A-Z_]+}/\1/" | tr -d ' \n'
}

@test "the lines of records are wrapped, and lose nothing of what they say" {
	for width in 40 80 120 200; do
		on_terminal "$width" 0 'kmeta-dump --no-pager --fold --offset=..420 "$log"'
		[ "$(wc -L <<<"$output")" -le "$width" ]
		diff <(unwrapped 'kmeta-dump --offset=..420 "$log"' | said_by) <(said_by <<<"$output")
	done
	[[ $output == *2026-11-24T14:15:21.357+00:00* ]]
	on_terminal 80 0 'kmeta-history --no-pager "$log" orders/3'
	diff <(kmeta-history "$log" orders/3 | said_by type) <(said_by <<<"$output")
	[ "$(grep '^2026' <<<"$output" | paste -sd' ')" = \
		"2026-11-24 (+00:00), epoch 1 2026-11-24 (+00:00), epoch 2 2026-11-24 (+00:00), epoch 3" ]
	plain=$output
	unset NO_COLOR
	on_terminal 80 0 'kmeta-history --no-pager "$log" orders/3'
	[[ $output == *$'\e['* && $(sed 's/\x1b\[[0-9;]*m//g' <<<"$output") = "$plain" ]]
}

@test "a state without a time gets no heading, and says that it is the initial one" {
	cp -r "$log" expired
	rm -f expired/00000000000000000000*
	for width in 80 200; do
		on_terminal $width 0 'kmeta-history --no-pager expired topics/payments/0 --until=311 2>/dev/null'
		[[ ${lines[0]} =~ ^\ +[0-9]+\ +'(initial state)'\ +'+ topics/payments' ]]
	done
}

@test "a terminal gets ACLs, configs and times in the form of the diff summary" {
	acl='User:bob deny write on topic pay (prefixed) from 10.0.0.1'
	for command in dump history image; do
		text=$(unwrapped "kmeta $command \"\$log@289\" $([ $command = dump ] || echo acls configs)")
		[[ $text == *"$acl"* && $text == *'=2097152 (2 MiB)'* ]]
		[[ $(kmeta "$command" "$log@290" 2>&1) != *'=2097152 (2 MiB)'* ]]
	done
	[[ $(unwrapped 'kmeta dump --offset=304 "$log"') == *'directories=[7VTh..]' ]]
	[[ $(unwrapped 'kmeta dump --no-fold "$log" --type=PARTITION_CHANGE') != *7VThuQKOwu* ]]
	[[ $(unwrapped 'kmeta dump --grep=7VThuQKOwu --offset=304 "$log"') == *'directories=[7VTh..]' ]]
	[[ $(unwrapped 'kmeta image "$log@290"') == *$', 2026-11-24T14:15:25\n'* ]]
}

@test "an empty result says on a terminal what was compared or searched" {
	[[ $(unwrapped 'kmeta diff "$log@293" "$log@295"') == '@293 ('*') -> @295 ('*$')\nno differences' ]]
	[[ $(unwrapped 'kmeta diff --only=acls "$log@900" "$log"') == *$'\nno differences match the options' ]]
	[ -z "$(kmeta diff "$log@293" "$log@295")" ]
	[[ $(unwrapped 'kmeta acls "$log@20"') == *'no ACLs in the state @20'* ]]
	[[ $(unwrapped 'kmeta diff "$log@2026-11-23" "$log@20" 2>/dev/null') == '@0 -> '* ]]
}

@test "a pager gets the same wrapped lines, and is started by their number" {
	pager 'cat >paged'
	on_terminal 80 0 'kmeta-dump --no-pager --offset=11,12 "$log"'
	wrapped=$output
	on_terminal 80 10 'kmeta-dump --offset=11,12 "$log"'
	[ "$(cat paged)" = "$wrapped" ]
	[ "$(wc -l <paged)" -gt 10 ]
}

@test "a line that just fits is not wrapped" {
	kmeta-image "$log" topics/orders >whole
	width=$(wc -L <whole)
	on_terminal "$width" 0 'kmeta-image --no-pager "$log" topics/orders'
	diff whole <(echo "$output")
	on_terminal $((width - 1)) 0 'kmeta-image --no-pager "$log" topics/orders'
	[ "${#lines[@]}" -gt "$(wc -l <whole)" ]
}

@test "wide characters are never split, and take two columns" {
	cp -r "$log" 漢字漢字é漢字
	for width in $(seq 2 13); do
		on_terminal "$width" 0 'kmeta-diff --no-pager --log 漢字漢字é漢字 "$log"'
		[ "$(wc -L <<<"$output")" -le "$width" ]
		[[ $(squeezed <<<"$output") == *漢字漢字é漢字* ]]
	done
}

@test "colours take no columns" {
	on_terminal 50 0 'kmeta-diff --no-pager --only=partition "$log@900" "$log"'
	plain=$output
	unset NO_COLOR
	on_terminal 50 0 'kmeta-diff --no-pager --only=partition "$log@900" "$log"'
	[[ $output == *$'\e['* && $(sed 's/\x1b\[[0-9;]*m//g' <<<"$output") = "$plain" ]]
}

@test "a table that is wider than the terminal goes to the pager, which scrolls sideways" {
	[ -x "$KMETA_BIN/kmeta-sql" ] || skip "no kmeta-sql"
	pager 'cat >paged' 'echo "$LESS" >told'
	on_terminal 80 24 'kmeta-sql "$log" "SELECT topic FROM partitions LIMIT 2"'
	[ ! -e paged ]
	on_terminal 80 24 'kmeta-sql "$log" "SELECT * FROM partitions LIMIT 2"'
	kmeta-sql "$log" "SELECT * FROM partitions LIMIT 2" | cmp - paged
	[ "$(cat told)" = FRSX ]
}

@test "a diff is a summary by default" {
	on_terminal 999 24 'kmeta-diff --no-pager "$log@100" "$log"'
	[ "$(kmeta-diff --summary "$log@100" "$log" | squeezed)" = "$(squeezed <<<"$output")" ]
	on_terminal 999 24 'kmeta-diff -v --no-pager "$log@100" "$log"'
	[ "$(kmeta-diff -v "$log@100" "$log" | wc -l)" -eq "${#lines[@]}" ]
}

# Only a terminal shortens the voters at offset 2.
@test "never wrapped: --wide, other formats, pipes and files, a terminal without a width" {
	for command in 'kmeta-dump --wide --since=3 --limit=9 "$log"' 'kmeta-dump -o json --limit=9 "$log"' \
		'kmeta-dump -o kafka --limit=9 "$segment"' 'kmeta-image -o records "$log" topics' \
		'kmeta-image -o hash "$log"' 'kmeta-image -q -o json "$checkpoint" topics/orders' \
		'kmeta-verify -o json "$log"' 'kmeta-dump --limit=9 "$log" | cat'; do
		echo "$command"
		bash -c "$command" >whole
		grep -qE '.{51}' whole
		on_terminal 50 0 "export PAGER=; $command"
		diff whole <(echo "$output")
	done
	kmeta-dump --since=3 --limit=9 "$log" >whole
	on_terminal 0 0 'kmeta-dump --since=3 --limit=9 --no-pager "$log"'
	diff whole <(echo "$output")
	on_terminal 0 0 'COLUMNS=50 kmeta-dump --limit=9 --no-pager "$log"'
	[ "$(wc -L <<<"$output")" -le 50 ]
}

@test "messages are not wrapped" {
	on_terminal 40 20 'kmeta-dump --no-pager "$TESTDATA"/faults/trailing-bytes/*.log'
	[ "$status" -eq 2 ]
	[[ $output == *"2 trailing bytes after the last field"* ]]
	[ "$(grep -cE '.{41}' <<<"$output")" -eq "$(grep -c ^kmeta-dump: <<<"$output")" ]
}

# ---- the pager: at 999 columns, the lines are those of a file ----

@test "output that is longer than the screen goes through the pager, complete" {
	pager 'cat >paged' 'echo "$LESS $LV" >told'
	on_terminal 999 10 'kmeta-dump --limit=9 "$log"'
	[ ! -e paged ]
	[ "${#lines[@]}" -eq 9 ]
	on_terminal 999 10 'kmeta-dump --since=3 --limit=10 "$log"'
	[ -z "$output" ]
	diff <(kmeta-dump --since=3 --limit=10 "$log") paged
	[ "$(cat told)" = "FRX -c" ]
}

@test "a terminal without a size gets no pager" {
	pager 'cat >paged'
	on_terminal 0 0 'kmeta-dump --no-fold --limit=50 "$log"'
	[ "${#lines[@]}" -eq 50 ]
	[ ! -e paged ]
}

@test "lines that are not wrapped may take several rows" {
	pager 'cat >paged' 'echo "$LESS" >told'
	on_terminal 40 10 'kmeta-dump --wide --limit=5 "$log"'
	[ -s paged ]
	[ "$(cat told)" = FRX ]
	on_terminal 1000 10 'kmeta-dump --wide --limit=9 "$log"'
	[ "${#lines[@]}" -eq 9 ]
	on_terminal 200 10 'kmeta-dump -o json "$log"'
	diff <(kmeta-dump -o json "$log") paged
	[ "$(cat told)" = FRX ]
}

@test "which pager: KMETA_PAGER, PAGER, less; with arguments, as in a shell" {
	pager 'cat >paged-by-less'
	paged_by() {
		rm -f paged-by*
		on_terminal 999 10 "$1 kmeta-dump --no-fold \"\$log\""
		[ "$status" -eq 0 ]
		ls paged-by* || { echo "$output" && false; }
		[ "$(echo paged-by*)" = "$2" ]
		diff <(unwrapped 'kmeta-dump --no-fold "$log"') "$2"
	}
	paged_by "" paged-by-less
	paged_by "PAGER='tee paged-by-words'" paged-by-words
	paged_by "PAGER='cat >paged-by-PAGER'" paged-by-PAGER
	paged_by "PAGER='cat >paged-by-PAGER' KMETA_PAGER='cat > paged-by-ours'" paged-by-ours
	paged_by "TERM=dumb KMETA_PAGER='cat > paged-by-ours'" paged-by-ours
}

@test "no pager: --no-pager, cat, an empty variable, a dumb terminal, --follow, --help" {
	pager 'cat >paged'
	for command in 'kmeta-dump --no-fold --no-pager' 'PAGER=cat kmeta-dump' 'PAGER=less KMETA_PAGER=cat kmeta-dump' \
		'PAGER= kmeta-dump' 'KMETA_PAGER= PAGER=less kmeta-dump' 'TERM=dumb kmeta-dump' 'TERM= kmeta-dump' \
		'kmeta-dump --no-fold --follow --limit=50'; do
		on_terminal 999 10 "$command \"\$log\" | cat; $command --limit=20 \"\$log\""
		[ "$status" -eq 0 ]
		[ ! -e paged ] || { echo "$command" && false; }
		[ "${#lines[@]}" -ge 20 ]
	done
	on_terminal 999 10 'kmeta-dump --no-fold --help'
	[[ $output == usage* ]]
	on_terminal 999 10 'kmeta-diff -q "$log@100" "$log"'
	[ "$status" -eq 1 ]
	[ -z "$output" ]
	[ ! -e paged ]
}

@test "the settings of the user for less and lv are kept" {
	pager 'cat >paged' 'echo "$LESS $LV" >told'
	on_terminal 999 10 'LESS=R LV= kmeta-dump --no-fold "$log"'
	[ "$(cat told)" = "-R R " ]
	on_terminal 999 10 'LESS=-i LV=-a kmeta-dump --no-fold "$log"'
	[ "$(cat told)" = "-R -i -a" ]
	[ -x "$KMETA_BIN/kmeta-sql" ] || return 0
	on_terminal 80 24 'LESS=-+S LV= kmeta-sql "$log" "SELECT * FROM partitions LIMIT 2"'
	[ "$(cat told)" = "-RS -+S " ]
}

@test "the less of BusyBox gets ASCII, and no row that fills the terminal" {
	pager 'cat >paged' 'echo "$LESS" >told'
	tar -xf "$TESTDATA"/names/production-names-*.tar.xz
	on_terminal 80 5 'kmeta topics node-9990'
	grep -q '↑' paged
	grep -q '…' paged
	[ "$(LC_ALL=C.UTF-8 wc -L <paged)" -ge 80 ]
	mv bin/less bin/busybox
	ln -s busybox bin/less
	for command in 'kmeta topics' 'PAGER="less -N" kmeta topics' 'PAGER=bin/less kmeta-stat' 'kmeta-dump -n 100'; do
		on_terminal 80 5 "$command node-9990"
		on_terminal 79 0 "$command --no-pager node-9990"
		diff paged <(sed 's/…/>/g; s/↑/^/g' <<<"$output")
	done
	[ -x "$KMETA_BIN/kmeta-sql" ] || return 0
	on_terminal 80 5 'kmeta-sql "$log" "SELECT * FROM partitions"'
	[ "$(cat told)" = FRX ]
}

@test "BusyBox is recognized by a hard link, and by a symbolic one outside PATH, but not by its mere presence" {
	pager 'cat >paged'
	tar -xf "$TESTDATA"/names/production-names-*.tar.xz
	cp bin/less bin/busybox
	on_terminal 80 5 'kmeta topics node-9990'
	grep -q '…' paged
	on_terminal 79 0 'kmeta topics --no-pager node-9990'
	sed 's/…/>/g; s/↑/^/g' <<<"$output" >ascii
	ln -f bin/busybox bin/less
	on_terminal 80 5 'kmeta topics node-9990'
	diff ascii paged
	mv bin/busybox .
	ln -sf ../busybox bin/less
	rm paged
	on_terminal 80 5 'kmeta topics node-9990'
	diff ascii paged
}

@test "the output is printed if the shell cannot start the pager, but not if the pager fails later" {
	unwrapped 'kmeta-dump --no-fold --limit=30 "$log"' >whole
	touch not-executable
	for command in 'no-such-pager --style=plain' './not-executable --style=plain'; do
		on_terminal 999 10 "PAGER='$command' kmeta-dump --no-fold --limit=30 \"\$log\""
		[ "$status" -eq 0 ]
		[ "${lines[1]}" = "kmeta-dump: cannot start the pager '$command'" ]
		diff whole <(tail -n +3 <<<"$output")
	done
	on_terminal 999 10 'PAGER="echo failed; false" kmeta-dump --no-fold --limit=30 "$log"'
	[ "$output" = failed ]
}

@test "a pager that cannot be started is reported, and the output is printed" {
	# A denied directory in PATH, as su leaves one, would change the reason.
	on_terminal 999 10 'PATH=$KMETA_BIN PAGER=no-such-pager kmeta-dump --no-fold --limit=30 "$log"'
	[ "$status" -eq 0 ]
	[ "${lines[0]}" = "kmeta-dump: cannot start the pager 'no-such-pager': No such file or directory" ]
	unwrapped 'kmeta-dump --no-fold --limit=30 "$log"' >whole
	diff whole <(tail -n +2 <<<"$output")
}

@test "messages go through the pager, in order, if standard error is a terminal" {
	pager 'cat >paged'
	on_terminal 999 10 'kmeta-dump --no-fold "$TESTDATA"/faults/trailing-bytes/*.log "$log"'
	[ "$status" -eq 2 ]
	[ "$output" = "$(sed -n 2p paged)" ]
	[[ $(sed -n 2p paged) == "kmeta-dump: "*"2 trailing bytes after the last field" ]]
	on_terminal 999 10 'kmeta-dump --no-fold "$TESTDATA"/faults/trailing-bytes/*.log "$log" 2>messages'
	[ "$status" -eq 2 ]
	diff <(unwrapped 'kmeta-dump --no-fold "$TESTDATA"/faults/trailing-bytes/*.log "$log" 2>/dev/null') paged
	[[ $(cat messages) == "kmeta-dump: "*"2 trailing bytes after the last field" ]]
}

@test "a warning before the output is at the top of the pager, and counts as a line of the screen" {
	pager 'cat >paged' 'echo "$LESSCHARSET" >told'
	cp -r "$log" expired
	rm -f expired/00000000000000000000*
	on_terminal 999 999 'kmeta topics expired@500'
	[[ ${lines[0]} == 'kmeta topics: '* && ! -e paged ]]
	whole=$output
	on_terminal 999 "${#lines[@]}" 'env -u LESSCHARSET kmeta topics expired@500'
	[ "$(cat paged)" = "$whole" ]
	[ "$(cat told)" = utf-8 ]
}

@test "an error follows a pager that was quit before it" {
	pager 'head -n 1 >paged' 'cat >/dev/null'
	on_terminal 999 10 'kmeta-dump "$segment" "$TESTDATA"/faults/trailing-bytes/*.log'
	[[ -s paged && $output == "kmeta-dump: "*"2 trailing bytes after the last field" ]]
	on_terminal 999 10 'kmeta-dump --count "$TESTDATA"/faults/trailing-bytes/*.log'
	[[ $output == *"2 trailing bytes after the last field"* ]]
}

@test "a table leaves room for a whole config" {
	on_terminal 80 24 'kmeta topics "$TESTDATA/cases/point-uncompacts-consumer-offsets/node"'
	[[ ${lines[3]} == prices*' cleanup.policy=compact' ]]
}

@test "a note in the pager is repeated only after an error" {
	pager 'cat >paged'
	on_terminal 80 10 'kmeta dump --salvage "$TESTDATA/faults/magic-is--1"'
	[[ $output == *'magic byte'*'resuming after'* ]]
	on_terminal 80 10 'kmeta topics "$log"'
	[[ $(tail -n 1 paged) == *'the table was cut to fit'* && -z $output ]]
}

@test "a command without output prints its messages on the terminal" {
	pager 'cat >paged'
	on_terminal 999 10 'kmeta-dump nowhere'
	[ "$status" -eq 2 ]
	[[ $output == "kmeta-dump: nowhere: "* ]]
	[ ! -e paged ]
}

@test "the exit status is that of the command, and leaving the pager early ends it quietly" {
	long_test
	pager 'head -n 1 >paged'
	for ((i = 0; i < 300; i++)); do cat "$segment"; done >long.log
	on_terminal 999 10 'kmeta-dump -o json long.log 2>/dev/null'
	[ "$status" -eq 0 ]
	[ -z "$output" ]
	[ "$(wc -l <paged)" -eq 1 ]
	pager 'cat >paged'
	on_terminal 999 10 'kmeta-diff "$log@100" "$log"'
	[ "$status" -eq 1 ]
}

@test "an interrupted command leaves the terminal to the pager, and ends with the signal" {
	pager 'trap "" INT' 'head -n 1 >paged' 'kill -INT $PPID' 'sleep 0.5' 'echo left >>paged' 'cat >>rest'
	cp "$log"/*.log .
	on_terminal 999 10 '(cat 00000000000000000000.log; sleep 3) | kmeta-dump -o json - ; echo "status $?" >ended'
	[ "$(tail -n 1 paged)" = left ]
	[ "$(cat ended)" = "status 130" ]
	[ "$(tail -n 1 rest)" = "kmeta: interrupted; the output is incomplete" ]
}

@test "a signal adds no line to a complete text" {
	pager 'trap "" INT' 'cat >paged' 'kill -INT $PPID' 'sleep 0.2' 'cat >>paged'
	on_terminal 999 10 'kmeta-dump -o json "$log"; echo "status $?" >ended'
	[ "$(cat ended)" = "status 130" ]
	kmeta-dump -o json "$log" | cmp - paged
}

@test "no line of progress while the pager runs" {
	pager 'cat >paged'
	on_terminal 999 10 'kmeta-dump --progress=always -o json "$log"'
	diff <(kmeta-dump -o json "$log") paged
}

@test "a terminal folds no-ops, unless they are asked for" {
	on_terminal 999 0 'kmeta-dump --no-pager --tail=20 "$log@600"'
	diff <(kmeta-dump --fold --tail=20 "$log@600" | cut -c-70) <(cut -c-70 <<<"$output")
	[[ $output == *' folded, '* ]]
	for option in --no-fold --type=NO_OP --grep=NO_OP --json; do
		on_terminal 999 0 "kmeta-dump --no-pager --tail=20 $option \"\$log@600\""
		diff <(kmeta-dump --tail=20 $option "$log@600" | cut -c-70) <(cut -c-70 <<<"$output")
	done
}

@test "a pager that fails makes the status 2" {
	run -2 script -qec "stty rows 10 cols 80; KMETA_PAGER=false '$KMETA_BIN/kmeta' topics '$TESTDATA/real/kraft-4.3-full/node-1'" /dev/null
	[[ $output == *"the pager failed"* ]]
}
