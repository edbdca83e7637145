/* SPDX-License-Identifier: Apache-2.0 */
/* file.c: reads and checks the batches of one file, and finds the next sound batch after damage. */
#include "core/log/file.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <time.h>

#include "core/base/buffer.h"
#include "core/base/directory.h"
#include "core/base/finding.h"
#include "core/base/port.h"
#include "core/log/foreign.h"
#include "core/log/names.h"
#include "core/record/batch.h"

enum {
	SCAN_CHUNK = 64 << 10,
	UNPACKED_KEPT = 16 << 20,
	BISECT_ENOUGH = 512 << 10, /* reading so many bytes is faster than bisecting */
	SEEK_BUDGET = 8 << 20,     /* Kafka writes no larger batch */
	PLACE_ENOUGH = 1 << 20,    /* longer unreadable ranges are reported once they are skipped */
	ZEROS_ENOUGH = 1 << 30,    /* as a segment by default: no data follows more zeros */
	BEYOND_ENOUGH = 2          /* batches past the range: one may have a flipped bit */
};

const struct file_window file_whole = { { INT64_MIN, INT64_MAX },
	                                { INT64_MIN, INT64_MAX },
	                                { INT64_MIN, INT64_MAX } };

/*
 * Limits for a search through hostile input: it may compute checksums of SCAN_START bytes, and of
 * SCAN_COST bytes more for each byte that it has passed.
 */
#define SCAN_COST  ((uint64_t)64)
#define SCAN_START ((uint64_t)1 << 30)

enum kmeta_status file_open(struct log_file *f, const char *path, const char *name,
                            const struct file_window *wanted, bool member, bool growing,
                            struct kmeta_finding *why)
{
	*f = (struct log_file){ .wanted = wanted, .growing = growing, .next_offset = -1 };
	beliefs_begin(&f->beliefs, name);
	return stream_open(&f->stream, path, name, member, why);
}

void file_close(struct log_file *f)
{
	stream_close(&f->stream);
	kmeta_buffer_release(&f->unpacked);
	codec_cache_release(&f->codecs);
}

int64_t file_position(const struct log_file *f)
{
	return f->stream.position + f->pending;
}

void file_seek(struct log_file *f, int64_t position)
{
	stream_seek(&f->stream, position);
	f->pending = 0;
	f->beyond = 0;
	f->lost = f->failure_told = f->given_up = f->is_found = false;
	f->named_end = 0;
	beliefs_forget(&f->beliefs);
	f->next_offset = -1;
}

bool file_is_past(const struct log_file *f)
{
	return f->beyond >= BEYOND_ENOUGH;
}

/* ---- batches that Kafka is writing ---- */

/* Milliseconds after which Kafka has certainly finished a write, and the pause between checks. */
enum { WRITE_TIME = 100, WRITE_LOOK = 5 };

static int64_t milliseconds_since(struct timespec then)
{
	struct timespec now;

	clock_gettime(CLOCK_REALTIME, &now);
	return ((int64_t)now.tv_sec - then.tv_sec) * 1000 + (now.tv_nsec - then.tv_nsec) / 1000000;
}

/* True for the newest segment in a log directory whose lock a process holds, as Kafka does. */
static bool is_active_segment(const char *path)
{
	const char *name = port_basename(path);
	char directory[PATH_MAX], lock[PATH_MAX + sizeof("/../.lock")];
	int64_t own, other;
	bool is_active;
	int error;

	snprintf(directory, sizeof(directory), "%.*s.", (int)(name - path), path);
	snprintf(lock, sizeof(lock), "%s/../.lock", directory);
	is_active = logdir_segment_name(name, &own) && text_ends_with(name, ".log") &&
	            port_is_locked(lock);
	if (!is_active || !realpath(directory, lock) ||
	    !logdir_is_metadata_name(port_basename(lock)))
		return false;
	FOR_EACH_FILE (entry, stream, directory, &error)
		is_active &= !logdir_segment_name(entry->d_name, &other) || other <= own;
	return is_active && !error;
}

/*
 * True if Kafka has the file open, however long its write has stalled, or if the file grows past the
 * incomplete batch. Waits if the last change is so recent that it may still grow.
 */
