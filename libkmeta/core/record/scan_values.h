/* SPDX-License-Identifier: Apache-2.0 */
/* scan_values.h: the loop of a scan. It is inline, so that a caller stores each value where it needs it. */
#ifndef KMETA_RECORD_SCAN_VALUES_H
#define KMETA_RECORD_SCAN_VALUES_H

#include "core/record/scan.h"

enum { SCAN_STRING_LIMIT = 32767 /* Kafka's limit */ };

/* Gets a value, and the index of its field in the schema. */
typedef void scan_take(void *context, size_t field, struct kmeta_bytes value);

/* Returns the end of what it read, or NULL: decode the record. */
static inline const uint8_t *scan_value(const struct scan_step *step, const uint8_t *at,
                                        const uint8_t *end, struct kmeta_bytes *value)
{
	size_t size = step->size;

	if (step->form >= SCAN_TEXT) {
		at = wire_small(at, end, &size);
		/* A compact length of 0 means null. */
		if (!at || !size)
			return NULL;
		size = (size - 1) * step->size;
		if (step->form == SCAN_TEXT && size > SCAN_STRING_LIMIT)
			return NULL;
	}
	if (size > (size_t)(end - at) || (step->form == SCAN_BOOL && *at > 1))
		return NULL;
	*value = (struct kmeta_bytes){ at, size };
	return at + size;
}

/* Kafka never writes a tagged field that holds its default. */
static inline bool holds_default(const struct scan_step *step, struct kmeta_bytes value)
{
	if (step->defaults_to_null)
		return false;
	if (step->form >= SCAN_TEXT)
		return !value.size;
	return step->form != SCAN_ID && scan_number(step, value.data) == step->default_value;
}

/* Tags must be in rising order, as Kafka writes them. */
__attribute__((always_inline)) static inline bool scan_tags(const struct scan_plan *plan,
                                                            const uint8_t *at, const uint8_t *end,
                                                            scan_take *take, void *context)
{
	size_t count, size, lowest = 0;

	at = wire_small(at, end, &count);
	for (; at && count; count--) {
		const size_t tag = at < end ? *at : SCAN_TAGS;
		struct kmeta_bytes value;
		size_t i;

		if (tag < lowest || tag >= SCAN_TAGS)
			return false;
		lowest = tag + 1;
		i = plan->tagged[tag];
		at = wire_small(at + 1, end, &size);
		if (!i || !at || size > (size_t)(end - at) ||
		    scan_value(&plan->steps[i], at, at + size, &value) != at + size ||
		    holds_default(&plan->steps[i], value))
			return false;
		take(context, i, value);
		at += size;
	}
	return at == end;
}

/* Does the same as scan_record(). "take" does not get the fields before "first", which have a constant size. */
__attribute__((always_inline)) static inline bool scan_values(const struct scan_plan *plan,
                                                              const struct kmeta_record *record,
                                                              size_t first, scan_take *take,
                                                              void *context)
{
	const uint8_t *at = record->value.data + record->body;
	const uint8_t *const end = record->value.data + record->value.size;
	struct kmeta_bytes value;

	if (end - at < plan->fixed_size)
		return false;
	for (size_t i = 0; i < plan->fixed; i++) {
		if (i >= first)
			take(context, i, (struct kmeta_bytes){ at, plan->steps[i].size });
		at += plan->steps[i].size;
	}
	for (size_t i = plan->fixed; i < plan->untagged_end; i++) {
		if (plan->steps[i].is_tagged)
			continue;
		at = scan_value(&plan->steps[i], at, end, &value);
		if (!at)
			return false;
		take(context, i, value);
	}
	return scan_tags(plan, at, end, take, context);
}

#endif
