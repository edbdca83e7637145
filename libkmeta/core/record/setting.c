/* SPDX-License-Identifier: Apache-2.0 */
/* setting.c: finds Kafka's settings by name, and corrects misspelled names. */
#include <string.h>

#include "core/base/buffer.h"
#include "core/base/search.h"
#include "core/record/settings.h"

/* The rows of every table begin with their name. */
static int order_by_setting_name(const void *row, const void *name)
{
	return kmeta_bytes_compare(bytes_of(*(const char *const *)row),
	                           *(const struct kmeta_bytes *)name);
}

const struct setting *setting_find(int64_t resource, struct kmeta_bytes name)
{
	size_t i = count_before(&name, settings, settings_count, sizeof(*settings),
	                        order_by_setting_name);

	for (; i < settings_count && bytes_are(name, settings[i].name); i++)
		if (resource == SETTING_ANY || settings[i].resource == resource)
			return &settings[i];
	return NULL;
}

const struct setting_synonym *setting_synonym(const char *name, int rank)
{
	for (size_t i = 0; i < setting_synonyms_count; i++)
		if (setting_synonyms[i].rank == rank && !strcmp(setting_synonyms[i].name, name))
			return &setting_synonyms[i];
	return NULL;
}

/* How many characters differ, up to 2. */
static int setting_distance(const char *known, struct kmeta_bytes name)
{
	int differences = 0;

	if (strlen(known) != name.size)
		return 2;
	for (size_t i = 0; i < name.size && differences < 2; i++)
		differences += (uint8_t)known[i] != name.data[i];
	return differences;
}

const char *setting_near(struct kmeta_bytes name)
{
	const char *near = NULL;

	if (setting_find(SETTING_ANY, name))
		return NULL;
	for (size_t i = 0; i < settings_count; i++)
		if (setting_distance(settings[i].name, name) == 1)
			near = settings[i].name;
	return near;
}
