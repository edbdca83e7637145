/* SPDX-License-Identifier: Apache-2.0 */
/* load.c: loads the state at a point: a checkpoint, and the records after it. */
#include <string.h>

#include "cluster/state/last_election.h"
#include "cluster/state/loader.h"
#include "cluster/state/partial.h"
#include "core/base/path.h"
#include "core/log/spool.h"
#include "core/select/window.h"

enum kmeta_status load_advance(struct kmeta_image *image, const char *path,
                               struct kmeta_point point, const struct kmeta_load_options *options,
                               struct kmeta_finding *why)
{
	struct steps steps = { 0 };
	struct loader l = { .point = point, .steps = &steps, .image = image, .why = why };
	enum kmeta_status status = loader_begin(&l, options);

	l.options.partial = false;
	l.options.flags &= ~(uint64_t)(KMETA_LOAD_REWIND | LOAD_PARTIAL);
	if (status == KMETA_OK)
		status = loader_replay_path(&l, path);
	return status == KMETA_OK ? last_election_recall(image, path, nullptr, why) : status;
}

static enum kmeta_status report_lost_end(struct loader *l, const char *path,
                                         struct kmeta_point point)
{
	struct window window = WINDOW_WHOLE;

	window.until = point;
	window.is_about_state = true;
	if (!window_lacks_end(&window, path, l->why) || (l->options.report && loader_report(l)))
		return KMETA_OK;
	l->why->file = NULL;
	return KMETA_FAILED;
}

/* A state that no snapshot is behind needs the option "partial". */
static enum kmeta_status name_obstacle(struct loader *l)
{
	const bool is_refused = partial_lacks_base(l->image) && !l->options.partial;

	/* Before the oldest snapshot, a rewound state would be partial without the hole too. */
	if (!(l->has_lost_state ? l->image->is_partial : partial_lacks_base(l->image)) ||
	    l->obstacle.code == KMETA_SOUND)
		return is_refused ? loader_start_late(l, l->image->partial_from) : KMETA_OK;
	*l->why = l->obstacle;
	l->why->code = KMETA_MISSING_RECORDS;
	if (!strstr(l->why->message, "; the state is known"))
		finding_append(l->why, "; the state @%lld is therefore incomplete",
		               (long long)l->image->moment.end_offset);
	if (l->is_outdated)
		finding_append(l->why, ", and entities from before a gap may be outdated");
	return !is_refused && loader_report(l) ? KMETA_OK : KMETA_FAILED;
}

enum kmeta_status load_image(struct kmeta_image **image, const char *path, struct kmeta_point point,
                             const struct kmeta_load_options *options, struct load_extras extras,
                             struct kmeta_finding *why)
{
	struct steps steps = { 0 };
	struct loader l = { .point = point, .steps = &steps, .extras = extras, .why = why };
	enum kmeta_status status = loader_begin(&l, options);

	if (status != KMETA_OK)
		return status;
	if (l.options.partial) {
		const struct text_facts facts = spool_text_facts(path);

		l.is_excerpt = facts.excerpt_line;
		l.lacks_only_no_ops = text_lacks_only_no_ops(facts);
	}
	if (l.extras.splice)
		status = loader_read_splice(&l, path);
	else if (strcmp(path, "-") != 0 && !l.options.regular && path_is_directory(path))
		status = loader_read_directory(&l, path);
	else
		status = loader_read_file(&l, path);
	if (status == KMETA_OK && !extras.begins_replay && !extras.stops_at_base)
		status = name_obstacle(&l);
	if (status == KMETA_OK && l.options.flags & KMETA_LOAD_REPORT_MISSING && !extras.splice)
		status = report_lost_end(&l, path, point);
	if (status == KMETA_OK && !extras.stops_at_base)
		status = last_election_recall(l.image, path, extras.splice, why);
	if (status != KMETA_OK) {
		kmeta_image_free(l.image);
		return KMETA_FAILED;
	}
	/* Whoever replays more does not stop at later checkpoints, as a node would. */
	l.image->past.notes_old_settings = false;
	*image = l.image;
	return KMETA_OK;
}
