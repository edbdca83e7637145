/* SPDX-License-Identifier: Apache-2.0 */
/* quote.h: appends text so that it stays text: one function for each kind of reader. */
#ifndef KMETA_BASE_QUOTE_H
#define KMETA_BASE_QUOTE_H

#include "base/buffer.h"

/* For a terminal: what is not harmless becomes \x1b or \u202e. */
void quote_terminal(struct kmeta_buffer *out, struct kmeta_bytes text);

/* For a shell: one word, which is also safe to show on a terminal. */
void quote_shell(struct kmeta_buffer *out, struct kmeta_bytes word);

/* The same for one expression, as in printf("%s", quote_path(path).at). "PATH" if it is too long. */
struct quoted_path {
	char at[400];
};
struct quoted_path quote_path(const char *path);

/* For markdown, and so for a terminal too: as running text, and as a span of code. */
void quote_markdown(struct kmeta_buffer *out, struct kmeta_bytes text);
void quote_markdown_code(struct kmeta_buffer *out, struct kmeta_bytes text);

/* For a spreadsheet: true if it would run the text of a cell, unless an apostrophe comes first. */
bool quote_is_formula(struct kmeta_bytes cell);

/* Returns what a printed command has in place of a pipe, which cannot be read again. NULL: it is none. */
static inline const char *quote_pipe(const char *address)
{
	const bool is_input = *address == '-' && (!address[1] || address[1] == '@');

	return is_input || strstr(address, "/dev/fd/") == address ||
	                       strstr(address, "/dev/stdin") == address
	               ? "\"$LOG\""
	               : NULL;
}

#endif
