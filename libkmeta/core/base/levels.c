/* SPDX-License-Identifier: Apache-2.0 */
/* levels.c: names and prints the levels of features. */
#include "core/base/levels.h"

#include "core/base/buffer.h"

/*
 * The names of metadata.version levels begin with the release that introduced them (Kafka's
 * MetadataVersion).
 */
static const char *const levels[] = {
	NULL,      "3.0-IV1", "3.1-IV0", "3.2-IV0", "3.3-IV0", "3.3-IV1", "3.3-IV2",
	"3.3-IV3", "3.4-IV0", "3.5-IV0", "3.5-IV1", "3.5-IV2", "3.6-IV0", "3.6-IV1",
	"3.6-IV2", "3.7-IV0", "3.7-IV1", "3.7-IV2", "3.7-IV3", "3.7-IV4", "3.8-IV0",
	"3.9-IV0", "4.0-IV0", "4.0-IV1", "4.0-IV2", "4.0-IV3", "4.1-IV0", "4.1-IV1",
	"4.2-IV0", "4.2-IV1", "4.3-IV0", "4.4-IV0", "4.4-IV1", "4.4-IV2", "4.5-IV0",
};

enum { LEVELS = sizeof(levels) / sizeof(levels[0]) };

const char *level_name(struct kmeta_bytes feature, int64_t level)
{
	return level > 0 && level < LEVELS && bytes_are(feature, METADATA_VERSION) ? levels[level]
	                                                                           : NULL;
}

void level_put_name(struct kmeta_buffer *out, struct kmeta_bytes feature, int64_t level)
{
	const char *name = level_name(feature, level);

	if (name)
		buffer_format(out, " (%s)", name);
}

void level_put(struct kmeta_buffer *out, struct kmeta_bytes feature, int64_t level)
{
	buffer_integer(out, level);
	level_put_name(out, feature, level);
}

void level_put_metadata(struct kmeta_buffer *out, int64_t level)
{
	level_put(out, bytes_of(METADATA_VERSION), level);
}
