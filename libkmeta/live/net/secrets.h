/* SPDX-License-Identifier: Apache-2.0 */
/* secrets.h: holds secrets in memory that is overwritten after use. */
#ifndef KMETA_NET_SECRETS_H
#define KMETA_NET_SECRETS_H

#include "kmeta/base.h"

/* Overwrites a text and frees it; NULL is fine. */
void secret_free(char *text);

/* Reads a file of up to 4 MiB that may have secrets, and adds a NUL. */
KMETA_CHECKED enum kmeta_status secret_read(const char *path, char **text, size_t *size,
                                            struct kmeta_finding *why);

/* Overwrites bytes and frees them; NULL is fine. */
void secret_free_bytes(void *at, size_t size);

/* Appends to a buffer and leaves no copy behind when it grows. Free it with secret_free_bytes(). */
void secret_add(struct kmeta_buffer *out, const void *data, size_t size);

#endif
