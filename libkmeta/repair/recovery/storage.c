/* SPDX-License-Identifier: Apache-2.0 */
/*
 * storage.c: finds the topics that were tiered or compacted, although the state does not say so.
 *
 * Without remote.storage.enable, a broker moves the start of a partition to its first local segment.
 * If the setting comes later, the broker deletes the remote segments below that start.
 */
#include <fnmatch.h>
#include <stdio.h>

#include "cluster/state/settings.h"
#include "core/base/typed.h"
#include "repair/recovery/recovery.h"
#include "repair/rewrite/entities.h"

#define TIERED_SYSTEM "remote.log.storage.system.enable"

struct storage {
	struct recovery *s;
	struct byte_set named_tiered, named_local;
	bool has_tiers;     /* the cluster had tiered storage */
	bool refuses_tiers; /* a broker's settings lack it */
	struct name_list tiered, doubted, compacted, cleaned;
};

/* ---- what the folders of a topic show ---- */

struct signs {
	bool is_noted;    /* a broker has listed it as it lists tiered partitions only */
	bool lacks_start; /* no replica of a partition has its oldest records, or two lack them */
	bool differs;     /* one replica lacks them, and another has them */
	bool may_lack;    /* only a line that may be stale says that one lacks them */
	bool is_cleaned;  /* the cleaner has worked on it */
};

static bool lacks_first_segments(const struct folder *folder)
{
	const int64_t start =
		folder->listed_start >= 0 ? folder->listed_start : folder->noted_start;

	return start >= 0 && folder->end.start > start;
}

/* Kafka lists the start of any other partition only if it is above the first segment's. */
static void take_signs(struct signs *signs, const struct replica *first, const struct replica *end)
{
	int64_t gap_end = -1, whole_start = INT64_MAX;
	size_t gaps = 0;

	for (const struct replica *at = first; at < end; at++) {
		const struct folder *folder = at->folder;

		if (!at->is_used)
			continue;
		signs->is_cleaned |= folder->is_cleaned;
		signs->is_noted |= !folder->noted_start;
		signs->may_lack |=
			folder->noted_start >= 0 && folder->noted_start < folder->end.start;
		if (lacks_first_segments(folder)) {
			gaps++;
			gap_end = folder->end.start;
		} else if (folder_has_records(folder) && folder->end.start < whole_start) {
			whole_start = folder->end.start;
		}
	}
	signs->lacks_start |= gaps > 1 || (gaps && whole_start >= gap_end);
	signs->differs |= gaps > 0;
}

static struct signs signs_of_topic(const struct replicas *all, size_t first, size_t end)
{
	struct signs signs = { 0 };

	for (size_t after; first < end; first = after) {
		after = replicas_of_partition(all, first);
		take_signs(&signs, all->at + first, all->at + after);
	}
	return signs;
}

/* ---- compaction ---- */

/* Those of Schema Registry, Connect, MirrorMaker and Streams, by default and in common set-ups. */
static bool has_name_of_compacted(struct kmeta_bytes topic)
{
	static const char *const patterns[] = { "_schemas",
		                                "*connect*[-_.]offset",
		                                "*connect*[-_.]offsets",
		                                "*connect*[-_.]config",
		                                "*connect*[-_.]configs",
		                                "*connect*[-_.]status",
		                                "*connect*[-_.]statuses",
		                                "mm2-*.internal",
		                                "*.checkpoints.internal",
		                                "*-changelog" };
	char name[256];

	snprintf(name, sizeof(name), "%.*s", (int)topic.size, (const char *)topic.data);
	for (size_t i = 0; i < sizeof(patterns) / sizeof(patterns[0]); i++)
		if (!fnmatch(patterns[i], name, 0))
			return true;
	return false;
}

