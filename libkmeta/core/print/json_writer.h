/* SPDX-License-Identifier: Apache-2.0 */
/*
 * json_writer.h: writes JSON, and owns its commas, brackets and escapes.
 *
 * Each call appends a member of an object or, if "key" is NULL, an element of an array. The last byte of
 * the buffer shows whether a comma is due, so a buffer may be drained only between lines. An empty buffer
 * can collect members for member_json(). The printers of each record and partition have faster ways.
 */
#ifndef KMETA_PRINT_JSON_WRITER_H
#define KMETA_PRINT_JSON_WRITER_H

#include "core/base/buffer.h"

/* The statement or block after each writes the content, and must not leave by break, return or goto. */
#define IN_OBJECT(out, key) IN_BRACKETS(out, key, '{', "}", __LINE__)
#define IN_ARRAY(out, key)  IN_BRACKETS(out, key, '[', "]", __LINE__)
#define IN_JSON_LINE(out)   IN_BRACKETS(out, NULL, '{', "}\n", __LINE__)

#define IS_OPEN_AT(line) is_open_##line
#define IN_BRACKETS(out, key, open, close, line)                                      \
	for (bool IS_OPEN_AT(line) = (buffer_char(member_key(out, key), open), true); \
	     IS_OPEN_AT(line); IS_OPEN_AT(line) = (buffer_text(out, close), false))

/* Begins a member whose value another printer appends, and returns "out". */
struct kmeta_buffer *member_key(struct kmeta_buffer *out, const char *key);

void member_text(struct kmeta_buffer *out, const char *key, const char *text);
void member_bytes(struct kmeta_buffer *out, const char *key, struct kmeta_bytes text);
void member_number(struct kmeta_buffer *out, const char *key, int64_t number);
void member_count(struct kmeta_buffer *out, const char *key, size_t count);
void member_bool(struct kmeta_buffer *out, const char *key, bool value);
void member_null(struct kmeta_buffer *out, const char *key);
void member_ids(struct kmeta_buffer *out, const char *key, const int32_t *ids, size_t count);

/* Appends an array of the words in a text, which blanks separate. */
void member_words(struct kmeta_buffer *out, const char *key, const char *words);

/* Null stands for NULL, an empty text, or a negative number. */
void member_text_or_null(struct kmeta_buffer *out, const char *key, const char *text);
void member_number_or_null(struct kmeta_buffer *out, const char *key, int64_t number);

/* These append nothing for a negative number, which is unknown, for false, or for no bytes. */
void member_known(struct kmeta_buffer *out, const char *key, int64_t number);
void member_if_true(struct kmeta_buffer *out, const char *key, bool value);
void member_json(struct kmeta_buffer *out, const char *key, struct kmeta_bytes finished);

#endif
