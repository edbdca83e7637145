/* SPDX-License-Identifier: Apache-2.0 */
/* start_advice.c: the steps for a node that may not start. */
#include "repair/plan/start_advice.h"

#include "core/base/port.h"
#include "core/base/quote.h"
#include "core/print/forms.h"
#include "core/print/json_writer.h"
#include "repair/plan/advice.h"

static const struct {
	enum plan_kind kind;
	const char *text;
} unready_steps[READY] = {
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

/* ---- replicas that may lead have lost records ---- */

/* The steps end with a start that skips the check, so they must leave no other error behind. */
static bool has_only_lost_replicas(const struct quorum *q)
{
	for (size_t n = 0; n < q->count; n++)
		FOR_EACH_IN (const struct kmeta_finding, f, &q->standings[n].faults)
			if (f->code != KMETA_MISSING_PARTITION &&
			    readiness_is_blocked_by(&q->standings[n], f))
				return false;
	FOR_EACH_IN (const struct replica, at, &q->replicas)
		if (at->is_rotated)
			return false;
	return q->trouble == TROUBLE_PARTITIONS;
}

static bool is_lost_replica(const struct replica *replica, bool is_only)
{
	return replica->code == KMETA_MISSING_PARTITION && replica->is_only_replica == is_only;
}

static size_t count_lost_replicas(const struct replicas *r, bool is_only)
{
	size_t count = 0;

	for (size_t n = 0; n < r->count + r->missing_count; n++)
		count += is_lost_replica(replica_at(r, n), is_only);
	return count;
}

static void put_lost_partitions(struct kmeta_buffer *out, const struct replicas *r)
{
	for (size_t n = 0; n < r->count + r->missing_count; n++)
		if (is_lost_replica(replica_at(r, n), false))
			IN_OBJECT (out, NULL) {
				member_bytes(out, "topic", replica_at(r, n)->topic);
				member_number(out, "partition", replica_at(r, n)->partition);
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

static void advise_other_leaders(struct plan *p, const struct quorum *q, const char *partitions)
{
	cure_by_following(p, q, partitions);
	plan_add(
		p, DO_NAME_MORE, -1,
		"otherwise, stop all nodes, and run kmeta on all nodes' log directories. It "
		"prints a kmeta recover command that elects the most complete replicas. Also do this if "
		"the quorum has no majority without this node");
	plan_add(
		p, DO_ELECT_UNCLEAN, -1,
		"only if you cannot stop the cluster, run an unclean election, and check the leaders again. Kafka "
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
	if (alone)
		plan_add(
			p, DO_RESTORE_PARTITIONS, quorum_newest_log(q)->node_id,
			"attach the volume again or restore the missing files, and rerun the check with all log directories. "
			"Otherwise, accept the loss: this broker had the only replica of %s",
			form_count((int64_t)alone, "partition").at);
	if (has_others)
		advise_other_leaders(p, q,
		                     alone ? "all of the replicated partitions among these"
		                           : "all of these partitions");
}

void plan_advise_before_start(struct plan *p, struct quorum *q, enum readiness readiness)
{
	bool may_start = readiness == UNREADY_FAULT && has_only_lost_replicas(q);

	if (may_start)
		advise_lost_replicas(p, q);
	else if (readiness == UNREADY_FAULT)
		plan_advise(p, q);
	else if (readiness != READY)
		advise_unready(p, q, readiness);
	for (size_t n = 0; n < p->count; n++)
		may_start |= p->steps[n].kind == DO_START_IF_LED;
	/* Such a start changes no file beforehand, so the check would refuse it again. */
	if (may_start && !p->changes_count)
		plan_add(
			p, DO_NOTE, -1,
			"if you start the node without changing its files, disable this check for that start");
}
