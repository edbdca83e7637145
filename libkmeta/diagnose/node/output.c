/* SPDX-License-Identifier: Apache-2.0 */
/* output.c: splits the output of servers into containers, messages and lines. */
#include "diagnose/node/output.h"

#include <ctype.h>
#include <jansson.h>
#include <stdlib.h>

#include "cluster/state/side_text.h"
#include "core/base/chars.h"
#include "core/base/finding.h"
#include "diagnose/node/messages.h"

enum {
	LINE_MOST = 256 << 10, /* JSON has a whole stack in one line */
	PREFIX_MOST = 256,     /* container, time and thread */
	SOURCES_MOST = 64,
	NESTING_MOST = 8,
	TEXT_SAMPLE = 64
};

/* ---- levels ---- */

/* False: the word is no level. */
static bool level_of_word(struct kmeta_bytes word, enum message_level *level)
{
	static const struct {
		const char *word;
		enum message_level level;
	} levels[] = {
		{ "INFO", LEVEL_INFO },   { "WARN", LEVEL_WARN },   { "ERROR", LEVEL_ERROR },
		{ "FATAL", LEVEL_FATAL }, { "DEBUG", LEVEL_QUIET }, { "TRACE", LEVEL_QUIET }
	};

	for (size_t i = 0; i < sizeof(levels) / sizeof(*levels); i++)
		if (bytes_are(word, levels[i].word)) {
			*level = levels[i].level;
			return true;
		}
	return false;
}

static bool is_in_word(uint8_t c)
{
	return (c >= 'A' && c <= 'Z') || c == '_';
}

/* After an exception or a setting, such a word is part of a value. */
static bool level_of_line(struct kmeta_bytes line, enum message_level *level)
{
	const size_t size = line.size < PREFIX_MOST ? line.size : PREFIX_MOST;

	for (size_t at = 0; at < size; at++) {
		const struct kmeta_bytes before = { line.data, at };

		while (at < size && is_in_word(line.data[at]))
			at++;
		if (at - before.size >= strlen("INFO") &&
		    level_of_word((struct kmeta_bytes){ line.data + before.size, at - before.size },
		                  level))
			return !bytes_find(before, "Exception: ") && !bytes_find(before, " = ");
	}
	return false;
}

/* ---- lines ---- */

/* Where a line goes. */
struct line_reader {
	struct server_outputs *all;
	struct server_output *o;
	bool has_level; /* from JSON, so the lines have none */
};

static void take_output_line(struct line_reader r, struct kmeta_bytes line, int depth);

static void take_json_text(struct line_reader r, const json_t *string, int depth)
{
	struct kmeta_bytes lines = bytes_at(json_string_value(string), json_string_length(string));

	for (struct kmeta_bytes line; side_text_line(&lines, &line);)
		if (r.has_level)
			messages_add(r.all, r.o, line);
		else
			take_output_line(r, line, depth);
}

/* The layouts differ in where they have an exception, so all texts count. */
static void take_json_values(struct line_reader r, json_t *value, int depth)
{
	const char *key;
	json_t *inner;
	size_t index;

	if (json_is_string(value))
		take_json_text(r, value, depth);
	if (depth >= NESTING_MOST)
		return;
	json_array_foreach(value, index, inner) take_json_values(r, inner, depth + 1);
	json_object_foreach(value, key, inner) take_json_values(r, inner, depth + 1);
}

static json_t *first_string(const json_t *object, const char *const *keys)
{
	for (; *keys; keys++)
		if (json_is_string(json_object_get(object, *keys)))
			return json_object_get(object, *keys);
	return NULL;
}

