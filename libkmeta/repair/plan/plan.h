/* SPDX-License-Identifier: Apache-2.0 */
/*
 * plan.h: steps as data. kmeta changes nothing in what it reads: it plans, and the person acts.
 *
 * A step is a sentence for some nodes. It may have commands to type, or changes of files, which are
 * printed as commands too and which a script can make and take back. No change deletes anything.
 */
#ifndef KMETA_PLAN_PLAN_H
#define KMETA_PLAN_PLAN_H

#include "core/base/buffer.h"
#include "core/print/names.h"
#include "diagnose/node/disk.h"
#include "repair/plan/step_kinds.h"

/* Kafka truncates segments in place, which also changes their hard links. */
#define COPY_VOLUMES "snapshot or copy every node's volumes (hard links are not enough)"

/* Without it, the scripts of a recovery with risks refuse to check or change anything. */
#define ACCEPT_RISKS "ACCEPT_RISKS=yes"

struct plan_step {
	enum plan_kind kind;
	struct node_set nodes;      /* where to do it; empty: the sentence says where */
	struct kmeta_buffer before; /* what must be true: "when the quorum has a leader" */
	struct kmeta_buffer text;   /* the sentence, without any command */
	struct kmeta_buffer cases;  /* lines after it, one for each; the command is for the last */
	struct kmeta_buffer variables; /* lines that set what the commands use */
	struct kmeta_buffer command;   /* lines for a shell, if it has no changes */
	struct kmeta_buffer setting;   /* a line for the configuration of the server */
	struct kmeta_buffer details;   /* what the sentence names, as members for JSON */
	size_t changes;
	bool needs_leader;       /* "before" asks for a leader without its nodes */
	bool shows_all_commands; /* even in the short form */
	bool is_verdict;         /* it says that there is nothing to do, so it is not "first" */
};

/* A log directory that the plan changes. */
struct plan_place {
	const struct disk *disk; /* NULL: it was not given, and is "$DIR" */
	int32_t node;            /* -1: any other node of the cluster, or a disk without an id */
	const char *path; /* where the node's settings expect its metadata log; may be NULL */
};

enum plan_verb {
	PLAN_ASIDE,   /* moves "name" into the folder of ASIDE_PREFIX, if it exists */
	PLAN_RENAME,  /* renames "other" to "name" */
	PLAN_INSTALL, /* copies "other" below the plan's source to "name" */
	PLAN_WRITE,   /* writes the lines "other" to "name" */
	PLAN_SUPPLY,  /* does so only if there is no such file */
};

struct plan_change {
	enum plan_verb verb;
	size_t place, step;
	bool is_optional;   /* the file to move aside did not exist when the plan was made */
	char *name, *other; /* names are relative to the log directory */
};

/* Begin with { 0 }. After a lack of memory, calls do nothing, and plan_has_failed() says so. */
struct plan {
	const char *preface; /* a line before the steps; may be NULL */
	struct kmeta_buffer
		script_call;    /* the command that prints it as a script; empty: none does */
	const char *cluster_id; /* of places without a disk. Borrowed */
	const char *source;     /* the new files; NULL: "$NEW". Borrowed */
	int32_t aside;          /* the number after ASIDE_PREFIX */
	bool recovers;          /* a step runs kmeta-recover, or prepares for that */
	bool asks_again;        /* its last step is to run kmeta again, or should be */

	/* The script refuses a directory with records of another topic than these, which are sorted. */
	bool checks_topics;
	struct kmeta_buffer topic_ids;
	/* With a state, it also refuses a partition that this does not assign. Borrowed */
	const struct kmeta_image *result;
	struct disk_list inputs;
	struct node_set
		followers;       /* the known nodes that get no new log, but need the script too */
	bool keeps_some;         /* --keep-brokers was used */
	struct node_set dropped; /* by that, with records that no kept broker has */
	struct node_set partial; /* brokers that were given with only some of their disks */
	struct node_set
		awaited; /* brokers that need their original disks; the last condition is theirs */
	struct kmeta_buffer awaited_disks; /* the directory IDs that these have registered */

	size_t conditions; /* so many first steps say whether to take the others; scripts print them */
	struct kmeta_buffer reminder; /* the first of them as a line, for the end of the output */
	struct kmeta_buffer risks;    /* a line for each way to lose records; see ACCEPT_RISKS */

	struct plan_step *steps;
	struct plan_place *places;
	struct plan_change *changes;
	size_t count, places_count, changes_count;
	size_t capacity, places_capacity, changes_capacity;
	struct plan_step spare; /* stands in for a step that found no memory */
	bool failed;
};

/* ---- plan.c ---- */

