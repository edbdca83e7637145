/* SPDX-License-Identifier: Apache-2.0 */
/* entities.h: sets single entities of a state, as no record of a log has. False: out of memory. */
#ifndef KMETA_REWRITE_ENTITIES_H
#define KMETA_REWRITE_ENTITIES_H

#include "cluster/state/image.h"

/* Level 0 removes the feature. */
KMETA_CHECKED bool entities_set_feature(struct kmeta_image *image, const char *name, int64_t level);

/* Without "replaces", a value that the topic has stays. */
KMETA_CHECKED bool entities_set_topic_config(struct kmeta_image *image, struct kmeta_bytes topic,
                                             const char *name, const char *value, bool replaces);

KMETA_CHECKED bool entities_set_next_producer_id(struct kmeta_image *image, int64_t next);

/* ---- earlier.c ---- */

/* Puts all entities of a kind, but topics and partitions, into another state. */
KMETA_CHECKED bool entities_copy(struct kmeta_image *to, struct kmeta_image *from,
                                 enum kmeta_entity_kind kind);

/* Returns a state with only its settings, and its topics without partitions. NULL: out of memory. */
KMETA_CHECKED struct kmeta_image *entities_copy_settings(struct kmeta_image *image);

/* True if going back from "latest" to "earlier" undoes a change of this entity. */
bool earlier_undoes(const struct kmeta_image *earlier, const struct kmeta_image *latest,
                    const struct kmeta_entity *entity);

/* Gives "latest" the settings, ACLs, users and quotas of "earlier". */
KMETA_CHECKED bool earlier_take_settings(struct kmeta_image *latest, struct kmeta_image *earlier);

/* Adds a topic of another state, with its partitions. The state must have none of its name or id. */
KMETA_CHECKED bool earlier_take_topic(struct kmeta_image *latest, const struct topic *topic);

/* ---- older.c ---- */

/* True for an ACL whose host is a network, if releases with this level take the host as text. */
bool older_misreads(const struct kmeta_entity *entity, int64_t level);

/* True for an ACL whose operation these releases do not know. */
bool older_lacks_operation(const struct kmeta_entity *entity, int64_t level);

#endif
