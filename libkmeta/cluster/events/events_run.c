/* SPDX-License-Identifier: Apache-2.0 */
/* events_run.c: groups records into events, and finds the earlier event that an event ends. */
#include "cluster/events/events_run.h"

#include <stddef.h>
#include <string.h>
#include <sys/param.h>

#include "cluster/state/health.h"
#include "cluster/state/query.h"
#include "core/base/buffer.h"
#include "core/record/decode.h"
#include "core/record/kind.h"
#include "core/select/filter.h"

enum {
	/*
	 * Kafka writes many changes in several batches: after LONG_RUN records, an event may
	 * continue in the next batch if that comes within RUN_GAP milliseconds.
	 */
	LONG_RUN = 1000,
	RUN_GAP = 1000,
};

/* For changes of partitions of the same topic. */
static const struct event_rule of_topic = { .about = ABOUT_TOPIC };

static struct open_event *open_of(struct event_runs *runs)
{
	return &runs->events[runs->current];
}

/*
 * Copies an event without the unused part of "to", which is most of the struct: a long log has a
 * million events.
 */
static void copy_event(struct kmeta_story_event *to, const struct kmeta_story_event *from)
{
	const size_t brokers = offsetof(struct kmeta_story_event, effects.to);
	const size_t rest = offsetof(struct kmeta_story_event, effects.to_count);

	memcpy(to, from, brokers);
	for (size_t i = 0; i < from->effects.to_count; i++)
		to->effects.to[i] = from->effects.to[i];
	memcpy((char *)to + rest, (const char *)from + rest, sizeof(*to) - rest);
}

/* ---- events that end earlier ones ---- */

static struct away *away_of(struct event_runs *runs, int32_t broker)
{
	for (size_t i = 0; i < runs->away_count; i++)
		if (runs->away[i].broker == broker)
			return &runs->away[i];
	return NULL;
}

static void note_away(struct event_runs *runs, const struct kmeta_story_event *e)
{
	if (away_of(runs, e->broker) || runs->away_count == AWAY)
		return;
	runs->away[runs->away_count++] = (struct away){ e->broker, e->first_offset, e->first_time };
}

static void note_back(struct event_runs *runs, struct kmeta_story_event *e)
{
	struct away *away = away_of(runs, e->broker);

	if (!away)
		return;
	e->ends_offset = away->offset;
	e->after = kmeta_time_span(away->time, e->first_time);
	*away = runs->away[--runs->away_count];
}

/* The index of a broker in a list, or the count if it is not there. */
static size_t place_of_broker(const struct broker_list *list, int32_t broker)
{
	size_t i = 0;

	while (i < list->count && list->at[i] != broker)
		i++;
	return i;
}

static void remember_broker(struct broker_list *list, int32_t broker)
{
	if (place_of_broker(list, broker) == list->count && list->count < AWAY)
		list->at[list->count++] = broker;
}

static void note_start(struct event_runs *runs, enum kmeta_cause cause,
                       const struct event_record *r)
{
	struct broker_list *starting = &runs->starting;
	size_t place;

	if (cause == KMETA_CAUSE_BROKER_REGISTERED || cause == KMETA_CAUSE_BROKER_RESTARTED)
		remember_broker(starting, event_broker(r->fields));
	if (cause != KMETA_CAUSE_BROKER_UNFENCED && cause != KMETA_CAUSE_BROKER_UNREGISTERED)
		return;
	remember_broker(cause == KMETA_CAUSE_BROKER_UNFENCED ? &runs->returned
	                                                     : &runs->unregistered,
	                event_broker(r->fields));
	place = place_of_broker(starting, event_broker(r->fields));
	if (place < starting->count)
		starting->at[place] = starting->at[--starting->count];
}

static uint64_t name_hash(const struct event_runs *runs, struct kmeta_bytes name)
{
	return table_hash(runs->image->seed, name.data, name.size);
}

