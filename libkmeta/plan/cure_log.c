/* SPDX-License-Identifier: Apache-2.0 */
/* cure_log.c: tries the cures of a metadata log, the smallest first; the last one is a recovery. */
#include <stdio.h>
#include <stdlib.h>

#include "merge/merge_disks.h"
#include "plan/advice.h"
#include "plan/cure_faults.h"
#include "plan/trial.h"

/* ---- a checkpoint that the log can replace ---- */

/* Zeros after the last batch are harmless, unless the verdict says that records are lost. */
static bool is_fault_of_log(const struct standing *s, const struct kmeta_finding *f)
{
	const enum cure cure = cure_of(f);

	return (cure == CURE_BYTES || cure == CURE_STATE) && !s->is_torn &&
	       (f->code != KMETA_ZERO_TAIL || s->verdict.has_lost_end);
}

static size_t count_faults(const struct standing *s, const char *path)
{
	size_t count = 0;

	for (const struct kmeta_finding *f = s->faults.at; f && f < s->faults.at + s->faults.count;
	     f++)
		count += is_fault_of_log(s, f) &&
		         (!path || (!strcmp(f->file, path) && f->code != KMETA_PAST_LOG &&
		                    f->code != KMETA_CHECKPOINT_DIFFERS));
	return count;
}

/* True if only checkpoints have faults, and the log leads from a sound start beyond them. */
static bool can_spare_checkpoints(const struct disk *disk, const struct standing *s)
{
	const struct logdir_files *segments = &disk->files.segments,
				  *all = &disk->files.checkpoints;
	bool has_start = segments->count && !segments->at->offset;
	size_t faults = 0;

	for (const struct logdir_file *c = all->at;
	     segments->count && c && c < all->at + all->count; c++) {
		const size_t own = count_faults(s, c->path);

		if (own && c->offset > s->totals.last_offset + 1)
			return false;
		has_start |= !own && c->offset >= segments->at->offset;
		faults += own;
	}
	return has_start && disk->metadata_name && faults == count_faults(s, NULL);
}

static void cure_by_older_start(struct plan *p, const struct disk *disk, const struct standing *s)
{
	const struct logdir_files *all = &disk->files.checkpoints;

	plan_add(p, -1, "move the corrupt checkpoint away: the log has all of its records");
	for (size_t i = 0; i < all->count; i++) {
		char *name = count_faults(s, all->at[i].path) ? disk_name_of(disk, all->at[i].path)
		                                              : NULL;

		if (name)
			plan_change(p, plan_on_disk(disk), PLAN_ASIDE, name, NULL);
		free(name);
	}
}

/* ---- a new log ---- */

/* An empty volume has nothing to give, and the commands refuse it. */
static bool is_source(const struct quorum *q, size_t n, bool recovers)
{
	return !q->standings[n].is_stranger &&
	       (q->standings[n].has_log ||
	        (recovers && (q->at[n]->node_id >= 0 || q->disks.at[n]->folders.count)));
}

/* Each plan has a name of its own, since a command writes over nothing. */
static void put_writer(struct plan *p, const struct quorum *q, size_t first, const char *words,
                       bool recovers)
{
	struct kmeta_buffer *command = plan_command(p);
	char name[sizeof("new-") + 10] = "new";

	if (p->aside > 1)
		snprintf(name, sizeof(name), "new-%d", p->aside);
	p->recovers |= recovers;
	buffer_format(command, "%s --out=%s -o sh", words, name);
	if (recovers && (quorum_newest_log(q) || q->voters))
		plan_put_voters_option(command, q->voters, q->at[first]->node_id);
	for (size_t k = 0; k < q->count; k++) {
		const size_t n = k ? k - (k <= first) : first;

		if (!is_source(q, n, recovers))
			continue;
		buffer_char(command, ' ');
		plan_put_address(command, q->disks.at[n]);
	}
	buffer_format(command, " >%s.sh", name);
	plan_add(p, -1, "read %s.sh, and run it on %s", name, recovers ? "each node" : "this node");
	buffer_format(plan_command(p), "sh %s.sh", name);
}

/* NULL: the sound parts of all logs together lack a record that counts. The caller frees it. */
static struct kmeta_image *load_salvaged(const struct quorum *q)
{
	const struct kmeta_load_options strict = { .size = sizeof(strict), .strict = true };
	struct disk_list logs = { .at = calloc(q->count, sizeof(struct disk *)) };
	struct kmeta_finding ignored; /* then it needs a recovery */
	struct kmeta_merge *merge = NULL;
	struct kmeta_image *state = NULL;

