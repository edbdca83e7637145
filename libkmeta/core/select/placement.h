/* SPDX-License-Identifier: Apache-2.0 */
/*
 * placement.h: the spans of offsets in which each partition is on a chosen broker. A PARTITION_CHANGE
 * record has only the changed fields, so it does not tell by itself. Spans can be asked in any order.
 */
#ifndef KMETA_SELECT_PLACEMENT_H
#define KMETA_SELECT_PLACEMENT_H

#include "kmeta/select.h"

struct expected_topics;
struct placement;
struct ranges;

/* "brokers" is borrowed. "release" chooses the layouts, and may be NULL. NULL: out of memory. */
struct placement *placement_new(const struct ranges *brokers, const char *release);
void placement_free(struct placement *p);

/*
 * Learns what decides about the records with these offsets: from the snapshots and the log at a path,
 * or those beside a segment. It stops once it has a complete state at the last offset or later, since
 * no record can change an earlier answer. A later call reads on. False: see placement_failure().
 */
KMETA_CHECKED bool placement_read(struct placement *p, const char *path,
                                  struct kmeta_range offsets);

/* Says why a call has returned false, or why there is no placement. Returns FAILED. */
enum kmeta_status placement_failure(const struct placement *p, struct kmeta_finding *why);

/* Learns from the next batch, unless it was read. False: out of memory. */
KMETA_CHECKED bool placement_learn(struct placement *p, const struct kmeta_batch *batch);

/* Returns the offset after the records that were learned. -1: none. */
int64_t placement_end(const struct placement *p);

/* Passes over no-ops up to an end offset, so that they are not taken for missing records. */
void placement_skip(struct placement *p, int64_t end_offset);

/* Prefetches what the records of these topics will need. */
void placement_expect(const struct placement *p, const struct expected_topics *ids);

enum placed { PLACED_ELSEWHERE, PLACED_THERE, PLACED_UNKNOWN };

/*
 * Tells whether a partition is on a chosen broker just before or after a record. Partition -1: whether
 * any of the topic is, for the record that deletes it.
 */
enum placed placement_at(const struct placement *p, const struct kmeta_record *record,
                         const uint8_t *topic_id, int64_t partition);

/* Returns the offset from which no answer is PLACED_UNKNOWN. */
int64_t placement_known_from(const struct placement *p);

#endif
