/* SPDX-License-Identifier: Apache-2.0 */
/* changes.c: prints the differences between two states, or only their numbers. */
#include <string.h>
#include <unistd.h>

#include "cluster/alter/alter.h"
#include "cluster/changes/certain.h"
#include "cluster/changes/diff.h"
#include "cluster/changes/difference.h"
#include "content.h"
#include "core/base/wire.h"
#include "core/print/json_writer.h"
#include "core/record/decode.h"

/* True if the other state has a topic of the same name with another id. */
static bool is_recreated(const struct diff *d, const struct kmeta_change *change)
{
	const struct kmeta_entity *entity = kmeta_change_entity(change);
	const struct kmeta_image *other = d->images[change->after ? 0 : 1];
	const struct topic *topic =
		entity->kind == KMETA_TOPIC ? image_topic_named(other, entity->topic_name) : NULL;

	return topic && kmeta_change_kind(change) != KMETA_CHANGED &&
	       !wire_has(fields_bytes(entity->fields, "topicId"), topic->id, IMAGE_ID);
}

static void put_change(struct diff *d, const struct kmeta_change *change)
{
	const bool recreated = is_recreated(d, change);
	struct kmeta_buffer *out = &d->common.out.buffer;

	if (d->format == DIFF_JSON) {
		IN_JSON_LINE (out) {
			kmeta_change_json(out, change, d->ignored, d->common.flags);
			member_if_true(out, "recreated", recreated);
		}
		return;
	}
	if (d->name_only) {
		kmeta_entity_path(out, kmeta_change_entity(change), d->common.flags);
		buffer_char(out, '\n');
		return;
	}
	kmeta_change_text(out, d->printer, change, d->ignored, d->common.flags);
	if (recreated)
		buffer_text(out, "  (recreated)");
	kmeta_buffer_format(out, "\n");
}

static bool lists_as_text(const struct diff *d)
{
	return d->format == DIFF_TEXT && !d->stat && !d->name_only && !d->common.quiet;
}

/*
 * The line of an added or removed topic stands for its partitions and configs too. Kafka 3.3 writes
 * the configs first, so their topic may be in neither state.
 */
static bool lacks_line_of_topic(const struct diff *d, const struct kmeta_change *change)
{
	const struct subject s = subject_of_entity(kmeta_change_entity(change));

	return s.id ? !image_topic(d->images[0], s.id) == !image_topic(d->images[1], s.id)
	            : !image_topic_named(d->images[0], s.name) ==
	                       !image_topic_named(d->images[1], s.name);
}

struct comparison {
	struct content_filter filter;
	const struct summary *summary; /* also if it is not printed */
	bool has_sure_change;
};

/* The kind "topic" includes the replicas and configs of topics. */
static bool is_selected_change(const struct comparison *comparison,
                               const struct kmeta_change *change)
{
	const struct diff *d = comparison->filter.d;
	const struct kmeta_filter *filter = d->common.filter;
	const enum kmeta_entity_kind kind = kmeta_change_entity(change)->kind;

	if (d->is_unrelated && content_has_kind(kind))
		return false;
	if (!d->kinds || d->kinds >> kind & 1)
		return true;
	/* A filter for partitions or brokers refuses the line of the topic. */
	return d->kinds >> KMETA_TOPIC & 1 && summary_is_of_topic(comparison->summary, change) &&
	       (d->summary || d->stat || filter->brokers.count || filter->partitions.count ||
	        filter->names_partitions || lacks_line_of_topic(d, change));
}

/* The epochs of a partition show that it has changed, but not that its topic has. */
static bool is_sure_change(const struct diff *d, const struct kmeta_change *change, bool is_open)
{
	const enum kmeta_entity_kind kind = kmeta_change_entity(change)->kind;

	return !is_open || ((!d->kinds || d->kinds >> kind & 1) && !change_is_unproven(change) &&
	                    !change_is_unsure(change, d->ignored));
}

/* In one log, only a write makes a value known. Of two logs, one may just reach further back. */
static bool is_known_write(const struct diff *d, const struct kmeta_change *change)
{
	return change_sets_value(change) && diff_one_log(d);
}

