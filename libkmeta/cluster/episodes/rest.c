/* SPDX-License-Identifier: Apache-2.0 */
/* rest.c: the events for which there are no lines left. */
#include "cluster/episodes/kinds.h"

static void put_rest(struct kmeta_buffer *out, const struct draft *d)
{
	int64_t chosen = 0;

	for (size_t cause = 0; cause < KMETA_CAUSE_COUNT; cause++)
		chosen += d->episode.events[cause];
	names_put_count(out, chosen, "more event is", "more events are");
	buffer_text(out, " not summarized; choose a shorter range");
}

static void put_rest_details(struct kmeta_buffer *out, const struct draft *d)
{
	names_add_count(out, d->tallies[TALLY_CRASHES], "broker crashed", "brokers crashed");
	names_add_count(out, d->tallies[TALLY_DIRECTORIES], "log directory lost",
	                "log directories lost");
	buffer_text(out, d->account.of[INTERVAL_PAUSE].peak ? "; " : "");
	phrase_pauses(out, &d->account.of[INTERVAL_PAUSE].ended);
}

static const struct draft_kind rest_kind = { "rest", sizeof(struct draft), put_rest,
	                                     put_rest_details, NULL };

struct draft *rest_draft(struct episodes *s)
{
	return s->rest ? s->rest : (s->rest = draft_new(s, &rest_kind, &s->uncounted));
}
