/* SPDX-License-Identifier: Apache-2.0 */
/* config.h: what the settings of nodes say, and which disks they are for. */
#ifndef KMETA_NODE_CONFIG_H
#define KMETA_NODE_CONFIG_H

#include "kmeta/node.h"
#include "log/stream.h"
#include "node/config_text.h"

/* A value with ${...} is for a config provider to fill in, so it counts as unknown. */
struct config {
	char *name;      /* as it was given */
	char *path;      /* absolute; NULL: it came through a pipe, or has variables */
	bool is_operand; /* it stands for its directories, and for no others */
	int32_t node;    /* -1: unknown */
	unsigned roles;  /* bits 1 << enum kmeta_server_role; 0: unknown */
	bool unstable;
	struct config_text text;
	uint16_t min_isr; /* 0: not set */

	/* Each with a NUL. The first one is for the metadata log. Empty: unknown. */
	struct kmeta_buffer directories;

	bool lacks_voters;             /* controller.quorum.voters is not set */
	struct kmeta_buffer voters;    /* their ids as int32_t, sorted. Empty: none, or unknown */
	int32_t voter_port;            /* that of this node among them; -1: unknown */
	int32_t controller_port;       /* of its first controller listener; -1: unknown */
	struct kmeta_bytes controller; /* HOST:PORT of that, in "text". Empty: unknown */
};

/* Begin with { 0 }. */
struct configs {
	struct config *at;
	size_t count, capacity;
	struct config_use {
		char *address;
		size_t config;
	} * uses;
	size_t uses_count, uses_capacity;
};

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

/* Notes that an address is a disk of a config. False: out of memory. */
KMETA_CHECKED bool configs_use(struct configs *configs, size_t config, const char *address);

/* NULL: there is none. */
const struct config *configs_of_address(const struct configs *configs, const char *address);
const struct config *configs_of_node(const struct configs *configs, int32_t node);

/* Returns how many directories the settings of a node name. 0: they are unknown. "configs" may be NULL. */
size_t configs_count_directories(const struct configs *configs, int32_t node);

/* Returns the highest min.insync.replicas. 0: none sets it. */
uint16_t configs_min_isr(const struct configs *configs);

void configs_release(struct configs *configs);

#endif
