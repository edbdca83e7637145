/* SPDX-License-Identifier: Apache-2.0 */
/* certain.c: decides whether the diff of partial states is provably complete. */
#include "cluster/changes/certain.h"

#include <sys/param.h>

#include "cluster/state/partial.h"
#include "core/base/buffer.h"
#include "core/record/kind.h"
#include "core/select/filter.h"

/*
 * Within one rewound log, a value that is unknown in both states has not been written in between.
 * So the diff is complete unless something has become known or unknown, or has changed unseen.
 */
static bool note_unknown_kinds(void *context, const struct kmeta_change *change)
{
	const struct kmeta_entity *entity = kmeta_change_entity(change);
	unsigned *affected = context;

	if (entity->unknown || (change->before && change->before->unknown))
		*affected |=
			entity->kind == KMETA_TOPIC ? PARTIAL_KINDS_OF_TOPIC : 1U << entity->kind;
	return true;
}

static unsigned kinds_affected_within_log(const struct kmeta_image *before,
                                          const struct kmeta_image *after)
{
	struct kmeta_finding ignored; /* out of memory, so nothing is proven */
	unsigned affected = 0;

	for (enum kmeta_entity_kind kind = 0; kind < KMETA_ENTITY_KINDS; kind++)
		if (partial_uncertain_count(before, kind) != partial_uncertain_count(after, kind))
			affected |= 1U << kind;
	if (before->rewound.clearings != after->rewound.clearings)
		affected |= 1U << KMETA_PARTITION;
	return kmeta_diff(before, after, note_unknown_kinds, &affected, &ignored) == KMETA_OK
	               ? affected
	               : ~0U;
}

bool diff_is_certain(const struct kmeta_image *before, const struct kmeta_image *after,
                     unsigned wanted)
{
	if (partial_is_rewound(before) && partial_is_rewound(after) &&
	    !strcmp(before->rewound.snapshot, after->rewound.snapshot))
		return !(kinds_affected_within_log(before, after) & wanted);
	return !((partial_kinds(before) | partial_kinds(after)) & wanted);
}

/* ---- states without a base ---- */

/* A state that knows a topic by name has seen all records about it. */
static bool knows_wanted_topics(const struct kmeta_image *image, const struct kmeta_filter *filter)
{
	for (size_t i = 0; i < filter->topics.count; i++)
		if (!image_topic_named(image, bytes_of(filter->topics.at[i]->text)))
			return false;
	return filter->topics.count;
}

/* Returns the kinds, as bits, of which a record may remove an entity. */
static unsigned kinds_removed_by(const struct kmeta_record *record)
{
	const struct record_kind *kind = record_kind(record->control, record->type);
	const char *name = kmeta_type_name(record->control, record->type);

	if (!kind || !kind->has_entity || !name)
		return 0;
	if (text_starts_with(name, "REMOVE_") || text_starts_with(name, "UNREGISTER_") ||
	    kind->entity == KMETA_CONFIG || kind->entity == KMETA_QUOTA)
		return kind->entity == KMETA_TOPIC ? PARTIAL_KINDS_OF_TOPIC : 1U << kind->entity;
	return 0;
}

static unsigned kinds_removed_in(const char *log, struct kmeta_range offsets)
{
	const struct kmeta_source_options window = { .size = sizeof(window), .offsets = &offsets };
	struct kmeta_finding ignored; /* then nothing is proven */
	struct kmeta_source *source = NULL;
	struct kmeta_batch batch;
	struct kmeta_record record;
	enum kmeta_status status = kmeta_source_open(&source, log, &window, &ignored);
	unsigned removed = 0;

	while (status == KMETA_OK &&
	       (status = kmeta_source_next(source, &batch, &ignored)) == KMETA_OK)
		for (struct kmeta_cursor cursor = { 0 };
		     kmeta_batch_next(&batch, &cursor, &record, &ignored) == KMETA_OK;)
			if (record.offset >= offsets.first && record.offset <= offsets.last)
				removed |= kinds_removed_by(&record);
	kmeta_source_close(source);
	return status == KMETA_END ? removed : ~0U;
}

/* Two states from the same records lack the same entities, until a record removes one that neither has met. */
bool diff_may_miss_entities(const struct kmeta_image *a, const struct kmeta_image *b,
                            struct diff_scope scope)
{
	const int64_t first = MIN(a->moment.end_offset, b->moment.end_offset),
		      end = MAX(a->moment.end_offset, b->moment.end_offset);

	if ((!partial_lacks_base(a) && !partial_lacks_base(b)) ||
	    (knows_wanted_topics(a, scope.filter) && knows_wanted_topics(b, scope.filter)))
		return false;
	if (!partial_lacks_base(a) || !partial_lacks_base(b) || a->partial_from != b->partial_from)
		return true;
	return first < end &&
	       (!scope.log ||
	        kinds_removed_in(scope.log,
	                         (struct kmeta_range){ MAX(first, a->partial_from), end - 1 }) &
	                scope.kinds);
}
