/* SPDX-License-Identifier: Apache-2.0 */
/* kept_states.c: keeps compressed copies of the state at some offsets, to begin a replay with. */
#include "cluster/timeline/kept_states.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "cluster/state/image.h"
#include "cluster/timeline/freeze.h"

/* The user often goes back and forth between a few places. */
enum { NEAR_COPIES = 3 };

struct copy {
	struct kmeta_frozen *frozen;
	int64_t end_offset;
	size_t bytes;
};

struct kept_states {
	pthread_mutex_t lock;
	size_t memory;
	struct copy near[NEAR_COPIES]; /* the most recently used first */
	struct copy rewound;
};

struct kept_states *kept_states_new(size_t memory)
{
	struct kept_states *kept = calloc(1, sizeof(*kept));

	if (!kept)
		return NULL;
	pthread_mutex_init(&kept->lock, NULL);
	kept->memory = memory;
	return kept;
}

static void forget_copy(struct copy *copy)
{
	frozen_free(copy->frozen);
	*copy = (struct copy){ 0 };
}

void kept_states_clear(struct kept_states *kept)
{
	pthread_mutex_lock(&kept->lock);
	for (size_t i = 0; i < NEAR_COPIES; i++)
		forget_copy(&kept->near[i]);
	forget_copy(&kept->rewound);
	pthread_mutex_unlock(&kept->lock);
}

void kept_states_free(struct kept_states *kept)
{
	if (!kept)
		return;
	kept_states_clear(kept);
	pthread_mutex_destroy(&kept->lock);
	free(kept);
}

/* ---- keeping ---- */

/* The last place stays, whatever it takes. */
static void trim_near(struct kept_states *kept)
{
	size_t bytes = 0;

	for (size_t i = 1; i < NEAR_COPIES; i++)
		if ((bytes += kept->near[i].bytes) > kept->memory)
			forget_copy(&kept->near[i]);
}

static void move_to_front(struct kept_states *kept, size_t number)
{
	const struct copy used = kept->near[number];

	memmove(&kept->near[1], &kept->near[0], number * sizeof(used));
	kept->near[0] = used;
	trim_near(kept);
}

int64_t kept_states_worth(const struct kmeta_image *image)
{
	const int64_t entities = image_entities(image);

	return entities > WORTH_THAWING ? entities : WORTH_THAWING;
}

static struct copy copy_of(const struct kmeta_image *image)
{
	struct copy copy = { image_freeze(image), kmeta_image_moment(image).end_offset, 0 };

	if (copy.frozen)
		copy.bytes = frozen_memory(copy.frozen);
	return copy;
}

static bool is_close(const struct copy *copy, const struct kmeta_image *image)
{
	return copy->frozen && llabs(copy->end_offset - kmeta_image_moment(image).end_offset) <=
	                               kept_states_worth(image);
}

void kept_states_put_near(struct kept_states *kept, const struct kmeta_image *image)
{
	size_t replaced = 0;

	pthread_mutex_lock(&kept->lock);
	while (replaced + 1 < NEAR_COPIES && !is_close(&kept->near[replaced], image))
		replaced++;
	forget_copy(&kept->near[replaced]);
	move_to_front(kept, replaced);
	kept->near[0] = copy_of(image);
	pthread_mutex_unlock(&kept->lock);
}

void kept_states_put_rewound(struct kept_states *kept, const struct kmeta_image *image)
{
	pthread_mutex_lock(&kept->lock);
	forget_copy(&kept->rewound);
	kept->rewound = copy_of(image);
	pthread_mutex_unlock(&kept->lock);
}

/* ---- taking ---- */

static const struct copy *nearest(const struct kept_states *kept, int64_t end_offset)
{
	const struct copy *best = NULL;

	for (size_t i = 0; i <= NEAR_COPIES; i++) {
		const struct copy *copy = i < NEAR_COPIES ? &kept->near[i] : &kept->rewound;

		if (copy->frozen && copy->end_offset <= end_offset &&
		    (!best || copy->end_offset > best->end_offset))
			best = copy;
	}
	return best;
}

void kept_states_take(struct kept_states *kept, int64_t end_offset, struct kmeta_image **image)
{
	const int64_t worth = *image ? kept_states_worth(*image) : 0;
	int64_t have = *image ? kmeta_image_moment(*image).end_offset : -1;
	const struct copy *best;

	if (have > end_offset)
		have = -1;
	pthread_mutex_lock(&kept->lock);
	best = nearest(kept, end_offset);
	if (have < 0 || (best && best->end_offset > have + worth)) {
		kmeta_image_free(*image);
		*image = best ? image_thaw(best->frozen) : NULL;
	}
	for (size_t i = 1; i < NEAR_COPIES; i++)
		if (best == &kept->near[i])
			move_to_front(kept, i);
	pthread_mutex_unlock(&kept->lock);
}

size_t kept_states_memory(struct kept_states *kept)
{
	size_t bytes;

	pthread_mutex_lock(&kept->lock);
	bytes = kept->rewound.bytes;
	for (size_t i = 0; i < NEAR_COPIES; i++)
		bytes += kept->near[i].bytes;
	pthread_mutex_unlock(&kept->lock);
	return bytes;
}