static bool was_deleted(const struct event_runs *runs, struct kmeta_bytes name)
{
	const uint64_t hash = name_hash(runs, name);

	for (size_t i = 0; i < runs->deleted_count && i < DELETED; i++)
		if (runs->deleted[i] == hash)
			return true;
	return false;
}

/* True before metadata.version 3.3-IV3, when no record marked a controlled shutdown. */
static bool is_without_shutdowns(const struct kmeta_image *image)
{
	enum { WITH_SHUTDOWNS = 7 };

	return (!image->is_partial || (partial_is_rewound(image) && image->moment.level)) &&
	       image->moment.level < WITH_SHUTDOWNS;
}

/* In early releases, a broker that loses its leaderships without being fenced is shutting down. */
static void name_early_shutdown(const struct event_runs *runs, struct open_event *o)
{
	struct kmeta_story_event *e = &o->event;

	if (o->rule || e->broker < 0 || !is_without_shutdowns(runs->image) ||
	    (e->cause != KMETA_CAUSE_LEADERS_LOST && e->cause != KMETA_CAUSE_LEADERS_MOVED))
		return;
	e->cause = KMETA_CAUSE_BROKER_SHUTTING_DOWN;
	o->about.size = 0;
	buffer_format(&o->about, "brokers/%d", e->broker);
}

static void judge_event_harm(const struct event_runs *runs, struct open_event *o)
{
	struct kmeta_story_event *e = &o->event;
	struct event_harm *harm = &o->harm;

	harm->is_storm = e->cause == KMETA_CAUSE_CONTROLLER_ELECTED &&
	                 election_run_is_storm(&runs->image->past.elections);
	if (e->cause != KMETA_CAUSE_ISR_SHRUNK)
		harm->drops.size = 0;
	e->severity = o->is_harmless       ? KMETA_NOTE
	              : o->may_be_harmless ? KMETA_WARNING
	                                   : event_severity(e->cause);
	if (e->effects.lost || harm->loss > RECORDS_UNKNOWN || harm->is_crash || harm->is_storm)
		e->severity = KMETA_ERROR;
	else if (harm->loss == RECORDS_UNKNOWN || o->harm.may_be_down_already)
		e->severity = MAX(e->severity, KMETA_WARNING);
	event_harm_detail(&o->detail, harm);
}

/* Completes an event, and remembers it for later ones. */
static void finish_event(struct event_runs *runs, struct open_event *o)
{
	struct kmeta_story_event *e = &o->event;

	name_early_shutdown(runs, o);
	if (e->cause == KMETA_CAUSE_BROKER_FENCED || e->cause == KMETA_CAUSE_BROKER_SHUTTING_DOWN ||
	    e->cause == KMETA_CAUSE_BROKER_STOPPED || e->cause == KMETA_CAUSE_BROKER_RESTARTED ||
	    o->harm.may_be_down_already)
		note_away(runs, e);
	if (e->cause == KMETA_CAUSE_BROKER_UNFENCED)
		note_back(runs, e);
	if (e->cause == KMETA_CAUSE_TOPIC_DELETED)
		runs->deleted[runs->deleted_count++ % DELETED] =
			name_hash(runs, kmeta_buffer_bytes(&o->topic));
	judge_event_harm(runs, o);
	if (e->cause == KMETA_CAUSE_TRANSACTION && runs->image->in_transaction)
		buffer_format(&o->detail, "%s%s", o->detail.size ? ", " : "",
		              runs->is_cut ? "its end is missing" : "still open at the end");
	if (e->cause == KMETA_CAUSE_TOPIC_GROWN && o->facts.partitions > e->effects.partitions)
		buffer_format(&o->detail, "partitions %lld -> %lld",
		              (long long)(o->facts.partitions - e->effects.partitions),
		              (long long)o->facts.partitions);
	runs->turns->complete = runs->turns->count;
	e->leaderless = runs->downtimes->leaderless;
	e->under_replicated = runs->downtimes->under_replicated;
	buffer_char(&o->about, '\0');
	buffer_char(&o->detail, '\0');
	e->about = o->about.at;
	e->detail = o->detail.at;
	e->topic = o->topic.size ? kmeta_buffer_bytes(&o->topic) : (struct kmeta_bytes){ 0 };
}

