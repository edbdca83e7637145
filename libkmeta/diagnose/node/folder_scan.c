/* SPDX-License-Identifier: Apache-2.0 */
/* folder_scan.c: finds where Kafka's LogLoader ends a replica. */
#include "diagnose/node/folder_scan.h"

#include <stdlib.h>
#include <string.h>

#include "cluster/state/side_text.h"
#include "core/base/buffer.h"
#include "core/base/search.h"
#include "core/record/batch.h"

/* ---- files ---- */

enum folder_file folder_file_of(const char *name, int64_t *offset)
{
	enum { DIGITS = 20 };
	static const struct {
		const char *suffix;
		enum folder_file kind;
	} kinds[] = { { ".log", FOLDER_FILE_SEGMENT },
		      { ".index", FOLDER_FILE_INDEX },
		      { ".snapshot", FOLDER_FILE_PRODUCERS },
		      { ".timeindex", FOLDER_FILE_COMPANION },
		      { ".txnindex", FOLDER_FILE_COMPANION } };
	const struct kmeta_bytes number = bytes_at(name, strcspn(name, "."));
	const char *suffix = strrchr(name, '.');
	const bool has_offset = config_long(number, 0, INT64_MAX, offset);
	const char *ending = has_offset && number.size == DIGITS ? name + DIGITS : "";

	if (!strcmp(ending, ".log.swap"))
		return FOLDER_FILE_SWAP;
	if (!strcmp(ending, ".log.deleted"))
		return FOLDER_FILE_RETIRED;
	for (size_t i = 0; suffix && i < sizeof(kinds) / sizeof(kinds[0]); i++) {
		if (strcmp(suffix, kinds[i].suffix) != 0)
			continue;
		if (!has_offset)
			return FOLDER_FILE_ODD;
		return suffix == ending ? kinds[i].kind : FOLDER_FILE_OTHER;
	}
	return FOLDER_FILE_OTHER;
}

/* Until folder_scan_close(), some other files stand among the segments, with size -1. */
struct segment *folder_scan_add(struct folder_scan *scan, enum folder_file kind, int64_t offset,
                                int64_t size)
{
	struct segment *at;

	scan->has_remains |= kind != FOLDER_FILE_OTHER && kind != FOLDER_FILE_RETIRED;
	if (kind == FOLDER_FILE_SWAP && (!scan->swap_start || offset < scan->swap_start))
		scan->swap_start = offset_after(offset);
	if (kind != FOLDER_FILE_SEGMENT && kind != FOLDER_FILE_INDEX &&
	    kind != FOLDER_FILE_RETIRED && kind != FOLDER_FILE_ROTATED)
		return NULL;
	at = array_room(scan->segments, &scan->capacity, scan->count + 1, sizeof(*at));
	scan->failed |= !at;
	if (!at)
		return NULL;
	scan->segments = at;
	at += scan->count;
	*at = (struct segment){ .base = offset,
		                .size = kind == FOLDER_FILE_SEGMENT ? size : -1,
		                .number = scan->count++,
		                .has_index = kind == FOLDER_FILE_INDEX,
		                .is_retired = kind == FOLDER_FILE_RETIRED,
		                .has_rotated = kind == FOLDER_FILE_ROTATED,
		                .tail = NO_LAST_BATCH,
		                .sound = NO_LAST_BATCH };
	return kind == FOLDER_FILE_SEGMENT ? at : NULL;
}

/* Kafka's ProducerStateManager: version, checksum, count, and entries that begin with the id. */
void folder_scan_take_producers(struct folder_scan *scan, int64_t offset,
                                struct kmeta_bytes content)
{
	enum { CRC_AT = 2, CHECKED_FROM = 6, FIRST_ENTRY = 10, ENTRY = 46 };

	if (offset_after(offset) < scan->producers_offset)
		return;
	scan->producers_offset = offset_after(offset);
	scan->producer_id = -1;
	if (content.size < FIRST_ENTRY || content.size >= PRODUCERS_MOST ||
	    wire_get32(content.data + CRC_AT) !=
	            crc32c(content.data + CHECKED_FROM, content.size - CHECKED_FROM))
		return;
	for (size_t at = FIRST_ENTRY; at + ENTRY <= content.size; at += ENTRY)
		if ((int64_t)wire_get64(content.data + at) > scan->producer_id)
			scan->producer_id = (int64_t)wire_get64(content.data + at);
}

