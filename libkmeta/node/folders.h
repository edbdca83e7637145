/* SPDX-License-Identifier: Apache-2.0 */
/* folders.h: the folders of partitions in a log directory: names, small files, and where they end. */
#ifndef KMETA_NODE_FOLDERS_H
#define KMETA_NODE_FOLDERS_H

#include <sys/types.h>

#include "base/file_names.h"
#include "base/table.h"
#include "kmeta/node.h"

/*
 * A plan moves files into a folder with this name and a number from 1 on. A broker refuses unknown
 * folders in its log directory, but skips all that are named like a partition of the metadata topic.
 */
#define ASIDE_PREFIX "__cluster_metadata-"

/* The parts of a name such as orders-0, orders-0.ID-delete. */
struct info_name {
	struct kmeta_bytes topic;
	int32_t partition;
	enum kmeta_stray suffix; /* KMETA_STRAY_NONE, _DELETED, _FUTURE or _MARKED */
};

/* False: the name is not that of a partition directory. */
bool info_take_name(struct info_name *parts, const char *name);

/* True for the metadata log, and for the folders of ASIDE_PREFIX. */
bool folder_is_of_metadata(const struct info_name *parts);

/* Where a replica ends. Unknown numbers are -1. */
struct folder_end {
	int64_t offset;      /* after its last whole batch; -1: the folder has no segment */
	int64_t bytes;       /* of all segments */
	int64_t time;        /* of its last batch */
	int64_t producer_id; /* the highest one in its last batches */
	int32_t epoch;       /* of its last batch */
};

struct folder {
	const char *name;
	struct info_name parts;
	uint8_t topic_id[16];
	bool has_id;
	const char *id_fault, *epochs_fault; /* why Kafka cannot read the file; NULL: it can */
	int error;                           /* errno of a file that cannot be read; 0: none */
	int32_t listed_epoch;                /* the highest one in its epochs file; -1: none */
	struct kmeta_bytes id_file,
		epochs_file; /* only with "keeps_files"; data NULL: there is none */
	uid_t user;
	gid_t group;
	mode_t mode;
	struct folder_end end; /* only after folders_find_ends() */
};

/* Begin with { 0 }. */
struct folders {
	struct folder *at; /* by topic, partition and name */
	size_t count, capacity;
	struct pool names;
	bool keeps_files;
	struct kmeta_buffer foreign; /* folders that are no partitions, each name with a NUL */
};

/* Lists a log directory, and reads the small files of each partition. */
KMETA_CHECKED enum kmeta_status folders_read(struct folders *f, const char *path,
                                             struct kmeta_finding *why);

/* Returns the index of the first folder of a partition, or of what would follow it. */
size_t folders_find(const struct folders *f, struct kmeta_bytes topic, int32_t partition);

/* True if a folder has this partition, also one that is put aside. */
bool folders_have(const struct folders *f, struct kmeta_bytes topic, int32_t partition);

void folders_release(struct folders *f);

/* True if the folder is known to have a batch. */
static inline bool folder_has_records(const struct folder *folder)
{
	return folder->end.offset > 0 && folder->end.bytes > 0;
}

/* Orders replicas as Kafka's followers do: by the epoch of the last batch, then by the end. */
int folder_order(const struct folder *a, const struct folder *b);

/* ---- folder_end.c ---- */

/* Reads only the last entries of an index and the headers of batches after them. Sets "error". */
void folder_find_end(int log_directory, struct folder *folder);

/* ---- collected.c ---- */

/* Sets the end of each folder: from its segments, or from COLLECTED_FILE. "progress" may be NULL. */
KMETA_CHECKED enum kmeta_status folders_find_ends(struct folders *f, const char *path,
                                                  kmeta_progress *progress, void *context,
                                                  struct kmeta_finding *why);

/* Appends the content of COLLECTED_FILE. */
void folders_put_ends(struct kmeta_buffer *out, const struct folders *f);

#endif
