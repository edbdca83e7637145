/* SPDX-License-Identifier: Apache-2.0 */
/* scalar.c: prints strings, bytes, uuids and doubles as in Kafka's JSON. */
#include "print/scalar.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/quote.h"
#include "base/wire.h"

/* ---- strings ---- */

/*
 * How to print a byte inside quotes: 0 as it is, 1 as \u00XX, 2 after a check of the UTF-8,
 * otherwise as a backslash and this character.
 */
static const char escapes[256] = {
	[0x00] = 1,
	1,
	1,
	1,
	1,
	1,
	1,
	1,
	'b',
	't',
	'n',
	1,
	'f',
	'r',
	1,
	1,
	[0x10] = 1,
	1,
	1,
	1,
	1,
	1,
	1,
	1,
	1,
	1,
	1,
	1,
	1,
	1,
	1,
	1,
	['"'] = '"',
	['\\'] = '\\',
#define EIGHT 2, 2, 2, 2, 2, 2, 2, 2
	[0x80] = EIGHT,
	EIGHT,
	EIGHT,
	EIGHT,
	EIGHT,
	EIGHT,
	EIGHT,
	EIGHT,
	[0xc0] = EIGHT,
	EIGHT,
	EIGHT,
	EIGHT,
	EIGHT,
	EIGHT,
	EIGHT,
	EIGHT,
#undef EIGHT
};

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

/*
 * Check eight bytes at once, as one number. HAS_BELOW() sets the highest bit of a byte if any byte
 * is below "byte".
 */
enum { WORD = sizeof(uint64_t) };
#define EACH(byte)         ((byte)*UINT64_C(0x0101010101010101))
#define HAS_BELOW(x, byte) (((x)-EACH(byte)) & ~(x))

/* Not 0 if one of eight bytes is a blank, a control character, '"', '\\', DEL, or not ASCII. */
static uint64_t odd_bytes(const uint8_t *at)
{
	uint64_t x;

	memcpy(&x, at, sizeof(x));
	return (x | HAS_BELOW(x, '!') | HAS_BELOW(x ^ EACH('"'), 1) | HAS_BELOW(x ^ EACH('\\'), 1) |
	        HAS_BELOW(x ^ EACH(0x7f), 1)) &
	       EACH(0x80);
}

bool scalar_is_simple(struct kmeta_bytes text)
{
	uint8_t few[WORD];
	uint64_t odd = 0;
	size_t i = 0;

	if (text.size < WORD) {
		memset(few, 'a', sizeof(few));
		if (text.size)
			memcpy(few, text.data, text.size);
		return !odd_bytes(few);
	}
	for (; i + WORD <= text.size; i += WORD)
		odd |= odd_bytes(text.data + i);
	/* Check the last eight bytes, some of them a second time. */
	return !(odd | odd_bytes(text.data + text.size - WORD));
}

void scalar_utf8(struct kmeta_buffer *out, struct kmeta_bytes text)
{
	copy_text(out, text, false);
}

/* ---- base64 ---- */

