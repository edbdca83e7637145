/* SPDX-License-Identifier: Apache-2.0 */
/* episodes.c: gives each event to an incident, to a change or to the routine, and sorts the result. */
#include <stdlib.h>
#include <sys/param.h>

#include "cluster/episodes/kinds.h"
#include "core/base/finding.h"
#include "core/base/search.h"
#include "core/print/json_writer.h"

struct episodes *episodes_new(struct kmeta_story *story, size_t most_lines,
                              struct kmeta_finding *why)
{
	struct episodes *s;

	if (story_list_turns(story, why) != KMETA_OK)
		return nullptr;
	s = calloc(1, sizeof(*s));
	if (!s) {
		finding_memory(why);
		return nullptr;
	}
	s->story = story;
	s->most_lines = most_lines;
	earlier_prepare(s, "at the start");
	return s;
}

static void free_draft_list(struct draft_list *list)
{
	while (list->first)
		draft_free(list->first);
}

void episodes_free(struct episodes *s)
{
	if (!s)
		return;
	families_close(s);
	free_draft_list(&s->incidents);
	free_draft_list(&s->changes);
	free_draft_list(&s->uncounted);
	ledger_release(&s->ledger);
	table_release(&s->moved);
	table_release(&s->topics.by_name);
	table_release(&s->acls.by_name);
	pool_release(&s->items);
	kmeta_buffer_release(&s->scratch);
	kmeta_buffer_release(&s->outcome.failures);
	free(s->shown);
	free(s);
}

/* ---- events ---- */

static bool has_room_for_incident(const struct episodes *s)
{
	return s->incidents.count < MOST_EPISODES;
}

/* Intervals are measured between records, but nothing changed in a pause at an end of the range. */
static void note_range_ends(struct episodes *s, const struct turn *pause)
{
	const int64_t length = pause->time - pause->gap.since;

	s->tail = pause->is_last ? length : 0;
	if (!pause->is_first || !s->earlier || !s->earlier->is_dated)
		return;
	s->earlier->head = pause->is_last ? 0 : length;
	s->earlier->episode.first_time = pause->gap.since;
	s->earlier->episode.last_time = pause->time;
}

static void book_pause(struct episodes *s, const struct turn *turn)
{
	const bool is_pause = turn->outcome == GAP_PAUSE;
	struct draft *d;

	if (!pause_note_gap(s, turn))
		return;
	d = has_room_for_incident(s) ? pause_draft(s, turn) : rest_draft(s);
	if (!d)
		return;
	pause_reach(d, turn);
	if (!is_pause)
		return;
	ledger_add_pause(&d->account, turn);
	note_range_ends(s, turn);
	d->is_shown |= s->is_chosen;
}

static void book_found(struct episodes *s, const struct turn *turn, int64_t offset)
{
	struct draft *d = earlier_draft(s, turn);

	if (!d)
		return;
	d->began_earlier = true;
	d->active_time = turn->time;
	draft_reach(d, offset, turn->time);
	ledger_begin(&s->ledger, &d->account, turn);
}

static void book_gap(struct episodes *s, const struct turn *turn)
{
	ledger_cut(&s->ledger, turn->time);
	incidents_close(s);
	for (struct draft *d = s->incidents.first; d && !d->precedes_hole; d = d->next) {
		lines_note_hole(&d->episode.lines);
		d->precedes_hole = true;
	}
	earlier_prepare(s, "after the missing records");
}

/* Books the turns that no event has caused. "offset" is where the story is. */
static void book_uncaused_turns(struct episodes *s, int64_t offset)
{
	s->ledger.lead = 0;
	FOR_EACH_IN (const struct turn, turn, &s->turns) {
		if (turn->way == TURN_PAUSE)
			book_pause(s, turn);
		else if (turn->way == TURN_FOUND)
			book_found(s, turn, offset);
		else if (turn->way == TURN_GAP)
			book_gap(s, turn);
	}
	s->earlier = NULL;
}

static void place_event(struct episodes *s)
{
	if (routine_takes(s))
		return;
	if (!has_room_for_incident(s))
		draft_take(s, rest_draft(s));
	else if (!incidents_take(s))
		deeds_take(s);
	families_make_room(s);
}

static bool have_episodes_failed(const struct episodes *s)
{
	return s->failed || s->ledger.failed || s->scratch.failed;
}

bool episodes_add(struct episodes *s, const struct kmeta_story_event *event, bool is_chosen)
{
	s->event = event;
	s->facts = story_event_facts(s->story);
	s->harm = story_event_harm(s->story);
	s->turns = story_turns(s->story);
	s->is_chosen = is_chosen;
	s->is_filtered |= !is_chosen;
	book_uncaused_turns(s, event->first_offset);
	s->ledger.lead = absence_lead(s);
	place_event(s);
	return !have_episodes_failed(s);
}

