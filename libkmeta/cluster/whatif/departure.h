/* SPDX-License-Identifier: Apache-2.0 */
/* departure.h: lists the brokers of a state, and those that leave. */
#ifndef KMETA_WHATIF_DEPARTURE_H
#define KMETA_WHATIF_DEPARTURE_H

#include "cluster/state/image.h"
#include "kmeta/whatif.h"

/* Sets of a partition's replicas are bits, by their places in its list. */
enum { MOST_REPLICAS = 64 };

struct departure_broker {
	int32_t id;
	int64_t epoch;
	char *rack; /* may be NULL */
	struct kmeta_buffer directories,
		kept; /* its log directories now, and after the departure */
	bool is_fenced, is_shutting_down, leaves;
};

struct departure {
	struct departure_broker *brokers; /* by id */
	size_t count;
	int64_t highest_level; /* of metadata.version that a broker supports */
};

/* "who" NULL: nobody leaves. Release it in any case. */
KMETA_CHECKED enum kmeta_status departure_begin(struct departure *d,
                                                const struct kmeta_image *image, const char *who,
                                                struct kmeta_finding *why);
void departure_release(struct departure *d);

struct replicas {
	size_t count;
	const struct departure_broker *brokers[MOST_REPLICAS]; /* NULL: not registered */
	uint64_t leader, isr, elr;
	uint64_t usable; /* they may lead now: active, and with their directory */
	uint64_t leaving;
};

/* FAILED: the partition has too many replicas. */
KMETA_CHECKED enum kmeta_status departure_replicas(const struct departure *d,
                                                   const struct partition *partition,
                                                   struct replicas *r, struct kmeta_finding *why);

/* The replicas that a clean election may choose once "gone" have left the ISR. The first one wins. */
static inline uint64_t replicas_electable(const struct replicas *r, uint64_t gone)
{
	return (r->isr & ~gone ? r->isr : r->elr) & r->usable & ~gone;
}

/* The leader after that, which an unclean election takes from all usable replicas. 0: none. */
static inline uint64_t replicas_next_leader(const struct replicas *r, uint64_t gone,
                                            bool is_unclean)
{
	const uint64_t electable = replicas_electable(r, gone);
	const uint64_t candidates = electable & r->leader      ? r->leader
	                            : electable || !is_unclean ? electable
	                                                       : r->usable & ~gone;

	return candidates & -candidates;
}

bool departure_elects_unclean(const struct departure *d, const struct kmeta_image *image,
                              const struct topic *topic);

#endif
