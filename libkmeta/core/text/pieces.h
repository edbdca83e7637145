/* SPDX-License-Identifier: Apache-2.0 */
/* pieces.h: reads a text as people save it, and splits it into lines and JSON objects. */
#ifndef KMETA_TEXT_PIECES_H
#define KMETA_TEXT_PIECES_H

#include "core/log/stream.h"

/* The longest line or object. kmeta(7) states it. */
enum { PIECE_LIMIT = 16 << 20 };

enum text_encoding { ENCODING_UTF8, ENCODING_UTF16_LITTLE, ENCODING_UTF16_BIG };

struct pieces {
	struct stream stream;
	enum text_encoding encoding;
	struct kmeta_buffer text; /* in UTF-8; the next piece is at or after "at" */
	size_t at;
	bool is_mixed;           /* a part has another encoding */
	bool is_in_array;        /* its closing bracket is still to come */
	int64_t line, next_line; /* where the last piece begins, and ends */
};

/* The caller closes "p", even if the call fails. */
KMETA_CHECKED enum kmeta_status pieces_open(struct pieces *p, const char *path,
                                            struct kmeta_finding *why);
void pieces_close(struct pieces *p);

/*
 * Returns an object, which begins with "{", or else the rest of a line. It is valid until the next
 * call. The brackets and commas of an array around objects are left out.
 */
KMETA_CHECKED enum kmeta_status pieces_next(struct pieces *p, struct kmeta_bytes *piece,
                                            struct kmeta_finding *why);

/* True if not even a newline follows the last piece. */
static inline bool pieces_end_mid_line(const struct pieces *p)
{
	return p->at == p->text.size;
}

enum text_encoding text_encoding_of(struct kmeta_bytes start);

/* True if the bytes have a record in UTF-16 where UTF-8 is expected, or the reverse. */
bool text_has_other_encoding(struct kmeta_bytes bytes, enum text_encoding encoding);

/* Appends the whole characters as UTF-8, and returns how many bytes they had. */
size_t text_decode(struct kmeta_buffer *out, struct kmeta_bytes bytes, enum text_encoding encoding);

#endif
