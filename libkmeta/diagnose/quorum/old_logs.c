/* SPDX-License-Identifier: Apache-2.0 */
/* old_logs.c: says what a start does with an empty metadata log, beside a copy under another name. */
#include <stdio.h>
#include <sys/param.h>

#include "cluster/state/side_text.h"
#include "core/log/log_walk.h"
#include "core/record/decode.h"
#include "diagnose/quorum/newest.h"
#include "diagnose/quorum/quorum.h"

/* ---- whether other nodes vote ---- */

enum other_voters { OTHERS_UNKNOWN, OTHERS_VOTE, NO_OTHER_VOTES };

static enum other_voters others_among(const struct kmeta_info_voters *voters, int32_t id)
{
	if (!voters)
		return OTHERS_UNKNOWN;
	return voters->count > info_is_voter_id(voters, id) ? OTHERS_VOTE : NO_OTHER_VOTES;
}

/* No state is needed, which damage elsewhere may prevent. The last valid record counts. */
static void find_others_in(enum other_voters *others, const char *path, int32_t id)
{
	struct log_walk w = { .path = path, .wants_control = true };
	struct kmeta_finding ignored; /* then the voters are unknown */

	while (log_walk_next(&w, 0)) {
		struct kmeta_fields voter;

		if (w.record.type != KMETA_CONTROL_LEADER_CHANGE &&
		    w.record.type != KMETA_CONTROL_KRAFT_VOTERS)
			continue;
		*others = NO_OTHER_VOTES;
		for (size_t at = 0; w.fields.schema && decode_next_voter(&w.fields, &at, &voter);)
			if (fields_integer(&voter, "voterId", id) != id)
				*others = OTHERS_VOTE;
	}
	if (log_walk_close(&w, &ignored) != KMETA_OK)
		*others = OTHERS_UNKNOWN;
}

/* A controller's registration outlives its vote, so it shows only that this node is no controller. */
static enum other_voters others_of_log(const struct disk *log, int32_t id)
{
	enum other_voters others =
		others_among(log->info.file_voters.count ? &log->info.file_voters : NULL, id);

	if (others)
		return others;
	FOR_EACH_IN (const struct logdir_file, snapshot, &log->files.checkpoints)
		find_others_in(&others, snapshot->path, id);
	if (log->files.segments.count)
		find_others_in(&others, log->info.address, id);
	if (!others && (disk_has_followed(log, id) ||
	                (log->nodes[KMETA_NODE_CONTROLLER].size &&
	                 !kmeta_info_node_is(&log->info, id, KMETA_NODE_CONTROLLER))))
		return OTHERS_VOTE;
	return others;
}

static enum other_voters configured_others(const struct quorum *q, const struct disk *disk)
{
	return others_among(q->is_assumed ? NULL : q->voters, disk->node.id);
}

/* ---- the copies ---- */

struct old_log {
	const char *name; /* NULL: it says nothing */
	enum other_voters others;
	struct log_end end;
};

static struct old_log read_old_log(const struct quorum *q, const struct disk *disk,
                                   const char *name)
{
	struct old_log log = { .others = configured_others(q, disk) };
	struct kmeta_finding ignored; /* then the voters are unknown */
	struct disk *old = NULL;
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/%s", disk->home, name);
	if (disk_open(&old, path, &ignored) != KMETA_OK)
		return log;
	if (old->is_directory && disk_read(old, DISK_LOG, NULL, NULL, &ignored) == KMETA_OK &&
	    !log.others)
		log.others = others_of_log(old, disk->node.id);
	if (old->is_directory && (log.others == OTHERS_VOTE || disk_has_records(old)))
		log.name = name;
	if (log_end_past_damage(&log.end, &old->info, path, &ignored) != KMETA_OK)
		log.others = OTHERS_UNKNOWN;
	disk_free(old);
	return log;
}

struct seen_line disk_seen_line(const struct disk *disk)
{
	const struct folder_sizes sizes = folders_sizes(&disk->folders);
	struct seen_line line;

