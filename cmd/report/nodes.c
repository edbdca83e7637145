/* SPDX-License-Identifier: Apache-2.0 */
/* nodes.c: groups addresses by cluster, and combines the logs of their nodes. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "../common/merging.h"
#include "cluster/state/partial.h"
#include "cluster/state/walk.h"
#include "core/base/buffer.h"
#include "core/base/denied.h"
#include "core/base/search.h"
#include "core/record/decode.h"
#include "diagnose/quorum/history.h"
#include "report.h"

/* ---- clusters ---- */

static bool node_is_pipe(const struct node_log *node)
{
	return node->input->origin == ORIGIN_PIPE;
}

/* Keeps the nodes sorted by cluster, and those of a cluster in the order of their addresses. */
static void sort_in_node(struct report *r, struct node_log *at)
{
	const struct node_log node = *at;

	for (; at > r->nodes && at[-1].cluster > node.cluster; at--)
		at[0] = at[-1];
	*at = node;
}

/* Numbers the clusters in the order of the addresses. A pipe can be read once, so it stays alone. */
static void number_clusters(struct report *r, const struct histories *h)
{
	for (size_t i = 0, disk = 0; i < r->nodes_count; i++) {
		struct node_log *node = &r->nodes[i];

		node->cluster = r->clusters;
		for (size_t k = 0, other = 0; !node_is_pipe(node) && k < i;
		     other += !node_is_pipe(&r->nodes[k++]))
			if (!node_is_pipe(&r->nodes[k]) && h->of[other] == h->of[disk])
				node->cluster = r->nodes[k].cluster;
		r->clusters += node->cluster == r->clusters;
		disk += !node_is_pipe(node);
	}
	for (size_t i = 0; i < r->nodes_count; i++)
		sort_in_node(r, &r->nodes[i]);
}

static enum kmeta_status add_node(struct report *r, struct input *in, struct disk_list *disks,
                                  struct kmeta_finding *why)
{
	struct node_log *node = &r->nodes[r->nodes_count];
	struct disk **disk = &disks->at[disks->count];
	struct kmeta_point point;
	struct stat st;

	*node = (struct node_log){ .input = in, .id = -1 };
	if (!r->common.until && input_point(in, &point, why) != KMETA_OK)
		return KMETA_FAILED;
	if (!node_is_pipe(node) &&
	    (stat(in->path, &st) < 0 ? denied_or_failed(why, in->path, "cannot open")
	                             : disk_open(disk, in->path, why)) != KMETA_OK) {
		why->file = in->address;
		return KMETA_FAILED;
	}
	r->nodes_count++;
	disks->count += !node_is_pipe(node);
	if (!node_is_pipe(node)) {
		node->id = (*disk)->node.id;
		memcpy(node->cluster_id, (*disk)->node.cluster_id, sizeof(node->cluster_id));
	}
	return KMETA_OK;
}

enum kmeta_status nodes_find(struct report *r, struct kmeta_finding *why)
{
	const struct common *c = &r->common;
	struct disk_list disks = { .at = calloc(c->inputs_count, sizeof(struct disk *)) };
	struct histories histories = { 0 };
	enum kmeta_status status;

	r->nodes = calloc(c->inputs_count, sizeof(*r->nodes));
	for (size_t i = 0; r->nodes && disks.at && i < c->inputs_count; i++)
		if (add_node(r, &c->inputs[i], &disks, why) != KMETA_OK)
			common_report(&r->common, why);
	status =
		r->nodes && disks.at ? histories_find(&histories, disks, why) : finding_memory(why);
	if (status == KMETA_OK)
		number_clusters(r, &histories);
	histories_release(&histories);
	disk_list_release(&disks);
	return status;
}

/* ---- the log of several nodes ---- */

static bool is_sound_copy(const struct kmeta_merge_copy *copy)
{
	return copy->damage.code == KMETA_SOUND && copy->differs_from < 0;
}

enum kmeta_status nodes_join(struct report *r, struct story_log *log, struct kmeta_finding *why)
{
	const struct kmeta_merge_options options = common_merge_options(&r->common);
	const char **paths = calloc(log->nodes_count, sizeof(*paths));
	const struct node_log *best = log->nodes;
	const struct kmeta_merged *merged;
	enum kmeta_status status;

	if (!paths)
		return finding_memory(why);
	for (size_t i = 0; i < log->nodes_count; i++)
		paths[i] = log->nodes[i].input->path;
	status = kmeta_merge_open(&log->merge, paths, log->nodes_count, &options, why);
	free(paths);
	if (status != KMETA_OK)
		return status;
	merged = kmeta_merge_outcome(log->merge);
	if (merged->first < 0)
		return common_fault(why, KMETA_NOT_A_LOG, NULL,
		                    "no valid record batches found in any node's log");
	for (size_t i = 0; i < log->nodes_count; i++) {
		const struct kmeta_merge_copy *copy = log->nodes[i].copy = &merged->copies[i];

		if (order_by(is_sound_copy(copy), is_sound_copy(best->copy),
		             copy->last > best->copy->last) > 0)
			best = &log->nodes[i];
	}
	log->best = best->input;
	return KMETA_OK;
}

