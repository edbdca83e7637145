/* SPDX-License-Identifier: Apache-2.0 */
/* verdict.c: lists what went wrong in all episodes, beginning with what the worst one did. */
#include <stdlib.h>
#include <sys/param.h>

#include "cluster/episodes/kinds.h"

/* How bad an episode was. */
enum gravity {
	GRAVITY_NONE,
	GRAVITY_NOTE, /* and the two other severities */
	GRAVITY_REFUSED_WRITES = GRAVITY_NOTE + KMETA_ERROR + 1,
	GRAVITY_PAUSE,
	GRAVITY_OFFLINE,
	GRAVITY_LOSS
};

/* What a clause is about: an enum tally, or one of these. */
enum {
	SAYS_PAUSES = TALLIES,
	SAYS_RESTARTS,
	SAYS_UNCLEAN_RESTARTS, /* in lines that count as fencings or crashes */
	SAYS_CULPRITS,
	SAYS_LEADERLESS,
	SAYS_UNDER_MIN_ISR,
	SUBJECTS
};

struct verdict {
	int64_t counts[SUBJECTS];
	enum gravity gravities[SUBJECTS]; /* of the worst episode with a count */
	struct spans pauses;
	struct roster culprits;
};

/* In this order if they are equally grave. "times": one broker or partition may count repeatedly. */
static const struct verdict_clause {
	int subject;
	const char *one, *many, *times;
} clauses[] = {
	{ TALLY_LOSSES, "partition may have lost records",
	  .times = "partitions may have lost records" },
	{ TALLY_UNCLEAN, "election was unclean", .many = "elections were unclean" },
	{ TALLY_LOST_LEADERS, "partition lost its leader",
	  .times = "partitions lost their leader" },
	{ SAYS_LEADERLESS, "partition was without a leader",
	  .many = "partitions were without a leader" },
	{ .subject = SAYS_PAUSES },
	{ TALLY_STORMS, "controller was elected", .times = "a controller was elected" },
	{ TALLY_DIRECTORIES, "log directory was lost", .many = "log directories were lost" },
	{ TALLY_FENCINGS, "broker was fenced", .times = "brokers were fenced" },
	{ TALLY_CRASHES, "broker crashed", .times = "brokers crashed" },
	{ TALLY_KILLS, "broker restarted without a controlled shutdown",
	  .times = "brokers restarted without a controlled shutdown" },
	{ SAYS_RESTARTS, "broker restarted", .times = "brokers restarted" },
	{ SAYS_UNCLEAN_RESTARTS, "restart had no controlled shutdown",
	  .many = "restarts had no controlled shutdown" },
	{ TALLY_SHUTDOWNS, "broker shut down", .times = "brokers shut down" },
	{ .subject = SAYS_CULPRITS },
	{ TALLY_DROPS, "replica fell out of sync", .times = "replicas fell out of sync" },
	{ SAYS_UNDER_MIN_ISR, "partition was below " MIN_ISR_SETTING,
	  .many = "partitions were below " MIN_ISR_SETTING },
	{ TALLY_UNKNOWN_EVENTS, "event is of an unknown kind",
	  .many = "events are of an unknown kind" },
};

static enum gravity gravity_of(const struct draft *d)
{
	const struct cost *of = d->account.of;

	if (d->loss > RECORDS_UNKNOWN)
		return GRAVITY_LOSS;
	if (of[INTERVAL_LEADERLESS].peak)
		return GRAVITY_OFFLINE;
	if (of[INTERVAL_PAUSE].peak || d->tallies[TALLY_STORMS])
		return GRAVITY_PAUSE;
	return of[INTERVAL_UNDER_MIN_ISR].peak
	               ? GRAVITY_REFUSED_WRITES
	               : (enum gravity)(GRAVITY_NOTE + (int)d->episode.severity);
}

static void count_for_verdict(struct verdict *v, int subject, int64_t count, enum gravity gravity)
{
	v->counts[subject] += count;
	if (count)
		v->gravities[subject] = MAX(v->gravities[subject], gravity);
}

/* A line calls a shutdown that a start follows a restart, and a crash after a gap a restart without a shutdown. */
static void count_tallies(struct verdict *v, const struct draft *d, enum gravity gravity)
{
	int64_t said[SUBJECTS] = { 0 };

	memcpy(said, d->tallies, sizeof(d->tallies));
	said[SAYS_RESTARTS] = MIN(said[TALLY_SHUTDOWNS], said[TALLY_RESTARTS] - said[TALLY_KILLS]);
	said[SAYS_UNCLEAN_RESTARTS] = absence_unclean_restarts(d);
	said[TALLY_SHUTDOWNS] -= said[SAYS_RESTARTS];
	said[TALLY_CRASHES] = said[TALLY_KILLS] ? 0 : said[TALLY_CRASHES];
	for (int subject = 0; subject < SUBJECTS; subject++)
		count_for_verdict(v, subject, said[subject], gravity);
}

