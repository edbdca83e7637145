/* SPDX-License-Identifier: Apache-2.0 */
/*
 * hold.c: keeps the first start from deleting records. Every topic is held, unless a witness shows that
 * it keeps at least as much as the cluster did. A script gives the topic its own values back.
 *
 * Only the result and the witness decide, so no way of making a result can bypass the hold.
 */
#include <stdio.h>
#include <stdlib.h>

#include "cluster/alter/alter.h"
#include "cluster/state/digest.h"
#include "cluster/state/setting_values.h"
#include "cluster/state/settings.h"
#include "cluster/state/walk.h"
#include "core/base/chars.h"
#include "core/record/settings.h"
#include "kmeta/state_extra.h"
#include "repair/recovery/recovery.h"
#include "repair/rewrite/entities.h"

struct holding {
	struct recovery *s;
	const struct witness *witness;
	enum hold_mode mode;
	struct kmeta_image *own;               /* the topics and settings without the hold */
	struct alter_comparison *with_witness; /* NULL: that has no configs */
	char held_bytes[24];
	bool is_known_to_keep_less; /* one of the held topics */
	struct name_list held, untiered;
	struct name_list unproven; /* without HOLD_ON, those that only lack the proof */
};

/* ---- topics ---- */

/* An earlier topic of the same name says nothing about this one. */
static bool is_witnessed(const struct holding *h, const struct topic *topic)
{
	const struct kmeta_image *configs = h->witness->configs;
	const struct topic *same = configs ? image_topic(configs, topic->id) : NULL;

	return same && same == image_topic_named(configs, topic_name(topic));
}

static bool keeps_less(const struct holding *h, const struct topic *topic)
{
	return is_witnessed(h, topic) && alter_may_cost_records(h->with_witness, topic_name(topic));
}

/* The cluster kept nothing of a deleted topic, but a restart brings back its directories. */
static bool seems_outdated(const struct holding *h, const struct topic *topic)
{
	if (!h->witness->seems_current)
		return true;
	if (!image_topic_named(h->witness->configs, topic_name(topic)))
		return recovery_restarts_cluster(h->s);
	return !is_witnessed(h, topic) || keeps_less(h, topic);
}

/*
 * A follower that starts before its leader has registered fetches nothing until the next election.
 * From 4.0 on, the registration causes one.
 */
static bool may_stall_followers(const struct recovery *s, const struct partition *partition)
{
	return releases_of_level(s->state->moment.level).stable & RELEASES_UNTIL(KAFKA_3_9) &&
	       partition->leader != NO_LEADER &&
	       partition_numbers(partition, PARTITION_REPLICAS).size > sizeof(int32_t) &&
	       (s->asked->left_out_kinds & 1u << KMETA_BROKER ||
	        !image_has_node(s->state, KMETA_BROKER, partition->leader));
}

/* Kafka then elects from the ISR, as long as it may not elect unclean. False: there was none. */
static bool remove_unregistered_leaders(struct recovery *s, struct kmeta_bytes name)
{
	const struct topic *topic = image_topic_named(s->state, name);
	bool has_removed = false;

	FOR_EACH_PARTITION (partition, topic) {
		if (!may_stall_followers(s, partition))
			continue;
		partition->leader = NO_LEADER;
		has_removed = true;
	}
	return has_removed;
}

static void list_former_values(const struct holding *h, struct kmeta_bytes topic)
{
	struct recovery *s = h->s;
	struct kmeta_buffer line = { 0 };

	for (const struct setting *at = settings; at < settings + settings_count; at++) {
		struct setting_value before, after;

		if (at->resource != RESOURCE_TOPIC)
			continue;
		setting_in_effect(scope_of_cluster(h->witness->configs, NULL), topic, at->name,
		                  &before);
		setting_in_effect(scope_of_cluster(h->own, NULL), topic, at->name, &after);
		if (config_values_equal(RESOURCE_TOPIC, bytes_of(at->name), before.text,
		                        after.text) &&
		    (before.source == after.source || before.source == SOURCE_CLUSTER))
			continue;
		if (!line.size)
			buffer_add(&line, topic.data, topic.size);
		if (before.source == SOURCE_DEFAULT)
			before.text = bytes_of("(unset)");
		buffer_format(&line, " %s=", at->name);
		buffer_add(&line, before.text.data, before.text.size);
	}
	if (line.size)
		name_list_add(s, &s->former, kmeta_buffer_bytes(&line), -1);
	s->result.text.failed |= !buffer_close(&line);
}

static bool is_unlimited(struct kmeta_bytes value)
{
	return value.data && bytes_are(chars_trim(value), "-1");
}

/* An earlier hold may be larger than this one. */
static bool exceeds_hold(struct kmeta_bytes value)
{
	return is_unlimited(value) || bytes_are(value, HELD_RETENTION) ||
	       bytes_skip(&value, HELD_BYTES_PREFIX);
}

/* Kafka rejects every change of a tiered topic whose local limit is above its total limit. */
static bool hold_limit(const struct holding *h, struct kmeta_bytes topic, const char *total,
                       const char *local, const char *held)
{
	const struct setting_scope scope =
		scope_of_cluster(h->own, recovery_broker_config(h->s, NULL));
	struct setting_value value;

	if (topic_is_tiered(h->own, topic) &&
	    exceeds_hold(setting_in_effect(scope, topic, local, &value)) &&
	    !entities_set_topic_config(h->s->state, topic, local, held, true))
		return false;
	return entities_set_topic_config(h->s->state, topic, total, held, true);
}