static const char standard[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
static const char url_safe[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

static char *three_to_four(char *out, const uint8_t *at, const char *alphabet)
{
	const uint32_t bits = (uint32_t)at[0] << 16 | (uint32_t)at[1] << 8 | at[2];

	out[0] = alphabet[bits >> 18];
	out[1] = alphabet[bits >> 12 & 63];
	out[2] = alphabet[bits >> 6 & 63];
	out[3] = alphabet[bits & 63];
	return out + 4;
}

int uuid_digit(char c)
{
	const char *at = memchr(url_safe, c, sizeof(url_safe) - 1);

	return at ? (int)(at - url_safe) : -1;
}

void kmeta_base64(struct kmeta_buffer *out, struct kmeta_bytes bytes)
{
	char *room = buffer_room(out, bytes.size / 3 * 4 + 4);
	const size_t rest = bytes.size % 3;
	uint8_t tail[3] = { 0 };
	size_t i;

	if (!room)
		return;
	for (i = 0; i + 3 <= bytes.size; i += 3)
		room = three_to_four(room, bytes.data + i, standard);
	if (rest) {
		memcpy(tail, bytes.data + i, rest);
		room = three_to_four(room, tail, standard);
		memset(room - (3 - rest), '=', 3 - rest);
	}
	buffer_wrote(out, room);
}

/* All pairs of digits in the URL-safe alphabet. */
/* clang-format off */
#define PAIRS(a) \
	a "A" a "B" a "C" a "D" a "E" a "F" a "G" a "H" a "I" a "J" a "K" a "L" a "M" a "N" a "O" a "P" \
	a "Q" a "R" a "S" a "T" a "U" a "V" a "W" a "X" a "Y" a "Z" a "a" a "b" a "c" a "d" a "e" a "f" \
	a "g" a "h" a "i" a "j" a "k" a "l" a "m" a "n" a "o" a "p" a "q" a "r" a "s" a "t" a "u" a "v" \
	a "w" a "x" a "y" a "z" a "0" a "1" a "2" a "3" a "4" a "5" a "6" a "7" a "8" a "9" a "-" a "_"

static const char uuid_pairs[2 * 64 * 64 + 1] =
	PAIRS("A") PAIRS("B") PAIRS("C") PAIRS("D") PAIRS("E") PAIRS("F") PAIRS("G") PAIRS("H")
	PAIRS("I") PAIRS("J") PAIRS("K") PAIRS("L") PAIRS("M") PAIRS("N") PAIRS("O") PAIRS("P")
	PAIRS("Q") PAIRS("R") PAIRS("S") PAIRS("T") PAIRS("U") PAIRS("V") PAIRS("W") PAIRS("X")
	PAIRS("Y") PAIRS("Z") PAIRS("a") PAIRS("b") PAIRS("c") PAIRS("d") PAIRS("e") PAIRS("f")
	PAIRS("g") PAIRS("h") PAIRS("i") PAIRS("j") PAIRS("k") PAIRS("l") PAIRS("m") PAIRS("n")
	PAIRS("o") PAIRS("p") PAIRS("q") PAIRS("r") PAIRS("s") PAIRS("t") PAIRS("u") PAIRS("v")
	PAIRS("w") PAIRS("x") PAIRS("y") PAIRS("z") PAIRS("0") PAIRS("1") PAIRS("2") PAIRS("3")
	PAIRS("4") PAIRS("5") PAIRS("6") PAIRS("7") PAIRS("8") PAIRS("9") PAIRS("-") PAIRS("_");
/* clang-format on */

static inline void put_digit_pair(char *at, uint64_t twelve_bits)
{
	memcpy(at, uuid_pairs + 2 * (twelve_bits & 0xfff), 2);
}

/* Prints the lowest 60 bits as ten digits. */
static inline void put_five_pairs(char *at, uint64_t bits)
{
	put_digit_pair(at, bits >> 48);
	put_digit_pair(at + 2, bits >> 36);
	put_digit_pair(at + 4, bits >> 24);
	put_digit_pair(at + 6, bits >> 12);
	put_digit_pair(at + 8, bits);
}

/*
 * 128 bits are ten pairs of digits and eight more bits, which get four zero bits to make another
 * pair.
 */
char *uuid_print(char *at, const uint8_t uuid[16])
{
	const uint64_t high = wire_get64(uuid), low = wire_get64(uuid + 8);

	put_five_pairs(at, high >> 4);
	put_five_pairs(at + 10, high << 56 | low >> 8);
	put_digit_pair(at + 20, low << 4);
	return at + UUID_TEXT;
}

bool uuid_parse_as_java(const char *text, size_t size, uint8_t uuid[16])
{
	uint32_t bits = 0;
	int have = 0, n = 0;

	if (size != UUID_TEXT && (size != UUID_TEXT + 2 || memcmp(text + UUID_TEXT, "==", 2) != 0))
		return false;
	for (size_t i = 0; i < UUID_TEXT; i++) {
		const int digit = uuid_digit(text[i]);

		if (digit < 0)
			return false;
		bits = bits << 6 | (uint32_t)digit;
		have += 6;
		if (have >= 8 && n < 16) {
			have -= 8;
			uuid[n++] = (uint8_t)(bits >> have);
		}
	}
	return true;
}

bool uuid_parse(const char *text, size_t size, uint8_t uuid[16])
{
	return uuid_parse_as_java(text, size, uuid) && size == UUID_TEXT &&
	       strchr("AQgw", text[UUID_TEXT - 1]);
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

static int larger(int a, int b)
{
	return a > b ? a : b;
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
		add_digits(out, &d, point, larger(d.count, point + 1));
		return;
	}
	add_digits(out, &d, 0, 1);
	buffer_char(out, '.');
	add_digits(out, &d, 1, larger(d.count, 2));
	buffer_char(out, 'E');
	buffer_integer(out, d.exponent);
}

void kmeta_shell_word(struct kmeta_buffer *out, struct kmeta_bytes word)
{
	quote_shell(out, word);
}
