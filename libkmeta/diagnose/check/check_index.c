/* SPDX-License-Identifier: Apache-2.0 */
/* check_index.c: compares the offset index and time index of a segment with its batches. */
#include "diagnose/check/check_index.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/buffer.h"
#include "core/base/port.h"
#include "core/base/wire.h"
#include "core/log/logdir.h"
#include "diagnose/node/disk.h"

enum { OFFSET_ENTRY = 8, TIME_ENTRY = 12, LAST_NUMBER = 4 };

/* ---- entries ---- */

static void drop_index(struct index_file *file)
{
	file->waiting = false;
	stream_close(&file->stream);
	file->open = false;
}

/*
 * Kafka truncates the index of its active segment by lowering a count in memory, and the bytes stay.
 * Only that index is still preallocated.
 */
static bool may_have_stale_entries(const struct index_file *file)
{
	const struct anchor end = anchor_read(file->stream.fd, file->stream.size - OFFSET_ENTRY);
	char home[PATH_MAX];

	snprintf(home, sizeof(home), "%.*s..", (int)(port_basename(file->path) - file->path),
	         file->path);
	return end.size && bytes_are_zero(end.bytes, end.size) && logdir_has_lock(home, ".lock");
}

/* Reports the first fault of an index and ignores the rest of it. */
static void object(struct index_check *c, struct index_file *file, const char *message)
{
	if (!may_have_stale_entries(file))
		findings_add(c->findings, KMETA_BAD_INDEX, file->path, file->position, -1, "%s",
		             message);
	drop_index(file);
}

static void take_entry(struct index_check *c, struct index_file *file, const uint8_t *at,
                       bool times)
{
	file->last_first = file->first;
	file->last_second = file->second;
	if (times) {
		file->first = (int64_t)wire_get64(at);
		file->second = c->base + (int32_t)wire_get32(at + 8);
	} else {
		file->first = c->base + (int32_t)wire_get32(at);
		file->second = (int32_t)wire_get32(at + 4);
	}
}

/* Moves to the next entry. A preallocated index ends at its zeros, which may begin in a half-written entry. */
static void next_entry(struct index_check *c, struct index_file *file, bool times)
{
	const size_t size = times ? TIME_ENTRY : OFFSET_ENTRY;
	const uint8_t *at;
	size_t have;

	file->waiting = false;
	if (!file->open)
		return;
	file->position = file->stream.position;
	have = stream_need(&file->stream, 2 * size);
	if (have < size && stream_failure(&file->stream)) {
		findings_keep(c->findings, stream_failure(&file->stream));
		drop_index(file);
		return;
	}
	at = stream_at(&file->stream);
	if (bytes_are_zero(at, have < size ? have : size) ||
	    (have >= 2 * size && bytes_are_zero(at + size - LAST_NUMBER, LAST_NUMBER + size)))
		return;
	if (have < size) {
		object(c, file, "the index size is not a multiple of the entry size");
		return;
	}
	take_entry(c, file, at, times);
	stream_skip(&file->stream, (int64_t)size);
	file->waiting = true;
	if (file->position && (file->first <= file->last_first || file->second < file->last_second))
		object(c, file, "the index entries are not in ascending order");
}

/* ---- files ---- */

static void open_index(struct index_check *c, struct index_file *file, const char *segment,
                       const char *suffix, size_t entry)
{
	const size_t size = strlen(segment) - strlen("log");
	struct kmeta_finding why;

	file->path = malloc(size + strlen(suffix) + 1);
	if (!file->path) {
		c->findings->failed = true;
		return;
	}
	memcpy(file->path, segment, size);
	strcpy(file->path + size, suffix);
	file->open = stream_open(&file->stream, file->path, file->path, true, &why) == KMETA_OK;
	if (!file->open && why.system_error != ENOENT)
		findings_keep(c->findings, &why);
	if (file->open && file->stream.size % (int64_t)entry)
		object(c, file, "the index size is not a multiple of the entry size");
}

void index_check_open(struct index_check *c, const char *segment, struct findings *findings)
{
	*c = (struct index_check){ .findings = findings, .latest = INT64_MIN };
	if (!text_ends_with(segment, ".log") || !logdir_segment_name(segment, &c->base))
		return;
	open_index(c, &c->offsets, segment, "index", OFFSET_ENTRY);
	open_index(c, &c->times, segment, "timeindex", TIME_ENTRY);
	next_entry(c, &c->offsets, false);
	next_entry(c, &c->times, true);
}

void index_check_batch(struct index_check *c, const struct kmeta_batch *batch)
{
	if (batch->max_timestamp > c->latest)
		c->latest = batch->max_timestamp;
	while (c->offsets.waiting && c->offsets.second <= batch->position) {
		if (c->offsets.second != batch->position)
			object(c, &c->offsets, "an index entry points into the middle of a batch");
		else if (c->offsets.first != batch->last_offset)
			object(c, &c->offsets,
			       "an index entry does not match the offset of its batch");
		next_entry(c, &c->offsets, false);
	}
	while (c->times.waiting && c->times.second <= batch->last_offset) {
		if (c->times.first > c->latest)
			object(c, &c->times,
			       "a time index entry has a timestamp later than any record up to "
			       "its offset");
		next_entry(c, &c->times, true);
	}
}

int64_t index_check_distance(const struct index_check *c, const struct kmeta_batch *batch)
{
	const int64_t to_offset = c->offsets.waiting
	                                  ? (c->offsets.second - batch->position) / batch->size
	                                  : INT64_MAX;
	const int64_t to_time =
		(c->times.waiting ? c->times.second : INT64_MAX) - batch->last_offset;

	return to_offset < to_time ? to_offset : to_time;
}

static void close_index(struct index_check *c, struct index_file *file, bool damaged,
                        const char *message)
{
	if (file->waiting && !damaged)
		object(c, file, message);
	if (file->open)
		drop_index(file);
}

void index_check_close(struct index_check *c, bool damaged)
{
	close_index(c, &c->offsets, damaged, "an index entry points past the end of the segment");
	close_index(c, &c->times, damaged, "a time index entry is past the segment's last offset");
}

bool index_ends_by(const char *segment, int64_t position)
{
	struct findings findings = { .limit = 1 };
	struct index_check c;
	bool ends;

	index_check_open(&c, segment, &findings);
	while (c.offsets.waiting && c.offsets.second <= position)
		next_entry(&c, &c.offsets, false);
	ends = !c.offsets.waiting && !findings.count && !findings.failed;
	index_check_close(&c, true);
	free(c.offsets.path);
	free(c.times.path);
	findings_release(&findings);
	return ends;
}
