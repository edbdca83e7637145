/* SPDX-License-Identifier: Apache-2.0 */
/*
 * sieve.c: finds by the bytes of a log where no line can match a search.
 *
 * A line has the strings of its record, ids in base64, names of topics for their ids, numbers, and
 * fixed words. So any other word can only come from a string, an id, or the id of a topic whose
 * name contains it. All of these are searched at once: each has a lane, and a position is a
 * candidate if three bytes in a row fit the same lane. Only candidates are compared in full.
 */
#include "sieve.h"

#include <ctype.h>
#include <string.h>

#include "core/base/buffer.h"
#include "core/print/scalar.h"

enum {
	SHORTEST = 5,
	PHASES = 4, /* alignments of a word in base64 */
	DIGIT_BITS = 6,
	ID_SIZE = 16,
	LANE_TEXT = PHASES,
	LANE_LONG_S,
	LANE_KELVIN,
	LANE_REMOVED_ACL,
	LANE_IDS,
	LANE_SHIFT = 21,
	LANES_APART = 8, /* lanes with a bit of their own; others share one */
	BLOCK = 16
};

/* ---- the word ---- */

static bool is_word_character(char c)
{
	return isalnum((unsigned char)c) || c == '-' || c == '_';
}

/* True if the word has two letters in a row, which numbers and times never have. */
static bool sieve_is_telling(const char *at, size_t size)
{
	for (size_t i = 1; i < size && size >= SHORTEST && size < SIEVE_WORD; i++)
		if (isalpha((unsigned char)at[i - 1]) && isalpha((unsigned char)at[i]))
			return true;
	return false;
}

/* Takes the longest literal word of an expression, which every match contains. */
static bool sieve_take_word(struct sieve *s, const char *expression)
{
	const char *best = NULL;

	if (expression[strcspn(expression, "\\^$*+?()[]{}|")])
		return false;
	for (const char *at = expression; *at;) {
		size_t size = 0;

		while (is_word_character(at[size]))
			size++;
		if (size > s->size && sieve_is_telling(at, size)) {
			best = at;
			s->size = size;
			s->word_from = (size_t)(at - expression);
		}
		at += size ? size : 1;
	}
	for (size_t i = 0; i < s->size; i++)
		s->word[i] = (char)(s->caseless ? tolower((unsigned char)best[i]) : best[i]);
	return best != NULL;
}

/*
 * Some characters of a string are printed as \n, \u00e9 and so on. The word may begin inside such
 * an escape, so only the rest must be in the bytes.
 */
static size_t size_of_escape(const char *word)
{
	const size_t digits = strspn(word + (*word == 'u'), "0123456789abcdefABCDEF");
	const size_t most = digits < 4 ? digits : 4;

	if (*word == 'u')
		return 1 + most;
	return most ? most : strchr("tnr", *word) != NULL;
}

static unsigned sieve_rarity(char c)
{
	return strchr("etaoinsrhldcu", c) ? 1 : isalpha((unsigned char)c) ? 2 : 3;
}

static void choose_triple(struct sieve *s)
{
	unsigned most = 0;

	for (size_t i = s->text_from; i + 3 <= s->size; i++) {
		const unsigned now = sieve_rarity(s->word[i]) + sieve_rarity(s->word[i + 1]) +
		                     sieve_rarity(s->word[i + 2]);

		if (now > most) {
			most = now;
			s->triple = i;
		}
	}
}

/* ---- lanes ---- */

static void allow(struct sieve *s, int lane, int place, uint8_t byte)
{
	const uint8_t bit = (uint8_t)(1 << lane % LANES_APART);

	s->lanes[byte] |= (uint64_t)1 << (place * LANE_SHIFT + lane);
	s->low[place][byte & 15] |= bit;
	s->high[place][byte >> 4] |= bit;
}

static void allow_bytes(struct sieve *s, int lane, const uint8_t *bytes)
{
	for (int i = 0; i < 3; i++)
		allow(s, lane, i, bytes[i]);
}

static void allow_text(struct sieve *s)
{
	for (int i = 0; i < 3; i++) {
		const char c = s->word[s->triple + (size_t)i];

		allow(s, LANE_TEXT, i, (uint8_t)c);
		if (s->caseless)
			allow(s, LANE_TEXT, i, (uint8_t)toupper((unsigned char)c));
	}
}

