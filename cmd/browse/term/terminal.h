/* SPDX-License-Identifier: Apache-2.0 */
/* terminal.h: the terminal, by ncurses: screen, keys, mouse, and how to restore it. */
#ifndef BROWSE_TERMINAL_H
#define BROWSE_TERMINAL_H

#include "grid.h"
#include "theme.h"

struct terminal;

/* Takes control of the terminal. Returns NULL if it cannot be used, with the reason in "why". */
struct terminal *terminal_open(enum ground ground, char *why, size_t why_size);

/* Restores the terminal as it was. */
void terminal_close(struct terminal *t);

void terminal_size(int *width, int *height);
void terminal_draw(struct terminal *t, const struct grid *grid);

/* Makes the next draw send the whole screen again. */
void terminal_redraw(void);

/* Returns the next key, or PRESS_NONE. */
int terminal_key(struct terminal *t);

/* Returns the number of the paste that the last key is a part of, from 1 on. 0: it was typed. */
unsigned terminal_paste(const struct terminal *t);

/* Waits for a key, for a byte from the descriptor "wake", or until the time is over. */
void terminal_wait(struct terminal *t, int wake, int milliseconds);

/* Gets the position of the last click, or turn of the wheel. */
void terminal_click(const struct terminal *t, int *y, int *x);

/* Stops the process as ^Z usually does. Returns when a shell continues it. */
void terminal_suspend(struct terminal *t);

/*
 * Puts text into the terminal's clipboard (OSC 52). Some terminals ignore it. Returns false if the
 * text is too long.
 */
bool terminal_copy(struct terminal *t, struct kmeta_bytes text);

/* Returns the signal that asked the process to end, or 0. */
int terminal_ended(void);

#endif
