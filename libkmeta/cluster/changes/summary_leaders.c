/* SPDX-License-Identifier: Apache-2.0 */
/* summary_leaders.c: tells whether the partitions are led by their preferred replicas again. */
#include "cluster/changes/summary_parts.h"
#include "cluster/state/health.h"
#include "cluster/state/snapshot.h"
#include "core/print/entity.h"
#include "core/print/json_writer.h"

struct leading_broker {
	int32_t id;
	int64_t partitions[2]; /* that it leads in each state */
};

struct leadership {
	int64_t misled[2]; /* partitions off their preferred leader */
	struct map brokers;
	bool has_unknown;
};

static bool knows_leadership(const struct partition *p)
{
	return !p || !(p->unknown & (UNKNOWN_LEADER | 1 << PARTITION_REPLICAS));
}

/* A partition counts in both states or in neither, so that unknown values cause no difference. */
static bool is_known_in_both(const struct kmeta_image *other, const struct partition *p)
{
	const struct topic *topic = other->is_partial ? image_topic(other, p->topic->id) : nullptr;

	return knows_leadership(p) &&
	       (!topic || knows_leadership(image_partition(other, topic, p->id)));
}

static bool is_chosen_partition(struct summary *s, struct snapshot *from, const struct partition *p)
{
	struct kmeta_entity entity;

	if (!s->wants_unchanged)
		return true;
	s->text.failed |= !snapshot_partition(from, p, &entity);
	return !s->text.failed && s->wants_unchanged(s->wanted_context, &entity);
}

/* As Kafka's PreferredReplicaImbalanceCount, which includes partitions without a leader. */
static bool count_leader(struct leadership *l, size_t side, const struct partition *p)
{
	const struct kmeta_bytes replicas = partition_numbers(p, PARTITION_REPLICAS);
	struct leading_broker *broker;

	l->misled[side] += replicas.size && wire_at32(replicas, 0) != p->leader;
	if (p->leader == NO_LEADER)
		return true;
	broker = map_get(&l->brokers, MAP_KEY(p->leader), sizeof(*broker));
	if (!broker)
		return false;
	broker->id = p->leader;
	broker->partitions[side]++;
	return true;
}

static void count_leaders(struct summary *s, struct leadership *l, size_t side)
{
	struct snapshot from = { .image = s->images[side], .flags = KMETA_WALK_NEWEST };

	FOR_EACH_VALUE (const struct topic, topic, &s->images[side]->topics) {
		l->has_unknown |= topic->is_incomplete;
		FOR_EACH_PARTITION (p, topic) {
			if (!is_chosen_partition(s, &from, p))
				continue;
			if (is_known_in_both(s->images[!side], p))
				s->text.failed |= !count_leader(l, side, p);
			else
				l->has_unknown = true;
		}
	}
	snapshot_release(&from);
}

/* Of several, returns the one with the lowest ID. nullptr: no broker leads fewer partitions. */
static const struct leading_broker *greatest_loser(const struct leadership *l)
{
	const struct leading_broker *found = nullptr;
	int64_t most = 0;

	FOR_EACH_VALUE (const struct leading_broker, broker, &l->brokers.table) {
		const int64_t loss = broker->partitions[0] - broker->partitions[1];

		if (loss > most || (found && loss == most && broker->id < found->id)) {
			found = broker;
			most = loss;
		}
	}
	return found;
}

static void put_count_pair(struct kmeta_buffer *out, const char *key, const int64_t counts[2])
{
	IN_ARRAY (out, key)
		for (size_t side = 0; side < 2; side++)
			member_number(out, nullptr, counts[side]);
}

static void add_leadership_entry(struct summary *s, const struct leadership *l)
{
	const struct leading_broker *loser = greatest_loser(l);
	struct summary_entry *entry;

	buffer_text(&s->text, "imbalance");
	entry = summary_entry(s, KMETA_PARTITION, SIGN_CHANGED);
	if (!entry)
		return;
	entry->number = SUMMARY_HEALTHS;
	buffer_format(&s->text, "%lld -> %lld partitions not on their preferred leader",
	              (long long)l->misled[0], (long long)l->misled[1]);
	put_count_pair(&s->data, "partitions", l->misled);
	if (loser) {
		buffer_format(&s->text, "; broker %d leads %lld -> %lld", loser->id,
		              (long long)loser->partitions[0], (long long)loser->partitions[1]);
		member_number(&s->data, "broker", loser->id);
		put_count_pair(&s->data, "leads", loser->partitions);
	}
	if (l->has_unknown) {
		buffer_text(&s->text, " (without those whose leader or replicas are unknown)");
		member_words(&s->data, "unknown", loser ? "partitions broker leads" : "partitions");
	}
	summary_append(s, &entry->clauses);
}

void summary_add_leaders(struct summary *s)
{
	struct leadership l = {};

	if (!s->has_partitions || s->omits_partitions || entity_ignores(s->ignored, "leader") ||
	    entity_ignores(s->ignored, "replicas") || partial_lacks_base(s->images[0]) ||
	    partial_lacks_base(s->images[1]))
		return;
	for (size_t side = 0; side < 2; side++)
		count_leaders(s, &l, side);
	if (l.misled[0] != l.misled[1])
		add_leadership_entry(s, &l);
	map_release(&l.brokers);
}
