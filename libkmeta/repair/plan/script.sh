#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# script.sh: the part that all scripts of plans share. plan_script.c puts the plan before it.
# It needs only tools of POSIX, and no awk, since images of Kafka have little else.
# shellcheck disable=SC2154,SC2317,SC2329 # the plan sets the variables, and calls the functions
# ---- the same in every plan ----

TEN_DIGITS='[0-9][0-9][0-9][0-9][0-9][0-9][0-9][0-9][0-9][0-9]'
TWENTY_DIGITS=$TEN_DIGITS$TEN_DIGITS
FORMATTED_SNAPSHOT=00000000000000000000-0000000000.checkpoint

fail() {
	printf '%s: %s\n' "$0" "$*" >&2
	exit 2
}

exists() {
	[ -e "$1" ] || [ -L "$1" ]
}

# is_among WORD LIST
is_among() {
	case " $2 " in *" ${1:-none} "*) ;; *) return 1 ;; esac
}

# Every system has another stat, so these three read what ls prints.
inode_of() {
	ls -dLi -- "$1" | { read -r inode _ && echo "$inode"; }
}

owner_of() {
	ls -dLn -- "$1" | { read -r _ _ user group _ && echo "$user:$group"; }
}

# sizes_in FOLDER PATTERN
sizes_in() {
	# shellcheck disable=SC2086 # a pattern
	(cd -- "$1" && ls -dLn $2) | while read -r _ _ _ _ size _; do echo "$size"; done
}

# ---- which directory this is ----

property() {
	[ -f "$DIR/meta.properties" ] || return 0
	# shellcheck disable=SC2162 # a backslash is an escape there
	while IFS=$(printf '= \t\r') read key value _ || [ -n "$key" ]; do
		[ "$key" != "$1" ] || { printf '%s' "$value" && return; }
	done <"$DIR/meta.properties"
}

is_of_cluster() {
	[ "$(property cluster.id)" = "$1" ]
}

node_id() {
	echo "$(property node.id)$(property broker.id)"
}

# is_disk NODE CLUSTER DIRECTORY-ID
is_disk() {
	[ "$(node_id)" = "$1" ] && is_of_cluster "$2" &&
		[ "$(property directory.id)" = "$3" ]
}

# is_node NODE CLUSTER: an empty directory is that of the node in $NODE
is_node() {
	if exists "$DIR/meta.properties"; then
		[ "$(property node.id)" = "$1" ] && is_of_cluster "$2"
	else
		[ "${NODE-}" = "$1" ]
	fi
}

# A directory that cannot be listed may hold anything.
is_empty() {
	entries=$(ls -A -- "$DIR/" 2>/dev/null) && [ "${entries:-lost+found}" = lost+found ]
}

# bytes_in FOLDER...: the size of their segments
bytes_in() {
	sum=0
	for folder; do
		# shellcheck disable=SC2086 # a pattern
		set -- "$folder"/$TWENTY_DIGITS.log
		[ -f "$1" ] || continue
		for size in $(sizes_in "$folder" "$TWENTY_DIGITS.log"); do
			sum=$((sum + size))
		done
	done
	echo "$sum"
}

log_bytes() {
	bytes_in "$1/__cluster_metadata-0"
}

# is_log_copy FOLDER: it is a copy of the metadata log, whatever its name
is_log_copy() {
	copy_id=''
	[ ! -r "$1/partition.metadata" ] || while read -r copy_line || [ -n "$copy_line" ]; do
		case $copy_line in 'topic_id: '*) copy_id=${copy_line#* } ;; esac
	done <"$1/partition.metadata"
	copy_id=${copy_id%[[:cntrl:]]}
	case $copy_id in
	AAAAAAAAAAAAAAAAAAAAAQ) return 0 ;;
	# With half of those characters, it may be that ID, damaged.
	*A*A*A*A*A*A*A*A*A*A*Q | *A*A*A*A*A*A*A*A*A*A*A*?) ;;
	*) [ ${#copy_id} != 22 ] || return 1 ;;
	esac
	[ -f "$1/quorum-state" ]
}

# Prints the size of all partitions in a directory, and how many are in use. orders-0.bak is none.
partition_sizes() {
	all=0 in_use=0
	for folder in "$1"/*-* "$1"/.*-*; do
		name=${folder##*/}
		case $name in *.*-delete | *.*-future | *.*-stray) name=${name%.*} ;; esac
		case ${name%-*}/${name##*-} in __cluster_metadata/* | @metadata/* | */ | */*[!0-9]*) continue ;; esac
		[ -d "$folder" ] || continue
		! is_log_copy "$folder" || continue
		[ "$name" != "${folder##*/}" ] || in_use=$((in_use + 1))
		all=$((all + $(bytes_in "$folder")))
	done
	echo "$all $in_use"
}

