/* SPDX-License-Identifier: Apache-2.0 */
/* scalar.c: prints strings, bytes and doubles as in Kafka's JSON. */
#include "core/print/scalar.h"

#include <math.h>
#include <nettle/base64.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "core/base/quote.h"
#include "core/print/forms.h"
#include "core/select/timestamp.h"

/* ---- strings ---- */

/*
 * How to print a byte inside quotes: 0 as it is, 1 as \u00XX, 2 after a check of the UTF-8,
 * otherwise as a backslash and this character.
 */
/* clang-format off */
static const char escapes[256] = {
	[0x00] = 1, 1, 1, 1, 1, 1, 1, 1, 'b', 't', 'n', 1, 'f', 'r', 1, 1,
	[0x10] = 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1,
	['"'] = '"',
	['\\'] = '\\',
	[0x80] = 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2,
	[0x90] = 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2,
	[0xa0] = 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2,
	[0xb0] = 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2,
	[0xc0] = 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2,
	[0xd0] = 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2,
	[0xe0] = 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2,
	[0xf0] = 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2,
};
/* clang-format on */

static char *escape(char *at, uint8_t c)
{
	static const char hex[] = "0123456789ABCDEF";
	const char kind = escapes[c];

	*at++ = '\\';
	if (kind != 1) {
		*at++ = kind;
		return at;
	}
	memcpy(at, "u00", 3);
	at[3] = hex[c >> 4];
	at[4] = hex[c & 15];
	return at + 5;
}

static char *copy_character(char *out, const uint8_t **at, const uint8_t *end)
{
	bool valid;
	const size_t size = utf8_step(*at, (size_t)(end - *at), &valid);

	if (valid)
		memcpy(out, *at, size);
	else
		memcpy(out, "\xef\xbf\xbd", 3);
	*at += size;
	return out + (valid ? size : 3);
}

/*
 * A byte takes up to six characters. Make room for one piece at a time, so that a long string does
 * not need six times its size.
 */
enum { PIECE = 4096 };

static void copy_text(struct kmeta_buffer *out, struct kmeta_bytes text, bool quoted)
{
	const uint8_t *at = text.data, *const end = text.data + text.size;

	while (at < end) {
		const uint8_t *const stop = end - at > PIECE ? at + PIECE : end;
		char *room = buffer_room(out, PIECE * 6 + 8);

		if (!room)
			return;
		while (at < stop) {
			const char kind = escapes[*at];

			if (!kind)
				*room++ = (char)*at++;
			else if (kind == 2)
				room = copy_character(room, &at, end);
			else if (quoted)
				room = escape(room, *at++);
			else
				*room++ = (char)*at++;
		}
		buffer_wrote(out, room);
	}
}

static size_t plain_prefix(struct kmeta_bytes text)
{
	size_t i = 0;

	while (i < text.size && !escapes[text.data[i]])
		i++;
	return i;
}

void scalar_string(struct kmeta_buffer *out, struct kmeta_bytes text)
{
	char *room = buffer_room(out, text.size + 2);

	if (!room)
		return;
	if (plain_prefix(text) == text.size) {
		*room++ = '"';
		memcpy(room, text.size ? text.data : (const uint8_t *)"", text.size);
		room[text.size] = '"';
		out->size += text.size + 2;
		return;
	}
	buffer_char(out, '"');
	copy_text(out, text, true);
	buffer_char(out, '"');
}

void scalar_utf8(struct kmeta_buffer *out, struct kmeta_bytes text)
{
	copy_text(out, text, false);
}

/* ---- base64 ---- */

void kmeta_base64(struct kmeta_buffer *out, struct kmeta_bytes bytes)
{
	const size_t size = BASE64_ENCODE_RAW_LENGTH(bytes.size);
	char *room = size ? buffer_room(out, size) : NULL;

	if (!room)
		return;
	base64_encode_raw(room, bytes.size, bytes.data);
	buffer_wrote(out, room + size);
}

/* ---- doubles ---- */

/* The number d1.d2d3.. x 10^exponent. */
struct decimal {
	char digits[24];
	int count, exponent;
};

static void trim_zeros(struct decimal *d)
{
	while (d->count > 1 && d->digits[d->count - 1] == '0')
		d->count--;
}

/* Begins with two digits. If one is enough, the second is 0 and is dropped. */
static void shortest(struct decimal *d, double value)
{
	char text[40];

	for (int precision = 1; precision <= 17; precision++) {
		snprintf(text, sizeof(text), "%.*e", precision, value);
		if (strtod(text, NULL) == value)
			break;
	}
	d->count = 0;
	for (const char *at = text; *at != 'e'; at++)
		if (*at != '.')
			d->digits[d->count++] = *at;
	d->exponent = atoi(strchr(text, 'e') + 1);
	trim_zeros(d);
}

/*
 * From 2^53 to 2^63 the JDK prints the exact integer, but rounds off some digits depending on the
 * binary exponent.
 */
static void whole(struct decimal *d, double value)
{
	const int dropped = value < 0x1p58 ? 0 : value < 0x1p61 ? 1 : 2;
	const uint64_t unit = dropped == 0 ? 1 : dropped == 1 ? 10 : 100;
	const uint64_t integer = ((uint64_t)value + unit / 2) / unit;
	const char *end = digits_unsigned(d->digits, integer);

	d->count = (int)(end - d->digits);
	d->exponent = d->count - 1 + dropped;
	trim_zeros(d);
}

static void add_digits(struct kmeta_buffer *out, const struct decimal *d, int from, int to)
{
	for (int i = from; i < to; i++)
		buffer_char(out, i < 0 || i >= d->count ? '0' : d->digits[i]);
}

void scalar_double(struct kmeta_buffer *out, double value)
{
	const double size = fabs(value);
	struct decimal d;

	if (isnan(value)) {
		buffer_text(out, "NaN");
		return;
	}
	if (signbit(value))
		buffer_char(out, '-');
	if (isinf(value) || size == 0) {
		buffer_text(out, isinf(value) ? "Infinity" : "0.0");
		return;
	}
	if (size >= 0x1p53 && size < 0x1p63)
		whole(&d, size);
	else
		shortest(&d, size);
	if (size >= 1e-3 && size < 1e7) {
		const int point = d.exponent + 1;

		add_digits(out, &d, point < 1 ? point - 1 : 0, point);
		buffer_char(out, '.');
		add_digits(out, &d, point, MAX(d.count, point + 1));
		return;
	}
	add_digits(out, &d, 0, 1);
	buffer_char(out, '.');
	add_digits(out, &d, 1, MAX(d.count, 2));
	buffer_char(out, 'E');
	buffer_integer(out, d.exponent);
}

void kmeta_shell_word(struct kmeta_buffer *out, struct kmeta_bytes word)
{
	quote_shell(out, word);
}

void kmeta_print_time(struct kmeta_buffer *out, int64_t milliseconds, unsigned flags)
{
	if (flags & SHOW_FORMS)
		buffer_text(out, form_time(milliseconds, flags).at);
	else
		time_put(out, milliseconds, flags & KMETA_SHOW_UTC);
}
