/* SPDX-License-Identifier: Apache-2.0 */
/* source.c: reads the files of an address as one stream of batches, forwards or backwards. */
#include "core/log/source.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "core/base/batch_frame.h"
#include "core/base/buffer.h"
#include "core/base/clock.h"
#include "core/base/finding.h"
#include "core/base/options.h"
#include "core/base/path.h"
#include "core/log/follow.h"
#include "core/log/foreign.h"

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
		s->first_offset = s->dir.segments.at[i].offset;
		if (!segment_is_wanted(s, i))
			continue;
		status = source_open_file(s, s->dir.segments.at[i].path, why);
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
		return source_open_file(s, checkpoints->at[i].path, why);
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
	s->first_offset = s->follow ? -1 : 0;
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
	s->is_read_once = path_is_read_once(address);
	s->backwards = options->reverse;
	s->follow = options->follow && !options->reverse;
	s->regular = options->regular;
	s->flags = options->flags;
	s->opened = options->opened;
	s->context = options->context;
	if (!standard_input && !s->regular && path_is_directory(address))
		return open_directory(s, why);
	s->total = standard_input ? -1 : size_of(address);
	return source_open_file(s, address, why);
}

enum kmeta_status source_open_asking(struct kmeta_source **source, const char *address,
                                     const struct kmeta_source_options *options,
                                     const struct kmeta_source_options *asked,
                                     struct kmeta_finding *why)
{
	struct kmeta_source_options own;
	enum kmeta_status status = OPTIONS_TAKE(own, options, why);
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

void source_want_from(struct kmeta_source *source, int64_t offset)
{
	if (offset < source->wanted.offsets.first)
		source->wanted.offsets.first = source->sequence.asked.offsets.first = offset;
}

void source_watch_skipped(struct kmeta_source *source, struct skip_watcher watcher)
{
	source->file.on_skip = watcher;
}

struct kmeta_bytes source_batch_header(const struct kmeta_source *source)
{
	return bytes_at(stream_at(&source->file.stream), BATCH_HEADER);
}

/* A splice has no open file, and its offsets were decided by a vote. */
enum belief source_belief(const struct kmeta_source *source)
{
	return source->file.beliefs.last;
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
	source_close_file(source);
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

static bool has_unchecked_clock(const struct kmeta_source *s, struct kmeta_point until)
{
	return until.kind == KMETA_POINT_TIME && s->is_read_once;
}

void source_ignore_idle_steps(struct kmeta_source *source)
{
	if (source->is_read_once)
		source->ignores_idle_steps = true;
}

enum kmeta_status source_check_clock(const struct kmeta_source *source, struct kmeta_point until,
                                     const struct kmeta_batch *batch, struct kmeta_finding *why)
{
	if (!has_unchecked_clock(source, until) || batch->max_timestamp <= 0 ||
	    source_is_past(&until, batch) ||
	    (source->ignores_idle_steps && source->clock.changed <= until.value))
		return KMETA_OK;
	return finding_refuse(
		why, KMETA_BAD_ARGUMENT, batch->file,
		"the time is ambiguous, because the controller's clock went back at "
		"offset %lld; use an offset instead",
		(long long)(source->ignores_idle_steps ? source->clock.back : batch->base_offset));
}

/* A pipe that follows a running node never ends. */
static bool is_just_written(const struct kmeta_batch *batch)
{
	enum { MINUTE = 60 * 1000 };
	const int64_t now = clock_now();

	return batch->max_timestamp > now - MINUTE && batch->max_timestamp < now + MINUTE;
}

enum kmeta_status source_check_rest(struct kmeta_source *source, struct kmeta_point until,
                                    struct kmeta_finding *why)
{
	struct kmeta_finding damage; /* it does not matter after the point */
	struct kmeta_batch batch;
	enum kmeta_status status;
	int64_t end;

