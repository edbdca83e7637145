/* SPDX-License-Identifier: Apache-2.0 */
/* text.c: prints a record as one line for people. */
#include "core/print/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/buffer.h"
#include "core/base/quote.h"
#include "core/print/color.h"
#include "core/print/line_parts.h"
#include "core/print/scalar.h"
#include "core/print/secret.h"
#include "core/print/text_values.h"
#include "core/record/kind.h"
#include "core/select/timestamp.h"
#include "core/select/topics.h"

/* Keeps text of the last record, since consecutive records often have the same time and epoch. */
struct kmeta_text {
	struct printed_second second;
	/* "moment" is the text between offset and type, for this time, this epoch and these flags. */
	int64_t timestamp;
	int32_t epoch;
	unsigned flags;
	struct kmeta_buffer moment;
	struct text_plans plans;
	struct kmeta_fields acl; /* that the current record removes */
};

static void put_fraction(struct kmeta_buffer *out, int milliseconds)
{
	const char text[4] = { '.', (char)('0' + milliseconds / 100),
		               digit_pairs[milliseconds % 100 * 2],
		               digit_pairs[milliseconds % 100 * 2 + 1] };

	buffer_add(out, text, sizeof(text));
}

static void text_time(struct kmeta_buffer *out, struct kmeta_text *text, int64_t milliseconds,
                      unsigned flags)
{
	const int rest = time_print_second(&text->second, milliseconds, flags & KMETA_SHOW_UTC);
	struct kmeta_bytes clock = bytes_at(text->second.time, text->second.size), date;

	date = memchr(clock.data, 'T', clock.size) ? bytes_take_until(&clock, 'T') : bytes_of("");
	buffer_add(out, "  ", 2);
	if (date.size && !(flags & KMETA_SHOW_NARROW)) {
		line_mark(out, flags, LINE_DATE);
		buffer_add(out, date.data, date.size);
		line_mark(out, flags, LINE_PADDING);
		buffer_char(out, 'T');
	}
	line_mark(out, flags, LINE_CLOCK);
	buffer_add(out, clock.data, clock.size);
	put_fraction(out, rest);
	line_mark(out, flags, LINE_ZONE);
	if (!(flags & KMETA_SHOW_NARROW))
		buffer_text(out, text->second.zone);
	line_mark(out, flags, LINE_PADDING);
}

static size_t type_width(unsigned flags)
{
	return flags & KMETA_SHOW_NARROW ? 16 : 26;
}

static void put_padded(struct kmeta_buffer *out, enum line_part part, struct kmeta_bytes text,
                       size_t width, unsigned flags)
{
	line_mark(out, flags, part);
	buffer_add(out, text.data, text.size);
	line_mark(out, flags, LINE_PADDING);
	buffer_fill(out, ' ', text.size < width ? width - text.size : 0);
}

static void put_type(struct kmeta_buffer *out, bool control, int type, const char *name,
                     unsigned flags)
{
	line_mark(out, flags, LINE_TYPE_COLOR);
	color_put(out, flags, color_of_type(control, type));
	put_padded(out, LINE_TYPE, bytes_at(name, kind_type_size(name)), type_width(flags), flags);
	color_put(out, flags, COLOR_PLAIN);
	buffer_text(out, "  ");
	line_mark(out, flags, LINE_BODY);
}

void text_type(struct kmeta_buffer *out, const struct kmeta_schema *schema, unsigned flags)
{
	put_type(out, schema->control, schema->type, schema->name, flags);
}

/* Does the same for a record that has no schema. */
static void put_unknown_type(struct kmeta_buffer *out, const struct kmeta_record *record,
                             unsigned flags)
{
	const char *name = kmeta_type_name(record->control, record->type);
	char number[32] = "UNKNOWN";

	if (!name && (record->type >= 0 || record->control))
		snprintf(number, sizeof(number), "UNKNOWN(%d)", record->type);
	put_type(out, record->control, record->type, name ? name : number, flags);
}

