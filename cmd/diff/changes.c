/* SPDX-License-Identifier: Apache-2.0 */
/* changes.c: prints the differences between two states, or only their numbers. */
#include <assert.h>
#include <string.h>
#include <unistd.h>

#include "changes/difference.h"
#include "content.h"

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
	if (d->name_only) {
		kmeta_entity_path(out, kmeta_change_entity(change), d->common.flags);
		buffer_char(out, '\n');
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

static bool lists_as_text(const struct diff *d)
{
	return d->format == DIFF_TEXT && !d->stat && !d->name_only && !d->common.quiet;
}

/* Adds the further rows that a terminal needs for a long line. */
static void measure_change(struct diff *d, const struct kmeta_change *change)
{
	enum { TALLEST_SCREEN = 1000 };
	struct output *out = &d->common.out;
	const size_t start = out->buffer.size;

	if (!out->width || d->rows > TALLEST_SCREEN)
		return;
	kmeta_change_text(&out->buffer, d->printer, change, d->ignored,
	                  d->common.flags & KMETA_SHOW_SECRETS);
	d->rows += (out->buffer.size - start) / (out->width + 1);
	out->buffer.size = start;
}

static bool see_change(void *context, const struct kmeta_change *change)
{
	struct diff *d = context;
	const enum kmeta_entity_kind kind = kmeta_change_entity(change)->kind;

	if ((d->kinds && !(d->kinds >> kind & 1)) || d->postponed >> kind & 1 ||
	    change_judge(change, d->common.filter, diff_topic_names(d)) != FILTER_YES ||
	    !kmeta_change_shows(change, d->ignored))
		return true;
	if ((d->stat || (lists_as_text(d) && !d->verbose)) && change_is_minor(change, d->ignored)) {
		d->common.different = true;
		d->counts[kind][KMETA_CHANGED]++;
		d->minor++;
	} else if (diff_count(d, kind, kmeta_change_kind(change))) {
		put_change(d, change);
	} else if (d->is_measuring) {
		measure_change(d, change);
	}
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
		diff_heading(d);
		if (d->format == DIFF_JSON)
			kmeta_buffer_format(
				out,
				"{\"entity\":\"%s\",\"added\":%zu,\"removed\":%zu,\"changed\":%zu",
				name, counts[KMETA_ADDED], counts[KMETA_REMOVED],
				counts[KMETA_CHANGED]);
		else
			kmeta_buffer_format(out, "%-13s %zu added, %zu removed, %zu changed", name,
			                    counts[KMETA_ADDED], counts[KMETA_REMOVED],
			                    counts[KMETA_CHANGED]);
		if (k == KMETA_PARTITION && d->format == DIFF_JSON)
			kmeta_buffer_format(out, ",\"onlyEpochsOrOrder\":%zu", d->minor);
		else if (k == KMETA_PARTITION && d->minor)
			kmeta_buffer_format(out, " (%zu only in epochs or ISR/ELR order)",
			                    d->minor);
		kmeta_buffer_format(out, d->format == DIFF_JSON ? "}\n" : "\n");
	}
}

static enum kmeta_status pass_over_changes(struct diff *d, bool with_unknown,
                                           struct kmeta_finding *why)
{
	const enum kmeta_status status =
		d->by_name ? diff_by_name(d, why)
			   : kmeta_diff(d->images[0], d->images[1], see_change, d, why);

	return status == KMETA_OK && with_unknown ? diff_unknown(d, why) : status;
}

/* A diff that is longer than the screen begins with its counts, and has the partitions last. */
static enum kmeta_status plan_for_terminal(struct diff *d, bool with_unknown,
                                           struct kmeta_finding *why)
{
	enum kmeta_status status;

