/* SPDX-License-Identifier: Apache-2.0 */
/* report.h: the options and the state of kmeta-report. */
#ifndef REPORT_REPORT_H
#define REPORT_REPORT_H

#include "../common.h"
#include "../common/open_place.h"
#include "cluster/episodes/episodes.h"
#include "cluster/state/totals.h"

enum report_format {
	REPORT_TEXT,
	REPORT_MARKDOWN,
	REPORT_HTML,
	REPORT_JSON,
	REPORT_BY_NAME /* not given: the suffix of the file name decides */
};

enum { LINES_KEPT = 4000, SETTINGS_KEPT = 10 };

struct setting {
	int64_t offset, time;
	char *about, *detail;
};

/* ---- data for charts ---- */

enum { BINS = 240, LANES = 64, LANE_STEPS = 64 };

/* Kinds of events. */
enum event_kind {
	OF_OTHERS,
	OF_CONTROLLERS,
	OF_BROKERS,
	OF_LEADERS,
	OF_ISRS,
	OF_REPLICAS,
	OF_TOPICS,
	OF_SETTINGS,
	EVENT_KINDS
};

struct bin {
	int64_t events[KMETA_ERROR + 1];
	int worst[EVENT_KINDS];               /* the highest severity plus 1; 0: no event */
	int64_t leaderless, under_replicated; /* the highest numbers */
	bool is_set;
};

struct bins {
	int64_t start; /* milliseconds */
	int shift;     /* a bin is 1 << shift milliseconds wide */
	bool is_begun;
	struct bin at[BINS];
};

enum lane_state { LANE_GONE, LANE_IN_SERVICE, LANE_STOPPING, LANE_FENCED };

struct lane {
	int32_t node;
	size_t count;
	struct {
		int64_t time;
		enum lane_state state;
	} at[LANE_STEPS];
};

struct lanes {
	struct lane at[LANES];
	size_t count;
	int64_t left_out; /* dropped steps */
};

/* ---- nodes ---- */

/* An address, and the part of its cluster's log that it has. */
struct node_log {
	struct input *input;  /* a pipe can be read only once, so it has a report of its own */
	size_t cluster;       /* the number of its cluster */
	int32_t id;           /* -1: unknown */
	char cluster_id[128]; /* empty: unknown */
	const struct kmeta_merge_copy *copy; /* NULL: it is the only node */
};

/* The log to report, and the nodes that have it. */
struct story_log {
	struct node_log *nodes; /* borrowed */
	size_t nodes_count;
	struct kmeta_merge *merge; /* if there are several nodes */
	struct input *best;        /* the node with the best log */
};

struct report {
	struct common common;
	enum report_format format;
	bool verbose, wants_summary;
	bool has_summary, has_events; /* what the output has */
	bool has_begun_events;        /* the start of a long list is printed already */
	const char *time_text, *offset_text, *only_text, *ignore_text, *out;
	char *topic; /* the values of --topic; may be NULL */
	bool only[KMETA_CAUSE_COUNT];

	struct node_log *nodes; /* sorted by cluster */
	size_t nodes_count, clusters;
	struct story_log log;
	struct kmeta_story *story;
	struct episodes *episodes; /* without "has_summary", only for the verdict */
	struct event_lines lines;
	struct bins bins;
	struct lanes brokers, controllers;
	struct setting settings[SETTINGS_KEPT]; /* before the first error, as a ring */
	size_t settings_count;
	bool has_bad; /* there was an error */
	int64_t bad_offset, bad_time;
	/* Numbers for all events, and then for those that the options choose. */
	int64_t events, records, first_offset, last_offset, first_time, last_time;
	int64_t chosen_events, chosen_records;
	int64_t worst_leaderless; /* the highest number of partitions */
	struct totals before, after;
	int64_t complete_from;   /* the first snapshot that was rewound; 0: none */
	struct place_file *file; /* NULL: standard output */
	bool is_broken;          /* the log has errors: "damage" is the first */
	struct kmeta_finding damage;
	bool has_unknown_record;
	int64_t gaps, gap_offset; /* how many gaps the copy records, and where the first begins */
	int64_t leaps;            /* story_leaps() when the lanes began */
};

static inline struct kmeta_buffer *say_out(struct report *r)
{
	return &r->common.out.buffer;
}

