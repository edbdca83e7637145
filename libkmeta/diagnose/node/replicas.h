/* SPDX-License-Identifier: Apache-2.0 */
/*
 * replicas.h: holds the folders of partitions against a state, and gives each one verdict. The first
 * screen, --partitions, kmeta-verify and a recovery only put it into words. See HACKING.md.
 */
#ifndef KMETA_NODE_REPLICAS_H
#define KMETA_NODE_REPLICAS_H

#include "cluster/state/image.h"
#include "core/base/byte_set.h"
#include "core/base/wire.h"
#include "diagnose/node/disk.h"

/* What the metadata says about the topic of a folder. */
enum topic_fate {
	TOPIC_KNOWN,   /* the state has it */
	TOPIC_DELETED, /* a log has its removal, or an older state has the topic */
	TOPIC_UNKNOWN, /* neither, but no log goes back to the beginning */
	TOPIC_LOST     /* one does, and never had it: so it came later */
};

/* The first that applies counts. folder_verdict.c has the words and the finding of each. */
enum folder_verdict {
	FOLDER_UNREADABLE,
	FOLDER_PUT_ASIDE, /* it has an ending, and should be in use */
	FOLDER_BEING_DELETED,
	FOLDER_BEING_MOVED,
	FOLDER_LEFT_ASIDE,
	FOLDER_WITHOUT_LOG,
	FOLDER_CORRUPT_ID,
	FOLDER_COPY,
	FOLDER_TOPIC_LOST,
	FOLDER_PARTITION_LOST,
	FOLDER_TOPIC_DELETED,
	FOLDER_MOVED_AWAY,
	FOLDER_WITHOUT_ID,
	FOLDER_WRONG_ID,
	FOLDER_TWICE,
	FOLDER_NEWER_EPOCH,
	FOLDER_NEWER_PRODUCER,
	FOLDER_ROTATED,
	FOLDER_SHORTENED,
	FOLDER_SEGMENTS_LOST,
	FOLDER_OTHER_DIRECTORY,
	FOLDER_FITS,
	FOLDER_CHANGING, /* a second look found something else */
	FOLDER_GONE,     /* there is no folder, and it had records */
	FOLDER_ABSENT,   /* there is none, and nothing says so */

	/* From start_partitions.c. The middle two are only for --before-start. */
	FOLDER_UNFLUSHED,
	FOLDER_DELETED_LATER,
	FOLDER_ONLY_WITH_GAP, /* "lack" has the offsets */
	FOLDER_TOPIC_UNKNOWN,
	FOLDER_DISK_GONE /* "other_id" is that log directory, or zeros */
};

struct replica {
	const struct disk *disk;
	const struct folder *folder; /* NULL only for the missing ones */
	struct kmeta_bytes topic;    /* the whole name, if Kafka has cut it and something has it */
	int32_t partition;
	uint8_t topic_id
		[IMAGE_ID]; /* the right one, also if the folder's file is damaged or missing */
	enum topic_fate fate;
	bool is_name_cut;  /* nothing has the whole name */
	bool is_copy;      /* its topic id belongs to another name */
	bool is_deleted;   /* its topic was, by its fate or since a later one has the name */
	bool is_undecided; /* another topic has the name too, and no log tells which came later */
	bool is_wanted;    /* its topic should exist */
	bool is_used;      /* it should be its node's copy of the partition */
	bool is_displaced; /* it has the name that such a copy needs, or is corrupt beside a sound one */
	bool was_compacted; /* something shows that the cleaner may have left its gaps */
	bool is_newer;      /* it has seen more than the state */
	bool is_rotated;    /* its segments lack records, which its rotated files may have */

	enum folder_verdict verdict;
	enum kmeta_code code;    /* of its finding; KMETA_SOUND: it needs none */
	int64_t watermark;       /* the records below it were acknowledged */
	int64_t other_watermark; /* the highest up to which another replica has lost records */
	const struct replica *witness; /* that has them, if the guard objects; else NULL */
	struct offset_range lack;      /* of those records, if they are before its end */
	struct offset_range lost;      /* by folder_lost_segments(), also beside a worse fault */
	int32_t state_epoch;
	bool is_only_replica;
	bool has_other_id;          /* the state has another topic or log directory for it: */
	uint8_t other_id[IMAGE_ID]; /* that one */
};

