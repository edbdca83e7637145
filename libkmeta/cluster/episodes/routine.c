/* SPDX-License-Identifier: Apache-2.0 */
/* routine.c: events that are only counted. */
#include <stdlib.h>

#include "cluster/episodes/kinds.h"

struct routine_draft {
	struct draft draft;
	enum routine routine;
	int64_t count;
	char *prefix; /* that the names of all its topics share; may be NULL */
};

static void put_routine(struct kmeta_buffer *out, const struct draft *d)
{
	static const char *const nouns[ROUTINES][2] = {
		[ROUTINE_TOPICS] = { "short-lived topic", "short-lived topics" },
		[ROUTINE_UNCHANGED] = { "write that changed nothing",
		                        "writes that changed nothing" },
		[ROUTINE_ACLS] = { "ACL recreated unchanged", "ACLs recreated unchanged" },
		[ROUTINE_LAGS] = { "brief ISR shrink", "brief ISR shrinks" },
		[ROUTINE_PARTITIONS] = { "minor partition update", "minor partition updates" },
		[ROUTINE_PRODUCER_IDS] = { "producer ID block", "producer ID blocks" },
		[ROUTINE_NO_OPS] = { "no-op", "no-ops" },
	};
	const struct routine_draft *r = (const struct routine_draft *)d;

	names_put_count(out, r->count, nouns[r->routine][0], nouns[r->routine][1]);
	if (r->prefix && *r->prefix)
		buffer_format(out, " (%s*)", r->prefix);
}

static void release_routine(struct draft *d)
{
	free(((struct routine_draft *)d)->prefix);
}

static const struct draft_kind routine_kind = { "routine", sizeof(struct routine_draft),
	                                        put_routine, NULL, release_routine };

struct draft *routine_count(struct episodes *s, enum routine routine, int64_t count)
{
	struct routine_draft *r;

	if (!s->routines[routine])
		s->routines[routine] = draft_new(s, &routine_kind, &s->uncounted);
	if ((r = (struct routine_draft *)s->routines[routine])) {
		r->draft.episode.is_routine = true;
		r->routine = routine;
		r->count += count;
	}
	return s->routines[routine];
}

struct draft *routine_count_topic(struct episodes *s, const char *name)
{
	struct routine_draft *r = (struct routine_draft *)routine_count(s, ROUTINE_TOPICS, 1);
	size_t common = 0;

	if (!r || (!r->prefix && !(r->prefix = strdup(name)))) {
		s->failed = true;
		return NULL;
	}
	while (name[common] && name[common] == r->prefix[common])
		common++;
	r->prefix[common] = '\0';
	return &r->draft;
}

/* ROUTINES: it is none by itself. */
static enum routine routine_of_event(const struct episodes *s)
{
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

bool routine_takes(struct episodes *s)
{
	const enum routine routine = routine_of_event(s);
	const int64_t count = routine == ROUTINE_UNCHANGED ? 1 : s->event->records;

	if (routine == ROUTINES || draft_event_has_harm(s))
		return false;
	draft_take(s, s->is_chosen ? routine_count(s, routine, count) : NULL);
	return true;
}
