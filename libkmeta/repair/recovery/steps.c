/* SPDX-License-Identifier: Apache-2.0 */
/*
 * steps.c: plans how to bring a cluster back with the result. tests/kit/person.py follows these
 * steps on real servers.
 *
 * Every node gives up its old metadata log. So none can be ahead of the new leader or remember other
 * voters, and the same steps serve a lost majority, an earlier point and a rewritten state.
 */
#include "cluster/state/settings.h"
#include "core/base/quote.h"
#include "diagnose/node/identity.h"
#include "diagnose/node/properties.h"
#include "diagnose/node/small_files.h"
#include "repair/recovery/recovery.h"

#define FIRST_RECORDS "bootstrap.checkpoint"

struct planning {
	const struct recovery *s;
	struct plan *p;
	struct node_set others; /* old voters that are none now */
};

/* ---- words ---- */

static struct plan_step *add_step_for(struct planning *t, enum plan_kind kind, const char *before,
                                      const struct node_set *nodes, const char *after)
{
	struct plan_step *step = plan_add(t->p, kind, -1, "%s", before);

	buffer_add(&step->nodes.ids, nodes->ids.at, nodes->ids.size);
	node_set_put(&step->text, "node", nodes);
	buffer_text(&step->text, after);
	return step;
}

/* A host from a log may be anything. */
static void put_voter_address(struct kmeta_buffer *out, const struct kmeta_voter *voter)
{
	if (!voters_has_address(voter)) {
		buffer_text(out, "HOST:PORT");
		return;
	}
	buffer_text(out, strchr(voter->host, ':') ? "[" : "");
	quote_terminal(out, bytes_of(voter->host));
	buffer_format(out, "%s:%u", strchr(voter->host, ':') ? "]" : "", voter->port);
}

static void put_listed_voter(const struct planning *t, const char *before,
                             const struct kmeta_voter *voter)
{
	struct kmeta_buffer *out = &plan_last(t->p)->setting;

	buffer_text(out, before);
	if (!t->s->result.is_dynamic)
		buffer_format(out, "%d@", voter->id);
	put_voter_address(out, voter);
}

static void say_listener(const struct planning *t)
{
	if (t->s->result.endpoints.count > t->s->result.voters->count)
		plan_name_listener(t->p, bytes_of(t->s->result.voters->at->listener));
}

static void put_quorum_setting(const struct planning *t, bool with_others)
{
	const struct recovery *s = t->s;

	say_listener(t);
	buffer_format(&plan_last(t->p)->setting, "controller.quorum.%s=",
	              s->result.is_dynamic ? "bootstrap.servers" : "voters");
	for (size_t i = 0; i < s->result.voters->count; i++)
		put_listed_voter(t, i ? "," : "", &s->result.voters->at[i]);
	for (size_t i = 0; with_others && i < s->old_voters->count; i++)
		if (node_set_has(&t->others, s->old_voters->at[i].id))
			put_listed_voter(t, ",", &s->old_voters->at[i]);
}

static struct plan_place place_of_node(const struct recovery *s, int32_t id)
{
	return s->result.is_other_cluster ? (struct plan_place){ .node = id }
	                                  : recovery_place_of(s, id);
}

/* ---- old files ---- */

static bool has_old_log(const struct disk *disk)
{
	return disk->home && disk->node.id >= 0 && disk->metadata_name;
}

/* The older release cannot read the level in that file. */
static void move_old_files(const struct planning *t, struct plan_place place)
{
	plan_change(t->p, place, PLAN_ASIDE,
	            place.disk && place.disk->metadata_name ? place.disk->metadata_name
	                                                    : METADATA_DIRECTORY,
	            NULL);
	if (t->s->asked->level && (!place.disk || identity_has(place.disk->home, FIRST_RECORDS)))
		plan_change(t->p, place, PLAN_ASIDE, FIRST_RECORDS, NULL);
}

/* Their settings still name the old voters. The script of a container may format a dynamic one so too. */
static bool leaves_empty_majority(const struct planning *t)
{
	return quorum_is_majority(node_set_count(&t->others), t->s->old_voters->count);
}

static void step_stop(struct planning *t)
{
	plan_add(t->p, DO_STOP, -1, "stop every node, including the brokers");
	if (leaves_empty_majority(t)) {
		buffer_text(&plan_last(t->p)->text,
		            ", and prevent systemd, Kubernetes or any other supervisor from "
		            "restarting ");
		node_set_put(&plan_last(t->p)->text, "node", &t->others);
		buffer_text(&plan_last(t->p)->text,
		            ". With empty logs, those nodes would form their own quorum and "
		            "treat their partitions as stray. To avoid this, list all voters in "
		            "--voters");
	}
	buffer_text(&plan_last(t->p)->text, ". Then " COPY_VOLUMES);
}

