/* SPDX-License-Identifier: Apache-2.0 */
/* record_view.c: one record: its fields as a tree, next to its bytes. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "../term/wrap.h"
#include "core/base/batch_frame.h"
#include "core/base/buffer.h"
#include "core/base/path.h"
#include "core/print/forms.h"
#include "core/print/secret.h"
#include "named.h"
#include "way.h"

enum {
	RAW_LIMIT = 4096, /* how many bytes of damage to show */
	TREE_SHARE = 55,  /* at least, in percent of the width */
	HEX_COLUMNS = 4,  /* columns of a byte: two digits, a blank, a character */
	POSITION_COLUMNS = 11,
	ID_SIZE = 16
};

struct bytes {
	int64_t cursor, top; /* byte in the value */
	int columns, height; /* as drawn last */
};

struct record_state {
	struct outline outline;
	struct bytes bytes;
	struct kmeta_buffer value;  /* the bytes to show */
	struct kmeta_buffer hidden; /* 1 for each byte that is a secret */
	int64_t position;           /* of the first byte in the file; -1: it was compressed */
	struct kmeta_fields fields;
	bool unnamed; /* a topic's name was not known yet */
};

static struct record_state *record_of(const struct screen *s)
{
	return s->states[VIEW_RECORD];
}

static void record_close(struct screen *s)
{
	kmeta_buffer_release(&record_of(s)->value);
	kmeta_buffer_release(&record_of(s)->hidden);
	kmeta_fields_release(&record_of(s)->fields);
}

/* ---- the tree ---- */

static void put_batch_fields(struct screen *s, struct content *content,
                             const struct kmeta_batch *batch)
{
	const bool open = key_set_has(&record_of(s)->outline.toggled, bytes_of("batch"));
	const char *codec = kmeta_codec_name(batch->attributes & KMETA_BATCH_CODEC);
	struct outline_line *line = content_line(
		content, 0, "batch", "%d-record batch at byte %lld of %s", batch->count,
		(long long)batch->position, path_for_people(batch->file));

	if (!line)
		return;
	line->foldable = true;
	line->open = open;
	line->style = batch->valid ? 0 : (unsigned)RED;
	if (!open)
		return;
	content_line(content, 1, "", "size=%lld", (long long)batch->size);
	content_line(content, 1, "", "offsets=%lld..%lld", (long long)batch->base_offset,
	             (long long)batch->last_offset);
	content_line(content, 1, "", "epoch=%d", batch->epoch);
	content_line(content, 1, "", "codec=%s", codec ? codec : "unknown");
	content_line(content, 1, "", "attributes=0x%04x", batch->attributes);
	content_line(content, 1, "", "crc=%08x%s", batch->crc,
	             batch->valid ? "" : " (mismatch; the batch may be corrupt)");
	content_line(content, 1, "", "producerId=%lld producerEpoch=%d baseSequence=%d",
	             (long long)batch->producer_id, batch->producer_epoch, batch->base_sequence);
}

static bool has_children(const struct kmeta_field *field)
{
	return field->span > 1;
}

static void hide_field(struct record_state *r, const struct kmeta_field *field)
{
	for (size_t i = field->at; i < (size_t)field->at + field->size && i < r->hidden.size; i++)
		r->hidden.at[i] = 1;
}

/*
 * Appends the name of a topic after its id, except in TOPIC_RECORD, which has both. Returns false
 * if the name is unknown.
 */
static bool put_name_of_id(struct screen *s, struct kmeta_buffer *out,
                           const struct kmeta_field *field)
{
	struct kmeta_timeline *timeline = s->model->index->timeline;
	struct kmeta_bytes name;

	if (field->schema->role != KMETA_ROLE_TOPIC_ID || field->value.bytes.size != ID_SIZE ||
	    record_of(s)->fields.schema->type == KMETA_TOPIC_RECORD)
		return true;
	name = kmeta_topics_name(kmeta_timeline_lock_topics(timeline), field->value.bytes.data);
	if (name.data && out) {
		kmeta_buffer_format(out, "  (");
		kmeta_shell_word(out, name);
		kmeta_buffer_format(out, ")");
	}
	kmeta_timeline_unlock_topics(timeline);
	return name.data != NULL;
}