# has_bytes LOG PARTITIONS: what the last two functions printed when the plan was made, or "any"
has_bytes() {
	[ "$1" = any ] || [ "$(log_bytes "${by_hand:-$DIR}")" = "$1" ] || return 1
	[ "$2" != any ] || return 0
	here=$(partition_sizes "$DIR")
	[ "$here" != "$2" ] || return 0
	[ -n "$by_hand" ] || return 1
	moved=$(partition_sizes "$by_hand")
	[ $((${here% *} + ${moved% *})) = "${2% *}" ]
}

# may_be_at PATH: DIR is that directory, or this host has no such path
may_be_at() {
	# shellcheck disable=SC3013 # POSIX has -ef since 2024, and every shell long before
	[ ! -d "$1" ] || [ "$1" -ef "$DIR" ]
}

# recover_again REASON ADVICE [ACTION]: ACTION is for a node that returns after the cluster has started.
recover_again() {
	fail "$1
Nothing was changed in this directory.
If the recovered cluster has already started, do not undo it. ${3:-Keep this node stopped, and see kmeta help recovery.}
Otherwise:
first: undo the install script on every node where it has already run:
    sh $installer undo DIR${ONLY_CHECKS:+    # SCRIPT is the output of kmeta recover -o sh}
  If you installed the new log by hand, move the old log back instead.
  Otherwise the installed, older state would win the next recovery by its epoch.
then: rename this result${NEW:+ ($NEW)} on every host that has it, for example to ${NEW:-new}.abandoned.
then: run kmeta recover again with the same --out, and $2"
}

# ask_for_node REASON DIRECTORIES ADVICE [ACTION]
ask_for_node() {
	recover_again "$1" "add $2 to the inputs.${KEEPS_SOME:+
  If this node is a broker, --keep-brokers must list it too, or it loses all its replicas.}
$3" "${4-}"
}

# A broker was given with only some of its disks. Only a recovery sets $PARTIAL; otherwise it is the caller's.
is_partial_result() {
	[ -n "$RECOVERS" ] && [ -n "$PARTIAL" ]
}

refuse_result() {
	{ say_risks && say_conditions; } >&2
	fail "do not install this result: follow the first step above. Nothing was changed"
}

has_changed() {
	! is_partial_result || refuse_result
	[ -z "$RECOVERS" ] || recover_again "$DIR has changed since the plan was made, or the input was an older copy of it" \
		"pass the current log directories of the stopped nodes."
	fail "$DIR has changed since the plan was made: stop Kafka, undo this plan wherever it has run, and regenerate the plan"
}

is_unknown() {
	[ -z "${NODE-}" ] || ! is_empty ||
		fail "$DIR is empty, and this plan has nothing to install there for node $NODE. If this node still has its disk, mount it and pass that"
	fail "$DIR is not a directory that this plan was generated for (if it is empty, set NODE=ID)"
}

# /proc/locks omits the processes of other containers. Only the host's PID namespace has this inode.
sees_all_locks() {
	[ -r /proc/locks ] && [ "$(inode_of /proc/self/ns/pid 2>/dev/null)" = 4026531836 ]
}

# Kafka locks .lock while it runs, and removes it when it stops cleanly.
refuse_if_running() {
	[ -f "$DIR/.lock" ] || return 0
	sees_all_locks || [ "${STOPPED-}" = yes ] ||
		fail "cannot determine from here whether Kafka is running on $DIR: make sure that it is stopped, and set STOPPED=yes"
	[ -r /proc/locks ] || return 0
	inode=$(inode_of "$DIR/.lock")
	while read -r line; do
		case $line in *:*:*:"$inode "*) fail "Kafka is running on $DIR: stop it first" ;; esac
	done </proc/locks
}

