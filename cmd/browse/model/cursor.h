/* SPDX-License-Identifier: Apache-2.0 */
/* cursor.h: the place of the user in the log, and moves from there. */
#ifndef BROWSE_MODEL_CURSOR_H
#define BROWSE_MODEL_CURSOR_H

#include "../term/outline.h"
#include "rows.h"

struct model;
struct aim;

/*
 * Goes to the target of a jump. NONE: there is no such place, and a message says so. UNKNOWN: the
 * index or the filter has not reached it yet.
 */
typedef enum found aim_reach(struct model *m, const struct aim *aim);

/*
 * The state at the cursor is that after its line. A point pins its own state until the next move,
 * since its last record may be inside a fold, or not in the log.
 */
enum pin { PIN_NONE, PIN_OFFSET, PIN_SNAPSHOT };

/* A line and its state, to come back to. */
struct spot {
	struct kmeta_place place;
	int64_t offset; /* of its record, or of the next one; -1: unknown */
	int edition;    /* of the files: "place" is valid only for these */
	enum pin pin;   /* these are as in struct cursor */
	int64_t end_offset, pinned_time;
};

/* The target of a jump. */
struct aim {
	aim_reach *reach; /* NULL: none */
	const char *what; /* "going to the end", for the status line */
	struct spot spot;
	int64_t value; /* an offset or a time */
	bool down;
	bool is_by_growth; /* if the cursor stays on its line, that has at most gained no-ops */
	bool follows;      /* it is the end; any other jump pauses following */
};

struct cursor {
	struct kmeta_place top, place; /* of the first line on the screen, and of the cursor */
	struct kmeta_place chosen; /* by the user; a new filter may move the cursor from there */
	bool there;                /* the log has a line there: */
	bool waiting;              /* the filter has not reached the cursor yet */
	bool is_damage;
	int64_t offset, end_offset; /* of its record, and of the state after it; -1: unknown */
	int64_t timestamp;          /* -1: unknown */
	struct kmeta_range batch;   /* the offsets of the batch in which its line ends */
	enum pin pin;
	int64_t pinned_time; /* of that point, which may be days into a fold; -1: it has none */
	bool has_jumped;     /* the next drawing puts its line in the middle */
	int shift, height;   /* columns hidden on the left, and lines on the screen */
	bool to_match;       /* the next drawing makes the match visible: */
	struct {
		bool is_on;      /* it wraps this one, while the cursor is there, */
		bool is_shifted; /* or hides what is before it on the left */
		struct kmeta_place at;
	} unfurled;
	struct aim aim; /* a jump that waits for index or filter */
	struct {
		bool is_on; /* the selection is from this line to the cursor */
		struct kmeta_place from;
	} selected;
};

/*
 * Gets the cursor's line, borrowed until the next call on the rows. Returns false if there is none.
 */
bool cursor_line(struct model *m, struct line *line);

/* Reads the cursor's line again after files, filter or folds changed. */
void cursor_refresh(struct model *m);

/* Moves to the nearest match of a new filter, unless a point is pinned. */
void cursor_meet_filter(struct model *m);

/*
 * Goes back to the chosen place after the filter has changed by itself. With "is_exact", that is a
 * line in any case.
 */
void cursor_return(struct model *m, bool is_exact);

/*
 * Jumps at once, or as soon as the index and the filter have reached the target. Another move
 * cancels the jump.
 */
void cursor_jump(struct model *m, struct aim aim);

/* Tries a waiting jump again. */
void cursor_tick(struct model *m);

/* Cancels a waiting jump. Returns true if there was one. */
bool cursor_give_up(struct model *m);

/*
 * All moves except by lines and screens are jumps. Those to an offset, a spot, a time or a point are
 * exact: their target is a line even if the filter rejects it.
 */
void cursor_move(struct model *m, enum motion motion, int64_t count);
void cursor_go(struct model *m, struct kmeta_place place);
void cursor_go_offset(struct model *m, int64_t offset);

/* Goes to the nearest line of the next or previous batch, so many times. */
void cursor_move_batches(struct model *m, bool down, int64_t count);

/* Return the cursor's place, and go back to it, even if the files were replaced since. */
struct spot cursor_spot(const struct model *m);
void cursor_go_spot(struct model *m, const struct spot *spot);
bool cursor_is_at(const struct model *m, const struct spot *spot);

/* Finds the line of a spot among these rows. */
enum found cursor_find_spot(const struct model *m, const struct spot *spot, struct rows *rows,
                            struct line *line);

/* The same, with a message if the log does not have this offset. */
void cursor_ask_offset(struct model *m, int64_t offset);

/* Go to the first record that is not earlier; the second says so if the time is outside the log. */
void cursor_go_time(struct model *m, int64_t time);
void cursor_ask_time(struct model *m, int64_t time);

/* Returns the time that the cursor is at, or on its way to. -1: unknown. */
int64_t cursor_time(const struct model *m);

/* Goes to a percentage of the log's bytes; 100 and more are its end. */
void cursor_go_percent(struct model *m, int64_t percent);

/* Goes to the last record before a point, or the nearest, and pins the state that the commands have there. */
void cursor_go_point(struct model *m, struct kmeta_point point);

/* Returns the pin for the state at an end offset. */
enum pin cursor_pin_at(const struct model *m, int64_t end_offset);

/* For jumps: puts the cursor on a record or the nearest one, or on the last record of a pinned state. */
enum found cursor_reach(struct model *m, int64_t offset);
enum found cursor_pin(struct model *m, enum pin pin, int64_t end_offset, int64_t time);

/* Finds the line below or above the cursor, without moving it. */
enum found cursor_step(struct model *m, bool down, struct line *line);

/* Goes to the end of a log that has grown. Views are not reloaded for more no-ops. */
void cursor_follow_growth(struct model *m);

/* True if no line follows that of the cursor: the state there is the last one. */
bool cursor_is_last(struct model *m);

/* True if no record follows the cursor, not even one that the filter hides. */
bool cursor_is_at_end(struct model *m);

/* True if the state at the cursor has only a part of a batch, so that the cluster never had it. */
bool cursor_is_inside_batch(const struct model *m);

/* Returns the end offset of the cursor's batch, or that of a pinned state. */
int64_t cursor_batch_end(const struct model *m);

/* As cursor_is_at_end(), for the state at cursor_batch_end(). */
bool cursor_batch_is_at_end(struct model *m);

/* True if the line at a place is selected. */
bool cursor_selects(const struct cursor *cursor, struct kmeta_place place);

/* Puts the cursor on a line. */
void cursor_take(struct model *m, const struct line *line);

/* Goes to the next or previous change of the leader, or damage. */
void cursor_go_leader(struct model *m, bool down);
void cursor_go_damage(struct model *m, bool down);

#endif
