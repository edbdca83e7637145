/* SPDX-License-Identifier: Apache-2.0 */
/* history_view.c: every change of an entity as a list, with jumps to the records. */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "cluster/changes/difference.h"
#include "cluster/changes/history.h"
#include "core/base/buffer.h"
#include "core/print/text.h"
#include "state.h"
#include "way.h"

/* How many changes are kept; up to twice as many while reading. */
enum { CHANGES_KEPT = 20000 };

struct history_state {
	struct outline outline;
	struct content made; /* built by the task, shown when it is done */
	char *path;          /* of the entity, or NULL */
	struct stamp stamp;
	bool is_whole;   /* the outline has the history of "path" */
	bool is_renewed; /* the user did not ask for the task, and gets no message */
	bool is_cramped; /* the screen was narrow when the task began */
	size_t left_out; /* older changes that are not kept */
};

static struct history_state *shown_history(const struct screen *s)
{
	return s->states[VIEW_HISTORY];
}

/* ---- the task ---- */

/* Drops the older half of the changes. False: out of memory. */
static bool drop_older(struct history_state *h)
{
	struct content kept = { 0 };

	for (size_t i = h->made.count - CHANGES_KEPT; i < h->made.count; i++)
		if (!content_copy_line(&kept, &h->made, &h->made.lines[i])) {
			content_release(&kept);
			return false;
		}
	h->left_out += h->made.count - CHANGES_KEPT;
	content_release(&h->made);
	h->made = kept;
	return true;
}

static void cut_out(struct kmeta_buffer *text, size_t from, size_t size)
{
	memmove(text->at + from, text->at + from + size, text->size - from - size);
	text->size -= size;
}

/*
 * The title has the path, so a narrow screen shows only what follows it. Returns the length that the
 * text of the change has without that cut.
 */
static size_t put_history_line(struct history_state *h, const struct kmeta_event *event,
                               unsigned flags)
{
	enum {
		YEAR = sizeof("2026-") - 1,
		UP_TO_SECONDS = sizeof("2026-11-24T14:05:00") - 1,
		SIGN = 2
	};
	const size_t size = strlen(h->path);
	struct kmeta_buffer *out = &h->made.bytes;
	size_t at, length;

	kmeta_buffer_format(out, h->is_cramped ? "%7lld " : "%10lld  ",
	                    (long long)event->record->offset);
	at = out->size;
	kmeta_print_time(out, event->record->timestamp, flags);
	text_mask_unknown_time(out, at, event->record->timestamp, event->batch->epoch);
	if (h->is_cramped && out->size > at + UP_TO_SECONDS) {
		out->size = at + UP_TO_SECONDS;
		cut_out(out, at, YEAR);
	}
	kmeta_buffer_format(out, "  %s", event->by ? "" : "(initial state) ");
	at = out->size + SIGN;
	kmeta_change_text(out, NULL, &event->change, NULL, flags);
	length = out->size + SIGN - at;
	if (h->is_cramped && out->size > at + size + 1 && !memcmp(out->at + at, h->path, size))
		cut_out(out, at, size + (out->at[at + size] == ' ' ? 2 : 0));
	return length;
}

static bool see_history(void *context, const struct kmeta_event *event)
{
	static const unsigned colors[] = { [KMETA_ADDED] = GREEN,
		                           [KMETA_REMOVED] = RED,
		                           [KMETA_CHANGED] = 0 };
	struct screen *s = context;
	struct history_state *h = shown_history(s);
	struct kmeta_buffer key = { 0 };
	struct outline_line *line;
	size_t path_size, length, value_at;

	if (h->made.count == 2 * CHANGES_KEPT && !drop_older(h))
		return false;
	kmeta_buffer_format(&key, "%lld ", (long long)event->record->offset);
	path_size = key.size;
	kmeta_entity_path(&key, kmeta_change_entity(&event->change), s->model->flags);
	path_size = key.size - path_size;
	line = content_begin(&h->made, 0, kmeta_buffer_bytes(&key));
	kmeta_buffer_release(&key);
	if (!line)
		return false;
	/* A change without a record in the log has no offset to go to. */
	line->from = event->by ? event->record->offset : -1;
	line->style = event->by ? colors[kmeta_change_kind(&event->change)] : STYLE_DIM;
	line->has_names = path_size > LONG_NAME + (h->is_cramped ? strlen(h->path) : 0) ||
	                  has_names_in_fields(kmeta_change_entity(&event->change)->kind);
	length = put_history_line(h, event, s->model->flags);
	content_end(&h->made);
	value_at = change_value_at(&event->change, path_size);
	if (value_at)
		content_cut(&h->made, line, line->text_size - (length - MIN(value_at, length)),
		            SHOWN_OF_VALUE);
	return !job_should_stop(&s->model->task.job);
}

