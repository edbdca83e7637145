/* SPDX-License-Identifier: Apache-2.0 */
/* outline.c: a pane of lines that open and close. */
#include "outline.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "core/base/buffer.h"
#include "core/base/search.h"

enum { INDENT = 2, SHIFT = 16, LINE_LIMIT = 1024, LATEST_CUT = (1 << 12) - 1 };

/* ---- content ---- */

void content_clear(struct content *content)
{
	content->bytes.size = 0;
	content->count = 0;
}

void content_release(struct content *content)
{
	kmeta_buffer_release(&content->bytes);
	free(content->lines);
	*content = (struct content){ 0 };
}

struct outline_line *content_begin(struct content *content, int depth, struct kmeta_bytes key)
{
	if (!ARRAY_RESERVE(content->lines, content->capacity, content->count + 1))
		return NULL;
	content->lines[content->count] = (struct outline_line){ .depth = (int16_t)depth,
		                                                .key = content->bytes.size,
		                                                .key_size = (uint32_t)key.size,
		                                                .from = -1 };
	kmeta_buffer_add(&content->bytes, key.data, key.size);
	content->lines[content->count].text = content->bytes.size;
	return &content->lines[content->count++];
}

void content_end(struct content *content)
{
	struct outline_line *line = &content->lines[content->count - 1];

	line->text_size = (uint32_t)(content->bytes.size - line->text);
}

struct outline_line *content_line(struct content *content, int depth, const char *key,
                                  const char *format, ...)
{
	char text[LINE_LIMIT];
	va_list arguments;
	struct outline_line *line = content_begin(content, depth, bytes_of(key));

	if (!line)
		return NULL;
	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	kmeta_buffer_add(&content->bytes, text, strlen(text));
	content_end(content);
	return line;
}

void content_text(struct content *content, struct kmeta_bytes text)
{
	while (text.size && content_begin(content, 0, (struct kmeta_bytes){ 0 })) {
		const struct kmeta_bytes line = bytes_take_until(&text, '\n');

		kmeta_buffer_add(&content->bytes, line.data, line.size);
		content_end(content);
	}
}

void content_style(struct content *content, unsigned style)
{
	if (content->count)
		content->lines[content->count - 1].style = style;
}

void content_wrap(struct content *content)
{
	if (content->count)
		content->lines[content->count - 1].has_names = true;
}

static struct kmeta_bytes part(const struct content *content, size_t at, size_t size)
{
	/* If memory ran out, the bytes of a line may be missing. */
	if (!content->bytes.at || at + size > content->bytes.size)
		return bytes_of("");
	return buffer_slice(&content->bytes, at, size);
}

struct kmeta_bytes content_text_of(const struct content *content, const struct outline_line *line)
{
	return part(content, line->text, line->text_size);
}

struct kmeta_bytes content_key_of(const struct content *content, const struct outline_line *line)
{
	return part(content, line->key, line->key_size);
}

void content_cut(const struct content *content, struct outline_line *line, size_t from,
                 size_t characters)
{
	const struct kmeta_bytes text = content_text_of(content, line);
	struct kmeta_bytes rest;

	if (!from)
		return;
	from = MIN(from, text.size);
	rest = (struct kmeta_bytes){ text.data + from, text.size - from };
	while (characters-- && rest.size)
		columns_next_character(&rest);
	line->has_names = true;
	if (rest.size && text.size - rest.size <= LATEST_CUT)
		line->enough = (text.size - rest.size) & LATEST_CUT;
}

struct outline_line *content_copy_line(struct content *content, const struct content *from,
                                       const struct outline_line *line)
{
	const struct kmeta_bytes text = content_text_of(from, line);
	const size_t start = content->bytes.size;
	struct outline_line *copy = content_begin(content, line->depth, content_key_of(from, line));

	if (!copy)
		return NULL;
	*copy = *line;
	copy->key = start;
	copy->text = content->bytes.size;
	kmeta_buffer_add(&content->bytes, text.data, text.size);
	content_end(content);
	return copy;
}

int content_width_of(const struct content *content, const struct outline_line *line)
{
	return (line->depth + 1) * INDENT + grid_text_width(content_text_of(content, line));
}

