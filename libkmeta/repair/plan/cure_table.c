/* SPDX-License-Identifier: Apache-2.0 */
/* cure_table.c: says for each finding what cures it, or why nothing has to. */
#include <string.h>

#include "core/base/port.h"
#include "diagnose/node/small_files.h"
#include "repair/plan/cure_faults.h"

/* clang-format off */
#define OF_THE_CALL  { CURE_NONE, "this is a usage error, not a problem with the data" }
#define OF_A_SERVER  { CURE_NONE, "this is a runtime error, not a problem with the data" }
#define OF_SETTINGS  { CURE_NONE, "the data is fine; the configuration must be fixed by hand" }
#define HARMLESS     { CURE_NONE, "Kafka will start without data loss" }
#define UNKNOWN      { CURE_NONE, "not an error: the log was written by a newer release or another distribution" }
#define BY_HAND      { CURE_NONE, "cannot plan a repair for an unreadable log directory" }
#define IF_KAFKA_DID { CURE_NONE, "the outcome depends on how Kafka is run, which kmeta cannot tell from the files" }
#define OF_OTHER_NODES { CURE_NONE, "only the other nodes' log directories show whether records are at risk" }
/* clang-format on */

static const struct cure_row cure_rows[KMETA_CODE_COUNT] = {
	[KMETA_CANNOT_READ] = BY_HAND,
	[KMETA_UNREADABLE] = BY_HAND,
	[KMETA_CANNOT_WRITE] = OF_THE_CALL,
	[KMETA_NOT_A_LOG] = OF_THE_CALL,
	[KMETA_OUT_OF_MEMORY] = OF_THE_CALL,
	[KMETA_BAD_ARGUMENT] = OF_THE_CALL,
	[KMETA_STOPPED] = OF_THE_CALL,
	[KMETA_NOT_CHECKED] = OF_THE_CALL,
	[KMETA_NO_CHECKSUM] = OF_THE_CALL,
	[KMETA_FILE_CHANGED] = OF_A_SERVER,
	[KMETA_CANNOT_CONNECT] = OF_A_SERVER,
	[KMETA_TOO_FEW_REPLICAS] = OF_A_SERVER,
	[KMETA_NOT_A_CONTROLLER] = OF_A_SERVER,
	[KMETA_ACCESS_REFUSED] = OF_A_SERVER,
	[KMETA_BAD_RESPONSE] = OF_A_SERVER,
	[KMETA_DIVERGING] = OF_A_SERVER,
	[KMETA_LOG_GONE] = OF_A_SERVER,
	[KMETA_IN_USE] = OF_A_SERVER,
	[KMETA_BAD_SETTINGS] = OF_SETTINGS,
	[KMETA_ODD_SETTINGS] = OF_SETTINGS,
	[KMETA_OTHER_VOTERS] = OF_SETTINGS,

	[KMETA_TRUNCATED] = { CURE_BYTES, NULL },
	[KMETA_ZERO_TAIL] = { CURE_BYTES, NULL },
	[KMETA_BAD_LENGTH] = { CURE_BYTES, NULL },
	[KMETA_BAD_MAGIC] = { CURE_BYTES, NULL },
	[KMETA_CRC_MISMATCH] = { CURE_BYTES, NULL },
	[KMETA_BAD_CODEC] = { CURE_BYTES, NULL },
	[KMETA_BAD_PAYLOAD] = { CURE_BYTES, NULL },
	[KMETA_TOO_LARGE] = { CURE_BYTES, NULL },
	[KMETA_BAD_COUNT] = { CURE_BYTES, NULL },
	[KMETA_BAD_RECORD] = { CURE_BYTES, NULL },
	[KMETA_BAD_OFFSET] = { CURE_BYTES, NULL },
	[KMETA_SLACK] = { CURE_BYTES, NULL },
	[KMETA_BAD_CONTROL_KEY] = { CURE_BYTES, NULL },
	[KMETA_NO_VALUE] = { CURE_BYTES, NULL },
	[KMETA_BAD_FRAME] = { CURE_BYTES, NULL },
	[KMETA_UNKNOWN_FRAME] = { CURE_BYTES, NULL },
	[KMETA_BAD_FIELD] = { CURE_BYTES, NULL },
	[KMETA_TRAILING_BYTES] = { CURE_BYTES, NULL },
	[KMETA_EPOCH_BACK] = { CURE_BYTES, NULL },
	[KMETA_BAD_BASE] = { CURE_BYTES, NULL },
	[KMETA_BAD_DELTA] = { CURE_BYTES, NULL },
	[KMETA_OFFSET_GAP] = { CURE_BYTES, NULL },
	[KMETA_GAP_AT_END] = { CURE_BYTES, NULL },
	[KMETA_OFFSET_OVERLAP] = { CURE_BYTES, NULL },
	[KMETA_UNUSABLE_CHECKPOINT] = { CURE_BYTES, NULL },
	[KMETA_NO_HEADER] = { CURE_BYTES, NULL },
	[KMETA_NO_FOOTER] = { CURE_BYTES, NULL },
	[KMETA_SECOND_HEADER] = { CURE_BYTES, NULL },
	[KMETA_BEHIND_FOOTER] = { CURE_BYTES, NULL },
	[KMETA_OTHER_NAME] = { CURE_BYTES, NULL },
	[KMETA_INSIDE_BATCH] = { CURE_BYTES, NULL },
	[KMETA_INSIDE_TRANSACTION] = { CURE_BYTES, NULL },
	[KMETA_NO_CHECKPOINT] = { CURE_BYTES, NULL },

	[KMETA_UNKNOWN_TOPIC] = { CURE_STATE, NULL },
	[KMETA_UNKNOWN_PARTITION] = { CURE_STATE, NULL },
	[KMETA_UNKNOWN_BROKER] = { CURE_STATE, NULL },
	[KMETA_STALE_EPOCH] = { CURE_STATE, NULL },
	[KMETA_UNKNOWN_ACL] = { CURE_STATE, NULL },
	[KMETA_BAD_VALUE] = { CURE_STATE, NULL },
	[KMETA_NO_TRANSACTION] = { CURE_STATE, NULL },
	[KMETA_NESTED_TRANSACTION] = { CURE_STATE, NULL },
	[KMETA_UNSUPPORTED] = { CURE_STATE, NULL },
	[KMETA_MISSING_RECORDS] = { CURE_STATE, NULL },
	[KMETA_CONTROLLER_ENDS] = { CURE_STATE, NULL },
	[KMETA_CHECKPOINT_DIFFERS] = { CURE_STATE, NULL },
	[KMETA_PAST_LOG] = { CURE_STATE, NULL },
	[KMETA_WAS_LONGER] = { CURE_STATE, NULL },
	[KMETA_LOG_MISSING] = { CURE_STATE, NULL },
	[KMETA_NO_VOTERS] = { CURE_STATE, NULL },

	[KMETA_UNKNOWN_RECORD] = UNKNOWN,
	[KMETA_UNKNOWN_VERSION] = UNKNOWN,
	[KMETA_LATER_VERSION] = UNKNOWN,
	[KMETA_UNKNOWN_FEATURE] = UNKNOWN,
	[KMETA_UNKNOWN_TAG] = UNKNOWN,
	[KMETA_DEFINED_RECORD] = UNKNOWN,

	/* If one of these stops a server, controller-ends says so too. */
	[KMETA_DUPLICATE_TOPIC] = HARMLESS,
	[KMETA_NOTHING_THERE] = HARMLESS,
	[KMETA_OTHER_EPOCH] = HARMLESS,
	[KMETA_PRODUCER_IDS_BACK] = HARMLESS,
	[KMETA_ODD_VALUE] = HARMLESS,

	[KMETA_TAGS_UNSORTED] = HARMLESS,
	[KMETA_TAG_REPEATED] = HARMLESS,
	[KMETA_TAG_DEFAULT] = HARMLESS,
	[KMETA_BAD_BOOLEAN] = HARMLESS,
	[KMETA_BAD_UTF8] = HARMLESS,
	[KMETA_BAD_ATTRIBUTES] = HARMLESS,
	[KMETA_BAD_TIME] = HARMLESS,
	[KMETA_ODD_NAME] = HARMLESS,
	[KMETA_NOT_FOR_SNAPSHOT] = HARMLESS,
	[KMETA_LOG_BEHIND] = HARMLESS,
	[KMETA_LEFT_BEHIND] = HARMLESS,
	[KMETA_BAD_INDEX] = HARMLESS,
	[KMETA_BAD_PRODUCERS] = HARMLESS,
	[KMETA_LEFTOVER] = HARMLESS,
	[KMETA_OPEN_TRANSACTION] = HARMLESS,
	[KMETA_DISK_NEARLY_FULL] = HARMLESS,
	[KMETA_SETTING_DROPPED] = HARMLESS,
	[KMETA_VOTERS_REPLACED] = HARMLESS,
	[KMETA_RECORDED_GAP] = HARMLESS,
	[KMETA_UNUSED_PARTITION] = HARMLESS,
	[KMETA_UNFLUSHED_RECORDS] = OF_OTHER_NODES,
	[KMETA_LEFTOVER_PARTITION] = OF_OTHER_NODES,
	[KMETA_PARTITION_GAP] = OF_OTHER_NODES,
	[KMETA_READ_ONLY] = IF_KAFKA_DID,
	[KMETA_NOT_WRITABLE] = IF_KAFKA_DID,
	[KMETA_NEEDS_UNSTABLE] = IF_KAFKA_DID,
	[KMETA_REFUSED_SETTING] = IF_KAFKA_DID,

	[KMETA_DISK_FULL] = { CURE_ROOM, NULL },
	[KMETA_OTHER_OWNER] = { CURE_OWNER, NULL },
	[KMETA_BAD_PROPERTIES] = { CURE_PROPERTIES, NULL },
	[KMETA_NO_PROPERTIES] = { CURE_PROPERTIES, NULL },
	[KMETA_NEVER_LEADS] = { CURE_PROPERTIES, NULL },
	[KMETA_OTHER_NODE_ID] = { CURE_PROPERTIES, NULL },
	[KMETA_STRAY_FOLDER] = { CURE_FOLDER, NULL },
	[KMETA_STRAY_FILE] = { CURE_FILE, NULL },
	[KMETA_BAD_EPOCHS] = { CURE_FILE, NULL },
	[KMETA_OTHER_EPOCHS] = { CURE_FILE, NULL },
	[KMETA_BAD_OFFSETS_FILE] = { CURE_FILE, NULL },
	[KMETA_BAD_PARTITION_FILE] = { CURE_FILE, NULL },
	[KMETA_ODD_PARTITION_FILE] = { CURE_FILE, NULL },
	[KMETA_PARTITION_TWICE] = { CURE_TWIN, NULL },
	[KMETA_BAD_QUORUM_STATE] = { CURE_VOTE, NULL },
	[KMETA_MISSING_PARTITION] = { CURE_REPLICA, NULL },
	[KMETA_STRAY_PARTITION] = { CURE_PARTITIONS, NULL },
	[KMETA_PUT_ASIDE] = { CURE_PARTITIONS, NULL },
	[KMETA_WRONG_RELEASE] = { CURE_RELEASE, NULL },

	[KMETA_QUORUM_AT_RISK] = { CURE_OF_QUORUM, NULL },
	[KMETA_NODES_DIFFER] = { CURE_OF_QUORUM, NULL },
	[KMETA_STATES_DIFFER] = { CURE_OF_QUORUM, NULL },
	[KMETA_OTHER_CLUSTER] = { CURE_OF_QUORUM, NULL },
	[KMETA_SAME_NODE] = { CURE_OF_QUORUM, NULL },
	[KMETA_SAME_DIRECTORY] = { CURE_OF_QUORUM, NULL },
	[KMETA_OTHER_DIRECTORY] = { CURE_OF_QUORUM, NULL },
};

