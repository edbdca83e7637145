/* SPDX-License-Identifier: Apache-2.0 */
/* voters.c: finds the voters of the quorum, and which directories are theirs. */
#include <stdlib.h>
#include <string.h>

#include "info.h"

void info_put_path(struct kmeta_buffer *out, const char *path)
{
	kmeta_shell_word(out, (struct kmeta_bytes){ (const uint8_t *)path, strlen(path) });
}

void info_put_name(struct kmeta_buffer *out, const struct kmeta_info *info)
{
	if (info->node_id >= 0)
		kmeta_buffer_format(out, "node %d", info->node_id);
	else
		info_put_path(out, info->address);
}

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

/* ---- clusters and nodes ---- */

/* A log counts more than any number of empty disks, which may have been formatted wrongly. */
static size_t weigh_cluster(const struct info *i, const char *cluster_id)
{
	size_t weight = 0;

	for (size_t n = 0; n < i->count; n++)
		if (!strcmp(i->at[n]->cluster_id, cluster_id))
			weight += i->at[n]->kind == KMETA_INFO_METADATA ? i->count : 1;
	return weight;
}

/* Returns the cluster of most logs, or the first one of several. */
static const char *main_cluster(const struct info *i)
{
	const char *best = "";
	size_t most = 0;

	for (size_t n = 0; n < i->count; n++) {
		const size_t weight = weigh_cluster(i, i->at[n]->cluster_id);

		if (i->at[n]->cluster_id[0] && weight > most) {
			best = i->at[n]->cluster_id;
			most = weight;
		}
	}
	return best;
}

/* True if another directory stands for the node: the first one with a log, or else the first. */
static bool has_better_directory(const struct info *i, size_t number)
{
	const bool has_log = i->standings[number].has_log;

	for (size_t n = 0; n < i->count && i->at[number]->node_id >= 0; n++)
		if (i->at[n]->node_id == i->at[number]->node_id && !i->standings[n].is_stranger &&
		    (i->standings[n].has_log == has_log ? n < number : !has_log))
			return true;
	return false;
}

static void find_nodes(struct info *i)
{
	const char *cluster = main_cluster(i);
	bool has_records = false;

	for (size_t n = 0; n < i->count; n++) {
		const struct kmeta_info *info = i->at[n];

		i->standings[n].has_log = info->segments || info->checkpoints;
		i->standings[n].is_stranger =
			info->cluster_id[0] && strcmp(info->cluster_id, cluster) != 0;
		has_records |= info->kind == KMETA_INFO_METADATA;
	}
	for (size_t n = 0; n < i->count; n++) {
		struct standing *s = &i->standings[n];
		const bool is_second = has_better_directory(i, n);

		s->is_twin = is_second && s->has_log;
		s->is_further = is_second && !s->has_log;
		s->is_node =
			!is_second && !s->is_stranger && (s->has_log || i->at[n]->has_properties);
		s->is_blank = s->is_node && has_records && i->at[n]->end_offset <= 0 &&
		              i->at[n]->kind != KMETA_INFO_FILE;
		i->nodes += s->is_node;
	}
}

/* ---- the voters that the disks name ---- */

const struct kmeta_info *info_newest_log(const struct info *i)
{
	const struct kmeta_info *newest = NULL;

	for (size_t n = 0; n < i->count; n++)
		if (!i->standings[n].is_stranger && i->standings[n].has_log &&
		    (!newest || kmeta_info_compare(i->at[n], newest) > 0))
			newest = i->at[n];
	return newest;
}

static bool is_only_broker(const struct kmeta_info *info)
{
	return kmeta_info_node_is(info, info->node_id, KMETA_NODE_BROKER) &&
	       !info_is_voter_id(&info->log_voters, info->node_id) &&
	       !info_is_voter_id(&info->elected_voters, info->node_id);
}

/* After a restore, the logs of brokers still name the earlier voters. */
const struct kmeta_info *info_log_of_voters(const struct info *i)
{
	const struct kmeta_info *newest = info_newest_log(i), *best = NULL;

	for (size_t n = 0; n < i->count; n++)
		if (i->standings[n].is_node && i->standings[n].has_log &&
		    !is_only_broker(i->at[n]) && i->at[n]->last_epoch == newest->last_epoch &&
		    (!best || kmeta_info_compare(i->at[n], best) > 0))
			best = i->at[n];
	return best ? best : newest;
}

