/* SPDX-License-Identifier: Apache-2.0 */
/*
 * partition_record.c: reads records of partitions, from their fields or directly from their bytes.
 */
#include "cluster/state/partition_record.h"

#include <string.h>
#include <strings.h>

#include "core/base/buffer.h"
#include "core/record/scan_values.h"

#define ARRAY_FIELD(name, array) { name, ATTRIBUTE_ARRAYS + (int)(array), 1 << (array) }

const struct partition_field partition_fields[] = {
	{ "partitionId", ATTRIBUTE_ID, 0 },
	{ "topicId", ATTRIBUTE_TOPIC, 0 },
	{ "leader", ATTRIBUTE_LEADER, UNKNOWN_LEADER },
	{ "leaderEpoch", ATTRIBUTE_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH },
	{ "partitionEpoch", ATTRIBUTE_EPOCH, UNKNOWN_EPOCH },
	{ "leaderRecoveryState", ATTRIBUTE_RECOVERY_STATE, UNKNOWN_RECOVERY },
	ARRAY_FIELD("replicas", PARTITION_REPLICAS),
	ARRAY_FIELD("isr", PARTITION_ISR),
	ARRAY_FIELD("removingReplicas", PARTITION_REMOVING),
	ARRAY_FIELD("addingReplicas", PARTITION_ADDING),
	ARRAY_FIELD("directories", PARTITION_DIRECTORIES),
	ARRAY_FIELD("eligibleLeaderReplicas", PARTITION_ELR),
	ARRAY_FIELD("lastKnownElr", PARTITION_LAST_KNOWN_ELR),
};

_Static_assert(COUNT(partition_fields) == PARTITION_FIELDS, "each attribute needs a row");

uint8_t partition_attribute_of(const char *name)
{
	/* Early releases wrote lastKnownELR. */
	for (size_t i = 0; i < PARTITION_FIELDS; i++)
		if (!strcasecmp(partition_fields[i].name, name))
			return partition_fields[i].attribute;
	return ATTRIBUTE_OTHER;
}

/* Finds the meaning of each field in a layout, unless it is the same layout as before. */
static void use_layout(struct partition_layout *layout, const struct kmeta_schema *schema)
{
	if (layout->schema == schema)
		return;
	layout->schema = schema;
	for (size_t i = 0; i < schema->count && i < LAYOUT_FIELDS; i++)
		layout->attributes[i] = partition_attribute_of(schema->fields[i].name);
}

static size_t place_of(int32_t type)
{
	return type == KMETA_PARTITION_CHANGE_RECORD;
}

/* Initializes a record with the defaults of all fields. */
static void say_nothing(struct partition_record *p, const struct kmeta_schema *schema)
{
	const bool is_change = schema->type == KMETA_PARTITION_CHANGE_RECORD;

	*p = (struct partition_record){
		.schema = schema,
		.id = -1,
		.state = { .leader = is_change ? NO_LEADER_CHANGE : -1,
		           .leader_epoch = -1,
		           .partition_epoch = -1,
		           .recovery_state = is_change ? NO_STATE_CHANGE : 0 },
	};
}

/* The member for each number. */
static const size_t places[ATTRIBUTE_ARRAYS] = {
	[ATTRIBUTE_OTHER] = offsetof(struct partition_record, other),
	[ATTRIBUTE_ID] = offsetof(struct partition_record, id),
	[ATTRIBUTE_LEADER] = offsetof(struct partition_record, state.leader),
	[ATTRIBUTE_LEADER_EPOCH] = offsetof(struct partition_record, state.leader_epoch),
	[ATTRIBUTE_EPOCH] = offsetof(struct partition_record, state.partition_epoch),
	[ATTRIBUTE_RECOVERY_STATE] = offsetof(struct partition_record, state.recovery_state),
};

static inline void note_number(struct partition_record *p, uint8_t attribute, int32_t number)
{
	memcpy((uint8_t *)p + places[attribute], &number, sizeof(number));
}

static inline void note_bytes(struct partition_record *p, uint8_t attribute,
                              struct kmeta_bytes bytes)
{
	if (attribute == ATTRIBUTE_TOPIC) {
		p->topic_id = bytes.data;
	} else if (attribute >= ATTRIBUTE_ARRAYS) {
		p->state.arrays[attribute - ATTRIBUTE_ARRAYS] = bytes;
		p->state.given |= 1u << (attribute - ATTRIBUTE_ARRAYS);
	}
}

