/* SPDX-License-Identifier: Apache-2.0 */
/* table_terms.h: terms that filter the rows of a table: leader=none rf<3 topic~svc isr<replicas. */
#ifndef BROWSE_MODEL_TABLE_TERMS_H
#define BROWSE_MODEL_TABLE_TERMS_H

#include "../../table/table_columns.h"
#include "../term/pattern.h"
#include "cluster/effect/effect.h"
#include "core/print/terms.h"
#include "index.h"

/* What a table knows about a term. */
struct table_term {
	const struct column *column;   /* NULL: a field, a filter, or any column */
	const struct column *other;    /* to compare with, or NULL */
	size_t first;                  /* of the terms that are alternatives to it; often itself */
	bool has_met;                  /* a row has the word */
	struct applying applying;      /* to what the word names; without an image: nothing */
	struct pattern *pattern;       /* of a word, if the texts matched no row; or NULL */
	struct table_judge *judges[2]; /* for any column, by text and by pattern; or NULL */
};

/* Initialize it with { 0 }, which has no terms and matches every row. */
struct table_terms {
	struct terms list;
	struct table_term *at; /* for each of the list */
	struct kmeta_buffer cells[2];
	int64_t unknown; /* the rows of the last pass that could not be evaluated */
};

/* Without an index, it only checks the terms. Returns false on failure, with the reason in "why". */
bool table_terms_parse(struct table_terms *terms, enum kmeta_entity_kind kind, const char *text,
                       struct index *index, struct kmeta_finding *why);
void table_terms_release(struct table_terms *terms);

/* Prepares the terms for the rows of a table, until table_terms_forget(). False: out of memory. */
bool table_terms_begin(struct table_terms *terms, const struct entity_table *table);
bool table_terms_match(struct table_terms *terms, const struct table_row *row);
void table_terms_forget(struct table_terms *terms);

/*
 * After a pass through all rows: also reads words as a search does, until table_terms_forget(). These are
 * the negated words that met no row, and the others if no row matched. False: there are none.
 */
bool table_terms_use_patterns(struct table_terms *terms, enum kmeta_entity_kind kind,
                              bool has_matched);

/* After a pass through all rows: appends what a person who typed the terms may have meant, if anything. */
void table_terms_hint(const struct table_terms *terms, const struct entity_table *table,
                      struct kmeta_buffer *out);

/* For a text that was refused: appends how to look for its NAME=VALUE, if NAME is unknown. */
void table_terms_hint_at_grep(enum kmeta_entity_kind kind, const char *text,
                              struct kmeta_buffer *out);

/* Appends a value with backslashes before its special characters. */
void table_terms_quote(struct kmeta_buffer *out, struct kmeta_bytes value);

/* Appends the names of all columns: "topic, partition, leader". */
void table_terms_known(struct kmeta_buffer *out, const struct table_kind *kind);

#endif
