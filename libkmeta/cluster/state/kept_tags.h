/* SPDX-License-Identifier: Apache-2.0 */
/*
 * kept_tags.h: keeps the unknown tagged fields of the record that made an entity, where the level is
 * unknown. At a known level Kafka drops them, and so does kmeta.
 */
#ifndef KMETA_STATE_KEPT_TAGS_H
#define KMETA_STATE_KEPT_TAGS_H

#include "cluster/state/image.h"

static inline bool kept_tags_are_wanted(const struct kmeta_image *image)
{
	return image->has_other_level ||
	       (image->moment.level && !kmeta_metadata_version_name(image->moment.level));
}

/* Takes the tags of a record that was applied, in place of the entity's earlier ones. */
KMETA_CHECKED enum kmeta_status kept_tags_take(struct kmeta_image *image,
                                               const struct kmeta_schema *schema,
                                               const struct kmeta_record *record,
                                               struct kmeta_finding *why);

/* False: out of memory. */
KMETA_CHECKED bool kept_tags_copy(struct kmeta_image *to, const struct kmeta_image *from);

/* Gives an entity its tags, by way of "shown", which only borrows. "key" is for scratch. */
void kept_tags_show(const struct kmeta_image *image, struct kmeta_entity *entity,
                    struct kmeta_fields *shown, struct kmeta_buffer *key);

#endif
