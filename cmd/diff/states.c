/* SPDX-License-Identifier: Apache-2.0 */
/* states.c: loads the two states, and has them compared. */
#include <string.h>

#include "cluster/state/walk.h"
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

static void note_about_sides(struct diff *d, size_t first_new)
{
	struct common *c = &d->common;

	if (c->quiet)
		return;
	for (size_t i = first_new; i < 2; i++)
		if (d->sides[i] != &d->earlier)
			diff_note_named_time(c, d->sides[i]);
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
		input_note_state(c, d->sides[i], d->images[i]);
		input_hold(c, d->sides[i], common_report, c);
	}
	if (status == KMETA_OK && are_two_clusters(d) && !d->by_name) {
		if (d->format == DIFF_SH)
			status = finding_set(
				why, KMETA_BAD_ARGUMENT,
				"the inputs are from different clusters: add --by-name to match "
				"entities by name");
		else
			common_note(&d->common,
			            "the inputs are from different clusters, so all IDs differ. "
			            "Use --by-name to match entities by name");
	}
	if (status == KMETA_OK)
		status = diff_check_partial(d, why);
	if (status == KMETA_OK)
		note_about_sides(d, first_new);
	return status;
}

/* Sums the ACLs that the filter leaves out although they apply. Their ids do not count, as with --by-name. */
static uint64_t sum_applying_acls(const struct diff *d, const struct kmeta_image *image)
{
	struct kmeta_finding ignored; /* out of memory, which the comparison has met too */
	struct kmeta_buffer text = { 0 };
	enum kmeta_status status;
	uint64_t sum = 0;

	FOR_EACH_ENTITY (acl, image, KMETA_ACL, &status, &ignored) {
		if (filter_judge_entity(d->common.filter, &acl, diff_topic_names(d)) !=
		    FILTER_APPLIES)
			continue;
		text.size = 0;
		kmeta_entity_text(&text, &acl, 0);
		sum += table_hash(0, text.at, text.size);
	}
	kmeta_buffer_release(&text);
	return sum;
}

enum kmeta_status diff_pair(struct diff *d, struct kmeta_finding *why)
{
	struct common *c = &d->common;

	if (load_both(d, why) != KMETA_OK)
		return KMETA_FAILED;
	if (c->filter->topics.count && (!d->kinds || d->kinds >> KMETA_ACL & 1))
		d->has_other_applying_acls |=
			sum_applying_acls(d, d->images[0]) != sum_applying_acls(d, d->images[1]);
	return d->format == DIFF_SH
	               ? diff_script(d, why)
	               : diff_print(d, diff_compares_unknown(d) && c->unknown.kinds.count, why);
}
