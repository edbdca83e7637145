/* SPDX-License-Identifier: Apache-2.0 */
/* arrow_fields.h: turns the fields of a record, in all its layouts, into columns of a table. */
#ifndef KMETA_PRINT_ARROW_FIELDS_H
#define KMETA_PRINT_ARROW_FIELDS_H

#include "core/print/arrow_stream.h"
#include "kmeta/print.h"

/* A layout, and the column of each field. */
struct arrow_layout;

struct arrow_fields {
	struct arrow_table *table;
	struct arrow_layout *layouts;
	size_t count, capacity;
	bool in_words; /* print words for numbers that have one */
};

/*
 * Add all layouts of a type, or one layout. The first ones determine names and order of the
 * columns.
 */
void arrow_fields_take_type(struct arrow_fields *f, const struct kmeta_schema *type);
void arrow_fields_take(struct arrow_fields *f, const struct kmeta_schema *schema);
void arrow_fields_release(struct arrow_fields *f);

/* True if a field of the record itself has this name, ignoring case. */
bool arrow_fields_have(const struct arrow_fields *f, const char *name);

/* Adds the columns to the table, after the existing ones. Sets table->failed if memory runs out. */
void arrow_fields_make(struct arrow_fields *f);

/*
 * Adds the values of a record to their columns. Call arrow_end_struct() after it, which adds a null
 * to all columns without a new value.
 */
void arrow_fields_put(const struct arrow_fields *f, const struct kmeta_fields *record,
                      unsigned flags);

/* Adds a text to a column, with U+FFFD in place of bytes that are not UTF-8. */
void arrow_put_text(struct arrow_table *t, size_t column, struct kmeta_bytes text);

#endif
