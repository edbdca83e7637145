/* SPDX-License-Identifier: Apache-2.0 */
/* stat_space.h: divides the bytes of each batch among the types and topics of its records. */
#ifndef KMETA_STAT_STAT_SPACE_H
#define KMETA_STAT_STAT_SPACE_H

#include "core/base/map.h"
#include "kmeta/stat.h"

/* Unlike in struct kmeta_stats, the bytes are those in the file: with headers, and compressed. */
struct share {
	struct kmeta_count count;
	int64_t weight;     /* in the current batch */
	struct share *next; /* of those with a weight */
};

struct type_share {
	struct share share;
	const struct kmeta_schema *schema; /* NULL: the records could not be decoded */
	int32_t type, version;             /* of those; -1: it is not an unknown type */
};

struct topic_share {
	struct share share;
	struct kmeta_topic_count topic; /* only its name, or else its id */
};

enum { TYPE_SHARES = 256 };

/* Begin with { 0 }. */
struct space {
	struct type_share types[TYPE_SHARES];
	size_t types_count, last_type;
	struct topic_share **topics; /* after space_finish() */
	size_t topics_count, topics_capacity;
	int64_t bytes; /* of all counted records; after space_finish() */

	struct share *open_types, *open_topics;
	int64_t weight; /* of the current batch */
	struct map by_name;
};

static inline int64_t space_weight_of(const struct kmeta_record *record)
{
	enum { RECORD_FRAME = 7 }; /* the usual bytes of a record beside its value */

	return (int64_t)record->value.size + RECORD_FRAME;
}

/* Call this for every record of the batch, since those that are not counted take their part too. */
static inline void space_weigh(struct space *s, const struct kmeta_record *record)
{
	s->weight += space_weight_of(record);
}

/* Counts a record of the current batch for its type, and returns that. */
struct share *space_count_type(struct space *s, const struct kmeta_schema *schema,
                               const struct kmeta_record *record);

/* Counts it for a topic too. The share must stay in place until the batch ends. */
void space_count_topic(struct space *s, struct share *topic, const struct kmeta_record *record);

/* Returns the bytes of the counted records. */
int64_t space_end_batch(struct space *s, int64_t bytes);

/* Returns the share of all topics with a name, or of a nameless one. NULL: out of memory. */
struct share *space_of_topic(struct space *s, const struct kmeta_topic_count *topic);

/* Compares as for qsort(): the topic with more bytes comes first, and then by name and ID. */
int space_order_topics(int64_t bytes, const struct kmeta_topic_count *topic, int64_t other_bytes,
                       const struct kmeta_topic_count *other);

/* Puts the largest shares first. */
void space_finish(struct space *s);
void space_release(struct space *s);

#endif
