/* SPDX-License-Identifier: Apache-2.0 */
/* side_text.c: reads small text files like Kafka's Java code. */
#include "cluster/state/side_text.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/property.h"
#include "core/log/stream.h"

/* Most have some hundred bytes, but some have a line for each epoch or partition. */
enum { TEXT_PIECE = 1 << 12, TEXT_LIMIT = 1 << 26 };

/* ---- files ---- */

static enum kmeta_status read_all(struct side_text *text, int fd, const char *path,
                                  struct kmeta_finding *why)
{
	size_t capacity = 0;

	while (text->size < TEXT_LIMIT) {
		ssize_t n;

		if (!ARRAY_RESERVE(text->at, capacity, text->size + TEXT_PIECE))
			return finding_memory(why);
		n = read(fd, text->at + text->size, TEXT_PIECE);
		if (n < 0 && errno == EINTR)
			continue;
		if (n < 0)
			return finding_system(why, path, errno, "cannot read");
		if (!n)
			return KMETA_OK;
		text->size += (size_t)n;
	}
	text->is_cut = true;
	return KMETA_OK;
}

enum kmeta_status side_text_read(struct side_text *text, const char *path,
                                 struct kmeta_finding *why)
{
	enum kmeta_status status;
	int fd;

	if (!path)
		return finding_memory(why);
	fd = stream_open_member(path, why);
	if (fd < 0)
		return why->system_error == ENOENT ? KMETA_END : KMETA_FAILED;
	status = read_all(text, fd, path, why);
	close(fd);
	return status;
}

enum kmeta_status side_text_read_in(struct side_text *text, const char *directory, const char *name,
                                    struct kmeta_finding *why)
{
	char *path = string_format("%s/%s", directory, name);
	const enum kmeta_status status = side_text_read(text, path, why);

	if (status == KMETA_FAILED)
		finding_detach(why, directory);
	free(path);
	return status;
}

void side_text_release(struct side_text *text)
{
	free(text->at);
	*text = (struct side_text){ 0 };
}

/* ---- lines, words, numbers ---- */

bool side_text_line(struct kmeta_bytes *left, struct kmeta_bytes *line)
{
	size_t size = 0;

	if (!left->size)
		return false;
	while (size < left->size && left->data[size] != '\n' && left->data[size] != '\r')
		size++;
	*line = (struct kmeta_bytes){ left->data, size };
	*left = bytes_from(*left, left->data + size);
	if (left->size > 1 && left->data[0] == '\r' && left->data[1] == '\n')
		*left = bytes_from(*left, left->data + 1);
	if (left->size)
		*left = bytes_from(*left, left->data + 1);
	return true;
}

static bool is_blank(uint8_t c)
{
	return c == ' ' || (c >= '\t' && c <= '\r');
}

bool side_text_word(struct kmeta_bytes *line, struct kmeta_bytes *word)
{
	size_t size = 0, blanks;

	if (!line->size)
		return false;
	while (size < line->size && !is_blank(line->data[size]))
		size++;
	*word = (struct kmeta_bytes){ line->data, size };
	for (blanks = size; blanks < line->size && is_blank(line->data[blanks]); blanks++)
		continue;
	*line = bytes_from(*line, line->data + blanks);
	return true;
}

/* ---- properties ---- */

bool side_text_property(const struct side_text *text, const char *name, char *value, size_t room)
{
	struct kmeta_bytes found;

	if (!property_find(side_text_bytes(text), PROPERTY_LATIN1, bytes_of(name), &found))
		return false;
	property_decode(found, PROPERTY_LATIN1, value, room);
	return true;
}
