/* SPDX-License-Identifier: Apache-2.0 */
/*
 * source.c: reads the files of an address as one stream of batches, forwards or backwards, and
 * follows them as they grow.
 */
#include "core/log/source.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "core/base/batch_frame.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/options.h"
#include "core/base/path.h"
#include "core/log/foreign.h"
#include "core/log/reverse.h"
#include "core/log/splice.h"
#include "core/log/watch.h"

struct kmeta_source {
	struct file_window wanted;
	struct kmeta_point until;
	bool backwards, follow, directory, regular;
	uint64_t flags;
	const struct logdir_choice *choice; /* NULL: all segments */
	bool ended;                         /* at the point "until", or at an incomplete batch */
	int64_t unfinished;                 /* the size of the incomplete batch; 0: none */
	void (*opened)(void *context, const char *file);
	void *context;
	char *address;
	struct logdir dir; /* the files, if the address is a directory */
	size_t next;       /* the segment to open next */
	char **names;      /* all files opened so far; batches and findings borrow the names */
	size_t names_count, names_capacity;
	bool open;            /* a file is open */
	int64_t first_offset; /* from the name of the file */
	struct log_file file;
	struct reverse reverse;
	int64_t done, total; /* bytes of the files before the current one, and of all files */
	int64_t seen_size;   /* the size of the current file at the last wait */
	bool told_removed;
	bool tells_gaps;
	struct sequence sequence;
	struct kmeta_finding lack;     /* is told next, unless it is KMETA_SOUND */
	struct kmeta_finding lost_end; /* is told last, unless it is KMETA_SOUND */
	struct splice_reader spliced;  /* read instead of an address, if it has a splice */
};

/* ---- records that are missing after a file ---- */

/* The name tells where a segment begins if its first batch cannot. */
static struct log_mark begin_of_segment(const struct logdir_file *segment)
{
	struct log_mark mark = { segment->offset, INT64_MAX, INT32_MAX };
	struct kmeta_finding ignored; /* whoever reads the segment reports it */
	struct kmeta_batch first;
	struct log_file file;

	if (file_open(&file, segment->path, segment->path, &file_whole, true, false, &ignored) !=
	    KMETA_OK)
		return mark;
	if (file_next(&file, &first, &ignored) == KMETA_OK)
		mark = log_mark_before(&first);
	file_close(&file);
	return mark;
}

/* Call it when the sequence has reached the end of the open file. Sets "lack". */
static void look_behind_file(struct kmeta_source *s)
{
	const struct logdir_files *segments = &s->dir.segments;
	const size_t after = s->backwards ? segments->count - s->next + 1 : s->next;
	struct sequence *sequence = &s->sequence;

	if (!s->tells_gaps || file_is_past(&s->file))
		return;
	if (sequence->is_in_checkpoint && !sequence->is_excerpt) {
		finding_set(&s->lack, KMETA_NO_FOOTER,
		            "the snapshot is incomplete: it has no footer");
		s->lack.file = s->file.stream.name;
		sequence_lose(sequence);
	}
	if (after >= segments->count)
		return;
	if (!file_position(&s->file) && sequence->next.offset < 0)
		sequence->next.offset = s->first_offset;
	if (sequence->next.offset >= 0 && segments->at[after].offset > sequence->next.offset)
		sequence_lacks(sequence, begin_of_segment(&segments->at[after]),
		               segments->at[after].path, 0, &s->lack);
}

/* ---- opening files ---- */

/*
 * The last entry of a time index says that no batch before its offset is later than its time. The index
 * may be cut or wrong, so the batch has to confirm that, and the rest of the segment is read.
 */
static void skip_by_time_index(struct kmeta_source *s)
{
	struct kmeta_batch batch;
	struct log_mark last;

	if (!logdir_last_time(s->file.stream.name, &last.offset, &last.time) ||
	    last.time >= s->wanted.times.first)
		return;
	if (!file_seek_batch(&s->file, last.offset, &batch) || batch.max_timestamp != last.time)
		file_seek(&s->file, 0);
}