/* ---- adding a record ---- */

/* A record of a partition is not decoded, and one that removes an ACL has only its id. */
static struct subject subject_of_event(const struct event_record *r)
{
	const struct topic_names names = image_topic_names(r->image);
	struct subject s = { .partition = -1 };

	if (r->fields && r->fields->count)
		s = subject_of_record(r->fields, names);
	else if (r->topic_id)
		s = (struct subject){ REACH_ONE_TOPIC,
			              names.of_id(r->image, r->topic_id),
			              r->topic_id,
			              r->partition,
			              NULL,
			              NULL };
	return s.reach == REACH_NO_TOPIC && r->known ? subject_of_record(r->known, names) : s;
}

/* The brokers of an event are known only at its end. */
static bool is_of_topic(const struct event_runs *runs, const struct event_record *r)
{
	struct subject subject;

	if (!runs->filter)
		return true;
	subject = subject_of_event(r);
	if (partial_lacks_base(r->image))
		filter_count_unjudged(runs->filter, &subject, image_topic_names(r->image));
	return filter_judge_topic(runs->filter, &subject, image_topic_names(r->image));
}

/*
 * Called for a further partition: the event is then about the topic, or about nothing if the topics
 * differ.
 */
static void widen_run(struct open_event *o, const struct event_record *r)
{
	const bool is_same = r->topic_id && !memcmp(r->topic_id, o->topic_id, IMAGE_ID);

	if (!is_same)
		o->topic.size = 0;
	if (!o->rule && o->about.size) {
		o->about.size = 0;
		if (is_same && o->topic.size)
			event_about(&o->about, &of_topic, r);
	}
}

/* True for a transaction, even if its records have changed the cause of the event. */
static bool is_transaction(const struct open_event *o)
{
	return o->rule && o->rule->cause == KMETA_CAUSE_TRANSACTION;
}

static bool is_election(const struct event_rule *rule)
{
	return rule && rule->cause == KMETA_CAUSE_CONTROLLER_ELECTED;
}

/*
 * Changes the cause of a transaction that has a step of the migration from ZooKeeper. Clusters
 * without a migration write this record too, with state 0.
 */
static void note_migration(struct open_event *o, const struct event_record *r)
{
	static const struct event_rule step = { .cause = KMETA_CAUSE_MIGRATION };

	if (!fields_integer(r->fields, "zkMigrationState", 0))
		return;
	o->event.cause = KMETA_CAUSE_MIGRATION;
	event_detail(&o->detail, &step, r);
}

static void count_effects(struct kmeta_effects *effects, const struct transition *change)
{
	effects->partitions++;
	effects->moved += change->moved;
	effects->lost += change->lost;
	effects->found += change->found;
	effects->unclean += record_loss_is_election(change->loss);
	effects->shrunk += change->shrunk;
	effects->grown += change->grown;
	if (change->moved || change->found)
		effects_add_leaders(effects, change->leader, 1);
}

/* Leaves out the followers that are being added, or whose broker is known to be away. */
static void note_drops(struct event_runs *runs, struct open_event *o,
                       const struct transition *change)
{
	const struct kmeta_bytes were = partition_numbers(change->before, PARTITION_ISR),
				 isr = partition_numbers(change->after, PARTITION_ISR);
	/* Only a leader shrinks an ISR, so this also names one that is unknown. */
	const int32_t leader = isr.size == sizeof(int32_t) ? wire_at32(isr, 0) : change->leader;

	FOR_EACH_BROKER (id, brokers_to_judge(were)) {
		const struct lag_drop drop = { leader, id };

		if (partition_misses(change->after, id) && !away_of(runs, id))
			buffer_add(&o->harm.drops, &drop, sizeof(drop));
	}
}

