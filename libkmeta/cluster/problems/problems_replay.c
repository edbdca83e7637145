/* SPDX-License-Identifier: Apache-2.0 */
/* problems_replay.c: finds what a node gets wrong when it replays many records in one step. See state/old_settings.h. */
#include <stdlib.h>

#include "cluster/alter/alter.h"
#include "cluster/problems/problem.h"
#include "cluster/state/javamap.h"
#include "cluster/state/old_settings.h"
#include "cluster/state/setting_values.h"
#include "cluster/state/walk.h"
#include "core/base/path.h"
#include "core/print/text_strings.h"
#include "core/record/decode.h"
#include "core/record/settings.h"

/* The first check of retention comes after this delay, whatever the interval of the others is. */
#define KEEP_RECORDS "log.initial.task.delay.ms=604800000 and log.cleaner.enable=false"

/* A node that has lost the users gets them back only by replaying its log again. */
#define USERS_CURE                                                                      \
	"while the cluster is running, recreate each deleted SCRAM user with a random " \
	"password. Then immediately restart "
#define USERS_AFTER                                                                                                   \
	". Each node must restart before it takes its next snapshot. Delete the recreated users once every node has " \
	"taken a snapshot"

/* ---- settings of deleted topics ---- */

/* Without its file, any default of a broker may have been replaced by a value that keeps all. */
static bool old_value_deletes(const struct problems *p, const char *name, struct kmeta_bytes old)
{
	FOR_EACH_IN (const struct setting_scope, s, &p->scopes) {
		struct setting_value meant;

		if (config_values_equal(RESOURCE_TOPIC, bytes_of(name),
		                        setting_in_effect(*s, ANY_TOPIC, name, &meant), old))
			continue;
		if (meant.source == SOURCE_DEFAULT && !s->file)
			meant.text = (struct kmeta_bytes){ 0 };
		if (alter_may_delete(bytes_of(name), meant.text, old))
			return true;
	}
	return false;
}

/* Returns the problem that an item of "old_settings" is. KMETA_PROBLEM_COUNT: none. */
static enum kmeta_problem_code code_of_old_setting(const struct problems *p,
                                                   const struct item *item)
{
	const struct stored_setting s = item_setting(item);
	const struct setting *known = setting_find(RESOURCE_TOPIC, s.name);
	const bool is_back = image_item(p->image, KMETA_CONFIG, key_of_item(item)) != NULL;
	bool deletes;

	if (s.type == RESOURCE_BROKER && p->scopes.releases & RELEASES_FROM(KAFKA_4_0))
		return KMETA_PROBLEM_SETTING_IN_SNAPSHOT;
	if (s.type != RESOURCE_TOPIC || !known ||
	    !(is_back || p->scopes.releases & RELEASES_KEEPING_SETTINGS))
		return KMETA_PROBLEM_COUNT;
	deletes = old_value_deletes(p, known->name, s.value);
	if (image_topic_named(p->image, s.resource))
		return deletes ? KMETA_PROBLEM_OLD_SETTING_DELETES : KMETA_PROBLEM_OLD_SETTING;
	return deletes && !is_back ? KMETA_PROBLEM_OLD_SETTING_WAITS : KMETA_PROBLEM_COUNT;
}

/*
 * The controller writes no record to remove what it does not know, so the setting is set first. True
 * if the value for that is a guess.
 */
static bool put_set_and_remove(struct problems *p, struct stored_setting s)
{
	const char *name = setting_find(RESOURCE_TOPIC, s.name)->name;
	struct setting_value meant = { 0 };

	if (!strcmp(name, "retention.ms") || !strcmp(name, "retention.bytes"))
		s.value = bytes_of("-1");
	else if (setting_in_effect(*p->scopes.at, ANY_TOPIC, name, &meant).data)
		s.value = meant.text;
	problem_command(p, "%s", p->command.size ? " && " : "");
	problem_put_alter(p, s);
	problem_command(p, " && ");
	s.value = (struct kmeta_bytes){ 0 };
	problem_put_alter(p, s);
	return meant.source == SOURCE_DEFAULT && !p->image->files;
}

static void cure_old_settings(struct problems *p, const struct item *const *items, size_t count)
{
	bool has_guess = false;

	p->next.size = p->command.size = 0;
	for (size_t i = 0; i < count; i++)
		has_guess |= put_set_and_remove(p, item_setting(items[i]));
	problem_next(
		p,
		"clear each affected config by setting and deleting it on the running cluster%s%s",
		has_guess ? " (if server.properties has a different value, use that value)" : "",
		p->code == KMETA_PROBLEM_OLD_SETTING_DELETES
			? ". Once kmeta no longer reports the problem, remove the overrides of log.initial.task.delay.ms and log.cleaner.enable, and restart the brokers. To clear the configs, run"
			: "");
}

