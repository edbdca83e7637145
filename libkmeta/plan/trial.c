/* SPDX-License-Identifier: Apache-2.0 */
/* trial.c: tries a plan on a model of the disks. */
#include "plan/trial.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/port.h"
#include "node/small_files.h"

/* The disks as a plan leaves them. They borrow all but the arrays of their folders. */
struct model {
	const struct plan *p;
	const struct quorum *before;
	struct trial_facts facts;
	struct disk *disks; /* those that were given, and then the voters that the settings add */
	bool *is_emptied, *waits;
	size_t count;
};

/* ---- the changes ---- */

static void empty_log(struct disk *disk)
{
	const struct kmeta_info old = disk->info;
	struct kmeta_info *info = &disk->info;

	*info = (struct kmeta_info){ .address = old.address,
		                     .kind = KMETA_INFO_FORMATTED,
		                     .has_properties = true,
		                     .node_id = old.node_id,
		                     .partition_directories = old.partition_directories,
		                     .leader_id = -1,
		                     .leader_epoch = -1,
		                     .last_epoch = -1,
		                     .start_offset = -1,
		                     .end_offset = -1,
		                     .checkpoint_offset = -1 };
	memcpy(info->directory_id, old.directory_id, sizeof(old.directory_id));
	memset(disk->nodes, 0, sizeof(disk->nodes));
	disk->topic_ids.size = 0;
}

static void end_as_merged(struct kmeta_info *info, const struct kmeta_image *state)
{
	info->end_offset = state->moment.end_offset;
	info->last_epoch = state->moment.epoch;
}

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

static void apply_changes(struct model *m, size_t n)
{
	const struct disk *given = m->before->disks.at[n];
	struct disk *disk = &m->disks[n];
	struct folder *renamed = NULL;

	for (const struct plan_change *c = m->p->changes;
	     c && c < m->p->changes + m->p->changes_count; c++) {
		struct folder *folder;

		if (m->p->places[c->place].disk != given)
			continue;
		m->is_emptied[n] |=
			c->verb == PLAN_ALL_ASIDE ||
			(given->metadata_name && !strcmp(c->name, given->metadata_name));
		folder = find_changed_folder(disk, given,
		                             c->verb == PLAN_RENAME ? c->other : c->name, renamed);
		if (folder)
			change_folder(folder, c);
		renamed = c->verb == PLAN_RENAME ? folder : renamed;
	}
	m->waits[n] = plan_makes_wait(m->p, given);
	drop_moved_folders(&disk->folders);
	if (m->is_emptied[n])
		empty_log(disk);
	else if (m->facts.state && given == m->facts.mended)
		end_as_merged(&disk->info, m->facts.state);
}

static void add_new_voters(struct model *m)
{
	const struct quorum *q = m->before;

	for (size_t v = 0; !q->is_dynamic && q->recorded && v < q->configured.count; v++) {
		const int32_t id = q->configured.at[v].id;
		struct disk *disk = &m->disks[m->count];

		if (info_is_voter_id(q->recorded, id) || disk_list_find(q->disks, id))
			continue;
		disk->info = (struct kmeta_info){ .address = q->at[0]->address, .node_id = id };
		disk->node.id = id;
		empty_log(disk);
		m->is_emptied[m->count++] = true;
	}
}

/* False: out of memory. */
static bool make_model(struct model *m)
{
	const struct quorum *q = m->before;
	const size_t most = q->count + q->configured.count;

	m->disks = calloc(most, sizeof(*m->disks));
	m->is_emptied = calloc(most, sizeof(bool));
	m->waits = calloc(most, sizeof(bool));
	if (!m->disks || !m->is_emptied || !m->waits)
		return false;
	for (; m->count < q->count; m->count++) {
		const struct folders *given = &q->disks.at[m->count]->folders;
		struct folder *copy = array_new(given->count, sizeof(*copy));

		if (!copy)
			return false;
		m->disks[m->count] = *q->disks.at[m->count];
		m->disks[m->count].folders.at = copy;
		if (given->count)
			memcpy(copy, given->at, given->count * sizeof(*copy));
		apply_changes(m, m->count);
	}
	add_new_voters(m);
	return true;
}

/* ---- the election ---- */

