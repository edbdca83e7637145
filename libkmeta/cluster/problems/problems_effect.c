/* SPDX-License-Identifier: Apache-2.0 */
/* problems_effect.c: finds problems in the settings that are in effect. */
#include "cluster/problems/problem.h"
#include "cluster/state/health.h"
#include "cluster/state/setting_values.h"
#include "core/print/secret.h"
#include "core/print/text_strings.h"
#include "core/record/settings.h"

void problem_say_setting(struct problems *p, struct kmeta_bytes name, struct kmeta_bytes value)
{
	text_string(&p->message, name);
	problem_say(p, "=");
	if (secret_is_value(name, value))
		problem_say(p, SECRET_HIDDEN);
	else
		text_string(&p->message, value);
}

bool problem_begin_topic(struct problems *p, const struct topic *topic)
{
	struct kmeta_entity entity;

	if (!problem_begin(p))
		return false;
	if (snapshot_topic(&p->snapshot, topic, &entity))
		kmeta_entity_path(&p->path, &entity, 0);
	else
		p->path.failed = true;
	return true;
}

/* ---- too few replicas ---- */

static void problems_high_minimum(struct problems *p)
{
	if (p->image->is_partial || p->scopes.releases & RELEASES_FROM(KAFKA_3_7))
		return;
	for (size_t t = 0; t < p->image->topics.count; t++) {
		const struct topic *topic = p->topics[t];
		const size_t replicas = topic_replication_factor(topic);
		const size_t minimum = health_setting(p->image, topic_next(topic, &(size_t){ 0 }));
		char value[DIGITS_ROOM + 1];

		if (!topic->partitions || !replicas || minimum <= replicas ||
		    !problem_begin_topic(p, topic))
			continue;
		problem_say(p,
		            "the replication factor is %zu and " MIN_ISR_SETTING
		            " is %zu, so the cluster rejects every write with acks=all",
		            replicas, minimum);
		problem_next(p, "add replicas, or lower min.insync.replicas");
		*digits_unsigned(value, replicas) = '\0';
		problem_put_alter(p, (struct stored_setting){ RESOURCE_TOPIC, topic_name(topic),
		                                              bytes_of(MIN_ISR_SETTING),
		                                              bytes_of(value) });
		problem_end(p, problem_always());
	}
}

/* Those that are registered, and those that the files announce: voters are often brokers too. */
static size_t count_expected_brokers(const struct problems *p, const struct config *file)
{
	const size_t voters = file->voters.size / sizeof(int32_t);
	size_t count = p->brokers.count;

	for (const struct config *f = NULL; (f = configs_next_for(p->image->files, -1, f));)
		count += f->node >= 0 && !problem_broker(p, f->node);
	return numbers_have(file->voters.at, voters, file->node) && voters > count ? voters : count;
}

static void problems_lacking_brokers(struct problems *p)
{
	enum { STARTING = 60 * 1000 };
	const bool of_groups = p->code == KMETA_PROBLEM_GROUPS_LACK_BROKERS;
	const char *topic = of_groups ? "__consumer_offsets" : "__transaction_state";
	const char *name = of_groups ? "offsets.topic.replication.factor"
	                             : "transaction.state.log.replication.factor";
	const struct setting_scope *s = p->scopes.at;
	struct setting_value factor;

	if (!s->file || s->file->lacks_broker || !p->brokers.count || p->image->is_partial ||
	    image_topic_named(p->image, bytes_of(topic)) || p->image->moment.timestamp < STARTING ||
	    p->image->moment.timestamp - STARTING < p->image->past.joined_time)
		return;
	/* One broker with a lower factor is enough to create it. */
	do {
		setting_in_effect(*s, NO_TOPIC, name, &factor);
		if (setting_replicas(factor.text) <= count_expected_brokers(p, s->file) ||
		    (factor.source == SOURCE_DEFAULT && s->file->text.form == CONFIG_OVERRIDES))
			return;
	} while (++s < p->scopes.at + p->scopes.count);
	if (!problem_begin(p))
		return;
	problem_say(p,
	            "%s cannot be created, so %ss are unavailable: %s is %d, but the cluster has ",
	            topic, of_groups ? "consumer group" : "transaction", name,
	            setting_replicas(factor.text));
	names_put_count(&p->message, (int64_t)p->brokers.count, "broker", "brokers");
	problem_next(p, "add brokers, or restart with %s=%zu%s in server.properties", name,
	             p->brokers.count, of_groups ? "" : " and transaction.state.log.min.isr=1");
	problem_end(p, problem_always());
}

static void problems_one_replica(struct problems *p)
{
	for (size_t t = 0; p->brokers.count > 1 && t < p->image->topics.count; t++) {
		const struct topic *topic = p->topics[t];

		if (!topic_is_internal(topic_name(topic)) || topic_replication_factor(topic) != 1 ||
		    !problem_begin_topic(p, topic))
			continue;
		problem_say(p, "this topic has only one replica, so clients will fail if their "
		               "coordinator goes down");
		problem_next(p,
		             "add replicas with kafka-reassign-partitions.sh; to list the current "
		             "replicas");
		problem_put_own(p, "kmeta partitions", topic_name(topic));
		problem_end(p, problem_always());
	}
}

/* ---- throttles ---- */

