/* SPDX-License-Identifier: Apache-2.0 */
/*
 * alter.h: writes a script with the calls of Kafka's own tools that take a running cluster from one
 * state to another.
 */
#ifndef KMETA_ALTER_ALTER_H
#define KMETA_ALTER_ALTER_H

#include "core/base/byte_set.h"
#include "kmeta/state.h"

struct alter_options {
	const char *title;      /* a line on what the script is for */
	const char *cluster_id; /* of the running cluster; NULL: unknown */
	const char *log; /* it has both states, and tells when each change was made; may be NULL */
	bool releases_hold; /* so no change is harmless, and the script lists topics instead of changes */
	int64_t configs_time; /* of the values that such a script restores; 0 or less: unknown */
	const struct byte_set
		*guessed;     /* its topics that are only assumed to be compacted; may be NULL */
	bool by_name;         /* two clusters: topics of the same name are the same */
	bool shows_secrets;   /* the script may have passwords */
	unsigned kinds;       /* bits of the kinds of entities to change; 0: all */
	kmeta_wanted *wanted; /* false: as if that state did not have the entity. NULL: all */
	void *context;
};

struct alter_script {
	struct kmeta_buffer text;
	struct kmeta_buffer limits; /* what it cannot do, a line each; "text" has them at its top */
	struct kmeta_buffer
		widening; /* the calls that widen a right or add partitions, a line each */
	size_t calls;
	size_t risks; /* changes of settings that may need consent */
};

/*
 * "from" is the state of the running cluster. Begin with { 0 }, and release the script in any case.
 * FAILED: a state is only partly known, or memory ran out.
 */
KMETA_CHECKED enum kmeta_status alter_write(struct alter_script *script,
                                            const struct kmeta_image *from,
                                            const struct kmeta_image *to,
                                            const struct alter_options *options,
                                            struct kmeta_finding *why);
void alter_release(struct alter_script *script);

/* The settings of two states, which it borrows. NULL: out of memory. */
struct alter_comparison;
struct alter_comparison *alter_compare(const struct kmeta_image *from,
                                       const struct kmeta_image *to);

/* True if a topic may keep fewer records in the second, by its own values or by those it inherits. */
bool alter_may_cost_records(struct alter_comparison *c, struct kmeta_bytes topic);

/* Takes NULL too. False: memory ran out at some time. */
KMETA_CHECKED bool alter_end_comparison(struct alter_comparison *c);

/*
 * True if a new value of a topic's setting may delete records that were not due to go. A value
 * without "data" is not known.
 */
bool alter_may_delete(struct kmeta_bytes name, struct kmeta_bytes before, struct kmeta_bytes after);

/* Returns the --entity-type of kafka-configs for a kind of resource. NULL: it has none. */
const char *alter_entity_type(int64_t resource);

#endif
