/* SPDX-License-Identifier: Apache-2.0 */
/* text_strings.h: prints strings that are safe to show in a terminal. */
#ifndef KMETA_PRINT_TEXT_STRINGS_H
#define KMETA_PRINT_TEXT_STRINGS_H

#include "core/base/buffer.h"

/* Appends a string, quoted and escaped if it could control the terminal or mislead the reader. */
void text_string(struct kmeta_buffer *out, struct kmeta_bytes text);

/*
 * True if no character of the text may control the terminal, or break or reverse the text around
 * it.
 */
bool text_is_tame(struct kmeta_bytes text);

#endif
