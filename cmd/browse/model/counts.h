/* SPDX-License-Identifier: Apache-2.0 */
/* counts.h: counts what is wrong at the end of the cursor's batch, and notes what its record replaced, in the background. */
#ifndef BROWSE_MODEL_COUNTS_H
#define BROWSE_MODEL_COUNTS_H

#include "cluster/state/totals.h"
#include "job.h"
#include "moment.h"

struct counted {
	enum { NOT_YET, STATE_UNKNOWN, STATE_KNOWN } state;
	struct totals totals;
	int64_t complete_from; /* if the state is partial; otherwise 0 */
	char down[32];         /* "broker 19", "5 brokers", or empty */
};

/* What a record changed or removed. */
struct replaced {
	bool is_known;
	char first[400]; /* of these entities */
	size_t count;
};

struct counts {
	struct counted shown; /* of an earlier place while the job runs */
	int64_t begun;        /* when they became so, in ms; 0: they are of the cursor */

	/* The job's own while it runs. */
	struct job job;
	struct kmeta_pages *pages;
	struct kmeta_image *image;
	bool has_to_count, has_to_note;
	struct moment counted_at;
	struct counted made;
	struct moment noted_at;
	int64_t watched; /* see moment_watched() */
	unsigned flags;  /* KMETA_SHOW_ */
	struct replaced replaced;
};

/*
 * Takes the result of the job, and begins another if the cursor has left its batch or, with
 * "wants_replaced", its record. True if a job ran.
 */
bool counts_tick(struct model *m, bool wants_replaced, bool wait);

/* Returns what the record under the cursor replaced, or NULL if that is not known yet. */
const struct replaced *counts_replaced(const struct model *m);

/* Stops the job, and drops all. */
void counts_forget(struct counts *counts);

#endif
