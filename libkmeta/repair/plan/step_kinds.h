/* SPDX-License-Identifier: Apache-2.0 */
/* step_kinds.h: what a step asks for. Programs read these names in JSON, so they never change. */
#ifndef KMETA_PLAN_STEP_KINDS_H
#define KMETA_PLAN_STEP_KINDS_H

#define PLAN_KINDS(X)                               \
	X(ALL_WELL, "all-well")                     \
	X(DISK_WELL, "disk-well")                   \
	X(NOTE, "note")                             \
	X(KEEP_STOPPED, "keep-stopped")             \
	X(NAME_MORE, "name-more")                   \
	X(CHECK, "check")                           \
	X(ASK_AGAIN, "ask-again")                   \
	X(INVESTIGATE, "investigate")               \
	X(COMPARE, "compare")                       \
	X(BY_HAND, "by-hand")                       \
	X(MAKE_READABLE, "make-readable")           \
	X(MAKE_ROOM, "make-room")                   \
	X(CHANGE_OWNER, "change-owner")             \
	X(CHANGE_FILES, "change-files")             \
	X(RESTORE_PARTITIONS, "restore-partitions") \
	X(RESTORE_SEGMENTS, "restore-segments")     \
	X(CORRECT_CONFIG, "correct-config")         \
	X(CORRECT_NODE_ID, "correct-node-id")       \
	X(ALIGN_VOTERS, "align-voters")             \
	X(RESTORE_VOTERS, "restore-voters")         \
	X(SET_QUORUM, "set-quorum")                 \
	X(SET_VOTERS, "set-voters")                 \
	X(CHANGE_RELEASE, "change-release")         \
	X(SALVAGE, "salvage")                       \
	X(RECOVER, "recover")                       \
	X(RECOVER_IF_LOST, "recover-if-lost")       \
	X(CHOOSE_LOG, "choose-log")                 \
	X(RUN_SCRIPT, "run-script")                 \
	X(REPLACE_BOOTSTRAP, "replace-bootstrap")   \
	X(STOP, "stop")                             \
	X(START, "start")                           \
	X(START_IF_LED, "start-if-led")             \
	X(START_RECOVERED, "start-recovered")       \
	X(FORMAT, "format")                         \
	X(FORMAT_AND_START, "format-and-start")     \
	X(ADD_VOTER, "add-voter")                   \
	X(WIDEN_VOTERS, "widen-voters")             \
	X(COPY_LOG, "copy-log")                     \
	X(RELEASE_HOLD, "release-hold")             \
	X(CURE_CAUSE, "cure-cause")                 \
	X(ELECT_UNCLEAN, "elect-unclean")           \
	X(ACCEPT_START, "accept-start")

#define PLAN_CONSTANT(constant, name) DO_##constant,
enum plan_kind { PLAN_KINDS(PLAN_CONSTANT) };

#endif
