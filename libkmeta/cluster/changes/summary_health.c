/* SPDX-License-Identifier: Apache-2.0 */
/* summary_health.c: sums up the partitions whose health changed, and names the brokers at fault. */
#include <stdlib.h>

#include "cluster/changes/summary_parts.h"
#include "cluster/state/health.h"
#include "cluster/state/partition_record.h"
#include "cluster/state/snapshot.h"
#include "cluster/state/totals.h"
#include "cluster/state/walk.h"
#include "core/print/entity.h"
#include "core/print/json_writer.h"

enum { NAMED_PARTITIONS = 3, WATCHED_HEALTH = HEALTH_LEADERLESS | HEALTH_UNDER_REPLICATED };

static const struct {
	const char *name, *lead;
} health_words[] = {
	[WENT_UNCLEAN] = { "unclean-election", " with possible data loss on " },
	[WENT_OFFLINE] = { "offline", " on " },
	[WENT_UNDER_REPLICATED] = { "under-replicated", " missing " },
	[CAME_BACK] = { "recovered", " on " },
};

void summary_transition(const struct summary *s, struct transition *t,
                        const struct partition *before, const struct partition *after)
{
	unsigned given = GIVES_MANY_RECORDS;

	for (size_t i = 0; i < PARTITION_FIELDS; i++)
		if (!s->ignored || !entity_ignores(s->ignored, partition_fields[i].name))
			given |= partition_fields[i].bit;
	transition_of(t, before, after, given);
}

static bool ignores_replication(const struct summary *s)
{
	return entity_ignores(s->ignored, "isr") || entity_ignores(s->ignored, "replicas");
}

static bool is_unclean_election(const struct summary *s, const struct transition *t)
{
	return (t->loss > RECORDS_UNKNOWN || (!t->before && t->after->recovery_state)) &&
	       !entity_ignores(s->ignored, "leader");
}

/* Returns SUMMARY_HEALTHS if there is nothing to report. */
static enum summary_health change_of_health(const struct summary *s, const struct transition *t)
{
	const unsigned before = t->before ? health_of_partition(s->images[0], t->before) : 0,
		       after = health_of_partition(s->images[1], t->after);
	unsigned mask = (before | after) & WATCHED_HEALTH;

	if (!mask)
		return SUMMARY_HEALTHS;
	mask &= ~health_unknown(s->images[1], t->after);
	if (entity_ignores(s->ignored, "leader"))
		mask &= HEALTH_UNDER_REPLICATED;
	if (ignores_replication(s))
		mask &= HEALTH_LEADERLESS;
	if (after & mask & HEALTH_LEADERLESS)
		return before & HEALTH_LEADERLESS ? SUMMARY_HEALTHS : WENT_OFFLINE;
	if (!(after & mask))
		return mask ? CAME_BACK : SUMMARY_HEALTHS;
	return (before & mask) != HEALTH_UNDER_REPLICATED || t->shrunk ? WENT_UNDER_REPLICATED
	                                                               : SUMMARY_HEALTHS;
}

static bool is_due_to_leader(struct summary *s, size_t side, const struct partition *p)
{
	if (!s->has_lag[side])
		lag_judge_state(&s->lags[side], s->images[side]);
	s->has_lag[side] = true;
	s->text.failed |= s->lags[side].failed;
	return lag_is_due_to_leader(&s->lags[side], p);
}

/* A partition also recovers if the missing replica is moved away. "recovered" may be NULL. */
static bool is_still_out(const struct partition *recovered, int32_t broker)
{
	return recovered && !(recovered->unknown & 1 << PARTITION_ISR) &&
	       !wire_has32(partition_numbers(recovered, PARTITION_ISR), broker);
}

