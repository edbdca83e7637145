/* SPDX-License-Identifier: Apache-2.0 */
/* terms.c: splits a text into terms, and checks their values against the types of their names. */
#include "core/print/terms.h"

#include <ctype.h>
#include <math.h>
#include <stdckdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "core/base/buffer.h"
#include "core/base/clock.h"
#include "core/base/finding.h"
#include "core/base/typed.h"
#include "core/print/text_words.h"
#include "core/record/kind.h"
#include "core/select/filter.h"

/* Longer operators come first. */
static const struct {
	const char *sign;
	enum term_compare compare;
} signs[] = {
	{ "!=", TERM_IS }, { "!~", TERM_HAS }, { "<=", TERM_UP_TO }, { ">=", TERM_FROM },
	{ "=", TERM_IS },  { "~", TERM_HAS },  { "<", TERM_BELOW },  { ">", TERM_ABOVE },
};

static bool refuse_for_memory(struct kmeta_finding *why)
{
	finding_memory(why);
	return false;
}

bool term_refuse(const struct term *term, const char *reason, struct kmeta_finding *why)
{
	finding_set(why, KMETA_BAD_ARGUMENT, "invalid term '%s': %s", term->typed, reason);
	return false;
}

/* ---- splitting ---- */

/* Returns the end of the quoted part that begins at "at", or NULL. An apostrophe inside a word opens none. */
static const char *end_of_quoted(const char *text, const char *at)
{
	return *at == '"' || (*at == '\'' && (at == text || strchr("=~<>!,", at[-1])))
	               ? term_closing_quote(at)
	               : NULL;
}

/* Returns the size of the name before an operator, or 0. The parts of CN=a, OU=b have capitals. */
static size_t size_of_term_name(const char *text)
{
	size_t size = 0;

	while (isalnum((unsigned char)text[size]) || (text[size] && strchr("._-", text[size])))
		size++;
	for (size_t i = 0; i < COUNT(signs) && *text >= 'a' && *text <= 'z'; i++)
		if (text_starts_with(text + size, signs[i].sign))
			return size;
	return 0;
}

/*
 * Appends the term at the start of a text, and returns its end. A blank after a comma continues a
 * list, and in a table also a text, unless another term follows.
 */
static const char *cut_term(enum kmeta_entity_kind kind, const char *text, struct kmeta_buffer *out)
{
	const bool is_grep = text_starts_with(text, "grep=");
	bool is_list = false;

	for (const char *at = text;; at++) {
		const char *end = end_of_quoted(text, at);

		if (!*at || *at == ' ')
			return at;
		if (text_starts_with(at, ", ") && !is_grep && size_of_term_name(text) &&
		    size_of_term_name(at + 1 + strspn(at + 1, " ")))
			return at + 1;
		for (; end && at < end; at++) {
			at += at[0] == '\\' && at[1] == ' ' && at[-1] != '\\';
			buffer_char(out, *at);
		}
		at += at[0] == '\\' && at[1] == ' ';
		buffer_char(out, *at);
		is_list |= *at == '=' && !is_grep;
		if (*at == ',' && is_list)
			at += strspn(at + 1, " ");
		else if (*at == ',' && at[1] == ' ' && kind != KMETA_ENTITY_KINDS)
			buffer_char(out, *++at);
	}
}

/* Splits a term at its first operator. False: out of memory. */
static bool split_term(struct term *term)
{
	term->is_negated = term->typed[0] == '!' && term->typed[1];
	term->text = term->typed + term->is_negated;
	for (const char *at = term->typed; *at; at++) {
		if (end_of_quoted(term->typed, at))
			at = end_of_quoted(term->typed, at);
		for (size_t i = 0; i < COUNT(signs); i++) {
			if (!text_starts_with(at, signs[i].sign))
				continue;
			term->compare = signs[i].compare;
			term->is_negated = *at == '!';
			term->text = at + strlen(signs[i].sign);
			term->name = strndup(term->typed, (size_t)(at - term->typed));
			return term->name != NULL;
		}
	}
	return true;
}