void nodes_say_losses(struct report *r, const struct kmeta_story_options *range)
{
	const struct kmeta_merged *merged = kmeta_merge_outcome(r->log.merge);
	const struct kmeta_moment start = kmeta_image_moment(kmeta_story_image(r->story));
	const int64_t begin = start.end_offset > merged->first ? start.end_offset : merged->first;
	const struct kmeta_point *from = &range->from;
	struct kmeta_finding loss;

	for (size_t i = 0; i < merged->doubts_count; i++)
		report_finding(r, &merged->doubts[i]);
	/* If the range begins with a whole state, it needs nothing before that. */
	if (range->has_from && start.end_offset &&
	    !partial_lacks_base(kmeta_story_image(r->story)) &&
	    from->value >= (from->kind == KMETA_POINT_TIME ? start.timestamp : start.end_offset))
		return;
	for (size_t i = 0; i < merged->gaps_count && merged->gaps[i].last < begin; i++) {
		common_fault(&loss, KMETA_MISSING_RECORDS, NULL,
		             "records %lld to %lld are missing from all inputs",
		             (long long)merged->gaps[i].first, (long long)merged->gaps[i].last);
		loss.offset = merged->gaps[i].first;
		report_finding(r, &loss);
	}
	if (merged->lacks_start) {
		common_fault(&loss, KMETA_NO_CHECKPOINT, NULL,
		             "the log starts at offset %lld, and no input has a snapshot "
		             "covering the earlier records",
		             (long long)merged->first);
		report_finding(r, &loss);
	}
}

/* ---- descriptions ---- */

void report_node(struct kmeta_buffer *out, const struct story_log *log, const struct node_log *node)
{
	const struct kmeta_merge_copy *copy = node->copy;
	const int64_t last = kmeta_merge_outcome(log->merge)->last;

	if (copy->first < 0)
		kmeta_buffer_format(out, "no valid batch");
	else
		kmeta_buffer_format(out, "offsets %lld to %lld", (long long)copy->first,
		                    (long long)copy->last);
	if (copy->differs_from >= 0)
		kmeta_buffer_format(out, "; diverges at offset %lld (later records are ignored)",
		                    (long long)copy->differs_from);
	else if (copy->first >= 0 && copy->last < last)
		buffer_format(out, "; %s behind", form_count(last - copy->last, "record").at);
	if (copy->damage.code == KMETA_SOUND)
		return;
	kmeta_buffer_format(out, "; corrupt ");
	report_damage(out, &copy->damage);
}

/* Appends the ids of a kind, such as "brokers 11, 12", or only the first ones of many. */
static enum kmeta_status put_member_ids(struct kmeta_buffer *out, const struct kmeta_image *image,
                                        enum kmeta_entity_kind kind, const char *field,
                                        const char *title, struct kmeta_finding *why)
{
	enum { SHOWN = 12 };
	const size_t count = kmeta_image_count(image, kind);
	const bool is_partial = kind == KMETA_BROKER && partial_lacks_base(image);
	enum kmeta_status status;
	size_t listed = 0;

	FOR_EACH_WALKED (node, image, kind, 0, &status, why)
		if (listed < SHOWN)
			kmeta_buffer_format(out, "%s%lld", listed++ ? ", " : title,
			                    (long long)fields_integer(node.fields, field, -1));
	if (count > SHOWN)
		kmeta_buffer_format(out, " and %s%zu more", is_partial ? "at least " : "",
		                    count - SHOWN);
	else if (count && is_partial)
		buffer_text(out, " and possibly others");
	return status;
}

enum kmeta_status report_members(struct kmeta_buffer *out, const struct report *r,
                                 struct kmeta_finding *why)
{
	const struct kmeta_image *image = kmeta_story_image(r->story);
	const char *const id = r->log.nodes[0].cluster_id;
	enum kmeta_status status;
	size_t start;

	kmeta_buffer_format(out, "cluster%s%s: ", *id ? " " : "", id);
	start = out->size;
	status = put_member_ids(out, image, KMETA_CONTROLLER, "controllerId", "controllers ", why);
	if (out->size > start)
		kmeta_buffer_format(out, "; ");
	if (status == KMETA_OK)
		status = put_member_ids(out, image, KMETA_BROKER, "brokerId", "brokers ", why);
	if (!kmeta_image_count(image, KMETA_BROKER))
		buffer_text(out, partial_lacks_base(image) ? "brokers unknown" : "no brokers");
	return status;
}
