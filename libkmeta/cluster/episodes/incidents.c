/* SPDX-License-Identifier: Apache-2.0 */
/* incidents.c: finds the restart, outage, lag, rebalance or series of elections that an event belongs to. */
#include <sys/param.h>

#include "cluster/episodes/draft.h"
#include "cluster/state/health.h"
#include "cluster/state/walk.h"
#include "core/base/buffer.h"
#include "core/print/text_strings.h"
#include "core/record/decode.h"

/* ---- brokers ---- */

static struct absentee *find_absentee(struct episodes *s, int32_t id)
{
	for (size_t i = 0; i < s->absentees_count; i++)
		if (s->absentees[i].id == id)
			return &s->absentees[i];
	return NULL;
}

static void forget_absence(struct absentee *a)
{
	if (a->is_down)
		a->draft->down--;
	a->is_down = false;
}

/* The replicas of the broker that return from now on belong to this draft. NULL: there is no room. */
static struct absentee *take_out(struct episodes *s, int32_t id, struct draft *d)
{
	struct absentee *a = find_absentee(s, id);

	if (!a && id >= 0 && s->absentees_count < MOST_BROKERS)
		*(a = &s->absentees[s->absentees_count++]) = (struct absentee){ .id = id };
	if (a && a->is_down && d->kind >= DRAFT_DIRECTORY)
		return a;
	if (a) {
		forget_absence(a);
		*a = (struct absentee){ id, d, s->event->first_time, false };
	}
	brokers_note(&d->brokers, id);
	return a;
}

static struct draft *take_down(struct episodes *s, struct draft *d)
{
	struct absentee *a = d ? take_out(s, s->event->broker, d) : NULL;

	if (a) {
		a->is_down = true;
		d->most_down = MAX(d->most_down, d->down + 1);
		d->down++;
		if (!d->count++ && s->event->cause == KMETA_CAUSE_BROKER_FENCED)
			buffer_text(&d->detail, s->event->detail);
	}
	return d;
}

/* The last time that a broker is noted here is when it has caught up. */
static void note_catch_up(const struct episodes *s, struct absentee *a, bool is_back)
{
	struct draft *d = a->draft;
	const int64_t span = kmeta_time_span(a->since, s->event->last_time);

	if (is_back && a->is_down) {
		forget_absence(a);
		d->longest_absence = MAX(d->longest_absence, span);
	}
	if (d->kind < DRAFT_LAG && span >= d->slowest) {
		d->slowest = span;
		d->slowest_broker = a->id;
	}
}

/* By now, the brokers that returned have registered, so a rewound state knows their racks too. */
static void name_rack(struct episodes *s, struct draft *d)
{
	const struct kmeta_image *image = kmeta_story_image(s->story);
	struct kmeta_buffer rack = { 0 };
	struct kmeta_finding ignored; /* out of memory */
	enum kmeta_status status = KMETA_OK;
	size_t members = 0, outsiders = 0;

	for (int pass = 0; d && node_set_count(&d->brokers) > 1 && pass < 2; pass++)
		FOR_EACH_ENTITY (broker, image, KMETA_BROKER, &status, &ignored) {
			const struct kmeta_bytes own = fields_bytes(broker.fields, "rack");
			const bool is_member =
				node_set_has(&d->brokers, (int32_t)fields_integer(broker.fields,
			                                                          "brokerId", -1));
			const bool is_same =
				rack.size && bytes_equal(own, kmeta_buffer_bytes(&rack));

			if (!pass && is_member && !rack.size)
				buffer_add(&rack, own.data, own.size);
			members += pass && is_member && is_same;
			outsiders += pass && !is_member &&
			             (is_same || !kmeta_fields_find(broker.fields, "rack"));
		}
	if (members && members == node_set_count(&d->brokers)) {
		text_string(&d->name, kmeta_buffer_bytes(&rack));
		d->is_whole_rack = !outsiders;
	}
	s->failed |= !buffer_close(&rack) || status == KMETA_FAILED;
}

static void close_outage(struct episodes *s)
{
	name_rack(s, s->outage);
	s->outage = NULL;
}

