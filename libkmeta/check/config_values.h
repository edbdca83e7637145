/* SPDX-License-Identifier: Apache-2.0 */
/* config_values.h: holds each setting of a server against its type, range and words. */
#ifndef KMETA_CHECK_CONFIG_VALUES_H
#define KMETA_CHECK_CONFIG_VALUES_H

#include <stdio.h>

#include "base/buffer.h"
#include "node/config_text.h"
#include "record/releases.h"

enum { CONFIG_FAULTS = 32 };

#define CONFIG_RELEASES RELEASES_FROM(KAFKA_PRODUCTION)

struct config_fault {
	const char *setting; /* that which must change; it may be missing */
	const char *missing; /* a setting that is not set, and may cure it; NULL: none */
	release_set refusing;
	char clause[260]; /* it follows the name of the setting */
};

/* Sets the clause of a fault, and is true. */
#define REFUSE(fault, ...) (snprintf((fault)->clause, sizeof((fault)->clause), __VA_ARGS__) > 0)

/* Begin with { 0 }. */
struct config_faults {
	struct config_fault at[CONFIG_FAULTS];
	size_t count;
};

/* Joins it to an earlier fault with the same words. */
void config_faults_add(struct config_faults *faults, const struct config_fault *fault);

/* True if a release refuses this setting for a fault that was added. */
bool config_faults_have(const struct config_faults *faults, const char *setting, int release);

/* True if a list has an empty item, which the fault then says. Java's split() drops those at the end. */
bool config_has_gap(struct kmeta_bytes list, bool also_at_end, struct config_fault *fault);

void config_check_values(const struct config_text *text, struct config_faults *faults);

/* Returns the setting that an unknown name is nearly. NULL: there is none, or it is known. */
const char *config_meant(const char *name);

/* A value in quotes for a message, cut and without controls: printf("%s", config_shown(v).at). */
struct config_shown {
	char at[72];
};
struct config_shown config_shown(struct kmeta_bytes value);

#endif
