/* SPDX-License-Identifier: Apache-2.0 */
/* summary_topics.c: sums up the changes of partitions by topic and by health. */
#include "cluster/changes/summary_parts.h"
#include "cluster/state/health.h"
#include "core/print/entity.h"
#include "core/print/text_strings.h"
#include "core/record/decode.h"
#include "core/record/kind.h"

enum { NAMED_PARTITIONS = 3, LONGEST_REPLICA_LIST = 1024 };

/* Adds the brokers in "all" that are not in "except". */
static void add_other_brokers(struct summary_brokers *to, struct kmeta_bytes all,
                              struct kmeta_bytes except)
{
	for (size_t i = 0; i < all.size / sizeof(int32_t) && i < LONGEST_REPLICA_LIST; i++)
		if (!wire_has(except, all.data + i * sizeof(int32_t), sizeof(int32_t)) &&
		    !numbers_have(node_set_ids(&to->set), to->sorted, wire_at32(all, i)))
			node_set_add(&to->set, wire_at32(all, i));
	if (node_set_count(&to->set) > 2 * to->sorted) {
		node_set_sort(&to->set);
		to->sorted = node_set_count(&to->set);
	}
}

/* Continues the current clause, and empties the set. */
static void flush_brokers(struct summary *s, const char *noun, const char *key,
                          struct summary_brokers *from)
{
	s->text.failed |= from->set.ids.failed;
	if (noun && node_set_count(&from->set))
		node_set_put(&s->text, noun, &from->set);
	buffer_format(&s->data, ",\"%s\":[", key);
	for (size_t i = 0; i < node_set_count(&from->set); i++)
		buffer_format(&s->data, "%s%d", i ? "," : "", node_set_ids(&from->set)[i]);
	buffer_char(&s->data, ']');
	from->sorted = from->set.ids.size = 0;
}

/* A rebalance moves replicas from and to the same brokers, which are then listed once. */
static void flush_move(struct summary *s, struct summary_brokers *from, struct summary_brokers *to)
{
	bool is_same;

	node_set_sort(&from->set);
	node_set_sort(&to->set);
	is_same = bytes_equal(kmeta_buffer_bytes(&from->set.ids), kmeta_buffer_bytes(&to->set.ids));
	flush_brokers(s, is_same ? " among broker" : " from broker", "from", from);
	flush_brokers(s, is_same ? NULL : " to broker", "to", to);
}

/* ---- the line of a topic ---- */

/* Adds the replication factor or the number of partitions. A value of 0 is missing or unknown. */
static void add_topic_measure(struct summary *s, bool is_factor)
{
	const char *key = is_factor ? "replicationFactor" : "partitions";
	const struct summary_topic *t = &s->topic;
	size_t values[2] = { 0 };

	for (size_t i = 0; i < 2; i++)
		if (t->sides[i] && !t->sides[i]->is_unnamed)
			values[i] = is_factor ? topic_replication_factor(t->sides[i])
			                      : t->sides[i]->partitions;
	if (t->sides[0] && t->sides[1]) {
		if (values[0] == values[1] || (is_factor && !(values[0] && values[1])) ||
		    entity_ignores(s->ignored, key))
			return;
		buffer_format(&s->text, "%s %zu -> %zu", is_factor ? "RF" : key, values[0],
		              values[1]);
		buffer_format(&s->data, "\"%s\":[%zu,%zu]", key, values[0], values[1]);
	} else {
		const size_t value = values[0] + values[1];

		if (!value)
			return;
		if (is_factor)
			buffer_format(&s->text, "RF %zu", value);
		else
			names_put_count(&s->text, (int64_t)value, "partition", key);
		buffer_format(&s->data, t->sides[0] ? "\"%s\":[%zu,null]" : "\"%s\":[null,%zu]",
		              key, value);
	}
	summary_append(s, &t->entry->clauses);
}

