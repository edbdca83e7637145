/* SPDX-License-Identifier: Apache-2.0 */
/* events.c: what happened in the log, as lines and as amounts over time. */
#include "events.h"

#include <stdlib.h>
#include <sys/param.h>

#include "core/base/finding.h"

/* When the bins are full, pairs of them are merged, so that each covers twice the time. */
enum { EVENT_BINS = 4096 };

/* How many lines of events are kept for each line of the summary. */
enum { OF_LINE_KEPT = 1000 };

struct events {
	struct episodes *episodes;
	int64_t start, width, last; /* of the bins; width 0: no event yet */
	int64_t bins[EVENT_BINS][EVENTS_LANES];
};

/* Which lane an event belongs to by its cause; the others are LANE_OTHERS. */
static const uint8_t cause_lanes[KMETA_CAUSE_COUNT] = {
	[KMETA_CAUSE_CONTROLLER_ELECTED... KMETA_CAUSE_KRAFT_VERSION] = LANE_CONTROLLERS,
	[KMETA_CAUSE_BROKER_REGISTERED... KMETA_CAUSE_BROKER_CHANGED] = LANE_BROKERS,
	[KMETA_CAUSE_BROKER_SILENT] = LANE_BROKERS,
	[KMETA_CAUSE_UNCLEAN_ELECTION] = LANE_LEADERS,
	[KMETA_CAUSE_LEADERS_LOST] = LANE_LEADERLESS,
	[KMETA_CAUSE_LEADERS_MOVED] = LANE_LEADERS,
	[KMETA_CAUSE_LEADERS_PREFERRED] = LANE_LEADERS,
	[KMETA_CAUSE_ISR_SHRUNK] = LANE_SHRUNK,
	[KMETA_CAUSE_ISR_GROWN] = LANE_GROWN,
	[KMETA_CAUSE_TOPIC_MADE... KMETA_CAUSE_TOPIC_DELETED] = LANE_TOPICS,
	[KMETA_CAUSE_SETTING] = LANE_SETTINGS,
	[KMETA_CAUSE_QUOTA] = LANE_SETTINGS,
	[KMETA_CAUSE_FEATURE] = LANE_SETTINGS,
	[KMETA_CAUSE_ACL_ADDED... KMETA_CAUSE_TOKEN_REMOVED] = LANE_ACCESS,
};

/* True for events that also occur in an idle cluster. */
static bool is_quiet(const struct kmeta_story_event *event)
{
	return event->cause == KMETA_CAUSE_NO_OP || event->cause == KMETA_CAUSE_PRODUCER_IDS;
}

void events_free(struct events *events)
{
	if (!events)
		return;
	episodes_free(events->episodes);
	free(events);
}

/* ---- amounts over time ---- */

static void widen_bins(struct events *e)
{
	for (size_t i = 0; i < EVENT_BINS; i++)
		for (size_t lane = 0; lane < EVENTS_LANES; lane++)
			e->bins[i][lane] = i < EVENT_BINS / 2
			                           ? e->bins[2 * i][lane] + e->bins[2 * i + 1][lane]
			                           : 0;
	e->width *= 2;
}

static size_t bin_of(const struct events *e, int64_t time)
{
	/* In a damaged log, the difference of two times may overflow an int64_t. */
	return (size_t)(((uint64_t)time - (uint64_t)e->start) / (uint64_t)e->width);
}

/* Spreads an amount over the bins from the first to the last. */
static void spread(struct events *e, enum events_lane lane, int64_t amount, size_t first,
                   size_t last)
{
	const int64_t count = (int64_t)(last - first + 1);

	for (int64_t i = 0; amount && i < count; i++)
		e->bins[first + (size_t)i][lane] += amount * (i + 1) / count - amount * i / count;
}

