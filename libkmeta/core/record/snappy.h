/* SPDX-License-Identifier: Apache-2.0 */
/*
 * snappy.h: loads libsnappy when the first batch needs it. Linking it would double the time that a
 * command takes to start, since it needs the C++ runtime.
 */
#ifndef KMETA_RECORD_SNAPPY_H
#define KMETA_RECORD_SNAPPY_H

#include <snappy-c.h>

#include "kmeta/base.h"

/* clang-format off */
#define SNAPPY_CALLS(X) \
	X(uncompressed_length) X(validate_compressed_buffer) X(uncompress) X(max_compressed_length) X(compress)
/* clang-format on */

/* NOLINTNEXTLINE(bugprone-macro-parentheses): it declares a member */
#define SNAPPY_MEMBER(name) __typeof__(snappy_##name) *name;

struct snappy {
	SNAPPY_CALLS(SNAPPY_MEMBER)
};

/* FAILED with BAD_CODEC: the library is not installed here. */
KMETA_CHECKED enum kmeta_status snappy_find(struct snappy *snappy, struct kmeta_finding *why);

#endif
