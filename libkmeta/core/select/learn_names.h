/* SPDX-License-Identifier: Apache-2.0 */
/* learn_names.h: gives a reader of batches the names of topics that its own records do not. */
#ifndef KMETA_SELECT_LEARN_NAMES_H
#define KMETA_SELECT_LEARN_NAMES_H

#include "core/log/extent.h"
#include "core/select/run_names.h"

/* False if names_enter() adds no name for this batch, so that other threads may go on reading them. */
static inline bool names_may_change(const struct names *n, const struct kmeta_batch *batch)
{
	return n->stage != NAMES_BEGUN ||
	       (!n->backwards && (!batch->valid || !batch->count || batch->base_offset > n->due));
}

/* The slow part of names_enter(). */
void names_enter_any(struct names *n, const struct kmeta_batch *batch);

/*
 * Every reader calls this with each batch, before it looks at the records. Forwards, it then passes
 * those of a valid batch to kmeta_topics_learn() itself. Backwards, all names are known already.
 */
static inline void names_enter(struct names *n, const struct kmeta_batch *batch)
{
	if (names_may_change(n, batch) || batch->attributes & KMETA_BATCH_CONTROL)
		names_enter_any(n, batch);
	else
		n->due = offset_after(batch->last_offset);
}

/*
 * What names_enter() does for the first batch: learns the names of the records from an offset on, or,
 * backwards, of all before it. It reads in the directory or beside the file, and nothing of a pipe. The
 * names of a snapshot come from that snapshot alone.
 */
void names_learn(struct names *n, int64_t first_offset);

/* True, only once, if names are missing because the user may not read a snapshot, or a read has failed. */
bool names_are_denied(struct names *n, struct kmeta_finding *why);

/* Returns the first offset of a log that has neither its beginning nor a snapshot to learn names from, even beside it; or 0. */
int64_t names_lack_before(struct extent *log);

/* Scans a directory up to its oldest snapshot. The count is 0 for other inputs. */
struct lost_names names_find_lost(const char *path);

/* Finds the last deletion of a topic with this name before an end offset. A pipe has none. */
struct deletion names_find_deletion(const char *path, struct kmeta_bytes topic, int64_t end_offset);

#endif
