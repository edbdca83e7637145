/* SPDX-License-Identifier: Apache-2.0 */
/* kept_lines.c: keeps the last lines of a history, to print the newest first. */
#include <stdlib.h>
#include <string.h>

#include "core/base/buffer.h"
#include "history.h"

static size_t count_of_unwanted(const struct kept_lines *kept)
{
	return kept->most > 0 && kept->count > (uint64_t)kept->most
	               ? kept->count - (size_t)kept->most
	               : 0;
}

static void drop_oldest_lines(struct kept_lines *kept, size_t count)
{
	const size_t size = kept->ends[count - 1];

	kept->text.size -= size;
	memmove(kept->text.at, kept->text.at + size, kept->text.size);
	kept->count -= count;
	for (size_t i = 0; i < kept->count; i++)
		kept->ends[i] = kept->ends[i + count] - size;
}

bool kept_lines_take(struct kept_lines *kept, struct kmeta_buffer *line)
{
	buffer_append(&kept->text, line);
	line->size = 0;
	if (kept->text.failed ||
	    !ARRAY_APPEND(kept->ends, kept->count, kept->capacity, kept->text.size))
		return false;
	/* Waits for half of them, so that a line is moved once at most. */
	if (count_of_unwanted(kept) > kept->count / 2)
		drop_oldest_lines(kept, count_of_unwanted(kept));
	return true;
}

void kept_lines_print(const struct kept_lines *kept, struct output *out)
{
	const size_t first = count_of_unwanted(kept);

	for (size_t i = first; i < kept->count; i++) {
		const size_t line = kept->keeps_order ? i : kept->count - 1 - (i - first);
		const size_t begin = line ? kept->ends[line - 1] : 0;

		buffer_add(&out->buffer, kept->text.at + begin, kept->ends[line] - begin);
		if (!output_drain(out))
			return;
	}
}

void kept_lines_release(struct kept_lines *kept)
{
	kmeta_buffer_release(&kept->text);
	free(kept->ends);
	*kept = (struct kept_lines){ .most = kept->most, .keeps_order = kept->keeps_order };
}