/* ---- keys ---- */

static int by_key_text(const void *have, const void *key)
{
	return kmeta_bytes_compare(bytes_of(*(char *const *)have),
	                           *(const struct kmeta_bytes *)key);
}

static size_t keys_before(const struct key_set *set, struct kmeta_bytes key)
{
	return count_before(&key, set->keys, set->count, sizeof(*set->keys), by_key_text);
}

bool key_set_has(const struct key_set *set, struct kmeta_bytes key)
{
	const size_t at = keys_before(set, key);

	return at < set->count && by_key_text(&set->keys[at], &key) == 0;
}

bool key_set_toggle(struct key_set *set, struct kmeta_bytes key)
{
	const size_t at = keys_before(set, key);
	char *copy;

	if (key_set_has(set, key)) {
		free(set->keys[at]);
		set->count--;
		memmove(set->keys + at, set->keys + at + 1, (set->count - at) * sizeof(*set->keys));
		return true;
	}
	if (!ARRAY_RESERVE(set->keys, set->capacity, set->count + 1))
		return false;
	copy = strndup((const char *)key.data, key.size);
	if (!copy)
		return false;
	memmove(set->keys + at + 1, set->keys + at, (set->count - at) * sizeof(*set->keys));
	set->keys[at] = copy;
	set->count++;
	return true;
}

void key_set_release(struct key_set *set)
{
	for (size_t i = 0; i < set->count; i++)
		free(set->keys[i]);
	free(set->keys);
	*set = (struct key_set){ 0 };
}

/* ---- the pane ---- */

void outline_release(struct outline *o)
{
	content_release(&o->content);
	key_set_release(&o->toggled);
}

const struct outline_line *outline_at(const struct outline *o)
{
	return o->cursor < o->content.count ? &o->content.lines[o->cursor] : NULL;
}

struct kmeta_bytes outline_key(const struct outline *o)
{
	return outline_at(o) ? content_key_of(&o->content, outline_at(o))
	                     : (struct kmeta_bytes){ 0 };
}

bool outline_go(struct outline *o, struct kmeta_bytes key)
{
	for (size_t i = 0; i < o->content.count; i++) {
		if (bytes_equal(content_key_of(&o->content, &o->content.lines[i]), key)) {
			o->cursor = i;
			return true;
		}
	}
	return false;
}

void outline_take(struct outline *o, struct content *content)
{
	struct content before = o->content;
	const struct kmeta_bytes key = outline_key(o);
	const size_t above = o->cursor > o->top ? o->cursor - o->top : 0;

	o->selected.is_on = false;
	o->content = *content;
	*content = (struct content){ 0 };
	if (!key.size || !outline_go(o, key))
		o->cursor = line_after(o->cursor, 0, o->content.count);
	/* Keep the line in its row of the screen. */
	o->top = o->cursor > above ? o->cursor - above : 0;
	content_release(&before);
}

void outline_blank(struct outline *o)
{
	for (size_t i = 0; i < o->content.count; i++)
		o->content.lines[i].text_size = 0;
}

void outline_fold(struct outline *o)
{
	struct outline_line *line = &o->content.lines[o->cursor];
	size_t end = o->cursor + 1;

	while (end < o->content.count && o->content.lines[end].depth > line->depth)
		end++;
	line->open = false;
	memmove(line + 1, o->content.lines + end, (o->content.count - end) * sizeof(*line));
	o->content.count -= end - o->cursor - 1;
	o->selected.is_on = false;
}

size_t line_after(size_t line, int64_t by, size_t count)
{
	const int64_t to = (int64_t)line + by;

	if (to < 0 || !count)
		return 0;
	return (uint64_t)to < count ? (size_t)to : count - 1;
}

int shift_by(int shift, enum motion motion, int64_t count)
{
	const int64_t by = (motion == TO_RIGHT ? SHIFT : -SHIFT) * (count < 100 ? count : 100);

	return shift + by < 0 ? 0 : shift + (int)by;
}