static void put_fault(struct kmeta_buffer *out, const struct kmeta_line *line, unsigned flags)
{
	color_put(out, flags, COLOR_RED);
	buffer_format(out, "!! %s", line->error->message);
	if (!line->fields) {
		buffer_format(out, " (%zu bytes: ", line->record->value.size);
		secret_put_undecoded(out, line->record->value, flags);
		buffer_char(out, ')');
	}
	color_put(out, flags, COLOR_PLAIN);
}

void text_offset(struct kmeta_buffer *out, int64_t offset)
{
	enum { WIDTH = 10 };
	char digits[DIGITS_ROOM];
	const size_t size = (size_t)(digits_signed(digits, offset) - digits);
	char *at = buffer_room(out, WIDTH + DIGITS_ROOM);

	if (!at)
		return;
	memset(at, ' ', WIDTH);
	at += size < WIDTH ? WIDTH - size : 0;
	memcpy(at, digits, sizeof(digits));
	buffer_wrote(out, at + size);
}

static void text_epoch(struct kmeta_buffer *out, int32_t epoch, unsigned flags)
{
	const size_t around = flags & KMETA_SHOW_NARROW ? 1 : 2;
	char digits[DIGITS_ROOM];
	const size_t size = (size_t)(digits_signed(digits, epoch) - digits);

	buffer_fill(out, ' ', around);
	if (epoch == -1) {
		buffer_text(out, flags & SHOW_MARKS ? "    " : "e?  ");
	} else {
		buffer_char(out, 'e');
		put_padded(out, LINE_EPOCH, bytes_at(digits, size), 3, flags);
	}
	buffer_fill(out, ' ', around);
}

static bool lacks_time(int64_t timestamp, int32_t epoch)
{
	return epoch <= 0 && timestamp <= 0;
}

void text_mask_unknown_time(struct kmeta_buffer *out, size_t start, int64_t timestamp,
                            int32_t epoch)
{
	for (size_t i = start; lacks_time(timestamp, epoch) && i < out->size; i++)
		if (out->at[i] >= '0' && out->at[i] <= '9')
			out->at[i] = '?';
}

void text_moment(struct kmeta_buffer *out, struct kmeta_text *text, int64_t timestamp,
                 int32_t epoch, unsigned flags)
{
	const size_t start = out->size;

	if (flags & SHOW_MARKS && lacks_time(timestamp, epoch)) {
		text_time(out, text, timestamp, flags & ~(unsigned)SHOW_MARKS);
		if (out->size > start)
			memset(out->at + start, ' ', out->size - start);
	} else {
		text_time(out, text, timestamp, flags);
		text_mask_unknown_time(out, start, timestamp, epoch);
	}
	text_epoch(out, epoch, flags);
}

void kmeta_text_head(struct kmeta_buffer *out, struct kmeta_text *text, int64_t offset,
                     int64_t timestamp, int32_t epoch, unsigned flags)
{
	color_put(out, flags, COLOR_DIM);
	line_mark(out, flags, LINE_OFFSET);
	text_offset(out, offset);
	line_mark(out, flags, LINE_PADDING);
	if (!text->moment.size || timestamp != text->timestamp || epoch != text->epoch ||
	    flags != text->flags) {
		text->timestamp = timestamp;
		text->epoch = epoch;
		text->flags = flags;
		text->moment.size = 0;
		text_moment(&text->moment, text, timestamp, epoch, flags);
		color_put(&text->moment, flags, COLOR_PLAIN);
		out->failed |= text->moment.failed;
	}
	buffer_add(out, text->moment.at, text->moment.size);
}

void text_later_time(struct kmeta_buffer *out, int64_t first, int64_t last, unsigned flags)
{
	const struct time_text text = time_text_in(last, flags & KMETA_SHOW_UTC);
	const char *clock = strchr(text.at, 'T');

	if (!clock)
		buffer_text(out, text.at);
	else if (time_is_same_day(first, last))
		buffer_format(out, "%.8s", clock + 1);
	else
		buffer_format(out, "%.5s %.5s", clock - strlen("12-09"), clock + 1);
}

