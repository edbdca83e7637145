/* SPDX-License-Identifier: Apache-2.0 */
/* nothing.c: says that no record matches, and suggests similar names or the extent of the log. */
#include <stdlib.h>
#include <string.h>

#include "../common/output/absent.h"
#include "core/select/filter.h"
#include "dump.h"

static bool has_end(const struct ranges *ranges)
{
	return ranges->count && ranges->hull.last < INT64_MAX;
}

/*
 * A record about all topics matches any word, so it does not show that the topic exists. A pipe
 * cannot be searched for an ID whose records other filters have skipped.
 */
static bool has_printed_its_topic(const struct dump *d)
{
	const struct kmeta_filter *f = d->common.filter;

	return d->printed && (!f->topics.count || f->topics.at[0]->has_met ||
	                      (f->topics.has_ids && d->common.inputs->origin == ORIGIN_PIPE));
}

/* What follows the range in a pipe is not read, and may have any name. */
static bool leaves_pipe_unread(const struct dump *d)
{
	const struct kmeta_filter *f = d->common.filter;

	return d->common.inputs->origin == ORIGIN_PIPE &&
	       (d->common.inputs->point || has_end(&f->offsets) || has_end(&f->times));
}

/*
 * A single value needs no search: it has matched, or nothing has. Only a topic is then searched, for
 * similar names.
 */
static void say_absent_of_term(struct dump *d, const char *term)
{
	char *list = filters_values(&d->common, term);

	if (list && (strpbrk(list, ",\n") || (!strcmp(term, "topic") && !has_printed_its_topic(d))))
		absent_say_values(&d->common, term, list,
		                  dump_is_done(d) ? NULL : d->common.filter);
	free(list);
}

void dump_say_absent_so_far(struct dump *d)
{
	say_absent_of_term(d, "topic");
	say_absent_of_term(d, "broker");
	/* They may still come. */
	d->common.different = false;
}

void dump_say_nothing(struct dump *d)
{
	struct kmeta_buffer text = { 0 };

	if (!d->was_opened || !d->options->limit || kmeta_filter_is_empty(d->common.filter) ||
	    d->common.out.closed || d->common.out.failed)
		return;
	if (!d->common.trouble && !d->options->follow && !leaves_pipe_unread(d)) {
		say_absent_of_term(d, "topic");
		say_absent_of_term(d, "broker");
	}
	if (d->printed || d->folded || filters_say_unsure(&d->common))
		return;
	if (!d->common.different && d->common.inputs_count == 1)
		absent_put_span(&text, &d->common, d->common.inputs);
	absent_nothing(&d->common, "no record matches%.*s", (int)text.size, text.at ? text.at : "");
	kmeta_buffer_release(&text);
}
