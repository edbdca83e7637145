/* SPDX-License-Identifier: Apache-2.0 */
/* cure_log.c: tries the cures of a metadata log, the smallest first; the last one is a recovery. */
#include <stdio.h>
#include <stdlib.h>

#include "base/quote.h"
#include "check/check_config.h"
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

/* Each plan has a name of its own, since a command writes over nothing. */
static void put_name(struct kmeta_buffer *out, const struct plan *p, const char *before,
                     const char *after)
{
	buffer_format(out, p->aside > 1 ? "%snew-%d" : "%snew", before, p->aside);
	buffer_text(out, after);
}

static void put_disk(struct kmeta_buffer *out, const struct disk *disk)
{
	buffer_char(out, ' ');
	plan_put_address(out, disk);
}

void cure_run_script(struct plan *p)
{
	put_name(&plan_add(p, -1, "%s", "")->text, p, "read ",
	         p->recovers ? ".sh, and run it on each node" : ".sh, and run it on this node");
	put_name(plan_command(p), p, "sh ", ".sh");
	p->asks_again = true;
}

/* A voter that has not moved has the address of the log, which begins with the name of a listener. */
static void put_moved_voters(struct kmeta_buffer *out, const struct quorum *q)
{
	struct kmeta_buffer list = { 0 };

	for (const struct kmeta_info_voter *v = q->voters->at; v < q->voters->at + q->voters->count;
	     v++) {
		const struct disk *disk = disk_list_find(q->disks, v->id);
		const struct config *config = configs_of_node(q->configs, v->id);
		const char *name_end = strstr(v->endpoints, "://");
		struct kmeta_bytes addresses = bytes_of(name_end ? name_end + strlen("://") : ""),
				   address = config_part(&addresses, ' ');

		buffer_format(&list, "%s%d@%s@", list.size ? "," : "", v->id,
		              disk && *disk->info.directory_id ? disk->info.directory_id
		                                               : v->directory);
		if (config && config_has_moved(config, v)) {
			while (address.size && address.data[--address.size] != ':')
				continue;
			if (config_controller_host(config).size)
				address = config_controller_host(config);
			buffer_format(&list, "%.*s:%d", (int)address.size,
			              (const char *)address.data, config->controller_port);
		} else {
			buffer_add(&list, address.data, address.size);
		}
	}
	buffer_text(out, " --voters=");
	quote_shell(out, kmeta_buffer_bytes(&list));
	out->failed |= list.failed;
	kmeta_buffer_release(&list);
}

static void put_voters(struct kmeta_buffer *out, const struct quorum *q, size_t log)
{
	bool has_moved = false;

	for (size_t n = 0; n < q->count; n++)
		has_moved |= q->standings[n].has_moved;
	if (q->standings[log].is_rival)
		plan_put_voters_option(out, q->standings[log].own_voters, q->at[log]->node_id);
	else if (has_moved)
		put_moved_voters(out, q);
	else if (quorum_newest_log(q) || q->voters)
		plan_put_voters_option(out, q->voters, q->at[log]->node_id);
}

/* An empty volume has nothing to give, and the command refuses it. */
static bool is_for_recovery(const struct quorum *q, size_t n)
{
	return q->standings[n].is_stranger ? history_may_join(&q->histories, q->disks, 0, n)
	                                   : q->standings[n].has_log || q->at[n]->node_id >= 0 ||
	                                             q->disks.at[n]->folders.count;
}

/* The settings say whether the given directories are all that a broker has. */
void cure_put_recovery(struct plan *p, const struct quorum *q, size_t log)
{
	struct kmeta_buffer *out = plan_command(p);
	bool names_log = q->standings[log].is_rival, has_holes = false;

	for (size_t n = 0; n < q->count; n++) {
		const struct standing *s = &q->standings[n];

		names_log |=
			is_for_recovery(q, n) && n != log &&
			(s->is_stranger || (s->leads_alone && disk_has_records(q->disks.at[n])));
		has_holes |= !s->is_stranger && count_faults(s, NULL);
	}
	p->recovers = true;
	put_name(out, p, has_holes ? "kmeta snapshot --past-holes --out=" : "kmeta snapshot --out=",
	         " -o sh");
	put_voters(out, q, log);
	if (names_log) {
		buffer_text(out, " --log-of=");
		plan_put_address(out, q->disks.at[log]);
	}
	for (size_t n = 0; q->configs && n < q->configs->count; n++)
		if (q->configs->at[n].path)
			buffer_format(out, " --config=%s", quote_path(q->configs->at[n].name).at);
	for (size_t n = 0; n < q->count; n++)
		if (is_for_recovery(q, n))
			put_disk(out, q->disks.at[n]);
	put_name(out, p, " >", ".sh");
}

