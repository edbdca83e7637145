/* SPDX-License-Identifier: Apache-2.0 */
/* access_lines.h: who may use a topic, as one line for each principal, above its deciding ACLs. */
#ifndef BROWSE_VIEWS_ACCESS_LINES_H
#define BROWSE_VIEWS_ACCESS_LINES_H

#include "../model/job.h"
#include "../term/outline.h"

/* Adds all lines, unfolded. FAILED: "why" says why the access is unknown. */
enum kmeta_status access_lines_add(struct content *content, const struct kmeta_image *image,
                                   const char *topic, struct job *job, struct kmeta_finding *why);

#endif
