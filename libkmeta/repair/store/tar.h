/* SPDX-License-Identifier: Apache-2.0 */
/*
 * tar.h: writes the headers of a POSIX tar archive. libarchive is optional, and a broker's host may
 * lack it.
 */
#ifndef KMETA_STORE_TAR_H
#define KMETA_STORE_TAR_H

#include <sys/stat.h>

#include "core/base/buffer.h"

/* Appends the header of a file or directory. Mode, owner, size and time are those of "st". */
void tar_put_header(struct kmeta_buffer *out, const char *name, const struct stat *st);

/* Appends what follows the content of a file with this size. */
void tar_put_padding(struct kmeta_buffer *out, int64_t size);
void tar_put_end(struct kmeta_buffer *out);

#endif
