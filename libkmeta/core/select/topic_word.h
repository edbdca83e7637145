/* SPDX-License-Identifier: Apache-2.0 */
/* topic_word.h: a word for topics: a name, a glob or an id, and perhaps "/" and a partition. */
#ifndef KMETA_SELECT_TOPIC_WORD_H
#define KMETA_SELECT_TOPIC_WORD_H

#include <stdatomic.h>

#include "core/base/table.h"
#include "core/select/subject.h"

enum { TOPIC_ID_SIZE = 16 };

struct topic_word {
	char *text;            /* without "topics/" and the partition */
	const char *partition; /* a number or a glob; NULL: the whole topic */
	int64_t number;        /* of the partition; -1: a glob */
	size_t plain;          /* the size of the text before its first wildcard */
	bool is_glob, is_id;   /* a word that could be an id is a name too */
	uint8_t id[TOPIC_ID_SIZE];
	atomic_bool has_met, has_met_id; /* a topic has matched; it has matched by its id */
};

/* False: out of memory. Free "text" in any case. */
KMETA_CHECKED bool topic_word_parse(struct topic_word *word, struct kmeta_bytes text);

/*
 * True if the word means this topic, whatever its partition. "id" may be NULL, as for a config: an id
 * then stands for the name that it has in "names".
 */
bool topic_word_has_topic(struct topic_word *word, struct kmeta_bytes name, const uint8_t *id,
                          struct topic_names names);

/* -1 stands for what is no partition. */
bool topic_word_has_partition(const struct topic_word *word, int64_t partition);

/* True if a topic that the word means may begin with the prefix. */
bool topic_word_has_prefix(const struct topic_word *word, struct kmeta_bytes prefix,
                           struct topic_names names);

/* True for ID and ID/.... The ID itself may have slashes, so a path can have this shape too. */
bool topic_path_begins_with_id(const char *path, uint8_t id[TOPIC_ID_SIZE]);

enum { TOPIC_PATH_SIZE = 512 };

/* Returns ID, topics/ID/... or configs/topic/ID/... with the name of that topic, in "room". Other paths stay. */
const char *topic_path_by_name(const char *path, struct topic_names names,
                               char room[TOPIC_PATH_SIZE]);

/* A list of words, in which plain names are found by their hash. Initialize it with zeros. */
struct topic_words {
	struct topic_word **at;
	size_t count, capacity;
	struct table names;
	struct topic_word **others; /* globs, IDs, partitions and repeated names */
	size_t others_count, others_capacity;
	bool has_ids;
};

/* False: out of memory. */
KMETA_CHECKED bool topic_words_add(struct topic_words *words, struct kmeta_bytes text);
void topic_words_release(struct topic_words *words);

/* Returns the word that is just this name, or NULL. */
struct topic_word *topic_words_find(const struct topic_words *words, struct kmeta_bytes name);

/* True if a word means the subject. Each such word learns that it has matched. */
bool topic_words_have(const struct topic_words *words, const struct subject *s, bool any_partition,
                      struct topic_names names);

#endif
