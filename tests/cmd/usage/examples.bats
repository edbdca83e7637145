#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# examples.bats: the examples of the pages and manuals print what they show. KMETA_UPDATE_GOLDEN=1 rewrites them.
# shellcheck disable=SC2154 # variables come from support.bash
load ../support

export KMETA_BIN TESTDATA

@test "README and tutorial" {
	python3 "$scripts/examples.py" "$project"/README.md "$project"/docs/*.md
}

@test "the tables of format.md explain every byte of a real batch header and record" {
	local segment=$TESTDATA/real/kraft-4.3-full/node-1/__cluster_metadata-0/00000000000000000730.log
	sed -nE 's/^\| ([0-9]+) \| `([0-9a-f ]+)` .*/\1 \2/p' "$project/docs/format.md" |
		awk '{ for (n = 2; n <= NF; n++) print $1 + n - 2, $n }' >explained
	od -v -A d -t x1 -w1 -j 8556 -N 61 "$segment" >stored
	od -v -A d -t x1 -w1 -j 9783 -N 44 "$segment" >>stored
	awk 'NF == 2 { print $1 + 0, $2 }' stored | diff - explained
}

@test "manuals" {
	python3 "$scripts/examples.py" "$project"/man/*.[137]
}

@test "-h fits one screen, and has three examples that work" {
	long_test
	while read -r name; do
		[[ " sql redact browse " != *" $name "* || -x $KMETA_BIN/kmeta-$name ]] || continue
		"$KMETA_BIN/kmeta" "$name" -h | tee short
		[[ $(wc -l <short) -le 23 && $(wc -L <short) -le 80 ]]
		[[ $(grep -c '^  kmeta ' short) = 3 && $(grep -cE '^  (-.,|   ) --' short) -ge 3 ]]
		run -1 grep -e --dialect short
		grep '^  kmeta ' short >>commands
	done <"$project/tests/promises/commands.txt"
	# Status 1 is a finding or a difference.
	awk 'BEGIN { print "```" } END { print "```" }
		!seen[$0]++ { sub(/ +#.*/, ""); print "$ (set -o pipefail;" $0 ") >said 2>&1; [ $? -le 1 ] || cat said" }' commands >help.md
	KMETA_UPDATE_GOLDEN='' python3 "$scripts/examples.py" help.md
}

@test "an example that differs fails, and is rewritten with its gaps" {
	printf '%s\n' '```' '$ seq -f "line %g of five" 5' 'line 1 ...' ... 'line 4 of four' ... '```' >page.md
	KMETA_UPDATE_GOLDEN='' run -1 python3 "$scripts/examples.py" page.md
	KMETA_UPDATE_GOLDEN=1 python3 "$scripts/examples.py" page.md
	[ "$(sed -n 3,6p page.md)" = $'line 1 ...\n...\nline 4 of five\n...' ]
}
