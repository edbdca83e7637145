/* SPDX-License-Identifier: Apache-2.0 */
/*
 * recovery.h: decides what a new metadata log has, and plans how to bring a cluster back with it. A
 * file calls only those before it here.
 *
 * The rule: a state that will start beside brokers' data is never older than that data.
 */
#ifndef KMETA_RECOVERY_RECOVERY_H
#define KMETA_RECOVERY_RECOVERY_H

#include "cluster/alter/alter.h"
#include "core/base/finding.h"
#include "diagnose/node/replicas.h"
#include "kmeta/merge.h"
#include "kmeta/rewrite.h"
#include "repair/plan/advice.h"
#include "repair/recovery/question.h"
#include "repair/recovery/witness.h"

/* Lost voters may have held elections that no given disk knows of, and each takes one epoch. */
enum { EPOCH_MARGIN = 100 };

/* Of one topic, so that the name of one folder cannot ask for all memory. */
enum { MOST_PARTITIONS = 1000000 };

/* Begins a line of the report that names a way to lose records. */
#define AT_RISK "at risk: "

#define REMOTE_METADATA_TOPIC "__remote_log_metadata"
#define LOST_END \
	"lost: records from offset %lld onward were written, but no input has a valid copy\n"
#define EMPTY_LEADER "An empty replica may become leader, and the others then delete their records"
#define OUT_OF_SYNC_LEADER \
	"an out-of-sync replica that may be missing records will become leader of "
#define UNDO_FIRST "Before you recover again, undo any change already made: sh SCRIPT undo DIR"

enum voters_choice { VOTERS_KEEP, VOTERS_STATIC, VOTERS_BY_ID, VOTERS_GIVEN };

/* A list of voters, each with its first endpoint. An unknown host is empty. */
struct voters {
	struct kmeta_voter *at;
	size_t count;
	struct pool texts; /* that the voters borrow */
};

static inline const struct kmeta_voter *voters_find(const struct voters *voters, int32_t id)
{
	for (size_t i = 0; i < voters->count; i++)
		if (voters->at[i].id == id)
			return &voters->at[i];
	return NULL;
}

/* Names in a sentence. Begin with { 0 }. */
struct name_list {
	struct kmeta_buffer names;
	size_t count;
};

/* An input in text, which a person may have edited. */
struct edit {
	const struct disk *text;   /* NULL: there is none */
	struct kmeta_image *state; /* of the text alone; NULL if its checksums prove it unchanged */
	struct kmeta_image *on_disks;      /* at the end of the other logs; NULL: unknown */
	const char *newest_disk;           /* the most advanced of those */
	struct byte_set entities, leaders; /* what was edited; in the second, only leader or ISR */
	bool is_known;   /* the disks have the original, so these sets are complete */
	bool is_checked; /* "on_disks" is not older than the state to recover */
	bool is_snapshot, is_dropped;
};

/* What to write with the state, and what to print. */
struct recovery_result {
	struct kmeta_node node;
	const struct voters *voters;
	struct voters endpoints; /* of these voters, one element for each */
	struct node_set voter_ids;
	bool is_dynamic;       /* the checkpoint has the voters */
	bool is_other_cluster; /* so the nodes of the source stay as they are */
	int32_t epoch_written;
	char name[48];          /* of the checkpoint */
	unsigned omitted_kinds; /* bits; the state still has these, so the writer must skip them */
	int64_t configs_left_out; /* by their kind */
	struct kmeta_buffer text; /* lines that are not printed yet */
	struct plan plan;
	struct alter_script release; /* of the hold; without calls: there is none */
	bool has_loss;               /* of metadata, or a risk to records: the exit status is 1 */
	bool has_warning; /* that --quiet prints too, although the exit status may be 0 */
};

/* The working state. Begin with { 0 }, and set "asked". */
struct recovery {
	const struct recovery_question *asked; /* borrowed */
	struct recovery_result result;

	/* the source */
	struct disk_list disks;
	struct disk_list logs; /* those that make the state; borrowed */
	struct histories histories;
	const char *cluster_of_disks; /* NULL: unknown */
	struct kmeta_merge *merge; /* NULL: one address, read as Kafka reads it, or no log at all */
	struct kmeta_image *state;
	struct kmeta_image *latest; /* at the end, if the point is earlier; NULL: not loaded */
	struct witness witness;
	struct edit edit;
	struct kmeta_moment moment;
	int64_t settings_time;  /* of the last record that the settings have seen */
	int32_t highest_epoch;  /* that any disk has seen */
	bool is_rebuilt;        /* no log has a state: only the partitions are left */
	bool has_first_records; /* the levels of a rebuilt state are those of its format */
	bool had_elr;           /* and these had eligible leader replicas */
	bool has_lost_records;  /* the state may lack records that the logs had */