bool file_is_being_written(const char *path, const struct kmeta_finding *why)
{
	const struct timespec pause = { 0, WRITE_LOOK * 1000000L };
	struct stat st;

	if (why->code != KMETA_TRUNCATED)
		return false;
	if (is_active_segment(path))
		return true;
	while (stat(path, &st) == 0 && S_ISREG(st.st_mode)) {
		const int64_t age = milliseconds_since(st.st_mtim);

		if (st.st_size > why->position + why->size)
			return true;
		if (age < 0 || age >= WRITE_TIME)
			break;
		nanosleep(&pause, NULL);
	}
	return false;
}

/* ---- finding the next sound batch ---- */

/* Skips "size" zeros, and the rest of the hole if they are in one. */
static void skip_empty(struct stream *s, size_t size, int64_t *read)
{
	const int64_t hole = size ? stream_hole(s) : 0;

	*read += hole ? 0 : (int64_t)size;
	/* A batch header may begin with zeros at the end of the hole. */
	stream_skip(s, hole > (int64_t)size + BATCH_HEADER ? hole - BATCH_HEADER : (int64_t)size);
}

/* Returns false for a batch whose checksum would exceed the limit of the search. */
static bool is_sound_at(struct stream *s, size_t at, struct file_scan *scan)
{
	const uint64_t budget = SCAN_START + scan->passed * SCAN_COST - scan->cost;
	struct kmeta_batch batch;
	size_t size;

	scan->is_cut = stream_need(s, at + BATCH_HEADER) < at + BATCH_HEADER;
	if (scan->is_cut || !batch_may_be_sound(&batch, stream_at(s) + at))
		return false;
	size = (size_t)batch.size;
	scan->is_cut = size <= budget && stream_need(s, at + size) < at + size;
	if (size > budget || scan->is_cut)
		return false;
	scan->cost += size;
	return batch_crc(stream_at(s) + at, size) == batch.crc;
}

/*
 * Moves to the next sound batch at least "from" bytes from here. False: there is none before the
 * end.
 */
static bool scan_forward(struct stream *s, size_t from, struct file_scan *scan)
{
	size_t at = from;

	for (;;) {
		const size_t have = stream_need(s, at + SCAN_CHUNK);
		const uint8_t *magic;

		if (have < at + BATCH_HEADER) {
			stream_skip(s, (int64_t)(scan->waits ? MIN(at, have) : have));
			return false;
		}
		if (scan->end && s->position + (int64_t)at >= scan->end)
			return false;
		magic = memchr(stream_at(s) + at + 16, 2, have - at - 16);
		if (!magic) {
			scan->passed += have - at - 16;
			if (!bytes_are_zero(stream_at(s) + at, have - at))
				scan->zeros = 0;
			else if (scan->zeros > ZEROS_ENOUGH)
				scan->given_up = true;
			if (scan->given_up)
				return false;
			skip_empty(s, have - 16, &scan->zeros);
			at = 0;
			continue;
		}
		scan->passed += (size_t)(magic - 16 - stream_at(s)) - at;
		at = (size_t)(magic - 16 - stream_at(s));
		if (is_sound_at(s, at, scan) || (scan->waits && scan->is_cut)) {
			stream_skip(s, (int64_t)at);
			return !scan->is_cut;
		}
		at++;
		scan->passed++;
		if (at >= SCAN_CHUNK) {
			stream_skip(s, (int64_t)at);
			at = 0;
		}
	}
}

bool file_find_sound(struct log_file *f, int64_t end)
{
	struct file_scan scan = { .end = end };

	return scan_forward(&f->stream, 0, &scan) && f->stream.position < end;
}

struct file_scan file_scan_briefly(void)
{
	return (struct file_scan){ .cost = SCAN_START - SEEK_BUDGET };
}

bool file_scan_header(struct log_file *f, struct file_scan *scan, struct kmeta_batch *header)
{
	if (!scan_forward(&f->stream, 0, scan))
		return false;
	batch_read_header(header, stream_at(&f->stream));
	scan->passed += (uint64_t)header->size;
	return true;
}

/* True if a whole batch with the next offset is there, which confirms the length before it. */
static bool has_successor_at(struct log_file *f, size_t at)
{
	struct stream *s = &f->stream;
	struct kmeta_batch next;

	return stream_need(s, at + BATCH_HEADER) >= at + BATCH_HEADER &&
	       batch_may_be_sound(&next, stream_at(s) + at) && next.base_offset == f->next_offset &&
	       stream_need(s, at + (size_t)next.size) >= at + (size_t)next.size;
}

