/* SPDX-License-Identifier: Apache-2.0 */
/* levels.h: names and prints the levels of features. */
#ifndef KMETA_BASE_LEVELS_H
#define KMETA_BASE_LEVELS_H

#include "kmeta/base.h"

#define METADATA_VERSION "metadata.version"

/* Returns "3.6-IV2". NULL: the level has no name, as those of all other features. */
const char *level_name(struct kmeta_bytes feature, int64_t level);

/* Appends " (3.6-IV2)", if the level has a name. */
void level_put_name(struct kmeta_buffer *out, struct kmeta_bytes feature, int64_t level);

/* Append "14 (3.6-IV2)", for any feature or for METADATA_VERSION. */
void level_put(struct kmeta_buffer *out, struct kmeta_bytes feature, int64_t level);
void level_put_metadata(struct kmeta_buffer *out, int64_t level);

#endif
