/* SPDX-License-Identifier: Apache-2.0 */
/* acl_text.h: describes an ACL by its content instead of its ID. */
#ifndef KMETA_PRINT_ACL_TEXT_H
#define KMETA_PRINT_ACL_TEXT_H

#include "core/record/acl.h"
#include "kmeta/print.h"

/* Borrows from the fields of an ACCESS_CONTROL_ENTRY_RECORD. */
struct acl_entry acl_of_fields(const struct kmeta_fields *fields);

/* Invalid operations share the bit of Kafka's UNKNOWN. */
static inline unsigned acl_operation_bit(const struct acl_entry *acl)
{
	return (unsigned)acl->operation < OPERATIONS ? 1u << acl->operation : 1;
}

/* Appends "allow read, write on topic orders", with these operations instead of the ACL's own. */
void acl_put_rule(struct kmeta_buffer *out, const struct acl_entry *acl, unsigned operations);

static inline bool acl_is_record(const struct kmeta_fields *fields)
{
	return !fields->schema->control &&
	       fields->schema->type == KMETA_ACCESS_CONTROL_ENTRY_RECORD;
}

/* Appends "User:alice allow read on topic orders" for the fields of such a record. */
void acl_put_record(struct kmeta_buffer *out, const struct kmeta_fields *fields, unsigned flags);

/* Appends the same as acl_put_rule(), and the principal as members of a JSON object. */
void acl_put_json(struct kmeta_buffer *out, const struct acl_entry *acl, unsigned operations);

#endif
