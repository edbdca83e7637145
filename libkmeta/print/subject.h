/* SPDX-License-Identifier: Apache-2.0 */
/* subject.h: finds the topic that a record is about. */
#ifndef KMETA_PRINT_SUBJECT_H
#define KMETA_PRINT_SUBJECT_H

#include "kmeta/print.h"

/* False: it is about none. "text" gets the name; data NULL: "topics", which may be NULL, lack it. */
bool subject_topic(const struct kmeta_fields *fields, const struct kmeta_topics *topics,
                   struct kmeta_bytes *text);

#endif