static void seek_wanted(struct kmeta_source *s)
{
	const int64_t first = s->wanted.offsets.first;
	struct kmeta_batch ignored;

	if (s->flags & SOURCE_NO_SEEKING)
		return;
	if (s->directory && s->file.stream.seekable && s->wanted.times.first > INT64_MIN &&
	    first <= s->first_offset)
		skip_by_time_index(s);
	else if (first > s->first_offset && s->tells_gaps)
		file_seek_batch(&s->file, first, &ignored);
	else if (first > INT64_MIN)
		file_seek_offset(&s->file, first);
}

static void begin_sequence(struct kmeta_source *s)
{
	s->file.sequence = &s->sequence;
	if (s->backwards || file_position(&s->file))
		sequence_lose(&s->sequence);
	if (file_position(&s->file) && s->sequence.first.offset < 0)
		s->sequence.first.offset = s->first_offset;
	if (!logdir_checkpoint_name(s->file.stream.name, NULL, NULL))
		return;
	s->sequence.is_in_checkpoint = true;
	s->sequence.next.offset = file_position(&s->file) ? -1 : 0;
}

static const char *keep_name(struct kmeta_source *s, const char *path)
{
	if (!ARRAY_RESERVE(s->names, s->names_capacity, s->names_count + 1))
		return NULL;
	s->names[s->names_count] = strdup(path);
	return s->names[s->names_count] ? s->names[s->names_count++] : NULL;
}

/* Kafka renames a segment that has expired since the directory was listed, and removes it a minute later. */
static enum kmeta_status open_renamed(struct kmeta_source *s, const char *name,
                                      struct kmeta_finding *why)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s.deleted", name);
	return file_open(&s->file, path, name, &s->wanted, true, false, why);
}

static enum kmeta_status source_open_file(struct kmeta_source *s, const char *path, bool growing,
                                          struct kmeta_finding *why)
{
	const char *name = keep_name(s, path);
	enum kmeta_status status;

	if (!name)
		return finding_memory(why);
	status = file_open(&s->file, name, name, &s->wanted, s->directory || s->regular, growing,
	                   why);
	if (status != KMETA_OK && s->directory && why->system_error == ENOENT)
		status = open_renamed(s, name, why);
	if (status != KMETA_OK)
		return status;
	s->open = true;
	s->seen_size = s->file.stream.size;
	s->told_removed = false;
	s->file.tells_each_corrupt = s->flags & SOURCE_EACH_CORRUPT;
	s->file.is_alone = !s->directory && !s->regular;
	if (s->file.is_alone && !(growing && !s->file.stream.size) &&
	    foreign_check(&s->file.stream, why) != KMETA_OK)
		return KMETA_FAILED;
	if ((s->backwards || s->follow) && !s->file.stream.seekable)
		return finding_refuse(
			why, KMETA_BAD_ARGUMENT, name,
			"only an uncompressed regular file can be %s: decompress the input or "
			"save it to a file first",
			s->backwards ? "read backwards" : "followed");
	if (s->opened)
		s->opened(s->context, name);
	seek_wanted(s);
	if (s->tells_gaps)
		begin_sequence(s);
	if (!s->backwards)
		return KMETA_OK;
	status = reverse_begin(&s->reverse, &s->file, why);
	look_behind_file(s);
	return status;
}

static void close_file(struct kmeta_source *s)
{
	if (!s->open)
		return;
	s->done += s->file.stream.size > 0 ? s->file.stream.size : s->file.stream.taken;
	file_close(&s->file);
	s->open = false;
}

/* ---- which segments ---- */

static bool segment_is_wanted(const struct kmeta_source *s, size_t i)
{
	const struct logdir_files *segments = &s->dir.segments;

	return segments->at[i].offset <= s->wanted.offsets.last &&
	       (i + 1 == segments->count || segments->at[i + 1].offset > s->wanted.offsets.first);
}

/* Opens the next wanted segment in the direction of reading. */
static enum kmeta_status open_segment(struct kmeta_source *s, struct kmeta_finding *why)
{
	const size_t count = s->dir.segments.count;