enum state_trust {
	STATE_EXACT,   /* only what the state has should exist */
	STATE_CURRENT, /* and what the logs have certainly lost */
	STATE_DOUBTED  /* and all that they do not show as deleted */
};

/* What the folders are held against. */
struct replica_basis {
	const struct kmeta_image *image; /* NULL: no disk has a metadata log */
	enum state_trust trust;
	struct disk_list logs; /* they are read once more if a topic is not in the state */
	bool is_decisive;      /* a start may make this state final */
	bool is_cut;           /* the log is damaged, and the state is that of its sound part */
};

/* Begin with { 0 }. */
struct replicas {
	/* Set these first. */
	struct byte_set
		named;  /* names and ids of topics that are wanted even if they were deleted */
	bool lists_all; /* also FOLDER_ABSENT, and the folders of disks without a node id */

	struct replica *at; /* by topic name, partition and node */
	size_t count;
	struct replica *missing; /* those without a folder */
	size_t missing_count, missing_capacity;
	size_t missing_sorted;  /* so many of them are in the order of the others */
	struct disk_list disks; /* borrowed */
	struct node_set shown;  /* the brokers all of whose partitions would be on these */
	struct pool names;
	int64_t next_producer_id; /* of the state */

	struct byte_set removed;   /* ids of TOPIC_DELETED */
	struct byte_set compacted; /* names of topics that a log has ever made compacted */
	bool has_read_past, has_all_history;
};

static inline struct replica *replicas_next(const struct replicas *r, size_t *next)
{
	const size_t n = (*next)++;

	if (n < r->count)
		return &r->at[n];
	return n - r->count < r->missing_count ? &r->missing[n - r->count] : nullptr;
}

/* Runs through the folders, and then through the missing ones. FOR_EACH_IN() leaves those out. */
#define FOR_EACH_REPLICA(name, r) FOR_EACH_BY(replicas_next, struct replica, name, r)

static inline bool replica_has_error(const struct replica *replica)
{
	return replica->code != KMETA_SOUND && kmeta_code_severity(replica->code) == KMETA_ERROR;
}

/* True if records are missing that a leader would send again. */
static inline bool replica_lacks_newest(const struct replica *replica)
{
	return replica->code == KMETA_MISSING_PARTITION && replica->verdict != FOLDER_SEGMENTS_LOST;
}

/* ---- replicas.c ---- */

/* Lists the folders of disks that have DISK_FOLDERS, in place of earlier ones. False: out of memory. */
KMETA_CHECKED bool replicas_list(struct replicas *r, struct disk_list disks);
void replicas_sort(struct replicas *r);

/* Compares topic names, and then partitions. The second one then compares nodes. */
int replica_order(const void *one, const void *other);
int replica_order_by_node(const void *one, const void *other);

/* Returns the index of the first folder of a partition, or of what would follow it. */
size_t replicas_find(const struct replicas *r, const struct replica *wanted);

/* Runs through the folders that have the topic name and the partition of "wanted". */
/* NOLINTBEGIN(bugprone-macro-parentheses): it declares the name */
#define FOR_EACH_OF_PARTITION(name, r, wanted)                          \
	for (struct replica *name = (r)->at + replicas_find(r, wanted); \
	     name < (r)->at + (r)->count && !replica_order(name, wanted); name++)
/* NOLINTEND(bugprone-macro-parentheses) */

/* False for a disk that was named before, or whose folders do not count. */
bool replicas_have_disk(const struct replicas *r, size_t number);

/* Returns a copy that lives as long as "r". Its data is NULL if memory ran out. */
struct kmeta_bytes replicas_keep_name(struct replicas *r, struct kmeta_bytes name);

/* Returns another given log directory of the node that has a folder of this name in use, or NULL. */
const struct disk *replicas_find_twin(struct disk_list disks, const struct disk *disk,
                                      const struct folder *folder);

/* Return the end of the folders with the topic name, or with the partition, of folder "first". */
size_t replicas_of_topic(const struct replicas *r, size_t first);
size_t replicas_of_partition(const struct replicas *r, size_t first);

