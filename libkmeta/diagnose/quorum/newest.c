/* SPDX-License-Identifier: Apache-2.0 */
/* newest.c: says which of two logs is the newer one, and where they part. */
#include "diagnose/quorum/newest.h"

#include "core/base/search.h"
#include "core/log/log_walk.h"
#include "core/log/source.h"
#include "core/record/batch.h"

int log_end_order(struct log_end a, struct log_end b)
{
	return order_by(a.epoch, b.epoch, order_by(a.offset, b.offset, 0));
}

enum kmeta_status log_end_past_damage(struct log_end *newest, const struct kmeta_info *info,
                                      const char *path, struct kmeta_finding *why)
{
	struct log_walk w = { .path = path };

	*newest = (struct log_end){ info->last_epoch, info->end_offset };
	while (*info->damage && log_walk_batch(&w)) {
		const struct log_end end = { w.batch.epoch, offset_after(w.batch.last_offset) };

		if (source_belief(w.source) < CONTRADICTED && log_end_order(end, *newest) > 0)
			*newest = end;
	}
	return log_walk_close(&w, why);
}

int kmeta_info_compare(const struct kmeta_info *a, const struct kmeta_info *b)
{
	return log_end_order((struct log_end){ a->last_epoch, a->end_offset },
	                     (struct log_end){ b->last_epoch, b->end_offset });
}

/* The end offset of an epoch. */
static int64_t epoch_end(const struct kmeta_info *info, size_t index)
{
	return index + 1 < info->epochs_count ? info->epochs[index + 1].offset : info->end_offset;
}

int64_t kmeta_info_common(const struct kmeta_info *a, const struct kmeta_info *b)
{
	size_t x = a->epochs_count, y = b->epochs_count;

	while (x > 0 && y > 0) {
		const int32_t one = a->epochs[x - 1].epoch, other = b->epochs[y - 1].epoch;

		if (one == other) {
			const int64_t ends[] = { epoch_end(a, x - 1), epoch_end(b, y - 1) };

			return ends[0] < ends[1] ? ends[0] : ends[1];
		}
		if (one > other)
			x--;
		else
			y--;
	}
	return -1;
}
