/* SPDX-License-Identifier: Apache-2.0 */
/* directory_files.c: lists the files to check, and notices if Kafka changes them meanwhile. */
#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "core/base/buffer.h"
#include "core/base/denied.h"
#include "core/base/finding.h"
#include "core/base/port.h"
#include "core/log/listing.h"
#include "core/log/source.h"
#include "diagnose/check/check_directory.h"

static struct check_file file_of(const struct check_directory *d, const char *path,
                                 bool is_checkpoint)
{
	const struct check_wishes *wishes = d->wishes;

	return (struct check_file){
		.path = path,
		.is_member = d->is_directory,
		.until = is_checkpoint ? NULL : &d->until,
		.is_checkpoint = is_checkpoint,
		.checks = wishes->checksum_only ? KMETA_CHECK_BYTES : wishes->checks,
		.checksum_only = wishes->checksum_only,
		.alone = wishes->jobs < 2,
		.drops_torn_batch = wishes->torn_segment && !strcmp(path, wishes->torn_segment),
		.dialect = wishes->dialect,
		.progress = wishes->progress,
		.progress_context = wishes->context,
		.findings = { .limit = wishes->findings_limit },
		.meaning = { .limit = wishes->findings_limit }
	};
}

/* Drops the files after an end offset. */
static void cut_list(struct logdir_files *files, int64_t end)
{
	while (files->count && files->at[files->count - 1].offset >= end)
		free(files->at[--files->count].path);
}

/* True if the file's first batch, damaged or not, is later than a time. */
static bool begins_later(const char *path, int64_t time)
{
	const struct kmeta_source_options plain = { .size = sizeof(plain), .regular = true };
	struct kmeta_source *source = NULL;
	struct kmeta_batch batch = { 0 };
	struct kmeta_finding ignored; /* the check of the file reports it */
	bool later = false;

	if (source_open(&source, path, &plain, &ignored) == KMETA_OK &&
	    kmeta_source_next(source, &batch, &ignored) <= KMETA_DAMAGED)
		later = batch.size && batch.max_timestamp > time;
	kmeta_source_close(source);
	return later;
}

/* Drops the segments after a time. */
static void cut_segments(struct logdir_files *segments, int64_t time)
{
	while (segments->count > 1 && begins_later(segments->at[segments->count - 1].path, time))
		free(segments->at[--segments->count].path);
}

/*
 * Finds bootstrap.checkpoint beside meta.properties, which has the first records of a new cluster.
 * Kafka reads it at every start (BootstrapDirectory). NULL: there is none.
 */
static char *find_bootstrap(const char *directory)
{
	char *path = identity_beside(directory, "bootstrap.checkpoint");
	struct stat st;

	/* If the file may exist but is not accessible, the check reports that. */
	if (path && (lstat(path, &st) == 0 || (errno != ENOENT && errno != ENOTDIR)))
		return path;
	free(path);
	return NULL;
}

/* False: out of memory. */
static bool find_parent(struct check_directory *d, const char *path)
{
	const bool is_given = strlen(d->dir.path) > strlen(path);

	if (d->identity.is_missing && (!is_given || identity_has(path, METADATA_ONLY_FILE)))
		return true;
	d->parent = is_given ? strdup(path) : identity_parent(d->dir.path);
	return d->parent;
}

/* Makes the list of files from that of the directory. False: out of memory. */
static bool take_listed_files(struct check_directory *d)
{
	const struct logdir_choice *choice = d->wishes->choice;
	struct logdir_files *segments = &d->dir.segments, *checkpoints = &d->dir.checkpoints;
	size_t chosen = 0;

	d->files = calloc(segments->count + checkpoints->count + 1, sizeof(*d->files));
	if (!d->files)
		return false;
	for (size_t i = 0; choice && i < segments->count; i++) {
		if (logdir_choice_find(choice, segments->at[i].path))
			chosen++;
		else
			d->files[chosen].follows_omitted = true;
	}
	if (choice &&
	    !(logdir_keep_chosen(segments, choice) && logdir_keep_chosen(checkpoints, choice)))
		return false;
	d->segments = segments->count;
	for (size_t i = 0; i < segments->count; i++) {
		const bool follows_omitted = d->files[i].follows_omitted;

		d->files[d->count++] = file_of(d, segments->at[i].path, false);
		d->files[i].follows_omitted = follows_omitted;
	}
	for (size_t i = 0; i < checkpoints->count; i++)
		d->files[d->count++] = file_of(d, checkpoints->at[i].path, true);
	if (d->bootstrap)
		d->files[d->count++] = file_of(d, d->bootstrap, true);
	return true;
}

