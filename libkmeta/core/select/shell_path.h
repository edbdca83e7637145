/* SPDX-License-Identifier: Apache-2.0 */
/* shell_path.h: translates the paths of kafka-metadata-shell. */
#ifndef KMETA_SELECT_SHELL_PATH_H
#define KMETA_SELECT_SHELL_PATH_H

#include "kmeta/select.h"

/* True if a word can only be meant as such a path. */
bool shell_path_is(const char *word);

/* True if the words begin with one of its commands and such a path, as in: ls /image */
bool shell_path_follows_command(const char *const *words, size_t count);

/* Appends the path or glob that kmeta has for it. FAILED: it names no entity. */
KMETA_CHECKED enum kmeta_status shell_path_put(struct kmeta_buffer *out, const char *word,
                                               struct kmeta_finding *why);

#endif
