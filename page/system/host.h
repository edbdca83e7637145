/* SPDX-License-Identifier: Apache-2.0 */
/* host.h: what scripts/process.js offers beside the calls of WASI. */
#ifndef PAGE_HOST_H
#define PAGE_HOST_H

#define HOST(name) __attribute__((import_module("page"), import_name(#name))) name

/* Returns the descriptor of an empty file without a name. */
int HOST(host_scratch_file)(void);

/* How far the browser's time zone is ahead of UTC at a time. */
int HOST(host_seconds_east)(double seconds);

#endif
