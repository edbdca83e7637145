/* SPDX-License-Identifier: Apache-2.0 */
/* settle.c: decides on the epoch, the name and the node of the result. */
#include <ctype.h>
#include <stdio.h>

#include "core/base/file_names.h"
#include "core/base/port.h"
#include "repair/recovery/recovery.h"

/* ---- name and epoch ---- */

/* No node may take a recovered or rewritten state for a part of the log that it knows. */
static enum kmeta_status settle_higher_epoch(struct recovery *s, struct kmeta_finding *why)
{
	if (s->asked->epoch >= 0 && s->asked->epoch <= s->highest_epoch && !s->asked->force)
		return finding_set(
			why, KMETA_BAD_ARGUMENT,
			"--epoch %d must be greater than epoch %d found on disk (use --force to "
			"override)",
			s->asked->epoch, s->highest_epoch);
	if (s->asked->epoch < 0 && s->highest_epoch >= INT32_MAX - EPOCH_MARGIN)
		return finding_set(
			why, KMETA_BAD_ARGUMENT,
			"epoch %d found on disk is close to overflowing: specify the epoch with "
			"--epoch",
			s->highest_epoch);
	s->result.epoch_written =
		s->asked->epoch >= 0 ? s->asked->epoch : s->highest_epoch + EPOCH_MARGIN;
	return KMETA_OK;
}

/* Lost voters may have elected a leader since. The name of a single file is the caller's choice. */
static bool starts_other_quorum(const struct recovery *s)
{
	return s->asked->out_kind == OUT_DIRECTORY && !s->result.is_other_cluster &&
	       s->voters_choice != VOTERS_KEEP;
}

static enum kmeta_status settle_epoch(struct recovery *s, struct kmeta_finding *why)
{
	if (s->asked->epoch >= 0 && s->asked->epoch < s->moment.epoch)
		return finding_set(why, KMETA_BAD_ARGUMENT,
		                   "--epoch %d is below the last batch's epoch %d: epochs in the "
		                   "log would go backwards",
		                   s->asked->epoch, s->moment.epoch);
	if (s->asked->epoch < 0 && s->moment.epoch < 0 && s->moment.end_offset > 0)
		return finding_set(why, KMETA_BAD_ARGUMENT,
		                   "cannot determine the epoch; specify it with --epoch");
	if (s->merge || s->is_rebuilt || starts_other_quorum(s) || s->asked->level ||
	    node_set_count(&s->asked->kept) || s->asked->left_out_paths.size ||
	    (s->edit.state && s->asked->out_kind == OUT_DIRECTORY))
		return settle_higher_epoch(s, why);
	s->result.epoch_written = s->asked->epoch >= 0  ? s->asked->epoch
	                          : s->moment.epoch > 0 ? s->moment.epoch
	                                                : 0;
	return KMETA_OK;
}

static bool names_another_state(const struct recovery *s)
{
	const char *file = port_basename(s->asked->out);
	int64_t end_offset;

	kmeta_file_named(file, &end_offset);
	return end_offset >= 0 && strcmp(file, s->result.name) != 0;
}

/* The name of a checkpoint must have the end offset. */
static enum kmeta_status settle_name(struct recovery *s, struct kmeta_finding *why)
{
	if (s->moment.end_offset <= 0)
		return finding_set(why, KMETA_BAD_ARGUMENT,
		                   "Kafka cannot start from a snapshot at offset 0: choose a "
		                   "later point, or restore the end offset in the snapshot's "
		                   "file name");
	snprintf(s->result.name, sizeof(s->result.name), CHECKPOINT_NAME,
	         (long long)s->moment.end_offset, s->result.epoch_written);
	if (s->asked->out_kind == OUT_FILE && names_another_state(s))
		return finding_refuse(why, KMETA_BAD_ARGUMENT, s->asked->out,
		                      "the file name does not match the snapshot's offset and "
		                      "epoch: expected %s",
		                      s->result.name);
	return KMETA_OK;
}

/* ---- meta.properties ---- */

static void settle_directory_id(struct recovery *s)
{
	const struct kmeta_voter *own = voters_find(s->result.voters, s->result.node.id);

	if (!own || !s->result.is_dynamic || s->result.node.has_directory_id)
		return;
	memcpy(s->result.node.directory_id, own->directory, sizeof(own->directory));
	s->result.node.has_directory_id = true;
}

/*
 * False if the id has unprintable characters, or question marks, by which the library replaces
 * bytes that are not ASCII.
 */
