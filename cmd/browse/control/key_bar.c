/* SPDX-License-Identifier: Apache-2.0 */
/* key_bar.c: the keys of the pane that has the focus, and those of its current row while they fit. */
#include <fnmatch.h>

#include "browser.h"
#include "core/base/buffer.h"

/* By the path of the selected entity, the most useful first. */
static const struct {
	const char *path, *hint;
} entity_hints[] = {
	{ "topics/*/*", "b leader" }, { "brokers/*", "p partitions" }, { "topics/*", "c configs" },
	{ "topics/*", "a access" },   { "*/*", "l last change" },
};

static void add_key_hint(struct kmeta_buffer *bar, const char *hint, int width)
{
	const char key[] = { ' ', ' ', *hint, ' ' };

	if (bar->size && bar->size + strlen("  ") + strlen(hint) <= (size_t)width &&
	    !memmem(bar->at, bar->size, key, sizeof(key)))
		buffer_format(bar, "  %s", hint);
}

static void add_keys_of_line(struct model *m, struct kmeta_buffer *bar, int width)
{
	struct line line;

	if (!cursor_line(m, &line))
		return;
	if (line.damage)
		add_key_hint(bar, "! verify", width);
	else if (line.no_ops > 1)
		add_key_hint(bar, "f unfold", width);
	else if (kmeta_row_is_no_op(line.row) && !rows_options(m->rows).fold)
		add_key_hint(bar, "f fold", width);
	else if (kmeta_row_is_leader_change(line.row))
		add_key_hint(bar, "{ } leader changes", width);
}

static void add_keys_of_entity(struct screen *s, struct kmeta_buffer *bar, int width)
{
	struct wish shown = { .table = KMETA_ENTITY_KINDS };

	screen_view(s)->keep(s, &shown);
	for (size_t i = 0; shown.path && i < sizeof(entity_hints) / sizeof(*entity_hints); i++)
		if (!fnmatch(entity_hints[i].path, shown.path, 0))
			add_key_hint(bar, entity_hints[i].hint, width);
	if (shown.path && screen_view(s)->step)
		add_key_hint(bar, "[ ] changes", width);
	wish_release(&shown);
}

void key_bar_draw(struct screen *s, struct area area, const char *lead)
{
	struct kmeta_buffer bar = { 0 };

	buffer_format(&bar, "%s%s", lead,
	              s->focus == FOCUS_LOG ? log_view.hint : screen_view(s)->hint);
	if (s->focus == FOCUS_LOG)
		add_keys_of_line(s->model, &bar, area.width);
	else if (screen_view(s)->choose)
		add_keys_of_entity(s, &bar, area.width);
	grid_put(&s->grid, area, 0, 0, kmeta_buffer_bytes(&bar), STYLE_DIM);
	kmeta_buffer_release(&bar);
}