/* ---- from fields ---- */

void partition_record_take(struct partition_record *partition, struct partition_layout layouts[2],
                           const struct kmeta_fields *fields)
{
	struct partition_layout *layout = &layouts[place_of(fields->schema->type)];

	use_layout(layout, fields->schema);
	say_nothing(partition, fields->schema);
	for (size_t i = 0; i < fields->count; i += fields->at[i].span) {
		const struct kmeta_field *field = &fields->at[i];
		const size_t index = (size_t)(field->schema - fields->schema->fields);
		const uint8_t attribute = index < LAYOUT_FIELDS ? layout->attributes[index]
		                                                : (uint8_t)ATTRIBUTE_OTHER;

		partition->sets |= 1u << attribute;
		if (field->flags & KMETA_VALUE_NULL)
			continue;
		if (attribute == ATTRIBUTE_TOPIC || attribute >= ATTRIBUTE_ARRAYS)
			note_bytes(partition, attribute, field->value.bytes);
		else
			note_number(partition, attribute, (int32_t)field->value.integer);
	}
}

/* ---- from bytes ---- */

/* All layouts of both records begin with these two fields. */
enum { FIELD_ID, FIELD_TOPIC, HEAD_FIELDS };

static bool begins_with_head(const struct partition_layout *layout)
{
	return layout->attributes[FIELD_ID] == ATTRIBUTE_ID &&
	       layout->attributes[FIELD_TOPIC] == ATTRIBUTE_TOPIC;
}

static void make_plan(struct partition_plan *plan, const struct kmeta_dialect *dialect,
                      const struct kmeta_record *record)
{
	struct partition_record nothing;

	*plan = (struct partition_plan){ .is_made = true,
		                         .frame = record->frame,
		                         .version = record->version };
	scan_plan_make(&plan->scan, dialect, record);
	if (!plan->scan.schema || plan->scan.count > LAYOUT_FIELDS)
		return;
	use_layout(&plan->layout, plan->scan.schema);
	plan->is_usable = begins_with_head(&plan->layout);
	say_nothing(&nothing, plan->scan.schema);
	memcpy(plan->start.numbers, &nothing.state, sizeof(plan->start.numbers));
	plan->start.schema = nothing.schema;
	plan->start.sets = 1u << ATTRIBUTE_ID | 1u << ATTRIBUTE_TOPIC;
}

static inline bool is_plan_for(const struct partition_plan *plan,
                               const struct kmeta_dialect *dialect,
                               const struct kmeta_record *record)
{
	const struct kmeta_dialect *const made_for = &plan->scan.dialect;

	return plan->is_made && plan->version == record->version && plan->frame == record->frame &&
	       made_for->release == dialect->release && made_for->lowest == dialect->lowest &&
	       made_for->highest == dialect->highest;
}

struct partition_filler {
	struct partition_scan *scan;
	const struct partition_plan *plan;
	const uint8_t *start; /* of the record's value */
};

__attribute__((always_inline)) static inline void fill_scan(void *context, size_t field,
                                                            struct kmeta_bytes value)
{
	const struct partition_filler *f = context;
	const uint8_t attribute = f->plan->layout.attributes[field];

	f->scan->sets |= 1u << attribute;
	if (attribute >= ATTRIBUTE_ARRAYS) {
		f->scan->arrays[attribute - ATTRIBUTE_ARRAYS].at =
			(uint16_t)(value.data - f->start);
		f->scan->arrays[attribute - ATTRIBUTE_ARRAYS].size = (uint16_t)value.size;
	} else if (attribute >= ATTRIBUTE_LEADER) {
		f->scan->numbers[attribute - ATTRIBUTE_LEADER] =
			(int32_t)scan_number(&f->plan->scan.steps[field], value.data);
	}
}

bool partition_record_scan(struct partition_scan *scan, struct partition_scanner *scanner,
                           const struct kmeta_dialect *dialect, const struct kmeta_record *record)
{
	struct partition_plan *plan = &scanner->plans[place_of(record->type)];
	struct partition_filler filler = { scan, plan, record->value.data };

	if (!is_plan_for(plan, dialect, record))
		make_plan(plan, dialect, record);
	*scan = plan->start;
	return plan->is_usable && record->value.size <= UINT16_MAX &&
	       scan_values(&plan->scan, record, HEAD_FIELDS, fill_scan, &filler);
}
