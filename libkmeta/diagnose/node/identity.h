/* SPDX-License-Identifier: Apache-2.0 */
/*
 * identity.h: reads the ids in the meta.properties above a metadata directory (Kafka's
 * MetaProperties).
 */
#ifndef KMETA_NODE_IDENTITY_H
#define KMETA_NODE_IDENTITY_H

#include "core/log/logdir.h"
#include "diagnose/node/properties.h"

struct identity {
	char *path;      /* of meta.properties; NULL: it cannot be read */
	bool is_missing; /* there is no such file */
	struct properties says;
};

/* True if a directory has a file or folder of this name. */
bool identity_has(const char *directory, const char *name);

/* True if a path ends in the name that Kafka gives to the metadata directory. */
bool identity_is_metadata(const char *path);

/* True if a directory has the metadata directory, and nothing else. */
bool identity_has_only_metadata(const char *directory);

/* Returns the log directory above a metadata directory. NULL: out of memory. */
char *identity_parent(const char *directory);

/*
 * Returns the metadata directory in a log directory. "directory" may be the metadata directory
 * itself. NULL: out of memory.
 */
char *identity_metadata(const char *directory);

/* Returns the path of a file beside a metadata directory. NULL: out of memory. */
char *identity_beside(const char *directory, const char *name);

/*
 * Reads the meta.properties beside a metadata directory. False: out of memory. Release it in any
 * case.
 */
KMETA_CHECKED bool identity_read(struct identity *identity, const char *directory);

void identity_release(struct identity *identity);

#endif
