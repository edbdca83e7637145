/* SPDX-License-Identifier: Apache-2.0 */
/* absent_values.c: finds the topics or brokers of a list that a log has never had. */
#include <stdlib.h>

#include "absent.h"
#include "core/base/entity_path.h"
#include "core/base/typed.h"
#include "core/log/log_walk.h"
#include "core/select/filter.h"

struct sought {
	char *text;
	struct kmeta_filter *filter;
	struct near near;
};

struct seeking {
	struct common *common;
	bool of_topics;
	struct sought *at; /* those that were not found yet */
	size_t count, capacity;
	bool is_unsure; /* a part of a log could not be read */
	bool has_pipe;  /* which cannot be read again */
	struct kmeta_buffer name;
};

static void sought_add(struct seeking *s, const char *term, struct kmeta_bytes value)
{
	struct sought *at = array_room(s->at, &s->capacity, s->count + 1, sizeof(*at));
	struct kmeta_finding ignored; /* the command has checked the list */

	s->is_unsure |= !at;
	if (!at)
		return;
	s->at = at;
	at += s->count++;
	at->text = strndup((const char *)value.data, value.size);
	at->filter = kmeta_filter_new();
	near_begin(&at->near, (const char *)value.data, value.size);
	s->is_unsure |= !at->text || !at->filter ||
	                kmeta_filter_add(at->filter, term, at->text, (struct kmeta_clock){ 0 },
	                                 &ignored) != KMETA_OK;
}

static void sought_remove(struct seeking *s, size_t i)
{
	free(s->at[i].text);
	kmeta_filter_free(s->at[i].filter);
	memmove(s->at + i, s->at + i + 1, (--s->count - i) * sizeof(*s->at));
}

static void seek_in_record(struct seeking *s, const struct log_walk *w)
{
	s->name.size = 0;
	/* A record about all topics has an empty name, and would match every word. */
	if (s->of_topics && (!kmeta_fields_topic(&w->fields, NULL, &s->name) || !s->name.size))
		return;
	for (size_t i = s->count; i-- > 0;) {
		const bool matches = kmeta_filter_fields(s->at[i].filter, NULL, &w->fields);

		/* An ACL on a prefix matches, but does not show that the topic exists. */
		if (s->of_topics ? s->at[i].filter->topics.at[0]->has_met : matches)
			sought_remove(s, i);
		else if (w->record.type == KMETA_TOPIC_RECORD)
			near_add(&s->at[i].near, s->name.at, s->name.size);
	}
}

/* Nearly all records are about partitions, and have no names. */
static uint64_t sought_types(const struct seeking *s)
{
	for (size_t i = 0; i < s->count; i++)
		if (!s->of_topics || s->at[i].filter->topics.at[0]->is_id)
			return UINT64_MAX;
	return ~(TYPE_BIT(PARTITION) | TYPE_BIT(PARTITION_CHANGE));
}

static void seek_in_path(struct seeking *s, const char *path)
{
	struct log_walk w = { .path = path,
		              .release = s->common->dialect,
		              .stops_at_damage = true,
		              .wants_control = true };
	struct kmeta_finding why;

	if (s->is_unsure)
		return;
	while (s->count && log_walk_next(&w, sought_types(s)))
		seek_in_record(s, &w);
	/* A log may end in zeros, or in a batch that is being written. */
	s->is_unsure = s->count && w.status != KMETA_END && w.why.code != KMETA_ZERO_TAIL &&
	               w.why.code != KMETA_TRUNCATED;
	if (log_walk_close(&w, &why) != KMETA_OK)
		common_report(s->common, &why);
}

/* Begins with the checkpoints, newest first, which mostly end the search. */
static void seek_in_input(struct seeking *s, const struct input *in)
{
	struct kmeta_finding ignored; /* the command has reported it */
	char *checkpoint;

	s->has_pipe |= in->origin == ORIGIN_PIPE;
	if (in->origin == ORIGIN_PIPE)
		return;
	for (int64_t end = INT64_MAX;
	     s->count &&
	     kmeta_newest_checkpoint(in->path, end, &checkpoint, &end, &ignored) == KMETA_OK;
	     end--) {
		seek_in_path(s, checkpoint);
		free(checkpoint);
	}
	seek_in_path(s, in->path);
}

static void say_sought(struct seeking *s, const struct sought *sought)
{
	s->name.size = 0;
	near_put(&sought->near, &s->name);
	if (!s->name.size && strpbrk(sought->text, " ;|"))
		buffer_text(&s->name, "; separate names with commas");
	absent_name(s->common, s->of_topics ? "topic" : "broker", sought->text,
	            buffer_string(&s->name));
	if (s->of_topics)
		absent_note_lost_names(s->common);
}

void absent_say_values(struct common *c, const char *term, const char *list,
                       const struct kmeta_filter *used)
{
	struct seeking s = { .common = c, .of_topics = !strcmp(term, "topic") };
	/* Only the filter knows what came through a pipe. */
	const bool knows_pipe = used && s.of_topics;

	for (struct kmeta_bytes rest = bytes_of(list), item; typed_item(&rest, &item);) {
		const uint8_t *name = (const uint8_t *)entity_path_topic((const char *)item.data);

		item = (struct kmeta_bytes){ name, item.size - (size_t)(name - item.data) };
		if (!used || !s.of_topics || !kmeta_filter_has_met(used, item))
			sought_add(&s, term, item);
	}
	for (size_t i = 0; i < c->inputs_count && s.count; i++)
		seek_in_input(&s, &c->inputs[i]);
	for (size_t i = 0; i < s.count && !s.is_unsure; i++)
		if (!s.has_pipe || knows_pipe)
			say_sought(&s, &s.at[i]);
	while (s.count)
		sought_remove(&s, s.count - 1);
	free(s.at);
	kmeta_buffer_release(&s.name);
}

void absent_say_terms(struct common *c)
{
	static const char *const terms[] = { "topic", "broker" };

	for (size_t i = 0; i < sizeof(terms) / sizeof(terms[0]); i++) {
		char *list = filters_values(c, terms[i]);

		if (list)
			absent_say_values(c, terms[i], list, c->filter);
		free(list);
	}
}
