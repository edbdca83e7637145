/* SPDX-License-Identifier: Apache-2.0 */
/* nodes_draw.c: draws the epochs of all nodes as a table, and below it two logs side by side. */
#include <string.h>
#include <sys/param.h>

#include "log_line.h"
#include "nodes_view.h"

enum {
	OFFSET_COLUMNS = 12, /* as in a record's line, here shared by both logs */
	TIME_COLUMNS = 13,
	WIDE_HALF = 70, /* width of one log with room for times */
	MARK_COLUMNS = 3,
	EPOCH_COLUMNS = 8,
	NODE_COLUMNS = 30,
	LEAST_NODE_COLUMNS = 13,
	EPOCHS_SHARE = 4 /* the table of epochs gets 1/EPOCHS_SHARE of the rows */
};

struct pair nodes_pair(const struct screen *s)
{
	const struct other *other = &s->model->others[nodes_of(s)->beside - 1];

	return (struct pair){ .paths = { s->model->index->address, other->path },
		              .until = &other->point };
}

struct pair_printer nodes_printer(const struct screen *s)
{
	const struct nodes_state *v = nodes_of(s);

	return (struct pair_printer){ .text = v->text,
		                      .timeline = s->model->index->timeline,
		                      .topics = v->are_compared ? v->nodes[v->beside].topics : NULL,
		                      .flags = s->model->flags | KMETA_SHOW_NARROW,
		                      .folds = rows_options(s->model->rows).fold };
}

int64_t nodes_row_before(const struct screen *s, int64_t offset, int64_t rows)
{
	const struct pair pair = nodes_pair(s);
	const struct pair_printer printer = nodes_printer(s);

	return pair_before(&pair, &printer, offset, (size_t)rows);
}

/* ---- epochs ---- */

/* Cuts the beginning of an address, since the ends differ. */
static void draw_address(struct grid *g, struct area area, const char *address, unsigned style)
{
	const int room = area.width - 1, size = (int)strlen(address);
	const char *at = size > room ? address + (size - room) + 1 : address;

	while ((*at & 0xc0) == 0x80)
		at++;
	grid_format(g, area, 0, style, "%s%s", at > address ? "…" : "", at);
}

/* Lists the epochs of all nodes in order, only the last ones if there are too many. */
static size_t list_epochs(const struct nodes_state *v, int32_t *epochs, size_t room)
{
	size_t count = 0;
	int64_t below = INT64_MAX;

	while (count < room) {
		int64_t next = -1;

		for (size_t i = 0; i < v->nodes_count; i++)
			for (size_t j = 0; j < v->nodes[i].epochs.count; j++) {
				const int32_t epoch = v->nodes[i].epochs.at[j].epoch;

				if (epoch < below && epoch > next)
					next = epoch;
			}
		if (next < 0)
			break;
		epochs[count++] = (int32_t)next;
		below = next;
	}
	for (size_t i = 0; i < count / 2; i++) {
		const int32_t epoch = epochs[i];

		epochs[i] = epochs[count - 1 - i];
		epochs[count - 1 - i] = epoch;
	}
	return count;
}

static struct area node_cell(const struct nodes_state *v, struct area area, int row, size_t node)
{
	int width = (area.width - EPOCH_COLUMNS) / (int)v->nodes_count;

	width = width > NODE_COLUMNS         ? NODE_COLUMNS
	        : width < LEAST_NODE_COLUMNS ? LEAST_NODE_COLUMNS
	                                     : width;
	return (struct area){ area.y + row, area.x + EPOCH_COLUMNS + (int)node * width, 1, width };
}

/* Shows differences from this log in colour. */
static void draw_epoch_row(struct grid *g, const struct nodes_state *v, struct area area, int row,
                           int64_t epoch)
{
	int64_t mine = 0;

	for (size_t i = 0; i < v->nodes_count; i++) {
		const struct node *node = &v->nodes[i];
		const struct area cell = node_cell(v, area, row, i);
		const int64_t offset = epoch < 0
		                               ? node->epochs.end_offset
		                               : epochs_first_offset(&node->epochs, (int32_t)epoch);
		const unsigned style = i && offset != mine ? YELLOW : 0;

		mine = i ? mine : offset;
		/* The screen may end before the last node. */
		if (cell.x + cell.width > area.x + area.width)
			break;
		if (!node->is_known)
			grid_format(g, cell, 0, STYLE_DIM, "...");
		else if (offset < 0)
			grid_format(g, cell, 0, style ? style : STYLE_DIM, "-");
		else
			grid_format(g, cell, 0, style, "%lld", (long long)offset);
	}
}

