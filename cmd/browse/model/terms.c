/* SPDX-License-Identifier: Apache-2.0 */
/* terms.c: NAME=VALUE and NAME!=VALUE for a filter of kmeta-dump, or for a record's field. */
#include "terms.h"

#include <fnmatch.h>
#include <stdlib.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/wire.h"
#include "core/select/field_names.h"
#include "core/select/filter.h"

bool term_take_filter(struct term *term, const char *name, const char *values,
                      const struct window_clock *clock, struct kmeta_finding *why)
{
	term->filter = kmeta_filter_new();
	return (term->filter ? filter_add(term->filter, name, values, clock, why)
	                     : finding_memory(why)) == KMETA_OK;
}

bool term_take_field(struct term *term, enum kmeta_entity_kind kind, const char *name,
                     const char *values, struct kmeta_finding *why)
{
	struct kmeta_buffer similar = { 0 };
	struct near near;

	near_begin(&near, name, strlen(name));
	term->field = strdup(name);
	term->values = strdup(values);
	if (!term->field || !term->values) {
		finding_memory(why);
	} else if (!field_name_is_known(name, kind, &near)) {
		near_put(&near, &similar);
		finding_set(why, KMETA_BAD_ARGUMENT, "unknown term '%s'%s", name,
		            buffer_string(&similar));
		kmeta_buffer_release(&similar);
	} else if (!*values) {
		finding_set(why, KMETA_BAD_ARGUMENT, "%s needs a value", name);
	} else {
		return true;
	}
	return false;
}

void term_release(struct term *term)
{
	kmeta_filter_free(term->filter);
	free(term->field);
	free(term->values);
}

void term_next_value(const char **rest, char value[TERM_VALUE_LIMIT])
{
	const char *at = *rest;
	size_t size = 0;

	for (; *at && *at != ','; at++) {
		if (*at == '\\' && at[1] && size + 2 < TERM_VALUE_LIMIT)
			value[size++] = *at++;
		if (size + 1 < TERM_VALUE_LIMIT)
			value[size++] = *at;
	}
	value[size] = '\0';
	*rest = *at ? at + 1 + (at[1] == ' ') : NULL;
}

/* A number may be printed as a word, such as "none". */
static bool field_has_number(const struct kmeta_field *field, const char *text)
{
	int64_t number;

	if (field->flags & KMETA_VALUE_NULL || field->schema->kind >= KMETA_FLOAT64 ||
	    !filter_decimal(text, strlen(text), &number))
		return false;
	if (!(field->schema->flags & KMETA_FIELD_ARRAY))
		return field->value.integer == number;
	return field->schema->kind == KMETA_INT32 && number == (int32_t)number &&
	       wire_has32(field->value.bytes, (int32_t)number);
}

static bool field_has_value(const struct kmeta_field *field, struct kmeta_buffer *printed,
                            const char *values)
{
	char value[TERM_VALUE_LIMIT];
	const bool is_quoted = printed->size > 1 && *printed->at == '"' && !printed->failed;
	const char *text;

	/* The value may be typed as a line shows it, such as [1,2]. */
	if (bytes_are(kmeta_buffer_bytes(printed), values))
		return true;
	printed->size -= is_quoted;
	text = buffer_string(printed) + is_quoted;
	for (const char *rest = *values == '[' && *text == '[' ? NULL : values; rest;) {
		term_next_value(&rest, value);
		if (!fnmatch(value, text, 0) || field_has_number(field, value) ||
		    (!strcmp(value, "none") &&
		     (field->flags & KMETA_VALUE_NULL || !strcmp(text, "[]"))))
			return true;
	}
	return false;
}

bool term_matches_field(const struct term *term, const struct kmeta_fields *fields, unsigned flags,
                        struct kmeta_buffer *scratch)
{
	bool has_field = false;

	FOR_EACH_IN (const struct kmeta_field, field, fields) {
		/* In a change, the default of a tagged field means "unchanged". */
		if (field->flags & KMETA_VALUE_DEFAULT ||
		    strcmp(field->schema->name, term->field) != 0)
			continue;
		has_field = true;
		scratch->size = 0;
		kmeta_field_text(scratch, fields, field, flags & KMETA_SHOW_SECRETS);
		if (field_has_value(field, scratch, term->values))
			return !term->is_negated;
	}
	return has_field && term->is_negated;
}
