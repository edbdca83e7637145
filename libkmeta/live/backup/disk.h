/* SPDX-License-Identifier: Apache-2.0 */
/* disk.h: reads and writes a copy of a metadata log on disk. */
#ifndef KMETA_BACKUP_DISK_H
#define KMETA_BACKUP_DISK_H

#include "kmeta/log.h"
#include "kmeta/net.h"

/* A segment or a checkpoint, by its name. */
struct copy_file {
	int64_t offset; /* the first one of a segment, the end of a checkpoint */
	int32_t epoch;  /* of a checkpoint */
	int64_t size;
};

struct copy_files {
	struct copy_file *at; /* by rising offset */
	size_t count, capacity;
};

struct copy {
	const char *root; /* the directory in --out */
	char *directory;  /* __cluster_metadata-0 in it */
	int lock;         /* the directory, open and locked; -1: it does not exist */
	int64_t segment_bytes;
	struct copy_files segments, checkpoints;
	int64_t bytes; /* of all these */

	/* The end of the copy. */
	int64_t offset; /* the next one; -1: the copy is empty */
	int32_t epoch;
	bool has_last; /* "last" is the last batch, to compare with the quorum */
	int64_t last_offset, last_size;
	uint32_t last_crc;
	int32_t before_epoch; /* of the record before it */
	int64_t cut;          /* truncated bytes of an incomplete batch */

	/* The last segment. */
	int fd; /* -1: none is open */
	struct kmeta_buffer pending;
	bool is_unsynced;
	bool has_failed; /* a write failed: the last batch may be incomplete */
};

/*
 * Lists an existing copy without changing it. FAILED: another process is using it, or it cannot be
 * read.
 */
enum kmeta_status copy_open(struct copy *c, struct kmeta_finding *why);

/*
 * Finds the end of the copy, and removes what a killed run left there. FAILED: there is damage
 * before the end.
 */
enum kmeta_status copy_settle(struct copy *c, struct kmeta_finding *why);

/* Creates the directories unless they exist. */
enum kmeta_status copy_make(struct copy *c, struct kmeta_finding *why);

/* True if a batch of this size does not fit into the last segment. */
bool copy_is_full(const struct copy *c, size_t size);

/* Appends a batch, to a new segment if the last one is full or "new_segment" is set. */
enum kmeta_status copy_append(struct copy *c, const struct kmeta_batch *batch,
                              struct kmeta_bytes bytes, bool new_segment,
                              struct kmeta_finding *why);

/* Write the buffer, and sync the file. */
enum kmeta_status copy_flush(struct copy *c, struct kmeta_finding *why);
enum kmeta_status copy_sync(struct copy *c, struct kmeta_finding *why);

/* Syncs and closes the last segment. The next batch opens it again. */
enum kmeta_status copy_end_segment(struct copy *c, struct kmeta_finding *why);

/* A file that is being written under a temporary name. */
struct copy_part {
	const char *path;
	int fd;
	int64_t size;
	int error; /* errno of a failed write */
};

/* Appends bytes. False: that failed, as "error" says. */
bool copy_part_write(struct copy_part *part, struct kmeta_bytes bytes);

typedef enum kmeta_status copy_fill(void *context, struct copy_part *part,
                                    struct kmeta_finding *why);

/* Writes NAME.part, and renames it once it is on the disk. Any status of "fill" but OK removes it. */
enum kmeta_status copy_write_whole(const char *directory, const char *name, copy_fill *fill,
                                   void *context, int64_t *size, struct kmeta_finding *why);

/* Does the same for a file of the segments or checkpoints, and lists it. */
enum kmeta_status copy_add_file(struct copy *c, struct copy_files *files, struct copy_file file,
                                copy_fill *fill, void *context, struct kmeta_finding *why);

/* Removes a file by its name. */
enum kmeta_status copy_remove(struct copy *c, const char *name, struct kmeta_finding *why);

void copy_segment_name(char name[64], int64_t offset);
void copy_checkpoint_name(char name[64], int64_t offset, int32_t epoch);
bool copy_has_checkpoint(const struct copy *c, struct kmeta_checkpoint_id id);

/* The first offset for which the copy has records or a state. -1: it is empty. */
int64_t copy_start(const struct copy *c);

/* The end offset of the newest checkpoint. 0: there is none. */
int64_t copy_newest_checkpoint(const struct copy *c);

/* Fills in a failure of a file of the copy. */
enum kmeta_status copy_fault(struct kmeta_finding *why, const char *file, const char *doing,
                             int error);

void copy_close(struct copy *c);

#endif
