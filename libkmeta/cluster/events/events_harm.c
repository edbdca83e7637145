/* SPDX-License-Identifier: Apache-2.0 */
/* events_harm.c: sums up the harm of events, and finds the brokers that fell out of sync. */
#include "cluster/events/events_harm.h"

#include <stdlib.h>

/* Milliseconds. Over a long time, unrelated drops would connect every leader with every follower. */
enum { SPELL_PAUSE = 60 * 1000, LONGEST_SPELL = 10 * SPELL_PAUSE };

/* The majority vote of Boyer and Moore needs no count for each broker. */
static void vote_for_follower(struct story_harm *sum, int32_t follower, int64_t drops)
{
	sum->votes += drops;
	sum->lead += follower == sum->candidate ? drops : -drops;
	if (sum->lead < 0)
		sum->candidate = follower;
	sum->lead = llabs(sum->lead);
}

void harm_end_spell(struct story_harm *sum, const struct kmeta_image *image)
{
	if (sum->spell.links.count && sum->spell_follower >= 0)
		vote_for_follower(sum, sum->spell_follower, sum->spell_drops);
	sum->spell_drops = 0;
	lag_judge(&sum->spell, image);
	lag_list_culprits(&sum->spell, &sum->leaders, &sum->followers);
	lag_release(&sum->spell);
}

int32_t harm_main_follower(const struct story_harm *sum)
{
	return 2 * sum->lead > sum->votes && node_set_has(&sum->followers, sum->candidate)
	               ? sum->candidate
	               : -1;
}

void harm_add(struct story_harm *sum, const struct kmeta_story_event *event,
              const struct event_harm *harm, const struct kmeta_image *image)
{
	size_t count;
	const struct lag_drop *drops = event_drops(harm, &count);

	sum->crashes += harm->is_crash;
	sum->losses += harm->emptied + harm->stale;
	sum->doubts += harm->loss == RECORDS_UNKNOWN;
	sum->drops += (int64_t)count;
	sum->has_storm |= harm->is_storm;
	if (sum->spell.links.count &&
	    (kmeta_time_span(sum->spell_end, event->first_time) > SPELL_PAUSE ||
	     kmeta_time_span(sum->spell_start, event->first_time) > LONGEST_SPELL))
		harm_end_spell(sum, image);
	if (!count)
		return;
	sum->spell_follower =
		!sum->spell_drops || sum->spell_follower == event->broker ? event->broker : -1;
	sum->spell_drops += (int64_t)count;
	if (!sum->spell.links.count)
		sum->spell_start = event->first_time;
	sum->spell_end = event->last_time;
	for (size_t i = 0; i < count; i++)
		lag_add(&sum->spell, drops[i]);
}

bool harm_failed(const struct story_harm *sum)
{
	return sum->leaders.ids.failed || sum->followers.ids.failed;
}

void harm_release(struct story_harm *sum)
{
	node_set_release(&sum->leaders);
	node_set_release(&sum->followers);
	lag_release(&sum->spell);
}
