#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# alter.sh: the part that all scripts for a running cluster share. alter.c puts the changes and judge.awk before it.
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
	for file in "$1.sh" "$1" ${KAFKA_HOME:+"$KAFKA_HOME/bin/$1.sh" "$KAFKA_HOME/bin/$1"}; do
		command -v "$file" && return
	done
	return 1
}

# kafka TOOL WORD...: leaves the output in $said, or shows it if the tool fails
kafka() {
	tool=$(find_tool "$1")
	login=--command-config
	[ "$1" != kafka-cluster ] || login=-c
	shift
	"$tool" "$@" --bootstrap-server "$BOOTSTRAP" ${CLIENT:+"$login" "$CLIENT"} </dev/null >"$said" 2>"$said.errors" && return
	cat "$said" "$said.errors" | grep -v '^[[:space:]]*at ' >&2
	return 1
}

# Java reads its arguments, and prints, by the locale.
use_utf8() {
	for name in "${LC_ALL:-${LC_CTYPE:-${LANG-}}}" C.UTF-8 en_US.UTF-8; do
		[ "$(LC_ALL=$name locale charmap 2>/dev/null)" != UTF-8 ] || { export LC_ALL="$name" && return; }
	done
	! command -v locale >/dev/null || fail "some names require a UTF-8 locale: set LC_ALL"
	export LC_ALL=C.UTF-8
}

# In a broker's container, each tool would try to take the ports on which the broker serves its metrics.
leave_ports_alone() {
	unset JMX_PORT KAFKA_JMX_OPTS KAFKA_DEBUG
	kept=''
	set -f
	for option in ${KAFKA_OPTS-}; do
		case $option in
		-Dcom.sun.management.jmxremote* | -javaagent:*jmx* | -javaagent:*jolokia* | -javaagent:*prometheus*) ;;
		*) kept=${kept:+$kept }$option ;;
		esac
	done
	set +f
	KAFKA_OPTS=$kept
}

# ---- reading the cluster ----

# ask SOURCE TOOL WORD...: adds the answer to $work/cluster
ask() {
	from=$1 asked="$asked $1 "
	shift
	if kafka "$@"; then
		printf '\n%s %s\n' "$mark" "$from" | cat - "$said"
	else
		printf '\n%s %s unread\n' "$mark" "$from"
	fi >>"$work/cluster" || fail "cannot write to $work"
}

ask_once() {
	case $asked in *" $1 "*) ;; *) ask "$@" ;; esac
}

ask_inherited() {
	ask_once inherited kafka-configs --describe --all --entity-type=brokers
}

# A word may have any lines, but not the mark.
note() {
	# shellcheck disable=SC2059 # the mark is the name of a temporary directory
	printf "%s\\n$mark\\n" "$@" "$mark." || fail "cannot write to $work"
}

# Runs through the changes without making one: each notes itself, and asks for what it needs.
look() {
	pass=look asked=''
	kafka kafka-topics --describe || fail "cannot query $BOOTSTRAP; set CLIENT=FILE if it requires authentication"
	printf '%s partitions\n' "$mark" | cat - "$said" >"$work/cluster" || fail "cannot write to $work"
	[ -z "$held" ] || ask_inherited
	{ checks && changes; } >"$work/wanted"
}

# judge cluster|widening|STAGE|all|review
judge() {
	rm -f "$work/pending" "$work/unapproved" "$work/guessed"
	env LC_ALL=C work="$work" mark="$mark" brokers="$brokers" declined="$declined" held="$held" awk -v question="$1" -f "$work/judge.awk" >"$work/verdicts" ||
		fail "awk failed"
}

check_cluster_id() {
	[ -n "$cluster" ] && find_tool kafka-cluster >/dev/null || return 1
	kafka kafka-cluster cluster-id || fail "cannot query $BOOTSTRAP; set CLIENT=FILE if it requires authentication"
	found=$(sed -n 's/^Cluster ID: //p' "$said")
	[ "$found" = "$cluster" ] || fail "$BOOTSTRAP belongs to cluster '$found', but this script is for $cluster"
}

check_topic_ids() {
	judge cluster
	case $(cat "$work/verdicts") in
	other) fail "$BOOTSTRAP has none of the expected topic IDs: it is another cluster, or has changed" ;;
	unknown) say "cannot check which cluster $BOOTSTRAP belongs to: this requires kafka-cluster and a known cluster ID, or at least one topic" ;;
	esac
}

# ---- the words of "checks" and "changes"; judge.awk has their arguments ----

has_topic() {
	note has_topic "$@"
}