static void count_in_lanes(struct events *e, const struct kmeta_story_event *event)
{
	const struct kmeta_effects *effects = &event->effects;
	const enum events_lane lane = cause_lanes[event->cause];
	int64_t from, until;
	size_t first, last;

	if (!e->width) {
		e->start = e->last = event->first_time;
		e->width = 1;
	}
	/* After a clock has gone back, an event may precede the first, and then counts with it. */
	from = MAX(event->first_time, e->start);
	until = MAX(event->last_time, from);
	while (bin_of(e, until) >= EVENT_BINS)
		widen_bins(e);
	e->last = until > e->last ? until : e->last;
	first = bin_of(e, from);
	last = bin_of(e, until);
	spread(e, LANE_RECORDS, event->records, first, last);
	spread(e, LANE_LEADERLESS, effects->lost, first, last);
	spread(e, LANE_LEADERS, effects->moved + effects->found, first, last);
	spread(e, LANE_SHRUNK, effects->shrunk, first, last);
	spread(e, LANE_GROWN, effects->grown, first, last);
	/* Lanes of leaders and replicas were already counted above. */
	if (!is_quiet(event) && (!lane || lane >= LANE_BROKERS))
		spread(e, lane ? lane : LANE_OTHERS, 1, first, first);
}

bool events_span(const struct events *events, int64_t *first, int64_t *end)
{
	*first = events->start;
	*end = events->last < INT64_MAX ? events->last + 1 : events->last;
	return events->width > 0;
}

int64_t events_amount(const struct events *events, enum events_lane lane, int64_t from, int64_t end)
{
	int64_t sum = 0;

	if (!events->width || end <= events->start)
		return 0;
	for (size_t i = from > events->start ? bin_of(events, from) : 0;
	     i < EVENT_BINS &&
	     i * (uint64_t)events->width < (uint64_t)end - (uint64_t)events->start;
	     i++)
		sum += events->bins[i][lane];
	return sum;
}

const char *events_lane_name(enum events_lane lane)
{
	static const char *const names[EVENTS_LANES] = {
		[LANE_RECORDS] = "records",       [LANE_LEADERLESS] = "leaders lost",
		[LANE_LEADERS] = "leaders moved", [LANE_SHRUNK] = "ISR shrunk",
		[LANE_GROWN] = "ISR grown",       [LANE_BROKERS] = "brokers",
		[LANE_CONTROLLERS] = "quorum",    [LANE_TOPICS] = "topics",
		[LANE_SETTINGS] = "configs",      [LANE_ACCESS] = "access",
		[LANE_OTHERS] = "other changes",
	};

	return names[lane];
}

/* ---- the summary ---- */

enum kmeta_status events_read(struct events **events, struct kmeta_story *story,
                              struct kmeta_finding *why)
{
	struct events *e = calloc(1, sizeof(*e));
	struct kmeta_story_event event;
	enum kmeta_status status = KMETA_OK;

	if (!e)
		status = finding_memory(why);
	else if (!(e->episodes = episodes_new(story, OF_LINE_KEPT, why)))
		status = KMETA_FAILED;
	while (status == KMETA_OK && (status = kmeta_story_next(story, &event, why)) == KMETA_OK) {
		count_in_lanes(e, &event);
		if (!episodes_add(e->episodes, &event, true))
			status = finding_memory(why);
	}
	if (status == KMETA_END)
		status = episodes_finish(e->episodes) ? KMETA_OK : finding_memory(why);
	if (status == KMETA_OK)
		*events = e;
	else
		events_free(e);
	return status;
}

const struct episode *events_episode(const struct events *events, size_t number)
{
	return episodes_at(events->episodes, number);
}

static bool went_wrong(const struct event_line *line)
{
	return line->event.severity == KMETA_ERROR ||
	       (line->event.severity == KMETA_WARNING && line->event.effects.shrunk);
}

int64_t events_offset_at(const struct events *events, int64_t time)
{
	int64_t later = INT64_MAX, last = 0;
	const struct episode *e;

	for (size_t n = 0; (e = events_episode(events, n)); n++)
		for (const struct event_line *l = e->lines.at; l < e->lines.at + e->lines.count;
		     l++) {
			last = MAX(last, l->event.first_offset);
			if (l->event.first_time >= time)
				later = MIN(later, l->event.first_offset);
		}
	return MIN(later, last);
}

const struct event_line *events_next_trouble(const struct events *events, int64_t offset,
                                             bool is_later)
{
	const struct event_line *nearest = NULL;
	const struct episode *e;

	for (size_t n = 0; (e = events_episode(events, n)) && !e->is_routine; n++)
		for (size_t i = 0; i < e->lines.count; i++) {
			const int64_t at = e->lines.at[i].event.first_offset;

			if (went_wrong(&e->lines.at[i]) && (is_later ? at > offset : at < offset) &&
			    (!nearest || is_later == (at < nearest->event.first_offset)))
				nearest = &e->lines.at[i];
		}
	return nearest;
}
