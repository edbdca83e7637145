/* SPDX-License-Identifier: Apache-2.0 */
/* timeline_find.c: finds stretches of a timeline by number, place, offset and time. */
#include "cluster/timeline/timeline.h"
#include "core/base/search.h"

size_t kmeta_timeline_count(struct kmeta_timeline *timeline)
{
	size_t count;

	pthread_mutex_lock(&timeline->lock);
	count = timeline->count;
	pthread_mutex_unlock(&timeline->lock);
	return count;
}

bool kmeta_timeline_stretch(struct kmeta_timeline *timeline, size_t number,
                            struct kmeta_stretch *stretch)
{
	bool found;

	pthread_mutex_lock(&timeline->lock);
	found = number < timeline->count;
	if (found)
		*stretch = timeline->stretches[number];
	pthread_mutex_unlock(&timeline->lock);
	return found;
}

/* ---- searching ---- */

static int order_by_beginning(const void *element, const void *wanted)
{
	const struct kmeta_stretch *stretch = element, *key = wanted;

	if (stretch->file != key->file)
		return stretch->file < key->file ? -1 : 1;
	return order_by(stretch->begin, key->begin, -1);
}

bool kmeta_timeline_find_place(struct kmeta_timeline *timeline, size_t file, int64_t position,
                               size_t *number, struct kmeta_stretch *stretch)
{
	const struct kmeta_stretch key = { .file = file, .begin = position };
	struct kmeta_timeline *t = timeline;
	bool found = false;
	size_t count;

	pthread_mutex_lock(&t->lock);
	count = count_before(&key, t->stretches, t->count, sizeof(key), order_by_beginning);
	if (count) {
		*stretch = t->stretches[count - 1];
		*number = count - 1;
		found = stretch->file == file && position < stretch->end;
	}
	pthread_mutex_unlock(&t->lock);
	return found;
}

/* Before the scan is complete, the result is certain only if another stretch follows. */
static bool find_last(struct kmeta_timeline *t, bool by_time, int64_t most, size_t *number)
{
	size_t count;
	bool found;

	pthread_mutex_lock(&t->lock);
	count = by_time ? COUNT_UP_TO(t->stretches, t->count, time, most)
	                : COUNT_UP_TO(t->stretches, t->count, first_offset, most);
	found = t->count && (count < t->count || t->complete);
	*number = count ? count - 1 : 0;
	pthread_mutex_unlock(&t->lock);
	return found;
}

bool kmeta_timeline_find_offset(struct kmeta_timeline *timeline, int64_t offset, size_t *number)
{
	return find_last(timeline, false, offset, number);
}

bool kmeta_timeline_find_time(struct kmeta_timeline *timeline, int64_t time, size_t *number)
{
	return find_last(timeline, true, time, number);
}

bool timeline_find_later(struct kmeta_timeline *t, int64_t time, struct kmeta_stretch *stretch)
{
	bool found;
	size_t count;

	pthread_mutex_lock(&t->lock);
	count = COUNT_UP_TO(t->stretches, t->count, latest, time);
	found = count < t->count;
	if (found)
		*stretch = t->stretches[count];
	pthread_mutex_unlock(&t->lock);
	return found;
}

/* ---- dialect and topics ---- */

struct kmeta_dialect kmeta_timeline_dialect(struct kmeta_timeline *timeline)
{
	struct kmeta_dialect dialect = { .release = -1 };
	struct kmeta_stretch last;
	const size_t count = kmeta_timeline_count(timeline);

	if (count && kmeta_timeline_stretch(timeline, count - 1, &last))
		return last.dialect;
	if (!kmeta_dialect_init(&dialect, timeline->dialect))
		dialect.release = -1;
	return dialect;
}

const struct kmeta_topics *kmeta_timeline_lock_topics(struct kmeta_timeline *timeline)
{
	pthread_mutex_lock(&timeline->lock);
	return timeline->topics;
}

void kmeta_timeline_unlock_topics(struct kmeta_timeline *timeline)
{
	pthread_mutex_unlock(&timeline->lock);
}

struct kmeta_stretch timeline_stretch_at(struct kmeta_timeline *t, int64_t offset)
{
	struct kmeta_stretch stretch = { 0 };
	size_t number;

	if (!kmeta_timeline_find_offset(t, offset, &number) ||
	    !kmeta_timeline_stretch(t, number, &stretch))
		stretch.dialect = kmeta_timeline_dialect(t);
	return stretch;
}

size_t kmeta_timeline_memory(struct kmeta_timeline *timeline)
{
	const size_t stretches = kmeta_timeline_count(timeline) * sizeof(struct kmeta_stretch);

	return stretches + kept_states_memory(timeline->kept);
}
