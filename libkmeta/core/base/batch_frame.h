/* SPDX-License-Identifier: Apache-2.0 */
/* batch_frame.h: reads what is needed to step from one record batch to the next. */
#ifndef KMETA_BASE_BATCH_FRAME_H
#define KMETA_BASE_BATCH_FRAME_H

#include "core/base/wire.h"

/* The size of a header with magic 2, and how many of its bytes the length field does not count. */
enum { BATCH_HEADER = 61, BATCH_OVERHEAD = 12 };

/* The size of an uncompressed record without key, value and headers. */
enum { SMALLEST_RECORD = 7 };

/* "header" has BATCH_HEADER bytes. The size is as claimed, and may be negative. */
static inline int64_t batch_frame_size(const uint8_t *header)
{
	return (int64_t)(int32_t)wire_get32(header + 8) + BATCH_OVERHEAD;
}

static inline uint16_t batch_frame_attributes(const uint8_t *header)
{
	return wire_get16(header + 21);
}

#endif