static bool fits_digit(const struct sieve *s, size_t at, unsigned value)
{
	const char c = s->word[at];

	return uuid_digit(c) == (int)value ||
	       (s->caseless && uuid_digit((char)toupper((unsigned char)c)) == (int)value);
}

/* Returns the position of a base64 digit of the word, in bits from the first byte of its lane. */
static int bit_of_digit(int phase, size_t at)
{
	const int first_byte = (phase * DIGIT_BITS + 7) / 8;

	return (phase + (int)at) * DIGIT_BITS - first_byte * 8;
}

/* True if a base64 digit and a byte agree in the bits that they share. */
static bool agrees(unsigned digit, int from, unsigned byte)
{
	const int shift = 16 - DIGIT_BITS - from;
	const unsigned shared = 63u << shift & 0xff00;

	return (digit << shift & shared) == (byte << 8 & shared);
}

static bool fits_byte(const struct sieve *s, int phase, int place, unsigned byte)
{
	for (size_t i = 0; i < s->size; i++) {
		const int from = bit_of_digit(phase, i) - place * 8;
		const char c = s->word[i];

		if (from <= -DIGIT_BITS || from >= 8 || agrees((unsigned)uuid_digit(c), from, byte))
			continue;
		if (!s->caseless ||
		    !agrees((unsigned)uuid_digit((char)toupper((unsigned char)c)), from, byte))
			return false;
	}
	return true;
}

static void allow_ids(struct sieve *s)
{
	for (int phase = 0; phase < PHASES; phase++)
		for (int place = 0; place < 3; place++)
			for (unsigned byte = 0; byte <= UINT8_MAX; byte++)
				if (fits_byte(s, phase, place, byte))
					allow(s, phase, place, (uint8_t)byte);
}

/* Without case, PCRE2 also matches the long s for s and the kelvin sign for k, here in UTF-8. */
static const char long_s[] = "\xc5\xbf", kelvin[] = "\xe2\x84\xaa";

static void allow_folded(struct sieve *s)
{
	if (s->caseless && memchr(s->word, 's', s->size)) {
		allow(s, LANE_LONG_S, 0, (uint8_t)long_s[0]);
		allow(s, LANE_LONG_S, 1, (uint8_t)long_s[1]);
		for (unsigned byte = 0; byte <= UINT8_MAX; byte++)
			allow(s, LANE_LONG_S, 2, (uint8_t)byte);
	}
	if (s->caseless && memchr(s->word, 'k', s->size))
		allow_bytes(s, LANE_KELVIN, (const uint8_t *)kelvin);
}

/* ---- names of topics ---- */

/* The size, frame version and type of a record that removes an ACL. Its text comes from another record. */
static const uint8_t removed_acl[] = { 2 * 20, 1, KMETA_REMOVE_ACCESS_CONTROL_ENTRY_RECORD };

static bool word_is_at(const struct sieve *s, const uint8_t *bytes, size_t from, size_t size)
{
	for (size_t i = 0; i < size; i++)
		if ((s->caseless ? tolower(bytes[i]) : bytes[i]) != (uint8_t)s->word[from + i])
			return false;
	return true;
}

/* True if each byte of a name is printed as it is, and each byte of an expression matches one of them. */
static bool can_overlap(struct kmeta_bytes expression, struct kmeta_bytes name)
{
	for (size_t i = 0; i < expression.size; i++)
		if (expression.data[i] >= 0x80)
			return false;
	for (size_t i = 0; i < name.size; i++)
		if (!is_word_character((char)name.data[i]) && name.data[i] != '.')
			return false;
	return true;
}

/* Lays the expression over a name that has the word at this place, and compares where they overlap. */
static bool overlap_fits(const struct sieve *s, struct kmeta_bytes expression,
                         struct kmeta_bytes name, size_t at)
{
	const size_t before = at < s->word_from ? at : s->word_from;

	for (size_t i = at - before, j = s->word_from - before;
	     i < name.size && j < expression.size; i++, j++) {
		const uint8_t have = name.data[i], wanted = expression.data[j];

		if (wanted != '.' && have != wanted &&
		    !(s->caseless && tolower(have) == tolower(wanted)))
			return false;
	}
	return true;
}

