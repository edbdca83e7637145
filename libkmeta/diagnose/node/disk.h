/* SPDX-License-Identifier: Apache-2.0 */
/*
 * disk.h: what one address says about its node. The address is a log directory, a metadata
 * directory, a file in that, or a copy by kmeta-fetch.
 */
#ifndef KMETA_NODE_DISK_H
#define KMETA_NODE_DISK_H

#include "cluster/problems/of_input.h"
#include "cluster/state/quorum_state.h"
#include "core/log/logdir.h"
#include "core/log/spool.h"
#include "core/print/names.h"
#include "diagnose/node/folders.h"

/* The first offset of an epoch. */
struct check_epoch {
	int32_t epoch;
	int64_t offset;
	const char *file; /* borrowed, with the position of that batch */
	int64_t position;
	bool may_be_elected; /* that batch is a leader change, or follows a gap that may hide one */
};

struct check_epochs {
	struct check_epoch *at;
	size_t count, capacity;
};

/* What the checks have read of a directory whose batches are sound and in order. */
struct info_known {
	struct kmeta_image *image; /* its state at the end */
	const struct check_epochs *epochs;
	int64_t start_offset, end_offset, first_time, last_time; /* -1: there is no batch */
	int32_t last_epoch;
};

/* What disk_read() adds to the small files. */
enum disk_part {
	DISK_LOG = 1,      /* the ends of the log, and its state: all of "info" */
	DISK_FOLDERS = 2,  /* the folders of partitions, and where their last batches end */
	DISK_CHECKSUMS = 4 /* the same, but where Kafka ends them: it reads what was not synced */
};

/* What a state says about a log directory. */
struct disk_in_state {
	struct kmeta_node node; /* whose it is, without a cluster id; its id is -1 if unknown */
	bool is_registered;     /* a broker has registered its directory id */
	bool is_broker;         /* a broker has registered its node id */
	bool is_copy; /* that broker has replicas, but no partition is here: the log was copied alone */
	size_t directories; /* that this broker has registered; 0 before release 3.7 */
};

/* The owner of most files that are not root's, and so probably Kafka's user. 0: unknown. */
struct disk_owner {
	uid_t user;
	gid_t group;
};

/* What the checks of one address leave out. Zeros: nothing. */
struct disk_scope {
	const struct logdir_choice *choice; /* only these files of a directory; borrowed */
	bool skips_start;                   /* must be set with "choice" */
};

/* What a node's config shows about the directory for its metadata log, if no given disk is that. */
struct absent_volume {
	const char *path;    /* on the node's host; borrowed. NULL: it is given, or unknown */
	bool is_unformatted; /* Kafka exits at once. Otherwise, the path is on another host */
	bool is_apart;       /* it is not among log.dirs, so it had no partitions */
};

struct disk {
	struct kmeta_info info; /* first, so that the public calls find the rest */
	unsigned parts;         /* that were read */

	/* Set these before DISK_LOG. */
	const struct configs *configs; /* of all nodes; may be NULL */
	bool keeps_state, skips_causes;
	bool will_recall_past; /* so the first causes need not look before the snapshot */

	struct disk_scope scope; /* set it before a verifier gets the disk */

	size_t configured; /* how many directories the settings of its node name; 0: unknown */
	struct absent_volume log_volume;

	/* From the small files. */
	struct kmeta_node node;       /* its id is -1 without a usable meta.properties */
	struct kmeta_finding fault;   /* of the first file that cannot be used; KMETA_SOUND: none */
	struct quorum_state election; /* all -1 without a quorum-state */
	bool lacks_properties;        /* false if the file exists but cannot be read */
	bool is_backup;               /* kmeta-fetch made it */
	int32_t backup_leader;        /* with that: the leader that it copied from; -1: unknown */
	bool is_packed;               /* it came in an archive, so Kafka runs somewhere else */
	bool is_incomplete; /* kmeta-collect had to omit files, whose lack looks like damage */
	bool is_running;    /* a process has its lock, as Kafka has */
	bool is_directory;
	struct text_facts text; /* zeros, unless it was converted from a text */
	struct logdir files;
	char *metadata; /* the metadata directory, also an empty one; NULL: there is none */
	const char *metadata_name; /* its name in the log directory; NULL: it has none of Kafka's */
	char *home;                /* the log directory as an absolute path; NULL: it is in none */
	int32_t last_aside;        /* the highest number after ASIDE_PREFIX there */
	int64_t log_bytes;         /* of all segments; -1: some are compressed, or gone */

	/* DISK_LOG */
	int64_t first_time;                               /* -1: unknown */
	struct kmeta_buffer nodes[KMETA_NODE_FACT_COUNT]; /* ids as int32_t, sorted */
	struct kmeta_buffer topic_ids;                    /* sorted */
	/* Known if "log_voters" come from beyond the damage: the node itself would start with these. */
	struct kmeta_info_voters voters_at_damage;
	size_t credentials, acls;
	struct kmeta_causes *causes;
	int64_t causes_offset; /* the end of their state */
	struct kmeta_image
		*state; /* with "keeps_state", what Kafka keeps of the log; may be NULL */

