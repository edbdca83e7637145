/* SPDX-License-Identifier: Apache-2.0 */
/* setting_values.h: holds one value, of a file or of the log, against the type, range and words of its config. */
#ifndef KMETA_STATE_SETTING_VALUES_H
#define KMETA_STATE_SETTING_VALUES_H

#include <stdio.h>

#include "core/record/releases.h"
#include "core/record/settings.h"

struct config_fault {
	const char *setting; /* that which must change; it may be missing */
	const char *missing; /* a setting that is not set, and may cure it; NULL: none */
	release_set refusing;
	char clause[260]; /* it follows the name of the setting */
};

/* Sets the clause of a fault, and is true. */
#define REFUSE(fault, ...) (snprintf((fault)->clause, sizeof((fault)->clause), __VA_ARGS__) > 0)

/* True if a list has an empty item, which the fault then says. Java's split() drops those at the end. */
bool config_has_gap(struct kmeta_bytes list, bool also_at_end, struct config_fault *fault);

/* True if Kafka refuses the value, which is trimmed and has a NUL after it. The fault says why. */
bool config_refuses_value(const struct setting_rule *s, struct kmeta_bytes value,
                          struct config_fault *fault);

/* True if a broker ignores this dynamic config, which a controller stores unchecked. */
bool config_is_ignored(int release, struct kmeta_bytes name, struct kmeta_bytes value,
                       struct config_fault *fault);

/*
 * True if Kafka parses both values of a config to the same setting. A value without "data" equals only
 * another such. Those of an unknown config, and invalid ones, are compared as they were typed.
 */
bool config_values_equal(int64_t resource, struct kmeta_bytes name, struct kmeta_bytes a,
                         struct kmeta_bytes b);

/* True if each item of the list "part" is in the list "whole". */
bool config_list_is_within(struct kmeta_bytes part, struct kmeta_bytes whole);

/* Returns the setting that an unknown name is nearly. NULL: there is none, or it is known. */
const char *config_meant(const char *name);

/* A value in quotes for a message, cut and without controls: printf("%s", config_shown(v).at). */
struct config_shown {
	char at[72];
};
struct config_shown config_shown(struct kmeta_bytes value);

#endif
