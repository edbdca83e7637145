/* SPDX-License-Identifier: Apache-2.0 */
/* input.h: reads keys and the mouse, by ncurses. */
#ifndef BROWSE_INPUT_H
#define BROWSE_INPUT_H

#define NCURSES_WIDECHAR 1
#include <curses.h>
#include <stdint.h>

#include "core/base/chars.h"

enum { MOUSE_LIMIT = 16 };

/* The three numbers in a mouse sequence. */
enum { MOUSE_BUTTON, MOUSE_COLUMN, MOUSE_LINE, MOUSE_NUMBERS };

/* What get_wch() returned: a character, or the number of a key. */
struct input {
	int kind; /* ERR: nothing */
	wint_t key;
};

/* A mouse event of ncurses. */
struct mouse {
	mmask_t state;
	int y, x;
};

struct inputs {
	int click_y, click_x; /* of the last click, or turn of the wheel */
	struct input ahead;   /* read too early */

	bool lacks_locale;
	uint8_t partial[UTF8_MOST]; /* then: the bytes of a character so far */
	size_t partial_size;

	unsigned pastes;       /* how many have begun */
	int64_t pasting_until; /* a limit, in case the end of a paste is lost */
	struct {
		/* The state of an incomplete sequence: of a key, the mouse, or a late answer. */
		enum { OUTSIDE, BEHIND_ESCAPE, INSIDE, IN_MOUSE, IN_ANSWER } where;
		int64_t since;
		wint_t number; /* the digits read so far */
		int mouse[MOUSE_NUMBERS];
		size_t mouse_at; /* index of the current number */
	} sequence;
	struct mouse mouse[MOUSE_LIMIT]; /* the newest first, as in ncurses */
	size_t mouse_count;
	int held_y; /* line of the mouse while its button is down; -1: up */
};

void inputs_begin(struct inputs *in);

/* Returns the next key, or PRESS_NONE. */
int inputs_key(struct inputs *in);

#endif
