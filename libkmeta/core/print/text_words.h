/* SPDX-License-Identifier: Apache-2.0 */
/*
 * text_words.h: the words that text output uses for numbers, for reserved ids, and at the start of
 * a line.
 */
#ifndef KMETA_PRINT_TEXT_WORDS_H
#define KMETA_PRINT_TEXT_WORDS_H

#include "core/base/buffer.h"
#include "core/base/wire.h"
#include "core/print/scalar.h"

/*
 * Return the lead: how the line of a record begins, or an element of the array with this name.
 * Names of fields are in braces. NULL: there is none.
 */
const char *text_lead(const struct kmeta_schema *schema);
const char *text_lead_of(const char *name);

/*
 * Return the words for the numbers of a field (NULL: none), and the word for one number (NULL:
 * none).
 */
struct text_words;
const struct text_words *text_words(const char *record, const char *field);
const char *text_word_of(const struct text_words *words, int64_t value);

/* Does both at once. Numbers above HIGHEST_WORD have no word. */
enum { HIGHEST_WORD = 32 };
const char *text_word(const char *record, const char *field, int64_t value);

/* Returns the words that a field has in any record, by their number from 0. NULL: there are no more. */
const char *text_word_at(const char *field, size_t number);

/* The word for a directory id that Kafka reserves, or NULL. */
const char *text_directory(const uint8_t *id);

/*
 * Writes an array of int32 or, with "are_ids", of uuids: [11,12]. Needs room for TEXT_ID bytes for
 * each element, and two for the brackets. Returns the end.
 */
enum { TEXT_ID = UUID_TEXT + 1 };

static inline char *text_elements(char *at, bool are_ids, struct kmeta_bytes elements)
{
	const uint8_t *from = elements.data, *const end = from + elements.size;

	*at++ = '[';
	for (; from < end; from += are_ids ? 16 : 4) {
		const char *word = are_ids ? text_directory(from) : NULL;

		if (word)
			at = stpcpy(at, word);
		else
			at = are_ids ? uuid_print(at, from)
			             : digits_small(at, (int32_t)wire_get32(from));
		*at++ = ',';
	}
	at -= elements.size != 0;
	*at = ']';
	return at + 1;
}

/*
 * True if one of these words, or of those for directories, has a part of this text. "words" may be
 * NULL.
 */
bool text_words_hold(const struct text_words *words, struct kmeta_bytes part);

/* True if any word for a value or in a lead has this part, in upper or lower case. */
bool text_any_word_holds(const char *part);

#endif