static void close_summary_topic(struct summary *s)
{
	static const char *const moves[][2] = {
		[MOVE_DONE] = { "reassigned", " reassigned" },
		[MOVE_RUNNING] = { "reassigning", " being reassigned" },
		[MOVE_ORDER] = { "reordered", " with reordered replicas" },
		[MOVE_DIRECTORY] = { "directoryChanged", " moved to other log directories" },
	};
	struct summary_topic *t = &s->topic;

	if (!t->entry)
		return;
	if (t->sides[0] && t->sides[0]->is_unnamed && t->is_resized) {
		buffer_text(&s->text, "name unknown");
		summary_append(s, &t->entry->clauses);
	}
	if (t->is_resized)
		add_topic_measure(s, false);
	if (t->is_resized || t->moves[MOVE_DONE] || t->moves[MOVE_RUNNING])
		add_topic_measure(s, true);
	for (size_t i = 0; i < SUMMARY_MOVES; i++) {
		if (!t->moves[i])
			continue;
		names_put_count(&s->text, (int64_t)t->moves[i], "partition", "partitions");
		buffer_text(&s->text, moves[i][1]);
		buffer_format(&s->data, "\"%s\":{\"partitions\":%zu", moves[i][0], t->moves[i]);
		flush_move(s, &t->brokers[i][0], &t->brokers[i][1]);
		buffer_char(&s->data, '}');
		summary_append(s, &t->entry->clauses);
		t->moves[i] = 0;
	}
	t->entry = NULL;
	t->is_resized = false;
}

static const struct topic *stored_topic(const struct summary *s, size_t side,
                                        const struct kmeta_change *change)
{
	const struct kmeta_entity *entity = side ? change->after : change->before;
	const uint8_t *id = entity ? fields_bytes(entity->fields, "topicId").data : NULL;

	return id ? image_topic(s->images[side], id) : NULL;
}

static enum summary_sign sign_of_topic(const struct summary *s)
{
	const struct topic *was = s->topic.sides[0], *is = s->topic.sides[1];

	if (!was != !is)
		return was ? SIGN_REMOVED : SIGN_ADDED;
	return was && !s->by_name && memcmp(was->id, is->id, IMAGE_ID) != 0 ? SIGN_RECREATED
	                                                                    : SIGN_CHANGED;
}

static void open_summary_topic(struct summary *s, const struct kmeta_change *change,
                               struct kmeta_bytes name)
{
	struct summary_topic *t = &s->topic;

	close_summary_topic(s);
	for (size_t i = 0; i < 2; i++) {
		t->sides[i] = stored_topic(s, i, change);
		if (!t->sides[i] && !s->by_name)
			t->sides[i] = image_topic_named(s->images[i], name);
	}
	buffer_text(&s->text, "topics/");
	text_string(&s->text, name);
	t->entry = summary_entry(s, KMETA_TOPIC, sign_of_topic(s));
	if (t->entry && t->entry->sign == SIGN_RECREATED && !t->entry->changes) {
		buffer_text(&s->text, "deleted and recreated");
		summary_append(s, &t->entry->clauses);
	}
}

struct summary_entry *summary_add_topic(struct summary *s, const struct kmeta_change *change)
{
	const struct kmeta_entity *entity = kmeta_change_entity(change);
	struct summary_topic *t = &s->topic;

	if (entity->kind == KMETA_CONFIG)
		open_summary_topic(s, change, fields_bytes(entity->fields, "resourceName"));
	else if (!t->entry || s->by_name ||
	         kmeta_bytes_compare(entity->topic_name, topic_name(t->sides[!t->sides[0]])))
		open_summary_topic(s, change, entity->topic_name);
	if (!t->entry)
		return NULL;
	if (entity->kind == KMETA_CONFIG)
		summary_add_fields(s, t->entry, change);
	else
		t->is_resized |= s->by_name || kmeta_change_kind(change) != KMETA_CHANGED;
	t->entry->hides_configs |= entity->kind == KMETA_TOPIC && t->entry->sign == SIGN_REMOVED;
	return t->entry;
}

