/* SPDX-License-Identifier: Apache-2.0 */
/*
 * arrow_stream.h: the stream format of Apache Arrow (columnar format 1.x, metadata version 5): a
 * schema, batches of rows, and the end. It does not depend on Kafka.
 */
#ifndef KMETA_PRINT_ARROW_STREAM_H
#define KMETA_PRINT_ARROW_STREAM_H

#include "core/base/buffer.h"

enum arrow_type { ARROW_INT, ARROW_DOUBLE, ARROW_BOOL, ARROW_TEXT, ARROW_LIST, ARROW_STRUCT };

/*
 * A column with its values so far. The columns inside a list or struct are its children. Column 0
 * of a table is a struct for the whole row.
 */
struct arrow_column {
	const char *name;
	enum arrow_type type;
	uint8_t size; /* of a number, in bytes */
	bool is_signed;
	size_t parent, child, next; /* numbers of columns; 0: none */
	int64_t rows, nulls;
	struct kmeta_buffer valid;   /* one bit for each row */
	struct kmeta_buffer offsets; /* for lists and texts: one more than rows */
	struct kmeta_buffer values;  /* for booleans, one bit for each row */
};

struct arrow_table {
	struct arrow_column *at;
	size_t count, capacity;
	bool failed; /* out of memory, or a row too large for the format */
};

/* Adds a column as the last child of "parent" and returns its number; 0 if memory ran out. */
size_t arrow_add_column(struct arrow_table *t, size_t parent, const struct arrow_column *like);
void arrow_release(struct arrow_table *t);

/* These add a value to a column. */
void arrow_int(struct arrow_column *column, int64_t value);
/* Adds "count" big-endian numbers to a column of 4 bytes. */
void arrow_int32s(struct arrow_column *column, const uint8_t *wire, size_t count);

void arrow_double(struct arrow_column *column, double value);
void arrow_bool(struct arrow_column *column, bool value);
void arrow_null(struct arrow_table *t, size_t column);

/*
 * End a value: a text whose bytes were appended to "values", or a list whose elements were added to
 * the child.
 */
void arrow_end_text(struct arrow_table *t, size_t column);
void arrow_end_list(struct arrow_table *t, size_t column);

/* Ends a row of a struct, and adds a null to each column without a value in it. */
void arrow_end_struct(struct arrow_table *t, size_t column);

/* The size of the rows so far. */
size_t arrow_bytes(const struct arrow_table *t);

/* Append the three kinds of messages. Writing a batch removes the rows from the table. */
void arrow_put_schema(struct kmeta_buffer *out, const struct arrow_table *t);
void arrow_put_batch(struct kmeta_buffer *out, struct arrow_table *t);
void arrow_put_end(struct kmeta_buffer *out);

#endif