static void judge_throttle(struct problems *p, const struct kmeta_entity *entity)
{
	struct stored_setting s = item_setting(image_item(p->image, KMETA_CONFIG, entity->key));

	if (!config_is_throttle(s.name) || !s.value.size || !problem_begin(p))
		return;
	kmeta_entity_path(&p->path, entity, 0);
	problem_say(p,
	            "no reassignment is in progress, but a throttle is still set and may slow down "
	            "lagging replicas");
	problem_next(
		p,
		"run kafka-reassign-partitions.sh --verify with the reassignment file, or delete "
		"each throttle");
	s.value = (struct kmeta_bytes){ 0 };
	problem_put_alter(p, s);
	problem_end(p, problem_since_item(p, KMETA_CONFIG, entity->key));
}

static void problems_throttles(struct problems *p)
{
	if (!p->image->is_partial && !p->partitions_have[KMETA_PROBLEM_REASSIGNING] &&
	    !p->partitions_have[KMETA_PROBLEM_REASSIGNMENT_STUCK])
		problem_judge_known(p, KMETA_CONFIG, judge_throttle);
}

/* ---- the log against the files ---- */

static void judge_file_entry(struct problems *p, const struct config *file,
                             const struct config_entry *entry)
{
	/* The id sets it apart from other problems of that setting. */
	const struct blame blame = { BLAME_SETTING, 1, bytes_of(entry->name) };
	struct kmeta_bytes topic = NO_TOPIC;
	struct setting_value real, written;
	const char *name = entry->name;
	char id[DIGITS_ROOM + 1] = "";

	for (size_t i = 0; i < setting_synonyms_count; i++)
		if (!strcmp(setting_synonyms[i].of_broker, entry->name)) {
			name = setting_synonyms[i].name;
			topic = ANY_TOPIC;
		}
	setting_in_effect(scope_of_file(p->image, file), topic, name, &real);
	setting_in_effect(scope_of_cluster(NULL, file), topic, name, &written);
	if (real.source >= SOURCE_FILE ||
	    config_values_equal(RESOURCE_BROKER, bytes_of(real.key), real.text, written.text) ||
	    !problem_begin_for(p, blame))
		return;
	if (real.source == SOURCE_BROKER)
		*digits_signed(id, file->node) = '\0';
	problem_say(p, "the config file has ");
	problem_say_setting(p, blame.name, entry->value);
	problem_say(p, ", but a dynamic config sets ");
	problem_say_setting(p, bytes_of(real.key), real.text);
	problem_say(p, " for %s%s", *id ? "broker " : "all brokers", id);
	problem_next(p, "if the config file is correct, change the dynamic config");
	/* With eligible leader replicas, Kafka refuses to delete the minimum of the cluster. */
	if (*id || strcmp(name, MIN_ISR_SETTING) != 0)
		written.text = (struct kmeta_bytes){ 0 };
	problem_put_alter(p, (struct stored_setting){ RESOURCE_BROKER, bytes_of(id),
	                                              bytes_of(real.key), written.text });
	problem_end(p, problem_always());
}

static void problems_overridden(struct problems *p)
{
	const struct configs *files = p->image->files;

	for (size_t f = 0; files && f < files->count; f++)
		for (size_t i = 0; i < files->at[f].text.count; i++)
			judge_file_entry(p, &files->at[f], &files->at[f].text.at[i]);
}

/* ---- the rows ---- */

const struct problem_rule problem_MIN_ISR_ABOVE_REPLICAS = {
	.find = problems_high_minimum,
	.cause = "The topic was created with fewer replicas than min.insync.replicas. Later "
		 "releases cap the minimum at the replication factor.",
	.advice = "Add replicas with kafka-reassign-partitions.sh, or lower " MIN_ISR_SETTING ".",
};

const struct problem_rule problem_GROUPS_LACK_BROKERS = {
	.find = problems_lacking_brokers,
	.cause = "offsets.topic.replication.factor defaults to 3.",
	.advice = "Add brokers, or lower offsets.topic.replication.factor and restart.",
};

const struct problem_rule problem_TRANSACTIONS_LACK_BROKERS = {
	.find = problems_lacking_brokers,
	.is_prominent = true,
	.cause = "transaction.state.log.replication.factor defaults to 3.",
	.advice = "If clients use transactions, add brokers, or lower "
		  "transaction.state.log.replication.factor and transaction.state.log.min.isr "
		  "and restart.",
};

const struct problem_rule problem_INTERNAL_ONE_REPLICA = {
	.find = problems_one_replica,
	.cause = "The topic was created with replication factor 1, as in Kafka's sample "
		 "configuration. Changing that config does not affect an existing topic.",
	.advice = "Add replicas with kafka-reassign-partitions.sh.",
};

const struct problem_rule problem_THROTTLE_LEFT = {
	.find = problems_throttles,
	.cause =
		"kafka-reassign-partitions.sh sets throttles with --throttle, and removes them only with --verify.",
	.advice = "Unless the throttle is intentional, run kafka-reassign-partitions.sh --verify, "
		  "or delete the throttle configs.",
};

const struct problem_rule problem_SETTING_OVERRIDDEN = {
	.find = problems_overridden,
	.is_prominent = true,
	.cause = "Dynamic configs override server.properties. When ELR is enabled, Kafka "
		 "automatically sets " MIN_ISR_SETTING " as a dynamic config.",
	.advice = "Change or delete the dynamic config with kafka-configs.sh, or correct "
		  "server.properties.",
};