/* Returns how many rows it takes: none if no log is damaged. */
static int draw_damage_row(struct grid *g, const struct nodes_state *v, struct area area, int row)
{
	int rows = 0;

	for (size_t i = 0; i < v->nodes_count; i++) {
		if (!v->nodes[i].is_known || v->nodes[i].epochs.damage < 0)
			continue;
		grid_format(g, area, row, 0, "corrupt");
		grid_format(g, node_cell(v, area, row, i), 0, STYLE_BOLD | (unsigned)RED, "%lld",
		            (long long)v->nodes[i].epochs.damage);
		rows = 1;
	}
	return rows;
}

/* Returns how many rows the table takes. */
static int draw_epochs(struct screen *s, struct area area)
{
	const struct nodes_state *v = nodes_of(s);
	const size_t room =
		(size_t)(area.height / EPOCHS_SHARE > 2 ? area.height / EPOCHS_SHARE : 2);
	int32_t epochs[64];
	const size_t count = list_epochs(v, epochs, room < 64 ? room : 64);
	int row = 0;

	grid_format(&s->grid, area, row, 0, "EPOCH");
	for (size_t i = 0; i < v->nodes_count; i++) {
		const struct area cell = node_cell(v, area, row, i);

		if (cell.x + cell.width <= area.x + area.width)
			draw_address(&s->grid, cell, v->nodes[i].address,
			             !i || i == v->beside ? STYLE_BOLD : 0);
	}
	grid_mark_row(&s->grid, area, row++, STYLE_UNDERLINE);
	for (size_t i = 0; i < count; i++) {
		grid_format(&s->grid, area, row, 0, "%d", epochs[i]);
		draw_epoch_row(&s->grid, v, area, row++, epochs[i]);
	}
	grid_format(&s->grid, area, row, 0, "end");
	draw_epoch_row(&s->grid, v, area, row++, -1);
	return row + draw_damage_row(&s->grid, v, area, row);
}

/* ---- comparison of the other log with this one ---- */

static void put_how_far(struct kmeta_buffer *out, const struct kmeta_logs *logs)
{
	/* Damaged logs may end anywhere. */
	const uint64_t first = (uint64_t)logs->first_end, second = (uint64_t)logs->second_end;

	kmeta_buffer_format(out, "ends @%lld", (long long)logs->second_end);
	if (logs->first_end > logs->second_end)
		kmeta_buffer_format(out, ", %llu behind", (unsigned long long)(first - second));
	else if (logs->first_end < logs->second_end)
		kmeta_buffer_format(out, ", %llu ahead", (unsigned long long)(second - first));
}

/* The lower of two offsets, where -1 is none. */
static int64_t lower_offset(int64_t a, int64_t b)
{
	return a < 0 || (b >= 0 && b < a) ? b : a;
}

static int64_t first_other_batch(const struct kmeta_logs *logs)
{
	return logs->differ ? MIN(logs->first.base_offset, logs->second.base_offset) : -1;
}

int64_t nodes_first_difference(const struct nodes_state *v, size_t node)
{
	return lower_offset(first_other_batch(&v->nodes[node].logs),
	                    lower_offset(v->nodes[0].epochs.damage, v->nodes[node].epochs.damage));
}

static unsigned put_damaged(struct kmeta_buffer *out, const struct nodes_state *v, int64_t offset)
{
	const struct node *first = v->nodes, *other = &v->nodes[v->beside];
	const int64_t differs = first_other_batch(&other->logs);
	const char *who = first->epochs.damage == other->epochs.damage ? "both are"
	                  : first->epochs.damage == offset             ? "the left log is"
	                                                               : "the right log is";

	kmeta_buffer_format(out, "%s corrupt at offset %lld", who, (long long)offset);
	if (differs >= 0)
		kmeta_buffer_format(out, "; the logs diverge at %lld", (long long)differs);
	else if (other->logs.last_common >= 0)
		kmeta_buffer_format(out, "; the readable parts match");
	return STYLE_BOLD | (unsigned)RED;
}

