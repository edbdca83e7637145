/* SPDX-License-Identifier: Apache-2.0 */
/* kmeta/base_extra.h: the calls of kmeta/base.h that few programs need. */

/* Before the guard, since that header includes this one at its end. */
#include <kmeta/base.h>

#ifndef KMETA_BASE_EXTRA_H
#define KMETA_BASE_EXTRA_H

#ifdef __cplusplus
extern "C" {
#endif

/* ---- How a call ends ---- */

/*
 * Returns what causes a finding and what Kafka does about it, and what to do now, as sentences. The
 * strings are constant; their wording may change. Empty for KMETA_SOUND and for a number that is no
 * code.
 */
KMETA_API const char *kmeta_code_cause(enum kmeta_code code);
KMETA_API const char *kmeta_code_advice(enum kmeta_code code);

#ifdef __cplusplus
}
#endif

#endif
