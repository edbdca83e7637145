/* SPDX-License-Identifier: Apache-2.0 */
/* shortcut.c: writes the changes of leaders and ISRs before a point straight into a later snapshot. */
#include "cluster/state/shortcut.h"

#include <stdlib.h>
#include <sys/param.h>

#include "core/base/finding.h"
#include "core/record/decode.h"

/* The member "shortcut" of a partition. */
enum { HAS_LEADER = 1, HAS_ISR = 2, IS_CLOSED = 4 };

/* This limits the set to 8 MiB. Later records take the ordinary way. */
enum { MOST_OFFSETS = 1 << 26 };

static bool is_before(const struct kmeta_batch *batch, struct kmeta_point point, int64_t end_offset)
{
	return batch->last_offset < end_offset &&
	       (point.kind == KMETA_POINT_TIME ? batch->max_timestamp <= point.value
	                                       : batch->last_offset < point.value);
}

void shortcut_begin(struct shortcut *s, struct kmeta_image *snapshot,
                    const struct kmeta_batch *first)
{
	const int64_t end_offset = snapshot->moment.end_offset;
	size_t count;

	if (snapshot->has_unknown_tags || first->base_offset < 0 ||
	    first->base_offset >= end_offset || !is_before(first, s->point, end_offset))
		return;
	count = (size_t)MIN(end_offset - first->base_offset, MOST_OFFSETS);
	s->applied.bits = calloc(count / 8 + 1, 1);
	if (!s->applied.bits)
		return;
	s->applied.first = (uint64_t)first->base_offset;
	s->applied.count = count;
	s->snapshot = snapshot;
	s->is_open = true;
}

bool shortcut_precedes_point(const struct shortcut *s, const struct kmeta_batch *batch)
{
	return is_before(batch, s->point, s->snapshot->moment.end_offset);
}

static bool sets_only_leader_or_isr(const struct ahead_record *r)
{
	const struct partition_state *change = &r->partition->state;

	return r->record->type == KMETA_PARTITION_CHANGE_RECORD &&
	       change->recovery_state == NO_STATE_CHANGE &&
	       (change->given ? change->given == 1u << PARTITION_ISR
	                      : change->leader != NO_LEADER_CHANGE);
}

enum kmeta_status shortcut_apply(struct shortcut *s, const struct ahead_record *r,
                                 struct kmeta_finding *why)
{
	struct partition *p = r->topic && sets_only_leader_or_isr(r)
	                              ? image_partition(s->snapshot, r->topic, r->partition->id)
	                              : NULL;
	struct partition_state change;

	if (!p || p->shortcut & IS_CLOSED || !offset_set_add(&s->applied, r->record->offset))
		return KMETA_END;
	change = r->partition->state;
	if (change.given)
		p->shortcut |= HAS_ISR;
	if (change.leader == NO_LEADER_CHANGE)
		change.leader = p->leader;
	else
		p->shortcut |= HAS_LEADER;
	change.leader_epoch = p->leader_epoch;
	change.partition_epoch = p->partition_epoch;
	change.recovery_state = p->recovery_state;
	return image_change_partition(s->snapshot, p, &change) ? KMETA_OK : finding_memory(why);
}

/* False: the shortcut has changed the partition, which may be NULL. */
static bool close_partition(struct partition *p)
{
	if (p)
		p->shortcut |= IS_CLOSED;
	return !p || p->shortcut == IS_CLOSED;
}

static bool close_partition_of(const struct shortcut *s, const struct partition_record *record)
{
	const struct topic *topic = image_topic(s->snapshot, record->topic_id);

	return !topic || close_partition(image_partition(s->snapshot, topic, record->id));
}

static bool close_topic_of(const struct shortcut *s, const struct kmeta_fields *record)
{
	const struct topic *topic = image_topic(s->snapshot, fields_bytes(record, "topicId").data);
	bool is_unchanged = true;

	FOR_EACH_PARTITION (p, topic)
		is_unchanged &= close_partition(p);
	return is_unchanged;
}

bool shortcut_pass(struct shortcut *s, const struct replay *r)
{
	if (!s->snapshot || r->record->control)
		return true;
	switch (r->record->type) {
	case KMETA_PARTITION_CHANGE_RECORD:
		if (s->is_open)
			close_partition_of(s, r->partition);
		return true;
	case KMETA_PARTITION_RECORD:
		return close_partition_of(s, r->partition);
	case KMETA_TOPIC_RECORD:
	case KMETA_REMOVE_TOPIC_RECORD:
		return close_topic_of(s, r->fields);
	default:
		return true;
	}
}

/* The rewind leaves alone what is unknown in "written". */
static void keep_applied(const struct topic *topic, struct kmeta_image *written)
{
	const struct topic *changed = image_topic(written, topic->id);

	FOR_EACH_PARTITION (p, topic) {
		struct partition *later = image_partition(written, changed, p->id);

		if (later && p->shortcut & HAS_LEADER)
			later->unknown |= UNKNOWN_LEADER;
		if (later && p->shortcut & HAS_ISR)
			later->unknown |= 1u << PARTITION_ISR;
		p->shortcut = 0;
	}
}

void shortcut_finish(const struct shortcut *s, struct kmeta_image *written)
{
	if (s->snapshot)
		FOR_EACH_VALUE (const struct topic, topic, &s->snapshot->topics)
			keep_applied(topic, written);
}

void shortcut_release(struct shortcut *s)
{
	free(s->applied.bits);
	*s = (struct shortcut){ 0 };
}
