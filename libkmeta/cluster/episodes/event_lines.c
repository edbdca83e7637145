/* SPDX-License-Identifier: Apache-2.0 */
/*
 * event_lines.c: combines events of one kind that are close together, and keeps the worst lines if there
 * are too many.
 */
#include "cluster/episodes/event_lines.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "core/base/buffer.h"

enum { DETAIL_SIZE = 160 };

static bool is_absence(const struct kmeta_story_event *e)
{
	return e->cause == KMETA_CAUSE_BROKER_FENCED || event_is_shutdown(e);
}

static void release_line(struct event_line *line)
{
	free(line->about);
	free(line->detail);
	for (size_t i = 0; i < LINE_OTHERS; i++)
		free(line->others[i]);
	kmeta_buffer_release(&line->acl.texts);
}

void lines_release(struct event_lines *lines)
{
	for (size_t i = 0; i < lines->count; i++)
		release_line(&lines->at[i]);
	free(lines->at);
	*lines = (struct event_lines){ .most = lines->most,
		                       .unfolded = lines->unfolded,
		                       .failed = lines->failed };
}

static enum kmeta_severity mildest_of(const struct event_lines *lines)
{
	enum kmeta_severity mildest = KMETA_ERROR;

	for (size_t i = 0; i < lines->count; i++)
		mildest = MIN(mildest, lines->at[i].event.severity);
	return mildest;
}

/* Drops the older half of the lines with the lowest severity. */
static void lines_make_room(struct event_lines *lines)
{
	const enum kmeta_severity mildest = mildest_of(lines);
	size_t kept = 0, mild = 0, dropped = 0;

	for (size_t i = 0; i < lines->count; i++)
		mild += lines->at[i].event.severity == mildest;
	for (size_t i = 0; i < lines->count; i++) {
		if (lines->at[i].event.severity == mildest && 2 * dropped++ < mild) {
			lines->dropped += lines->at[i].count;
			release_line(&lines->at[i]);
		} else {
			lines->at[kept++] = lines->at[i];
		}
	}
	lines->count = kept;
	memset(lines->latest, 0, sizeof(lines->latest));
}

_Static_assert(LINE_BROKERS <= 32, "a line has one bit for each broker");

/* 0: the line does not list the broker. */
static uint32_t bit_of_broker(const struct event_line *line, int32_t broker)
{
	for (size_t i = 0; i < line->brokers_count; i++)
		if (line->brokers[i] == broker)
			return UINT32_C(1) << i;
	return 0;
}

static void note_broker(struct event_line *line, const struct kmeta_story_event *event)
{
	const int32_t broker = event->broker;

	if (broker >= 0 && line->brokers_count < LINE_BROKERS && !bit_of_broker(line, broker))
		line->brokers[line->brokers_count++] = broker;
	line->has_unlisted |= !bit_of_broker(line, broker);
	if (is_absence(event)) {
		line->absent |= bit_of_broker(line, broker);
		line->unregistered &= ~bit_of_broker(line, broker);
	}
}

static void sum_effects(struct kmeta_effects *sum, const struct kmeta_effects *more)
{
	sum->partitions += more->partitions;
	sum->moved += more->moved;
	sum->lost += more->lost;
	sum->found += more->found;
	sum->unclean += more->unclean;
	sum->shrunk += more->shrunk;
	sum->grown += more->grown;
	sum->to_others += more->to_others;
	for (size_t i = 0; i < more->to_count; i++)
		effects_add_leaders(sum, more->to[i].broker, more->to[i].leaders);
}

/* False: out of memory. */
static bool fold_entity(struct event_line *line, const char *about)
{
	if (!strcmp(line->about, about))
		return true;
	line->is_of_several = true;
	for (size_t i = 0; i < LINE_OTHERS && *about; i++) {
		if (!line->others[i])
			return (line->others[i] = strdup(about));
		if (!strcmp(line->others[i], about))
			return true;
	}
	line->has_unnamed = true;
	return true;
}

/*
 * Adds the description of an event to a line. For several entities there is none, unless it is the
 * same for all brokers. False: out of memory.
 */
static bool fold_detail(struct event_line *line, const struct kmeta_story_event *event)
{
	static const char more[] = ", ...";
	size_t size;
	bool is_long;
	char *joined;

	if (!line->detail[0] && !event->detail[0])
		return true;
	size = strlen(line->detail);
	is_long = size + strlen(event->detail) > DETAIL_SIZE;
	if (line->is_of_several) {
		if ((event->broker < 0 && event->cause != KMETA_CAUSE_ISR_SHRUNK) ||
		    strcmp(line->detail, event->detail) != 0)
			line->detail[0] = '\0';
		return true;
	}
	if (!size || !event->detail[0] || !strcmp(line->detail, event->detail) ||
	    (size >= sizeof(more) && !strcmp(line->detail + size + 1 - sizeof(more), more)))
		return true;
	if (asprintf(&joined, "%s%s%s", line->detail, is_long ? more : ", ",
	             is_long ? "" : event->detail) < 0)
		return false;
	string_replace(&line->detail, joined);
	return true;
}

static void fold_into(struct event_line *line, const struct kmeta_story_event *event)
{
	struct kmeta_story_event *sum = &line->event;

	sum->last_offset = event->last_offset;
	sum->last_time = MAX(event->last_time, sum->last_time);
	sum->records += event->records;
	sum->severity = MAX(sum->severity, event->severity);
	sum->after = MAX(sum->after, event->after);
	sum_effects(&sum->effects, &event->effects);
	line->count++;
	line->absences += is_absence(event);
	line->away += is_absence(event);
	note_broker(line, event);
	line->most_leaderless = MAX(line->most_leaderless, event->leaderless);
	line->most_under_replicated = MAX(line->most_under_replicated, event->under_replicated);
}