/* Brokers that fail while another is down or catching up share a cause, and so do the failures of one. */
static struct draft *find_outage(struct episodes *s)
{
	const struct draft *d = s->outage;
	const bool is_related =
		d &&
		(d->down || draft_is_harming(d) ||
	         (node_set_count(&d->brokers) == 1 && node_set_has(&d->brokers, s->event->broker)));

	if (d && !draft_is_within(s, d, is_related ? LONG_PAUSE : LINE_GAP))
		close_outage(s);
	return s->outage ? s->outage : (s->outage = draft_open(s, DRAFT_OUTAGE));
}

static struct draft *find_open(struct episodes *s, struct draft **open, enum draft_kind kind,
                               int64_t pause)
{
	if (!draft_is_within(s, *open, pause))
		*open = draft_open(s, kind);
	return *open;
}

/* A broker that is first seen when it registers may be new, which is a deliberate change. */
static struct draft *draft_of_broker(struct episodes *s, struct absentee *a)
{
	const enum kmeta_cause cause = s->event->cause;
	struct draft *d;

	if (a && a->is_down && !s->harm->is_crash &&
	    !(cause == KMETA_CAUSE_BROKER_FENCED && a->draft->kind != DRAFT_OUTAGE)) {
		if (cause == KMETA_CAUSE_BROKER_UNFENCED)
			note_catch_up(s, a, true);
		return a->draft;
	}
	if (cause == KMETA_CAUSE_BROKER_FENCED || s->harm->is_crash)
		return take_down(s, find_outage(s));
	if (cause == KMETA_CAUSE_BROKER_SHUTTING_DOWN || cause == KMETA_CAUSE_BROKER_STOPPED ||
	    cause == KMETA_CAUSE_BROKER_RESTARTED)
		return take_down(s, find_open(s, &s->restart, DRAFT_RESTART, LONG_PAUSE));
	if (cause == KMETA_CAUSE_BROKER_CHANGED || cause == KMETA_CAUSE_BROKER_REGISTERED)
		return NULL;
	d = a ? a->draft : NULL;
	return d && d->kind != DRAFT_LAG && draft_is_within(s, d, SHORT_PAUSE) ? d : NULL;
}

/* ---- lags ---- */

static bool is_routine_lag(const struct draft *d)
{
	return d->count < FLAPS && d->slowest <= BRIEF && d->open <= 0 && !d->episode.is_ongoing &&
	       !draft_has_harm(d) && !draft_is_harming(d);
}

static void close_lag(struct episodes *s, size_t number)
{
	struct draft *d = s->lags[number],
		     *routine = is_routine_lag(d) ? draft_of_routine(s, ROUTINE_LAGS) : NULL;

	s->lags[number] = s->lags[--s->lags_count];
	if (routine) {
		for (size_t i = 0; i < s->absentees_count; i++)
			if (s->absentees[i].draft == d)
				s->absentees[i].draft = NULL;
		routine->count += d->chosen_events ? d->count : 0;
		draft_merge(s, routine, d);
		return;
	}
	if (d->lag.links.count) {
		d->brokers.ids.size = 0;
		lag_judge(&d->lag, kmeta_story_image(s->story));
		lag_list_culprits(&d->lag, &d->others, &d->brokers);
		lag_release(&d->lag);
	}
	if (!draft_keep(s, d))
		draft_free(d);
}

static struct draft *newest_unknown_lag(const struct episodes *s)
{
	struct draft *newest = NULL;

	for (size_t i = 0; i < s->lags_count; i++)
		if (s->lags[i]->has_unknown && (!newest || s->lags[i]->end_time > newest->end_time))
			newest = s->lags[i];
	return newest;
}

/* Shrinks belong together while one broker explains them all. "drop" has NO_LEADER for several. */
static struct draft *find_lag(struct episodes *s, struct lag_drop drop, bool is_unknown)
{
	struct draft *d = newest_unknown_lag(s);

