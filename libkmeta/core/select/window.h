/* SPDX-License-Identifier: Apache-2.0 */
/* window.h: the part of a log that a question is about, and whether an input has all of it. */
#ifndef KMETA_SELECT_WINDOW_H
#define KMETA_SELECT_WINDOW_H

#include "core/log/extent.h"
#include "kmeta/select.h"

/* Which "until" may be after the end of the log, which then stands for it. */
enum late_end { LATE_END_ANY, LATE_END_TIME, LATE_END_NONE };

struct window {
	struct kmeta_point since, until;   /* START and END if they are not given */
	struct kmeta_range offsets, times; /* no record outside of these is wanted */
	bool is_about_state;               /* a snapshot stands for the records before it */
	bool ends_at_point; /* "until" follows an @, so a time is its first instant, and not its whole unit */
	unsigned needs; /* RANGE_ bits: it would be another one if the log were longer */
	enum late_end accepts_late;
	bool is_past_end; /* "until" was after the end of the log */
};

#define WINDOW_WHOLE                                           \
	((struct window){ .since.kind = KMETA_POINT_START,     \
	                  .offsets = { INT64_MIN, INT64_MAX }, \
	                  .times = { INT64_MIN, INT64_MAX } })

/* What the times of a range refer to. Set "now", and add the logs if the range needs them. */
struct window_clock {
	int64_t now;
	int64_t start, end; /* of the logs; the start is INT64_MIN if it is unknown */
	int64_t last_day;   /* a time of day is the last one that begins up to here */
	bool has_log;
};

/* Widens a clock to the times of one more log. FAILED: it is a pipe, or cannot be read. */
KMETA_CHECKED enum kmeta_status window_clock_add(struct window_clock *clock, struct extent *extent,
                                                 struct kmeta_finding *why);

/* How a range of times depends on the end of the log, as bits. */
enum { RANGE_OF_DAY = 1, RANGE_FROM_END = 2 };
unsigned window_range_needs(struct kmeta_bytes text);

/*
 * Parses A, A..B, A.. or ..B, which include both ends: times if there is a clock, and otherwise
 * numbers. "term" is for the message.
 */
KMETA_CHECKED enum kmeta_status window_parse_range(struct kmeta_range *range, const char *term,
                                                   struct kmeta_bytes text,
                                                   const struct window_clock *clock,
                                                   struct kmeta_finding *why);

/*
 * When summer time ends, a range of local times may be several ranges of instants. Takes the result of
 * window_parse_range() in the first part, and returns the number of parts.
 */
enum { TIME_PARTS = 3 };
size_t window_split_times(struct kmeta_range parts[static TIME_PARTS], struct kmeta_bytes text);

/* True for a local time with two instants, between which the ends of the log decide. */
bool window_point_repeats(const char *text, int64_t now);

/*
 * Resolves the texts of the two ends, each of which may be NULL. Times of day get their day together.
 * FAILED: one is no point of this log, or window_place_until() failed. "is_of_since" says which.
 */
KMETA_CHECKED enum kmeta_status window_resolve(struct window *w, struct extent *extent,
                                               const char *since, const char *until, int64_t now,
                                               bool *is_of_since, struct kmeta_finding *why);

/* FAILED: the log passes the time of "since" twice, and the two states before it may differ. */
KMETA_CHECKED enum kmeta_status window_check_since(const struct window *w, struct extent *extent,
                                                   struct kmeta_finding *why);

/*
 * If the log passes the time of "until" twice, a range of records ends at the last offset that fits, and
 * so loses none. FAILED: it is a point of state instead, and the two states may differ.
 */
KMETA_CHECKED enum kmeta_status window_place_until(struct window *w, struct extent *extent,
                                                   struct kmeta_finding *why);

/* True if the window begins after its end. */
bool window_is_reversed(const struct window *w, struct extent *extent);

/* True if "until" must not be after the end of the log. */
static inline bool window_must_reach(const struct window *w)
{
	return w->until.kind == KMETA_POINT_OFFSET
	               ? w->accepts_late != LATE_END_ANY
	               : w->until.kind == KMETA_POINT_TIME && w->accepts_late == LATE_END_NONE;
}

/* Replaces an "until" after the end of the log by the end, unless the log must reach it. */
void window_settle(struct window *w, struct extent *extent);

/* Returns the point of the state before the first record of the window. */
struct kmeta_point window_state_before(const struct window *w, struct extent *extent);

/* Turns its range of offsets or times into the two ends, for a reader that replays up to a point. */
void window_take_range(struct window *w);

/* False if it is the whole log. */
bool window_has_bounds(const struct window *w);

/* True if the window begins or ends before a start that is not the first record of the cluster. */
bool window_precedes(const struct window *w, struct log_mark start);

/* Returns the first offset that was asked for. INT64_MIN: none. */
int64_t window_first_offset(const struct window *w);

enum window_loss {
	WINDOW_WHOLLY_THERE,
	WINDOW_FOLLOWS_LOSS, /* it is whole, but what earlier records tell of names and counts is lost */
	WINDOW_LACKS_END,   /* only the names of files show it */
	WINDOW_MEETS_DAMAGE /* a reader that comes to the end reports it too */
};

/*
 * The rule for all questions: says which records the window needs beyond the ends of the log. The reader
 * of the log finds those that are missing inside it; see log/source.h and state/steps.h.
 */
enum window_loss window_hold(const struct window *w, struct extent *extent,
                             struct kmeta_finding *why);

/* The same for a path, without corruption, which its reader reports. True: "why" has the loss, or the failure to look for it. */
bool window_lacks_end(const struct window *w, const char *path, struct kmeta_finding *why);

/* The same for all records up to a point. */
bool window_lacks_end_before(struct kmeta_point until, const char *path, struct kmeta_finding *why);

/* Returns the end of a running node as an offset. That of any other log does not move, and stays END. */
struct kmeta_point window_present_end(const char *path);

/* Splits, resolves and settles PATH[@POINT], for those who have no other options. The caller frees the path. */
KMETA_CHECKED enum kmeta_status window_of_address(const char *address, int64_t now, char **path,
                                                  struct kmeta_point *until,
                                                  struct kmeta_finding *why);

#endif
