/* SPDX-License-Identifier: Apache-2.0 */
/*
 * page_ahead.h: reads the next pages of a log in another thread, while the caller uses the current
 * one.
 */
#ifndef KMETA_LOG_PAGE_AHEAD_H
#define KMETA_LOG_PAGE_AHEAD_H

#include "kmeta/log.h"

struct page_ahead;

/*
 * Reads pages of "step" bytes, from a position of a file to the end of the last file. The caller
 * must not use "pages" until page_ahead_close(). Without a thread if there is little to read or
 * only one processor. NULL: out of memory.
 */
KMETA_CHECKED struct page_ahead *page_ahead_open(struct kmeta_pages *pages, size_t file,
                                                 int64_t position, int64_t step);
void page_ahead_close(struct page_ahead *ahead);

/*
 * Returns the next page, valid until the next call. END: there is none. FAILED: a file cannot be
 * read, or memory ran out; the next call continues with the next file.
 */
KMETA_CHECKED enum kmeta_status page_ahead_next(struct page_ahead *ahead,
                                                const struct kmeta_page **page,
                                                struct kmeta_finding *why);

#endif
