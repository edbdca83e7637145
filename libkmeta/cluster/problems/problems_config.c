/* SPDX-License-Identifier: Apache-2.0 */
/*
 * problems_config.c: finds settings of missing topics and brokers, and settings that releases do
 * not know.
 */
#include "cluster/problems/problem.h"
#include "cluster/state/settings.h"
#include "core/base/buffer.h"
#include "core/print/forms.h"
#include "core/record/decode.h"
#include "core/record/kind.h"
#include "core/record/releases.h"
#include "core/record/settings.h"

/* ---- settings of missing topics and brokers ---- */

static bool has_node_named(const struct problems *p, struct kmeta_bytes resource)
{
	int64_t id;

	return config_long(resource, 0, INT32_MAX, &id) &&
	       (problem_broker(p, (int32_t)id) || image_has_controller(p->image, (int32_t)id));
}

static void find_config(struct problems *p, const struct kmeta_entity *entity)
{
	const bool topic = p->code == KMETA_PROBLEM_CONFIG_WITHOUT_TOPIC;
	const struct kmeta_bytes name = fields_bytes(entity->fields, "resourceName");

	if (p->image->is_partial ||
	    fields_integer(entity->fields, "resourceType", 0) !=
	            (topic ? RESOURCE_TOPIC : RESOURCE_BROKER) ||
	    !name.size ||
	    (topic ? image_topic_named(p->image, name) != NULL : has_node_named(p, name)) ||
	    !problem_begin(p))
		return;
	kmeta_entity_path(&p->path, entity, 0);
	problem_say(p, topic ? "the topic does not exist; Kafka can leave configs behind if a "
	                       "topic is deleted right after creation"
	                     : "the broker is not registered");
	problem_put_own(p, "kmeta history", kmeta_buffer_bytes(&p->path));
	problem_end(p, problem_since_item(p, KMETA_CONFIG, entity->key));
}

/* ---- unknown settings ---- */

static void say_removed(struct problems *p, struct kmeta_bytes name, int last)
{
	problem_say(p, "Kafka %s and later ignore the removed config %.*s",
	            release_series(last + 1), BYTES_ARGS(name));
}

/* True if unknown settings are no problem: plugins and listeners of brokers have their own. */
static bool may_be_unknown(int64_t resource)
{
	return resource != RESOURCE_TOPIC && resource != RESOURCE_GROUP &&
	       resource != RESOURCE_CLIENT_METRICS;
}

/* A controller validates these names, so the release that accepted one knows more than kmeta. */
static void find_unrecognized(struct problems *p, const struct kmeta_entity *entity)
{
	const int64_t resource = fields_integer(entity->fields, "resourceType", 0);
	const struct kmeta_bytes name = fields_bytes(entity->fields, "name");
	const char *near;

	if (may_be_unknown(resource) || releases_of_setting(resource, name) ||
	    !problem_begin_for(p, (struct blame){ .kind = BLAME_SETTING, .name = name }))
		return;
	near = setting_near(name);
	kmeta_entity_path(&p->path, entity, 0);
	problem_say(p, "no known Kafka release has this config");
	if (near)
		problem_say(p, " (the closest is %s)", near);
	problem_next(
		p,
		"no action is needed if the cluster runs a newer release or another distribution");
	problem_end(p, problem_since_item(p, KMETA_CONFIG, entity->key));
}

static void find_removed(struct problems *p, const struct kmeta_entity *entity)
{
	const release_set running = releases_of_level(p->image->moment.level).unstable;
	const int oldest = running ? releases_range(running).first : KAFKA_NEWEST;
	const bool wants_unknown = p->code == KMETA_PROBLEM_SETTING_UNKNOWN;
	const int64_t resource = fields_integer(entity->fields, "resourceType", 0);
	const struct kmeta_bytes name = fields_bytes(entity->fields, "name");
	const int last = releases_range(releases_of_setting(resource, name)).last;

	if (last < 0 || last == KAFKA_NEWEST || wants_unknown != (last < oldest) ||
	    !problem_begin_for(p, (struct blame){ .kind = BLAME_SETTING, .name = name }))
		return;
	kmeta_entity_path(&p->path, entity, 0);
	say_removed(p, name, last);
	if (resource == RESOURCE_TOPIC && wants_unknown)
		problem_next(
			p,
			oldest > release_find("4.2")
				? "no action is needed on Kafka 4.2.1 or later, which discards the config automatically"
				: "delete the config (Kafka 4.2.1 and later discard it automatically)");
	if (!p->next.size || oldest <= release_find("4.2"))
		problem_put_alter(p,
		                  (struct stored_setting){
					  .type = resource,
					  .resource = fields_bytes(entity->fields, "resourceName"),
					  .name = name });
	problem_end(p, problem_since_item(p, KMETA_CONFIG, entity->key));
}

