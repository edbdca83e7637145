/* SPDX-License-Identifier: Apache-2.0 */
/* entity_path.h: matches the path of an entity with what a user typed or pasted. */
#ifndef KMETA_BASE_ENTITY_PATH_H
#define KMETA_BASE_ENTITY_PATH_H

#include <stdbool.h>

/* Of the number of a partition, or of a glob of numbers. */
#define PARTITION_CHARACTERS "0123456789*?[]!^-"

/* What is printed instead of a secret. */
#define SECRET_HIDDEN "[hidden]"

/* What is printed instead of the empty name that defaults have. */
#define DEFAULT_NAME "(default)"

/*
 * True if the pattern matches the path, or a path above it. A printed path matches itself, even with
 * brackets, backslashes or a hidden secret in it. "across": wildcards match slashes too.
 */
bool entity_path_matches(const char *pattern, const char *path, bool across);

/* Returns "orders" for "topics/orders", and any other word as it is. */
const char *entity_path_topic(const char *word);

#endif