int64_t episodes_lead(const struct episodes *s)
{
	return s->ledger.lead;
}

/* ---- the result ---- */

static void sum_up_figures(struct episodes *s, struct draft *d)
{
	const bool is_time_bound = d->account.is_time_bound || d->account.has_failure;

	for (size_t kind = 0; kind < EPISODE_FIGURES; kind++) {
		const struct cost *cost = &d->account.of[kind];
		struct episode_figure *own = &d->episode.figures[kind],
				      *all = &s->outcome.figures[kind];

		own->milliseconds = time_sum(cost->ended.sum, cost->lasting.sum);
		own->still = cost->open;
		own->is_bound =
			kind != INTERVAL_PAUSE && ((cost->peak && is_time_bound) ||
		                                   (kind != INTERVAL_FENCED && d->is_count_bound));
		all->milliseconds = time_sum(all->milliseconds, own->milliseconds);
		all->still += own->still;
		all->is_bound |= own->is_bound;
	}
}

static enum kmeta_severity severity_of_cost(const struct account *a)
{
	if (a->of[INTERVAL_LEADERLESS].peak || a->of[INTERVAL_PAUSE].peak)
		return KMETA_ERROR;
	return a->of[INTERVAL_UNDER_MIN_ISR].peak ? KMETA_WARNING : KMETA_NOTE;
}

static void close_draft(struct episodes *s, struct draft *d)
{
	struct episode *e = &d->episode;

	ledger_close(&d->account, story_time(s->story));
	for (const struct interval *i = d->account.first; i; i = i->next)
		if (i->kind == INTERVAL_AWAY)
			roster_add(&d->nodes, i->key.broker, ROLE_STILL_DOWN);
	d->account.has_failure |= d->tallies[TALLY_FENCINGS] > 0;
	sum_up_figures(s, d);
	e->is_ongoing = account_is_open(&d->account);
	e->is_incident = d->list == &s->incidents || draft_has_harm(d);
	e->duration = kmeta_time_span(e->first_time, MAX(d->active_time, d->account.end_time));
	e->severity = MAX(e->severity, severity_of_cost(&d->account));
	/* A broker that was unregistered meanwhile returns in another episode. */
	for (size_t i = 0; !d->account.of[INTERVAL_AWAY].open && i < e->lines.count; i++)
		e->lines.at[i].away = 0;
	d->is_shown |= !s->is_filtered;
	s->failed |= d->nodes.failed;
}

static int by_offset_of_line(const void *a, const void *b)
{
	return order_by(((const struct event_line *)a)->event.first_offset,
	                ((const struct event_line *)b)->event.first_offset, 0);
}

/* A buffer of its own would take a page for each line. */
static void describe_draft(struct episodes *s, struct draft *d)
{
	struct kmeta_buffer *text = &s->scratch;
	char *kept;

	text->size = 0;
	d->kind->put_subject(text, d);
	if (!d->episode.is_routine)
		cost_put(text, d, s->tail);
	if (d->kind->put_details)
		d->kind->put_details(text, d);
	kept = !buffer_room(text, 1) ? NULL : malloc(text->size + 1);
	s->failed |= !kept;
	if (kept)
		d->episode.text = (struct kmeta_buffer){ .at = memcpy(kept, text->at, text->size),
			                                 .size = text->size,
			                                 .capacity = text->size };
}

static void show_draft(struct episodes *s, struct draft *d)
{
	struct episode *e = &d->episode;

	if (!d->is_shown || have_episodes_failed(s))
		return;
	e->severity = e->is_routine ? KMETA_NOTE : e->severity;
	array_sort(e->lines.at, e->lines.count, sizeof(*e->lines.at), by_offset_of_line);
	describe_draft(s, d);
	s->failed |= e->lines.failed || !ARRAY_APPEND(s->shown, s->count, s->capacity, d);
}

static void finish_draft_list(struct episodes *s, const struct draft_list *list)
{
	for (struct draft *d = list->first; d; d = d->next) {
		close_draft(s, d);
		show_draft(s, d);
	}
}

/* Only what began earlier, or a pause, can have the same offset as another line. */
static int by_place_in_summary(const void *a, const void *b)
{
	const struct draft *x = *(struct draft *const *)a, *y = *(struct draft *const *)b;

	return order_by(x->episode.first_offset, y->episode.first_offset,
	                order_by(y->began_earlier, x->began_earlier,
	                         order_by(x->account.of[INTERVAL_PAUSE].peak,
	                                  y->account.of[INTERVAL_PAUSE].peak,
	                                  strcmp(x->kind->name, y->kind->name))));
}

