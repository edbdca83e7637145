/* SPDX-License-Identifier: Apache-2.0 */
/*
 * hold.c: keeps the first start from deleting records. What is not known about a topic gets the value
 * that keeps its records, and a script gives the topic its own values back.
 */
#include <stdlib.h>

#include "cluster/alter/alter.h"
#include "cluster/state/settings.h"
#include "cluster/state/walk.h"
#include "core/record/settings.h"
#include "core/select/timestamp.h"
#include "repair/recovery/recovery.h"
#include "repair/rewrite/entities.h"

/* Kafka refuses every change of a topic whose least lag is above its most. */
static const char *const held_settings[][2] = { { "retention.ms", "-1" },
	                                        { "retention.bytes", "-1" },
	                                        { LEAST_LAG_SETTING, ENDLESS_LAG },
	                                        { MOST_LAG_SETTING, ENDLESS_LAG } };

enum { HELD_SETTINGS = sizeof(held_settings) / sizeof(held_settings[0]) };

struct holding {
	struct recovery *s;
	struct kmeta_image *own;           /* the topics and settings without the hold */
	struct alter_comparison *with_end; /* of the input; NULL: the settings are those */
	bool holds_all;
	struct name_list held, untiered;
};

/* ---- topics ---- */

/* A copy of a voter's log may be of any age. */
static bool is_proved_current(const struct recovery *s)
{
	for (size_t n = 0; n < s->logs.count; n++)
		if (s->logs.at[n]->in_state.is_copy ||
		    (s->logs.at[n]->node.id < 0 && s->logs.at[n]->node.has_directory_id))
			return false;
	return s->is_current && !s->is_old;
}

/* Without an equally recent state on disk, any config may have been removed from a text. */
static bool is_text_unchecked(const struct recovery *s)
{
	return s->edit.text && !s->edit.is_checked && !s->is_other_cluster;
}

static bool needs_hold(const struct holding *h, struct kmeta_bytes topic)
{
	return h->holds_all || byte_set_has(&h->s->brought_back, topic) ||
	       (h->with_end && image_topic_named(h->s->settings_at_end, topic) &&
	        alter_may_cost_records(h->with_end, topic));
}

/*
 * A follower that starts before its leader has registered fetches nothing until the next election.
 * From 4.0 on, the registration causes one.
 */