	for (size_t n = 0; logs.at && n < q->count; n++)
		if (is_source(q, n, false))
			logs.at[logs.count++] = q->disks.at[n];
	if (!logs.count || merge_disks(&merge, logs, NULL, &ignored) != KMETA_OK ||
	    !cure_merge_keeps_state(merge) ||
	    kmeta_merge_load(&state, merge, (struct kmeta_point){ .kind = KMETA_POINT_END },
	                     &strict, &ignored) != KMETA_OK)
		state = NULL;
	kmeta_merge_close(merge);
	free(logs.at);
	return state;
}

static bool is_only_voter(const struct quorum *q, size_t n)
{
	return q->voters && q->voters->count == 1 &&
	       (q->standings[n].is_voter || q->at[n]->node_id < 0);
}

/* People delete the log of a broker, which costs nothing. Its disk alone looks like a single node. */
static bool may_have_quorum_elsewhere(const struct quorum *q)
{
	return !quorum_newest_log(q) && (!q->voters || q->given < q->voters->count);
}

static void cure_by_recovery(struct plan *p, const struct quorum *q, size_t n, bool has_bad_log)
{
	const bool is_alone = is_only_voter(q, n) && q->standings[n].has_log;

	if (q->at[n]->properties_version == 0 && !q->standings[n].has_log)
		plan_add(p, -1, CURE_MIGRATE);
	if (!is_alone || !has_bad_log)
		plan_add(
			p, -1,
			"start nothing yet: if metadata.log.dir, another of log.dirs or another node has %s, name that too",
			has_bad_log ? "this log" : "a log with these topics");
	if (!has_bad_log && may_have_quorum_elsewhere(q))
		plan_add(
			p, -1,
			"if a quorum with a leader has them, a start is enough: a node fetches its log again");
	plan_add(p, -1, "%sstop all nodes, and %s; name the disks of all brokers",
	         is_alone && has_bad_log ? "" : "if none has, ",
	         has_bad_log ? "salvage what can be read, with the partitions that the disks have"
	                     : "write a log that has the partitions");
	if (!q->voters && q->nodes > 1)
		buffer_text(&plan_last(p)->text, ", and the controllers with --voters");
	put_writer(p, q, n, has_bad_log ? "kmeta snapshot --past-holes" : "kmeta snapshot", true);
}

/* ---- the cures, each of which says whether it applies ---- */

struct curing {
	struct plan *p;
	const struct quorum *q;
	size_t n;
	struct trial_facts facts;
	struct kmeta_image *salvaged;
};

static bool is_damaged(const struct curing *c)
{
	return count_faults(&c->q->standings[c->n], NULL) > 0;
}

static bool cure_no_log(struct curing *c)
{
	return !is_damaged(c);
}

static bool cure_checkpoints(struct curing *c)
{
	c->facts.mended = c->q->disks.at[c->n];
	if (!is_damaged(c) || !can_spare_checkpoints(c->facts.mended, &c->q->standings[c->n]))
		return false;
	cure_by_older_start(c->p, c->facts.mended, &c->q->standings[c->n]);
	return true;
}

/* If the voters were lost with the log, to fetch it in vain costs nothing, unless there are partitions. */
static bool cure_from_leader(struct curing *c)
{
	const struct quorum *q = c->q;
	const struct kmeta_info *info = q->at[c->n];
	const bool has_followed = info->leader_id >= 0 && info->leader_id != info->node_id;

	if (!is_damaged(c) || info->node_id < 0 || !q->disks.at[c->n]->metadata_name ||
	    (!q->voters && !has_followed && q->nodes < 2 && q->disks.at[c->n]->folders.count))
		return false;
	if (!q->voters && !has_followed)
		plan_add(
			c->p, -1,
			"the log no longer says who votes: if this is the only voter, say so with --static-voters");
	cure_by_refill(c->p, q, c->n);
	return true;
}

/*
 * A log that has lost its end or a batch after its checkpoint, or whose records stop a server, comes out
 * of a merge as it went in.
 */