/*
 * Counts the effects of a change. If the previous leader or ISR is unknown, the rule of the event
 * decides what the change was. Without a rule, a later record may explain it.
 */
static void count_change(struct open_event *o, const struct event_record *r)
{
	struct transition change;

	/* Early releases write this again when they fence a broker that has shut down. */
	o->repeats += r->change.lost && !r->change.sets_isr && !r->record->version &&
	              r->change.before->unknown & UNKNOWN_LEADER;
	if (!r->change.is_open && !r->change.sets_isr) {
		count_effects(&o->event.effects, &r->change);
		return;
	}
	change = r->change;
	if (o->rule && o->rule->after & EFFECT_FOUND) {
		change.found |= change.moved;
		change.moved = false;
	} else if (o->rule) {
		change.shrunk = change.sets_isr;
	} else {
		o->isrs += change.sets_isr;
	}
	count_effects(&o->event.effects, &change);
}

static void note_lost_records(const struct event_runs *runs, struct open_event *o,
                              const struct transition *change)
{
	const enum record_loss loss =
		record_loss_of_return(runs->image, change->loss, change->leader,
	                              downtimes_offline_since(runs->downtimes, change->after));

	o->harm.loss = MAX(o->harm.loss, loss);
	o->harm.stale += change->loss == RECORDS_OF_STALE_ISR;
}

static void add_to_event(struct event_runs *runs, struct open_event *o,
                         const struct event_record *r)
{
	struct kmeta_story_event *e = &o->event;

	if (e->records && event_is_change(r))
		widen_run(o, r);
	e->touches_topic |= is_of_topic(runs, r);
	e->last_offset = r->record->offset;
	e->last_time = MAX(e->last_time, r->record->timestamp);
	e->records++;
	if (o->batch_offset != r->batch->base_offset)
		o->batch_records = 0;
	o->batch_records++;
	o->batch_offset = r->batch->base_offset;
	if (!r->fields || r->record->control)
		return;
	if (r->change.move != KMETA_CAUSE_OTHER || r->record->type == KMETA_PARTITION_RECORD)
		facts_add_partition(&o->facts, r);
	if (r->change.loss)
		note_lost_records(runs, o, &r->change);
	if (!o->rule && r->change.cause == KMETA_CAUSE_ISR_SHRUNK)
		note_drops(runs, o, &r->change);
	if (r->record->type == KMETA_PARTITION_CHANGE_RECORD)
		count_change(o, r);
	else if (r->record->type == KMETA_PARTITION_RECORD)
		e->effects.partitions++;
	else if (r->record->type == KMETA_ZK_MIGRATION_STATE_RECORD && is_transaction(o))
		note_migration(o, r);
	else if (r->record->type == KMETA_REMOVE_TOPIC_RECORD && r->topic)
		e->effects.partitions += (int64_t)r->topic->partitions;
}

static void note_topic(struct open_event *o, const struct event_record *r)
{
	const struct kmeta_bytes name = event_topic_name(r);

	buffer_set(&o->topic, name);
	memset(o->topic_id, 0, IMAGE_ID);
	if (r->topic_id)
		memcpy(o->topic_id, r->topic_id, IMAGE_ID);
}

static void note_broker_loss(struct open_event *o, const struct event_record *r)
{
	o->event.broker = event_broker(r->fields);
	o->harm.is_crash = event_is_crash(r, &o->event.effects);
	if (o->harm.is_crash)
		o->event.cause = KMETA_CAUSE_BROKER_RESTARTED;
	o->harm.may_be_stop = r->led_nothing;
	o->harm.registration = event_registration_changes(r, &o->detail.failed);
	o->is_harmless = r->has_no_replica;
	o->may_be_harmless = r->may_have_no_replica;
	o->harm.may_be_down_already =
		r->left_no_isr && o->event.cause == KMETA_CAUSE_BROKER_CHANGED && r->unknown;
	o->harm.emptied = r->emptied;
	if (r->emptied || r->may_empty)
		o->harm.loss =
			MAX(o->harm.loss, r->emptied ? RECORDS_OF_EMPTY_BROKER : RECORDS_UNKNOWN);
}

