/* SPDX-License-Identifier: Apache-2.0 */
/* table_terms.c: terms that choose rows of a table. */
#include "table_terms.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cluster/state/query.h"
#include "core/base/buffer.h"
#include "core/base/wire.h"
#include "core/select/filter.h"
#include "table.h"
#include "table_judge.h"

/* Longer operators come first. */
static const struct {
	const char *sign;
	enum term_compare compare;
} signs[] = {
	{ "!=", TERM_IS_NOT }, { "!~", TERM_HAS_NOT }, { "<=", TERM_UP_TO }, { ">=", TERM_FROM },
	{ "=", TERM_IS },      { "~", TERM_HAS },      { "<", TERM_BELOW },  { ">", TERM_ABOVE },
};

enum { SIGNS = sizeof(signs) / sizeof(signs[0]) };

static bool is_order(enum term_compare compare)
{
	return compare >= TERM_BELOW;
}

/* ---- reading ---- */

void table_terms_forget(struct table_terms *terms)
{
	for (size_t i = 0; i < terms->count; i++) {
		table_judge_free(terms->at[i].judge);
		pattern_free(terms->at[i].pattern);
		terms->at[i].judge = NULL;
		terms->at[i].pattern = NULL;
	}
}

void table_terms_release(struct table_terms *terms)
{
	table_terms_forget(terms);
	for (size_t i = 0; i < terms->count; i++) {
		free(terms->at[i].text);
		term_release(&terms->at[i].named);
	}
	kmeta_buffer_release(&terms->left);
	kmeta_buffer_release(&terms->right);
	*terms = (struct table_terms){ 0 };
}

void table_terms_known(struct kmeta_buffer *out, const struct table_kind *kind)
{
	for (size_t i = 0; i < kind->count; i++)
		kmeta_buffer_format(out, "%s%s", i ? ", " : "", kind->columns[i].name);
}

static bool say_unknown_column(const struct table_kind *kind, const char *name, size_t size,
                               char *why, size_t why_size)
{
	struct kmeta_buffer known = { 0 };

	table_terms_known(&known, kind);
	snprintf(why, why_size, "unknown column '%.*s'; expected %s", (int)size, name,
	         buffer_string(&known));
	kmeta_buffer_release(&known);
	return false;
}

/* Returns the size of a term, which ends at a blank without a backslash or a comma before it. */
static size_t term_size(const char *text)
{
	size_t size = 0;

	while (text[size] && text[size] != ' ')
		size += (text[size] == '\\' && text[size + 1]) || !strncmp(text + size, ", ", 2)
		                ? 2
		                : 1;
	return size;
}

/* Finds the first operator in a word, or returns SIGNS. */
static size_t find_sign(const char *word, size_t size, size_t *at)
{
	for (*at = 0; *at < size; ++*at)
		for (size_t i = 0; i < SIGNS; i++)
			if (!strncmp(word + *at, signs[i].sign, strlen(signs[i].sign)))
				return i;
	return SIGNS;
}

/* Parses the right side: another column, or a value. */
static bool take_right_side(struct table_term *term, const struct table_kind *kind, char *why,
                            size_t why_size)
{
	size_t other;
	char *end;

	if (table_column(kind, term->text, strlen(term->text), &other))
		term->other = &kind->columns[other];
	term->number = strtod(term->text, &end);
	if (!is_order(term->compare) || term->other || (*term->text && !*end))
		return true;
	snprintf(why, why_size, "invalid operand '%s' for %s: expected a number or a column",
	         term->text, term->column->name);
	return false;
}

/* The name alone of a flag, or of a column of problems, chooses the rows where it is set. */
static void take_bare_name(struct table_term *term, const struct table_kind *kind)
{
	size_t column;

	if (!table_column(kind, term->text, strlen(term->text), &column) ||
	    !(kind->columns[column].flags & (COLUMN_FLAG | COLUMN_WRONG_SOME)))
		return;
	term->column = &kind->columns[column];
	term->compare = TERM_ABOVE;
}

