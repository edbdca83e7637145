/* SPDX-License-Identifier: Apache-2.0 */
/* info.h: the options of kmeta-info, and the comparison of directories. */
#ifndef INFO_INFO_H
#define INFO_INFO_H

#include "../common.h"
#include "../common/verdict.h"

enum info_format { INFO_TEXT, INFO_JSON };

/* What the other disks lose if a node is elected, the worst last. */
enum loss { LOSS_NONE, LOSS_UNCOMMITTED, LOSS_MAYBE_COMMITTED, LOSS_ON_MAJORITY, LOSS_COMMITTED };

/* The role of a directory in the quorum. */
struct standing {
	/* From start.c. */
	struct verdict verdict;
	struct kmeta_verify_totals totals;
	bool is_faulty;   /* it is damaged, or Kafka does not start from it */
	char *in_the_way; /* a file that stops Kafka, and that it does not need; may be NULL */

	/* From voters.c. */
	bool has_log;     /* it has a metadata log, or a checkpoint */
	bool is_stranger; /* it belongs to another cluster than most directories */
	bool is_twin;     /* an earlier directory has a log of the same node */
	bool is_further;  /* it is one more log directory of a node */
	bool is_node;     /* none of these three: it stands for its node */
	bool is_blank;    /* it is empty while others have a log: it votes for any node */
	bool is_broker;   /* and no controller */
	bool is_voter;    /* its node id, and its directory id if known, are those of a voter */
	bool is_other;    /* it has the node id of a voter, but another directory id */
	/* The voters that it would ask for votes. NULL: it does not take itself for one. */
	const struct kmeta_info_voters *electors;

	/* From election.c. */
	size_t votes; /* how many of the given nodes would vote for it, itself included */
	bool can_win;
	bool leads_alone; /* it wrongly takes itself for the only voter */
	bool starts_first;
	bool forgot_lead;   /* another node takes it for the leader, but its own disk does not */
	int64_t apart_at;   /* here it differs from the newest log within an epoch; -1: nowhere */
	bool ends_in_batch; /* that offset is its end, and inside a batch of that log */
};

/* Something to do: words, and a command that may be empty. */
struct next_step {
	struct kmeta_buffer text, command;
};

enum { MOST_STEPS = 32 };

struct info {
	struct common common;
	enum info_format format;
	bool partitions, verbose;
	const char *client_settings, *timeout; /* for kmeta-fetch; may be NULL */
	struct kmeta_verify_options verifying;
	struct kmeta_buffer static_voters; /* the memory of verifying.static_voters */
	struct kmeta_info **at;
	struct standing *standings;
	size_t count;

	/* The voters that the disks name, and where. NULL: none. Borrowed. */
	const struct kmeta_info_voters *recorded;
	const char *recorded_in;
	/* controller.quorum.voters: from --static-voters, or all nodes that it may have. */
	struct kmeta_info_voters configured;
	const struct kmeta_info_voters *voters; /* one of the two; NULL: unknown */
	bool is_dynamic;                        /* the log names the voters */
	bool is_assumed;                        /* neither the log nor --static-voters does */
	size_t nodes, given,
		majority; /* nodes and voters among the directories; votes needed to win */

	int newest;     /* the voter with the newest log; -1: none */
	int worst;      /* the node that can win with the worst loss; -1: none can */
	enum loss loss; /* that loss */
	bool has_order; /* "starts_first" marks nodes that can elect only the newest log */

	struct kmeta_buffer headline;
	struct kmeta_buffer remarks;            /* what does not fit, one line each */
	struct kmeta_buffer asides;             /* the same for what is no fault */
	const struct kmeta_causes *causes;      /* of the newest state; may be NULL. Borrowed */
	size_t bad_causes;                      /* the first ones are worse than notes */
	struct next_step steps[MOST_STEPS + 1]; /* the last takes what does not fit */
	size_t steps_count;
	size_t disk_steps; /* the first steps; each later one is for a cause */
	size_t strays;
};

