/* SPDX-License-Identifier: Apache-2.0 */
/* scalar.h: prints strings, bytes, uuids and doubles as in Kafka's JSON. */
#ifndef KMETA_PRINT_SCALAR_H
#define KMETA_PRINT_SCALAR_H

#include "base/buffer.h"
#include "base/chars.h"
#include "kmeta/print.h"

/* Appends a quoted JSON string. Bytes that are not UTF-8 become U+FFFD, as in Java. */
void scalar_string(struct kmeta_buffer *out, struct kmeta_bytes text);

/* Appends text without quotes and escapes. */
void scalar_utf8(struct kmeta_buffer *out, struct kmeta_bytes text);

/*
 * True if every printer writes the text unchanged: it is ASCII without blanks, control characters,
 * quotes and backslashes.
 */
bool scalar_is_simple(struct kmeta_bytes text);

/* Appends a double like Double.toString() of JDK 17, without quotes. */
void scalar_double(struct kmeta_buffer *out, double value);

/* The size of a printed uuid. */
enum { UUID_TEXT = 22 };

/* Writes a uuid as Kafka prints it, in URL-safe base64 without padding, and returns its end. */
char *uuid_print(char *at, const uint8_t uuid[16]);

static inline char *uuid_print_quoted(char *at, const uint8_t *uuid)
{
	*at = '"';
	at = uuid_print(at + 1, uuid);
	*at = '"';
	return at + 1;
}

/* Returns the six bits of one of its characters. -1: it is none. */
int uuid_digit(char c);

/* Parses a uuid in that form. False: the text is no uuid. */
bool uuid_parse(const char *text, size_t size, uint8_t uuid[16]);

/* The same for a file that Kafka reads: Java takes padding, and ignores the last four bits. */
bool uuid_parse_as_java(const char *text, size_t size, uint8_t uuid[16]);

#endif
