/* SPDX-License-Identifier: Apache-2.0 */
/* advice.c: gives the verdict of kmeta-info, and says what to do first. */
#include "info.h"

#define HEADLINE(i, ...) kmeta_buffer_format(&(i)->headline, __VA_ARGS__)
#define FIRST(i, ...)    kmeta_buffer_format(&(i)->steps->text, __VA_ARGS__)

static void advise_path(struct info *i, const char *before, const char *path, const char *after)
{
	FIRST(i, "%s", before);
	info_put_path(&i->steps->text, path);
	FIRST(i, "%s", after);
}

static void advise_order(struct info *i, const char *before)
{
	if (!i->has_order || i->nodes < 2)
		return;
	FIRST(i, "%s", before);
	info_put_order(i, &i->steps->text);
}

/* Names every disk of the cluster, since a broker may have the newest log. */
static void advise_recovery(struct info *i, const char *before)
{
	if (!i->voters || !i->voters->count)
		return;
	FIRST(i, "%s: kmeta-snapshot --voters=%d --out=new", before,
	      i->newest >= 0 ? i->at[i->newest]->node_id : i->voters->at[0].id);
	for (size_t n = 0; n < i->count; n++) {
		const struct standing *s = &i->standings[n];

		if (!s->is_stranger && !s->leads_alone && (s->has_log || i->at[n]->node_id >= 0))
			advise_path(i, *i->at[n]->address == '-' ? " ./" : " ", i->at[n]->address,
			            "");
	}
}

/* ---- faults of one directory: each returns false if it does not apply ---- */

static bool advise_unread(struct info *i, const struct kmeta_info *info, const struct standing *s)
{
	if (!info->unread.size && !s->totals.unreadable)
		return false;
	advise_path(i, "make sure that ", info->address, " can be read");
	return true;
}

static bool advise_damaged(struct info *i, const struct kmeta_info *info, const struct standing *s)
{
	if (!info->damage[0] && !s->verdict.has_lost_end &&
	    (!info->state_fault[0] || info->kind == KMETA_INFO_FILE))
		return false;
	advise_path(
		i, "copy ", info->address,
		i->nodes > 1
			? " before Kafka starts on it: kmeta-salvage can combine what all of these have"
			: " before Kafka starts on it, and run kmeta-verify on the copy");
	info_steps_refill(i, info, s);
	return true;
}

static bool advise_stranger(struct info *i, const struct kmeta_info *info, const struct standing *s)
{
	if (!s->is_stranger)
		return false;
	advise_path(i, "do not start ", info->address,
	            " together with the others: it belongs to another cluster");
	info_steps_format(i, info);
	return true;
}

static bool advise_twin(struct info *i, const struct kmeta_info *info, const struct standing *s)
{
	if (s->is_twin)
		FIRST(i, "find out which of the directories of node %d is the right one",
		      info->node_id);
	return s->is_twin;
}

static bool advise_alone(struct info *i, const struct kmeta_info *info, const struct standing *s)
{
	if (s->leads_alone)
		FIRST(i,
		      "do not start node %d, which would lead a quorum of its own: move its metadata directory away",
		      info->node_id);
	return s->leads_alone;
}

static bool advise_apart(struct info *i, const struct kmeta_info *info, const struct standing *s)
{
	if (s->apart_at < 0)
		return false;
	info_put_name(&i->steps->text, info);
	FIRST(i,
	      " cannot follow node %d: see with kmeta-diff --log which log is right, move the other metadata directory away so that its node is empty, and ask again",
	      i->at[i->newest]->node_id);
	return true;
}

static bool advise_replaced(struct info *i, const struct kmeta_info *info, const struct standing *s)
{
	if (!s->is_other || (i->nodes > 1 && !i->has_order))
		return false;
	FIRST(i, "node %d has another directory than its voter: ", info->node_id);
	advise_order(i, "");
	if (i->nodes < 2)
		FIRST(i, "see that the other voters have a leader");
	info_steps_replace_voter(i, info);
	return true;
}

static bool advise_faulty(struct info *i, const struct kmeta_info *info, const struct standing *s)
{
	if (s->is_faulty && s->in_the_way && info->log_directory)
		info_steps_move_file(i, info, s->in_the_way);
	else if (s->is_faulty)
		advise_path(i, "do not start it yet, and see what is wrong: kmeta-verify ",
		            info->address, "");
	return s->is_faulty;
}

static bool advise_on_faults(struct info *i)
{
	static bool (*const worst_first[])(struct info *, const struct kmeta_info *,
	                                   const struct standing *) = {
		advise_unread, advise_damaged, advise_stranger, advise_twin,
		advise_alone,  advise_apart,   advise_replaced, advise_faulty
	};

	for (size_t a = 0; a < sizeof(worst_first) / sizeof(worst_first[0]); a++)
		for (size_t n = 0; n < i->count; n++)
			if (worst_first[a](i, i->at[n], &i->standings[n]))
				return true;
	return false;
}

/* ---- risks of the quorum ---- */