/* Takes a filter of kmeta-dump that applies to a state, or a field of the row's record. */
static bool take_other_name(struct table_term *term, enum kmeta_entity_kind kind,
                            struct kmeta_bytes typed)
{
	static const char *const filters[] = { "topic", "not-topic", "partition", "broker" };
	struct kmeta_finding ignored; /* the caller lists the columns */
	char name[TERM_VALUE_LIMIT];

	snprintf(name, sizeof(name), "%.*s", BYTES_ARGS(typed));
	term->named.is_negated = term->compare == TERM_IS_NOT;
	if (term->compare != TERM_IS && term->compare != TERM_IS_NOT)
		return false;
	for (size_t i = 0; i < COUNT(filters); i++)
		if (!strcmp(name, filters[i]))
			return term_take_filter(&term->named, name, term->text, NULL, &ignored);
	return !strcmp(name, "grep") ||
	       term_take_field(&term->named, kind, name, term->text, &ignored);
}

static bool take_term(struct table_terms *terms, const struct table_kind *kind, const char *word,
                      size_t size, char *why, size_t why_size)
{
	struct table_term *term = &terms->at[terms->count];
	size_t at, column;
	const size_t sign = find_sign(word, size, &at);
	const size_t cut = sign < SIGNS ? at + strlen(signs[sign].sign) : 0;

	*term = (struct table_term){ .compare = sign < SIGNS ? signs[sign].compare : TERM_HAS };
	term->text = strndup(word + cut, size - cut);
	if (!term->text) {
		snprintf(why, why_size, "out of memory");
		return false;
	}
	terms->count++;
	if (sign == SIGNS) {
		take_bare_name(term, kind);
		return true;
	}
	if (!table_column(kind, word, at, &column))
		return take_other_name(term, terms->kind, bytes_at(word, at)) ||
		       say_unknown_column(kind, word, at, why, why_size);
	term->column = &kind->columns[column];
	if (!*term->text) {
		snprintf(why, why_size, "%s needs a value", term->column->name);
		return false;
	}
	return take_right_side(term, kind, why, why_size);
}

bool table_terms_parse(struct table_terms *terms, enum kmeta_entity_kind kind, const char *text,
                       char *why, size_t why_size)
{
	*terms = (struct table_terms){ .kind = kind };
	for (text += strspn(text, " "); *text; text += strspn(text, " ")) {
		const size_t size = term_size(text);

		if (terms->count == TERMS_LIMIT)
			snprintf(why, why_size, "too many terms (maximum %d)", TERMS_LIMIT);
		if (terms->count == TERMS_LIMIT ||
		    !take_term(terms, table_kind(kind), text, size, why, why_size)) {
			table_terms_release(terms);
			return false;
		}
		text += size;
	}
	return true;
}

bool table_terms_use_patterns(struct table_terms *terms)
{
	char ignored[1]; /* a word that is no regular expression stays a text */
	bool has_one = false;

	table_terms_forget(terms);
	for (struct table_term *term = terms->at; term < terms->at + terms->count; term++) {
		if (!term->column && term->compare == TERM_HAS)
			term->pattern = pattern_new(term->text, ignored, sizeof(ignored));
		has_one |= term->pattern != NULL;
	}
	return has_one;
}

void table_terms_quote(struct kmeta_buffer *out, struct kmeta_bytes value)
{
	for (size_t i = 0; i < value.size; i++) {
		const uint8_t c = value.data[i];

		if (c < 0x80 && !isalnum(c) && !strchr("._-", c))
			kmeta_buffer_add(out, "\\", 1);
		kmeta_buffer_add(out, &c, 1);
	}
}

/* ---- matching ---- */

