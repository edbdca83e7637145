/* SPDX-License-Identifier: Apache-2.0 */
/* timeline_changes.c: steps from one change of an entity to the next. */
#include <stdlib.h>
#include <string.h>

#include "cluster/changes/history.h"
#include "cluster/timeline/timeline.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"

void timeline_forget_changes(struct kmeta_timeline *t)
{
	string_replace(&t->target, NULL);
	t->changes_count = 0;
}

struct search {
	struct kmeta_timeline *timeline;
	kmeta_progress *progress;
	void *context;
	bool out_of_memory;
};

/* A record that changes several things of the target is one change. The first state is none. */
static bool note_change(void *context, const struct kmeta_event *event)
{
	struct search *s = context;
	struct kmeta_timeline *t = s->timeline;
	const int64_t offset = event->record->offset;

	if (!event->by || (t->changes_count && t->changes[t->changes_count - 1] == offset))
		return true;
	s->out_of_memory = !ARRAY_APPEND(t->changes, t->changes_count, t->changes_capacity, offset);
	return !s->out_of_memory;
}

static bool search_progress(void *context, int64_t done, int64_t total)
{
	const struct search *s = context;

	return !s->progress || s->progress(s->context, done, total);
}

static enum kmeta_status find_changes(struct search *s, const char *target,
                                      struct kmeta_finding *why)
{
	struct kmeta_timeline *t = s->timeline;
	const struct kmeta_history_options options = { .size = sizeof(options),
		                                       .targets = &target,
		                                       .targets_count = 1,
		                                       .dialect = t->dialect,
		                                       .seen = note_change,
		                                       .progress = search_progress,
		                                       .context = s,
		                                       .load_flags = t->load_flags };
	struct kmeta_history_span span;
	char *name = strdup(target);
	enum kmeta_status status;

	timeline_forget_changes(t);
	if (!name)
		return finding_memory(why);
	status = history_replay(t->address, &options, &span, why);
	if (status == KMETA_OK && s->out_of_memory)
		status = finding_memory(why);
	if (status == KMETA_OK)
		t->target = name;
	else
		free(name);
	return status;
}

enum kmeta_status kmeta_timeline_next_change(struct kmeta_timeline *timeline, const char *target,
                                             int64_t offset, bool backwards,
                                             kmeta_progress *progress, void *context,
                                             struct kmeta_step *step, struct kmeta_finding *why)
{
	struct search s = { .timeline = timeline, .progress = progress, .context = context };
	const struct kmeta_timeline *t = timeline;
	enum kmeta_status status = KMETA_OK;
	size_t at = 0;

	if (t->is_checkpoint)
		return KMETA_END;
	if (!t->target || strcmp(t->target, target) != 0)
		status = find_changes(&s, target, why);
	if (status != KMETA_OK)
		return status;
	while (at < t->changes_count &&
	       (backwards ? t->changes[at] < offset : t->changes[at] <= offset))
		at++;
	if (backwards ? at == 0 : at == t->changes_count)
		return KMETA_END;
	at -= backwards;
	*step = (struct kmeta_step){ t->changes[at], at + 1, t->changes_count };
	return KMETA_OK;
}