	while (s->next < count) {
		const size_t i = s->backwards ? count - 1 - s->next : s->next;
		enum kmeta_status status;

		s->next++;
		if (s->choice && !logdir_choice_find(s->choice, s->dir.segments.at[i].path)) {
			sequence_lose(&s->sequence);
			continue;
		}
		if (!segment_is_wanted(s, i))
			continue;
		s->first_offset = s->dir.segments.at[i].offset;
		status = source_open_file(s, s->dir.segments.at[i].path,
		                          s->follow && s->next == count, why);
		/*
		 * Go on with the next segment if the disk cannot read this one, or if Kafka has
		 * deleted it.
		 */
		if (status == KMETA_FAILED && stream_is_disk_error(why->system_error))
			why->code = KMETA_UNREADABLE;
		else if (status == KMETA_FAILED && why->system_error == ENOENT)
			finding_set(why, KMETA_FILE_CHANGED, "was removed before it could be read");
		else
			return status;
		why->file = s->names[s->names_count - 1];
		if (why->code == KMETA_UNREADABLE)
			sequence_lose(&s->sequence);
		return KMETA_DAMAGED;
	}
	return KMETA_END;
}

static int64_t size_of(const char *path)
{
	struct stat st;

	return stat(path, &st) == 0 && S_ISREG(st.st_mode) ? st.st_size : 0;
}

/* Opens the newest checkpoint of a directory without segments. */
static enum kmeta_status open_checkpoint(struct kmeta_source *s, struct kmeta_finding *why)
{
	const struct logdir_files *checkpoints = &s->dir.checkpoints;
	size_t i = checkpoints->count;

	while (i-- > 0) {
		if (s->until.kind == KMETA_POINT_OFFSET &&
		    checkpoints->at[i].offset > s->until.value)
			continue;
		s->total = size_of(checkpoints->at[i].path);
		s->until = (struct kmeta_point){ .kind = KMETA_POINT_END };
		return source_open_file(s, checkpoints->at[i].path, false, why);
	}
	return finding_set(why, KMETA_NOT_A_LOG,
	                   "the directory has no segments and no snapshot at or before @%lld",
	                   (long long)s->until.value);
}

static enum kmeta_status open_directory(struct kmeta_source *s, struct kmeta_finding *why)
{
	const enum kmeta_status status = logdir_open(&s->dir, s->address, s->follow, why);

	if (status != KMETA_OK)
		return status;
	s->directory = true;
	if (!s->dir.segments.count && s->dir.checkpoints.count && !s->follow)
		return open_checkpoint(s, why);
	for (size_t i = 0; i < s->dir.segments.count; i++)
		s->total += size_of(s->dir.segments.at[i].path);
	return KMETA_OK;
}

/* ---- the source ---- */

static struct kmeta_range range_of(const struct kmeta_range *wanted)
{
	return wanted ? *wanted : (struct kmeta_range){ INT64_MIN, INT64_MAX };
}

static struct file_window window_of_options(const struct kmeta_source_options *options,
                                            struct kmeta_point until)
{
	struct file_window window = { range_of(options->offsets), range_of(options->times),
		                      range_of(options->epochs) };

	if (until.kind == KMETA_POINT_OFFSET && until.value <= window.offsets.last)
		window.offsets.last = until.value - 1;
	return window;
}

static enum kmeta_status set_up(struct kmeta_source *s, const char *address,
                                const struct kmeta_source_options *options,
                                const struct kmeta_source_options *asked, struct kmeta_finding *why)
{
	const bool standard_input = !strcmp(address, "-");

	s->address = strdup(address);
	if (!s->address)
		return finding_memory(why);
	if (options->until && !logdir_checkpoint_name(address, NULL, NULL))
		s->until = *options->until;
	s->wanted = window_of_options(options, s->until);
	s->tells_gaps = asked != NULL;
	sequence_begin(&s->sequence, window_of_options(asked ? asked : options, s->until));
	if (s->until.kind == KMETA_POINT_TIME && s->until.value < s->sequence.asked.times.last)
		s->sequence.asked.times.last = s->until.value;
	s->backwards = options->reverse;
	s->follow = options->follow;
	s->regular = options->regular;
	s->flags = options->flags;
	s->opened = options->opened;
	s->context = options->context;
	if (!standard_input && !s->regular && path_is_directory(address))
		return open_directory(s, why);
	s->total = standard_input ? -1 : size_of(address);
	return source_open_file(s, address, s->follow, why);
}