static bool see_change(void *context, const struct kmeta_change *change)
{
	struct comparison *comparison = context;
	struct content_filter *filter = &comparison->filter;
	struct diff *d = filter->d;
	const enum kmeta_entity_kind kind = kmeta_change_entity(change)->kind;
	const bool is_selected = is_selected_change(comparison, change);
	const bool is_beside_topics = d->summary && kind == KMETA_PARTITION && !d->is_unrelated &&
	                              d->kinds >> KMETA_TOPIC & 1;
	bool is_unsure, is_open;

	if (!(is_selected || is_beside_topics) ||
	    !change_is_wanted(change, d->common.filter, diff_topic_names(d)) ||
	    !kmeta_change_shows(change, d->ignored) ||
	    !content_is_included(filter, kmeta_change_entity(change)))
		return true;
	if (!is_selected)
		return summary_add_other_partition(d->summary, change);
	is_unsure = change_is_unsure(change, d->ignored);
	d->has_masked |= change_is_masked(change);
	/* A warning says what could not be compared. */
	if (is_unsure && change_is_masked(change))
		return true;
	d->common.different = true;
	is_open = change_is_open(change, d->ignored);
	comparison->has_sure_change |= is_sure_change(d, change, is_open);
	if (d->summary)
		return summary_add(d->summary, change);
	d->unproven[kind][kmeta_change_kind(change)] += is_unsure || change_is_unproven(change);
	if ((d->stat || (lists_as_text(d) && !d->verbose)) && change_is_minor(change, d->ignored)) {
		d->counts[kind][KMETA_CHANGED]++;
		d->minor++;
	} else if (is_open && d->omits_open && !d->stat && !is_known_write(d, change)) {
		d->open[kind]++;
	} else if (diff_count(d, kind, kmeta_change_kind(change))) {
		put_change(d, change);
	}
	return output_drain(&d->common.out);
}

static bool wants_unchanged(void *context, const struct kmeta_entity *partition)
{
	struct content_filter *filter = context;
	const struct diff *d = filter->d;

	return filter_wants_entity(d->common.filter, partition, diff_topic_names(d)) &&
	       content_is_included(filter, partition);
}

static size_t count_proven(const struct diff *d, size_t kind, enum kmeta_change_kind change)
{
	return d->counts[kind][change] - d->unproven[kind][change];
}

/* Each may be added, changed or the same. */
static size_t count_unsure(const struct diff *d, size_t kind)
{
	return d->unproven[kind][KMETA_ADDED] + d->unproven[kind][KMETA_CHANGED];
}

static bool has_lower_bounds(const struct diff *d, size_t kind)
{
	return kind < KMETA_ENTITY_KINDS && d->uncertain >> kind & 1;
}

/* Even a count of 0 has a line if the comparison cannot see all entities of its kind. */
static bool has_stat_line(const struct diff *d, size_t kind)
{
	const size_t *counts = d->counts[kind];

	return counts[KMETA_ADDED] || counts[KMETA_REMOVED] || counts[KMETA_CHANGED] ||
	       (has_lower_bounds(d, kind) &&
	        diff_hidden_kinds(d->images[0], d->images[1]) >> kind & 1);
}

static void put_counts_json(struct diff *d, const char *name, size_t kind)
{
	struct kmeta_buffer *out = &d->common.out.buffer;

	IN_JSON_LINE (out) {
		member_text(out, "entity", name);
		member_count(out, "added", count_proven(d, kind, KMETA_ADDED));
		member_count(out, "removed", d->counts[kind][KMETA_REMOVED]);
		member_count(out, "changed", count_proven(d, kind, KMETA_CHANGED));
		if (count_unsure(d, kind))
			member_count(out, "withUnknownValues", count_unsure(d, kind));
		if (d->unproven[kind][KMETA_REMOVED])
			member_count(out, "possiblyRemoved", d->unproven[kind][KMETA_REMOVED]);
		if (kind == KMETA_PARTITION)
			member_count(out, "onlyEpochsOrOrder", d->minor);
		if (has_lower_bounds(d, kind))
			member_words(out, "unknown", "added removed changed");
	}
}

