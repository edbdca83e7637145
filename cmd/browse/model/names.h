/* SPDX-License-Identifier: Apache-2.0 */
/* names.h: names of topics that only another log has. */
#ifndef BROWSE_MODEL_NAMES_H
#define BROWSE_MODEL_NAMES_H

#include <kmeta.h>

#include "job.h"

/*
 * Reads the names of topics in a log from an offset on, with those of deleted ones. The caller frees
 * them. Returns NULL if memory runs out.
 */
struct kmeta_topics *names_read(const char *path, int64_t from, struct job *job);

/* Returns "these" if they have the topic of the record, or else "others". Either may be NULL. */
const struct kmeta_topics *names_for(const struct kmeta_fields *fields,
                                     const struct kmeta_topics *these,
                                     const struct kmeta_topics *others);

#endif
