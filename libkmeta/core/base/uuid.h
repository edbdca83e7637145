/* SPDX-License-Identifier: Apache-2.0 */
/* uuid.h: prints and parses uuids in Kafka's form. */
#ifndef KMETA_BASE_UUID_H
#define KMETA_BASE_UUID_H

#include "kmeta/base.h"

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

/* The same for a topic ID that a person gives. librdkafka prints + and / in place of - and _. */
bool uuid_parse_typed(const char *text, size_t size, uint8_t uuid[16]);

/* The same for a file that Kafka reads: Java takes padding, and ignores the last four bits. */
bool uuid_parse_as_java(const char *text, size_t size, uint8_t uuid[16]);

#endif
