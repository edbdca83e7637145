/* SPDX-License-Identifier: Apache-2.0 */
/* subject.h: finds the topic that a record is about. */
#ifndef KMETA_SELECT_SUBJECT_H
#define KMETA_SELECT_SUBJECT_H

#include "kmeta/select.h"

/* Returns the first field with this role that has a single value, or NULL. */
const struct kmeta_field *subject_field(const struct kmeta_fields *fields, enum kmeta_role role);

/* False: it is about none. "text" gets the name; data NULL: "topics", which may be NULL, lack it. */
bool subject_topic(const struct kmeta_fields *fields, const struct kmeta_topics *topics,
                   struct kmeta_bytes *text);

#endif
