/* SPDX-License-Identifier: Apache-2.0 */
/* no_op_lines.c: prints a run of no-ops by copying the line of the first. */
#include "core/print/no_op_lines.h"

#include <string.h>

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
