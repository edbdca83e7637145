/* SPDX-License-Identifier: Apache-2.0 */
/* events_stop.h: tells whether a fenced broker was shut down or failed. */
#ifndef KMETA_EVENTS_EVENTS_STOP_H
#define KMETA_EVENTS_EVENTS_STOP_H

#include "cluster/events/events_rules.h"
#include "core/log/splice.h"

/* A second reader of the log, which stays ahead of the story. Set the first two members. */
struct stop_search {
	const char *path;
	const struct splice *splice; /* read instead of the path; may be NULL */

	struct kmeta_source *source;
	bool has_begun; /* any later batch before the first wanted one is misplaced */
	bool is_over;
	bool failed; /* out of memory */
	/* The records about registrations that it has passed. */
	struct registration_change *changes;
	size_t count, capacity;
	size_t first;   /* the first of these that the story has not reached */
	int64_t latest; /* the highest time since the last of these */
	struct kmeta_fields fields;
};

/*
 * True if the broker was shut down. If it leads no partition, the controller fences it at once,
 * with the same record as for missing heartbeats
 * (BrokerHeartbeatManager.calculateNextBrokerState()). But it fences a stopped broker a second time
 * when its heartbeats end. "known" is the dialect so far. Ask by rising offset.
 */
bool stop_search_finds(struct stop_search *s, const struct kmeta_dialect *known,
                       const struct event_record *r);
void stop_search_release(struct stop_search *s);

#endif