enum kmeta_status source_open_asking(struct kmeta_source **source, const char *address,
                                     const struct kmeta_source_options *options,
                                     const struct kmeta_source_options *asked,
                                     struct kmeta_finding *why)
{
	struct kmeta_source_options own;
	enum kmeta_status status = OPTIONS_TAKE(own, context, options, why);
	struct kmeta_source *s;

	if (status != KMETA_OK)
		return status;
	s = calloc(1, sizeof(*s));
	if (!s)
		return finding_memory(why);
	status = set_up(s, address, &own, asked, why);
	if (status != KMETA_OK) {
		finding_detach(why, address);
		kmeta_source_close(s);
		return KMETA_FAILED;
	}
	*source = s;
	return KMETA_OK;
}

void source_choose(struct kmeta_source *source, const struct logdir_choice *choice)
{
	source->choice = choice;
}

void source_watch_skipped(struct kmeta_source *source, struct skip_watcher watcher)
{
	source->file.on_skip = watcher;
}

struct kmeta_bytes source_batch_header(const struct kmeta_source *source)
{
	return bytes_at(stream_at(&source->file.stream), BATCH_HEADER);
}

void source_end_with(struct kmeta_source *source, const struct kmeta_finding *loss)
{
	source->lost_end = *loss;
	source->lost_end.file = source->address;
}

const struct sequence *source_sequence(const struct kmeta_source *source)
{
	return &source->sequence;
}

enum kmeta_status source_of_splice(struct kmeta_source **source, struct splice_reader reader,
                                   const struct kmeta_point *until, struct kmeta_finding *why)
{
	struct kmeta_source *s = calloc(1, sizeof(*s));

	if (!s)
		return finding_memory(why);
	s->spliced = reader;
	s->total = reader.splice->bytes;
	if (until)
		s->until = *until;
	*source = s;
	return KMETA_OK;
}

void kmeta_source_close(struct kmeta_source *source)
{
	if (!source)
		return;
	close_file(source);
	splice_close(&source->spliced);
	reverse_release(&source->reverse);
	logdir_release(&source->dir);
	for (size_t i = 0; i < source->names_count; i++)
		free(source->names[i]);
	free(source->names);
	free(source->address);
	free(source);
}

bool source_is_past(const struct kmeta_point *point, const struct kmeta_batch *batch)
{
	switch (point->kind) {
	case KMETA_POINT_OFFSET:
		return batch->base_offset >= point->value;
	case KMETA_POINT_TIME:
		return batch->max_timestamp > point->value;
	case KMETA_POINT_START:
		return true;
	case KMETA_POINT_END:
		break;
	}
	return false;
}

/* Only the newest segment can grow: Kafka names a checkpoint after writing all of it. */
static bool may_grow(const struct kmeta_source *s)
{
	if (s->backwards || !s->file.stream.seekable)
		return false;
	return s->directory ? s->next == s->dir.segments.count
	                    : logdir_segment_name(s->file.stream.name, NULL);
}

/*
 * True if the damage is a batch that Kafka is still writing. A batch with a damaged length may also
 * reach past the end of the file, but then sound batches follow it.
 */
static bool is_unfinished(struct kmeta_source *s, const struct kmeta_finding *why)
{
	bool has_sound;

	if (!may_grow(s) || !file_is_being_written(s->file.stream.name, why))
		return false;
	has_sound = file_find_sound(&s->file, INT64_MAX);
	stream_seek(&s->file.stream, why->position);
	return !has_sound;
}

/*
 * Removes the borrowed file name from a failure, since the caller closes the source before
 * reporting it.
 */
static enum kmeta_status source_result(const struct kmeta_source *s, enum kmeta_status status,
                                       struct kmeta_finding *why)
{
	if (status == KMETA_FAILED)
		finding_detach(why, s->address);
	return status;
}