/* Adds the fields from "from" to before "end" below "parent". */
static void put_record_fields(struct screen *s, struct content *content, size_t from, size_t end,
                              size_t parent, int depth)
{
	struct record_state *r = record_of(s);
	const struct kmeta_fields *fields = &r->fields;
	size_t number = 0;

	for (size_t i = from; i < end; i += fields->at[i].span ? fields->at[i].span : 1) {
		const struct kmeta_field *field = &fields->at[i];
		char key[32];
		struct outline_line *line;
		bool open;

		snprintf(key, sizeof(key), "field %zu", i);
		open = !key_set_has(&r->outline.toggled, bytes_of(key));
		line = content_begin(content, depth, bytes_of(key));
		if (!line)
			return;
		line->foldable = has_children(field);
		line->open = open;
		line->has_names = field->schema->kind == KMETA_STRING ||
		                  field->schema->role == KMETA_ROLE_TOPIC_ID;
		line->from = field->at;
		line->size = field->size;
		if (field->flags & KMETA_VALUE_ELEMENT)
			buffer_format(&content->bytes, "%s[%zu]", fields->at[parent].schema->name,
			              number++);
		else
			buffer_text(&content->bytes, field->schema->name);
		if (!has_children(field) || !open) {
			kmeta_buffer_format(&content->bytes, "=");
			kmeta_field_text(&content->bytes, fields, field,
			                 s->model->flags & ~(unsigned)SHOW_FORMS);
			r->unnamed |= !put_name_of_id(s, &content->bytes, field);
		}
		content_end(content);
		if (has_children(field) && open)
			put_record_fields(s, content, i + 1, i + field->span, i, depth + 1);
	}
}

static void hide_all(struct record_state *r)
{
	if (r->hidden.size)
		memset(r->hidden.at, 1, r->hidden.size);
}

/* Counts the signs of a batch header, of which corruption may have destroyed some. */
static int signs_of_header(const uint8_t *at, size_t size)
{
	enum { MAGIC_AT = 16, MAGIC = 2, PRODUCER_AT = 43 };
	static const uint8_t small_offset[3],
		no_producer[] = { 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff,
		                  0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff };

	return !memcmp(at, small_offset, MIN(size, sizeof(small_offset))) +
	       (size <= MAGIC_AT || at[MAGIC_AT] == MAGIC) +
	       (size >= PRODUCER_AT + sizeof(no_producer) &&
	        !memcmp(at + PRODUCER_AT, no_producer, sizeof(no_producer)));
}

/*
 * Any corrupt byte may be a secret, except in a batch header. Corruption usually begins with a header,
 * but begins inside a record if the length before it was wrong.
 */
static void hide_all_but_headers(struct record_state *r)
{
	hide_all(r);
	for (size_t at = 0; at < r->value.size; at++)
		if (signs_of_header((const uint8_t *)r->value.at + at, r->value.size - at) >=
		    (at ? 3 : 2))
			memset(r->hidden.at + at, 0, MIN(BATCH_HEADER, r->value.size - at));
}

/* If the value of a field is hidden, hide its bytes too. */
static void hide_secrets(struct screen *s)
{
	struct record_state *r = record_of(s);
	struct kmeta_buffer text = { 0 };

	for (size_t i = 0; i < r->fields.count; i++) {
		text.size = 0;
		kmeta_field_text(&text, &r->fields, &r->fields.at[i], s->model->flags);
		if (!has_children(&r->fields.at[i]) &&
		    bytes_are(kmeta_buffer_bytes(&text), "[hidden]"))
			hide_field(r, &r->fields.at[i]);
	}
	kmeta_buffer_release(&text);
}