/* Without a level it is a wrapper, as Docker's and journald's, around one line of the server. */
static void take_json_object(struct line_reader r, json_t *object, int depth)
{
	static const char *const levels[] = { "level", "log.level", "severity", NULL };
	static const char *const texts[] = {
		"message", "msg", "log", "MESSAGE", "textPayload", NULL
	};
	const json_t *word = first_string(object, levels), *text = first_string(object, texts);
	enum message_level level;

	r.has_level = word && level_of_word(bytes_of(json_string_value(word)), &level);
	r.o->has_levels |= r.has_level;
	if (r.has_level)
		messages_begin(r.all, r.o, level);
	if (text)
		take_json_text(r, text, depth);
	if (r.has_level && (level >= LEVEL_WARN || !r.o->names_kafka))
		take_json_values(r, object, depth);
}

/* False: the line is no JSON. */
static bool take_json_line(struct line_reader r, struct kmeta_bytes line, int depth)
{
	const uint8_t *start =
		memchr(line.data, '{', line.size < PREFIX_MOST ? line.size : PREFIX_MOST);
	const struct kmeta_bytes prefix = { line.data, start ? (size_t)(start - line.data) : 0 };
	enum message_level level;
	json_error_t error;
	json_t *object;

	if (!start || line.data[line.size - 1] != '}' || depth >= NESTING_MOST ||
	    level_of_line(prefix, &level) || bytes_find(prefix, "Exception: "))
		return false;
	object = json_loadb((const char *)start, bytes_from(line, start).size, 0, &error);
	if (!object)
		return false;
	take_json_object(r, object, depth + 1);
	json_decref(object);
	return true;
}

static void take_output_line(struct line_reader r, struct kmeta_bytes line, int depth)
{
	enum message_level level;

	while (line.size && line.data[line.size - 1] <= ' ')
		line.size--;
	if (!line.size || take_json_line(r, line, depth))
		return;
	if (level_of_line(line, &level)) {
		r.o->has_levels = true;
		messages_begin(r.all, r.o, level);
	}
	messages_add(r.all, r.o, line);
}

/* ---- containers ---- */

/* Takes the prefix of docker compose logs, "NAME  | ", or of kubectl logs --prefix, "[pod/NAME] ". */
static struct kmeta_bytes take_source(struct kmeta_bytes *line)
{
	const bool is_pod = line->size > strlen("[pod/") && !memcmp(line->data, "[pod/", 5);
	struct kmeta_bytes name = { line->data + is_pod, 0 };
	size_t at = is_pod;

	while (at < line->size && at < PREFIX_MOST &&
	       (isalnum(line->data[at]) || (line->data[at] && strchr("-_./", line->data[at]))))
		at++;
	name.size = at - is_pod;
	while (!is_pod && at < line->size && line->data[at] == ' ')
		at++;
	if (!name.size || at == line->size || line->data[at] != (is_pod ? ']' : '|'))
		return bytes_of("");
	at += at + 1 < line->size && line->data[at + 1] == ' ' ? 2 : 1;
	*line = bytes_from(*line, line->data + at);
	return name;
}

static struct server_output *output_of_source(struct server_outputs *all, struct kmeta_bytes name)
{
	struct server_output *o;

	name.size = name.size < sizeof(o->source) ? name.size : sizeof(o->source) - 1;
	for (o = all->at; o < all->at + all->count; o++)
		if (bytes_are(name, o->source))
			return o;
	if (all->count == SOURCES_MOST)
		return o - 1;
	all->count++;
	/* A piece of an output may begin inside a stack. */
	*o = (struct server_output){ .node = -1, .level = LEVEL_INFO };
	memcpy(o->source, name.data, name.size);
	if (all->is_pasted)
		messages_begin(all, o, LEVEL_ERROR);
	return o;
}

/* Compose colours its prefixes, and some layouts their levels. */
static struct kmeta_bytes without_colors(struct kmeta_bytes line, struct kmeta_buffer *plain)
{
	if (!line.size || !memchr(line.data, '\033', line.size))
		return line;
	plain->size = 0;
	for (size_t at = 0; at < line.size; at++)
		if (line.data[at] != '\033' || at + 1 == line.size || line.data[at + 1] != '[')
			buffer_char(plain, (char)line.data[at]);
		else
			for (at += 2; at < line.size && !isalpha(line.data[at]);)
				at++;
	return plain->size ? kmeta_buffer_bytes(plain) : bytes_of("");
}

