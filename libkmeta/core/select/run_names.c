/* SPDX-License-Identifier: Apache-2.0 */
/* run_names.c: learns the names of topics from runs of valid records, and from the snapshots around them. */
#include "core/select/run_names.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "core/base/buffer.h"
#include "core/base/path.h"
#include "core/base/port.h"
#include "core/log/extent.h"
#include "core/log/source.h"
#include "core/record/decode.h"
#include "core/select/topics.h"

static void note_names_without_memory(struct names *n)
{
	topics_note_error(n->topics, ENOMEM);
	topics_doubt(n->topics, INT64_MAX);
	n->has_news = true;
}

/* ---- batches ---- */

static void take_deletion(const struct names *n, const struct kmeta_record *record)
{
	const struct kmeta_bytes name =
		kmeta_topics_name(n->topics, fields_bytes(&n->fields, "topicId").data);

	if (n->lost && !name.data) {
		if (!n->lost->count++)
			n->lost->first_time = record->timestamp;
		n->lost->last_time = record->timestamp;
	}
	if (n->deletion && name.data && bytes_equal(name, n->deletion->topic)) {
		n->deletion->offset = record->offset;
		n->deletion->time = record->timestamp;
	}
}

static bool learn_named_records(struct names *n, const struct kmeta_batch *batch, bool only_adds)
{
	struct kmeta_cursor cursor = {};
	struct kmeta_record record;
	struct kmeta_finding fault; /* then topics are printed by their ids */
	enum kmeta_status status;

	for (;;) {
		batch_skip_types(batch, &cursor, batch->records.size, ~TOPICS_WANTED_TYPES);
		status = kmeta_batch_next(batch, &cursor, &record, &fault);
		if (status == KMETA_END)
			return true;
		if ((status != KMETA_OK && fault.code != KMETA_BAD_OFFSET) ||
		    !(only_adds ? topics_is_creation(&record) : kmeta_topics_wants(&record)))
			continue;
		status = kmeta_decode(n->dialect, &record, &n->fields, &fault);
		if (status == KMETA_OK && record.type == KMETA_REMOVE_TOPIC_RECORD)
			take_deletion(n, &record);
		if (status == KMETA_FAILED ||
		    (status == KMETA_OK && !kmeta_topics_learn(n->topics, &record, &n->fields)))
			return false;
	}
}

bool names_learn_batch(struct names *n, const struct kmeta_batch *batch)
{
	return learn_named_records(n, batch, n->backwards);
}

/* Any byte may be wrong, so the batch neither renames a topic nor deletes one. */
static void salvage_names(struct names *n, const struct kmeta_batch *batch)
{
	struct kmeta_dialect dialect = *n->dialect;
	struct names own = { .topics = kmeta_topics_new(), .dialect = &dialect };

	if (own.topics && learn_named_records(&own, batch, true))
		topics_merge(n->topics, own.topics, false);
	else
		note_names_without_memory(n);
	kmeta_topics_free(own.topics);
	names_close(&own);
}

/* ---- files ---- */

/* No checksum covers an offset, so only one that is believed ends the range. */
static bool learn_from_source(struct names *n, struct kmeta_source *source, int64_t last_offset)
{
	struct kmeta_batch batch;
	struct kmeta_finding why;
	enum kmeta_status status;
	int64_t bytes = 0, done, total;
	bool is_whole = true;

	while ((!n->limit || bytes < n->limit) &&
	       (status = kmeta_source_next(source, &batch, &why)) != KMETA_END) {
		const bool is_beyond = status != KMETA_FAILED && batch.base_offset > last_offset;

		if (status != KMETA_OK) {
			topics_note_error(n->topics, why.system_error);
			is_whole &= why.code == KMETA_ZERO_TAIL;
		}
		if (status == KMETA_FAILED)
			return false;
		if (status == KMETA_OK && is_beyond && source_belief(source) == BELIEVED)
			break;
		if (n->address && batch.size && !is_beyond)
			names_follow(n, &batch);
		bytes += batch.size;
		if (status == KMETA_OK && source_take_no_ops(source, nullptr))
			n->due = is_beyond ? n->due : source_sequence(source)->next.offset;
		else if (status == KMETA_OK &&
		         !learn_named_records(n, &batch, n->backwards || is_beyond))
			note_names_without_memory(n);
		kmeta_source_progress(source, &done, &total);
		if (n->progress && !n->progress(n->context, done, total))
			return false;
	}
	return is_whole && bytes;
}

bool names_learn_log(struct names *n, const char *path, struct kmeta_range offsets)
{
	const struct kmeta_range rest = { offsets.first, INT64_MAX };
	const struct kmeta_source_options window = { .size = sizeof(window),
		                                     .offsets = &rest,
		                                     .regular = !path_is_directory(path),
		                                     .flags =
		                                             n->salvage ? SOURCE_EACH_CORRUPT : 0 };
	struct kmeta_source *source = nullptr;
	struct kmeta_finding why;
	bool is_whole = source_open_asking(&source, path, &window, &window, &why) == KMETA_OK;

	if (is_whole)
		is_whole = learn_from_source(n, source, offsets.last) &&
		           (n->address || source_sequence(source)->first.offset <= 0);
	else
		topics_note_error(n->topics, why.system_error);
	kmeta_source_close(source);
	return is_whole;
}