/* Tries the length of the damaged batch first, which is mostly intact. */
static bool find_sound(struct log_file *f)
{
	struct stream *s = &f->stream;
	const size_t size = (size_t)f->lost_size;
	bool is_found;

	f->scan = (struct file_scan){ .waits = f->scan.waits };
	is_found = size && ((f->tells_each_corrupt ? has_successor_at(f, size)
	                                           : is_sound_at(s, size, &f->scan)) ||
	                    (!f->scan.waits && stream_need(s, size + 1) == size));
	if (is_found)
		stream_skip(s, (int64_t)size);
	else
		is_found = scan_forward(s, 1, &f->scan);
	f->given_up = f->scan.given_up;
	return is_found;
}

/* ---- damage ---- */

/* "batch" NULL: there is no header that passed its check. */
static enum kmeta_status file_damaged(struct log_file *f, const struct kmeta_batch *batch,
                                      int64_t size, struct kmeta_finding *why)
{
	finding_locate(why, f->stream.name, f->stream.position,
	               batch ? batch->base_offset : f->next_offset);
	why->size = size;
	f->lost = true;
	f->lost_from = f->stream.position;
	f->lost_size = 0;
	return KMETA_DAMAGED;
}

/* What follows a run of zeros. WITHOUT_END: the reader gave up. */
enum zeros_end { ZEROS_END_OF_FILE, ZEROS_END_AT_DATA, ZEROS_WITHOUT_END };

/* Skips zeros, except for the last ones, where a batch header may begin. */
static enum zeros_end skip_zeros(struct stream *s)
{
	int64_t read = 0;
	size_t have;

	while ((have = stream_need(s, SCAN_CHUNK)) > 0) {
		const size_t keep = have == SCAN_CHUNK || !s->ended ? BATCH_HEADER : 0;

		if (!bytes_are_zero(stream_at(s), have))
			return ZEROS_END_AT_DATA;
		if (read > ZEROS_ENOUGH)
			return ZEROS_WITHOUT_END;
		skip_empty(s, have - keep, &read);
		if (!keep)
			break;
	}
	return ZEROS_END_OF_FILE;
}

static enum kmeta_status zeros(struct log_file *f, struct kmeta_finding *why)
{
	const int64_t start = f->stream.position - f->zeros_passed;
	const enum zeros_end end = skip_zeros(&f->stream);
	const int64_t size = f->stream.position - start;
	const bool tail = end == ZEROS_END_OF_FILE && start;
	enum kmeta_status status;

	if (end == ZEROS_END_AT_DATA)
		finding_set(why, KMETA_BAD_LENGTH, "expected a batch, found zeros");
	else if (end == ZEROS_WITHOUT_END)
		finding_set(why, KMETA_BAD_LENGTH,
		            "expected a batch, found %lld zero bytes: the rest of the file was not "
		            "read",
		            (long long)size);
	else if (!start)
		finding_set(why, KMETA_BAD_LENGTH, "the file contains only zeros (%lld bytes)",
		            (long long)size);
	else
		finding_set(why, KMETA_ZERO_TAIL,
		            "%lld trailing zero bytes, typical of a power failure or "
		            "preallocation",
		            (long long)size);
	status = file_damaged(f, NULL, size, why);
	why->position = start;
	/* A tail of zeros holds no records, so nothing is lost. */
	f->lost_from = tail ? f->stream.position : start;
	f->given_up = end == ZEROS_WITHOUT_END;
	return status;
}

/* Ends the file after giving up, and counts the rest of it as lost. */
static enum kmeta_status end_early(struct log_file *f, struct kmeta_batch *batch)
{
	const struct stream *s = &f->stream;
	const int64_t end = s->seekable ? s->size : s->position;

	*batch = (struct kmeta_batch){ .file = s->name,
		                       .position = end,
		                       .skipped = f->lost ? end - f->lost_from : 0 };
	f->lost = false;
	return KMETA_END;
}

/* Reports that the search after damage found only zeros and gave up. */
static enum kmeta_status give_up(struct log_file *f, struct kmeta_finding *why)
{
	const int64_t from = f->lost_from;
	enum kmeta_status status;

	finding_set(why, KMETA_BAD_LENGTH,
	            "too many consecutive zero bytes: the rest of the file was not read");
	status = file_damaged(f, NULL, BATCH_HEADER, why);
	f->lost_from = from;
	return status;
}

