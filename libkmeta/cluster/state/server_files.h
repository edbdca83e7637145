/* SPDX-License-Identifier: Apache-2.0 */
/* server_files.h: what the server.properties of nodes say, once node/config.c has read them. */
#ifndef KMETA_STATE_SERVER_FILES_H
#define KMETA_STATE_SERVER_FILES_H

#include "kmeta/base.h"

#define AUTHORIZER          "authorizer.class.name"
#define STANDARD_AUTHORIZER "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
#define SUPER_USERS         "super.users"

enum config_form {
	CONFIG_NONE,
	CONFIG_PROPERTIES,
	CONFIG_VARIABLES, /* KAFKA_NAME, as the images of Apache and Confluent take them */
	CONFIG_OVERRIDES, /* KAFKA_CFG_NAME, which Bitnami's image writes over a complete file */
};

struct config_entry {
	const char *name;
	struct kmeta_bytes value; /* trimmed, with a NUL after it */
	int line;
	bool is_override;
	bool is_template; /* a provider or a template fills it in */
};

struct config_text {
	enum config_form form;
	struct config_entry *at; /* sorted by name; of several with one name, that which counts */
	size_t count, capacity;
	char *words; /* the memory of names and values */
};

/* A value with ${...} is for a config provider to fill in, so it counts as unknown. */
struct config {
	char *name;        /* as it was given */
	char *path;        /* absolute; NULL: it came through a pipe, or has variables */
	bool is_operand;   /* it stands for its directories, and for no others */
	int32_t node;      /* -1: unknown */
	unsigned roles;    /* bits 1 << enum kmeta_server_role; 0: unknown */
	bool lacks_broker; /* it is only a controller */
	bool has_controller;
	bool unstable;
	struct config_text text;

	/* Each with a NUL. The first one is for the metadata log. Empty: unknown. */
	struct kmeta_buffer directories;
	bool may_keep_log_apart; /* metadata.log.dir is set, and not known to be in log.dirs */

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
	} *uses;
	size_t uses_count, uses_capacity;
};

/* NULL: it is not set. */
const struct config_entry *config_entry(const struct config_text *text, const char *name);

/* Empty: it is not set, or a template. */
struct kmeta_bytes config_value(const struct config_text *text, const char *name);

/* Takes the text up to a character, or all of it, and trims that. */
struct kmeta_bytes config_part(struct kmeta_bytes *text, char end);

/* Compares without regard to case. */
bool config_is_word(struct kmeta_bytes a, struct kmeta_bytes b);

/* Reads a number like Long.parseLong(). False: it is none, or out of range. */
bool config_long(struct kmeta_bytes word, int64_t least, int64_t most, int64_t *number);

/* NULL: there is none. "configs" may be NULL. */
const struct config *configs_of_node(const struct configs *configs, int32_t node);

/*
 * Returns the next file that may count for a broker: its own; else each of another broker; else each.
 * Begin with "previous" NULL. NULL: there are no more. "configs" may be NULL, and "broker" -1.
 */
const struct config *configs_next_for(const struct configs *configs, int32_t broker,
                                      const struct config *previous);

/* The same for the active controller: each file of a controller, or else each. */
const struct config *configs_next_of_controller(const struct configs *configs,
                                                const struct config *previous);

/* Kafka stores IPv6 addresses without brackets. */
static inline struct kmeta_bytes host_without_brackets(struct kmeta_bytes host)
{
	const size_t bracket =
		host.size > 1 && host.data[0] == '[' && host.data[host.size - 1] == ']';

	return (struct kmeta_bytes){ host.data + bracket, host.size - 2 * bracket };
}

#endif
