/* SPDX-License-Identifier: Apache-2.0 */
/* table_terms.h: terms that filter the rows of a table: leader=none rf<3 topic~svc isr<replicas. */
#ifndef BROWSE_MODEL_TABLE_TERMS_H
#define BROWSE_MODEL_TABLE_TERMS_H

#include "../../table/table_columns.h"
#include "../term/pattern.h"
#include "terms.h"

enum term_compare {
	TERM_HAS, /* contains, ignoring case */
	TERM_HAS_NOT,
	TERM_IS, /* is one of some values, which may be patterns */
	TERM_IS_NOT,
	TERM_BELOW,
	TERM_ABOVE,
	TERM_UP_TO,
	TERM_FROM
};

struct table_term {
	const struct column *column; /* NULL: any */
	enum term_compare compare;
	const struct column *other; /* to compare with; NULL: "text" or "number" */
	char *text;
	double number;
	struct term named;         /* if its name is no column */
	struct pattern *pattern;   /* of a word that no cell has as text, or NULL */
	struct table_judge *judge; /* for any column, or NULL */
};

/* Initialize it with { 0 }, which has no terms and matches every row. */
struct table_terms {
	struct table_term at[TERMS_LIMIT];
	size_t count;
	enum kmeta_entity_kind kind;
	struct kmeta_buffer left, right; /* the cells of a term */
};

/*
 * A blank or comma after a backslash is part of a value. Returns false on failure, with the reason
 * in "why".
 */
bool table_terms_parse(struct table_terms *terms, enum kmeta_entity_kind kind, const char *text,
                       char *why, size_t why_size);
void table_terms_release(struct table_terms *terms);

/* All rows must be of one table, until table_terms_forget(). */
bool table_terms_match(struct table_terms *terms, const struct table_row *row);
void table_terms_forget(struct table_terms *terms);

/* Reads the words as a search does, until table_terms_forget(). False: there are none. */
bool table_terms_use_patterns(struct table_terms *terms);

/* Appends a value with backslashes before its special characters. */
void table_terms_quote(struct kmeta_buffer *out, struct kmeta_bytes value);

/* Appends the names of all columns: "topic, partition, leader". */
void table_terms_known(struct kmeta_buffer *out, const struct table_kind *kind);

#endif
