/* SPDX-License-Identifier: Apache-2.0 */
/* config_rules.h: holds the settings of a server against each other. */
#ifndef KMETA_CHECK_CONFIG_RULES_H
#define KMETA_CHECK_CONFIG_RULES_H

#include "diagnose/check/config_values.h"

/* Adds the faults of single values, and then those of the rules, for each of CONFIG_RELEASES. */
void config_find_faults(const struct config_text *text, struct config_faults *faults);

#endif