has_elr() {
	note has_elr "$@"
}

has_guess() {
	note has_guess "$@"
}

has_acl() {
	note has_acl "$@"
}

# What follows may depend on the calls before.
stage() {
	[ $pass = change ] || { note stage && return; }
	await_calls 0
	stages=$((stages + 1))
	judge $stages
	exec 3<"$work/verdicts"
}

# Before release 4.1, the list of groups lacks those without members.
settings_of() {
	[ $pass = look ] || return 0
	note settings_of "$@"
	case $1 in
	groups) ask groups kafka-configs --describe --entity-type=groups --entity-name="$2" ;;
	users+clients) ask_once "$1" kafka-configs --describe --entity-type=users --entity-type=clients ;;
	*) ask_once "$1" kafka-configs --describe --entity-type="$1" ;;
	esac
}

# is_chosen WORD...: true if the change goes into the next call
is_chosen() {
	[ $pass = change ] || { note "$@" && return 1; }
	read -r number verdict <&3
	[ "$verdict" = go ] && chosen="$chosen $number"
}

add_word() {
	count=$((count + 1))
	eval "word_$count=\$1"
	words="$words \"\$word_$count\""
}

topic() {
	is_chosen topic "$@" || :
}

# The seventh word is the value for a file of properties, if it cannot be an argument of the tool.
setting() {
	case ${held:+$UNCLEAN}:$1 in no:*/unclean.leader.election.enable) return ;; esac
	if [ $pass = look ] && [ -n "${6-}" ] && [ -n "$4" ] && { [ "$2" = unset ] || [ "$3" = unset ]; }; then
		ask_inherited
	fi
	is_chosen setting "$1" "$2" "$3" "${4-}" "${5-}" "${6-}" || return 0
	name=${1##*/} value=${3#=}
	if [ "${5-}" = created ]; then
		add_word --config
		add_word "$name=$value"
	elif [ "$3" = unset ]; then
		removed=$removed,$name
	else
		values=$values$name=${7-$value}$newline
		[ $# -lt 7 ] || needs_file=yes
		case $value in '' | *[!A-Za-z0-9._-]*) value="[$value]" ;; esac
		added=$added,$name=$value
	fi
}

# The last word names the resource for the tool.
acl() {
	[ $pass = change ] || ask_once acls kafka-acls --list
	is_chosen acl "$@" || return 0
	shift $(($# - 1))
	[ "$1" = "$last_resource" ] || add_word "$1"
	last_resource=$1
}

begin_call() {
	chosen='' words='' count=0 added='' removed='' values='' needs_file=no last_resource=''
}

# await_calls COUNT: until no more than so many are running
await_calls() {
	most=$1
	# shellcheck disable=SC2086 # a list of processes
	set -- $running
	while [ $# -gt "$most" ]; do
		wait "$1" || exit 2
		shift
	done
	running=$*
}

# call TOOL WORD...
call() (
	said=$work/said-$made outcome=made
	eval "kafka \"\$@\" $words" || outcome=refused
	for number in $chosen; do
		echo "$number $outcome $made"
	done >>"$work/outcomes" || fail "cannot write to $work"
)

# run TOOL WORD...: makes the chosen changes since the last call
run() {
	[ $pass = change ] || { note run && return; }
	[ -n "$chosen" ] || return 0
	made=$((made + 1))
	if [ $needs_file = yes ]; then
		printf %s "$values" >"$work/values-$made" || fail "cannot write to $work"
		add_word "--add-config-file=$work/values-$made"
	elif [ -n "$added" ]; then
		add_word "--add-config=${added#,}"
	fi
	[ -z "$removed" ] || add_word "--delete-config=${removed#,}"
	if [ -n "$held" ]; then
		# Each call of a release is for another topic, so their order does not matter.
		await_calls $((JOBS - 1))
		printf 'call %s of at most %s: releasing topic %s\n' "$made" "$calls" "${4#*=}"
		call "$@" &
		running="$running $!"
	else
		printf 'call %s of at most %s: %s\n' "$made" "$calls" "$1 $2"
		call "$@" || exit 2
	fi
	begin_call
}

# ---- compare, change, look ----

ask_about_widening() {
	judge widening
	[ -s "$work/verdicts" ] || return 0
	echo 'These changes grant more access or add partitions:'
	cat "$work/verdicts"
	[ -t 0 ] && [ "${CHECK-}" != yes ] || return 0
	[ -t 1 ] || cat "$work/verdicts" >&2
	printf 'Apply them too? Type yes: ' >&2
	read -r answer || answer=no
	case $answer in [Yy] | [Yy][Ee][Ss]) ;; *) declined=yes ;; esac
}

# A broker shows a change a moment after the controller has taken it.
look_again() {
	for pause in 0 1 3; do
		sleep $pause
		look
		judge $listing
		[ -e "$work/pending" ] || return 0
	done
}

list_all() {
	echo 'Not applied:'
	cat "$work/verdicts"
	[ ! -e "$work/unapproved" ] ||
		echo "To approve, rerun with ALLOW='PATH...' for individual changes, or with MAY_DELETE=yes for all."
}

say_age() {
	[ -n "$configs_time" ] || { echo 'The age of the recovered values is unknown.' && return; }
	now=$(date +%s 2>/dev/null) age=''
	case $now in '' | *[!0-9]*) now=0 ;; esac
	minutes=$(((now - configs_second) / 60))
	[ $minutes -lt 0 ] || age="$minutes min"
	[ $minutes -lt 120 ] || age="$((minutes / 60)) hours"
	[ $minutes -lt 2880 ] || age="$((minutes / 1440)) days"
	echo "The recovered values date from $configs_time${age:+, $age ago}."
}

