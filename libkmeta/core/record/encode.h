/* SPDX-License-Identifier: Apache-2.0 */
/* encode.h: encodes fields as the bytes of a record of any version. */
#ifndef KMETA_RECORD_ENCODE_H
#define KMETA_RECORD_ENCODE_H

#include "kmeta/record.h"

/*
 * Appends the value of a metadata record, with its frame, in the layout "schema". "fields" may be
 * of another version or release: fields are matched by name, missing ones get their default, and
 * those that "schema" does not have are left out. Sets out->failed if memory runs out.
 */
void encode_fields(struct kmeta_buffer *out, const struct kmeta_schema *schema,
                   const struct kmeta_fields *fields);

/* Does the same without the frame, as for the value of a control record. */
void encode_body(struct kmeta_buffer *out, const struct kmeta_schema *schema,
                 const struct kmeta_fields *fields);

/* Decodes a value that encode_fields() wrote. The fields borrow its bytes. */
KMETA_CHECKED enum kmeta_status encode_reread(const struct kmeta_schema *schema,
                                              struct kmeta_bytes value, struct kmeta_fields *fields,
                                              struct kmeta_finding *why);

#endif
