/* SPDX-License-Identifier: Apache-2.0 */
/* follow.h: follows a log through appends, new segments, retention and truncations. */
#ifndef KMETA_LOG_FOLLOW_H
#define KMETA_LOG_FOLLOW_H

#include "core/log/source_file.h"

/* Call it at the end of a growing file. True: there is more to read without kmeta_source_wait(). */
bool follow_goes_on(struct kmeta_source *s);

#endif
