/* SPDX-License-Identifier: Apache-2.0 */
/* name_widths.h: decides how wide the columns of names are. A wider name stands above its row. */
#ifndef TABLE_NAME_WIDTHS_H
#define TABLE_NAME_WIDTHS_H

#include <stddef.h>
#include <stdint.h>

enum { WIDEST_NAME = 511 };

#define ALL_NAMES UINT32_MAX

/* For each width, the bits of the columns that have such a name. Begin with { 0 }. */
struct name_widths {
	uint32_t columns[WIDEST_NAME + 1];
};

void name_widths_add(struct name_widths *names, size_t column, size_t width);

/*
 * Widens the "columns", as bits, for names of up to "longest", by at most "room" in all, and returns by how much.
 * Shorter names come first, so a long name never displaces one. A column of width 0 is not shown.
 */
size_t name_widths_grow(const struct name_widths *names, uint32_t columns, size_t *widths,
                        size_t longest, size_t room);

#endif