# ---- what kmeta could not see ----

needs_to_list() {
	[ -r "$1" ] && [ -x "$1" ] || fail "$1 cannot be read: run this as root, or grant read permission"
}

# becomes_stray FOLDER: its partition.metadata has a valid ID that no input had, or the result does not assign it to $node
becomes_stray() {
	needs_to_list "$1"
	[ -f "$1/partition.metadata" ] || return 1
	[ -r "$1/partition.metadata" ] || fail "$1/partition.metadata cannot be read: run this as root, or grant read permission"
	while IFS=$separators read -r key id _ || [ -n "$key" ]; do
		[ "$key" != topic_id ] || break
	done <"$1/partition.metadata"
	case ${#id}:$id in 22:*[!A-Za-z0-9_-]*) return 1 ;; 22:*) find_replicas "$id" ;; *) return 1 ;; esac
	case $1 in *.*-future) set -- "${1%.*}" ;; esac
	case $replicas in any | *" $node:${1##*-} "*) return 1 ;; esac
	[ "$replicas" = unknown ] || [ -n "$node" ]
}

# The recovery has already reported the strays of an input, so $node stays empty for those.
refuse_strays() {
	node=''
	[ "$input" = partitions ] || node=$(node_id)
	[ "${ALLOW_STRAYS-}" != yes ] || return 0
	needs_to_list "$DIR"
	strays=0 names='' separators=$(printf ': \t\r')
	for partition in "$DIR"/*-* "$DIR"/.*-*; do
		case ${partition##*/} in *[!A-Za-z0-9._-]* | __cluster_metadata-* | *-delete | *-stray) continue ;; esac
		[ -d "$partition" ] && ! is_log_copy "$partition" && becomes_stray "$partition" && [ "$(bytes_in "$partition")" != 0 ] || continue
		strays=$((strays + 1))
		[ $strays -gt 5 ] || names="${names:+$names, }${partition##*/}"
	done
	[ $strays != 0 ] || return 0
	[ $strays -le 5 ] || names="$names and $((strays - 5)) more"
	ask_for_node "$DIR has records of partitions that the recovered metadata does not assign to this node: $names
Kafka would treat these partitions as strays." "this node's log directories" \
		"To give up these records instead, set ALLOW_STRAYS=yes."
}

has_partitions() {
	[ "$(partition_sizes "$DIR")" != '0 0' ]
}

# An input may have been a copy of the metadata log alone.
was_read() {
	case $input in partitions) ;; log) ! has_partitions ;; *) false ;; esac
}

refuse_forgotten_disk() {
	is_among "$owner" "$PARTIAL" && ! is_empty || return 0
	find_input
	! was_read || return 0
	ask_for_node "$DIR was not among the inputs, which had only some of broker $owner's log directories
An empty replica may become leader, and the others then delete their records." "all of this broker's log directories" \
		"  If a disk is lost, format only its replacement, and add that."
}

# refuse_partial_result DIRECTORY...: no variable overrides this, since each would also hide another loss
refuse_partial_result() {
	for directory; do
		[ -d "$directory" ] || continue
		open_directory "$directory"
		find_owner
		[ -n "$part" ] || refuse_forgotten_disk
	done
	refuse_result
}

refuse_dropped_broker() {
	is_among "$owner" "$DROPPED" && [ "${ALLOW_STRAYS-}" != yes ] || return 0
	recover_again "$DIR belongs to broker $owner, which --keep-brokers drops
It has records that no kept broker among the inputs has." "add $owner to --keep-brokers.
To give up these records instead, set ALLOW_STRAYS=yes."
}

# The snapshot at offset 0 comes from the format, and an installed log is not the node's own.
has_own_log() {
	[ -n "$by_hand" ] || ! is_installed __cluster_metadata-0 || return 1
	log=${by_hand:-$DIR}/__cluster_metadata-0
	[ ! -d "$log" ] || needs_to_list "$log"
	# shellcheck disable=SC2231 # patterns, which match rotated files too
	for file in "$log"/$TWENTY_DIGITS*.log* "$log"/$TWENTY_DIGITS*.checkpoint*; do
		[ ! -s "$file" ] || [ "${file##*/}" = $FORMATTED_SNAPSHOT ] || return 0
	done
	return 1
}

