/* SPDX-License-Identifier: Apache-2.0 */
/* words.h: the possible words for values of options, from the tables of the library. */
#ifndef COMMON_WORDS_H
#define COMMON_WORDS_H

#include <kmeta.h>
#include <stdbool.h>
#include <stddef.h>

struct option_word {
	char word[32];     /* empty after the last of a list */
	const char *about; /* its meaning; may be NULL */
};

/* Returns a word by its number. Empty after the last. */
typedef struct option_word option_words(size_t number);

option_words words_releases; /* auto, 2.8, 3.0, ... */
option_words words_types;    /* of records, without _RECORD; metadata, then control */
option_words words_kinds;    /* of entities: the bits of a set are 1 << enum kmeta_entity_kind */
option_words words_groups;   /* first words of paths of entities */
option_words words_whens;    /* enum when */

/* "text" NULL: the empty word that ends a list. */
struct option_word words_word(const char *text, const char *about);

/* Finds a word in other forms than in the list. Returns its number there, or -1. */
typedef int option_find(const char *word, size_t size);

option_find words_find_kind; /* kmeta_entity_kind_find() */

enum when { WHEN_AUTO, WHEN_ALWAYS, WHEN_NEVER };

#endif
