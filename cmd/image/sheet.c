/* SPDX-License-Identifier: Apache-2.0 */
/* sheet.c: prints rows of any source as a table, as CSV, or as JSON. */
#include "sheet.h"

#include <stdio.h>
#include <sys/param.h>
#include <unistd.h>

#include "core/base/typed.h"

enum { COLUMN_GAP = 2, NARROWEST_CUT = 12, WIDTH_IF_UNKNOWN = 80 };

/* Kafka generated IDs from 1001 on, and the beginning of an ID would read as another broker. */
enum { THREE_BROKERS = sizeof("1001,1002,1003") - 1 };

/* No name of a topic is longer. One huge cell must not pad all other rows. */
enum { WIDEST_COLUMN = 249 };

/* A longer text is a list or a huge value, whose end matters less than a name. */
enum { LONGEST_FACT = 48 };

/* After so many rows, the first partition of a topic stands for the others. */
enum { MEASURED_ROWS = 10000 };

/* ---- rows ---- */

static row_seen measure_row;

bool sheet_has_measured_many(const struct sheet *s)
{
	return s->seen == measure_row && s->rows > MEASURED_ROWS;
}

void sheet_take(struct sheet *s, const struct table_row *row)
{
	if (s->sorted_by && s->seen != measure_row) {
		sorting_keep(s, row);
		return;
	}
	if (s->rows == s->i->limit && !s->sorted_by) {
		s->more++;
		return;
	}
	s->seen(s, row);
	s->rows++;
}

static enum kmeta_status see_sheet_rows(struct sheet *s, row_seen *seen, struct kmeta_finding *why)
{
	enum kmeta_status status;

	s->seen = seen;
	s->rows = s->more = 0;
	status = s->each_row(s, why);
	s->i->has_walked = true;
	if (s->sorted_by)
		sorting_print(s);
	return status;
}

static struct kmeta_bytes sheet_cell(struct sheet *s, const struct table_row *row, size_t column,
                                     struct table_value *value)
{
	s->cell.size = 0;
	if (s->joining >> column & 1)
		table_joined_cell(row, s->columns[column], value, &s->cell);
	else
		table_shown_cell(row, s->columns[column], value, &s->cell);
	return kmeta_buffer_bytes(&s->cell);
}

/* ---- CSV and JSON ---- */

static void put_sheet_csv_row(struct sheet *s, const struct table_row *row)
{
	struct kmeta_buffer *out = &s->i->common.out.buffer;
	struct table_value value;

	for (size_t c = 0; c < s->count; c++) {
		if (row)
			cell_put_csv(out, row, s->columns[c], &value,
			             sheet_cell(s, row, c, &value));
		else
			buffer_text(out, s->columns[c]->name);
		buffer_char(out, c + 1 < s->count ? ',' : '\n');
	}
}

/* Spells it as all other keys, which jq takes without quotes: underReplicated. */
static void put_column_key(struct kmeta_buffer *out, const char *name)
{
	buffer_char(out, '"');
	for (; *name; name++)
		buffer_char(out, (char)(*name == '-' ? *++name - 'a' + 'A' : *name));
	buffer_text(out, "\":");
}

static void put_sheet_json_row(struct sheet *s, const struct table_row *row)
{
	struct kmeta_buffer *out = &s->i->common.out.buffer;
	struct table_value value;

	buffer_text(out, s->rows ? ",{" : "{");
	for (size_t c = 0; c < s->count; c++) {
		put_column_key(out, s->columns[c]->name);
		cell_put_json(out, row, s->columns[c], &value, sheet_cell(s, row, c, &value));
		buffer_char(out, c + 1 < s->count ? ',' : '}');
	}
}

/* ---- a table ---- */

static size_t width_of_cell(const struct sheet *s, struct kmeta_bytes text)
{
	uint8_t bits = 0;

	for (size_t i = 0; i < text.size; i++)
		bits |= text.data[i];
	return bits >= 0x80 && s->measure.locale ? columns_of_line(&s->measure, text) : text.size;
}

static bool is_name_column(const struct sheet *s, size_t c)
{
	return s->name_columns >> c & 1;
}

