/* SPDX-License-Identifier: Apache-2.0 */
/* filter.c: shows only records that match terms, which are options of kmeta-dump. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "../../common.h"
#include "core/select/filter.h"
#include "core/select/learn_names.h"
#include "model.h"
#include "types.h"

/* ---- which pages have matches: found in the background ---- */

static bool match_page(struct model *m, size_t number)
{
	struct kmeta_stretch page;

	if (!kmeta_timeline_stretch(m->index->timeline, number, &page))
		return false;
	if (index_matches(m->index, OF_FILTER, number) == NOT_COUNTED)
		index_set_matches(m->index, OF_FILTER, number,
		                  rows_count(m->filter.rows, &page, NULL, NULL));
	return true;
}

/*
 * Filters from the cursor's page to the end, waiting for the index there, then from the cursor back
 * to the start.
 */
static void filter_work(struct job *job, void *context)
{
	const struct timespec nap = { .tv_nsec = 2000000 };
	struct model *m = context;
	const size_t from = m->filter.from;
	size_t number = from, before = from;

	while (!job_should_stop(job)) {
		if (match_page(m, number)) {
			number++;
		} else if (before > 0) {
			match_page(m, --before);
		} else if (!atomic_load(&m->index->job.finished)) {
			nanosleep(&nap, NULL);
		} else if (number >= kmeta_timeline_count(m->index->timeline)) {
			break;
		}
		job_progress(job, (int64_t)(number - before),
		             (int64_t)kmeta_timeline_count(m->index->timeline));
	}
}

void filter_start(struct model *m)
{
	struct rows_options options = rows_options(m->rows);
	struct kmeta_stretch page;

	if (!m->filter.terms || job_is_running(&m->filter.job))
		return;
	m->filter.rows = rows_new(m->pages, m->index);
	if (!m->filter.rows) {
		model_complain(m, "out of memory");
		return;
	}
	rows_set(m->filter.rows, &options);
	if (!kmeta_timeline_find_place(m->index->timeline, m->cursor.place.file,
	                               m->cursor.place.position, &m->filter.from, &page))
		m->filter.from = 0;
	job_start(&m->filter.job, "filtering", filter_work, m, m->wake[1]);
}

void filter_stop(struct model *m)
{
	job_stop(&m->filter.job);
	rows_free(m->filter.rows);
	m->filter.rows = NULL;
}

bool filter_tick(struct model *m)
{
	size_t last = kmeta_timeline_count(m->index->timeline);
	struct kmeta_stretch page;
	bool running = job_is_running(&m->filter.job);

	if (!m->filter.terms)
		return false;
	if (running && job_wait(&m->filter.job, m->is_interactive ? 0 : -1)) {
		filter_stop(m);
		running = false;
	}
	/* The log may have grown since the job was done: filter the new records too. */
	if (!running && last && kmeta_timeline_stretch(m->index->timeline, last - 1, &page) &&
	    index_matches(m->index, OF_FILTER, last - 1) == NOT_COUNTED)
		filter_start(m);
	if (!m->cursor.there)
		cursor_refresh(m);
	return running;
}

/* ---- setting it ---- */

static void filter_set(struct model *m, struct kmeta_filter *filter, struct kmeta_point until,
                       const char *text)
{
	struct rows_options options = rows_options(m->rows);

	search_count_again(m);
	filter_stop(m);
	options.filter = filter;
	options.until = until;
	rows_set(m->rows, &options);
	kmeta_filter_free(m->filter.terms);
	free(m->filter.text);
	m->filter.terms = filter;
	m->filter.text = text ? strdup(text) : NULL;
	index_clear_matches(m->index, OF_FILTER);
	m->cursor.has_jumped = true;
}

void filter_clear(struct model *m)
{
	if (m->rows)
		filter_set(m, NULL, WINDOW_WHOLE.until, NULL);
}

const char *const filter_names[] = { "type=",   "not-type=", "topic=", "not-topic=", "partition=",
	                             "broker=", "offset=",   "time=",  "since=",     "until=",
	                             "epoch=",  "control",   "grep=",  NULL };

/* Returns false if a name is not a term, and lists the terms in "why". */
static bool is_name(const char *name, struct kmeta_finding *why)
{
	const size_t size = strlen(name);
	size_t at;

	for (const char *const *known = filter_names; *known; known++)
		if (!strncmp(*known, name, size) && (!(*known)[size] || (*known)[size] == '='))
			return true;
	at = (size_t)snprintf(why->message, sizeof(why->message),
	                      "unknown term '%s'; expected:", name);
	for (const char *const *known = filter_names; *known && at < sizeof(why->message); known++)
		at += (size_t)snprintf(why->message + at, sizeof(why->message) - at, " %.*s",
		                       (int)strcspn(*known, "="), *known);
	/* The user may have meant a text in the line. */
	if (at < sizeof(why->message))
		snprintf(why->message + at, sizeof(why->message) - at,
		         "; for text, use grep=%s=...", name);
	return false;
}

