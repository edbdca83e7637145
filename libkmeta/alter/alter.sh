#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# alter.sh: the part that all scripts for a running cluster share. alter.c puts the changes before it.
# shellcheck disable=SC2034,SC2154,SC2317,SC2329 # the changes share variables with it, and call its functions
# ---- the same in every plan ----

newline='
'

say() {
	printf '%s: %s\n' "$0" "$*" >&2
}

fail() {
	say "$@"
	exit 2
}

find_tool() {
	for name in "$1.sh" "$1" ${KAFKA_HOME:+"$KAFKA_HOME/bin/$1.sh" "$KAFKA_HOME/bin/$1"}; do
		command -v "$name" && return
	done
	return 1
}

# kafka TOOL WORD...: leaves the output in $work/said
kafka() {
	tool=$(find_tool "$1") || fail "$1 is not on the PATH, with or without .sh: set KAFKA_HOME"
	login=--command-config
	[ "$1" != kafka-cluster ] || login=-c
	shift
	"$tool" "$@" --bootstrap-server "$BOOTSTRAP" ${CLIENT:+"$login" "$CLIENT"} </dev/null >"$work/said" 2>&1
}

fail_with_output() {
	cat "$work/said" >&2
	fail "$@"
}

# ---- before anything changes ----

# Java reads its arguments by the locale.
use_utf8() {
	for name in "${LC_ALL:-${LC_CTYPE:-${LANG-}}}" C.UTF-8 en_US.UTF-8; do
		[ "$(LC_ALL=$name locale charmap 2>/dev/null)" != UTF-8 ] || { export LC_ALL="$name" && return; }
	done
	! command -v locale >/dev/null || fail "some names need a locale with UTF-8: set LC_ALL to one"
	export LC_ALL=C.UTF-8
}

knows_cluster() {
	[ "$is_known" = yes ]
}

check_cluster() {
	[ -n "$cluster" ] && find_tool kafka-cluster >/dev/null || return 0
	kafka kafka-cluster cluster-id || fail_with_output "cannot ask $BOOTSTRAP; a login needs CLIENT=FILE"
	found=$(sed -n 's/^Cluster ID: //p' "$work/said")
	[ "$found" = "$cluster" ] || fail "$BOOTSTRAP is the cluster '$found', but this script is for $cluster"
	is_known=yes
}

# has_topics PATTERN NAME ID...
has_topics() {
	kafka kafka-topics --describe --if-exists --topic="$1" ||
		fail_with_output "cannot ask $BOOTSTRAP; a login needs CLIENT=FILE"
	sed -n 's/^Topic: \([^[:space:]]*\).*TopicId: \([^[:space:]]*\).*PartitionCount: \([0-9]*\).*/ \1 \2 \3/p' \
		"$work/said" >"$work/described"
	cat "$work/described" >>"$work/topics"
	shift
	while [ $# -gt 0 ]; do
		grep -qF " $1 $2 " "$work/described" ||
			fail "$BOOTSTRAP has no topic $1 with the id $2: it is another cluster, or has changed since the script was made"
		shift 2
	done
	is_known=yes
}

read_settings() {
	kafka kafka-configs --describe --entity-type=topics || fail_with_output "cannot read the settings of the topics"
	awk '/^Dynamic configs for topic / { topic = $5 } /^  [a-z]/ { print topic " " $1 }' "$work/said" >"$work/settings"
}

# ---- changes ----

# has_partitions TOPIC COUNT
has_partitions() {
	while read -r name _ count; do
		[ "$name" != "$1" ] || [ "$count" -lt "$2" ] || return 0
	done <"$work/topics"
	return 1
}

# may_delete CHANGE...
may_delete() {
	[ "${MAY_DELETE-}" != yes ] || return 0
	for change; do
		say "skipped without MAY_DELETE=yes: $change"
	done
	skipped=$((skipped + $#))
	return 1
}

values() {
	printf '%s\n' "$@" >"$work/values" || fail "cannot write to $work"
}

# kafka-configs may refuse to delete what is not set, which a second run meets. Leaves out what it named.
again_without_absent() {
	absent=$(sed -n 's/^Invalid config(s): //p' "$work/said" | tr -d ' ')
	[ -n "$absent" ] || return 1
	has_work=no
	for word; do
		shift
		case $word in
		--add-config*) has_work=yes ;;
		--delete-config=*)
			left=
			for name in $(printf '%s' "${word#*=}" | tr , ' '); do
				case ,$absent, in *,"$name",*) ;; *) left=$left,$name ;; esac
			done
			[ -n "$left" ] || continue
			has_work=yes word=--delete-config=${left#,}
			;;
		esac
		set -- "$@" "$word"
	done
	[ $has_work = no ] || kafka "$@"
}

# is_untouched TOPIC SETTING
is_untouched() {
	for pair in $only_while; do
		[ "${pair%%=*}" != "$2" ] || grep -qxF -e "$1 $pair" "$work/settings" || {
			say "left as it is, since it has changed: $2 of $1"
			return 1
		}
	done
}

# Makes a call of kafka-configs without the settings that somebody has changed.
run_for_untouched() {
	has_work=no
	for word; do
		shift
		case $word in
		--entity-name=*) topic=${word#*=} ;;
		--add-config-file=*) has_work=yes ;;
		--add-config=* | --delete-config=*)
			left='' rest=${word#*=},
			while [ -n "$rest" ]; do
				item=${rest%%,*} rest=${rest#*,}
				! is_untouched "$topic" "${item%%=*}" || left=$left,$item
			done
			[ -n "$left" ] || continue
			has_work=yes word=${word%%=*}=${left#,}
			;;
		esac
		set -- "$@" "$word"
	done
	[ $has_work = no ] || call "$@"
}

run() {
	made=$((made + 1))
	printf 'call %s of at most %s: %s\n' "$made" "$calls" "$1 $2"
	if [ -n "$only_while" ]; then run_for_untouched "$@"; else call "$@"; fi
}

call() {
	kafka "$@" || again_without_absent "$@" ||
		fail_with_output "call $made failed, and the later ones were not made; the script may run again"
}

if [ $# != 0 ] || [ -z "${BOOTSTRAP-}" ]; then
	fail "usage: BOOTSTRAP=HOST:PORT [CLIENT=FILE] [MAY_DELETE=yes] sh $0"
fi
[ -z "${CLIENT-}" ] || [ -r "$CLIENT" ] || fail "cannot read CLIENT=$CLIENT"
for needed in $tools; do
	find_tool "$needed" >/dev/null || fail "$needed is not on the PATH, with or without .sh: set KAFKA_HOME"
done
[ "$needs_utf8" = no ] || use_utf8
work=$(mktemp -d) || fail "cannot make a temporary directory: set TMPDIR"
trap 'rm -rf "$work"' EXIT
trap 'exit 2' HUP INT TERM
is_known=no made=0 skipped=0
check_cluster
checks
knows_cluster || say "cannot check which cluster $BOOTSTRAP is: that takes kafka-cluster and a known id, or a topic"
[ -z "$only_while" ] || read_settings
changes
[ $skipped = 0 ] || say "changes that can delete records were skipped: $skipped. To make them, run it again with MAY_DELETE=yes"
echo Done.