static bool is_plain_id(const char *id)
{
	while (*id && isgraph((unsigned char)*id) && *id != '?')
		id++;
	return !*id;
}

/* Prefers a voter whose disk is given. Of equals the lowest id wins, whatever their order. -1: none. */
static int32_t choose_node(const struct recovery *s)
{
	const int32_t *named = node_set_ids(&s->result.voter_ids);
	const size_t count = named           ? node_set_count(&s->result.voter_ids)
	                     : s->old_voters ? s->old_voters->count
	                                     : 0;
	int32_t lowest = -1;

	if (s->asked->node_id >= 0)
		return s->asked->node_id;
	if (s->disks.count == 1 && s->voters_choice != VOTERS_BY_ID &&
	    s->old_voters != &s->configured)
		return s->disks.at[0]->node.id;
	for (size_t i = 0; i < count; i++) {
		const int32_t id = named ? named[i] : s->old_voters->at[i].id;

		if (disk_list_find(s->disks, id))
			return id;
	}
	if (count)
		return named ? named[0] : s->old_voters->at[0].id;
	for (size_t n = 0; n < s->disks.count; n++)
		if (s->disks.at[n]->node.id >= 0 &&
		    (lowest < 0 || s->disks.at[n]->node.id < lowest))
			lowest = s->disks.at[n]->node.id;
	return lowest;
}

enum kmeta_status recovery_check_node(const struct recovery *s, struct kmeta_finding *why)
{
	const bool lacks_node = choose_node(s) < 0,
		   lacks_cluster = !s->asked->cluster_id && !s->cluster_of_disks;

	if (s->asked->out_kind != OUT_DIRECTORY || (!lacks_node && !lacks_cluster))
		return KMETA_OK;
	if (s->disks.at[0]->fault.code != KMETA_SOUND) {
		*why = s->disks.at[0]->fault;
		return KMETA_FAILED;
	}
	return finding_set(why, KMETA_BAD_ARGUMENT, "meta.properties not found: specify %s%s%s",
	                   lacks_node ? "the node ID with --node-id" : "",
	                   lacks_node && lacks_cluster ? " and " : "",
	                   lacks_cluster ? "the cluster ID with --cluster-id" : "");
}

static enum kmeta_status settle_node(struct recovery *s, struct kmeta_finding *why)
{
	const int32_t id = choose_node(s);
	const struct disk *own = recovery_place_of(s, id).disk;
	struct kmeta_node *node = &s->result.node;

	*node = own ? own->node : (struct kmeta_node){ .id = id };
	if (s->asked->out_kind != OUT_DIRECTORY)
		return KMETA_OK;
	if (recovery_check_node(s, why) != KMETA_OK)
		return KMETA_FAILED;
	if (s->asked->directory_id)
		node->has_directory_id =
			kmeta_uuid_parse(s->asked->directory_id, node->directory_id);
	snprintf(node->cluster_id, sizeof(node->cluster_id), "%s",
	         s->asked->cluster_id ? s->asked->cluster_id : s->cluster_of_disks);
	if (!is_plain_id(node->cluster_id))
		return finding_set(why, KMETA_BAD_ARGUMENT,
		                   "the input's cluster.id is invalid; specify a valid ID with "
		                   "--cluster-id");
	return KMETA_OK;
}

/* ---- all of it ---- */

static enum kmeta_status check_leadership(struct recovery *s, struct kmeta_finding *why)
{
	struct kmeta_buffer obstacle = { 0 };
	enum kmeta_status status = KMETA_OK;

	recovery_put_obstacle(s, &obstacle);
	if (obstacle.size && (s->asked->force || s->asked->out_kind != OUT_DIRECTORY))
		buffer_format(&s->result.text,
		              "warning: no node can be elected with this snapshot: %.*s\n",
		              (int)obstacle.size, obstacle.at);
	else if (obstacle.size)
		status = finding_set(why, KMETA_BAD_ARGUMENT, "%.*s (use --force to override)",
		                     (int)obstacle.size, obstacle.at);
	s->result.text.failed |= !buffer_close(&obstacle);
	return status;
}

enum kmeta_status recovery_settle(struct recovery *s, struct kmeta_finding *why)
{
	if (settle_epoch(s, why) != KMETA_OK || settle_name(s, why) != KMETA_OK ||
	    settle_node(s, why) != KMETA_OK || recovery_settle_voters(s, why) != KMETA_OK)
		return KMETA_FAILED;
	settle_directory_id(s);
	return check_leadership(s, why);
}
