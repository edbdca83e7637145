/* SPDX-License-Identifier: Apache-2.0 */
/* pipes.h: copies a pipe with a log, if the question needs a second pass. */
#ifndef COMMON_INPUT_PIPES_H
#define COMMON_INPUT_PIPES_H

#include "../command.h"

/* False also if the path is no pipe. Whatever one pass answers needs no temporary file. */
bool pipes_need_copy(const struct common *c, const char *path);

/* Puts the bytes of the pipe in the place of an empty directory. */
KMETA_CHECKED enum kmeta_status pipes_copy(const char *path, const char *place,
                                           struct kmeta_finding *why);

#endif