	snprintf(line.at, sizeof(line.at), "%s %lld %zu", disk->info.directory_id,
	         (long long)sizes.bytes, sizes.in_use);
	return line;
}

/*
 * The first line of the mark describes its own directory, and the others the recovery's inputs.
 * "wanted" NULL: the first line is enough.
 */
static bool has_mark(const struct disk *installed, const char *wanted)
{
	const struct folder_sizes sizes = folders_sizes(&installed->folders);
	struct kmeta_finding ignored; /* then the script has not run */
	struct side_text mark = { 0 };
	struct kmeta_bytes left, line;
	char path[PATH_MAX], expected[64];
	bool is_current, is_listed = !wanted;

	if (!installed->last_aside)
		return false;
	snprintf(path, sizeof(path), "%s/" ASIDE_PREFIX "%d/recovered", installed->home,
	         installed->last_aside);
	snprintf(expected, sizeof(expected), "%lld %lld %zu",
	         (long long)MAX(installed->log_bytes, 0), (long long)sizes.bytes, sizes.in_use);
	is_current = side_text_read(&mark, path, &ignored) == KMETA_OK;
	left = bytes_at(mark.at, mark.size);
	is_current = is_current && side_text_line(&left, &line) && bytes_are(line, expected);
	while (is_current && !is_listed && side_text_line(&left, &line))
		is_listed = bytes_are(line, wanted);
	side_text_release(&mark);
	return is_current && is_listed;
}

bool quorum_is_just_recovered(const struct quorum *q, const struct disk *disk)
{
	FOR_EACH_DISK (installed, q->disks)
		if (has_mark(installed, installed == disk ? NULL : disk_seen_line(disk).at) &&
		    !has_mark(installed, "unread"))
			return true;
	return false;
}

/* An earlier repair may have left a stale log. A recovery may have chosen other voters than that has. */
static struct old_log newest_old_log(const struct quorum *q, const struct disk *disk,
                                     bool is_recovered)
{
	const struct kmeta_buffer *names = &disk->folders.log_copies;
	struct old_log newest = { 0 };

	for (size_t at = 0; at < names->size; at += strlen(names->at + at) + 1) {
		const struct old_log log = read_old_log(q, disk, names->at + at);

		if (!log.name ||
		    (is_recovered && log_copy_is_aside(log.name) && log.others != OTHERS_VOTE))
			continue;
		if (!newest.name || log_end_order(log.end, newest.end) > 0)
			newest = log;
	}
	return newest;
}

/*
 * A node cannot elect itself with an empty log while others vote. Only kmeta's own steps have
 * checked that the leader's log has its partitions.
 */
static void judge_old_logs(struct quorum *q, const struct disk *disk, struct standing *s,
                           bool can_fetch)
{
	const bool is_recovered =
		has_mark(disk, NULL) && configured_others(q, disk) != NO_OTHER_VOTES;
	const struct old_log log = newest_old_log(q, disk, is_recovered);

	if (log.name && log.others != OTHERS_VOTE) {
		snprintf(s->renamed_log, sizeof(s->renamed_log), "%s", log.name);
		s->may_have_other_voters = log.others == OTHERS_UNKNOWN;
	} else if (can_fetch) {
		q->awaits_log |= (is_recovered && q->asked->is_before_start) ||
		                 (log.name && (log_copy_is_aside(log.name) ||
		                               !disk_list_has_partitions(q->disks)));
	}
}

void quorum_find_old_logs(struct quorum *q)
{
	const struct disk *log = q->disks.at[q->histories.at->newest];

	if (q->nodes != 1 || disk_has_records(log))
		return;
	for (size_t n = 0; n < q->count; n++)
		if (q->disks.at[n]->node.id >= 0)
			judge_old_logs(q, q->disks.at[n], &q->standings[n], !log->info.checkpoints);
}

bool quorum_has_renamed_log(const struct quorum *q)
{
	for (size_t n = 0; n < q->count; n++)
		if (*q->standings[n].renamed_log)
			return true;
	return false;
}
