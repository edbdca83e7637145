/* SPDX-License-Identifier: Apache-2.0 */
/* kept_lines.c: keeps the last lines of a history, to print the newest first. */
#include <stdlib.h>

#include "core/base/buffer.h"
#include "history.h"

bool kept_lines_take(struct kept_lines *kept, struct kmeta_buffer *line)
{
	const bool is_full = kept->most > 0 && kept->count == (uint64_t)kept->most;
	const size_t slot = is_full ? kept->oldest : kept->count;
	struct kmeta_buffer *text;

	if (!ARRAY_RESERVE(kept->at, kept->capacity, slot + 1))
		return false;
	if (is_full)
		kept->oldest = (kept->oldest + 1) % kept->count;
	else
		kept->at[kept->count++] = (struct kmeta_buffer){ 0 };
	text = &kept->at[slot];
	buffer_set(text, kmeta_buffer_bytes(line));
	line->size = 0;
	return !text->failed;
}

void kept_lines_print(const struct kept_lines *kept, struct output *out)
{
	for (size_t i = 0; i < kept->count; i++) {
		const size_t age = kept->keeps_order ? i : kept->count - 1 - i;
		const struct kmeta_buffer *text = &kept->at[(kept->oldest + age) % kept->count];

		kmeta_buffer_add(&out->buffer, text->at, text->size);
		if (!output_drain(out))
			return;
	}
}

void kept_lines_release(struct kept_lines *kept)
{
	for (size_t i = 0; i < kept->count; i++)
		kmeta_buffer_release(&kept->at[i]);
	free(kept->at);
	*kept = (struct kept_lines){ .most = kept->most, .keeps_order = kept->keeps_order };
}