static int64_t left_in_file(const struct log_file *f, size_t have)
{
	return f->stream.seekable && f->stream.size > f->stream.position
	               ? f->stream.size - f->stream.position
	               : (int64_t)have;
}

/* The file ends inside a header or inside a batch. */
static enum kmeta_status ends_early(struct log_file *f, const struct kmeta_batch *batch,
                                    size_t have, struct kmeta_finding *why)
{
	if (stream_failure(&f->stream) && f->failure_told)
		return KMETA_END;
	if (stream_failure(&f->stream)) {
		*why = *stream_failure(&f->stream);
		f->lost = true;
		f->lost_from = f->stream.position;
		f->lost_size = 0;
		stream_skip(&f->stream, (int64_t)have);
		f->failure_told = true;
		return why->code == KMETA_BAD_PAYLOAD ? KMETA_DAMAGED : KMETA_FAILED;
	}
	if (!have || f->growing)
		return KMETA_END;
	if (batch)
		finding_set(why, KMETA_TRUNCATED,
		            "the file ends %zu byte%s into a batch of size %lld", have,
		            have == 1 ? "" : "s", (long long)batch->size);
	else
		finding_set(why, KMETA_TRUNCATED, "the file ends %zu byte%s into a batch header%s",
		            have, have == 1 ? "" : "s",
		            bytes_are_zero(stream_at(&f->stream), have) ? ", all zeros" : "");
	return file_damaged(f, batch, left_in_file(f, have), why);
}

/* ---- batches ---- */

static void extend_trail(struct stream *s)
{
	if (s->trail)
		trail_pass(s->trail, stream_at(s), s->position);
}

/* The last offset according to the number of records. */
static int64_t last_counted(const struct kmeta_batch *batch)
{
	const int64_t more = batch->count > 0 ? batch->count - 1 : 0;

	return batch->base_offset > INT64_MAX - more ? INT64_MAX : batch->base_offset + more;
}

/*
 * The header may be damaged: a batch is outside only if none of its fields allows a wanted record.
 */
static bool is_outside(struct log_file *f, const struct kmeta_batch *batch)
{
	const struct file_window *w = f->wanted;
	const int64_t last = MAX(batch->last_offset, last_counted(batch));
	const int64_t latest = MAX(batch->base_timestamp, batch->max_timestamp);

	if (batch->base_offset > w->offsets.last) {
		f->beyond++;
		return true;
	}
	f->beyond = 0;
	return last < w->offsets.first || batch->epoch < w->epochs.first ||
	       batch->epoch > w->epochs.last || latest < w->times.first ||
	       (batch->base_timestamp > w->times.last && batch->max_timestamp > w->times.last);
}

/* No checksum covers the epoch. One that falls is wrong, and a range of epochs would skip its batch. */
static bool hides_fallen_epoch(struct log_file *f, const struct kmeta_batch *batch,
                               struct kmeta_finding *why)
{
	const struct kmeta_range wanted = f->wanted->epochs;
	const int32_t before = f->last_epoch;
	/* No-ops may have been skipped since that batch, but reading backwards proves nothing. */
	const bool follows =
		batch->base_offset == f->next_offset && batch->base_offset >= f->last_epoch_end;

	f->last_epoch = batch->epoch;
	f->last_epoch_end = offset_after(batch->last_offset);
	if (batch->epoch >= before || !follows || before < wanted.first ||
	    batch->epoch > wanted.last || (batch->epoch >= wanted.first && before <= wanted.last))
		return false;
	finding_set(why, KMETA_EPOCH_BACK,
	            "the epoch falls from %d to %d, so one of them is corrupt", before,
	            batch->epoch);
	finding_locate(why, batch->file, batch->position, batch->base_offset);
	return true;
}

static enum kmeta_status unpack(struct log_file *f, struct kmeta_batch *batch,
                                struct kmeta_finding *why)
{
	const unsigned codec = batch->attributes & KMETA_BATCH_CODEC;
	const struct kmeta_bytes packed = batch->records;
	enum kmeta_status status;

