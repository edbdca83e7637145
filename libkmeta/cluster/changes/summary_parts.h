/* SPDX-License-Identifier: Apache-2.0 */
/* summary_parts.h: what the files of the summary share. */
#ifndef KMETA_CHANGES_SUMMARY_PARTS_H
#define KMETA_CHANGES_SUMMARY_PARTS_H

#include "cluster/changes/summary.h"
#include "cluster/state/transition.h"
#include "core/base/buffer.h"

/*
 * Finds or creates the entry whose key is in s->text, and empties the scratch buffers. Its name is
 * in s->data, or else follows the first slash of the key. NULL: out of memory.
 */
struct summary_entry *summary_entry(struct summary *s, enum kmeta_entity_kind kind,
                                    enum summary_sign sign);
struct summary_entry *summary_counter(struct summary *s, enum summary_count count);

/* Allocates from the pool of the summary. NULL: out of memory. */
void *summary_allocate(struct summary *s, size_t size);

/* Moves the text of a scratch buffer into the pool. */
const char *summary_keep(struct summary *s, struct kmeta_buffer *from);

/* Moves s->text and s->data to the end of a list. Returns the item, or NULL. */
struct summary_item *summary_append(struct summary *s, struct summary_items *items);

void summary_put_clauses(struct kmeta_buffer *out, const struct summary_entry *entry);

/* Appends "3 partitions reassigned to broker 4" to s->text. */
void summary_put_moves(struct summary *s, struct summary_moves *moves);

/* Offers a change as a detail of an entry. */
void summary_relate(struct summary *s, struct summary_entry *entry,
                    const struct kmeta_change *change);

/* Adds the brokers in "all" that are not in "except". */
void summary_add_brokers(struct node_set *to, struct kmeta_bytes all, struct kmeta_bytes except);

/* Continue the current clause: its text, unless the set is empty, and its JSON. */
void summary_put_brokers(struct summary *s, const char *lead, struct node_set *brokers);
void summary_put_ids(struct summary *s, const char *key, struct node_set *brokers);

/* Adds a clause for each field that differs. */
void summary_add_fields(struct summary *s, struct summary_entry *entry,
                        const struct kmeta_change *change);

/* Each returns the entry in which the change counts. NULL: out of memory. */
struct summary_entry *summary_add_topic(struct summary *s, const struct kmeta_change *change);
struct summary_entry *summary_add_partition(struct summary *s, const struct kmeta_change *change);
struct summary_entry *summary_add_acl(struct summary *s, const struct kmeta_change *change);

/* Compares two states of a partition, without the ignored fields. Either may be NULL. */
void summary_transition(const struct summary *s, struct transition *t,
                        const struct partition *before, const struct partition *after);

/* Returns the entry about the health of the partition, which counts it. NULL: that did not change. */
struct summary_entry *summary_add_health(struct summary *s, const struct kmeta_change *change,
                                         const struct transition *transition, bool is_listed);

/* Write the clauses that cover several changes. */
void summary_finish_acls(struct summary *s, struct summary_entry *entry);
void summary_close_topic(struct summary *s);
void summary_finish_health(struct summary *s);

/* Adds an entry if the number of partitions off their preferred leader has changed. */
void summary_add_leaders(struct summary *s);

/* Replaces the clauses that many entries share by one entry for each. */
void summary_form_groups(struct summary *s);

#endif
