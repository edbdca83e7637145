/* SPDX-License-Identifier: Apache-2.0 */
/* filter.h: the conditions of a filter, after parsing. */
#ifndef KMETA_SELECT_FILTER_H
#define KMETA_SELECT_FILTER_H

#include <stdatomic.h>

#include "kmeta/select.h"
#include "select/needle.h"

enum { FILTER_TYPES = 64, FILTER_ID = 16, FILTER_NEEDLES = 8 };

struct ranges {
	struct kmeta_range *at;
	size_t count;
	struct kmeta_range hull;
};

/*
 * Wanted types: bits for types below FILTER_TYPES, and ranges for higher ones, which no release
 * knows.
 */
struct types {
	uint64_t metadata, control;
	struct ranges others;
	bool any;
};

struct words {
	char **at;
	size_t count;
};

struct kmeta_filter {
	struct types types, not_types;
	struct ranges offsets, times, epochs, partitions, brokers;
	struct words topics, greps;
	atomic_bool *met;        /* for each of "topics": it has matched a name, in any thread */
	struct kmeta_buffer ids; /* topics given as ids, one after the other */
	/*
	 * A needle for each of "greps". There are fewer if a word has no needle, or if there are
	 * too many words.
	 */
	struct needle needles[FILTER_NEEDLES];
	size_t needles_count;
	struct kmeta_filter *left_out; /* has the topics of "not-topic"; NULL: there are none */
	struct kmeta_range since; /* the offsets from the first wanted record on, within "offsets" */
	int64_t since_time; /* "since" is not final before a batch has reached this time; INT64_MIN: it is */
	bool control, is_empty;
};

/* The types of metadata records that the filter never takes, as bits. */
static inline uint64_t filter_refused_types(const struct kmeta_filter *f)
{
	return f->control ? UINT64_MAX
	                  : (f->types.any ? ~f->types.metadata : 0) | f->not_types.metadata;
}

/* Parses a decimal number, which may be negative. False: the text is no number, or too large. */
bool filter_decimal(const char *text, size_t size, int64_t *number);

/* True if the conditions on topics match a name, or an id whose name "topics" may know. */
bool filter_wants_topic(const struct kmeta_filter *filter, struct kmeta_bytes name);
bool filter_wants_topic_id(const struct kmeta_filter *filter, const struct kmeta_topics *topics,
                           const uint8_t *id);

/* True if "not-topic" has the name or the id, which may be NULL. */
bool filter_leaves_out(const struct kmeta_filter *filter, struct kmeta_bytes name,
                       const uint8_t *id);

bool filter_wants_broker(const struct kmeta_filter *filter, int32_t broker);

/* Applies the conditions on topics and brokers to an entity of a state. False for NULL. */
bool filter_wants_entity(const struct kmeta_filter *filter, const struct kmeta_entity *entity);

/*
 * Also refuses the records before an offset, and those before the first batch that reaches a time.
 * INT64_MIN: none. This replaces an earlier call.
 */
void filter_begin_at(struct kmeta_filter *filter, int64_t offset, int64_t time);

/* True if the batch is that first one. The reader then calls filter_begin_at() with its offset. */
static inline bool filter_begins_with(const struct kmeta_filter *f, const struct kmeta_batch *batch)
{
	return f->since_time > INT64_MIN && batch->max_timestamp >= f->since_time;
}

/* True if a record with one of these offsets may be wanted. */
bool filter_wants_offsets(const struct kmeta_filter *filter, struct kmeta_range offsets);

/* True if a value of the term "time" counts from the end of a log, as a time of day does. */
bool filter_time_needs_end(const char *value);

/* True if one of the numbers is in the ranges. They are big-endian, with 4 bytes each. */
bool filter_has_number(const struct ranges *ranges, struct kmeta_bytes numbers);

#endif
