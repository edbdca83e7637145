/* SPDX-License-Identifier: Apache-2.0 */
/* offset_set.h: a bit for each offset of a range. */
#ifndef KMETA_BASE_OFFSET_SET_H
#define KMETA_BASE_OFFSET_SET_H

#include <stdbool.h>
#include <stdint.h>

/* Zeros are an empty set with an empty range. */
struct offset_set {
	uint8_t *bits;
	uint64_t first, count;
};

static inline bool offset_set_has(const struct offset_set *set, int64_t offset)
{
	const uint64_t number = (uint64_t)offset - set->first;

	return number < set->count && set->bits[number / 8] >> number % 8 & 1;
}

/* False: the offset is outside the range. */
static inline bool offset_set_add(struct offset_set *set, int64_t offset)
{
	const uint64_t number = (uint64_t)offset - set->first;

	if (number < set->count)
		set->bits[number / 8] |= (uint8_t)(1u << number % 8);
	return number < set->count;
}

#endif
