/* SPDX-License-Identifier: Apache-2.0 */
/* config_text.h: the settings of a server by name, from a server.properties or from variables. */
#ifndef KMETA_NODE_CONFIG_TEXT_H
#define KMETA_NODE_CONFIG_TEXT_H

#include "kmeta/base.h"

/* Longer lists are not checked, since their items are compared in pairs. */
enum { CONFIG_ITEMS = 64 };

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

enum config_form config_form_of(struct kmeta_bytes text);

/* Release it in any case. False: out of memory. */
KMETA_CHECKED bool config_text_take(struct config_text *text, struct kmeta_bytes from);

/* NULL: it is not set. */
const struct config_entry *config_entry(const struct config_text *text, const char *name);

/* Empty: it is not set, or a template. */
struct kmeta_bytes config_value(const struct config_text *text, const char *name);

/* Takes the text up to a character, or all of it, and trims that. */
struct kmeta_bytes config_part(struct kmeta_bytes *text, char end);

/* Compares without regard to case. */
bool config_is_word(struct kmeta_bytes a, struct kmeta_bytes b);

/* True if the value matters for the start, but is a template or too long to be checked. */
bool config_is_unchecked(const struct config_entry *entry);

void config_text_release(struct config_text *text);

#endif