static bool may_stall_followers(const struct recovery *s, const struct partition *partition)
{
	return releases_of_level(s->moment.level).stable & RELEASES_UNTIL(KAFKA_3_9) &&
	       partition->leader != NO_LEADER &&
	       partition_numbers(partition, PARTITION_REPLICAS).size > sizeof(int32_t) &&
	       (s->left_out_kinds & 1u << KMETA_BROKER ||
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
		setting_in_effect(scope_of_cluster(s->settings_at_end, NULL), topic, at->name,
		                  &before);
		setting_in_effect(scope_of_cluster(h->own, NULL), topic, at->name, &after);
		if (!kmeta_bytes_compare(before.text, after.text) &&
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
	s->text.failed |= !buffer_close(&line);
}

/* Kafka's own topics need their cleaner, as long as they have their settings. */
static bool hold_topic(struct holding *h, struct kmeta_bytes topic)
{
	struct recovery *s = h->s;
	const bool keeps_all = !recovery_is_kafkas_own(topic) ||
	                       byte_set_has(&s->stripped, topic) || is_text_unchecked(s);
	bool room = true;

	if (keeps_all)
		name_list_add(s, &h->held, topic, -1);
	if (topic_is_tiered(s->settings_at_end, topic) && !topic_is_tiered(s->state, topic))
		name_list_add(s, &h->untiered, topic, -1);
	if (s->no_hold)
		return true;
	if (h->with_end && image_topic_named(s->settings_at_end, topic))
		list_former_values(h, topic);
	if (remove_unregistered_leaders(s, topic) || keeps_all ||
	    topic_elects_unclean(h->own, s->configs, topic))
		room = entities_set_topic_config(s->state, topic, UNCLEAN_SETTING, "false", true);
	for (size_t i = 0; room && keeps_all && i < HELD_SETTINGS; i++)
		room = entities_set_topic_config(s->state, topic, held_settings[i][0],
		                                 held_settings[i][1], true);
	return room;
}

static bool hold_topics(struct holding *h)
{
	size_t count;
	const struct topic **topics = walk_topics(h->own, &count);
	bool room = topics;

	for (size_t n = 0; room && n < count; n++)
		if (needs_hold(h, topic_name(topics[n])))
			room = hold_topic(h, topic_name(topics[n]));
	free(topics);
	return room;
}

static enum kmeta_status write_release(const struct holding *h, struct kmeta_finding *why)
{
	struct recovery *s = h->s;
	const struct alter_options options = {
		.title = "Re-enables retention after a recovery. To re-enable it for one topic "
			 "only, set ALLOW=configs/topic/NAME.",
		.cluster_id = *s->node.cluster_id ? s->node.cluster_id : NULL,
		.guards_all = true,
		.kinds = 1u << KMETA_CONFIG
	};

	return alter_write(&s->release, s->state, h->own, &options, why);
}

/* ---- words ---- */

/* Producers choose the times of their records, so the age is only a hint. */
static void say_age(struct recovery *s)
{
	int64_t newest = -1;

	if (!s->is_old || s->is_rebuilt)
		return;
	for (size_t n = 0; n < s->replicas.count; n++)
		if (s->replicas.at[n].folder->tail.time > newest)
			newest = s->replicas.at[n].folder->tail.time;
	buffer_format(&s->text, "old: the configs date from %s",
	              s->settings_time > 0 ? time_text(s->settings_time).at : "an unknown time");
	if (s->settings_time > 0 && newest > s->settings_time) {
		buffer_text(&s->text, ", ");
		names_put_span(&s->text, newest - s->settings_time);
		buffer_text(&s->text, " before the newest record on disk");
	}
	buffer_text(&s->text,
	            "; configs, ACLs, users and quotas will revert to their values at that time\n");
}

static void say_hold(struct holding *h)
{
	struct recovery *s = h->s;

	s->lost |= (s->no_hold && h->held.count) || h->untiered.count;
	name_list_say(s,
	              "at risk: unless you restore " TIERED_SETTING
	              ", Kafka will ignore the retention hold and delete the remote segments of "
	              "topics ",
	              &h->untiered, "");
	if (s->no_hold)
		name_list_say(
			s,
			"at risk: with --no-hold, retention and compaction may delete records "
			"from topics ",
			&h->held, " on first startup");
	else
		name_list_say(
			s,
			"held (retention suspended), so that nothing is deleted on first "
			"startup: topics ",
			&h->held,
			". Retention, compaction and unclean elections are disabled for these "
			"topics, and disk usage will grow until you run the last step");
}

/* ---- all of it ---- */

enum kmeta_status recovery_hold(struct recovery *s, struct kmeta_finding *why)
{
	struct holding h = { .s = s,
		             .holds_all = (recovery_follows_disks(s) && !is_proved_current(s)) ||
		                          is_text_unchecked(s) };
	enum kmeta_status status = KMETA_OK;

	if (s->left_out_kinds & 1u << KMETA_PARTITION ||
	    (!h.holds_all && !s->settings_at_end && !s->brought_back.table.count))
		return KMETA_OK;
	s->no_hold |= s->exact || s->keep_log;
	h.own = entities_copy_settings(s->state);
	if (h.own && s->settings_at_end)
		h.with_end = alter_compare(s->settings_at_end, h.own);
	if (!h.own || (s->settings_at_end && !h.with_end) || !hold_topics(&h))
		status = finding_memory(why);
	else if (!s->no_hold)
		status = write_release(&h, why);
	say_age(s);
	say_hold(&h);
	if (!alter_end_comparison(h.with_end))
		status = finding_memory(why);
	kmeta_image_free(h.own);
	return status;
}
