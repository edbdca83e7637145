/* SPDX-License-Identifier: Apache-2.0 */
/* info.h: the options of kmeta-info, and its output. */
#ifndef INFO_INFO_H
#define INFO_INFO_H

#include "../common.h"
#include "../common/output/plan_output.h"
#include "repair/plan/advice.h"

struct info {
	struct common common;
	enum plan_format format;
	bool partitions, verbose;
	struct kmeta_verify_options verifying; /* has only the static voters */
	struct kmeta_buffer static_voters;     /* their memory */
	const char **paths;                    /* of the inputs that are no output of Kafka */

	struct quorum_question question;
	struct quorum q;
	struct plan plan;
	size_t disk_steps;              /* the first steps; each later one is for a cause */
	bool omits_facts, omits_faults; /* to fit the screen */
	size_t screen_start;            /* in the buffer, after what is about outputs */
	size_t outputs;                 /* of servers, and settings, that were printed */
};

/* ---- json.c ---- */

/* Ends the summary with verdict, remarks, causes and steps. */
void info_end_json(struct info *i);
void info_print_json(struct info *i);

/* ---- screen.c ---- */

/* These wrap their sentences for a terminal. "more" follows the line of the headline. */
void info_put_headline(struct info *i, const char *more);
void info_put_sentences(struct info *i, struct kmeta_bytes line);

/* These print the verdict, a block of facts, and what is wrong. */
void info_print_live(struct info *i, const char *address, const char *cluster_id,
                     const struct kmeta_info *state);
void info_print_screen(struct info *i, const struct kmeta_info *info);
void info_print_table(struct info *i);

/* ---- partitions.c ---- */

/* Prints the partition directories, for --partitions. */
enum kmeta_status info_print_partitions(struct info *i, struct kmeta_finding *why);

/* ---- outputs.c ---- */

/* Prints why the servers stopped whose output a path has, or takes its settings. END: it has neither. */
enum kmeta_status info_print_output(struct info *i, const char *path, struct kmeta_finding *why);

/* ---- settings.c ---- */

/* Prints the verdict on settings that are not judged with a disk. Call it after the disks are read. */
void info_print_settings(struct info *i);

/* ---- live.c ---- */

/* Asks a running quorum, and prints the answer. */
enum kmeta_status info_live(struct info *i, const char *address, struct kmeta_finding *why);

#endif
