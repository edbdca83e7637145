/* SPDX-License-Identifier: Apache-2.0 */
/* nameless.h: rules out that records without a known topic name are about the topics of a filter. */
#ifndef KMETA_STATE_NAMELESS_H
#define KMETA_STATE_NAMELESS_H

#include "core/select/filter.h"

/*
 * True if each topic of the filter had a known ID at all offsets of the records in "only_id" of its
 * tally. It loads two states, so ask it only if nothing has matched. "progress" may be NULL.
 */
bool nameless_are_others(const struct kmeta_filter *filter, const char *path, const char *dialect,
                         kmeta_progress *progress, void *context);

#endif