/* ---- which segments Kafka checks ---- */

static int by_base_and_number(const void *a, const void *b)
{
	const struct segment *x = a, *y = b;

	return order_by(x->base, y->base, x->number < y->number ? -1 : 1);
}

/* Joins the files with the base offset of file "*at" into one, and moves "*at" past them. */
static struct segment join_companions(const struct folder_scan *scan, size_t *at)
{
	struct segment all = scan->segments[*at];

	while (++*at < scan->count && scan->segments[*at].base == all.base) {
		const struct segment *file = &scan->segments[*at];
		const struct segment before = all;

		if (file->size >= 0)
			all = *file;
		all.has_index = before.has_index || file->has_index;
		all.is_retired = before.is_retired || file->is_retired;
		all.has_rotated = before.has_rotated || file->has_rotated;
	}
	return all;
}

/*
 * Kafka renames a segment and then its indexes before it deletes them, and the cleaner leaves a swap
 * file until it is done. So any other index without a segment shows that somebody else has removed it.
 */
static void merge_companions(struct folder_scan *scan)
{
	int64_t lost_start = -1;
	size_t count = 0;

	for (size_t at = 0; at < scan->count;) {
		const struct segment segment = join_companions(scan, &at);

		scan->has_rotated |= segment.has_rotated;
		if (segment.size >= 0) {
			scan->segments[count++] = segment;
			if (lost_start >= 0)
				scan->lost = (struct offset_range){
					scan->lost.end ? scan->lost.start : lost_start, segment.base
				};
			lost_start = -1;
		} else if (segment.has_rotated) {
			scan->last_orphan = offset_after(segment.base);
		} else if (lost_start < 0 && !segment.is_retired && !scan->swap_start) {
			lost_start = segment.base;
		}
	}
	scan->count = count;
}

/* It also checks a segment whose index it has to write again. */
static bool is_checked_by_kafka(const struct segment *segment)
{
	return segment->size && (!segment->has_index || segment->is_unsynced);
}

int64_t folder_scan_close(struct folder_scan *scan, int64_t recovery_point)
{
	int64_t bytes = 0;

	array_sort(scan->segments, scan->count, sizeof(*scan->segments), by_base_and_number);
	merge_companions(scan);
	for (size_t n = 0; n < scan->count; n++) {
		struct segment *s = &scan->segments[n];
		const bool is_last = n + 1 == scan->count;

		/* After a crash Kafka checks the segment that has the recovery point, and all after it. */
		s->is_unsynced =
			recovery_point != ALL_SYNCED && (is_last || s[1].base > recovery_point);
		/* Of a stopped broker, Kafka would serve a corrupt batch. All segments would take too long. */
		s->is_to_check = is_checked_by_kafka(s) || (s->size && is_last);
		bytes += s->is_to_check ? s->size : 0;
	}
	return bytes;
}

/* ---- the end ---- */

static void read_part(const struct folder_scan *scan, struct segment *segment,
                      enum segment_part part)
{
	if (scan->read)
		scan->read(scan->context, segment, part);
}

/* Returns the last batch of the first "count" segments. Only the newest can be torn, or preallocated. */
static struct last_batch find_last_batch(const struct folder_scan *scan, size_t count)
{
	enum { TRIES = 4 };

	for (size_t tries = 0; count-- > 0 && tries < TRIES;) {
		struct segment *segment = &scan->segments[count];

		if (!segment->size)
			continue;
		read_part(scan, segment, SEGMENT_END);
		if (segment->tail.end_offset >= 0)
			return segment->tail;
		tries++;
	}
	return NO_LAST_BATCH;
}

static void take_producer_id(struct folder_end *end, int64_t id)
{
	end->producer_id = id > end->producer_id ? id : end->producer_id;
}

/* "base" is that of the last segment, which may be empty. */
static void end_at_batch(struct folder_end *end, struct last_batch last, int64_t base)
{
	end->offset = last.end_offset > base ? last.end_offset : base;
	end->epoch = last.epoch;
	end->time = last.time;
	take_producer_id(end, last.producer_id);
}

/* It reads a copy, since the scan may end before the tail. */
static bool is_sparse(const struct folder_scan *scan, struct segment segment)
{
	if (segment.size)
		read_part(scan, &segment, SEGMENT_HEADERS);
	return segment.is_sparse;
}

