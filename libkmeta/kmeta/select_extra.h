/* SPDX-License-Identifier: Apache-2.0 */
/* kmeta/select_extra.h: the calls of kmeta/select.h that few programs need. */

/* Before the guard, since that header includes this one at its end. */
#include <kmeta/select.h>

#ifndef KMETA_SELECT_EXTRA_H
#define KMETA_SELECT_EXTRA_H

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Topics: the names that belong to ids ---- */

/*
 * Returns the name of the topic with this id of 16 bytes; data NULL: unknown. The name is not
 * NUL-terminated. It is borrowed and valid until the next kmeta_topics_learn().
 */
KMETA_API struct kmeta_bytes kmeta_topics_name(const struct kmeta_topics *topics,
                                               const uint8_t *id);

/*
 * Gets the next of all names with its id, in no order. Set "at" to 0 before the first call. Id and
 * name are borrowed until the next kmeta_topics_learn(). False: there are no more.
 */
KMETA_API bool kmeta_topics_next(const struct kmeta_topics *topics, size_t *at,
                                 struct kmeta_bytes *id, struct kmeta_bytes *name);

/*
 * The next functions let several threads print parts of one stream in parallel. The thread that
 * reads the stream learns names ahead with kmeta_topics_foresee(). Each of the other threads has a
 * reader, which sees the names as they were at its own place in the stream.
 *
 * Returns a reader of the names in "topics". Calling kmeta_topics_learn() on the reader makes the
 * next name visible that "topics" has learned ahead. Free the reader before "topics". NULL: out of
 * memory.
 */
KMETA_CHECKED struct kmeta_topics *kmeta_topics_reader(const struct kmeta_topics *topics);

/*
 * Learns ahead from a decoded record for which kmeta_topics_wants() is true. Call
 * kmeta_topics_learn() too when the stream reaches that record. Readers may look names up
 * meanwhile.
 *
 * False: nothing was learned, because the record does more than name a new topic, or because there
 * is no room for it. No reader may then look names up between the call of kmeta_topics_learn() for
 * this record and the call for the next record.
 */
KMETA_CHECKED bool kmeta_topics_foresee(struct kmeta_topics *topics,
                                        const struct kmeta_record *record,
                                        const struct kmeta_fields *fields);

/* Returns the place after all names that were learned so far, also ahead. */
KMETA_API uint64_t kmeta_topics_end(const struct kmeta_topics *topics);

/*
 * Moves a reader to a place that kmeta_topics_end() returned: it then sees the names learned before
 * that call.
 */
KMETA_API void kmeta_topics_go(struct kmeta_topics *topics, uint64_t place);

/* ---- Filters: choosing records ---- */

/*
 * These return the partition and the broker that a record is about, as the filter terms of these names
 * match them. If a record has several brokers, this is the first one outside of an array: the leader of
 * a partition, not its replicas. False: the record has none.
 */
KMETA_API bool kmeta_fields_partition(const struct kmeta_fields *fields, int64_t *partition);
KMETA_API bool kmeta_fields_broker(const struct kmeta_fields *fields, int64_t *broker);

/*
 * Sets the ranges in the options of a source, so that the source skips batches which the filter
 * would refuse. A range is NULL if the filter has no such condition. Other options stay. The ranges
 * are borrowed from the filter until kmeta_source_open() has copied them.
 */
KMETA_API void kmeta_filter_window(const struct kmeta_filter *filter,
                                   struct kmeta_source_options *options);

/*
 * True if the filter needs the names of topics, so that the stream must be read from its beginning
 * with kmeta_topics_learn().
 */
KMETA_API bool kmeta_filter_needs_topics(const struct kmeta_filter *filter);

/* True if the filter searches lines, so that records must be printed for it. */
KMETA_API bool kmeta_filter_needs_line(const struct kmeta_filter *filter);

/* True if the filter has no conditions: it accepts every record. */
KMETA_API bool kmeta_filter_is_empty(const struct kmeta_filter *filter);

/*
 * True if this value of the term "topic" has matched a name so far, so the topic exists.
 */
KMETA_API bool kmeta_filter_has_met(const struct kmeta_filter *filter, struct kmeta_bytes topic);

#ifdef __cplusplus
}
#endif

#endif
