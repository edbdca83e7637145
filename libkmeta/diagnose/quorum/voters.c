/* SPDX-License-Identifier: Apache-2.0 */
/* voters.c: finds the voters of the quorum, and which directories are theirs. */
#include <stdlib.h>
#include <string.h>

#include "diagnose/check/check_config.h"
#include "diagnose/quorum/quorum.h"

/* ---- voters ---- */

static const struct kmeta_info_voter *voter_of(const struct kmeta_info_voters *voters, int32_t id)
{
	for (size_t v = 0; v < voters->count; v++)
		if (voters->at[v].id == id)
			return &voters->at[v];
	return NULL;
}

bool info_is_voter_id(const struct kmeta_info_voters *voters, int32_t id)
{
	return voter_of(voters, id) != NULL;
}

void info_put_voter_ids(struct kmeta_buffer *out, const struct kmeta_info_voters *voters)
{
	kmeta_buffer_format(out, "[");
	for (size_t v = 0; v < voters->count; v++)
		kmeta_buffer_format(out, "%s%d", v ? "," : "", voters->at[v].id);
	kmeta_buffer_format(out, "]");
}

bool info_is_among(const struct kmeta_info_voters *voters, const struct kmeta_info *info)
{
	/* Voters from a static configuration have this directory id. */
	static const char any[] = "AAAAAAAAAAAAAAAAAAAAAA";
	const struct kmeta_info_voter *voter = voter_of(voters, info->node_id);

	return voter &&
	       (!voter->directory[0] || !info->directory_id[0] || !strcmp(voter->directory, any) ||
	        !strcmp(voter->directory, info->directory_id));
}

const struct kmeta_info_voters *info_named_voters(const struct kmeta_info *info)
{
	if (info->log_voters.known)
		return &info->log_voters;
	if (info->file_voters.count)
		return &info->file_voters;
	return info->elected_voters.known ? &info->elected_voters : NULL;
}

/* ---- nodes ---- */

/* True if another directory stands for the node: the first one with a log, or else the first. */
static bool has_better_directory(const struct quorum *q, size_t number)
{
	const bool has_log = q->standings[number].has_log;

	for (size_t n = 0; n < q->count && q->at[number]->node_id >= 0; n++)
		if (q->at[n]->node_id == q->at[number]->node_id && !q->standings[n].is_stranger &&
		    (q->standings[n].has_log == has_log ? n < number : !has_log))
			return true;
	return false;
}

static void find_nodes(struct quorum *q)
{
	bool has_records = false;

	for (size_t n = 0; n < q->count; n++) {
		const struct kmeta_info *info = q->at[n];

		q->standings[n].has_log = info->segments || info->checkpoints;
		q->standings[n].is_stranger = q->histories.of[n] > 0;
		has_records |= info->kind == KMETA_INFO_METADATA;
	}
	for (size_t n = 0; n < q->count; n++) {
		struct standing *s = &q->standings[n];
		const bool is_second = has_better_directory(q, n);

		s->is_twin = is_second && s->has_log && !s->is_stranger;
		s->is_node = !is_second && !s->is_stranger && !q->disks.at[n]->text.files &&
		             (s->has_log || q->at[n]->has_properties);
		s->lacks_volume = s->is_node && q->disks.at[n]->log_volume.path;
		s->is_blank = s->is_node && !s->lacks_volume && has_records &&
		              q->at[n]->end_offset <= 0 && q->at[n]->kind != KMETA_INFO_FILE;
		q->nodes += s->is_node;
	}
}

const struct disk *quorum_without_volume(const struct quorum *q)
{
	for (size_t n = 0; n < q->count; n++)
		if (q->standings[n].lacks_volume)
			return q->disks.at[n];
	return NULL;
}

/* ---- the voters that the disks name ---- */

const struct kmeta_info *quorum_newest_log(const struct quorum *q)
{
	const struct kmeta_info *newest = NULL;

	for (size_t n = 0; n < q->count; n++)
		if (!q->standings[n].is_stranger && q->standings[n].has_log &&
		    (!newest || kmeta_info_compare(q->at[n], newest) > 0))
			newest = q->at[n];
	return newest;
}

static bool is_only_broker(const struct kmeta_info *info)
{
	return kmeta_info_node_is(info, info->node_id, KMETA_NODE_BROKER) &&
	       !info_is_voter_id(&info->log_voters, info->node_id) &&
	       !info_is_voter_id(&info->elected_voters, info->node_id);
}

/* After a restore, the logs of brokers still name the earlier voters. */
const struct kmeta_info *quorum_log_of_voters(const struct quorum *q)
{
	const struct kmeta_info *newest = quorum_newest_log(q), *best = NULL;

	for (size_t n = 0; n < q->count; n++)
		if (q->standings[n].is_node && q->standings[n].has_log &&
		    !is_only_broker(q->at[n]) && q->at[n]->last_epoch == newest->last_epoch &&
		    (!best || kmeta_info_compare(q->at[n], best) > 0))
			best = q->at[n];
	return best ? best : newest;
}