static enum kmeta_status read_onwards(struct kmeta_source *source, struct kmeta_batch *batch,
                                      struct kmeta_finding *why)
{
	while (!source->ended) {
		enum kmeta_status status = KMETA_OK;

		if (!source->open && source->lack.code == KMETA_SOUND)
			status = open_segment(source, why);
		if (status == KMETA_OK && source->lack.code != KMETA_SOUND) {
			*why = source->lack;
			source->lack.code = KMETA_SOUND;
			status = KMETA_DAMAGED;
		}
		if (status == KMETA_DAMAGED)
			*batch = (struct kmeta_batch){ .file = why->file };
		if (status != KMETA_OK)
			return status;
		status = source->backwards
		                 ? reverse_next(&source->reverse, &source->file, batch, why)
		                 : file_next(&source->file, batch, why);
		if (status == KMETA_OK && source_is_past(&source->until, batch)) {
			source->ended = !source->backwards;
			continue;
		}
		if (status == KMETA_DAMAGED && is_unfinished(source, why)) {
			source->ended = true;
			source->unfinished = why->size;
			continue;
		}
		if (status != KMETA_END)
			return status;
		batch->size = 0;
		if (source->file.growing)
			return status;
		if (!source->backwards)
			look_behind_file(source);
		if (source->directory)
			close_file(source);
		else if (source->lack.code == KMETA_SOUND)
			return status;
	}
	*batch = (struct kmeta_batch){ .file = source->file.stream.name,
		                       .size = source->unfinished };
	return KMETA_END;
}

static enum kmeta_status read_spliced(struct kmeta_source *s, struct kmeta_batch *batch,
                                      struct kmeta_finding *why)
{
	const enum kmeta_status status =
		s->ended ? KMETA_END : splice_next(&s->spliced, batch, why);

	if (status == KMETA_OK)
		s->ended = source_is_past(&s->until, batch);
	else if (status == KMETA_DAMAGED)
		s->ended = s->until.kind == KMETA_POINT_OFFSET && why->offset >= s->until.value;
	if (s->ended)
		*batch = (struct kmeta_batch){ 0 };
	s->done += batch->size;
	return s->ended ? KMETA_END : status;
}

enum kmeta_status kmeta_source_next(struct kmeta_source *source, struct kmeta_batch *batch,
                                    struct kmeta_finding *why)
{
	enum kmeta_status status;

	if (source->spliced.splice)
		return read_spliced(source, batch, why);
	status = source_result(source, read_onwards(source, batch, why), why);
	if (status != KMETA_END || source->lost_end.code == KMETA_SOUND)
		return status;
	*why = source->lost_end;
	source->lost_end.code = KMETA_SOUND;
	batch->size = 0;
	return KMETA_DAMAGED;
}

size_t source_take_no_ops(struct kmeta_source *source, struct no_op *run)
{
	if (source->spliced.splice)
		return 0;
	if (source->backwards)
		return run ? 0 : reverse_skip_no_ops(&source->reverse);
	return file_take_no_ops(
		&source->file,
		source->until.kind == KMETA_POINT_TIME ? source->until.value : INT64_MAX, run);
}

void kmeta_source_progress(const struct kmeta_source *source, int64_t *done, int64_t *total)
{
	const struct stream *stream = &source->file.stream;

	*done = source->done;
	*total = source->total;
	if (source->open)
		*done += stream->decoder ? stream->taken : stream->position;
}

enum kmeta_status kmeta_newest_checkpoint(const char *address, int64_t limit, char **path,
                                          int64_t *end_offset, struct kmeta_finding *why)
{
	struct logdir dir;
	enum kmeta_status status;

	if (!path_is_directory(address))
		return KMETA_END;
	status = logdir_open(&dir, address, true, why);
	if (status != KMETA_OK)
		return status;
	status = KMETA_END;
	for (size_t i = dir.checkpoints.count; i-- > 0 && status == KMETA_END;) {
		if (dir.checkpoints.at[i].offset > limit)
			continue;
		*path = strdup(dir.checkpoints.at[i].path);
		*end_offset = dir.checkpoints.at[i].offset;
		status = *path ? KMETA_OK : finding_memory(why);
	}
	logdir_release(&dir);
	return status;
}

/* ---- following ---- */

static enum kmeta_status source_changed(struct kmeta_source *s, struct kmeta_finding *why,
                                        const char *message)
{
	finding_set(why, KMETA_FILE_CHANGED, "%s", message);
	why->file = s->file.stream.name;
	why->position = s->file.stream.position;
	sequence_lose(&s->sequence);
	return KMETA_DAMAGED;
}

