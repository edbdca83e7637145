/* SPDX-License-Identifier: Apache-2.0 */
/* words.c: the possible words for values of options, from the tables of the library. */
#include "words.h"

#include <stdio.h>
#include <string.h>

#include "core/record/kind.h"

static struct option_word word_of(const char *text, size_t size, const char *about)
{
	struct option_word word = { .about = about };

	snprintf(word.word, sizeof(word.word), "%.*s", (int)size, text);
	return word;
}

struct option_word words_word(const char *text, const char *about)
{
	return word_of(text ? text : "", text ? strlen(text) : 0, about);
}

/* The length of "3.2" in "3.2.3". */
static size_t minor_size(const char *release)
{
	const char *dot = strchr(release, '.');
	const char *second = dot ? strchr(dot + 1, '.') : NULL;

	return second ? (size_t)(second - release) : strlen(release);
}

struct option_word words_releases(size_t number)
{
	const char *name, *before = "";

	if (!number)
		return word_of("auto", 4, NULL);
	for (size_t i = 0; (name = kmeta_release_name(i)); i++) {
		const size_t size = minor_size(name);

		if (size == minor_size(before) && !strncmp(name, before, size))
			continue;
		before = name;
		if (!--number)
			return word_of(name, size, NULL);
	}
	return words_word(NULL, NULL);
}

struct option_word words_types(size_t number)
{
	for (int32_t i = 0; i < 2 * kmeta_types_end(); i++) {
		const char *name = kmeta_type_name(i >= kmeta_types_end(), i % kmeta_types_end());

		if (name && !number--)
			return word_of(name, kind_type_size(name), NULL);
	}
	return words_word(NULL, NULL);
}

struct option_word words_kinds(size_t number)
{
	return words_word(number < KMETA_ENTITY_KINDS
	                          ? kmeta_entity_kind_name((enum kmeta_entity_kind)number)
	                          : NULL,
	                  NULL);
}

int words_find_kind(const char *word, size_t size)
{
	const enum kmeta_entity_kind kind = kmeta_entity_kind_find(word, size);

	return kind < KMETA_ENTITY_KINDS ? (int)kind : -1;
}

/* Skips partitions, which have the same group as topics. */
struct option_word words_groups(size_t number)
{
	for (size_t i = 0; i < KMETA_ENTITY_KINDS; i++)
		if (i != KMETA_PARTITION && !number--)
			return words_word(kmeta_entity_kind_group((enum kmeta_entity_kind)i), NULL);
	return words_word(NULL, NULL);
}

struct option_word words_whens(size_t number)
{
	static const struct option_word words[] = { [WHEN_AUTO] = { "auto", "on a terminal" },
		                                    [WHEN_ALWAYS] = { "always", NULL },
		                                    [WHEN_NEVER] = { "never", NULL } };

	return number < sizeof(words) / sizeof(words[0]) ? words[number] : words_word(NULL, NULL);
}
