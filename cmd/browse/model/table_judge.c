/* SPDX-License-Identifier: Apache-2.0 */
/*
 * table_judge.c: finds whether cells match a pattern, and prints only new cells that may match.
 *
 * A state may have millions of partitions, but few of their cells differ: all partitions of a topic
 * have its name, and replicas repeat. So what was found of a cell is kept by the bytes that make
 * its text.
 */
#include "table_judge.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/buffer.h"
#include "core/base/table.h"

enum { SLOTS_OF_COLUMN = 4096, SOURCE_BYTES = 126 };

/* The result for a cell, identified by the bytes of its fields. */
struct judged {
	uint8_t size; /* 0: none yet */
	bool matches;
	uint8_t bytes[SOURCE_BYTES];
};

struct judge_column {
	const struct column_source *source; /* NULL: each cell is printed */
	bool never;                         /* no cell can match */
	size_t at[COLUMN_SOURCES];          /* last positions of the fields */
	struct judged *slots;
};

struct table_judge {
	const struct table_kind *kind;
	const struct pattern *pattern; /* NULL: */
	const char *word;
	struct judge_column columns[TABLE_COLUMNS];
	struct kmeta_buffer text;
};

/* ---- beginning and end ---- */

/* True if all characters of a text are among some others, whatever the case. */
static bool has_only(const char *text, const char *characters)
{
	for (; *text; text++)
		if ((unsigned char)*text < 0x80 &&
		    !strchr(characters, tolower((unsigned char)*text)))
			return false;
	return true;
}

static bool has_signs(const char *expression)
{
	return expression[strcspn(expression, "\\^$*+?()[]{}|.")];
}

/* "word" is in every match, or NULL. */
static struct table_judge *judge_for(const struct table_kind *kind, const char *word)
{
	struct table_judge *j = calloc(1, sizeof(*j));

	if (!j)
		return NULL;
	j->kind = kind;
	for (size_t i = 0; i < kind->count; i++) {
		const struct column_source *source = kind->columns[i].source;

		j->columns[i].source = source;
		j->columns[i].never =
			source && source->characters && word && !has_only(word, source->characters);
	}
	return j;
}

struct table_judge *table_judge_new(const struct table_kind *kind, const struct pattern *pattern)
{
	const char *expression = pattern_text(pattern);
	struct table_judge *j = judge_for(kind, has_signs(expression) ? NULL : expression);

	if (j)
		j->pattern = pattern;
	return j;
}

struct table_judge *table_judge_word(const struct table_kind *kind, const char *word)
{
	struct table_judge *j = judge_for(kind, word);

	if (j)
		j->word = word;
	return j;
}

void table_judge_free(struct table_judge *judge)
{
	if (!judge)
		return;
	for (size_t i = 0; i < judge->kind->count; i++)
		free(judge->columns[i].slots);
	kmeta_buffer_release(&judge->text);
	free(judge);
}

/* ---- the fields of a cell ---- */

static bool add_source(struct judged *cell, const struct kmeta_field *field)
{
	const bool is_bytes = field && (field->schema->flags & KMETA_FIELD_ARRAY ||
	                                field->schema->kind > KMETA_FLOAT64);
	const void *data = !field     ? NULL
	                   : is_bytes ? (const void *)field->value.bytes.data
	                              : (const void *)&field->value.integer;
	const size_t size = !field     ? 0
	                    : is_bytes ? field->value.bytes.size
	                               : sizeof(field->value.integer);

	if (cell->size + 1 + size > SOURCE_BYTES)
		return false;
	cell->bytes[cell->size++] = (uint8_t)size;
	if (size)
		memcpy(cell->bytes + cell->size, data, size);
	cell->size = (uint8_t)(cell->size + size);
	return true;
}

/* Returns false if a field is too long or unknown. */
static bool take_sources(struct judge_column *column, const struct table_row *row,
                         struct judged *cell)
{
	const struct column_source *source = column->source;

	cell->size = 0;
	if (!source || row->entity->unknown)
		return false;
	for (size_t i = 0; i < COLUMN_SOURCES && source->fields[i]; i++)
		if (!add_source(cell, table_field(row->entity->fields, source->fields[i],
		                                  &column->at[i])))
			return false;
	return true;
}

/* ---- judging ---- */

static bool print_and_match(struct table_judge *j, const struct table_row *row, size_t column)
{
	struct table_value value;
	size_t start, end;

	j->text.size = 0;
	table_cell(row, &j->kind->columns[column], &value, &j->text);
	if (j->word)
		return strcasestr(buffer_string(&j->text), j->word);
	return pattern_find(j->pattern, kmeta_buffer_bytes(&j->text), 0, &start, &end);
}

bool table_judge_cell(struct table_judge *judge, const struct table_row *row, size_t column)
{
	struct judge_column *c = &judge->columns[column];
	struct judged cell, *known;

	if (c->never && !row->entity->unknown)
		return false;
	if (!take_sources(c, row, &cell))
		return print_and_match(judge, row, column);
	if (!c->slots)
		c->slots = calloc(SLOTS_OF_COLUMN, sizeof(*c->slots));
	if (!c->slots)
		return print_and_match(judge, row, column);
	known = &c->slots[table_hash(0, cell.bytes, cell.size) % SLOTS_OF_COLUMN];
	if (known->size != cell.size || memcmp(known->bytes, cell.bytes, cell.size) != 0) {
		known->size = cell.size;
		memcpy(known->bytes, cell.bytes, cell.size);
		known->matches = print_and_match(judge, row, column);
	}
	return known->matches;
}