/* Lists the directory again. True: there is a new segment. */
static bool relist(struct kmeta_source *s)
{
	struct logdir now;
	struct kmeta_finding ignored; /* the next look reports it */

	/* If the directory has disappeared, keep waiting for it to come back. */
	if (!s->directory || logdir_open(&now, s->address, true, &ignored) != KMETA_OK)
		return false;
	logdir_release(&s->dir);
	s->dir = now;
	s->next = 0;
	while (s->open && s->next < now.segments.count &&
	       now.segments.at[s->next].offset <= s->first_offset)
		s->next++;
	return s->next < now.segments.count;
}

/* True if the path no longer names the file that is open. */
static bool is_replaced(const struct kmeta_source *s, bool *removed)
{
	struct stat now, open;

	*removed = stat(s->file.stream.name, &now) < 0;
	return *removed || (fstat(s->file.stream.fd, &open) == 0 &&
	                    (now.st_ino != open.st_ino || now.st_dev != open.st_dev));
}

static enum kmeta_status source_start_over(struct kmeta_source *s, struct kmeta_finding *why)
{
	const char *name = s->file.stream.name;
	enum kmeta_status status = KMETA_OK;

	close_file(s);
	sequence_lose(&s->sequence);
	if (s->directory)
		relist(s);
	else
		status = source_open_file(s, name, true, why);
	if (status != KMETA_OK)
		return status;
	finding_set(why, KMETA_FILE_CHANGED, "was replaced: reading the new file from the start");
	why->file = name;
	return KMETA_DAMAGED;
}

/* Checks what has changed since the end was reached. END: nothing. */
static enum kmeta_status look(struct kmeta_source *s, struct kmeta_finding *why)
{
	struct stream *stream = &s->file.stream;
	bool removed;

	if (!s->open)
		return relist(s) ? KMETA_OK : KMETA_END;
	stream_refresh(stream);
	/* Kafka may have truncated the incomplete batch in the window: read it again. */
	stream_forget(stream);
	if (stream->size < stream->position) {
		file_seek(&s->file, stream->size);
		s->seen_size = stream->size;
		return source_changed(s, why,
		                      "was truncated; continuing from the new end of the file");
	}
	if (stream->size != s->seen_size) {
		s->seen_size = stream->size;
		return KMETA_OK;
	}
	if (relist(s)) {
		/*
		 * Kafka has finished the segment, so an incomplete batch at its end is damage now.
		 */
		s->file.growing = false;
		return KMETA_OK;
	}
	if (!is_replaced(s, &removed))
		return KMETA_END;
	if (!removed || (s->directory && s->dir.segments.count))
		return source_start_over(s, why);
	if (s->told_removed)
		return KMETA_END;
	s->told_removed = true;
	return source_changed(s, why, "was removed: waiting for a new file");
}

/* The directory where new segments will appear. NULL: a single file is followed. */
static const char *watched_directory(const struct kmeta_source *s)
{
	if (!s->directory)
		return NULL;
	return s->dir.path ? s->dir.path : s->address;
}

enum kmeta_status kmeta_source_wait(struct kmeta_source *source, int milliseconds,
                                    struct kmeta_finding *why)
{
	struct watch watch;
	enum kmeta_status status;

	/* Begin to watch before the check, so as not to miss a change between the two. */
	watch_open(&watch, source->open ? source->file.stream.name : NULL,
	           watched_directory(source));
	status = look(source, why);
	if (status == KMETA_END) {
		watch_wait(&watch, milliseconds);
		status = look(source, why);
	}
	watch_close(&watch);
	return source_result(source, status, why);
}

bool source_is_foreign(const char *path, struct kmeta_finding *what)
{
	struct kmeta_source *source = NULL;
	struct stat st;
	const bool is_foreign = stat(path, &st) == 0 && S_ISREG(st.st_mode) &&
	                        source_open_asking(&source, path, NULL, NULL, what) != KMETA_OK &&
	                        what->code == KMETA_NOT_A_LOG;

	kmeta_source_close(source);
	return is_foreign;
}