static void take_voters(struct quorum *q, const struct kmeta_info_voters *voters, const char *from)
{
	if (!voters->count)
		return;
	q->recorded = voters;
	q->recorded_in = from;
}

/*
 * Chooses the best source for the voters: the newest log if it has them. Otherwise they are in the
 * configuration, of which quorum-state has a copy from the last start, and the last election has
 * the voters of that time.
 */
static void find_recorded(struct quorum *q)
{
	const struct kmeta_info *newest = quorum_log_of_voters(q), *latest = NULL;

	for (size_t n = 0; n < q->count; n++)
		if (q->standings[n].is_node && q->at[n]->file_voters.count &&
		    (!latest || q->at[n]->leader_epoch > latest->leader_epoch))
			latest = q->at[n];
	if (newest)
		take_voters(q, &newest->elected_voters, "the last election in the log");
	if (latest)
		take_voters(q, &latest->file_voters, "quorum-state");
	if (newest)
		take_voters(q, &newest->log_voters, "the log");
	q->is_dynamic = newest && newest->log_voters.known;
}

/* ---- the voters of the configuration ---- */

static bool any_state_says(const struct quorum *q, int32_t id, enum kmeta_node_fact fact)
{
	for (size_t n = 0; n < q->count; n++)
		if (!q->standings[n].is_stranger && kmeta_info_node_is(q->at[n], id, fact))
			return true;
	return false;
}

/* True unless something shows that the node is only a broker. */
static bool may_be_controller(const struct quorum *q, const struct kmeta_info *info)
{
	const int32_t id = info->node_id;

	/* A recovery gives its checkpoint to the voters alone, and no file names them until they start. */
	if (!q->recorded && info->checkpoint_offset > 0 &&
	    info->end_offset == info->checkpoint_offset && !info->has_quorum_state)
		return true;
	if (any_state_says(q, id, KMETA_NODE_CONTROLLER) ||
	    info_is_voter_id(&info->file_voters, id) ||
	    (q->recorded && info_is_voter_id(q->recorded, id)))
		return true;
	return !any_state_says(q, id, KMETA_NODE_BROKER) && !info->partition_directories &&
	       !info->file_voters.count;
}

static void configure_voter(struct quorum *q, int32_t id)
{
	q->configured.known = true;
	q->configured.at[q->configured.count++].id = id;
}

static void assume_configured(struct quorum *q)
{
	for (size_t v = 0; q->recorded && v < q->recorded->count; v++)
		configure_voter(q, q->recorded->at[v].id);
	q->is_assumed = !q->is_dynamic;
	for (size_t n = 0; q->is_assumed && q->nodes > 1 && n < q->count; n++) {
		const struct kmeta_info *info = q->at[n];

		if (q->standings[n].is_node && info->node_id >= 0 && may_be_controller(q, info) &&
		    !info_is_voter_id(&q->configured, info->node_id))
			configure_voter(q, info->node_id);
	}
}

static bool find_configured(struct quorum *q)
{
	const size_t named = q->asked->verifying.static_voters_count;

	q->configured.at = calloc(named + q->count + (q->recorded ? q->recorded->count : 0),
	                          sizeof(*q->configured.at));
	if (!q->configured.at)
		return false;
	for (size_t v = 0; v < named; v++)
		configure_voter(q, q->asked->verifying.static_voters[v]);
	if (!named)
		assume_configured(q);
	qsort(q->configured.at, q->configured.count, sizeof(*q->configured.at), numbers_order);
	return true;
}

/* Returns the ids, as int32_t, that controller.quorum.voters has for a disk. Empty: unknown. */
static struct kmeta_bytes quorum_set_voters(const struct quorum *q, size_t n)
{
	const struct config *config = quorum_config(q, q->disks.at[n]);

	if (config && config->voters.size)
		return kmeta_buffer_bytes(&config->voters);
	return bytes_at(q->asked->verifying.static_voters,
	                q->asked->verifying.static_voters_count * sizeof(int32_t));
}

/* The renamed file stays forever, so only its epoch shows that no election has followed. */
static bool is_prepared_for_more_voters(const struct disk *disk)
{
	struct kmeta_finding ignored; /* then nothing shows that it is prepared */
	struct quorum_state former = { 0 };
	struct side_text text = { 0 };
	const bool is_prepared = disk->metadata &&
	                         side_text_read_in(&text, disk->metadata, FORMER_QUORUM_STATE,
	                                           &ignored) == KMETA_OK &&
	                         quorum_state_parse(&former, &text) && !*former.fault &&
	                         former.epoch >= disk->info.last_epoch;

	quorum_state_release(&former);
	side_text_release(&text);
	return is_prepared;
}

/*
 * Holds the settings against the disks, or else against those of the first node. The last step of a
 * recovery adds voters too, but gives each a copy of the log. The guard sees only one of these copies.
 */
