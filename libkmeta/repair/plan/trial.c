/* SPDX-License-Identifier: Apache-2.0 */
/* trial.c: tries a plan on a model of the disks. */
#include "repair/plan/trial.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#include "core/base/port.h"
#include "diagnose/node/guard.h"
#include "diagnose/node/small_files.h"

/* ---- the folders ---- */

/* "renamed" is the folder that the change before has renamed, which the list then has in the wrong place. */
static struct folder *find_changed_folder(const struct disk *disk, const struct disk *given,
                                          const char *path, struct folder *renamed)
{
	char name[NAME_MAX + 1];
	const struct folder *found;

	snprintf(name, sizeof(name), "%.*s", (int)strcspn(path, "/"), path);
	if (renamed && renamed->name && !strcmp(renamed->name, name))
		return renamed;
	found = folders_named(&given->folders, name);
	return found ? &disk->folders.at[found - given->folders.at] : NULL;
}

/* A folder without a name has gone. */
static void change_folder(struct folder *folder, const struct plan_change *c)
{
	const struct side_text lines = { .at = c->other, .size = strlen(c->other) };

	if (c->verb == PLAN_RENAME) {
		folder->name = c->name;
		info_take_name(&folder->parts, folder->name);
	} else if (!strchr(c->name, '/')) {
		folder->name = c->verb == PLAN_ASIDE ? NULL : folder->name;
	} else if (!strcmp(port_basename(c->name), TOPIC_ID_FILE)) {
		folder->id_fault = NULL;
		folder->has_id = c->verb == PLAN_WRITE && !topic_id_parse(&lines, folder->topic_id);
	}
}

static void drop_moved_folders(struct folders *folders)
{
	size_t count = 0;

	for (size_t i = 0; i < folders->count; i++)
		if (folders->at[i].name)
			folders->at[count++] = folders->at[i];
	folders->count = count;
	folders_sort(folders);
}

static void apply_changes(const struct plan *p, const struct disk *given, struct disk *disk)
{
	struct folder *renamed = NULL;

	for (const struct plan_change *c = p->changes; c && c < p->changes + p->changes_count;
	     c++) {
		struct folder *folder;

		if (p->places[c->place].disk != given)
			continue;
		folder = find_changed_folder(disk, given,
		                             c->verb == PLAN_RENAME ? c->other : c->name, renamed);
		if (folder)
			change_folder(folder, c);
		renamed = c->verb == PLAN_RENAME ? folder : renamed;
	}
	drop_moved_folders(&disk->folders);
}

struct disk_list trial_apply(struct plan *p, struct disk_list disks)
{
	struct disk_list after = { .at = array_new(disks.count, sizeof(struct disk *)) };

	for (; after.at && after.count < disks.count && !p->failed; after.count++) {
		const struct disk *given = disks.at[after.count];
		const size_t size = given->folders.count * sizeof(struct folder);
		struct disk *disk = after.at[after.count] = malloc(sizeof(*disk) + size);

		if (!disk)
			break;
		*disk = *given;
		disk->folders.at = (void *)(disk + 1);
		if (size)
			memcpy(disk->folders.at, given->folders.at, size);
		apply_changes(p, given, disk);
	}
	p->failed |= after.count < disks.count;
	return after;
}

void trial_release(struct disk_list after)
{
	for (size_t n = 0; n < after.count; n++)
		free(after.at[n]);
	free(after.at);
}

/* ---- the metadata log ---- */

static bool is_emptied_by_plan(const struct plan *p, const struct disk *disk)
{
	for (const struct plan_change *c = p->changes; c && c < p->changes + p->changes_count; c++)
		if (p->places[c->place].disk == disk && disk->metadata_name &&
		    !strcmp(c->name, disk->metadata_name))
			return true;
	return false;
}

static bool keeps_whole_log(const struct plan *p, const struct quorum *q, size_t n)
{
	return q->standings[n].is_voter && standing_is_intact(&q->standings[n]) &&
	       disk_has_records(q->disks.at[n]) && q->at[n]->has_state && !q->at[n]->damage[0] &&
	       !is_emptied_by_plan(p, q->disks.at[n]);
}

/* What follows the damage of a log may be on no other disk, unless a majority is whole. */
static bool is_kept_elsewhere(const struct plan *p, const struct quorum *q, size_t n)
{
	const struct standing *s = &q->standings[n];
	bool has_start = false, has_rest = false;
	size_t whole = 0;

	for (size_t other = 0; other < q->count; other++) {
		if (!keeps_whole_log(p, q, other))
			continue;
		whole++;
		has_start |= quorum_loss_of(q, other, n) <= LOSS_UNCOMMITTED;
		has_rest |= q->at[other]->end_offset > s->totals.last_offset;
	}
	return (!disk_has_records(q->disks.at[n]) && !s->verdict.has_lost_end) ||
	       (has_start && (has_rest || whole >= q->majority));
}

/* Any leader ends the wait, so no voter that can elect one may have lost records. */
static bool can_await_leader(const struct plan *p, const struct quorum *q)
{
	size_t out = 0;

	for (size_t n = 0; n < q->count; n++) {
		const struct standing *s = &q->standings[n];

		if (s->lacks_volume)
			out += q->voters && info_is_voter_id(q->voters, q->at[n]->node_id);
		else if (s->is_other || plan_makes_wait(p, q->disks.at[n]))
			out += s->is_other || s->is_voter;
		else if ((q->voters ? s->is_voter : s->is_node) && !keeps_whole_log(p, q, n))
			return false;
	}
	return !q->voters || (q->loss <= LOSS_UNCOMMITTED && q->voters->count - out >= q->majority);
}

/* ---- the partitions ---- */

static bool fit_state(const struct replicas *after)
{
	FOR_EACH_IN (const struct replica, at, after)
		if (at->code == KMETA_STRAY_PARTITION || at->code == KMETA_PUT_ASIDE ||
		    at->code == KMETA_MISSING_RECORDS)
			return false;
	return true;
}

static bool passes_partitions(struct plan *p, const struct quorum *q,
                              const struct kmeta_image *salvaged)
{
	const struct replica_basis basis = { .image = salvaged ? salvaged : q->state,
		                             .trust = STATE_CURRENT,
		                             .logs = q->disks,
		                             .is_decisive = q->is_decisive };
	const struct disk_list disks = trial_apply(p, q->disks);
	struct replicas after = { 0 };
	bool passes;

	p->failed |= !replicas_list(&after, disks) || !replicas_judge(&after, &basis);
	/* Which topics are deleted depends on the state. */
	passes = !p->failed && basis.image && fit_state(&after) &&
	         !guard_check(salvaged ? &after : &q->replicas, disks, basis.image, NULL, NULL);
	replicas_release(&after);
	trial_release(disks);
	return passes;
}

bool trial_passes(struct plan *p, const struct quorum *q, const struct kmeta_image *salvaged)
{
	const bool has_folders = q->replicas.count || q->state_doubt.code != KMETA_SOUND;
	bool waits = false;

	if (plan_has_failed(p))
		return false;
	for (size_t n = 0; n < q->count; n++) {
		const struct disk *disk = q->disks.at[n];

		if (plan_makes_wait(p, disk))
			waits = true;
		else if (is_emptied_by_plan(p, disk) && !is_kept_elsewhere(p, q, n))
			return false;
	}
	if (waits && !can_await_leader(p, q))
		return false;
	/* The state will be that of a leader that is not given, and the folders stay as they are. */
	if (waits && !q->is_decisive && (!q->state || q->at[q->histories.at->newest]->damage[0]))
		return true;
	return !has_folders || passes_partitions(p, q, salvaged);
}
