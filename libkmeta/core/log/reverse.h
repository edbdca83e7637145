/* SPDX-License-Identifier: Apache-2.0 */
/* reverse.h: reads the batches of one file from its end to its beginning. */
#ifndef KMETA_LOG_REVERSE_H
#define KMETA_LOG_REVERSE_H

#include "core/log/file.h"

/*
 * A batch does not tell where the one before it begins. So the file is divided into stretches, from
 * the last to the first, and each is read forwards to find its batches.
 */
struct places {
	struct batch_place {
		int64_t position;
		int64_t next_offset;    /* of the file, before this place was read */
		struct log_mark before; /* where the batch should begin, to find a gap again */
		size_t no_ops; /* how many no-op batches repeat this one, and are still to return */
	} *at;
	size_t count, capacity;
};

struct reverse {
	struct places stretches; /* where each stretch begins; the last one is removed after use */
	struct places batches;   /* the same for the current stretch */
	int64_t end;             /* where the current stretch ends */
	bool is_divided;         /* "stretches" covers everything before "end" */
	bool is_in_run;          /* the last batch repeated a no-op */
};

/* Reads up to the end of a file that was just opened. It must be seekable. */
KMETA_CHECKED enum kmeta_status reverse_begin(struct reverse *r, struct log_file *f,
                                              struct kmeta_finding *why);
void reverse_release(struct reverse *r);

/* Does the same as file_next(), backwards. */
KMETA_CHECKED enum kmeta_status reverse_next(struct reverse *r, struct log_file *f,
                                             struct kmeta_batch *batch, struct kmeta_finding *why);

/* Skips to the first batch of the current run of no-ops. Returns how many were skipped. */
size_t reverse_skip_no_ops(struct reverse *r);

#endif