/* A refusal after the first change would leave an outdated log with the highest epoch. */
static void step_check(struct plan *p)
{
	struct kmeta_buffer *command;

	plan_add(
		p, DO_CHECK, -1,
		"before you change any node, run this check on every node, for each of its log "
		"directories. It changes nothing. It fails if an input has changed, or if a directory "
		"with records was no input. If the report names a risk to records, it also fails "
		"until you accept that with " ACCEPT_RISKS);
	command = plan_command(p);
	buffer_text(command, "sh ");
	plan_put_source(command, p);
	buffer_text(command, "/" CHECK_FILE " \"$DIR\"");
}

static void step_set_aside(struct planning *t)
{
	const struct recovery *s = t->s;
	bool has_one = false;

	FOR_EACH_DISK (disk, s->disks) {
		if (!has_old_log(disk) || disk != disk_list_find(s->disks, disk->node.id))
			continue;
		if (!has_one)
			plan_add(t->p, DO_CHANGE_FILES, -1,
			         "move the old metadata logs aside (keep them on the same "
			         "volume), and leave the partitions in place");
		has_one = true;
		move_old_files(t, plan_on_disk(disk));
	}
	plan_add(t->p, DO_CHANGE_FILES, -1,
	         "move the metadata log aside on every %snode that has one. If a lost controller "
	         "comes back, move its log aside before starting it, or a second leader may be "
	         "elected",
	         has_one ? "other " : "");
	move_old_files(t, (struct plan_place){ .node = -1 });
	if (s->asked->level)
		plan_add(t->p, DO_CHANGE_RELEASE, -1, "on every node, install the older release");
}

/* The new log cannot tell that they were deleted, so kmeta would take them for lost. */
static void step_leave_out(const struct planning *t)
{
	const struct replicas *all = &t->s->replicas;
	const size_t before = t->p->count;

	for (const struct replica *at = all->at; at && at < all->at + all->count; at++) {
		if (!recovery_leaves_out(t->s, at) && !(at->is_used && at->is_displaced))
			continue;
		if (t->p->count == before)
			plan_add(t->p, DO_CHANGE_FILES, -1,
			         "move aside the directories of deleted topics, and any corrupt "
			         "or incomplete replicas that will be re-replicated");
		plan_change(t->p, plan_on_disk(at->disk), PLAN_ASIDE, at->folder->name, NULL);
	}
}

/* ---- the new log ---- */

static void put_properties_of(const struct planning *t, struct plan_place place,
                              const struct kmeta_voter *voter, enum plan_verb verb)
{
	struct kmeta_node node = t->s->result.node;
	struct kmeta_buffer text = { 0 };

	if (voter->id != node.id) {
		node.id = voter->id;
		node.has_directory_id = t->s->result.is_dynamic;
		memcpy(node.directory_id, voter->directory, sizeof(node.directory_id));
	}
	properties_put(&text, &node);
	if (verb == PLAN_WRITE)
		plan_change(t->p, place, PLAN_ASIDE, PROPERTIES_FILE, NULL);
	plan_change(t->p, place, verb, PROPERTIES_FILE, buffer_string(&text));
	t->p->failed |= !buffer_close(&text);
}

/* The script of a container may have formatted an empty volume, with another directory id. */
static void step_new_log(struct planning *t, const struct kmeta_voter *voter)
{
	const struct recovery *s = t->s;
	const struct plan_place place = place_of_node(s, voter->id);
	struct plan_step *step = plan_add(t->p, DO_CHANGE_FILES, voter->id,
	                                  "on node %d, install the new log", voter->id);

	recovery_repeat_condition(t->p, &step->nodes);
	if (place.disk) {
		/* An earlier plan or a start may have left one since. */
		if (!has_old_log(place.disk))
			move_old_files(t, place);
		if (voter->id == s->result.node.id && s->result.node.has_directory_id &&
		    memcmp(s->result.node.directory_id, place.disk->node.directory_id, IMAGE_ID) !=
		            0)
			put_properties_of(t, place, voter, PLAN_WRITE);
	} else {
		buffer_format(&step->text, ". DIR %smust be owned by the Kafka user",
		              node_set_has(&t->p->awaited, voter->id) ? "" : "may be empty, and ");
		move_old_files(t, place);
		put_properties_of(t, place, voter, s->result.is_dynamic ? PLAN_WRITE : PLAN_SUPPLY);
	}
	plan_change(t->p, place, PLAN_INSTALL, METADATA_DIRECTORY, METADATA_DIRECTORY);
}

