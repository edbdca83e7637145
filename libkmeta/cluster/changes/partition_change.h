/* SPDX-License-Identifier: Apache-2.0 */
/*
 * partition_change.h: prints what a record changes in a partition, without making entities. This is
 * faster, and nearly all records of a long log are such changes.
 */
#ifndef KMETA_CHANGES_PARTITION_CHANGE_H
#define KMETA_CHANGES_PARTITION_CHANGE_H

#include "cluster/state/partition_record.h"
#include "core/print/quick.h"

/* The first fields of the schema name the partition: its number and its topic's id. */
enum { PARTITION_NAMES = 2 };

/* Set it to { 0 } first. The members before "schema" describe the current change. */
struct partition_change {
	struct kmeta_fields fields; /* of "entity"; the first member, for partition_change_of() */
	const struct partition *before, *after; /* "before" NULL: the partition is new */
	uint32_t differing;                     /* fields of the schema, as bits */
	/* The partition, with only the fields that name it. */
	struct kmeta_entity entity;
	struct kmeta_field names[PARTITION_NAMES];

	const struct kmeta_schema *schema; /* NULL: the members below are not set yet */
	struct quick_text text;
	uint8_t attributes[LAYOUT_FIELDS];    /* the enum partition_attribute of each field */
	uint8_t places[PARTITION_ATTRIBUTES]; /* the number of the field for each attribute */
	/* Fields as bits: those after the names, and numbers that are printed without words. */
	uint32_t unnamed, plain;
};

/* Compares both states of a partition. False: it is unusual, and must be printed from entities. */
bool partition_change_take(struct partition_change *change, const struct partition *before,
                           const struct partition *after);

/* Returns the partition_change behind a kmeta_change, or NULL if it has normal entities. */
static inline const struct partition_change *partition_change_of(const struct kmeta_change *change)
{
	const struct kmeta_fields *fields = change->after ? change->after->fields : NULL;

	return fields && fields->count && fields->at->flags & KMETA_VALUE_OF_PACKED_CHANGE
	               ? (const struct partition_change *)fields
	               : NULL;
}

/* Do the same as kmeta_entity_path() and kmeta_entity_key_json(). */
void partition_change_path(struct kmeta_buffer *out, const struct partition_change *change);
void partition_change_key_json(struct kmeta_buffer *out, const struct partition_change *change);

/* Do the same as kmeta_change_shows(), and for the fields as ..._text() and ..._fields_json(). */
bool partition_change_shows(const struct partition_change *change, const char *ignored);
void partition_change_text(struct kmeta_buffer *out, const struct partition_change *change,
                           const char *ignored);
void partition_change_json(struct kmeta_buffer *out, const struct partition_change *change,
                           const char *ignored);

#endif
