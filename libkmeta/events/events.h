/* SPDX-License-Identifier: Apache-2.0 */
/* events.h: opens the story of a path or of a splice. */
#ifndef KMETA_EVENTS_EVENTS_H
#define KMETA_EVENTS_EVENTS_H

#include "kmeta/events.h"
#include "log/splice.h"

/* Does the same as kmeta_story_open(). Reads "splice" instead of the path, unless it is NULL. */
KMETA_CHECKED enum kmeta_status story_open(struct kmeta_story **story, const char *path,
                                           const struct splice *splice,
                                           const struct kmeta_story_options *options,
                                           struct kmeta_finding *why);

#endif
