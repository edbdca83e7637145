/* SPDX-License-Identifier: Apache-2.0 */
/* unknown.c: counts what a newer release or another distribution wrote, so that it is said once. */
#include "core/base/unknown.h"

#include <stdio.h>

#include "core/base/buffer.h"

bool unknown_count(struct unknown_tally *t, const struct kmeta_finding *finding, int64_t count)
{
	size_t kind = 0;

	if (!unknown_is_code(finding->code))
		return false;
	while (kind < t->kinds.count && strcmp(t->kinds.at[kind].message, finding->message) != 0)
		kind++;
	t->kinds.limit = UNKNOWN_KINDS;
	if (kind == t->kinds.count)
		findings_keep_copy(&t->kinds, finding);
	if (kind < t->kinds.count)
		t->counts[kind] += count;
	return kind < t->kinds.count;
}

struct kmeta_finding unknown_finding(const struct unknown_tally *t, size_t kind)
{
	const struct kmeta_finding *first = &t->kinds.at[kind];
	const long long count = t->counts[kind];
	struct kmeta_finding all = *first;

	if (count > 1 && first->code == KMETA_UNKNOWN_RECORD)
		snprintf(all.message, sizeof(all.message), "%lld records were not applied (%.400s)",
		         count, first->message);
	else if (count > 1)
		snprintf(all.message, sizeof(all.message), "%.400s (%lld records)", first->message,
		         count);
	return all;
}

void unknown_put(struct kmeta_buffer *out, const struct unknown_tally *t)
{
	enum { NAMED = 3 };

	for (size_t kind = 0; kind < t->kinds.count && kind < NAMED; kind++) {
		const struct kmeta_finding finding = unknown_finding(t, kind);

		buffer_format(out, "%s%s", kind ? "; " : "", finding.message);
	}
	if (t->kinds.count > NAMED)
		buffer_format(out, "; and %zu more", t->kinds.count - NAMED);
}
