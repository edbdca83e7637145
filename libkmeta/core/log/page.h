/* SPDX-License-Identifier: Apache-2.0 */
/* page.h: builds a page from batches and damage. */
#ifndef KMETA_LOG_PAGE_H
#define KMETA_LOG_PAGE_H

#include "kmeta/log.h"

/* Clears a page and sets where it begins. False: out of memory. */
KMETA_CHECKED bool page_begin(struct kmeta_page *page, size_t file, int64_t position);

/* How many bytes the records of the page take. */
size_t page_bytes(const struct kmeta_page *page);

/* Add damage, or a batch with a copy of its records. False: out of memory. */
KMETA_CHECKED bool page_add_damage(struct kmeta_page *page, const struct kmeta_finding *finding);
KMETA_CHECKED bool page_add_batch(struct kmeta_page *page, const struct kmeta_batch *batch,
                                  bool is_believed);

/* True if the reader believed the offsets of a batch and of the one before it in the page. */
bool page_believes_jump(const struct kmeta_page *page, size_t batch);

/* Makes the rows. Call it after all batches and damage were added. False: out of memory. */
KMETA_CHECKED bool page_add_rows(struct kmeta_page *page);

/* Lets the batches borrow another copy of the name of their file. */
void page_move_file_name(struct kmeta_page *page, const char *name);

#endif
