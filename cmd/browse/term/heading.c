/* SPDX-License-Identifier: Apache-2.0 */
/* heading.c: the names that stand above a row. */
#include "heading.h"

#include <sys/param.h>

#include "core/base/buffer.h"

void heading_add(struct kmeta_buffer *heading, const char *label, struct kmeta_bytes name)
{
	if (label)
		buffer_format(heading, "%s: ", label);
	buffer_add(heading, name.data, name.size);
	buffer_char(heading, '\n');
}

struct kmeta_bytes heading_after(struct kmeta_bytes heading, struct kmeta_bytes before)
{
	struct kmeta_bytes rest = heading;

	while (rest.size && before.size &&
	       bytes_equal(bytes_take_until(&rest, '\n'), bytes_take_until(&before, '\n')))
		heading = rest;
	return heading;
}

static struct wrapped take_heading_line(struct kmeta_bytes *lines, const struct pattern *pattern)
{
	const struct kmeta_bytes text = bytes_take_until(lines, '\n');

	return (struct wrapped){
		.text = text, .plain = text, .style = NAME_COLOR, .indent = 2, .pattern = pattern
	};
}

int heading_height(struct kmeta_bytes lines, struct area area)
{
	int rows = 0;

	while (lines.size) {
		const struct wrapped line = take_heading_line(&lines, NULL);

		rows += wrap_height(&line, area.width);
	}
	return MAX(MIN(rows, area.height - 1), 0);
}

void heading_draw(struct kmeta_bytes lines, const struct pattern *pattern, struct grid *grid,
                  struct area area, int row)
{
	area.height--;
	while (lines.size && row < area.height) {
		const struct wrapped line = take_heading_line(&lines, pattern);

		wrap_draw(&line, grid, area, row);
		row += wrap_height(&line, area.width);
	}
	/* In an area that is too low, the beginning of a name must not pass for all of it. */
	if (lines.size || row > area.height)
		grid_put(grid, area, area.height - 1, 1 - area.width, bytes_of("…"), NAME_COLOR);
}
