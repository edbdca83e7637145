/* SPDX-License-Identifier: Apache-2.0 */
/* events_harm.c: sums up the harm of events, and finds the brokers that fell out of sync. */
#include "cluster/events/events_harm.h"

/* Milliseconds. Over a long time, unrelated drops would connect every leader with every follower. */
enum { SPELL_PAUSE = 60 * 1000, LONGEST_SPELL = 10 * SPELL_PAUSE };

void harm_end_spell(struct story_harm *sum, const struct kmeta_image *image)
{
	lag_judge(&sum->spell, image);
	lag_list_culprits(&sum->spell, &sum->leaders, &sum->followers);
	lag_release(&sum->spell);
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
