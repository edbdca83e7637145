/* SPDX-License-Identifier: Apache-2.0 */
/* needle.c: searches the bytes of records for a text, to avoid printing them. */
#include "core/select/needle.h"

#include <ctype.h>
#include <string.h>

#include "core/base/uuid.h"

/* SHORTEST: shorter texts are in too many ids by chance. */
enum { SHORTEST = 5, LONGEST_ID = 22, DIGIT_BITS = 6, BYTE_BITS = 8 };

static bool is_word_letter(char c)
{
	return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

bool needle_has(char c)
{
	return is_word_letter(c) || (c >= '0' && c <= '9') || c == '.' || c == '-' || c == '_';
}

/*
 * True if the text is long enough and has two letters in a row, which numbers and times never have.
 */
static bool part_is_telling(const char *at, size_t size)
{
	for (size_t i = 1; i < size && size >= SHORTEST; i++)
		if (is_word_letter(at[i - 1]) && is_word_letter(at[i]))
			return true;
	return false;
}

/* ---- bytes ---- */

/* Roughly how rare a byte is in metadata. Higher is rarer. */
static unsigned rarity(uint8_t byte)
{
	static const char common[] = "etaoinsrhldcu";

	if (byte < ' ' || byte == UINT8_MAX)
		return 0;
	if (byte >= 0x80)
		return 4;
	if (strchr(common, byte))
		return 1;
	return isdigit(byte) ? 1 : islower(byte) ? 2 : 3;
}

static void choose_rare(struct needle_bytes *n)
{
	n->rare = 0;
	for (size_t i = 1; i < n->size; i++)
		if (rarity(n->at[i]) > rarity(n->at[n->rare]))
			n->rare = i;
}

bool needle_is_in(const struct needle_bytes *needle, struct kmeta_bytes bytes)
{
	const uint8_t *at, *end;

	if (bytes.size < needle->size)
		return false;
	at = bytes.data + needle->rare;
	end = at + (bytes.size - needle->size) + 1;
	while (at < end &&
	       (at = memchr(at, needle->at[needle->rare], (size_t)(end - at))) != NULL) {
		if (!memcmp(at - needle->rare, needle->at, needle->size))
			return true;
		at++;
	}
	return false;
}

bool needle_may_be_in(const struct needle *needle, struct kmeta_bytes bytes)
{
	if (needle_is_in(&needle->text, bytes))
		return true;
	for (size_t i = 0; i < needle->phases_count; i++)
		if (needle_is_in(&needle->phases[i], bytes))
			return true;
	return false;
}

/* ---- ids: 22 digits of base64, each six bits ---- */

/*
 * Decodes the digits as part of an id. Four digits are three bytes, so the bytes depend on the
 * position of the first digit modulo four: "phase". Takes only bytes that are complete within the
 * digits.
 */
static void make_phase(struct needle_bytes *n, const char *digits, size_t count, size_t phase)
{
	const size_t first = (phase * DIGIT_BITS + BYTE_BITS - 1) / BYTE_BITS;
	const size_t end = (phase + count) * DIGIT_BITS / BYTE_BITS;

	n->size = end - first;
	for (size_t byte = first; byte < end; byte++) {
		unsigned value = 0;

		for (size_t bit = byte * BYTE_BITS; bit < (byte + 1) * BYTE_BITS; bit++) {
			const size_t digit = bit / DIGIT_BITS - phase;
			const size_t shift = DIGIT_BITS - 1 - bit % DIGIT_BITS;

			value = value << 1 | ((unsigned)uuid_digit(digits[digit]) >> shift & 1);
		}
		n->at[byte - first] = (uint8_t)value;
	}
	choose_rare(n);
}

static bool may_be_id(const char *at, size_t size)
{
	return size <= LONGEST_ID && !memchr(at, '.', size);
}

/* ---- needles ---- */

bool needle_make(struct needle *needle, const char *word)
{
	const char *best = NULL;
	size_t best_size = 0;

	while (*word) {
		size_t size = 0;

		while (needle_has(word[size]))
			size++;
		if (size > best_size && part_is_telling(word, size)) {
			best = word;
			best_size = size;
		}
		word += size ? size : 1;
	}
	*needle = (struct needle){ 0 };
	/* Part of a long name would do too, but nobody searches for such long names. */
	if (!best || best_size > NEEDLE_LIMIT)
		return false;
	memcpy(needle->text.at, best, best_size);
	needle->text.size = best_size;
	choose_rare(&needle->text);
	for (size_t phase = 0; phase < NEEDLE_PHASES && may_be_id(best, best_size); phase++)
		make_phase(&needle->phases[needle->phases_count++], best, best_size, phase);
	return true;
}
