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

/* Appends text without quotes and escapes. */
void scalar_utf8(struct kmeta_buffer *out, struct kmeta_bytes text);

/* Appends a double like Double.toString() of JDK 17, without quotes. */
void scalar_double(struct kmeta_buffer *out, double value);

#endif