	d->is_measuring = true;
	status = pass_over_changes(d, with_unknown, why);
	d->is_measuring = false;
	if (status == KMETA_OK && d->rows + (d->minor > 0) >= columns_rows_of_terminal()) {
		progress_hide(&d->common.progress);
		put_stat(d);
		kmeta_buffer_add(&d->common.out.buffer, "\n", 1);
		d->postponed = d->by_name ? 0 : 1u << KMETA_PARTITION;
	}
	d->minor = 0;
	return status;
}

static enum kmeta_status list_each_change(struct diff *d, bool with_unknown,
                                          struct kmeta_finding *why)
{
	struct kmeta_buffer *out = &d->common.out.buffer;
	enum kmeta_status status = KMETA_OK;

	memset(d->counts, 0, sizeof(d->counts));
	d->minor = d->rows = d->postponed = 0;
	if (lists_as_text(d) && isatty(STDOUT_FILENO))
		status = plan_for_terminal(d, with_unknown, why);
	if (status == KMETA_OK)
		status = pass_over_changes(d, with_unknown, why);
	if (status == KMETA_OK && d->postponed) {
		d->postponed = ~d->postponed;
		status = pass_over_changes(d, false, why);
	}
	if (d->minor)
		diff_heading(d);
	if (d->minor && !d->stat)
		kmeta_buffer_format(out, "%zu %s only in epochs or ISR/ELR order; -v lists them\n",
		                    d->minor,
		                    d->minor == 1 ? "partition differs" : "partitions differ");
	if (d->stat)
		put_stat(d);
	return status;
}

static bool summarize_change(void *context, const struct kmeta_change *change)
{
	struct content_filter *filter = context;
	struct diff *d = filter->d;
	const struct kmeta_entity *entity = kmeta_change_entity(change);
	const bool is_selected = !d->kinds || d->kinds >> entity->kind & 1;

	if (!(is_selected ||
	      (d->kinds >> KMETA_TOPIC & 1 && summary_is_of_topic(change, d->ignored))) ||
	    change_judge(change, d->common.filter, diff_topic_names(d)) != FILTER_YES ||
	    !kmeta_change_shows(change, d->ignored) || !content_is_included(filter, entity))
		return true;
	/* The exit status must not depend on whether the output is a terminal. */
	d->common.different |= is_selected || d->wants_summary;
	return summary_add(d->summary, change);
}

static bool is_below_limit(void *context, struct summary_entry *entry,
                           const struct kmeta_change *change)
{
	const struct diff *d = context;

	(void)change;
	return d->limit < 0 || (int64_t)entry->details.count < d->limit;
}

static enum kmeta_status summarize_changes(struct diff *d, bool with_unknown,
                                           struct kmeta_finding *why)
{
	struct summary summary = { .images = { d->images[0], d->images[1] },
		                   .ignored = d->ignored,
		                   .flags = d->common.flags,
		                   .by_name = d->by_name,
		                   .wants_details =
		                           d->verbose && lists_as_text(d) ? is_below_limit : NULL,
		                   .context = d };
	struct content_filter filter = { .d = d };
	enum kmeta_status status;

	d->summary = &summary;
	d->needs_heading |= lists_as_text(d);
	status = d->by_name
	                 ? diff_by_name(d, why)
	                 : kmeta_diff(d->images[0], d->images[1], summarize_change, &filter, why);
	if (!content_filter_release(&filter))
		status = finding_memory(why);
	if (status == KMETA_OK)
		status = diff_print_summary(d, why);
	d->summary = NULL;
	summary_release(&summary);
	return status == KMETA_OK && with_unknown ? diff_unknown(d, why) : status;
}

enum kmeta_status diff_print(struct diff *d, bool with_unknown, struct kmeta_finding *why)
{
	enum kmeta_status status;

	d->needs_heading = d->common.inputs_count > 2;
	d->printed = d->more = 0;
	if (d->wants_summary || (lists_as_text(d) && !d->verbose && isatty(STDOUT_FILENO)))
		status = summarize_changes(d, with_unknown, why);
	else
		status = list_each_change(d, with_unknown, why);
	common_note_more(&d->common, d->more);
	return status;
}
