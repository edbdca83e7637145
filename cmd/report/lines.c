/* SPDX-License-Identifier: Apache-2.0 */
/*
 * lines.c: combines events of one kind that are close together, and keeps the worst lines if there
 * are too many.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "core/base/buffer.h"
#include "report.h"

enum { LINES_KEPT = 4000, DETAIL_SIZE = 160 };

static void release_line(struct line *line)
{
	free(line->about);
	free(line->detail);
}

void lines_release(struct lines *lines)
{
	for (size_t i = 0; i < lines->count; i++)
		release_line(&lines->at[i]);
	free(lines->at);
	lines->at = NULL;
	lines->count = lines->capacity = 0;
	lines->dropped = lines->rolling_since = lines->rolling_until = 0;
	memset(lines->latest, 0, sizeof(lines->latest));
}

static enum kmeta_severity mildest_of(const struct lines *lines)
{
	enum kmeta_severity mildest = KMETA_ERROR;

	for (size_t i = 0; i < lines->count; i++)
		if (lines->at[i].event.severity < mildest)
			mildest = lines->at[i].event.severity;
	return mildest;
}

/* Drops all lines of the lowest severity, or the older half if there are only errors. */
static void lines_make_room(struct lines *lines)
{
	const enum kmeta_severity mildest = mildest_of(lines);
	size_t kept = 0;

	for (size_t i = 0; i < lines->count; i++) {
		const bool drops = lines->at[i].event.severity == mildest &&
		                   (mildest < KMETA_ERROR || i < lines->count / 2);

		if (drops) {
			lines->dropped += lines->at[i].count;
			release_line(&lines->at[i]);
		} else {
			lines->at[kept++] = lines->at[i];
		}
	}
	lines->count = kept;
	memset(lines->latest, 0, sizeof(lines->latest));
}

static bool line_has_broker(const struct line *line, int32_t broker)
{
	for (size_t i = 0; i < line->brokers_count; i++)
		if (line->brokers[i] == broker)
			return true;
	return false;
}

static void note_broker(struct line *line, int32_t broker)
{
	if (broker >= 0 && line->brokers_count < LINE_BROKERS && !line_has_broker(line, broker))
		line->brokers[line->brokers_count++] = broker;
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
	for (size_t i = 0; i < more->to_count; i++) {
		size_t at = 0;

		while (at < sum->to_count && sum->to[at].broker != more->to[i].broker)
			at++;
		if (at == KMETA_MOVED_BROKERS) {
			sum->to_others += more->to[i].leaders;
			continue;
		}
		if (at == sum->to_count) {
			sum->to[at] = more->to[i];
			sum->to_count++;
		} else {
			sum->to[at].leaders += more->to[i].leaders;
		}
	}
}

/* The description of an ACL says more than its ID. */
static const char *about_of_event(const struct kmeta_story_event *event)
{
	const bool is_acl =
		event->cause == KMETA_CAUSE_ACL_ADDED || event->cause == KMETA_CAUSE_ACL_REMOVED;

	return is_acl && strstr(event->detail, "principal=") ? "" : event->about;
}

/* Adds the operation of an ACL that is otherwise the same as that of the line. False: it is not. */
static bool join_acl_operation(struct line *line, const char *detail)
{
	static const char key[] = " operation=";
	const char *operation = strstr(detail, key), *rest;
	char *joined;
	size_t size;

	if (!operation || strlen(line->detail) > 2 * DETAIL_SIZE)
		return false;
	operation += strlen(key);
	if (strncmp(line->detail, detail, (size_t)(operation - detail)) != 0)
		return false;
	size = strcspn(operation, " ");
	rest = strchr(line->detail + (operation - detail), ' ');
	if (!rest || strcmp(rest, operation + size) != 0 ||
	    asprintf(&joined, "%.*s,%s", (int)(rest - line->detail), line->detail, operation) < 0)
		return false;
	free(line->detail);
	line->detail = joined;
	return true;
}

/*
 * Adds the description of an event to a line. For several entities there is none, unless it is the
 * same for all brokers. False: out of memory.
 */
static bool fold_detail(struct line *line, const struct kmeta_story_event *event)
{
	static const char more[] = ", ...";
	size_t size;
	bool is_long;
	char *joined;

	if ((!line->detail[0] && !event->detail[0]) ||
	    (!line->about[0] && join_acl_operation(line, event->detail)))
		return true;
	size = strlen(line->detail);
	is_long = size + strlen(event->detail) > DETAIL_SIZE;
	line->is_of_several =
		line->is_of_several || strcmp(line->about, about_of_event(event)) != 0;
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
	free(line->detail);
	line->detail = joined;
	return true;
}

static void fold_into(struct line *line, const struct kmeta_story_event *event)
{
	struct kmeta_story_event *sum = &line->event;

	sum->last_offset = event->last_offset;
	sum->last_time = MAX(event->last_time, sum->last_time);
	sum->records += event->records;
	sum->severity = MAX(sum->severity, event->severity);
	sum->after = MAX(sum->after, event->after);
	sum_effects(&sum->effects, &event->effects);
	line->count++;
	line->absences += report_is_absence(event);
	line->away += report_is_absence(event);
	note_broker(line, event->broker);
	line->most_leaderless = MAX(line->most_leaderless, event->leaderless);
	line->most_under_replicated = MAX(line->most_under_replicated, event->under_replicated);
}

