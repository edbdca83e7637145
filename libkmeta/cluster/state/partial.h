/* SPDX-License-Identifier: Apache-2.0 */
/*
 * partial.h: tracks what is unknown in the state of a log that starts late. Such a state starts
 * empty, or as a rewound snapshot. Each partition and item has a bit for each unknown field, and
 * stores an empty value there. A field becomes known when a record sets it.
 */
#ifndef KMETA_STATE_PARTIAL_H
#define KMETA_STATE_PARTIAL_H

#include "cluster/state/image.h"

/* Marks the state before "offset" as unknown. */
void partial_begin(struct kmeta_image *image, int64_t offset);

static inline bool partial_is_rewound(const struct kmeta_image *image)
{
	return image->is_partial && image->rewound.snapshot;
}

/* True if the state started empty, so that any entity may be missing. */
static inline bool partial_lacks_base(const struct kmeta_image *image)
{
	return image->is_partial && !image->rewound.snapshot;
}

/* True for two states of one run of a log. A value that both lack has not been written in between. */
static inline bool partial_share_unknown(const struct kmeta_image *a, const struct kmeta_image *b)
{
	if (partial_is_rewound(a) && partial_is_rewound(b))
		return !strcmp(a->rewound.snapshot, b->rewound.snapshot);
	return partial_lacks_base(a) && partial_lacks_base(b) && a->partial_from == b->partial_from;
}

/* True if a finding may only be due to the missing part of the log. */
bool partial_excuses(const struct kmeta_image *image, enum kmeta_code code);

/* What is unknown about an unnamed topic. */
enum { PARTIAL_KINDS_OF_TOPIC = 1 << KMETA_TOPIC | 1 << KMETA_PARTITION | 1 << KMETA_CONFIG };

/* Returns a bit for each kind of entity about which anything is unknown. */
unsigned partial_kinds(const struct kmeta_image *image);

/* The same for their tables. Some rows also count partitions, or depend on brokers and configs. */
static inline unsigned partial_kinds_of_tables(const struct kmeta_image *image)
{
	return image->is_partial ? partial_kinds(image) | 1U << KMETA_TOPIC |
	                                   1U << KMETA_PARTITION | 1U << KMETA_BROKER
	                         : 0;
}

/* Says from when a rewound state is complete. "advice" is appended. */
enum kmeta_status partial_describe(const struct kmeta_image *image, const char *advice,
                                   unsigned flags, struct kmeta_finding *why);

/* FAILED, with a message, if the state is rewound: for answers that depend on every value. */
KMETA_CHECKED enum kmeta_status partial_refuse(const struct kmeta_image *image,
                                               struct kmeta_finding *why);

/* Copies everything but the bits of partitions and items. False: out of memory. */
KMETA_CHECKED bool partial_copy(struct kmeta_image *to, const struct kmeta_image *from);

/* ---- making things unknown. NULL or false: out of memory ---- */

/*
 * Lets a state name the topics that "from" can name, once a record shows that they exist. The lender
 * loses those that it has borrowed.
 */
KMETA_CHECKED bool partial_lend_names(struct kmeta_image *to, struct kmeta_image *from);

/* Takes linear time. */
bool partial_has_lent_name(const struct kmeta_image *image, struct kmeta_bytes name);

/* Adds an incomplete topic. Without a lent name it is unnamed, and is called "?ID". */
struct topic *partial_topic(struct kmeta_image *image, const uint8_t *id);

/* Returns the topic that a record refers to. A run that began with an empty state may meet it only now. */
static inline struct topic *partial_meet_topic(struct kmeta_image *image, const uint8_t *id)
{
	struct topic *topic = image_topic(image, id);

	return topic || !image->rewound.is_empty_run ? topic : partial_topic(image, id);
}

/* Adds a partition whose fields are all unknown. Its epochs count from 0. */
struct partition *partial_partition(struct kmeta_image *image, struct topic *topic, int32_t id);

/* The partition may move. */
KMETA_CHECKED bool partial_forget_partition(struct kmeta_image *image, struct partition *partition,
                                            unsigned unknown);

/* Adds or replaces an item. Uses image->scratch and image->fields, which "fields" may be. */
struct item *partial_put(struct kmeta_image *image, enum kmeta_entity_kind kind,
                         const struct kmeta_fields *fields, uint64_t unknown);

/* The same with the fields of an item of any image. */
KMETA_CHECKED bool partial_put_item(struct kmeta_image *image, const struct item *item,
                                    uint64_t unknown);

/*
 * An item is uncertain if a later record either adds or replaces it. It is neither listed nor
 * counted, and that record is not reported as an addition. An uncertain config or quota also has an
 * item with an unknown value, so that the tables do not show a default in its place.
 */
KMETA_CHECKED bool partial_set_uncertain(struct kmeta_image *image, enum kmeta_entity_kind kind,
                                         struct kmeta_bytes key);
bool partial_is_uncertain(const struct kmeta_image *image, enum kmeta_entity_kind kind,
                          struct kmeta_bytes key);

static inline void partial_set_certain(struct kmeta_image *image, enum kmeta_entity_kind kind,
                                       struct kmeta_bytes key)
{
	if (image->rewound.uncertain)
		byte_set_remove(&image->rewound.uncertain[kind], key);
}

static inline size_t partial_uncertain_count(const struct kmeta_image *image,
                                             enum kmeta_entity_kind kind)
{
	return image->rewound.uncertain ? byte_set_count(&image->rewound.uncertain[kind]) : 0;
}

/* ---- for the rules. False: out of memory ---- */

/* True for a config of a topic that the state does not know by name. */
bool partial_is_ownerless(const struct kmeta_image *image, const struct item *item);

/* A record has set all fields of the item. */
KMETA_CHECKED bool partial_learn(struct kmeta_image *image, struct item *item);

/* An unnamed topic was deleted. Any config without a known topic may have gone with it. */
KMETA_CHECKED bool partial_forget_ownerless(struct kmeta_image *image);

/* A topic was created. The unknown configs under its name belonged to a deleted one. */
void partial_drop_stale_configs(struct kmeta_image *image, struct kmeta_bytes name);

/* ---- entities ---- */

/* Returns the bits of kind_field_bit() for all fields outside of the key. */
uint64_t partial_values(enum kmeta_entity_kind kind);

/* The same for a broker, without the epoch, which all of its records have. */
uint64_t partial_registration(void);

/* Converts the unknown fields of an entity to the bits of its partition. */
unsigned partial_bits_of(const struct kmeta_entity *partition);

/* Removes unknown fields. */
void partial_strip(struct kmeta_fields *fields, enum kmeta_entity_kind kind, uint64_t unknown);

/* The same for the fields of an entity. Sets entity->unknown. */
void partial_hide(struct kmeta_entity *entity, struct kmeta_fields *fields, uint64_t unknown);

#endif