/* True if a match may have its word in this name when printed, which may differ from its bytes. */
static bool name_may_hold(const struct sieve *s, struct kmeta_bytes expression,
                          struct kmeta_bytes name)
{
	for (size_t i = 0; i < name.size; i++)
		if (name.data[i] <= ' ' || name.data[i] >= 0x7f || name.data[i] == '\\')
			return true;
	for (size_t i = 0; i + s->size <= name.size; i++)
		if (word_is_at(s, name.data + i, 0, s->size) &&
		    (overlap_fits(s, expression, name, i) || !can_overlap(expression, name)))
			return true;
	return false;
}

/* Returns false if there are too many such topics for the sieve to be useful. */
static bool take_topics(struct sieve *s, struct kmeta_bytes expression,
                        const struct kmeta_topics *topics)
{
	struct kmeta_bytes id, name;
	size_t at = 0;

	while (kmeta_topics_next(topics, &at, &id, &name)) {
		if (!name_may_hold(s, expression, name))
			continue;
		if (s->ids_count == SIEVE_IDS)
			return false;
		allow_bytes(s, LANE_IDS + (int)s->ids_count, id.data);
		memcpy(s->ids[s->ids_count++], id.data, ID_SIZE);
	}
	return true;
}

bool sieve_make(struct sieve *sieve, const char *expression, bool caseless,
                struct kmeta_timeline *timeline)
{
	bool good;

	*sieve = (struct sieve){ .caseless = caseless };
	if (!sieve_take_word(sieve, expression) || kmeta_text_has_word(sieve->word))
		return false;
	sieve->text_from = size_of_escape(sieve->word);
	if (sieve->text_from + 3 > sieve->size)
		return false;
	choose_triple(sieve);
	allow_text(sieve);
	allow_ids(sieve);
	allow_folded(sieve);
	allow_bytes(sieve, LANE_REMOVED_ACL, removed_acl);
	good = take_topics(sieve, bytes_of(expression), kmeta_timeline_lock_topics(timeline));
	kmeta_timeline_unlock_topics(timeline);
	return good;
}

/* ---- the bytes ---- */

static bool has_text(const struct sieve *s, struct kmeta_bytes bytes, size_t at)
{
	const size_t before = s->triple - s->text_from, size = s->size - s->text_from;

	return at >= before && at - before + size <= bytes.size &&
	       word_is_at(s, bytes.data + at - before, s->text_from, size);
}

static bool has_folded_from(const struct sieve *s, struct kmeta_bytes bytes, size_t at)
{
	for (size_t i = s->text_from; i < s->size; i++) {
		const char *folded = s->word[i] == 's' ? long_s : s->word[i] == 'k' ? kelvin : "";
		const size_t size = strlen(folded);

		if (at < bytes.size && tolower(bytes.data[at]) == s->word[i])
			at++;
		else if (size && at + size <= bytes.size && !memcmp(bytes.data + at, folded, size))
			at += size;
		else
			return false;
	}
	return true;
}

/* Checks for the word with such letters, which are longer in UTF-8, around this position. */
static bool has_folded(const struct sieve *s, struct kmeta_bytes bytes, size_t at)
{
	const size_t most = (sizeof(kelvin) - 1) * s->size;

	for (size_t before = 0; before <= most && before <= at; before++)
		if (has_folded_from(s, bytes, at - before))
			return true;
	return false;
}

static bool has_digits(const struct sieve *s, struct kmeta_bytes bytes, size_t at, int phase)
{
	for (size_t i = 0; i < s->size; i++) {
		const int64_t bit = (int64_t)at * 8 + bit_of_digit(phase, i);
		const int shift = 16 - DIGIT_BITS - (int)(bit % 8);
		const size_t byte = (size_t)(bit / 8);
		unsigned first, second;

		if (bit < 0 || byte >= bytes.size)
			return false;
		first = (unsigned)bytes.data[byte] << 8;
		second = byte + 1 < bytes.size ? bytes.data[byte + 1] : 0;
		/* The last digit of an id is padded with zeros. */
		if (!fits_digit(s, i, (first | second) >> shift & 63) &&
		    !(i + 1 == s->size && fits_digit(s, i, first >> shift & 63)))
			return false;
	}
	return true;
}

