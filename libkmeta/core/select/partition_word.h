/* SPDX-License-Identifier: Apache-2.0 */
/* partition_word.h: decides whether a word such as orders-3, as Kafka prints a partition, means one. */
#ifndef KMETA_SELECT_PARTITION_WORD_H
#define KMETA_SELECT_PARTITION_WORD_H

#include "kmeta/base.h"

struct partition_word {
	struct kmeta_bytes word, topic; /* borrowed */
	int32_t number;
	bool is_topic; /* a topic has or had the whole word as its name */
	bool exists;   /* the partition does, or did */
};

/* False: the word does not have the form TOPIC-NUMBER. */
bool partition_word_parse(struct partition_word *name, struct kmeta_bytes word);

/*
 * Learns "is_topic" and "exists" from the snapshots and the log at a path, for all names in one pass. It
 * stops once all are topics, and reads nothing of a pipe.
 */
KMETA_CHECKED enum kmeta_status partition_words_look_up(struct partition_word *names, size_t count,
                                                        const char *path,
                                                        struct kmeta_finding *why);

static inline bool partition_word_is_meant(const struct partition_word *name)
{
	return name->exists && !name->is_topic;
}

/* Appends orders/3. */
void partition_word_put(struct kmeta_buffer *out, const struct partition_word *name);

#endif