/* Kafka rejects every change of a topic whose minimum lag is above its maximum. */
static bool suspend_cleanup(const struct holding *h, struct kmeta_bytes topic)
{
	if (!is_unlimited(image_setting(h->own, RESOURCE_TOPIC, topic, "retention.ms")) &&
	    !hold_limit(h, topic, "retention.ms", "local.retention.ms", HELD_RETENTION))
		return false;
	if (!hold_limit(h, topic, "retention.bytes", "local.retention.bytes", h->held_bytes))
		return false;
	return entities_set_topic_config(h->s->state, topic, LEAST_LAG_SETTING, ENDLESS_LAG,
	                                 true) &&
	       entities_set_topic_config(h->s->state, topic, MOST_LAG_SETTING, ENDLESS_LAG, true);
}

/* Kafka's own topics need their cleaner, as long as they have their settings. */
static bool hold_topic(struct holding *h, const struct topic *topic)
{
	struct recovery *s = h->s;
	const struct kmeta_bytes name = topic_name(topic);
	const bool suspends =
		!recovery_is_kafkas_own(name) || recovery_weakens_own_topic(h->own, name);
	bool room = true;

	if (suspends) {
		name_list_add(
			s, h->mode == HOLD_ON || seems_outdated(h, topic) ? &h->held : &h->unproven,
			name, -1);
		h->is_known_to_keep_less |= keeps_less(h, topic);
	}
	if (topic_is_tiered(h->witness->configs, name) && !topic_is_tiered(s->state, name))
		name_list_add(s, &h->untiered, name, -1);
	if (h->mode != HOLD_ON)
		return true;
	if (is_witnessed(h, topic))
		list_former_values(h, name);
	if (remove_unregistered_leaders(s, name) || suspends ||
	    topic_elects_unclean(h->own, s->asked->configs, name))
		room = entities_set_topic_config(s->state, name, UNCLEAN_SETTING, "false", true);
	return room && (!suspends || suspend_cleanup(h, name));
}

/* Two recoveries share the value only if their releases would set the same configs. */
static enum kmeta_status choose_held_bytes(struct holding *h, struct kmeta_finding *why)
{
	uint8_t digest[32];

	if (digest_state(h->own, digest, why) != KMETA_OK)
		return KMETA_FAILED;
	snprintf(h->held_bytes, sizeof(h->held_bytes), HELD_BYTES_PREFIX "%09u",
	         (uint32_t)wire_at32((struct kmeta_bytes){ digest, sizeof(digest) }, 0) %
	                 1000000000);
	return KMETA_OK;
}

static bool hold_topics(struct holding *h)
{
	size_t count;
	const struct topic **topics = walk_topics(h->own, &count);
	bool room = topics;

	for (size_t n = 0; room && n < count; n++) {
		h->s->was_held |=
			h->mode == HOLD_ON && topic_is_held(h->own, topic_name(topics[n]));
		if (h->witness->lack != WITNESS_FOUND || seems_outdated(h, topics[n]))
			room = hold_topic(h, topics[n]);
	}
	free(topics);
	return room;
}

static enum kmeta_status write_release(const struct holding *h, struct kmeta_finding *why)
{
	struct recovery *s = h->s;
	const struct alter_options options = { .title = "Re-enables retention after a recovery.",
		                               .cluster_id = *s->result.node.cluster_id
		                                                     ? s->result.node.cluster_id
		                                                     : NULL,
		                               .releases_hold = true,
		                               .guessed = &s->guessed,
		                               .configs_time = s->is_rebuilt ? 0 : s->settings_time,
		                               .kinds = 1u << KMETA_CONFIG };

	return alter_write(&s->result.release, s->state, h->own, &options, why);
}

/* ---- words ---- */

#define UNHELD "without the retention hold, Kafka may delete records from topics "

static void say_hold(struct holding *h)
{
	struct recovery *s = h->s;
	const bool is_at_risk = h->mode == HOLD_OFF || h->is_known_to_keep_less;
	const bool has_topics = h->held.count || h->unproven.count;

	if (has_topics && h->witness->lack != WITNESS_FOUND)
		buffer_format(&s->result.text,
		              "warning: the topic configs may be outdated, because %s\n",
		              witness_lack_text(h->witness).at);
	name_list_say_risk(
		s,
		AT_RISK "unless you restore " TIERED_SETTING
			", Kafka will ignore the retention hold and delete the remote segments of "
			"topics ",
		&h->untiered, "");
	if (h->mode == HOLD_ON)
		name_list_say(
			s,
			"held (retention suspended), so that nothing is deleted on first "
			"startup: topics ",
			&h->held,
			". Retention, compaction and unclean elections are disabled for these "
			"topics, and disk usage will grow until you run the last step");
	else if (is_at_risk)
		name_list_say_risk(s, AT_RISK UNHELD, &h->held, " on first startup");
	else
		name_list_say_condition(s, UNHELD, &h->held, " on first startup");
	name_list_say_condition(s, UNHELD, &h->unproven, " on first startup");
}

/* ---- all of it ---- */

enum kmeta_status recovery_hold(struct recovery *s, const struct witness *witness,
                                enum hold_mode mode, struct kmeta_finding *why)
{
	struct holding h = { s, witness, mode, .own = entities_copy_settings(s->state) };
	enum kmeta_status status = KMETA_OK;

	s->may_hold = mode == HOLD_ON;
	if (h.own && witness->configs)
		h.with_witness = alter_compare(witness->configs, h.own);
	if (!h.own || (witness->configs && !h.with_witness) ||
	    choose_held_bytes(&h, why) != KMETA_OK || !hold_topics(&h))
		status = finding_memory(why);
	else if (mode == HOLD_ON)
		status = write_release(&h, why);
	say_hold(&h);
	if (!alter_end_comparison(h.with_witness))
		status = finding_memory(why);
	kmeta_image_free(h.own);
	return status;
}
