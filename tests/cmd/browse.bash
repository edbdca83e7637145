# SPDX-License-Identifier: Apache-2.0
# browse.bash: functions for the tests of kmeta-browse, in addition to support.bash. Loaded, not run.
# shellcheck shell=bash
# shellcheck disable=SC2154 # variables of bats and support.bash

# The address must be the same everywhere, since every screen shows its end.
node=testdata/real/kraft-4.3-full/node-1

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	ln -s "$TESTDATA" testdata
	[ -x "$KMETA_BIN/kmeta-browse" ] || skip "built without kmeta-browse"
}

# browse ARGUMENT...: sets $status, $output and $stderr
browse() {
	local seconds=40
	[[ $(<"$KMETA_BIN/flags") != *-fsanitize* ]] || seconds=160
	run --separate-stderr with_cpu_limit $seconds "$KMETA_BIN/kmeta-browse" --print --utc "$@"
}

# press KEYS [SIZE [ARGUMENT...]]: sets $output to the screen after these keys; the address is the quorum's
# log unless arguments name another
press() {
	local keys=$1 size=${2:-80x24}
	shift $(($# < 2 ? $# : 2))
	browse --command "$keys" --size "$size" "${@:-$node}"
	[ "$status" -eq 0 ] || {
		echo "status $status: $stderr"
		return 1
	}
	silent
}

# shows REGEX: a line of the screen matches
shows() {
	grep -qE -e "$1" <<<"$output" || {
		echo "no line matches: $1"
		echo "$output"
		return 1
	}
}

shows_no() {
	! grep -qE -e "$1" <<<"$output" || {
		echo "a line matches: $1"
		echo "$output"
		return 1
	}
}

# answers TEXT: the last line of the screen is this message
answers() {
	[ "${output##*$'\n'}" = "$1" ] || {
		echo "the last line is not: $1"
		echo "$output"
		return 1
	}
}

# screen NAME KEYS [SIZE [ARGUMENT...]]: the screen is the approved one in golden/browse/NAME.txt
screen() {
	local name=$1
	shift
	press "$@"
	golden "browse/$name.txt" <<<"$output"
}

# long_log FILE: pads the quorum's log with config records, so that its first topic is at offset 200000. Names of
# topics are unknown until the index is built.
long_log() {
	python3 - "$log" "$1" <<'PYTHON'
import sys
from kit.batches import batch, batches, moved, split
from kit.made import config

FIRST_TOPIC, PADDING, BROKER = 20, 199980, 4
log = list(batches(sys.argv[1]))
first = [each for each in log if each.offset < FIRST_TOPIC]
padding = list(split(batch([config(BROKER, '', 'num.io.threads', '8')] * 2, time=first[-1].time)))
with open(sys.argv[2], 'wb') as out:
    out.write(moved(first, 0))
    for offset in range(FIRST_TOPIC, FIRST_TOPIC + PADDING, 2):
        out.write(moved(padding, offset))
    out.write(moved(log[len(first):], PADDING))
PYTHON
}
