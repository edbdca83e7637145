/* SPDX-License-Identifier: Apache-2.0 */
/* chars.c: reads and writes the characters of UTF-8. */
#include <string.h>

#include "core/base/chars.h"

static bool is_continuation(const uint8_t *at, size_t left, size_t i)
{
	return i < left && (at[i] & 0xc0) == 0x80;
}

static bool is_between(const uint8_t *at, size_t left, uint8_t low, uint8_t high)
{
	return left > 1 && at[1] >= low && at[1] <= high;
}

static size_t three_bytes(const uint8_t *at, size_t left, bool *valid)
{
	const uint8_t low = at[0] == 0xe0 ? 0xa0 : 0x80;

	if (!is_between(at, left, low, 0xbf))
		return 1;
	if (!is_continuation(at, left, 2))
		return 2;
	/* Java replaces an encoded surrogate by one U+FFFD. */
	*valid = at[0] != 0xed || at[1] < 0xa0;
	return 3;
}

static size_t four_bytes(const uint8_t *at, size_t left, bool *valid)
{
	const uint8_t low = at[0] == 0xf0 ? 0x90 : 0x80, high = at[0] == 0xf4 ? 0x8f : 0xbf;

	if (!is_between(at, left, low, high))
		return 1;
	for (size_t i = 2; i < 4; i++)
		if (!is_continuation(at, left, i))
			return i;
	*valid = true;
	return 4;
}

size_t utf8_step(const uint8_t *at, size_t left, bool *valid)
{
	*valid = false;
	if (at[0] < 0x80) {
		*valid = true;
		return 1;
	}
	if (at[0] < 0xc2 || at[0] > 0xf4)
		return 1;
	if (at[0] >= 0xf0)
		return four_bytes(at, left, valid);
	if (at[0] >= 0xe0)
		return three_bytes(at, left, valid);
	*valid = is_continuation(at, left, 1);
	return *valid ? 2 : 1;
}

int32_t utf8_take(struct kmeta_bytes *text)
{
	bool valid;
	const size_t size = utf8_step(text->data, text->size, &valid);
	int32_t character = text->data[0] & 0xff >> size;

	for (size_t i = 1; i < size; i++)
		character = character << 6 | (text->data[i] & 0x3f);
	text->data += size;
	text->size -= size;
	return valid ? character : -1;
}

bool utf8_is_valid(struct kmeta_bytes text)
{
	bool valid = true;

	for (size_t i = 0; i < text.size && valid;)
		i += utf8_step(text.data + i, text.size - i, &valid);
	return valid;
}

size_t utf8_put(char at[UTF8_MOST], int32_t character)
{
	const size_t size =
		1u + (character >= 0x80) + (character >= 0x800) + (character >= 0x10000);

	for (size_t i = size - 1; i > 0; i--, character >>= 6)
		at[i] = (char)(0x80 | (character & 0x3f));
	at[0] = (char)(size > 1 ? (0xff00 >> size & 0xff) | character : character);
	return size;
}

bool char_is_invisible(int32_t c)
{
	return c == 0xa0 || c == 0xad || c == 0x1680 || c == 0x180e ||
	       (c >= 0x2000 && c <= 0x200b) || c == 0x202f || (c >= 0x205f && c <= 0x2064) ||
	       c == 0x3000 || c == 0xfeff;
}

bool char_is_harmless(int32_t c)
{
	return !char_is_invisible(c) && c >= ' ' && (c < 0x7f || c >= 0xa0) && c != 0x61c &&
	       c != 0x200e && c != 0x200f && (c < 0x2028 || c > 0x202e) &&
	       (c < 0x2066 || c > 0x2069);
}

/* Returns the first byte that is not printable ASCII. Takes eight at once. */
static const uint8_t *skip_printable(const uint8_t *at, const uint8_t *end)
{
	const uint64_t each = UINT64_MAX / 0xff;

	for (uint64_t word; end - at >= 8; at += 8) {
		memcpy(&word, at, sizeof(word));
		if (((word - each * ' ') | (word + each) | word) & each * 0x80)
			break;
	}
	while (at < end && *at >= ' ' && *at < 0x7f)
		at++;
	return at;
}

size_t chars_plain_lines(struct kmeta_bytes text)
{
	/* Compilers make vector instructions of a loop with a constant count and no branch. */
	enum { AT_ONCE = 128 };
	size_t done = 0;

	for (; text.size - done >= AT_ONCE; done += AT_ONCE) {
		const uint8_t *at = text.data + done;
		uint8_t other = 0;

		for (size_t i = 0; i < AT_ONCE; i++)
			other |= (uint8_t)(((uint8_t)(at[i] - ' ') > '~' - ' ') & (at[i] != '\n'));
		if (other)
			break;
	}
	return done;
}

size_t chars_harmless(struct kmeta_bytes text)
{
	for (struct kmeta_bytes rest = text; rest.size;) {
		const size_t done =
			(size_t)(skip_printable(rest.data, rest.data + rest.size) - text.data);

		rest = (struct kmeta_bytes){ text.data + done, text.size - done };
		if (!rest.size || rest.data[0] < 0x80 || !char_is_harmless(utf8_take(&rest)))
			return done;
	}
	return text.size;
}

struct kmeta_bytes chars_trim(struct kmeta_bytes text)
{
	while (text.size && text.data[0] <= ' ')
		text = (struct kmeta_bytes){ text.data + 1, text.size - 1 };
	while (text.size && text.data[text.size - 1] <= ' ')
		text.size--;
	return text;
}

/*
 * Check eight bytes at once, as one number. HAS_BELOW() sets the highest bit of a byte if any byte
 * is below "byte".
 */
enum { WORD = sizeof(uint64_t) };
#define EACH(byte)         ((byte) * UINT64_C(0x0101010101010101))
#define HAS_BELOW(x, byte) (((x) - EACH(byte)) & ~(x))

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
