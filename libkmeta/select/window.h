/* SPDX-License-Identifier: Apache-2.0 */
/* window.h: the part of a log that a question is about, and whether an input has all of it. */
#ifndef KMETA_SELECT_WINDOW_H
#define KMETA_SELECT_WINDOW_H

#include "kmeta/select.h"
#include "log/extent.h"

struct window {
	struct kmeta_point since, until;   /* START and END if they are not given */
	struct kmeta_range offsets, times; /* no record outside of these is wanted */
	bool is_about_state;               /* a snapshot stands for the records before it */
	bool counts_from_end;              /* so it would be another one if the log were longer */
	bool is_past_end; /* "until" was after the end of the log, and is the end now */
};

#define WINDOW_WHOLE                                           \
	((struct window){ .since.kind = KMETA_POINT_START,     \
	                  .offsets = { INT64_MIN, INT64_MAX }, \
	                  .times = { INT64_MIN, INT64_MAX } })

/*
 * Resolves the texts of the two ends, each of which may be NULL. Times of day get their day together.
 * FAILED: one is no point of this log, and "is_of_since" says which.
 */
KMETA_CHECKED enum kmeta_status window_resolve(struct window *w, struct extent *extent,
                                               const char *since, const char *until, int64_t now,
                                               bool *is_of_since, struct kmeta_finding *why);

/* True if the window begins after its end. */
bool window_is_reversed(const struct window *w, struct extent *extent);

/* Replaces an "until" after the end of the log by the end. */
void window_settle(struct window *w, struct extent *extent);

/* Returns the point of the state before the first record of the window. */
struct kmeta_point window_state_before(const struct window *w, struct extent *extent);

/* False if it is the whole log. */
bool window_has_bounds(const struct window *w);

/* True if the window begins or ends before a start that is not the first record of the cluster. */
bool window_precedes(const struct window *w, struct log_mark start);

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

/* Splits, resolves and settles PATH[@POINT], for those who have no other options. The caller frees the path. */
KMETA_CHECKED enum kmeta_status window_of_address(const char *address, int64_t now, char **path,
                                                  struct kmeta_point *until,
                                                  struct kmeta_finding *why);

#endif
