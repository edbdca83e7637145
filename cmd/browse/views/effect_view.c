/* SPDX-License-Identifier: Apache-2.0 */
/* effect_view.c: a topic's settings in effect, and who may use it, at the end of the cursor's batch. */
#include <stdlib.h>

#include "cluster/effect/effect.h"
#include "cluster/state/partial.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/quote.h"
#include "core/print/text_strings.h"
#include "state.h"

/* The cells that a view shows; the title has the topic. */
struct effect_column {
	const char *name; /* NULL after the last */
	int cell;
};

static const struct effect_column shown_settings[] = { { "name", SETTINGS_NAME },
	                                               { "value", SETTINGS_VALUE },
	                                               { "source", SETTINGS_SOURCE },
	                                               { NULL, 0 } };
static const struct effect_column shown_access[] = { { "principal", ACCESS_PRINCIPAL },
	                                             { "operation", ACCESS_OPERATION },
	                                             { "decision", ACCESS_DECISION },
	                                             { "by", ACCESS_BY },
	                                             { NULL, 0 } };

/* Long principals wrap, so the answer comes before them, where it stays in its columns. */
static const struct effect_column answer_first[] = { { "operation", ACCESS_OPERATION },
	                                             { "decision", ACCESS_DECISION },
	                                             { "principal", ACCESS_PRINCIPAL },
	                                             { "by", ACCESS_BY },
	                                             { NULL, 0 } };

/* A wider cell does not pad the other rows. */
enum { WIDEST = 40 };

struct effect_state {
	struct outline outline;
	struct content made; /* built by the task, shown when it is done */
	char *topic;         /* NULL: none was chosen */
	struct screen *screen;
	const struct effect_column *columns;
	int widths[ACCESS_CELLS]; /* of the widest cell so far */
};

static struct effect_state *effect_of(const struct screen *s)
{
	return s->states[s->kind == VIEW_HELP ? s->kind_before_help : s->kind];
}

/* ---- the task ---- */

static bool add_effect_line(void *context, const struct kmeta_bytes *cells)
{
	struct effect_state *e = context;
	struct outline_line *line = content_begin(&e->made, 0, bytes_of(""));
	const bool is_access = e->columns == shown_access;
	const bool has_long_names = is_access && e->widths[ACCESS_PRINCIPAL] == WIDEST;

	if (!line)
		return false;
	line->has_names = has_long_names;
	line->style = cells ? 0 : STYLE_BOLD;
	for (const struct effect_column *c = has_long_names ? answer_first : e->columns; c->name;
	     c++) {
		const struct kmeta_bytes text = cells ? cells[c->cell] : bytes_of(c->name);
		const int size = text.size < WIDEST ? (int)text.size : WIDEST;
		int *width = &e->widths[c->cell];

		*width = size > *width ? size : *width;
		/* The quotes show where a long principal ends. */
		if (is_access && c->cell == ACCESS_PRINCIPAL && text.size > WIDEST)
			text_string(&e->made.bytes, text);
		else
			quote_terminal(&e->made.bytes, text);
		if (c[1].name)
			buffer_format(&e->made.bytes, "%*s", *width - size + 2, "");
	}
	content_end(&e->made);
	return !job_should_stop(&e->screen->model->task.job);
}

static enum kmeta_status add_effect_lines(struct effect_state *e, const struct kmeta_image *image,
                                          struct kmeta_finding *why)
{
	const struct acl_resource topic = { ON_TOPIC, bytes_of(e->topic) };
	const struct row_taker to = { add_effect_line, e };
	const bool is_access = e->columns == shown_access;
	enum kmeta_status status = KMETA_OK;
	struct inherited settings = { 0 };
	struct access access = { 0 };

