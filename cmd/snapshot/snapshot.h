/* SPDX-License-Identifier: Apache-2.0 */
/* snapshot.h: the options and the state of kmeta-snapshot. A file calls only those before it here. */
#ifndef SNAPSHOT_SNAPSHOT_H
#define SNAPSHOT_SNAPSHOT_H

#include "../common.h"
#include "../common/place.h"
#include "base/buffer.h"
#include "base/file_names.h"
#include "base/finding.h"
#include "names.h"

/* Lost voters may have held elections that no given disk knows of, and each takes one epoch. */
enum { EPOCH_MARGIN = 100 };

enum out_kind { OUT_DIRECTORY, OUT_FILE, OUT_STREAM };
enum voters_choice { VOTERS_KEEP, VOTERS_STATIC, VOTERS_BY_ID, VOTERS_GIVEN };

/* A list of voters. An unknown host is empty. */
struct voters {
	struct kmeta_voter *at;
	size_t count;
	char **texts; /* texts that the voters borrow */
	size_t texts_count;
};

/* One address of the command line. */
struct disk {
	char *path;
	struct kmeta_node node;
	char *home;   /* the absolute path of its log directory; NULL: it is in none */
	bool has_log; /* that has a metadata directory */
};

struct snapshot {
	struct common common;

	/* what was asked for */
	const char *out;
	enum out_kind out_kind;
	const char *mode_text;
	mode_t mode;
	const char *voters_text; /* NULL: keep */
	enum voters_choice voters_choice;
	int32_t epoch, node_id; /* -1: not given */
	const char *cluster_id, *directory_id;
	unsigned only, ignored; /* bits of kinds */
	const char *level_text, *kept_text, *bootstrap;
	int64_t level;
	struct node_set kept;
	bool force, keep_log, dry_run, no_verify;
	struct kmeta_load_options load;

	/* the source */
	struct disk *disks;
	size_t disks_count;
	const char *cluster_of_disks; /* NULL: unknown */
	struct kmeta_point point;
	struct kmeta_merge *merge; /* NULL: one address, read as Kafka reads it */
	struct kmeta_image *state;
	struct kmeta_image *latest; /* at the end, if the point is earlier; NULL: not loaded */
	struct kmeta_moment moment;
	int32_t highest_epoch; /* that any disk has seen */

	/* the nodes of the source */
	bool was_dynamic;
	struct voters voters_of_state, controllers;
	const struct voters *old_voters; /* one of the two */
	struct node_set brokers;

	/* the result */
	struct kmeta_node node;
	struct voters voters_given;
	const struct voters *voters;
	struct node_set voter_ids;
	bool is_dynamic;       /* the checkpoint has the voters */
	bool is_other_cluster; /* so the nodes of the source stay as they are */
	int32_t epoch_written;
	char name[48];            /* of the checkpoint */
	char *bootstrap_file;     /* the one that the result replaces */
	struct kmeta_buffer text; /* lines that are not printed yet */
	struct kmeta_checkpoint_totals totals;
	int64_t bytes_written;

	/* about entities that are left out */
	bool is_counting;
	int64_t left_out[KMETA_ENTITY_KINDS];
	int64_t topics_without_partitions, partitions_without_brokers, configs_without_brokers;
	bool lost; /* part of the state is lost */
};

/* ---- source.c ---- */

/* Parses the addresses, and reads whose disks they are. */
enum kmeta_status source_find(struct snapshot *s, struct kmeta_finding *why);
enum kmeta_status source_load(struct snapshot *s, struct kmeta_finding *why);
void source_release(struct snapshot *s);

/* Loads a state to compare with, without messages. "path" NULL: of the merge. NULL: it is unknown. */
struct kmeta_image *source_other_state(struct snapshot *s, const char *path,
                                       struct kmeta_point point);

/* Returns the log directory of a node, best the one with its metadata log. NULL: none was given. */
const struct disk *source_disk_of(const struct snapshot *s, int32_t id);

/* ---- voters.c ---- */

/* Parses --voters. A mistake ends the process. */
void snapshot_take_voters(struct snapshot *s);

/* Reads the voters, controllers and brokers of the source. */
enum kmeta_status snapshot_read_nodes(struct snapshot *s, struct kmeta_finding *why);

/* Decides on the voters of the result, once its node is known. */
enum kmeta_status snapshot_settle_voters(struct snapshot *s, struct kmeta_finding *why);
const struct kmeta_voter *voters_find(const struct voters *voters, int32_t id);

/* False if the host is unknown, or none to connect to. */
bool voters_has_address(const struct kmeta_voter *voter);
void voters_release(struct voters *voters);

/* True if the voters change, or may. */
bool snapshot_changes_voters(const struct snapshot *s);

/* Appends why no node can ever become leader with the result, if that is so. */
void snapshot_put_obstacle(const struct snapshot *s, struct kmeta_buffer *out);

/* ---- settle.c ---- */

/* FAILED: neither a disk nor an option says whose directory to write. */
enum kmeta_status snapshot_check_node(const struct snapshot *s, struct kmeta_finding *why);

/* Decides on epoch, name, node and voters. FAILED: Kafka could not lead with them. */
enum kmeta_status snapshot_settle(struct snapshot *s, struct kmeta_finding *why);

/* ---- kinds.c ---- */

/* A kmeta_wanted for struct snapshot. */
bool snapshot_wants(void *context, const struct kmeta_entity *entity);
void snapshot_check_kinds(const struct snapshot *s);

/* True unless --only or --ignore leave the kind out. */
bool snapshot_wants_kind(const struct snapshot *s, enum kmeta_entity_kind kind);

/* ---- choice.c: says in "text" which log was taken, and what that keeps and loses ---- */

enum kmeta_status snapshot_explain_choice(struct snapshot *s, struct kmeta_finding *why);

/* ---- risks.c: says in "text" which disks are missing, and which partitions become strays ---- */

void snapshot_explain_risks(struct snapshot *s);

/* ---- rewrite.c: applies --keep-brokers and --metadata-version, and says in "text" what changed ---- */

enum kmeta_status snapshot_rewrite(struct snapshot *s, struct kmeta_finding *why);

/* ---- bootstrap.c ---- */

/* Replaces the state by the first one of a new cluster, with the old users, ACLs and quotas. */
enum kmeta_status snapshot_make_bootstrap(struct snapshot *s, struct kmeta_finding *why);

/* ---- compare.c ---- */

/* Compares the checkpoint in a file with the state. FAILED: they differ. */
enum kmeta_status snapshot_compare(struct snapshot *s, const char *file, struct kmeta_finding *why);

/* ---- keep_log.c ---- */

/* FAILED: a checkpoint would drop what kmeta does not know, or the log cannot be kept. */
enum kmeta_status snapshot_check_understood(struct snapshot *s, struct kmeta_finding *why);

/* Copies checkpoints and log into the metadata directory, and appends an election. */
enum kmeta_status snapshot_copy_log(struct snapshot *s, struct place *place,
                                    struct kmeta_finding *why);

/* ---- write.c ---- */

enum kmeta_status snapshot_write(struct snapshot *s, struct kmeta_finding *why);

/* ---- steps.c ---- */

void snapshot_put_steps(const struct snapshot *s, struct kmeta_buffer *out);

/* ---- report.c ---- */

/* Prints "text", and empties it. */
void snapshot_print(struct snapshot *s);
void snapshot_report(struct snapshot *s);

#endif
