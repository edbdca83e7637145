/* SPDX-License-Identifier: Apache-2.0 */
/* listed_features.c: the features as kafka-features lists them, with kraft.version. */
#include "cluster/state/listed_features.h"

#include "cluster/state/image.h"
#include "core/base/buffer.h"
#include "core/record/kind.h"

static bool add_kraft_version(struct kmeta_image *listed, int32_t level)
{
	const struct kmeta_schema *schema = kind_newest_schema(KMETA_FEATURE);
	struct kmeta_field at[] = {
		{ .schema = &schema->fields[0],
		  .span = 1,
		  .value.bytes = bytes_of("kraft.version") },
		{ .schema = &schema->fields[1], .span = 1, .value.integer = level },
	};
	const struct kmeta_fields fields = { .schema = schema, .at = at, .count = 2 };

	return level < 0 || image_put_fields(listed, KMETA_FEATURE, &fields);
}

static bool copy_features(struct kmeta_image *listed, const struct kmeta_image *image)
{
	FOR_EACH_VALUE (const struct item, item, &image->items) {
		struct item *copy;

		if (item->kind != KMETA_FEATURE)
			continue;
		copy = image_put_item(listed, KMETA_FEATURE, key_of_item(item),
		                      value_of_item(item));
		if (!copy)
			return false;
		copy->unknown = item->unknown;
	}
	listed->moment = image->moment;
	return true;
}

struct kmeta_image *image_listed_features(const struct kmeta_image *image)
{
	struct kmeta_image *listed = kmeta_image_new();

	if (listed && copy_features(listed, image) &&
	    add_kraft_version(listed, image->quorum.kraft_version))
		return listed;
	kmeta_image_free(listed);
	return NULL;
}