/* Returns the style of the line. */
static unsigned put_node_standing(struct kmeta_buffer *out, const struct nodes_state *v)
{
	const struct node *node = &v->nodes[v->beside];
	const struct kmeta_logs *logs = &node->logs;
	const int64_t damage = lower_offset(v->nodes[0].epochs.damage, node->epochs.damage);

	if (!node->is_known) {
		kmeta_buffer_format(out, "not compared yet");
		return STYLE_DIM;
	}
	if (node->status != KMETA_OK) {
		kmeta_buffer_format(out, "cannot be compared: %s", node->why.message);
		return STYLE_BOLD | (unsigned)RED;
	}
	if (damage >= 0)
		return put_damaged(out, v, damage);
	put_how_far(out, logs);
	if (logs->differ) {
		kmeta_buffer_format(out, ": diverges at offset %lld",
		                    (long long)first_other_batch(logs));
		if (logs->first.epoch != logs->second.epoch)
			kmeta_buffer_format(out, ", epoch %d instead of %d", logs->second.epoch,
			                    logs->first.epoch);
		return STYLE_BOLD | (unsigned)RED;
	}
	if (logs->last_common < 0) {
		kmeta_buffer_format(out, ": no batches in common");
		return YELLOW;
	}
	kmeta_buffer_format(out, ": offsets %lld to %lld match", (long long)logs->first_common,
	                    (long long)logs->last_common);
	return logs->first_end != logs->second_end ? YELLOW : GREEN;
}

/* ---- side by side ---- */

/* The halves of the screen, between which the marks stand. */
static struct area half_of(struct area area, int log)
{
	const int width = (area.width - OFFSET_COLUMNS - MARK_COLUMNS) / PAIR;

	return (struct area){ area.y, area.x + OFFSET_COLUMNS + log * (width + MARK_COLUMNS),
		              area.height, width };
}

/* Cuts the offset, which has its own column, and the time if there is no room. */
static struct kmeta_bytes line_in_half(struct kmeta_bytes text, int width)
{
	const size_t cut = OFFSET_COLUMNS + (width < WIDE_HALF ? TIME_COLUMNS : 0);

	text.data += text.size > cut ? cut : text.size;
	text.size -= text.size > cut ? cut : text.size;
	return text;
}

static const struct {
	const char *mark;
	unsigned style;
} relations[] = {
	[RELATION_SAME] = { "=", 0 },         [RELATION_OTHER] = { "!", YELLOW },
	[RELATION_ONLY_FIRST] = { "-", RED }, [RELATION_ONLY_SECOND] = { "+", GREEN },
	[RELATION_HIDDEN] = { "?", MAGENTA },
};

static const char *missing_text(enum relation relation, int log)
{
	if (relation == RELATION_HIDDEN)
		return "unreadable: the log is corrupt at this offset";
	return (relation == RELATION_ONLY_FIRST) == (log == 1) ? "is missing" : "";
}

/* Returns the part in which two lines differ. */
static struct column_range differing_columns(struct kmeta_bytes text, struct kmeta_bytes other)
{
	const size_t least = text.size < other.size ? text.size : other.size;
	size_t from = 0, tail = 0;

	while (from < least && text.data[from] == other.data[from])
		from++;
	while (tail < least - from &&
	       text.data[text.size - 1 - tail] == other.data[other.size - 1 - tail])
		tail++;
	return (struct column_range){ (int)from, (int)(text.size - tail) };
}

static bool pair_wraps(const struct screen *s, const struct pair_row *row)
{
	for (int log = 0; log < PAIR && !s->model->cursor.shift; log++) {
		const struct line_parts parts = pair_parts(&nodes_of(s)->rows, row, log);

		for (size_t part = LINE_FIRST_NAME; part < LINE_PARTS; part++)
			if (parts.at[part].size > LONG_NAME)
				return true;
	}
	return s->wraps;
}