/* ---- partitions ---- */

/* What differs in a partition, most important first. */
enum aspect { OF_REASSIGNMENT, OF_REPLICA_ORDER, OF_DIRECTORIES, OF_LEADER, OF_ISR, OF_EPOCHS };

static enum aspect aspect_of_field(const struct field_pair *pair)
{
	const char *name = pair->schema->name;

	if (field_pair_is_minor(pair))
		return OF_EPOCHS;
	if (!(pair->schema->flags & KMETA_FIELD_ARRAY))
		return OF_LEADER;
	if (pair->schema->kind == KMETA_UUID)
		return OF_DIRECTORIES;
	if (!strcmp(name, "replicas"))
		return field_pair_is_reordered(pair) ? OF_REPLICA_ORDER : OF_REASSIGNMENT;
	return !strcmp(name, "addingReplicas") || !strcmp(name, "removingReplicas")
	               ? OF_REASSIGNMENT
	               : OF_ISR;
}

static enum aspect aspect_of_change(const struct kmeta_change *change, const char *ignored)
{
	struct field_pair pairs[CHANGE_FIELDS];
	enum aspect first = OF_EPOCHS;

	for (size_t i = change_known_fields(change, ignored, pairs); i-- > 0;) {
		const enum aspect aspect = aspect_of_field(&pairs[i]);

		first = aspect < first ? aspect : first;
	}
	return first;
}

bool summary_is_of_topic(const struct kmeta_change *change, const char *ignored)
{
	const struct kmeta_entity *entity = kmeta_change_entity(change);

	if (entity->kind == KMETA_CONFIG)
		return fields_integer(entity->fields, "resourceType", 0) == RESOURCE_TOPIC;
	return entity->kind == KMETA_PARTITION && (kmeta_change_kind(change) != KMETA_CHANGED ||
	                                           aspect_of_change(change, ignored) < OF_LEADER);
}

/* "was" is NULL for a new partition. Returns SUMMARY_HEALTHS if there is nothing to report. */
static enum summary_health change_of_health(const struct summary *s, const struct partition *was,
                                            const struct partition *is)
{
	const unsigned before = was ? health_of_partition(s->images[0], was) : 0,
		       after = health_of_partition(s->images[1], is);
	unsigned mask = (before | after) & (HEALTH_LEADERLESS | HEALTH_UNDER_REPLICATED);

	if (!mask)
		return SUMMARY_HEALTHS;
	mask &= ~health_unknown(s->images[1], is);
	if (entity_ignores(s->ignored, "leader"))
		mask &= HEALTH_UNDER_REPLICATED;
	if (entity_ignores(s->ignored, "isr") || entity_ignores(s->ignored, "replicas"))
		mask &= HEALTH_LEADERLESS;
	if (after & mask & HEALTH_LEADERLESS)
		return before & HEALTH_LEADERLESS ? SUMMARY_HEALTHS : WENT_OFFLINE;
	if (!(after & mask))
		return mask ? CAME_BACK : SUMMARY_HEALTHS;
	return !was || (before & mask) != HEALTH_UNDER_REPLICATED ||
	                       is->counts[PARTITION_ISR] < was->counts[PARTITION_ISR]
	               ? WENT_UNDER_REPLICATED
	               : SUMMARY_HEALTHS;
}

static const char *const health_words[][2] = {
	[WENT_OFFLINE] = { "offline", " on broker" },
	[WENT_UNDER_REPLICATED] = { "under-replicated", " missing broker" },
	[CAME_BACK] = { "recovered", " on broker" },
};

