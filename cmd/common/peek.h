/* SPDX-License-Identifier: Apache-2.0 */
/* peek.h: tells whether a file or a pipe has an archive, without taking bytes from its reader. */
#ifndef COMMON_PEEK_H
#define COMMON_PEEK_H

#include <kmeta.h>

/*
 * OK: it may be an archive. END: it is none, has the name of a segment or checkpoint, or cannot be
 * looked into, as a terminal or a FIFO with a name. FAILED: a pipe has lost bytes.
 */
enum kmeta_status peek_for_archive(const char *path, struct kmeta_finding *why);

#endif
