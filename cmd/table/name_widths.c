/* SPDX-License-Identifier: Apache-2.0 */
/* name_widths.c: decides how wide the columns of names are. */
#include "name_widths.h"

#include "table_columns.h"

void name_widths_add(struct name_widths *names, size_t column, size_t width)
{
	_Static_assert(TABLE_COLUMNS <= 32, "each column needs a bit");
	if (width <= WIDEST_NAME)
		names->columns[width] |= 1u << column;
}

size_t name_widths_grow(const struct name_widths *names, uint32_t columns, size_t *widths,
                        size_t longest, size_t room)
{
	size_t used = 0;

	for (size_t width = 1; width <= longest; width++)
		for (uint32_t left = names->columns[width] & columns; left; left &= left - 1) {
			size_t *column = &widths[__builtin_ctz(left)];

			if (*column && *column < width && width - *column <= room - used) {
				used += width - *column;
				*column = width;
			}
		}
	return used;
}
