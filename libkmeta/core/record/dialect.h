/* SPDX-License-Identifier: Apache-2.0 */
/* dialect.h: chooses the layout of a record when releases differ. */
#ifndef KMETA_RECORD_DIALECT_H
#define KMETA_RECORD_DIALECT_H

#include "kmeta/record.h"

/* The most layouts that one type and version has. */
enum { DIALECT_CANDIDATES = 8 };

/*
 * Lists the layouts to try, best first, and returns their number. 0: no release knows the record.
 */
size_t dialect_candidates(const struct kmeta_dialect *dialect, const struct kmeta_record *record,
                          const struct kmeta_schema *candidates[DIALECT_CANDIDATES]);

/* Tells the dialect that a record fits "schema". "only": it fits no newer layout. */
void dialect_learn(struct kmeta_dialect *dialect, const struct kmeta_schema *schema, bool only);

/* The first release that knows a metadata.version level; 0 if its name is not known. */
size_t dialect_release_of_level(int64_t level);

/* Tells the dialect that the stream has this metadata.version from here on. */
void dialect_learn_level(struct kmeta_dialect *dialect, int64_t level);

#endif
