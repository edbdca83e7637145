/* SPDX-License-Identifier: Apache-2.0 */
/* pair.h: compares two logs offset by offset. */
#ifndef BROWSE_MODEL_PAIR_H
#define BROWSE_MODEL_PAIR_H

#include <kmeta.h>

#include "core/print/line_parts.h"

#include "job.h"

enum { PAIR = 2 };

struct pair {
	const char *paths[PAIR];
	const struct kmeta_point *until; /* where to end the second one; NULL: at its end */
};

/* The result of comparing the records at an offset. */
enum relation {
	RELATION_SAME,
	RELATION_OTHER,
	RELATION_ONLY_FIRST,
	RELATION_ONLY_SECOND,
	RELATION_HIDDEN /* damage hides one of them */
};

/* The records at an offset, or a run of no-ops with the same relation. */
struct pair_row {
	int64_t first, last;
	bool is_no_op;
	enum relation relation;
	size_t texts[PAIR], sizes[PAIR]; /* of the lines, among the bytes; size 0: none */
};

/* Initialize it with { 0 }, and release it. */
struct pair_rows {
	struct pair_row *at;
	size_t count, capacity;
	struct kmeta_buffer bytes;
};

/* How to print records. */
struct pair_printer {
	struct kmeta_text *text;
	struct kmeta_timeline *timeline;   /* knows dialect and names of topics */
	const struct kmeta_topics *topics; /* known only in the second log, or NULL */
	unsigned flags;                    /* KMETA_SHOW_ */
	bool folds;                        /* runs of no-ops are one row */
};

void pair_rows_release(struct pair_rows *rows);
struct kmeta_bytes pair_text(const struct pair_rows *rows, const struct pair_row *row, int log);
struct line_parts pair_parts(const struct pair_rows *rows, const struct pair_row *row, int log);

/*
 * Reads up to "limit" rows from an offset on, below "end". If "printer->text" is NULL, they have no
 * text; a run has the text of its first record. Returns false if a log cannot be read, or memory
 * runs out.
 */
bool pair_read(const struct pair *pair, const struct pair_printer *printer, int64_t from,
               int64_t end, size_t limit, struct pair_rows *rows);

/* Returns the offset of the row up to "rows" rows before an offset. */
int64_t pair_before(const struct pair *pair, const struct pair_printer *printer, int64_t offset,
                    size_t rows);

/*
 * Finds the beginning of the next difference after an offset, or of the last one before it. Returns
 * false if there is none, or the job was asked to stop.
 */
bool pair_find(const struct pair *pair, int64_t offset, bool down, struct job *job, int64_t *found);

#endif