/* ---- combining events ---- */

/*
 * False for rare events of the whole cluster, which get their own lines; a storm of elections gets
 * one. A crash does not hide among restarts.
 */
static bool may_fold(const struct event_lines *lines, const struct event_line *line,
                     const struct kmeta_story_event *event)
{
	const bool is_alike = line->event.severity == event->severity;

	return !lines->unfolded &&
	       kmeta_time_span(line->event.last_time, event->first_time) <= LINE_GAP &&
	       (event->cause != KMETA_CAUSE_BROKER_RESTARTED || is_alike) &&
	       (event->cause != KMETA_CAUSE_CONTROLLER_ELECTED ||
	        (is_alike && event->severity == KMETA_ERROR)) &&
	       event->cause != KMETA_CAUSE_VOTERS_CHANGED &&
	       event->cause != KMETA_CAUSE_MIGRATION && event->cause != KMETA_CAUSE_TRANSACTION &&
	       event->cause != KMETA_CAUSE_FEATURE;
}

/* False if the line has no room for another broker. */
static bool may_have_broker(const struct event_line *line, int32_t broker)
{
	return line->brokers_count == LINE_BROKERS || bit_of_broker(line, broker);
}

/* The broker is no longer down, but it is not back either. */
static void note_unregistration(struct event_lines *lines, int32_t broker)
{
	FOR_EACH_IN (struct event_line, line, lines) {
		const uint32_t bit = line->absent ? line->absent & bit_of_broker(line, broker) : 0;

		line->away -= bit != 0;
		line->absent &= ~bit;
		line->unregistered |= bit;
	}
}

void lines_pass_over(struct event_lines *lines, const struct kmeta_story_event *event)
{
	if (event->cause == KMETA_CAUSE_BROKER_UNREGISTERED)
		note_unregistration(lines, event->broker);
	if (event->cause != KMETA_CAUSE_BROKER_UNFENCED || event->ends_offset < 0)
		return;
	for (size_t i = lines->count; i-- > 0;) {
		struct event_line *line = &lines->at[i];

		if (line->event.first_offset > event->ends_offset ||
		    line->event.last_offset < event->ends_offset ||
		    !may_have_broker(line, event->broker) || !line->absences)
			continue;
		line->away -= !(line->unregistered & bit_of_broker(line, event->broker));
		line->absent &= ~bit_of_broker(line, event->broker);
		line->back = MAX(line->back, line->lead ? kmeta_time_span(line->event.first_time,
		                                                          event->first_time)
		                                        : event->after);
		return;
	}
}

/* NULL: out of memory. */
static struct event_line *append_line(struct event_lines *lines)
{
	if (lines->count >= lines->most)
		lines_make_room(lines);
	lines->failed |= !ARRAY_RESERVE(lines->at, lines->capacity, lines->count + 1);
	return lines->failed ? NULL : &lines->at[lines->count++];
}

void lines_add(struct event_lines *lines, const struct kmeta_story_event *event,
               const struct event_facts *facts, int64_t lead)
{
	const size_t latest = lines->latest[event->cause];
	struct event_line *line = latest ? &lines->at[latest - 1] : NULL;

	lines_pass_over(lines, event);
	if (lines->failed)
		return;
	if (line && (!line->absences || !line->lead == !lead) && may_fold(lines, line, event)) {
		fold_into(line, event);
		if (!acl_rule_join(&line->acl, &facts->acl)) {
			line->acl.operations = 0;
			lines->failed |=
				!fold_entity(line, event->about) || !fold_detail(line, event);
		}
		return;
	}
	line = append_line(lines);
	if (!line)
		return;
	*line = (struct event_line){ .event = *event,
		                     .count = 1,
		                     .most_leaderless = event->leaderless,
		                     .most_under_replicated = event->under_replicated,
		                     .back = -1,
		                     .lead = lead,
		                     .absences = is_absence(event),
		                     .away = is_absence(event),
		                     .about = strdup(facts->acl.operations ? "" : event->about),
		                     .detail = strdup(facts->acl.operations ? "" : event->detail) };
	if (facts->acl.operations)
		acl_rule_set(&line->acl, &facts->acl.entry, facts->acl.operations);
	lines->failed |= !line->about || !line->detail || line->acl.texts.failed;
	note_broker(line, event);
	lines->latest[event->cause] = lines->count;
}

void lines_note_hole(struct event_lines *lines)
{
	FOR_EACH_IN (struct event_line, line, lines) {
		line->precedes_hole = true;
		line->absent = 0;
	}
	memset(lines->latest, 0, sizeof(lines->latest));
}

void lines_drop_first(struct event_lines *lines, size_t count)
{
	for (size_t i = 0; i < count; i++)
		release_line(&lines->at[i]);
	lines->count -= count;
	memmove(lines->at, lines->at + count, lines->count * sizeof(*lines->at));
	memset(lines->latest, 0, sizeof(lines->latest));
}

void lines_move(struct event_lines *to, struct event_lines *from)
{
	for (size_t i = 0; i < from->count; i++) {
		struct event_line *line = append_line(to);

		if (line)
			*line = from->at[i];
		else
			release_line(&from->at[i]);
	}
	to->dropped += from->dropped;
	to->failed |= from->failed;
	from->count = 0;
}
