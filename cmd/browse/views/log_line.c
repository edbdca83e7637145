/* SPDX-License-Identifier: Apache-2.0 */
/* log_line.c: fits the line of a record to the log: a short head, and long names on a heading. */
#include "log_line.h"

#include <stdio.h>
#include <sys/param.h>

#include "../../common/output/record_lines.h"
#include "../model/types.h"

enum { SHORT_TIME = 8, SHORTEST_OFFSET = 6, WHOLE_OFFSET = 10 };

/* A long name stays in its row only if it leaves so many columns to the facts. */
enum { FACT_COLUMNS = 36 };

/* How a line may be changed. */
enum { SHORT_HEAD = 1, NAMES_ABOVE = 2 };

static bool has_match(const struct pattern *pattern, struct kmeta_bytes text)
{
	return pattern && text.size && pattern_matches(pattern, text);
}

/* ---- the head ---- */

bool has_short_heads(const struct screen *s)
{
	return s->log_area.width < CRAMPED;
}

/* The lines around the cursor may have one more digit. */
static int width_of_offsets(const struct screen *s)
{
	enum { NEARBY = 10000 };
	const int64_t offset = s->model->cursor.offset;
	const int width = snprintf(NULL, 0, "%llu", (unsigned long long)MAX(offset, 0) + NEARBY);

	return MAX(width, SHORTEST_OFFSET);
}

void put_short_heading(const struct screen *s, struct kmeta_buffer *out)
{
	kmeta_buffer_format(out, "%*s %-*s %-*s %s", width_of_offsets(s), "OFFSET", SHORT_TIME,
	                    "TIME", SHORT_TYPE, "TYPE", "DETAILS");
}

void log_put_head(struct kmeta_buffer *out, struct kmeta_bytes line, const struct line_parts *parts,
                  size_t type_width, const struct pattern *pattern)
{
	const struct kmeta_bytes type = line_part(line, parts, LINE_TYPE);
	const struct kmeta_bytes shorter = types_fit(type, type_width);
	size_t done = 0;

	if (shorter.size < type.size &&
	    (!has_match(pattern, type) || has_match(pattern, shorter))) {
		buffer_add(out, line.data, parts->at[LINE_TYPE].from);
		buffer_format(out, "%-*.*s", (int)type_width, BYTES_ARGS(shorter));
		done = parts->at[LINE_TYPE].from + type.size;
	}
	buffer_add(out, line.data + done, parts->at[LINE_BODY].from - done);
}

/* The line of damage has only an offset before it. */
static void put_damage_line(struct log_line *l, const struct screen *s)
{
	struct kmeta_bytes text = kmeta_buffer_bytes(&l->whole);

	for (int width = WHOLE_OFFSET; has_short_heads(s) && width > width_of_offsets(s); width--)
		bytes_skip(&text, " ");
	buffer_set(&l->text, text);
}

/* ---- names ---- */

/* Stops at "most", since a record may be huge. */
static int columns_up_to(struct kmeta_bytes text, int most)
{
	int width = 0;

	while (text.size && width < most)
		if (!columns_skip_escape(&text))
			width += columns_of_cell(columns_next_character(&text));
	return width;
}

/* A short name moves only if the edge would cut it. The last column may have the mark of a cut line. */
static bool goes_above(struct kmeta_bytes name, struct kmeta_bytes facts, int room)
{
	const int width = columns_up_to(name, MAX(room, LONG_NAME) + 1);

	if (width > LONG_NAME)
		return width + columns_up_to(facts, FACT_COLUMNS) > room;
	return room > 1 && width + (facts.size > 0) > room;
}

/* Returns the first name from a byte on, or LINE_PARTS. */
static enum line_part name_from(const struct line_parts *parts, size_t from)
{
	enum line_part first = LINE_PARTS;

	for (enum line_part part = LINE_FIRST_NAME; part < LINE_PARTS; part++)
		if (parts->at[part].size && parts->at[part].from >= from &&
		    (first == LINE_PARTS || parts->at[part].from < parts->at[first].from))
			first = part;
	return first;
}

/* Only ACLs and quotas may have two names. */
static const char *label_of_name(const struct line_parts *parts, enum line_part part)
{
	static const char *const labels[LINE_PARTS] = { [LINE_PRINCIPAL] = "principal",
		                                        [LINE_USER] = "user",
		                                        [LINE_CLIENT] = "client-id" };

	return part == LINE_NAME && parts->at[LINE_PRINCIPAL].size ? "resource" : labels[part];
}