static void name_event(struct open_event *o, const struct event_rule *rule,
                       const struct event_record *r)
{
	struct kmeta_story_event *e = &o->event;

	o->rule = rule;
	e->cause = rule->cause;
	o->about.size = o->detail.size = 0;
	if (!r->fields)
		return;
	event_about(&o->about, rule, r);
	event_detail(&o->detail, rule, r);
	if (rule->about == ABOUT_BROKER)
		note_broker_loss(o, r);
	else if (rule->about == ABOUT_CONTROLLER)
		e->broker = (int32_t)fields_integer(
			r->fields, r->record->control ? "leaderId" : "controllerId", -1);
}

/*
 * For a story that begins inside a transaction: the name of the transaction is unknown, and its
 * records have no effect yet.
 */
static void name_rest_of_transaction(struct open_event *o)
{
	static const struct event_rule rest = { .cause = KMETA_CAUSE_TRANSACTION };

	o->rule = &rest;
	o->event.cause = rest.cause;
	o->about.size = o->detail.size = 0;
}

static void begin_event(struct event_runs *runs, const struct event_rule *rule,
                        const struct event_record *r)
{
	static const struct kmeta_story_event empty = { .broker = -1,
		                                        .ends_offset = -1,
		                                        .after = -1 };
	struct open_event *o = open_of(runs);
	struct kmeta_story_event *e = &o->event;

	copy_event(e, &empty);
	e->first_offset = r->record->offset;
	e->first_time = e->last_time = r->record->timestamp;
	e->epoch = r->batch->epoch;
	o->is_open = true;
	o->is_unclear = o->is_harmless = o->may_be_harmless = false;
	o->isrs = o->repeats = 0;
	o->harm = (struct event_harm){ .drops = o->harm.drops };
	o->harm.drops.size = 0;
	o->batch_offset = -1;
	note_topic(o, r);
	if (runs->image->in_transaction && !is_election(rule)) {
		name_rest_of_transaction(o);
	} else if (!event_is_change(r)) {
		name_event(o, rule, r);
		if (e->cause == KMETA_CAUSE_TOPIC_MADE && was_deleted(runs, event_topic_name(r)))
			e->cause = KMETA_CAUSE_TOPIC_MADE_AGAIN;
		if (e->cause == KMETA_CAUSE_CONTROLLER_ELECTED && r->last_time >= 0 &&
		    r->record->offset > 0) {
			e->after = kmeta_time_span(r->last_time, r->record->timestamp);
			e->ends_offset = r->record->offset - 1;
		}
	} else {
		o->rule = NULL;
		o->about.size = o->detail.size = 0;
		e->cause = r->change.cause;
		e->broker = r->change.broker;
		o->is_unclear = r->change.is_open;
		if (e->cause == KMETA_CAUSE_REASSIGNMENT_BEGUN &&
		    r->change.before->unknown & 1 << PARTITION_ADDING)
			buffer_text(&o->detail,
			            "or a running one changed (previous state unknown)");
		if (o->topic.size) {
			event_about(&o->about, &of_topic, r);
			buffer_label(&o->about, "/", r->partition);
		}
	}
	facts_begin(&o->facts, e->cause, r);
	add_to_event(runs, o, r);
}

/* ---- does a record belong to the open event? ---- */

/* True if the record is in the same batch, or continues a long run. */
static bool run_goes_on(const struct open_event *o, const struct event_record *r)
{
	return o->batch_offset == r->batch->base_offset ||
	       (o->batch_records >= LONG_RUN &&
	        kmeta_time_span(o->event.last_time, r->record->timestamp) <= RUN_GAP);
}

