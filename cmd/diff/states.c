/* SPDX-License-Identifier: Apache-2.0 */
/* states.c: prints the differences between two states, or only their numbers. */
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/path.h"
#include "diff.h"

/* True if the other state has a topic of the same name with another id. */
static bool is_recreated(const struct diff *d, const struct kmeta_change *change)
{
	const struct kmeta_entity *entity = kmeta_change_entity(change);
	const struct kmeta_image *other = d->images[change->after ? 0 : 1];
	const struct kmeta_field *own;
	uint8_t id[16];

	if (entity->kind != KMETA_TOPIC || kmeta_change_kind(change) == KMETA_CHANGED ||
	    !kmeta_image_topic_id(other, entity->topic_name, id))
		return false;
	own = kmeta_fields_find(entity->fields, "topicId");
	assert(own); /* every version of the record has it */
	return memcmp(id, own->value.bytes.data, sizeof(id)) != 0;
}

static void put_change(struct diff *d, const struct kmeta_change *change)
{
	const bool recreated = is_recreated(d, change);
	struct kmeta_buffer *out = &d->common.out.buffer;

	if (d->format == DIFF_JSON) {
		kmeta_buffer_format(out, "{");
		kmeta_change_json(out, change, d->ignored, d->common.flags);
		kmeta_buffer_format(out, recreated ? ",\"recreated\":true}\n" : "}\n");
		return;
	}
	kmeta_change_text(out, d->printer, change, d->ignored, d->common.flags);
	if (recreated)
		kmeta_buffer_format(out,
		                    kmeta_change_kind(change) == KMETA_REMOVED
		                            ? "  (and created again under another id)"
		                            : "  (a new topic with the name of an earlier one)");
	kmeta_buffer_format(out, "\n");
}

static bool see_change(void *context, const struct kmeta_change *change)
{
	struct diff *d = context;
	const enum kmeta_entity_kind kind = kmeta_change_entity(change)->kind;

	if ((d->kinds && !(d->kinds >> kind & 1)) || !kmeta_change_shows(change, d->ignored))
		return true;
	if (diff_count(d, kind, kmeta_change_kind(change)))
		put_change(d, change);
	return output_drain(&d->common.out);
}

static void put_stat(struct diff *d)
{
	struct kmeta_buffer *out = &d->common.out.buffer;

	for (size_t k = 0; k <= KMETA_ENTITY_KINDS; k++) {
		const char *name = k < KMETA_ENTITY_KINDS
		                           ? kmeta_entity_kind_name((enum kmeta_entity_kind)k)
		                           : "unknown";
		const size_t *counts = d->counts[k];

		if (!counts[KMETA_ADDED] && !counts[KMETA_REMOVED] && !counts[KMETA_CHANGED])
			continue;
		if (d->format == DIFF_JSON)
			kmeta_buffer_format(
				out,
				"{\"entity\":\"%s\",\"added\":%zu,\"removed\":%zu,\"changed\":%zu}\n",
				name, counts[KMETA_ADDED], counts[KMETA_REMOVED],
				counts[KMETA_CHANGED]);
		else
			kmeta_buffer_format(out, "%-13s %zu added, %zu removed, %zu changed\n",
			                    name, counts[KMETA_ADDED], counts[KMETA_REMOVED],
			                    counts[KMETA_CHANGED]);
	}
}

/* ---- loading ---- */

struct diff_side {
	char *path;
	struct kmeta_point point;
};

/* Loads two states of one log with a timeline, which replays from the first to the second. */
static enum kmeta_status load_from_one_log(struct diff *d, const struct diff_side sides[2],
                                           struct kmeta_finding *why)
{
	const struct kmeta_timeline_options options = { .size = sizeof(options),
		                                        .dialect = d->load.dialect };
	struct kmeta_reach_options reach = { .size = sizeof(reach),
		                             .report = d->load.report,
		                             .progress = d->load.progress,
		                             .context = d->load.context,
		                             .walk_flags = d->load.walk_flags };
	struct kmeta_timeline *timeline = NULL;
	struct kmeta_pages *pages = NULL;
	enum kmeta_status status = kmeta_pages_open(&pages, sides[0].path, why);