	/* The first known shrink tells who the unknown ones just before it were about. */
	if (!is_unknown && draft_is_within(s, d, LINE_GAP) && !node_set_count(&d->brokers)) {
		d->leader = drop.leader;
		d->follower = drop.follower;
	}
	d = is_unknown ? d : NULL;
	for (size_t i = 0; !d && i < s->lags_count; i++)
		if ((drop.follower != NO_LEADER && s->lags[i]->follower == drop.follower) ||
		    (drop.leader != NO_LEADER && s->lags[i]->leader == drop.leader))
			d = s->lags[i];
	if (d && !is_unknown) {
		d->leader = d->leader == drop.leader ? d->leader : NO_LEADER;
		d->follower = d->follower == drop.follower ? d->follower : NO_LEADER;
	}
	if (d)
		return d;
	if (s->lags_count == MOST_LAGS)
		close_lag(s, 0);
	d = draft_new(s, DRAFT_LAG);
	if (d) {
		d->leader = drop.leader;
		d->follower = drop.follower;
		s->lags[s->lags_count++] = d;
	}
	return d;
}

static struct draft *draft_of_drops(struct episodes *s, const struct lag_drop *drops, size_t count)
{
	struct lag_drop shared = count ? drops[0] : (struct lag_drop){ NO_LEADER, NO_LEADER };
	struct draft *d;

	for (size_t i = 1; i < count; i++) {
		shared.leader = drops[i].leader == shared.leader ? shared.leader : NO_LEADER;
		shared.follower =
			drops[i].follower == shared.follower ? shared.follower : NO_LEADER;
	}
	d = find_lag(s, shared, !count);
	if (!d)
		return NULL;
	if (d->open <= 0 || d->has_grown) {
		d->count++;
		d->spell_start = d->open <= 0 ? s->event->first_time : d->spell_start;
	}
	d->has_grown = false;
	d->has_unknown |= !count;
	d->open = MAX(d->open, 0) + (count ? (int64_t)count : s->event->effects.partitions);
	for (size_t i = 0; i < count; i++) {
		lag_add(&d->lag, drops[i]);
		take_out(s, drops[i].follower, d);
	}
	return d;
}

static struct draft *newer_of(struct draft *a, struct draft *b)
{
	return !a || (b && b->end_time >= a->end_time) ? b : a;
}

/* For an effect whose broker is unknown, or has no draft. */
static struct draft *recent_incident(const struct episodes *s)
{
	struct draft *d = newer_of(s->restart, s->outage);

	return d && (d->down || draft_is_within(s, d, LONG_PAUSE)) ? d : NULL;
}

/* If the previous ISR was unknown, only the return of a replica shows which broker had lagged. */
static struct draft *draft_of_growth(struct episodes *s, struct absentee *a)
{
	struct draft *own = a ? a->draft : NULL, *unknown = newest_unknown_lag(s);
	struct draft *d = newer_of(own, unknown && unknown->open > 0 ? unknown : NULL);

	if (s->rebalance && s->rebalance->open &&
	    node_set_has(&s->rebalance->brokers, s->event->broker))
		d = newer_of(d, s->rebalance);
	for (size_t i = 0; s->event->broker < 0 && i < s->lags_count; i++)
		d = newer_of(d, s->lags[i]);
	d = s->event->broker < 0 ? newer_of(d, recent_incident(s)) : d;
	if (d && d == own) {
		note_catch_up(s, a, false);
	} else if (d && d == unknown && s->event->broker >= 0) {
		d->follower = node_set_count(&d->brokers) ? d->follower : s->event->broker;
		take_out(s, s->event->broker, d);
	}
	if (d && d->kind == DRAFT_LAG) {
		d->open -= s->event->effects.grown * (s->event->broker < 0 ? 2 : 1);
		d->has_grown = true;
		d->slowest = MAX(d->slowest, kmeta_time_span(d->spell_start, s->event->last_time));
	}
	return d;
}

static struct draft *draft_of_shrink(struct episodes *s, const struct absentee *a)
{
	size_t count;
	const struct lag_drop *drops = event_drops(s->harm, &count);
	struct draft *incident = recent_incident(s);

	if (!count && a && a->is_down)
		return a->draft;
	if (!count && incident && (incident->down || draft_is_within(s, incident, BRIEF)))
		return incident;
	return draft_of_drops(s, drops, count);
}

/* ---- rebalances ---- */