static bool is_loss_run(const struct open_event *o)
{
	return !o->rule &&
	       (o->is_unclear || o->event.cause == KMETA_CAUSE_ISR_SHRUNK ||
	        o->event.cause == KMETA_CAUSE_LEADERS_MOVED ||
	        o->event.cause == KMETA_CAUSE_LEADERS_LOST ||
	        o->event.cause == KMETA_CAUSE_LEADERS_PREFERRED ||
	        o->event.cause == KMETA_CAUSE_ELR_CHANGED ||
	        o->event.cause == KMETA_CAUSE_EPOCHS_RAISED ||
	        (o->event.cause == KMETA_CAUSE_UNCLEAN_ELECTION && o->event.effects.moved));
}

/* The worst cause becomes that of the event. */
static bool is_worse(enum kmeta_cause a, enum kmeta_cause b)
{
	static const uint8_t ranks[KMETA_CAUSE_COUNT] = {
		[KMETA_CAUSE_ELR_CHANGED] = 1,       [KMETA_CAUSE_ISR_SHRUNK] = 2,
		[KMETA_CAUSE_LEADERS_PREFERRED] = 3, [KMETA_CAUSE_LEADERS_MOVED] = 4,
		[KMETA_CAUSE_LEADERS_LOST] = 5,      [KMETA_CAUSE_UNCLEAN_ELECTION] = 6
	};

	return ranks[a] > ranks[b];
}

/*
 * True if a change of a partition is an effect of the open event, or one more change like the
 * previous ones.
 */
static bool takes_change(struct open_event *o, const struct event_record *r)
{
	const unsigned effects = event_effects_of(&r->change);
	struct kmeta_story_event *e = &o->event;

	if (o->rule)
		return (o->rule->after & effects & EFFECT_FOUND) ||
		       (o->rule->after & effects & EFFECT_LOSS &&
		        transition_may_drop(&r->change, e->broker));
	if (is_loss_run(o) && effects & EFFECT_LOSS &&
	    (o->is_unclear || transition_may_drop(&r->change, e->broker))) {
		if (!r->change.is_open) {
			e->broker = r->change.broker;
			o->is_unclear = false;
		}
		if (is_worse(r->change.cause, e->cause))
			e->cause = r->change.cause;
		return true;
	}
	if (e->cause != r->change.cause)
		return false;
	/* An election of preferred leaders may affect several brokers. */
	if (e->cause == KMETA_CAUSE_LEADERS_PREFERRED && e->broker != r->change.broker) {
		e->broker = -1;
		return true;
	}
	return e->broker == r->change.broker ||
	       !(is_loss_run(o) || e->cause == KMETA_CAUSE_ISR_GROWN);
}

static bool is_of_topics(enum kmeta_cause cause)
{
	return cause == KMETA_CAUSE_TOPIC_MADE || cause == KMETA_CAUSE_TOPIC_MADE_AGAIN ||
	       cause == KMETA_CAUSE_TOPIC_GROWN;
}

/*
 * True if the record clears the ELR because min.insync.replicas was set: for a topic, also when it
 * is created, or for all topics.
 */
static bool clears_elr(const struct open_event *o, const struct event_record *r)
{
	if (r->record->type != KMETA_CLEAR_ELR_RECORD)
		return false;
	return o->event.cause == KMETA_CAUSE_SETTING ||
	       (is_of_topics(o->event.cause) &&
	        bytes_equal(fields_bytes(r->fields, "topicName"), kmeta_buffer_bytes(&o->topic)));
}

