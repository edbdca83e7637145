/* SPDX-License-Identifier: Apache-2.0 */
/*
 * table_judge.h: finds whether cells match a pattern or contain a word, and prints only cells
 * that may match.
 */
#ifndef BROWSE_MODEL_TABLE_JUDGE_H
#define BROWSE_MODEL_TABLE_JUDGE_H

#include "../../table/table_columns.h"
#include "../term/pattern.h"

struct table_judge;

/*
 * Return a judge for the rows of one table, or NULL if memory runs out. The pattern, or the literal
 * word, whose case is ignored, is borrowed.
 */
struct table_judge *table_judge_new(const struct table_kind *kind, const struct pattern *pattern);
struct table_judge *table_judge_word(const struct table_kind *kind, const char *word);
void table_judge_free(struct table_judge *judge);

/* True if the text of a cell matches. "column" is one of the kind's. */
bool table_judge_cell(struct table_judge *judge, const struct table_row *row, size_t column);

#endif