static void hide_undecoded(struct record_state *r, const struct kmeta_record *record, bool decoded)
{
	if (!decoded)
		hide_all(r);
	for (size_t i = 0; decoded && r->hidden.size && i < r->fields.unknown_count; i++) {
		const struct kmeta_bytes tag = r->fields.unknown[i].value;

		memset(r->hidden.at + (tag.data - record->value.data), 1, tag.size);
	}
}

static void put_whole_record(struct screen *s, struct content *content, const struct line *line)
{
	const struct kmeta_record *record = &line->row->record;
	const char *name = kmeta_type_name(record->control, record->type);
	struct kmeta_finding why;
	struct kmeta_bytes headers = record->headers, key, value;
	struct outline_line *head;
	bool decoded;

	content_line(content, 0, "", "offset %lld  %s v%d", (long long)record->offset,
	             name ? name : "unknown record", record->version);
	content_style(content, STYLE_BOLD);
	decoded = rows_decode(line, &record_of(s)->fields, &why);
	hide_secrets(s);
	if (!(s->model->flags & KMETA_SHOW_SECRETS))
		hide_undecoded(record_of(s), record, decoded);
	if (!decoded && (head = content_line(content, 0, "", "%s: %s", kmeta_code_name(why.code),
	                                     why.message)) != NULL)
		head->style = STYLE_BOLD | (unsigned)RED;
	if (!record->control && (head = content_line(content, 0, "frame", "frame %d, type %d",
	                                             record->frame, record->type)) != NULL) {
		head->from = 0;
		head->size = record->body;
	}
	put_record_fields(s, content, 0, record_of(s)->fields.count, 0, 0);
	while (kmeta_header_next(&headers, &key, &value)) {
		if (secret_hides_undecoded(value, s->model->flags))
			value = bytes_of(SECRET_HIDDEN);
		content_line(content, 0, "", "header %.*s=%.*s", BYTES_ARGS(key),
		             BYTES_ARGS(value));
	}
	put_batch_fields(s, content, line->batch);
}

static void put_damage_fields(struct content *content, const struct kmeta_finding *damage)
{
	content_line(content, 0, "", "CORRUPT: %s", kmeta_code_name(damage->code));
	content_style(content, STYLE_BOLD | (unsigned)RED);
	content_line(content, 0, "", "%s", damage->message);
	content_line(content, 0, "", "%s", kmeta_code_meaning(damage->code));
	content_line(content, 0, "", "file=%s", damage->file ? path_for_people(damage->file) : "");
	if (damage->position >= 0)
		content_line(content, 0, "", "position=%lld", (long long)damage->position);
	if (damage->size >= 0)
		content_line(content, 0, "", "size=%lld", (long long)damage->size);
	if (damage->offset >= 0)
		content_line(content, 0, "", "offset=%lld", (long long)damage->offset);
}

/* ---- the bytes ---- */

static void take_value(struct record_state *r, const void *at, size_t size, int64_t position)
{
	r->value.size = r->hidden.size = 0;
	r->position = position;
	r->bytes.cursor = r->bytes.top = 0;
	kmeta_buffer_add(&r->value, at, size);
	buffer_fill(&r->hidden, 0, size);
	if (r->value.failed || r->hidden.failed)
		r->value.size = r->hidden.size = 0;
}

static void take_raw(struct screen *s, const struct kmeta_finding *damage, size_t file)
{
	uint8_t bytes[RAW_LIMIT];
	struct kmeta_pages *pages = kmeta_pages_copy(s->model->pages);
	size_t have =
		damage->size > 0 && damage->size < RAW_LIMIT ? (size_t)damage->size : RAW_LIMIT;

	have = pages && damage->position >= 0
	               ? kmeta_pages_bytes(pages, file, damage->position, bytes, have)
	               : 0;
	take_value(record_of(s), bytes, have, damage->position);
	kmeta_pages_close(pages);
}

