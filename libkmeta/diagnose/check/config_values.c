/* SPDX-License-Identifier: Apache-2.0 */
/* config_values.c: holds each setting of a server against its type, range and words (Kafka's ConfigDef). */
#include "diagnose/check/config_values.h"

/* ---- faults ---- */

void config_faults_add(struct config_faults *faults, const struct config_fault *fault)
{
	FOR_EACH_IN (struct config_fault, f, faults)
		if (!strcmp(f->setting, fault->setting) && !strcmp(f->clause, fault->clause)) {
			f->refusing |= fault->refusing;
			return;
		}
	if (faults->count < CONFIG_FAULTS)
		faults->at[faults->count++] = *fault;
}

bool config_faults_have(const struct config_faults *faults, const char *setting, int release)
{
	FOR_EACH_IN (const struct config_fault, f, faults)
		if (f->refusing & RELEASE_ONLY(release) && !strcmp(f->setting, setting))
			return true;
	return false;
}

/* ---- all settings ---- */

void config_check_values(const struct config_text *text, struct config_faults *faults)
{
	for (const struct setting *s = settings; s < settings + settings_count; s++) {
		const struct config_entry *entry = config_entry(text, s->name);

		if (!entry || s->resource != RESOURCE_BROKER || config_is_unchecked(entry))
			continue;
		for (int release = 0; release <= KAFKA_NEWEST; release++) {
			const struct setting_rule *rule =
				release_server_setting(release, bytes_of(s->name));
			struct config_fault fault = { .setting = s->name,
				                      .refusing = RELEASE_ONLY(release) };

			if (rule && config_refuses_value(rule, entry->value, &fault))
				config_faults_add(faults, &fault);
		}
	}
}