static void say_old_setting(struct problems *p, const struct item *item)
{
	const struct stored_setting s = item_setting(item);

	if (!problem_begin_topic(p, image_topic_named(p->image, s.resource)))
		return;
	problem_say_setting(p, s.name, s.value);
	problem_say(p, " from a deleted topic with the same name %s",
	            image_item(p->image, KMETA_CONFIG, key_of_item(item))
	                    ? "has reappeared"
	                    : "can reappear when a broker starts");
	if (p->code == KMETA_PROBLEM_OLD_SETTING_DELETES)
		problem_say(p, ". It can cause records to be deleted. Until this is fixed, start "
		               "brokers only with " KEEP_RECORDS);
	cure_old_settings(p, &item, 1);
	problem_end(p, problem_always());
}

/* The cause of them all gets one command for all. */
static void say_old_settings(struct problems *p, const struct item *const *items, size_t count)
{
	for (size_t i = 0; i < count; i++)
		say_old_setting(p, items[i]);
	if (count < 2 || !p->cause)
		return;
	cure_old_settings(p, items, count);
	p->cause->shown.next = causes_keep(p->causes, kmeta_buffer_bytes(&p->next));
	p->cause->shown.command = causes_keep(p->causes, kmeta_buffer_bytes(&p->command));
}

/* Its topic or its config is not in the state, so it has no path. */
static void say_deleted_setting(struct problems *p, struct stored_setting s)
{
	if (!problem_begin(p))
		return;
	if (s.type == RESOURCE_TOPIC) {
		problem_say(p, "after a restart, a new topic named ");
		text_string(&p->message, s.resource);
		problem_say(p, " can inherit ");
		problem_say_setting(p, s.name, s.value);
		problem_say(p, " from the deleted topic");
		problem_next(p, "if you recreate the topic, set this config explicitly");
	} else {
		problem_say_setting(p, s.name, s.value);
		problem_say(
			p,
			" was deleted, but is still in the brokers' local snapshots. A broker will exit on startup if the class or file that it names is missing");
		problem_next(p, "if a broker fails to start, move its metadata log aside while the "
		                "quorum has a leader");
	}
	problem_end(p, problem_always());
}

static void problems_old_settings(struct problems *p)
{
	const struct item **items;
	size_t count, kept = 0;

	if (!p->image->old_settings)
		return;
	items = walk_items(p->image->old_settings, KMETA_CONFIG, &count);
	p->key.failed |= !items;
	for (size_t i = 0; items && i < count; i++)
		if (code_of_old_setting(p, items[i]) == p->code)
			items[kept++] = items[i];
	if (p->code == KMETA_PROBLEM_OLD_SETTING_DELETES || p->code == KMETA_PROBLEM_OLD_SETTING)
		say_old_settings(p, items, kept);
	else
		for (size_t i = 0; i < kept; i++)
			say_deleted_setting(p, item_setting(items[i]));
	free(items);
}

/* ---- users ---- */

static struct changed_user change_of_user(const struct item *item)
{
	struct changed_user changed;

	memcpy(&changed, item->value, sizeof(changed));
	return changed;
}

static struct kmeta_bytes name_of_user(const struct item *item)
{
	return (struct kmeta_bytes){ item->value + sizeof(struct changed_user),
		                     item->value_size - sizeof(struct changed_user) };
}

static bool is_deleted_user(const struct problems *p, const struct item *item)
{
	return !image_item(p->image, KMETA_SCRAM, key_of_item(item));
}

/* Kafka goes through the changes in the order of a hash map, and fails at a deletion before all additions. */
static bool has_deletion_first(const struct problems *p, const struct item **changed, size_t count)
{
	uint32_t deleted = UINT32_MAX, added = UINT32_MAX;

	for (size_t i = 0; i < count; i++) {
		const uint32_t place = javamap_bucket(name_of_user(changed[i]), count);
		uint32_t *first = is_deleted_user(p, changed[i]) ? &deleted : &added;

		*first = place < *first ? place : *first;
	}
	return deleted <= added;
}

