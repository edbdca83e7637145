/* SPDX-License-Identifier: Apache-2.0 */
/* old_settings.h: finds the configs and users that a node gets wrong when it replays many records in one step. */
#ifndef KMETA_STATE_OLD_SETTINGS_H
#define KMETA_STATE_OLD_SETTINGS_H

#include "cluster/state/image.h"

/*
 * A node that starts applies all records after its checkpoint as one delta. From release 3.8 on, it
 * removes the settings of a deleted topic only if that had some before the delta. The others stay, count
 * for the next topic of that name, and go into the node's next checkpoint, until a record sets or
 * removes them. An image with "notes_old_settings" keeps them in "old_settings". That also has the
 * classes and files that only the checkpoint still names for a broker, since a start reads those first.
 *
 * The same delta loses users if it removes one from a mechanism that has nobody from before it
 * (ScramDelta.apply()). So "changed_users" has an item for each credential that it sets or removes.
 */

/* The value of such an item. The name of the user follows it. */
struct changed_user {
	uint8_t mechanism;
	bool is_in_checkpoint;
};

/* Call this before a topic is dropped. False: out of memory. */
KMETA_CHECKED bool old_settings_note(struct kmeta_image *image, struct kmeta_bytes topic);

/* Call this for each record of a config. False: out of memory. */
KMETA_CHECKED bool old_settings_note_config(struct kmeta_image *image,
                                            const struct kmeta_fields *config);

/* The same for each record that sets or removes a credential. */
KMETA_CHECKED bool old_settings_note_user(struct kmeta_image *image,
                                          const struct kmeta_fields *user);

/*
 * Adds what the log before the checkpoint tells, as far as it can be read: the old settings in the
 * checkpoint, and the deletions that a fenced broker has missed.
 */
KMETA_CHECKED enum kmeta_status old_settings_look_back(struct kmeta_image *image,
                                                       const char *directory, const char *dialect,
                                                       struct kmeta_finding *why);

#endif
