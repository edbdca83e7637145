/* SPDX-License-Identifier: Apache-2.0 */
/* typed.h: reads lists and numbers as people type and paste them. */
#ifndef KMETA_BASE_TYPED_H
#define KMETA_BASE_TYPED_H

#include "core/base/buffer.h"

/* Returns a text without the blanks at its ends, also the invisible ones of web pages and chats. */
struct kmeta_bytes typed_trim(struct kmeta_bytes text);

/*
 * Takes the next item from a list with commas or line ends between its items. Drops blanks around
 * items, and empty items. False: there are no more.
 */
bool typed_item(struct kmeta_bytes *list, struct kmeta_bytes *item);

/*
 * Parses a decimal number, which may have a sign, and groups of three digits: 1,500, 1_500, 1'500,
 * 1 500, 1.500.000. False for anything else, also for 1.500, which may be a fraction.
 */
bool typed_number(struct kmeta_bytes text, int64_t *number);

/* Parses a text of only decimal digits. False: it is empty, has anything else, or is above "most". */
bool typed_digits(struct kmeta_bytes text, int64_t most, int64_t *number);

#endif