bool term_set_text(struct term *term, struct kmeta_buffer *text)
{
	string_replace(&term->quoted_list, nullptr);
	string_replace(&term->own_text, buffer_detach(text));
	term->text = term->own_text ? term->own_text : "";
	return term->own_text;
}

static void put_quoted_value(struct kmeta_buffer *list, const char *at, const char *end)
{
	for (; at < end; at++) {
		if (*at == '\\' || *at == ',')
			buffer_char(list, '\\');
		at += *at == '\\';
		buffer_char(list, *at);
	}
}

/* Takes the quotes off each value. An empty text keeps them, as lines print it. False: out of memory. */
static bool unquote_values(struct term *term)
{
	const bool is_list =
		term->compare == TERM_IS && *term->text != '[' && strcmp(term->name, "grep") != 0;
	struct kmeta_buffer plain = { 0 }, list = { 0 };
	bool has_room;

	for (const char *at = term->text; *at; at++) {
		const char *end = at == term->text || (is_list && at[-1] == ',')
		                          ? end_of_quoted(at, at)
		                          : NULL;

		if (end && end > at + 1 && (!end[1] || (is_list && end[1] == ','))) {
			buffer_add(&plain, at + 1, (size_t)(end - at) - 1);
			put_quoted_value(&list, at + 1, end);
			at = end;
		} else {
			buffer_char(&plain, *at);
			buffer_char(&list, *at);
		}
	}
	has_room = term_set_text(term, &plain) && !list.failed;
	if (has_room && list.size > strlen(term->text))
		has_room = (term->quoted_list = buffer_detach(&list));
	else
		kmeta_buffer_release(&list);
	return has_room;
}

static void term_release(struct term *term)
{
	FOR_EACH_IN (struct term_value, value, &term->values)
		free(value->glob);
	free(term->values.at);
	kmeta_filter_free(term->filter);
	kmeta_filter_free(term->named);
	free(term->name);
	free(term->typed);
	free(term->own_text);
	free(term->quoted_list);
}

/* ---- "and" and "or", which are words only when they stand alone ---- */

static bool is_conjunction(const char *typed)
{
	return !strcasecmp(typed, "and") || !strcasecmp(typed, "or");
}

static bool is_grep_term(const struct term *term)
{
	return term->name && !strcmp(term->name, "grep") && term->compare == TERM_IS &&
	       !term->is_negated;
}

static bool is_bare_word(const struct term *term)
{
	return is_grep_term(term) ||
	       (!term->name && !term->is_negated && !is_conjunction(term->typed) &&
	        strcmp(term->text, "control") != 0);
}

static bool check_or(const struct terms *terms, enum kmeta_entity_kind kind,
                     struct kmeta_finding *why)
{
	for (size_t i = 0; i < terms->count; i++)
		if (!strcasecmp(terms->at[i].typed, "or") &&
		    !(kind == KMETA_ENTITY_KINDS && i && i + 1 < terms->count &&
		      is_bare_word(&terms->at[i - 1]) && is_bare_word(&terms->at[i + 1])))
			return term_refuse(&terms->at[i],
			                   "for either value, use a list such as topic=a,b", why);
	return true;
}

static bool take_conjunctions(struct terms *terms, enum kmeta_entity_kind kind,
                              struct kmeta_finding *why)
{
	size_t kept = 0, group = 0;
	bool follows_or = false, follows_grep = false;

	if (!check_or(terms, kind, why))
		return false;
	FOR_EACH_IN (struct term, term, terms) {
		group += !strcasecmp(term->typed, "and");
		term->group = group;
		term->is_alternative = follows_or || (follows_grep && is_grep_term(term));
		follows_or = !strcasecmp(term->typed, "or");
		if (is_bare_word(term) || is_conjunction(term->typed))
			follows_grep = is_grep_term(term);
		if (is_conjunction(term->typed))
			term_release(term);
		else
			terms->at[kept++] = *term;
	}
	terms->count = kept;
	return true;
}

/* ---- all terms ---- */

