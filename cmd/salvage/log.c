/* SPDX-License-Identifier: Apache-2.0 */
/* log.c: writes the segments of the combined log. */
#include <stdio.h>
#include <stdlib.h>

#include "base/file_names.h"
#include "salvage.h"

/* SEGMENT_LIMIT: Kafka has 31 bits for positions in a segment. */
enum { WRITE_AT = 1 << 20, SEGMENT_LIMIT = 1 << 30 };

static void segment_name(char name[64], int64_t offset)
{
	snprintf(name, 64, "__cluster_metadata-0/" SEGMENT_NAME, (long long)offset);
}

static enum kmeta_status write_buffer(struct salvage *s, struct kmeta_finding *why)
{
	if (s->buffer.failed)
		return common_fault(why, KMETA_OUT_OF_MEMORY, NULL, "out of memory");
	if (!s->dry_run && !place_write(&s->segment, s->buffer.at, s->buffer.size))
		return place_close_file(&s->segment, why);
	s->buffer.size = 0;
	return KMETA_OK;
}

enum kmeta_status log_end_segment(struct salvage *s, struct kmeta_finding *why)
{
	enum kmeta_status status;

	if (!s->has_segment)
		return KMETA_OK;
	status = write_buffer(s, why);
	s->has_segment = false;
	if (s->dry_run || status != KMETA_OK)
		return status;
	return place_close_file(&s->segment, why);
}

static enum kmeta_status begin_segment(struct salvage *s, int64_t offset, struct kmeta_finding *why)
{
	int64_t *segments = realloc(s->segments, (s->segments_count + 1) * sizeof(*segments));
	char name[64];

	if (!segments)
		return common_fault(why, KMETA_OUT_OF_MEMORY, NULL, "out of memory");
	s->segments = segments;
	segments[s->segments_count++] = offset;
	segment_name(name, offset);
	s->segment_bytes = 0;
	if (!s->dry_run && place_make_file(&s->place, &s->segment, name, why) != KMETA_OK)
		return KMETA_FAILED;
	s->has_segment = true;
	return KMETA_OK;
}

enum kmeta_status log_append(struct salvage *s, const struct kmeta_merge_step *step,
                             struct kmeta_finding *why)
{
	const struct kmeta_batch *batch = &step->batch;
	const bool rolls = !s->has_segment || !batch->position ||
	                   s->segment_bytes + batch->size > SEGMENT_LIMIT;

	if (rolls && (log_end_segment(s, why) != KMETA_OK ||
	              begin_segment(s, batch->base_offset, why) != KMETA_OK))
		return KMETA_FAILED;
	kmeta_buffer_add(&s->buffer, step->bytes.data, step->bytes.size);
	s->segment_bytes += batch->size;
	if (!s->has_log)
		s->begin = batch->base_offset;
	s->has_log = true;
	s->end = batch->last_offset + 1;
	s->epoch = batch->epoch;
	s->time = batch->max_timestamp;
	report_batch(s, step);
	common_progress(&s->common, s->bytes += batch->size, s->merged->bytes);
	return s->buffer.size >= WRITE_AT ? write_buffer(s, why) : KMETA_OK;
}

enum kmeta_status log_drop(struct salvage *s, struct kmeta_finding *why)
{
	const enum kmeta_status status = log_end_segment(s, why);

	for (size_t i = 0; i < s->segments_count && !s->dry_run; i++) {
		char name[64];

		segment_name(name, s->segments[i]);
		place_drop_file(&s->place, name);
	}
	s->segments_count = 0;
	s->has_log = false;
	s->begin = s->end = -1;
	return status;
}
