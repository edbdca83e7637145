/* SPDX-License-Identifier: Apache-2.0 */
/* theme.c: the terminal's colours for those of a grid. */
#include "theme.h"

#include <stdlib.h>
#include <string.h>

/*
 * With 8 colours, the terminal decides how they look. In most terminals, green, yellow and cyan are
 * hard to read on white, and blue on black, so others replace them. With 256 colours, those from 16
 * on are the same everywhere, and these have a contrast of at least 4.5:1, also in a selected line.
 */
static const struct {
	enum ground ground;
	int least; /* how many colours it needs */
	struct theme theme;
} themes[] = {
	/* red, green, yellow, blue, magenta, cyan */
	{ GROUND_DARK, 256, { { 0, 210, 114, 221, 75, 176, 80 }, 237, 246, 231, 16 } },
	{ GROUND_DARK, 8, { { 0, RED, GREEN, YELLOW, CYAN, MAGENTA, CYAN }, 0, 0, 7, 0 } },
	{ GROUND_LIGHT, 256, { { 0, 124, 22, 94, 25, 90, 23 }, 254, 242, 16, 231 } },
	{ GROUND_LIGHT, 8, { { 0, RED, BLUE, MAGENTA, BLUE, MAGENTA, BLUE }, 0, 0, 0, 7 } },
};

/* "15;0", or "0;default;15": the background is after the last semicolon. */
enum ground theme_ground(const char *colorfgbg)
{
	const char *last = colorfgbg ? strrchr(colorfgbg, ';') : NULL;
	char *end;
	long color;

	if (!last || !last[1])
		return GROUND_AUTO;
	color = strtol(last + 1, &end, 10);
	if (*end || color < 0 || color > 15)
		return GROUND_AUTO;
	return color == 7 || color >= 9 ? GROUND_LIGHT : GROUND_DARK;
}

const struct theme *theme_find(enum ground ground, int colors)
{
	for (size_t i = 0; i < sizeof(themes) / sizeof(themes[0]); i++)
		if (themes[i].ground == ground && themes[i].least <= colors)
			return &themes[i].theme;
	return NULL;
}
