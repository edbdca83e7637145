/* SPDX-License-Identifier: Apache-2.0 */
/* witness.c: decides whether the inputs prove which topic configs a cluster had last. */
#include "repair/recovery/witness.h"

#include <stdio.h>
#include <stdlib.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "repair/rewrite/entities.h"

struct witness_clause witness_lack_text(const struct witness *w)
{
	static const char *const texts[] = {
		[WITNESS_NO_LOG] = "no input is a node's own metadata log",
		[WITNESS_RUNNING] = "the metadata log is from a running node",
		[WITNESS_COPY] = "an input is a copy, which may be of any age",
		[WITNESS_INCOMPLETE] = "the nodes' metadata logs may be incomplete",
		[WITNESS_LOST_END] = "the end of the nodes' metadata logs is missing",
		[WITNESS_BEHIND_INPUT] =
			"the stopped nodes' metadata logs are older than another input",
		[WITNESS_BEHIND_PARTITIONS] =
			"the partitions on disk are newer than the metadata log",
		[WITNESS_BROKER_MISSING] =
			"has log directories or partitions that are not among the inputs",
		[WITNESS_BROKER_LOG] = "has no intact metadata log",
		[WITNESS_BROKER_UNCLEAN] = "was not shut down cleanly, or was copied while running",
	};
	struct witness_clause clause;

	if (w->lack >= WITNESS_BROKER_MISSING)
		snprintf(clause.at, sizeof(clause.at), "broker %d %s", w->broker, texts[w->lack]);
	else
		snprintf(clause.at, sizeof(clause.at), "%s", texts[w->lack]);
	return clause;
}

/* The merged logs of the stopped nodes. */
struct hearing {
	const struct witness_inputs *in;
	struct disk_list own;
	bool has_running, has_others; /* inputs with records that are not among these */
	const struct kmeta_merge *merge;
	struct kmeta_image *state;
	struct replicas replicas;

	/* Set unless "merge" and "state" are those of the inputs. */
	struct kmeta_merge *own_merge;
	struct kmeta_image *own_state;
};

/* ---- the logs ---- */

/* Snapshots without segments or quorum-state are a copy, or the result of an earlier recovery. */
static bool is_of_node(const struct disk *disk)
{
	return disk->is_directory && disk->home && disk->node.id >= 0 &&
	       (disk->files.segments.count || disk->election.version >= 0 ||
	        !disk_has_records(disk));
}

/* Only the list of partitions tells whether kmeta-collect has packed a running node. */
static enum kmeta_status list_own_logs(struct hearing *h, struct kmeta_finding *why)
{
	h->own.at = array_new(h->in->disks.count, sizeof(struct disk *));
	if (!h->own.at)
		return finding_memory(why);
	FOR_EACH_DISK (disk, h->in->disks) {
		if (disk->is_packed && disk_read(disk, DISK_FOLDERS, NULL, NULL, why) != KMETA_OK)
			return KMETA_FAILED;
		h->has_running |= is_of_node(disk) && disk_may_move_on(disk);
		if (is_of_node(disk) && !disk_may_move_on(disk))
			h->own.at[h->own.count++] = disk;
		else
			h->has_others = true;
	}
	return KMETA_OK;
}

static bool has_own_records(const struct hearing *h)
{
	for (size_t n = 0; n < h->own.count; n++)
		if (disk_has_records(h->own.at[n]))
			return true;
	return false;
}

/* A gap before the newest snapshot is normal where one node lags, but not if all logs are corrupt. */
static bool is_complete(const struct kmeta_merge *merge)
{
	const struct kmeta_merged *m = kmeta_merge_outcome(merge);
	bool has_intact_log = false, contradicts = m->doubts_count > 0;

	for (size_t n = 0; n < m->copies_count; n++)
		has_intact_log |= merge_copy_is_intact(merge, n);
	for (size_t i = 0; i < m->checkpoints_count; i++)
		contradicts |= m->checkpoints[i].contradicts;
	return !contradicts && m->last >= 0 &&
	       (!m->gaps_count ||
	        (has_intact_log && m->gaps[m->gaps_count - 1].last < m->newest_checkpoint));
}

static bool is_behind_input(const struct hearing *h)
{
	const struct kmeta_merged *all = h->in->merge ? kmeta_merge_outcome(h->in->merge) : NULL;
	const struct kmeta_merge_copy *own =
		&kmeta_merge_outcome(h->merge)->copies[merge_newest_copy(h->merge)];

	for (size_t n = 0; all && h->has_others && n < all->copies_count; n++)
		if (merge_copy_order(&all->copies[n], own) > 0)
			return true;
	return false;
}

/* ---- the partitions ---- */

static enum kmeta_status compare_partitions(struct hearing *h, enum witness_lack *lack,
                                            struct kmeta_finding *why)
{
	const struct replica_basis basis = { .image = h->state,
		                             .trust = STATE_CURRENT,
		                             .logs = h->own };

	for (size_t n = 0; n < h->own.count; n++)
		if (disk_read(h->own.at[n], DISK_FOLDERS, NULL, NULL, why) != KMETA_OK)
			return KMETA_FAILED;
	if (!replicas_list(&h->replicas, h->own) || !replicas_judge(&h->replicas, &basis))
		return finding_memory(why);
	for (size_t n = 0; n < h->replicas.count; n++)
		if (h->replicas.at[n].is_newer)
			*lack = WITNESS_BEHIND_PARTITIONS;
	return KMETA_OK;
}

