/* SPDX-License-Identifier: Apache-2.0 */
/* ledger.c: keeps the open intervals, each with one owner, and sums up what they cost. */
#include "cluster/episodes/ledger.h"

#include <sys/param.h>

/* ---- accounts ---- */

static void merge_spans(struct spans *into, const struct spans *more)
{
	if (!more->count)
		return;
	into->shortest = into->count ? MIN(into->shortest, more->shortest) : more->shortest;
	into->utmost = MAX(into->utmost, more->utmost);
	into->longest = MAX(into->longest, more->longest);
	into->sum = time_sum(into->sum, more->sum);
	into->count += more->count;
}

static void measure_interval(struct spans *into, const struct interval *i, int64_t count,
                             int64_t time)
{
	const int64_t span = MAX(kmeta_time_span(i->since, time), 0);

	merge_spans(into, &(struct spans){ count, span, span, span,
	                                   i->lead ? time_sum(span, i->lead) : 0 });
}

static void set_interval_owner(struct interval *i, struct account *owner)
{
	if (i->owner && (*i->link = i->next))
		i->next->link = i->link;
	i->owner = owner;
	if (!owner)
		return;
	if ((i->next = owner->first))
		i->next->link = &i->next;
	i->link = &owner->first;
	owner->first = i;
}

static void note_broker_behind(struct account *a, int32_t broker)
{
	a->has_many_behind |= a->of[INTERVAL_BEHIND].peak && a->behind_broker != broker;
	a->behind_broker = broker;
}

void account_merge(struct account *into, struct account *from)
{
	if (from->of[INTERVAL_BEHIND].peak)
		note_broker_behind(into, from->behind_broker);
	for (size_t kind = 0; kind < INTERVAL_KINDS; kind++) {
		struct cost *cost = &into->of[kind];

		cost->open += from->of[kind].open;
		cost->unproven += from->of[kind].unproven;
		cost->open_unproven += from->of[kind].open_unproven;
		cost->peak = MAX(cost->open, MAX(cost->peak, from->of[kind].peak));
		if (from->beside == into)
			cost->peak = MAX(cost->peak, from->of[kind].joint_peak);
		merge_spans(&cost->ended, &from->of[kind].ended);
	}
	while (from->first)
		set_interval_owner(from->first, into);
	if (from->slowest.own >= into->slowest.own)
		into->slowest = from->slowest;
	into->outside = time_sum(into->outside, from->outside);
	into->left_time = MAX(into->left_time, from->left_time);
	into->end_time = MAX(into->end_time, from->end_time);
	into->has_failure |= from->has_failure;
	into->has_left_behind |= from->has_left_behind;
	into->refuses_writes |= from->refuses_writes;
	into->is_time_bound |= from->is_time_bound;
	into->has_many_behind |= from->has_many_behind;
}

bool account_is_open(const struct account *account)
{
	for (size_t kind = 0; kind < INTERVAL_KINDS; kind++)
		if (account->of[kind].open && kind != INTERVAL_THROTTLE)
			return true;
	return false;
}

/* ---- finding intervals ---- */

/* NULL: out of memory. */
static void *add_to_ledger(struct ledger *l, struct table *table, uint64_t hash, size_t size)
{
	void *value = pool_get(&l->pool, size);

	if (value && table_add(table, hash, value))
		return value;
	l->failed = true;
	return NULL;
}

static bool is_ledger_broker(const void *broker, const void *id)
{
	return ((const struct ledger_broker *)broker)->away.key.broker == *(const int32_t *)id;
}

struct ledger_broker *ledger_look_up_broker(struct ledger *l, int32_t id)
{
	const struct interval_key key = { .broker = id };
	const uint64_t hash = table_hash((uintptr_t)l, &id, sizeof(id));

	l->recent = table_find(&l->brokers, hash, is_ledger_broker, &id);
	if (!l->recent && (l->recent = add_to_ledger(l, &l->brokers, hash, sizeof(*l->recent))))
		*l->recent =
			(struct ledger_broker){ .away = { .key = key, .kind = INTERVAL_AWAY },
			                        .fenced = { .key = key, .kind = INTERVAL_FENCED },
			                        .behind = { .key = key, .kind = INTERVAL_BEHIND },
			                        .last_episode = { .kind = INTERVAL_KINDS } };
	return l->recent;
}

static uint64_t hash_of_turn(const struct ledger *l, const struct turn *turn)
{
	return table_hash((uintptr_t)l + turn->kind, &turn->key, sizeof(turn->key));
}

static bool is_interval_of(const void *interval, const void *turn)
{
	const struct interval *i = interval;
	const struct turn *t = turn;

	return i->kind == t->kind && !memcmp(&i->key, &t->key, sizeof(i->key));
}

/* Where the interval of a turn is kept: in the table, or else with its broker. Each may be NULL. */
struct interval_place {
	struct ledger_broker *broker;
	struct interval *in_table, *of_broker;
};

static inline struct interval_place locate_interval(struct ledger *l, const struct turn *turn)
{
	const bool is_absence = turn->kind == INTERVAL_AWAY || turn->kind == INTERVAL_FENCED;
	struct ledger_broker *b = is_absence || turn->kind == INTERVAL_BEHIND
	                                  ? ledger_broker(l, turn->key.broker)
	                                  : NULL;
	struct interval_place place = { .broker = b };

	if (b)
		place.of_broker = !is_absence                   ? &b->behind
		                  : turn->kind == INTERVAL_AWAY ? &b->away
		                                                : &b->fenced;
	if (!b || b->behind_apart)
		place.in_table =
			table_find(&l->intervals, hash_of_turn(l, turn), is_interval_of, turn);
	return place;
}

struct account *ledger_owner(struct ledger *l, const struct turn *turn)
{
	const struct interval_place place = locate_interval(l, turn);

