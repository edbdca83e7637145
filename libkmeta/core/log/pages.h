/* SPDX-License-Identifier: Apache-2.0 */
/* pages.h: the directory of open pages. */
#ifndef KMETA_LOG_PAGES_H
#define KMETA_LOG_PAGES_H

#include "kmeta/log.h"

/* The directory that was opened. NULL: the address is a file. */
const char *pages_directory(const struct kmeta_pages *pages);

#endif
