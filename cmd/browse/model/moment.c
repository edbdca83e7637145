/* SPDX-License-Identifier: Apache-2.0 */
/* moment.c: says where a state comes from, and loads it. */
#include "cluster/problems/since_load.h"
#include "cluster/state/settings.h"
#include "cluster/timeline/timeline_state.h"
#include "core/log/source.h"
#include "model.h"

struct moment moment_of_offset(int64_t end_offset)
{
	return (struct moment){ .point = { .kind = KMETA_POINT_OFFSET, .value = end_offset } };
}

struct moment moment_of_snapshot(const struct model *m, int64_t end_offset)
{
	return (struct moment){ m->index->address, moment_of_offset(end_offset).point };
}

int64_t moment_newest_snapshot(const struct model *m)
{
	return source_newest_snapshot(m->index->address, INT64_MAX);
}

/* A node that has just fetched a snapshot has a state, but no record to put the cursor on. */
static bool ends_in_snapshot(const struct model *m)
{
	int64_t start = -1;

	if (m->cursor.there || model_bytes(m))
		return false;
	for (size_t n = 0; kmeta_pages_file(m->pages, n).name; n++)
		kmeta_file_named(kmeta_pages_file(m->pages, n).name, &start);
	return start >= 0 && moment_newest_snapshot(m) >= start;
}

bool moment_exists(const struct model *m)
{
	return m->cursor.there || ends_in_snapshot(m);
}

struct moment moment_of_cursor(const struct model *m)
{
	if (ends_in_snapshot(m))
		return (struct moment){ m->index->address, { .kind = KMETA_POINT_END } };
	if (m->cursor.pin == PIN_SNAPSHOT)
		return moment_of_snapshot(m, m->cursor.end_offset);
	return m->is_checkpoint ? (struct moment){ .point.kind = KMETA_POINT_END }
	                        : moment_of_offset(m->cursor.end_offset);
}

struct moment moment_of_batch(const struct model *m)
{
	const int64_t end = cursor_batch_end(m);

	return end == m->cursor.end_offset ? moment_of_cursor(m) : moment_of_offset(end);
}

int64_t moment_watched(const struct model *m)
{
	return !m->cursor.is_damage && m->cursor.offset == m->cursor.end_offset - 1
	               ? m->cursor.offset
	               : INT64_MAX;
}

bool moment_is_same(struct moment a, struct moment b)
{
	return a.path == b.path && a.point.kind == b.point.kind && a.point.value == b.point.value;
}

/* The load would go on with an empty or an older state. */
static bool refuse_unusable(void *context, const struct kmeta_finding *finding)
{
	(void)context;
	return finding->code != KMETA_UNUSABLE_CHECKPOINT;
}

enum kmeta_status moment_load(const struct model *m, struct kmeta_pages *pages,
                              struct moment moment, struct kmeta_image **image,
                              struct kmeta_reach_options options, struct kmeta_finding *why)
{
	const struct kmeta_load_options loading = { .size = sizeof(loading),
		                                    .dialect = m->dialect,
		                                    .report = refuse_unusable,
		                                    .progress = options.progress,
		                                    .context = options.context,
		                                    .walk_flags = KMETA_WALK_NEWEST };

	options.size = sizeof(options);
	options.walk_flags = loading.walk_flags;
	options.report = m->is_checkpoint ? refuse_unusable : NULL;
	if (!moment.path)
		return timeline_reach(m->index->timeline, pages, moment.point, image, &options,
		                      why);
	image_discard(image);
	return state_load(image, moment.path, moment.point, &loading, why);
}

enum kmeta_status moment_suppose(const struct model *m, struct kmeta_image **image,
                                 struct kmeta_finding *why)
{
	image_take_files(*image, m->files);
	if (!m->without || kmeta_image_without(*image, m->without, why) == KMETA_OK)
		return KMETA_OK;
	image_discard(image);
	return KMETA_FAILED;
}