bool outline_search(struct outline *o, const struct pattern *pattern, bool backwards)
{
	const size_t count = o->content.count;

	for (size_t i = 1; i <= count; i++) {
		const size_t at =
			backwards ? (o->cursor + count - i) % count : (o->cursor + i) % count;

		if (pattern_matches(pattern, content_text_of(&o->content, &o->content.lines[at]))) {
			o->cursor = at;
			o->to_match = true;
			return true;
		}
	}
	return false;
}

void outline_print(const struct outline *o, size_t from, size_t last, struct kmeta_buffer *out)
{
	for (size_t i = from; i <= last && i < o->content.count; i++) {
		const struct outline_line *line = &o->content.lines[i];
		const struct kmeta_bytes text = content_text_of(&o->content, line);

		kmeta_buffer_format(out, "%*s", line->depth * INDENT, "");
		kmeta_buffer_add(out, text.data, text.size);
		kmeta_buffer_add(out, "\n", 1);
	}
}

/* ---- drawing ---- */

/* Returns the area of a line's text, after the sign for folding. */
static struct area inside_of(const struct outline_line *line, struct area area)
{
	const int indent = (line->depth + 1) * INDENT;

	return (struct area){ area.y, area.x + indent, area.height, area.width - indent };
}

static bool is_unfurled(const struct outline *o, size_t at)
{
	return o->wraps || (at == o->cursor && o->unfurled == at + 1);
}

static struct wrapped wrapped_of(const struct outline *o, const struct outline_line *line,
                                 const struct pattern *pattern)
{
	const bool is_whole = is_unfurled(o, (size_t)(line - o->content.lines));
	const struct kmeta_bytes text = content_text_of(&o->content, line);

	return (struct wrapped){ .text = text,
		                 .plain = text,
		                 .style = line->style,
		                 .indent = o->indent ? o->indent : INDENT,
		                 .pattern = pattern,
		                 .enough = is_whole ? 0 : line->enough };
}

static bool wraps_line(const struct outline *o, size_t at)
{
	const struct outline_line *line = &o->content.lines[at];
	const struct wrapped wrapped = wrapped_of(o, line, NULL);

	return is_unfurled(o, at) || ((o->has_names || line->has_names) && !o->shift) ||
	       (o->unfurls && !o->shift && (at == o->cursor || line->unfurls) &&
	        wrap_leaves_room(&wrapped, inside_of(line, o->area)));
}

bool outline_uncut(struct outline *o)
{
	const struct outline_line *line = outline_at(o);
	struct wrapped wrapped;

	if (!line)
		return false;
	wrapped = wrapped_of(o, line, NULL);
	if (!wrap_is_cut(&wrapped, inside_of(line, o->area).width))
		return false;
	o->unfurled = o->cursor + 1;
	return true;
}

static int height_of(const struct outline *o, size_t at)
{
	const struct outline_line *line = &o->content.lines[at];
	const struct wrapped wrapped = wrapped_of(o, line, NULL);

	return wraps_line(o, at) ? wrap_height(&wrapped, inside_of(line, o->area).width) : 1;
}

static int height_in_pane(const void *outline, size_t at, bool is_top)
{
	(void)is_top;
	return height_of(outline, at);
}

static struct pane pane_of_outline(const struct outline *o)
{
	return (struct pane){ o->content.count, o->area.height, height_in_pane, o };
}

/* Returns the last line that should be visible together with that of the cursor. */
static size_t last_to_show(const struct outline *o, size_t rows)
{
	size_t last = o->cursor;

	while (o->is_prose && last + 1 < o->content.count && last - o->cursor < rows &&
	       o->content.lines[last + 1].depth > o->content.lines[o->cursor].depth)
		last++;
	return last;
}

static void scroll(struct outline *o, int height)
{
	const size_t rows = height > 0 ? (size_t)height : 1;
	const struct pane pane = pane_of_outline(o);
	size_t least, most;

	o->height = height;
	if (o->cursor >= pane.count) {
		o->top = 0;
		return;
	}
	least = pane_top_for(&pane, last_to_show(o, rows), height);
	/* Do not show empty rows below the last line. */
	most = o->top + rows > pane.count ? pane_top_for(&pane, pane.count - 1, height) : o->top;
	o->top = MIN(MAX(MIN(o->top, most), least), o->cursor);
}