static void measure_row(struct sheet *s, const struct table_row *row)
{
	struct table_value value;

	if (row->entity && row->entity->kind == KMETA_PARTITION) {
		if (sheet_has_measured_many(s) && row->entity->topic_name.data == s->measured)
			return;
		s->measured = row->entity->topic_name.data;
	}
	for (size_t c = 0; c < s->count; c++) {
		const size_t width = width_of_cell(s, sheet_cell(s, row, c, &value));

		if (is_name_column(s, c))
			name_widths_add(&s->names, c, width);
		else if (width > s->widths[c] && width <= WIDEST_COLUMN)
			s->widths[c] = width;
	}
}

static size_t width_of_sheet(const struct sheet *s)
{
	size_t sum = 0;

	for (size_t c = 0; c < s->count; c++)
		sum += s->widths[c] + (c ? s->gap : 0);
	return sum;
}

static const char *heading_of(const struct sheet *s, size_t c)
{
	return s->i->common.flags & SHOW_FORMS ? table_title(s->columns[c]) : s->columns[c]->name;
}

/* Returns how much of a column a name must leave. */
static size_t width_beside_name(const struct sheet *s, size_t c, bool is_long)
{
	const unsigned flags = s->columns[c]->flags;
	/* Half of an ISR is no answer. */
	const bool is_list = (flags & (COLUMN_ANSWER | COLUMN_TEXT)) == COLUMN_ANSWER;
	const size_t least = flags & COLUMN_TEXT ? NARROWEST_CUT : THREE_BROKERS;

	if (flags & (COLUMN_RIGHT | COLUMN_WHOLE | COLUMN_NAME))
		return s->widths[c];
	return MIN(s->widths[c],
	           MAX(is_long || is_list ? LONGEST_FACT : least, strlen(heading_of(s, c))));
}

static size_t spare_for_names(const struct sheet *s, bool are_long)
{
	size_t used = s->count - 1;

	for (size_t c = 0; c < s->count; c++)
		used += width_beside_name(s, c, are_long);
	return s->width - MIN(used, s->width);
}

/* A column first loses what it would lose to a name. */
static size_t weight_of(const struct sheet *s, size_t c)
{
	const size_t width = s->widths[c];

	return width + (width > width_beside_name(s, c, false) ? WIDEST_COLUMN : 0);
}

/* Returns the widest column that may lose a character, or s->count. Numbers, times and names are never cut. */
static size_t column_to_narrow(const struct sheet *s, bool is_key)
{
	size_t widest = s->count;

	for (size_t c = 0; c < s->count; c++) {
		const unsigned flags = s->columns[c]->flags;

		if (!(flags & (COLUMN_RIGHT | COLUMN_WHOLE | COLUMN_NAME)) &&
		    !!(flags & COLUMN_KEY) == is_key &&
		    s->widths[c] > MAX(NARROWEST_CUT, strlen(heading_of(s, c))) &&
		    (widest == s->count || weight_of(s, c) >= weight_of(s, widest)))
			widest = c;
	}
	return widest;
}

/* A row takes one line: long texts give way, then the keys of the rows, then the last columns. */
static void fit_sheet(struct sheet *s)
{
	const uint32_t first = s->joining ? s->joining : ALL_NAMES;

	name_widths_grow(&s->names, ALL_NAMES, s->widths, NARROWEST_CUT, s->width);
	/* An ACL's resource comes first. Its principal cuts no cell, since a heading serves several rows. */
	name_widths_grow(&s->names, first, s->widths, LONG_NAME, spare_for_names(s, false));
	name_widths_grow(&s->names, first, s->widths, WIDEST_COLUMN, spare_for_names(s, true));
	name_widths_grow(&s->names, ~first, s->widths, WIDEST_COLUMN, spare_for_names(s, true));
	s->gap = COLUMN_GAP;
	while (width_of_sheet(s) > s->width && s->count > 1) {
		const size_t text = column_to_narrow(s, false);
		const size_t c = text < s->count ? text : column_to_narrow(s, true);

		if (s->gap > 1) {
			s->gap--;
		} else if (c < s->count) {
			s->widths[c]--;
		} else {
			s->count--;
			s->has_cut = true;
		}
	}
}

