/* SPDX-License-Identifier: Apache-2.0 */
/* way.c: jumps from an entity to related ones, and back. */
#include "way.h"

#include <stdlib.h>
#include <string.h>

#include "../model/table_terms.h"
#include "core/base/buffer.h"

void wish_release(struct wish *wish)
{
	free(wish->terms);
	free(wish->path);
	*wish = (struct wish){ .table = KMETA_ENTITY_KINDS };
}

/* ---- the way ---- */

static void crumb_release(struct crumb *crumb)
{
	free(crumb->name);
	wish_release(&crumb->wish);
}

static void put_view_name(const struct screen *s, struct kmeta_buffer *out)
{
	const struct view *view = screen_view(s);

	if (view->name)
		view->name(s, out);
	else
		kmeta_buffer_format(out, "%s", view->title);
}

static char *name_of_place(const struct screen *s)
{
	struct kmeta_buffer name = { 0 };

	put_view_name(s, &name);
	if (s->kind <= VIEW_RECORD && s->model->cursor.there && s->model->cursor.offset >= 0)
		kmeta_buffer_format(&name, " @%lld", (long long)s->model->cursor.offset);
	return buffer_detach(&name);
}

void way_push(struct screen *s)
{
	struct way *way = &s->way;
	struct crumb *crumb;

	if (way->count == WAY_LIMIT) {
		crumb_release(&way->at[0]);
		memmove(way->at, way->at + 1, (WAY_LIMIT - 1) * sizeof(way->at[0]));
		way->count--;
	}
	crumb = &way->at[way->count++];
	*crumb = (struct crumb){ .kind = s->kind,
		                 .focus = s->focus,
		                 .zoomed = s->zoomed,
		                 .there = s->model->cursor.there,
		                 .spot = cursor_spot(s->model),
		                 .batch_end = cursor_batch_end(s->model),
		                 .name = name_of_place(s),
		                 .wish = { .table = KMETA_ENTITY_KINDS } };
	if (screen_view(s)->keep)
		screen_view(s)->keep(s, &crumb->wish);
}

bool way_pop(struct screen *s, struct crumb *crumb)
{
	if (!s->way.count)
		return false;
	*crumb = s->way.at[--s->way.count];
	return true;
}

void way_clear(struct way *way)
{
	while (way->count)
		crumb_release(&way->at[--way->count]);
}

bool way_hide_token(const struct screen *s, char *text)
{
	static const char group[] = "tokens/";
	char *at = text ? strstr(text, group) : NULL;

	if (!at || (at > text && at[-1] != ' ') || s->model->flags & KMETA_SHOW_SECRETS)
		return false;
	at[strlen(group) - 1] = '\0';
	return true;
}

/* Enter on a row moves the cursor to the last record of its batch, which the user did not ask for. */
static bool was_moved_by_table(const struct screen *s, const struct crumb *crumb)
{
	const struct cursor *cursor = &s->model->cursor;

	return s->kind == VIEW_STATE && crumb->kind == VIEW_TABLE && crumb->there && !cursor->pin &&
	       crumb->spot.end_offset < crumb->batch_end && cursor->end_offset == crumb->batch_end;
}

void way_leave_views(struct screen *s)
{
	struct way *way = &s->way;

	if (way->count && was_moved_by_table(s, &way->at[way->count - 1]))
		cursor_go_spot(s->model, &way->at[way->count - 1].spot);
	while (way->count && way->at[way->count - 1].kind != VIEW_LOG)
		crumb_release(&way->at[--way->count]);
	while (way->count && s->model->cursor.there && way->at[way->count - 1].kind == VIEW_LOG &&
	       cursor_is_at(s->model, &way->at[way->count - 1].spot))
		crumb_release(&way->at[--way->count]);
}

void way_replace_view(struct screen *s)
{
	struct way *way = &s->way;

	while (way->count && way->at[way->count - 1].kind > VIEW_RECORD)
		crumb_release(&way->at[--way->count]);
}

static const char *crumb_name(const struct crumb *crumb)
{
	return crumb->name ? crumb->name : "...";
}

void way_drop_jumps(struct screen *s)
{
	struct way *way = &s->way;
	char *here = name_of_place(s);

	while (here && way->count && way->at[way->count - 1].kind == s->kind &&
	       (s->kind == VIEW_RECORD || !strcmp(crumb_name(&way->at[way->count - 1]), here)))
		crumb_release(&way->at[--way->count]);
	free(here);
}

/* Prints several places in the same view only once. */
void way_print(const struct screen *s, struct kmeta_buffer *out)
{
	const struct way *way = &s->way;
	struct kmeta_buffer here = { 0 };
	size_t i = 0;

	put_view_name(s, &here);
	kmeta_buffer_add(&here, "", 1);
	/* Leave out the log at the beginning. */
	while (i < way->count && way->at[i].kind == VIEW_LOG)
		i++;
	for (; i < way->count && !here.failed; i++) {
		const char *next = i + 1 < way->count ? crumb_name(&way->at[i + 1]) : here.at;

		if (strcmp(crumb_name(&way->at[i]), next) != 0)
			kmeta_buffer_format(out, "%s > ", crumb_name(&way->at[i]));
	}
	if (!here.failed)
		kmeta_buffer_format(out, "%s", here.at);
	kmeta_buffer_release(&here);
}

