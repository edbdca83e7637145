/* SPDX-License-Identifier: Apache-2.0 */
/* small_files.c: parses partition.metadata and the checkpoint files that are text. */
#include "diagnose/node/small_files.h"

#include <string.h>

#include "core/base/buffer.h"
#include "core/base/chars.h"
#include "core/print/scalar.h"

/* ---- partition.metadata ---- */

/* Reads the value after the colon and blanks of a line. False: the line has no such value. */
static bool take_line_value(struct kmeta_bytes *left, struct kmeta_bytes *value)
{
	struct kmeta_bytes line, blanks;
	const uint8_t *colon;

	if (!side_text_line(left, &line))
		return false;
	colon = memchr(line.data, ':', line.size);
	if (!colon)
		return false;
	line.size -= (size_t)(colon + 1 - line.data);
	line.data = colon + 1;
	/* A line that begins with blanks has an empty first word. */
	if (!side_text_word(&line, &blanks) || blanks.size)
		return false;
	*value = line;
	return line.size;
}

const char *topic_id_parse(const struct side_text *text, uint8_t id[16])
{
	struct kmeta_bytes left = side_text_bytes(text), value;
	int64_t version;

	if (!utf8_is_valid(left))
		return "invalid UTF-8";
	if (!take_line_value(&left, &value) || !config_long(value, 0, INT32_MAX, &version))
		return "unsupported version (expected 0)";
	if (!take_line_value(&left, &value) ||
	    !uuid_parse_as_java((const char *)value.data, value.size, id) || bytes_are_zero(id, 16))
		return "the topic ID is missing";
	return NULL;
}

/* ---- checkpoint files ---- */

const char *const offsets_files[] = { RECOVERY_POINTS_FILE, WATERMARKS_FILE, LOG_STARTS_FILE,
	                              CLEANER_FILE, NULL };

bool checkpoint_file_begin(struct kmeta_bytes *left, int64_t *count)
{
	struct kmeta_bytes line;
	int64_t version;

	*count = 0;
	if (!side_text_line(left, &line))
		return true;
	if (!config_long(line, INT32_MIN, INT32_MAX, &version) || version != 0)
		return false;
	return !side_text_line(left, &line) || config_long(line, 0, INT32_MAX, count);
}

bool epoch_line_parse(struct kmeta_bytes line, int64_t *epoch, int64_t *start)
{
	struct kmeta_bytes first, second;

	return side_text_word(&line, &first) && side_text_word(&line, &second) && !line.size &&
	       config_long(first, INT32_MIN, INT32_MAX, epoch) &&
	       config_long(second, INT64_MIN, INT64_MAX, start);
}

/* Both kinds of lines end in two numbers. */
static const char *parse_checkpoint_file(const struct side_text *text, bool has_topics,
                                         struct listed_epochs *listed)
{
	struct kmeta_bytes left = side_text_bytes(text), line, topic;
	int64_t count, number, offset;

	*listed = (struct listed_epochs){ -1, -1 };
	if (!utf8_is_valid(left))
		return "invalid UTF-8";
	if (!checkpoint_file_begin(&left, &count))
		return "invalid header: expected version 0 and an entry count";
	for (; side_text_line(&left, &line); count--) {
		if ((has_topics && !side_text_word(&line, &topic)) ||
		    !epoch_line_parse(line, &number, &offset))
			return "a line is malformed";
		listed->highest = number > listed->highest ? (int32_t)number : listed->highest;
		listed->start = listed->start < 0 ? offset : listed->start;
	}
	return count ? "the line count does not match the header" : NULL;
}

const char *epochs_file_parse(const struct side_text *text, struct listed_epochs *listed)
{
	return parse_checkpoint_file(text, false, listed);
}

const char *offsets_file_parse(const struct side_text *text)
{
	struct listed_epochs ignored;

	return parse_checkpoint_file(text, true, &ignored);
}