static bool can_gain_by_merge(const struct curing *c)
{
	const struct standing *s = &c->q->standings[c->n];
	const struct logdir_files *checkpoints = &c->q->disks.at[c->n]->files.checkpoints;
	const int64_t start =
		checkpoints->count ? checkpoints->at[checkpoints->count - 1].offset : 0;
	int64_t ignored;

	for (const struct kmeta_finding *f = s->faults.at;
	     c->q->nodes < 2 && f && f < s->faults.at + s->faults.count; f++)
		if ((cure_of(f) == CURE_STATE && f->code != KMETA_MISSING_RECORDS) ||
		    (f->code == KMETA_CRC_MISMATCH && f->offset >= start &&
		     kmeta_file_named(f->file, &ignored) == KMETA_NAMED_SEGMENT))
			return false;
	return c->q->nodes > 1 || cure_is_needed(s, CURE_BYTES);
}

/* Even a corrupt checkpoint shows by its name how far the log was committed. */
static bool reaches_checkpoints(const struct quorum *q, const struct kmeta_image *state)
{
	for (size_t n = 0; n < q->count; n++) {
		const struct logdir_files *all = &q->disks.at[n]->files.checkpoints;

		if (!q->standings[n].is_stranger && all->count &&
		    all->at[all->count - 1].offset > kmeta_image_moment(state).end_offset)
			return false;
	}
	return true;
}

static bool cure_by_salvage(struct curing *c)
{
	c->salvaged = is_damaged(c) && can_gain_by_merge(c) ? load_salvaged(c->q) : NULL;
	if (!c->salvaged || !reaches_checkpoints(c->q, c->salvaged))
		return false;
	c->facts = (struct trial_facts){ .mended = c->q->disks.at[c->n], .state = c->salvaged };
	plan_add(c->p, -1, "salvage the log: the sound parts have every record that counts");
	put_writer(c->p, c->q, c->n, "kmeta salvage", false);
	return true;
}

/* ---- the choice ---- */

static bool is_needed_anywhere(const struct quorum *q, enum cure cure)
{
	for (size_t n = 0; n < q->count; n++)
		if (cure_is_needed(&q->standings[n], cure))
			return true;
	return false;
}

/* True if it has added a change. */
static bool cure_misplaced_folders(struct plan *p, const struct quorum *q)
{
	const size_t before = p->changes_count;

	if (is_needed_anywhere(q, CURE_PARTITIONS))
		cure_folders(p, &q->replicas,
		             "give these partitions their names and topic ids back");
	return p->changes_count > before;
}

static const struct log_cure {
	bool (*add)(struct curing *c);
	bool replaces_log;
} log_cures[] = {
	{ cure_no_log, false },
	{ cure_checkpoints, false },
	{ cure_from_leader, true },
	{ cure_by_salvage, true },
};

static bool try_cure(struct plan *p, const struct quorum *q, size_t n, const struct log_cure *cure)
{
	const struct disk *replaced = cure->replaces_log ? q->disks.at[n] : NULL;
	struct curing c = { .p = p, .q = q, .n = n };
	bool passes;

	plan_clear(p);
	cure_files(p, q, replaced);
	cure_votes_and_replicas(p, q, replaced);
	cure_misplaced_folders(p, q);
	passes = cure->add(&c) && trial_passes(p, q, c.facts, NULL);
	kmeta_image_free(c.salvaged);
	return passes;
}

/* Returns a disk with partitions that the log lacks, or else "n". */
static size_t find_lost_topics(const struct quorum *q, size_t n)
{
	for (size_t k = 0; k < q->count; k++)
		if (quorum_has_lost_topics(q, k))
			return k;
	return n;
}

void cure_disk(struct plan *p, const struct quorum *q, size_t n)
{
	const struct disk *disk = q->disks.at[n];
	const bool has_bad_log = count_faults(&q->standings[n], NULL) > 0;

	if (!cure_files(p, q, NULL) || !disk->home || !disk->is_directory)
		return;
	/* A folder must be right before it is copied. */
	if (is_needed_anywhere(q, CURE_REPLICA) && cure_misplaced_folders(p, q))
		return;
	for (size_t i = 0; i < sizeof(log_cures) / sizeof(log_cures[0]); i++)
		if (try_cure(p, q, n, &log_cures[i]))
			return;
	plan_clear(p);
	cure_files(p, q, NULL);
	cure_by_recovery(p, q, has_bad_log ? n : find_lost_topics(q, n), has_bad_log);
}
