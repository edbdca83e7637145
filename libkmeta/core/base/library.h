/* SPDX-License-Identifier: Apache-2.0 */
/* library.h: loads another library when a call needs it, so that other calls start without it. */
#ifndef KMETA_BASE_LIBRARY_H
#define KMETA_BASE_LIBRARY_H

#include <stdbool.h>

/*
 * Fills a struct that has one pointer for each name, in that order; NULL ends the names. The library
 * stays loaded for the next call. False: it is not installed, or lacks a name.
 */
bool library_load(const char *file, const char *const *names, void *pointers);

#endif
