/* SPDX-License-Identifier: Apache-2.0 */
/* pages.h: private calls for open pages. */
#ifndef KMETA_LOG_PAGES_H
#define KMETA_LOG_PAGES_H

#include "kmeta/log.h"

/* The directory that was opened. NULL: the address is a file. */
const char *pages_directory(const struct kmeta_pages *pages);

/*
 * From now on, these pages and their copies end where the last refresh saw the files end. A refresh
 * could not notice the truncation of later batches.
 */
void pages_pin(struct kmeta_pages *pages);

/* From now on, a page of these has only the first and the last batch of a run of no-ops. */
void pages_omit_no_ops(struct kmeta_pages *pages, bool omits);

/* True if ordinary retention explains the difference: a snapshot covers the segments that are gone. */
bool pages_have_expired(const struct kmeta_pages *before, const struct kmeta_pages *now);

#endif