/* Any other order is only a note. It may change with the next user, or with where a step of the replay ends. */
static void judge_mechanism(struct problems *p, int mechanism, const struct item **changed,
                            size_t count)
{
	const bool is_warning = p->code == KMETA_PROBLEM_START_LOSES_USERS;
	size_t added = 0; /* the users that exist, and that the checkpoint lacks */
	bool has_old = false;
	const char *before = "the deletion of user ";

	if (p->status != KMETA_OK)
		return;
	FOR_EACH_ENTITY (user, p->image, KMETA_SCRAM, &p->status, p->why) {
		const struct item *item =
			image_item(p->image->changed_users, KMETA_SCRAM, user.key);

		if (fields_integer(user.fields, "mechanism", 0) != mechanism)
			continue;
		has_old = !item || change_of_user(item).is_in_checkpoint;
		if (has_old)
			break;
		added++;
	}
	if (has_old || !added || added == count ||
	    has_deletion_first(p, changed, count) != is_warning || !problem_begin(p))
		return;
	for (size_t i = 0; i < count; i++)
		if (is_deleted_user(p, changed[i])) {
			problem_say(p, "%s", before);
			text_string(&p->message, name_of_user(changed[i]));
			before = ", user ";
		}
	problem_say(p, " can cause a node to drop the other SCRAM-SHA-%d users on startup%s",
	            256 * mechanism,
	            is_warning ? ", locking them out"
	                       : ". With the current usernames, this does not happen");
	problem_next(p, USERS_CURE "this node (");
	text_string(&p->next, bytes_of(p->options.address ? path_for_people(p->options.address)
	                                                  : "this log"));
	problem_next(p, ") and every other node that has started since the deletion" USERS_AFTER
	                ". If no node is running, run this command on all nodes' log directories "
	                "to write a snapshot that includes the users");
	problem_put_own(p, "kmeta recover --out=new", bytes_of(""));
	problem_end(p, problem_always());
}

static void problems_users(struct problems *p)
{
	enum { SHA_256 = 1, SHA_512 };

	if (!p->image->changed_users || p->image->is_partial)
		return;
	for (int mechanism = SHA_256; mechanism <= SHA_512; mechanism++) {
		size_t count = 0, kept = 0;
		const struct item **changed =
			walk_items(p->image->changed_users, KMETA_SCRAM, &count);

		for (size_t i = 0; changed && i < count; i++)
			if (change_of_user(changed[i]).mechanism == mechanism)
				changed[kept++] = changed[i];
		p->key.failed |= !changed;
		if (changed)
			judge_mechanism(p, mechanism, changed, kept);
		free(changed);
	}
}

/* ---- the rows ---- */

#define OLD_CAUSE                                                                              \
	"Since Kafka 3.8, a deleted topic's config survives if a node replays the config and " \
	"the deletion together, as happens on startup."
#define OLD_ADVICE                                                                               \
	"Set the config with kafka-configs.sh, and then delete it. Deleting it without setting " \
	"it first may have no effect."

const struct problem_rule problem_OLD_SETTING_DELETES = {
	.find = problems_old_settings,
	.is_of_start = true,
	.is_of_node = true,
	.cause = OLD_CAUSE,
	.advice = OLD_ADVICE " Until then, start a broker only with " KEEP_RECORDS
			     ". These configs prevent records from being deleted.",
};

const struct problem_rule problem_OLD_SETTING = {
	.find = problems_old_settings,
	.is_of_start = true,
	.is_prominent = true,
	.cause = OLD_CAUSE,
	.advice = OLD_ADVICE,
};

const struct problem_rule problem_OLD_SETTING_WAITS = {
	.find = problems_old_settings,
	.cause = OLD_CAUSE,
	.advice = "If you recreate a topic with that name, set the config explicitly.",
};

const struct problem_rule problem_SETTING_IN_SNAPSHOT = {
	.find = problems_old_settings,
	.is_of_start = true,
	.is_of_node = true,
	.is_prominent = true,
	.cause = "Since Kafka 4.0, a broker loads dynamic configs from its local snapshot on "
		 "startup, before it fetches the log.",
	.advice = "If the class or file is missing, move the stopped broker's metadata log aside "
		  "while the quorum has a leader.",
};

#define USERS_CAUSE                                                                           \
	"Deleting one SCRAM user can make a node lose all other SCRAM users, if the node "    \
	"replays their creation and the deletion in the same pass. Those users will then be " \
	"missing from the node's next snapshot."
#define USERS_ADVICE                                                \
	"Do not restart any node yet. First, " USERS_CURE           \
	"each node that has started since the deletion" USERS_AFTER \
	". If no node is running, use kmeta recover to write a snapshot containing the users."

const struct problem_rule problem_START_LOSES_USERS = {
	.find = problems_users,
	.is_of_start = true,
	.is_of_node = true,
	.cause = USERS_CAUSE,
	.advice = USERS_ADVICE,
};

const struct problem_rule problem_USERS_DEPEND_ON_ORDER = {
	.find = problems_users,
	.is_of_start = true,
	.is_prominent = true,
	.cause = USERS_CAUSE,
	.advice = USERS_ADVICE,
};
