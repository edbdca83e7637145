/* SPDX-License-Identifier: Apache-2.0 */
/* where.h: chooses records by terms on their fields, such as isr<2 leader=-1. */
#ifndef KMETA_PRINT_WHERE_H
#define KMETA_PRINT_WHERE_H

#include "core/print/terms.h"

/* A kind of entity whose changes have only some of its fields. */
struct where_entity {
	enum kmeta_entity_kind kind;
	int32_t whole, change; /* the types of its records */
};

/* The memory of one thread that judges. Initialize it with {}. */
struct where_room {
	struct kmeta_buffer texts[2];
	struct kmeta_fields whole;
	bool failed; /* out of memory */
};

void where_room_release(struct where_room *room);

/* Appends the terms of a text. False comes with the reason. Release the terms in any case. */
KMETA_CHECKED bool where_add(struct terms *terms, const char *text, struct kmeta_finding *why);

/*
 * Call it after the last term. Sets "entity" if the terms name two fields of a partition or a broker,
 * besides its keys. A record then matches if it has one of them, and the terms are true after it.
 * Here and below, terms that are not about a field are ignored.
 */
void where_settle(struct terms *terms);

/* Has the filter refuse the types that cannot match. */
void where_refuse_types(const struct terms *terms, struct kmeta_filter *filter);

/* True if the terms depend on this field, and it is no key. */
bool where_names_field(const struct terms *terms, const char *name);

/* True if the record changes an entity of the terms. If it is UNKNOWN by itself, a replay may tell. */
bool where_is_change(const struct terms *terms, const struct kmeta_fields *fields);

/* Judges a record by itself. "flags" says whether the terms see secrets. */
enum truth where_judge(const struct terms *terms, const struct kmeta_fields *fields, unsigned flags,
                       struct where_room *room);

/* Judges a change by the entity after it. "change" may be NULL if it spells all values as the entity does. */
enum truth where_judge_after(const struct terms *terms, const struct kmeta_fields *change,
                             const struct kmeta_entity *after, struct where_room *room);

#endif
