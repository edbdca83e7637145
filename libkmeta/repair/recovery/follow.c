/* SPDX-License-Identifier: Apache-2.0 */
/* follow.c: decides how far the state can be trusted, and brings it up to the disks. */
#include "core/base/uuid.h"
#include "core/record/kind.h"
#include "core/select/timestamp.h"
#include "diagnose/node/evidence.h"
#include "repair/merge/merge_disks.h"
#include "repair/recovery/recovery.h"
#include "repair/rewrite/entities.h"

/* More than a cluster gives out in its life, and a ten-millionth of all ids. */
#define PRODUCER_ID_MARGIN INT64_C(1000000000000)

/* ---- is the state current? ---- */

static bool is_from_backup(const struct recovery *s)
{
	const struct kmeta_merge_copy *newest = copy_of_log(s, merge_newest_copy(s->merge));

	for (size_t n = 0; n < s->logs.count; n++)
		if (s->logs.at[n]->node.id >= 0 &&
		    copy_of_log(s, n)->end_offset >= newest->end_offset &&
		    copy_of_log(s, n)->last_epoch >= newest->last_epoch)
			return false;
	return true;
}

static bool judge_replicas(struct recovery *s)
{
	return replicas_judge(
		&s->replicas,
		&(struct replica_basis){ .image = s->state, .trust = s->trust, .logs = s->logs });
}

static bool judge_state(struct recovery *s)
{
	bool puts_back = false;

	s->is_old |= !s->merge || s->has_lost_records || is_from_backup(s);
	s->is_current = s->merge && !s->has_lost_records && !s->asked->past_holes &&
	                s->logs.count == s->disks.count &&
	                merge_is_final(s->merge, s->logs, &s->old_voter_ids, recovery_brokers(s));
	s->trust = s->is_current ? STATE_CURRENT : STATE_DOUBTED;
	if (!judge_replicas(s))
		return false;
	for (const struct replica *at = s->replicas.at; at < s->replicas.at + s->replicas.count;
	     at++) {
		s->is_old |= at->is_newer && !byte_set_has(&s->replicas.named, at->topic);
		puts_back |= at->is_used && (at->fate != TOPIC_KNOWN ||
		                             at->folder->parts.suffix != KMETA_STRAY_NONE);
	}
	if (!s->is_current || (!s->is_old && !puts_back && !s->asked->topics))
		return true;
	s->trust = STATE_DOUBTED;
	/* What a current state has deleted stays deleted. */
	return !s->is_old || judge_replicas(s);
}

/* ---- an earlier point ---- */

static bool take_named_topics(const struct recovery *s)
{
	struct kmeta_bytes list = bytes_of(s->asked->topics ? s->asked->topics : ""), name;
	int32_t partitions;

	while (recovery_next_topic(&list, &name, &partitions)) {
		const struct topic *topic = image_topic_named(s->state, name);

		if (topic && !image_topic_named(s->latest, name) &&
		    !image_topic(s->latest, topic->id) && !earlier_take_topic(s->latest, topic))
			return false;
	}
	return true;
}

static bool go_back_in_settings(struct recovery *s)
{
	if (s->asked->point.kind == KMETA_POINT_END)
		return true;
	/* Topics and replicas then go back too, and nothing tells which of them had records. */
	if (!s->latest) {
		s->has_lost_records = true;
		recovery_note_loss(s);
		return true;
	}
	if (!take_named_topics(s) || !earlier_take_settings(s->latest, s->state))
		return false;
	kmeta_image_free(s->state);
	s->state = s->latest;
	s->latest = NULL;
	s->moment = kmeta_image_moment(s->state);
	return true;
}

/* ---- the state ---- */

static bool chooses_leaders(const struct recovery *s)
{
	return recovery_follows_disks(s) || (!s->asked->exact && node_set_count(&s->asked->kept));
}

/* A broker's log without partitions is a copy if it gives the broker some. False: out of memory. */
static bool take_signs_of_age(struct recovery *s, struct disk *disk)
{
	const struct kmeta_point end = { .kind = KMETA_POINT_END };
	struct kmeta_image *own;
	bool room;

	disk->configured = configs_count_directories(s->asked->configs, disk->node.id);
	disk->log_volume = directories_find_log_volume(s->disks, s->asked->configs, disk->node.id);
	if (disk->folders.count || !disk_has_records(disk) ||
	    !node_set_has(&s->brokers, disk->node.id))
		return true;
	own = s->replicas.count ? source_other_state(s, disk->info.address, end) : NULL;
	room = evidence_take(disk, own ? own : s->state, true, s->disks);
	kmeta_image_free(own);
	return room;
}

/* IDs are looked up in Kafka's form. */
static void add_named_topic(struct byte_set *named, struct kmeta_bytes word)
{
	uint8_t id[IMAGE_ID];
	char text[UUID_TEXT + 1];

	byte_set_add(named, word);
	if (!uuid_parse_typed((const char *)word.data, word.size, id))
		return;
	*uuid_print(text, id) = '\0';
	byte_set_add(named, bytes_of(text));
}