/* ---- the hold of a recovery ---- */

static bool is_config_of_hold(const struct problems *p, const struct kmeta_fields *config)
{
	return fields_integer(config, "resourceType", 0) == RESOURCE_TOPIC &&
	       bytes_are(fields_bytes(config, "name"), MOST_LAG_SETTING) &&
	       topic_is_held(p->image, fields_bytes(config, "resourceName"));
}

static void problems_held(struct problems *p)
{
	struct kmeta_bytes key = { 0 }; /* of a setting of the first held topic */
	int64_t count = 0;

	FOR_EACH_ENTITY (config, p->image, KMETA_CONFIG, &p->status, p->why)
		if (!config.unknown && is_config_of_hold(p, config.fields) && !count++)
			key = config.key;
	if (!count || !problem_begin(p))
		return;
	problem_say(
		p,
		"a recovery has suspended retention for %s, so disk usage will grow. Run " RELEASE_FILE
		" (generated by kmeta recover) to re-enable retention",
		form_count(count, "topic").at);
	problem_put_own(p, "kmeta image", bytes_of("configs/topic/*/" MOST_LAG_SETTING));
	problem_end(p, problem_since_item(p, KMETA_CONFIG, key));
}

/* ---- the rows ---- */

const struct problem_rule problem_TOPICS_HELD = {
	.find = problems_held,
	.cause = "kmeta recover could not determine these topics' configs, so it set values that "
		 "retain all records.",
	.advice = "Review " RELEASE_FILE
		  " in the recovery output directory, then run it. If that file is missing, set "
		  "retention.ms, retention.bytes and " UNCLEAN_SETTING
		  " on each topic, and delete " LEAST_LAG_SETTING " and " MOST_LAG_SETTING ".",
};

const struct problem_rule problem_CONFIG_WITHOUT_TOPIC = {
	.each = { KMETA_CONFIG, find_config },
	.cause = "Kafka leaves configs behind if a topic is created, configured and deleted "
		 "while a node is catching up.",
	.advice = "No action is needed. If you recreate the topic, check its configs.",
};

const struct problem_rule problem_CONFIG_WITHOUT_BROKER = {
	.each = { KMETA_CONFIG, find_config },
	.cause = "The broker was unregistered, or has not registered yet. Kafka keeps the "
		 "broker's configs, and a new broker with the same ID will inherit them.",
	.advice = "Check these configs before reusing the broker ID.",
};

const struct problem_rule problem_SETTING_UNKNOWN = {
	.each = { KMETA_CONFIG, find_removed },
	.cause = "The config has no effect. It is left over from an earlier release.",
	.advice = "Delete the config with kafka-configs.sh --alter --delete-config.",
};

const struct problem_rule problem_SETTING_UNRECOGNIZED = {
	.each = { KMETA_CONFIG, find_unrecognized },
	.cause = "Controllers reject config names that they do not know. So this one comes from a "
		 "newer release or another distribution, or was migrated from ZooKeeper.",
	.advice =
		"Look the config up in the documentation of your distribution before changing it.",
};

const struct problem_rule problem_SETTING_REMOVED = {
	.each = { KMETA_CONFIG, find_removed },
	.cause = "A later Kafka release no longer supports this config and ignores it.",
	.advice = "Check that nothing relies on the config, then delete it with kafka-configs.sh "
		  "--alter --delete-config before upgrading.",
};