	if (codec == KMETA_NONE)
		return KMETA_OK;
	/* Do not keep the memory of an unusually large batch. */
	if (f->unpacked.capacity > UNPACKED_KEPT)
		kmeta_buffer_release(&f->unpacked);
	f->unpacked.size = 0;
	status = codec_unpack_with(&f->codecs, codec, packed, &f->unpacked, KMETA_BATCH_LIMIT, why);
	batch->records = kmeta_buffer_bytes(&f->unpacked);
	if (status == KMETA_OK)
		return KMETA_OK;
	/* Drop what was decompressed before the fault, since any of it may be wrong. */
	batch->records = (struct kmeta_bytes){ 0 };
	batch->count = 0;
	if (status == KMETA_FAILED && why->code != KMETA_BAD_CODEC)
		return status;
	return file_damaged(f, batch, batch->size, why);
}

/* Verifies the checksum of a batch that is complete in the window, and decompresses it. */
static enum kmeta_status trust(struct log_file *f, struct kmeta_batch *batch,
                               struct kmeta_finding *why)
{
	const uint8_t *at = stream_at(&f->stream);
	enum kmeta_status status;

	batch->records =
		(struct kmeta_bytes){ at + BATCH_HEADER, (size_t)batch->size - BATCH_HEADER };
	batch->computed_crc = batch_crc(at, (size_t)batch->size);
	batch->valid = batch->computed_crc == batch->crc;
	if (batch->valid) {
		extend_trail(&f->stream);
		beliefs_pass(&f->beliefs, batch);
		status = unpack(f, batch, why);
		if (beliefs_end_with(&f->beliefs, batch))
			f->next_offset = f->beliefs.end = -1;
		if (status == KMETA_DAMAGED)
			f->lost_size = batch->size;
		if (status == KMETA_OK)
			f->pending = batch->size;
		return status;
	}
	if (batch->attributes & KMETA_BATCH_CODEC) {
		batch->records = (struct kmeta_bytes){ 0 };
		batch->count = 0;
	}
	finding_set(why, KMETA_CRC_MISMATCH, "CRC-32C mismatch: computed %08x, stored %08x",
	            batch->computed_crc, batch->crc);
	status = file_damaged(f, batch, batch->size, why);
	f->lost_size = batch->size;
	return status;
}

/* Reads on if a bad place continues after the window. This may move the batch in the window. */
static void read_place(struct stream *s, const struct unreadable_place *place,
                       struct kmeta_batch *batch)
{
	const uint8_t *records = batch->records.data;
	const bool is_inside = records >= s->window && records < s->window + s->end;
	const size_t at = is_inside ? (size_t)(records - stream_at(s)) : 0;
	size_t have = s->end - s->start;

	while (place->end == s->taken && have < PLACE_ENOUGH && stream_need(s, have + 1) > have)
		have = s->end - s->start;
	if (is_inside)
		batch->records.data = stream_at(s) + at;
}

/* Returns the beginning of the part of an unreadable range that was not reported yet. */
static int64_t rest_of_place(const struct log_file *f, const struct unreadable_place *place)
{
	return f->named_end > place->from && f->named_end < place->end ? f->named_end : place->from;
}

/*
 * Replaces a finding by KMETA_UNREADABLE. Unreadable bytes are read as zeros, so they look like
 * other damage at first.
 */
static void blame_disk(struct log_file *f, const struct unreadable_place *place,
                       struct kmeta_finding *why)
{
	const int error = f->stream.unreadable.error;
	const struct kmeta_finding damage = *why;

	finding_set(why, KMETA_UNREADABLE, "I/O error reading bytes %lld to %lld: %s",
	            (long long)rest_of_place(f, place), (long long)place->end - 1, strerror(error));
	finding_locate(why, damage.file, damage.position, damage.offset);
	why->size = damage.size;
	why->system_error = error;
	f->named_end = place->end;
}

/*
 * Reports the next unreadable range that the search for a sound batch has skipped. The damage
 * before the range ends there. False: there is no such range.
 */
static bool report_skipped_place(struct log_file *f, struct kmeta_batch *batch,
                                 struct kmeta_finding *why)
{
	const struct unreadable_place *place =
		stream_lacks(&f->stream, MAX(f->lost_from, f->named_end), f->stream.position);