static void put_stat(struct diff *d)
{
	struct kmeta_buffer *out = &d->common.out.buffer;

	for (size_t k = 0; k <= KMETA_ENTITY_KINDS; k++) {
		const char *name = k < KMETA_ENTITY_KINDS
		                           ? kmeta_entity_kind_name((enum kmeta_entity_kind)k)
		                           : "unknown";

		if (!has_stat_line(d, k))
			continue;
		diff_heading(d);
		if (d->format == DIFF_JSON) {
			put_counts_json(d, name, k);
			continue;
		}
		kmeta_buffer_format(out, "%-13s %zu added, %zu removed, %zu changed", name,
		                    count_proven(d, k, KMETA_ADDED),
		                    count_proven(d, k, KMETA_REMOVED),
		                    count_proven(d, k, KMETA_CHANGED));
		if (d->unproven[k][KMETA_REMOVED])
			kmeta_buffer_format(out, ", %zu possibly removed",
			                    d->unproven[k][KMETA_REMOVED]);
		if (k == KMETA_PARTITION && d->minor)
			kmeta_buffer_format(out, " (%zu only in epochs or ISR/ELR order)",
			                    d->minor);
		if (count_unsure(d, k))
			kmeta_buffer_format(out, ", %zu with unknown values", count_unsure(d, k));
		if (has_lower_bounds(d, k))
			buffer_text(out, "; lower bounds, since some values are unknown");
		buffer_char(out, '\n');
	}
}

/* Output for programs has only changes, so they get this line on standard error. */
static void put_open_counts(struct diff *d)
{
	struct kmeta_buffer line = {};

	for (enum kmeta_entity_kind kind = 0; kind < KMETA_ENTITY_KINDS; kind++)
		if (d->open[kind])
			buffer_format(&line, "%s %zu %s",
			              line.size ? "," : "not listed:", d->open[kind],
			              kmeta_entity_kind_noun(kind, (int64_t)d->open[kind]));
	if (line.size)
		buffer_text(&line, " with unknown values; use --partial to list them");
	if (line.size && lists_as_text(d)) {
		diff_heading(d);
		buffer_format(&d->common.out.buffer, "%s\n", buffer_string(&line));
	} else if (line.size) {
		common_note(&d->common, "%s", buffer_string(&line));
	}
	d->common.out.buffer.failed |= !buffer_close(&line);
	memset(d->open, 0, sizeof(d->open));
}

static void put_totals_of_list(struct diff *d)
{
	struct kmeta_buffer *out = &d->common.out.buffer;

	if (d->minor)
		diff_heading(d);
	if (d->minor && !d->stat)
		kmeta_buffer_format(
			out, "%zu %s only in epochs or ISR/ELR order; use -v for details\n",
			d->minor, d->minor == 1 ? "partition differs" : "partitions differ");
	if (d->stat)
		put_stat(d);
	put_open_counts(d);
	common_note_more(&d->common, d->more);
	memset(d->counts, 0, sizeof(d->counts));
	memset(d->unproven, 0, sizeof(d->unproven));
	d->minor = 0;
	d->printed = d->more = 0;
}

static bool is_below_limit(void *context, struct summary_entry *entry,
                           const struct kmeta_change *change)
{
	const struct diff *d = context;

	(void)change;
	return d->limit < 0 || (int64_t)entry->details.count < d->limit;
}

/* A pipe stays empty, as with diff(1). */
static void put_no_differences(struct diff *d)
{
	const bool is_narrowed = d->kinds || d->ignored || d->excluded.count ||
	                         !kmeta_filter_is_empty(d->common.filter);

	if (!(d->common.flags & SHOW_FORMS) || d->common.quiet)
		return;
	d->needs_heading = true;
	diff_heading(d);
	buffer_format(&d->common.out.buffer, "no %sdifferences%s\n",
	              d->common.trouble || d->images[0]->is_partial || d->images[1]->is_partial
	                      ? "known "
	                      : "",
	              is_narrowed ? " match the options" : "");
}

/* True if a selected kind has IDs or salts, which the comparison by name leaves out. */
static bool selects_ids(const struct diff *d)
{
	return !d->kinds || d->kinds & (1U << KMETA_TOPIC | 1U << KMETA_PARTITION |
	                                1U << KMETA_ACL | 1U << KMETA_SCRAM);
}