/* "p" is the partition in its unhealthy state. */
static struct summary_entry *add_to_health(struct summary *s, enum summary_health health,
                                           const struct kmeta_change *change,
                                           const struct partition *p)
{
	struct summary_partitions *group = &s->health[health];

	if (!group->entry) {
		buffer_text(&s->text, health_words[health][0]);
		group->entry = summary_entry(s, KMETA_PARTITION,
		                             health == CAME_BACK ? SIGN_CHANGED : SIGN_DEGRADED);
	}
	add_other_brokers(&group->brokers, partition_numbers(p, PARTITION_REPLICAS),
	                  p->leader == NO_LEADER ? bytes_of("")
	                                         : partition_numbers(p, PARTITION_ISR));
	roll_add(&group->roll, change->after, NAMED_PARTITIONS);
	return group->entry;
}

static void add_topic_move(struct summary_topic *t, enum aspect aspect, const struct partition *was,
                           const struct partition *is)
{
	const struct kmeta_bytes before = partition_numbers(was, PARTITION_REPLICAS),
				 after = partition_numbers(is, PARTITION_REPLICAS);
	enum summary_move move = aspect == OF_DIRECTORIES ? MOVE_DIRECTORY : MOVE_ORDER;

	if (aspect == OF_REASSIGNMENT)
		move = is->counts[PARTITION_ADDING] || is->counts[PARTITION_REMOVING] ? MOVE_RUNNING
		                                                                      : MOVE_DONE;
	t->moves[move]++;
	/* Unknown replicas are empty. */
	if (aspect != OF_REASSIGNMENT || !before.size || !after.size)
		return;
	add_other_brokers(&t->brokers[move][0], before, after);
	add_other_brokers(&t->brokers[move][0], partition_numbers(is, PARTITION_REMOVING),
	                  bytes_of(""));
	add_other_brokers(&t->brokers[move][1], after, before);
}

struct summary_entry *summary_add_partition(struct summary *s, const struct kmeta_change *change)
{
	const int32_t id =
		(int32_t)fields_integer(kmeta_change_entity(change)->fields, "partitionId", 0);
	const struct partition *was =
		change->before ? image_partition(s->images[0], stored_topic(s, 0, change), id)
			       : NULL;
	const struct partition *is =
		change->after ? image_partition(s->images[1], stored_topic(s, 1, change), id)
			      : NULL;
	const enum summary_health health = is ? change_of_health(s, was, is) : SUMMARY_HEALTHS;
	const enum aspect aspect =
		was && is ? aspect_of_change(change, s->ignored) : OF_REASSIGNMENT;
	struct summary_entry *entry = NULL;

	if (health != SUMMARY_HEALTHS)
		entry = add_to_health(s, health, change, was && health == CAME_BACK ? was : is);
	if (aspect >= OF_LEADER)
		return entry ? entry
		             : summary_counter(s, aspect == OF_LEADER ? COUNT_LEADER
		                                  : aspect == OF_ISR  ? COUNT_ISR
		                                                      : COUNT_EPOCHS);
	if (entry)
		summary_relate(s, entry, change);
	entry = summary_add_topic(s, change);
	if (was && is)
		add_topic_move(&s->topic, aspect, was, is);
	return entry;
}

void summary_finish_topics(struct summary *s)
{
	close_summary_topic(s);
	for (size_t i = 0; i < SUMMARY_HEALTHS; i++) {
		struct summary_partitions *group = &s->health[i];
		const struct kmeta_buffer *names = &group->roll.names[KMETA_PARTITION];

		if (!group->entry)
			continue;
		group->entry->number = i;
		names_put_count(&s->text, group->roll.all, "partition", "partitions");
		buffer_format(&s->data, "\"partitions\":%lld", (long long)group->roll.all);
		node_set_sort(&group->brokers.set);
		flush_brokers(s, health_words[i][1], "brokers", &group->brokers);
		buffer_char(&s->text, ':');
		buffer_add(&s->text, names->at, names->size);
		buffer_text(&s->text, group->roll.all > NAMED_PARTITIONS ? ", ..." : "");
		s->text.failed |= names->failed;
		summary_append(s, &group->entry->clauses);
	}
}
