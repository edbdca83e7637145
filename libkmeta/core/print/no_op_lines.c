/* SPDX-License-Identifier: Apache-2.0 */
/* no_op_lines.c: prints a run of no-ops by copying the line of the first. */
#include "core/print/no_op_lines.h"

#include <string.h>
#include <sys/param.h>

#include "core/base/buffer.h"

/* A copy of a constant size is faster. A number keeps all but five digits, and a readable time the minute. */
enum { LINE_ROOM = 128, LONG_LINE_ROOM = 176, THOUSAND = 1000 };
enum { NUMBER_PERIOD = 100000, TEXT_PERIOD = 60000 };

/* Where the digits of a time that change are in a line, and the times in which no others do. */
struct time_digits {
	size_t seconds, milliseconds;
	int64_t base, end;
};

static struct time_digits find_time_digits(const char *line, size_t from, bool is_number,
                                           int64_t time)
{
	const size_t mark = from + strcspn(line + from, is_number ? "," : ".");
	const int64_t period = is_number ? NUMBER_PERIOD : TEXT_PERIOD, base = time - time % period;

	return (struct time_digits){ mark - (is_number ? 5 : 2), is_number ? mark - 3 : mark + 1,
		                     base, base + period };
}

static inline void put_time_digits(char *to, struct time_digits at, int64_t time)
{
	const size_t rest = (size_t)(time - at.base);

	memcpy(to + at.seconds, digit_pairs + 2 * (rest / THOUSAND), 2);
	memcpy(to + at.milliseconds, digit_triples + 3 * (rest % THOUSAND), 3);
}

/* JSON with names has the time twice, and is the only line that needs the longer room. */
struct no_op_line {
	char text[LONG_LINE_ROOM];
	size_t offset;
	struct time_digits time, readable;
	bool has_readable;
};

static inline void copy_with_digits(char *to, const struct no_op_line *line, size_t offset,
                                    int64_t time)
{
	memcpy(to, line->text, LINE_ROOM);
	if (line->has_readable) {
		memcpy(to + LINE_ROOM, line->text + LINE_ROOM, LONG_LINE_ROOM - LINE_ROOM);
		put_time_digits(to, line->readable, time);
	}
	memcpy(to + line->offset, digit_triples + 3 * offset, 3);
	put_time_digits(to, line->time, time);
}

size_t no_op_lines_repeat(struct kmeta_buffer *out, size_t start, const struct kmeta_batch *batch,
                          const struct no_op *run, size_t count)
{
	static const char digits[] = "0123456789";
	const size_t size = out->size - start, offset = (size_t)(batch->base_offset % THOUSAND);
	const size_t most = count < THOUSAND - 1 - offset ? count : THOUSAND - 1 - offset;
	const int64_t time = batch->max_timestamp;
	char *to = buffer_room(out, most * size + LONG_LINE_ROOM);
	struct no_op_line line = { 0 };
	size_t done = 0, offset_end;
	int64_t end;

	if (!to || out->failed || size >= LONG_LINE_ROOM || time < 0 || time > INT64_MAX / 2)
		return 0;
	memcpy(line.text, out->at + start, size);
	offset_end = strcspn(line.text, digits);
	offset_end += strspn(line.text + offset_end, digits);
	line.offset = offset_end - 3;
	line.time = find_time_digits(line.text, offset_end + 1, *line.text == '{', time);
	line.has_readable = *line.text == '{' && strchr(line.text, '.');
	line.readable = line.has_readable ? find_time_digits(line.text, 0, false, time) : line.time;
	if (size >= LINE_ROOM && !line.has_readable)
		return 0;
	/* This rules out short numbers, unknown times, and zones that are off by seconds. */
	copy_with_digits(to, &line, offset, time);
	if (memcmp(to, line.text, size) != 0)
		return 0;
	end = MIN(line.time.end, line.readable.end);
	for (; done < most && run[done].time < end; done++, to += size)
		copy_with_digits(to, &line, offset + done + 1, run[done].time);
	buffer_wrote(out, to);
	return done;
}

/* ---- the format of kafka-dump-log ---- */

