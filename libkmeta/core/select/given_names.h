/* SPDX-License-Identifier: Apache-2.0 */
/* given_names.h: takes the names of topics from the other files that the user has named. */
#ifndef KMETA_SELECT_GIVEN_NAMES_H
#define KMETA_SELECT_GIVEN_NAMES_H

#include "core/select/run_names.h"

/* Borrows the paths of all inputs, and reads nothing yet. NULL: out of memory. */
struct given_names *given_names_new(const char *const *paths, size_t count);
void given_names_free(struct given_names *given);

/*
 * Gives a segment among the inputs the names in the given snapshots and earlier segments, each of
 * which is read once.
 */
void given_names_learn(const struct names *names);

#endif