/* "width" 0: all names stay in the row. */
static void put_record_body(struct log_line *l, const struct line_parts *parts, int width)
{
	const struct kmeta_bytes line = kmeta_buffer_bytes(&l->whole);
	size_t done = parts->at[LINE_BODY].from;

	for (enum line_part part; (part = name_from(parts, done)) != LINE_PARTS;) {
		const struct line_span span = parts->at[part];
		struct kmeta_bytes name = line_part(line, parts, part);

		buffer_add(&l->text, line.data + done, span.from - done);
		done = span.from + span.size;
		if (width &&
		    goes_above(name, bytes_at(line.data + done, line.size - done),
		               width - columns_up_to(kmeta_buffer_bytes(&l->text), width))) {
			heading_add(&l->heading, label_of_name(parts, part), name);
			name = bytes_of(NAME_ABOVE);
		}
		buffer_format(&l->text, "\x1b[3%dm%.*s\x1b[0m", l->shown.style ? 0 : NAME_COLOR,
		              BYTES_ARGS(name));
	}
	buffer_add(&l->text, line.data + done, line.size - done);
}

/* ---- the line ---- */

static unsigned style_of_line(const struct line *line)
{
	if (line->rank == REJECTED)
		return STYLE_DIM | (line->damage ? (unsigned)RED : 0);
	if (line->damage)
		return STYLE_BOLD | (unsigned)RED;
	if (kmeta_row_is_leader_change(line->row))
		return STYLE_BOLD | (unsigned)MAGENTA;
	/* The batch is damaged, so the record may be wrong. */
	return line->batch && !line->batch->valid ? STYLE_DIM : 0;
}

bool log_wraps_line(const struct screen *s, const struct line *line)
{
	const struct cursor *cursor = &s->model->cursor;

	return s->wraps ||
	       (cursor->unfurled.is_on && place_compare(line->place, cursor->unfurled.at) == 0 &&
	        place_compare(line->place, cursor->place) == 0);
}

static struct kmeta_bytes strip_colors(struct kmeta_buffer *plain, struct kmeta_bytes text)
{
	plain->size = 0;
	while (text.size)
		if (!columns_skip_escape(&text)) {
			buffer_char(plain, (char)*text.data++);
			text.size--;
		}
	return kmeta_buffer_bytes(plain);
}

static void arrange_line(struct log_line *l, const struct screen *s, const struct line *line,
                         const struct line_parts *parts, unsigned changes)
{
	const struct kmeta_bytes whole = kmeta_buffer_bytes(&l->whole);
	const size_t type =
		rows_options(s->model->rows).flags & KMETA_SHOW_NARROW ? NARROW_TYPE : WIDE_TYPE;
	const bool has_headings = !s->wraps && s->log_area.height > ROWS_FOR_HEADINGS;

	l->text.size = l->heading.size = 0;
	if (line->damage || l->whole.failed) {
		put_damage_line(l, s);
		return;
	}
	if (changes & SHORT_HEAD && has_short_heads(s))
		record_lines_head(&l->text, whole, parts,
		                  types_fit(line_part(whole, parts, LINE_TYPE), SHORT_TYPE),
		                  (struct short_head){ width_of_offsets(s), SHORT_TIME, SHORT_TYPE,
		                                       l->shown.style ? 0 : KMETA_SHOW_COLOR });
	else
		log_put_head(&l->text, whole, parts, log_wraps_line(s, line) ? SIZE_MAX : type,
		             l->shown.pattern);
	put_record_body(l, parts, changes & NAMES_ABOVE && has_headings ? s->log_area.width : 0);
}

void log_line_make(struct log_line *l, const struct screen *s, const struct line *line)
{
	/* The cursor's line gets the first layout that shows what a search has found in it. */
	static const unsigned layouts[] = { SHORT_HEAD | NAMES_ABOVE, NAMES_ABOVE, SHORT_HEAD, 0 };
	const struct pattern *pattern = s->model->search.pattern;
	struct line_parts parts;
	bool is_found;

	/* The wrapped rows of a record are aligned with its time. */
	l->shown = (struct wrapped){ .style = style_of_line(line),
		                     .indent = has_short_heads(s) ? width_of_offsets(s) + 1
		                                                  : WHOLE_OFFSET + 2,
		                     .pattern = pattern };
	l->whole.size = 0;
	rows_text(s->model->rows, line, SHOW_MARKS | (l->shown.style ? 0u : KMETA_SHOW_COLOR),
	          &l->whole);
	parts = line_parts_take(&l->whole, 0);
	is_found = pattern && place_compare(line->place, s->model->cursor.place) == 0 &&
	           has_match(pattern, strip_colors(&l->plain, kmeta_buffer_bytes(&l->whole)));
	for (size_t i = 0; i < COUNT(layouts); i++) {
		arrange_line(l, s, line, &parts, layouts[i]);
		l->keeps_names = !(layouts[i] & NAMES_ABOVE);
		l->shown.text = kmeta_buffer_bytes(&l->text);
		if (pattern)
			l->shown.plain = strip_colors(&l->plain, l->shown.text);
		if (!is_found || has_match(pattern, l->shown.plain) ||
		    has_match(pattern, kmeta_buffer_bytes(&l->heading)))
			break;
	}
}

void log_line_release(struct log_line *l)
{
	kmeta_buffer_release(&l->heading);
	kmeta_buffer_release(&l->whole);
	kmeta_buffer_release(&l->text);
	kmeta_buffer_release(&l->plain);
}