static void take_whole_line(struct server_outputs *all, struct kmeta_bytes line)
{
	struct kmeta_buffer plain = { 0 };
	struct line_reader r = { .all = all };

	all->lines++;
	line = without_colors(line, &plain);
	r.o = output_of_source(all, take_source(&line));
	/* What people paste has lost its level, or has that of a quiet line. */
	if (all->is_pasted)
		messages_add(all, r.o, line);
	else
		take_output_line(r, line, 0);
	all->failed |= !buffer_close(&plain);
}

/* ---- all of it ---- */

static bool begin_outputs(struct server_outputs *all)
{
	all->at = calloc(SOURCES_MOST, sizeof(*all->at));
	return all->at != NULL;
}

static enum kmeta_status end_outputs(struct server_outputs *all, struct kmeta_finding *why)
{
	size_t kept = 0;

	FOR_EACH_IN (struct server_output, o, all) {
		messages_begin(all, o, LEVEL_QUIET);
		if (o->has_failure ||
		    (o->names_kafka && (o->has_levels || o->now.exit.line || o->now.error.line)))
			all->at[kept++] = *o;
		else
			messages_release(o);
	}
	all->count = kept;
	for (size_t n = 0; n < all->count; n++)
		messages_end(all, &all->at[n]);
	return all->failed ? finding_memory(why) : kept ? KMETA_OK : KMETA_END;
}

/* ---- bytes to lines ---- */

struct line_maker {
	struct kmeta_buffer line;
	enum text_encoding { TEXT_NONE, TEXT_UTF8, TEXT_UTF16_LITTLE, TEXT_UTF16_BIG } encoding;
	bool is_after_return;
};

/* A file that was truncated under its writer has zeros before the next line. */
static void add_to_line(struct line_maker *m, struct kmeta_bytes part)
{
	while (!m->line.size && part.size && !*part.data)
		part = bytes_from(part, part.data + 1);
	buffer_add(&m->line, part.data,
	           part.size < LINE_MOST - m->line.size ? part.size : LINE_MOST - m->line.size);
}

static void end_output_line(struct server_outputs *all, struct line_maker *m)
{
	all->failed |= m->line.failed;
	take_whole_line(all, m->line.size ? kmeta_buffer_bytes(&m->line) : bytes_of(""));
	m->line.size = 0;
}

/* Lines end in LF, CR or both. */
static void take_utf8(struct server_outputs *all, struct line_maker *m, struct kmeta_bytes text)
{
	for (const uint8_t *feed = NULL; text.size;) {
		const uint8_t *const last = text.data + text.size, *end;

		if (!feed || feed < text.data)
			feed = (end = memchr(text.data, '\n', text.size)) ? end : last;
		end = memchr(text.data, '\r', (size_t)(feed - text.data));
		end = end ? end : feed;
		add_to_line(m, (struct kmeta_bytes){ text.data, (size_t)(end - text.data) });
		m->is_after_return &= end == text.data;
		if (end == last)
			return;
		if (*end == '\r' || !m->is_after_return)
			end_output_line(all, m);
		m->is_after_return = *end == '\r';
		text = bytes_from(text, end + 1);
	}
}

/* What takes two units tells no cause, and becomes question marks. */
static void take_utf16(struct server_outputs *all, struct line_maker *m, struct kmeta_bytes text)
{
	const bool is_big = m->encoding == TEXT_UTF16_BIG;
	char piece[TEXT_SAMPLE * UTF8_MOST];

	for (size_t at = 0, size = 0; at + 1 < text.size; size = 0) {
		for (; at + 1 < text.size && size + UTF8_MOST <= sizeof(piece); at += 2) {
			const int32_t unit = text.data[at + !is_big] << 8 | text.data[at + is_big];

			size += utf8_put(piece + size,
			                 unit >= 0xd800 && unit < 0xe000 ? '?' : unit);
		}
		take_utf8(all, m, bytes_at(piece, size));
	}
}