	if (!place)
		return false;
	*why = (struct kmeta_finding){ .file = f->stream.name,
		                       .position = MAX(rest_of_place(f, place), f->lost_from),
		                       .offset = f->next_offset };
	why->size = place->end - why->position;
	blame_disk(f, place, why);
	*batch = (struct kmeta_batch){ .file = f->stream.name,
		                       .position = why->position,
		                       .skipped = why->position - f->lost_from };
	f->lost_from = why->position;
	f->lost = f->is_found = true;
	return true;
}

static void show_skipped(struct log_file *f, struct kmeta_batch batch)
{
	const size_t size = (size_t)batch.size;
	const unsigned codec = batch.attributes & KMETA_BATCH_CODEC;
	struct kmeta_finding ignored; /* nobody has asked for this batch */

	if (stream_need(&f->stream, size) < size)
		return;
	batch.valid = batch_crc(stream_at(&f->stream), size) == batch.crc;
	batch.records = bytes_at(stream_at(&f->stream) + BATCH_HEADER, size - BATCH_HEADER);
	f->unpacked.size = 0;
	if (codec != KMETA_NONE) {
		if (!batch.valid ||
		    codec_unpack_with(&f->codecs, codec, batch.records, &f->unpacked,
		                      KMETA_BATCH_LIMIT, &ignored) != KMETA_OK)
			return;
		batch.records = kmeta_buffer_bytes(&f->unpacked);
	}
	f->on_skip.take(f->on_skip.context, &batch);
}

/* No checksum covers the length, so the next offset or the batch's checksum must confirm it. */
static bool has_right_length(struct stream *s, const struct kmeta_batch *batch)
{
	const size_t size = (size_t)batch->size;
	size_t have;

	if (s->seekable && s->position + batch->size > s->size)
		return false;
	have = stream_need(s, size + sizeof(int64_t));
	if (have >= size + sizeof(int64_t) &&
	    (int64_t)wire_get64(stream_at(s) + size) == offset_after(batch->last_offset))
		return true;
	return have >= size && batch_crc(stream_at(s), size) == batch->crc;
}

/* A wrong length must not hide the batches after it. */
static void skip_unwanted(struct stream *s, const struct kmeta_batch *batch)
{
	struct file_scan scan = { 0 };

	if (has_right_length(s, batch))
		stream_skip(s, batch->size);
	else
		scan_forward(s, 1, &scan);
}

/* True if wanted records are missing before the batch, which then comes again. */
static bool meets_gap(struct log_file *f, const struct kmeta_batch *header,
                      struct kmeta_finding *why)
{
	enum {
		LARGEST_FRAME = 64 * 1024
	}; /* the batch of a checkpoint's header has the voters too */
	const size_t size = (size_t)header->size;
	const bool is_doubted = f->beliefs.last != BELIEVED;
	struct log_mark before = log_mark_before(header);
	struct kmeta_batch batch;

	before.is_doubted = is_doubted;
	if (sequence_lacks(f->sequence, before, header->file, header->position, why))
		return true;
	if (!(header->attributes & KMETA_BATCH_CONTROL) || size > LARGEST_FRAME ||
	    stream_need(&f->stream, size) < size) {
		sequence_pass(f->sequence, header, is_doubted);
		return false;
	}
	batch = *header;
	batch.records =
		(struct kmeta_bytes){ stream_at(&f->stream) + BATCH_HEADER, size - BATCH_HEADER };
	sequence_pass(f->sequence, &batch, is_doubted);
	return false;
}

static enum kmeta_status file_take(struct log_file *f, struct kmeta_batch *batch,
                                   struct kmeta_finding *why)
{
	struct stream *s = &f->stream;
	int64_t skipped = 0;

