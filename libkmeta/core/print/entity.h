/* SPDX-License-Identifier: Apache-2.0 */
/* entity.h: prints parts of an entity, for paths and for JSON. */
#ifndef KMETA_PRINT_ENTITY_H
#define KMETA_PRINT_ENTITY_H

#include "core/print/quick.h"

/* Returns the field with this name. NULL: there is none. */
const struct kmeta_field *entity_field(const struct kmeta_entity *entity, const char *name,
                                       size_t size);

/*
 * Do the same as kmeta_entity_is_key() and kmeta_field_text(), faster if "quick" is the result of
 * printer_entity_plan() for the entity. It may be NULL.
 */
bool entity_is_key(const struct kmeta_entity *entity, const struct quick_text *quick,
                   const struct kmeta_field *field);
void entity_value(struct kmeta_buffer *out, const struct kmeta_entity *entity,
                  const struct quick_text *quick, const struct kmeta_field *field, unsigned flags);

/* Appends the path without the last of several names: "configs/topic/orders", "acls/ID". */
void entity_owner_path(struct kmeta_buffer *out, const struct kmeta_entity *entity, unsigned flags);

/* True if "ignored", a list of fields such as "isr,leader" or NULL, has the field "name". */
bool entity_ignores(const char *ignored, const char *name);

/* Appends the entity of a quota as one JSON string, as in paths: "user:alice,client-id:(default)". */
void entity_quota_name(struct kmeta_buffer *out, const struct kmeta_fields *fields);

/* ,"unknown":["replicas","isr"] */
void entity_unknown_json(struct kmeta_buffer *out, const struct kmeta_entity *entity);

#define UNKNOWN_JSON "{\"unknown\":true}"

/* Appends the value of a field that the entity has unless it is unknown. */
void entity_member_json(struct kmeta_buffer *out, const struct kmeta_entity *entity,
                        const char *name, unsigned flags);

#endif
