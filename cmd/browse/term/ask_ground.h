/* SPDX-License-Identifier: Apache-2.0 */
/* ask_ground.h: asks a terminal which colour its background has. */
#ifndef BROWSE_TERM_ASK_GROUND_H
#define BROWSE_TERM_ASK_GROUND_H

#include "theme.h"

enum { TYPED_AHEAD = 64 };

/*
 * Returns light or dark, or AUTO if the terminal does not answer. "typed" gets the keys that the
 * user typed meanwhile, NUL-terminated.
 */
enum ground ask_ground(int terminal, char typed[TYPED_AHEAD]);

#endif
