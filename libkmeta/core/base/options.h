/* SPDX-License-Identifier: Apache-2.0 */
/*
 * options.h: copies the options of a caller that may be built with another release of the library.
 */
#ifndef KMETA_BASE_OPTIONS_H
#define KMETA_BASE_OPTIONS_H

#include "kmeta/base.h"

/*
 * Copies a struct of options, which begins with its own size in bytes, to "own" of "size" bytes.
 * Members that an older caller does not have become zero. BAD_ARGUMENT: the caller sets a member
 * that this release does not have. "given" NULL: all zero.
 *
 * A size of 0 stands for "size". A struct that grows must keep its present size for such callers.
 */
KMETA_CHECKED enum kmeta_status options_take(void *own, size_t size, const void *given,
                                             struct kmeta_finding *why);

#define OPTIONS_TAKE(own, given, why) options_take(&(own), sizeof(own), given, why)

#endif