/* The last column may take the rest of the line. */
static size_t room_of(const struct sheet *s, size_t c, size_t edge)
{
	return c + 1 < s->count || edge + s->widths[c] > s->width ? s->widths[c] : s->width - edge;
}

/* On a terminal, cuts a cell that is wider than its column. */
static struct kmeta_bytes fitted_cell(struct sheet *s, const struct table_row *row, size_t c,
                                      size_t edge)
{
	const size_t room = room_of(s, c, edge);
	struct table_value value;
	const struct kmeta_bytes text = sheet_cell(s, row, c, &value);

	if (s->width == SIZE_MAX || s->columns[c]->flags & COLUMN_RIGHT || !room ||
	    width_of_cell(s, text) <= room)
		return text;
	if (is_name_column(s, c))
		return bytes_of(columns_name_above(s->i->common.out.pager.is_busybox));
	s->has_cut = true;
	s->cell.size = columns_cut(&s->measure, text, room - 1).size;
	buffer_text(&s->cell, columns_cut_sign(s->i->common.out.pager.is_busybox));
	return kmeta_buffer_bytes(&s->cell);
}

/* "row" NULL: the head. */
static void put_table_row(struct sheet *s, const struct table_row *row)
{
	struct kmeta_buffer *out = &s->i->common.out.buffer;
	size_t at = 0, edge = 0;

	for (size_t c = 0; c < s->count; edge += s->widths[c++] + s->gap) {
		const struct kmeta_bytes text =
			row ? fitted_cell(s, row, c, edge) : bytes_of(heading_of(s, c));
		const size_t width = width_of_cell(s, text), least = c ? at + 1 : 0;
		const bool is_right = s->columns[c]->flags & COLUMN_RIGHT && width < s->widths[c];
		const size_t start = MAX(least, edge + (is_right ? s->widths[c] - width : 0));

		buffer_fill(out, ' ', start - at);
		buffer_add(out, text.data, text.size);
		at = start + width;
	}
	buffer_char(out, '\n');
}

static void put_row_below_names(struct sheet *s, const struct table_row *row)
{
	const size_t start = s->i->common.out.buffer.size;

	for (size_t c = 0, edge = 0; c < s->count; edge += s->widths[c++] + s->gap) {
		struct table_value value;
		struct kmeta_bytes name;
		size_t width;

		if (!is_name_column(s, c))
			continue;
		name = sheet_cell(s, row, c, &value);
		width = width_of_cell(s, name);
		names_above_put(s, width > room_of(s, c, edge) ? name : bytes_of(""), width, edge);
	}
	put_table_row(s, row);
	if (!s->sorted_by)
		names_above_finish(s, start);
}

/* Only a terminal gets cut rows, and not if the user chose the columns. */
static size_t width_for_sheet(const struct image *i)
{
	const size_t width = isatty(STDOUT_FILENO) && !i->common.wide && !i->columns
	                             ? output_terminal_width(&i->common.out)
	                             : SIZE_MAX;

	return width ? width : WIDTH_IF_UNKNOWN;
}

static void join_columns(struct sheet *s)
{
	size_t kept = 0;

	for (size_t c = 0; c < s->count; c++) {
		if (s->columns[c]->flags & COLUMN_JOINS)
			s->joining = 1u << kept;
		if (!(s->columns[c]->flags & COLUMN_JOINED))
			s->columns[kept++] = s->columns[c];
	}
	s->count = kept;
}

static enum kmeta_status put_sheet_table(struct sheet *s, struct kmeta_finding *why)
{
	struct image *i = s->i;
	enum kmeta_status status;

	s->width = width_for_sheet(i);
	if (s->width != SIZE_MAX)
		join_columns(s);
	for (size_t c = 0; c < s->count; c++) {
		s->widths[c] = strlen(heading_of(s, c));
		if (s->columns[c]->flags & COLUMN_NAME && s->width != SIZE_MAX)
			s->name_columns |= 1u << c;
	}
	status = see_sheet_rows(s, measure_row, why);
	if (status != KMETA_OK || (!s->rows && !s->may_be_empty))
		return status;
	fit_sheet(s);
	buffer_text(&i->common.out.buffer, i->printed++ ? "\n" : "");
	if (!i->no_headers)
		put_table_row(s, NULL);
	status = see_sheet_rows(s, s->name_columns ? put_row_below_names : put_table_row, why);
	kmeta_buffer_release(&s->row_before);
	if (s->has_cut && output_flush(&i->common.out))
		common_note(&i->common, "the table was cut to fit; --wide prints all of it");
	return status;
}

