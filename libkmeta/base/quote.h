/* SPDX-License-Identifier: Apache-2.0 */
/* quote.h: appends text so that it stays text: one function for each kind of reader. */
#ifndef KMETA_BASE_QUOTE_H
#define KMETA_BASE_QUOTE_H

#include "base/buffer.h"

/* For a terminal: what is not harmless becomes \x1b or \u202e. */
void quote_terminal(struct kmeta_buffer *out, struct kmeta_bytes text);

/* For a shell: one word, which is also safe to show on a terminal. */
void quote_shell(struct kmeta_buffer *out, struct kmeta_bytes word);

/* For a spreadsheet: true if it would run the text of a cell, unless an apostrophe comes first. */
bool quote_is_formula(struct kmeta_bytes cell);

#endif
