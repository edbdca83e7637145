/* SPDX-License-Identifier: Apache-2.0 */
/* episodes.c: gives each event to an incident, to a change or to the routine, and sorts the result. */
#include <stdlib.h>
#include <sys/param.h>

#include "cluster/episodes/draft.h"
#include "core/base/buffer.h"
#include "core/base/search.h"
#include "core/print/forms.h"
#include "core/print/scalar.h"

struct episodes *episodes_new(const struct kmeta_story *story, size_t most_lines)
{
	const struct downtimes *first = story_downtimes(story);
	struct episodes *s = calloc(1, sizeof(*s));

	if (!s)
		return NULL;
	s->story = story;
	s->most_lines = most_lines;
	s->levels[GAUGE_OFFLINE] = first->leaderless;
	s->levels[GAUGE_BELOW_MINIMUM] = first->below_minimum;
	s->levels[GAUGE_UNDER_REPLICATED] = first->under_replicated;
	return s;
}

void episodes_free(struct episodes *s)
{
	if (!s)
		return;
	for (size_t i = 0; i < s->count; i++)
		draft_free(s->kept[i]);
	for (size_t i = 0; i < s->lags_count; i++)
		draft_free(s->lags[i]);
	deeds_release(s);
	free(s->kept);
	free(s);
}

/* ---- events ---- */

/* Returns true if a level fell. A snapshot that completes the state raises them without a cause. */
static bool measure_levels(struct episodes *s)
{
	const struct kmeta_story_event *e = s->event;
	const int64_t levels[GAUGES] = { e->leaderless, s->facts->below_minimum,
		                         e->under_replicated };
	const bool may_raise = e->effects.partitions || e->cause == KMETA_CAUSE_SETTING;
	bool has_fallen = false;

	for (size_t g = 0; g < GAUGES; g++) {
		s->rises[g] = may_raise ? levels[g] - s->levels[g] : 0;
		has_fallen |= levels[g] < s->levels[g];
		s->levels[g] = levels[g];
	}
	return has_fallen;
}

/* ROUTINES: it is none by itself. */
static enum routine routine_of_event(const struct episodes *s)
{
	if (draft_event_has_harm(s))
		return ROUTINES;
	switch (s->event->cause) {
	case KMETA_CAUSE_NO_OP:
		return ROUTINE_NO_OPS;
	case KMETA_CAUSE_PRODUCER_IDS:
		return ROUTINE_PRODUCER_IDS;
	case KMETA_CAUSE_DIRECTORIES_ASSIGNED:
	case KMETA_CAUSE_EPOCHS_RAISED:
	case KMETA_CAUSE_ELR_CHANGED:
	case KMETA_CAUSE_ELR_CLEARED:
	case KMETA_CAUSE_RECOVERED:
		return ROUTINE_PARTITIONS;
	default:
		return s->facts->past == PAST_SAME ? ROUTINE_UNCHANGED : ROUTINES;
	}
}

static void count_routine(struct episodes *s, enum routine routine)
{
	struct draft *d = s->is_chosen ? draft_of_routine(s, routine) : NULL;

	if (d)
		d->count += routine == ROUTINE_UNCHANGED ? 1 : s->event->records;
	draft_take(s, d);
}

static void place_event(struct episodes *s)
{
	const enum routine routine = routine_of_event(s);
	const enum kmeta_cause cause = s->event->cause;
	struct draft *d;

	if (routine != ROUTINES) {
		count_routine(s, routine);
	} else if (s->count >= MOST_EPISODES) {
		s->rest = s->rest ? s->rest : draft_open(s, DRAFT_REST);
		draft_take(s, s->rest);
	} else if (!incidents_take(s) && s->is_chosen && (d = deeds_take(s)) &&
	           (cause == KMETA_CAUSE_BROKER_REGISTERED ||
	            cause == KMETA_CAUSE_BROKER_UNFENCED)) {
		incidents_note_start(s, d);
	}
}

bool episodes_add(struct episodes *s, const struct kmeta_story_event *event, bool is_chosen)
{
	bool has_fallen;

	s->event = event;
	s->facts = story_event_facts(s->story);
	s->harm = story_event_harm(s->story);
	s->is_chosen = is_chosen;
	s->last_time = event->last_time;
	has_fallen = measure_levels(s);
	place_event(s);
	if (has_fallen)
		draft_settle_gauges(s, event->first_time);
	return !s->failed;
}

/* ---- the result ---- */

static int by_place_in_summary(const void *a, const void *b)
{
	const struct draft *x = *(struct draft *const *)a, *y = *(struct draft *const *)b;

	if (x->kind == DRAFT_ROUTINE && y->kind == DRAFT_ROUTINE)
		return order_by(x->routine, y->routine, 0);
	return order_by(x->kind == DRAFT_ROUTINE, y->kind == DRAFT_ROUTINE,
	                order_by(x->episode.first_offset, y->episode.first_offset, 0));
}

static void finish_draft(struct episodes *s, struct draft *d)
{
	struct episode *e = &d->episode;

	e->is_routine = d->kind == DRAFT_ROUTINE;
	e->is_ongoing = d->kind <= DRAFT_REBALANCE && (e->is_ongoing || d->down);
	e->duration = kmeta_time_span(e->first_time, d->end_time);
	if (d->gauges[GAUGE_BELOW_MINIMUM].peak)
		e->severity = MAX(e->severity, KMETA_WARNING);
	/* A broker that was unregistered meanwhile returns in another episode. */
	for (size_t i = 0; !d->down && i < e->lines.count; i++)
		e->lines.at[i].away = 0;
	draft_describe(s, d);
}

bool episodes_finish(struct episodes *s)
{
	size_t chosen = 0;

	draft_settle_gauges(s, s->last_time);
	incidents_finish(s);
	deeds_finish(s);
	for (size_t i = 0; i < s->count; i++) {
		struct draft *d = s->kept[i];

		if (d->chosen_events)
			finish_draft(s, s->kept[chosen++] = d);
		else
			draft_free(d);
	}
	s->count = chosen;
	array_sort(s->kept, s->count, sizeof(struct draft *), by_place_in_summary);
	return !s->failed;
}

const struct episode *episodes_at(const struct episodes *s, size_t number)
{
	return number < s->count ? &s->kept[number]->episode : NULL;
}

struct form_text episode_duration(const struct episode *e)
{
	if (!e->is_ongoing && e->duration >= SECOND && !e->is_routine)
		return duration_text(e->duration, SHOW_FORMS);
	return e->is_ongoing ? (struct form_text){ "ongoing" } : (struct form_text){ "" };
}

void episode_put_json(struct kmeta_buffer *out, const struct episode *e)
{
	const char *between = "";

	buffer_format(out,
	              "{\"episode\":\"%s\",\"severity\":\"%s\",\"offset\":%lld,\"lastOffset\":%lld,"
	              "\"timestamp\":%lld,\"lastTimestamp\":%lld,\"ongoing\":%s,\"text\":",
	              e->kind, kmeta_severity_name(e->severity), (long long)e->first_offset,
	              (long long)e->last_offset, (long long)e->first_time, (long long)e->last_time,
	              e->is_ongoing ? "true" : "false");
	scalar_string(out, kmeta_buffer_bytes(&e->text));
	buffer_text(out, ",\"events\":{");
	for (size_t cause = 0; cause < KMETA_CAUSE_COUNT; cause++) {
		if (!e->events[cause])
			continue;
		buffer_format(out, "%s\"%s\":%lld", between,
		              kmeta_cause_name((enum kmeta_cause)cause),
		              (long long)e->events[cause]);
		between = ",";
	}
	buffer_text(out, "}}");
}
