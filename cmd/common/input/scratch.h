/* SPDX-License-Identifier: Apache-2.0 */
/* scratch.h: a private temporary directory that goes away with the process, however that ends. */
#ifndef COMMON_SCRATCH_H
#define COMMON_SCRATCH_H

#include <stdbool.h>

/* Returns its path; the first call makes it, in TMPDIR or /tmp. NULL: errno is set. */
const char *scratch_directory(void);

/* True if a signal would end the process, so that the caller may catch it: it is neither ignored nor in use. */
bool scratch_signal_is_free(int number);

#endif
