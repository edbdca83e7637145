/* SPDX-License-Identifier: Apache-2.0 */
/* state_steps.c: goes to the next or previous change of an entity. */
#include <stdlib.h>
#include <string.h>

#include "state.h"
#include "way.h"

/* ---- the task ---- */

static void steps_work(struct job *job, void *context)
{
	struct screen *s = context;
	struct model *m = s->model;
	struct steps *steps = &state_of(s)->steps;

	(void)job;
	steps->found = kmeta_timeline_next_change(m->index->timeline, steps->target,
	                                          m->cursor.offset, steps->backwards,
	                                          screen_progress, s, &steps->step, &m->task.why);
	m->task.failed = steps->found == KMETA_FAILED;
}

static void steps_done(void *context)
{
	struct screen *s = context;
	struct model *m = s->model;
	struct steps *steps = &state_of(s)->steps;

	if (m->task.failed) {
		model_complain(m, "%s: %s", steps->target, m->task.why.message);
		free(steps->target);
		*steps = (struct steps){ 0 };
	} else if (steps->found == KMETA_END) {
		model_say(m, "%s: no change %s offset %lld", steps->target,
		          steps->backwards ? "before" : "after", (long long)m->cursor.offset);
	} else {
		cursor_go_offset(m, steps->step.offset);
		model_say(m, "%s: change %zu of %zu", steps->target, steps->step.number,
		          steps->step.count);
	}
}

/* ---- stepping ---- */

char *state_path(struct screen *s)
{
	const struct kmeta_bytes key = outline_key(&state_of(s)->outline);
	char *path = key.size ? strndup((const char *)key.data, key.size) : NULL;
	const char *of_problem = path ? state_problem_path(path) : NULL;

	if (of_problem)
		memmove(path, of_problem, strlen(of_problem) + 1);
	/* The key of a field is the path of its entity, a newline, and its name. */
	if (path)
		path[strcspn(path, "\n")] = '\0';
	return path;
}

/* Returns the path under the cursor of the state, or the first path that the record changed. */
static char *selected_path(struct screen *s)
{
	const struct key_set *changed = &state_of(s)->changed;
	struct choice choice;

	if (s->kind != VIEW_STATE)
		return screen_view(s)->choose(s, &choice) ? choice_into_path(&choice) : NULL;
	if (outline_key(&state_of(s)->outline).size)
		return state_path(s);
	return changed->count ? strdup(changed->keys[0]) : NULL;
}

void state_steps_stay(struct state_state *state)
{
	const struct steps *h = &state->steps;
	struct outline *o = &state->outline;
	const struct kmeta_bytes key = outline_key(o);
	size_t size;

	if (!h->target || h->left)
		return;
	size = strlen(h->target);
	/* The cursor may also be on one of its fields. */
	if (key.size < size || memcmp(key.data, h->target, size) != 0 ||
	    (key.size > size && key.data[size] != '\n'))
		outline_go(o, (struct kmeta_bytes){ (const uint8_t *)h->target, size });
}

void state_step(struct screen *s, bool backwards)
{
	struct steps *steps = &state_of(s)->steps;
	char *target;

	task_stop(s->model);
	/* Keep stepping through the same entity in states that do not have it. */
	target = steps->target && !steps->left ? strdup(steps->target) : selected_path(s);
	if (!target) {
		model_say(s->model, "select a topic, partition, broker or other entity first");
		return;
	}
	free(steps->target);
	*steps = (struct steps){ .target = target, .backwards = backwards };
	task_begin(s->model, "searching for changes", steps_work, steps_done, s);
}
