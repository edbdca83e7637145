/* SPDX-License-Identifier: Apache-2.0 */
/* old_settings.h: finds the settings of deleted topics that a node may give to new ones. */
#ifndef KMETA_STATE_OLD_SETTINGS_H
#define KMETA_STATE_OLD_SETTINGS_H

#include "state/image.h"

/*
 * A node that starts applies all records after its checkpoint as one delta. From release 3.8 on, it
 * removes the settings of a deleted topic only if that had some before the delta. The others stay, count
 * for the next topic of that name, and go into the node's next checkpoint, until a record sets or
 * removes them. An image with "notes_old_settings" keeps them in "old_settings".
 */

/* Call this before a topic is dropped. False: out of memory. */
KMETA_CHECKED bool old_settings_note(struct kmeta_image *image, struct kmeta_bytes topic);

/* Call this for each record of a config. False: out of memory. */
KMETA_CHECKED bool old_settings_forget(struct kmeta_image *image,
                                       const struct kmeta_fields *config);

/*
 * Adds those that are in the checkpoint already, as far as the log before it can be read. False: out of
 * memory.
 */
KMETA_CHECKED bool old_settings_look_back(struct kmeta_image *image, const char *directory,
                                          const char *dialect);

#endif
