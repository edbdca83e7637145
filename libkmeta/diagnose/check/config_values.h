/* SPDX-License-Identifier: Apache-2.0 */
/* config_values.h: holds each setting of a server against its type, range and words. */
#ifndef KMETA_CHECK_CONFIG_VALUES_H
#define KMETA_CHECK_CONFIG_VALUES_H

#include "cluster/state/setting_values.h"
#include "core/base/buffer.h"
#include "diagnose/node/config_text.h"

enum { CONFIG_FAULTS = 32 };

#define CONFIG_RELEASES RELEASES_FROM(KAFKA_PRODUCTION)

/* Begin with { 0 }. */
struct config_faults {
	struct config_fault at[CONFIG_FAULTS];
	size_t count;
};

/* Joins it to an earlier fault with the same words. */
void config_faults_add(struct config_faults *faults, const struct config_fault *fault);

/* True if a release refuses this setting for a fault that was added. */
bool config_faults_have(const struct config_faults *faults, const char *setting, int release);

void config_check_values(const struct config_text *text, struct config_faults *faults);

#endif
