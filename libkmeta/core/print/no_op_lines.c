/* SPDX-License-Identifier: Apache-2.0 */
/* no_op_lines.c: prints a run of no-ops by copying the line of the first. */
#include "core/print/no_op_lines.h"

#include <string.h>
#include <sys/param.h>

#include "core/base/buffer.h"

/* A copy of a constant size is faster. JSON keeps all but five digits of the time, and text the minute. */
enum { LINE_ROOM = 128, THOUSAND = 1000, JSON_PERIOD = 100000, TEXT_PERIOD = 60000 };

/* Where the digits that change are in a line. */
struct changing_digits {
	size_t offset, seconds, milliseconds;
	int64_t period;
};

static struct changing_digits find_changing_digits(const char *line)
{
	static const char digits[] = "0123456789";
	const bool is_json = *line == '{';
	const size_t offset = strcspn(line, digits),
		     offset_end = offset + strspn(line + offset, digits);
	const size_t mark = offset_end + 1 + strcspn(line + offset_end + 1, is_json ? "," : ".");

	return is_json ? (struct changing_digits){ offset_end - 3, mark - 5, mark - 3, JSON_PERIOD }
	               : (struct changing_digits){ offset_end - 3, mark - 2, mark + 1,
		                                   TEXT_PERIOD };
}

static inline void copy_with_digits(char *to, const char *line, const struct changing_digits *at,
                                    size_t offset, size_t time)
{
	memcpy(to, line, LINE_ROOM);
	memcpy(to + at->offset, digit_triples + 3 * offset, 3);
	memcpy(to + at->seconds, digit_pairs + 2 * (time / THOUSAND), 2);
	memcpy(to + at->milliseconds, digit_triples + 3 * (time % THOUSAND), 3);
}

size_t no_op_lines_repeat(struct kmeta_buffer *out, size_t start, const struct kmeta_batch *batch,
                          const struct no_op *run, size_t count)
{
	const size_t size = out->size - start, offset = (size_t)(batch->base_offset % THOUSAND);
	const size_t most = count < THOUSAND - 1 - offset ? count : THOUSAND - 1 - offset;
	char line[LINE_ROOM] = "", *to = buffer_room(out, most * size + LINE_ROOM);
	struct changing_digits at;
	int64_t base;
	size_t done = 0;

	if (!to || out->failed || size >= LINE_ROOM)
		return 0;
	memcpy(line, out->at + start, size);
	at = find_changing_digits(line);
	base = batch->max_timestamp - batch->max_timestamp % at.period;
	/* This rules out short numbers, unknown times, and zones that are off by seconds. */
	copy_with_digits(to, line, &at, offset, (size_t)(batch->max_timestamp - base));
	if (memcmp(to, line, size) != 0)
		return 0;
	for (; done < most && run[done].time - base < at.period; done++, to += size)
		copy_with_digits(to, line, &at, offset + done + 1, (size_t)(run[done].time - base));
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
