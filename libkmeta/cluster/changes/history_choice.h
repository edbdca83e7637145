/* SPDX-License-Identifier: Apache-2.0 */
/* history_choice.h: decides which changes a history reports. */
#ifndef KMETA_CHANGES_HISTORY_CHOICE_H
#define KMETA_CHANGES_HISTORY_CHOICE_H

#include "cluster/state/image.h"
#include "core/select/targets.h"
#include "kmeta/changes.h"

/* Set the first group, and the rest to 0. */
struct history_choice {
	struct kmeta_filter *filter; /* may be NULL */
	const char *path, *dialect;
	bool keeps_unnamed; /* the filter counts the records whose topic it cannot judge */

	struct targets targets;
	struct changes_filter partitions; /* those that are replayed */
	const struct kmeta_image *image;  /* set it before the first change */
	struct kmeta_buffer entity_path;  /* "failed": out of memory */
	bool has_placement;               /* the filter follows its brokers through this log */
};

KMETA_CHECKED enum kmeta_status history_choice_begin(struct history_choice *c,
                                                     const struct kmeta_history_options *options,
                                                     struct kmeta_finding *why);
void history_choice_release(struct history_choice *c);

/* For a change of a replayed entity. Marks its target as found. */
bool history_choice_has_event(struct history_choice *c, const struct kmeta_event *event);

/* False for a topic or partition that is not replayed. */
bool history_choice_replays(struct history_choice *c, const struct kmeta_entity *entity);

bool history_choice_names_topic(const struct history_choice *c, struct kmeta_bytes name);

#endif