	/* the nodes of the source */
	bool was_dynamic;
	struct voters voters_of_state, controllers, elected;
	struct voters more_of_state, more_of_controllers; /* their other endpoints */
	struct voters configured;        /* the controllers that the settings of servers name */
	const struct voters *old_voters; /* one of the first three, or these */
	struct node_set old_voter_ids, brokers;

	/* the partitions on the disks */
	struct replicas replicas;
	enum state_trust trust;
	bool is_old;                  /* the state is known to be older than the cluster */
	bool is_current;              /* the logs prove that no other is newer */
	struct byte_set brought_back; /* names of the topics whose settings are unknown */
	struct name_list unsettled;   /* partitions that only a disk that is not given can settle */

	/* the new voters */
	enum voters_choice voters_choice;
	struct voters voters_given;

	/* for the steps */
	struct disk *bootstrap_disk; /* of "bootstrap" */
	const char *bootstrap_name;  /* the file in it that the result replaces */
	struct name_list former; /* the configs of held topics that the release does not restore */
	struct byte_set
		guessed;    /* names of topics that are compacted without a record that says so */
	bool cuts_replicas; /* --keep-brokers has lowered a replication factor */
	bool may_hold;      /* no option has turned the hold off */
	bool was_held;      /* an earlier recovery still holds a topic */
};

/* ---- status.c ---- */

/* The result lacks something that the logs had. No start loses more because of that. */
void recovery_note_loss(struct recovery *s);

/* The lines of "text" from "start" on, if any, name a way to lose records. The scripts refuse it. */
void recovery_note_risk(struct recovery *s, size_t start);

/*
 * The same for a way that depends on disks which were not given. Only a result with an install script
 * is known to start beside them: for any other, the lines are a warning.
 */
void recovery_note_condition(struct recovery *s, size_t start);

/* Returns what such a line begins with. */
const char *recovery_condition_label(const struct recovery *s);

/* ---- lines.c ---- */

/* Returns how many names of a list to print. */
int64_t recovery_names_shown(const struct recovery *s);

/* "partition" -1: the name alone. */
void name_list_add(const struct recovery *s, struct name_list *list, struct kmeta_bytes name,
                   int32_t partition);

/* Appends the list, unless it is empty, and empties it. */
void name_list_put(const struct recovery *s, struct kmeta_buffer *out, const char *before,
                   struct name_list *list);

/* Adds a line to "text" unless the list is empty, and empties the list. */
void name_list_say(struct recovery *s, const char *before, struct name_list *list,
                   const char *after);

/* The same, and notes the line as a risk, or labels and notes it as a condition. */
void name_list_say_risk(struct recovery *s, const char *before, struct name_list *list,
                        const char *after);
void name_list_say_condition(struct recovery *s, const char *before, struct name_list *list,
                             const char *after);

/* ---- configured.c ---- */

enum configured { CONFIGURED_UNKNOWN, CONFIGURED_OFF, CONFIGURED_ON, CONFIGURED_BOTH };

/* Returns the settings of the broker after "previous", or of the first for NULL. NULL: no more. */
const struct config *recovery_broker_config(const struct recovery *s,
                                            const struct config *previous);

/* Returns the first positive number that a broker has for a setting. 0: none has one. */
int32_t recovery_configured_number(const struct recovery *s, const char *name);

/* For a setting of the brokers that is false by default. */
enum configured recovery_configured_switch(const struct recovery *s, const char *name);

/* ---- source.c ---- */

/*
 * Opens the disks, and finds the logs that make the state. FAILED with KMETA_OTHER_CLUSTER: they have
 * no common history; "text" and "plan" then have the choices. "command" begins each of these.
 */
KMETA_CHECKED enum kmeta_status recovery_open(struct recovery *s, const char *const *paths,
                                              size_t count, const char *command,
                                              struct kmeta_finding *why);
KMETA_CHECKED enum kmeta_status recovery_load(struct recovery *s, struct kmeta_finding *why);

/* Returns the file that kafka-storage.sh format wrote, below a directory or NULL. NULL: none. */
const char *recovery_find_first_records(const char *directory);

/* Loads such a file. */
enum kmeta_status recovery_load_formatted(struct kmeta_image **image, const char *path,
                                          struct kmeta_finding *why);

/* Adds the SCRAM users of "users_of" to the state. */
KMETA_CHECKED enum kmeta_status recovery_lend_users(struct recovery *s, struct kmeta_finding *why);

