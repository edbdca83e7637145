/* SPDX-License-Identifier: Apache-2.0 */
/* partitions.c: the columns of the table of partitions, and the sorted list of leaders. */
#include <stdlib.h>
#include <string.h>

#include "cluster/state/health.h"
#include "core/base/buffer.h"
#include "core/record/decode.h"
#include "entities.h"

/* X(identifier, declaration, the field that it shows or NULL) */
/* clang-format off */
#define PARTITION_COLUMNS(X) \
	X(TOPIC, "topic TEXT", NULL) \
	X(NUMBER, "\"partition\" INTEGER", "partitionId") \
	X(LEADER, "leader INTEGER", "leader") \
	X(LEADER_EPOCH, "leader_epoch INTEGER", "leaderEpoch") \
	X(EPOCH, "partition_epoch INTEGER", "partitionEpoch") \
	X(REPLICAS, "replicas JSON TEXT", "replicas") \
	X(ISR, "isr JSON TEXT", "isr") \
	X(REPLICA_COUNT, "replica_count INTEGER", NULL) \
	X(ISR_COUNT, "isr_count INTEGER", NULL) \
	X(UNDER_REPLICATED, "under_replicated BOOLEAN", NULL) \
	X(LEADERLESS, "leaderless BOOLEAN", NULL) \
	X(UNDER_MIN_ISR, "under_min_isr BOOLEAN", NULL) \
	X(REASSIGNING, "reassigning BOOLEAN", NULL) \
	X(ADDING, "adding JSON TEXT", "addingReplicas") \
	X(REMOVING, "removing JSON TEXT", "removingReplicas") \
	X(ELR, "elr JSON TEXT", "eligibleLeaderReplicas") \
	X(LAST_KNOWN_ELR, "last_known_elr JSON TEXT", "lastKnownElr") \
	X(DIRECTORIES, "directories JSON TEXT", "directories") \
	X(RECOVERY, "leader_recovery_state TEXT", "leaderRecoveryState") \
	X(TOPIC_ID, "topic_id TEXT", "topicId")
/* clang-format on */

#define AS_NUMBER(identifier, declaration, field)      COLUMN_##identifier,
#define AS_DECLARATION(identifier, declaration, field) declaration ", "
#define AS_FIELD(identifier, declaration, field)       field,

enum partition_column { PARTITION_COLUMNS(AS_NUMBER) COLUMN_ADDRESS };

static const char *const partition_fields[] = { PARTITION_COLUMNS(AS_FIELD) };

const char *const partitions_declaration =
	"CREATE TABLE partitions(" PARTITION_COLUMNS(AS_DECLARATION) "address HIDDEN)";

const int partitions_address = COLUMN_ADDRESS, partitions_topic = COLUMN_TOPIC,
	  partitions_leader = COLUMN_LEADER;

/* Among the gathered leaders, this stands for NULL, and sorts first as that does. */
enum { LEADER_IS_UNKNOWN = INT32_MIN };

/* These functions leave the result NULL if it is unknown. */
static void partition_put_count(const struct entities_cursor *c, sqlite3_context *result,
                                const char *name)
{
	if (!kmeta_entity_is_unknown(&c->entity, name))
		sqlite3_result_int(
			result, (int)(fields_bytes(c->entity.fields, name).size / sizeof(int32_t)));
}

static void partition_put_health(const struct entities_cursor *c, sqlite3_context *result,
                                 unsigned bit)
{
	const struct kmeta_image *image = sql_state_image(c->state);

	if (!(health_unknown_of_entity(image, &c->entity) & bit))
		sqlite3_result_int(result, health_of_entity(image, &c->entity, bit) != 0);
}

static void partition_put_field(struct entities_cursor *c, sqlite3_context *result, int column)
{
	const char *name = partition_fields[column];
	const struct kmeta_field *field = kmeta_fields_find(c->entity.fields, name);
	const struct kmeta_schema *schema = kmeta_entity_kind_schema(KMETA_PARTITION);

	if (kmeta_entity_is_unknown(&c->entity, name))
		return;
	if (field)
		sql_result_field(result, &c->common, c->entity.fields, field);
	else
		sql_result_default(result, schema, schema_field_named(schema, name));
}

