/* SPDX-License-Identifier: Apache-2.0 */
/* quick_text.c: prints the fields of common records like text.c, but without decoding them. */
#include "core/print/quick.h"
#include "core/print/text_values.h"
#include "core/print/text_words.h"
#include "core/select/needle.h"
#include "core/select/topics.h"

/* ---- plans ---- */

static size_t schema_place_of(const struct kmeta_schema *schema, const char *name, size_t size)
{
	size_t i = 0;

	while (i < schema->count &&
	       (strncmp(schema->fields[i].name, name, size) != 0 || schema->fields[i].name[size]))
		i++;
	return i;
}

/*
 * Splits a lead such as "{topicId}/{partitionId}" into fields and the text before each. False: it
 * is too long, or does not end with a field.
 */
static bool make_lead(struct quick_text *plan, const struct kmeta_schema *schema, const char *lead)
{
	while (lead && *lead) {
		const char *open = strchr(lead, '{');
		const char *close = open ? strchr(open, '}') : NULL;
		const size_t size = open ? (size_t)(open - lead) : 0;
		size_t field;

		if (!close || size > QUICK_PIECE || plan->lead_count == QUICK_LEAD)
			return false;
		field = schema_place_of(schema, open + 1, (size_t)(close - open - 1));
		if (field == schema->count)
			return false;
		memcpy(plan->lead[plan->lead_count].before, lead, size);
		plan->lead[plan->lead_count].size = (uint8_t)size;
		plan->lead[plan->lead_count++].field = (uint8_t)field;
		lead = close + 1;
	}
	return true;
}

static bool make_field(struct quick_field *field, const struct kmeta_schema *schema,
                       const struct kmeta_schema_field *from)
{
	const size_t size = strlen(from->name);

	if (size + 2 > sizeof(field->key) - QUICK_PIECE || text_is_time(from))
		return false;
	field->key[0] = ' ';
	memcpy(field->key + 1, from->name, size);
	field->key[size + 1] = '=';
	field->key_size = (uint8_t)(size + 2);
	field->always = text_is_always(from);
	field->in_lead = text_is_left_out(schema, from);
	field->words = text_words(schema->name, from->name);
	/* The record that gives a topic its name shows both name and id. */
	field->is_topic_id =
		from->role == KMETA_ROLE_TOPIC_ID && schema->type != KMETA_TOPIC_RECORD;
	return true;
}

bool quick_text_make(struct quick_text *plan, const struct kmeta_schema *schema)
{
	bool usual;

	*plan = (struct quick_text){ 0 };
	usual = make_lead(plan, schema, text_lead(schema));
	for (size_t i = 0; usual && i < schema->count; i++) {
		usual = make_field(&plan->fields[i], schema, &schema->fields[i]);
		plan->behind_lead |= (uint64_t)!plan->fields[i].in_lead << i;
	}
	return usual;
}

/* ---- values ---- */

static char *put_simple(char *at, struct kmeta_bytes text)
{
	memcpy(at, text.data, text.size);
	return at + text.size;
}

static char *put_topic_name(char *at, const uint8_t *id, const struct kmeta_topics *topics)
{
	bool known = false;
	const struct kmeta_bytes name =
		topics ? topics_simple_name(topics, id, &known) : (struct kmeta_bytes){ 0 };

	if (!known)
		return uuid_print(at, id);
	return name.size && name.size <= QUICK_NAME ? put_simple(at, name) : NULL;
}

static inline char *put_word_number(char *at, const struct quick_field *field, int64_t value,
                                    bool is_bool)
{
	const char *word =
		field->words && value <= HIGHEST_WORD ? text_word_of(field->words, value) : NULL;

	if (is_bool && !word)
		word = value ? "true" : "false";
	return word ? stpcpy(at, word) : digits_small(at, value);
}

/* Leaves empty text to text.c, and text that looks like a word of its own, such as "(none)". */
static char *put_word_text(char *at, struct kmeta_bytes text)
{
	return text.size && *text.data != '(' && scalar_is_simple(text) ? put_simple(at, text)
	                                                                : NULL;
}

static inline char *put_word_value(char *at, const struct scan_step *step,
                                   const struct quick_field *field, struct kmeta_bytes value,
                                   const struct kmeta_topics *topics)
{
	switch ((enum scan_form)step->form) {
	case SCAN_INT32:
		return put_word_number(at, field, (int32_t)wire_get32(value.data), false);
	case SCAN_NUMBERS:
		return text_elements(at, false, value);
	case SCAN_ID:
		return field->is_topic_id ? put_topic_name(at, value.data, topics)
		                          : uuid_print(at, value.data);
	case SCAN_IDS:
		return field->is_topic_id ? NULL : text_elements(at, true, value);
	case SCAN_TEXT:
		return put_word_text(at, value);
	case SCAN_BOOL:
	case SCAN_NUMBER:
	case SCAN_NONE:
		break;
	}
	return put_word_number(at, field, scan_number(step, value.data), step->form == SCAN_BOOL);
}

char *quick_text_value(char *at, const struct quick_field *field, const struct kmeta_field *value)
{
	const struct kmeta_schema_field *schema = value->schema;

	if (value->flags & KMETA_VALUE_NULL)
		return PUT(at, "null");
	if (schema->flags & KMETA_FIELD_ARRAY)
		return text_elements(at, schema->kind == KMETA_UUID, value->value.bytes);
	if (schema->kind == KMETA_UUID)
		return uuid_print(at, value->value.bytes.data);
	return put_word_number(at, field, value->value.integer, schema->kind == KMETA_BOOL);
}

char *quick_text(char *at, const struct scan_plan *plan, const struct quick_text *text,
                 const struct scanned *scanned, const struct kmeta_topics *topics)
{
	const char *const start = at;

	for (size_t i = 0; i < text->lead_count && at; i++) {
		const size_t field = text->lead[i].field;

		at = quick_copy(at, text->lead[i].before, text->lead[i].size);
		if (scanned->present >> field & 1)
			at = put_word_value(at, &plan->steps[field], &text->fields[field],
			                    scanned->values[field], topics);
	}
	for (uint64_t left = scanned->present & text->behind_lead; left && at; left &= left - 1) {
		const size_t i = (size_t)__builtin_ctzll(left);
		const struct quick_field *field = &text->fields[i];
		const size_t skipped = at == start;

		if (!scanned->values[i].size && !field->always)
			continue;
		quick_copy(at, field->key + skipped, sizeof(field->key) - QUICK_PIECE);
		at = put_word_value(at + field->key_size - skipped, &plan->steps[i], field,
		                    scanned->values[i], topics);
	}
	return at;
}

/* ---- searching ---- */

bool quick_text_says(const struct scan_plan *plan, const struct quick_text *text,
                     struct kmeta_bytes part)
{
	for (size_t i = 0; i < text->lead_count; i++) {
		const char *before = text->lead[i].before;
		const size_t size = text->lead[i].size;

		if ((i > 0 && (!size || needle_has(before[0]))) ||
		    (size && needle_has(before[size - 1])) ||
		    memmem(before, size, part.data, part.size))
			return true;
	}
	for (size_t i = 0; i < plan->count; i++)
		if (memmem(text->fields[i].key, text->fields[i].key_size, part.data, part.size) ||
		    text_words_hold(text->fields[i].words, part))
			return true;
	return memmem("true", 4, part.data, part.size) || memmem("false", 5, part.data, part.size);
}