/*
 * Sets "gaps", and what "end" has about them. A segment whose end is unknown proves nothing: retention
 * may just have deleted it.
 */
static void find_gaps(struct folder_scan *scan, struct folder_end *end)
{
	const struct segment *after_gap = nullptr; /* its headers were read for the last gap */
	bool is_cut = false;

	for (size_t n = 0; n + 1 < scan->count; n++) {
		struct segment *s = &scan->segments[n];
		struct offset_range gap;

		if (s->size)
			read_part(scan, s, SEGMENT_END);
		gap = (struct offset_range){ s->size ? s->tail.end_offset : s->base, s[1].base };
		is_cut |= s->is_corrupt && s->is_unsynced;
		if (gap.start < 0 || range_is_empty(gap))
			continue;
		end->is_sparse = end->is_sparse || scan->swap_start ||
		                 (s != after_gap && is_sparse(scan, *s)) || is_sparse(scan, s[1]);
		after_gap = s + 1;
		end->gap =
			(struct offset_range){ end->gap.end ? end->gap.start : gap.start, gap.end };
		if (!is_cut)
			buffer_add(&scan->gaps, &gap, sizeof(gap));
	}
	scan->failed |= scan->gaps.failed;
	if (end->is_sparse)
		scan->gaps.size = 0;
}

/* After copytruncate, Kafka writes on behind zeros, so the tail looks sound. A torn tail is no such loss. */
static bool has_broken_rotated_segment(const struct folder_scan *scan)
{
	for (struct segment *s = scan->segments; s < scan->segments + scan->count; s++) {
		int64_t sound_end;

		if (!s->has_rotated)
			continue;
		read_part(scan, s, SEGMENT_WHOLE);
		sound_end = s->sound.end_offset;
		read_part(scan, s, SEGMENT_END);
		if (sound_end < 0 || sound_end < s->tail.end_offset)
			return true;
	}
	return false;
}

struct folder_end folder_scan_tail(struct folder_scan *scan)
{
	struct folder_end end = FOLDER_END_UNKNOWN;

	if (scan->producers_offset)
		end.producer_id = scan->producer_id;
	end.has_no_segment = !scan->count;
	end.has_remains = !scan->count && scan->has_remains;
	end.is_rotated = scan->has_rotated;
	end.lost = scan->lost;
	if (!scan->count)
		return end;
	end.start = scan->swap_start && scan->swap_start <= scan->segments->base
	                    ? scan->swap_start - 1
	                    : scan->segments->base;
	for (size_t n = 0; n < scan->count; n++)
		end.bytes += scan->segments[n].size;
	find_gaps(scan, &end);
	end_at_batch(&end, find_last_batch(scan, scan->count),
	             scan->segments[scan->count - 1].base);
	end.is_rotated = scan->last_orphan > end.offset || has_broken_rotated_segment(scan);
	return end;
}

struct folder_end folder_scan_load(const struct folder_scan *scan, struct folder_end tail)
{
	struct folder_end end = tail;

	for (size_t n = 0; n < scan->count; n++) {
		struct segment *segment = &scan->segments[n];

		if (!segment->is_to_check)
			continue;
		read_part(scan, segment, SEGMENT_WHOLE);
		take_producer_id(&end, segment->sound.producer_id);
		if (!segment->is_corrupt)
			continue;
		if (!is_checked_by_kafka(segment) ||
		    (n + 1 < scan->count && !segment->is_unsynced)) {
			end.has_hole |= segment->sound.end_offset < tail.offset;
			continue;
		}
		end_at_batch(&end,
		             segment->sound.end_offset >= 0 ? segment->sound
		                                            : find_last_batch(scan, n),
		             segment->base);
		break;
	}
	return end;
}

void folder_scan_reset(struct folder_scan *scan)
{
	*scan = (struct folder_scan){ .read = scan->read,
		                      .context = scan->context,
		                      .segments = scan->segments,
		                      .capacity = scan->capacity,
		                      .gaps = scan->gaps,
		                      .failed = scan->failed };
	scan->gaps.size = 0;
}

void folder_scan_release(struct folder_scan *scan)
{
	free(scan->segments);
	kmeta_buffer_release(&scan->gaps);
	*scan = (struct folder_scan){ 0 };
}
