/* SPDX-License-Identifier: Apache-2.0 */
/* property.c: reads properties files like java.util.Properties. */
#include "core/base/property.h"

#include "core/base/chars.h"

enum { PROPERTY_END = -1, PROPERTY_MALFORMED = -2, PROPERTY_NAME = 1024 };

static const char property_blanks[] = " \t\f", property_line_ends[] = "\r\n";

static bool property_is_at(struct kmeta_bytes text, const char *any)
{
	return text.size && text.data[0] && strchr(any, text.data[0]);
}

static int property_byte(struct kmeta_bytes *text)
{
	if (!text->size)
		return PROPERTY_END;
	text->size--;
	return *text->data++;
}

/* Skips a backslash at the end of a line, and the blanks that begin the next one. */
static void skip_continuations(struct kmeta_bytes *text)
{
	while (property_is_at(*text, "\\") &&
	       (text->size == 1 || text->data[1] == '\r' || text->data[1] == '\n')) {
		property_byte(text);
		if (property_byte(text) == '\r' && property_is_at(*text, "\n"))
			property_byte(text);
		while (property_is_at(*text, property_blanks))
			property_byte(text);
	}
}

static void property_skip(struct kmeta_bytes *text, const char *any)
{
	for (skip_continuations(text); property_is_at(*text, any); skip_continuations(text))
		property_byte(text);
}

/* Takes the text up to one of the ends, unless that is escaped. */
static struct kmeta_bytes property_part(struct kmeta_bytes *text, const char *ends)
{
	const uint8_t *start = text->data;

	for (; text->size && !property_is_at(*text, ends); skip_continuations(text))
		if (property_byte(text) == '\\')
			property_byte(text);
	return (struct kmeta_bytes){ start, (size_t)(text->data - start) };
}

bool property_next(struct kmeta_bytes *text, struct property *property)
{
	static const char between[] = " \t\f\r\n";

	for (property_skip(text, between); property_is_at(*text, "#!");
	     property_skip(text, between))
		while (text->size && !property_is_at(*text, property_line_ends))
			property_byte(text);
	if (!text->size)
		return false;
	property->name = property_part(text, "=: \t\f\r\n");
	property_skip(text, property_blanks);
	if (property_is_at(*text, "=:"))
		property_byte(text);
	property_skip(text, property_blanks);
	property->value = property_part(text, property_line_ends);
	return true;
}

/* ---- decoding ---- */

static int32_t property_digits(struct kmeta_bytes *part)
{
	int32_t unit = 0;

	for (int i = 0; i < 4; i++) {
		int c;

		skip_continuations(part);
		if (!property_is_at(*part, "0123456789abcdefABCDEF"))
			return PROPERTY_MALFORMED;
		c = property_byte(part);
		unit = unit << 4 | (c <= '9' ? c - '0' : (c | 0x20) - 'a' + 10);
	}
	return unit;
}

/* Returns the next character, or one half of it if it is written as two escapes. */
static int32_t property_unit(struct kmeta_bytes *part, enum property_encoding encoding)
{
	bool is_escaped;
	int32_t c;

	skip_continuations(part);
	is_escaped = property_is_at(*part, "\\");
	if (is_escaped)
		property_byte(part);
	if (!part->size)
		return PROPERTY_END;
	c = encoding == PROPERTY_UTF8 ? utf8_take(part) : property_byte(part);
	if (c < 0)
		return PROPERTY_MALFORMED;
	if (!is_escaped)
		return c;
	if (c == 'u')
		return property_digits(part);
	return c == 'n' ? '\n' : c == 't' ? '\t' : c == 'r' ? '\r' : c == 'f' ? '\f' : c;
}

static int32_t property_character(struct kmeta_bytes *part, enum property_encoding encoding)
{
	enum { HIGH = 0xd800, LOW = 0xdc00, HALF = 0x400 };
	const int32_t high = property_unit(part, encoding);
	struct kmeta_bytes rest = *part;
	int32_t low;

	if (high < HIGH || high >= LOW + HALF)
		return high == PROPERTY_MALFORMED ? '?' : high;
	low = property_unit(&rest, encoding);
	/* Java writes a half without its partner like this. */
	if (high >= LOW || low < LOW || low >= LOW + HALF)
		return '?';
	*part = rest;
	return 0x10000 + (high - HIGH) * HALF + (low - LOW);
}

size_t property_decode(struct kmeta_bytes part, enum property_encoding encoding, char *to,
                       size_t room)
{
	size_t used = 0;

	for (int32_t c; (c = property_character(&part, encoding)) != PROPERTY_END;) {
		char bytes[UTF8_MOST];
		const size_t size = utf8_put(bytes, c);

		if (size >= room - used)
			break;
		memcpy(to + used, bytes, size);
		used += size;
	}
	to[used] = '\0';
	return used;
}

bool property_find(struct kmeta_bytes text, enum property_encoding encoding,
                   struct kmeta_bytes name, struct kmeta_bytes *value)
{
	struct property property;
	char own[PROPERTY_NAME];
	bool found = false;

	while (property_next(&text, &property)) {
		if (property_decode(property.name, encoding, own, sizeof(own)) != name.size ||
		    memcmp(own, name.data, name.size) != 0)
			continue;
		*value = property.value;
		found = true;
	}
	return found;
}

static bool is_malformed_part(struct kmeta_bytes part)
{
	while (part.size)
		if (property_unit(&part, PROPERTY_LATIN1) == PROPERTY_MALFORMED)
			return true;
	return false;
}

bool property_is_malformed(struct kmeta_bytes text, struct kmeta_bytes *name)
{
	struct property property;

	while (property_next(&text, &property)) {
		*name = property.name;
		if (is_malformed_part(property.name) || is_malformed_part(property.value))
			return true;
	}
	return false;
}
