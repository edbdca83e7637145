/* SPDX-License-Identifier: Apache-2.0 */
/* config.h: what the settings of nodes say, and which disks they are for. */
#ifndef KMETA_NODE_CONFIG_H
#define KMETA_NODE_CONFIG_H

#include "core/log/stream.h"
#include "diagnose/node/config_text.h"
#include "kmeta/node.h"

/* True for a regular file that has the settings of a server. */
bool config_is_at(const char *path);

/* The same for a stream, of which it takes nothing away. */
bool config_is_in(struct stream *s);

/* Does the same as configs_read() for an open stream. */
KMETA_CHECKED enum kmeta_status configs_take(struct configs *configs, struct stream *s,
                                             bool is_operand, struct kmeta_finding *why);

/* Adds a file or a pipe as the last one. FAILED: it cannot be read, or has no such settings. */
KMETA_CHECKED enum kmeta_status configs_read(struct configs *configs, const char *path,
                                             bool is_operand, struct kmeta_finding *why);

/* Returns the directory after "previous", or the first one for NULL. NULL: there are no more. */
const char *config_next_directory(const struct config *config, const char *previous);

/* True if it has controller.quorum.bootstrap.servers in place of the voters. "config" may be NULL. */
bool config_is_for_dynamic_quorum(const struct config *config);

/* Notes that an address is a disk of a config. False: out of memory. */
KMETA_CHECKED bool configs_use(struct configs *configs, size_t config, const char *address);

/* NULL: there is none. */
const struct config *configs_of_address(const struct configs *configs, const char *address);

/* Returns how many directories the settings of a node name. 0: they are unknown. "configs" may be NULL. */
size_t configs_count_directories(const struct configs *configs, int32_t node);

void configs_release(struct configs *configs);

#endif
