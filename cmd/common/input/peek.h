/* SPDX-License-Identifier: Apache-2.0 */
/* peek.h: tells whether a file or a pipe has an archive or a text, without taking bytes from its reader. */
#ifndef COMMON_PEEK_H
#define COMMON_PEEK_H

#include <kmeta.h>

#include "core/text/guess.h"

/*
 * It is neither if it has the name of a segment or checkpoint, or cannot be looked into, as a
 * terminal or a FIFO with a name. FAILED: a pipe has lost bytes.
 */
enum kmeta_status peek_into(const char *path, enum guess *guess, struct kmeta_finding *why);

/* True if a regular file begins with a dump in UTF-8, whatever its name is. */
bool peek_is_dump(const char *path);

/* FAILED: a pipe that was peeked into has ended for its reader because of a read error. */
KMETA_CHECKED enum kmeta_status peek_check_pipes(struct kmeta_finding *why);

#endif
