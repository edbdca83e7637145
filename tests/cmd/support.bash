# SPDX-License-Identifier: Apache-2.0
# support.bash: functions for the tests of all commands. Loaded, not run.
# shellcheck shell=bash

bats_require_minimum_version 1.5.0

# Bats records the stack before every command, which takes a third of the time of a test. It is only printed
# after a failure, and can be recorded then.
if [ "${BATS_TRACE_LEVEL:-0}" = 0 ] && declare -F bats_capture_stack_trace bats_check_status_from_trap >/dev/null; then
	bats_debug_trap() {
		trap - DEBUG
	}
	bats_error_trap() {
		bats_check_status_from_trap
		bats_capture_stack_trace
		# shellcheck disable=SC2034 # bats reads it
		BATS_DEBUG_LAST_STACK_TRACE_IS_VALID=1
	}
fi

# Bats also starts date for each test, and mktemp for each "run --separate-stderr". The shell can do both itself.
[ -z "${EPOCHREALTIME-}" ] || get_mills_since_epoch() {
	echo $((${EPOCHREALTIME//[!0-9]/} / 1000))
}

mktemp() {
	if [[ ${1-} == */separate-stderr-XXXXXX ]]; then
		: >"${1%XXXXXX}$BASHPID" && echo "${1%XXXXXX}$BASHPID"
	else
		builtin command mktemp "$@"
	fi
}

# Bats splits the output of "run" with read, which makes a system call for each byte since bash 5.1.
# shellcheck disable=SC2034,SC2206 # the caller's array gets the lines
((BASH_VERSINFO[0] < 5)) || bats_separate_lines() {
	local - IFS=$'\n'
	local -n separated=$1
	set -f
	if [[ -n ${keep_empty_lines-} && -n ${!2} ]]; then mapfile -t separated <<<"${!2}"; else separated=(${!2}); fi
}

cd "${BASH_SOURCE[0]%/*}/../.." && project=$PWD && cd "$OLDPWD" || return
: "${KMETA_BIN:=$project/build/release}"
: "${TESTDATA:=$project/testdata}"
export KMETA_BIN TESTDATA TZ=UTC LC_ALL=C.UTF-8
scripts=$project/tests/kit/scripts
export PYTHONPATH=$project/tests:$scripts
unset NO_COLOR

# The newest release of Kafka that kmeta knows, without its patch level. Approved output has NEWEST in its place.
while read -r newest && [[ $newest != 'releases '* ]]; do :; done <"$project/tools/schemas.txt"
newest=${newest##* }
newest=${newest%.*}

# A quorum of 4.3, with four segments and a checkpoint in the middle.
log=$TESTDATA/real/kraft-4.3-full/node-1/__cluster_metadata-0
segment=$log/00000000000000000000.log
checkpoint=$log/00000000000000000580-0000000002.checkpoint
faults=$TESTDATA/faults

# Each test has its own directory.
setup() {
	cd "$BATS_TEST_TMPDIR" || return
}

# rounds COUNT: prints how many of its COUNT rounds a seeded sweep runs
rounds() {
	echo $((($1 * ${SWEEP_PERCENT:-100} + 99) / 100))
}

# share [WORD...]: prints those words, or lines of standard input, that a shortened sweep takes
share() {
	if [ $# = 0 ]; then cat; else printf '%s\n' "$@"; fi |
		awk -v percent="${SWEEP_PERCENT:-100}" '(NR - 1) * percent % 100 < percent'
}

is_brief() {
	[ "${SWEEP_PERCENT:-100}" -lt 10 ]
}

# long_test: leaves a test with a large input or a long loop out of the shortest runs
long_test() {
	! is_brief || skip "long test"
}

# compare_nonempty PROGRAM ARGUMENT...: refuses an empty first input, since two commands that fail print the same.
# To compare what may be empty, write "command diff".
compare_nonempty() {
	local words=("$@") first=1 copy=$BATS_RUN_TMPDIR/compared-$BASHPID
	until ((first == $# - 1)) || [[ ${words[first]} == - || -e ${words[first]} ]]; do
		first=$((first + 1))
	done
	if [[ ${words[first]} == - || -p ${words[first]} ]]; then
		cat "${words[first]}" >"$copy"
		words[first]=$copy
	fi
	[[ -s ${words[first]} || -d ${words[first]} ]] || {
		echo "$*: the first input is empty" >&2
		return 2
	}
	builtin command "${words[@]}"
}

diff() {
	compare_nonempty diff "$@"
}

cmp() {
	compare_nonempty cmp "$@"
}

# same_text TEXT TEXT: they are equal, and not empty
same_text() {
	[[ -n $1 && $1 == "$2" ]] || {
		printf 'these are empty or differ:\n%s\n--\n%s\n' "$1" "$2"
		return 1
	}
}

# nearby PATH: prints a relative name for a path in the test data, which has no blank wherever the checkout is
nearby() {
	[ -e testdata ] || ln -s "$TESTDATA" testdata
	echo "testdata${1#"$TESTDATA"}"
}

# dump ARGUMENT...: sets $status, $output and $stderr
dump() {
	run --separate-stderr "$KMETA_BIN/kmeta-dump" "$@"
}

# said TEXT: standard error contains it
said() {
	[[ $stderr == *"$1"* ]] || {
		echo "standard error: $stderr"
		return 1
	}
}

# verdict: prints the first line of the output and its indented continuation as one line
verdict() {
	awk 'NR > 1 && !/^  [^ ]/ { exit } { printf "%s", (NR > 1 ? "; " substr($0, 3) : $0) }' <<<"$output"
}

silent() {
	[ -z "$stderr" ] || {
		echo "standard error: $stderr"
		return 1
	}
}

# offsets ARGUMENT...: prints the offsets of the printed records, one per line
offsets() {
	"$KMETA_BIN/kmeta-dump" -o json "$@" | jq .offset
}

# all_json JQ-EXPRESSION ARGUMENT...: true for each printed record, of which there is at least one
all_json() {
	local expression=$1
	shift
	"$KMETA_BIN/kmeta-dump" -o json "$@" | jq -es "length > 0 and all(.[]; $expression)" >/dev/null
}

# same_as_jq JQ-EXPRESSION ARGUMENT...: prints exactly the records of the log for which it is true
same_as_jq() {
	local expression=$1
	shift
	diff <("$KMETA_BIN/kmeta-dump" -o json "$log" | jq -c "select($expression).offset") \
		<(offsets "$@" "$log")
}

# The address sanitizer needs more address space than any limit allows.
is_sanitized() {
	grep -q __asan_init "$KMETA_BIN/kmeta-dump"
}

# The leak sanitizer does not work in a traced process.
need_strace() {
	command -v strace >/dev/null || skip "needs strace"
	# With a log file, ASan begins with calls of mkdir, which would use up an injected fault.
	export ASAN_OPTIONS=${ASAN_OPTIONS:+$ASAN_OPTIONS:}detect_leaks=0:log_path=stderr UBSAN_OPTIONS=${UBSAN_OPTIONS-}:log_path=stderr
}

# A build with --coverage writes its own files, beside its objects.
is_counted() {
	grep -q __gcov_ "$KMETA_BIN/kmeta-dump"
}

# golden NAME: standard input is the same as the approved file. KMETA_UPDATE_GOLDEN=1 writes the file again:
# review the change in git.
golden() {
	local file=$project/tests/cmd/golden/$1
	sed -E "s/(Kafka [0-9.]+ to )$newest/\1NEWEST/g" | if [ "${KMETA_UPDATE_GOLDEN-}" = 1 ]; then
		cat >"$file"
	else
		diff "$file" -
	fi
}

is_built() {
	[ -x "$KMETA_BIN/kmeta-${1%% *}" ]
}

# with_cpu_limit SECONDS COMMAND...: a busy machine does not use up this limit; the timeout catches a deadlock
with_cpu_limit() (
	ulimit -t "$1"
	shift
	exec timeout 300 "$@"
)

# as_cron MANUAL BIN SED-SCRIPT: runs the crontab of a manual in cron's environment. BIN stands for /usr/local/bin.
as_cron() {
	local table
	table=$(grep -B 1 '^[0-9]* \* \* \* \* ' "$project/man/$1") || return
	env -i HOME="$PWD" PATH=/usr/bin:/bin sh -c \
		"$(sed "/^\./d; s/^[0-9]*[ *]*//; s|/usr/local/bin|'$2'|; $3" <<<"$table")"
}

# as_nobody COMMAND...: runs it without root's right to read and write everything
as_nobody() {
	if [ "$(id -u)" = 0 ]; then
		setpriv --reuid=65534 --regid=65534 --clear-groups "$@"
	else
		"$@"
	fi
}

# Skips the test if another user cannot reach the commands, for example in a private home directory.
need_nobody() {
	as_nobody test -x "$KMETA_BIN/kmeta-dump" || skip "only root gets at the commands here"
}

# Makes a directory that every user can reach; bats removes only its own.
open_directory() {
	public=$(mktemp -d)
	chmod 755 "$public"
}

teardown() {
	[ -z "${follower-}" ] || kill "$follower" 2>/dev/null || true
	[ -z "${public-}" ] || { chmod -R u+rwX "$public" && rm -rf "$public"; }
}

# eventually COMMAND...: becomes true within $patience seconds (20)
eventually() {
	local i
	for ((i = 0; i < 20 * ${patience-20} + 4; i++)); do
		! "$@" || return 0
		sleep 0.0$((i < 5 ? 1 : 5))
	done
	echo "never became true: $*"
	return 1
}

# is_waiting PID: a command has done what it can, and sleeps
is_waiting() {
	[[ $(ps -o state=,comm= -p "$1") == S*kmeta* ]]
}

# records_of ADDRESS: prints the state as kmeta-diff and kmeta-history compare it
records_of() {
	"$KMETA_BIN/kmeta-image" --show-secrets --newest -o records "$1"
}

# fold: prints each entity as the records and changes on standard input leave it; "{}" if there is none
fold() {
	jq -nS -f "$scripts/fold.jq"
}

# make_stream: writes "late", a log that begins with a checkpoint, and "stream", the output of kmeta-fetch for
# it
make_stream() {
	mkdir late
	"$KMETA_BIN/kmeta-recover" -q --out=late/00000000000000000730-0000000002.checkpoint "$log@730"
	cp "$log"/*0730.log "$log"/*1148.log late
	cat late/*.checkpoint late/*.log >stream
}
