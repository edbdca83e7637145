/* SPDX-License-Identifier: Apache-2.0 */
/*
 * count.h: a count that unknown values may raise. It is a struct so that no format takes it: a text
 * gets it from here, with its mark.
 */
#ifndef KMETA_PRINT_COUNT_H
#define KMETA_PRINT_COUNT_H

#include "core/print/forms.h"

struct count {
	int64_t least;
	bool may_be_more;
};

static inline struct count count_sum(struct count a, struct count b)
{
	return (struct count){ a.least + b.least, a.may_be_more || b.may_be_more };
}

/* For a table: returns "12" if it is exact, and otherwise "12+", or "?" instead of "0+". */
struct form_text count_text(struct count count);

/* For a sentence: appends "1 partition is down" or "at least 12 partitions are down". */
void count_put(struct kmeta_buffer *out, struct count count, const char *one, const char *many);

#endif
