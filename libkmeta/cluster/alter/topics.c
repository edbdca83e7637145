/* SPDX-License-Identifier: Apache-2.0 */
/* topics.c: writes the calls of kafka-topics, which add topics and partitions. */
#include <stdlib.h>

#include "cluster/alter/parts.h"
#include "cluster/changes/factors.h"
#include "cluster/state/snapshot.h"
#include "cluster/state/walk.h"
#include "core/base/chars.h"
#include "core/print/scalar.h"
#include "core/print/secret.h"
#include "core/record/settings.h"

/* Kafka makes them from the brokers' settings, and finds data in them by the number of partitions. */
static bool is_kafkas_own(struct kmeta_bytes name)
{
	return topic_is_internal(name) || bytes_are(name, "__remote_log_metadata");
}

static bool may_create(struct alter *a, const struct topic *topic)
{
	struct snapshot view = { .image = a->to, .flags = KMETA_WALK_NEWEST };
	struct kmeta_entity entity;
	const bool has_entity = snapshot_topic(&view, topic, &entity);
	const bool is_wanted = has_entity && alter_wants(a, &entity);

	a->failed |= !has_entity;
	snapshot_release(&view);
	return is_wanted;
}

static bool changes_topics(const struct alter *a)
{
	return alter_has_kind(a, KMETA_TOPIC) || alter_has_kind(a, KMETA_PARTITION);
}

enum alter_fate alter_fate(struct alter *a, struct kmeta_bytes topic)
{
	const struct topic *now = image_topic_named(a->from, topic);
	const struct topic *then = image_topic_named(a->to, topic);

	if (!then || !alter_is_name(topic))
		return FATE_LEFT;
	if (now)
		return a->options->by_name || !memcmp(now->id, then->id, IMAGE_ID) ? FATE_CHANGED
		                                                                   : FATE_LEFT;
	return changes_topics(a) && then->partitions && !is_kafkas_own(topic) && may_create(a, then)
	               ? FATE_CREATED
	               : FATE_LEFT;
}

bool alter_is_obsolete(const struct alter *a, const struct kmeta_entity *setting)
{
	const struct setting *known =
		setting_find(alter_number(setting, "resourceType"), alter_text(setting, "name"));

	return known && a->from->past_zookeeper && strtol(known->last, NULL, 10) < 4;
}

/* The tool splits at "=", trims, and takes no empty value. */
bool alter_is_given_at_creation(const struct alter *a, const struct kmeta_entity *setting)
{
	const struct kmeta_bytes value = alter_text(setting, "value");

	return alter_is_name(alter_text(setting, "name")) && alter_is_word(value) &&
	       chars_trim(value).size == value.size && !memchr(value.data, '=', value.size) &&
	       !secret_is_config(setting->fields) && !alter_is_obsolete(a, setting);
}

/* To alter, the tool takes a regular expression. */
static void put_topic_pattern(struct kmeta_buffer *out, struct kmeta_bytes name)
{
	for (size_t i = 0; i < name.size; i++)
		if (name.data[i] == '.')
			buffer_text(out, "[.]");
		else
			buffer_char(out, (char)name.data[i]);
}

/* Also appends them to "call", as options. */
static void put_first_settings(struct alter *a, struct kmeta_bytes topic, struct kmeta_buffer *call)
{
	struct snapshot view = { .image = a->to, .flags = KMETA_WALK_NEWEST };
	struct kmeta_finding ignored; /* out of memory */
	struct kmeta_entity setting;
	bool has_one = false;

	for (const struct item *i = image_topic_configs(a->to, topic); i && !a->failed;
	     i = i->next) {
		a->failed = snapshot_item(&view, i, &setting, &ignored) != KMETA_OK;
		if (a->failed || !alter_wants(a, &setting) ||
		    !alter_is_given_at_creation(a, &setting))
			continue;
		if (!has_one) {
			buffer_text(&a->calls, "\tsettings_of topics");
			alter_word(a, &a->calls, "", topic);
			buffer_char(&a->calls, '\n');
		}
		has_one = a->uses[ALTER_CONFIGS] = true;
		buffer_text(&a->calls, "\tsetting");
		alter_word(a, &a->calls, "", alter_path(a, &setting));
		alter_word(a, &a->calls, "unset =", alter_text(&setting, "value"));
		buffer_text(&a->calls, " '' created\n");
		alter_word(a, call, "--config=", alter_text(&setting, "name"));
		alter_join(a, call, "=", alter_text(&setting, "value"));
	}
	snapshot_release(&view);
}