/* Returns how the partition of the folders from "first" up to "end" is stored. */
struct topic_storage replicas_storage(const struct kmeta_image *state, const struct replica *first,
                                      const struct replica *end);

/* True if the folder's partition.metadata does not have the id of its topic. */
bool replica_lacks_id(const struct replica *replica);

/* Returns the ids of the log directories that a broker has registered, in "fields". None before 3.7. */
struct kmeta_bytes broker_find_directories(const struct kmeta_image *image, int32_t id,
                                           struct kmeta_fields *fields);

/* Sets "shown". False: out of memory. */
KMETA_CHECKED bool replicas_find_shown(struct replicas *r, const struct kmeta_image *image);

/* True if all brokers of the partition are in "shown". */
bool replicas_are_shown(const struct replicas *r, const struct partition *partition);

/* True for a folder that a start deletes, although it has records that no replica has. */
bool replica_is_last_copy(const struct replicas *r, const struct kmeta_image *state,
                          const struct replica *replica);

/* True if the state gives the partition to the node of the folder, or if that node is unknown. */
bool replica_is_in(const struct replica *replica, const struct partition *partition);

/* Returns the partition with the topic ID and the number of a replica, or NULL. "state" may be NULL. */
const struct partition *replica_partition(const struct kmeta_image *state,
                                          const struct replica *replica);

/* True if an array of brokers has this one. */
bool partition_lists(const struct partition *partition, enum partition_array array, int32_t id);

/* Sets "directory" to the id of the log directory of a broker's replica, or NULL. False: it has none. */
bool partition_finds_replica(const struct partition *partition, int32_t id,
                             struct partition_room *room, const uint8_t **directory);

/* True if the state has the node's replica in this log directory. "by_default": it does not say. */
bool partition_is_on(const struct partition *partition, const struct disk *disk, bool by_default);

/* False for NULL, and for ids below 100, which are reserved (DirectoryId.reserved()). */
static inline bool directory_is_real(const uint8_t *id)
{
	return id && (wire_get64(id) || wire_get64(id + 8) >= 100);
}

void replicas_release(struct replicas *r);

/* ---- topic_names.c ---- */

/* Gives each topic id one name, and sorts the folders by it. "image" may be NULL. False: out of memory. */
KMETA_CHECKED bool replicas_name_topics(struct replicas *r, const struct kmeta_image *image);

/* ---- folder_verdict.c ---- */

/* Sets the verdict of each folder, and finds the missing ones. False: out of memory. */
KMETA_CHECKED bool replicas_give_verdicts(struct replicas *r, const struct replica_basis *basis);

/* Returns the folder_lost_segments() of a replica that was judged. */
struct offset_range replica_lost_segments(const struct replica *replica,
                                          const struct kmeta_image *state);

void replicas_sort_missing(struct replicas *r);

/* Returns a replica of "missing", which it adds unless the sorted ones have it. NULL: out of memory. */
KMETA_CHECKED struct replica *replicas_add_missing(struct replicas *r, const struct disk *disk,
                                                   const struct partition *partition);

/* Sets the code of its finding too. */
void replica_set_verdict(struct replica *replica, enum folder_verdict verdict);

/* True if it has led without the records of its witness, which drops them when it starts. */
bool replica_has_led(const struct replica *replica);

/* Appends the sentence of its verdict. */
void replica_put_verdict(struct kmeta_buffer *out, const struct replica *replica);

/* Appends the name that its folder has, or would have. */
void replica_put_name(struct kmeta_buffer *out, const struct replica *replica);

/* Return its verdict as kmeta_partition_directories() and as kmeta-info --partitions have it. */
enum kmeta_stray replica_stray(const struct replica *replica);
const char *replica_verdict_word(const struct replica *replica);

/* ---- replicas_judge.c ---- */

/* Decides which topic has each name, which folders are used, and the verdicts. False: out of memory. */
KMETA_CHECKED bool replicas_judge(struct replicas *r, const struct replica_basis *basis);

/* ---- strays.c ---- */

/* Fills in "directory", which borrows from "text". False: out of memory. */
KMETA_CHECKED bool replica_describe(const struct replica *replica, struct kmeta_buffer *text,
                                    struct kmeta_partition_directory *directory);

#endif
