/* SPDX-License-Identifier: Apache-2.0 */
/*
 * since.h: watches records while a state is loaded, to remember since when problems exist. A
 * problem may be older than the first record that was watched.
 */
#ifndef KMETA_PROBLEMS_SINCE_H
#define KMETA_PROBLEMS_SINCE_H

#include "cluster/state/record_loss.h"

/*
 * The record that began a problem. Offset SINCE_BEFORE: it began before the first watched record.
 */
enum { SINCE_BEFORE = -1 };

/* It may have begun with a record that set an unknown field, or earlier. Later than any offset. */
#define SINCE_UNKNOWN INT64_MAX

struct since_mark {
	int64_t offset, time;
};

/* The troubles of a partition, as bits. */
enum partition_trouble {
	TROUBLE_LEADERLESS,
	TROUBLE_UNDER_REPLICATED,
	TROUBLE_REASSIGNING,
	TROUBLE_NO_ISR,     /* below a min.insync.replicas of 1 */
	TROUBLE_ISR_OF_ONE, /* of 2 */
	TROUBLE_ISR_OF_TWO, /* of 3 */
	TROUBLES
};

/* A record by which a partition may have lost records. */
struct since_loss {
	struct since_mark at;
	enum record_loss kind;
	int32_t broker; /* that lacks them */
	uint8_t directory
		[IMAGE_ID]; /* of RECORDS_OF_EMPTY_BROKER: the one that was gone; zeros: unknown */
	size_t isr_count;
	int32_t isr[]; /* before it */
};

struct since_partition {
	struct partition_note note;
	struct since_mark marks[TROUBLES];
	struct since_mark moved; /* the last change during a reassignment */
	/* The last unclean election, and the last loss that it does not stand for. NULL: none. */
	struct since_loss *unclean, *lost;
	struct since_loss *candidate; /* an empty replica that may be elected next. NULL: none */
};

/* The number of NO_OP records, and the longest time without any record in one epoch. */
struct since_no_ops {
	int64_t count;
	struct since_mark first, last;
	int64_t silence; /* milliseconds */
	struct since_mark before_silence;
};

struct since;

/* Begins to watch an image. False: out of memory. */
KMETA_CHECKED bool since_watch(struct kmeta_image *image);

/*
 * Moves the watcher and the past to another image. If that is of a later moment, the records between
 * them are unknown, so watching begins again, and only the losses stay. False: out of memory.
 */
KMETA_CHECKED bool since_move(struct kmeta_image *from, struct kmeta_image *to);

/* Returns the watcher of an image, or NULL. */
const struct since *since_of(const struct kmeta_image *image);

/* Returns end offset and time of the state when watching began. */
struct since_mark since_begin(const struct since *since);

/* NULL: the partition did not change, or has no troubles. */
struct since_partition *since_partition(const struct since *since,
                                        const struct partition *partition);

/*
 * Returns the last change of another entity. For a broker, only registration and fencing count.
 * SINCE_BEFORE: it did not change.
 */
struct since_mark since_item(const struct since *since, enum kmeta_entity_kind kind,
                             struct kmeta_bytes key);

/* Counts NO_OP records that a replay has skipped. The image need not be watched. */
void since_count_no_ops(struct kmeta_image *image, int64_t count);

/* Borrowed. */
const struct since_no_ops *since_no_ops(const struct since *since);

#endif