/* Skips a byte order mark, or zeros. Every batch has zeros in its header, after other bytes. */
static enum text_encoding begin_text(struct stream *s)
{
	static const char *const marks[] = { [TEXT_UTF8] = "\xef\xbb\xbf",
		                             [TEXT_UTF16_LITTLE] = "\xff\xfe",
		                             [TEXT_UTF16_BIG] = "\xfe\xff" };
	size_t have;

	while ((have = stream_need(s, TEXT_SAMPLE)) && !*stream_at(s)) {
		size_t zeros = 0;

		while (zeros < have && !stream_at(s)[zeros])
			zeros++;
		stream_skip(s, (int64_t)zeros);
	}
	for (enum text_encoding e = TEXT_UTF8; e <= TEXT_UTF16_BIG; e++)
		if (have >= strlen(marks[e]) && !memcmp(stream_at(s), marks[e], strlen(marks[e]))) {
			stream_skip(s, (int64_t)strlen(marks[e]));
			return e;
		}
	return have && !memchr(stream_at(s), '\0', have < TEXT_SAMPLE ? have : TEXT_SAMPLE)
	               ? TEXT_UTF8
	               : TEXT_NONE;
}

static void take_stream(struct server_outputs *all, struct line_maker *m, struct stream *s)
{
	const size_t unit = m->encoding == TEXT_UTF8 ? 1 : 2;

	for (size_t have; !all->failed && (have = stream_need(s, unit)) >= unit;) {
		const struct kmeta_bytes text = { stream_at(s), have - have % unit };

		(unit == 1 ? take_utf8 : take_utf16)(all, m, text);
		stream_skip(s, (int64_t)text.size);
		if (all->progress)
			all->progress(all->context, s->taken, s->size);
	}
	if (m->line.size)
		end_output_line(all, m);
}

enum kmeta_status server_outputs_of_stream(struct server_outputs *all, struct stream *s,
                                           struct kmeta_finding *why)
{
	struct line_maker m = { .encoding = begin_text(s) };
	enum kmeta_status status;

	if (m.encoding == TEXT_NONE)
		return KMETA_END;
	if (!begin_outputs(all))
		return finding_memory(why);
	take_stream(all, &m, s);
	kmeta_buffer_release(&m.line);
	status = end_outputs(all, why);
	if (!stream_failure(s) || !all->lines)
		return status;
	*why = *stream_failure(s);
	return KMETA_FAILED;
}

bool server_output_is_in(struct kmeta_bytes text)
{
	static const char *const marks[] = { " INFO ", " WARN ", " ERROR ", "Exception",
		                             "Config values:" };

	for (struct kmeta_bytes line; side_text_line(&text, &line);) {
		const uint8_t *equals;

		line = chars_trim(line);
		if (!line.size || *line.data == '#' || *line.data == '!')
			continue;
		equals = bytes_find(line, "=");
		if (equals && equals == bytes_find(line, "===> "))
			return true;
		line.size = equals ? (size_t)(equals - line.data) : line.size;
		for (size_t i = 0; i < sizeof(marks) / sizeof(*marks); i++)
			if (bytes_find(line, marks[i]))
				return true;
	}
	return false;
}

enum kmeta_status server_outputs_take(struct server_outputs *all, struct kmeta_bytes text,
                                      struct kmeta_finding *why)
{
	if (!begin_outputs(all))
		return finding_memory(why);
	for (struct kmeta_bytes line; side_text_line(&text, &line);)
		take_whole_line(all, line);
	return end_outputs(all, why);
}

void server_outputs_release(struct server_outputs *all)
{
	for (size_t n = 0; n < all->count; n++)
		messages_release(&all->at[n]);
	free(all->at);
	all->at = NULL;
	all->count = 0;
}
