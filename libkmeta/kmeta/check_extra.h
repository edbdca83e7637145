/* SPDX-License-Identifier: Apache-2.0 */
/* kmeta/check_extra.h: the calls of kmeta/check.h that few programs need. */

/* Before the guard, since that header includes this one at its end. */
#include <kmeta/check.h>

#ifndef KMETA_CHECK_EXTRA_H
#define KMETA_CHECK_EXTRA_H

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Verifying ---- */

/*
 * Returns the bit of the class with this name. "name" has "size" bytes and need not be
 * NUL-terminated. 0: there is no such class.
 */
KMETA_API unsigned kmeta_check_of(const char *name, size_t size);

/*
 * Returns the name of a Kafka release that KMETA_CHECK_START knows, as "3.3". Releases are numbered
 * from 0 on, oldest first. NULL past the last. The string is constant.
 */
KMETA_API const char *kmeta_start_release(size_t number);

#ifdef __cplusplus
}
#endif

#endif