static void note_all_brokers(struct node_set *set, const struct node_set *more)
{
	for (size_t i = 0; i < node_set_count(more); i++)
		brokers_note(set, node_set_ids(more)[i]);
}

static void note_throttle(struct episodes *s, struct draft *d)
{
	buffer_set(&d->key, bytes_of(s->event->about));
	buffer_add(&d->key, s->facts->name.at, s->facts->name.size);
	if (s->facts->is_removal)
		byte_set_remove(&d->names, kmeta_buffer_bytes(&d->key));
	else
		byte_set_add(&d->names, kmeta_buffer_bytes(&d->key));
}

/* A large partition may take hours to move, without any record. */
static struct draft *draft_of_rebalance(struct episodes *s)
{
	const struct event_facts *f = s->facts;
	const bool is_awaited =
		s->rebalance && s->rebalance->open > 0 && !f->is_throttle && !f->moves_begun;
	struct draft *d =
		find_open(s, &s->rebalance, DRAFT_REBALANCE, is_awaited ? INT64_MAX : LONG_PAUSE);

	if (!d || f->is_throttle) {
		if (d)
			note_throttle(s, d);
		return d;
	}
	if (!d->count)
		buffer_add(&d->detail, s->event->topic.data, s->event->topic.size);
	else if (!bytes_equal(s->event->topic, kmeta_buffer_bytes(&d->detail)))
		d->detail.size = 0;
	/* Some may have begun before the story. */
	d->open += f->moves_begun - f->moves_ended;
	d->count += f->moves_begun - MIN(d->open, 0);
	d->open = MAX(d->open, 0);
	d->cancelled += s->event->cause == KMETA_CAUSE_REASSIGNMENT_CANCELLED ? f->moves_ended : 0;
	note_all_brokers(&d->brokers, &f->gainers);
	note_all_brokers(&d->others, &f->losers);
	return d;
}

/* ---- all incidents ---- */

static struct draft *draft_of_election(struct episodes *s)
{
	struct draft *d = find_open(s, &s->elections, DRAFT_ELECTIONS, SHORT_PAUSE);

	if (d) {
		d->count++;
		d->leader = s->event->broker;
		d->longest_absence = MAX(d->longest_absence, s->event->after);
	}
	return d;
}

/* Leadership returns to a broker some minutes after it has caught up, which prolongs nothing. */
static bool takes_aftermath(struct episodes *s)
{
	const struct kmeta_effects *effects = &s->event->effects;
	const struct absentee *a =
		effects->to_count ? find_absentee(s, effects->to[0].broker) : NULL;
	struct draft *d =
		a && a->draft && a->draft->kind < DRAFT_LAG ? a->draft : recent_incident(s);
	int64_t end_time;

	d = draft_is_within(s, d, LONG_PAUSE) ? d : s->rebalance;
	if (!draft_is_within(s, d, LONG_PAUSE))
		return false;
	end_time = d->end_time;
	draft_take(s, d);
	d->end_time = end_time;
	return true;
}

static struct draft *draft_of_incident(struct episodes *s, struct absentee *a)
{
	struct draft *d;

