/* SPDX-License-Identifier: Apache-2.0 */
/* configs.c: decides which config values can be kept, because they cannot hold a name. */
#include <fnmatch.h>
#include <math.h>

#include "cluster/state/setting_values.h"
#include "core/base/chars.h"
#include "redact.h"

/* The config table has types only for server.properties, and for the topic configs that inherit from it. */
static const struct {
	const char *pattern;
	enum setting_type type;
	const char *words;
} untyped_configs[] = {
	{ "*.ms", SETTING_LONG, NULL },
	{ "*.bytes*", SETTING_LONG, NULL },
	{ "*.rate", SETTING_LONG, NULL },
	{ "*.limit", SETTING_LONG, NULL },
	{ "*.locks", SETTING_LONG, NULL },
	{ "*.lag", SETTING_LONG, NULL },
	{ "*.num.*", SETTING_LONG, NULL },
	{ "*.enable", SETTING_BOOLEAN, NULL },
	{ "*.disable", SETTING_BOOLEAN, NULL },
	{ "*.format.version", SETTING_DOUBLE, NULL },
	{ "*.offset.reset", SETTING_STRING, "earliest, latest" },
	{ "*.isolation.level", SETTING_STRING, "read_committed, read_uncommitted" },
};

/* Ignores range and case, so that a value that is merely too low stays too low in the copy. */
static bool fits_plain_type(enum setting_type type, const char *words, const char *value)
{
	const struct setting_rule rule = { type, SETTING_ANY_CASE, -INFINITY, INFINITY, words };
	struct config_fault ignored; /* the result is enough */

	return (type <= SETTING_DOUBLE || words) &&
	       !config_refuses_value(&rule, bytes_of(value), &ignored);
}

static bool fits_known_type(const char *name, const char *value)
{
	const struct setting_synonym *synonym = setting_synonym(name, 0);
	const struct setting *typed =
		setting_find(RESOURCE_BROKER, bytes_of(synonym ? synonym->of_broker : name));
	const struct setting_rule *rule = typed ? typed->rule : NULL;

	if (rule && fits_plain_type(rule->type, rule->words, value))
		return true;
	for (size_t i = 0; i < sizeof(untyped_configs) / sizeof(*untyped_configs); i++)
		if (!fnmatch(untyped_configs[i].pattern, name, 0))
			return fits_plain_type(untyped_configs[i].type, untyped_configs[i].words,
			                       value);
	return false;
}

bool config_is_plain(struct kmeta_bytes name, struct kmeta_bytes value)
{
	const struct setting *known = setting_find(SETTING_ANY, kmeta_setting_defined(name));
	char text[128];

	if (!known)
		return false;
	if (text_ends_with(known->name, ".throttled.replicas"))
		return bytes_have_only(value,
		                       "0123456789:,* "); /* PARTITION:BROKER, of any length */
	value = chars_trim(value);
	snprintf(text, sizeof(text), "%.*s", BYTES_ARGS(value));
	return strlen(text) == value.size && fits_known_type(known->name, text);
}
