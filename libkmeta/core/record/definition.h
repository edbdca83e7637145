/* SPDX-License-Identifier: Apache-2.0 */
/* definition.h: turns one of Kafka's message definitions into layouts like the built-in ones. */
#ifndef KMETA_RECORD_DEFINITION_H
#define KMETA_RECORD_DEFINITION_H

#include "core/base/table.h"
#include "kmeta/record.h"

enum { DEFINITION_VERSIONS = 64 };

struct definition {
	int16_t type;
	const char *name;
	const struct kmeta_schema *versions[DEFINITION_VERSIONS]; /* may be NULL */
};

/*
 * Reads JSON with comments, which it overwrites. The result is in the pool. It has built-in versions
 * only with "all". END: it defines no metadata record. FAILED: the message has line and cause.
 */
KMETA_CHECKED enum kmeta_status definition_read(struct definition *d, char *text, bool all,
                                                struct pool *pool, struct kmeta_finding *why);

#endif
