/* SPDX-License-Identifier: Apache-2.0 */
/* states.c: loads the two states, and has them compared. */
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "../common/absent.h"
#include "base/path.h"
#include "diff.h"
#include "state/image.h"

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

static void note_about_sides(struct diff *d, const struct diff_side sides[2])
{
	struct common *c = &d->common;

	if (c->quiet)
		return;
	for (size_t i = c->since != NULL; i < 2; i++)
		diff_note_named_time(c, c->operands[i]);
	if (sides[0].point.kind == KMETA_POINT_END && sides[1].point.kind == KMETA_POINT_END &&
	    !c->trouble)
		diff_note_lag(d, sides[0].path, sides[1].path);
	common_note_unknown_tags(c, d->images[d->images[1]->has_unknown_tags],
	                         "they are not compared");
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
	if (status == KMETA_OK)
		note_about_sides(d, sides);
	d->is_from_end = sides[0].point.kind == KMETA_POINT_END;
	if (status == KMETA_OK && !strcmp(sides[0].path, sides[1].path))
		d->one_log = sides[0].path;
	else
		free(sides[0].path);
	free(sides[1].path);
	return status;
}

enum kmeta_status diff_states(struct diff *d, struct kmeta_finding *why)
{
	const bool compares_unknown = diff_is_of_checkpoints(d) && !d->by_name && !d->kinds &&
	                              !d->common.terms.count && d->format != DIFF_SH;
	enum kmeta_status status;

	d->common.accepts_unknown |= compares_unknown;
	status = load_both(d, why);
	if (status != KMETA_OK)
		return status;
	status = d->format == DIFF_SH
	                 ? diff_script(d, why)
	                 : diff_print(d, compares_unknown && d->common.unknown.kinds.count, why);
	if (status == KMETA_OK)
		diff_say_unmatched(d);
	/* With a prefix, the topics have other names in the logs. */
	if (status == KMETA_OK && !d->prefix)
		absent_say_terms(&d->common);
	return status;
}