void text_fold_until(struct kmeta_buffer *out, struct kmeta_text *text,
                     const struct kmeta_fold *fold, int64_t last_time, unsigned flags)
{
	kmeta_text_head(out, text, fold->first_offset, fold->timestamp, fold->epoch, flags);
	line_mark(out, flags, LINE_TYPE_COLOR);
	color_put(out, flags, COLOR_DIM);
	put_padded(out, LINE_TYPE, bytes_of("NO_OP"), type_width(flags) + 2, flags);
	line_mark(out, flags, LINE_BODY);
	if (flags & SHOW_MARKS)
		color_put(out, flags, COLOR_DIM);
	buffer_format(out, "%lld folded, %s to offset %lld", (long long)fold->count,
	              fold->last_offset < fold->first_offset ? "down" : "up",
	              (long long)fold->last_offset);
	if (last_time > 0 && fold->count > 1) {
		buffer_text(out, " at ");
		text_later_time(out, fold->timestamp, last_time, flags);
	}
	color_put(out, flags, COLOR_PLAIN);
	buffer_char(out, '\n');
}

void kmeta_text_fold(struct kmeta_buffer *out, struct kmeta_text *text,
                     const struct kmeta_fold *fold, unsigned flags)
{
	text_fold_until(out, text, fold, -1, flags);
}

struct kmeta_text *kmeta_text_new(void)
{
	return calloc(1, sizeof(struct kmeta_text));
}

void kmeta_text_free(struct kmeta_text *text)
{
	if (!text)
		return;
	kmeta_buffer_release(&text->moment);
	kmeta_fields_release(&text->acl);
	free(text);
}

void kmeta_text(struct kmeta_buffer *out, struct kmeta_text *text, const struct kmeta_line *line,
                unsigned flags)
{
	kmeta_text_head(out, text, line->record->offset, line->record->timestamp,
	                line->batch->epoch, flags);
	if (line->fields) {
		struct kmeta_line shown = *line;

		text_type(out, line->fields->schema, flags);
		if (!line->fields->unknown_count &&
		    topics_removed_acl(line->topics, line->fields, &text->acl))
			shown.fields = &text->acl;
		text_summary(out, text_plan_of(&text->plans, shown.fields->schema), &shown, flags);
		buffer_char(out, ' ');
	} else {
		put_unknown_type(out, line->record, flags);
	}
	if (line->error)
		put_fault(out, line, flags);
	while (out->size && out->at[out->size - 1] == ' ')
		out->size--;
	buffer_char(out, '\n');
}

static void put_verdict(struct kmeta_buffer *out, bool valid, unsigned flags)
{
	if (valid) {
		buffer_text(out, "right");
		return;
	}
	color_put(out, flags, COLOR_PLAIN);
	color_put(out, flags, COLOR_RED);
	buffer_text(out, "WRONG");
	color_put(out, flags, COLOR_PLAIN);
	color_put(out, flags, COLOR_DIM);
}

void kmeta_text_batch(struct kmeta_buffer *out, const struct kmeta_batch *batch, unsigned flags)
{
	const char *codec = kmeta_codec_name(batch->attributes & KMETA_BATCH_CODEC);

	color_put(out, flags, COLOR_DIM);
	buffer_format(out, "batch %lld..%lld: %d record%s, %lld bytes at ",
	              (long long)batch->base_offset, (long long)batch->last_offset, batch->count,
	              batch->count == 1 ? "" : "s", (long long)batch->size);
	quote_terminal(out, bytes_of(batch->file));
	buffer_format(out, ":%lld, epoch %d, %s, crc %08x ", (long long)batch->position,
	              batch->epoch, codec ? codec : "unknown codec", batch->crc);
	put_verdict(out, batch->valid, flags);
	if (batch->attributes & KMETA_BATCH_CONTROL)
		buffer_text(out, ", control");
	color_put(out, flags, COLOR_PLAIN);
	buffer_char(out, '\n');
}
