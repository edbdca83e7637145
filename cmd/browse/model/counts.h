/* SPDX-License-Identifier: Apache-2.0 */
/* counts.h: counts what is wrong in the state at the cursor, and notes what its record replaced, in the background. */
#ifndef BROWSE_MODEL_COUNTS_H
#define BROWSE_MODEL_COUNTS_H

#include "job.h"
#include "moment.h"

struct counted {
	enum { NOT_YET, STATE_UNKNOWN, STATE_KNOWN } state;
	size_t topics, partitions, leaderless, under_replicated, brokers;
	int64_t complete_from; /* if the state is partial; otherwise 0 */
	char down[32];         /* "broker 19", "5 brokers", or empty */
	char replaced[400];    /* the first entity that the record changed or removed, or empty */
	size_t replaced_count;
};

struct counts {
	struct counted shown; /* of an earlier place while the job runs */
	int64_t begun;        /* when they became so, in ms; 0: they are of the cursor */

	/* The job's own while it runs. */
	struct job job;
	struct kmeta_pages *pages;
	struct moment moment;
	int64_t watched; /* see moment_watched() */
	unsigned flags;  /* KMETA_SHOW_ */
	struct kmeta_image *image;
	struct counted made;
};

/* Takes the result of the job, and begins another if the cursor has moved. True if one ran. */
bool counts_tick(struct model *m, bool wait);

/* Returns the result for the cursor as it is now, or NULL if that is not known yet. */
const struct counted *counts_at_cursor(const struct model *m);

/* Stops the job, and drops all. */
void counts_forget(struct counts *counts);

#endif
