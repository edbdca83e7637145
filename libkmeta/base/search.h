/* SPDX-License-Identifier: Apache-2.0 */
/* search.h: bisects an array of structs that is sorted by a member of type int64_t. */
#ifndef KMETA_BASE_SEARCH_H
#define KMETA_BASE_SEARCH_H

#include "kmeta/base.h"

static inline size_t count_up_to(const void *keys, size_t count, size_t step, int64_t most)
{
	size_t low = 0;

	while (low < count) {
		const size_t middle = low + (count - low) / 2;

		if (*(const int64_t *)((const char *)keys + middle * step) <= most)
			low = middle + 1;
		else
			count = middle;
	}
	return low;
}

/* The number of elements whose member is not above "most". */
#define COUNT_UP_TO(array, count, member, most) \
	((count) ? count_up_to(&(array)->member, count, sizeof(*(array)), most) : 0)

/* Compares for qsort(). "then" decides between equal numbers. */
static inline int order_by(int64_t a, int64_t b, int then)
{
	return a == b ? then : a < b ? -1 : 1;
}

#endif
