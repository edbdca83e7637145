/* SPDX-License-Identifier: Apache-2.0 */
/* port.c: those calls of base/port.h that the commands of the page use. */
#include "core/base/port.h"

#include <stdlib.h>

#include "lacking.h"

size_t port_processors(void)
{
	return 1;
}

void port_advise_large_pages(void *at, size_t size)
{
	(void)at;
	(void)size;
}

/* The C library has no qsort_r(), and the program has only one thread. */
static port_compare *sort_compare;
static void *sort_context;

static int compare_with_kept_context(const void *a, const void *b)
{
	return sort_compare(a, b, sort_context);
}

void port_sort(void *items, size_t count, size_t size, port_compare *compare, void *context)
{
	sort_compare = compare;
	sort_context = context;
	qsort(items, count, size, compare_with_kept_context);
}

bool port_own_path(char *path, size_t room)
{
	return LACKING(path, room) == 0;
}

int port_pipe(int ends[2], int flags)
{
	return LACKING(ends, flags);
}

int port_sync(int fd)
{
	return page_fail(EROFS, fd);
}

int port_rename_to_new(const char *from, const char *to)
{
	return page_fail(EROFS, from, to);
}
