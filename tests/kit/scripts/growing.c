/* SPDX-License-Identifier: Apache-2.0 */
/* growing.c: preloaded, it appends a byte to the file $GROWING before each call of stat(). */
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>

int stat(const char *path, void *status);

int stat(const char *path, void *status)
{
	int (*next)(const char *, void *) = dlsym(RTLD_NEXT, "stat");
	const char *growing = getenv("GROWING");
	FILE *file = growing ? fopen(growing, "ae") : NULL;

	if (file && (fputc('x', file) == EOF || fclose(file) != 0))
		abort();
	return next(path, status);
}
