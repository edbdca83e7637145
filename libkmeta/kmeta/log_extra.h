/* SPDX-License-Identifier: Apache-2.0 */
/* kmeta/log_extra.h: the calls of kmeta/log.h that few programs need. */

/* Before the guard, since that header includes this one at its end. */
#include <kmeta/log.h>

#ifndef KMETA_LOG_EXTRA_H
#define KMETA_LOG_EXTRA_H

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Pages: the rows of a log at any place, in any order ---- */

/*
 * True for the NO_OP_RECORD that an active controller writes twice a second when nothing else
 * happens (KIP-835). False for damage.
 */
KMETA_API bool kmeta_row_is_no_op(const struct kmeta_row *row);

/*
 * True for the LEADER_CHANGE record that a new leader writes first. Release 2.8 gave it the number
 * that is now the header of a checkpoint, so that header counts too. False for damage.
 */
KMETA_API bool kmeta_row_is_leader_change(const struct kmeta_row *row);

/*
 * Returns how many bytes of memory a page takes: usually some hundred thousand, but a small
 * compressed batch may hold very many records. For programs that keep several pages.
 */
KMETA_API size_t kmeta_page_memory(const struct kmeta_page *page);

/*
 * Returns a second object for the same files, for another thread: one object belongs to one thread
 * at a time, as it keeps a file open. The caller closes the copy before the first object, which
 * owns the temporary files. NULL: out of memory.
 */
KMETA_CHECKED struct kmeta_pages *kmeta_pages_copy(const struct kmeta_pages *pages);

/*
 * Checks, without waiting, whether files have grown or there are new segments. It does not change
 * pages that were read. Temporary copies never grow.
 *
 * OK: there is more to read. END: nothing changed. DAMAGED: a file was replaced, removed or
 * truncated (even if it has grown again), or a new one cannot be read, as "why" says; the log may no
 * longer have rows that were read before. It never returns FAILED.
 */
KMETA_CHECKED enum kmeta_status kmeta_pages_refresh(struct kmeta_pages *pages,
                                                    struct kmeta_finding *why);

#ifdef __cplusplus
}
#endif

#endif
