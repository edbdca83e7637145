/* SPDX-License-Identifier: Apache-2.0 */
/* releases.h: the releases of Kafka, and the levels of features that each supports. */
#ifndef KMETA_RECORD_RELEASES_H
#define KMETA_RECORD_RELEASES_H

#include "kmeta/record.h"

/* Numbered as by kmeta_release_name(). Each stands for its newest patch release. */
enum release {
	KAFKA_2_8,
	KAFKA_3_0,
	KAFKA_3_1,
	KAFKA_3_2,
	KAFKA_3_3,
	KAFKA_3_4,
	KAFKA_3_5,
	KAFKA_3_6,
	KAFKA_3_7,
	KAFKA_3_8,
	KAFKA_3_9,
	KAFKA_4_0,
	KAFKA_4_1,
	KAFKA_4_2,
	KAFKA_4_3,
	KAFKA_4_4,
	KAFKA_RELEASES,
	KAFKA_NEWEST = KAFKA_RELEASES - 1,
	KAFKA_PRODUCTION = KAFKA_3_3 /* the first in which KRaft is ready for production */
};

/* A bit for each release. */
typedef uint32_t release_set;

#define RELEASE_ONLY(release)         ((release_set)1 << (release))
#define RELEASES_UNTIL(last)          (((release_set)2 << (last)) - 1)
#define RELEASES_ALL                  RELEASES_UNTIL(KAFKA_NEWEST)
#define RELEASES_FROM(first)          (RELEASES_ALL & ~(RELEASE_ONLY(first) - 1))
#define RELEASES_BETWEEN(first, last) (RELEASES_FROM(first) & RELEASES_UNTIL(last))

/* "3.9". NULL: there is no such release. */
const char *release_series(int release);

/* Finds a release by its name, "4.3" or "4.3.1". -1: unknown. */
int release_find(const char *name);

/* True for a name such as "9.1" or "9.1.2" whose series comes after KAFKA_NEWEST. */
bool release_is_later(const char *name);

/* Consecutive releases. Both -1: none. */
struct release_range {
	int first, last;
};

/* Returns the newest consecutive releases of a set. */
struct release_range releases_range(release_set set);

/* The releases that support something: by default, and with unstable.feature.versions.enable. */
struct release_support {
	release_set stable, unstable;
};

/* Every answer to "which releases" comes from here (Kafka's QuorumFeatures). */
struct release_support releases_of_feature(struct kmeta_bytes name, int64_t level);

/* The same for the metadata.version of a state. 0: it is not set, which Kafka 3 takes as 1. */
struct release_support releases_of_level(int64_t level);

/* The releases that register with this highest metadata.version: the newest, if kmeta knows none. */
release_set releases_of_registration(int64_t highest);

/* The releases from one series to another, such as "3.3" and "4.0". */
release_set releases_named(const char *first, const char *last);

/* What a topic or a broker has if nothing is set. NULL: nothing, or there is no such setting. */
const char *release_default(int release, int64_t resource, const char *name);

/* NULL: the server.properties of the release has no such setting. */
const struct setting_rule *release_server_setting(int release, struct kmeta_bytes name);

/* The releases that have a setting for this type of resource. */
release_set releases_of_setting(int64_t resource, struct kmeta_bytes name);

/* The releases that refuse a value of a topic's setting. Sets "nearest" to the limit, if any does. */
release_set releases_refusing(struct kmeta_bytes name, struct kmeta_bytes value, double *nearest);

#endif
