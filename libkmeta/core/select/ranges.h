/* SPDX-License-Identifier: Apache-2.0 */
/* ranges.h: looks for a number in the ranges of a filter. */
#ifndef KMETA_SELECT_RANGES_H
#define KMETA_SELECT_RANGES_H

#include "core/select/filter.h"

/* No range means every number. */
static inline bool in_ranges(const struct ranges *ranges, int64_t value)
{
	for (size_t i = 0; i < ranges->count; i++)
		if (value >= ranges->at[i].first && value <= ranges->at[i].last)
			return true;
	return !ranges->count;
}

#endif
