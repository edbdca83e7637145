/* SPDX-License-Identifier: Apache-2.0 */
/* term_match.c: compares a cell or a field with the values of a term. */
#include <ctype.h>
#include <fnmatch.h>
#include <math.h>
#include <stdlib.h>
#include <strings.h>
#include <wctype.h>

#include "core/base/buffer.h"
#include "core/base/chars.h"
#include "core/base/wire.h"
#include "core/print/secret.h"
#include "core/print/terms.h"
#include "core/select/entity_words.h"
#include "core/select/filter.h"

const char *term_string(struct kmeta_buffer *text)
{
	const char *string = buffer_string(text);

	text->size -= !text->failed;
	return string;
}

bool term_number(struct kmeta_bytes text, long double *number)
{
	char copy[64], *end;
	int64_t whole;

	if (filter_decimal((const char *)text.data, text.size, &whole)) {
		*number = (long double)whole;
		return true;
	}
	if (!text.size || text.size >= sizeof(copy))
		return false;
	memcpy(copy, text.data, text.size);
	copy[text.size] = '\0';
	*number = strtod(copy, &end);
	return !*end && isfinite(*number);
}

int term_flag(const char *word)
{
	if (!strcasecmp(word, "yes") || !strcasecmp(word, "true"))
		return 1;
	return !strcasecmp(word, "no") || !strcasecmp(word, "false") ? 0 : -1;
}

size_t term_fold_code(char *word, bool keeps_dashes)
{
	size_t size = 0;

	for (const char *at = word; *at; at++)
		if (*at != '-' && *at != '_')
			word[size++] = *at >= 'A' && *at <= 'Z' ? (char)(*at | 0x20) : *at;
		else if (keeps_dashes)
			word[size++] = '-';
	word[size] = '\0';
	return size;
}

/* ---- printed lines ---- */

bool term_has_capitals(const char *word)
{
	while (*word && (*word < 'A' || *word > 'Z'))
		word++;
	return *word;
}

/* For short lines, this is several times as fast as strcasestr(). */
const char *term_find_word(const char *text, const char *word)
{
	const char first[] = { *word, (char)toupper((unsigned char)*word), '\0' };
	const size_t size = strlen(word);

	if (!size || term_has_capitals(word))
		return strstr(text, word);
	while ((text = strpbrk(text, first)) && strncasecmp(text, word, size) != 0)
		text++;
	return text;
}

static wint_t take_folded(struct kmeta_bytes *text)
{
	const uint8_t first = *text->data;
	const int32_t character = utf8_take(text);

	/* An invalid byte equals only itself. */
	return character < 0 ? (wint_t)(WEOF - first) : towlower(towupper((wint_t)character));
}

static bool begins_folded(struct kmeta_bytes text, struct kmeta_bytes word)
{
	while (word.size)
		if (!text.size || take_folded(&text) != take_folded(&word))
			return false;
	return true;
}

bool term_contains(const char *text, const char *word)
{
	const char *at = word;

	while (*at && (unsigned char)*at < 0x80)
		at++;
	if (!*at)
		return strcasestr(text, word);
	for (struct kmeta_bytes rest = bytes_of(text); rest.size; utf8_take(&rest))
		if (begins_folded(rest, bytes_of(word)))
			return true;
	return false;
}

bool term_is_printed_list(const char *word)
{
	return *word == '[' && !strcmp(word + 1 + strspn(word + 1, ",0123456789"), "]");
}

const char *term_closing_quote(const char *at)
{
	for (const char *end = at + 1; *end; end += *end == '\\' && end[1] ? 2 : 1)
		if (*end == *at)
			return end;
	return NULL;
}