static void record_build(struct screen *s)
{
	struct content content = { 0 };
	struct line line;

	if (!cursor_line(s->model, &line))
		return;
	record_of(s)->fields.count = 0;
	record_of(s)->unnamed = false;
	if (line.damage) {
		take_raw(s, line.damage, line.place.file);
		if (!(s->model->flags & KMETA_SHOW_SECRETS))
			hide_all_but_headers(record_of(s));
		put_damage_fields(&content, line.damage);
	} else {
		take_value(record_of(s), line.row->record.value.data, line.row->record.value.size,
		           line.row->record.value_position);
		put_whole_record(s, &content, &line);
	}
	outline_take(&record_of(s)->outline, &content);
}

static void record_follow(struct screen *s)
{
	record_of(s)->outline.cursor = record_of(s)->outline.top = 0;
	record_of(s)->outline.shift = 0;
	record_build(s);
}

/* ---- moving: the tree and the bytes follow each other ---- */

/* Returns the innermost field that a byte was read from. */
static void show_field_of_byte(struct record_state *r)
{
	const struct content *content = &r->outline.content;
	int64_t best = INT64_MAX;

	for (size_t i = 0; i < content->count; i++) {
		const struct outline_line *line = &content->lines[i];

		if (line->from < 0 || r->bytes.cursor < line->from ||
		    r->bytes.cursor >= line->from + line->size || line->size > best)
			continue;
		best = line->size;
		r->outline.cursor = i;
	}
}

static void show_bytes_of_field(struct record_state *r)
{
	const struct outline_line *line = outline_at(&r->outline);

	if (line && line->from >= 0 && line->from < (int64_t)r->value.size)
		r->bytes.cursor = line->from;
}

static void bytes_move(struct screen *s, enum motion motion, int64_t count)
{
	struct record_state *r = record_of(s);
	/* The screen may be too small to show any bytes. */
	const int64_t row = r->bytes.columns ? r->bytes.columns : 1;
	/* Pages of bytes do not overlap by a row. */
	const int64_t rows = motion_lines(motion, r->bytes.height + 1);
	const int64_t step = rows ? rows * row : motion == TO_RIGHT ? 1 : -1;
	const int64_t by = motion == TO_START || motion == TO_END ? step : step * count;

	r->bytes.cursor = (int64_t)line_after((size_t)r->bytes.cursor, by, r->value.size);
	show_field_of_byte(r);
}

static void record_move(struct screen *s, enum motion motion, int64_t count)
{
	if (s->focus == FOCUS_BYTES) {
		bytes_move(s, motion, count);
	} else {
		outline_move(&record_of(s)->outline, motion, count);
		show_bytes_of_field(record_of(s));
	}
}

/*
 * The line of a folded field has the text of all its parts, except for the batch, in the last
 * lines. So unfold the batch for the search, and fold it again if nothing is found there.
 */
static void record_search(struct screen *s, bool backwards)
{
	struct outline *o = &record_of(s)->outline;
	const struct kmeta_bytes batch = bytes_of("batch");
	const size_t folded = o->content.count;
	const bool opened = !key_set_has(&o->toggled, batch) && key_set_toggle(&o->toggled, batch);
	bool found;

	if (opened)
		record_build(s);
	found = outline_search(o, s->model->search.pattern, backwards);
	if (opened && o->cursor < folded && key_set_toggle(&o->toggled, batch))
		record_build(s);
	show_bytes_of_field(record_of(s));
	search_say(s->model, s->model->search.pattern, found, false);
}

static void record_toggle(struct screen *s)
{
	struct record_state *r = record_of(s);
	const struct outline_line *line = outline_at(&r->outline);

	if (!line || !line->foldable)
		return;
	if (key_set_toggle(&r->outline.toggled, content_key_of(&r->outline.content, line)))
		record_build(s);
	show_bytes_of_field(r);
}

/* ---- to the state ---- */

/* Returns the field under the cursor, or NULL on a line about the whole record. */
static const struct kmeta_field *selected_field(const struct record_state *r)
{
	const struct kmeta_bytes key = outline_key(&r->outline);
	static const char before[] = "field ";
	char text[32] = "";
	size_t number;

	if (key.size < sizeof(before) || key.size >= sizeof(text) ||
	    memcmp(key.data, before, sizeof(before) - 1) != 0)
		return NULL;
	memcpy(text, key.data, key.size);
	number = strtoul(text + sizeof(before) - 1, NULL, 10);
	return number < r->fields.count ? &r->fields.at[number] : NULL;
}