bool terms_split(struct terms *terms, enum kmeta_entity_kind kind, const char *text,
                 struct kmeta_finding *why)
{
	while (*(text += strspn(text, " "))) {
		struct kmeta_buffer typed = { 0 };
		struct term *term;

		if (!ARRAY_APPEND(terms->at, terms->count, terms->capacity, (struct term){ 0 }))
			return refuse_for_memory(why);
		term = &terms->at[terms->count - 1];
		text = cut_term(kind, text, &typed);
		term->typed = buffer_detach(&typed);
		if (!term->typed || !split_term(term))
			return refuse_for_memory(why);
		if (term->compare == TERM_IS && *term->text == '=' &&
		    strcmp(term->name, "grep") != 0)
			return term_refuse(term, "use a single =", why);
		if (!unquote_values(term))
			return refuse_for_memory(why);
	}
	return terms->count < 2 || take_conjunctions(terms, kind, why);
}

void terms_release(struct terms *terms)
{
	FOR_EACH_IN (struct term, term, terms)
		term_release(term);
	free(terms->at);
	*terms = (struct terms){ 0 };
}

bool terms_have_operator(const char *text)
{
	return strpbrk(text, "=<>~") || *text == '!' || strstr(text, " !") ||
	       strcasestr(text, " and ") || strcasestr(text, " or ");
}

char *terms_keep(enum kmeta_entity_kind kind, const char *text, term_test *is_valid, void *context,
                 struct kmeta_buffer *dropped)
{
	struct kmeta_buffer kept = { 0 }, term = { 0 };
	struct kmeta_finding why, of_all;
	struct terms all = { 0 };
	const bool keeps_or = terms_split(&all, kind, text, &of_all);

	terms_release(&all);
	while (*(text += strspn(text, " "))) {
		const char *end = cut_term(kind, text, &term);

		buffer_set(&term, bytes_at(text, (size_t)(end - text)));
		if (!keeps_or && !strcasecmp(buffer_string(&term), "or"))
			buffer_format(dropped, "; dropped or (%s)", of_all.message);
		else if (is_valid(context, buffer_string(&term), &why))
			buffer_format(&kept, "%s%s", kept.size ? " " : "", buffer_string(&term));
		else
			buffer_format(dropped, "; dropped %s (%s)", buffer_string(&term),
			              why.message);
		text = end;
	}
	kmeta_buffer_release(&term);
	return buffer_detach(&kept);
}

static void put_joined(struct kmeta_buffer *out, const char *between, struct kmeta_bytes text)
{
	buffer_text(out, out->size && text.size ? between : "");
	buffer_add(out, text.data, text.size);
}

char *terms_join_words(const char *text)
{
	struct kmeta_buffer all = { 0 }, words = { 0 }, typed = { 0 };

	while (*(text += strspn(text, " "))) {
		const char *end = cut_term(KMETA_ENTITY_KINDS, text, &typed);
		const struct kmeta_bytes written = bytes_at(text, (size_t)(end - text));
		struct term term = { .typed = buffer_detach(&typed) };

		all.failed |= !term.typed || !split_term(&term);
		if (!all.failed && !strcasecmp(term.typed, "and")) {
			put_joined(&all, " ", kmeta_buffer_bytes(&words));
			words.size = 0;
		}
		if (!all.failed && strcasecmp(term.typed, "or") != 0)
			put_joined(is_bare_word(&term) ? &words : &all,
			           is_bare_word(&term) ? " or " : " ", written);
		term_release(&term);
		typed = (struct kmeta_buffer){ 0 };
		text = end;
	}
	put_joined(&all, " ", kmeta_buffer_bytes(&words));
	all.failed |= !buffer_close(&words);
	return buffer_detach(&all);
}

/* ---- values ---- */

static bool is_order(const struct term *term)
{
	return term->compare >= TERM_BELOW;
}

static bool has_operand(const struct term *term, struct kmeta_finding *why)
{
	if (!*term->text)
		finding_set(why, KMETA_BAD_ARGUMENT, "%s needs a value", term->name);
	return *term->text;
}

/* Parses N, A..B, A.. or ..B. */
static bool parse_numbers(struct term_value *value)
{
	const char *dots = strstr(value->glob, "..");
	const struct kmeta_bytes first =
		dots ? bytes_at(value->glob, (size_t)(dots - value->glob)) : bytes_of(value->glob);
	const struct kmeta_bytes last = dots ? bytes_of(dots + 2) : first;

	value->first = -HUGE_VALL;
	value->last = HUGE_VALL;
	return (first.size || last.size) && (!first.size || term_number(first, &value->first)) &&
	       (!last.size || term_number(last, &value->last)) && value->first <= value->last;
}

