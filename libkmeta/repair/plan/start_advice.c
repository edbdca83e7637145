/* SPDX-License-Identifier: Apache-2.0 */
/* start_advice.c: the steps for a node that may not start. */
#include "repair/plan/start_advice.h"

#include "core/base/clock.h"
#include "core/base/port.h"
#include "core/base/quote.h"
#include "core/print/forms.h"
#include "core/print/json_writer.h"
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

/* ---- the ways on after a loss ---- */

static void advise_asking(struct plan *p, const struct quorum *q)
{
	if (!quorum_is_only_voter(q))
		plan_add(
			p, DO_START_IF_LED, -1,
			"start the other nodes, and rerun this check with --ask-quorum=HOST:PORT,... for their controllers. "
			"It passes once the quorum has a leader, and other brokers lead all partitions that this node lacks");
}

static void advise_comparing(struct plan *p)
{
	plan_add(
		p, DO_NAME_MORE, -1,
		"if the cluster cannot run without this node, stop all nodes, and run kmeta on all nodes' log directories. "
		"It says whether a start loses records, and prints a recovery that elects the most complete replicas");
}

static void advise_accepting(struct plan *p, const struct quorum *q, enum readiness readiness)
{
	const struct acceptance acceptance = acceptance_of(q, clock_now());

	plan_add(p, DO_ACCEPT_START, -1,
	         "if %s, or you accept the loss, add --accept-start=%s to this check. "
	         "The code is valid only for these disks as they are now, and for at least a day",
	         readiness == UNREADY_EMPTY ? "this is the first start of a new cluster"
	                                    : "kmeta finds no risk on all nodes",
	         acceptance.code);
	member_text(&plan_last(p)->details, "code", acceptance.code);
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

static bool is_lost_replica(const struct replica *replica, bool is_only)
{
	return replica_lacks_newest(replica) && replica->is_only_replica == is_only;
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
                              bool is_open)
{
	if (readiness == READY)
		return;
	if (readiness >= UNREADY_SECOND_QUORUM) {
		advise_doubt(p, q, readiness);
	} else if (readiness == UNREADY_FAULT && is_open && has_only_lost_replicas(q)) {
		advise_lost_replicas(p, q);
	} else {
		if (readiness == UNREADY_FAULT)
			plan_advise(p, q);
		else
			advise_unready(p, q, readiness);
		if (is_open && !quorum_find_lost_segments(q, NULL))
			plan_add(
				p, DO_NOTE, -1,
				"instead, if the other nodes are running, add --ask-quorum=HOST:PORT,... to this check. It passes if nothing depends on this node. After a full stop, run kmeta on all nodes' log directories");
	}
	if (is_open)
		advise_accepting(p, q, readiness);
}
