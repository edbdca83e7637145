/* SPDX-License-Identifier: Apache-2.0 */
/* session.h: saves marks, filter, place and open view in a file on request. */
#ifndef BROWSE_SESSION_H
#define BROWSE_SESSION_H

#include "browser.h"

/* Runs "save NAME" or "load NAME", and shows the result as a message. */
void session_command(struct browser *b, const char *text);

/* Returns a path that the caller frees, or NULL. A name without a slash is in the user's directory. */
char *session_path(const char *name);

#endif
