/* SPDX-License-Identifier: Apache-2.0 */
/* decode.h: decodes a record by a given layout. */
#ifndef KMETA_RECORD_DECODE_H
#define KMETA_RECORD_DECODE_H

#include <assert.h>

#include "kmeta/record.h"

/*
 * Tries a loaded definition after the fault in "why". If the bytes do not fit it, the record stays
 * unknown, with a message that says so.
 */
KMETA_CHECKED enum kmeta_status decode_defined(const struct kmeta_record *record,
                                               struct kmeta_fields *fields,
                                               struct kmeta_finding *why);

/* Decodes like kmeta_decode(), but only with this layout. */
KMETA_CHECKED enum kmeta_status decode_as(const struct kmeta_schema *schema,
                                          const struct kmeta_record *record,
                                          struct kmeta_fields *fields, struct kmeta_finding *why);

/*
 * Decodes as leniently as a server: it ignores the sizes of tagged fields that it knows, and takes a
 * version above that of the layout. DAMAGED: the server throws an exception.
 */
KMETA_CHECKED enum kmeta_status decode_as_server(const struct kmeta_schema *schema,
                                                 const struct kmeta_record *record,
                                                 struct kmeta_fields *fields);

/* True if a value is the default of this tagged field. */
bool decode_holds_default(const struct kmeta_schema_field *field, const struct kmeta_field *value);

/* Appends an entry whose value the caller sets, instead of decoding it. NULL: out of memory. */
struct kmeta_field *decode_append(struct kmeta_fields *fields,
                                  const struct kmeta_schema_field *schema);

/*
 * Reads the next voter of a KRAFT_VOTERS record as fields of schema_voter, borrowed from the
 * record. Begin with "at" 0. False: there are no more.
 */
bool decode_next_voter(const struct kmeta_fields *record, size_t *at, struct kmeta_fields *voter);

/* Loops over the elements of an array of structs, which may be NULL. Their fields follow them. */
/* NOLINTBEGIN(bugprone-macro-parentheses): it declares the name */
#define FOR_EACH_ELEMENT(name, array)                                       \
	for (const struct kmeta_field *name = (array) ? (array) + 1 : NULL; \
	     name && name < (array) + (array)->span; name += name->span)
/* NOLINTEND(bugprone-macro-parentheses) */

/* Finds a field of a layout, outside of its arrays. NULL: there is none. */
const struct kmeta_schema_field *schema_field_named(const struct kmeta_schema *schema,
                                                    const char *name);

/* Returns a field that every layout of the record has. */
static inline const struct kmeta_field *fields_must_have(const struct kmeta_fields *fields,
                                                         const char *name)
{
	const struct kmeta_field *field = kmeta_fields_find(fields, name);

	assert(field);
	return field;
}

/* Return the value of a field, or "absent" or no bytes if there is none. "fields" may be NULL. */
static inline int64_t fields_integer(const struct kmeta_fields *fields, const char *name,
                                     int64_t absent)
{
	const struct kmeta_field *field = fields ? kmeta_fields_find(fields, name) : NULL;

	return field ? field->value.integer : absent;
}

static inline struct kmeta_bytes fields_bytes(const struct kmeta_fields *fields, const char *name)
{
	const struct kmeta_field *field = fields ? kmeta_fields_find(fields, name) : NULL;

	return field ? field->value.bytes : (struct kmeta_bytes){ 0 };
}

/* Replaces "own" by a copy without unknown tags. Values stay borrowed. False: out of memory. */
KMETA_CHECKED bool fields_copy(struct kmeta_fields *own, const struct kmeta_fields *from);

#endif