/* Chooses a folder to move files into that none of the disks has yet. Call it before any change. */
void plan_choose_aside(struct plan *p, struct disk_list disks, int32_t least);

/* Adds a step. "node" may be -1. The result is valid until the next step is added. */
__attribute__((format(printf, 4, 5))) struct plan_step *plan_add(struct plan *p,
                                                                 enum plan_kind kind, int32_t node,
                                                                 const char *format, ...);
struct plan_step *plan_last(struct plan *p);

/* Lets the last step wait until the other nodes have elected a leader. */
void plan_await_leader(struct plan *p, int32_t node);

/* Makes the last step one of the "conditions". Its text so far must state that in a line. */
void plan_make_condition(struct plan *p);

/* Takes the last step away. It must have no changes. */
void plan_drop_last(struct plan *p);

/* Takes all steps away. */
void plan_clear(struct plan *p);

/* Joins the last step to the one before it, if both say the same. */
void plan_join_last(struct plan *p);

/* Begins another line in the command of the last step. */
struct kmeta_buffer *plan_command(struct plan *p);

/* Begins a member in the details of the last step. The caller appends its value. */
struct kmeta_buffer *plan_detail(struct plan *p, const char *key);

/* Adds a change to the last step. The place is a disk, or else a node. "other" may be NULL. */
void plan_change(struct plan *p, struct plan_place place, enum plan_verb verb, const char *name,
                 const char *other);

static inline struct plan_place plan_on_disk(const struct disk *disk)
{
	return (struct plan_place){ disk, disk->node.id, NULL };
}

bool plan_changes_disk(const struct plan *p, const struct disk *disk);

/* True if a change of the disk needs a leader among the other nodes. */
bool plan_makes_wait(const struct plan *p, const struct disk *disk);

/* Append a path, or an address, as one word of a command. */
void plan_put_path(struct kmeta_buffer *out, const char *path);
void plan_put_address(struct kmeta_buffer *out, const struct disk *disk);

/* Appends a blank, and then the address. */
void plan_put_operand(struct kmeta_buffer *out, const struct disk *disk);

/* Appends the log directory on its own host as one word. Its disk needs a "home". */
void plan_put_place(struct kmeta_buffer *out, struct plan_place place);

/* Appends a comment that says what "$DIR" is for a disk in an archive, without the end of the line. */
void plan_put_archive_comment(struct kmeta_buffer *out, const struct disk *disk);

/* Appends the path of the new files as one word. */
void plan_put_source(struct kmeta_buffer *out, const struct plan *p);

bool plan_has_failed(const struct plan *p);
void plan_release(struct plan *p);

/* ---- kafka_tools.c: the commands of Kafka's own tools, as commands of the last step ---- */

void plan_format_node(struct plan *p, const char *cluster_id, bool is_dynamic);

/* Says whose addresses the last step has, for voters with several listeners. */
void plan_name_listener(struct plan *p, struct kmeta_bytes listener);

/* Runs kafka-metadata-quorum.sh, and says what a listener with this SecurityProtocol needs. */
void plan_change_voters(struct plan *p, struct kmeta_bytes controllers, int protocol,
                        const char *words);

/* ---- plan_commands.c ---- */

/* Appends a line for each change of a step. "is_short": after a cd, with relative paths. */
void plan_put_changes(struct kmeta_buffer *out, const struct plan *p, size_t step, bool is_short);

/* ---- plan_print.c ---- */

/* Appends what must be true, the sentence, and its cases. */
void plan_put_sentence(struct kmeta_buffer *out, const struct plan_step *step);

/* Appends the lines of a step. Without "is_whole" it has three commands at most, or the call of a script. */
void plan_put_step(struct kmeta_buffer *out, const struct plan *p, size_t number, bool is_whole);
void plan_put_text(struct kmeta_buffer *out, const struct plan *p, bool is_whole);

/* Appends the lines that end that text: the first condition, and the first risks. */
void plan_put_reminder(struct kmeta_buffer *out, const struct plan *p);

/* Appends the member "steps". */
void plan_put_json(struct kmeta_buffer *out, const struct plan *p);

/* ---- plan_sums.c ---- */

/* Appends a line for a file, or for each in a directory, as cksum prints it. False: one cannot be read. */
bool plan_put_sums(struct kmeta_buffer *out, const char *path);

/* ---- plan_script.c ---- */

/* Appends a script for sh. "report" are lines about the plan, which become comments. */
void plan_put_script(struct kmeta_buffer *out, const struct plan *p, struct kmeta_bytes report);

/* Appends the same script, limited to its check. "source" is where the new files are at present. */
void plan_put_check(struct kmeta_buffer *out, const struct plan *p, const char *source);

#endif
