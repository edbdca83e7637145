/* SPDX-License-Identifier: Apache-2.0 */
/* listed.c: the rows that Kafka's tools list, although they are no entities of the state. */
#include "cluster/state/listed.h"

#include "cluster/state/partial.h"
#include "cluster/state/settings.h"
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
	return add_kraft_version(listed, image->quorum.kraft_version);
}

static bool add_static_voters(struct kmeta_image *listed, struct kmeta_bytes ids)
{
	const struct kmeta_schema *schema = kind_newest_schema(KMETA_VOTER);
	struct kmeta_field id = { .schema = &schema->fields[0], .span = 1 };
	const struct kmeta_fields fields = { .schema = schema, .at = &id, .count = 1 };

	for (size_t i = 0; i < ids.size / sizeof(int32_t); i++) {
		id.value.integer = ((const int32_t *)(const void *)ids.data)[i];
		if (!partial_put(listed, KMETA_VOTER, &fields, partial_values(KMETA_VOTER)))
			return false;
	}
	return true;
}

const struct kmeta_image *image_listed(const struct kmeta_image *image, enum kmeta_entity_kind kind,
                                       struct kmeta_image **made)
{
	if (kind != KMETA_FEATURE && (kind != KMETA_VOTER || image->counts[KMETA_VOTER]))
		return image;
	if (*made || !(*made = kmeta_image_new()))
		return *made;
	(*made)->moment = image->moment;
	if (!(kind == KMETA_FEATURE ? copy_features(*made, image)
	                            : add_static_voters(*made, image_voters(image))))
		image_discard(made);
	return *made;
}