static void take_voters(struct info *i, const struct kmeta_info_voters *voters, const char *from)
{
	if (!voters->count)
		return;
	i->recorded = voters;
	i->recorded_in = from;
}

/*
 * Chooses the best source for the voters: the newest log if it has them. Otherwise they are in the
 * configuration, of which quorum-state has a copy from the last start, and the last election has
 * the voters of that time.
 */
static void find_recorded(struct info *i)
{
	const struct kmeta_info *newest = info_log_of_voters(i), *latest = NULL;

	if (!newest)
		return;
	for (size_t n = 0; n < i->count; n++)
		if (i->standings[n].is_node && i->at[n]->file_voters.count &&
		    (!latest || i->at[n]->leader_epoch > latest->leader_epoch))
			latest = i->at[n];
	take_voters(i, &newest->elected_voters, "the last election in the log");
	if (latest)
		take_voters(i, &latest->file_voters, "quorum-state");
	take_voters(i, &newest->log_voters, "the log");
	i->is_dynamic = newest->log_voters.known;
}

/* ---- the voters of the configuration ---- */

static bool any_state_says(const struct info *i, int32_t id, enum kmeta_node_fact fact)
{
	for (size_t n = 0; n < i->count; n++)
		if (!i->standings[n].is_stranger && kmeta_info_node_is(i->at[n], id, fact))
			return true;
	return false;
}

/* True unless something shows that the node is only a broker. */
static bool may_be_controller(const struct info *i, const struct kmeta_info *info)
{
	const int32_t id = info->node_id;

	if (any_state_says(i, id, KMETA_NODE_CONTROLLER) ||
	    info_is_voter_id(&info->file_voters, id) ||
	    (i->recorded && info_is_voter_id(i->recorded, id)))
		return true;
	return !any_state_says(i, id, KMETA_NODE_BROKER) && !info->partition_directories &&
	       !info->file_voters.count;
}

static void configure_voter(struct info *i, int32_t id)
{
	i->configured.known = true;
	i->configured.at[i->configured.count++].id = id;
}

static int by_voter_id(const void *a, const void *b)
{
	const struct kmeta_info_voter *x = a, *y = b;

	return (x->id > y->id) - (x->id < y->id);
}

static void assume_configured(struct info *i)
{
	for (size_t v = 0; i->recorded && v < i->recorded->count; v++)
		configure_voter(i, i->recorded->at[v].id);
	i->is_assumed = !i->is_dynamic;
	for (size_t n = 0; i->is_assumed && i->nodes > 1 && n < i->count; n++) {
		const struct kmeta_info *info = i->at[n];

		if (i->standings[n].is_node && info->node_id >= 0 && may_be_controller(i, info) &&
		    !info_is_voter_id(&i->configured, info->node_id))
			configure_voter(i, info->node_id);
	}
}

static bool find_configured(struct info *i)
{
	const size_t named = i->verifying.static_voters_count;

	i->configured.at = calloc(named + i->count + (i->recorded ? i->recorded->count : 0),
	                          sizeof(*i->configured.at));
	if (!i->configured.at)
		return false;
	for (size_t v = 0; v < named; v++)
		configure_voter(i, i->verifying.static_voters[v]);
	if (!named)
		assume_configured(i);
	qsort(i->configured.at, i->configured.count, sizeof(*i->configured.at), by_voter_id);
	return true;
}

/* Each node believes its own log, and its configuration if that log names no voters. */
static void find_role(struct info *i, const struct kmeta_info *info, struct standing *s)
{
	const struct kmeta_info_voters *own =
		info->log_voters.known ? &info->log_voters : &i->configured;

	s->electors = info_is_among(own, info) ? own : NULL;
	s->is_voter = i->voters && info_is_among(i->voters, info);
	s->is_other = i->voters && !s->is_voter && info_is_voter_id(i->voters, info->node_id);
	s->is_broker =
		!s->is_voter && !s->electors && info->node_id >= 0 && !may_be_controller(i, info);
	i->given += s->is_voter;
}

bool info_find_voters(struct info *i)
{
	find_nodes(i);
	find_recorded(i);
	if (!find_configured(i))
		return false;
	i->voters = i->is_dynamic ? i->recorded : i->configured.known ? &i->configured : NULL;
	i->majority = i->voters ? i->voters->count / 2 + 1 : 0;
	for (size_t n = 0; n < i->count; n++)
		if (i->standings[n].is_node)
			find_role(i, i->at[n], &i->standings[n]);
	return true;
}