void partitions_put_column(struct entities_cursor *c, sqlite3_context *result, int column)
{
	if (c->leaders && column == COLUMN_LEADER &&
	    (c->leaders[c->row] != LEADER_IS_UNKNOWN || !sql_state_image(c->state)->is_partial)) {
		sqlite3_result_int(result, c->leaders[c->row]);
		return;
	}
	if (c->leaders && column != COLUMN_ADDRESS)
		return;
	switch ((enum partition_column)column) {
	case COLUMN_TOPIC:
		sqlite3_result_text64(result, (const char *)c->entity.topic_name.data,
		                      c->entity.topic_name.size, SQLITE_TRANSIENT, SQLITE_UTF8);
		break;
	case COLUMN_REPLICA_COUNT:
		partition_put_count(c, result, "replicas");
		break;
	case COLUMN_ISR_COUNT:
		partition_put_count(c, result, "isr");
		break;
	case COLUMN_UNDER_REPLICATED:
		partition_put_health(c, result, HEALTH_UNDER_REPLICATED);
		break;
	case COLUMN_LEADERLESS:
		partition_put_health(c, result, HEALTH_LEADERLESS);
		break;
	case COLUMN_UNDER_MIN_ISR:
		partition_put_health(c, result, HEALTH_UNDER_MIN_ISR);
		break;
	case COLUMN_REASSIGNING:
		partition_put_health(c, result, HEALTH_REASSIGNING);
		break;
	case COLUMN_ADDRESS:
		sql_result_argument(result, &c->common, 0);
		break;
	default:
		partition_put_field(c, result, column);
	}
}

/* ---- counting by leader ---- */

/*
 * Sorts the leaders. Uses a counting sort if the ids are small, since many partitions have few
 * leaders.
 */
static bool sort_leaders(int32_t *leaders, size_t count)
{
	enum { SMALL = 1 << 16 };
	size_t *counts = calloc(SMALL + 1, sizeof(*counts)), at = 0;
	bool small = true;

	if (!counts)
		return false;
	for (size_t i = 0; i < count && small; i++) {
		small = leaders[i] >= -1 && leaders[i] < SMALL;
		counts[small ? leaders[i] + 1 : 0]++;
	}
	for (int32_t leader = -1; small && leader < SMALL; leader++)
		for (size_t n = counts[leader + 1]; n; n--)
			leaders[at++] = leader;
	if (!small)
		qsort(leaders, count, sizeof(*leaders), numbers_order);
	free(counts);
	return true;
}

static int32_t leader_to_sort(const struct partition *p)
{
	return p->unknown & UNKNOWN_LEADER ? LEADER_IS_UNKNOWN : p->leader;
}

int partitions_gather_leaders(struct entities_cursor *c)
{
	const struct kmeta_image *image = sql_state_image(c->state);

	c->leaders = array_new(image->counts[KMETA_PARTITION] + 1, sizeof(*c->leaders));
	if (!c->leaders)
		return SQLITE_NOMEM;
	FOR_EACH_VALUE (const struct topic, topic, &image->topics)
		FOR_EACH_PARTITION (p, topic)
			c->leaders[c->leaders_count++] = leader_to_sort(p);
	return sort_leaders(c->leaders, c->leaders_count) ? SQLITE_OK : SQLITE_NOMEM;
}

/* ---- rowids ---- */

struct led_partition {
	int32_t leader; /* first, for numbers_order() */
	sqlite3_int64 rowid;
};

static sqlite3_int64 rowid_of(const struct entities_cursor *c, const uint8_t *topic_id, int64_t id)
{
	return sql_rowid(&c->common, sql_hash(0, topic_id, IMAGE_ID), id);
}

/* Takes a second pass, since few statements that count by leader need rowids. */
static bool gather_rowids(struct entities_cursor *c)
{
	size_t count = 0;

	c->led = calloc(c->leaders_count, sizeof(*c->led));
	if (!c->led)
		return false;
	FOR_EACH_VALUE (const struct topic, topic, &sql_state_image(c->state)->topics)
		FOR_EACH_PARTITION (p, topic)
			c->led[count++] = (struct led_partition){ leader_to_sort(p),
				                                  rowid_of(c, topic->id, p->id) };
	qsort(c->led, count, sizeof(*c->led), numbers_order);
	return true;
}

int partitions_rowid(struct entities_cursor *c, sqlite3_int64 *rowid)
{
	if (c->leaders && !c->led && !gather_rowids(c))
		return SQLITE_NOMEM;
	*rowid = c->leaders ? c->led[c->row].rowid
	                    : rowid_of(c, fields_bytes(c->entity.fields, "topicId").data,
	                               fields_integer(c->entity.fields, "partitionId", -1));
	return SQLITE_OK;
}