/* "from" 0: the running cluster has no such topic. */
static void put_topic_change(struct alter *a, const struct topic *wanted, size_t from,
                             struct kmeta_bytes path)
{
	buffer_text(&a->calls, "\ttopic");
	alter_word(a, &a->calls, "", path);
	alter_word(a, &a->calls, "", topic_name(wanted));
	buffer_format(&a->calls, " %zu %zu\n", from, wanted->partitions);
}

static void create_topic(struct alter *a, const struct topic *topic, struct kmeta_bytes path)
{
	const size_t brokers = kmeta_image_count(a->from, KMETA_BROKER);
	const size_t wanted = topic_replication_factor(topic);
	const size_t factor = brokers && brokers < wanted ? brokers : wanted;
	struct kmeta_buffer call = { 0 };

	alter_limit(a, path, "the topic will be created empty; its records will not be restored");
	if (factor < wanted)
		alter_limit(a, path,
		            "the replication factor will be %zu, not %zu: not enough brokers",
		            factor, wanted);
	buffer_format(&a->calls, "\t# + %.*s  (empty)\n", BYTES_ARGS(path));
	put_topic_change(a, topic, 0, path);
	alter_join(a, &call, "kafka-topics --create --topic=", topic_name(topic));
	buffer_format(&call, " --partitions=%zu --replication-factor=%zu", topic->partitions,
	              factor);
	put_first_settings(a, topic_name(topic), &call);
	alter_summarize(a, path, kmeta_buffer_bytes(&call), NULL);
	a->failed |= !buffer_close(&call);
	alter_call(a, ALTER_TOPICS, "--create");
	alter_word(a, &a->calls, "--topic=", topic_name(topic));
	buffer_format(&a->calls, " --partitions=%zu --replication-factor=%zu\n\n",
	              topic->partitions, factor);
}

static void grow_topic(struct alter *a, const struct topic *now, const struct topic *then,
                       struct kmeta_bytes path)
{
	byte_set_add(&a->touched, topic_name(now));
	buffer_format(&a->calls,
	              "\t# ~ %.*s  partitions %zu -> %zu  (keys will map to different "
	              "partitions)\n",
	              BYTES_ARGS(path), now->partitions, then->partitions);
	put_topic_change(a, then, now->partitions, path);
	alter_call(a, ALTER_TOPICS, "--alter");
	a->scratch.size = 0;
	put_topic_pattern(&a->scratch, topic_name(now));
	alter_word(a, &a->calls, "--topic=", kmeta_buffer_bytes(&a->scratch));
	buffer_format(&a->calls, " --partitions=%zu\n\n", then->partitions);
	buffer_set(&a->scratch, bytes_of("kafka-topics --alter --topic='"));
	put_topic_pattern(&a->scratch, topic_name(now));
	buffer_format(&a->scratch, "' --partitions=%zu", then->partitions);
	alter_summarize(a, path, kmeta_buffer_bytes(&a->scratch), "adds partitions");
}

static void compare_placement(struct alter *a, const struct topic *now, const struct topic *then,
                              struct kmeta_bytes path)
{
	const struct factors has = factors_of_topic(now), wants = factors_of_topic(then);
	const char *hint =
		a->options->by_name ? "" : "; kmeta diff -o reassignment prints its file";
	struct kmeta_buffer change = { 0 };
	size_t moved = 0, slot = 0;