/* True if the cell is one of the comma-separated values, which may be shell patterns. */
static bool is_value(const struct table_term *term, const struct table_value *value,
                     const char *cell, const char *wanted)
{
	char *end;
	const double number = strtod(wanted, &end);
	const bool is_number = *wanted && !*end;

	if (!strcmp(wanted, "none"))
		return value->kind == VALUE_NONE || !strcmp(cell, "-") || !strcmp(cell, "none");
	if (term->column->flags & COLUMN_FLAG && (!strcmp(wanted, "no") || !strcmp(wanted, "yes")))
		return (value->number > 0) == !strcmp(wanted, "yes");
	if (value->kind == VALUE_LIST && is_number)
		return wire_has32(value->ids, (int32_t)number);
	if (value->kind == VALUE_NUMBER && is_number)
		return !(value->number < number) && !(value->number > number);
	return !fnmatch(wanted, cell, 0);
}

static bool is_any_value(const struct table_term *term, const struct table_value *value,
                         const char *cell)
{
	char wanted[TERM_VALUE_LIMIT];

	for (const char *rest = term->text; rest;) {
		term_next_value(&rest, wanted);
		if (is_value(term, value, cell, wanted))
			return true;
	}
	return false;
}

static bool in_order(enum term_compare compare, double left, double right)
{
	switch (compare) {
	case TERM_BELOW:
		return left < right;
	case TERM_ABOVE:
		return left > right;
	case TERM_UP_TO:
		return left <= right;
	default:
		return left >= right;
	}
}

static const char *cell_of(const struct table_row *row, const struct column *column,
                           struct table_value *value, struct kmeta_buffer *text)
{
	text->size = 0;
	table_cell(row, column, value, text);
	return buffer_string(text);
}

static bool any_has(struct table_term *term, const struct table_row *row, struct kmeta_buffer *path)
{
	const struct table_kind *kind = row->table->about;

	if (!term->judge)
		term->judge = term->pattern ? table_judge_new(kind, term->pattern)
		                            : table_judge_word(kind, term->text);
	for (size_t i = 0; term->judge && i < kind->count; i++)
		if (table_judge_cell(term->judge, row, i))
			return true;
	if (!term->pattern || !strchr(term->text, '/'))
		return false;
	path->size = 0;
	kmeta_entity_path(path, row->entity, row->table->flags);
	return pattern_names(term->pattern, kmeta_buffer_bytes(path));
}

static bool meets_order(const struct table_term *term, const struct table_row *row)
{
	struct table_value left, right = { .kind = VALUE_NUMBER, .number = term->number };

	table_cell(row, term->column, &left, NULL);
	if (term->other)
		table_cell(row, term->other, &right, NULL);
	/* Unknown and missing values match neither < nor >. */
	return (left.kind == VALUE_NUMBER || left.kind == VALUE_LIST) &&
	       (right.kind == VALUE_NUMBER || right.kind == VALUE_LIST) &&
	       in_order(term->compare, left.number, right.number);
}

static bool meets(struct table_terms *terms, struct table_term *term, const struct table_row *row)
{
	const bool wanted = term->compare == TERM_HAS || term->compare == TERM_IS;
	struct table_value left, right;
	const char *cell;

	if (term->named.filter)
		return filter_wants_entity(term->named.filter, row->entity,
		                           image_topic_names(row->table->image)) == wanted;
	if (term->named.field)
		return !row->entity->unknown &&
		       term_matches_field(&term->named, row->entity->fields, row->table->flags,
		                          &terms->left);
	if (!term->column)
		return any_has(term, row, &terms->left) == wanted;
	if (is_order(term->compare))
		return meets_order(term, row);
	cell = cell_of(row, term->column, &left, &terms->left);
	if (left.kind == VALUE_UNKNOWN)
		return false;
	if (term->compare == TERM_HAS || term->compare == TERM_HAS_NOT)
		return (strcasestr(cell, term->text) != NULL) == wanted;
	if (term->other)
		return !strcmp(cell, cell_of(row, term->other, &right, &terms->right)) == wanted;
	return is_any_value(term, &left, cell) == wanted;
}

bool table_terms_match(struct table_terms *terms, const struct table_row *row)
{
	for (size_t i = 0; i < terms->count; i++)
		if (!meets(terms, &terms->at[i], row))
			return false;
	return true;
}
