/* SPDX-License-Identifier: Apache-2.0 */
/*
 * where_states.h: judges the changes of partitions or brokers by the entity after them. A replay beside
 * the reader keeps two bytes for each offset, so the reader may ask in any order.
 */
#ifndef KMETA_STATE_WHERE_STATES_H
#define KMETA_STATE_WHERE_STATES_H

#include "core/print/where.h"

struct where_states;

/* The terms must have an entity. They and the dialect are borrowed. Reads nothing yet. NULL: out of memory. */
struct where_states *where_states_new(const struct terms *terms, const char *address,
                                      const char *dialect);
void where_states_free(struct where_states *s);

/* Forgets all, for a log whose records were replaced. "s" may be NULL. */
void where_states_forget(struct where_states *s);

/*
 * Replays as much as these offsets need, also of a log that has grown. Corruption is not reported,
 * and only leaves changes unknown. After FAILED, which "progress" may cause, the rest stays unknown
 * until where_states_forget(). "progress" may be NULL.
 */
KMETA_CHECKED enum kmeta_status where_states_read(struct where_states *s,
                                                  struct kmeta_range offsets,
                                                  kmeta_progress *progress, void *context,
                                                  struct kmeta_finding *why);

/* Judges a change by what was read. Another thread may be reading. */
enum truth where_states_judge(struct where_states *s, const struct kmeta_record *record);

#endif