	if (status == KMETA_OK)
		status = kmeta_timeline_open(&timeline, pages, &options, why);
	for (size_t i = 0; i < 2 && status == KMETA_OK; i++) {
		d->common.address = d->common.operands[i];
		reach.keeps_nothing = i == 1;
		status = kmeta_timeline_state(timeline, pages, sides[i].point, &d->images[i],
		                              &reach, why);
	}
	kmeta_timeline_close(timeline);
	kmeta_pages_close(pages);
	return status;
}

static enum kmeta_status load_one_by_one(struct diff *d, const struct diff_side sides[2],
                                         struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_OK;

	for (size_t i = 0; i < 2 && status == KMETA_OK; i++) {
		d->common.address = d->common.operands[i];
		status = kmeta_image_load(&d->images[i], sides[i].path, sides[i].point, &d->load,
		                          why);
	}
	return status;
}

static bool is_one_log(const struct diff *d, const struct diff_side sides[2])
{
	return !d->load.from_log && !strcmp(sides[0].path, sides[1].path) &&
	       path_is_directory(sides[0].path);
}

/* Also keeps the id of the first. */
static bool are_two_clusters(struct diff *d, const struct diff_side sides[2])
{
	struct kmeta_finding ignored; /* then the cluster is unknown */
	struct kmeta_node nodes[2] = { 0 };

	for (size_t i = 0; i < 2; i++)
		if (kmeta_node_read(sides[i].path, &nodes[i], &ignored) == KMETA_FAILED)
			nodes[i].cluster_id[0] = '\0';
	memcpy(d->cluster_id, nodes[0].cluster_id, sizeof(d->cluster_id));
	return nodes[0].cluster_id[0] && nodes[1].cluster_id[0] &&
	       strcmp(nodes[0].cluster_id, nodes[1].cluster_id) != 0;
}

static enum kmeta_status load_both(struct diff *d, struct kmeta_finding *why)
{
	struct diff_side sides[2] = { { 0 } };
	enum kmeta_status status = KMETA_OK;

	for (size_t i = 0; i < 2 && status == KMETA_OK; i++) {
		d->common.address = d->common.operands[i];
		status = common_address(&d->common, d->common.address, &sides[i].path,
		                        &sides[i].point, why);
	}
	if (status == KMETA_OK)
		status = is_one_log(d, sides) ? load_from_one_log(d, sides, why)
		                              : load_one_by_one(d, sides, why);
	if (status == KMETA_OK && are_two_clusters(d, sides) && !d->by_name) {
		if (d->format == DIFF_SH)
			status = finding_set(
				why, KMETA_BAD_ARGUMENT,
				"these are two clusters: to make the first like the second, add --by-name");
		else
			common_note(
				&d->common,
				"these are two clusters, whose ids all differ: --by-name compares their content");
	}
	free(sides[0].path);
	free(sides[1].path);
	return status;
}

enum kmeta_status diff_states(struct diff *d, struct kmeta_finding *why)
{
	const bool compares_unknown =
		diff_is_of_checkpoints(d) && !d->by_name && !d->kinds && d->format != DIFF_SH;
	enum kmeta_status status;

	d->common.accepts_unknown |= compares_unknown;
	status = load_both(d, why);
	if (status != KMETA_OK)
		return status;
	if (d->format == DIFF_SH)
		return diff_script(d, why);
	status = d->by_name ? diff_by_name(d, why)
	                    : kmeta_diff(d->images[0], d->images[1], see_change, d, why);
	if (status == KMETA_OK && d->common.unknown.kinds.count && compares_unknown)
		status = diff_unknown(d, why);
	if (d->stat)
		put_stat(d);
	common_note_more(&d->common, d->more);
	return status;
}