has_records() {
	needs_to_list "$DIR"
	has_partitions || has_own_log
}

# --initial-controllers formats a new disk with the old ID, but leaves a snapshot without any record after it.
may_be_original_disk() {
	has_records || {
		! exists "${by_hand:-$DIR}/__cluster_metadata-0/$FORMATTED_SNAPSHOT" && ! is_installed __cluster_metadata-0 &&
			is_among "$(property directory.id)" "$AWAITED_DISKS"
	}
}

# A separate metadata.log.dir is never registered, and Kafka before 3.7 has no IDs: the data may be elsewhere.
refuse_empty_disk() {
	is_among "$owner" "$AWAITED" && ! may_be_original_disk || return 0
	ask_for_node "$DIR has no records, but partitions wait for broker $owner's original disks
An empty replica may become leader, and the others then delete their records." "this broker's other log directories, if any exist," \
		"Only if its disks are permanently lost, run the command below instead.
  If another awaited broker has its disks, add them, and list it in --keep-brokers:
    $(say_call_for_lost_disks)"
}

is_accepted_unread() {
	is_among "$1" "$(printf %s "${ACCEPT_UNREAD-}" | tr , ' ')"
}

# Only kmeta can tell whether such a directory is ahead, or has lost records. Even an empty one changes who may lead.
refuse_unread_directory() {
	! was_read && ! is_accepted_unread "$owner" || return 0
	has_records || is_among "$owner" "$WITH_DISKS" || return 0
	command="${accepted}ACCEPT_UNREAD=$owner sh $installer \"\${DIR:?}\""
	# A recovery by hand has no install script.
	[ -z "${ONLY_CHECKS-}" ] ||
		command="cd \"\${DIR:?}\" && mkdir -p __cluster_metadata-$ASIDE && mv -n __cluster_metadata-0 __cluster_metadata-$ASIDE/"
	ask_for_node "$DIR was not among the inputs of this recovery
It may have a newer metadata log or newer records, or lack some. A start could lose them." "this node's log directories" \
		"  To bring them to the other inputs, run kmeta collect --out=node-$owner.tar DIR... here.
  If the node was formatted again, also pass --log-of=INPUT for the cluster's own log.
To give up whatever only this node has instead, set ACCEPT_UNREAD=$owner." \
		"Copy this node's volumes, and run the command below. Whatever only this node has is lost.
  Then keep the node stopped until the recovery's remaining steps start it:
    $command"
}

# It comes after the refusals of a directory, which say more, and which this variable does not override.
refuse_risks() {
	[ -n "$accepted" ] && [ "${ACCEPT_RISKS-}" != yes ] || return 0
	{ say_conditions && say_risks; } >&2
	fail "this result may lose records, for the reasons above. Nothing was changed
If you can do as they say, discard this result and recover again.
To accept them instead, run the check and the script on every node with ACCEPT_RISKS=yes"
}

# An empty directory is that of the node in $NODE.
find_owner() {
	owner=$(node_id) && owner=${owner:-${NODE-}}
}

# An awaited broker must not start empty, and an input's volume is just not mounted.
# The install still needs $NODE, or a voter could be left without a log.
needs_no_check() {
	[ "$way" = check ] && [ -n "$RECOVERS" ] && is_empty || return 1
	case ${NODE-} in '' | *[!0-9]* | 0?*) [ -z "$AWAITED" ] ;; *) ! is_among "$NODE" "$AWAITED $WITH_DISKS" ;; esac
}

# Sets $part.
choose_for_recovery() {
	find_owner
	refuse_empty_disk
	choose
	find_input
	refuse_dropped_broker
	refuse_strays
	refuse_unread_directory
}

# ---- what must be at hand ----

# has_sums PATH: it has each of the new files, whole
has_sums() {
	while read -r sum size name; do
		file=$1/$name
		[ "$name" != . ] || file=$1
		[ -f "$file" ] && [ "$(cksum <"$file" | tr -s '\t ' ' ')" = "$sum $size" ] || return 1
	done <<-END
		$SUMS
	END
}

