/* SPDX-License-Identifier: Apache-2.0 */
/* find_names.h: finds the long names of topics, principals and clients in a printed line. */
#ifndef BROWSE_TERM_FIND_NAMES_H
#define BROWSE_TERM_FIND_NAMES_H

#include <kmeta.h>

enum { NAMES_IN_LINE = 8 };

/* Parts of the line, from left to right. */
struct line_names {
	struct kmeta_bytes at[NAMES_IN_LINE];
	size_t count;
};

/* The line may have colour sequences. Known config keys, values and file names are no names. */
struct line_names find_long_names(struct kmeta_bytes line);

#endif
