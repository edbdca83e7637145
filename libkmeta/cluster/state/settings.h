/* SPDX-License-Identifier: Apache-2.0 */
/* settings.h: looks up the settings of topics and brokers in a state. */
#ifndef KMETA_STATE_SETTINGS_H
#define KMETA_STATE_SETTINGS_H

#include "cluster/state/image.h"
#include "cluster/state/server_files.h"
#include "core/base/buffer.h"
#include "core/record/releases.h"

#define POLICY_SETTING  "cleanup.policy"
#define TIERED_SETTING  "remote.storage.enable"
#define UNCLEAN_SETTING "unclean.leader.election.enable"

/* A recovery holds the cleaner with both lags at this value, and writes a script that releases it. */
#define LEAST_LAG_SETTING "min.compaction.lag.ms"
#define MOST_LAG_SETTING  "max.compaction.lag.ms"
#define ENDLESS_LAG       "9223372036854775807"
#define RELEASE_FILE      "release.sh"

/* Nobody chooses this retention, so the release sees every correction, also one to -1. */
#define HELD_RETENTION "9223372036854775806"

/* The held retention.bytes has nine more digits, by which a release knows its own recovery's hold. */
#define HELD_BYTES_PREFIX "9223372035"

/* The script with which a recovery checks the disks that were not its inputs. */
#define CHECK_FILE "check.sh"

/* The copy of a script that -o sh has printed. */
#define INSTALL_FILE "install.sh"

/* Returns the resource's own value, borrowed until it changes. Without "data": it has none. */
struct kmeta_bytes image_setting(const struct kmeta_image *image, int64_t type,
                                 struct kmeta_bytes resource, const char *name);

/*
 * Returns the ids of the voters as int32_t: from KRAFT_VOTERS, or else from the last election, or
 * else from a file. Empty: unknown.
 */
struct kmeta_bytes image_voters(const struct kmeta_image *image);

bool image_has_voter(const struct kmeta_image *image, int32_t id);

/* See old_settings.h. */
#define RELEASES_KEEPING_SETTINGS RELEASES_FROM(KAFKA_3_8)

/* The first that has a value counts. */
enum setting_source { SOURCE_TOPIC, SOURCE_BROKER, SOURCE_CLUSTER, SOURCE_FILE, SOURCE_DEFAULT };

/* Whom to ask for a setting. */
struct setting_scope {
	const struct kmeta_image *image; /* NULL: as if the log set nothing */
	int32_t broker;                  /* -1: one without dynamic settings of its own */
	const struct config *file;       /* may be NULL */
	int release;
};

/* Do not copy it: "text" may point into it. */
struct setting_value {
	struct kmeta_bytes text; /* without "data": null */
	enum setting_source source;
	const char *key; /* the name under which it is set */
	char digits[DIGITS_ROOM];
};

/* In place of a topic: what a topic without settings has, and a setting of the broker itself. */
#define ANY_TOPIC bytes_of("")
#define NO_TOPIC  ((struct kmeta_bytes){ 0 })

/* Finds the value that is in effect, and returns its text. Every inherited value comes from here. */
struct kmeta_bytes setting_in_effect(struct setting_scope scope, struct kmeta_bytes topic,
                                     const char *name, struct setting_value *value);

/* For a question that depends neither on the broker nor on its release. */
static inline struct setting_scope scope_of_cluster(const struct kmeta_image *image,
                                                    const struct config *file)
{
	return (struct setting_scope){ image, -1, file, KAFKA_NEWEST };
}

/* For the node of a file, which may be NULL. */
static inline struct setting_scope scope_of_file(const struct kmeta_image *image,
                                                 const struct config *file)
{
	return (struct setting_scope){ image, file ? file->node : -1, file, KAFKA_NEWEST };
}

/* True if the log, or else the file of a controller, allows a topic unclean elections. "files" may be NULL. */
bool topic_elects_unclean(const struct kmeta_image *image, const struct configs *files,
                          struct kmeta_bytes topic);

/* Gives a state the files of its servers, which it borrows. "files" may be NULL. */
void image_take_files(struct kmeta_image *image, const struct configs *files);

/* As Kafka reads a boolean. */
bool setting_is_true(struct kmeta_bytes value);

bool topic_is_tiered(const struct kmeta_image *image, struct kmeta_bytes topic);

/* "file" may be NULL. */
bool topic_is_compacted(const struct kmeta_image *image, const struct config *file,
                        struct kmeta_bytes topic);

/* The second lag is Kafka's default, so a person who stops the cleaner has no reason to set it. */
bool topic_is_held(const struct kmeta_image *image, struct kmeta_bytes topic);

/* Returns the item behind image_setting(), or NULL. */
const struct item *image_config(const struct kmeta_image *image, int64_t type,
                                struct kmeta_bytes resource, const char *name);

/* Part of the names of the four configs with which a reassignment is throttled. */
#define THROTTLED "replication.throttled."

/* True for one of those four, and for the two of them that list replicas. */
bool config_is_throttle(struct kmeta_bytes name);
bool config_lists_throttled(struct kmeta_bytes name);

#endif