/* True if the result is meant to start beside the brokers' data, and not just to be a state. */
bool recovery_restarts_cluster(const struct recovery *s);

/* True for an exact backup with new voters, which is how a quorum returns beside running brokers. */
bool recovery_may_join_running_brokers(const struct recovery *s);

/* True if an earlier point, an option or an edit makes the result differ from the end of the input. */
bool recovery_is_shaped(const struct recovery *s);

/* True if it restarts the cluster, and if the state may be changed for that. */
bool recovery_follows_disks(const struct recovery *s);

/*
 * Returns the place of a node's metadata log. Its disk is NULL if that was not given, although the
 * node's other log directories may be.
 */
struct plan_place recovery_place_of(const struct recovery *s, int32_t id);

/* Returns the brokers that the result is for. */
static inline const struct node_set *recovery_brokers(const struct recovery *s)
{
	return node_set_count(&s->asked->kept) ? &s->asked->kept : &s->brokers;
}

static inline bool recovery_keeps_broker(const struct recovery *s, int32_t broker)
{
	return !node_set_count(&s->asked->kept) || node_set_has(&s->asked->kept, broker);
}

/* Loads a state to compare with, without messages. "path" NULL: of the merge. NULL: it is unknown. */
struct kmeta_image *source_other_state(struct recovery *s, const char *path,
                                       struct kmeta_point point);
struct kmeta_image *source_state_of(struct recovery *s, const struct kmeta_merge *merge,
                                    const char *path, struct kmeta_point point);

/* ---- edit.c ---- */

KMETA_CHECKED enum kmeta_status recovery_find_edit(struct recovery *s, struct kmeta_finding *why);

/* FAILED: without --force, the state lacks an edit. "has_new_leaders": it has followed the disks. */
KMETA_CHECKED enum kmeta_status recovery_check_edit(struct recovery *s, bool has_new_leaders,
                                                    struct kmeta_finding *why);

/* FAILED: without --force, a config from the text is invalid. */
KMETA_CHECKED enum kmeta_status recovery_check_configs(struct recovery *s,
                                                       struct kmeta_finding *why);

/* ---- voters.c ---- */

/* Parses --voters. */
KMETA_CHECKED enum kmeta_status recovery_take_voters(struct recovery *s, const char *text,
                                                     struct kmeta_finding *why);

/* Reads the voters, controllers and brokers of the source. */
enum kmeta_status recovery_read_nodes(struct recovery *s, struct kmeta_finding *why);

/* Decides on the voters of the result, once its node is known. */
enum kmeta_status recovery_settle_voters(struct recovery *s, struct kmeta_finding *why);

/* False if the host is unknown, or none to connect to. */
bool voters_has_address(const struct kmeta_voter *voter);
void voters_release(struct voters *voters);

/* True if the voters change, or may. */
bool recovery_changes_voters(const struct recovery *s);

/* Appends why no node can ever become leader with the result, if that is so. */
void recovery_put_obstacle(const struct recovery *s, struct kmeta_buffer *out);

/* ---- settle.c ---- */

/* FAILED: neither a disk nor an option says whose directory to write. */
enum kmeta_status recovery_check_node(const struct recovery *s, struct kmeta_finding *why);

/* Decides on epoch, name, node and voters. FAILED: Kafka could not lead with them. */
enum kmeta_status recovery_settle(struct recovery *s, struct kmeta_finding *why);

/* ---- choice.c: says in "text" which log was taken, and what that keeps and loses ---- */

enum kmeta_status recovery_explain_choice(struct recovery *s, struct kmeta_finding *why);

/* ---- leaders.c: makes replicas, ISR and leader of each partition follow the disks ---- */

/* False: out of memory. */
KMETA_CHECKED bool recovery_choose_leaders(struct recovery *s);

/* ---- topics.c: brings back the topics that only the disks know ---- */

/* Takes the next item of "topics". "partitions" 0: it names no number. False: there are no more. */
bool recovery_next_topic(struct kmeta_bytes *list, struct kmeta_bytes *name, int32_t *partitions);
bool recovery_are_topics(const char *text);
bool recovery_is_kafkas_own(struct kmeta_bytes topic);

/* True if one of Kafka's own topics may keep less than with the configs that Kafka gives it. */
bool recovery_weakens_own_topic(const struct kmeta_image *state, struct kmeta_bytes topic);

/* True for a folder in use with records of a topic that the recovery leaves out. */
bool recovery_leaves_out(const struct recovery *s, const struct replica *replica);
KMETA_CHECKED enum kmeta_status recovery_add_topics(struct recovery *s, struct kmeta_finding *why);