/* ---- the witness ---- */

/* A log that cannot be merged or replayed is no witness, and the caller reports why. */
static enum kmeta_status unless_out_of_memory(enum kmeta_status status,
                                              const struct kmeta_finding *why)
{
	return status != KMETA_OK && why->code == KMETA_OUT_OF_MEMORY ? KMETA_FAILED : KMETA_OK;
}

static enum kmeta_status merge_own_logs(struct hearing *h, struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_OK;

	if (h->has_others || !h->in->merge)
		status = merge_disks(&h->own_merge, h->own, NULL, why);
	h->merge = h->has_others || !h->in->merge ? h->own_merge : h->in->merge;
	return unless_out_of_memory(status, why);
}

static enum kmeta_status load_own_state(struct hearing *h, struct kmeta_finding *why)
{
	const struct kmeta_load_options options = { .size = sizeof(options),
		                                    .dialect = h->in->load->dialect,
		                                    .walk_flags = KMETA_WALK_NEWEST };
	enum kmeta_status status;

	h->state = h->has_others || h->in->load->from_log ? NULL : h->in->end;
	if (h->state)
		return KMETA_OK;
	status = kmeta_merge_load(&h->own_state, h->merge,
	                          (struct kmeta_point){ .kind = KMETA_POINT_END }, &options, why);
	h->state = status == KMETA_OK ? h->own_state : NULL;
	return unless_out_of_memory(status, why);
}

static enum witness_lack lack_of_logs(const struct hearing *h)
{
	if (h->merge && merge_has_lost_end(h->merge) && !is_behind_input(h))
		return WITNESS_LOST_END;
	if (!h->merge || !is_complete(h->merge))
		return WITNESS_INCOMPLETE;
	return is_behind_input(h) ? WITNESS_BEHIND_INPUT : WITNESS_FOUND;
}

static enum kmeta_status hear_nodes(struct hearing *h, enum witness_lack *lack,
                                    struct kmeta_finding *why)
{
	*lack = h->has_running ? WITNESS_RUNNING : WITNESS_NO_LOG;
	if (!has_own_records(h))
		return KMETA_OK;
	if (merge_own_logs(h, why) != KMETA_OK)
		return KMETA_FAILED;
	*lack = lack_of_logs(h);
	if (*lack != WITNESS_FOUND || (!h->in->wants_configs && !disk_list_has_partitions(h->own)))
		return KMETA_OK;
	if (load_own_state(h, why) != KMETA_OK)
		return KMETA_FAILED;
	if (!h->state)
		*lack = WITNESS_INCOMPLETE;
	return *lack == WITNESS_FOUND ? compare_partitions(h, lack, why) : KMETA_OK;
}

enum kmeta_status witness_find(struct witness *w, const struct witness_inputs *in,
                               struct kmeta_finding *why)
{
	struct hearing h = { .in = in };
	enum kmeta_status status = list_own_logs(&h, why);

	*w = (struct witness){ .lack = WITNESS_NO_LOG };
	if (status == KMETA_OK)
		status = hear_nodes(&h, &w->lack, why);
	w->seems_current = status == KMETA_OK && w->lack == WITNESS_FOUND &&
	                   (!in->voters || merge_is_final(h.merge, h.own, in->voters, in->brokers));
	if (status == KMETA_OK && w->lack == WITNESS_FOUND && in->needs_brokers)
		status = witness_hear_brokers(w, h.merge, h.state, &h.replicas, why);
	if (w->lack == WITNESS_FOUND && !w->seems_current)
		w->lack = WITNESS_INCOMPLETE;
	if (w->seems_current && in->wants_configs &&
	    !(w->configs = entities_copy_settings(h.state)))
		status = finding_memory(why);
	replicas_release(&h.replicas);
	kmeta_image_free(h.own_state);
	kmeta_merge_close(h.own_merge);
	free(h.own.at);
	return status;
}

/* ---- a backup ---- */

/* A log directory that is only for partitions is beside the one with the log. */
static bool has_emptied_log(struct disk_list disks, const struct kmeta_merged *m, int32_t id)
{
	for (size_t n = 0; id >= 0 && n < disks.count; n++) {
		const struct disk *disk = disks.at[n];
		bool is_emptied = disk->home && disk->node.id == id && m->copies[n].last < 0;

		for (size_t other = 0; is_emptied && other < disks.count; other++)
			is_emptied =
				m->copies[other].last < 0 || !disk_is_beside(disk, disks.at[other]);
		if (is_emptied)
			return true;
	}
	return false;
}

bool witness_restores_backup(struct disk_list disks, const struct kmeta_merge *merge)
{
	const struct kmeta_merged *m = kmeta_merge_outcome(merge);
	bool has_emptied_node = false, has_backup = false;

	for (size_t n = 0; n < disks.count; n++) {
		const bool is_node = is_of_node(disks.at[n]);

		if (is_node && !has_emptied_log(disks, m, disks.at[n]->node.id))
			return false;
		has_emptied_node |= is_node;
		has_backup |= is_node ? m->copies[n].last >= 0 : m->copies[n].end_offset > 0;
	}
	return has_emptied_node && has_backup;
}
