/* SPDX-License-Identifier: Apache-2.0 */
/* search.h: finds the next line of the log that a regular expression matches. */
#ifndef BROWSE_MODEL_SEARCH_H
#define BROWSE_MODEL_SEARCH_H

#include <kmeta.h>

#include "../term/pattern.h"
#include "job.h"
#include "log_terms.h"

struct model;
struct rows;

/* A job with pages, rows and pattern of its own. */
struct search_job {
	struct job job;
	struct kmeta_pages *pages;
	struct rows *rows;
	struct pattern *pattern;
};

struct search {
	struct pattern *pattern; /* NULL: none */
	char *text;              /* as the user typed it */
	struct log_terms *terms; /* replace it in the log if no line has its text; or NULL */
	bool backwards;          /* as the user typed it */
	bool is_counted;         /* the log was searched for it */

	struct search_job finding, counting;
	bool going_back;
	struct kmeta_place start, found;
	bool was_found, wrapped;
	bool has_new_match; /* see search_take_match(); never set while "finding" runs */
};

/* Sets another pattern. Returns false, after a message, if it is wrong. */
bool search_set(struct model *m, const char *text);

/*
 * Searches forwards or backwards from the cursor, then from the other end, and puts the cursor on
 * the match. Waits for the index and the filter where necessary.
 */
void search_log(struct model *m, bool back);

/* Stops the search. Returns true if one was running. */
bool search_stop(struct model *m);

/* Shows the result if the search has ended. With "wait" it waits for the end. */
void search_tick(struct model *m, bool wait);

/* True if the cursor is on the match of the last search. Only the first call after a search can be. */
bool search_take_match(struct model *m);

/* Begins or ends the job that counts the matches. Returns true if it ran. */
bool search_count_tick(struct model *m, bool wait);

/* Stops that job before the files change; or also drops its counts, before the lines change. */
void search_count_stop(struct model *m);
void search_count_again(struct model *m);

/* Appends "match 3 of 105" for the search, or else for the filter, if there is one. */
void search_put_count(struct model *m, struct kmeta_buffer *out);

/* Shows a message with the result of a search for this pattern. */
void search_say(struct model *m, const struct pattern *pattern, bool found, bool wrapped);

/* Says that the text of a search was not found, and why it is not valid as terms. */
void search_refuse(struct model *m, const struct kmeta_finding *why);

#endif
