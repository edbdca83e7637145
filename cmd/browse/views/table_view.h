/* SPDX-License-Identifier: Apache-2.0 */
/* table_view.h: the view of the state as a table. */
#ifndef BROWSE_VIEWS_TABLE_VIEW_H
#define BROWSE_VIEWS_TABLE_VIEW_H

#include "../model/table.h"
#include "state.h"

/* The columns and the order of the table of a kind. */
struct table_look {
	size_t columns[TABLE_COLUMNS]; /* the visible ones, in order */
	size_t count;                  /* 0: the default columns */
	size_t chosen;                 /* one of them */
	size_t first;                  /* the first one drawn after the key */
	int widths[TABLE_COLUMNS];     /* of the widest cell that was drawn, by column */
	size_t by;                     /* the column to sort by */
	bool sorted, down;
};

/* A column as it was drawn last. */
struct table_slot {
	size_t at; /* in look.columns */
	int x, width;
};

struct table_state {
	struct entity_table table; /* the task's own while it runs */
	bool ready;                /* it is the table of "kind" at the log's cursor */
	unsigned long number;      /* of the table's state */

	enum kmeta_entity_kind kind;
	char *text;       /* of the terms, or NULL */
	bool is_of_topic; /* the first term is the topic whose partitions were opened */
	struct table_terms terms;
	struct table_look looks[KMETA_ENTITY_KINDS];

	size_t cursor, top; /* rows */
	struct selected selected;
	struct kmeta_buffer key; /* of the entity to stay on */
	char *path;              /* of one to go to, or NULL */
	struct table_search search;
	bool to_match;                  /* the next drawing makes the match visible */
	struct pattern *pattern;        /* the search's own */
	size_t searched[TABLE_COLUMNS]; /* the columns to search */

	struct area rows; /* as drawn last */
	struct table_slot slots[TABLE_COLUMNS];
	size_t slots_count;
	struct grid picture; /* the last drawing, shown while the task runs */
};

static inline struct table_state *table_of(const struct screen *s)
{
	return s->states[VIEW_TABLE];
}

static inline struct table_look *look_of(struct table_state *v)
{
	return &v->looks[v->kind];
}

/* True if the table is ready, no task uses it, and its state is still loaded. */
static inline bool table_is_free(const struct screen *s)
{
	return !job_is_running(&s->model->task.job) && table_of(s)->ready &&
	       table_of(s)->number == state_of(s)->number;
}

/* ---- table_draw.c ---- */

void table_draw(struct screen *s, struct area area);

/* Appends rows with the visible columns, separated by tabs, below their heads. */
void table_print(struct screen *s, size_t from, size_t last, struct kmeta_buffer *out);

#endif