static bool follow_cleaner(struct storage *t, struct kmeta_bytes topic, struct signs signs)
{
	struct recovery *s = t->s;

	if (topic_is_compacted(s->state, nullptr, topic))
		return true;
	if (!byte_set_has(&s->brought_back, topic)) {
		if (signs.is_cleaned && s->is_old)
			name_list_add(s, &t->cleaned, topic, -1);
		return true;
	}
	if (!signs.is_cleaned && !has_name_of_compacted(topic))
		return true;
	name_list_add(s, &t->compacted, topic, -1);
	if (!recovery_is_kafkas_own(topic))
		byte_set_add(&s->guessed, topic);
	return !s->guessed.failed &&
	       entities_set_topic_config(s->state, topic, POLICY_SETTING, "compact", true);
}

/* ---- tiered storage ---- */

enum tiers { TIERS_NO, TIERS_MAYBE, TIERS_YES };

/* A replica from which somebody has removed old segments looks like a tiered one. */
static enum tiers judge_tiers(const struct storage *t, struct kmeta_bytes topic, struct signs signs)
{
	const struct recovery *s = t->s;
	const bool is_unknown = s->is_old || byte_set_has(&s->brought_back, topic);

	if (byte_set_has(&t->named_tiered, topic))
		return TIERS_YES;
	if (byte_set_has(&t->named_local, topic) || (s->is_current && !is_unknown))
		return TIERS_NO;
	if (!t->has_tiers)
		return signs.lacks_start && is_unknown && (!t->refuses_tiers || signs.is_noted)
		               ? TIERS_MAYBE
		               : TIERS_NO;
	if (!t->refuses_tiers &&
	    (signs.is_noted ||
	     (signs.lacks_start && !topic_is_compacted(s->state, nullptr, topic))))
		return TIERS_YES;
	return signs.is_noted || signs.differs || signs.may_lack ? TIERS_MAYBE : TIERS_NO;
}

/* Kafka does not tier a compacted topic. */
static bool follow_storage(struct storage *t, struct kmeta_bytes topic, struct signs signs)
{
	struct recovery *s = t->s;
	const enum tiers tiers = judge_tiers(t, topic, signs);

	if (tiers == TIERS_MAYBE)
		name_list_add(s, &t->doubted, topic, -1);
	if (tiers != TIERS_YES)
		return follow_cleaner(t, topic, signs);
	name_list_add(s, &t->tiered, topic, -1);
	return entities_set_topic_config(s->state, topic, TIERED_SETTING, "true", true) &&
	       entities_set_topic_config(s->state, topic, POLICY_SETTING, "delete", true);
}

static void find_tiered_system(struct storage *t)
{
	const struct recovery *s = t->s;
	const enum configured system = recovery_configured_switch(s, TIERED_SYSTEM);

	t->refuses_tiers = system == CONFIGURED_OFF || system == CONFIGURED_BOTH;
	t->has_tiers = system == CONFIGURED_ON || system == CONFIGURED_BOTH ||
	               image_topic_named(s->state, bytes_of(REMOTE_METADATA_TOPIC));
	for (size_t n = 0; n < s->replicas.count && !t->has_tiers;
	     n = replicas_of_topic(&s->replicas, n))
		t->has_tiers = topic_is_tiered(s->state, s->replicas.at[n].topic);
}

/* ---- all topics ---- */

static enum kmeta_status take_storage_names(struct storage *t, const char *option, const char *text,
                                            struct byte_set *names, struct kmeta_finding *why)
{
	for (struct kmeta_bytes list = bytes_of(text ? text : ""), name;
	     typed_item(&list, &name);) {
		const bool is_tiered = topic_is_tiered(t->s->state, name);
		const char *fault =
			!image_topic_named(t->s->state, name)
				? "cannot find metadata or partitions for"
			: recovery_is_kafkas_own(name) ? "Kafka does not support tiered storage for"
			: names != &t->named_local     ? NULL
			: byte_set_has(&t->named_tiered, name) ? "conflicts with --tiered for"
			: is_tiered ? "tiered storage is already enabled for"
				    : NULL;

		if (fault)
			return finding_set(why, KMETA_BAD_ARGUMENT, "%s: %s topic '%.*s'", option,
			                   fault, (int)name.size, (const char *)name.data);
		byte_set_add(names, name);
	}
	return names->failed ? finding_memory(why) : KMETA_OK;
}