/* ---- up to the first leader ---- */

/* The records that name dynamic voters may be in a hole, which quorum-state shows. The new quorum is static. */
static bool has_lost_voters(const struct recovery *s)
{
	for (size_t n = 0; s->asked->past_holes && !s->was_dynamic && n < s->logs.count; n++)
		if (s->logs.at[n]->election.version > 0)
			return true;
	return s->is_rebuilt;
}

/* Other nodes find the leader among the old static voters, so they need no change. */
static bool keeps_static_setting(const struct recovery *s)
{
	return !s->was_dynamic && !s->result.is_other_cluster && !has_lost_voters(s) &&
	       (!s->old_voters->count || voters_find(s->old_voters, s->result.node.id));
}

static void step_configure(struct planning *t)
{
	const struct recovery *s = t->s;

	if (s->result.is_dynamic || has_lost_voters(s)) {
		plan_add(t->p, DO_SET_QUORUM, -1,
		         "set this config on every node, and remove controller.quorum.%s",
		         s->result.is_dynamic ? "voters" : "bootstrap.servers");
		put_quorum_setting(t, true);
		return;
	}
	if (keeps_static_setting(s) && !recovery_changes_voters(s))
		return;
	add_step_for(t, DO_SET_VOTERS, "on ", &s->result.voter_ids, ", set this config");
	put_quorum_setting(t, false);
	if (keeps_static_setting(s))
		return;
	plan_add(t->p, DO_SET_VOTERS, -1, "set this config on every other node");
	put_quorum_setting(t, true);
}

static bool is_only_a_broker(const struct planning *t, int32_t id)
{
	return id >= 0 && !node_set_has(&t->s->result.voter_ids, id) &&
	       !node_set_has(&t->others, id) && recovery_keeps_broker(t->s, id);
}

/* Only a log that was moved aside, or the script's journal, tells --before-start of a recovery. */
static bool may_lack_old_log(const struct recovery *s, const struct node_set *brokers)
{
	for (size_t n = 0; n < node_set_count(brokers); n++) {
		const struct disk *disk = disk_list_find(s->disks, node_set_ids(brokers)[n]);

		if (!disk || !disk_has_records(disk))
			return true;
	}
	return false;
}

static void step_start(struct planning *t)
{
	const struct recovery *s = t->s;
	struct plan_step *step =
		add_step_for(t, DO_START_RECOVERED, "start ", &s->result.voter_ids, "");
	struct node_set brokers = { 0 };

	for (size_t b = 0; b < node_set_count(&s->brokers) && !s->result.is_other_cluster; b++)
		if (is_only_a_broker(t, node_set_ids(&s->brokers)[b]))
			node_set_add(&brokers, node_set_ids(&s->brokers)[b]);
	for (size_t n = 0; n < s->disks.count && !s->result.is_other_cluster; n++)
		if (s->disks.at[n]->folders.count && is_only_a_broker(t, s->disks.at[n]->node.id))
			node_set_add(&brokers, s->disks.at[n]->node.id);
	node_set_sort(&brokers);
	recovery_repeat_condition(t->p, &s->result.voter_ids);
	if (node_set_count(&brokers) || s->result.is_other_cluster) {
		buffer_text(&step->text,
		            s->result.is_other_cluster ? ", then the brokers" : ", then ");
		node_set_put(&step->text, s->result.is_other_cluster ? NULL : "broker", &brokers);
		recovery_repeat_condition(t->p, &brokers);
	}
	if (node_set_count(&t->others)) {
		buffer_text(&step->text, ". Leave ");
		node_set_put(&step->text, "node", &t->others);
		buffer_text(&step->text, " stopped for now");
	}
	/* Until they time out, Kafka puts new partitions on brokers that do not run. */
	if (kmeta_image_count(s->state, KMETA_BROKER) &&
	    !(s->asked->left_out_kinds & 1u << KMETA_BROKER))
		buffer_text(
			&step->text,
			". Wait 10 seconds (broker.session.timeout.ms) before you create topics");
	if (may_lack_old_log(s, &brokers))
		buffer_text(
			&step->text,
			". After changes by hand, kmeta verify --before-start needs --ask-quorum on a broker that had lost its log");
	buffer_append(&t->p->followers.ids, &brokers.ids);
	buffer_append(&t->p->followers.ids, &t->others.ids);
	node_set_sort(&t->p->followers);
	t->p->failed |= brokers.ids.failed || t->p->followers.ids.failed;
	node_set_release(&brokers);
}

