/* SPDX-License-Identifier: Apache-2.0 */
/* timeline.h: the data of a timeline: stretches, names of topics, and copies of the state. */
#ifndef KMETA_TIMELINE_TIMELINE_H
#define KMETA_TIMELINE_TIMELINE_H

#include <pthread.h>

#include "cluster/state/partition_record.h"
#include "cluster/timeline/kept_states.h"
#include "core/select/learn_names.h"

/* Bytes of the log in one stretch. */
enum { STRETCH_BYTES = 64 << 10 };

struct kmeta_timeline {
	char *address; /* as kmeta_image_load() takes it */
	char *dialect; /* as the user chose it; NULL: auto */
	uint64_t load_flags;
	/* only one state, which is loaded when needed */
	bool is_checkpoint;

	pthread_mutex_t lock; /* guards the next members */
	struct kmeta_stretch *stretches;
	size_t count, capacity;
	bool complete; /* the scan has reached the end of the log */
	struct kmeta_topics *topics;
	struct rewinding {
		bool is_running;
		int64_t done, total;
	} rewinding;

	struct kept_states *kept; /* has a lock of its own */

	_Atomic int64_t idle_from; /* the scan has found only no-ops from this offset on */

	/* Only for the scan. */
	struct kmeta_pages *pages;
	struct kmeta_dialect stream; /* learns from the records */
	struct names names;          /* learns what the records do not tell */
	bool begun;                  /* the first state was loaded */
	int64_t next_offset;         /* of the next record; -1: any */
	int64_t latest;              /* time of any batch; INT64_MIN: none */
	bool out_of_memory;
	size_t file; /* where to continue */
	int64_t position;
	struct kmeta_fields fields;
	struct partition_scanner scanner;

	/* Only for kmeta_timeline_next_change(). */
	char *target;
	int64_t *changes;
	size_t changes_count, changes_capacity;
};

/* Drops what kmeta_timeline_next_change() has found. */
void timeline_forget_changes(struct kmeta_timeline *t);

/*
 * Returns the stretch in which to begin a replay at an offset. If there is none, "rows" is 0, and
 * the dialect is that of the whole log.
 */
struct kmeta_stretch timeline_stretch_at(struct kmeta_timeline *t, int64_t offset);

/* Finds the first stretch with a batch later than a time. False: the scan has not found one. */
bool timeline_find_later(struct kmeta_timeline *t, int64_t time, struct kmeta_stretch *stretch);

/* Finds the end offset of the state at a time. END: the scan has not found a later batch. */
enum kmeta_status timeline_offset_of_time(struct kmeta_timeline *t, struct kmeta_pages *pages,
                                          int64_t time, int64_t *offset, struct kmeta_finding *why);

#endif
