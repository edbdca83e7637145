/* SPDX-License-Identifier: Apache-2.0 */
/* difference.h: tells which changes matter to the person who asks. */
#ifndef KMETA_CHANGES_DIFFERENCE_H
#define KMETA_CHANGES_DIFFERENCE_H

#include "kmeta/changes.h"
#include "select/filter.h"

/* True if the filter wants the entity before or after the change. */
enum filter_answer change_judge(const struct kmeta_change *change,
                                const struct kmeta_filter *filter, struct topic_names names);

/*
 * True for a partition of kmeta_diff() in which only epochs or the order of ISR or ELR differ, apart
 * from the ignored fields. A rolling restart does that to nearly all partitions.
 */
bool change_is_minor(const struct kmeta_change *change, const char *ignored);

#endif