bool episodes_finish(struct episodes *s)
{
	s->turns = story_turns(s->story);
	book_uncaused_turns(s, kmeta_story_image(s->story)->moment.end_offset);
	incidents_close(s);
	deeds_close(s);
	pause_count_brokers(s);
	loops_fold(s);
	if (s->rest)
		draft_move(s->rest, &s->incidents);
	finish_draft_list(s, &s->incidents);
	finish_draft_list(s, &s->changes);
	array_sort(s->shown, s->count, sizeof(struct draft *), by_place_in_summary);
	for (size_t i = 0; i < ROUTINES; i++)
		if (s->routines[i])
			show_draft(s, s->routines[i]);
	verdict_make(s);
	ledger_release(&s->ledger);
	return !have_episodes_failed(s);
}

const struct episode *episodes_at(const struct episodes *s, size_t number)
{
	return number < s->count ? &s->shown[number]->episode : NULL;
}

const struct episodes_outcome *episodes_outcome(const struct episodes *s)
{
	return &s->outcome;
}

struct time_doubt episodes_doubt(const struct episodes *s, enum kmeta_downtime_kind kind,
                                 const struct kmeta_downtime_row *row)
{
	struct time_doubt doubt =
		row ? downtime_row_doubt(row, kind) : story_downtimes(s->story)->doubts[kind];

	doubt.is_least |= !row && !doubt.lead;
	return s->outcome.figures[kind].is_bound ? doubt : (struct time_doubt){ 0 };
}

enum { SEVERITIES = KMETA_ERROR + 1, EPISODE_RANKS = 2 * SEVERITIES + 1 };

/*
 * A deleted topic has lost its records, so only an incident with an error outranks it. Automation
 * deletes many, though, and they must leave room for the other incidents. "deletions" counts them.
 */
static unsigned rank_of_episode(const struct episode *e, size_t *deletions)
{
	enum { PREFERRED_DELETIONS = 3 };

	if (e->is_incident && e->severity == KMETA_ERROR)
		return EPISODE_RANKS - 1;
	if ((e->events[KMETA_CAUSE_TOPIC_DELETED] || e->events[KMETA_CAUSE_TOPIC_MADE_AGAIN]) &&
	    (*deletions)++ < PREFERRED_DELETIONS)
		return EPISODE_RANKS - 2;
	return (e->is_incident ? SEVERITIES : 0U) + e->severity;
}

size_t episodes_limit(struct episodes *s, size_t most)
{
	size_t count = 0;

	for (unsigned rank = EPISODE_RANKS; rank-- > 0;)
		for (size_t i = 0, deletions = 0; i < s->count; i++) {
			struct episode *e = &s->shown[i]->episode;

			if (!e->is_routine && rank_of_episode(e, &deletions) == rank)
				e->is_left_out = count++ >= most;
		}
	return count - MIN(count, most);
}

/* ---- printing ---- */

struct form_text episode_duration(const struct episode *e)
{
	if (!e->is_ongoing && e->duration >= SECOND && !e->is_routine)
		return duration_text(e->duration, SHOW_FORMS);
	return e->is_ongoing ? (struct form_text){ "ongoing" } : (struct form_text){ "" };
}

void episode_put_figure(struct kmeta_buffer *out, enum interval_kind kind,
                        struct episode_figure figure)
{
	static const char *const keys[EPISODE_FIGURES] = { "withoutLeader", "underMinIsr", "fenced",
		                                           "paused" };

	IN_OBJECT (out, keys[kind]) {
		member_number(out, "still", figure.still);
		member_number(out, "milliseconds", figure.milliseconds);
		if (figure.is_bound)
			member_words(out, "unknown", "milliseconds");
	}
}

void episode_put_json(struct kmeta_buffer *out, const struct episode *e)
{
	IN_OBJECT (out, NULL) {
		member_text(out, "episode", e->kind);
		member_text(out, "severity", kmeta_severity_name(e->severity));
		member_number(out, "offset", e->first_offset);
		member_number(out, "lastOffset", e->last_offset);
		member_number(out, "timestamp", e->first_time);
		member_number(out, "lastTimestamp", e->last_time);
		member_bool(out, "ongoing", e->is_ongoing);
		member_bytes(out, "text", kmeta_buffer_bytes(&e->text));
		IN_OBJECT (out, "events")
			for (enum kmeta_cause cause = 0; cause < KMETA_CAUSE_COUNT; cause++)
				if (e->events[cause])
					member_number(out, kmeta_cause_name(cause),
					              e->events[cause]);
		for (size_t kind = 0; kind < EPISODE_FIGURES; kind++)
			episode_put_figure(out, (enum interval_kind)kind, e->figures[kind]);
	}
}