static enum kmeta_status read_partitions(struct recovery *s, struct kmeta_finding *why)
{
	const struct kmeta_info_options options = { .size = sizeof(options),
		                                    .progress = s->asked->merging.progress,
		                                    .context = s->asked->merging.context };
	struct kmeta_bytes list = bytes_of(s->asked->topics ? s->asked->topics : ""), name;
	int32_t partitions;
	const bool checks = chooses_leaders(s) && !s->asked->skips_checksums;
	struct kmeta_finding notice;
	bool room;

	if (checks && disk_list_measure(s->disks, &notice) && s->asked->announce)
		s->asked->announce(s->asked->load.context, notice.message);
	for (size_t n = 0; n < s->disks.count; n++)
		if (disk_read(s->disks.at[n], checks ? DISK_CHECKSUMS : DISK_FOLDERS, &options,
		              NULL, why) != KMETA_OK)
			return KMETA_FAILED;
	while (recovery_next_topic(&list, &name, &partitions))
		add_named_topic(&s->replicas.named, name);
	room = replicas_list(&s->replicas, s->disks);
	for (size_t n = 0; room && n < s->disks.count; n++)
		room = take_signs_of_age(s, s->disks.at[n]);
	return room ? KMETA_OK : finding_memory(why);
}

/* A broker takes the batches of a producer whose id was given out twice for duplicates, and drops them. */
static bool raise_producer_ids(struct recovery *s)
{
	int64_t next = s->replicas.next_producer_id;

	for (size_t i = 0; i < s->replicas.count; i++)
		if (s->replicas.at[i].folder->end.producer_id > next)
			next = s->replicas.at[i].folder->end.producer_id;
	buffer_format(&s->result.text, "raised, %s: %sthe next producer ID\n",
	              s->is_old ? "to stay ahead of the brokers" : "in case the brokers are ahead",
	              s->asked->exact ? "" : "leader epochs, partition epochs and ");
	return next > INT64_MAX - 2 * PRODUCER_ID_MARGIN ||
	       entities_set_next_producer_id(s->state,
	                                     next - next % PRODUCER_IDS_BLOCK + PRODUCER_ID_MARGIN);
}

/* Without a recovery, the disks only choose among the brokers that are kept. */
static bool take_state_as_it_is(struct recovery *s)
{
	s->trust = STATE_EXACT;
	return judge_replicas(s) && (!chooses_leaders(s) || recovery_choose_leaders(s)) &&
	       (!recovery_may_join_running_brokers(s) || raise_producer_ids(s));
}

/* Producers choose the times of their records, so the age is only a hint. */
static void say_age(struct recovery *s)
{
	int64_t newest = -1;

	if (!s->is_old || s->is_rebuilt)
		return;
	for (size_t n = 0; n < s->replicas.count; n++)
		if (s->replicas.at[n].folder->tail.time > newest)
			newest = s->replicas.at[n].folder->tail.time;
	buffer_format(&s->result.text, "old: the configs date from %s",
	              s->settings_time > 0 ? time_text(s->settings_time).at : "an unknown time");
	if (s->settings_time > 0 && newest > s->settings_time) {
		buffer_text(&s->result.text, ", ");
		names_put_span(&s->result.text, newest - s->settings_time);
		buffer_text(&s->result.text, " before the newest record on disk");
	}
	buffer_text(&s->result.text,
	            "; configs, ACLs, users and quotas will revert to their values at that time\n");
}

static bool needs_partitions(const struct recovery *s)
{
	return !s->result.is_other_cluster && (s->asked->out_kind == OUT_DIRECTORY ||
	                                       recovery_follows_disks(s) || recovery_is_shaped(s));
}

enum kmeta_status recovery_read_partitions(struct recovery *s, struct kmeta_finding *why)
{
	if ((s->asked->tiered || s->asked->not_tiered || s->asked->users_of) &&
	    !recovery_follows_disks(s))
		return finding_set(
			why, KMETA_BAD_ARGUMENT,
			"--tiered, --not-tiered and --users-of require the brokers' log "
			"directories, and cannot be combined with --exact, --keep-log or "
			"--cluster-id");
	return needs_partitions(s) ? read_partitions(s, why) : KMETA_OK;
}

enum kmeta_status recovery_follow_disks(struct recovery *s, struct kmeta_finding *why)
{
	if (!needs_partitions(s))
		return KMETA_OK;
	if (!recovery_follows_disks(s))
		return take_state_as_it_is(s) ? KMETA_OK : finding_memory(why);
	if (!go_back_in_settings(s) || !judge_state(s))
		return finding_memory(why);
	if (recovery_lend_users(s, why) != KMETA_OK)
		return KMETA_FAILED;
	if (s->is_rebuilt)
		recovery_explain_rebuilt(s);
	if (recovery_add_topics(s, why) != KMETA_OK || recovery_follow_storage(s, why) != KMETA_OK)
		return KMETA_FAILED;
	if ((s->trust == STATE_DOUBTED && !raise_producer_ids(s)) || !recovery_choose_leaders(s))
		return finding_memory(why);
	if (recovery_fill_topics(s, why) != KMETA_OK)
		return KMETA_FAILED;
	say_age(s);
	return KMETA_OK;
}