static bool has_other_voters(const struct quorum *q, size_t n)
{
	const struct kmeta_info_voters *known = q->recorded ? q->recorded : q->voters;
	const struct kmeta_bytes ids = quorum_set_voters(q, n);
	const size_t count = ids.size / sizeof(int32_t);
	size_t kept = 0, given = 0, with_log = 0;

	if (q->is_dynamic || !known || !wire_has(ids, &q->at[n]->node_id, sizeof(int32_t)))
		return false;
	for (size_t v = 0; v < known->count; v++)
		kept += wire_has(ids, &known->at[v].id, sizeof(int32_t));
	for (size_t k = 0; k < q->count; k++) {
		if (!q->standings[k].is_node || !wire_has(ids, &q->at[k]->node_id, sizeof(int32_t)))
			continue;
		given++;
		with_log += q->recorded && !q->at[k]->file_voters.count && quorum_newest_log(q) &&
		            !kmeta_info_compare(q->at[k], quorum_newest_log(q));
	}
	return kept < known->count ||
	       (kept < count &&
	        with_log < (is_prepared_for_more_voters(q->disks.at[n]) ? given : count));
}

/* Each node believes its own log, and its configuration if that log names no voters. */
static void find_role(struct quorum *q, const struct disk *disk, struct standing *s)
{
	const struct kmeta_info *info = &disk->info;
	const struct kmeta_info_voters *own = disk->voters_at_damage.known ? &disk->voters_at_damage
	                                      : info->log_voters.known     ? &info->log_voters
	                                                                   : &q->configured;
	const bool knows_no_voters = q->is_dynamic && own == &q->configured &&
	                             !q->asked->verifying.static_voters_count &&
	                             config_is_for_dynamic_quorum(quorum_config(q, disk));

	s->electors = !knows_no_voters && info_is_among(own, info) ? own : NULL;
	s->own_voters = info->log_voters.known || !q->asked->verifying.static_voters_count
	                        ? info_named_voters(info)
	                        : NULL;
	s->own_voters = s->own_voters ? s->own_voters : q->voters;
	s->is_voter = q->voters && info_is_among(q->voters, info);
	s->is_other = q->voters && !s->is_voter && info_is_voter_id(q->voters, info->node_id);
	s->is_broker =
		!s->is_voter && !s->electors && info->node_id >= 0 && !may_be_controller(q, info);
	q->given += s->is_voter;
}

static bool voter_has_moved(const struct quorum *q, const struct disk *disk)
{
	const struct config *config = quorum_config(q, disk);
	const struct kmeta_info_voter *voter =
		q->is_dynamic && q->voters ? voter_of(q->voters, disk->info.node_id) : NULL;

	return config && voter && config_has_moved(config, voter);
}

/* A start makes even a damaged log of the voters final, but none of a broker. False: out of memory. */
static bool find_decisive(struct quorum *q)
{
	struct node_set ids = { 0 };
	bool room;

	for (size_t v = 0; q->voters && v < q->voters->count; v++)
		node_set_add(&ids, q->voters->at[v].id);
	q->is_decisive = disk_list_is_final(q->disks, &ids);
	room = !ids.ids.failed;
	node_set_release(&ids);
	return room;
}

bool quorum_is_only_voter(const struct quorum *q)
{
	return q->nodes == 1 && q->given == 1 && q->majority == 1;
}

/* An only voter wins each of its elections, and raises the epoch by one when it resigns. */
bool quorum_has_met_other_voters(const struct quorum *q)
{
	const struct kmeta_info *log = quorum_newest_log(q);

	return quorum_is_only_voter(q) && q->is_dynamic && log && log->end_offset > 0 &&
	       log->leader_epoch - 1 > log->last_epoch && log->leader_id != log->node_id &&
	       log->voted_id != log->node_id;
}

/* A data directory must not stand in for the directory with which a node votes. */
static void find_voters_without_volume(struct quorum *q)
{
	for (size_t n = 0; q->is_dynamic && q->recorded && n < q->count; n++) {
		const struct kmeta_info_voter *voter = voter_of(q->recorded, q->at[n]->node_id);
		struct standing *s = &q->standings[n];
		uint8_t directory[IMAGE_ID];

		if (s->is_node && voter && kmeta_uuid_parse(voter->directory, directory) &&
		    directories_lack_voter(q->disks, q->asked->configs, voter->id, directory)) {
			s->lacks_volume = true;
			s->is_blank = false;
		}
	}
}

bool quorum_find_voters(struct quorum *q)
{
	find_nodes(q);
	find_recorded(q);
	find_voters_without_volume(q);
	if (!find_configured(q))
		return false;
	q->voters = q->is_dynamic ? q->recorded : q->configured.known ? &q->configured : NULL;
	q->majority = q->voters ? q->voters->count / 2 + 1 : 0;
	for (size_t n = 0; n < q->count; n++)
		if (q->standings[n].is_node && !q->standings[n].lacks_volume) {
			find_role(q, q->disks.at[n], &q->standings[n]);
			q->standings[n].has_other_voters = has_other_voters(q, n);
			q->standings[n].has_moved = voter_has_moved(q, q->disks.at[n]);
		}
	return find_decisive(q);
}
