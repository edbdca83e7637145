/* SPDX-License-Identifier: Apache-2.0 */
/* records_terms.c: compares the type, topic, partition and broker of records with values of SQL. */
#include <stdio.h>
#include <string.h>

#include "core/base/buffer.h"
#include "core/select/topics.h"
#include "records.h"

bool records_whole_number(sqlite3_value *value, int64_t *number)
{
	double real;

	switch (sqlite3_value_numeric_type(value)) {
	case SQLITE_INTEGER:
		*number = sqlite3_value_int64(value);
		return true;
	case SQLITE_FLOAT:
		real = sqlite3_value_double(value);
		*number = real > -9e18 && real < 9e18 ? (int64_t)real : 0;
		return (double)*number == real;
	default:
		return false;
	}
}

const char *records_type_name(const struct kmeta_record *record, char room[RECORDS_TYPE_ROOM])
{
	int32_t type = record->type;
	const char *name;

	if (record->control && type == KMETA_CONTROL_SNAPSHOT_HEADER &&
	    record->value.size != KMETA_SNAPSHOT_HEADER_SIZE)
		type = KMETA_CONTROL_LEADER_CHANGE;
	name = kmeta_type_name(record->control, type);
	if (name || (type < 0 && !record->control))
		return name;
	snprintf(room, RECORDS_TYPE_ROOM, "UNKNOWN(%d)", type);
	return room;
}

/* ---- values that must equal the column ---- */

static int term_add_value(struct records_term *term, const void *value, size_t size)
{
	kmeta_buffer_add(&term->values, &size, sizeof(size));
	kmeta_buffer_add(&term->values, value, size);
	return term->values.failed ? SQLITE_NOMEM : SQLITE_OK;
}

static bool term_has_value(const struct records_term *term, const void *value, size_t size)
{
	for (size_t at = 0, own; at < term->values.size; at += own) {
		memcpy(&own, term->values.at + at, sizeof(own));
		at += sizeof(own);
		if (own == size && (!size || !memcmp(term->values.at + at, value, size)))
			return true;
	}
	return false;
}

/* ---- constants ---- */

/* Returns a type by its name, with or without _RECORD. NULL: unknown. */
static const char *type_named(const char *text)
{
	for (int32_t i = 0; i < 2 * kmeta_types_end(); i++) {
		const char *name = kmeta_type_name(i >= kmeta_types_end(), i % kmeta_types_end());
		const size_t size = strlen(text);

		if (name && !sqlite3_strnicmp(name, text, (int)size) &&
		    (!name[size] || !strcmp(name + size, "_RECORD")))
			return name;
	}
	return NULL;
}

/* A mistyped type would find nothing, as if the log had no such record. */
static int check_type_constant(struct records_cursor *c, const char *text)
{
	const char *name = type_named(text);
	char number[16];

	if (name ? !strcmp(name, text) : sscanf(text, "UNKNOWN(%11[-0-9])", number) == 1)
		return SQLITE_OK;
	return sql_fail_text(c->common.base.pVtab, "unknown record type '%s': %s%s", text,
	                     name ? "use " : "see kmeta dump --type=list", name ? name : "");
}

/* True for the characters of ids and of legal names. A filter would read others as a list or a pattern. */
static bool is_plain_topic(const char *text, size_t size)
{
	return size && strspn(text, NAME_CHARACTERS "+/=") == size;
}

static int watch_topic_constant(struct records_term *term, const char *text)
{
	struct kmeta_finding ignored; /* out of memory */

	if (!term->filter)
		term->filter = kmeta_filter_new();
	return term->filter && kmeta_filter_add(term->filter, "topic", text,
	                                        (struct kmeta_clock){ 0 }, &ignored) == KMETA_OK
	               ? SQLITE_OK
	               : SQLITE_NOMEM;
}

int records_term_add(struct records_cursor *c, struct records_term *term, sqlite3_value *value,
                     bool is_constant)
{
	const char *text;
	int code = SQLITE_OK;
	int64_t number;
	size_t size;

	if (term->column == RECORDS_PARTITION || term->column == RECORDS_BROKER)
		return records_whole_number(value, &number)
		               ? term_add_value(term, &number, sizeof(number))
		               : SQLITE_OK;
	if (sqlite3_value_type(value) == SQLITE_NULL || sqlite3_value_type(value) == SQLITE_BLOB)
		return SQLITE_OK;
	text = (const char *)sqlite3_value_text(value);
	size = (size_t)sqlite3_value_bytes(value);
	if (!text)
		return SQLITE_NOMEM;
	if (is_constant && term->column == RECORDS_TYPE && strlen(text) == size)
		code = check_type_constant(c, text);
	else if (is_constant && term->column == RECORDS_TOPIC && is_plain_topic(text, size))
		code = watch_topic_constant(term, text);
	return code == SQLITE_OK ? term_add_value(term, text, size) : code;
}

/* ---- records ---- */

static bool term_matches_type(const struct records_cursor *c, const struct records_term *term)
{
	char room[RECORDS_TYPE_ROOM];
	const char *name = records_type_name(c->record, room);

	return name && term_has_value(term, name, strlen(name));
}

static bool term_matches_fields(struct records_cursor *c, const struct records_term *term)
{
	int64_t number;

	if (term->filter && c->scan->names.topics &&
	    c->record->offset < topics_known_from(c->scan->names.topics))
		(void)kmeta_filter_fields(term->filter, c->scan->names.topics, &c->scan->fields);
	c->common.scratch.size = 0;
	if (term->column == RECORDS_TOPIC)
		return kmeta_fields_topic(&c->scan->fields, c->scan->names.topics,
		                          &c->common.scratch) &&
		       term_has_value(term, c->common.scratch.at, c->common.scratch.size);
	return (term->column == RECORDS_BROKER
	                ? kmeta_fields_broker(&c->scan->fields, &number)
	                : kmeta_fields_partition(&c->scan->fields, &number)) &&
	       term_has_value(term, &number, sizeof(number));
}

bool records_terms_match_type(const struct records_cursor *c)
{
	for (size_t i = 0; i < c->wish.terms_count; i++)
		if (c->wish.terms[i].column == RECORDS_TYPE &&
		    !term_matches_type(c, &c->wish.terms[i]))
			return false;
	return true;
}

bool records_terms_match_fields(struct records_cursor *c)
{
	for (size_t i = 0; i < c->wish.terms_count; i++)
		if (c->wish.terms[i].column != RECORDS_TYPE &&
		    !term_matches_fields(c, &c->wish.terms[i]))
			return false;
	return true;
}
