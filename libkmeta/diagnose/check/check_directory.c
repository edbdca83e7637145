/* SPDX-License-Identifier: Apache-2.0 */
/*
 * check_directory.c: checks the files of one address, maybe in parallel, and whether they fit
 * together.
 */
#include "diagnose/check/check_directory.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/port.h"
#include "core/base/threads.h"
#include "core/log/gaps.h"
#include "core/record/batch.h"
#include "diagnose/check/check_replay.h"

enum { JOBS_LIMIT = 64 };

/* A smaller directory is checked in full in a moment. */
enum { QUICK_FROM = 16 << 20 };

/* ---- the list of files ---- */

static struct check_file file_of(const struct check_directory *d, const char *path,
                                 bool is_checkpoint)
{
	const struct check_wishes *wishes = d->wishes;

	return (struct check_file){ .path = path,
		                    .is_member = d->is_directory,
		                    .until = is_checkpoint ? NULL : &d->until,
		                    .is_checkpoint = is_checkpoint,
		                    .checks = wishes->checksum_only ? KMETA_CHECK_BYTES
		                                                    : wishes->checks,
		                    .checksum_only = wishes->checksum_only,
		                    .alone = wishes->jobs < 2,
		                    .dialect = wishes->dialect,
		                    .progress = wishes->progress,
		                    .progress_context = wishes->context,
		                    .findings = { .limit = wishes->findings_limit },
		                    .meaning = { .limit = wishes->findings_limit } };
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

	if (kmeta_source_open(&source, path, &plain, &ignored) == KMETA_OK &&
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

static struct timespec election_time(const char *directory)
{
	char path[PATH_MAX];
	struct stat st;

	snprintf(path, sizeof(path), "%s/quorum-state", directory);
	return stat(path, &st) == 0 ? st.st_mtim : (struct timespec){ 0 };
}

/* False: out of memory. */
static bool find_parent(struct check_directory *d, const char *path)
{
	const bool is_given = strlen(d->dir.path) > strlen(path);

	if (!is_given && d->identity.is_missing)
		return true;
	d->parent = is_given ? strdup(path) : identity_parent(d->dir.path);
	return d->parent;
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
	d->elected = election_time(dir->path);
	if (d->until.kind == KMETA_POINT_OFFSET) {
		cut_list(&d->dir.segments, d->until.value);
		cut_list(&d->dir.checkpoints, d->until.value + 1);
	} else if (d->until.kind == KMETA_POINT_TIME) {
		cut_segments(&d->dir.segments, d->until.value);
	}
	if (!find_parent(d, path))
		return finding_memory(why);
	if (d->until.kind == KMETA_POINT_END)
		d->bootstrap = find_bootstrap(dir->path);
	d->files = calloc(dir->segments.count + dir->checkpoints.count + 1, sizeof(*d->files));
	if (!d->files)
		return finding_memory(why);
	d->segments = dir->segments.count;
	for (size_t i = 0; i < dir->segments.count; i++)
		d->files[d->count++] = file_of(d, dir->segments.at[i].path, false);
	for (size_t i = 0; i < dir->checkpoints.count; i++)
		d->files[d->count++] = file_of(d, dir->checkpoints.at[i].path, true);
	if (d->bootstrap)
		d->files[d->count++] = file_of(d, d->bootstrap, true);
	return KMETA_OK;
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
		                       .comparisons = { .limit = wishes->findings_limit } };
	start_stops_begin(&d->stops);
	pthread_mutex_init(&d->lock, NULL);
	if (strcmp(path, "-") != 0 && stat(path, &st) < 0)
		return finding_system(why, NULL, errno, "cannot open");
	return strcmp(path, "-") != 0 && S_ISDIR(st.st_mode) ? list_directory(d, path, why)
	                                                     : list_file(d, path, why);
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
	const struct timespec now = election_time(d->dir.path);

	return (d->findings.severities[KMETA_ERROR] || d->findings.severities[KMETA_WARNING]) &&
	       (now.tv_sec != d->elected.tv_sec || now.tv_nsec != d->elected.tv_nsec);
}

bool check_directory_is_stale(const struct check_directory *d)
{
	for (size_t i = 0; d->is_directory && i < d->count; i++)
		if (d->files[i].why.system_error == ENOENT)
			return true;
	return d->is_directory && has_raced_election(d);
}

struct kmeta_image *check_directory_take_state(struct check_directory *d)
{
	struct kmeta_image *image = d->server.image;

	start_replay_release(&d->server);
	if (image)
		image_unwatch(image);
	return image;
}

static void release_server(struct check_directory *d)
{
	kmeta_image_free(check_directory_take_state(d));
	start_stops_release(&d->stops);
}

void check_directory_release(struct check_directory *d)
{
	for (size_t i = 0; i < d->count; i++)
		check_file_release(&d->files[i]);
	free(d->files);
	free(d->bootstrap);
	free(d->parent);
	free(d->epochs.at);
	findings_release(&d->findings);
	findings_release(&d->comparisons);
	side_files_release(&d->side_files);
	companion_files_release(&d->companions.files);
	identity_release(&d->identity);
	release_server(d);
	quorum_end_release(&d->quorum);
	logdir_release(&d->dir);
	pthread_mutex_destroy(&d->lock);
}

/* ---- replay ---- */

static bool replays(const struct check_directory *d)
{
	return d->wishes->checks &
	               (KMETA_CHECK_MEANING | KMETA_CHECK_REPLAY_MATCH | KMETA_CHECK_START) &&
	       !d->wishes->checksum_only;
}

/*
 * Returns the checkpoint to begin the replay with: the first one at or after the beginning of the
 * segments. If all are older, the newest one, and records are missing. The checkpoint of a new
 * cluster at offset 0 has its first voters (KIP-853). NULL: begin with an empty state.
 */
static const struct logdir_file *base_of(const struct logdir *dir, int64_t start)
{
	const struct logdir_files *checkpoints = &dir->checkpoints;

	if (!start)
		return checkpoints->count && !checkpoints->at[0].offset ? checkpoints->at : NULL;
	for (size_t i = 0; i < checkpoints->count; i++)
		if (checkpoints->at[i].offset >= start || i + 1 == checkpoints->count)
			return &checkpoints->at[i];
	return NULL;
}

/* ---- the replay of a server, which the checks share as long as all is sound ---- */

bool check_directory_begin_server(struct check_directory *d)
{
	struct kmeta_image *image = kmeta_image_new();

	if (image)
		start_replay_begin(&d->server, image, &d->stops);
	return image;
}

/* start_check() then replays the directory by itself. */
static void drop_server(struct check_directory *d)
{
	release_server(d);
	start_stops_begin(&d->stops);
}

/* NULL: there is none, or no start to check. */
static struct check_file *checkpoint_of_server(const struct check_directory *d)
{
	const size_t count = d->dir.checkpoints.count;

	return count && check_directory_is_judged(d) ? &d->files[d->segments + count - 1] : NULL;
}

/* True if the checks of the segments begin with the same state as a server. */
static bool begins_as_server(const struct check_directory *d)
{
	const struct logdir *dir = &d->dir;

	if (!check_directory_is_judged(d) || !dir->segments.count)
		return false;
	return !dir->checkpoints.count || d->is_quick ||
	       base_of(dir, dir->segments.at[0].offset) ==
	               &dir->checkpoints.at[dir->checkpoints.count - 1];
}

static void keep_server_checkpoint(struct check_directory *d, const struct check_file *f,
                                   bool is_whole)
{
	const struct logdir_file *name = &d->dir.checkpoints.at[d->dir.checkpoints.count - 1];
	const struct kmeta_batch last = { .epoch = name->epoch,
		                          .max_timestamp = f->contained_time };

	if (!is_whole || f->findings.severities[KMETA_ERROR] ||
	    !(f->checks & KMETA_CHECK_CHECKPOINT) || !(f->checks & KMETA_CHECK_ORDER)) {
		drop_server(d);
		return;
	}
	d->server.in_checkpoint = false;
	start_replay_judge_checkpoint(&d->server, name);
	kmeta_image_reach(d->server.image, &last, name->offset);
	image_note_base(d->server.image);
	d->is_replayed = !d->segments;
}

static enum kmeta_status begin_replay(struct check_directory *d, struct replay_check *m)
{
	const char *path = d->files[0].path;
	int64_t start = 0;

	*m = (struct replay_check){ .findings = &d->files[0].meaning,
		                    .comparisons = &d->comparisons,
		                    .violations = d->wishes->checks & KMETA_CHECK_MEANING,
		                    .starts = d->wishes->checks & KMETA_CHECK_START,
		                    .dialect = d->wishes->dialect };
	m->rejoin.dir = d->is_directory ? &d->dir : NULL;
	m->compares = d->is_directory && d->wishes->checks & KMETA_CHECK_REPLAY_MATCH;
	if (logdir_segment_name(path, &start) && logdir_has_start(&d->dir))
		start = 0;
	if (start > 0 && !d->dir.checkpoints.count) {
		replay_check_give_up(m, path, start);
		return KMETA_OK;
	}
	if (begins_as_server(d) && !d->dir.checkpoints.count && !check_directory_begin_server(d))
		return KMETA_FAILED;
	if (begins_as_server(d) && d->server.image)
		return replay_check_share(m, &d->server);
	m->beside = d->server.image ? &d->server : NULL;
	return replay_check_begin(m, base_of(&d->dir, start));
}

static bool was_replayed_as_server(const struct check_directory *d,
                                   const struct replay_check *replay)
{
	const struct kmeta_image *image = d->server.image;
	bool is_same = !replay->stopped && !replay->has_skipped &&
	               !start_replay_is_new(&d->server) && !d->comparisons.count &&
	               image->moment.epoch >= image->base.epoch;

	for (size_t i = 0; i < d->segments; i++) {
		const struct check_file *f = &d->files[i];

		is_same &= !f->damaged && f->back_offset < 0;
		if (i + 1 < d->segments)
			is_same &= f->cut_offset < 0 &&
			           f->last_offset < d->dir.segments.at[i + 1].offset;
	}
	return is_same;
}

/* ---- the segments ---- */

/* Replays the segments into one state, and makes all other checks of them in the same pass. */
static enum kmeta_status replay_segments(struct check_directory *d)
{
	struct replay_check replay;
	struct check_observer observer;
	enum kmeta_status status = begin_replay(d, &replay);

	observer = replay_check_observer(&replay);
	for (size_t i = 0; i < d->segments; i++) {
		struct check_file *f = &d->files[i];

		replay.findings = &f->meaning;
		f->records_from = d->is_quick ? check_directory_base(d) : 0;
		f->observer = &observer;
		if (check_file(f) != KMETA_OK) {
			status = KMETA_FAILED;
			/* For a single file, the failure is reported already. */
			if (d->is_directory)
				observer.lost(&replay, &f->why);
		}
		f->observer = NULL;
	}
	if ((replay.start || replay.beside) && was_replayed_as_server(d, &replay)) {
		d->findings.failed |=
			start_replay_end(&d->server, d->dir.path, &d->state) != KMETA_OK;
		/* The last check applies an open transaction. */
		d->is_replayed = !d->server.image->in_transaction;
		d->server.image->watcher = d->server.other;
	}
	if (!d->files[0].is_checkpoint)
		replay_check_end(&replay, d->files[d->segments - 1].path);
	if (d->is_directory && !replay.stopped && replay.image &&
	    !quorum_check_end(&replay.quorum, replay.image, d->identity.says.node, &d->quorum))
		d->findings.failed = true;
	replay_check_release(&replay);
	if ((replay.start || replay.beside) && !d->state.is_known)
		drop_server(d);
	return status;
}

/* ---- files ---- */

/* Kafka's BootstrapMetadata needs a metadata.version of 3.3 or later that the release supports. */
static void check_bootstrap_level(struct check_file *f, const struct kmeta_image *image)
{
	const int64_t level = image->moment.level;

	if (!f->batches || f->damaged)
		return;
	if (!level && image->has_other_level)
		findings_add(&f->meaning, KMETA_UNKNOWN_FEATURE, f->path, -1, -1,
		             "bootstrap.checkpoint has no metadata.version");
	else if (!level)
		findings_add(&f->meaning, KMETA_BAD_VALUE, f->path, -1, -1,
		             "metadata.version is missing, so Kafka will not start");
	else if (!kmeta_metadata_version_name(level))
		findings_add(&f->meaning, level > 0 ? KMETA_UNKNOWN_FEATURE : KMETA_BAD_VALUE,
		             f->path, -1, -1, "no known release supports metadata.version %lld",
		             (long long)level);
}

static enum kmeta_status check_checkpoint(struct check_directory *d, struct check_file *f)
{
	struct replay_check replay = { .findings = &f->meaning,
		                       .violations = d->wishes->checks & KMETA_CHECK_MEANING,
		                       .meaning.is_checkpoint = true };
	struct check_observer observer;
	enum kmeta_status status = KMETA_OK;

	if (f == checkpoint_of_server(d)) {
		status = check_directory_begin_server(d) ? replay_check_share(&replay, &d->server)
		                                         : KMETA_FAILED;
		d->server.in_checkpoint = true;
	} else if (replays(d) && !f->checksum_only) {
		status = replay_check_begin(&replay, NULL);
	}
	observer = replay_check_observer(&replay);
	f->observer = replay.image ? &observer : NULL;
	if (check_file(f) != KMETA_OK)
		status = KMETA_FAILED;
	else if (f->path == d->bootstrap && replay.image)
		check_bootstrap_level(f, replay.image);
	f->observer = NULL;
	replay_check_release(&replay);
	if (replay.start)
		keep_server_checkpoint(
			d, f, status == KMETA_OK && !replay.stopped && !replay.has_skipped);
	return status;
}

static enum kmeta_status check_one(struct check_directory *d, size_t i)
{
	return d->files[i].is_checkpoint ? check_checkpoint(d, &d->files[i])
	                                 : check_file(&d->files[i]);
}

/* Each file is a task, but all segments together are one if they are replayed. */
static size_t count_tasks(const struct check_directory *d)
{
	return replays(d) && d->segments ? d->count - d->segments + 1 : d->count;
}

static enum kmeta_status do_task(struct check_directory *d, size_t task)
{
	if (!replays(d) || !d->segments)
		return check_one(d, task);
	if (!task)
		return replay_segments(d);
	return &d->files[d->segments + task - 1] == d->checked_first
	               ? KMETA_OK
	               : check_one(d, d->segments + task - 1);
}

/* ---- tasks in parallel ---- */

/* Takes the next task. False: there are no more. */
static bool next_task(struct check_directory *d, size_t *task)
{
	bool left;

	pthread_mutex_lock(&d->lock);
	left = d->next_task < count_tasks(d);
	*task = left ? d->next_task++ : 0;
	pthread_mutex_unlock(&d->lock);
	return left;
}

/* Returns NULL, or the directory if a check failed. */
static void *run_tasks(void *argument)
{
	struct check_directory *d = argument;
	void *failed = NULL;
	size_t task;

	while (next_task(d, &task))
		if (do_task(d, task) != KMETA_OK)
			failed = d;
	return failed;
}

static enum kmeta_status check_files(struct check_directory *d)
{
	pthread_t threads[JOBS_LIMIT];
	unsigned started = 0;
	void *failed, *also;

	while (started + 1 < d->wishes->jobs && started < JOBS_LIMIT &&
	       started + 1 < count_tasks(d) && thread_start(&threads[started], run_tasks, d))
		started++;
	failed = run_tasks(d);
	while (started > 0) {
		pthread_join(threads[--started], &also);
		failed = failed ? failed : also;
	}
	return failed ? KMETA_FAILED : KMETA_OK;
}

/* ---- the order of segments ---- */

static int64_t begin_of(const struct check_file *f)
{
	int64_t named;

	if (f->first_offset >= 0 && !f->lost_start)
		return f->first_offset;
	return logdir_segment_name(f->path, &named) ? named : -1;
}

int64_t check_directory_base(const struct check_directory *d)
{
	const struct logdir_files *checkpoints = &d->dir.checkpoints;

	return checkpoints->count ? checkpoints->at[checkpoints->count - 1].offset : 0;
}

/*
 * True if Kafka takes the end of the log from the name of this segment: it is the last one and has
 * no records.
 */
static bool is_end_of_log(const struct check_directory *d, const struct check_file *f)
{
	return f->last_offset < 0 && f == &d->files[d->segments - 1] &&
	       begin_of(f) > check_directory_base(d);
}

/*
 * Returns the first offset that the next segment must have. "expected": the same for this segment;
 * -1: any.
 */
static int64_t end_of_segment(const struct check_file *f, int64_t expected)
{
	if (f->last_offset >= 0)
		return offset_after(f->last_offset);
	return f->damaged ? expected : begin_of(f);
}

/* "lost": records before the file were damaged. */
static void check_succession(struct check_directory *d, int64_t expected,
                             const struct check_file *f, bool lost)
{
	const int64_t begin = begin_of(f);
	struct kmeta_finding why;

	/* A gap after damage is due to the damage. */
	if (begin < 0 || expected < 0 || begin == expected || (lost && begin > expected))
		return;
	finding_set(
		&why,
		begin < expected      ? KMETA_OFFSET_OVERLAP
		: is_end_of_log(d, f) ? KMETA_GAP_AT_END
				      : KMETA_OFFSET_GAP,
		expected
			? "the segment starts at offset %lld, but the previous segment ends at %lld"
			: "the segment starts at offset %lld, but the previous segment is empty",
		(long long)begin, (long long)expected - 1);
	finding_locate(&why, f->path, 0, begin);
	if (begin > expected)
		gaps_excuse(&why, expected, begin - 1);
	findings_keep(&d->findings, &why);
}

static bool join_epochs(struct check_directory *d, const struct check_file *f)
{
	struct check_epochs *all = &d->epochs;

	if (!ARRAY_RESERVE(all->at, all->capacity, all->count + f->epochs.count + 1))
		return false;
	for (size_t i = 0; i < f->epochs.count; i++)
		if (!all->count || f->epochs.at[i].epoch > all->at[all->count - 1].epoch)
			all->at[all->count++] = f->epochs.at[i];
	return true;
}

static void check_epoch_order(struct check_directory *d, const struct check_file *f)
{
	const struct check_epochs *all = &d->epochs;

	if (all->count && f->epochs.count &&
	    f->epochs.at[0].epoch < all->at[all->count - 1].epoch &&
	    d->wishes->checks & KMETA_CHECK_ORDER)
		findings_add(&d->findings, KMETA_EPOCH_BACK, f->path, 0, f->first_offset,
		             "leader epoch %d is lower than epoch %d in the previous segment",
		             f->epochs.at[0].epoch, all->at[all->count - 1].epoch);
}

static enum kmeta_status check_segments_together(struct check_directory *d)
{
	int64_t expected = -1;
	bool lost = false;

	for (size_t i = 0; i < d->segments; i++) {
		struct check_file *f = &d->files[i];

		if (check_file_ends_early(f) && !f->batches && !f->damaged)
			break;
		if (d->wishes->checks & KMETA_CHECK_ORDER)
			check_succession(d, expected, f, lost);
		if (i)
			loss_bound(&d->files[i - 1].lost, begin_of(f));
		check_epoch_order(d, f);
		if (!join_epochs(d, f))
			return KMETA_FAILED;
		lost = f->damaged || (lost && f->last_offset < 0);
		expected = end_of_segment(f, expected);
		d->damaged |= f->damaged;
	}
	return KMETA_OK;
}

/* ---- the directory ---- */

static int64_t end_offset(const struct check_directory *d)
{
	for (size_t i = d->segments; i-- > 0;) {
		int64_t named;

		if (d->files[i].last_offset >= 0)
			return offset_after(d->files[i].last_offset);
		if (logdir_segment_name(d->files[i].path, &named))
			return named;
	}
	return -1;
}

/* True if Kafka began a new segment after the directory was listed. */
static bool has_rolled(const struct check_directory *d)
{
	const struct logdir_files *seen = &d->dir.segments;
	struct kmeta_finding ignored; /* then there is no new segment */
	struct logdir now;
	bool rolled;

	if (logdir_open(&now, d->dir.path, true, &ignored) != KMETA_OK)
		return false;
	rolled = now.segments.count &&
	         (!seen->count || now.segments.at[now.segments.count - 1].offset >
	                                  seen->at[seen->count - 1].offset);
	logdir_release(&now);
	return rolled;
}

/*
 * True if Kafka drops the whole log when it starts: the newest checkpoint has a higher epoch, or
 * the same epoch and a higher end offset (KafkaMetadataLog.truncateToLatestSnapshot()).
 */
static bool is_log_dropped(const struct check_directory *d, const struct logdir_file *checkpoint)
{
	const struct check_epochs *epochs = &d->epochs;

	return !epochs->count || checkpoint->epoch >= epochs->at[epochs->count - 1].epoch;
}

/* The end offset of the log, to compare with the names of files. -1: they cannot be compared. */
static int64_t settled_end(const struct check_directory *d)
{
	if (!d->segments || d->damaged || d->until.kind != KMETA_POINT_END)
		return -1;
	return end_offset(d);
}

/*
 * True if the last record in the checkpoint's state is not later than that of the log. Both must
 * have the same epoch, and so the same clock. Then the log is complete, whatever the name of the
 * checkpoint says.
 */
static bool log_has_all_of(const struct check_directory *d, size_t number)
{
	const struct check_file *checkpoint = &d->files[d->segments + number];
	const struct check_epochs *epochs = &d->epochs;
	int64_t latest = -1;

	for (size_t i = 0; i < d->segments; i++)
		latest = d->files[i].last_time > latest ? d->files[i].last_time : latest;
	return epochs->count &&
	       d->dir.checkpoints.at[number].epoch == epochs->at[epochs->count - 1].epoch &&
	       checkpoint->contained_time >= 0 && checkpoint->contained_time <= latest;
}

static void judge_checkpoint_name(struct check_directory *d, size_t number, int64_t end)
{
	const struct logdir_file *checkpoint = &d->dir.checkpoints.at[number];
	const bool dropped = is_log_dropped(d, checkpoint), reached = log_has_all_of(d, number);

	findings_add(&d->findings,
	             !dropped  ? KMETA_PAST_LOG
	             : reached ? KMETA_OTHER_NAME
	                       : KMETA_LOG_BEHIND,
	             checkpoint->path, 0, checkpoint->offset,
	             "the snapshot's file name has end offset %lld, but the log ends at %lld%s%s",
	             (long long)checkpoint->offset, (long long)end,
	             dropped && reached ? " and already contains every record the snapshot covers"
	                                : "",
	             dropped ? ": Kafka will delete the log on the next startup" : "");
}

static void check_checkpoint_names(struct check_directory *d, int64_t end)
{
	for (size_t i = 0; end >= 0 && i < d->dir.checkpoints.count; i++)
		if (d->dir.checkpoints.at[i].offset > end && !has_rolled(d))
			judge_checkpoint_name(d, i, end);
}

/*
 * Reports a directory.id that is not that of the voter. Kafka then starts as an observer (KIP-853).
 */
static void check_identity(struct check_directory *d)
{
	const struct identity *identity = &d->identity;
	const char *voter = d->quorum.voter_directory;

	if (voter[0] && identity->says.directory_id[0] &&
	    strcmp(voter, identity->says.directory_id) != 0)
		findings_add(&d->findings, KMETA_OTHER_DIRECTORY, identity->path, -1, -1,
		             "directory.id is %s, but the voter set has %s for node %s",
		             identity->says.directory_id, voter, identity->says.node_id);
}

static enum kmeta_status check_files_beside(struct check_directory *d, int64_t end)
{
	struct companions *c = &d->companions;

	*c = (struct companions){ .directory = d->dir.path,
		                  .segments = &d->dir.segments,
		                  .end_offset = end,
		                  .is_empty = !d->damaged && !d->epochs.count &&
		                              d->until.kind == KMETA_POINT_END,
		                  .findings = &d->findings };
	if (c->is_empty && end < check_directory_base(d))
		c->end_offset = check_directory_base(d);
	if (!companion_files_list(&c->files, c->directory))
		return KMETA_FAILED;
	if (c->end_offset >= 0 && has_rolled(d))
		c->end_offset = -1;
	companions_check(c);
	return KMETA_OK;
}

static enum kmeta_status check_directory(struct check_directory *d)
{
	const int64_t end = settled_end(d);

	d->side_files =
		(struct side_files){ .directory = d->dir.path,
		                     .epochs = &d->epochs,
		                     .first_offset = d->segments ? begin_of(&d->files[0]) : -1,
		                     .checkpoints = &d->dir.checkpoints,
		                     .damaged = d->damaged || !d->segments,
		                     .quorum = &d->quorum,
		                     .findings = &d->findings };
	side_files_check(&d->side_files);
	check_identity(d);
	check_checkpoint_names(d, end);
	return check_files_beside(d, end);
}

/* Reports all findings about a checkpoint together, also those of its comparison with the log. */
static void sort_findings(struct check_directory *d)
{
	for (size_t i = 0; i < d->count; i++) {
		struct check_file *f = &d->files[i];

		findings_move(&f->findings, &f->meaning);
		for (size_t j = 0; j < d->comparisons.count; j++)
			if (d->comparisons.at[j].file == f->path)
				findings_keep(&f->findings, &d->comparisons.at[j]);
		findings_sort(&f->findings);
	}
}

/* No later release reads the log of release 2.8, which is no fault unless one is asked for. */
static bool is_early_access(const struct check_directory *d)
{
	return d->wishes->releases == RELEASES_ALL && !d->wishes->start_alone &&
	       strstr(d->dir.path, "@metadata-0");
}

bool check_directory_is_judged(const struct check_directory *d)
{
	return d->is_directory && !is_early_access(d) && d->until.kind == KMETA_POINT_END &&
	       d->wishes->checks & KMETA_CHECK_START && !d->wishes->checksum_only;
}

/* Checks the newest checkpoint first, since a server goes on from it with the records of the segments. */
static enum kmeta_status check_files_in_order(struct check_directory *d)
{
	struct check_file *newest = checkpoint_of_server(d);
	enum kmeta_status status = KMETA_OK;

	d->is_quick = d->wishes->quick && newest && check_directory_base(d) &&
	              check_directory_size(d) > QUICK_FROM;
	if (newest && d->segments) {
		d->checked_first = newest;
		status = check_checkpoint(d, newest);
		d->is_quick &= d->server.image != NULL;
	}
	for (struct check_file *f = &d->files[d->segments]; d->is_quick && f != newest; f++) {
		f->checks = KMETA_CHECK_BYTES;
		f->checksum_only = true;
	}
	return check_files(d) == KMETA_OK ? status : KMETA_FAILED;
}

enum kmeta_status check_directory_run(struct check_directory *d)
{
	enum kmeta_status status = check_files_in_order(d);

	/* A single file counts as a segment until its first record was read. */
	if (d->count == 1 && d->files[0].is_checkpoint)
		d->segments = 0;
	if (check_segments_together(d) != KMETA_OK)
		return KMETA_FAILED;
	if (d->is_directory && d->wishes->checks & KMETA_CHECK_DIRECTORY &&
	    !d->wishes->checksum_only && check_directory(d) != KMETA_OK)
		return KMETA_FAILED;
	sort_findings(d);
	return status;
}