enum { HEAD_ROOM = 384, TAIL_ROOM = 192, MILLION = 1000000 };

/* The lines of a no-op, split at the CRC, whose length varies. The other members are ends of numbers. */
struct kafka_lines {
	char head[HEAD_ROOM], tail[TAIL_ROOM];
	size_t head_size, tail_size;
	size_t base_offset, last_offset, position, batch_time; /* in the head */
	size_t offset, time;                                   /* in the tail */
};

static size_t end_of_number(const char *text, const char *label)
{
	const char *number = strstr(text, label) + strlen(label);

	return (size_t)(number - text) + strspn(number, "0123456789");
}

/* False: the lines are too long. */
static bool split_kafka_lines(struct kafka_lines *l, struct kmeta_bytes text)
{
	static const char before_crc[] = " crc: ", after_crc[] = " isvalid: ";
	const uint8_t *crc = memmem(text.data, text.size, before_crc, strlen(before_crc));
	const uint8_t *tail = memmem(text.data, text.size, after_crc, strlen(after_crc));

	*l = (struct kafka_lines){ .head_size = (size_t)(crc - text.data) + strlen(before_crc),
		                   .tail_size = text.size - (size_t)(tail - text.data) };
	if (l->head_size >= HEAD_ROOM || l->tail_size >= TAIL_ROOM)
		return false;
	memcpy(l->head, text.data, l->head_size);
	memcpy(l->tail, tail, l->tail_size);
	l->base_offset = end_of_number(l->head, "baseOffset: ");
	l->last_offset = end_of_number(l->head, "lastOffset: ");
	l->position = end_of_number(l->head, "position: ");
	l->batch_time = end_of_number(l->head, "Time: ");
	l->offset = end_of_number(l->tail, "offset: ");
	l->time = end_of_number(l->tail, "Time: ");
	return true;
}

static inline void put_last_three(char *end, size_t value)
{
	memcpy(end - 3, digit_triples + 3 * value, 3);
}

static inline void put_last_six(char *end, size_t value)
{
	put_last_three(end - 3, value / THOUSAND);
	put_last_three(end, value % THOUSAND);
}

/* The numbers are only the last three or six digits. Returns the end of the copy. */
static inline char *copy_kafka_lines(char *to, const struct kafka_lines *l, size_t offset,
                                     size_t position, size_t time, uint32_t crc)
{
	memcpy(to, l->head, l->head_size);
	put_last_three(to + l->base_offset, offset);
	put_last_three(to + l->last_offset, offset);
	put_last_six(to + l->position, position);
	put_last_six(to + l->batch_time, time);
	to = digits_signed(to + l->head_size, crc);
	memcpy(to, l->tail, l->tail_size);
	put_last_three(to + l->offset, offset);
	put_last_six(to + l->time, time);
	return to + l->tail_size;
}

size_t no_op_lines_repeat_kafka(struct kmeta_buffer *out, size_t start,
                                const struct kmeta_batch *batch, const struct no_op *run,
                                size_t count)
{
	const size_t offset = (size_t)(batch->base_offset % THOUSAND),
		     position = (size_t)(batch->position % MILLION);
	const int64_t base = batch->max_timestamp - batch->max_timestamp % MILLION;
	const size_t most =
		MIN(count, MIN(THOUSAND - 1 - offset, (MILLION - 1 - position) / NO_OP_BATCH));
	struct kafka_lines lines;
	size_t done = 0;
	char *to;

	/* A shorter number lacks the digits that are overwritten. */
	if (out->failed || batch->base_offset < THOUSAND || batch->position < MILLION ||
	    base <= 0 || !split_kafka_lines(&lines, buffer_slice(out, start, out->size - start)))
		return 0;
	to = buffer_room(out, (most + 1) * (lines.head_size + DIGITS_ROOM + lines.tail_size));
	if (!to)
		return 0;
	for (; done < most && run[done].time - base < MILLION; done++)
		to = copy_kafka_lines(to, &lines, offset + done + 1,
		                      position + (done + 1) * NO_OP_BATCH,
		                      (size_t)(run[done].time - base), run[done].crc);
	buffer_wrote(out, to);
	return done;
}
