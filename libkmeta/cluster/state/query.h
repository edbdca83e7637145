/* SPDX-License-Identifier: Apache-2.0 */
/* query.h: lets filters and words look up the topics of a state. */
#ifndef KMETA_STATE_QUERY_H
#define KMETA_STATE_QUERY_H

#include "cluster/state/image.h"
#include "core/select/topic_word.h"

struct topic_names image_topic_names(const struct kmeta_image *image);

/* Returns the topic with the word's name or id, or any that its glob matches. NULL: there is none. */
const struct topic *image_topic_of_word(const struct kmeta_image *image, struct topic_word *word);

/* True if the filter takes this topic, and chooses a broker that has one of its replicas. */
bool image_has_wanted_replica(const struct kmeta_image *image, const struct kmeta_filter *filter,
                              const struct kmeta_entity *of_topic);

#endif