static inline bool report_is_text(const struct report *r)
{
	return r->format == REPORT_TEXT || r->format == REPORT_MARKDOWN;
}

static inline enum state_total report_total_of(enum kmeta_downtime_kind kind)
{
	return kind == KMETA_DOWNTIME_LEADERLESS ? TOTAL_LEADERLESS : TOTAL_UNDER_MIN_ISR;
}

/* Marks a number of partitions that were down, if unknown values may hide more at the start. */
static inline struct count report_down_count(const struct report *r, enum kmeta_downtime_kind kind,
                                             int64_t partitions)
{
	return (struct count){ partitions, r->before.of[report_total_of(kind)].may_be_more };
}

/* Writes the buffer if it is large. False: stop. */
bool report_drain(struct report *r);

/* ---- options, and reading ---- */

/* Parses --time, --offset, --only and --ignore. A mistake ends the process. */
void report_take_range(struct report *r);

/* Resolves the best log, and sets where its story begins and ends. */
enum kmeta_status report_resolve(struct report *r, struct kmeta_story_options *options,
                                 struct kmeta_finding *why);

/* Reads the open story. FAILED: memory ran out, or the log cannot be read. */
enum kmeta_status report_read(struct report *r, struct kmeta_finding *why);

/* Finds the causes of the problems of the last state. */
enum kmeta_status report_causes(const struct report *r, struct kmeta_causes **causes,
                                struct kmeta_finding *why);

/* Returns what to print if it finds none. */
const char *report_no_problems(const struct report *r);

/* A kmeta_report for struct report. */
bool report_finding(void *context, const struct kmeta_finding *finding);

/* ---- nodes ---- */

/*
 * Finds out which addresses are nodes of one cluster. Reports and ignores those that cannot be
 * read.
 */
enum kmeta_status nodes_find(struct report *r, struct kmeta_finding *why);

/* Merges the logs of several nodes. */
enum kmeta_status nodes_join(struct report *r, struct story_log *log, struct kmeta_finding *why);

/* Reports the losses and doubts of the merge that the open story will not meet itself. */
void nodes_say_losses(struct report *r, const struct kmeta_story_options *range);

/* Appends "(crc-mismatch at byte 12, offset 3)". */
void report_damage(struct kmeta_buffer *out, const struct kmeta_finding *damage);

/* Describes the log of one of several nodes: "offsets 0 to 1233; 12 records behind". */
void report_node(struct kmeta_buffer *out, const struct story_log *log,
                 const struct node_log *node);

/* "cluster X: controllers 1, 2, 3; brokers 11, 12" */
enum kmeta_status report_members(struct kmeta_buffer *out, const struct report *r,
                                 struct kmeta_finding *why);

/* ---- charts ---- */

/*
 * Adds an event. Its numbers of partitions count in any case, the event itself only if it is
 * chosen.
 */
void bins_add(struct bins *bins, const struct kmeta_story_event *event, bool is_chosen);
/* Sorts by node id. */
void lanes_sort(struct lanes *lanes);
void lanes_add(struct lanes *brokers, struct lanes *controllers,
               const struct kmeta_story_event *event);

/* ---- text ---- */

/* "breaks" is NULL for one sentence, or separates the last state as a sentence of its own. */
void report_verdict(struct kmeta_buffer *out, const struct report *r, const char *breaks);
/* Appends "1174 records in 155 events", and how many of them are shown. */
void report_amount(struct kmeta_buffer *out, const struct report *r);
/* Appends what is unknown, if anything: "; what was before offset 1148 is unknown". */
void report_gaps(struct kmeta_buffer *out, const struct report *r);
/* Appends how long a partition was down: "21 s, still so". */
void report_down(struct kmeta_buffer *out, const struct kmeta_downtime_row *row,
                 struct time_doubt doubt, unsigned flags);

/* ---- formats ---- */

void report_json_event(struct report *r, const struct kmeta_story_event *event);
void report_json_episodes(struct report *r);
void report_json_summary(struct report *r);
/* Prints the older half of the events if there is no room for another. */
void report_text_make_room(struct report *r);
/* Prints text or markdown. */
enum kmeta_status report_text(struct report *r, struct kmeta_finding *why);

enum kmeta_status report_html(struct report *r, struct kmeta_finding *why);

#endif
