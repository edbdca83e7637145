/* SPDX-License-Identifier: Apache-2.0 */
/* setting_lines.h: the configs in effect for a topic, as the lines of a table. */
#ifndef BROWSE_VIEWS_SETTING_LINES_H
#define BROWSE_VIEWS_SETTING_LINES_H

#include "../term/outline.h"

/* "flags" are KMETA_SHOW_ bits. FAILED: out of memory. */
enum kmeta_status setting_lines_add(struct content *content, const struct kmeta_image *image,
                                    const char *topic, unsigned flags, struct kmeta_finding *why);

#endif
