/* SPDX-License-Identifier: Apache-2.0 */
/* pages.c: embeds the two files in which the build lists each page's name and text, each with a NUL after it. */
#include "pages.h"

#include <string.h>

static struct help_page help_page_at(const char *name)
{
	return (struct help_page){ name, name + strlen(name) + 1 };
}

struct help_page help_first_guide(void)
{
	static const unsigned char guides[] = {
#embed "guides.txt" suffix(, )
		'\0'
	};

	return help_page_at((const char *)guides);
}

struct help_page help_first_manual(void)
{
	static const unsigned char manuals[] = {
#embed "manuals.txt" suffix(, )
		'\0'
	};

	return help_page_at((const char *)manuals);
}

struct help_page help_next_page(struct help_page page)
{
	return help_page_at(page.text + strlen(page.text) + 1);
}
