/* SPDX-License-Identifier: Apache-2.0 */
/* log_walk.h: reads a log for a side question, which builds no state and reports no damage. */
#ifndef KMETA_LOG_LOG_WALK_H
#define KMETA_LOG_LOG_WALK_H

#include "core/log/splice.h"
#include "core/record/batch.h"

struct log_walk {
	/* Set these, and the rest to 0. The first read opens the log. */
	const char *path;
	const struct splice *splice; /* instead of the path, from the first offset of the window */
	struct kmeta_source_options window;
	const char *release;  /* whose layouts apply; NULL: the log decides */
	bool stops_at_damage; /* false: a corrupt batch is skipped */
	bool wants_control;   /* control records are decoded too, whatever their type */

	struct kmeta_batch batch;
	struct kmeta_record record;
	struct kmeta_fields fields;
	enum kmeta_status status; /* END: the walk has reached the end */
	struct kmeta_finding why; /* after DAMAGED or FAILED; its file is valid until the close */

	struct kmeta_source *source;
	struct kmeta_dialect dialect;
	struct kmeta_cursor cursor;
	bool is_in_batch;
};

/* Reads the next valid batch. False: the end, or a failure, which only the close tells apart. */
bool log_walk_batch(struct log_walk *w);

/* Reads the next record of the batch, without decoding it. A corrupt record ends its batch. */
bool log_walk_record(struct log_walk *w);

/* Decodes the next valid record of the batch whose TYPE_BIT() is in "types". Bit 63 stands for all later types. */
bool log_walk_decoded(struct log_walk *w, uint64_t types);

/* The same in any batch. Runs of no-ops are skipped. */
bool log_walk_next(struct log_walk *w, uint64_t types);

/*
 * FAILED: memory ran out or the system could not read, so that the walk has not seen all. "why" then has
 * no file. What is wrong with the input itself, such as a missing file, is no failure: its reader reports it.
 */
KMETA_CHECKED enum kmeta_status log_walk_close(struct log_walk *w, struct kmeta_finding *why);

/* Lists a directory for such walks, and fails as their close does. Any other path has no files. */
KMETA_CHECKED enum kmeta_status log_walk_list(struct logdir *dir, const char *path,
                                              struct kmeta_finding *why);

#endif