/* Adds all replicas of an offline partition, and else those out of sync that are not being added. */
static void add_missing_replicas(struct node_set *to, const struct kmeta_image *image,
                                 const struct partition *p, const struct partition *recovered)
{
	const struct kmeta_bytes replicas = partition_numbers(p, PARTITION_REPLICAS);
	const bool is_offline = health_of_partition(image, p) & HEALTH_LEADERLESS;

	FOR_EACH_BROKER (id, brokers_to_judge(replicas))
		if ((is_offline || partition_misses(p, id)) && !is_still_out(recovered, id))
			node_set_insert(to, id);
}

static struct summary_entry *add_to_health(struct summary *s, enum summary_health health,
                                           const struct kmeta_change *change,
                                           const struct transition *t)
{
	struct summary_partitions *group = &s->health[health];
	const size_t side = health != CAME_BACK; /* on which it is unhealthy */
	const struct partition *p = side ? t->after : t->before,
			       *recovered = side ? NULL : t->after;

	if (!group->entry) {
		buffer_text(&s->text, health_words[health].name);
		group->entry =
			summary_entry(s, KMETA_PARTITION, side ? SIGN_DEGRADED : SIGN_CHANGED);
	}
	roll_add(&group->roll, change->after, NAMED_PARTITIONS);
	group->unsure += !!(((t->before ? health_unknown(s->images[0], t->before) : 0) |
	                     health_unknown(s->images[1], t->after)) &
	                    WATCHED_HEALTH);
	if (health == WENT_UNCLEAN) {
		/* Without a leader, the ISR has the replica that will be elected. */
		if (p->leader == NO_LEADER)
			summary_add_brokers(&group->brokers, partition_numbers(p, PARTITION_ISR),
			                    bytes_of(""));
		else
			node_set_insert(&group->brokers, p->leader);
		return group->entry;
	}
	group->led_again += health == WENT_UNDER_REPLICATED && t->found &&
	                    !entity_ignores(s->ignored, "leader");
	group->under_min_isr += health == WENT_UNDER_REPLICATED &&
	                        health_of_partition(s->images[1], p) & HEALTH_UNDER_MIN_ISR;
	add_missing_replicas(&group->brokers, s->images[side], p, recovered);
	if (!is_due_to_leader(s, side, p))
		add_missing_replicas(&group->blamed, s->images[side], p, recovered);
	else if (!is_still_out(recovered, p->leader))
		node_set_insert(&group->leaders, p->leader);
	return group->entry;
}

struct summary_entry *summary_add_health(struct summary *s, const struct kmeta_change *change,
                                         const struct transition *t, bool is_listed)
{
	const enum summary_health health = change_of_health(s, t);
	const bool is_unclean = is_unclean_election(s, t);
	struct summary_entry *entry = NULL;

	if (health != SUMMARY_HEALTHS && !(is_unclean && health == CAME_BACK))
		entry = add_to_health(s, health, change, t);
	if (!is_unclean)
		return entry;
	if (entry && is_listed)
		summary_relate(s, entry, change);
	return add_to_health(s, WENT_UNCLEAN, change, t);
}

/* ---- partitions that a new min.insync.replicas leaves below it ---- */

/* True if the partition has a leader and has fallen below its minimum, but is on no line yet. */
static bool has_fallen_unlisted(const struct summary *s, const struct partition *p,
                                struct transition *t)
{
	enum { BELOW = HEALTH_UNDER_REPLICATED | HEALTH_UNDER_MIN_ISR };
	const struct kmeta_image *earlier = s->images[0];
	const struct partition *was;

	if ((health_of_partition(s->images[1], p) & (BELOW | HEALTH_LEADERLESS)) != BELOW ||
	    p->unknown & UNKNOWN_LEADER)
		return false;
	was = image_partition(earlier, image_topic(earlier, p->topic->id), p->id);
	if (!was ||
	    (health_if_known(earlier, was) | health_unknown(earlier, was)) & HEALTH_UNDER_MIN_ISR)
		return false;
	summary_transition(s, t, was, p);
	return change_of_health(s, t) == SUMMARY_HEALTHS && !is_unclean_election(s, t);
}

