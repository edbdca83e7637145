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

/* After a crash Kafka checks the segment that has the recovery point, and all after it. */
static bool is_unsynced(const struct folder_scan *scan, size_t n, int64_t recovery_point)
{
	return recovery_point != ALL_SYNCED &&
	       (n + 1 == scan->count || scan->segments[n + 1].base > recovery_point);
}

/* It also checks a segment whose index it has to write again. */
static bool is_checked_by_kafka(const struct folder_scan *scan, size_t n, int64_t recovery_point)
{
	return scan->segments[n].size &&
	       (!scan->segments[n].has_index || is_unsynced(scan, n, recovery_point));
}

/* Of a stopped broker, Kafka would serve a corrupt batch. All segments would take too long. */
static bool is_checked(const struct folder_scan *scan, size_t n, int64_t recovery_point)
{
	return is_checked_by_kafka(scan, n, recovery_point) ||
	       (scan->segments[n].size && n + 1 == scan->count);
}

int64_t folder_scan_close(struct folder_scan *scan, int64_t recovery_point)
{
	int64_t bytes = 0;

	array_sort(scan->segments, scan->count, sizeof(*scan->segments), by_base_and_number);
	merge_companions(scan);
	for (size_t n = 0; n < scan->count; n++) {
		scan->segments[n].is_to_check = is_checked(scan, n, recovery_point);
		bytes += scan->segments[n].is_to_check ? scan->segments[n].size : 0;
	}
	return bytes;
}

/* ---- the end ---- */

/* Returns the last batch of the first "count" segments. Only the newest can be torn, or preallocated. */
static struct last_batch find_last_batch(const struct folder_scan *scan, size_t count)
{
	enum { TRIES = 4 };

	for (size_t tries = 0; count-- > 0 && tries < TRIES;) {
		struct segment *segment = &scan->segments[count];

		if (!segment->size)
			continue;
		if (scan->read)
			scan->read(scan->context, segment, false);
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

/* A segment whose end is unknown proves nothing: retention may just have deleted it. */
static struct offset_range find_gap_of_segments(const struct folder_scan *scan)
{
	struct offset_range gap = { 0 };

	for (size_t n = 0; n + 1 < scan->count; n++) {
		struct segment *segment = &scan->segments[n];
		int64_t end;

		if (scan->read && segment->size)
			scan->read(scan->context, segment, false);
		end = segment->size ? segment->tail.end_offset : segment->base;
		if (end >= 0 && end < segment[1].base)
			gap = (struct offset_range){ gap.end ? gap.start : end, segment[1].base };
	}
	return gap;
}

/* After copytruncate, Kafka writes on behind zeros, so the tail looks sound. A torn tail is no such loss. */
static bool has_broken_rotated_segment(const struct folder_scan *scan)
{
	for (struct segment *s = scan->segments; s < scan->segments + scan->count; s++) {
		int64_t sound_end;

		if (!s->has_rotated)
			continue;
		if (scan->read)
			scan->read(scan->context, s, true);
		sound_end = s->sound.end_offset;
		if (scan->read)
			scan->read(scan->context, s, false);
		if (sound_end < 0 || sound_end < s->tail.end_offset)
			return true;
	}
	return false;
}

struct folder_end folder_scan_tail(const struct folder_scan *scan, bool finds_gap)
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
	if (finds_gap || scan->has_rotated)
		end.gap = find_gap_of_segments(scan);
	end_at_batch(&end, find_last_batch(scan, scan->count),
	             scan->segments[scan->count - 1].base);
	end.is_rotated = scan->last_orphan > end.offset || has_broken_rotated_segment(scan);
	return end;
}

struct folder_end folder_scan_load(const struct folder_scan *scan, int64_t recovery_point,
                                   struct folder_end tail)
{
	struct folder_end end = tail;

	for (size_t n = 0; n < scan->count; n++) {
		struct segment *segment = &scan->segments[n];

		if (!segment->is_to_check)
			continue;
		if (scan->read)
			scan->read(scan->context, segment, true);
		take_producer_id(&end, segment->sound.producer_id);
		if (!segment->is_corrupt)
			continue;
		if (!is_checked_by_kafka(scan, n, recovery_point) ||
		    (n + 1 < scan->count && !is_unsynced(scan, n, recovery_point))) {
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
		                      .failed = scan->failed };
}

void folder_scan_release(struct folder_scan *scan)
{
	free(scan->segments);
	*scan = (struct folder_scan){ 0 };
}
