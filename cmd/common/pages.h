/* SPDX-License-Identifier: Apache-2.0 */
/* pages.h: the guides and manuals that kmeta help shows. The build writes them as C, so that the program alone has them. */
#ifndef COMMON_PAGES_H
#define COMMON_PAGES_H

#include <stddef.h>

struct help_page {
	const char *name;         /* NULL after the last page */
	const char *const *lines; /* each has one or more; NULL after the last */
};

extern const struct help_page help_pages[];

/* Named as their files, such as "kmeta-dump.1". */
extern const struct help_page help_manuals[];

#endif
