/* SPDX-License-Identifier: Apache-2.0 */
/* pages.h: the guides and manuals that kmeta help shows. They are embedded, so that the program alone has them. */
#ifndef HELP_PAGES_H
#define HELP_PAGES_H

struct help_page {
	const char *name; /* empty after the last page */
	const char *text;
};

[[nodiscard]] struct help_page help_first_guide(void);

/* Manuals are named as their files, such as "kmeta-dump.1". */
[[nodiscard]] struct help_page help_first_manual(void);

[[nodiscard]] struct help_page help_next_page(struct help_page page);

#endif
