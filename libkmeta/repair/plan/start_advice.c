/* SPDX-License-Identifier: Apache-2.0 */
/* start_advice.c: the steps for a node that may not start. */
#include "repair/plan/start_advice.h"

#include "cluster/state/health.h"
#include "cluster/state/image.h"
#include "core/base/port.h"
#include "core/base/quote.h"
#include "core/print/forms.h"
#include "core/print/json_writer.h"
#include "core/record/decode.h"
#include "diagnose/quorum/acceptance.h"
#include "repair/plan/advice.h"
#include "repair/plan/cure_faults.h"

static const struct {
	enum plan_kind kind;
	const char *text;
} unready_steps[UNREADY_SECOND_QUORUM] = {
	[UNREADY_UNREAD] = { DO_MAKE_READABLE,
	                     "make sure that each directory exists, and run kmeta as the Kafka user" },
	[UNREADY_FOREIGN] = { DO_NAME_MORE,
	                      "pass the directories in log.dirs and metadata.log.dir" },
	[UNREADY_SEVERAL_NODES] = { DO_INVESTIGATE,
	                            "check that each volume belongs to this node. To compare several nodes, omit --before-start" },
	[UNREADY_READ_ONLY] = { DO_BY_HAND,
	                        "mount the volume read-write, and make its files writable for the Kafka user. If the kernel has remounted it read-only, check the disk first" },
	[UNREADY_NOT_WRITABLE] = { DO_CHANGE_OWNER,
	                           "if Kafka runs as the current user, chown the files as root. Otherwise, run this check as the Kafka user" },
	[UNREADY_FULL] = { DO_MAKE_ROOM, CURE_MAKE_ROOM },
	[UNREADY_LOST_DIRECTORY] = { DO_BY_HAND,
	                             "check that the right volume is mounted. If the disk was replaced, format it with kafka-storage.sh format --ignore-formatted, and rerun this check" },
	[UNREADY_NO_PROPERTIES] = { DO_NAME_MORE, CURE_FIND_PROPERTIES },
	[UNREADY_NO_LOG] = { DO_NAME_MORE,
	                     "pass all of the node's directories, including metadata.log.dir. If the log is lost, run kmeta on all nodes' log directories" },
	[UNREADY_UNKNOWN_WRITER] = { DO_BY_HAND,
	                             "upgrade kmeta, or add --accept-unknown if this node runs the software that wrote the log" },
	[UNREADY_TOO_OLD] = { DO_CHECK, "run kmeta verify without --before-start" },
	[UNREADY_UNSTABLE] = { DO_CORRECT_CONFIG,
	                       "set unstable.feature.versions.enable=true, and pass --config or --unstable" },
	[UNREADY_NO_RELEASE] = { DO_BY_HAND, "pass the node's roles with --role or --config" },
};

/* An owner other than root is probably Kafka, which a chown would lock out. */
static void advise_owner(struct plan *p, const struct quorum *q)
{
	FOR_EACH_DISK (disk, q->disks)
		if (!p->count && disk->owner.user && disk->owner.user != port_user())
			plan_add(
				p, DO_MAKE_READABLE, -1,
				"run this check as user %u, who owns the files, for example with sudo -u '#%u'",
				(unsigned)disk->owner.user, (unsigned)disk->owner.user);
}

static void advise_unready(struct plan *p, const struct quorum *q, enum readiness readiness)
{
	if (readiness == UNREADY_NOT_WRITABLE)
		advise_owner(p, q);
	plan_add(p, unready_steps[readiness].kind, -1, "%s", unready_steps[readiness].text);
	if (readiness == UNREADY_UNREAD && q->unread) {
		buffer_text(&plan_last(p)->text, ". Name each log directory, and leave out any "
		                                 "directory that is unrelated to Kafka");
	} else if (readiness == UNREADY_FULL) {
		buffer_text(plan_command(p), "df -h ");
		plan_put_address(&plan_last(p)->command, q->disks.at[q->troubled]);
	} else if (readiness == UNREADY_NOT_WRITABLE) {
		buffer_format(plan_command(p), "chown -R -H %u", (unsigned)port_user());
		FOR_EACH_DISK (disk, q->disks)
			if (disk->home)
				quote_after(&plan_last(p)->command, " ", bytes_of(disk->home));
	}
}

