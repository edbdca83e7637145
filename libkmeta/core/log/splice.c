/* SPDX-License-Identifier: Apache-2.0 */
/* splice.c: reads a log that is made of parts of several files. */
#include "core/log/splice.h"

#include <string.h>

#include "core/base/finding.h"
#include "core/base/port.h"
#include "core/base/search.h"
#include "core/record/batch.h"

struct splice_reader splice_from(const struct splice *splice, int64_t offset)
{
	if (splice->count && offset < splice->extents[0].base)
		offset = splice->extents[0].base;
	return (struct splice_reader){
		.splice = splice,
		.extent = COUNT_UP_TO(splice->extents, splice->count, end, offset),
		.gap = COUNT_UP_TO(splice->gaps, splice->gaps_count, last, offset - 1)
	};
}

void splice_close(struct splice_reader *r)
{
	if (r->path)
		file_close(&r->file);
	r->path = NULL;
}

static enum kmeta_status describe_gap(struct kmeta_range gap, struct kmeta_finding *why)
{
	if (gap.last == INT64_MAX)
		finding_set(why, KMETA_MISSING_RECORDS,
		            "the end of the log is missing from all inputs");
	else
		finding_set(why, KMETA_MISSING_RECORDS,
		            "records %lld to %lld are missing from all inputs",
		            (long long)gap.first, (long long)gap.last);
	why->offset = gap.first;
	return KMETA_DAMAGED;
}

static void relabel(struct stream *s, struct kmeta_batch *batch, int64_t offset, int32_t epoch)
{
	const uint64_t offset_bytes = htobe64((uint64_t)offset);
	const uint32_t epoch_bytes = htobe32((uint32_t)epoch);

	memcpy(s->window + s->start, &offset_bytes, sizeof(offset_bytes));
	memcpy(s->window + s->start + BATCH_OVERHEAD, &epoch_bytes, sizeof(epoch_bytes));
	batch->base_offset = offset;
	batch->last_offset = offset + batch->count - 1;
	batch->epoch = epoch;
}

static enum kmeta_status read_extent(struct splice_reader *r, const struct splice_part *e,
                                     struct kmeta_batch *batch, struct kmeta_finding *why)
{
	enum kmeta_status status;

	if (r->path != e->path) {
		splice_close(r);
		if (file_open(&r->file, e->path, e->name, &file_whole, true, false, why) !=
		    KMETA_OK)
			return KMETA_FAILED;
		r->path = e->path;
	}
	file_seek(&r->file, e->position + r->done);
	status = file_next(&r->file, batch, why);
	if (status == KMETA_FAILED || (status == KMETA_OK && batch->epoch == e->stored_epoch &&
	                               batch->count > 0 && batch->count <= e->end - r->offset))
		return status;
	finding_set(why, KMETA_CANNOT_READ, "the file changed while being read");
	why->file = e->name;
	why->position = e->position + r->done;
	return KMETA_FAILED;
}

enum kmeta_status splice_next_in(struct splice_reader *r, const struct splice_part *e,
                                 struct kmeta_batch *batch, struct kmeta_finding *why)
{
	r->offset = r->done ? r->offset : e->base;
	if (r->offset == e->end) {
		r->done = 0;
		return KMETA_END;
	}
	if (read_extent(r, e, batch, why) != KMETA_OK)
		return KMETA_FAILED;
	relabel(&r->file.stream, batch, r->offset, e->epoch);
	r->offset += batch->count;
	r->done += batch->size;
	return KMETA_OK;
}

enum kmeta_status splice_next(struct splice_reader *r, struct kmeta_batch *batch,
                              struct kmeta_finding *why)
{
	const struct splice *s = r->splice;

	for (;; r->extent++) {
		const struct splice_part *e = r->extent < s->count ? &s->extents[r->extent] : NULL;
		enum kmeta_status status;

		*batch = (struct kmeta_batch){ 0 };
		if (r->gap < s->gaps_count && (!e || s->gaps[r->gap].first < e->base))
			return describe_gap(s->gaps[r->gap++], why);
		status = e ? splice_next_in(r, e, batch, why) : KMETA_END;
		if (!e || status != KMETA_END)
			return status;
	}
}
