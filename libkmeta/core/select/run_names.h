/* SPDX-License-Identifier: Apache-2.0 */
/*
 * run_names.h: the rule for a topic's name.
 *
 * An ID never changes its name, so any valid record or snapshot may tell it. Where a run of valid
 * records begins, the topics that were created before it are in the next valid snapshot, or, if they
 * are deleted by then, in the last one before the run. A corrupt batch names only what these lack.
 */
#ifndef KMETA_SELECT_RUN_NAMES_H
#define KMETA_SELECT_RUN_NAMES_H

#include "core/log/logdir.h"
#include "kmeta/select.h"

enum snapshot_use : uint8_t { SNAPSHOT_UNREAD, SNAPSHOT_LEARNED, SNAPSHOT_INVALID };

struct names {
	/* Set these, and the rest to 0. All are borrowed. */
	const char *address;           /* of the log; NULL: no snapshots belong to it */
	struct kmeta_topics *topics;   /* learns them */
	struct kmeta_dialect *dialect; /* learns from the records too */
	struct given_names *given;     /* may be NULL */
	bool backwards;                /* deleted topics keep their names */
	bool salvage;                  /* corrupt batches count too */
	bool skips;    /* the reader may leave out valid batches between two others */
	int64_t limit; /* the most bytes to read of a snapshot, and of the log; 0: all */
	bool (*progress)(void *context, int64_t done, int64_t total); /* may be NULL */
	void *context;
	struct lost_names *lost;   /* counts the deletions of unnamed topics; may be NULL */
	struct deletion *deletion; /* gets the last one of its topic; may be NULL */

	int64_t due; /* the offset that continues the run; -1: any. A reader moves it past no-ops. */
	int64_t foreseen; /* the names up to this offset were learned ahead */
	enum : uint8_t { NAMES_UNBEGUN, NAMES_BEGUN_AT_DAMAGE, NAMES_BEGUN } stage;
	bool is_listed;
	bool has_news; /* files were read since the last names_are_denied() */
	bool was_denied;
	struct logdir dir;
	enum snapshot_use *uses; /* of each snapshot in "dir", so that none is read twice */
	struct kmeta_fields fields;
};

/* Topics that were created before the segments and deleted before the oldest snapshot. */
struct lost_names {
	int64_t count;
	int64_t first_time, last_time; /* of the deletions */
};

struct deletion {
	struct kmeta_bytes topic;
	int64_t offset, time; /* offset -1: none was found */
};

/* Frees what the struct has allocated. It stays usable, and lists the snapshots again if needed. */
void names_close(struct names *n);

/* Learns from the newest valid snapshot that ends in (after, offset]. Returns its end, or "after". */
int64_t names_learn_snapshot(struct names *n, struct kmeta_dialect *dialect, int64_t after,
                             int64_t offset);

/*
 * Learns the names for a run that begins at an offset, if records are missing since "due". If some
 * may still be missing, topics_known_from() says so afterwards.
 */
void names_begin_run(struct names *n, int64_t offset);

/* Takes the next batch of a log that is read forwards, but not the records of a valid one. */
void names_follow(struct names *n, const struct kmeta_batch *batch);

/* Learns from the records of a valid batch. False: out of memory. */
KMETA_CHECKED bool names_learn_batch(struct names *n, const struct kmeta_batch *batch);

/* Learns from these offsets of a log. False: it met damage or an error. */
bool names_learn_log(struct names *n, const char *path, struct kmeta_range offsets);

/* Learns from one file alone. False: it is incomplete, or cannot be read. */
bool names_learn_file(const struct names *n, struct kmeta_dialect *dialect, const char *path);

/* True if the address has no log. The offsets of a snapshot are its own. */
bool names_is_snapshot(const char *address);

/* Returns the directory of a file, or the directory itself. The caller frees it. */
char *names_directory_of(const char *address);

/* A temporary directory may link to a part of a log. Returns the original of its first segment, or NULL. */
char *names_linked_segment(const char *address);

/* Returns the directory of a segment, or else the address. The caller frees it. NULL: out of memory. */
char *names_whole_log(const char *address);

#endif
