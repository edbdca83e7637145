/* SPDX-License-Identifier: Apache-2.0 */
/* verify.h: the options and the state of kmeta-verify. */
#ifndef VERIFY_VERIFY_H
#define VERIFY_VERIFY_H

#include "../common.h"
#include "core/print/color.h"
#include "diagnose/quorum/clearance.h"
#include "repair/plan/plan.h"

enum verify_format { VERIFY_TEXT, VERIFY_JSON, VERIFY_PROMETHEUS };

struct file_list {
	struct kmeta_buffer paths; /* each with a NUL */
	struct byte_set seen, failed;
};

/* What the library gets of each input. A repeated input counts once. */
struct verify_logs {
	struct input **inputs; /* the invalid ones are at the end, the first of them last */
	const char **paths;
	struct kmeta_point *points;
	struct disk_scope *scopes;
	size_t count, invalid;
};

struct verify {
	struct common common;
	enum verify_format format;
	enum kmeta_severity fail_on;
	struct kmeta_verify_options library; /* from the options alone */
	struct quorum_question question;
	struct verdict verdict;
	const char *explain;        /* the code to explain, and check nothing; or NULL */
	struct kmeta_buffer voters; /* of --static-voters, as int32_t */
	int64_t told;               /* the number of findings, also those that --quiet hides */
	struct kmeta_buffer steps;  /* in the format of the output; may be empty */
	bool may_be_copies;         /* see struct proof */
	bool lists, before_start;
	const char *quorum, *accepted; /* of --ask-quorum and --accept-start; may be NULL */
	int64_t patience;              /* for that quorum, in milliseconds */
	bool names_checks;             /* by --only */
	struct verify_logs logs;
	struct metered *metered; /* for each input, with -o prometheus; or NULL */
	int64_t last_checked;    /* when the check of the previous log ended */
	struct file_list list;
	char *grouped; /* the current file */
};

/* By enum kmeta_severity. */
extern const struct option_word verify_severities[];

/* Sets "logs". False: an input is invalid, which was reported. */
bool verify_resolve_logs(struct verify *v);
void verify_release_logs(struct verify_logs *logs);

/* A kmeta_report for struct verify. */
bool verify_report(void *context, const struct kmeta_finding *finding);

/* For --list. A file may be added several times. Printing releases the list. */
void verify_list_file(void *verify, const char *path, bool has_failed);
void verify_print_list(struct verify *v);

/* The names of findings and problems, for completion. */
option_words verify_codes;
void verify_take_code(struct common *c, const struct command_option *option, const char *name);
void verify_explain(struct verify *v);

/* True if there are findings of the severity in --fail-on or worse, or if Kafka does not start. */
bool verify_is_failed(const struct verify *v, const struct verdict *verdict,
                      const struct kmeta_verify_totals *t);

/* For -o prometheus. The context of the watcher is "v". Printing releases the metrics. */
struct log_watcher verify_begin_metrics(struct verify *v);
void verify_meter_failure(struct verify *v, const struct kmeta_finding *why);
void verify_print_metrics(struct verify *v);

/* A verdict or a cure that rests on some of the findings may be wrong. */
static inline bool verify_has_all_findings(const struct verify *v, const struct quorum *q)
{
	const struct kmeta_verify_totals *t = &q->totals;

	return v->library.checks == KMETA_CHECK_ALL && !v->library.checksum_only &&
	       (!v->library.findings_limit || v->told == t->errors + t->warnings + t->notes);
}

/* Sets the headline of "q", and the exit status. */
void verify_conclude(struct verify *v, struct quorum *q);

/* Puts the answer of the controllers in --ask-quorum into "clearance". */
void verify_ask_quorum(struct verify *v, const struct quorum *q, struct clearance *clearance);

/* Does all the work of --before-start. */
enum kmeta_status verify_before_start(struct verify *v, struct kmeta_finding *why);

/* Keeps a plan's steps for the summary. */
void verify_put_plan(struct verify *v, const struct quorum *q, struct plan *plan);

/* Reads the disks again only if the options have left something out. */
void verify_find_steps(struct verify *v, struct quorum *q);
void verify_print_summary(struct verify *v, const struct quorum *q);

#endif
