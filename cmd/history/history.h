/* SPDX-License-Identifier: Apache-2.0 */
/* history.h: the options and the state of kmeta-history. */
#ifndef HISTORY_HISTORY_H
#define HISTORY_HISTORY_H

#include "../common.h"
#include "cluster/changes/history.h"

enum history_format { HISTORY_TEXT, HISTORY_JSON, HISTORY_CSV };

/* Lines to print at the end, the newest first. */
struct kept_lines {
	struct kmeta_buffer text;
	size_t *ends; /* of the lines in "text" */
	size_t count, capacity;
	bool keeps_order; /* print the oldest first */
	int64_t most;     /* keep the newest ones; 0: keep all */
};

/* A part of the last line. Most lines have the same one as the line before. */
struct line_head {
	const char *by;
	int64_t timestamp;
	int32_t epoch;
	struct kmeta_buffer text;
};

struct history {
	struct common common;
	enum history_format format;
	struct history_notes notes;
	bool leaders, brokers, elections, unclean, follow, reverse, partial;
	int64_t tail;        /* negative: not given */
	int64_t limit;       /* the most lines to print; negative: no limit */
	struct input *input; /* the current one */
	const char *const *targets;
	size_t targets_count;
	const char *kinds[KMETA_ENTITY_KINDS]; /* the targets if no ENTITY is given */
	bool *found;                           /* for each target: it exists or existed */
	const char *ignored; /* fields to ignore, separated by commas; NULL: none */
	struct kmeta_text *text;
	struct kmeta_printer *printer;
	struct line_head head;
	struct kmeta_buffer cell; /* of CSV */
	int64_t events;           /* how many were printed */
	int64_t at_start;         /* how many targets the oldest state has */
	int64_t changed;          /* how many events the targets have, printed or not */
	bool start_only;          /* print only the targets in the oldest state */
	struct kmeta_history_span span;
	int32_t leader;        /* -1: not known */
	int64_t leader_offset; /* the offset of the last record that named a leader; -1: none */
	struct kept_lines kept;
};

enum kmeta_status history_entities(struct history *h, struct kmeta_finding *why);
enum kmeta_status history_leaders(struct history *h, struct kmeta_finding *why);

/* ---- entities.c: functions that leaders.c uses as well ---- */

/* Appends the member "offset", and before that the address if there are several. */
void history_put_json_offset(struct history *h, int64_t offset);

/* Prints or keeps the line in the output's buffer. False: it was the last one. */
bool history_end_line(struct history *h);

/* Called while the log does not grow. Writes the buffer. False: the reader has gone. */
bool history_idle(void *context);

/* As common_report(), but also goes back after a truncation. */
bool history_report_finding(struct history *h, const struct kmeta_finding *finding);

/* ---- csv.c: each appends a line ---- */

void history_put_csv_head(struct history *h);
void history_put_csv_event(struct history *h, const struct kmeta_event *event);
void history_put_csv_leader(struct history *h, const struct kmeta_batch *batch,
                            const struct kmeta_record *record, const struct kmeta_fields *fields,
                            int32_t leader, const struct kmeta_field *voters);

/* ---- elections ---- */

/* True if a partition got another leader, or lost or regained one. */
bool history_is_election(const struct kmeta_change *change);

/* Whether it may have lost records. Any other change counts as clean. */
enum election_kind { ELECTION_CLEAN, ELECTION_UNCLEAN, ELECTION_UNKNOWN };

enum election_kind history_election_kind(const struct kmeta_change *change);

/* ---- the newest first ---- */

/* Moves a line out of the buffer. False: out of memory. */
bool kept_lines_take(struct kept_lines *kept, struct kmeta_buffer *line);
void kept_lines_print(const struct kept_lines *kept, struct output *out);
void kept_lines_release(struct kept_lines *kept);

#endif