	for (const struct partition *p; !a->options->by_name && (p = topic_next(now, &slot));) {
		const struct partition *other = image_partition(a->to, then, p->id);

		moved += other && kmeta_bytes_compare(partition_numbers(p, PARTITION_REPLICAS),
		                                      partition_numbers(other, PARTITION_REPLICAS));
	}
	factors_put_change(&change, has, wants);
	if (factors_differ(has, wants))
		alter_limit(a, path, "replication factor %s requires kafka-reassign-partitions%s",
		            buffer_string(&change), hint);
	else if (moved)
		alter_limit(a, path, "moving %zu %s requires kafka-reassign-partitions%s", moved,
		            kmeta_entity_kind_noun(KMETA_PARTITION, (int64_t)moved), hint);
	a->scratch.failed |= !buffer_close(&change);
}

static void change_topic(struct alter *a, const struct topic *now, const struct topic *then,
                         struct kmeta_bytes path)
{
	if (now->partitions < then->partitions && !is_kafkas_own(topic_name(now)))
		grow_topic(a, now, then, path);
	else if (now->partitions != then->partitions)
		alter_limit(a, path, "the topic will still have %zu partitions, not %zu: %s",
		            now->partitions, then->partitions,
		            now->partitions > then->partitions
		                    ? "Kafka cannot remove partitions"
		                    : "the partition count of an internal topic must not change");
	compare_placement(a, now, then, path);
}

static const char *why_topic_is_left(const struct alter *a, const struct topic *now,
                                     const struct topic *then)
{
	if (!then)
		return "topic and configs left unchanged, because the script never deletes "
		       "topics. Changes to the topic's ACLs require approval";
	if (now && !a->options->by_name)
		return "topic and configs left unchanged, because the topic was recreated. "
		       "Changes to its ACLs require approval";
	return is_kafkas_own(topic_name(then))
	               ? "skipped, because Kafka creates this topic on demand"
	               : "Kafka would reject this topic";
}

static void see_topic(struct alter *a, const struct kmeta_change *pair, void *context)
{
	const struct kmeta_entity *entity = kmeta_change_entity(pair);
	const struct topic *now = image_topic_named(a->from, entity->topic_name);
	const struct topic *then = image_topic_named(a->to, entity->topic_name);
	const enum alter_fate fate = alter_fate(a, entity->topic_name);
	struct kmeta_bytes path;

	(void)context;
	if ((!now && !then) || !alter_wants(a, entity))
		return;
	path = alter_path(a, entity);
	if (fate == FATE_CREATED)
		create_topic(a, then, path);
	else if (fate == FATE_CHANGED)
		change_topic(a, now, then, path);
	else
		alter_limit(a, path, "%s", why_topic_is_left(a, now, then));
}

void alter_topics(struct alter *a)
{
	alter_stage(a);
	if (changes_topics(a))
		alter_pairs(a, KMETA_TOPIC, see_topic, NULL);
}

static bool topic_has_elr(const struct topic *topic)
{
	FOR_EACH_PARTITION (p, topic)
		if (partition_has_elr(p))
			return true;
	return false;
}

/* The id of any topic tells the cluster too. A change of ACLs must tell the later topics from the others. */
static void put_topic_checks(struct alter *a, const struct topic *topic, bool is_first)
{
	const struct kmeta_bytes name = topic_name(topic);
	const bool is_in_both = alter_fate(a, name) == FATE_CHANGED;
	char id[UUID_TEXT];

	uuid_print(id, topic->id);
	if (is_first || byte_set_has(&a->touched, name) || (is_in_both && a->uses[ALTER_ACLS])) {
		alter_join(a, &a->checks, "\thas_topic ", name);
		buffer_format(&a->checks, " %.*s %s\n", UUID_TEXT, id,
		              is_in_both ? "both" : "later");
	}
	if (a->options->guessed && byte_set_has(a->options->guessed, name)) {
		alter_join(a, &a->checks, "\thas_guess ", name);
		buffer_char(&a->checks, '\n');
	}
	if (a->changes_min_isr && topic_has_elr(topic)) {
		alter_join(a, &a->checks, "\thas_elr ", name);
		buffer_char(&a->checks, '\n');
	}
}

void alter_check_topics(struct alter *a)
{
	size_t count;
	const struct topic **topics = walk_topics(a->from, &count);

	a->failed |= !topics;
	for (size_t i = 0; topics && i < count; i++)
		if (alter_is_name(topic_name(topics[i])))
			put_topic_checks(a, topics[i], !i);
	free(topics);
}