list_review() {
	if [ ! -e "$work/unapproved" ] && [ "${CHECK-}" != yes ]; then
		echo 'These topics did not get all of their recovered values:'
		cat "$work/verdicts"
		return
	fi
	echo 'After the release, these values will apply:'
	cat "$work/verdicts"
	say_age
	[ ! -e "$work/guessed" ] || {
		echo 'For topics that no metadata log had, the policy compact is a guess from their names and files: verify it.'
		echo 'A wrong compact deletes records, so MAY_DELETE=yes does not release these topics: name each in ALLOW.'
	}
	echo 'If a value is wrong, set the right one with kafka-configs first. The release keeps it.'
	[ "$UNCLEAN" = yes ] ||
		echo 'Unclean elections stay disabled for these topics. To restore their earlier setting, add UNCLEAN=yes.'
	echo 'To approve, rerun with MAY_DELETE=yes, or with ALLOW=configs/topic/NAME for individual topics.'
}

if [ $# != 0 ] || [ -z "${BOOTSTRAP-}" ]; then
	fail "usage: BOOTSTRAP=HOST:PORT [CLIENT=FILE] [CHECK=yes] [ALLOW='PATH...'] [MAY_DELETE=yes]${held:+ [UNCLEAN=yes] [JOBS=4]} sh $0"
fi
case ${CHECK:-no} in yes | no) ;; *) fail "CHECK must be yes or no" ;; esac
listing=all
if [ -n "$held" ]; then
	listing=review
	case ${UNCLEAN:=no} in yes | no) ;; *) fail "UNCLEAN must be yes or no" ;; esac
	case ${JOBS:=4} in [1-9] | [1-9][0-9]) ;; *) fail "JOBS must be a number from 1 to 99" ;; esac
fi
[ -z "${CLIENT-}" ] || [ -r "$CLIENT" ] || fail "cannot read CLIENT=$CLIENT"
for needed in awk cat env grep mktemp rm sed sleep; do
	command -v $needed >/dev/null || fail "this script needs $needed, which is not on the PATH; nothing was changed"
done
for needed in $tools; do
	find_tool "$needed" >/dev/null || fail "$needed is not on the PATH, with or without .sh: set KAFKA_HOME"
done
[ "$needs_utf8" = no ] || use_utf8
leave_ports_alone
work=$(mktemp -d) || fail "cannot create a temporary directory: set TMPDIR"
trap 'wait; rm -rf "$work"' EXIT
trap 'exit 2' HUP INT TERM
mark=mark-${work##*/} stages=0 made=0 status=1 declined=no said=$work/said running=''
{ print_judge >"$work/judge.awk" && : >"$work/outcomes"; } || fail "cannot write to $work"
if check_cluster_id; then look; else look && check_topic_ids; fi
ask_about_widening
[ ! -e "$work/other-hold" ] ||
	fail "another recovery holds these topics, so this script may have outdated configs. Nothing was changed. Run the release.sh of the latest recovery first"
if [ "${CHECK-}" != yes ]; then
	pass=change
	begin_call
	changes
	await_calls 0
fi
if [ $made = 0 ]; then judge $listing; else look_again; fi
[ -s "$work/verdicts" ] || { echo Done. && exit 0; }
list_$listing
! grep -q "^$mark .* unread\$" "$work/cluster" || status=2
! grep -q ' refused ' "$work/outcomes" || status=2
exit $status