static void enter_election(struct quorum *q, const struct model *m, size_t n)
{
	const struct standing *old = m->is_emptied[n] ? NULL : &m->before->standings[n];

	q->standings[n].apart_at = old ? old->apart_at : -1;
	/* Every plan cures the small files of a disk. */
	q->standings[n].verdict.has_lost_end =
		old && m->before->disks.at[n] != m->facts.mended && old->verdict.has_lost_end;
	q->histories.of[n] = old ? m->before->histories.of[n] : 0;
	q->disks.at[n] = &m->disks[n];
	q->at[n] = &m->disks[n].info;
}

/* Leaves out the nodes that wait for a leader. False: out of memory. */
static bool hold_trial_election(struct quorum *q, const struct model *m)
{
	struct kmeta_finding ignored; /* memory ran out, as the result says */

	*q = (struct quorum){ .verifying = m->before->verifying,
		              .are_alike = true,
		              .disks = { calloc(m->count, sizeof(struct disk *)), m->count },
		              .at = calloc(m->count, sizeof(struct kmeta_info *)),
		              .standings = calloc(m->count, sizeof(struct standing)),
		              .count = m->count,
		              .histories.of = calloc(m->count, sizeof(size_t)) };
	if (!q->disks.at || !q->at || !q->standings || !q->histories.of)
		return false;
	for (size_t n = 0; n < m->count; n++)
		enter_election(q, m, n);
	if (!quorum_find_voters(q))
		return false;
	for (size_t n = 0; n < m->count; n++)
		if (m->waits[n])
			q->standings[n] = (struct standing){ .apart_at = -1 };
	return quorum_hold_election(q, &ignored) == KMETA_OK;
}

/* True if a majority of the voters that the disks name is empty or damaged, or with "absent" not given. */
static bool may_lack_commits(const struct quorum *q, bool absent)
{
	const struct kmeta_info_voters *voters = q->recorded ? q->recorded : q->voters;
	size_t doubtful = 0;

	for (size_t v = 0; voters && v < voters->count; v++) {
		size_t n = 0;

		while (n < q->count &&
		       (!q->standings[n].is_node || q->at[n]->node_id != voters->at[v].id))
			n++;
		doubtful += n < q->count ? !standing_is_intact(&q->standings[n]) : absent;
	}
	return voters && quorum_is_majority(doubtful, voters->count);
}

/* What follows the damage of a log may be on no other disk. "end" is that of the log that replaces it. */
static bool drops_sound_rest(const struct model *m, int64_t end)
{
	const struct quorum *q = m->before;

	for (size_t n = 0; n < q->count; n++)
		if (m->is_emptied[n] && !q->standings[n].is_stranger &&
		    q->standings[n].verdict.has_lost_end &&
		    q->standings[n].totals.last_offset >= end)
			return may_lack_commits(q, false);
	return false;
}

/* Holds the winner against the disks as they were, since the plan may have emptied one. */
static bool lacks_commits(const struct model *m, size_t winner)
{
	const struct quorum *q = m->before;

	if (m->is_emptied[winner])
		return quorum_newest_log(q) && quorum_newest_log(q)->end_offset > 0;
	if (m->facts.state && q->disks.at[winner] == m->facts.mended)
		return false;
	return (q->voters && quorum_loss(q, winner) > LOSS_UNCOMMITTED) ||
	       drops_sound_rest(m, q->at[winner]->end_offset);
}

/* True if the voters that do not wait can be a majority, or if nobody knows them. */
static bool can_lead_without_waiting(const struct model *m)
{
	const struct quorum *q = m->before;
	size_t out = 0, with_records = 0, replaced = 0;

	for (size_t n = 0; n < q->count; n++) {
		const struct standing *s = &q->standings[n];

		out += m->waits[n] && s->is_voter;
		replaced += s->is_other;
		with_records += !m->waits[n] && !s->is_stranger && !s->is_faulty &&
		                disk_has_records(q->disks.at[n]);
	}
	return !q->voters ||
	       (quorum_is_majority(q->voters->count - out - replaced, q->voters->count) &&
	        (with_records || q->given + replaced < q->voters->count));
}

static bool has_waiting_nodes(const struct model *m)
{
	for (size_t n = 0; n < m->count; n++)
		if (m->waits[n])
			return true;
	return false;
}

