/* SPDX-License-Identifier: Apache-2.0 */
/* known_nodes.h: remembers the nodes that have registered in a log, and their directories. */
#ifndef KMETA_CHECK_KNOWN_NODES_H
#define KMETA_CHECK_KNOWN_NODES_H

#include "core/base/byte_set.h"
#include "kmeta/state.h"

#define NEVER_REGISTERED "replica %d is in a directory that broker %d never registered"

/* Set it to { 0 }. */
struct known_nodes {
	struct byte_set keys;
};

/*
 * Add or find a node. "directory": the 16 bytes of one of its directories, or NULL for the node
 * itself. False when adding: out of memory.
 */
KMETA_CHECKED bool known_nodes_add(struct known_nodes *k, int32_t id, const uint8_t *directory);
bool known_nodes_has(const struct known_nodes *k, int32_t id, const uint8_t *directory);

/* Adds the node and directories in a registration or a change of it. False: out of memory. */
KMETA_CHECKED bool known_nodes_learn(struct known_nodes *k, const struct kmeta_fields *fields);

/* Begins again with the nodes of a state. False: out of memory. */
KMETA_CHECKED bool known_nodes_begin(struct known_nodes *k, const struct kmeta_image *image);

void known_nodes_release(struct known_nodes *k);

#endif