	/* DISK_FOLDERS */
	struct folders folders;

	/* From a verifier. */
	struct disk_in_state in_state;
	struct disk_owner owner;
};

/* After DISK_LOG, replaces the causes of the last state by those of problems_of_input(). It sets the path and files. */
KMETA_CHECKED enum kmeta_status disk_recall_past(struct disk *disk, struct problems_input input,
                                                 struct kmeta_finding *why);

/* True if its quorum-state names a leader other than node "id". */
static inline bool disk_has_followed(const struct disk *disk, int32_t id)
{
	return disk->info.leader_id >= 0 && disk->info.leader_id != id;
}

/* True if its partitions are those of one moment in the life of a running broker. */
static inline bool disk_may_move_on(const struct disk *disk)
{
	return disk->is_running || disk->folders.may_move_on;
}

/* The disks of one or several nodes. Those with the same node id are one node's log directories. */
struct disk_list {
	struct disk **at;
	size_t count;
};

static inline struct disk *disk_list_next(struct disk_list disks, size_t *n)
{
	return *n < disks.count ? disks.at[(*n)++] : NULL;
}

#define FOR_EACH_DISK(name, disks) FOR_EACH_BY(disk_list_next, struct disk, name, disks)

/* Reads the small files of an address, which need not exist. The caller frees "disk". */
KMETA_CHECKED enum kmeta_status disk_open(struct disk **disk, const char *address,
                                          struct kmeta_finding *why);

/*
 * Reads those of the parts that were not read yet. "options" and "known" may be NULL. After a
 * failure, the parts are incomplete.
 */
KMETA_CHECKED enum kmeta_status disk_read(struct disk *disk, unsigned parts,
                                          const struct kmeta_info_options *options,
                                          const struct info_known *known,
                                          struct kmeta_finding *why);

void disk_free(struct disk *disk);

/* True if it has a segment with bytes, or a checkpoint after offset 0; or if it is a file. */
bool disk_has_records(const struct disk *disk);

/* True if it has a log and no partition, although that log gives its node some. Needs "in_state". */
static inline bool disk_is_log_alone(const struct disk *disk)
{
	return disk->in_state.is_copy && disk_has_records(disk);
}

/* True for another log directory of the same node, and false for a copy of this one. */
bool disk_is_beside(const struct disk *disk, const struct disk *other);

/* Returns the path of one of its files below the log directory, or NULL. The caller frees it. */
char *disk_name_of(const struct disk *disk, const char *path);

/* Returns the log directory as the user spells it. The disk needs a "home". */
static inline const char *disk_log_directory(const struct disk *disk)
{
	return disk->info.log_directory ? disk->info.log_directory : disk->home;
}

/* Needs DISK_LOG. */
bool disk_has_topic(const struct disk *disk, const uint8_t id[16]);

/* Sorts a buffer of topic IDs, as "topic_ids" is. */
void topic_ids_sort(struct kmeta_buffer *ids);

/* Appends "node 3", or the address if the id is unknown. */
void info_put_name(struct kmeta_buffer *out, const struct kmeta_info *info);

/* Opens a disk for each path. The file of a failure is the path. Release "disks" in any case. */
KMETA_CHECKED enum kmeta_status disk_list_open(struct disk_list *disks, const char *const *paths,
                                               size_t count, struct kmeta_finding *why);

/* Returns the log directory of a node, best the one with its metadata log. NULL: none was given. */
const struct disk *disk_list_find(struct disk_list disks, int32_t id);

/* Returns how many of the node's given directories have partitions, or with "all" exist. */
size_t disk_list_count(struct disk_list disks, int32_t id, bool all);

/* Returns the disk with the metadata log of the node, if "disk" is another of its log directories. */
const struct disk *disk_list_main(struct disk_list disks, const struct disk *disk);

/* True if each of these directory ids is that of one of the broker's disks. */
bool disk_list_has_directories(struct disk_list disks, int32_t broker, struct kmeta_bytes ids);

/* True if these are the disks of a majority of the voters, so that their newest log is final. */
bool disk_list_is_final(struct disk_list disks, const struct node_set *voters);

/*
 * Call it before DISK_CHECKSUMS. True: that takes long, and "notice" says so. Only its message is
 * meant for people.
 */
bool disk_list_measure(struct disk_list disks, struct kmeta_finding *notice);

/* Frees the disks and the array. */
void disk_list_release(struct disk_list *disks);

/* True if a log directory has the directory of a topic's partition. */
bool info_has_partitions(const char *directory);
bool disk_list_has_partitions(struct disk_list disks);

/* True if no broker has used a log directory for partitions. */
bool info_is_only_for_metadata(const char *directory);

/* True if a log directory without a metadata log is meant to get one, and not just for partitions. */
bool info_awaits_log(const char *directory);

/* Returns the protocol of a controller listener in a state. "listener" may be empty: the first one. */
int disk_controller_protocol(const struct kmeta_image *image, struct kmeta_bytes listener);

/* Adds a line to "unread". */
void info_note_unread(struct kmeta_info *info, const char *path, const char *reason);

/* Replaces control characters by '?'. */
void info_tame(char *text);

#endif