/* Returns how many rows of the screen it takes. */
static int draw_pair_row(struct screen *s, struct area area, int row, const struct pair_row *at)
{
	const struct nodes_state *v = nodes_of(s);
	const unsigned style = relations[at->relation].style;
	const struct area mark = { area.y, half_of(area, 1).x - MARK_COLUMNS + 1, area.height, 1 };
	const int shift = s->model->cursor.shift;
	struct kmeta_buffer lines[PAIR] = { { 0 } };
	struct kmeta_bytes texts[PAIR];
	int rows = 1;

	for (int log = 0; log < PAIR; log++) {
		const struct kmeta_bytes text = pair_text(&v->rows, at, log);
		const struct line_parts parts = pair_parts(&v->rows, at, log);
		const struct kmeta_bytes body = line_part(text, &parts, LINE_BODY);

		if (text.size)
			log_put_head(&lines[log], text, &parts,
			             pair_wraps(s, at) ? SIZE_MAX : NARROW_TYPE,
			             s->model->search.pattern);
		buffer_add(&lines[log], body.data, body.size);
		texts[log] =
			line_in_half(kmeta_buffer_bytes(&lines[log]), half_of(area, log).width);
	}
	grid_format(&s->grid, area, row, STYLE_DIM, "%10lld", (long long)at->first);
	grid_format(&s->grid, mark, row, style ? STYLE_BOLD | style : STYLE_DIM, "%s",
	            relations[at->relation].mark);
	for (int log = 0; log < PAIR; log++) {
		const struct area half = half_of(area, log);
		struct wrapped line = { .text = texts[log],
			                .plain = texts[log],
			                .style = log && !style ? (unsigned)STYLE_DIM : style,
			                .indent = 2,
			                .pattern = s->model->search.pattern };
		int taken = 1;

		if (texts[log].size && at->last > at->first) {
			grid_format(&s->grid, half, row, STYLE_DIM | style,
			            "%lld no-ops up to offset %lld",
			            (long long)(at->last - at->first + 1), (long long)at->last);
			continue;
		}
		if (!texts[log].size) {
			grid_format(&s->grid, half, row, STYLE_DIM, "%s",
			            missing_text(at->relation, log));
			continue;
		}
		if (at->relation == RELATION_OTHER)
			line.marked = differing_columns(texts[log], texts[!log]);
		if (pair_wraps(s, at))
			taken = wrap_draw(&line, &s->grid, half, row);
		else
			wrap_draw_cut(&line, &s->grid, half, row, shift);
		rows = taken > rows ? taken : rows;
	}
	for (int log = 0; log < PAIR; log++)
		kmeta_buffer_release(&lines[log]);
	return rows;
}

/* ---- the rows ---- */

static bool is_read(const struct nodes_state *v, const struct nodes_look *look)
{
	const struct nodes_look *have = &v->look;

	return have->top == look->top && have->beside == look->beside &&
	       have->height == look->height && have->flags == look->flags &&
	       have->folds == look->folds && have->size == look->size &&
	       have->has_names == look->has_names;
}

static bool read_rows(struct screen *s, int height)
{
	struct nodes_state *v = nodes_of(s);
	const struct pair pair = nodes_pair(s);
	const struct pair_printer printer = nodes_printer(s);
	const struct nodes_look look = { .top = v->top,
		                         .beside = v->beside,
		                         .height = height,
		                         .flags = printer.flags,
		                         .folds = printer.folds,
		                         .has_names = !index_is_coming(s->model->index),
		                         .size = model_bytes(s->model) };

	if (is_read(v, &look))
		return true;
	v->look = look;
	return pair_read(&pair, &printer, v->top, INT64_MAX, (size_t)height, &v->rows);
}

/* Returns the row with an offset, or the number of rows. */
static size_t pair_row_of(const struct nodes_state *v, int64_t offset)
{
	size_t i = 0;

	while (i < v->rows.count && v->rows.at[i].last < offset)
		i++;
	return i;
}

static bool rows_fill_pane(const struct screen *s)
{
	const struct pane pane = nodes_pane(s);

	return pane_line_at(&pane, 0, pane.height - 1) < pane.count;
}

/* Reads the rows around the cursor. Returns false on failure. */
static bool find_rows(struct screen *s, int height)
{
	struct nodes_state *v = nodes_of(s);

	if (v->jumps)
		v->top = nodes_row_before(s, v->at, (height - 1) / 2);
	v->jumps = false;
	v->top = MIN(v->top, v->at);
	if (!read_rows(s, height))
		return false;
	if (pair_row_of(v, v->at) < v->rows.count && (rows_fill_pane(s) || !v->top))
		return true;
	/* The cursor is after the rows, or they do not fill the screen. */
	if (pair_row_of(v, v->at) == v->rows.count)
		v->top = nodes_row_before(s, v->at, height / 2);
	if (!read_rows(s, height))
		return false;
	if (v->rows.count < (size_t)height)
		v->top = nodes_row_before(s, v->top, height - (int64_t)v->rows.count);
	return read_rows(s, height);
}