/* Cuts off the next term. A backslash before a blank keeps that in it. NULL: there is none. */
static char *next_term(char **rest)
{
	char *const term = *rest + strspn(*rest, " "), *from = term, *to = term;

	for (; *from && *from != ' '; from++) {
		from += from[0] == '\\' && from[1] == ' ';
		*to++ = *from;
		/* A blank after a comma continues a list. */
		if (*from == ',' && memchr(term, '=', (size_t)(to - term)) &&
		    strncmp(term, "grep=", 5) != 0)
			from += strspn(from + 1, " ");
	}
	*rest = from + (*from != '\0');
	*to = '\0';
	return *term ? term : NULL;
}

/* Pages are filtered in any order, so a time becomes the offset at which the log reaches it. */
static bool set_window(const struct model *m, struct kmeta_filter *filter,
                       const char *const ends[2], struct kmeta_point *until,
                       struct kmeta_finding *why)
{
	struct window window = WINDOW_WHOLE;
	struct extent extent;
	int64_t offset = INT64_MIN;
	bool is_of_since;

	if (window_resolve(&window, model_extent(m, &extent), ends[0], ends[1], clock_now(),
	                   &is_of_since, why) != KMETA_OK)
		return false;
	if (window.since.kind == KMETA_POINT_OFFSET)
		filter_begin_at(filter, window.since.value, INT64_MIN);
	else if (window.since.kind == KMETA_POINT_TIME) {
		const bool is_reached = extent_find_time(&extent, window.since.value, &offset);

		filter_begin_at(filter, offset, is_reached ? INT64_MIN : window.since.value);
	}
	*until = window.until;
	if (until->kind == KMETA_POINT_TIME && until->value < INT64_MAX &&
	    extent_find_time(&extent, until->value + 1, &offset))
		*until = moment_of_offset(offset).point;
	return true;
}

/* Parses the terms of a line: NAME=VALUE, or text that a line should contain. */
static bool add_terms(const struct model *m, struct kmeta_filter *filter, char *text,
                      struct kmeta_point *until, struct kmeta_finding *why)
{
	const char *ends[2] = { NULL, NULL };

	for (char *term = next_term(&text); term; term = next_term(&text)) {
		char *value = strchr(term, '=');
		struct window_clock clock = { .now = clock_now() };
		struct extent extent;
		enum kmeta_status status;

		if (value)
			*value++ = '\0';
		if (value && !is_name(term, why))
			return false;
		if (value && (!strcmp(term, "since") || !strcmp(term, "until"))) {
			ends[*term == 'u'] = value;
			continue;
		}
		/* Only times need the clock of the log. */
		if (value && !strcmp(term, "time") &&
		    window_clock_add(&clock, model_extent(m, &extent), why) != KMETA_OK)
			return false;
		if (value)
			status = filter_add(filter, term, value, &clock, why);
		else if (!strcmp(term, "control"))
			status = filter_add(filter, term, "", &clock, why);
		else
			status = filter_add(filter, "grep", term, &clock, why);
		if (status != KMETA_OK)
			return false;
	}
	return set_window(m, filter, ends, until, why);
}

/* Records of partitions have only the id of their topic. */
static void say_if_names_lack(struct model *m, const struct kmeta_filter *filter)
{
	struct extent extent;
	const int64_t start =
		(filter->topics.count || filter->not_topics.count) && !m->is_checkpoint
			? names_lack_before(model_extent(m, &extent))
			: 0;

	if (start)
		model_complain(
			m,
			"the filter may miss topics created before offset %lld (names unknown). "
			"Use the topic ID, or open a directory with a snapshot",
			(long long)start);
}

void filter_enter(struct model *m, const char *text)
{
	struct kmeta_filter *filter;
	struct kmeta_point until;
	struct kmeta_finding why;
	char *copy;

	if (!text[strspn(text, " ")]) {
		filter_clear(m);
		model_say(m, "no filter: showing all records");
		cursor_refresh(m);
		return;
	}
	filter = kmeta_filter_new();
	copy = types_spell_out(text, false);
	if (!filter || !copy) {
		model_complain(m, "out of memory");
		kmeta_filter_free(filter);
	} else if (!add_terms(m, filter, copy, &until, &why)) {
		model_complain(m, "%s", why.message);
		kmeta_filter_free(filter);
	} else {
		filter_set(m, filter, until, text);
		say_if_names_lack(m, filter);
		filter_start(m);
		cursor_refresh(m);
	}
	free(copy);
}