static void show_named(struct screen *s)
{
	const struct record_state *r = record_of(s);
	enum view_kind view;
	struct wish wish;

	if (!r->fields.count ||
	    !named_find(&r->fields, selected_field(r), s->model->index->timeline, s->model->flags,
	                &wish, &view)) {
		model_say(s->model, "this record does not refer to an entity");
		return;
	}
	way_push(s);
	wish_release(&s->wish);
	s->wish = wish;
	s->wanted = view;
}

/* ---- drawing ---- */

static void draw_byte(struct screen *s, struct area area, int row, int column, size_t at,
                      bool marked)
{
	const struct record_state *r = record_of(s);
	const int columns = r->bytes.columns;
	const uint8_t byte = (uint8_t)r->value.at[at];
	const bool hidden = r->hidden.at[at];
	const int hex = POSITION_COLUMNS + column * 3,
		  text = POSITION_COLUMNS + columns * 3 + column;
	unsigned style = marked ? STYLE_REVERSE : 0;

	if ((int64_t)at == r->bytes.cursor && s->focus == FOCUS_BYTES)
		style |= STYLE_UNDERLINE | STYLE_BOLD;
	if (hidden)
		grid_format(&s->grid, (struct area){ area.y + row, area.x + hex, 1, 2 }, 0, style,
		            "**");
	else
		grid_format(&s->grid, (struct area){ area.y + row, area.x + hex, 1, 2 }, 0, style,
		            "%02x", byte);
	if (text < area.width)
		grid_format(&s->grid, (struct area){ area.y + row, area.x + text, 1, 1 }, 0, style,
		            "%c",
		            hidden                       ? '*'
		            : byte >= ' ' && byte < 0x7f ? byte
		                                         : '.');
}

static void draw_bytes(struct screen *s, struct area area)
{
	struct record_state *r = record_of(s);
	const struct outline_line *line = outline_at(&r->outline);
	const int64_t size = (int64_t)r->value.size;
	int columns = (area.width - POSITION_COLUMNS) / HEX_COLUMNS;
	int64_t row_of_cursor;

	columns = columns >= 16 ? 16 : columns >= 8 ? 8 : 4;
	r->bytes.columns = columns;
	r->bytes.height = area.height > 0 ? area.height : 1;
	row_of_cursor = r->bytes.cursor / columns;
	if (row_of_cursor < r->bytes.top)
		r->bytes.top = row_of_cursor;
	if (row_of_cursor >= r->bytes.top + r->bytes.height)
		r->bytes.top = row_of_cursor - r->bytes.height + 1;
	if (!size)
		grid_format(&s->grid, area, 0, STYLE_DIM, "no bytes");
	for (int row = 0; row < area.height; row++) {
		const int64_t first = (r->bytes.top + row) * columns;

		if (first >= size)
			break;
		grid_format(&s->grid, area, row, STYLE_DIM, "%*lld ", POSITION_COLUMNS - 2,
		            (long long)(r->position >= 0 ? r->position + first : first));
		for (int i = 0; i < columns && first + i < size; i++)
			draw_byte(s, area, row, i, (size_t)(first + i),
			          line && line->from >= 0 && first + i >= line->from &&
			                  first + i < line->from + line->size);
	}
}

/* True if the index has read the record with the topic's name since. */
static bool name_is_known(struct screen *s)
{
	const struct record_state *r = record_of(s);

	for (size_t i = 0; i < r->fields.count && r->unnamed; i++)
		if (r->fields.at[i].schema->role == KMETA_ROLE_TOPIC_ID &&
		    put_name_of_id(s, NULL, &r->fields.at[i]))
			return true;
	return false;
}

static void show_name(struct screen *s)
{
	const struct bytes bytes = record_of(s)->bytes;

	record_build(s);
	record_of(s)->bytes = bytes;
}

