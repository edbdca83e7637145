/* SPDX-License-Identifier: Apache-2.0 */
/* outline.h: a pane of lines that open and close. */
#ifndef BROWSE_OUTLINE_H
#define BROWSE_OUTLINE_H

#include "grid.h"
#include "pane.h"
#include "wrap.h"

/* One line. Its text and its key are in the content's bytes. There may be millions of them. */
struct outline_line {
	size_t text, key;
	uint32_t text_size, key_size;
	int16_t depth;
	bool foldable : 1, open : 1;
	bool unfurls : 1;     /* as if the cursor were on it */
	bool has_names : 1;   /* it wraps, so that they are whole */
	unsigned enough : 12; /* it is cut after the row with so many of its bytes; 0: never */
	unsigned style;
	int64_t from, size; /* for the view: a byte, an offset, a time */
};

/*
 * The lines of an outline. Any thread may build new ones to replace them. Initialize it with { 0 }.
 */
struct content {
	struct kmeta_buffer bytes;
	struct outline_line *lines;
	size_t count, capacity;
};

void content_clear(struct content *content);
void content_release(struct content *content);

/*
 * Begins the next line. Append its text to content->bytes, then call content_end(). "key"
 * identifies the line, in later contents too. NULL: out of memory.
 */
struct outline_line *content_begin(struct content *content, int depth, struct kmeta_bytes key);
void content_end(struct content *content);

__attribute__((format(printf, 4, 5))) struct outline_line *content_line(struct content *content,
                                                                        int depth, const char *key,
                                                                        const char *format, ...);

/* Appends a line of another content. NULL: out of memory. */
struct outline_line *content_copy_line(struct content *content, const struct content *from,
                                       const struct outline_line *line);

/* Sets the style of the line that was added last. */
void content_style(struct content *content, unsigned style);

/* Lets the line that was added last wrap, since it has names. */
void content_wrap(struct content *content);

/*
 * Lets a finished line wrap until it shows so many characters from the byte "from" of its text on, and
 * cuts it at the end of that row. If "from" is 0, the line stays as it is; beyond its end, all of it wraps.
 */
void content_cut(const struct content *content, struct outline_line *line, size_t from,
                 size_t characters);

/* Adds every line of a text that ends in a newline. */
void content_text(struct content *content, struct kmeta_bytes text);

struct kmeta_bytes content_text_of(const struct content *content, const struct outline_line *line);
struct kmeta_bytes content_key_of(const struct content *content, const struct outline_line *line);

/* Returns the columns that a line needs, with its indent. */
int content_width_of(const struct content *content, const struct outline_line *line);

/* A sorted set of keys. */
struct key_set {
	char **keys;
	size_t count, capacity;
};

bool key_set_has(const struct key_set *set, struct kmeta_bytes key);

/* Adds a key that is not in the set, or removes one that is. False: out of memory. */
bool key_set_toggle(struct key_set *set, struct kmeta_bytes key);
void key_set_release(struct key_set *set);

/* Lines that are selected: from this one to that of the cursor. */
struct selected {
	bool is_on;
	size_t from;
};

/* True if a line is selected. */
static inline bool selected_has(const struct selected *selected, size_t cursor, size_t line)
{
	const size_t from = selected->from;

	return selected->is_on &&
	       (from < cursor ? line >= from && line <= cursor : line >= cursor && line <= from);
}

/* A pane of lines. Initialize it with { 0 }. */
struct outline {
	struct content content;
	struct key_set toggled; /* keys of lines that the user folded or unfolded */
	size_t cursor, top;
	int shift, height; /* columns hidden on the left; lines when last drawn */
	struct area area;  /* where it was drawn last */
	bool to_match;     /* the next drawing makes the match in the cursor's line visible: */
	size_t shifted;    /* the line for which the shift was changed, or 0 */
	size_t unfurled;   /* line that wraps while the cursor is there, counted from 1; 0: none */
	bool unfurls;      /* the line of the cursor wraps, if that leaves room for others */
	bool has_names;    /* each of its lines may */
	bool is_prose;     /* the children of the cursor's line are kept in view */
	bool has_signs;    /* its lines start with + and -, so folds need other marks */
	bool wraps;        /* long lines continue in the next row, */
	int indent;        /* which has this indent; 0: a default */
	struct selected selected;
};

void outline_release(struct outline *o);

/* Takes over new content. The cursor stays on the line with the same key. */
void outline_take(struct outline *o, struct content *content);

/* Erases the text of all lines. Their keys stay, so that the cursor keeps its place in new content. */
void outline_blank(struct outline *o);

/* Returns the line under the cursor. NULL: there is none. */
const struct outline_line *outline_at(const struct outline *o);
/* Returns its key, or no bytes. */
struct kmeta_bytes outline_key(const struct outline *o);

/* Returns the line that is "by" further down, but at most the last of "count". */
size_t line_after(size_t line, int64_t by, size_t count);

void outline_move(struct outline *o, enum motion motion, int64_t count);

/* Folds the line under the cursor, and drops the lines below it. */
void outline_fold(struct outline *o);

/* Shows the rest of the cursor's line while the cursor is there. False: content_cut() took nothing off it. */
bool outline_uncut(struct outline *o);

/* Goes to the line with a key. Returns false if there is none. */
bool outline_go(struct outline *o, struct kmeta_bytes key);

/* Goes to the next or the previous line with a match. The search continues at the other end. */
bool outline_search(struct outline *o, const struct pattern *pattern, bool backwards);

/* Appends the texts of the lines from "from" to "last", each with a newline. */
void outline_print(const struct outline *o, size_t from, size_t last, struct kmeta_buffer *out);

/* Goes to the line in a row of the screen. Returns false if there is none. */
bool outline_click(struct outline *o, int y);

void outline_draw(struct outline *o, struct grid *grid, struct area area, bool focused,
                  const struct pattern *pattern);

/* Returns the first line of a pane that has the cursor in its middle. */
static inline size_t top_for_middle(size_t cursor, int height)
{
	const size_t above = height > 0 ? (size_t)(height - 1) / 2 : 0;

	return cursor > above ? cursor - above : 0;
}

/* Returns the shift after a move to the left or right by half a screen. */
int shift_by(int shift, enum motion motion, int64_t count);

#endif
