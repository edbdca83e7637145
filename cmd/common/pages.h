/* SPDX-License-Identifier: Apache-2.0 */
/* pages.h: the pages of docs/ that kmeta help shows. The build writes them as C, so that the program alone has them. */
#ifndef COMMON_PAGES_H
#define COMMON_PAGES_H

#include <stddef.h>

struct help_page {
	const char *name;         /* NULL after the last page */
	const char *const *lines; /* NULL after the last line */
};

extern const struct help_page help_pages[];

#endif
