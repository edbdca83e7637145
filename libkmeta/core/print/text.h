/* SPDX-License-Identifier: Apache-2.0 */
/* text.h: prints the parts of a text line, in this order. */
#ifndef KMETA_PRINT_TEXT_H
#define KMETA_PRINT_TEXT_H

#include "kmeta/print.h"

/*
 * A rewound state, and a text dump of payloads alone, have neither a time nor an epoch. This replaces
 * the digits from "start" on by question marks, so that the time keeps its width.
 */
void text_mask_unknown_time(struct kmeta_buffer *out, size_t start, int64_t timestamp,
                            int32_t epoch);

void text_offset(struct kmeta_buffer *out, int64_t offset);
void text_moment(struct kmeta_buffer *out, struct kmeta_text *text, int64_t timestamp,
                 int32_t epoch, unsigned flags);
void text_type(struct kmeta_buffer *out, const struct kmeta_schema *schema, unsigned flags);

/* Appends the end of a span: 19:59:30, or 12-09 19:59 if it began on another day. */
void text_later_time(struct kmeta_buffer *out, int64_t first, int64_t last, unsigned flags);

/* As kmeta_text_fold(), with the time of the last record unless that is -1. */
void text_fold_until(struct kmeta_buffer *out, struct kmeta_text *text,
                     const struct kmeta_fold *fold, int64_t last_time, unsigned flags);

#endif