void way_open(struct screen *s, enum view_kind kind)
{
	if (kind != s->kind)
		way_push(s);
	s->wanted = kind;
}

void way_open_table(struct screen *s, enum kmeta_entity_kind kind, const char *terms)
{
	way_push(s);
	wish_release(&s->wish);
	s->wish.table = kind;
	s->wish.terms = strdup(terms);
	s->wish.zoomed = s->zoomed && s->kind == VIEW_TABLE;
	s->wanted = VIEW_TABLE;
}

void way_open_path(struct screen *s, enum view_kind kind, char *path)
{
	way_push(s);
	wish_release(&s->wish);
	s->wish.path = path;
	s->wish.unfolded = true;
	s->wanted = kind;
}

void way_open_topic(struct screen *s, enum view_kind kind, const char *topic)
{
	way_open(s, kind);
	wish_release(&s->wish);
	s->wish.path = *topic ? strdup(topic) : NULL;
}

/* ---- jumps ---- */

static bool chosen(struct screen *s, struct choice *choice)
{
	if (screen_view(s)->choose && screen_view(s)->choose(s, choice))
		return true;
	if (!task_says_busy(s->model))
		model_say(s->model, "select a topic, partition, broker or other entity first");
	return false;
}

/* Jumps from a table to a table, and from the tree to the tree. */
void jump_to_leader(struct screen *s)
{
	struct choice choice;

	if (!chosen(s, &choice))
		return;
	if (choice.kind != KMETA_PARTITION) {
		model_say(s->model, "select a partition to go to its leader");
	} else if (choice.leader < 0) {
		model_say(s->model, "%s has no leader", choice.path);
	} else {
		way_open_path(s, s->kind == VIEW_TABLE ? VIEW_TABLE : VIEW_STATE,
		              string_format("%s/%lld", kmeta_entity_kind_group(KMETA_BROKER),
		                            (long long)choice.leader));
		s->wish.table = KMETA_BROKER;
	}
	choice_release(&choice);
}

void jump_to_partitions(struct screen *s)
{
	struct choice choice;
	struct kmeta_buffer terms = { 0 };

	if (!chosen(s, &choice))
		return;
	if (choice.topic) {
		kmeta_buffer_format(&terms, "topic=");
		table_terms_quote(&terms, bytes_of(choice.topic));
		way_open_table(s, KMETA_PARTITION, buffer_string(&terms));
		s->wish.is_of_topic = true;
	} else if (choice.kind == KMETA_BROKER) {
		kmeta_buffer_format(&terms, "replicas=%lld", (long long)choice.node);
		way_open_table(s, KMETA_PARTITION, buffer_string(&terms));
	} else {
		model_say(s->model, "select a broker or topic to list its partitions");
	}
	kmeta_buffer_release(&terms);
	choice_release(&choice);
}

void jump_to_history(struct screen *s)
{
	struct choice choice;

	if (chosen(s, &choice))
		way_open_path(s, VIEW_HISTORY, choice_into_path(&choice));
}

void jump_from_topic(struct screen *s)
{
	struct choice choice;

	if (!chosen(s, &choice))
		return;
	if (choice.topic)
		way_open_topic(s, (enum view_kind)s->argument, choice.topic);
	else
		model_say(s->model, "select a topic or a partition first");
	choice_release(&choice);
}

/* ---- the record that changed it last ---- */

static void change_work(struct job *job, void *context)
{
	struct screen *s = context;
	struct model *m = s->model;

	(void)job;
	s->sought.found =
		kmeta_timeline_next_change(m->index->timeline, s->sought.path, s->sought.before,
	                                   true, screen_progress, s, &s->sought.step, &m->task.why);
}

static void change_done(void *context)
{
	struct screen *s = context;
	struct model *m = s->model;

	if (s->sought.found == KMETA_FAILED) {
		model_complain(m, "%s: %s", s->sought.path, m->task.why.message);
	} else if (s->sought.found == KMETA_END) {
		model_say(m, "%s: no changes in the log up to this offset", s->sought.path);
	} else {
		way_push(s);
		cursor_go_offset(m, s->sought.step.offset);
		s->wanted = VIEW_RECORD;
		model_say(m, "%s: change %zu of %zu; Backspace goes back", s->sought.path,
		          s->sought.step.number, s->sought.step.count);
	}
}

void jump_to_change(struct screen *s)
{
	struct choice choice;

	if (!chosen(s, &choice))
		return;
	task_stop(s->model);
	string_replace(&s->sought.path, choice_into_path(&choice));
	s->sought.before = screen_end_offset(s);
	task_begin(s->model, "finding the last change", change_work, change_done, s);
}
