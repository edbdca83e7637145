/* SPDX-License-Identifier: Apache-2.0 */
/* configured.c: says what the settings of the servers know that the state does not. */
#include "cluster/state/settings.h"
#include "cluster/state/side_text.h"
#include "repair/recovery/recovery.h"

const struct config *recovery_broker_config(const struct recovery *s, const struct config *previous)
{
	for (size_t n = previous ? (size_t)(previous - s->asked->configs->at) + 1 : 0;
	     s->asked->configs && n < s->asked->configs->count; n++)
		if (s->asked->configs->at[n].roles & 1u << KMETA_AS_BROKER)
			return &s->asked->configs->at[n];
	return NULL;
}

int32_t recovery_configured_number(const struct recovery *s, const char *name)
{
	int64_t number;

	for (const struct config *at = NULL; (at = recovery_broker_config(s, at)) != NULL;)
		if (config_long(config_value(&at->text, name), 1, INT32_MAX, &number))
			return (int32_t)number;
	return 0;
}

enum configured recovery_configured_switch(const struct recovery *s, const char *name)
{
	bool has_on = false, has_off = false;

	for (const struct config *at = NULL; (at = recovery_broker_config(s, at)) != NULL;) {
		const struct config_entry *entry = config_entry(&at->text, name);

		if (entry ? entry->is_template : at->text.form == CONFIG_OVERRIDES)
			continue;
		has_on |= entry && setting_is_true(entry->value);
		has_off |= !entry || !setting_is_true(entry->value);
	}
	return has_on && has_off ? CONFIGURED_BOTH
	       : has_on          ? CONFIGURED_ON
	       : has_off         ? CONFIGURED_OFF
	                         : CONFIGURED_UNKNOWN;
}
