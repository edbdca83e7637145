/* SPDX-License-Identifier: Apache-2.0 */
/* earlier.c: what was wrong already at the start of the range, or after missing records. */
#include "cluster/episodes/kinds.h"

struct earlier {
	struct draft draft;
	const char *when;
};

static void put_earlier(struct kmeta_buffer *out, const struct draft *d)
{
	static const struct nodes_phrase phrases[] = {
		{ ROLE_AWAY, .one = " was down", .many = " were down" },
		{ ROLE_LEADER, .noun = "leader", .one = " had lost its in-sync followers",
		  .many = " had lost their in-sync followers" },
		{ ROLE_FOLLOWER, .one = " was out of sync", .many = " were out of sync" },
	};

	for (size_t i = 0; i < COUNT(phrases); i++)
		phrase_nodes(out, ", and ", &d->nodes, phrases[i]);
	buffer_format(out, "%s %s", out->size ? "" : "partitions were degraded",
	              ((const struct earlier *)d)->when);
}

static const struct draft_kind earlier_kind = { "earlier", sizeof(struct earlier), put_earlier,
	                                        absence_put_restarts, NULL };

/* It counts as a line only once it has an interval. */
void earlier_prepare(struct episodes *s, const char *when)
{
	struct lag lag = { 0 };

	s->earlier = draft_new(s, &earlier_kind, &s->uncounted);
	if (!s->earlier)
		return;
	((struct earlier *)s->earlier)->when = when;
	lag_judge_state(&lag, kmeta_story_image(s->story));
	lags_blame(&s->earlier->nodes, &lag);
}

struct draft *earlier_draft(struct episodes *s, const struct turn *found)
{
	if (found->kind == INTERVAL_MOVE || found->kind == INTERVAL_THROTTLE)
		return rebalance_of_earlier(s, found);
	if (!s->earlier)
		earlier_prepare(s, "in the oldest snapshot");
	if (!s->earlier)
		return NULL;
	draft_move(s->earlier, &s->incidents);
	if (found->kind == INTERVAL_AWAY)
		roster_add(&s->earlier->nodes, found->key.broker, ROLE_AWAY);
	s->earlier->episode.severity = KMETA_WARNING;
	s->earlier->is_count_bound = kmeta_story_image(s->story)->is_partial;
	return s->earlier;
}