bool names_learn_file(const struct names *n, struct kmeta_dialect *dialect, const char *path)
{
	struct names file = { .topics = n->topics,
		              .dialect = dialect,
		              .backwards = n->backwards,
		              .limit = n->limit,
		              .progress = n->progress,
		              .context = n->context };
	const bool is_whole =
		names_learn_log(&file, path, (struct kmeta_range){ INT64_MIN, INT64_MAX });

	names_close(&file);
	return is_whole;
}

/* ---- snapshots ---- */

bool names_is_snapshot(const char *address)
{
	struct extent extent;

	extent_begin(&extent, address);
	extent_read_start(&extent);
	return extent.is_snapshot || logdir_checkpoint_name(address, nullptr, nullptr);
}

char *names_directory_of(const char *address)
{
	const char *slash = strrchr(address, '/');

	if (path_is_directory(address))
		return strdup(address);
	return slash ? strndup(address, (size_t)(slash - address) + 1) : strdup(".");
}

char *names_linked_segment(const char *address)
{
	struct kmeta_finding ignored; /* the command reports it */
	struct logdir dir = {};
	char target[PATH_MAX];
	ssize_t size = 0;

	if (path_for_people(address) != address && path_is_directory(address) &&
	    logdir_open(&dir, address, false, &ignored) == KMETA_OK && dir.segments.count)
		size = readlink(dir.segments.at->path, target, sizeof(target));
	logdir_release(&dir);
	return size > 0 ? strndup(target, (size_t)size) : nullptr;
}

char *names_whole_log(const char *address)
{
	char *linked = names_linked_segment(address), *whole;
	const char *path = linked ? linked : address;
	int64_t offset;

	whole = logdir_segment_name(port_basename(path), &offset) && !path_is_read_once(path)
	                ? names_directory_of(path)
	                : strdup(address);
	free(linked);
	return whole;
}

static void list_snapshots_beside(struct names *n, const char *address)
{
	char *directory = names_directory_of(address);
	struct kmeta_finding why;

	logdir_release(&n->dir);
	if (!directory || logdir_open(&n->dir, directory, true, &why) != KMETA_OK) {
		topics_note_error(n->topics, directory ? why.system_error : ENOMEM);
		n->dir = (struct logdir){};
	}
	free(directory);
}

/* Returns their number. */
static size_t list_name_snapshots(struct names *n)
{
	if (!n->is_listed && !path_is_read_once(n->address) && !names_is_snapshot(n->address)) {
		char *segment;

		list_snapshots_beside(n, n->address);
		segment = n->dir.checkpoints.count ? nullptr : names_linked_segment(n->address);
		if (segment)
			list_snapshots_beside(n, segment);
		free(segment);
		n->uses = calloc(n->dir.checkpoints.count + 1, sizeof(*n->uses));
		n->has_news = true;
		if (!n->uses)
			note_names_without_memory(n);
	}
	n->is_listed = true;
	return n->uses ? n->dir.checkpoints.count : 0;
}

void names_close(struct names *n)
{
	logdir_release(&n->dir);
	kmeta_fields_release(&n->fields);
	free(n->uses);
	n->dir = (struct logdir){};
	n->uses = nullptr;
	n->is_listed = false;
}

/* False: the snapshot is not valid. */
static bool use_snapshot(struct names *n, struct kmeta_dialect *dialect, size_t i)
{
	if (n->uses[i] == SNAPSHOT_UNREAD) {
		n->has_news = true;
		n->uses[i] = names_learn_file(n, dialect, n->dir.checkpoints.at[i].path)
		                     ? SNAPSHOT_LEARNED
		                     : SNAPSHOT_INVALID;
	}
	return n->uses[i] == SNAPSHOT_LEARNED;
}

int64_t names_learn_snapshot(struct names *n, struct kmeta_dialect *dialect, int64_t after,
                             int64_t offset)
{
	for (size_t i = list_name_snapshots(n); i-- > 0;) {
		const int64_t end = n->dir.checkpoints.at[i].offset;

		if (end > after && end <= offset && use_snapshot(n, dialect, i))
			return end;
	}
	return after;
}

/* ---- runs ---- */

void names_begin_run(struct names *n, int64_t offset)
{
	/* A later release may have written the snapshots than the records. */
	struct kmeta_dialect dialect = *n->dialect;
	int64_t known_from = INT64_MAX;
	size_t count;

	/* The first record of a log is an election, which a leader may withhold. */
	if (n->due < 0 || offset <= MAX(n->due, 1) ||
	    names_learn_snapshot(n, &dialect, n->due, offset) == offset)
		return;
	count = list_name_snapshots(n);
	for (size_t i = 0; i < count && known_from == INT64_MAX; i++)
		if (n->dir.checkpoints.at[i].offset > offset && use_snapshot(n, &dialect, i))
			known_from = n->dir.checkpoints.at[i].offset;
	topics_doubt(n->topics, MAX(known_from, topics_known_from(n->topics)));
}

void names_follow(struct names *n, const struct kmeta_batch *batch)
{
	if (batch->valid && batch->count) {
		if (batch->base_offset > MAX(n->due, n->foreseen))
			names_begin_run(n, batch->base_offset);
		/* A log may follow a snapshot, and has other offsets. */
		n->due = batch->attributes & KMETA_BATCH_CONTROL && kmeta_batch_is_footer(batch)
		                 ? -1
		                 : offset_after(batch->last_offset);
	} else if (n->salvage) {
		names_begin_run(n, offset_after(MAX(n->due, batch->base_offset)));
		salvage_names(n, batch);
	}
}