static bool is_unsettled(const struct recovery *s, struct kmeta_bytes topic)
{
	return image_topic_named(s->state, topic) && !recovery_is_kafkas_own(topic) &&
	       !topic_is_tiered(s->state, topic);
}

/* A tiered topic that the state has as another proves it old, which counts for all topics. */
static void settle_age(const struct storage *t)
{
	struct recovery *s = t->s;
	const struct replicas *all = &s->replicas;

	for (size_t first = 0, end; !s->is_current && first < all->count; first = end) {
		const struct kmeta_bytes topic = all->at[first].topic;

		end = replicas_of_topic(all, first);
		s->is_old |= is_unsettled(s, topic) && !byte_set_has(&s->brought_back, topic) &&
		             judge_tiers(t, topic, signs_of_topic(all, first, end)) == TIERS_YES;
	}
}

static bool follow_stored_topics(struct storage *t)
{
	const struct replicas *all = &t->s->replicas;
	struct kmeta_bytes list = bytes_of(t->s->asked->tiered ? t->s->asked->tiered : ""), topic;

	for (size_t first = 0, end; first < all->count; first = end) {
		topic = all->at[first].topic;
		end = replicas_of_topic(all, first);
		if (is_unsettled(t->s, topic) &&
		    !follow_storage(t, topic, signs_of_topic(all, first, end)))
			return false;
	}
	/* Those without a folder are left. */
	while (typed_item(&list, &topic))
		if (!topic_is_tiered(t->s->state, topic) &&
		    !follow_storage(t, topic, (struct signs){ 0 }))
			return false;
	return true;
}

static void say_storage(struct storage *t)
{
	struct recovery *s = t->s;
	const bool is_refused = t->refuses_tiers && (t->tiered.count || t->doubted.count);
	size_t start;

	name_list_say(s, "tiered: " TIERED_SETTING "=true will be set for topics ", &t->tiered,
	              ". A broker without " TIERED_SYSTEM
	              "=true will reject these topics. Use --not-tiered=NAME to leave the config "
	              "unset for a topic");
	start = s->result.text.size;
	name_list_say(
		s,
		AT_RISK "cannot determine whether tiered storage holds older records for topics ",
		&t->doubted,
		". Rerun with --tiered=NAME,... or --not-tiered=NAME,... before starting Kafka. "
		"If you set " TIERED_SETTING
		" after startup, Kafka will delete the remote segments");
	if (is_refused)
		buffer_text(&s->result.text,
		            AT_RISK "a broker's configuration is missing " TIERED_SYSTEM
		                    "=true, so that broker will reject tiered topics\n");
	recovery_note_risk(s, start);
	s->result.has_warning |= t->cleaned.count || t->compacted.count;
	name_list_say(s,
	              "compacted topics (inferred from their names or cleaner-offset-checkpoint): ",
	              &t->compacted, "; verify this list before the log cleaner runs");
	name_list_say(s,
	              "warning: cleaner-offset-checkpoint lists topics that are not configured "
	              "as compacted: ",
	              &t->cleaned,
	              "; if compaction was enabled later, set cleanup.policy before setting "
	              "retention");
}

enum kmeta_status recovery_follow_storage(struct recovery *s, struct kmeta_finding *why)
{
	struct storage t = { .s = s };
	enum kmeta_status status =
		take_storage_names(&t, "--tiered", s->asked->tiered, &t.named_tiered, why);

	if (status == KMETA_OK)
		status = take_storage_names(&t, "--not-tiered", s->asked->not_tiered,
		                            &t.named_local, why);
	find_tiered_system(&t);
	settle_age(&t);
	if (status == KMETA_OK && !follow_stored_topics(&t))
		status = finding_memory(why);
	say_storage(&t);
	byte_set_release(&t.named_tiered);
	byte_set_release(&t.named_local);
	return status;
}