/* An election that loses records may also leave an ISR too small, which is not as grave. */
static void add_to_verdict(struct verdict *v, const struct draft *d)
{
	const struct cost *of = d->account.of;
	const enum gravity gravity = gravity_of(d);

	count_tallies(v, d, gravity);
	count_for_verdict(v, SAYS_LEADERLESS, of[INTERVAL_LEADERLESS].ended.count, gravity);
	count_for_verdict(v, SAYS_UNDER_MIN_ISR, of[INTERVAL_UNDER_MIN_ISR].peak,
	                  GRAVITY_REFUSED_WRITES);
	count_for_verdict(v, SAYS_PAUSES, of[INTERVAL_PAUSE].peak, gravity);
	v->pauses.count += of[INTERVAL_PAUSE].ended.count;
	v->pauses.sum = time_sum(v->pauses.sum, of[INTERVAL_PAUSE].ended.sum);
	FOR_EACH_IN (const struct roster_node, node, &d->nodes) {
		if (d->began_earlier || !(node->roles & (ROLE_LEADER | ROLE_FOLLOWER)))
			continue;
		roster_add(&v->culprits, node->id, node->roles);
		count_for_verdict(v, SAYS_CULPRITS, 1, gravity);
	}
}

/*
 * A fencing or a crash stands for its restart too. But once the verdict speaks of restarts, it counts
 * all of them.
 */
static void settle_restarts(struct verdict *v)
{
	int64_t *counts = v->counts;
	enum gravity *gravities = v->gravities;
	const int64_t unclean = counts[TALLY_KILLS] + counts[SAYS_UNCLEAN_RESTARTS];

	counts[SAYS_UNCLEAN_RESTARTS] = 0;
	if (!counts[SAYS_RESTARTS] && !counts[TALLY_KILLS])
		return;
	if (unclean >= counts[TALLY_RESTARTS]) {
		counts[TALLY_KILLS] = unclean;
		return;
	}
	counts[SAYS_RESTARTS] = counts[TALLY_RESTARTS];
	/* Without lines of kills, too few lines count such restarts for a total. */
	counts[SAYS_UNCLEAN_RESTARTS] = counts[TALLY_KILLS] ? unclean : 0;
	counts[TALLY_KILLS] = 0;
	gravities[SAYS_RESTARTS] = gravities[SAYS_UNCLEAN_RESTARTS] =
		MAX(gravities[SAYS_RESTARTS], gravities[TALLY_KILLS]);
}

/*
 * Drops the clauses that others imply, and counts each partition once. The end of the verdict has
 * those that are still down.
 */
static void settle_verdict(struct verdict *v, struct kmeta_story *story)
{
	struct kmeta_downtime leaderless, below;
	int64_t *counts = v->counts;

	kmeta_story_downtime(story, KMETA_DOWNTIME_LEADERLESS, &leaderless);
	kmeta_story_downtime(story, KMETA_DOWNTIME_UNDER_MIN_ISR, &below);
	counts[SAYS_LEADERLESS] = counts[TALLY_LOST_LEADERS] ? 0 : leaderless.partitions;
	counts[SAYS_UNDER_MIN_ISR] =
		below.partitions > below.still || !leaderless.still ? below.partitions : 0;
	settle_restarts(v);
	counts[TALLY_STORMS] = counts[TALLY_ELECTIONS];
	if (counts[SAYS_CULPRITS])
		counts[TALLY_DROPS] = 0;
}

static void put_verdict_clause(struct kmeta_buffer *out, const struct verdict *v,
                               const struct verdict_clause *clause)
{
	const int64_t count = v->counts[clause->subject];

	if (clause->subject == SAYS_CULPRITS) {
		phrase_culprits(out, ", ", &v->culprits);
		return;
	}
	buffer_text(out, out->size ? ", " : "");
	if (clause->subject == SAYS_PAUSES)
		phrase_pauses(out, &v->pauses);
	else if (count > 1 && clause->times)
		buffer_format(out, "%s %lld times", clause->times, (long long)count);
	else
		names_put_count(out, count, clause->one, clause->many);
}

void verdict_make(struct episodes *s)
{
	struct kmeta_buffer *out = &s->outcome.failures;
	struct verdict v = { 0 };

	for (const struct draft *d = s->incidents.first; d; d = d->next)
		add_to_verdict(&v, d);
	for (const struct draft *d = s->changes.first; d; d = d->next)
		add_to_verdict(&v, d);
	settle_verdict(&v, s->story);
	for (enum gravity gravity = GRAVITY_LOSS; gravity > GRAVITY_NONE; gravity--)
		for (const struct verdict_clause *c = clauses; c < clauses + COUNT(clauses); c++)
			if (v.counts[c->subject] && v.gravities[c->subject] == gravity)
				put_verdict_clause(out, &v, c);
	if (v.counts[TALLY_DOUBTS])
		buffer_format(out, "%sdata loss cannot be ruled out", out->size ? ", " : "");
	s->outcome.has_loss = v.counts[TALLY_LOSSES] || v.counts[TALLY_UNCLEAN];
	s->failed |= out->failed || v.culprits.failed;
	free(v.culprits.at);
}
