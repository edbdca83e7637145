/* SPDX-License-Identifier: Apache-2.0 */
/* releases.c: the releases of Kafka, and the levels of features that each supports. */
#include "core/record/releases.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/buffer.h"
#include "core/base/chars.h"
#include "core/record/settings.h"

/*
 * The levels of metadata.version. Releases before 3.3 did not have the feature; they can read the
 * levels that later got their names.
 */
static const struct {
	const char *series;
	int16_t lowest, stable, highest;
} releases[KAFKA_RELEASES] = {
	{ "2.8", 1, 1, 1 },   { "3.0", 1, 1, 1 },   { "3.1", 1, 2, 2 },   { "3.2", 1, 3, 3 },
	{ "3.3", 1, 7, 7 },   { "3.4", 1, 8, 8 },   { "3.5", 1, 11, 11 }, { "3.6", 1, 14, 14 },
	{ "3.7", 1, 19, 20 }, { "3.8", 1, 20, 21 }, { "3.9", 1, 21, 23 }, { "4.0", 7, 25, 26 },
	{ "4.1", 7, 27, 29 }, { "4.2", 7, 29, 30 }, { "4.3", 7, 30, 31 }, { "4.4", 7, 33, 34 },
};

/* The first release that supports a feature up to a level, by rising level. */
static const struct {
	const char *name;
	int64_t level;
	enum release stable, unstable;
} features[] = {
	{ "eligible.leader.replicas.version", 1, KAFKA_4_0, KAFKA_4_0 },
	{ "group.version", 1, KAFKA_4_0, KAFKA_4_0 },
	{ "kraft.version", 1, KAFKA_3_9, KAFKA_3_9 },
	{ "share.version", 1, KAFKA_4_1, KAFKA_4_1 },
	{ "share.version", 2, KAFKA_4_4, KAFKA_4_4 },
	{ "streams.version", 1, KAFKA_4_2, KAFKA_4_1 },
	{ "transaction.version", 2, KAFKA_4_0, KAFKA_3_9 },
};

const char *release_series(int release)
{
	return release >= 0 && release < KAFKA_RELEASES ? releases[release].series : NULL;
}

int release_find(const char *name)
{
	for (int i = 0; i < KAFKA_RELEASES; i++) {
		const size_t size = strlen(releases[i].series);

		if (!strncmp(name, releases[i].series, size) && (!name[size] || name[size] == '.'))
			return i;
	}
	return -1;
}

/* -1: the name does not begin with a series. */
static int64_t number_of_series(const char *name)
{
	char major[4], minor[4], next = '.';

	if (sscanf(name, "%3[0-9].%3[0-9]%c", major, minor, &next) < 2 || next != '.')
		return -1;
	return strtol(major, NULL, 10) * 1000 + strtol(minor, NULL, 10);
}

bool release_is_later(const char *name)
{
	return number_of_series(name) > number_of_series(releases[KAFKA_NEWEST].series);
}

struct release_range releases_range(release_set set)
{
	int first, last = KAFKA_NEWEST;

	while (last >= 0 && !(set & RELEASE_ONLY(last)))
		last--;
	for (first = last; first > 0 && set & RELEASE_ONLY(first - 1);)
		first--;
	return (struct release_range){ first, last };
}

static struct release_support of_metadata_version(int64_t level)
{
	struct release_support support = { 0 };

	for (int i = 0; i < KAFKA_RELEASES; i++) {
		if (level >= releases[i].lowest && level <= releases[i].stable)
			support.stable |= RELEASE_ONLY(i);
		if (level >= releases[i].lowest && level <= releases[i].highest)
			support.unstable |= RELEASE_ONLY(i);
	}
	return support;
}

struct release_support releases_of_feature(struct kmeta_bytes name, int64_t level)
{
	if (bytes_are(name, "metadata.version"))
		return of_metadata_version(level);
	/* Every release accepts that a feature is off, also one that it does not know. */
	if (!level)
		return (struct release_support){ RELEASES_ALL, RELEASES_ALL };
	for (size_t i = 0; level > 0 && i < sizeof(features) / sizeof(features[0]); i++)
		if (bytes_are(name, features[i].name) && level <= features[i].level)
			return (struct release_support){ RELEASES_FROM(features[i].stable),
				                         RELEASES_FROM(features[i].unstable) };
	return (struct release_support){ 0 };
}

struct release_support releases_of_level(int64_t level)
{
	return of_metadata_version(level ? level : 1);
}

release_set releases_of_registration(int64_t highest)
{
	int release = KAFKA_NEWEST;

	if (highest < releases[KAFKA_3_3].stable)
		return RELEASES_UNTIL(KAFKA_3_2);
	while (releases[release].stable > highest)
		release--;
	return RELEASE_ONLY(release);
}

release_set releases_named(const char *first, const char *last)
{
	return RELEASES_BETWEEN(release_find(first), release_find(last));
}

const char *release_default(int release, int64_t resource, const char *name)
{
	const struct setting *s = setting_find(resource, bytes_of(name));

	if (s && s->default_since && release >= release_find(s->default_since) &&
	    release <= release_find(s->last))
		return s->default_value;
	for (const struct setting_default *d = setting_defaults;
	     d < setting_defaults + setting_defaults_count; d++)
		if (d->resource == resource && *d->name == *name && !strcmp(d->name, name) &&
		    release >= release_find(d->first) && release <= release_find(d->last))
			return d->value;
	return NULL;
}

const struct setting_rule *release_server_setting(int release, struct kmeta_bytes name)
{
	const struct setting *s = setting_find(RESOURCE_BROKER, name);

	if (!s || release < KAFKA_3_3 ||
	    !(releases_named(s->first, s->last) & RELEASE_ONLY(release)))
		return NULL;
	for (size_t i = 0; i < server_settings_count; i++) {
		const struct server_setting *some = &server_settings[i];

		if (!strcmp(some->name, s->name) &&
		    releases_named(some->first, some->last) & RELEASE_ONLY(release))
			return some->rule;
	}
	return s->rule;
}

release_set releases_of_setting(int64_t resource, struct kmeta_bytes name)
{
	const struct setting *setting = setting_find(resource, name);
	const int first = setting ? release_find(setting->first) : -1;
	const int last = setting ? release_find(setting->last) : -1;

	return first < 0 || last < 0 ? 0 : RELEASES_BETWEEN(first, last);
}

/* Reads digits with a sign and a fraction; strtod() would depend on the locale. */
static bool take_decimal(struct kmeta_bytes text, double *number)
{
	const bool is_negative = text.size && *text.data == '-';
	double unit = 0;

	*number = 0;
	for (size_t i = is_negative; i < text.size; i++) {
		const int digit = text.data[i] - '0';

		if (text.data[i] == '.' && unit == 0)
			unit = 1;
		else if (digit < 0 || digit > 9)
			return false;
		else
			*number = unit > 0 ? *number + digit * (unit /= 10) : *number * 10 + digit;
	}
	*number = is_negative ? -*number : *number;
	return text.size > is_negative && text.size < 32;
}

release_set releases_refusing(struct kmeta_bytes name, struct kmeta_bytes value, double *nearest)
{
	release_set refusing = 0;
	double number;

	if (!take_decimal(chars_trim(value), &number))
		return 0;
	for (const struct setting_limit *l = setting_limits;
	     l < setting_limits + setting_limits_count; l++)
		if ((number < l->least || number > l->most) && bytes_are(name, l->name)) {
			refusing |= releases_named(l->first, l->last);
			*nearest = number < l->least ? l->least : l->most;
		}
	return refusing;
}