	if (partial_refuse(image, why) != KMETA_OK)
		return KMETA_FAILED;
	if (is_access)
		status = access_open(&access, image, NULL, NULL, why);
	else if (!inherited_open(&settings, image, e->screen->model->flags))
		status = finding_memory(why);
	/* The first pass finds the widths. */
	for (int pass = 0; status == KMETA_OK && pass < 2; pass++) {
		const char *assumption =
			is_access ? access_assumption(&access) : inherited_assumption(&settings);

		content_clear(&e->made);
		if (assumption)
			content_line(&e->made, 0, "", "%s", assumption);
		add_effect_line(e, NULL);
		if (is_access)
			access_rows(&access, topic, to);
		else
			inherited_rows(&settings, topic.name, SOURCE_DEFAULT, to);
	}
	inherited_release(&settings);
	access_release(&access);
	return status;
}

static void effect_work(struct job *job, void *context)
{
	struct effect_state *e = context;
	struct screen *s = e->screen;
	struct task *task = &s->model->task;

	content_clear(&e->made);
	memset(e->widths, 0, sizeof(e->widths));
	if (!state_have(s, job))
		return;
	if (image_topic_named(state_of(s)->image, bytes_of(e->topic)))
		task->failed = add_effect_lines(e, state_of(s)->image, &task->why) != KMETA_OK;
	else
		content_line(&e->made, 0, "", "the topic does not exist at this offset");
}

static void effect_done(void *context)
{
	struct effect_state *e = context;
	const struct task *task = &e->screen->model->task;

	if (task->failed)
		content_line(&e->made, 0, "", "unknown: %s", task->why.message);
	outline_take(&e->outline, &e->made);
}

/* ---- the views ---- */

static void effect_follow(struct screen *s)
{
	if (effect_of(s)->topic && state_want(s))
		task_begin(s->model, "loading the state", effect_work, effect_done, effect_of(s));
}

static void effect_open(struct screen *s)
{
	struct effect_state *e = effect_of(s);

	e->screen = s;
	e->columns = s->kind == VIEW_ACCESS ? shown_access : shown_settings;
	e->outline.unfurls = true;
	if (s->wish.path) {
		string_replace(&e->topic, s->wish.path);
		s->wish.path = NULL;
		content_clear(&e->outline.content);
		e->outline.cursor = e->outline.top = 0;
	}
	effect_follow(s);
}

static void effect_name(const struct screen *s, struct kmeta_buffer *out)
{
	buffer_format(out, "%s: %s", screen_view(s)->title,
	              effect_of(s)->topic ? effect_of(s)->topic : "no topic");
}

static void effect_keep(struct screen *s, struct wish *wish)
{
	wish->path = effect_of(s)->topic ? strdup(effect_of(s)->topic) : NULL;
}

static void release_effect(struct effect_state *e)
{
	free(e->topic);
	content_release(&e->made);
}

static void close_settings_view(struct screen *s)
{
	release_effect(s->states[VIEW_SETTINGS]);
}

static void close_access_view(struct screen *s)
{
	release_effect(s->states[VIEW_ACCESS]);
}

static const struct binding effect_keys[] = {
	{ 'J', "J K", "step to the next or previous batch", log_step, FORWARD, "next-record" },
	{ 'K', NULL, NULL, log_step, BACKWARD, "previous-record" },
};

#define EFFECT_VIEW                                                                \
	.hint = "J K next, previous batch  / search  Esc back",                    \
	STATE_WITH_OUTLINE(struct effect_state),                                   \
	.bindings = { effect_keys, sizeof(effect_keys) / sizeof(effect_keys[0]) }, \
	.log_share = 20, .open = effect_open, .follow = effect_follow,             \
	.draw = screen_draw_outline, .keep = effect_keep, .name = effect_name,     \
	.is_of_one_entity = true, .shows_batch_end = true

const struct view settings_view = { EFFECT_VIEW, .title = "configs in effect",
	                            .close = close_settings_view };
const struct view access_view = { EFFECT_VIEW, .title = "access", .close = close_access_view };
