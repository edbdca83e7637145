/* SPDX-License-Identifier: Apache-2.0 */
/* recover.h: the options and the state of kmeta-recover. A file calls only those before it here. */
#ifndef RECOVER_RECOVER_H
#define RECOVER_RECOVER_H

#include "../common.h"
#include "../common/open_place.h"
#include "../common/output/plan_output.h"
#include "repair/recovery/recovery.h"

struct recover {
	struct common common;
	struct recovery_question asked;
	struct recovery r;

	/* what was asked for */
	enum plan_format format;
	const char *mode_text, *voters_text, *level_text, *kept_text;
	mode_t mode;
	unsigned only, ignored; /* bits of kinds */
	bool dry_run, no_verify;

	/* the result */
	struct kmeta_checkpoint_totals totals;
	int64_t bytes_written;

	/* about entities that are left out */
	bool is_counting;
	struct place_file *file; /* being written; NULL: standard output, or a dry run */
	int64_t left_out[KMETA_ENTITY_KINDS];
	int64_t topics_without_partitions, partitions_without_brokers, configs_without_brokers;
};

/* ---- source.c ---- */

/* Parses the addresses, and reads whose disks they are. */
enum kmeta_status recover_open(struct recover *s, struct kmeta_finding *why);

/* ---- kinds.c ---- */

/* A kmeta_wanted for struct recover. */
bool recover_wants(void *context, const struct kmeta_entity *entity);
option_take recover_take_ignored;
void recover_take_kinds(struct recover *s);

/* ---- keep_log.c ---- */

/* FAILED: a checkpoint would drop what kmeta does not know, or the log cannot be kept. */
enum kmeta_status recover_check_understood(struct recover *s, struct kmeta_finding *why);

/* Copies checkpoints and log into the metadata directory, and appends an election. */
enum kmeta_status recover_copy_log(struct recover *s, struct place *place,
                                   struct kmeta_finding *why);

/* ---- write.c ---- */

enum kmeta_status recover_write(struct recover *s, struct kmeta_finding *why);

/* ---- report.c ---- */

/* Prints the lines that there are so far, if the format is text. */
void recover_print(struct recover *s, bool is_about_loss);
void recover_report(struct recover *s);

#endif