	stream_skip(s, f->pending);
	f->pending = 0;
	if (f->given_up)
		return end_early(f, batch);
	if (f->lost) {
		f->lost = false;
		if (!f->is_found)
			find_sound(f);
		f->is_found = false;
		if (f->given_up)
			return give_up(f, why);
		if (report_skipped_place(f, batch, why))
			return KMETA_DAMAGED;
		skipped = s->position - f->lost_from;
		f->beliefs.follows_damage = true;
		f->beliefs.was_searched |= skipped != f->lost_size;
	}
	for (;;) {
		const size_t have = stream_need(s, BATCH_HEADER);

		*batch = (struct kmeta_batch){ .file = s->name,
			                       .position = s->position,
			                       .skipped = skipped };
		if (have < BATCH_HEADER)
			return ends_early(f, NULL, have, why);
		if (batch_frame_size(stream_at(s)) == BATCH_OVERHEAD &&
		    bytes_are_zero(stream_at(s), BATCH_HEADER))
			return zeros(f, why);
		if (!s->position)
			f->next_offset = f->beliefs.first;
		batch_read_header(batch, stream_at(s));
		if (batch_check_header(batch, why) != KMETA_OK) {
			batch->size = 0;
			return file_damaged(f, NULL, BATCH_HEADER, why);
		}
		beliefs_judge(&f->beliefs, s, batch, f->next_offset, f->growing);
		if (f->sequence && meets_gap(f, batch, why)) {
			batch->size = 0;
			return KMETA_DAMAGED;
		}
		if (hides_fallen_epoch(f, batch, why)) {
			batch->size = 0;
			return KMETA_DAMAGED;
		}
		if (!is_outside(f, batch))
			break;
		if (f->sequence)
			f->sequence->skipped_end = offset_after(batch->last_offset);
		if (file_is_past(f) || (f->growing && s->position + batch->size > s->size))
			return KMETA_END;
		if (s->position + batch->size <= s->size)
			extend_trail(s);
		if (f->on_skip.take)
			show_skipped(f, *batch);
		/* The checksum of a skipped batch is not computed, so its end is not believed. */
		f->next_offset =
			batch_has_sound_count(batch) ? offset_after(batch->last_offset) : -1;
		f->beliefs.end = -1;
		f->beliefs.was_searched = false;
		skip_unwanted(s, batch);
	}
	if (stream_need(s, (size_t)batch->size) < (size_t)batch->size) {
		const struct kmeta_batch cut = *batch;

		batch->size = 0;
		return ends_early(f, &cut, stream_need(s, 1), why);
	}
	f->next_offset = offset_after(batch->last_offset);
	return trust(f, batch, why);
}

size_t file_take_no_ops(struct log_file *f, int64_t last_time, struct no_op *run)
{
	/* A run that goes back ends where its offsets may be believed again. */
	const int64_t last_alike =
		f->beliefs.last == BELIEVED ? INT64_MAX : beliefs_floor(&f->beliefs) - 1;
	const struct no_op_limit limit = { MIN(f->wanted->offsets.last, last_alike),
		                           last_time < f->wanted->times.last
		                                   ? last_time
		                                   : f->wanted->times.last };
	struct stream *s = &f->stream;
	struct kmeta_batch last;
	size_t count;

	if (f->pending != NO_OP_BATCH)
		return 0;
	count = no_ops_scan(&f->no_op_crcs, (struct kmeta_bytes){ stream_at(s), s->end - s->start },
	                    limit, run);
	if (!count)
		return 0;
	/* The last batch of the run is now the pending one. */
	stream_skip(s, (int64_t)count * NO_OP_BATCH);
	extend_trail(s);
	batch_read_header(&last, stream_at(s));
	last.position = s->position;
	f->next_offset = offset_after(last.last_offset);
	beliefs_pass(&f->beliefs, &last);
	if (f->sequence)
		f->sequence->next = log_mark_after(&last, f->beliefs.last != BELIEVED);
	return count;
}

/* ---- seeking an offset ---- */

/* Moves to a batch shortly before the first one that has a later offset or a later epoch. */
static void bisect(struct log_file *f, int64_t offset, int64_t epoch)
{
	struct stream *s = &f->stream;
	int64_t low = 0, high = s->size;
	struct kmeta_batch batch;

	if (!s->seekable || stream_need(s, BATCH_HEADER) < BATCH_HEADER)
		return;
	batch_read_header(&batch, stream_at(s));
	if (batch.base_offset >= offset || batch.epoch > epoch)
		return;
	while (high - low > BISECT_ENOUGH) {
		const int64_t middle = low + (high - low) / 2;
		struct file_scan scan = file_scan_briefly();

		stream_seek(s, middle);
		if (file_scan_header(f, &scan, &batch) && s->position < high &&
		    batch.base_offset <= offset && batch.epoch <= epoch)
			low = s->position;
		else
			high = middle;
	}
	file_seek(f, low);
}

void file_seek_offset(struct log_file *f, int64_t offset)
{
	bisect(f, offset, INT64_MAX);
}

void file_seek_epoch(struct log_file *f, int32_t epoch)
{
	bisect(f, INT64_MAX, (int64_t)epoch - 1);
}