/* A unit keeps its options through an upgrade of Kafka. */
static void advise_fault(struct plan *p, struct quorum *q)
{
	const char *const release = q->asked->verifying.release;

	plan_advise(p, q);
	if (release && p->count && plan_last(p)->kind == DO_CHANGE_RELEASE)
		buffer_format(
			&plan_last(p)->text,
			". If this node no longer runs Kafka %s, remove --release from this check",
			release);
}

/* ---- the ways on after a loss ---- */

static void advise_asking(struct plan *p, const struct quorum *q)
{
	if (!quorum_is_only_voter(q))
		plan_add(
			p, DO_START_IF_LED, -1,
			"start the other nodes, and rerun this check with --ask-quorum=HOST:PORT,... for their controllers. "
			"It passes once the quorum has a leader, and other brokers lead all partitions that this node lacks");
}

/* A host that has kept running may have the only complete copy, in its page cache. */
static void advise_comparing(struct plan *p)
{
	plan_add(
		p, DO_NAME_MORE, -1,
		"if the cluster cannot run without this node, stop Kafka everywhere, and run kmeta on all nodes' log directories. "
		"Keep the hosts up, since one that has kept running may have the only complete copy in memory. "
		"kmeta says whether a start loses records, and prints a recovery that elects the most complete replicas");
}

/* ---- a start without a quorum ---- */

/* False: the partition has no other member of the ISR. */
static bool add_in_sync(const struct kmeta_image *state, const struct replica *replica,
                        struct node_set *brokers)
{
	const struct partition *p = replica_partition(state, replica);
	bool has_other = false;

	if (!p)
		return false;
	FOR_EACH_BROKER (broker, partition_numbers(p, PARTITION_ISR))
		if (broker != replica->disk->node.id) {
			node_set_insert(brokers, broker);
			has_other = true;
		}
	return has_other;
}

/*
 * Finds the brokers on which a safe start depends. False: none makes it safe. Only with ELR does Kafka
 * take a broker out of the ISR when it registers after an unclean stop, and so let another one lead.
 */
static bool find_keepers(const struct quorum *q, struct node_set *brokers)
{
	if (!q->state || !image_named_item(q->state, KMETA_FEATURE, ELR_FEATURE) ||
	    quorum_is_only_voter(q) || quorum_find_lost_segments(q, NULL) ||
	    quorum_has_clean_shutdown_file(q))
		return false;
	FOR_EACH_REPLICA (at, &q->replicas) {
		const bool is_unflushed = at->verdict == FOLDER_UNFLUSHED;

		if (is_unflushed && at->is_only_replica)
			continue;
		if (is_unflushed || replica_lacks_newest(at)
		            ? !add_in_sync(q->state, at, brokers)
		            : replica_has_error(at) || at->code == KMETA_LEFTOVER_PARTITION)
			return false;
	}
	node_set_sort(brokers);
	return node_set_count(brokers);
}

static void put_broker_host(struct kmeta_buffer *out, const struct kmeta_image *state,
                            int32_t broker)
{
	enum { HOST = 3 }; /* after the array, its first element and that one's name */
	const struct item *item = image_node(state, KMETA_BROKER, broker);
	struct kmeta_fields fields = { 0 };
	struct kmeta_finding ignored; /* then the ID has to do */
	const struct kmeta_field *endpoints =
		item && item_decode(item, &fields, &ignored) == KMETA_OK
			? kmeta_fields_find(&fields, "endPoints")
			: NULL;

	buffer_format(out, "broker %d", broker);
	if (endpoints && endpoints->span > HOST && endpoints[HOST].value.bytes.size) {
		buffer_text(out, " on ");
		quote_terminal(out, endpoints[HOST].value.bytes);
	}
	kmeta_fields_release(&fields);
}

