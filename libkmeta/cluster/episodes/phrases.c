/* SPDX-License-Identifier: Apache-2.0 */
/* phrases.c: parts of sentences that several kinds of episodes and the verdict use. */
#include "cluster/episodes/draft.h"

void phrase_span(struct kmeta_buffer *out, const char *before, int64_t milliseconds)
{
	if (milliseconds >= SECOND)
		buffer_format(out, "%s%s", before, duration_text(milliseconds, SHOW_FORMS).at);
}

void phrase_times(struct kmeta_buffer *out, int64_t times)
{
	if (times > 1)
		buffer_format(out, " %lld times", (long long)times);
}

void phrase_partitions(struct kmeta_buffer *out, int64_t count, const char *topic)
{
	names_put_count(out, count, "partition", "partitions");
	if (topic && *topic)
		buffer_format(out, " of topic %s", topic);
}

void phrase_nodes(struct kmeta_buffer *out, const char *before, const struct roster *nodes,
                  struct nodes_phrase phrase)
{
	const size_t count = roster_count(nodes, phrase.roles, phrase.without);

	if (!count)
		return;
	buffer_text(out, out->size ? before : "");
	roster_put(out, phrase.noun ? phrase.noun : "broker", nodes, phrase.roles, phrase.without);
	buffer_text(out, count > 1 && phrase.many ? phrase.many : phrase.one);
}

void phrase_culprits(struct kmeta_buffer *out, const char *before, const struct roster *nodes)
{
	phrase_nodes(out, before, nodes,
	             (struct nodes_phrase){ ROLE_LEADER, .noun = "leader",
	                                    .one = " lost its in-sync followers",
	                                    .many = " lost their in-sync followers" });
	phrase_nodes(out, before, nodes,
	             (struct nodes_phrase){ ROLE_FOLLOWER, .one = " fell out of sync" });
}

void phrase_started_controllers(struct kmeta_buffer *out, const struct roster *nodes)
{
	phrase_nodes(out, "; ", nodes,
	             (struct nodes_phrase){ ROLE_STARTED_CONTROLLER, .noun = "controller",
	                                    .one = " started" });
}

void phrase_gap(struct kmeta_buffer *out, int64_t milliseconds, bool is_longest)
{
	phrase_span(out, is_longest ? "; log writes paused for up to " : "; log writes paused for ",
	            milliseconds);
}

void phrase_pauses(struct kmeta_buffer *out, const struct spans *pauses)
{
	if (pauses->count)
		buffer_format(out, "no metadata was written for %s",
		              duration_text(pauses->sum, SHOW_FORMS).at);
	if (pauses->count > 1)
		buffer_format(out, " in %lld pauses", (long long)pauses->count);
}