struct cure_row cure_row_of(enum kmeta_code code)
{
	return cure_rows[code];
}

enum cure cure_of(const struct standing *s, const struct kmeta_finding *finding)
{
	const enum cure cure = cure_rows[finding->code].cure;
	const char *name = port_basename(finding->file);

	if ((cure == CURE_BYTES || cure == CURE_STATE) && standing_is_in_old_snapshot(s, finding))
		return CURE_FILE;
	/* Its records matter only to an empty log. */
	if (!strcmp(name, "bootstrap.checkpoint"))
		return kmeta_code_severity(finding->code) == KMETA_ERROR && cure ? CURE_FILE
		                                                                 : CURE_NONE;
	/* Kafka writes that of the metadata log again. Without its own, a partition is a stray. */
	if (!strcmp(name, TOPIC_ID_FILE) && cure)
		return cure == CURE_PROPERTIES ? CURE_FILE : CURE_PARTITIONS;
	return cure == CURE_FILE && !strcmp(name, "quorum-state") ? CURE_VOTE : cure;
}

bool cure_is_needed(const struct standing *s, enum cure cure)
{
	for (size_t i = 0; i < s->faults.count; i++)
		if (cure_of(s, &s->faults.at[i]) == cure)
			return true;
	return false;
}

/* Zeros after the last batch are harmless, unless records are lost, or Kafka must load that snapshot. */
static bool is_harmless_tail(const struct standing *s, const struct kmeta_finding *f)
{
	return f->code == KMETA_ZERO_TAIL && !s->verdict.has_lost_end &&
	       !(s->verdict.refuses[KMETA_AS_CONTROLLER] &&
	         logdir_checkpoint_name(f->file, NULL, NULL));
}

bool cure_log_has_fault_but(const struct standing *s, enum kmeta_code excused)
{
	FOR_EACH_IN (const struct kmeta_finding, f, &s->faults)
		if ((cure_of(s, f) == CURE_BYTES || cure_of(s, f) == CURE_STATE) && !s->is_torn &&
		    f->code != excused && !is_harmless_tail(s, f))
			return true;
	return false;
}

bool cure_log_is_bad(const struct standing *s)
{
	return cure_log_has_fault_but(s, KMETA_SOUND);
}
