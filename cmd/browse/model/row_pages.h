/* SPDX-License-Identifier: Apache-2.0 */
/* row_pages.h: reads the pages of rows.c, and caches the last ones. */
#ifndef BROWSE_ROW_PAGES_H
#define BROWSE_ROW_PAGES_H

#include "../term/pattern.h"
#include "rows.h"

/* FILTERED_FLAGS: how to print lines for a filter, independent of the screen's width. */
enum { FILTERED_FLAGS = KMETA_SHOW_SECRETS };

/* How many pages are cached. With a filter, each line of the screen may have a page of its own. */
enum { FEW_SLOTS = 12, SLOTS = 80 };

struct visible {
	uint32_t row;
	uint32_t no_ops;
	int32_t rank;    /* see struct line */
	int64_t missing; /* the line stands for so many offsets before the row; 0: for the row */
};

/* A page in memory, and which of its rows are lines. */
struct slot {
	bool used, shown; /* "visible" is valid */
	bool known;       /* read with the index: dialect and names are right */
	uint64_t stamp;
	int64_t wanted_end; /* the page ends with the batch there */
	struct kmeta_page page;
	struct kmeta_dialect dialect;
	struct visible *visible;
	size_t count, capacity;
};

struct rows {
	struct kmeta_pages *pages;
	struct index *index;
	struct rows_options options;
	struct kmeta_matcher *matcher;      /* of the filter, or NULL */
	struct kmeta_printer *word_printer; /* if the matcher lacks the filter's words; or NULL */
	struct {
		struct compiled_word {
			struct pattern *pattern;
		} *at;
		size_t count, capacity;
	} words;                   /* the expressions of terms */
	const struct sieve *sieve; /* of the filter's word; borrowed, or NULL */
	struct kept kept;
	/* The lines that terms could not evaluate, for lack of a value or of a topic name. */
	int32_t unknown_lines, nameless_lines;
	struct slot slots[SLOTS];
	bool is_for_screen;
	struct kmeta_page aside; /* for row_pages_aside() */
	uint64_t stamp;
	struct {
		struct slot *slot; /* NULL: none yet */
		size_t number;     /* the line in it */
	} given;                   /* returned last */
	struct {
		struct kmeta_row row;
		struct kmeta_finding finding;
	} gap; /* for that line, if it stands for missing offsets */
	struct kmeta_fields fields;
	struct kmeta_text *text;
	struct kmeta_printer *printer; /* for lines without colours, or NULL */
	struct kmeta_buffer scratch[2];
	struct where_room compared;
	bool has_awaited; /* a line has needed a state that was not read yet */
};

/* ---- row_lines.c ---- */

/* Finds the stretch in which a page begins. False: the index has not been there yet. */
bool row_lines_stretch_of(const struct rows *rows, const struct slot *slot, size_t *number,
                          struct kmeta_stretch *stretch);

/* Returns the offset of the last record before a page, or -1 if the index knows none. */
int64_t row_lines_offset_before(const struct rows *rows, const struct slot *slot);

/* True if a fold continues from the stretch before into this one. */
bool row_lines_run_goes_on(const struct rows *rows, size_t number);

/* True if the filter must let the kept line of this stretch through. */
bool row_lines_keep_in(const struct rows *rows, size_t number, const struct kmeta_stretch *page);

/* Sets "visible". */
void row_lines_choose(struct rows *rows, struct slot *slot);

/* ---- row_pages.c ---- */

/* Return the size of a file, and whether a file has this number. */
int64_t row_pages_size(const struct rows *rows, size_t file);
bool row_pages_has(const struct rows *rows, size_t file);

/* Returns the page that begins at a position, from memory or the file, or NULL. */
struct slot *row_pages_read(struct rows *rows, size_t file, int64_t begin, int64_t end);

/* Returns the page of a stretch until the next call, or NULL. It replaces no page, so lines stay valid. */
const struct kmeta_page *row_pages_aside(struct rows *rows, const struct kmeta_stretch *stretch);

/* Returns the page that holds a place. UNKNOWN: it cannot be filtered yet. */
enum found row_pages_at(struct rows *rows, struct kmeta_place place, struct slot **slot);

/*
 * Return the first page with lines at or after a position, and the last that ends at or before it.
 */
enum found row_pages_from(struct rows *rows, size_t file, int64_t position, struct slot **slot);
enum found row_pages_before(struct rows *rows, size_t file, int64_t position, struct slot **slot);

#endif
