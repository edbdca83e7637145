/* SPDX-License-Identifier: Apache-2.0 */
/* filter.h: shows only records that match terms. */
#ifndef BROWSE_MODEL_FILTER_H
#define BROWSE_MODEL_FILTER_H

#include "rows.h"

struct model;

/* A job filters the log ahead of the screen, with rows of its own. */
struct filter {
	struct log_terms *terms; /* NULL: no filter */
	char *text;              /* as the user typed it */
	char *before;            /* the text to go back to if this one has a mistake; may be NULL */
	bool is_stored;          /* it comes from a session, and only loses such a term */
	struct job job;
	struct rows *rows;        /* the job's own */
	bool is_new;              /* the job has not gone through the log yet */
	int64_t unknown;          /* the records that it could not evaluate, as of its last end */
	bool are_nameless_others; /* see nameless_are_others() */
	size_t from;              /* the stretch at which the job begins */
};

/*
 * Sets the terms of the filter. An empty text removes the filter. A search has the filter as well:
 * stop it first.
 */
void filter_enter(struct model *m, const char *text);

/* Does the same with the terms of a session, and appends those that it drops as not valid. */
void filter_restore(struct model *m, const char *text, struct kmeta_buffer *dropped);
void filter_clear(struct model *m);

/* Begins the job if there is a filter and the job does not run. */
void filter_start(struct model *m);

/* Stops the job. Its results so far are kept. */
void filter_stop(struct model *m);

/* Takes the results of the job. Returns true if something changed. */
bool filter_tick(struct model *m);

#endif