/* False for the disks of one node, of a new cluster, and of brokers and observers alone. */
static bool is_about_quorum(const struct info *i)
{
	bool has_voter = false, has_records = false;

	for (size_t n = 0; n < i->count; n++) {
		has_voter |= i->standings[n].is_voter || i->standings[n].is_other;
		has_records |= i->at[n]->kind == KMETA_INFO_METADATA;
	}
	return i->nodes > 1 && has_voter && has_records;
}

static bool has_blank_voter(const struct info *i)
{
	for (size_t n = 0; n < i->count; n++)
		if (i->standings[n].is_blank && i->standings[n].is_voter)
			return true;
	return false;
}

static bool needs_order(const struct info *i)
{
	for (size_t n = 0; n < i->count; n++)
		if (i->standings[n].forgot_lead && i->standings[n].is_voter)
			return true;
	return i->loss > LOSS_UNCOMMITTED || has_blank_voter(i) || i->worst < 0;
}

static void advise_missing(struct info *i)
{
	size_t count = 0;

	FIRST(i, "look for ");
	for (size_t v = 0; v < i->voters->count; v++) {
		bool given = false;

		for (size_t n = 0; n < i->count; n++)
			given |= i->standings[n].is_voter &&
			         i->at[n]->node_id == i->voters->at[v].id;
		if (!given)
			FIRST(i, "%snode %d", count++ ? ", " : "", i->voters->at[v].id);
	}
}

static bool advise_on_risks(struct info *i)
{
	if (!is_about_quorum(i))
		return false;
	if (i->given < i->majority) {
		FIRST(i, "no majority: %zu of %zu voters are given and %zu are needed; ", i->given,
		      i->voters->count, i->majority);
		advise_missing(i);
		FIRST(i, " before anything is formatted");
	} else if (!needs_order(i)) {
		return false;
	} else if (!i->has_order) {
		FIRST(i, "start nothing yet: %s",
		      i->is_assumed ? "name controller.quorum.voters with --static-voters"
		                    : "no order is safe; copy every directory");
	} else if (kmeta_info_compare(info_newest_log(i), i->at[i->newest]) > 0 &&
	           info_loss(i, (size_t)i->newest) > LOSS_UNCOMMITTED) {
		advise_path(i, "start nothing yet: no voter has the newest records, which ",
		            info_newest_log(i)->address, " has");
		advise_recovery(i, "; to keep them");
	} else if (info_may_lack_records(i) && i->given < i->voters->count) {
		advise_missing(i);
		advise_order(i, ", which may have newer records; failing that, ");
	} else {
		advise_order(i, "");
	}
	return true;
}

static bool advise_unreachable(struct info *i)
{
	size_t at = 0;
	const struct kmeta_info_voter *voter = info_next_unreachable(i, &at);

	if (voter)
		FIRST(i,
		      "correct advertised.listeners of node %d and restart it while there is a leader: the next election may fail",
		      voter->id);
	return voter;
}

/* ---- nothing is wrong ---- */

static void advise_all_well(struct info *i)
{
	bool needs_setting = false, needs_mount = false, is_unknown = false;

	for (size_t n = 0; n < i->count; n++) {
		const struct verdict *verdict = &i->standings[n].verdict;

		is_unknown |= verdict->outlook == OUTLOOK_UNKNOWN;
		needs_setting |= verdict->needs_unstable;
		needs_mount |= verdict->outlook == OUTLOOK_CONDITION && !verdict->needs_unstable;
	}
	FIRST(i, "all is well%s%s: ",
	      !i->bad_causes ? ""
	      : i->count > 1 ? " with the disks"
	                     : " with the disk",
	      is_unknown
	              ? " if the cluster runs such software (if not, take the log of another node)"
	      : needs_setting ? " if Kafka has unstable.feature.versions.enable=true"
	      : needs_mount   ? " once Kafka can write there"
	                      : "");
}

static void advise_sound_log(struct info *i, const struct kmeta_info *info,
                             const struct standing *s)
{
	if (info->node_id < 0) {
		FIRST(i,
		      "find its meta.properties, one directory above the log: only this file says which node it is");
		return;
	}
	advise_all_well(i);
	if (i->nodes > 1)
		FIRST(i, "these are disks of brokers or observers, which follow the quorum");
	else if (s->verdict.outlook == OUTLOOK_UNKNOWN)
		FIRST(i, "use only the software that wrote it");
	else if (!i->voters)
		FIRST(i, "only controller.quorum.voters says whether it is a voter");
	else if (s->is_broker)
		FIRST(i, "it is the disk of a broker, which follows the quorum");
	else if (!s->is_voter)
		FIRST(i, "it follows the quorum as an observer, until it is added to the voters");
	else if (!s->can_win)
		FIRST(i, "%zu of %zu voters are needed; name the others too, to see who can lead",
		      i->majority, i->voters->count);
	else
		FIRST(i, "it is the only voter and can start alone%s",
		      i->is_assumed ? ", if controller.quorum.voters still says so" : "");
}

