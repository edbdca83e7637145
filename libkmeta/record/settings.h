/* SPDX-License-Identifier: Apache-2.0 */
/*
 * settings.h: the settings of Kafka's topics, brokers, groups and client metrics in each release.
 */
#ifndef KMETA_RECORD_SETTINGS_H
#define KMETA_RECORD_SETTINGS_H

#include <stdint.h>

#include "kmeta/base.h"
#include "record/kind.h"

/* A setting, the type of resource that has it, and the first and last release with it. */
struct setting {
	const char *name;
	uint8_t resource; /* RESOURCE_TOPIC and so on */
	const char *first, *last;
};

/* Sorted by name. Settings of plugins and settings with the prefix of a listener are missing. */
extern const struct setting settings[];
extern const size_t settings_count;

/* The values that releases take for a number among the settings of a topic. */
struct setting_limit {
	const char *name;
	double least, most;
	const char *first, *last;
};

extern const struct setting_limit setting_limits[];
extern const size_t setting_limits_count;

/* In place of a type of resource; no record has this number. */
enum { SETTING_ANY = 256 };

/* NULL: no known release has such a setting for this kind of resource. */
const struct setting *setting_find(int64_t resource, struct kmeta_bytes name);

/*
 * Returns the name of a setting that differs in one character, of any type of resource. NULL: there
 * is none, or the name itself is a setting.
 */
const char *setting_near(struct kmeta_bytes name);

#endif