bool term_find_pair(const char *line, const char *name, struct kmeta_buffer *value)
{
	const size_t size = strlen(name);

	for (const char *at = line, *end; *(at += strspn(at, " \n")); at = end) {
		for (end = at; !strchr(" \n", *end); end++)
			if (*end == '"' && term_closing_quote(end))
				end = term_closing_quote(end);
		if (!strncmp(at, name, size) && at[size] == '=' && at + size < end) {
			buffer_set(value, bytes_at(at + size + 1, (size_t)(end - at) - size - 1));
			return true;
		}
	}
	return false;
}

/* ---- = ---- */

static bool is_in_range(const struct term_value *value, long double number)
{
	return value->is_range && number >= value->first && number <= value->last;
}

/* Some lists exist only as text, such as the replicas +4,5 -1 of a reassignment. */
static bool is_in_list(const struct operand *list, const struct term_value *value)
{
	static const char between[] = "[], ";
	long double number;

	for (size_t i = 0; i < list->ids.size / 4; i++)
		if (is_in_range(value, wire_at32(list->ids, i)))
			return true;
	for (const char *at = list->ids.size ? "" : term_string(list->text);
	     *(at += strspn(at, between)); at += strcspn(at, between)) {
		const struct kmeta_bytes item = bytes_at(at, strcspn(at, between));

		if (bytes_are(item, value->glob) ||
		    (term_number(item, &number) &&
		     is_in_range(value, number < 0 ? -number : number)))
			return true;
	}
	return false;
}

/* Kafka stores the value of a config as it was typed, and reads a boolean in any case. */
static bool is_same_boolean(const struct term *term, const char *text, const char *word)
{
	const size_t size = strlen(word);

	text += strspn(text, " ");
	return (!strcasecmp(word, "true") || !strcasecmp(word, "false")) &&
	       (!strcmp(term->name, "value") || strchr(term->name, '.')) &&
	       !strncasecmp(text, word, size) && !text[size + strspn(text + size, " ")];
}

/* A text such as 1.10 equals only itself, but may be in a range. */
static bool has_value(const struct term *term, const struct operand *operand,
                      const struct term_value *value)
{
	long double number;

	if ((operand->is_empty && !strcmp(value->glob, "none")) ||
	    (operand->is_flag && term_flag(value->glob) == (operand->number > 0)))
		return true;
	if (operand->kind == VALUE_NUMBER && is_in_range(value, operand->number))
		return true;
	if (operand->kind == VALUE_LIST && is_in_list(operand, value))
		return true;
	if (operand->kind == VALUE_TEXT && value->is_range && value->first < value->last &&
	    term_number(kmeta_buffer_bytes(operand->text), &number) && is_in_range(value, number))
		return true;
	if (operand->is_of_acl && !term->is_code && entity_word_is_acl_wildcard(value->glob))
		return bytes_are(kmeta_buffer_bytes(operand->text), value->glob);
	/* The word for a number, such as none, has no case of its own. */
	return is_same_boolean(term, term_string(operand->text), value->glob) ||
	       !fnmatch(value->glob, term_string(operand->text),
	                operand->kind == VALUE_NUMBER ? FNM_CASEFOLD : 0);
}

static bool has_any_value(const struct term *term, const struct operand *operand)
{
	FOR_EACH_IN (const struct term_value, value, &term->values)
		if (has_value(term, operand, value))
			return true;
	return false;
}

/* Returns the text without these two characters around it, if it has them. */
static struct kmeta_bytes inside(struct kmeta_bytes text, const char pair[2])
{
	const char *at = (const char *)text.data;

	return text.size > 1 && at[0] == pair[0] && at[text.size - 1] == pair[1]
	               ? bytes_at(at + 1, text.size - 2)
	               : text;
}

static bool is_whole_list(const struct operand *list, struct kmeta_bytes items)
{
	return list->is_empty
	               ? !items.size
	               : !kmeta_bytes_compare(inside(kmeta_buffer_bytes(list->text), "[]"), items);
}

