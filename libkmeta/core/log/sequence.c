/* SPDX-License-Identifier: Apache-2.0 */
/* sequence.c: follows the headers of the batches that a reader passes, and tells which records are missing. */
#include "core/log/sequence.h"

#include <sys/param.h>

#include "core/base/finding.h"
#include "core/log/belief.h"
#include "core/log/fetch_note.h"
#include "core/log/spool.h"

void sequence_begin(struct sequence *s, struct file_window asked)
{
	*s = (struct sequence){ .asked = asked, .skipped_end = -1 };
	s->first = s->before = s->next = LOG_MARK_UNKNOWN;
}

/* A clock may go back, so the ends come in any order. */
static bool may_lie_within(struct kmeta_range asked, int64_t a, int64_t b)
{
	return (a >= asked.first || b >= asked.first) && (a <= asked.last || b <= asked.last);
}

bool sequence_lacks(struct sequence *s, struct log_mark at, const char *file, int64_t position,
                    struct kmeta_finding *why)
{
	const struct log_mark from = s->before = s->next;

	if (from.offset < 0 || at.offset <= from.offset)
		return false;
	s->next = at;
	if (!may_lie_within(s->asked.offsets, from.offset, at.offset - 1) ||
	    !may_lie_within(s->asked.times, from.time, at.time) ||
	    !may_lie_within(s->asked.epochs, from.epoch, at.epoch))
		return false;
	/* An excerpt lacks records on purpose. */
	s->is_excerpt = s->is_excerpt || spool_has_mark(file, SPOOL_EXCERPT);
	if (s->is_excerpt)
		return false;
	s->gap = (struct kmeta_range){ from.offset, at.offset - 1 };
	belief_describe_jump(why, KMETA_OFFSET_GAP, from.offset, at.offset,
	                     !from.is_doubted && !at.is_doubted);
	finding_locate(why, file, position, at.offset);
	gaps_excuse(why, s->gap.first, s->gap.last);
	return true;
}

void sequence_pass(struct sequence *s, const struct kmeta_batch *batch, bool is_doubted)
{
	struct kmeta_seam seam = { 0 };
	const bool is_control = batch->records.size > 0;

	if (is_control && !batch->position)
		s->is_in_checkpoint |= kmeta_seam_take(&seam, batch) == KMETA_SIDE_CHECKPOINT;
	if (s->first.offset < 0 && !s->is_in_checkpoint)
		s->first = log_mark_before(batch);
	s->next = log_mark_after(batch, is_doubted);
	/* A log may follow a checkpoint, and has other offsets. */
	if (is_control && kmeta_batch_is_footer(batch))
		sequence_lose(s);
}

void sequence_lose(struct sequence *s)
{
	s->before = s->next = LOG_MARK_UNKNOWN;
	s->is_in_checkpoint = false;
}

static bool has_only_no_ops(const struct kmeta_batch *batch)
{
	struct kmeta_finding ignored; /* a corrupt record may be anything */
	struct kmeta_cursor cursor = {};
	struct kmeta_record record;
	enum kmeta_status status;

	do
		status = kmeta_batch_next(batch, &cursor, &record, &ignored);
	while (status == KMETA_OK && !record.control && record.type == KMETA_NO_OP_RECORD);
	return status == KMETA_END;
}

void clock_trace_pass(struct clock_trace *t, const struct kmeta_batch *batch)
{
	if (batch->max_timestamp < t->last)
		t->back = batch->base_offset;
	t->last = batch->max_timestamp;
	t->highest = MAX(t->highest, batch->max_timestamp);
	if ((t->due && batch->base_offset != t->due) || !has_only_no_ops(batch))
		t->changed = t->highest;
	t->due = offset_after(batch->last_offset);
}