/* ---- start.c ---- */

/* Reads and verifies one more address, in one pass if it is sound. */
enum kmeta_status info_add(struct info *i, const char *path, struct kmeta_finding *why);

/* ---- voters.c ---- */

/* Appends "node 3", or the address if the id is unknown. */
void info_put_name(struct kmeta_buffer *out, const struct kmeta_info *info);

/* Appends a path, so that a shell takes it as one word. */
void info_put_path(struct kmeta_buffer *out, const char *path);

bool info_is_voter_id(const struct kmeta_info_voters *voters, int32_t id);
void info_put_voter_ids(struct kmeta_buffer *out, const struct kmeta_info_voters *voters);

/* True if a directory is that of one of these voters. */
bool info_is_among(const struct kmeta_info_voters *voters, const struct kmeta_info *info);

/* Finds the voters, and the role of each directory. False: out of memory. */
bool info_find_voters(struct info *i);

/* Returns the directory with the newest log of the cluster. NULL: there is none. */
const struct kmeta_info *info_newest_log(const struct info *i);

/* The same, but prefers a controller in the same epoch. */
const struct kmeta_info *info_log_of_voters(const struct info *i);

/* ---- loss.c ---- */

enum loss info_loss(const struct info *i, size_t winner);

/* True if a majority of the voters is missing, or has lost records. */
bool info_may_lack_records(const struct info *i);

/* Appends "node 1 loses offsets 16..17, ..." for each node that would, or "nothing is lost". */
void info_put_loss(const struct info *i, size_t winner, struct kmeta_buffer *out);

/* ---- election.c ---- */

void info_hold_election(struct info *i);

/* True for a controller that can join after those that start first. */
bool info_starts_later(const struct info *i, size_t n);

/* Appends "start nodes 0 and 1; start node 2 only when node 1 has caught up". */
void info_put_order(const struct info *i, struct kmeta_buffer *out);

/* ---- remarks.c, advice.c ---- */

/* Finds what does not fit. */
void info_remark(struct info *i);

/* Returns the next voter from "*at" on that the others cannot reach. NULL: there are no more. */
const struct kmeta_info_voter *info_next_unreachable(const struct info *i, size_t *at);

/* Writes the headline and what to do first. False: not all is well. */
bool info_advise(struct info *i);

/* ---- steps.c ---- */

/* Adds an empty step. */
struct next_step *info_step(struct info *i);

/* Add the steps that cure a directory. */
void info_steps_refill(struct info *i, const struct kmeta_info *info, const struct standing *s);
void info_steps_move_file(struct info *i, const struct kmeta_info *info, const char *path);
void info_steps_format(struct info *i, const struct kmeta_info *info);
void info_steps_replace_voter(struct info *i, const struct kmeta_info *info);
void info_steps_add_voter(struct info *i, const struct kmeta_info *info);

void info_take_causes(struct info *i, const struct kmeta_causes *causes);

/* Adds a step for each cause that is shown, and names the worst in the headline. */
void info_steps_for_causes(struct info *i);

/* ---- live.c ---- */

bool info_is_live(const char *address);

/* Asks a running quorum, and prints the answer. */
enum kmeta_status info_live(struct info *i, const char *address, struct kmeta_finding *why);

/* ---- output ---- */

void info_print_screen(struct info *i, const struct kmeta_info *info);

/* Prints the headline, one line of facts, and what is wrong. */
void info_print_short(struct info *i, struct kmeta_bytes facts);

/* Ends the summary with verdict, remarks, causes and steps. */
void info_end_json(struct info *i);

void info_print_table(struct info *i);
void info_print_json(struct info *i);

/* Prints the partition directories, for --partitions. */
enum kmeta_status info_print_partitions(struct info *i, const struct kmeta_info *info,
                                        struct kmeta_finding *why);

#endif
