/* SPDX-License-Identifier: Apache-2.0 */
/* chars.h: reads and writes the characters of UTF-8. */
#ifndef KMETA_BASE_CHARS_H
#define KMETA_BASE_CHARS_H

#include "kmeta/base.h"

/*
 * Returns the size of the character at "at". *valid false: the size of the invalid bytes that
 * become one U+FFFD.
 */
size_t utf8_step(const uint8_t *at, size_t left, bool *valid);

/* Returns the first character of a text that is not empty, and removes it. -1: invalid bytes. */
int32_t utf8_take(struct kmeta_bytes *text);

/* True if the text is valid UTF-8. Java's readers fail on other bytes. */
bool utf8_is_valid(struct kmeta_bytes text);

/* Writes a character, and returns its size. */
enum { UTF8_MOST = 4 };
size_t utf8_put(char at[UTF8_MOST], int32_t character);

/* True for what looks like a blank or like nothing. Joiners do not count, since scripts need them. */
bool char_is_invisible(int32_t character);

/*
 * True if a character only shows itself. Others are invisible, or may control a terminal, or break or
 * reverse the text around them: controls, direction marks, line separators, and -1.
 */
bool char_is_harmless(int32_t character);

/* Returns how many bytes at the start of a text are harmless characters. */
size_t chars_harmless(struct kmeta_bytes text);

/* Returns how many bytes at the beginning are printable ASCII or line feeds, or some fewer. */
size_t chars_plain_lines(struct kmeta_bytes text);

/*
 * True if every printer writes the text unchanged: it is ASCII without blanks, control characters,
 * quotes and backslashes.
 */
bool scalar_is_simple(struct kmeta_bytes text);

/* Returns a text without blanks and controls at its ends, like Java's trim(). */
struct kmeta_bytes chars_trim(struct kmeta_bytes text);

#endif
