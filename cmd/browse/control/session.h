/* SPDX-License-Identifier: Apache-2.0 */
/* session.h: saves marks, filter, place and open view in a file on request. */
#ifndef BROWSE_SESSION_H
#define BROWSE_SESSION_H

#include "browser.h"

/* Runs "save NAME" or "load NAME", and shows the result as a message. */
void session_command(struct browser *b, const char *text);

/*
 * Appends the path of a session, NUL-terminated: a name without a slash is in the user's own
 * directory.
 */
bool session_path(struct kmeta_buffer *path, const char *name);

#endif