static bool is_for_salvage(const struct quorum *q, size_t n)
{
	return !q->standings[n].is_stranger && q->standings[n].has_log;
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
		if (is_for_salvage(q, n))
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

static bool has_lost_topics(const struct replicas *r)
{
	for (size_t i = 0; i < r->count; i++)
		if (r->at[i].is_lost)
			return true;
	return false;
}

static void ask_for_other_logs(struct plan *p, const struct quorum *q, size_t n, bool has_bad_log)
{
	if (q->at[n]->properties_version == 0 && !q->standings[n].has_log)
		plan_add(p, -1, CURE_MIGRATE);
	plan_add(
		p, -1,
		"start nothing yet: if metadata.log.dir, another of log.dirs or another node has %s, name that too",
		has_bad_log ? "this log" : "a log with these topics");
	if (!has_bad_log && may_have_quorum_elsewhere(q))
		plan_add(
			p, -1,
			"if a quorum with a leader has them, a start is enough: a node fetches its log again");
}

static void cure_by_recovery(struct plan *p, const struct quorum *q, size_t n)
{
	const bool has_bad_log = count_faults(&q->standings[n], NULL) > 0,
		   lacks_topics = has_lost_topics(&q->replicas),
		   may_be_elsewhere = has_bad_log ? !is_only_voter(q, n) || !q->standings[n].has_log
	                                          : lacks_topics;

	if (may_be_elsewhere)
		ask_for_other_logs(p, q, n, has_bad_log);
	plan_add(p, -1, "%sstop all nodes, and %s; name the disks of all brokers",
	         may_be_elsewhere ? "if none has, " : "",
	         has_bad_log ? "salvage what can be read, with the partitions that the disks have"
	         : lacks_topics ? "write a log that has the partitions"
	                        : "write a log in which only the replicas with the records lead");
	if (!q->voters && q->nodes > 1)
		buffer_text(&plan_last(p)->text, ", and the controllers with --voters");
	cure_put_recovery(p, q, quorum_newest_log(q) ? q->histories.at->newest : n);
	cure_run_script(p);
}

/* ---- the cures, each of which says whether it applies ---- */

struct curing {
	struct plan *p;
	const struct quorum *q;
	size_t n;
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
	const struct disk *disk = c->q->disks.at[c->n];

	if (!is_damaged(c) || !can_spare_checkpoints(disk, &c->q->standings[c->n]))
		return false;
	cure_by_older_start(c->p, disk, &c->q->standings[c->n]);
	return true;
}

static bool move_damaged_log(struct curing *c, const char *sentence)
{
	if (!is_damaged(c) || c->q->at[c->n]->node_id < 0)
		return false;
	plan_add(c->p, c->q->at[c->n]->node_id, "%s", sentence);
	cure_say_static_voters(c->p, c->q, c->n);
	return cure_move_log_aside(c->p, c->q->disks.at[c->n]);
}

static bool cure_from_voters(struct curing *c)
{
	char sentence[100];

	snprintf(sentence, sizeof(sentence),
	         "keep node %d stopped, and move its log away: other voters have the records",
	         c->q->at[c->n]->node_id);
	return move_damaged_log(c, sentence);
}

/* If the voters were lost with the log, to fetch it in vain costs nothing, unless there are partitions. */
static bool cure_from_leader(struct curing *c)
{
	const struct quorum *q = c->q;
	const struct kmeta_info *info = q->at[c->n];
	const bool has_followed = info->leader_id >= 0 && info->leader_id != info->node_id;

	if (!q->voters && !has_followed && q->nodes < 2 && q->disks.at[c->n]->folders.count)
		return false;
	if (!q->voters && !has_followed)
		plan_add(
			c->p, -1,
			"the log no longer says who votes: if this is the only voter, say so with --static-voters");
	if (!move_damaged_log(c, "move its log away"))
		return false;
	plan_await_leader(c->p, info->node_id);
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
	struct kmeta_buffer *command;

	c->salvaged = is_damaged(c) && can_gain_by_merge(c) ? load_salvaged(c->q) : NULL;
	if (!c->salvaged || !reaches_checkpoints(c->q, c->salvaged))
		return false;
	plan_add(c->p, -1, "salvage the log: the sound parts have every record that counts");
	command = plan_command(c->p);
	put_name(command, c->p, "kmeta salvage --out=", " -o sh");
	put_disk(command, c->q->disks.at[c->n]);
	for (size_t n = 0; n < c->q->count; n++)
		if (n != c->n && is_for_salvage(c->q, n))
			put_disk(command, c->q->disks.at[n]);
	put_name(command, c->p, " >", ".sh");
	cure_run_script(c->p);
	return true;
}

/* ---- the choice ---- */

static void cure_misplaced_folders(struct plan *p, const struct quorum *q)
{
	bool is_needed = false;

	for (size_t n = 0; n < q->count; n++)
		is_needed |= cure_is_needed(&q->standings[n], CURE_PARTITIONS);
	if (is_needed)
		cure_folders(p, &q->replicas);
}

static const struct log_cure {
	bool (*add)(struct curing *c);
	bool replaces_log;
} log_cures[] = {
	{ cure_no_log, false },     { cure_checkpoints, false }, { cure_from_voters, true },
	{ cure_from_leader, true }, { cure_by_salvage, true },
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
	passes = cure->add(&c) && trial_passes(p, q, c.salvaged);
	kmeta_image_free(c.salvaged);
	return passes;
}

void cure_disk(struct plan *p, const struct quorum *q, size_t n)
{
	const struct disk *disk = q->disks.at[n];

	if (!cure_files(p, q, NULL) || !disk->home || !disk->is_directory)
		return;
	for (size_t i = 0; i < sizeof(log_cures) / sizeof(log_cures[0]); i++)
		if (try_cure(p, q, n, &log_cures[i]))
			return;
	plan_clear(p);
	cure_files(p, q, NULL);
	cure_by_recovery(p, q, n);
}