static void add_if_fallen(struct summary *s, struct snapshot *from, const struct partition *p)
{
	struct kmeta_entity entity;
	struct transition t;

	if (!has_fallen_unlisted(s, p, &t))
		return;
	if (!snapshot_partition(from, p, &entity))
		s->text.failed = true;
	else if (!s->wants_unchanged || s->wants_unchanged(s->wanted_context, &entity))
		add_to_health(s, WENT_UNDER_REPLICATED, &(struct kmeta_change){ .after = &entity },
		              &t);
}

/* The order decides which partitions the line names. */
static void add_fallen(struct summary *s)
{
	struct snapshot from = { .image = s->images[1], .flags = KMETA_WALK_NEWEST };
	struct partition_list list = { 0 };
	size_t count;
	const struct topic **topics = walk_topics(s->images[1], &count);

	s->text.failed |= !topics;
	for (size_t i = 0; !s->text.failed && i < count; i++) {
		s->text.failed = !partition_list_fill(&list, topics[i]);
		for (size_t n = 0; !s->text.failed && n < list.count; n++)
			add_if_fallen(s, &from, list.at[n]);
	}
	free(list.at);
	free(topics);
	snapshot_release(&from);
}

/* ---- the lines ---- */

static void put_health_text(struct summary *s, enum summary_health health)
{
	struct summary_partitions *group = &s->health[health];
	const struct kmeta_buffer *names = &group->roll.names[KMETA_PARTITION];
	struct node_set *blamed = health == WENT_UNCLEAN ? &group->brokers : &group->blamed;

	names_put_count(&s->text, group->roll.all, "partition", "partitions");
	summary_put_brokers(s, health_words[health].lead, blamed);
	summary_put_brokers(s, node_set_count(blamed) ? ", or led by " : " led by ",
	                    &group->leaders);
	if (node_set_count(&group->leaders))
		buffer_format(&s->text, ", which %slost %s followers",
		              health == CAME_BACK ? "had " : "",
		              node_set_count(&group->leaders) > 1 ? "their" : "its");
	buffer_char(&s->text, ':');
	buffer_append(&s->text, names);
	buffer_text(&s->text, group->roll.all > NAMED_PARTITIONS ? ", ..." : "");
	if (group->unsure)
		buffer_format(&s->text, " (%zu with unknown values)", group->unsure);
	names_add_count(&s->text, group->under_min_isr, "is below " MIN_ISR_SETTING,
	                "are below " MIN_ISR_SETTING);
	names_add_count(&s->text, group->led_again, "has a leader again", "have a leader again");
}

static bool may_hide_harm(const struct kmeta_image *image)
{
	const struct totals t = image->is_partial ? totals_of_state(image) : (struct totals){ 0 };

	return t.of[TOTAL_LEADERLESS].may_be_more || t.of[TOTAL_UNDER_REPLICATED].may_be_more;
}

void summary_finish_health(struct summary *s)
{
	const bool may_be_more = may_hide_harm(s->images[0]) || may_hide_harm(s->images[1]);

	if (s->has_new_minimum && !s->by_name && !s->omits_partitions && !ignores_replication(s))
		add_fallen(s);
	for (enum summary_health health = 0; health < SUMMARY_HEALTHS; health++) {
		struct summary_partitions *group = &s->health[health];

		/* Harm that no selected change has would not agree with the exit status. */
		if (!group->entry || (s->omits_partitions && !group->entry->related))
			continue;
		group->entry->number = health;
		put_health_text(s, health);
		s->may_lack_partitions |= may_be_more;
		member_number(&s->data, "partitions", group->roll.all);
		summary_put_ids(s, "brokers", &group->brokers);
		if (node_set_count(&group->leaders))
			summary_put_ids(s, "leaders", &group->leaders);
		if (may_be_more)
			member_words(&s->data, "unknown", "partitions brokers leaders");
		summary_append(s, &group->entry->clauses);
	}
}
