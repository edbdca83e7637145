/* SPDX-License-Identifier: Apache-2.0 */
/* start_stops.h: collects which roles and releases do not start from a directory, and why. */
#ifndef KMETA_CHECK_START_STOPS_H
#define KMETA_CHECK_START_STOPS_H

#include "core/base/findings.h"
#include "core/record/releases.h"
#include "kmeta/check.h"

/* The message of a doubt that is the whole verdict. */
#define START_IGNORES_COMPRESSED "Kafka ignores compressed files, so decompress them before a start"

/* A set of servers: the releases of each role. */
struct servers {
	release_set controllers, brokers;
};

/* clang-format off */
#define CONTROLLERS(releases) { (releases), 0 }
#define BROKERS(releases)     { 0, (releases) }
#define BOTH_ROLES(releases)  { (releases), (releases) }
/* clang-format on */

static inline struct servers servers_common(struct servers a, struct servers b)
{
	return (struct servers){ a.controllers & b.controllers, a.brokers & b.brokers };
}

static inline release_set servers_releases(struct servers servers)
{
	return servers.controllers | servers.brokers;
}

/* A healthy log has such reasons too, since no log is for all releases. */
static inline bool start_is_about_release(const struct kmeta_finding *reason)
{
	return reason->code == KMETA_WRONG_RELEASE || reason->code == KMETA_NEEDS_UNSTABLE ||
	       reason->code == KMETA_REFUSED_SETTING;
}

struct start_stops {
	/* Servers that start: by default, and with unstable.feature.versions.enable. */
	struct servers stable, unstable;
	/*
	 * Each reason, and the servers that it was the first to stop. KMETA_NEEDS_UNSTABLE does not
	 * stop those that have the setting. So there are two reasons at most for each server.
	 */
	struct findings reasons;
	struct servers stopped[2 * KMETA_AS_COUNT * KAFKA_RELEASES];
	/* Why the others may not start either. KMETA_SOUND: they do. */
	struct kmeta_finding doubt;
};

void start_stops_begin(struct start_stops *s);

/* Copies the reason with the name of its file, if it stops a server that still started. */
void start_stops_add(struct start_stops *s, struct servers servers,
                     const struct kmeta_finding *why);

/* Keeps the first doubt. It borrows "file". */
void start_stops_doubt(struct start_stops *s, const char *file, int64_t offset,
                       const char *message);

/*
 * Returns the reason that stopped the last of these servers. "unstable": they have the setting.
 * NULL: all of them start.
 */
const struct kmeta_finding *start_stops_reason(const struct start_stops *s, struct servers servers,
                                               bool unstable);

void start_stops_release(struct start_stops *s);

#endif
