/* SPDX-License-Identifier: Apache-2.0 */
/* start_rules.h: the records on which a server fails, by role and release. */
#ifndef KMETA_CHECK_START_RULES_H
#define KMETA_CHECK_START_RULES_H

#include "cluster/state/rules.h"
#include "core/base/byte_set.h"
#include "core/base/wire.h"
#include "diagnose/check/start_stops.h"

/* What a controller knows besides the image. */
struct start_rules {
	struct start_stops *stops;
	struct byte_set directories; /* of all registered brokers */
	struct byte_set acls;        /* without their ids */
	struct byte_set doubled;     /* brokers that were in the ISR of a partition twice */
	struct kmeta_fields fields;
	struct kmeta_buffer scratch;
	int32_t type; /* of the last record */
	bool failed;  /* out of memory */
};

/* Begins with an empty state, or with a copy of "from". */
void start_rules_begin(struct start_rules *s, struct start_stops *stops,
                       const struct start_rules *from);

/* An image_watch for struct start_rules: judges a record before the image applies it. */
enum kmeta_status start_rules_before(void *context, const struct replay *r);

/* A kmeta_report for struct start_rules: judges what the image found wrong with that record. */
bool start_rules_violated(void *context, const struct kmeta_finding *finding);

void start_rules_release(struct start_rules *s);

/* False for nearly all records: those of a partition whose ISR is up to three different brokers. */
static inline bool start_rules_may_object(struct start_rules *s, const struct replay *r)
{
	struct kmeta_bytes isr;

	s->type = r->record->type;
	if (!r->partition || byte_set_count(&s->doubled))
		return true;
	if (!(r->partition->state.given & 1u << PARTITION_ISR))
		return false;
	isr = r->partition->state.arrays[PARTITION_ISR];
	if (isr.size / sizeof(int32_t) == 3)
		return wire_at32(isr, 0) == wire_at32(isr, 1) ||
		       wire_at32(isr, 0) == wire_at32(isr, 2) ||
		       wire_at32(isr, 1) == wire_at32(isr, 2);
	return isr.size / sizeof(int32_t) == 2 ? wire_at32(isr, 0) == wire_at32(isr, 1)
	                                       : isr.size > sizeof(int32_t);
}

#endif
