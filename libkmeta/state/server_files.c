/* SPDX-License-Identifier: Apache-2.0 */
/* server_files.c: looks up settings in the server.properties of nodes. */
#include "state/server_files.h"

#include <stdlib.h>

#include "base/buffer.h"
#include "base/chars.h"

struct kmeta_bytes config_part(struct kmeta_bytes *text, char end)
{
	struct kmeta_bytes part = *text;
	const uint8_t *at;

	/* The value of a config that the file lacks is NULL. */
	if (!text->size)
		return part;
	at = memchr(text->data, end, text->size);
	if (at)
		part.size = (size_t)(at - text->data);
	text->data += part.size + (at != NULL);
	text->size -= part.size + (at != NULL);
	return chars_trim(part);
}

static int compare_with_entry(const void *name, const void *entry)
{
	return strcmp(name, ((const struct config_entry *)entry)->name);
}

const struct config_entry *config_entry(const struct config_text *text, const char *name)
{
	return text->count
	               ? bsearch(name, text->at, text->count, sizeof(*text->at), compare_with_entry)
	               : NULL;
}

struct kmeta_bytes config_value(const struct config_text *text, const char *name)
{
	const struct config_entry *entry = config_entry(text, name);

	return entry && !entry->is_template ? entry->value : bytes_of("");
}

const struct config *configs_of_node(const struct configs *configs, int32_t node)
{
	for (size_t i = 0; configs && node >= 0 && i < configs->count; i++)
		if (configs->at[i].node == node)
			return &configs->at[i];
	return NULL;
}

const struct config *configs_next_for(const struct configs *configs, int32_t broker,
                                      const struct config *previous)
{
	const struct config *own = configs_of_node(configs, broker);
	bool has_broker = false;

	if (own || !configs)
		return previous ? NULL : own;
	for (size_t i = 0; i < configs->count; i++)
		has_broker |= !configs->at[i].lacks_broker;
	for (size_t i = previous ? (size_t)(previous - configs->at) + 1 : 0; i < configs->count;
	     i++)
		if (!has_broker || !configs->at[i].lacks_broker)
			return &configs->at[i];
	return NULL;
}