	switch (s->event->cause) {
	case KMETA_CAUSE_ISR_GROWN:
		return draft_of_growth(s, a);
	case KMETA_CAUSE_ISR_SHRUNK:
	case KMETA_CAUSE_ISR_CHANGED:
		return draft_of_shrink(s, a);
	case KMETA_CAUSE_CONTROLLER_ELECTED:
		return draft_of_election(s);
	case KMETA_CAUSE_REASSIGNMENT_BEGUN:
	case KMETA_CAUSE_REASSIGNMENT_CHANGED:
	case KMETA_CAUSE_REASSIGNMENT_DONE:
	case KMETA_CAUSE_REASSIGNMENT_CANCELLED:
		return draft_of_rebalance(s);
	case KMETA_CAUSE_SETTING:
		return s->facts->is_throttle && s->facts->past != PAST_SAME ? draft_of_rebalance(s)
		                                                            : NULL;
	case KMETA_CAUSE_DIRECTORY_LOST:
		d = draft_open(s, DRAFT_DIRECTORY);
		if (d) {
			take_out(s, s->event->broker, d);
			brokers_note(&d->brokers, s->event->broker);
		}
		return d;
	case KMETA_CAUSE_BROKER_UNREGISTERED:
		if (a) {
			forget_absence(a);
			a->draft = NULL;
		}
		return NULL;
	case KMETA_CAUSE_LEADERS_LOST:
		return a && a->draft && (a->is_down || a->draft->kind == DRAFT_DIRECTORY) ? a->draft
		                                                                          : NULL;
	case KMETA_CAUSE_BROKER_REGISTERED:
	case KMETA_CAUSE_BROKER_RESTARTED:
	case KMETA_CAUSE_BROKER_REGISTERED_AGAIN:
	case KMETA_CAUSE_BROKER_UNFENCED:
	case KMETA_CAUSE_BROKER_SHUTTING_DOWN:
	case KMETA_CAUSE_BROKER_STOPPED:
	case KMETA_CAUSE_BROKER_FENCED:
	case KMETA_CAUSE_BROKER_SILENT:
	case KMETA_CAUSE_BROKER_CHANGED:
	case KMETA_CAUSE_DIRECTORIES_CHANGED:
		return draft_of_broker(s, a);
	default:
		return NULL;
	}
}

bool incidents_take(struct episodes *s)
{
	const enum kmeta_cause cause = s->event->cause;
	struct draft *d;

	for (size_t i = s->lags_count; i-- > 0;)
		if (!draft_is_within(s, s->lags[i], SHORT_PAUSE))
			close_lag(s, i);
	if (s->outage && !s->outage->down && !draft_is_within(s, s->outage, LONG_PAUSE))
		close_outage(s);
	if (cause == KMETA_CAUSE_LEADERS_PREFERRED || cause == KMETA_CAUSE_LEADERS_MOVED)
		return takes_aftermath(s);
	d = draft_of_incident(s, find_absentee(s, s->event->broker));
	draft_take(s, d);
	return d;
}

void incidents_note_start(struct episodes *s, struct draft *d)
{
	take_out(s, s->event->broker, d);
}

static void mark_lagging(struct episodes *s, const struct partition *p)
{
	const struct kmeta_bytes replicas = partition_numbers(p, PARTITION_REPLICAS);

	for (size_t i = 0; i < replicas.size / sizeof(int32_t) && i < JUDGED_REPLICAS; i++) {
		const int32_t id = wire_at32(replicas, i);
		const struct absentee *a = wire_has32(partition_numbers(p, PARTITION_ISR), id)
		                                   ? NULL
		                                   : find_absentee(s, id);

		if (a && a->draft && a->draft->kind <= DRAFT_LAG)
			a->draft->episode.is_ongoing = true;
	}
}

/* A broker may have returned in a gap of the log. */
static void note_running_brokers(struct episodes *s)
{
	struct kmeta_finding ignored; /* out of memory */
	enum kmeta_status status;

	FOR_EACH_ENTITY (broker, kmeta_story_image(s->story), KMETA_BROKER, &status, &ignored) {
		struct absentee *a =
			find_absentee(s, (int32_t)fields_integer(broker.fields, "brokerId", -1));

		if (a && !fields_integer(broker.fields, "fenced", 1) &&
		    !fields_integer(broker.fields, "inControlledShutdown", 0))
			forget_absence(a);
	}
	s->failed |= status == KMETA_FAILED;
}

void incidents_finish(struct episodes *s)
{
	const struct kmeta_image *image = kmeta_story_image(s->story);
	bool is_moving = false;

	note_running_brokers(s);
	FOR_EACH_VALUE (const struct topic, topic, &image->topics)
		FOR_EACH_PARTITION (p, topic) {
			const unsigned health = health_of_partition(image, p);

			is_moving |= health & HEALTH_REASSIGNING;
			if (health & HEALTH_UNDER_REPLICATED)
				mark_lagging(s, p);
		}
	if (s->rebalance && !is_moving)
		s->rebalance->open = 0;
	if (s->rebalance)
		s->rebalance->episode.is_ongoing = s->rebalance->open;
	while (s->lags_count)
		close_lag(s, 0);
	close_outage(s);
}