static bool parse_times(struct term_value *value)
{
	const int64_t now = clock_now();
	const struct window_clock clock = { now, INT64_MIN, now, now, true };
	struct kmeta_finding ignored; /* the caller says what it expects */
	struct kmeta_range range;

	if (window_parse_range(&range, "time", bytes_of(value->glob), &clock, &ignored) != KMETA_OK)
		return false;
	value->first = (long double)range.first;
	value->last = (long double)range.last;
	return true;
}

/* Appends the next value, and advances "rest", to NULL after the last. False: out of memory. */
static bool add_value(struct term *term, unsigned types, const char **rest)
{
	const char *end = *rest;
	struct term_value value;

	while (*end && *end != ',')
		end += end[0] == '\\' && end[1] ? 2 : 1;
	value = (struct term_value){ .glob = strndup(*rest, (size_t)(end - *rest)) };
	*rest = *end ? end + 1 : NULL;
	if (!value.glob)
		return false;
	value.is_range = parse_numbers(&value) || (types & TYPE_TIME && parse_times(&value));
	if (term->is_code && !value.is_range && strcmp(value.glob, "-") != 0)
		term_fold_code(value.glob, strpbrk(value.glob, "*?["));
	if (ARRAY_APPEND(term->values.at, term->values.count, term->values.capacity, value))
		return true;
	free(value.glob);
	return false;
}

static bool is_known_code(const char *field, const char *folded)
{
	for (size_t i = 0; text_word_at(field, i); i++) {
		char word[32];

		snprintf(word, sizeof(word), "%s", text_word_at(field, i));
		term_fold_code(word, false);
		if (!strcmp(word, folded))
			return true;
	}
	return false;
}

static bool refuse_code_word(const struct term *term, unsigned types, struct kmeta_finding *why)
{
	struct kmeta_buffer reason = {};
	const char *word;

	buffer_text(&reason, types & TYPE_FLAG ? "expected true, false" : "expected a number");
	for (size_t i = 0; (word = text_word_at(term->field, i)); i++) {
		size_t first = 0;

		while (strcmp(text_word_at(term->field, first), word) != 0)
			first++;
		if (first == i)
			buffer_format(&reason, ", %s", word);
	}
	term_refuse(term, buffer_string(&reason), why);
	kmeta_buffer_release(&reason);
	return false;
}

static bool value_fits(const struct term *term, const struct term_value *value, unsigned types)
{
	const char *glob = value->glob;

	if (types & (TYPE_TEXT | TYPE_ID) || strpbrk(glob, "*?[]\\") || !strcmp(glob, "none") ||
	    !strcmp(glob, "-") || (types & TYPE_DIGITS && !glob[strspn(glob, "0123456789+- ")]))
		return true;
	if (types & TYPE_FLAG && (term_flag(glob) >= 0 || !strcmp(glob, "0") || !strcmp(glob, "1")))
		return true;
	return (types & (TYPE_NUMBER | TYPE_TIME | TYPE_CODE) && value->is_range) ||
	       (term->is_code && is_known_code(term->field, glob));
}

static bool check_values(const struct term *term, unsigned types, struct kmeta_finding *why)
{
	FOR_EACH_IN (const struct term_value, value, &term->values)
		if (!value_fits(term, value, types))
			return term->is_code
			               ? refuse_code_word(term, types, why)
			               : term_refuse(
						 term,
						 types & TYPE_FLAG
							 ? "expected yes, no, true or false"
						 : types & TYPE_TIME
							 ? "expected a time or a range A..B"
							 : "expected a number, a range A..B or none",
						 why);
	return true;
}

/* A flag is 0 or 1, so a comparison such as >0 is another way to ask for one of the two. */
static bool tells_flags_apart(const struct term *term)
{
	return term_judge(term, &(struct operand){ .kind = VALUE_NUMBER, .number = 0 }, NULL) !=
	       term_judge(term, &(struct operand){ .kind = VALUE_NUMBER, .number = 1 }, NULL);
}

