/* SPDX-License-Identifier: Apache-2.0 */
/* learn_names.h: learns the names of topics from before the first record to read. */
#ifndef KMETA_SELECT_LEARN_NAMES_H
#define KMETA_SELECT_LEARN_NAMES_H

#include "core/log/extent.h"
#include "kmeta/select.h"

struct names {
	struct kmeta_topics *topics;   /* learns them */
	struct kmeta_dialect *dialect; /* learns from the records too */
	bool backwards;                /* also names of deleted topics */
	int64_t limit;                 /* the most bytes to read of a checkpoint, and of the log */
	bool (*progress)(void *context, int64_t done, int64_t total); /* may be NULL */
	void *context;
	struct lost_names *lost;   /* counts the deletions of unnamed topics; may be NULL */
	struct deletion *deletion; /* gets the last one of its topic; may be NULL */
};

/*
 * Reads the newest checkpoint before "first_offset", in the directory or beside the file, and the
 * records in between. Also reads the oldest checkpoint if the log begins before it, but after offset
 * 0. The names of a snapshot come from that snapshot alone. It reads nothing of a pipe. If names may be
 * missing, topics_known_from() says so afterwards.
 */
void names_learn(const struct names *names, const char *address, int64_t first_offset);

/* The same for the first offset of the log. */
void names_learn_at_start(const struct names *names, const char *address);

/* Learns from all records of one file. True: it starts at offset 0, and was read completely. */
bool names_learn_file(const struct names *n, const char *path);

/* Call it after names_learn(). True: names are missing, and the user may not read a snapshot, or a read has failed. */
bool names_are_denied(const struct kmeta_topics *topics, const char *address,
                      struct kmeta_finding *why);

/* Learns from one batch. "fields" is scratch space. False: out of memory. */
KMETA_CHECKED bool names_learn_batch(const struct names *n, const struct kmeta_batch *batch,
                                     struct kmeta_fields *fields);

/* Returns the first offset of a log that has neither its beginning nor a snapshot to learn names from, even beside it; or 0. */
int64_t names_lack_before(struct extent *log);

/* Topics that were created before the segments and deleted before the oldest snapshot. */
struct lost_names {
	int64_t count;
	int64_t first_time, last_time; /* of the deletions */
};

/* Scans a directory up to its oldest snapshot. The count is 0 for other inputs. */
struct lost_names names_find_lost(const char *path);

struct deletion {
	struct kmeta_bytes topic;
	int64_t offset, time; /* offset -1: none was found */
};

/* Finds the last deletion of a topic with this name before an end offset. A pipe has none. */
struct deletion names_find_deletion(const char *path, struct kmeta_bytes topic, int64_t end_offset);

#endif
