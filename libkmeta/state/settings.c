/* SPDX-License-Identifier: Apache-2.0 */
/* settings.c: looks up the settings of topics and brokers in a state. */
#include "state/settings.h"

#include <strings.h>

#include "base/buffer.h"
#include "base/chars.h"
#include "base/wire.h"
#include "record/kind.h"

/* A CONFIG_RECORD has the type of the resource, its name, and the name and value of the setting. */
struct kmeta_bytes image_setting(const struct kmeta_image *image, int64_t type,
                                 struct kmeta_bytes resource, const char *name)
{
	const struct resource *all = image_resource(image, type, resource);

	for (const struct item *item = all ? all->first : NULL; item; item = item->next) {
		struct wire w = wire_over(item->value, item->value_size);

		wire_take(&w, IMAGE_FRAME + 1);
		wire_compact(&w);
		if (bytes_are(wire_compact(&w), name))
			return wire_compact(&w);
	}
	return (struct kmeta_bytes){ 0 };
}

bool setting_is_true(struct kmeta_bytes value)
{
	value = value.data ? chars_trim(value) : value;
	return value.size == strlen("true") &&
	       !strncasecmp((const char *)value.data, "true", value.size);
}

bool topic_is_tiered(const struct kmeta_image *image, struct kmeta_bytes topic)
{
	return setting_is_true(image_setting(image, RESOURCE_TOPIC, topic, TIERED_SETTING));
}

bool topic_is_held(const struct kmeta_image *image, struct kmeta_bytes topic)
{
	return bytes_are(image_setting(image, RESOURCE_TOPIC, topic, LEAST_LAG_SETTING),
	                 ENDLESS_LAG) &&
	       bytes_are(image_setting(image, RESOURCE_TOPIC, topic, MOST_LAG_SETTING),
	                 ENDLESS_LAG);
}