static bool check_bound(const struct term *term, unsigned types, struct kmeta_finding *why)
{
	const bool has_bound =
		term->values.count == 1 && term->values.at->is_range && !strstr(term->text, "..");

	if (types == TYPE_FLAG && !(has_bound && tells_flags_apart(term)))
		return term_refuse(term, "a flag has no order; use =yes or =no", why);
	if (types == TYPE_ID)
		return term_refuse(term, "an ID has no order; use = or ~", why);
	if (!has_bound)
		finding_set(why, KMETA_BAD_ARGUMENT,
		            "invalid operand '%s' for %s: expected a %s or a %s", term->text,
		            term->name, types & TYPE_TIME ? "time" : "number",
		            term->is_field ? "field" : "column");
	return has_bound;
}

bool term_take_values(struct term *term, unsigned types, struct kmeta_finding *why)
{
	if (!has_operand(term, why))
		return false;
	term->is_code = types & TYPE_CODE;
	if (term->compare == TERM_HAS && term->is_code)
		term_fold_code(term->own_text, true);
	if (term->compare == TERM_HAS || term->has_other)
		return true;
	/* Only a text can have a comma. */
	for (const char *rest = term->quoted_list && types & TYPE_TEXT ? term->quoted_list
	                                                               : term->text;
	     rest;)
		if (!add_value(term, types, &rest))
			return refuse_for_memory(why);
	return is_order(term) ? check_bound(term, types, why) : check_values(term, types, why);
}

/* ---- fields ---- */

static unsigned type_of_field(const struct kmeta_schema_field *field)
{
	switch (field->kind) {
	case KMETA_BOOL:
		return TYPE_FLAG;
	case KMETA_UINT16:
	case KMETA_INT32:
	case KMETA_UINT32:
	case KMETA_FLOAT64:
		return TYPE_NUMBER;
	case KMETA_INT64:
		return strcasestr(field->name, "timestamp") ? TYPE_TIME : TYPE_NUMBER;
	case KMETA_UUID:
		return field->flags & KMETA_FIELD_ARRAY ? TYPE_TEXT : TYPE_ID;
	case KMETA_INT8:
	case KMETA_INT16:
		return text_word_at(field->name, 0) ? TYPE_CODE : TYPE_NUMBER;
	default:
		return TYPE_TEXT;
	}
}

unsigned term_types_in_record(bool control, int32_t type, const char *name)
{
	enum { VERSIONS = 16 };
	unsigned types = 0;

	for (int32_t version = 0; version < VERSIONS; version++) {
		const struct kmeta_schema *schema = kmeta_schema_find(control, type, version);

		for (size_t i = 0; schema && i < schema->count; i++)
			if (!strcmp(schema->fields[i].name, name))
				types |= type_of_field(&schema->fields[i]);
	}
	return types;
}

unsigned term_field_types(enum kmeta_entity_kind kind, const char *name)
{
	const int32_t end = kmeta_types_end();
	unsigned types = 0;

	for (int32_t type = 0; type < 2 * end; type++) {
		const struct record_kind *about = record_kind(type >= end, type % end);

		if (kind == KMETA_ENTITY_KINDS ||
		    (about && about->has_entity && about->entity == kind))
			types |= term_types_in_record(type >= end, type % end, name);
	}
	return types;
}

/* As a list, name=a,value=1 would silently ignore its second term. But a value may be a=1,b=2. */
static bool hides_a_term(const struct term *term, enum kmeta_entity_kind kind)
{
	const char *next = strpbrk(term->text, ",=");
	char name[64];

	if (term->quoted_list || !next || *next++ != ',')
		return false;
	snprintf(name, sizeof(name), "%.*s", (int)size_of_term_name(next), next);
	return term_field_types(kind, name);
}