static void history_work(struct job *job, void *context)
{
	struct screen *s = context;
	struct history_state *h = shown_history(s);
	const char *targets[] = { h->path };
	const struct kmeta_history_options options = { .size = sizeof(options),
		                                       .targets = targets,
		                                       .targets_count = 1,
		                                       .dialect = s->model->dialect,
		                                       .seen = see_history,
		                                       .progress = screen_progress,
		                                       .context = s,
		                                       .load_flags = KMETA_LOAD_REWIND };
	struct kmeta_history_span span;

	(void)job;
	content_clear(&h->made);
	h->left_out = 0;
	s->model->task.failed = history_replay(s->model->index->address, &options, &span,
	                                       &s->model->task.why) != KMETA_OK;
}

/* Returns the last change before the log's cursor. */
static size_t change_at_cursor(const struct screen *s, const struct content *content)
{
	size_t at = 0;

	for (size_t i = 0; i < content->count; i++)
		if (content->lines[i].from < s->model->cursor.end_offset)
			at = i;
	return at;
}

static void history_done(void *context)
{
	struct screen *s = context;
	struct history_state *h = shown_history(s);
	const size_t changes = h->made.count;

	if (s->model->task.failed) {
		content_clear(&h->made);
		content_line(&h->made, 0, "", "cannot load the history: %s",
		             s->model->task.why.message);
		content_style(&h->made, STYLE_BOLD | (unsigned)RED);
	} else if (!changes) {
		content_line(&h->made, 0, "", "no changes found in the log");
	} else if (h->left_out && !h->is_renewed) {
		model_say(s->model, "last %zu of %zu changes; run kmeta history for all", changes,
		          changes + h->left_out);
	} else if (!h->is_renewed) {
		model_say(s->model, changes == 1 ? "%zu change" : "%zu changes", changes);
	}
	h->is_whole = !s->model->task.failed;
	outline_take(&h->outline, &h->made);
	h->outline.cursor = change_at_cursor(s, &h->outline.content);
}

static void history_start(struct screen *s)
{
	struct history_state *h = shown_history(s);

	if (!h->path || (h->is_whole && model_has_stamp(s->model, h->stamp) &&
	                 h->is_cramped == (s->grid.width < CRAMPED)))
		return;
	h->is_cramped = s->grid.width < CRAMPED;
	h->is_whole = false;
	h->stamp = model_stamp(s->model);
	task_begin(s->model, "searching for changes", history_work, history_done, s);
}

static void history_open(struct screen *s)
{
	struct history_state *h = shown_history(s);

	if (s->wish.path && (!h->path || strcmp(h->path, s->wish.path) != 0)) {
		h->is_whole = false;
		string_replace(&h->path, s->wish.path);
		s->wish.path = NULL;
		outline_release(&h->outline);
		h->outline = (struct outline){ 0 };
	}
	h->is_renewed = false;
	history_start(s);
	h->outline.cursor = change_at_cursor(s, &h->outline.content);
}

static bool history_is_old(const struct screen *s)
{
	return shown_history(s)->path && model_has_news(s->model, shown_history(s)->stamp);
}

static void history_renew(struct screen *s)
{
	shown_history(s)->is_renewed = true;
	history_start(s);
}

/* ---- keys ---- */

static void go_to_change(struct screen *s)
{
	const struct outline_line *line = outline_at(&shown_history(s)->outline);

	if (!line || line->from < 0) {
		model_say(s->model, "the record for this change is not in the log");
		return;
	}
	way_push(s);
	cursor_go_offset(s->model, line->from);
	s->wanted = VIEW_RECORD;
}

static const struct binding history_keys[] = {
	{ '\n', "Enter", "go to the matching record", go_to_change, 0, "open" },
	WAY_KEYS,
};

/* ---- the view ---- */

static void history_name(const struct screen *s, struct kmeta_buffer *out)
{
	const struct history_state *h = shown_history(s);

	kmeta_buffer_format(out, "history of %s", h->path ? h->path : "nothing");
}

/* The state has the entity only if it still exists. */
static bool history_choose(struct screen *s, struct choice *choice)
{
	const struct state_state *state = state_of(s);

	return shown_history(s)->path && state->image && !job_is_running(&s->model->task.job) &&
	       choice_find(choice, state->image, shown_history(s)->path, s->model->flags);
}

static void history_keep(struct screen *s, struct wish *wish)
{
	wish->path = shown_history(s)->path ? strdup(shown_history(s)->path) : NULL;
}

static void history_close(struct screen *s)
{
	free(shown_history(s)->path);
	content_release(&shown_history(s)->made);
}

const struct view history_view = {
	.title = "history",
	.hint = "Enter record  b broker  p partitions  / search  Backspace back",
	STATE_WITH_OUTLINE(struct history_state),
	.bindings = { history_keys, sizeof(history_keys) / sizeof(history_keys[0]) },
	.is_beside = true,
	.open = history_open,
	.is_old = history_is_old,
	.renew = history_renew,
	.draw = screen_draw_outline,
	.choose = history_choose,
	.keep = history_keep,
	.name = history_name,
	.is_of_one_entity = true,
	.close = history_close,
};