/* A controller that answers proves nothing: its host may have been restarted too. */
static void say_when_safe(struct plan *p, const struct quorum *q)
{
	struct kmeta_buffer *out = &plan_last(p)->text;
	struct node_set brokers = { 0 };
	const size_t count = find_keepers(q, &brokers) ? node_set_count(&brokers) : 0;

	for (size_t n = 0; n < count; n++) {
		buffer_text(
			out,
			n ? ", "
			  : ". The start is safe if each partition that lacks records has another ISR "
			    "member whose host and Kafka process have kept running. Those members are ");
		put_broker_host(out, q->state, node_set_ids(&brokers)[n]);
	}
	p->failed |= brokers.ids.failed;
	node_set_release(&brokers);
}

/* ---- a person ---- */

static bool is_lost_replica(const struct replica *replica, bool is_only)
{
	return replica_lacks_newest(replica) && replica->is_only_replica == is_only;
}

static size_t count_lost_replicas(const struct replicas *r, bool is_only)
{
	size_t count = 0;

	FOR_EACH_REPLICA (at, r)
		count += is_lost_replica(at, is_only);
	return count;
}

static void advise_accepting(struct plan *p, const struct quorum *q, enum readiness readiness,
                             const struct clearance *c)
{
	const struct acceptance acceptance = acceptance_of(q, c->scope, c->now);
	const bool has_leader = c->answer > CLEARANCE_NO_LEADER;

	plan_add(
		p, DO_ACCEPT_START, -1,
		"if %syou accept the loss, add --accept-start=%s to this check. "
		"The code covers only what this refusal names, for these disks as they are now, and "
		"lasts at least a day",
		c->answer == CLEARANCE_ONLY_REPLICAS ? ""
		: readiness == UNREADY_EMPTY && !has_leader
			? "this is the first start of a new cluster, or "
			: "kmeta finds no risk on all nodes, or ",
		acceptance.code);
	member_text(&plan_last(p)->details, "code", acceptance.code);
	if (!has_leader)
		say_when_safe(p, q);
	if (c->answer == CLEARANCE_ONLY_REPLICAS || count_lost_replicas(&q->replicas, true))
		buffer_text(
			&plan_last(p)->text,
			". If a partition with one replica then has no leader, restart this broker once more");
}

static void advise_doubt(struct plan *p, const struct quorum *q, enum readiness readiness)
{
	if (readiness == UNREADY_EMPTY)
		plan_add(p, DO_KEEP_STOPPED, -1,
		         "unless the node is new, check that the right volume is mounted");
	if (readiness <= UNREADY_EMPTY && quorum_is_only_voter(q) && q->is_dynamic)
		plan_add(
			p, DO_NOTE, -1,
			"if the cluster has other voters, do not start this node, since they can drop every topic. "
			"Move its files away, and format it with --no-initial-controllers");
	if (readiness == UNREADY_OLD_COPY)
		plan_add(
			p, DO_KEEP_STOPPED, -1,
			"keep this broker stopped, and attach its current volumes if they still exist. "
			"As leader, it would make the other replicas truncate the records that it lacks");
	if (readiness == UNREADY_DELETES)
		plan_add(p, DO_KEEP_STOPPED, -1,
		         "back up the directories that are listed as leftover-partition");
	if (!cure_lost_segments(p, q, NULL))
		advise_asking(p, q);
	advise_comparing(p);
}

/* ---- replicas that may lead have lost records ---- */