static void advise_one(struct info *i, const struct kmeta_info *info, const struct standing *s)
{
	struct kmeta_finding what;

	switch (info->kind) {
	case KMETA_INFO_NOTHING:
		if (info->below)
			advise_path(i, "look below it: kmeta-info ", info->below, "");
		else if (info->log_directory)
			FIRST(i,
			      "nothing of Kafka is here: see whether the right volume is mounted");
		else if (common_is_foreign(info->address, &what))
			FIRST(i, "%s", what.message);
		else
			FIRST(i, "name the log directory that it is from");
		break;
	case KMETA_INFO_TOPIC:
		FIRST(i,
		      "name the directory above it: the metadata log is in __cluster_metadata-0 there, or in that of metadata.log.dir");
		break;
	case KMETA_INFO_PARTITIONS:
		FIRST(i,
		      "the metadata log is in another directory of this node (metadata.log.dir, or the first of log.dirs): name that one");
		break;
	case KMETA_INFO_FORMATTED:
		advise_all_well(i);
		FIRST(i,
		      "it was only formatted; if the cluster is not new, name the other controllers too before you start it");
		break;
	case KMETA_INFO_FILE:
		FIRST(i, "name the directory that it is from, to see whose it is");
		break;
	case KMETA_INFO_METADATA:
		advise_sound_log(i, info, s);
		break;
	}
}

static void advise_sound_quorum(struct info *i)
{
	advise_all_well(i);
	FIRST(i, "start the %svoters in any order", i->given < i->voters->count ? "given " : "");
}

/* ---- the headline ---- */

static int weigh_directory(const struct info *i, size_t n)
{
	const struct standing *s = &i->standings[n];

	if (s->is_faulty)
		return 4 + (int)s->verdict.outlook;
	return i->at[n]->kind != KMETA_INFO_METADATA ? s->is_node : s->totals.warnings ? 3 : 2;
}

/* Returns the worst directory, or else the first one with a log. */
static size_t main_directory(const struct info *i)
{
	size_t best = 0;

	for (size_t n = 1; n < i->count; n++)
		if (weigh_directory(i, n) > weigh_directory(i, best))
			best = n;
	return best;
}

static void write_headline(struct info *i, size_t n, bool is_well)
{
	const struct standing *s = &i->standings[n];
	const bool is_quorum = is_about_quorum(i);

	if (is_quorum && i->loss > LOSS_UNCOMMITTED) {
		HEADLINE(i, "at risk: node %d can be elected %s, and the others then lose records",
		         i->at[i->worst]->node_id,
		         i->standings[i->worst].is_blank ? "with an empty log"
		                                         : "without all of the log");
	} else if (s->is_faulty || (s->totals.judged && is_well && i->nodes < 2)) {
		if (i->nodes > 1) {
			info_put_name(&i->headline, i->at[n]);
			HEADLINE(i, ": ");
		}
		verdict_put(&i->headline, &s->verdict, &s->totals);
	} else if (is_quorum && i->worst < 0) {
		HEADLINE(i, "no majority: these disks alone cannot elect a leader");
	} else if (s->totals.judged && !is_well) {
		HEADLINE(i, "at risk: %s",
		         has_blank_voter(i)
		                 ? "a voter has an empty log"
		                 : "no log is damaged, but the nodes do not fit together");
	} else if (s->totals.judged) {
		HEADLINE(
			i, "%s: %s", s->totals.warnings ? "whole" : "clean",
			is_quorum
				? "these voters can elect a leader, and keep all that was committed"
				: "no log is damaged");
	}
}

static void advise_observers(struct info *i)
{
	for (size_t n = 0; i->is_dynamic && n < i->count; n++)
		if (i->standings[n].is_node && !i->standings[n].is_voter &&
		    kmeta_info_node_is(i->at[n], i->at[n]->node_id, KMETA_NODE_CONTROLLER))
			info_steps_add_voter(i, i->at[n]);
}

/* That a disk is well is no step, if the cluster needs some. */
static void set_first_aside(struct info *i)
{
	kmeta_buffer_format(&i->asides, "%.*s\n", (int)i->steps->text.size, i->steps->text.at);
	i->steps->text.size = i->steps_count = 0;
}

bool info_advise(struct info *i)
{
	const size_t n = main_directory(i);
	bool is_well;

	info_step(i);
	is_well = !advise_on_faults(i) && !advise_on_risks(i) && !advise_unreachable(i);
	if (is_well && is_about_quorum(i))
		advise_sound_quorum(i);
	else if (is_well)
		advise_one(i, i->at[n], &i->standings[n]);
	if (i->nodes > 1 && i->given < i->majority && info_newest_log(i))
		advise_recovery(i, "; if a majority of the voters is lost for good");
	if (is_well && i->bad_causes && !is_about_quorum(i) && i->nodes < 2 &&
	    i->at[n]->node_id >= 0)
		set_first_aside(i);
	if (is_well && !i->bad_causes)
		advise_observers(i);
	write_headline(i, n, is_well);
	return is_well;
}
