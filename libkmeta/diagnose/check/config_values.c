/* SPDX-License-Identifier: Apache-2.0 */
/* config_values.c: holds each setting of a server against its type, range and words (Kafka's ConfigDef). */
#include "diagnose/check/config_values.h"

#include "core/base/near.h"

/* ---- faults ---- */

void config_faults_add(struct config_faults *faults, const struct config_fault *fault)
{
	for (struct config_fault *f = faults->at; f < faults->at + faults->count; f++)
		if (!strcmp(f->setting, fault->setting) && !strcmp(f->clause, fault->clause)) {
			f->refusing |= fault->refusing;
			return;
		}
	if (faults->count < CONFIG_FAULTS)
		faults->at[faults->count++] = *fault;
}

bool config_faults_have(const struct config_faults *faults, const char *setting, int release)
{
	for (const struct config_fault *f = faults->at; f < faults->at + faults->count; f++)
		if (f->refusing & RELEASE_ONLY(release) && !strcmp(f->setting, setting))
			return true;
	return false;
}

/* ---- all settings ---- */

void config_check_values(const struct config_text *text, struct config_faults *faults)
{
	for (const struct server_setting *s = server_settings;
	     s < server_settings + server_settings_count; s++) {
		const struct config_entry *entry = config_entry(text, s->name);
		struct config_fault fault = { .setting = s->name };

		if (!entry || config_is_unchecked(entry) ||
		    !config_refuses_value(s, entry->value, &fault))
			continue;
		fault.refusing = releases_named(s->first, s->last);
		config_faults_add(faults, &fault);
	}
}

const char *config_meant(const char *name)
{
	/* Few short names are so near to a setting by chance. */
	enum { LONG_NAME = 16 };
	char plain[NEAR_BYTES];
	size_t size = 0;
	struct near near;

	if (setting_find(SETTING_ANY, bytes_of(name)))
		return NULL;
	/* An editor may have put a byte order mark before the first name. */
	for (; *name && size < sizeof(plain); name++)
		if ((uint8_t)*name <= '~')
			plain[size++] = (char)(*name == '_' || *name == '-' ? '.' : *name);
	near_begin(&near, plain, size);
	for (size_t i = 0; i < server_settings_count; i++) {
		const size_t known = strlen(server_settings[i].name);

		if (known + 2 >= size && known <= size + 2)
			near_add(&near, server_settings[i].name, known);
	}
	if (!near.count || near.kept->distance > 1 + (size >= LONG_NAME))
		return NULL;
	return setting_find(RESOURCE_BROKER, (struct kmeta_bytes){ (const uint8_t *)near.kept->text,
	                                                           near.kept->size })
	        ->name;
}
