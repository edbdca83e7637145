/* SPDX-License-Identifier: Apache-2.0 */
/* properties.h: reads and writes the ids in meta.properties (Kafka's MetaProperties). */
#ifndef KMETA_NODE_PROPERTIES_H
#define KMETA_NODE_PROPERTIES_H

#include "cluster/state/side_text.h"
#include "kmeta/node.h"

/* Texts are cut to fit. "": missing. */
/* The newest version of the file, and the message for a later one. */
enum { PROPERTIES_VERSION = 1 };
#define PROPERTIES_ARE_NEWER \
	"meta.properties has version %d, which is too new for this version of kmeta"

struct properties {
	int32_t version; /* -1: missing or no number */
	bool has_node_id, has_cluster_id, has_directory_id;
	int32_t node; /* node.id, or broker.id of a ZooKeeper broker; -1: missing, or no number */
	char node_id[24], cluster_id[128], directory_id[24];
};

void properties_take(struct properties *properties, const struct side_text *text);

/* Appends the content of the file. */
void properties_put(struct kmeta_buffer *out, const struct kmeta_node *node);

/* Appends an id as Kafka prints it. */
void properties_put_uuid(struct kmeta_buffer *out, const uint8_t id[16]);

#endif
