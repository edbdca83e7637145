/* SPDX-License-Identifier: Apache-2.0 */
/*
 * input_end.c: measures where the inputs' metadata log ends, in terms that a shell can compare.
 *
 * All nodes store the same bytes for a batch, but each rolls its segments by its own clock. So what
 * counts is the number of bytes from the start of a segment to the end of the log.
 */
#include <sys/stat.h>

#include "core/base/search.h"
#include "core/log/log_walk.h"
#include "repair/merge/merge_disks.h"
#include "repair/recovery/recovery.h"

/* Returns the position after the log's last batch, where a crash may have left more. -1: it is not here. */
static int64_t find_end_position(const char *segment, const struct plan_log_end *end)
{
	const struct kmeta_range last = { end->offset - 1, end->offset - 1 };
	struct log_walk w = { .path = segment, .window.offsets = &last };
	int64_t position = -1;

	while (position < 0 && log_walk_batch(&w))
		if (w.batch.last_offset == last.last && w.batch.epoch == end->epoch)
			position = w.batch.position + w.batch.size;
	/* After a failure, the check says that it cannot compare. */
	log_walk_close(&w);
	return position;
}

static void add_tail(struct plan *p, int64_t offset, int64_t bytes)
{
	p->failed |= !ARRAY_APPEND(p->end.at, p->end.count, p->end.capacity,
	                           (struct plan_tail){ offset, bytes });
}

static void add_tails_of(struct plan *p, const struct logdir_files *segments)
{
	int64_t bytes = 0;
	struct stat st;

	for (size_t n = segments->count; n-- > 0;) {
		const struct logdir_file *segment = &segments->at[n];

		if (segment->offset >= p->end.offset)
			continue;
		if (stat(segment->path, &st) < 0 || !S_ISREG(st.st_mode))
			return;
		bytes += bytes ? st.st_size : find_end_position(segment->path, &p->end);
		if (bytes < 0)
			return;
		add_tail(p, segment->offset, bytes);
	}
}

/* An input that has lost a segment counts too few bytes. */
static int by_offset_then_longest(const void *one, const void *other)
{
	const struct plan_tail *a = one, *b = other;

	return order_by(a->offset, b->offset, order_by(b->bytes, a->bytes, 0));
}

void recovery_measure_inputs(struct recovery *s)
{
	struct plan *p = &s->result.plan;
	const struct kmeta_moment last = kmeta_image_moment(s->latest ? s->latest : s->state);
	const struct kmeta_merge_copy *newest =
		s->merge ? copy_of_log(s, merge_newest_copy(s->merge)) : NULL;

	p->end.epoch = newest ? newest->last_epoch : last.epoch;
	p->end.offset = newest ? newest->end_offset : last.end_offset;
	add_tail(p, p->end.offset, 0);
	FOR_EACH_DISK (disk, s->logs)
		if (disk->log_bytes > 0 && !disk->text.files)
			add_tails_of(p, &disk->files.segments);
	array_sort(p->end.at, p->end.count, sizeof(*p->end.at), by_offset_then_longest);
}