/* ---- back to all voters ---- */

static void steps_add_dynamic(struct planning *t)
{
	const struct kmeta_voter *leader = &t->s->result.voters->at[0];
	struct kmeta_buffer address = { 0 };

	add_step_for(t, DO_FORMAT_AND_START,
	             "to restore the other voters, run this as the Kafka user on ", &t->others,
	             ", then start Kafka there");
	recovery_repeat_condition(t->p, &t->others);
	plan_format_node(t->p, t->s->result.node.cluster_id, true);
	add_step_for(t, DO_ADD_VOTER, "run this on ", &t->others,
	             ", one node at a time, once that node has started");
	put_voter_address(&address, leader);
	say_listener(t);
	plan_change_voters(t->p, kmeta_buffer_bytes(&address),
	                   disk_controller_protocol(t->s->state, bytes_of(leader->listener)),
	                   "add-controller");
	t->p->failed |= !buffer_close(&address);
}

/* Each gets a copy of the log, since empty voters could elect one of their own. */
static void steps_add_static(struct planning *t)
{
	const struct recovery *s = t->s;

	buffer_format(&add_step_for(t, DO_WIDEN_VOTERS, "to restore the other voters, stop ",
	                            &s->result.voter_ids, ". Then, on each stopped node, ")
	                       ->text,
	              "set controller.quorum.voters %s, and rename the quorum-state file",
	              keeps_static_setting(s) ? "to its previous value"
	                                      : "to match the other nodes");
	buffer_text(plan_command(t->p), "(cd \"$DIR\"/" METADATA_DIRECTORY
	                                " && mv quorum-state " FORMER_QUORUM_STATE ")");
	plan_add(t->p, DO_COPY_LOG, -1,
	         "copy the last leader's " METADATA_DIRECTORY
	         " to each of the other voters. On each one, set COPY to the copied directory "
	         "and run this as the Kafka user");
	recovery_repeat_condition(t->p, &t->p->awaited);
	plan_format_node(t->p, s->result.node.cluster_id, false);
	/* A kept log may have the snapshot at offset 0, which 4.4 has just written read-only. */
	buffer_format(plan_command(t->p),
	              "mkdir -p \"$DIR\"/" METADATA_DIRECTORY
	              " && cp%s \"$COPY\"/*.* \"$COPY\"/" EPOCHS_FILE
	              " \"$DIR\"/" METADATA_DIRECTORY,
	              s->asked->keep_log ? " -f" : "");
	plan_add(t->p, DO_START, -1, "start all voters");
	recovery_repeat_condition(t->p, &t->p->awaited);
}

/* ---- the hold ---- */

static void step_release(struct recovery *s, struct plan *p)
{
	struct plan_step *step;
	struct kmeta_buffer *command;

	if (!s->result.release.calls)
		return;
	if (s->asked->out_kind != OUT_DIRECTORY) {
		plan_add(p, DO_BY_HAND, -1,
		         "before starting Kafka, run the recovery again with --no-hold. Then run "
		         "kmeta diff -o sh on the two outputs, with the --no-hold output second, "
		         "to generate the script that re-enables retention");
		return;
	}
	step = plan_add(
		p, DO_RELEASE_HOLD, -1,
		"once the cluster is serving clients, re-enable retention. The command below "
		"lists the retention that will apply to each topic; correct any wrong value "
		"on the cluster first. To apply the configs, rerun the command with "
		"MAY_DELETE=yes, or with ALLOW=configs/topic/NAME for individual topics. Kafka "
		"will then delete any records that those configs do not retain");
	name_list_put(s, &step->text,
	              ". The script will not restore these previous values: ", &s->former);
	command = plan_command(p);
	buffer_text(command, "BOOTSTRAP=\"${BROKER:?}\" sh ");
	plan_put_source(command, p);
	buffer_text(command, "/" RELEASE_FILE);
}

static void step_earlier_release(const struct recovery *s, struct plan *p)
{
	plan_add(
		p, DO_NOTE, -1,
		"%s, run the " RELEASE_FILE
		" of the earlier recovery that still holds some topics. "
		"Only that script has their original configs. If it is lost, see kmeta help recovery",
		s->result.release.calls ? "only after that script has released all of its topics"
					: "once the cluster is serving clients");
}

/* ---- all steps ---- */

