/* SPDX-License-Identifier: Apache-2.0 */
/* host.h: what scripts/process.js and the launcher of the wheel offer beside the calls of WASI. */
#ifndef PAGE_HOST_H
#define PAGE_HOST_H

#include <stddef.h>

#define HOST(name) __attribute__((import_module("page"), import_name(#name))) name

/* Returns the descriptor of an empty file without a name. */
int HOST(host_scratch_file)(void);

/* Writes the full path without links and dots, and without a NUL. Returns 0, or an errno. */
int HOST(host_real_path)(const char *path, size_t size, char *real, size_t room);

/* How far the user's time zone is ahead of UTC at a time. */
int HOST(host_seconds_east)(double seconds);

#endif
