/* SPDX-License-Identifier: Apache-2.0 */
/* pretty.c: turns the lines of JSON into the elements of one indented array, just before they are written. */
#include <limits.h>
#include <string.h>
#include <sys/param.h>

#include "core/base/buffer.h"
#include "core/base/wire.h"
#include "dump.h"

enum { PRETTY_INDENT = 2, MOST_SHIFTS = 256 };

/* An element is closed by the next one, so that the output always ends with a whole line. */
#define FIRST_ELEMENT "[\n  "
#define NEXT_ELEMENT  "  },\n  "

static const bool is_syntax[UINT8_MAX + 1] = { ['"'] = true, ['\\'] = true, ['{'] = true,
	                                       ['}'] = true, ['['] = true,  [']'] = true,
	                                       [','] = true, [':'] = true,  ['\n'] = true };

/* The previous line and its element. Most lines differ from the previous one only in a few digits. */
struct element {
	const uint8_t *line;
	size_t line_size;   /* with its newline; 0: the element cannot be repeated */
	size_t start, size; /* in the output */
	size_t varying; /* since it was indented, only so many bytes at the start of the lines have changed */
	struct shift {
		size_t end,
			by; /* the line's bytes before "end" are so much further in the element */
	} shifts[MOST_SHIFTS];
};

static char *put_line_break(char *to, size_t depth)
{
	*to++ = '\n';
	memset(to, ' ', depth * PRETTY_INDENT);
	return to + depth * PRETTY_INDENT;
}

/* Returns the next comma, colon or bracket outside of strings. Empty arrays and objects stay on their line. */
static const uint8_t *find_punctuation(const uint8_t *at, const uint8_t *end)
{
	for (bool is_in_string = false; at < end; at++) {
		if (!is_syntax[*at])
			continue;
		if (*at == '"')
			is_in_string = !is_in_string;
		else if (*at == '\\' || (*at == '[' && at[1] == ']') ||
		         (*at == '{' && at[1] == '}'))
			at++;
		else if (!is_in_string)
			return at;
	}
	return end;
}

/* Appends an object without its closing brace. */
static void indent_element(struct kmeta_buffer *out, struct element *e, struct kmeta_bytes line)
{
	const uint8_t *const end = line.data + line.size - strlen("}");
	size_t depth = 1, count = 0;

	e->start = out->size;
	for (const uint8_t *at = line.data, *mark; at <= end; at = mark + 1) {
		char *to = buffer_room(out, line.size + (depth + 2) * PRETTY_INDENT);

		if (!to)
			return;
		mark = find_punctuation(at, end);
		e->shifts[count++ % MOST_SHIFTS] =
			(struct shift){ (size_t)(mark - line.data),
			                out->size - e->start - (size_t)(at - line.data) };
		memcpy(to, at, (size_t)(mark - at));
		to += mark - at;
		if (mark == end) {
			*to++ = '\n';
		} else if (*mark == '}' || *mark == ']') {
			to = put_line_break(to, --depth);
			*to++ = (char)*mark;
		} else if (*mark == ':') {
			*to++ = ':';
			*to++ = ' ';
		} else {
			depth += *mark != ',';
			*to++ = (char)*mark;
			to = put_line_break(to, depth);
		}
		buffer_wrote(out, to);
	}
	e->line = line.data;
	e->varying = 0;
	e->line_size = count <= MOST_SHIFTS ? line.size + 1 : 0;
	e->size = out->size - e->start;
}

/* Copies the previous element, and changes the bytes that differ. False: the next line has another structure. */
static bool repeat_element(struct kmeta_buffer *out, struct element *e, struct kmeta_bytes *text)
{
	enum { STRIDE = 8 };
	const uint8_t *const line = text->data, *const before = e->line;
	const size_t size = e->line_size;
	const struct shift *shift = e->shifts;
	size_t checked;
	char *to;

	if (size < STRIDE || size > text->size || line[size - 1] != '\n' ||
	    !(to = buffer_room(out, e->size)))
		return false;
	memcpy(to, out->at + e->start, e->size);
	checked = memcmp(line + e->varying, before + e->varying, size - e->varying) ? size
	                                                                            : e->varying;
	for (size_t next = 0; next < checked; next += STRIDE) {
		const size_t from = next + STRIDE <= size ? next : size - STRIDE;
		uint64_t differ = (uint64_t)(wire_get64(line + from) ^ wire_get64(before + from));

		if (!differ)
			continue;
		e->varying = MAX(e->varying, from + STRIDE);
		/* The last word overlaps the word before it. */
		differ <<= CHAR_BIT * (next - from);
		while (differ) {
			const size_t byte = (size_t)__builtin_clzll(differ) / CHAR_BIT,
				     i = next + byte;

			if (is_syntax[line[i]] || is_syntax[before[i]])
				return false;
			while (shift->end <= i)
				shift++;
			to[i + shift->by] = (char)line[i];
			differ &= UINT64_MAX >> CHAR_BIT >> CHAR_BIT * byte;
		}
	}
	e->line = line;
	e->start = out->size;
	out->size += e->size;
	*text = bytes_at(line + size, text->size - size);
	return true;
}

void dump_put_elements(void *dump, struct kmeta_buffer *out, struct kmeta_bytes lines)
{
	struct dump *d = dump;
	struct element e = { 0 };

	while (lines.size && !out->failed) {
		/* Messages wait for the pager between the lines. */
		if (*lines.data != '{') {
			const struct kmeta_bytes message = bytes_take_until(&lines, '\n');

			buffer_add(out, message.data, message.size);
			buffer_char(out, '\n');
			continue;
		}
		if (d->has_elements)
			buffer_text(out, NEXT_ELEMENT);
		else
			buffer_text(out, FIRST_ELEMENT);
		d->has_elements = true;
		if (!repeat_element(out, &e, &lines))
			indent_element(out, &e, bytes_take_until(&lines, '\n'));
	}
}

void dump_end_array(struct dump *d)
{
	buffer_text(&d->common.out.buffer, d->has_elements ? "  }\n]\n" : "[]\n");
}
