/* SPDX-License-Identifier: Apache-2.0 */
/* brokers_down.c: names the fenced brokers of a state. */
#include "brokers_down.h"

#include "cluster/state/walk.h"
#include "core/print/names.h"
#include "core/record/decode.h"

size_t brokers_down_put(struct kmeta_buffer *out, const struct kmeta_image *image,
                        size_t most_named)
{
	struct node_set down = { 0 };
	struct kmeta_finding why;
	enum kmeta_status status;
	size_t count;

	FOR_EACH_ENTITY (entity, image, KMETA_BROKER, &status, &why)
		if (fields_integer(entity.fields, "fenced", 0))
			node_set_add(&down, (int32_t)fields_integer(entity.fields, "brokerId", -1));
	out->failed |= status != KMETA_OK || down.ids.failed;
	count = node_set_count(&down);
	if (count > most_named)
		kmeta_buffer_format(out, "%zu brokers", count);
	else if (count)
		node_set_put(out, "broker", &down);
	node_set_release(&down);
	return count;
}
