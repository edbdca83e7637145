/* SPDX-License-Identifier: Apache-2.0 */
/* quote.h: appends text so that it stays text: one function for each kind of reader. */
#ifndef KMETA_BASE_QUOTE_H
#define KMETA_BASE_QUOTE_H

#include "core/base/buffer.h"

/* For a terminal: what is not harmless becomes \x1b or \u202e. */
void quote_terminal(struct kmeta_buffer *out, struct kmeta_bytes text);

/* Formats one line, or a part of it. A line feed in a path becomes \x0a, so that it forges no other line. */
__attribute__((format(printf, 2, 3))) void quote_line(struct kmeta_buffer *out, const char *format,
                                                      ...);

/* For a shell: one word, which is also safe to show on a terminal. */
void quote_shell(struct kmeta_buffer *out, struct kmeta_bytes word);

/* The same after a text that needs no quotes, such as a blank or an option. */
void quote_after(struct kmeta_buffer *out, const char *lead, struct kmeta_bytes word);

/* The same for one expression, as in printf("%s", quote_path(path).at). "PATH" if it is too long. */
struct quoted_path {
	char at[400];
};
struct quoted_path quote_path(const char *path);

/* For a path in a sentence: also quotes what could be read as a word or a number, such as 'in'. */
void quote_name(struct kmeta_buffer *out, const char *path);
struct quoted_path quoted_name(const char *path);

/* Returns the position of the first of "marks" that is outside of quotes, or else the size. */
size_t quote_find(struct kmeta_bytes text, const char *marks);

/* For markdown, and so for a terminal too: as running text, and as a span of code. */
void quote_markdown(struct kmeta_buffer *out, struct kmeta_bytes text);
void quote_markdown_code(struct kmeta_buffer *out, struct kmeta_bytes text);

/* For a spreadsheet: true if it would run the text of a cell, unless an apostrophe comes first. */
bool quote_is_formula(struct kmeta_bytes cell);

/* Appends a list with a blank after each comma: a spreadsheet reads 101,102,103 as one number. */
void quote_list(struct kmeta_buffer *out, struct kmeta_bytes list);

/* Appends a cell of CSV, with quotes if RFC 4180 needs them, and with that apostrophe. */
enum {
	CSV_RAW = 1,    /* no apostrophe */
	CSV_BLANKS = 2, /* quotes for blanks and tabs too */
	CSV_LIST = 4    /* see quote_list() */
};
void quote_csv(struct kmeta_buffer *out, struct kmeta_bytes cell, unsigned flags);

/* Appends an embedded script without its header, which is about the source file. */
void quote_script_body(struct kmeta_buffer *out, struct kmeta_bytes script);

/* Appends an address for a printed command. A pipe cannot be read again, so it becomes "$LOG". */
static inline void quote_address(struct kmeta_buffer *out, const char *address)
{
	const bool is_input = *address == '-' && (!address[1] || address[1] == '@');

	if (is_input || strstr(address, "/dev/fd/") == address ||
	    strstr(address, "/dev/stdin") == address)
		buffer_text(out, "\"$LOG\"");
	else
		quote_shell(out, bytes_of(address));
}

#endif