static bool fits_closely(const struct sieve *s, struct kmeta_bytes bytes, size_t at, uint64_t lanes)
{
	for (int phase = 0; phase < PHASES; phase++)
		if (lanes >> phase & 1 && has_digits(s, bytes, at, phase))
			return true;
	if (lanes >> LANE_REMOVED_ACL & 1)
		return true;
	if (lanes >> LANE_TEXT & 1 && has_text(s, bytes, at))
		return true;
	if (lanes >> LANE_LONG_S & 3 && has_folded(s, bytes, at))
		return true;
	for (size_t i = 0; i < s->ids_count; i++)
		if (lanes >> (LANE_IDS + i) & 1 && at + ID_SIZE <= bytes.size &&
		    !memcmp(bytes.data + at, s->ids[i], ID_SIZE))
			return true;
	return false;
}

/* Returns the lanes that fit three bytes in a row. */
static inline uint64_t lanes_of(uint64_t first, uint64_t second, uint64_t third)
{
	return first & second >> LANE_SHIFT & third >> (2 * LANE_SHIFT);
}

static bool block_may_hold(const struct sieve *s, struct kmeta_bytes bytes, size_t from, size_t end)
{
	for (size_t at = from; at < end; at++) {
		const uint8_t *three = bytes.data + at;
		const uint64_t lanes =
			lanes_of(s->lanes[three[0]], s->lanes[three[1]], s->lanes[three[2]]);

		if (lanes && fits_closely(s, bytes, at, lanes))
			return true;
	}
	return false;
}

/* ---- sixteen positions at once: a quick test by the two halves of each byte ---- */

#if defined(__GNUC__) && !defined(__clang__)

typedef uint8_t block __attribute__((vector_size(BLOCK)));

#ifdef __x86_64__
#define SHUFFLES    __attribute__((target("ssse3")))
#define CAN_SHUFFLE __builtin_cpu_supports("ssse3")
#else
#define SHUFFLES
#define CAN_SHUFFLE true
#endif

static inline block block_at(const uint8_t *at)
{
	block bytes;

	memcpy(&bytes, at, sizeof(bytes));
	return bytes;
}

SHUFFLES static size_t next_fitting_block(const struct sieve *s, const uint8_t *bytes, size_t from,
                                          size_t last)
{
	block low[SIEVE_PLACES], high[SIEVE_PLACES];

	memcpy(low, s->low, sizeof(low));
	memcpy(high, s->high, sizeof(high));
	for (; from + BLOCK <= last; from += BLOCK) {
		block fits = ~(block){ 0 };
		uint64_t any[2];

		for (size_t place = 0; place < SIEVE_PLACES; place++) {
			const block now = block_at(bytes + from + place);

			fits &= __builtin_shuffle(low[place], now & 15) &
			        __builtin_shuffle(high[place], now >> 4);
		}
		memcpy(any, &fits, sizeof(any));
		if (any[0] | any[1])
			return from;
	}
	return from;
}

#else

#define CAN_SHUFFLE false

static size_t next_fitting_block(const struct sieve *s, const uint8_t *bytes, size_t from,
                                 size_t last)
{
	(void)s, (void)bytes, (void)last;
	return from;
}

#endif

bool sieve_may_hold(const struct sieve *s, struct kmeta_bytes bytes)
{
	const size_t last = bytes.size < SIEVE_PLACES ? 0 : bytes.size - (SIEVE_PLACES - 1);
	const bool can_shuffle = CAN_SHUFFLE;
	size_t from = 0;

	while (from < last) {
		size_t end;

		if (can_shuffle)
			from = next_fitting_block(s, bytes.data, from, last);
		end = from + BLOCK < last ? from + BLOCK : last;
		if (block_may_hold(s, bytes, from, end))
			return true;
		from = end;
	}
	return false;
}

/* The lane of removed ACLs begins with the byte before the value, which is its size. */
bool sieve_may_hold_record(const struct sieve *s, const struct kmeta_record *record)
{
	const struct kmeta_bytes value = record->value;

	return record->key.data || record->header_count || !value.data ||
	       sieve_may_hold(s, (struct kmeta_bytes){ value.data - 1, value.size + 1 });
}
