/* SPDX-License-Identifier: Apache-2.0 */
/* states.c: loads the two states, and has them compared. */
#include <string.h>

#include "cluster/changes/related.h"
#include "diff.h"

/* Also keeps the id of the first. */
static bool are_two_clusters(struct diff *d)
{
	struct kmeta_finding ignored; /* then the cluster is unknown */
	struct kmeta_node nodes[2] = { 0 };

	for (size_t i = 0; i < 2; i++)
		if (kmeta_node_read(d->sides[i]->path, &nodes[i], &ignored) == KMETA_FAILED)
			nodes[i].cluster_id[0] = '\0';
	memcpy(d->cluster_id, nodes[0].cluster_id, sizeof(d->cluster_id));
	return nodes[0].cluster_id[0] && nodes[1].cluster_id[0] &&
	       strcmp(nodes[0].cluster_id, nodes[1].cluster_id) != 0;
}

static enum kmeta_status choose_comparison(struct diff *d, struct kmeta_finding *why)
{
	const bool has_two_ids = are_two_clusters(d);
	const struct kmeta_image *const images[] = { d->images[0], d->images[1] };
	const char *const paths[] = { d->sides[0]->path, d->sides[1]->path };

	if (!d->by_name && states_are_unrelated(images, paths, &d->is_unrelated, why) != KMETA_OK)
		return KMETA_FAILED;
	if (d->format == DIFF_SH && !d->by_name && (has_two_ids || d->is_unrelated))
		return finding_set(why, KMETA_BAD_ARGUMENT,
		                   "the inputs are from different clusters: add --by-name to match "
		                   "entities by name");
	return KMETA_OK;
}

static void note_about_sides(struct diff *d)
{
	struct common *c = &d->common;

	if (c->quiet)
		return;
	if (d->sides[0]->window.until.kind == KMETA_POINT_END &&
	    d->sides[1]->window.until.kind == KMETA_POINT_END && !c->trouble)
		diff_note_lag(d);
	common_note_unknown_tags(c, d->images[d->images[1]->has_unknown_tags],
	                         "these fields are not compared");
}

static enum kmeta_status load_both(struct diff *d, struct kmeta_finding *why)
{
	struct common *c = &d->common;
	const size_t first_new = d->images[0] != NULL;
	enum kmeta_status status = diff_load_states(d, why);

	/* The later state of one log lacks all that the earlier one lacks, unless a snapshot is between them. */
	for (size_t i = 2;
	     i-- > first_new && status == KMETA_OK && !(diff_one_log(d) && c->trouble);) {
		status = input_check_state(c, d->sides[i], d->images[i], why);
		input_hold(c, d->sides[i], common_report, c);
	}
	if (status == KMETA_OK)
		status = choose_comparison(d, why);
	if (status == KMETA_OK)
		status = diff_check_partial(d, why);
	if (status == KMETA_OK)
		note_about_sides(d);
	return status;
}

enum kmeta_status diff_pair(struct diff *d, struct kmeta_finding *why)
{
	struct common *c = &d->common;

	if (load_both(d, why) != KMETA_OK)
		return KMETA_FAILED;
	if (d->format == DIFF_REASSIGNMENT)
		return diff_reassignment(d, why);
	return d->format == DIFF_SH
	               ? diff_script(d, why)
	               : diff_print(d, diff_compares_unknown(d) && c->unknown.kinds.count, why);
}