/* Adds the partitions that no disk has, up to the highest one of each topic. */
KMETA_CHECKED enum kmeta_status recovery_fill_topics(struct recovery *s, struct kmeta_finding *why);

/* ---- storage.c: finds the topics that were tiered or compacted ---- */

KMETA_CHECKED enum kmeta_status recovery_follow_storage(struct recovery *s,
                                                        struct kmeta_finding *why);

/* ---- rebuilt.c: says in "text" what a state lacks that only the partitions made ---- */

void recovery_explain_rebuilt(struct recovery *s);

/* ---- follow.c: decides how far the state can be trusted, and brings it up to the disks ---- */

/* Reads the partition directories, if the result depends on them. */
KMETA_CHECKED enum kmeta_status recovery_read_partitions(struct recovery *s,
                                                         struct kmeta_finding *why);
KMETA_CHECKED enum kmeta_status recovery_follow_disks(struct recovery *s,
                                                      struct kmeta_finding *why);

/* ---- dropped.c ---- */

/* Sets the plan's "dropped", and says in "text" which partitions lose records with them. */
void recovery_explain_dropped_brokers(struct recovery *s);

/* ---- risks.c: says in "text" which disks are missing, and which partitions become strays ---- */

void recovery_explain_risks(struct recovery *s);

/* Holds the state and the plan against the guard. FAILED: a recovery would lose records. */
KMETA_CHECKED enum kmeta_status recovery_guard(struct recovery *s, struct kmeta_finding *why);

/* ---- leave_out.c ---- */

/* True if --ignore takes the paths of this kind. */
bool recovery_takes_paths_of(enum kmeta_entity_kind kind);

/*
 * Removes the entities of "left_out_paths" from the state, and all configs if their kind is left out, so
 * that the hold can add its own. FAILED: a path matches nothing.
 */
KMETA_CHECKED enum kmeta_status recovery_leave_out(struct recovery *s, struct kmeta_finding *why);

/* ---- rewrite.c: applies --keep-brokers and --metadata-version, and says in "text" what changed ---- */

enum kmeta_status recovery_rewrite(struct recovery *s, struct kmeta_finding *why);

/* FAILED: without --force, an ACL of the state would stop denying at this level. */
enum kmeta_status recovery_check_acls(struct recovery *s, int64_t level, struct kmeta_finding *why);

/* ---- hold.c: keeps the first start from deleting records, and writes "release" ---- */

/* What to do about a topic that may keep less than the cluster did. */
enum hold_mode {
	HOLD_ON,
	HOLD_OFF,  /* report it as a risk */
	HOLD_WARNS /* the same if it is known to keep less; otherwise only warn */
};

/* Holds every topic of "state", unless the witness shows that it keeps at least as much. */
KMETA_CHECKED enum kmeta_status recovery_hold(struct recovery *s, const struct witness *witness,
                                              enum hold_mode mode, struct kmeta_finding *why);

/* ---- bootstrap.c ---- */

/* Replaces the state by the first one of a new cluster, with the old users, ACLs and quotas. */
enum kmeta_status recovery_make_bootstrap(struct recovery *s, struct kmeta_finding *why);

/* ---- known_topics.c ---- */

/* Fills an empty buffer with the sorted ids of all topics that an input has or had. */
void recovery_list_known_topics(const struct recovery *s, struct kmeta_buffer *ids);

/* ---- awaited.c ---- */

/* Sets the plan's "awaited". */
void recovery_find_awaited_brokers(struct recovery *s);

/* Says in "text" which brokers may lead although their disks were not given. */
void recovery_explain_unseen_leaders(struct recovery *s);

/* If there are any, adds the step about them. Only another condition may precede it. */
void recovery_await_brokers(struct recovery *s);

/* Says in the last step that the awaited ones among these nodes need their original disks. */
void recovery_repeat_condition(struct plan *p, const struct node_set *nodes);

/* ---- partial.c ---- */

/* Sets the plan's "partial", once it has "awaited". */
void recovery_find_partial_brokers(struct recovery *s);

/* If there are any, adds the step about them, which must be the first. */
void recovery_ask_for_disks(struct recovery *s);

/* ---- steps.c ---- */

void recovery_make_plan(struct recovery *s);

/* ---- recovery.c ---- */

/* Makes "state" what is to be written, and the plan. */
KMETA_CHECKED enum kmeta_status recovery_decide(struct recovery *s, struct kmeta_finding *why);
void recovery_question_release(struct recovery_question *asked);
void recovery_release(struct recovery *s);

static inline const struct kmeta_merge_copy *copy_of_log(const struct recovery *s, size_t n)
{
	return &kmeta_merge_outcome(s->merge)->copies[n];
}

#endif