static bool has_only_lost_replicas(const struct quorum *q)
{
	for (size_t n = 0; n < q->count; n++)
		FOR_EACH_IN (const struct kmeta_finding, f, &q->standings[n].faults)
			if (f->code != KMETA_MISSING_PARTITION &&
			    readiness_is_blocked_by(&q->standings[n], f))
				return false;
	return q->trouble == TROUBLE_PARTITIONS;
}

static void put_lost_partitions(struct kmeta_buffer *out, const struct replicas *r)
{
	FOR_EACH_REPLICA (at, r)
		if (is_lost_replica(at, false))
			IN_OBJECT (out, NULL) {
				member_bytes(out, "topic", at->topic);
				member_number(out, "partition", at->partition);
			}
}

static void put_election(struct plan *p, const struct replicas *r)
{
	struct kmeta_buffer list = { 0 };

	IN_OBJECT (&list, NULL)
		IN_ARRAY (&list, "partitions")
			put_lost_partitions(&list, r);
	quote_after(plan_command(p), "printf '%s\\n' ", kmeta_buffer_bytes(&list));
	buffer_text(&plan_last(p)->command, " >election.json");
	buffer_text(plan_command(p), "kafka-leader-election.sh --bootstrap-server \"$SERVER\" "
	                             "--election-type unclean --path-to-json-file election.json");
	p->failed |= !buffer_close(&list);
}

static void advise_other_leaders(struct plan *p, const struct quorum *q)
{
	advise_asking(p, q);
	advise_comparing(p);
	plan_add(
		p, DO_ELECT_UNCLEAN, -1,
		"only if you cannot stop the cluster, run an unclean election, and ask the quorum again. Kafka "
		"elects the first live replica, even the shortest, and any records that it lacks are lost");
	put_election(p, &q->replicas);
}

static void advise_lost_replicas(struct plan *p, const struct quorum *q)
{
	const size_t alone = count_lost_replicas(&q->replicas, true);
	const bool has_others = count_lost_replicas(&q->replicas, false);

	if (has_others)
		plan_add(
			p, DO_KEEP_STOPPED, quorum_newest_log(q)->node_id,
			"keep this broker stopped, and start the controllers and the other brokers. "
			"As leader, it would make the other replicas truncate the records that it lacks. "
			"If you left out any of its log directories, rerun the check with all of them");
	cure_lost_segments(p, q, NULL);
	if (alone)
		plan_add(
			p, DO_RESTORE_PARTITIONS, quorum_newest_log(q)->node_id,
			"attach the volume again or restore the missing files, and rerun the check with all log directories. "
			"Otherwise, accept the loss: this broker had the only replica of %s",
			form_count((int64_t)alone, "partition").at);
	if (has_others)
		advise_other_leaders(p, q);
}

void plan_advise_before_start(struct plan *p, struct quorum *q, enum readiness readiness,
                              const struct clearance *c)
{
	const bool is_open = c->is_needed;

	if (readiness == READY)
		return;
	if (c->answer == CLEARANCE_ONLY_REPLICAS) {
		plan_add(
			p, DO_RESTORE_PARTITIONS, -1,
			"attach the broker's current volumes or restore their files, and rerun the check with "
			"all log directories. No other broker has the records of an only replica");
	} else if (readiness >= UNREADY_SECOND_QUORUM) {
		advise_doubt(p, q, readiness);
	} else if (readiness == UNREADY_FAULT && is_open && has_only_lost_replicas(q)) {
		advise_lost_replicas(p, q);
	} else {
		if (readiness == UNREADY_FAULT)
			advise_fault(p, q);
		else
			advise_unready(p, q, readiness);
		if (is_open && !quorum_find_lost_segments(q, NULL))
			plan_add(
				p, DO_NOTE, -1,
				"instead, if the other nodes are running, add --ask-quorum=HOST:PORT,... to this check. It passes if nothing depends on this node. After a full stop, run kmeta on all nodes' log directories");
	}
	if (is_open && c->scope != NO_CODE)
		advise_accepting(p, q, readiness, c);
}