bool file_seek_batch(struct log_file *f, int64_t offset, struct kmeta_batch *header)
{
	struct stream *s = &f->stream;
	struct file_scan scan = file_scan_briefly();
	int64_t start;

	if (!s->seekable)
		return false;
	file_seek_offset(f, offset);
	start = s->position;
	scan.end = start + 2 * (int64_t)BISECT_ENOUGH;
	header->size = 0;
	for (struct kmeta_batch next = { 0 }; file_scan_header(f, &scan, &next);) {
		if (next.base_offset > offset)
			break;
		*header = next;
		start = s->position;
		if (next.last_offset >= offset)
			break;
		stream_skip(s, next.size);
	}
	file_seek(f, start);
	return header->size > 0;
}

/*
 * Tries the first damage of a file: a terminal spoils all of it or nothing. A single file is then a bad
 * copy, not a damaged log. In a directory, Kafka would still find damage.
 */
static enum kmeta_status blame_terminal(struct log_file *f, struct kmeta_batch *batch,
                                        struct kmeta_finding *why)
{
	bool is_cause;

	if (f->had_damage || !finding_cuts_log(why->code) || why->position != f->stream.position)
		return KMETA_DAMAGED;
	f->had_damage = true;
	is_cause = foreign_blame_terminal(&f->stream, why);
	if (batch->records.data)
		batch->records.data = stream_at(&f->stream) + BATCH_HEADER;
	if (!is_cause || !f->is_alone)
		return KMETA_DAMAGED;
	why->code = KMETA_NOT_A_LOG;
	return KMETA_FAILED;
}

enum kmeta_status file_next(struct log_file *f, struct kmeta_batch *batch,
                            struct kmeta_finding *why)
{
	const struct unreadable_place *place;
	enum kmeta_status status;

	if (!f->lost && f->stream.unreadable.count)
		stream_forget_unreadable(&f->stream);
	status = file_take(f, batch, why);
	if (status != KMETA_DAMAGED || !f->lost)
		return status;
	if (f->stream.trail && !f->stream.trail->damage.size)
		f->stream.trail->damage = anchor_read(f->stream.fd, why->position);
	if (f->sequence && kmeta_code_severity(why->code) == KMETA_ERROR)
		sequence_lose(f->sequence);
	if (why->code == KMETA_UNREADABLE)
		return status;
	place = stream_lacks(&f->stream, why->position,
	                     why->position + MAX(why->size, BATCH_HEADER));
	if (!place)
		return blame_terminal(f, batch, why);
	read_place(&f->stream, place, batch);
	blame_disk(f, place, why);
	f->lost_from = why->position;
	return status;
}

/* ---- input in pieces ---- */

void file_open_pieces(struct log_file *f, const char *name)
{
	*f = (struct log_file){ .stream = { .name = name, .fd = -1, .size = -1 },
		                .wanted = &file_whole,
		                .next_offset = -1 };
	beliefs_begin(&f->beliefs, name);
}

/* True if the piece decides nothing. Only what follows a run of zeros tells whether it is a tail. */
static bool awaits_next_piece(struct log_file *f)
{
	struct stream *s = &f->stream;
	const size_t have = stream_need(s, 0);

	if (have < BATCH_HEADER || (f->lost && !f->is_found))
		return true;
	if (batch_frame_size(stream_at(s)) != BATCH_OVERHEAD || !bytes_are_zero(stream_at(s), have))
		return false;
	f->zeros_passed += (int64_t)have - BATCH_HEADER;
	stream_skip(s, (int64_t)have - BATCH_HEADER);
	return true;
}

/* Nothing stays pending, since the caller may drop the rest of a piece. */
enum kmeta_status file_next_of_piece(struct log_file *f, bool is_last, struct kmeta_batch *batch,
                                     struct kmeta_finding *why)
{
	enum kmeta_status status;

	f->growing = f->scan.waits = !is_last;
	if (f->lost && !f->is_found) {
		f->scan.zeros = 0;
		f->is_found = scan_forward(&f->stream, 0, &f->scan) || is_last;
	}
	if (!is_last && awaits_next_piece(f))
		return KMETA_END;
	status = file_next(f, batch, why);
	stream_skip(&f->stream, f->pending);
	f->pending = f->zeros_passed = 0;
	if (f->lost)
		f->is_found = find_sound(f) || is_last;
	return status;
}
