/* SPDX-License-Identifier: Apache-2.0 */
/* past.h: the input at prompts in earlier runs, in $XDG_STATE_HOME/kmeta/browse-history. */
#ifndef BROWSE_PAST_H
#define BROWSE_PAST_H

#include "../term/prompt.h"

/* Reads the file, if it can be read. */
void past_load(struct prompt *prompt);

/* Appends the last input to the file, if it can be written. */
void past_keep(const struct prompt *prompt);

#endif
