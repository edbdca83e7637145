/* SPDX-License-Identifier: Apache-2.0 */
/*
 * steps.h: reads a log step by step for a replay: batches, their records, gaps and damage.
 * Loading, history, events, statistics and the check of the start all read through it.
 */
#ifndef KMETA_STATE_STEPS_H
#define KMETA_STATE_STEPS_H

#include "cluster/state/ahead.h"
#include "cluster/state/hole.h"
#include "core/log/splice.h"
#include "core/select/filter.h"

enum log_step {
	STEP_RECORD, /* "record" is the next one of "batch" */
	STEP_GAP, /* the records from "end_offset" up to "batch" are missing, as the finding says */
	STEP_BATCH,     /* "batch" begins */
	STEP_BATCH_END, /* it has no more records */
	STEP_DAMAGE,    /* the finding has it; the next step is after it */
	STEP_END,       /* of the log, or of its part before "until" */
	STEP_FAILED
};

enum steps_phase { PHASE_READ, PHASE_PLACE, PHASE_BEGIN, PHASE_RECORDS };

/* Set it to { 0 }, then the members that you need of the first group, and call steps_begin(). */
struct steps {
	kmeta_progress *progress;
	void *context;
	struct kmeta_point until;    /* see steps_follow() */
	struct kmeta_filter *filter; /* learns at which batch its first time is reached */
	const struct kmeta_source_options
		*asked;                 /* see source_open_asking(); not for steps_follow() */
	bool drops_left_out, undecoded; /* see struct ahead_options */
	struct offset_set skipped;      /* the same */

	struct kmeta_batch batch;
	struct ahead_record record;
	int64_t end_offset;  /* after the last batch that began */
	int64_t from;        /* records before it are left out */
	bool is_past;        /* "until" caused STEP_END */
	bool follows_damage; /* of a STEP_GAP: its finding is the corruption that has caused it */
	bool seeks_exactly;  /* set it after steps_follow() if a batch is known to begin there */

	struct kmeta_dialect dialect;
	struct kmeta_source *source; /* NULL: closed */
	struct ahead *reader;
	enum steps_phase phase;
	bool is_ordered, has_read, can_reread;
	bool is_seeking; /* for the first wanted batch */
	struct hole hole;
};

/* FAILED: no release has the name "dialect". */
KMETA_CHECKED enum kmeta_status steps_begin(struct steps *s, const char *dialect,
                                            struct kmeta_finding *why);

/*
 * Opens a path, or else "splice" if that is not NULL. Batches then come as they are stored, which
 * suits checkpoints. "image" is the one that the records will change, or NULL. Close it in any case.
 */
KMETA_CHECKED enum kmeta_status steps_open(struct steps *s, const char *path,
                                           const struct splice *splice,
                                           struct kmeta_source_options window,
                                           const struct kmeta_image *image,
                                           struct kmeta_finding *why);

/*
 * Instead of that, makes this batch the next one; STEP_END follows it. Each call must have the same
 * image. FAILED: out of memory.
 */
KMETA_CHECKED enum kmeta_status steps_give(struct steps *s, const struct kmeta_batch *batch,
                                           const struct kmeta_image *image,
                                           struct kmeta_finding *why);
void steps_close(struct steps *s);

/*
 * Takes the batches as the log after a state with this end offset: tells gaps, leaves out records
 * that came before, and ends at the first batch past "until". A batch that just began comes again.
 * Corruption then is the finding of its STEP_GAP, or a STEP_DAMAGE if it has cost no record or ends
 * the log. That before the first wanted batch causes no step.
 */
void steps_follow(struct steps *s, int64_t end_offset);

/* The parts of steps_next() between batches, and after a corrupt record. */
KMETA_CHECKED enum log_step steps_between(struct steps *s, struct kmeta_finding *why);
KMETA_CHECKED enum log_step steps_break_batch(struct steps *s, struct kmeta_finding *why);

static inline enum log_step steps_next(struct steps *s, struct kmeta_finding *why)
{
	enum kmeta_status status;

	if (s->phase != PHASE_RECORDS)
		return steps_between(s, why);
	while ((status = ahead_record(s->reader, &s->record, why)) == KMETA_OK)
		if (s->record.record->offset >= s->from)
			return STEP_RECORD;
	if (status != KMETA_END)
		return status == KMETA_DAMAGED ? steps_break_batch(s, why) : STEP_FAILED;
	s->phase = PHASE_READ;
	return STEP_BATCH_END;
}

static inline enum kmeta_status steps_status(enum log_step step)
{
	if (step < STEP_DAMAGE)
		return KMETA_OK;
	return step == STEP_DAMAGE ? KMETA_DAMAGED : step == STEP_END ? KMETA_END : KMETA_FAILED;
}

/* Leaves out the rest of the batch, with its STEP_BATCH_END. */
static inline void steps_skip(struct steps *s)
{
	s->phase = PHASE_READ;
}

/*
 * Call it between batches. Does the same as ahead_skip_no_ops(), but also stops before "point",
 * "until" and the start of the filter. "image" is the one that the records would change, or NULL.
 */
int64_t steps_skip_no_ops(struct steps *s, struct kmeta_point point, struct kmeta_image *image);

/* True if "until" is inside the batch, and before the record. */
static inline bool steps_is_past(const struct steps *s)
{
	return s->until.kind == KMETA_POINT_OFFSET && s->record.record->offset >= s->until.value;
}

/* Applies the record, or reports that it cannot be decoded. */
static inline enum kmeta_status steps_apply(const struct steps *s, struct kmeta_image *image,
                                            kmeta_report *report, void *context,
                                            struct kmeta_finding *why)
{
	if (!s->record.fault)
		return ahead_apply(&s->record, image, &s->batch, report, context, why);
	image->has_skipped = true;
	*why = *s->record.fault;
	return report(context, why) ? KMETA_OK : KMETA_FAILED;
}

#endif