take_sums() {
	if [ -d "$1" ]; then
		SUMS=$(cd -- "$1" && cksum -- *)
	else
		SUMS="$(cksum <"$1") ."
	fi
}

# needs_new NAME FROM
needs_new() {
	from=$NEW${2-}
	if ! error=$(ls -L -- "$from" 2>&1 >/dev/null); then
		case $error in *"No such file"*)
			fail "$from is missing: copy the new files to this host, and set NEW to their path" ;;
		esac
		fail "$from cannot be read: run this as root, or grant read permission ($error)"
	fi
	for file in "$from" "$from"/*; do
		[ ! -e "$file" ] || [ -r "$file" ] || fail "$file cannot be read: run this as root, or grant read permission"
	done
	[ -n "$SUMS" ] || take_sums "$from"
	has_sums "$from" || fail "$from does not match this plan: it is truncated, or belongs to another plan"
	# A single file, bootstrap.checkpoint, goes to any number of nodes.
	case $installing in *" $part "*)
		fail "only one directory per node gets the new files: pass metadata.log.dir (by default, the first entry in log.dirs)" ;;
	esac
	[ -z "${2-}" ] || installing="$installing $part "
}

needs_path() {
	may_be_at "$1" || fail "the configuration expects the metadata log in $1, not in $DIR: regenerate the plan, and pass that directory first"
}

# ---- the journal: each line has the part of the plan, and how many of its changes are complete ----

open_journal() {
	number=$ASIDE part='' complete=0
	while aside=$DIR/__cluster_metadata-$number && [ -e "$aside" ] && [ ! -f "$aside/journal-$PLAN" ]; do
		number=$((number + 1))
	done
	journal=$aside/journal-$PLAN
	[ -f "$journal" ] || return 0
	while read -r name count; do
		part=$name complete=$count
	done <"$journal"
}

# The manual steps of a recovery write no journal. What they have moved aside still counts as the input.
find_changes_by_hand() {
	by_hand=''
	set -- "$DIR/__cluster_metadata-$ASIDE"/journal-*
	[ -n "$RECOVERS" ] && [ -d "${1%/*}" ] && [ ! -e "$1" ] || return 0
	if ! exists "$DIR/__cluster_metadata-0" || is_installed __cluster_metadata-0; then by_hand=${1%/*}; fi
}

note() {
	mkdir -p "$aside"
	echo "$part $1" >>"$journal"
	complete=$1
}

# step NUMBER CHANGE...: each change may be repeated, as long as no later one has begun
step() {
	[ "$1" -gt "$complete" ] || return 0
	number=$1
	shift
	[ "$complete" != 0 ] || note 0
	printf '%s: %s\n' "$DIR" "$1 ${2-}"
	"$@"
	note "$number"
}

# back NUMBER CHANGE...: the change after the last complete one may be made in part
back() {
	[ "$1" -le $((complete + 1)) ] || return 0
	note $(($1 - 1))
	shift
	printf '%s: undo %s\n' "$DIR" "$1 ${2-}"
	change=undo_$1
	shift
	"$change" "$@"
}

# only CONDITION: asks for what the script cannot see
only() {
	printf '%s: do this %s\n' "$DIR" "$1"
	[ -t 0 ] || return 0
	printf 'Is that correct? Type yes: '
	read -r answer
	[ "$answer" = yes ] || fail "stopped"
}

# ---- changes, and how each is taken back ----

move() {
	exists "$2" && fail "$2 already exists"
	mkdir -p "${2%/*}"
	mv "$1" "$2"
}

# Keeps what undo takes away, which may be what Kafka has written since.
keep() {
	exists "$DIR/$1" || return 0
	round=1
	while exists "$aside/undone-$round/$1"; do
		round=$((round + 1))
	done
	move "$DIR/$1" "$aside/undone-$round/$1"
}

move_aside() {
	exists "$aside/$1" || ! exists "$DIR/$1" || move "$DIR/$1" "$aside/$1"
}

undo_move_aside() {
	exists "$aside/$1" || return 0
	keep "$1"
	move "$aside/$1" "$DIR/$1"
}

# rename NAME FROM
rename() {
	! exists "$DIR/$2" || move "$DIR/$2" "$DIR/$1"
}

undo_rename() {
	exists "$DIR/$2" || ! exists "$DIR/$1" || move "$DIR/$1" "$DIR/$2"
}

# Gives a finished file to Kafka's user, and only then its name.
put_in_place() {
	for model in "$DIR/meta.properties" "$aside/meta.properties" "$DIR/.lock" "$DIR"; do
		[ ! -e "$model" ] || break
	done
	[ "$(id -u)" != 0 ] || chown -R "${OWNER:-$(owner_of "$model")}" "$aside/new-$number"
	move "$aside/new-$number" "$DIR/$1"
}

# install_new NAME FROM: the last check finds what another program has put there meanwhile
install_new() {
	exists "$DIR/$1" && return
	if [ -d "$NEW${2-}" ]; then
		mkdir -p "$aside/new-$number"
		while read -r _ _ name; do
			cp "$NEW$2/$name" "$aside/new-$number"
		done <<-END
			$SUMS
		END
	else
		cp "$NEW${2-}" "$aside/new-$number"
	fi
	sync
	put_in_place "$1"
}

undo_install_new() {
	keep "$1"
}

# write_new NAME LINE...
write_new() {
	exists "$DIR/$1" && return
	name=$1
	shift
	printf '%s\n' "$@" >"$aside/new-$number"
	put_in_place "$name"
}

undo_write_new() {
	keep "$1"
}

# supply NAME LINE...: writes a file only if there is none
supply() {
	exists "$DIR/$1" || : >"$aside/supplied-$number"
	write_new "$@"
}

undo_supply() {
	[ ! -e "$aside/supplied-$((complete + 1))" ] || keep "$1"
}

# ---- the result ----

# Kafka writes again what was moved aside, so that counts only in the run that makes the last change.
is_gone() {
	[ -e "$aside/done" ] || ! exists "$DIR/$1"
}

is_there() {
	exists "$DIR/$1"
}

is_installed() {
	has_sums "$DIR/$1"
}

has_lines() {
	name=$1
	shift
	[ -e "$aside/done" ] || [ "$(cat "$DIR/$name")" = "$(printf '%s\n' "$@")" ]
}

# check TEST NAME...
check() {
	"$@" || fail "$DIR/$2 was modified by Kafka or another plan: undo this plan, and regenerate it"
}

# Undo compares the directory with the line in "done", and kmeta verify --before-start with that in "recovered".
finish() {
	"check_$part"
	[ -e "$aside/done" ] && return
	echo "$(log_bytes "$DIR") $(partition_sizes "$DIR")" >"$aside/finishing"
	[ -z "$RECOVERS" ] || { cat "$aside/finishing" && list_seen_directories; } >"$aside/recovered"
	[ -z "$RECOVERS" ] || ! is_accepted_unread "$(node_id)" || echo unread >>"$aside/recovered"
	mv "$aside/finishing" "$aside/done"
}

# The old files are older than anything that Kafka has written since.
refuse_if_written() {
	[ -e "$aside/done" ] && [ "${LOSE_WRITES-}" != yes ] || return 0
	read -r sizes <"$aside/done"
	[ "$sizes" != "$(log_bytes "$DIR") $(partition_sizes "$DIR")" ] || return 0
	fail "Kafka has written to $DIR since this script ran, and undo would lose those writes." \
		"To change the state again, recover from the current log directories: kmeta recover --out=new DIR...;" \
		"or set LOSE_WRITES=yes"
}

# ---- the remaining steps ----

say_steps() {
	for line; do
		case $line in 'first: '* | 'then: '*) line="$order: ${line#*: }" order='then' ;; esac
		printf '%s\n' "$line"
	done
}

# finished_in PATH: prints the part and the node, if an earlier run has finished there
finished_in() {
	DIR=$1
	open_journal
	[ ! -e "$aside/done" ] || echo "$part:$(node_id)"
}

# remind PART NODE KIND PATH: names a node unless this host shows that it is done. KIND "other" shares its part.
remind() {
	wanted=" $1:" variables='' remark=${4:+", given as $4"}
	case $3 in
	voter) variables="NODE=$2 " remark=', to install the new log; DIR may be empty' ;;
	other) wanted=" $1:$2 " remark=${remark:-', unless its disk is lost'} ;;
	esac
	! is_among "$2" "${AWAITED-}" || variables='' remark="${4:+", given as $4"}, only with its original disks"
	case "$finished ${4:+$(finished_in "$4" 2>/dev/null)} " in *"$wanted"*) return ;; esac
	[ "$order" != first ] || say_steps 'first: before you start any node, run this script on these nodes too' \
		"  DIR is the node's log directory; for a new log, its metadata.log.dir or the first of log.dirs:"
	say_steps "    $accepted${variables}sh $installer \"\$DIR\"    # on node $2$(printf %s "$remark" | tr -d '\000-\037')"
}

# ---- the run: nothing changes unless every directory is right ----

open_directory() {
	DIR=$(cd -- "$1" && pwd)
	open_journal
	find_changes_by_hand
}

prepare() {
	[ -d "$1" ] || fail "$1 is not a directory"
	open_directory "$1"
	refuse_if_running
}

report_check() {
	prepare "$1"
	if needs_no_check; then
		printf '%s: empty, so there is nothing to check. If this node still has its disk, mount it and check that\n' "$1"
	else
		printf '%s: check passed, nothing was changed\n' "$1"
	fi
	[ ! -e "$aside/done" ] || printf '%s: this plan is already installed\n' "$1"
}

say_last_warnings() {
	[ -z "$RECOVERS" ] || { say_reminder && say_risks; }
}

for tool in cat chown cksum cp id ls mkdir mv sync tr; do
	command -v $tool >/dev/null || fail "this script needs $tool, which is not on the PATH; nothing was changed"
done
unset CDPATH BLOCK_SIZE LS_BLOCK_SIZE
LC_ALL=C
export LC_ALL
# A name that needs quotes would break the printed commands.
case $0 in *[!A-Za-z0-9_./-]*) script=SCRIPT ;; *) script=$0 ;; esac
way=change installing='' finished='' order=first installer=$script ways='[check|undo] '
[ -z "${ONLY_CHECKS-}" ] || installer=SCRIPT ways=''
# What each printed call of this script needs.
accepted=${RECOVERS:+${HAS_RISKS:+ACCEPT_RISKS=yes }}
case ${1-} in check | undo) way=$1 && shift ;; esac
[ $# != 0 ] || eval "set -- $DIRECTORIES"
[ "$way" = undo ] || ! is_partial_result || refuse_partial_result "$@"
empty=0
for directory; do
	prepare "$directory"
	if [ "$way" = undo ]; then
		refuse_if_written
		continue
	fi
	! needs_no_check || { empty=$((empty + 1)) && continue; }
	# After an undo, or an interruption in the first change, the directory may have been used.
	if [ -z "$part" ] || { [ "$complete" = 0 ] && [ -e "$aside/undone" ]; }; then
		if [ -n "$RECOVERS" ]; then choose_for_recovery; else choose; fi
	fi
	[ "$way" = check ] || "needs_$part"
done
[ "$way" = undo ] || { [ $# != 0 ] && [ $empty = $# ]; } || refuse_risks
[ $# != 0 ] || [ -z "$HAS_CHANGES" ] || fail "pass the log directory of this node: ${accepted}sh $script ${ways}DIR..."
[ -z "$RECOVERS" ] || say_conditions >&2
if [ "$way" = check ]; then
	for directory; do
		report_check "$directory"
	done
	say_last_warnings
	exit 0
fi
for directory; do
	prepare "$directory"
	if [ "$way" = change ]; then
		[ -n "$part" ] || choose
		"change_$part"
		finish
		finished="$finished $part:$(node_id)"
	elif [ -n "$part" ]; then
		[ ! -e "$aside/recovered" ] || : >"$aside/recovered"
		[ ! -e "$aside/done" ] || mv "$aside/done" "$aside/finishing"
		"undo_$part"
		: >"$aside/undone"
	fi
done
sync
[ "$way" != undo ] || exit 0
echo 'Remaining manual steps (skip any you have already done):'
what_is_left
say_last_warnings