/* Without this change, a cluster that was wiped and filled again would equal its backup. */
static void put_unrelated(struct diff *d)
{
	struct kmeta_buffer *out = &d->common.out.buffer;

	d->common.different = true;
	if (d->common.quiet && !d->stat)
		return;
	diff_heading(d);
	if (d->format != DIFF_JSON) {
		buffer_text(
			out,
			d->name_only
				? "cluster\n"
				: "~ cluster  the states share no ID, so they are compared by name\n");
		return;
	}
	IN_JSON_LINE (out)
		if (d->stat) {
			member_text(out, "entity", "cluster");
			member_count(out, "added", 0);
			member_count(out, "removed", 0);
			member_count(out, "changed", 1);
		} else {
			member_text(out, "change", "changed");
			member_text(out, "entity", "cluster");
			member_json(out, "key", bytes_of("{}"));
			member_json(out, "fields", bytes_of("{}"));
		}
}

/* Says what the comparison could not tell, which may change the status. */
static enum kmeta_status conclude(struct diff *d, bool has_sure_change, struct kmeta_finding *why)
{
	diff_say_retention(d, has_sure_change);
	diff_doubt_secrets(d, has_sure_change);
	if (d->common.different)
		return KMETA_OK;
	diff_doubt_equality(d);
	if (diff_doubt_tags(d, why) != KMETA_OK)
		return KMETA_FAILED;
	put_no_differences(d);
	return KMETA_OK;
}

static enum kmeta_status list_differences(struct diff *d, struct comparison *comparison,
                                          struct kmeta_finding *why)
{
	if (d->is_unrelated && selects_ids(d))
		put_unrelated(d);
	if ((d->by_name || d->is_unrelated) && diff_by_name(d, why) != KMETA_OK)
		return KMETA_FAILED;
	comparison->has_sure_change = d->common.different;
	if (!d->by_name &&
	    diff_states(d->images[0], d->images[1], see_change, comparison, why) != KMETA_OK)
		return KMETA_FAILED;
	if (!d->summary)
		return KMETA_OK;
	if (diff_print_summary(d, why) != KMETA_OK)
		return KMETA_FAILED;
	/* The summary has no lines for nodes that differ only in their IDs. */
	if (d->is_unrelated && !selects_ids(d) && d->common.different && !d->summary->count)
		put_unrelated(d);
	return KMETA_OK;
}

enum kmeta_status diff_print(struct diff *d, bool with_unknown, struct kmeta_finding *why)
{
	const bool is_filtered = d->excluded.count || !kmeta_filter_is_empty(d->common.filter);
	struct summary summary = { .images = { d->images[0], d->images[1] },
		                   .ignored = d->ignored,
		                   .flags = d->common.flags,
		                   .by_name = d->by_name || d->is_unrelated,
		                   .omits_partitions =
		                           d->kinds && !(d->kinds >> KMETA_PARTITION & 1),
		                   .is_for_json = d->format == DIFF_JSON,
		                   .may_delete = lists_as_text(d) ? alter_may_delete : NULL,
		                   .wants_details =
		                           d->verbose && lists_as_text(d) ? is_below_limit : NULL,
		                   .context = d,
		                   .wants_unchanged = is_filtered ? wants_unchanged : NULL };
	struct comparison comparison = { .filter.d = d, .summary = &summary };
	const bool was_different = d->common.different; /* earlier in a series */
	enum kmeta_status status;

	summary.wanted_context = &comparison.filter;
	d->common.different = false;
	if (d->wants_summary || (lists_as_text(d) && !d->verbose && isatty(STDOUT_FILENO)))
		d->summary = &summary;
	d->needs_heading = d->common.inputs_count > 2 || (d->summary && lists_as_text(d));
	status = list_differences(d, &comparison, why);
	if (!content_filter_release(&comparison.filter))
		status = finding_memory(why);
	d->summary = NULL;
	summary_release(&summary);
	if (status == KMETA_OK && with_unknown)
		status = diff_unknown(d, why);
	comparison.has_sure_change |= d->counts[KMETA_ENTITY_KINDS][KMETA_ADDED] ||
	                              d->counts[KMETA_ENTITY_KINDS][KMETA_REMOVED];
	put_totals_of_list(d);
	if (status == KMETA_OK)
		status = conclude(d, comparison.has_sure_change, why);
	d->common.different |= was_different;
	return status;
}