static enum kmeta_status list_directory(struct check_directory *d, const char *path,
                                        struct kmeta_finding *why)
{
	const struct logdir *dir = &d->dir;
	enum kmeta_status status = logdir_open(&d->dir, path, false, why);

	/* Kafka starts on a directory that was only formatted. */
	d->is_new = status != KMETA_OK && why->code == KMETA_NOT_A_LOG &&
	            d->wishes->checks & KMETA_CHECK_START;
	if (status != KMETA_OK && !d->is_new)
		return KMETA_FAILED;
	if (d->is_new)
		d->dir.path = identity_metadata(path);
	if (!dir->path || !identity_read(&d->identity, dir->path))
		return finding_memory(why);
	if (d->is_new && (d->identity.is_missing || !info_awaits_log(path)))
		return KMETA_FAILED;
	d->is_directory = true;
	d->elected = listing_election_time(dir->path);
	if (d->until.kind == KMETA_POINT_OFFSET) {
		cut_list(&d->dir.segments, d->until.value);
		cut_list(&d->dir.checkpoints, d->until.value + 1);
	} else if (d->until.kind == KMETA_POINT_TIME) {
		cut_segments(&d->dir.segments, d->until.value);
	}
	if (!find_parent(d, path))
		return finding_memory(why);
	if (d->until.kind == KMETA_POINT_END && !d->wishes->choice)
		d->bootstrap = find_bootstrap(dir->path);
	return take_listed_files(d) ? KMETA_OK : finding_memory(why);
}

static enum kmeta_status list_file(struct check_directory *d, const char *path,
                                   struct kmeta_finding *why)
{
	int64_t offset;

	d->files = calloc(1, sizeof(*d->files));
	if (!d->files)
		return finding_memory(why);
	d->files[0] = file_of(d, path, kmeta_file_named(path, &offset) == KMETA_NAMED_CHECKPOINT);
	d->files[0].is_nameless = !logdir_is_named(path);
	d->files[0].until = &d->until;
	d->count = 1;
	d->segments = d->files[0].is_nameless || !d->files[0].is_checkpoint;
	return KMETA_OK;
}

enum kmeta_status check_directory_open(struct check_directory *d, const struct check_wishes *wishes,
                                       const char *path, struct kmeta_point until,
                                       struct kmeta_finding *why)
{
	struct stat st;

	*d = (struct check_directory){ .wishes = wishes,
		                       .until = until,
		                       .findings = { .limit = wishes->findings_limit },
		                       .comparisons = { .limit = SIZE_MAX } };
	start_stops_begin(&d->stops);
	pthread_mutex_init(&d->lock, NULL);
	if (!strcmp(path, "-"))
		return list_file(d, path, why);
	if (stat(path, &st) < 0)
		return denied_or_failed(why, path, "cannot open");
	return S_ISDIR(st.st_mode) ? list_directory(d, path, why) : list_file(d, path, why);
}

int64_t check_directory_size(const struct check_directory *d)
{
	int64_t size = 0;
	struct stat st;

	for (size_t i = 0; i < d->count; i++)
		if (stat(d->files[i].path, &st) == 0 && S_ISREG(st.st_mode))
			size += st.st_size;
	return size;
}

/* The small files are read after the log, so an election meanwhile makes them contradict it. */
static bool has_raced_election(const struct check_directory *d)
{
	const struct timespec now = listing_election_time(d->dir.path);

	return (d->findings.severities[KMETA_ERROR] || d->findings.severities[KMETA_WARNING]) &&
	       (now.tv_sec != d->elected.tv_sec || now.tv_nsec != d->elected.tv_nsec);
}

bool check_directory_is_stale(const struct check_directory *d)
{
	struct stat st;

	/* A snapshot is read again for the replay. */
	for (size_t i = 0; d->is_directory && i < d->count; i++)
		if (d->files[i].why.system_error == ENOENT ||
		    (i >= d->segments && lstat(d->files[i].path, &st) < 0 && errno == ENOENT))
			return true;
	return d->is_directory && has_raced_election(d);
}