/* The visible fields come first. The bytes get what is left, or their share while they have the focus. */
static int width_of_tree(const struct screen *s, struct area area)
{
	enum { LEAST_HEX = 1 + POSITION_COLUMNS + 4 * HEX_COLUMNS };
	const struct outline *o = &record_of(s)->outline;
	const struct content *content = &o->content;
	const size_t end = MIN(content->count, MAX(o->top + (size_t)area.height, o->cursor + 1));
	const int width = area.width, share = width * TREE_SHARE / 100;
	int needed = share;

	for (size_t i = MIN(o->top, o->cursor); i < end && needed < width; i++)
		if (content->lines[i].from >= 0)
			needed = MAX(needed, content_width_of(content, &content->lines[i]));
	if (needed == share || needed <= width - LEAST_HEX)
		return needed;
	return s->focus == FOCUS_BYTES ? share : width;
}

/* Draws a note in the last rows of an area, which loses them. It gets at most a third of the rows. */
static void draw_note(struct screen *s, struct area *area, const char *text, unsigned style)
{
	const struct wrapped note = {
		.text = bytes_of(text), .plain = bytes_of(text), .style = style, .indent = 2
	};
	struct area rows = *area;

	rows.height = MIN(wrap_height(&note, area->width), area->height / 3);
	area->height -= rows.height;
	rows.y += area->height;
	if (rows.height == 1)
		grid_put(&s->grid, rows, 0, 0, note.text, style);
	else if (rows.height)
		wrap_draw(&note, &s->grid, rows, 0);
}

/* The notes are outside of the tree, so that no line moves when the state becomes known. */
static void draw_notes(struct screen *s, struct area *area)
{
	const struct replaced *replaced = counts_replaced(s->model);
	const struct kmeta_buffer *hidden = &record_of(s)->hidden;
	struct kmeta_buffer text = { 0 };

	if (replaced && replaced->count) {
		if (replaced->count > 1)
			buffer_format(&text, "1 of %zu changes (s lists them): ", replaced->count);
		buffer_text(&text, replaced->first);
		draw_note(s, area, buffer_string(&text), YELLOW);
	}
	if (hidden->size && memchr(hidden->at, 1, hidden->size))
		draw_note(s, area, "** masks bytes that may be secret: press X to show them",
		          STYLE_DIM);
	kmeta_buffer_release(&text);
}

static void record_draw(struct screen *s, struct area area)
{
	struct area tree, bytes;

	if (log_draw_nothing(s, area))
		return;
	if (name_is_known(s))
		show_name(s);
	draw_notes(s, &area);
	tree = bytes = area;
	tree.width = width_of_tree(s, area);
	bytes.x += tree.width + 1;
	bytes.width -= tree.width + 1;
	screen_draw_outline(s, tree);
	if (bytes.width <= 0)
		return;
	for (int row = 0; row < area.height; row++)
		grid_format(&s->grid, (struct area){ area.y + row, area.x + tree.width, 1, 1 }, 0,
		            STYLE_DIM, "│");
	draw_bytes(s, bytes);
}

static const struct binding record_keys[] = {
	{ '\n', "Enter", "fold or unfold a field", record_toggle, 0, "open" },
	{ 'e', "e", "show the state of the entity under the cursor", show_named, 0, "named" },
	{ 'J', "J K", "show the next/previous record", log_step, FORWARD, "next-record" },
	{ 'K', NULL, NULL, log_step, BACKWARD, "previous-record" },
};

const struct view record_view = {
	.title = "record",
	.hint = "Enter fold  J/K step  e entity  Tab bytes, log  y copy JSON  / search  q close",
	STATE_WITH_OUTLINE(struct record_state),
	.bindings = { record_keys, sizeof(record_keys) / sizeof(record_keys[0]) },
	.is_beside = true,
	.open = record_follow,
	.follow = record_follow,
	.draw = record_draw,
	.move = record_move,
	.search = record_search,
	.close = record_close,
};
