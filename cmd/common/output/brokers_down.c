/* SPDX-License-Identifier: Apache-2.0 */
/* brokers_down.c: names the fenced brokers of a state. */
#include "brokers_down.h"

#include "core/print/names.h"
#include "core/record/decode.h"

size_t brokers_down_put(struct kmeta_buffer *out, const struct kmeta_image *image,
                        size_t most_named)
{
	struct node_set down = { 0 };
	struct kmeta_walk *walk = NULL;
	struct kmeta_entity entity;
	struct kmeta_finding why;
	enum kmeta_status status = kmeta_walk_open_kind(&walk, image, KMETA_BROKER, NULL, 0, &why);
	size_t count;

	while (status == KMETA_OK && (status = kmeta_walk_next(walk, &entity, &why)) == KMETA_OK)
		if (fields_integer(entity.fields, "fenced", 0))
			node_set_add(&down, (int32_t)fields_integer(entity.fields, "brokerId", -1));
	kmeta_walk_close(walk);
	out->failed |= status != KMETA_END;
	count = node_set_count(&down);
	if (count > most_named)
		kmeta_buffer_format(out, "%zu brokers", count);
	else if (count)
		node_set_put(out, "broker", &down);
	node_set_release(&down);
	return count;
}
