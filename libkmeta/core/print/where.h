/* SPDX-License-Identifier: Apache-2.0 */
/* where.h: chooses records by terms on their fields, such as isr<2 leader=-1. */
#ifndef KMETA_PRINT_WHERE_H
#define KMETA_PRINT_WHERE_H

#include "core/print/terms.h"

/*
 * Appends the terms of a text, and has the filter refuse the types that lack their fields. False comes
 * with the reason. Release the terms in any case.
 */
KMETA_CHECKED bool where_add(struct terms *terms, const char *text, struct kmeta_filter *filter,
                             struct kmeta_finding *why);

/* Judges a record by all terms. "flags" says whether they see secrets. */
enum truth where_judge(const struct terms *terms, const struct kmeta_fields *fields, unsigned flags,
                       struct kmeta_buffer scratch[2]);

#endif
