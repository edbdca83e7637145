/* SPDX-License-Identifier: Apache-2.0 */
/* table.h: the entities of one kind in a state as rows, filtered by terms and sorted. */
#ifndef BROWSE_MODEL_TABLE_H
#define BROWSE_MODEL_TABLE_H

#include "../../table/table_columns.h"
#include "../term/pattern.h"
#include "job.h"
#include "table_terms.h"

/*
 * Opens the table of a kind, with all rows. Initialize the table with { 0 }; the image must not
 * change until table_close(). Returns false if the job was stopped, or memory ran out.
 */
bool table_open(struct entity_table *t, const struct kmeta_image *image,
                enum kmeta_entity_kind kind, unsigned flags, struct job *job);
void table_close(struct entity_table *t);

/* Gets the entity of a visible row, borrowed until the next call on the table. */
bool table_row(struct entity_table *t, size_t row, struct table_row *out);

/*
 * Shows only the rows that match all terms, in the order of the list. Returns false like
 * table_open().
 */
bool table_choose(struct entity_table *t, struct table_terms *terms, struct job *job);

/*
 * Sorts by a column, with the smallest or, if "down", the largest first. Equal rows keep their
 * order. Returns false like table_open(), without changing the order.
 */
bool table_sort(struct entity_table *t, size_t column, bool down, struct job *job);

/* Sorts the rows as they are shown if the user has chosen no column. */
bool table_sort_as_usual(struct entity_table *t, struct job *job);

/* Finds the visible row of the entity with this key. Returns false if there is none. */
bool table_row_of(struct entity_table *t, struct kmeta_bytes key, size_t *row);

/* A search through the visible rows, from a row on, and then from the other end. */
struct table_search {
	const struct pattern *pattern;
	struct index *index;   /* for the names in terms */
	const size_t *columns; /* to search */
	size_t columns_count;
	size_t from;
	bool backwards;

	bool found, wrapped;
	size_t row, column; /* of "columns" */
	bool is_refused;    /* no row has the text, and it is not valid as terms: */
	struct kmeta_finding why;
};

void table_look(struct entity_table *t, struct table_search *search, struct job *job);

#endif
