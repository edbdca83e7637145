/* SPDX-License-Identifier: Apache-2.0 */
/* no_ops.c: skips, folds or prints a run of no-ops without decoding each. */
#include "core/base/buffer.h"
#include "core/log/source.h"
#include "core/print/json.h"
#include "core/record/batch.h"
#include "core/select/filter.h"
#include "dump.h"

/* A shorter run is not worth waiting for the other threads. */
enum { LONG_NO_OP_RUN = 64 };

static bool refuses_no_ops(const struct kmeta_filter *filter)
{
	return filter->topics.count || filter->partitions.count || filter->brokers.count ||
	       filter_refused_types(filter) >> KMETA_NO_OP_RECORD & 1;
}

/* True if all no-ops that the source returns are treated alike. It applies only the hull of ranges. */
static bool treats_no_ops_alike(const struct dump *d)
{
	const struct kmeta_filter *filter = d->common.filter;
	const size_t ranges = d->input->origin == ORIGIN_PIPE ? 0 : 1;

	return filter->offsets.count <= ranges && filter->times.count <= ranges &&
	       filter->since_time == INT64_MIN && d->max_bytes < 0 && d->format != DUMP_KAFKA &&
	       !(d->common.flags & KMETA_SHOW_BATCH);
}

/* Lines of JSON differ only before the epoch. False: nothing was printed. */
static bool print_no_ops_as_json(struct dump *d, const struct kmeta_batch *batch,
                                 const struct kmeta_record *record, const struct no_op *run,
                                 size_t count)
{
	struct kmeta_buffer *out = &d->common.out.buffer, *line = &d->search;
	size_t head;

	line->size = 0;
	json_offset(line, record->offset);
	json_timestamp(line, record->timestamp);
	head = line->size;
	line->size = 0;
	if (!crew_catch_up(d) ||
	    !kmeta_printer_record(d->printer, line, &d->dialect, batch, record, d->topics) ||
	    line->failed)
		return false;
	for (size_t i = 0; i < count; i++) {
		json_offset(out, record->offset + 1 + (int64_t)i);
		json_timestamp(out, run[i].time);
		buffer_add(out, line->at + head, line->size - head);
	}
	d->printed += (int64_t)count;
	output_drain(&d->common.out);
	return true;
}

static size_t print_no_op_run(struct dump *d, struct kmeta_source *source, struct kmeta_batch batch,
                              const struct kmeta_record *record)
{
	struct no_op run[NO_OPS_AT_ONCE];
	const size_t count = source_take_no_ops(source, run);

	if (count >= LONG_NO_OP_RUN && d->format == DUMP_JSON && d->limit < 0 && !d->matcher &&
	    print_no_ops_as_json(d, &batch, record, run, count))
		return count;
	for (size_t i = 0; i < count && !d->ended && !dump_is_done(d); i++) {
		no_ops_advance(&batch, run + i, 1);
		crew_take(d, &batch);
	}
	return count;
}

void dump_no_ops_after(struct dump *d, struct kmeta_source *source, const struct kmeta_batch *batch)
{
	struct kmeta_dialect dialect = d->dialect;
	struct kmeta_cursor cursor = { 0 };
	struct kmeta_finding ignored; /* then each record is reported */
	struct kmeta_record record;
	int64_t count = 0;

	if (batch->size != NO_OP_BATCH || dump_is_done(d) || !treats_no_ops_alike(d) ||
	    kmeta_batch_next(batch, &cursor, &record, &ignored) != KMETA_OK ||
	    kmeta_decode(&dialect, &record, &d->fields, &ignored) != KMETA_OK)
		return;
	if (refuses_no_ops(d->common.filter)) {
		count = (int64_t)source_take_no_ops(source, NULL);
		d->refused += count * NO_OP_BATCH;
	} else if (!kmeta_filter_record(d->common.filter, batch, &record)) {
		return;
	} else if (d->fold.count) {
		count = (int64_t)source_take_no_ops(source, NULL);
		d->fold.count += count;
		d->fold.last_offset += d->reverse ? -count : count;
	} else if (!d->reverse) {
		count = (int64_t)print_no_op_run(d, source, *batch, &record);
	}
	if (count && !d->reverse)
		d->next_offset = offset_after(batch->last_offset + count);
}
