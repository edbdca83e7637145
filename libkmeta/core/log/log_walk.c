/* SPDX-License-Identifier: Apache-2.0 */
/* log_walk.c: reads a log for a side question, which builds no state and reports no damage. */
#include "core/log/log_walk.h"

#include "core/base/finding.h"
#include "core/base/path.h"
#include "core/log/source.h"

static enum kmeta_status open_log_walk(struct log_walk *w)
{
	if (!kmeta_dialect_init(&w->dialect, w->release))
		return finding_set(&w->why, KMETA_BAD_ARGUMENT, "unknown release '%s'", w->release);
	w->window.size = sizeof(w->window);
	if (w->splice)
		return source_of_splice(&w->source,
		                        splice_from(w->splice, w->window.offsets->first), NULL,
		                        &w->why);
	return source_open_asking(&w->source, w->path, &w->window, NULL, &w->why);
}

bool log_walk_batch(struct log_walk *w)
{
	if (w->status == KMETA_OK && !w->source)
		w->status = open_log_walk(w);
	if (w->status == KMETA_OK)
		do
			w->status = kmeta_source_next(w->source, &w->batch, &w->why);
		while (w->status == KMETA_DAMAGED && !w->stops_at_damage);
	w->cursor = (struct kmeta_cursor){ 0 };
	w->is_in_batch = w->status == KMETA_OK;
	return w->is_in_batch;
}

bool log_walk_record(struct log_walk *w)
{
	w->is_in_batch = w->is_in_batch &&
	                 kmeta_batch_next(&w->batch, &w->cursor, &w->record, &w->why) == KMETA_OK;
	return w->is_in_batch;
}

static bool is_wanted_by_walk(const struct log_walk *w, uint64_t types)
{
	enum { LAST_BIT = 63 };
	const uint32_t type = (uint32_t)w->record.type;

	return w->record.control ? w->wants_control
	                         : types >> (type < LAST_BIT ? type : LAST_BIT) & 1;
}

bool log_walk_decoded(struct log_walk *w, uint64_t types)
{
	while (w->is_in_batch) {
		enum kmeta_status status;

		batch_skip_types(&w->batch, &w->cursor, w->batch.records.size, ~types);
		if (!log_walk_record(w) || !is_wanted_by_walk(w, types))
			continue;
		status = kmeta_decode(&w->dialect, &w->record, &w->fields, &w->why);
		if (status == KMETA_OK)
			return true;
		if (status == KMETA_FAILED) {
			w->status = status;
			w->is_in_batch = false;
		}
	}
	return false;
}

bool log_walk_next(struct log_walk *w, uint64_t types)
{
	while (!log_walk_decoded(w, types)) {
		if (!log_walk_batch(w))
			return false;
		w->is_in_batch = !source_take_no_ops(w->source, NULL);
	}
	return true;
}

enum kmeta_status log_walk_close(struct log_walk *w, struct kmeta_finding *why)
{
	const bool has_failed = w->status == KMETA_FAILED && finding_is_of_system(&w->why);

	if (has_failed) {
		*why = w->why;
		finding_detach(why, w->path ? w->path : "");
	}
	kmeta_source_close(w->source);
	kmeta_fields_release(&w->fields);
	return has_failed ? KMETA_FAILED : KMETA_OK;
}

enum kmeta_status log_walk_list(struct logdir *dir, const char *path, struct kmeta_finding *why)
{
	struct kmeta_finding fault = { .code = KMETA_SOUND };

	if (path_is_directory(path) && logdir_open(dir, path, true, &fault) == KMETA_OK)
		return KMETA_OK;
	*dir = (struct logdir){};
	if (!finding_is_of_system(&fault))
		return KMETA_OK;
	*why = fault;
	finding_detach(why, path);
	return KMETA_FAILED;
}