static bool passes_election(const struct model *m, const struct quorum *q,
                            struct kmeta_buffer *order)
{
	const bool is_waited_for = has_waiting_nodes(m);
	bool is_risky = false, has_winner = false;

	for (size_t n = 0; n < q->count; n++) {
		if (!m->facts.only_prepares &&
		    (q->standings[n].is_rival || q->standings[n].leads_alone))
			return false;
		has_winner |= q->standings[n].can_win;
		is_risky |= q->standings[n].can_win && lacks_commits(m, n);
	}
	/* Any leader ends the wait, and the voters that were not given may elect one. */
	if (is_waited_for)
		return !is_risky && can_lead_without_waiting(m) &&
		       (has_winner || !drops_sound_rest(m, 0));
	if (!is_risky || m->facts.only_prepares)
		return true;
	/* New voters elect the newest of the given logs, whatever the old ones that were not given have. */
	if (!q->has_order || lacks_commits(m, (size_t)q->newest) ||
	    (m->count > m->before->count && may_lack_commits(m->before, true)))
		return false;
	if (order)
		quorum_put_order(q, order);
	return true;
}

/* ---- the partitions ---- */

static bool is_kept_in(const struct replicas *after, const struct replica *own)
{
	for (const struct replica *at = after->at + replicas_find(after, own);
	     at < after->at + after->count && !replica_order(at, own); at++)
		if (at->is_wanted && folder_order(at->folder, own->folder) >= 0)
			return true;
	return false;
}

static bool keeps_partitions(const struct replicas *before, const struct replicas *after)
{
	for (const struct replica *at = before->at; at < before->at + before->count; at++)
		if (at->is_used && folder_has_records(at->folder) && !is_kept_in(after, at))
			return false;
	/* A folder that lacks records is copied, or put back by hand, which the model does not see. */
	for (const struct replica *at = after->at; at < after->at + after->count; at++)
		if (at->code == KMETA_STRAY_PARTITION || at->code == KMETA_PUT_ASIDE ||
		    at->code == KMETA_MISSING_RECORDS)
			return false;
	return true;
}

/* Returns the state that the nodes will have. NULL: it is that of a log that was not given. */
static const struct kmeta_image *state_after(const struct model *m)
{
	const struct quorum *q = m->before;
	const size_t newest = q->histories.at->newest;

	if (m->facts.state)
		return m->facts.state;
	return m->is_emptied[newest] && !quorum_is_decisive(q) ? NULL : q->state;
}

static bool passes_partitions(const struct model *m, struct disk_list disks, bool *failed)
{
	const struct quorum *q = m->before;
	const struct replica_basis basis = {
		.image = state_after(m),
		.trust = STATE_CURRENT,
		.logs = q->disks,
		.is_decisive =
			quorum_is_decisive(q) || (m->facts.state && !may_lack_commits(q, true)),
		.is_cut = !m->facts.state && q->at[q->histories.at->newest]->damage[0]
	};
	struct replicas after = { 0 };
	bool passes;

	if (!q->replicas.count || m->facts.only_prepares ||
	    q->state_doubt.code == KMETA_OTHER_CLUSTER ||
	    (!basis.image &&
	     (q->state || q->state_doubt.code != KMETA_SOUND || has_waiting_nodes(m))))
		return true;
	*failed = !replicas_list(&after, disks) || !replicas_judge(&after, &basis);
	passes = !*failed && keeps_partitions(&q->replicas, &after);
	replicas_release(&after);
	return passes;
}

bool trial_passes(struct plan *p, const struct quorum *q, struct trial_facts facts,
                  struct kmeta_buffer *order)
{
	struct model m = { .p = p, .before = q, .facts = facts };
	struct quorum after = { 0 };
	bool failed = plan_has_failed(p) || !make_model(&m) || !hold_trial_election(&after, &m);
	const bool passes = !failed && passes_election(&m, &after, order) &&
	                    passes_partitions(&m, after.disks, &failed);

	p->failed |= failed || (order && order->failed);
	free(after.disks.at);
	quorum_release(&(struct quorum){ .at = after.at,
	                                 .standings = after.standings,
	                                 .histories = after.histories,
	                                 .configured = after.configured });
	for (size_t n = 0; n < m.count; n++)
		free(m.disks[n].folders.at);
	free(m.disks);
	free(m.is_emptied);
	free(m.waits);
	return passes;
}
