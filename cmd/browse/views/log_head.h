/* SPDX-License-Identifier: Apache-2.0 */
/* log_head.h: shortens the columns before the content of a record. */
#ifndef BROWSE_VIEWS_LOG_HEAD_H
#define BROWSE_VIEWS_LOG_HEAD_H

#include "view.h"

bool has_short_heads(const struct screen *s);
int width_of_offsets(const struct screen *s);
void put_short_heading(const struct screen *s, struct kmeta_buffer *out);

/* False: it would hide what a search has found in the cursor's line. */
bool may_shorten_head(const struct screen *s, const struct line *line,
                      const struct kmeta_buffer *plain);

/* The text is the line of a record, with or without colours. */
void shorten_head(const struct screen *s, struct kmeta_buffer *text);

/* The text is the line of damage, which has only an offset before it. */
void shorten_offset(const struct screen *s, struct kmeta_buffer *text);

#endif
