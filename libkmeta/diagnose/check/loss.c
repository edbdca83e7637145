/* SPDX-License-Identifier: Apache-2.0 */
/* loss.c: measures how many bytes and which offsets are lost by damage. */
#include "diagnose/check/loss.h"

#include "core/base/finding.h"

/* Ignores a negative offset from a damaged header. */
static int64_t known(int64_t offset)
{
	return offset < 0 ? -1 : offset;
}

void loss_begin(struct loss *loss, const struct findings *findings, struct loss_edge first,
                int64_t next)
{
	first.offset = known(first.offset);
	loss->hole = (struct hole){
		.open = true, .first = first, .next = known(next), .finding = findings->count
	};
}

static void describe_range(struct kmeta_finding *told, int64_t first, int64_t next)
{
	if (first < 0 && next >= 0)
		finding_append(told, " (offsets below %lld)", (long long)next);
	else if (first >= 0 && next < 0)
		finding_append(told, " (offsets %lld and later)", (long long)first);
	else if (first >= 0 && next == first)
		finding_append(told, ", but no records are missing");
	else if (first >= 0 && next - 1 == first)
		finding_append(told, " (offset %lld)", (long long)first);
	else if (first >= 0 && next > first)
		finding_append(told, " (offsets %lld..%lld)", (long long)first,
		               (long long)next - 1);
}

void loss_end(struct loss *loss, struct findings *findings, int64_t bytes, struct loss_edge next)
{
	const struct hole *hole = &loss->hole;
	struct kmeta_finding *told =
		hole->finding < findings->count ? &findings->at[hole->finding] : NULL;

	loss->hole.open = false;
	loss->awaits_offset = true;
	loss->bytes += bytes;
	loss->gaps++;
	if (told)
		finding_append(told, "; %lld byte%s lost", (long long)bytes, bytes == 1 ? "" : "s");
	if (told && !hole->first.is_doubted && !next.is_doubted)
		describe_range(told, hole->first.offset, known(next.offset));
	if (!next.is_doubted)
		loss_resume(loss, known(next.offset));
}

void loss_resume(struct loss *loss, int64_t next)
{
	const int64_t first = loss->hole.first.offset;

	loss->awaits_offset = false;
	if (first < 0 || (next >= 0 && next <= first))
		return;
	if (loss->first < 0)
		loss->first = first;
	loss->last = next < 0 ? -1 : next - 1;
}

void loss_bound(struct loss *loss, int64_t begin)
{
	if (loss->first < 0 || loss->last >= 0 || begin < 0)
		return;
	if (begin <= loss->first)
		loss->first = -1;
	else
		loss->last = begin - 1;
}
