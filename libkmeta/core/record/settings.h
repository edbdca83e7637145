/* SPDX-License-Identifier: Apache-2.0 */
/*
 * settings.h: the settings of Kafka's topics, brokers, groups and client metrics in each release.
 */
#ifndef KMETA_RECORD_SETTINGS_H
#define KMETA_RECORD_SETTINGS_H

#include <stdint.h>

#include "core/record/kind.h"
#include "kmeta/base.h"

enum setting_type {
	SETTING_BOOLEAN,
	SETTING_SHORT,
	SETTING_INT,
	SETTING_LONG,
	SETTING_DOUBLE,
	SETTING_STRING,
	SETTING_LIST,
	SETTING_CLASS,
	SETTING_PASSWORD
};

enum {
	SETTING_FILLED = 1,   /* the value must not be empty */
	SETTING_NO_GAPS = 2,  /* nor an item of the list */
	SETTING_ANY_CASE = 4, /* of its words */
	SETTING_NOT_ZERO = 8,
	SETTING_DYNAMIC = 16 /* some release lets the log set it */
};

/* The values that a setting in server.properties takes (Kafka's ConfigDef), from 3.3 on. */
struct setting_rule {
	enum setting_type type;
	unsigned flags;
	double least, most;
	const char *words; /* the allowed ones, with commas; NULL: any */
};

/* A setting, the type of resource that has it, and the first and last release with it. */
struct setting {
	const char *name;
	uint8_t resource; /* RESOURCE_TOPIC and so on */
	const char *first, *last;
	const char *default_since;       /* NULL: the last release has no default */
	const char *default_value;       /* may be NULL */
	const struct setting_rule *rule; /* unless server_settings has another. May be NULL */
};

/* Sorted by name. Settings of plugins and settings with the prefix of a listener are missing. */
extern const struct setting settings[];
extern const size_t settings_count;

/* A rule that holds only in some releases of its setting. */
struct server_setting {
	const char *name;
	const struct setting_rule *rule;
	const char *first, *last;
};

/* Sorted by name. */
extern const struct server_setting server_settings[];
extern const size_t server_settings_count;

/* The values that releases take for a number among the settings of a topic. */
struct setting_limit {
	const char *name;
	double least, most;
	const char *first, *last;
};

extern const struct setting_limit setting_limits[];
extern const size_t setting_limits_count;

/* A default of earlier releases. Internal settings have no default. */
struct setting_default {
	const char *name;
	uint8_t resource;
	const char *value; /* may be NULL */
	const char *first, *last;
};

/* Sorted by name. */
extern const struct setting_default setting_defaults[];
extern const size_t setting_defaults_count;

/* A setting of brokers that a topic inherits. Releases before 3.3 have no list of them. */
struct setting_synonym {
	const char *name;
	int rank; /* the lowest that is set counts */
	const char *of_broker;
	int64_t unit;
	const char *first, *last;
};

/* Sorted by name and rank. */
extern const struct setting_synonym setting_synonyms[];
extern const size_t setting_synonyms_count;

/* Returns the synonym of a topic's setting that has this rank. NULL: there is none. */
const struct setting_synonym *setting_synonym(const char *name, int rank);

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
