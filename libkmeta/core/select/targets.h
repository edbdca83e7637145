/* SPDX-License-Identifier: Apache-2.0 */
/* targets.h: the words after an input, which name entities by their paths, principals or names. */
#ifndef KMETA_SELECT_TARGETS_H
#define KMETA_SELECT_TARGETS_H

#include "core/select/topic_word.h"

/* What a command makes of a word. */
enum target_use {
	TARGET_OF_CHANGES, /* a topic includes its configs, and wildcards match slashes */
	TARGET_OF_STATE,   /* it is matched with the printed path, and "topics" has no partitions */
	TARGET_AS_NAME     /* any name of an entity, as in kmeta brokers DIR 11 */
};

struct target {
	char *text;              /* as it was given */
	char *path;              /* the path or glob that it means */
	struct topic_word topic; /* "text" NULL: the path is not below topics/ */
	enum target_use use;
	bool found;  /* an entity has matched */
	size_t next; /* in its chain */
};

enum { TARGET_CHAINS = 1024 };

struct targets {
	struct target *at;
	size_t count, capacity;
	/* Chains of targets, as positions from 1 on: plain names by their hash, and all the others. */
	size_t plain[TARGET_CHAINS], others;
	bool has_plain, has_plain_names; /* in those chains; with TARGET_AS_NAME */
	bool has_all_topics; /* a fast path: they are all wanted, and no word about them is still to be found */
};

/* "path" NULL: kmeta_entity_word() tells it. FAILED: the word is invalid, or memory ran out. */
KMETA_CHECKED enum kmeta_status targets_add(struct targets *t, const char *text, const char *path,
                                            enum target_use use, struct kmeta_finding *why);
void targets_release(struct targets *t);

/* "path" is that of kmeta_entity_path(), with secrets. Marks each target that has the entity. */
bool targets_have(struct targets *t, const struct kmeta_entity *entity, const char *path,
                  struct topic_names names);

/* The same for changes of a topic, whose partition is -1, and of a partition. It needs no path. */
bool targets_have_topic(struct targets *t, struct kmeta_bytes name, const uint8_t *id,
                        int64_t partition);

/* True if a target has the very name of the topic, for the topic or its configs. */
bool targets_name_topic(const struct targets *t, struct kmeta_bytes name);

/* False if no target can match a partition with this number. A fast test for most partitions. */
bool targets_have_number(const struct targets *t, int32_t partition);

#endif
