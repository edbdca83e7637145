/* SPDX-License-Identifier: Apache-2.0 */
/* filter.h: the conditions of a filter after parsing, and the one predicate that judges a subject by them. */
#ifndef KMETA_SELECT_FILTER_H
#define KMETA_SELECT_FILTER_H

#include "core/select/needle.h"
#include "core/select/placement.h"
#include "core/select/topic_word.h"
#include "kmeta/select.h"

enum { FILTER_TYPES = 64, FILTER_NEEDLES = 8 };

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

/* What a filter has met, in any thread. */
struct filter_tally {
	_Atomic int64_t only_id,
		only_name;           /* records that could not be judged, since a name is unknown */
	_Atomic int64_t no_replicas; /* the same, since the replicas of their partition are */
	_Atomic int64_t hidden,
		no_field; /* the same, since a compared value is hidden or unknown */
	_Atomic int64_t first_only_id, last_only_id; /* the offsets of those in "only_id" */
	_Atomic bool has_snapshot; /* so only the names of deleted topics are unknown */
};

struct kmeta_filter {
	unsigned time_needs; /* see window_range_needs() */
	struct types types, not_types;
	struct ranges offsets, times, epochs, partitions, brokers;
	struct topic_words topics, not_topics;
	bool names_partitions;  /* one of these words does */
	bool omits_shared_acls; /* those that apply to a wanted topic by a prefix or "*" */
	struct filter_tally *tally;
	struct placement *placement; /* of "brokers"; NULL: a record counts only if it names one */
	struct words greps;
	/* What those of "greps" stand for that are whole names of types, or IDs of topics. */
	struct types grep_types;
	struct topic_words grep_ids;
	/*
	 * A needle for each of "greps". There are fewer if a word has no needle, or if there are
	 * too many words.
	 */
	struct needle needles[FILTER_NEEDLES];
	size_t needles_count;
	struct kmeta_range
		since; /* the offsets from the first wanted record on, within "offsets" */
	int64_t since_time; /* "since" is not final before a batch has reached this time; INT64_MIN: it is */
	bool control, is_empty;
};

/* The types of metadata records that the filter never takes, as bits. */
static inline uint64_t filter_refused_types(const struct kmeta_filter *f)
{
	return f->control ? UINT64_MAX
	                  : (f->types.any ? ~f->types.metadata : 0) | f->not_types.metadata;
}

static inline bool filter_refuses_no_ops(const struct kmeta_filter *f)
{
	return f->topics.count || f->partitions.count || f->brokers.count ||
	       filter_refused_types(f) >> KMETA_NO_OP_RECORD & 1;
}

/* Parses a decimal number, which may be negative. False: the text is no number, or too large. */
bool filter_decimal(const char *text, size_t size, int64_t *number);

/* The predicate: judges a subject by the conditions on topics, partitions and brokers. */
bool filter_judge(const struct kmeta_filter *filter, const struct subject *subject,
                  struct topic_names names);

/* Its part for the conditions on topics. */
bool filter_judge_topic(const struct kmeta_filter *f, const struct subject *s,
                        struct topic_names names);

/* The same by the topic alone. False: no partition and no config of the topic is wanted. */
bool filter_wants_topic(const struct kmeta_filter *filter, struct kmeta_bytes name,
                        const uint8_t *id, struct topic_names names);

/* Counts a subject that cannot be judged for sure. Call it only where names may be missing. */
void filter_count_unjudged(const struct kmeta_filter *filter, const struct subject *subject,
                           struct topic_names names);

/* Returns how many were counted. */
int64_t filter_unjudged(const struct kmeta_filter *filter);

/* Appends how many were counted, and what to give instead, and forgets them. False: there were none. */
bool filter_put_unjudged(const struct kmeta_filter *filter, struct kmeta_buffer *out);

/*
 * Lets the filter follow the partitions of its brokers through the log at a path, for these offsets. This
 * replaces an earlier call. A reader of a pipe or of later records calls filter_learn(). False: see
 * placement_failure().
 */
KMETA_CHECKED bool filter_follow_brokers(struct kmeta_filter *filter, const char *path,
                                         const char *release, struct kmeta_range offsets);

/* Takes each batch before its records are judged. False: out of memory. */
static inline bool filter_learn(const struct kmeta_filter *filter, const struct kmeta_batch *batch)
{
	return !filter->placement || placement_learn(filter->placement, batch);
}

/* Does the same as kmeta_filter_fields(), and follows brokers. "record" may be NULL. */
bool filter_wants_fields(const struct kmeta_filter *filter, const struct kmeta_topics *topics,
                         const struct kmeta_record *record, const struct kmeta_fields *fields);

/* False: filter_wants_fields() will not count the record as one that it cannot judge. */
bool filter_may_doubt(const struct kmeta_filter *filter, const struct kmeta_topics *topics,
                      const struct kmeta_record *record, const struct kmeta_fields *fields);

/* LINE_LACKS_NAME: the line might match if the name of its topic were known. */
enum line_match : uint8_t { LINE_DIFFERS, LINE_LACKS_NAME, LINE_MATCHES };

/* Does the same as filter_wants_line(), but counts nothing. */
enum line_match filter_judge_line(const struct kmeta_filter *filter,
                                  const struct kmeta_topics *topics,
                                  const struct kmeta_record *record,
                                  const struct kmeta_fields *fields, struct kmeta_bytes text);

/* Judges a record by "greps". "text" is its line as a pipe gets it. "fields" NULL: it was not decoded. */
bool filter_wants_line(const struct kmeta_filter *filter, const struct kmeta_topics *topics,
                       const struct kmeta_record *record, const struct kmeta_fields *fields,
                       struct kmeta_bytes text);

/* True if one of "greps" is the name of the record's type. */
bool filter_greps_type(const struct kmeta_filter *filter, const struct kmeta_record *record);

/* Returns a word as a line of text has it, which the caller frees. NULL: out of memory. */
char *filter_word_as_printed(const char *word);

/* True if a field has one of the brokers, or the record is a config of one. */
bool filter_names_broker(const struct ranges *brokers, const struct kmeta_fields *fields);

bool filter_wants_broker(const struct kmeta_filter *filter, int32_t broker);

/* Judges an entity of a state, which may be NULL. */
bool filter_wants_entity(const struct kmeta_filter *filter, const struct kmeta_entity *entity,
                         struct topic_names names);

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

struct window_clock;

/* Does the same as kmeta_filter_add(). */
KMETA_CHECKED enum kmeta_status filter_add(struct kmeta_filter *filter, const char *term,
                                           const char *value, const struct window_clock *clock,
                                           struct kmeta_finding *why);

/* The same for a single value, in which a comma separates nothing. */
KMETA_CHECKED enum kmeta_status filter_add_value(struct kmeta_filter *f, const char *term,
                                                 struct kmeta_bytes text,
                                                 const struct window_clock *clock,
                                                 struct kmeta_finding *why);

/* True if one of the numbers is in the ranges. They are big-endian, with 4 bytes each. */
bool filter_has_number(const struct ranges *ranges, struct kmeta_bytes numbers);

#endif