	return place.in_table    ? place.in_table->owner
	       : place.of_broker ? place.of_broker->owner
	                         : NULL;
}

/* ---- beginnings and ends ---- */

/* NULL: it is open already, or memory ran out. */
static struct interval *interval_to_begin(struct ledger *l, const struct account *owner,
                                          const struct turn *turn)
{
	const struct interval_place place = locate_interval(l, turn);
	struct interval *i = place.of_broker;

	if (place.in_table || (i && i->owner && turn->kind != INTERVAL_BEHIND))
		return NULL;
	if (i && (!i->owner || i->owner == owner))
		return i;
	i = add_to_ledger(l, &l->intervals, hash_of_turn(l, turn), sizeof(*i));
	if (i)
		*i = (struct interval){ .key = turn->key, .kind = turn->kind };
	if (i && place.broker)
		place.broker->behind_apart++;
	return i;
}

static void count_open(struct account *owner, enum interval_kind kind, int64_t more)
{
	struct cost *cost = &owner->of[kind];

	cost->open += more;
	cost->peak = MAX(cost->peak, cost->open);
	if (owner->beside)
		cost->joint_peak = MAX(cost->joint_peak, cost->open + owner->beside->of[kind].open);
}

void ledger_begin(struct ledger *l, struct account *owner, const struct turn *turn)
{
	struct interval *i = interval_to_begin(l, owner, turn);

	if (!i)
		return;
	if (!i->count++) {
		i->since = turn->time;
		i->lead = l->lead;
		set_interval_owner(i, owner);
		if (turn->kind == INTERVAL_BEHIND)
			note_broker_behind(owner, turn->key.broker);
		if (turn->kind == INTERVAL_AWAY)
			owner->left_time = turn->time;
		owner->refuses_writes |=
			turn->kind == INTERVAL_UNDER_MIN_ISR && turn->leader != NO_LEADER;
		owner->is_time_bound |= turn->kind == INTERVAL_AWAY && turn->is_late;
	}
	count_open(owner, turn->kind, 1);
}

static void end_interval(struct interval *i, int64_t count, int64_t time)
{
	struct account *owner = i->owner;
	struct cost *cost = &owner->of[i->kind];

	cost->open -= count;
	cost->open_unproven = MIN(cost->open_unproven, cost->open);
	i->count -= count;
	if (i->count)
		return;
	measure_interval(&cost->ended, i, 1, time);
	if (i->kind != INTERVAL_THROTTLE)
		owner->end_time = MAX(owner->end_time, time);
	set_interval_owner(i, NULL);
}

/* A broker that is back cannot catch up on a partition whose leader is not. */
static void note_catch_up(const struct ledger *l, const struct ledger_broker *broker,
                          const struct interval *i, int64_t time)
{
	const int64_t back = broker->return_time;
	const bool has_waited = l->leaderless.since <= back && back < l->leaderless.until;
	struct catch_up c = { .broker = i->key.broker };

	measure_interval(&c.time, i, 1, time);
	c.own = c.time.longest - (has_waited ? kmeta_time_span(back, l->leaderless.until) : 0);
	if (c.own >= i->owner->slowest.own)
		i->owner->slowest = c;
}

void ledger_end(struct ledger *l, const struct turn *turn)
{
	const struct interval_place place = locate_interval(l, turn);
	struct interval *i = place.in_table ? place.in_table : place.of_broker;

	if (!i || !i->owner)
		return;
	if (i->kind == INTERVAL_LEADERLESS) {
		l->leaderless.since = i->since;
		l->leaderless.until = turn->time;
	} else if (i->kind == INTERVAL_BEHIND && i->count == 1 && place.broker) {
		note_catch_up(l, place.broker, i, turn->time);
	}
	end_interval(i, 1, turn->time);
	if (!place.in_table)
		return;
	table_drop(&l->intervals, hash_of_turn(l, turn), i);
	pool_put(&l->pool, i, sizeof(*i));
	if (place.broker)
		place.broker->behind_apart--;
}

void ledger_add_pause(struct account *owner, const struct turn *pause)
{
	measure_interval(&owner->of[INTERVAL_PAUSE].ended,
	                 &(struct interval){ .since = pause->gap.since }, 1, pause->time);
	owner->outside =
		time_sum(owner->outside, pause->gap.whole - (pause->time - pause->gap.since));
	owner->of[INTERVAL_PAUSE].peak = 1;
	owner->end_time = MAX(owner->end_time, pause->time);
}

void ledger_set_last_episode(struct ledger_broker *broker, struct account *owner)
{
	set_interval_owner(&broker->last_episode, owner);
}

static void cut_interval(struct interval *i, int64_t time)
{
	if (!i->owner)
		return;
	i->owner->is_time_bound = true;
	end_interval(i, i->count, time);
}

void ledger_cut(struct ledger *l, int64_t time)
{
	FOR_EACH_VALUE (struct interval, interval, &l->intervals)
		cut_interval(interval, time);
	FOR_EACH_VALUE (struct ledger_broker, broker, &l->brokers) {
		cut_interval(&broker->away, time);
		cut_interval(&broker->fenced, time);
		cut_interval(&broker->behind, time);
		ledger_set_last_episode(broker, NULL);
	}
	ledger_release(l);
}

void ledger_close(struct account *account, int64_t time)
{
	for (const struct interval *i = account->first; i; i = i->next)
		if (i->kind != INTERVAL_KINDS)
			measure_interval(&account->of[i->kind].lasting, i, i->count, time);
}

void ledger_release(struct ledger *l)
{
	table_release(&l->intervals);
	table_release(&l->brokers);
	pool_release(&l->pool);
	*l = (struct ledger){ .failed = l->failed };
}
