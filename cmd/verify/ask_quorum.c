/* SPDX-License-Identifier: Apache-2.0 */
/* ask_quorum.c: follows the running quorum until it clears a start, or the time is up. */
#include "core/base/clock.h"
#include "diagnose/quorum/clearance.h"
#include "verify.h"

enum { LOOK_NANOSECONDS = 500 * 1000 * 1000 };

bool verify_ask_quorum(struct verify *v, const struct quorum *q, struct kmeta_finding *why)
{
	struct common *c = &v->common;
	const int64_t end = clock_steady() + v->patience;
	const bool had_trouble = c->trouble;
	enum clearance clearance;
	const char *copy;

	if (!clearance_is_possible(q, v->quorum, why))
		return false;
	copy = hosts_follow(c, v->quorum, clearance_cluster(q));
	if (!copy) {
		finding_set(why, KMETA_CANNOT_CONNECT,
		            "no leader of this cluster has answered, as standard error explains");
		return false;
	}
	while ((clearance = clearance_judge(q, copy, why)) == CLEARANCE_NOT_YET &&
	       clock_steady() < end && hosts_keep_up(c))
		nanosleep(&(struct timespec){ .tv_nsec = LOOK_NANOSECONDS }, NULL);
	/* A quorum that goes away is a refusal like any other. */
	c->trouble = had_trouble;
	return clearance == CLEARANCE_GIVEN;
}
