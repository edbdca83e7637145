/* SPDX-License-Identifier: Apache-2.0 */
/* hex.h: prints the bytes of records and batch headers, with secrets masked. */
#ifndef KMETA_PRINT_HEX_H
#define KMETA_PRINT_HEX_H

#include "kmeta/print.h"

/* Append whole lines, each of which begins with "#". "flags" are KMETA_SHOW_ bits. */
void hex_record_text(struct kmeta_buffer *out, const struct kmeta_line *line, unsigned flags);
void hex_header_text(struct kmeta_buffer *out, struct kmeta_bytes header, int64_t position,
                     unsigned flags);

/* Appends members to a JSON object, each after a comma. "header" counts with KMETA_SHOW_BATCH. */
void hex_record_json(struct kmeta_buffer *out, const struct kmeta_line *line,
                     struct kmeta_bytes header, unsigned flags);

#endif
