/* SPDX-License-Identifier: Apache-2.0 */
/* tail.c: finds where the last matching records of a log begin, by reading it backwards. */
#include "core/log/source.h"
#include "core/select/filter.h"
#include "dump.h"

/* Like a member of a crew, a counting dump writes and reports nothing. */
enum kmeta_status dump_find_tail(struct dump *d, struct kmeta_source *backwards,
                                 struct kmeta_finding *why)
{
	const size_t kept = d->common.out.buffer.size;
	const int64_t printed = d->printed, folded = d->folded;
	struct kmeta_batch batch;
	enum kmeta_status status = KMETA_OK;
	bool is_first = true;

	d->threads.is_ahead = d->in.is_counting = d->in.is_backwards = true;
	d->printed = 0;
	d->in.tail_offset = 0;
	d->in.tail_last = INT64_MIN;
	*d->in.tail_file = '\0';
	while ((is_first || d->printed < d->options->tail) &&
	       ((status = kmeta_source_next(backwards, &batch, why)) == KMETA_OK ||
	        status == KMETA_DAMAGED)) {
		struct printed_batch whole = { .batch = &batch };

		if (status != KMETA_OK &&
		    (!source_is_gap(why) ||
		     filter_wants_offsets(d->common.filter, source_sequence(backwards)->gap)))
			dump_keep_passed(d, why);
		if (status != KMETA_OK && !(d->options->salvage && batch.size))
			continue;
		if (is_first && !d->printed)
			d->in.tail_offset = offset_after(batch.last_offset);
		is_first &= status != KMETA_OK;
		whole.damage = status == KMETA_OK ? NULL : why;
		dump_enter_names(d, &batch);
		d->in.tail_last =
			batch.last_offset > d->in.tail_last ? batch.last_offset : d->in.tail_last;
		/* A last offset that has overflowed bounds nothing. */
		if (batch.last_offset < batch.base_offset)
			d->in.tail_last = INT64_MAX;
		dump_records(d, &whole);
		if (status == KMETA_OK)
			dump_no_ops_after(d, backwards, &batch);
		d->common.out.buffer.size = kept;
	}
	/* Corrupt records after the last valid one can be salvaged. */
	if (is_first || d->in.passed.count)
		d->in.tail_last = INT64_MAX;
	/* Records that are lost before the first match might have matched too. */
	if (d->printed < d->options->tail) {
		d->in.tail_offset = INT64_MIN;
		*d->in.tail_file = '\0';
	}
	d->threads.is_ahead = d->in.is_counting = d->in.is_backwards = false;
	d->fold.count = 0;
	d->printed = printed;
	d->folded = folded;
	return status == KMETA_FAILED ? status : KMETA_OK;
}