/* ---- rolling restarts ---- */

static bool is_of_restart(enum kmeta_cause cause)
{
	return cause == KMETA_CAUSE_BROKER_STOPPED || cause == KMETA_CAUSE_BROKER_SILENT ||
	       cause == KMETA_CAUSE_BROKER_RESTARTED || cause == KMETA_CAUSE_DIRECTORIES_CHANGED ||
	       cause == KMETA_CAUSE_BROKER_UNFENCED || cause == KMETA_CAUSE_ISR_GROWN;
}

/*
 * True if the event continues a rolling restart: the next broker stops soon after the last one is
 * back, no broker is away for very long, and no leader was lost.
 */
static bool goes_on_rolling(struct lines *lines, const struct kmeta_story_event *event)
{
	enum { LONG_RESTART = 10 * 60 * 1000 };
	const bool is_stop = event->cause == KMETA_CAUSE_BROKER_SHUTTING_DOWN;
	const size_t latest = lines->latest[KMETA_CAUSE_BROKER_SHUTTING_DOWN];
	const struct line *stops = latest ? &lines->at[latest - 1] : NULL;
	const int64_t pause = kmeta_time_span(lines->rolling_until, event->first_time);
	bool goes_on = false;

	if (!is_stop && !is_of_restart(event->cause))
		return false;
	if (stops && is_stop)
		goes_on = pause <= lines->gap && !stops->away &&
		          !line_has_broker(stops, event->broker) &&
		          stops->event.severity < KMETA_ERROR && event->severity < KMETA_ERROR;
	else if (stops)
		goes_on = line_has_broker(stops, event->broker) &&
		          (pause <= lines->gap || (stops->away && pause <= LONG_RESTART));
	if (is_stop && !goes_on)
		lines->rolling_since = event->first_time;
	if (is_stop || goes_on)
		lines->rolling_until = event->last_time;
	return goes_on && lines->gap;
}

/* ---- combining events ---- */

/*
 * False for rare events of the whole cluster, which get their own lines; a storm of elections gets
 * one. A crash does not hide among restarts.
 */
static bool may_fold(const struct lines *lines, const struct line *line,
                     const struct kmeta_story_event *event, bool is_rolling)
{
	const bool is_alike = line->event.severity == event->severity;

	return !lines->unfolded &&
	       (kmeta_time_span(line->event.last_time, event->first_time) <= lines->gap ||
	        (is_rolling && line->event.first_time >= lines->rolling_since)) &&
	       (event->cause != KMETA_CAUSE_BROKER_RESTARTED || is_alike) &&
	       (event->cause != KMETA_CAUSE_CONTROLLER_ELECTED ||
	        (is_alike && event->severity == KMETA_ERROR)) &&
	       event->cause != KMETA_CAUSE_VOTERS_CHANGED &&
	       event->cause != KMETA_CAUSE_MIGRATION && event->cause != KMETA_CAUSE_TRANSACTION &&
	       event->cause != KMETA_CAUSE_FEATURE;
}

/* False if the line has no room for another broker. */
static bool may_have_broker(const struct line *line, int32_t broker)
{
	return line->brokers_count == LINE_BROKERS || line_has_broker(line, broker);
}

/* When a broker is back, adds that to the line about its absence. */
static void line_note_back(struct lines *lines, const struct kmeta_story_event *event)
{
	if (event->cause != KMETA_CAUSE_BROKER_UNFENCED || event->ends_offset < 0)
		return;
	for (size_t i = lines->count; i-- > 0;) {
		struct line *line = &lines->at[i];

		if (line->event.first_offset > event->ends_offset ||
		    line->event.last_offset < event->ends_offset ||
		    !may_have_broker(line, event->broker) || !line->absences)
			continue;
		line->away--;
		line->back = MAX(line->back, event->after);
		return;
	}
}

void lines_pass_over(struct lines *lines, const struct kmeta_story_event *event)
{
	goes_on_rolling(lines, event);
	line_note_back(lines, event);
}

void lines_add(struct lines *lines, const struct kmeta_story_event *event)
{
	const size_t latest = lines->latest[event->cause];
	const bool is_rolling = goes_on_rolling(lines, event);
	struct line *line;

	line_note_back(lines, event);
	if (latest && may_fold(lines, &lines->at[latest - 1], event, is_rolling)) {
		fold_into(&lines->at[latest - 1], event);
		lines->failed |= !fold_detail(&lines->at[latest - 1], event);
		return;
	}
	if (lines->count == LINES_KEPT)
		lines_make_room(lines);
	if (!ARRAY_RESERVE(lines->at, lines->capacity, lines->count + 1)) {
		lines->failed = true;
		return;
	}
	line = &lines->at[lines->count];
	*line = (struct line){ .event = *event,
		               .count = 1,
		               .most_leaderless = event->leaderless,
		               .most_under_replicated = event->under_replicated,
		               .back = -1,
		               .absences = report_is_absence(event),
		               .away = report_is_absence(event),
		               .about = strdup(about_of_event(event)),
		               .detail = strdup(event->detail) };
	if (!line->about || !line->detail) {
		release_line(line);
		lines->failed = true;
		return;
	}
	note_broker(line, event->broker);
	lines->latest[event->cause] = ++lines->count;
}