/* True for PARTITION and CONFIG records of a topic that was just created. */
static bool takes_of_topic(const struct open_event *o, const struct event_record *r)
{
	if (r->record->type == KMETA_PARTITION_RECORD)
		return r->topic_id && !memcmp(r->topic_id, o->topic_id, IMAGE_ID);
	if (r->record->type != KMETA_CONFIG_RECORD || o->event.cause == KMETA_CAUSE_TOPIC_GROWN)
		return false;
	return fields_integer(r->fields, "resourceType", 0) == RESOURCE_TOPIC &&
	       bytes_equal(fields_bytes(r->fields, "resourceName"), kmeta_buffer_bytes(&o->topic));
}

/*
 * True if the record only says that there is no migration. Kafka writes it when it sets the first
 * metadata.version that supports it.
 */
static bool says_no_migration(const struct event_record *r)
{
	return r->record->type == KMETA_ZK_MIGRATION_STATE_RECORD &&
	       !fields_integer(r->fields, "zkMigrationState", 0);
}

/* True if the open event has losses that may be this broker's. */
static bool has_losses_of(const struct open_event *o, int32_t broker)
{
	return o->is_open && is_loss_run(o) && (o->is_unclear || o->event.broker == broker);
}

static bool is_empty_transaction_mark(const struct event_record *r)
{
	return event_is_of_type(r, KMETA_END_TRANSACTION_RECORD) ||
	       event_is_of_type(r, KMETA_ABORT_TRANSACTION_RECORD);
}

/*
 * Inside a transaction, all records belong to it except the election of a controller. The new
 * controller always aborts the transaction, so mark it as aborted.
 */
static bool takes_in_transaction(struct open_event *o, const struct event_rule *rule,
                                 const struct event_record *r)
{
	if (is_transaction(o) &&
	    (is_election(rule) || event_is_of_type(r, KMETA_ABORT_TRANSACTION_RECORD)))
		o->event.cause = KMETA_CAUSE_TRANSACTION_ABORTED;
	return !is_election(rule);
}

/*
 * True if the record belongs to the election of a controller: it may write the voters in the same
 * batch. A change of the voters has a batch of its own.
 */
static bool tells_quorum(struct open_event *o, const struct event_record *r)
{
	static const struct event_rule voters = { .cause = KMETA_CAUSE_VOTERS_CHANGED };

	if (!is_election(o->rule) || !r->record->control ||
	    (r->record->type != KMETA_CONTROL_KRAFT_VERSION &&
	     r->record->type != KMETA_CONTROL_KRAFT_VOTERS))
		return false;
	if (r->record->type == KMETA_CONTROL_KRAFT_VOTERS)
		event_detail(&o->detail, &voters, r);
	return true;
}

/*
 * True if the record belongs to the open event. A transaction is one event, and so are consecutive
 * no-ops.
 */
static bool takes(struct event_runs *runs, struct open_event *o, const struct event_rule *rule,
                  const struct event_record *r)
{
	struct kmeta_story_event *e = &o->event;

	if (!o->is_open)
		return false;
	if ((is_transaction(o) && (runs->image->in_transaction || is_empty_transaction_mark(r))) ||
	    (is_election(o->rule) && runs->image->in_transaction))
		return takes_in_transaction(o, rule, r);
	if (rule->cause == KMETA_CAUSE_NO_OP || e->cause == KMETA_CAUSE_NO_OP)
		return rule->cause == e->cause;
	if (!run_goes_on(o, r))
		return false;
	if (event_is_change(r))
		return takes_change(o, r);
	if (tells_quorum(o, r))
		return true;
	/* The losses of the open event are the effect of this record. */
	if (rule->before & EFFECT_LOSS && has_losses_of(o, event_broker(r->fields))) {
		e->effects.shrunk += o->isrs;
		name_event(o, rule, r);
		if (e->cause == KMETA_CAUSE_BROKER_STOPPED ||
		    e->cause == KMETA_CAUSE_BROKER_CHANGED ||
		    e->cause == KMETA_CAUSE_BROKER_UNREGISTERED)
			e->effects.lost -= o->repeats;
		return true;
	}
	if (!r->fields || r->record->control)
		return false;
	if (clears_elr(o, r) || (e->cause == KMETA_CAUSE_FEATURE && says_no_migration(r)))
		return true;
	return is_of_topics(e->cause) && takes_of_topic(o, r);
}

