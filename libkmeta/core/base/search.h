/* SPDX-License-Identifier: Apache-2.0 */
/* search.h: bisects sorted arrays. */
#ifndef KMETA_BASE_SEARCH_H
#define KMETA_BASE_SEARCH_H

#include "kmeta/base.h"

/* Returns how many elements "order" puts before the key, which is its second argument. */
static inline size_t count_before(const void *key, const void *at, size_t count, size_t size,
                                  int (*order)(const void *element, const void *key))
{
	size_t low = 0;

	while (low < count) {
		const size_t middle = low + (count - low) / 2;

		if (order((const char *)at + middle * size, key) < 0)
			low = middle + 1;
		else
			count = middle;
	}
	return low;
}

static inline int order_up_to(const void *number, const void *most)
{
	return *(const int64_t *)number <= *(const int64_t *)most ? -1 : 1;
}

static inline size_t count_up_to(const void *keys, size_t count, size_t step, int64_t most)
{
	return count_before(&most, keys, count, step, order_up_to);
}

/* The number of elements whose member, an int64_t, is not above "most". */
#define COUNT_UP_TO(array, count, member, most) \
	((count) ? count_up_to(&(array)->member, count, sizeof(*(array)), most) : 0)

/* Compares for qsort(). "then" decides between equal numbers. */
static inline int order_by(int64_t a, int64_t b, int then)
{
	return a == b ? then : a < b ? -1 : 1;
}

#endif
