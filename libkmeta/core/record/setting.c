/* SPDX-License-Identifier: Apache-2.0 */
/* setting.c: finds Kafka's settings by name, and corrects misspelled names. */
#include <stdlib.h>
#include <string.h>

#include "core/base/buffer.h"
#include "core/record/settings.h"

const struct setting *setting_find(int64_t resource, struct kmeta_bytes name)
{
	size_t low = 0, high = settings_count;

	while (low < high) {
		const size_t middle = low + (high - low) / 2;

		if (kmeta_bytes_compare(bytes_of(settings[middle].name), name) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	for (; low < settings_count && !kmeta_bytes_compare(bytes_of(settings[low].name), name);
	     low++)
		if (resource == SETTING_ANY || settings[low].resource == resource)
			return &settings[low];
	return NULL;
}

static int compare_with_server_setting(const void *name, const void *row)
{
	return -kmeta_bytes_compare(bytes_of(((const struct server_setting *)row)->name),
	                            *(const struct kmeta_bytes *)name);
}

const struct server_setting *server_setting_find(struct kmeta_bytes name)
{
	const struct server_setting *s = bsearch(&name, server_settings, server_settings_count,
	                                         sizeof(*s), compare_with_server_setting);

	while (s && s > server_settings && !strcmp(s[-1].name, s->name))
		s--;
	return s;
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