/* ---- the sequence of events ---- */

void runs_forget_brokers(struct event_runs *runs)
{
	runs->away_count = 0;
	runs->starting.count = runs->returned.count = runs->unregistered.count = 0;
}

bool runs_end(struct event_runs *runs)
{
	struct open_event *o = open_of(runs);

	if (!o->is_open)
		return false;
	finish_event(runs, o);
	o->is_open = false;
	runs->current = !runs->current;
	return true;
}

bool runs_may_explain(const struct event_runs *runs, int32_t broker,
                      const struct kmeta_batch *batch)
{
	const struct open_event *o = &runs->events[runs->current];

	return has_losses_of(o, broker) &&
	       (o->batch_offset == batch->base_offset || o->batch_records >= LONG_RUN);
}

bool runs_may_repeat_losses(const struct event_runs *runs)
{
	const struct open_event *o = &runs->events[runs->current];

	return o->is_open && is_loss_run(o) && o->repeats == o->event.effects.partitions;
}

bool runs_lead_away(const struct event_runs *runs, int32_t broker)
{
	const struct open_event *o = &runs->events[runs->current];

	return has_losses_of(o, broker) && (o->event.effects.moved || o->event.effects.lost);
}

bool runs_was_shut_down(struct event_runs *runs, int32_t broker, const struct kmeta_batch *batch)
{
	return is_without_shutdowns(runs->image) &&
	       (away_of(runs, broker) || (runs_lead_away(runs, broker) &&
	                                  open_of(runs)->batch_offset != batch->base_offset));
}

bool runs_is_starting(const struct event_runs *runs, int32_t broker)
{
	return place_of_broker(&runs->starting, broker) < runs->starting.count;
}

bool runs_saw_unregistration(const struct event_runs *runs, int32_t broker)
{
	return place_of_broker(&runs->unregistered, broker) < runs->unregistered.count;
}

void runs_find_growth(const struct event_runs *runs, struct transition *change)
{
	if (change->cause != KMETA_CAUSE_ISR_CHANGED)
		return;
	for (size_t i = 0; i < runs->returned.count && change->is_open; i++)
		if (transition_isr_has(change, runs->returned.at[i])) {
			change->cause = KMETA_CAUSE_ISR_GROWN;
			change->broker = runs->returned.at[i];
			change->grown = true;
			change->is_open = change->sets_isr = false;
		}
}

bool runs_failed(const struct event_runs *runs)
{
	for (size_t i = 0; i < 2; i++)
		if (runs->events[i].about.failed || runs->events[i].detail.failed ||
		    runs->events[i].topic.failed || runs->events[i].harm.drops.failed ||
		    facts_failed(&runs->events[i].facts))
			return true;
	return runs->turns->failed;
}

void runs_ended(const struct event_runs *runs, struct kmeta_story_event *event)
{
	copy_event(event, &runs->events[!runs->current].event);
}

bool runs_take(struct event_runs *runs, const struct event_record *r)
{
	struct open_event *o = open_of(runs);
	const struct event_rule *rule = event_rule_of(r);
	bool ended;

	if (!runs->image->in_transaction)
		note_start(runs, rule->cause, r);
	if (takes(runs, o, rule, r)) {
		add_to_event(runs, o, r);
		return true;
	}
	ended = runs_end(runs);
	begin_event(runs, rule, r);
	return !ended;
}

void runs_release(struct event_runs *runs)
{
	for (size_t i = 0; i < 2; i++) {
		kmeta_buffer_release(&runs->events[i].about);
		kmeta_buffer_release(&runs->events[i].detail);
		kmeta_buffer_release(&runs->events[i].topic);
		kmeta_buffer_release(&runs->events[i].harm.drops);
		facts_release(&runs->events[i].facts);
	}
}