/* A text may well equal the name of a field, so = compares only numbers and flags with another. */
bool term_take_field(struct term *term, enum kmeta_entity_kind kind, struct kmeta_finding *why)
{
	const unsigned types = term_field_types(kind, term->name);

	if (hides_a_term(term, kind))
		return term_refuse(term, "separate terms with spaces, or put the value in quotes",
		                   why);
	term->is_field = true;
	term->field = term->name;
	term->has_other = (is_order(term) || !(types & (TYPE_TEXT | TYPE_ID | TYPE_CODE))) &&
	                  term_field_types(kind, term->text);
	return term_take_values(term, types, why);
}

/* ---- filters of kmeta-dump, which know only = ---- */

/* Appends a glob for all names that contain a text, in any case. */
static void put_glob_around(struct kmeta_buffer *out, const char *text, bool has_case)
{
	buffer_char(out, '*');
	for (const unsigned char *at = (const unsigned char *)text; *at; at++)
		if (has_case && isalpha(*at))
			buffer_format(out, "[%c%c]", tolower(*at), toupper(*at));
		else
			buffer_format(out, "%s%c", strchr("*?[\\", *at) ? "\\" : "", *at);
	buffer_char(out, '*');
}

/* A time such as 14:16 stands for its first moment. */
static bool parse_bound(const struct term *term, const struct window_clock *clock, int64_t *bound)
{
	struct kmeta_finding ignored; /* the caller says what it expects */
	struct kmeta_range range;

	if (!clock)
		return typed_number(bytes_of(term->text), bound);
	if (strstr(term->text, "..") ||
	    window_parse_range(&range, "time", bytes_of(term->text), clock, &ignored) != KMETA_OK)
		return false;
	*bound = range.first;
	return true;
}

/* Appends the range of a comparison: of times if there is a clock. */
static bool put_range(const struct term *term, const struct window_clock *clock,
                      struct kmeta_buffer *out, struct kmeta_finding *why)
{
	const bool is_upwards = term->compare == TERM_ABOVE || term->compare == TERM_FROM;
	const int step = (term->compare == TERM_ABOVE) - (term->compare == TERM_BELOW);
	int64_t bound;

	if (!parse_bound(term, clock, &bound) || ckd_add(&bound, bound, step))
		return term_refuse(term,
		                   clock ? "expected a time, such as 14:05 or -10m"
		                         : "expected a whole number",
		                   why);
	buffer_text(out, is_upwards ? "" : "..");
	if (clock)
		kmeta_print_time(out, bound, KMETA_SHOW_UTC);
	else
		buffer_integer(out, bound);
	buffer_text(out, is_upwards ? ".." : "");
	return true;
}

/* Appends the value with which the filter's = means the same as the term. */
static bool put_filter_value(const struct term *term, const struct window_clock *clock,
                             struct kmeta_buffer *out, struct kmeta_finding *why)
{
	const bool is_topic = strstr(term->name, "topic"), is_type = strstr(term->name, "type");

	if (term->compare == TERM_IS) {
		buffer_text(out, term->text);
		return true;
	}
	if (!has_operand(term, why))
		return false;
	if (term->compare == TERM_HAS && (is_topic || is_type)) {
		put_glob_around(out, term->text, is_topic);
		return true;
	}
	if (is_order(term) && term_is_range_filter(term->name))
		return put_range(term, strcmp(term->name, "time") != 0 ? NULL : clock, out, why);
	return term_refuse(term, is_topic || is_type ? "use =, !=, ~ or !~" : "use =", why);
}

bool term_is_range_filter(const char *name)
{
	return !strcmp(name, "offset") || !strcmp(name, "time") || !strcmp(name, "epoch") ||
	       !strcmp(name, "partition") || !strcmp(name, "broker");
}

bool term_take_filter(struct term *term, const struct window_clock *clock,
                      struct kmeta_finding *why)
{
	struct kmeta_buffer value = { 0 };
	bool is_valid = put_filter_value(term, clock, &value, why);

	term->filter = kmeta_filter_new();
	/* Excluding a topic must not hide the ACLs that it shares with others. */
	if (term->filter)
		term->filter->omits_shared_acls = term->is_negated;
	if (is_valid)
		is_valid = (term->filter ? filter_add(term->filter, term->name,
		                                      buffer_string(&value), clock, why)
		                         : finding_memory(why)) == KMETA_OK;
	kmeta_buffer_release(&value);
	return is_valid;
}
