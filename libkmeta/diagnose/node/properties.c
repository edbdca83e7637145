/* SPDX-License-Identifier: Apache-2.0 */
/* properties.c: reads and writes the ids in meta.properties. */
#include "diagnose/node/properties.h"

#include "core/base/buffer.h"
#include "core/base/chars.h"
#include "core/print/scalar.h"

static bool take_property(const struct side_text *text, const char *name, char *value, size_t room)
{
	const bool has = side_text_property(text, name, value, room);

	if (!has)
		value[0] = '\0';
	return has;
}

void properties_take(struct properties *p, const struct side_text *text)
{
	char version[24];

	take_property(text, "version", version, sizeof(version));
	/* Kafka trims only this value. */
	p->version = side_text_natural(chars_trim(bytes_of(version)), INT32_MAX);
	p->has_node_id = take_property(text, "node.id", p->node_id, sizeof(p->node_id)) ||
	                 take_property(text, "broker.id", p->node_id, sizeof(p->node_id));
	p->node = side_text_natural(bytes_of(p->node_id), INT32_MAX);
	p->has_cluster_id = take_property(text, "cluster.id", p->cluster_id, sizeof(p->cluster_id));
	p->has_directory_id =
		take_property(text, "directory.id", p->directory_id, sizeof(p->directory_id));
}

void properties_put_uuid(struct kmeta_buffer *out, const uint8_t id[16])
{
	char text[UUID_TEXT];

	buffer_add(out, text, (size_t)(uuid_print(text, id) - text));
}

/* Appends a property with the escapes of java.util.Properties. */
static void put_property(struct kmeta_buffer *out, const char *name, const char *value)
{
	kmeta_buffer_format(out, "%s=", name);
	for (const char *at = value; *at; at++)
		kmeta_buffer_format(out, strchr("\\=:#! ", *at) ? "\\%c" : "%c", *at);
	kmeta_buffer_add(out, "\n", 1);
}

void properties_put(struct kmeta_buffer *out, const struct kmeta_node *node)
{
	kmeta_buffer_format(out, "version=1\nnode.id=%d\n", node->id);
	put_property(out, "cluster.id", node->cluster_id);
	if (!node->has_directory_id)
		return;
	kmeta_buffer_format(out, "directory.id=");
	properties_put_uuid(out, node->directory_id);
	kmeta_buffer_add(out, "\n", 1);
}
