/* SPDX-License-Identifier: Apache-2.0 */
/* table_view.h: the view of the state as a table. */
#ifndef BROWSE_VIEWS_TABLE_VIEW_H
#define BROWSE_VIEWS_TABLE_VIEW_H

#include "../../table/name_widths.h"
#include "../model/table.h"
#include "state.h"

/* The columns and the order of the table of a kind. */
struct table_look {
	size_t columns[TABLE_COLUMNS]; /* the visible ones, in order */
	size_t count;                  /* 0: the default columns */
	size_t chosen;                 /* one of them */
	size_t first;                  /* the first one drawn of those that scroll */
	int widths[TABLE_COLUMNS]; /* of the widest cell that was drawn, by column; 0 for names */
	size_t by;                 /* the column to sort by */
	bool sorted, down;
};

/* A column as it was drawn last. */
struct column_slot {
	size_t at; /* in look.columns */
	int x, width;
};

struct table_state {
	struct entity_table table; /* the task's own while it runs */
	bool ready;                /* it is the table of "kind" at the end of the cursor's batch */
	unsigned long number;      /* of the table's state */

	enum kmeta_entity_kind kind;
	char *text;       /* of the terms, or NULL */
	bool is_of_topic; /* the first term is the topic whose partitions were opened */
	bool wants_hint;  /* the terms were typed, and their rows are not shown yet */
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

	struct name_widths names[KMETA_ENTITY_KINDS]; /* that were drawn, by column */
	struct area rows;                             /* as drawn last */
	struct column_slot slots[TABLE_COLUMNS];
	size_t slots_count;
	int visible;         /* rows of the table on a full page */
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

static inline const struct column *column_at(const struct table_state *v, size_t at)
{
	return &v->table.about->columns[v->looks[v->kind].columns[at]];
}

/* ---- table_layout.c ---- */

enum { TABLE_GAP = 2 };

/* Fills the slots for the cells that were measured. After a search, it chooses the column of the match. */
void table_arrange(struct table_state *v);

/* True if a column is not drawn because another's cell says the same. Choosing it or sorting by it shows it. */
bool table_omits_column(const struct table_state *v, size_t at);

/* True if a cell that is too wide stands above its row: a name, or the key of a config. Others are cut. */
bool table_moves_cells(const struct table_state *v, const struct column_slot *slot);

/* ---- table_draw.c ---- */

/* These two need a table that is free. */
void table_turn_page(struct table_state *v, enum motion motion);
size_t table_row_at(struct table_state *v, int y); /* table.count: none */

void table_draw(struct screen *s, struct area area);

/* Appends rows with the visible columns, separated by tabs, below their heads. */
void table_print(struct screen *s, size_t from, size_t last, struct kmeta_buffer *out);

#endif
