/* SPDX-License-Identifier: Apache-2.0 */
/* setting_lines.c: the configs in effect for a topic, as the lines of a table. Its own come first. */
#include "setting_lines.h"

#include <stdlib.h>
#include <sys/param.h>

#include "cluster/effect/effect.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/quote.h"

/* A wider cell does not widen its column. */
enum { WIDEST_SETTING = 40 };

/* The title of the view has the topic. */
struct setting_row {
	struct kmeta_bytes name, value, source; /* borrowed */
};

struct setting_rows {
	struct setting_row *at;
	size_t count, capacity;
	size_t own; /* so many of them, at the beginning, are set on the topic */
	size_t name_width, value_width;
};

static void widen_setting_column(size_t *width, struct kmeta_bytes cell)
{
	if (cell.size <= WIDEST_SETTING)
		*width = MAX(*width, cell.size);
}

static int compare_setting_names(const void *left, const void *right)
{
	return kmeta_bytes_compare(((const struct setting_row *)left)->name,
	                           ((const struct setting_row *)right)->name);
}

static bool take_setting_row(void *context, const struct kmeta_bytes *cells)
{
	struct setting_rows *rows = context;
	const struct setting_row row = { cells[SETTINGS_NAME], cells[SETTINGS_VALUE],
		                         cells[SETTINGS_SOURCE] };

	if (rows->own && bsearch(&row, rows->at, rows->own, sizeof(row), compare_setting_names))
		return true;
	widen_setting_column(&rows->name_width, row.name);
	widen_setting_column(&rows->value_width, row.value);
	return ARRAY_APPEND(rows->at, rows->count, rows->capacity, row);
}

/*
 * The inherited rows keep their order by name, whatever their source: a config on which brokers differ
 * has several rows, which belong together. False: out of memory.
 */
static bool list_setting_rows(struct setting_rows *rows, const struct inherited *inherited,
                              struct kmeta_bytes topic)
{
	const struct row_taker taker = { take_setting_row, rows };

	if (!inherited_rows(inherited, topic, SOURCE_TOPIC, taker))
		return false;
	rows->own = rows->count;
	if (rows->own)
		qsort(rows->at, rows->own, sizeof(*rows->at), compare_setting_names);
	return inherited_rows(inherited, topic, SOURCE_DEFAULT, taker);
}

static void put_setting_cell(struct kmeta_buffer *out, struct kmeta_bytes cell, size_t width)
{
	quote_terminal(out, cell);
	buffer_fill(out, ' ', width - MIN(cell.size, width) + 2);
}

static void add_setting_line(struct content *content, const struct setting_rows *rows,
                             const struct setting_row *row, struct kmeta_bytes key)
{
	if (!content_begin(content, 0, key))
		return;
	put_setting_cell(&content->bytes, row->name, rows->name_width);
	put_setting_cell(&content->bytes, row->value, rows->value_width);
	quote_terminal(&content->bytes, row->source);
	content_end(content);
}

/* Only the first row of a config has a key, since the cursor would jump there from the others. */
static void add_setting_table(struct content *content, struct setting_rows *rows)
{
	const struct setting_row head = { bytes_of("name"), bytes_of("value"), bytes_of("source") };

	widen_setting_column(&rows->name_width, head.name);
	widen_setting_column(&rows->value_width, head.value);
	add_setting_line(content, rows, &head, bytes_of(""));
	content_style(content, STYLE_BOLD);
	FOR_EACH_IN (const struct setting_row, row, rows) {
		const bool repeats = row > rows->at && bytes_equal(row->name, row[-1].name);

		add_setting_line(content, rows, row, repeats ? bytes_of("") : row->name);
	}
}

enum kmeta_status setting_lines_add(struct content *content, const struct kmeta_image *image,
                                    const char *topic, unsigned flags, struct kmeta_finding *why)
{
	struct inherited inherited = { 0 };
	struct setting_rows rows = { 0 };
	const bool has_rows = inherited_open(&inherited, image, flags) &&
	                      list_setting_rows(&rows, &inherited, bytes_of(topic));

	if (has_rows && inherited_assumption(&inherited))
		content_line(content, 0, "", "%s", inherited_assumption(&inherited));
	if (has_rows)
		add_setting_table(content, &rows);
	free(rows.at);
	inherited_release(&inherited);
	return has_rows ? KMETA_OK : finding_memory(why);
}
