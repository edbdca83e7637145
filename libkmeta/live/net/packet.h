/* SPDX-License-Identifier: Apache-2.0 */
/* packet.h: writes and reads the encodings of Kafka's protocol (KIP-482). */
#ifndef KMETA_NET_PACKET_H
#define KMETA_NET_PACKET_H

#include "core/base/buffer.h"
#include "core/base/wire.h"

/* ---- writing ---- */

void packet_int8(struct kmeta_buffer *out, int8_t value);
void packet_int16(struct kmeta_buffer *out, int16_t value);
void packet_int32(struct kmeta_buffer *out, int32_t value);
void packet_int64(struct kmeta_buffer *out, int64_t value);

/* Append a compact string (NULL means null), compact bytes, and a string in the older format. */
void packet_string(struct kmeta_buffer *out, const char *text);
void packet_bytes(struct kmeta_buffer *out, struct kmeta_bytes bytes);
void packet_plain_string(struct kmeta_buffer *out, const char *text);

/* Appends the length of a compact array. The caller appends the elements. */
void packet_count(struct kmeta_buffer *out, uint32_t count);

/* Ends a struct without tagged fields. */
void packet_no_tags(struct kmeta_buffer *out);

/* ---- reading; after a failure all values are empty ---- */

/*
 * Reads the length of a compact array; null is 0. Fails if the rest is too short for so many
 * elements of at least "smallest" bytes.
 */
size_t packet_take_count(struct wire *w, size_t smallest);

/*
 * Reads the next tagged field. Begin with "left" from packet_take_tags(). False: there are no more.
 */
uint32_t packet_take_tags(struct wire *w);
bool packet_next_tag(struct wire *w, uint32_t *left, uint32_t *tag, struct wire *value);
void packet_skip_tags(struct wire *w);

/* Copies text from a server for a message, with question marks for all but printable ASCII. */
void packet_text(char *text, size_t size, struct kmeta_bytes bytes);

#endif
