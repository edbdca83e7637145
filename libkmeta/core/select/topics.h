/* SPDX-License-Identifier: Apache-2.0 */
/* topics.h: fast look-ups of topic names, for printers and filters. */
#ifndef KMETA_SELECT_TOPICS_H
#define KMETA_SELECT_TOPICS_H

#include "kmeta/select.h"

/*
 * Returns the name of a topic if scalar_is_simple(), with a NUL after it. "data" NULL: the name is
 * not simple, or unknown if *known is false.
 */
struct kmeta_bytes topics_simple_name(const struct kmeta_topics *topics, const uint8_t *id,
                                      bool *known);

enum { EXPECTED_RECORDS = 16 };

/* The IDs in the next records. */
struct expected_topics {
	const uint8_t *at[EXPECTED_RECORDS];
	size_t count;
};

/* Prefetches their names. */
void topics_expect(const struct kmeta_topics *topics, const struct expected_topics *ids);

/* Prefetches what topics_expect() would wait for. */
void topics_expect_later(const struct kmeta_topics *topics, const struct expected_topics *ids);

/* True if the name is unknown. Faster than kmeta_topics_name(), since it trusts a seeded hash of 64 bits. */
bool topics_lack_name(const struct kmeta_topics *topics, const uint8_t *id);

/* Adds the names and ACLs of "from". Those that are known stay, unless it "overrides". */
void topics_merge(struct kmeta_topics *into, const struct kmeta_topics *from, bool overrides);

/* Says that records before an offset may be about topics whose names were not learned. It is 0 at first. */
void topics_doubt(struct kmeta_topics *topics, int64_t known_from);
int64_t topics_known_from(const struct kmeta_topics *topics);

/* Keeps the errno of a file that could not be read for its names, if is_read_error(). It is 0 at first. */
void topics_note_error(struct kmeta_topics *topics, int error);
int topics_read_error(const struct kmeta_topics *topics);

/*
 * Calls "judge" for each name learned from now on, and keeps the bits that it returns. "context" is
 * borrowed as long as the names exist.
 */
typedef unsigned topics_judge(const void *context, struct kmeta_bytes name);

void topics_mark(struct kmeta_topics *topics, topics_judge *judge, const void *context);

/* True if topics_mark() was called with this context. */
bool topics_are_marked(const struct kmeta_topics *topics, const void *context);

/* Returns the marks of the topic with this id. 0: none, or the name is unknown. */
unsigned topics_marks(const struct kmeta_topics *topics, const uint8_t *id);

/* Decodes the ACL that a record removes. False: it is another record, or the ACL is unknown. */
bool topics_removed_acl(const struct kmeta_topics *topics, const struct kmeta_fields *fields,
                        struct kmeta_fields *acl);

/* True for the records that give an ID its name or content. */
static inline bool topics_is_creation(const struct kmeta_record *record)
{
	return !record->control && (record->type == KMETA_TOPIC_RECORD ||
	                            record->type == KMETA_ACCESS_CONTROL_ENTRY_RECORD);
}

#define TRANSACTION_TYPES                                                          \
	(1 << KMETA_BEGIN_TRANSACTION_RECORD | 1 << KMETA_END_TRANSACTION_RECORD | \
	 1 << KMETA_ABORT_TRANSACTION_RECORD)

/* The types of kmeta_topics_wants(), as bits. */
#define TOPICS_WANTED_TYPES                                                    \
	((uint64_t)(1 << KMETA_TOPIC_RECORD | 1 << KMETA_REMOVE_TOPIC_RECORD | \
	            1 << KMETA_ACCESS_CONTROL_ENTRY_RECORD |                   \
	            1 << KMETA_REMOVE_ACCESS_CONTROL_ENTRY_RECORD | TRANSACTION_TYPES))

static inline bool topics_want_record(const struct kmeta_record *record)
{
	return !record->control && (uint32_t)record->type < 64 &&
	       TOPICS_WANTED_TYPES >> record->type & 1;
}

#endif