/* ---- the sheet ---- */

/* Ends the process if the table has no such column. That of a config is made in "room". */
static const struct column *named_column(const struct sheet *s, const struct table_kind *kind,
                                         struct kmeta_bytes name, struct sheet_config *room)
{
	const bool has_configs = kind == table_kind(KMETA_TOPIC);
	struct kmeta_buffer all = { 0 };
	size_t c;

	if (table_column(kind, (const char *)name.data, name.size, &c))
		return &kind->columns[c];
	snprintf(room->name, sizeof(room->name), "%.*s", BYTES_ARGS(name));
	if (has_configs && table_config_column(&room->column, s->i->state, room->name))
		return &room->column;
	for (c = 0; c < kind->count; c++)
		buffer_format(&all, "%s%s", c ? ", " : "", kind->columns[c].name);
	common_usage(&s->i->common, "unknown column '%.*s'%s: use %.*s", BYTES_ARGS(name),
	             has_configs ? ", which is no topic config either" : "", (int)all.size,
	             all.at ? all.at : "");
}

static void choose_named_columns(struct sheet *s, const struct table_kind *kind)
{
	struct kmeta_bytes list = bytes_of(s->i->columns), name;

	for (; s->count < TABLE_COLUMNS && typed_item(&list, &name); s->count++)
		s->columns[s->count] = named_column(s, kind, name, &s->configs[s->count]);
	if (!s->count || typed_item(&list, &name))
		common_usage(&s->i->common, "--columns expects 1 to %d column names",
		             TABLE_COLUMNS);
}

static void choose_usual_columns(struct sheet *s, const struct table_kind *kind, const char *names)
{
	const bool is_all =
		!names && (!kind->brief || s->i->common.wide || s->i->format != IMAGE_TABLE);
	const char *name = names ? names : kind->brief;
	bool is_named[TABLE_COLUMNS] = { 0 };
	size_t c;

	for (size_t size; name && *name; name += size + (name[size] == ' ')) {
		size = strcspn(name, " ");
		if (!table_column(kind, name, size, &c))
			continue;
		is_named[c] = true;
		if (!is_all)
			s->columns[s->count++] = &kind->columns[c];
	}
	/* In the order of the array, so that a new column comes last in CSV. */
	for (c = 0; is_all && c < kind->count; c++)
		if (is_named[c] || !(kind->columns[c].flags & COLUMN_HIDDEN))
			s->columns[s->count++] = &kind->columns[c];
}

void sheet_choose(struct sheet *s, const struct table_kind *kind, const char *names)
{
	const char *sort = s->i->sort;

	if (sort)
		s->sorted_by = named_column(s, kind, bytes_of(sort + (*sort == '-')),
		                            &s->configs[TABLE_COLUMNS]);
	if (s->i->columns)
		choose_named_columns(s, kind);
	else
		choose_usual_columns(s, kind, names);
}

enum kmeta_status sheet_print(struct sheet *s, struct kmeta_finding *why)
{
	struct kmeta_buffer *out = &s->i->common.out.buffer;
	enum kmeta_status status;

	if (s->i->format == IMAGE_CSV) {
		if (!s->i->no_headers)
			put_sheet_csv_row(s, NULL);
		status = see_sheet_rows(s, put_sheet_csv_row, why);
	} else if (s->i->format == IMAGE_JSON) {
		buffer_text(out, "\"rows\":[");
		status = see_sheet_rows(s, put_sheet_json_row, why);
		buffer_text(out, "]}\n");
	} else {
		columns_open(&s->measure, false);
		status = put_sheet_table(s, why);
		columns_close(&s->measure);
	}
	common_note_more(&s->i->common, s->more);
	out->failed |= !buffer_close(&s->cell);
	return status;
}
