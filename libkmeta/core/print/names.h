/* SPDX-License-Identifier: Apache-2.0 */
/* names.h: collects nodes and entities, and names them in sentences. */
#ifndef KMETA_PRINT_NAMES_H
#define KMETA_PRINT_NAMES_H

#include "kmeta/print.h"

/* Node ids. Call node_set_sort() after adding; it also removes doubles. */
struct node_set {
	struct kmeta_buffer ids;
	size_t sorted; /* see node_set_insert() */
};

void node_set_add(struct node_set *set, int32_t id);

/* The same, but the set stays small if the same ids are added many times. */
void node_set_insert(struct node_set *set, int32_t id);
void node_set_sort(struct node_set *set);
size_t node_set_count(const struct node_set *set);
const int32_t *node_set_ids(const struct node_set *set);
bool node_set_has(const struct node_set *set, int32_t id);
void node_set_release(struct node_set *set);

/* Parses "1,2,3". False: the text is something else. */
bool node_set_parse(struct node_set *set, const char *text);

/* Appends "node 1" or "nodes 1, 2 and 3" for the noun "node". Without a noun, only the ids. */
void node_set_put(struct kmeta_buffer *out, const char *noun, const struct node_set *set);

/* Entities by kind: how many, and the names of the first ones. */
struct roll {
	int64_t all, counts[KMETA_ENTITY_KINDS], named[KMETA_ENTITY_KINDS];
	struct kmeta_buffer names[KMETA_ENTITY_KINDS];
};

/* "limit" is how many entities of its kind to name. */
void roll_add(struct roll *roll, const struct kmeta_entity *entity, int64_t limit);

/* Appends "topics a, b and 3 more; 7 partitions", with "lead" before each kind. */
void roll_put(struct kmeta_buffer *out, const char *lead, const struct roll *roll);
void roll_release(struct roll *roll);

/* Appends "1 batch" or "2 batches". */
void names_put_count(struct kmeta_buffer *out, int64_t count, const char *one, const char *many);

/* Appends "; " and the same, or nothing if the count is 0. */
void names_add_count(struct kmeta_buffer *out, int64_t count, const char *one, const char *many);

/* Does the same as an item of a list that begins at "start", unless the count is 0. */
void names_list_count(struct kmeta_buffer *out, size_t start, int64_t count, const char *one,
                      const char *many);

/* Appends "9 days", "3 hours" or "22 seconds". */
void names_put_span(struct kmeta_buffer *out, int64_t milliseconds);

/* Appends "1 topic, 3 partitions". */
void names_put_counts(struct kmeta_buffer *out, const int64_t counts[KMETA_ENTITY_KINDS]);

/* Appends a text so that a shell takes it as one word, and a terminal does not act on it. */
void names_put_word(struct kmeta_buffer *out, const char *text);

/* Does the same with the absolute form of a path. */
void names_put_absolute(struct kmeta_buffer *out, const char *path);

/* Replaces the content of a buffer by the path of an entity. */
static inline void names_set_path(struct kmeta_buffer *path, const struct kmeta_entity *entity,
                                  unsigned flags)
{
	path->size = 0;
	kmeta_entity_path(path, entity, flags);
}

/* From a byte on, starts an indented line after each of "ends" that is outside of quotes and before a blank. */
#define SENTENCE_ENDS "."
#define CLAUSE_ENDS   ".;"
void names_split_facts(struct kmeta_buffer *out, size_t from, const char *ends);

#endif
