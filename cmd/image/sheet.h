/* SPDX-License-Identifier: Apache-2.0 */
/* sheet.h: prints rows of any source as a table, as CSV, or as JSON. */
#ifndef IMAGE_SHEET_H
#define IMAGE_SHEET_H

#include "../table/name_widths.h"
#include "../table/table_columns.h"
#include "image.h"

struct sheet;

typedef void row_seen(struct sheet *s, const struct table_row *row);

/* Set the first group, and the rest to 0. */
struct sheet {
	struct image *i;
	/* Passes each row to sheet_take(). A table asks twice, so that it keeps no row in memory. */
	enum kmeta_status (*each_row)(struct sheet *s, struct kmeta_finding *why);
	bool may_be_empty; /* a table without rows has its head */

	const struct column *columns[TABLE_COLUMNS];
	struct sheet_config {
		struct column column;
		char name[256];
	} configs[TABLE_COLUMNS + 1]; /* the last one is for sorting */
	size_t widths[TABLE_COLUMNS], count;
	size_t gap, width; /* width SIZE_MAX: lines may have any length */
	struct columns measure;
	struct kmeta_buffer cell;
	bool has_cut;                   /* a cell or a column did not fit the terminal */
	const struct column *sorted_by; /* may be NULL */
	const struct column *then_by;   /* among equal rows; may be NULL */
	struct kmeta_buffer kept, keys; /* for sorting: the printed rows, and where each is */
	uint32_t
		name_columns; /* on a terminal: the bits of those whose cells may stand above a row */
	uint32_t joining; /* on a terminal: the bit of the column that stands for several, or 0 */
	struct name_widths names;
	struct kmeta_buffer row_before; /* with all the names above it */
	row_seen *seen;
	int64_t rows, more;
	const uint8_t *measured; /* the name of the topic in the last measured row */
};

/* Chooses the columns "names", between blanks. NULL: the usual ones of the format. */
void sheet_choose(struct sheet *s, const struct table_kind *kind, const char *names);

void sheet_take(struct sheet *s, const struct table_row *row);

/* True if it only measures, and has seen so many rows that a sample of the others will do. */
bool sheet_has_measured_many(const struct sheet *s);

/* JSON becomes the last member, "rows", of the object that is open in the output, and closes it. */
enum kmeta_status sheet_print(struct sheet *s, struct kmeta_finding *why);

/* ---- names_above.c ---- */

/* Call this before a row, for each column of names. "name" is empty if it fits its column. */
void names_above_put(const struct sheet *s, struct kmeta_bytes name, size_t width, size_t edge);

/* Removes the names that it shares with the row before from the row that ends the output. */
void names_above_finish(struct sheet *s, size_t start);

/* ---- sorting.c ---- */

/* Prints a row with s->seen, and moves it out of the output. */
void sorting_keep(struct sheet *s, const struct table_row *row);

/* Prints the kept rows in their order, up to the limit, and releases them. */
void sorting_print(struct sheet *s);

/* ---- cells.c: the value of a cell for programs. "text" is the cell as a table has it ---- */

void cell_put_csv(struct kmeta_buffer *out, const struct table_row *row,
                  const struct column *column, const struct table_value *value,
                  struct kmeta_bytes text);
void cell_put_json(struct kmeta_buffer *out, const struct table_row *row,
                   const struct column *column, const struct table_value *value,
                   struct kmeta_bytes text);

/* ---- checkpoints.c ---- */

extern const struct table_kind checkpoint_table;

/* ---- effect.c ---- */

extern const struct table_kind access_table;

#endif
