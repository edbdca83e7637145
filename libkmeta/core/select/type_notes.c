/* SPDX-License-Identifier: Apache-2.0 */
/* type_notes.c: names the record types that a filter omits, although its words seem to mean them. */
#include "core/select/type_notes.h"

#include "core/base/buffer.h"
#include "core/record/batch.h"
#include "core/record/kind.h"
#include "core/select/filter.h"

static const struct {
	uint64_t replaced, successor;
} successions[] = {
	{ TYPE_BIT(FENCE_BROKER) | TYPE_BIT(UNFENCE_BROKER), TYPE_BIT(BROKER_REGISTRATION_CHANGE) },
	{ TYPE_BIT(ACCESS_CONTROL), TYPE_BIT(ACCESS_CONTROL_ENTRY) },
	{ TYPE_BIT(REMOVE_FEATURE_LEVEL), TYPE_BIT(FEATURE_LEVEL) },
};

enum { SUCCESSIONS = sizeof(successions) / sizeof(successions[0]) };

uint64_t type_notes_replaced(const struct kmeta_filter *filter)
{
	uint64_t replaced = 0;

	for (size_t i = 0; i < SUCCESSIONS; i++)
		if (!(filter->types.metadata & successions[i].successor))
			replaced |= filter->types.metadata & successions[i].replaced;
	return replaced & ~filter->not_types.metadata;
}

static void put_type_list(struct kmeta_buffer *out, const char *before, uint64_t types)
{
	for (; types; types &= types - 1, before = ",") {
		const char *name = kmeta_type_name(false, __builtin_ctzll(types));

		buffer_format(out, "%s%.*s", before, (int)kind_type_size(name), name);
	}
}

void type_notes_put(struct kmeta_buffer *out, uint64_t replaced)
{
	for (size_t i = 0; i < SUCCESSIONS; i++) {
		if (!(replaced & successions[i].replaced))
			continue;
		put_type_list(out, "add the type ", successions[i].successor);
		put_type_list(out, ", which Kafka 3.3 and later write instead of ",
		              replaced & successions[i].replaced);
		buffer_char(out, '\n');
	}
}
