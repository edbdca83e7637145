/* SPDX-License-Identifier: Apache-2.0 */
/* named.h: the entities that a record names. */
#ifndef BROWSE_VIEWS_NAMED_H
#define BROWSE_VIEWS_NAMED_H

#include "view.h"

/*
 * Finds the entity that a field names, or, if "field" is NULL or names none, the entity of the
 * record, and the view that shows it. Returns false if there is none.
 */
bool named_find(const struct kmeta_fields *fields, const struct kmeta_field *field,
                struct kmeta_timeline *timeline, unsigned flags, struct wish *wish,
                enum view_kind *view);

/* Sets the path of a wish to the topic whose name or ID is in the record at the cursor, if there is one. */
void named_topic_at_cursor(struct model *m, struct wish *wish);

#endif