static bool is_equal(const struct term *term, const struct operand *operand)
{
	const struct kmeta_bytes text = kmeta_buffer_bytes(operand->text);
	const struct kmeta_bytes unquoted = inside(text, "\"\"");

	if (operand->kind == VALUE_LIST && *term->text == '[') {
		if (is_whole_list(operand, inside(bytes_of(term->text), "[]")))
			return true;
		/* Other characters make it a glob. */
		if (!term->text[strspn(term->text, "[],0123456789")] || term->is_field)
			return false;
	}
	/* A value may be typed as a line shows it, even with commas. */
	if (((!term->quoted_list || term->values.count == 1) &&
	     (bytes_are(text, term->text) || bytes_are(unquoted, term->text))) ||
	    has_any_value(term, operand))
		return true;
	if (unquoted.size == text.size)
		return false;
	memmove(operand->text->at, unquoted.data, unquoted.size);
	operand->text->size = unquoted.size;
	return has_any_value(term, operand);
}

/* ---- < and > ---- */

/* False for unknown and missing values, which match neither < nor >. */
static bool magnitude_of(const struct operand *operand, long double *number)
{
	*number = operand->number;
	if (operand->kind == VALUE_TEXT)
		return term_number(kmeta_buffer_bytes(operand->text), number);
	return operand->kind == VALUE_NUMBER || operand->kind == VALUE_LIST;
}

static bool is_none(const struct operand *operand)
{
	return operand->kind == VALUE_NUMBER && operand->number < 0 &&
	       bytes_are(kmeta_buffer_bytes(operand->text), "none");
}

static bool is_in_order(const struct term *term, const struct operand *operand,
                        const struct operand *other)
{
	long double number, bound = other ? 0 : term->values.at->first;

	if (!magnitude_of(operand, &number) || (other && !magnitude_of(other, &bound)))
		return false;
	/* "none" is stored as -1, which <0 and <=0 ask for, but <12 does not. */
	if (is_none(operand) && bound > 0)
		return false;
	switch (term->compare) {
	case TERM_BELOW:
		return number < bound;
	case TERM_ABOVE:
		return number > bound;
	case TERM_UP_TO:
		return number <= bound;
	default:
		return number >= bound;
	}
}

/* Compares without the negation of the term. */
static bool term_holds(const struct term *term, const struct operand *operand,
                       const struct operand *other)
{
	if (term->compare == TERM_HAS)
		return term_contains(term_string(operand->text), term->text);
	if (term->compare != TERM_IS)
		return is_in_order(term, operand, other);
	return other ? !kmeta_bytes_compare(kmeta_buffer_bytes(operand->text),
	                                    kmeta_buffer_bytes(other->text))
	             : is_equal(term, operand);
}

/* A glob or a part of a code may have its dashes, or none. */
static bool code_holds(const struct term *term, const struct operand *operand)
{
	operand->text->size = term_fold_code(operand->text->at, true);
	if (term_holds(term, operand, nullptr))
		return true;
	operand->text->size = term_fold_code(operand->text->at, false);
	return term_holds(term, operand, nullptr);
}

static enum truth judge_hidden(const struct term *term)
{
	bool asks_only_for_none = true;

	if (term->compare != TERM_IS)
		return TRUTH_UNKNOWN;
	FOR_EACH_IN (const struct term_value, value, &term->values) {
		if (!strcmp(value->glob, "*"))
			return truth_of(!term->is_negated);
		asks_only_for_none &= !strcmp(value->glob, "none");
	}
	return asks_only_for_none ? truth_of(term->is_negated) : TRUTH_UNKNOWN;
}

enum truth term_judge(const struct term *term, const struct operand *operand,
                      const struct operand *other)
{
	if (operand->kind == VALUE_UNKNOWN ||
	    (other && (other->kind == VALUE_UNKNOWN || other->is_hidden || operand->is_hidden)))
		return TRUTH_UNKNOWN;
	if (operand->is_hidden)
		return judge_hidden(term);
	if (term->is_code && !other && operand->text &&
	    isalpha((unsigned char)*term_string(operand->text)))
		return truth_of(code_holds(term, operand) != term->is_negated);
	return truth_of(term_holds(term, operand, other) != term->is_negated);
}

