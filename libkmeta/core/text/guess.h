/* SPDX-License-Identifier: Apache-2.0 */
/* guess.h: tells by its first bytes whether a file has to be unpacked or converted before it can be read. */
#ifndef KMETA_TEXT_GUESS_H
#define KMETA_TEXT_GUESS_H

#include "kmeta/base.h"

enum guess { GUESS_NEITHER, GUESS_ARCHIVE, GUESS_TEXT, GUESS_NEEDS_MORE };

/* lz4 yields nothing before the end of its first block, which may have 4 MiB. */
enum { GUESS_MOST = 8 << 20 };

/* The bytes may be compressed. */
enum guess guess_by_bytes(struct kmeta_bytes start);

#endif
