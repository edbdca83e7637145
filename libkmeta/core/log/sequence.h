/* SPDX-License-Identifier: Apache-2.0 */
/* sequence.h: follows the headers of the batches that a reader passes, and tells which records are missing. */
#ifndef KMETA_LOG_SEQUENCE_H
#define KMETA_LOG_SEQUENCE_H

#include "core/record/batch.h"
#include "kmeta/log.h"

/* The wanted part of a file. */
struct file_window {
	struct kmeta_range offsets, times, epochs;
};

/* A place between two records, with the time and the epoch of the batch beside it. */
struct log_mark {
	int64_t offset; /* -1: unknown */
	int64_t time;
	int32_t epoch;
	bool is_doubted; /* the reader does not believe the offset of that batch */
};

#define LOG_MARK_UNKNOWN ((struct log_mark){ -1, INT64_MIN, INT32_MIN, false })

struct sequence {
	struct file_window asked; /* gaps outside of it are not told */
	struct log_mark first;    /* before the first batch of the log */
	struct log_mark before;   /* where the last batch should have begun */
	struct log_mark next;     /* where the next batch should begin */
	int64_t skipped_end;      /* after the last batch that was not wanted; -1: none */
	struct kmeta_range gap;   /* the offsets of the last gap that was told */
	bool is_in_checkpoint;    /* its footer is still to come */
	bool is_excerpt;
};

void sequence_begin(struct sequence *s, struct file_window asked);

/*
 * True if records that may be asked for are missing before this place of a file; "why" then names
 * them, unless an offset is doubted. Either way the sequence goes on from there.
 */
bool sequence_lacks(struct sequence *s, struct log_mark at, const char *file, int64_t position,
                    struct kmeta_finding *why);

/* Takes the header of a batch. Only a control batch needs its records. */
void sequence_pass(struct sequence *s, const struct kmeta_batch *batch, bool is_doubted);

/* After damage nobody knows which offset comes next, and the damage itself is reported. */
void sequence_lose(struct sequence *s);

/* Follows the times of a log's batches, to tell whether more than no-ops came since it passed a time. */
struct clock_trace {
	int64_t due;  /* 0: no batch yet */
	int64_t back; /* the offset of the last batch that was earlier than the one before it */
	int64_t last, highest; /* times */
	int64_t changed; /* the highest, when the last record came that is missing or no no-op */
};

/* Takes a valid batch. */
void clock_trace_pass(struct clock_trace *t, const struct kmeta_batch *batch);

static inline struct log_mark log_mark_before(const struct kmeta_batch *batch)
{
	return (struct log_mark){ batch->base_offset, batch->base_timestamp, batch->epoch, false };
}

static inline struct log_mark log_mark_after(const struct kmeta_batch *batch, bool is_doubted)
{
	return (struct log_mark){ offset_after(batch->last_offset), batch->max_timestamp,
		                  batch->epoch, is_doubted };
}

#endif
