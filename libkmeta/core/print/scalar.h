/* SPDX-License-Identifier: Apache-2.0 */
/* scalar.h: prints strings, bytes and doubles as in Kafka's JSON. */
#ifndef KMETA_PRINT_SCALAR_H
#define KMETA_PRINT_SCALAR_H

#include "core/base/buffer.h"
#include "core/base/chars.h"
#include "core/base/uuid.h"
#include "kmeta/print.h"

/* Appends a quoted JSON string. Bytes that are not UTF-8 become U+FFFD, as in Java. */
void scalar_string(struct kmeta_buffer *out, struct kmeta_bytes text);

/* The same after a part of JSON, such as a brace and a key. */
void scalar_after(struct kmeta_buffer *out, const char *lead, struct kmeta_bytes text);

/* Appends text without quotes and escapes. */
void scalar_utf8(struct kmeta_buffer *out, struct kmeta_bytes text);

/* Appends a double like Double.toString() of JDK 17, without quotes. */
void scalar_double(struct kmeta_buffer *out, double value);

/* Append a comma and a member of a JSON object. Null stands for no text, or a negative number. */
void member_text(struct kmeta_buffer *out, const char *key, const char *text);
void member_text_or_null(struct kmeta_buffer *out, const char *key, const char *text);
void member_number_or_null(struct kmeta_buffer *out, const char *key, int64_t number);

/* Append a comma and a number. The second appends nothing for a negative one, which is unknown. */
void member_number(struct kmeta_buffer *out, const char *key, int64_t number);
void member_known(struct kmeta_buffer *out, const char *key, int64_t number);

#endif
