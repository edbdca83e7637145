/* SPDX-License-Identifier: Apache-2.0 */
/* server_files.c: looks up settings in the server.properties of nodes. */
#include "cluster/state/server_files.h"

#include <stdlib.h>
#include <strings.h>

#include "core/base/buffer.h"
#include "core/base/chars.h"

struct kmeta_bytes config_part(struct kmeta_bytes *text, char end)
{
	/* The value of a config that the file lacks is NULL. */
	return text->size ? chars_trim(bytes_take_until(text, end)) : *text;
}

bool config_is_word(struct kmeta_bytes a, struct kmeta_bytes b)
{
	return a.size == b.size && !strncasecmp((const char *)a.data, (const char *)b.data, a.size);
}

bool config_long(struct kmeta_bytes word, int64_t least, int64_t most, int64_t *number)
{
	const bool negative = word.size && word.data[0] == '-';
	const bool has_sign = negative || (word.size && word.data[0] == '+');
	int64_t n = 0;

	if (word.size == has_sign)
		return false;
	/* Count downwards: the most negative number has no positive counterpart. */
	for (size_t i = has_sign; i < word.size; i++) {
		const int digit = word.data[i] - '0';

		if (digit < 0 || digit > 9 || n < (INT64_MIN + digit) / 10)
			return false;
		n = n * 10 - digit;
	}
	if (!negative && n == INT64_MIN)
		return false;
	*number = negative ? n : -n;
	return *number >= least && *number <= most;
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

static bool has_broker_role(const struct config *file)
{
	return !file->lacks_broker;
}

static bool has_controller_role(const struct config *file)
{
	return file->has_controller;
}

static const struct config *next_with_role(const struct configs *configs,
                                           bool (*has_role)(const struct config *file),
                                           const struct config *previous)
{
	bool some_has = false;

	if (!configs)
		return NULL;
	for (size_t i = 0; i < configs->count; i++)
		some_has |= has_role(&configs->at[i]);
	for (size_t i = previous ? (size_t)(previous - configs->at) + 1 : 0; i < configs->count;
	     i++)
		if (!some_has || has_role(&configs->at[i]))
			return &configs->at[i];
	return NULL;
}

const struct config *configs_next_for(const struct configs *configs, int32_t broker,
                                      const struct config *previous)
{
	const struct config *own = configs_of_node(configs, broker);

	if (own)
		return previous ? NULL : own;
	return next_with_role(configs, has_broker_role, previous);
}

const struct config *configs_next_of_controller(const struct configs *configs,
                                                const struct config *previous)
{
	return next_with_role(configs, has_controller_role, previous);
}