static int pair_height(const void *screen, size_t row, bool is_top)
{
	const struct screen *s = screen;
	const struct pair_row *at = &nodes_of(s)->rows.at[row];
	int height = 1;

	(void)is_top;
	for (int log = 0; log < PAIR && pair_wraps(s, at); log++) {
		const int width = half_of(nodes_of(s)->area, log).width;
		const struct wrapped line = {
			.text = line_in_half(pair_text(&nodes_of(s)->rows, at, log), width),
			.indent = 2
		};
		const int rows = wrap_height(&line, width);

		height = rows > height ? rows : height;
	}
	return height;
}

struct pane nodes_pane(const struct screen *s)
{
	return (struct pane){ nodes_of(s)->rows.count, nodes_of(s)->area.height, pair_height, s };
}

int64_t nodes_turn_page(struct screen *s, enum motion motion)
{
	struct nodes_state *v = nodes_of(s);
	const int64_t old_top = v->top;
	struct pane pane;
	size_t top, cursor;

	/* The heights of the pages before and after this one decide how far to turn. */
	v->top = nodes_row_before(s, old_top, v->area.height);
	if (!read_rows(s, 3 * v->area.height) || !v->rows.count)
		return v->at;
	pane = nodes_pane(s);
	top = pair_row_of(v, old_top);
	cursor = pair_row_of(v, v->at);
	pane_turn(&pane, motion, &top, &cursor);
	v->first = top;
	v->top = v->rows.at[top].first;
	return v->rows.at[cursor].first;
}

static void draw_pairs(struct screen *s, struct area area)
{
	struct nodes_state *v = nodes_of(s);
	struct pane pane;
	size_t cursor;
	int row = 0;

	v->area = area;
	if (area.height < 1)
		return;
	if (!find_rows(s, area.height)) {
		grid_format(&s->grid, area, 0, RED, "the logs cannot be read");
		return;
	}
	cursor = pair_row_of(v, v->at);
	pane = nodes_pane(s);
	v->first = pane.count ? pane_top_for(&pane, MIN(cursor, pane.count - 1), area.height) : 0;
	if (v->first)
		v->top = v->rows.at[v->first].first;
	for (size_t i = v->first; i < v->rows.count && row < area.height; i++) {
		const int end = row + draw_pair_row(s, area, row, &v->rows.at[i]);

		for (; row < end; row++)
			if (i == cursor)
				grid_select_row(&s->grid, area, row, s->focus == FOCUS_VIEW);
			else if (selected_has(&v->selected, (size_t)v->at,
			                      (size_t)v->rows.at[i].first))
				grid_select_row(&s->grid, area, row, false);
	}
}

static void draw_heads(struct screen *s, struct area area)
{
	const struct nodes_state *v = nodes_of(s);

	grid_format(&s->grid, area, 0, 0, "%10s", "OFFSET");
	draw_address(&s->grid, half_of(area, 0), v->nodes[0].address, STYLE_BOLD);
	draw_address(&s->grid, half_of(area, 1), v->nodes[v->beside].address, STYLE_BOLD);
	grid_mark_row(&s->grid, area, 0, STYLE_UNDERLINE);
}

void nodes_draw(struct screen *s, struct area area)
{
	const struct nodes_state *v = nodes_of(s);
	struct kmeta_buffer text = { 0 };
	unsigned style;
	int rows;

	if (!v->nodes) {
		grid_format(&s->grid, area, 0, STYLE_DIM, "%s",
		            s->model->others_count
		                    ? "the files were replaced: press = to compare again"
		                    : "no other log to compare: run kmeta browse LOG OTHER...");
		return;
	}
	if (job_is_running(&s->model->task.job) && !v->are_compared) {
		grid_format(&s->grid, area, 0, STYLE_DIM, "comparing the logs ...");
		return;
	}
	rows = draw_epochs(s, area);
	style = put_node_standing(&text, v);
	grid_put(&s->grid, area, rows, 0, kmeta_buffer_bytes(&text), style);
	kmeta_buffer_release(&text);
	draw_heads(s, (struct area){ area.y + rows + 1, area.x, 1, area.width });
	rows += 2;
	draw_pairs(s, (struct area){ area.y + rows, area.x, area.height - rows, area.width });
}