static void steps_for_directory(struct planning *t)
{
	const struct recovery *s = t->s;

	for (size_t i = 0; i < s->old_voters->count && !s->result.is_other_cluster; i++)
		if (!node_set_has(&s->result.voter_ids, s->old_voters->at[i].id))
			node_set_add(&t->others, s->old_voters->at[i].id);
	node_set_sort(&t->others);
	t->p->preface =
		"run each step on the affected node. DIR is its metadata.log.dir (by default, "
		"the first entry in log.dirs),\n"
		"  and CONFIG is its configuration file. If you ran kmeta on a copy, substitute "
		"the node's real DIR.\n"
		"  Use -o sh to generate a script that checks and applies the file changes, and "
		"can undo them.";
	if (!s->result.is_other_cluster) {
		t->p->checks_topics = true;
		recovery_list_known_topics(s, &t->p->topic_ids);
		t->p->result = s->may_hold ? s->state : NULL;
		t->p->inputs = s->disks;
		t->p->keeps_some = node_set_count(&s->asked->kept) > 0;
		step_stop(t);
		step_check(t->p);
		step_set_aside(t);
	}
	step_leave_out(t);
	if (s->trust != STATE_EXACT)
		cure_folders(t->p, &s->replicas);
	for (size_t n = 0; !s->result.is_other_cluster && n < s->disks.count; n++)
		if (s->disks.at[n]->folders.count && s->disks.at[n]->node.id >= 0)
			cure_foreign_folders(t->p, s->disks.at[n]);
	for (size_t i = 0; i < s->result.voters->count; i++)
		step_new_log(t, &s->result.voters->at[i]);
	step_configure(t);
	step_start(t);
	/* Before release 3.7, controllers do not register: there may be others. */
	if (s->result.is_dynamic && s->result.voters->count && node_set_count(&t->others))
		steps_add_dynamic(t);
	else if (!s->result.is_dynamic && !s->result.is_other_cluster && !has_lost_voters(s) &&
	         (node_set_count(&t->others) || !s->old_voters->count))
		steps_add_static(t);
}

static void steps_for_bootstrap(const struct recovery *s, struct plan *p)
{
	const struct plan_place places[] = { plan_on_disk(s->bootstrap_disk), { .node = -1 } };

	p->preface = "do not start any node in the new cluster yet.";
	p->cluster_id = s->bootstrap_disk->node.cluster_id;
	plan_choose_aside(p, (struct disk_list){ (struct disk **)&s->bootstrap_disk, 1 }, 1);
	for (size_t n = 0; n < 2; n++) {
		plan_add(p, DO_REPLACE_BOOTSTRAP, -1, "%s",
		         n ? "do the same on every other controller, since any of them may be the "
		             "first leader"
		           : "replace the bootstrap metadata written by kafka-storage.sh format");
		plan_change(p, places[n], PLAN_ASIDE, s->bootstrap_name, NULL);
		plan_change(p, places[n], PLAN_INSTALL, s->bootstrap_name, NULL);
	}
	plan_add(p, DO_START, -1,
	         "start every node. ACLs take effect only if authorizer.class.name is set");
}

void recovery_make_plan(struct recovery *s)
{
	struct planning t = { .s = s, .p = &s->result.plan };

	t.p->source = s->asked->out_kind == OUT_STREAM ? NULL : s->asked->out;
	t.p->cluster_id = s->result.node.cluster_id;
	plan_choose_aside(t.p, s->disks, s->result.epoch_written);
	if (s->asked->bootstrap) {
		steps_for_bootstrap(s, t.p);
	} else if (s->asked->out_kind == OUT_DIRECTORY) {
		recovery_ask_for_disks(s);
		recovery_await_brokers(s);
		steps_for_directory(&t);
	} else {
		plan_add(t.p, DO_BY_HAND, -1,
		         s->asked->out_kind == OUT_FILE
		                 ? "put the snapshot in an otherwise empty " METADATA_DIRECTORY
		                   " and name the file %s. The parent log directory must contain "
		                   "meta.properties"
		                 : "the file must be named %s for Kafka to load it",
		         s->result.name);
	}
	step_release(s, t.p);
	if (s->was_held)
		step_earlier_release(s, t.p);
	if (s->cuts_replicas && s->asked->out_kind == OUT_DIRECTORY)
		plan_add(
			t.p, DO_NOTE, -1,
			"restore the replication factor with kafka-reassign-partitions.sh, once "
			"the replaced brokers are running. Until then, partitions have replicas "
			"only on the kept brokers, and may reject writes because of min.insync.replicas");
	t.p->failed |= t.others.ids.failed || t.p->topic_ids.failed;
	node_set_release(&t.others);
}
