/* SPDX-License-Identifier: Apache-2.0 */
/* theme.h: the terminal's colours for those of a grid. */
#ifndef BROWSE_THEME_H
#define BROWSE_THEME_H

#include "grid.h"

/* The background of the terminal. */
enum ground { GROUND_AUTO, GROUND_DARK, GROUND_LIGHT, GROUND_NONE };

struct theme {
	short colors[CYAN + 1]; /* for RED ... CYAN, as terminals number them */
	short selected;         /* background of a selected line without the focus; 0: none */
	short dim;              /* for dim text, which terminals make too faint; 0: none */
	short text, ground;     /* the colours that the theme expects of the terminal */
};

/* Returns the background in the value of COLORFGBG, or AUTO. The value may be NULL. */
enum ground theme_ground(const char *colorfgbg);

/* Returns the theme for a terminal with this number of colours, or NULL for no colours. */
const struct theme *theme_find(enum ground ground, int colors);

#endif