void outline_move(struct outline *o, enum motion motion, int64_t count)
{
	const int64_t lines = count * motion_lines(motion, o->height);
	const struct pane pane = pane_of_outline(o);

	if (count == 1 && motion_scrolls(motion)) {
		/* Keys that were typed ahead may have moved the cursor since the last drawing. */
		scroll(o, o->area.height);
		pane_turn(&pane, motion, &o->top, &o->cursor);
		return;
	}
	/* Scroll with the cursor, so that it stays in its row of the screen. */
	if (motion_scrolls(motion))
		o->top = line_after(o->top, lines, SIZE_MAX);
	if (motion == TO_LEFT || motion == TO_RIGHT)
		o->shift = shift_by(o->shift, motion, count);
	else
		o->cursor = line_after(o->cursor, lines, o->content.count);
}

bool outline_click(struct outline *o, int y)
{
	const struct pane pane = pane_of_outline(o);
	const size_t line = pane_line_at(&pane, o->top, y - o->area.y);

	if (y < o->area.y || y >= o->area.y + o->area.height || line == pane.count)
		return false;
	o->cursor = line;
	return true;
}

static int draw_line(const struct outline *o, struct grid *grid, struct area area, int row,
                     size_t at, const struct pattern *pattern)
{
	const struct outline_line *line = &o->content.lines[at];
	const struct wrapped wrapped = wrapped_of(o, line, pattern);
	const struct area inside = inside_of(line, area);
	const struct area sign = { area.y, inside.x - INDENT, area.height, INDENT };
	const bool wraps = wraps_line(o, at);

	if (line->foldable && (wraps || o->shift < INDENT))
		grid_format(grid, sign, row, line->style, "%c",
		            (o->has_signs ? ">v" : "+-")[line->open]);
	if (wraps)
		return wrap_draw(&wrapped, grid, inside, row);
	wrap_draw_cut(&wrapped, grid, inside, row, o->shift);
	return 1;
}

/*
 * Undoes the shift for a match when the cursor leaves its line, since other lines may be shorter.
 */
static void leave_match(struct outline *o)
{
	if (!o->shifted || o->shifted == o->cursor + 1)
		return;
	o->shift = 0;
	o->shifted = 0;
}

/* Wraps or shifts the cursor's line so that the match is visible. */
static void show_match(struct outline *o, const struct pattern *pattern)
{
	const struct outline_line *line = outline_at(o);
	const int shift = o->shift;
	struct wrapped wrapped;

	o->to_match = false;
	o->top = top_for_middle(o->cursor, o->area.height);
	o->unfurled = 0;
	if (!line)
		return;
	wrapped = wrapped_of(o, line, pattern);
	if (wraps_line(o, o->cursor) && height_of(o, o->cursor) <= o->area.height &&
	    wrap_keeps_match(&wrapped, inside_of(line, o->area).width))
		return;
	wrapped.enough = 0;
	if (wrap_shows_match(&wrapped, inside_of(line, o->area), &o->shift))
		o->unfurled = o->cursor + 1;
	if (o->shift != shift)
		o->shifted = o->cursor + 1;
}

void outline_draw(struct outline *o, struct grid *grid, struct area area, bool focused,
                  const struct pattern *pattern)
{
	size_t at;
	int row = 0;

	o->area = area;
	leave_match(o);
	if (o->to_match)
		show_match(o, pattern);
	scroll(o, area.height);
	for (at = o->top; at < o->content.count && row < area.height; at++) {
		const int end = row + draw_line(o, grid, area, row, at, pattern);

		for (; row < end; row++)
			if (at == o->cursor)
				grid_select_row(grid, area, row, focused);
			else if (selected_has(&o->selected, o->cursor, at))
				grid_select_row(grid, area, row, false);
	}
	/* A count of pages goes by the lines that are visible. */
	if (row >= area.height)
		o->height = (int)(at - o->top);
	if (row && grid_shift_back(grid, area, &o->shift))
		outline_draw(o, grid, area, focused, pattern);
}