/* ---- fields ---- */

/* In a change, the default of a tagged field means "unchanged". */
static const struct kmeta_field *next_field(const struct kmeta_fields *fields, const char *name,
                                            size_t *at)
{
	while (*at < fields->count) {
		const struct kmeta_field *field = &fields->at[(*at)++];

		if (!(field->flags & KMETA_VALUE_DEFAULT) && !strcmp(field->schema->name, name))
			return field;
	}
	return NULL;
}

/* A change of a broker has codes for its flags: 1 sets one, -1 clears it, and 0 leaves it. */
static bool is_flag_field(const struct kmeta_field *field)
{
	const char *name = field->schema->name;

	return field->schema->kind == KMETA_BOOL ||
	       (field->schema->kind == KMETA_INT8 && field->value.integer &&
	        (!strcmp(name, "fenced") || !strcmp(name, "inControlledShutdown")));
}

static struct operand operand_of_field(const struct kmeta_fields *fields,
                                       const struct kmeta_field *field, unsigned flags,
                                       struct kmeta_buffer *text)
{
	const enum kmeta_kind kind = field->schema->kind;
	struct operand operand = { .kind = VALUE_TEXT,
		                   .is_flag = is_flag_field(field),
		                   .is_of_acl = !fields->schema->control &&
		                                fields->schema->type ==
		                                        KMETA_ACCESS_CONTROL_ENTRY_RECORD,
		                   .text = text };

	text->size = 0;
	kmeta_field_text(text, fields, field, flags & KMETA_SHOW_SECRETS);
	if (field->flags & KMETA_VALUE_NULL) {
		operand.kind = VALUE_NONE;
	} else if (field->schema->flags & KMETA_FIELD_ARRAY &&
	           !(field->flags & KMETA_VALUE_ELEMENT)) {
		operand.kind = VALUE_LIST;
		operand.ids = kind == KMETA_INT32 ? field->value.bytes : operand.ids;
		operand.number =
			(long double)(kind == KMETA_INT32  ? (int64_t)(field->value.bytes.size / 4)
		                      : kind == KMETA_UUID ? (int64_t)(field->value.bytes.size / 16)
		                                           : field->value.integer);
	} else if (kind <= KMETA_FLOAT64) {
		operand.kind = VALUE_NUMBER;
		operand.number = kind == KMETA_FLOAT64 ? (long double)field->value.real
		                                       : (long double)field->value.integer;
	}
	operand.is_empty = operand.kind == VALUE_NONE || bytes_are(kmeta_buffer_bytes(text), "[]");
	/* A text dump may have the mask instead of the value, whatever the flags are. */
	operand.is_hidden = secret_is_masked(fields, field, kmeta_buffer_bytes(text));
	return operand;
}

enum truth term_judge_field(const struct term *term, const struct kmeta_fields *fields,
                            enum truth absent, unsigned flags, struct kmeta_buffer scratch[2])
{
	const enum truth decisive = truth_of(!term->is_negated);
	enum truth truth = truth_of(term->is_negated);
	const struct kmeta_field *field;
	struct operand other;
	bool has_field = false;
	size_t at = 0;

	if (term->has_other) {
		field = next_field(fields, term->text, &at);
		if (!field)
			return absent;
		other = operand_of_field(fields, field, flags, &scratch[1]);
	}
	/* The elements of an array repeat their fields. */
	for (at = 0; truth != decisive && (field = next_field(fields, term->name, &at));
	     has_field = true) {
		const struct operand operand = operand_of_field(fields, field, flags, &scratch[0]);
		const enum truth own =
			term_judge(term, &operand, term->has_other ? &other : nullptr);

		if (own == decisive || own == TRUTH_UNKNOWN)
			truth = own;
	}
	return has_field ? truth : absent;
}
