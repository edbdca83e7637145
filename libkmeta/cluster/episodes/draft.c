/* SPDX-License-Identifier: Apache-2.0 */
/* draft.c: counts the events of an episode, and measures its harm. */
#include "cluster/episodes/draft.h"

#include <stdlib.h>
#include <sys/param.h>

#include "core/base/buffer.h"

struct draft *draft_new(struct episodes *s, enum draft_kind kind)
{
	struct draft *d = calloc(1, sizeof(*d));

	s->failed |= !d;
	if (!d)
		return NULL;
	d->kind = kind;
	d->episode.lines = (struct event_lines){ .most = s->most_lines,
		                                 .gap = LINE_GAP,
		                                 .unfolded = kind == DRAFT_CHANGE };
	d->names.seed = (uintptr_t)s;
	return d;
}

bool draft_keep(struct episodes *s, struct draft *d)
{
	const bool has_room = ARRAY_APPEND(s->kept, s->count, s->capacity, d);

	s->failed |= !has_room;
	return has_room;
}

struct draft *draft_open(struct episodes *s, enum draft_kind kind)
{
	struct draft *d = draft_new(s, kind);

	if (!d || draft_keep(s, d))
		return d;
	draft_free(d);
	return NULL;
}

void draft_free(struct draft *d)
{
	if (!d)
		return;
	lines_release(&d->episode.lines);
	kmeta_buffer_release(&d->episode.text);
	node_set_release(&d->brokers);
	node_set_release(&d->others);
	lag_release(&d->lag);
	kmeta_buffer_release(&d->key);
	kmeta_buffer_release(&d->detail);
	kmeta_buffer_release(&d->name);
	kmeta_buffer_release(&d->shown);
	byte_set_release(&d->names);
	for (size_t i = 0; i < NAMED; i++)
		kmeta_buffer_release(&d->rules[i].texts);
	free(d);
}

struct draft *draft_of_routine(struct episodes *s, enum routine routine)
{
	if (!s->routines[routine] && (s->routines[routine] = draft_open(s, DRAFT_ROUTINE)))
		s->routines[routine]->routine = routine;
	return s->routines[routine];
}

/* ---- harm ---- */

bool draft_is_harming(const struct draft *d)
{
	return d->gauges[GAUGE_OFFLINE].now || d->gauges[GAUGE_BELOW_MINIMUM].now ||
	       d->gauges[GAUGE_UNDER_REPLICATED].now;
}

static void set_gauge(struct gauge *g, int64_t level, int64_t time)
{
	const int64_t span = g->now ? MAX(kmeta_time_span(g->since, time), 0) : 0;

	g->milliseconds += MIN(span, INT64_MAX - g->milliseconds);
	g->since = time;
	g->now = MAX(level, 0);
	g->peak = MAX(g->peak, level);
}

void draft_settle_gauges(struct episodes *s, int64_t time)
{
	for (struct draft **at = &s->harming, *d; (d = *at);) {
		for (size_t g = 0; g < GAUGES; g++)
			set_gauge(&d->gauges[g], MIN(d->gauges[g].now, s->levels[g]), time);
		if (draft_is_harming(d))
			at = &d->next_harming;
		else
			*at = d->next_harming;
	}
}

bool draft_has_harm(const struct draft *d)
{
	return d->episode.severity == KMETA_ERROR || d->loss || d->gauges[GAUGE_OFFLINE].peak ||
	       d->gauges[GAUGE_BELOW_MINIMUM].peak;
}

bool draft_event_has_harm(const struct episodes *s)
{
	return s->event->severity == KMETA_ERROR || s->harm->loss || s->rises[GAUGE_OFFLINE] > 0 ||
	       s->rises[GAUGE_BELOW_MINIMUM] > 0;
}

/* Only an incident counts under-replicated partitions, since a new topic may begin with some. */
static void take_harm(struct episodes *s, struct draft *d)
{
	const struct kmeta_story_event *e = s->event;
	const bool was_harming = draft_is_harming(d);

	d->episode.severity = MAX(d->episode.severity, e->severity);
	d->lost_leaders += e->effects.lost;
	d->unclean += e->effects.unclean;
	d->emptied += s->harm->emptied;
	d->crashes += s->harm->is_crash;
	d->loss = MAX(d->loss, s->harm->loss);
	for (size_t g = 0; g < (d->kind <= DRAFT_LAG ? GAUGES : GAUGE_UNDER_REPLICATED); g++)
		set_gauge(&d->gauges[g], d->gauges[g].now + s->rises[g], e->last_time);
	if (!was_harming && draft_is_harming(d)) {
		d->next_harming = s->harming;
		s->harming = d;
	}
	d->is_bound |= e->effects.shrunk && kmeta_story_image(s->story)->is_partial;
}

/* ---- events ---- */

static void widen_draft(struct draft *d, const struct episode *by)
{
	struct episode *e = &d->episode;

	if (!d->all_events || by->first_offset < e->first_offset) {
		e->first_offset = by->first_offset;
		e->first_time = by->first_time;
	}
	if (!d->all_events || by->last_offset > e->last_offset) {
		e->last_offset = by->last_offset;
		d->end_time = e->last_time = by->last_time;
	}
}

void draft_take(struct episodes *s, struct draft *d)
{
	const struct kmeta_story_event *e = s->event;

	if (!d)
		return;
	if (!d->all_events++) {
		d->cause = e->cause;
		d->episode.first_offset = e->first_offset;
		d->episode.first_time = e->first_time;
	}
	d->episode.last_offset = e->last_offset;
	d->end_time = d->episode.last_time = e->last_time;
	d->partitions += e->effects.partitions;
	d->chosen_events += s->is_chosen;
	d->episode.events[e->cause] += s->is_chosen;
	if (d->kind != DRAFT_ROUTINE)
		take_harm(s, d);
	if (s->most_lines && s->is_chosen)
		lines_add(&d->episode.lines, e, s->facts);
	else
		lines_pass_over(&d->episode.lines, e);
}

void draft_merge(struct episodes *s, struct draft *into, struct draft *from)
{
	if (into) {
		widen_draft(into, &from->episode);
		into->all_events += from->all_events;
		into->chosen_events += from->chosen_events;
		into->partitions += from->partitions;
		if (into->kind != DRAFT_ROUTINE)
			into->episode.severity =
				MAX(into->episode.severity, from->episode.severity);
		for (size_t cause = 0; cause < KMETA_CAUSE_COUNT; cause++)
			into->episode.events[cause] += from->episode.events[cause];
		lines_move(&into->episode.lines, &from->episode.lines);
	}
	s->failed |= from->key.failed || from->name.failed || from->rules->texts.failed;
	draft_free(from);
}