	/* Another thread may still be reading any source that is not a pipe. */
	if (!has_unchecked_clock(source, until) || !source->open)
		return KMETA_OK;
	end = source->file.next_offset;
	source->file.wanted = &file_whole;
	source->file.sequence = NULL;
	while ((status = file_next(&source->file, &batch, &damage)) == KMETA_OK ||
	       status == KMETA_DAMAGED) {
		/* An earlier offset is wrong, or of another file that was joined to the log. */
		if (status == KMETA_DAMAGED || batch.base_offset < end)
			continue;
		clock_trace_pass(&source->clock, &batch);
		if (source_check_clock(source, until, &batch, why) != KMETA_OK)
			return KMETA_FAILED;
		/* The log behind a snapshot begins before the snapshot was written. */
		if (kmeta_batch_is_footer(&batch) || is_just_written(&batch))
			break;
	}
	return KMETA_OK;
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
 * Backwards, nothing else shows that batches were skipped. The listing of a directory watches its newest
 * segment; see listing.h.
 */
static bool was_cut_under_reader(const struct kmeta_source *s)
{
	return s->backwards && s->file.stream.has_shrunk && !(s->directory && s->next == 1);
}

static enum kmeta_status report_cut_file(struct kmeta_source *s, struct kmeta_batch *batch,
                                         struct kmeta_finding *why)
{
	finding_set(why, KMETA_MISSING_RECORDS,
	            "was truncated while it was being read, so records were left out");
	why->file = s->file.stream.name;
	*batch = (struct kmeta_batch){ .file = why->file };
	s->ended = !s->directory;
	source_close_file(s);
	return KMETA_DAMAGED;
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
		if (status == KMETA_OK && source->ignores_idle_steps)
			clock_trace_pass(&source->clock, batch);
		if (status == KMETA_OK && source_is_past(&source->until, batch)) {
			source->ended = !source->backwards;
			if (source->ended &&
			    source_check_rest(source, source->until, why) != KMETA_OK)
				return KMETA_FAILED;
			continue;
		}
		if (status == KMETA_DAMAGED && is_unfinished(source, why)) {
			source->ended = true;
			source->unfinished = why->size;
			continue;
		}
		if (status != KMETA_END)
			return status;
		if (was_cut_under_reader(source))
			return report_cut_file(source, batch, why);
		batch->size = 0;
		if (source->file.growing && follow_goes_on(source))
			continue;
		if (source->file.growing)
			return status;
		if (!source->backwards)
			source_look_behind_file(source);
		if (source->directory)
			source_close_file(source);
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
	if (source->refusal.code != KMETA_SOUND) {
		*why = source->refusal;
		return KMETA_FAILED;
	}
	status = read_onwards(source, batch, why);
	/* The caller closes the source, which owns the file's name, before reporting a failure. */
	if (status == KMETA_FAILED)
		finding_detach(why, source->address);
	if (status == KMETA_END && source->lost_end.code != KMETA_SOUND) {
		*why = source->lost_end;
		source->lost_end.code = KMETA_SOUND;
		batch->size = 0;
		status = KMETA_DAMAGED;
	}
	if (status == KMETA_DAMAGED && source->flags & SOURCE_ENDS_AT_GAP && source_is_gap(why)) {
		source->refusal = *why;
		finding_detach(&source->refusal, source->address);
	}
	return status;
}

size_t source_take_no_ops(struct kmeta_source *source, struct no_op *run)
{
	size_t count;

	if (source->spliced.splice)
		return 0;
	if (source->backwards)
		return run ? 0 : reverse_skip_no_ops(&source->reverse);
	count = file_take_no_ops(
		&source->file,
		source->until.kind == KMETA_POINT_TIME ? source->until.value : INT64_MAX, run);
	source->clock.due += (int64_t)count;
	return count;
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

int64_t source_newest_snapshot(const char *address, int64_t limit)
{
	struct kmeta_finding ignored; /* whoever reads the log reports it */
	char *path = NULL;
	int64_t end_offset;

	if (kmeta_newest_checkpoint(address, limit, &path, &end_offset, &ignored) != KMETA_OK)
		return -1;
	free(path);
	return end_offset;
}
