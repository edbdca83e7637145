/* SPDX-License-Identifier: Apache-2.0 */
/*
 * record_scan.h: goes through the records of a log, with the names of their topics. It is the reader
 * of kmeta/read.h without its filter, and decodes a record only on request.
 */
#ifndef KMETA_READ_RECORD_SCAN_H
#define KMETA_READ_RECORD_SCAN_H

#include "core/record/no_ops.h"
#include "core/select/learn_names.h"
#include "kmeta/read.h"

struct record_scan {
	/* Set these, and the rest to 0. */
	char *path; /* is freed by record_scan_close() */
	struct kmeta_point until;
	struct file_window wanted;
	uint64_t flags; /* KMETA_RECORDS_ bits */
	bool needs_names;
	struct given_names *given;    /* may be NULL */
	struct kmeta_dialect dialect; /* learns from the records */
	struct kmeta_filter *filter;  /* only learns the replicas, and spares no-ops; may be NULL */

	/* The current record. */
	struct kmeta_batch batch;
	struct kmeta_record record;
	int32_t number;                    /* in its batch */
	const struct kmeta_finding *error; /* NULL: none so far */
	enum : uint8_t { RECORD_UNTRIED, RECORD_DECODED, RECORD_UNDECODABLE } decoded;
	struct kmeta_fields fields;
	struct names names; /* its "topics" is NULL unless "needs_names" */
	size_t batches;     /* how many were read */

	struct kmeta_source *source;
	struct kmeta_cursor at;
	struct kmeta_cursor *places; /* the records of the batch, to read them backwards */
	size_t places_left, places_capacity;
	struct no_op *run; /* the no-ops that follow the batch */
	size_t run_count, run_next;
	const struct kmeta_schema *first_layout; /* that the dialect tries for the last change */
	bool is_in_batch, is_corrupt;
	bool holds_record; /* it follows the report of its damage */
	bool has_taught;   /* the names have learned from the last record */
	bool has_checked_end;
	struct kmeta_finding damage, fault; /* of the batch, and of the record */
};

/* Call record_scan_close() even after a failure. */
KMETA_CHECKED enum kmeta_status record_scan_open(struct record_scan *s, struct kmeta_finding *why);

/* Also sets the struct to 0. */
void record_scan_close(struct record_scan *s);

/*
 * Moves to the next record before "until", which may be outside of the other ranges. The results are
 * those of kmeta_records_next(), but a salvaged record is OK, and has an "error". A record that tells
 * names is decoded already, or undecodable.
 */
KMETA_CHECKED enum kmeta_status record_scan_next(struct record_scan *s, struct kmeta_finding *why);

/* Decodes the record, unless that was tried. DAMAGED or FAILED: "error" says why. */
KMETA_CHECKED enum kmeta_status record_scan_decode(struct record_scan *s);

/* Makes a valid record from elsewhere the current one, and learns from it. False: out of memory. */
KMETA_CHECKED bool record_scan_put(struct record_scan *s, const struct kmeta_batch *batch,
                                   const struct kmeta_record *record, int32_t number);

/* Forgets all names, and learns them again at the next batch. False: out of memory. */
KMETA_CHECKED bool record_scan_renew_names(struct record_scan *s);

static inline bool file_window_has(const struct file_window *w, const struct kmeta_batch *batch,
                                   const struct kmeta_record *record)
{
	return record->offset >= w->offsets.first && record->offset <= w->offsets.last &&
	       record->timestamp >= w->times.first && record->timestamp <= w->times.last &&
	       batch->epoch >= w->epochs.first && batch->epoch <= w->epochs.last;
}

#endif
