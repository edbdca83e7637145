/* SPDX-License-Identifier: Apache-2.0 */
/* trouble.c: finds the worst that is wrong with the disks, and says it in one line. */
#include <stdio.h>

#include "cluster/problems/causes.h"
#include "core/base/quote.h"
#include "diagnose/quorum/quorum.h"

#define HEADLINE(q, ...) kmeta_buffer_format(&(q)->headline, __VA_ARGS__)

/* ---- faults of one directory ---- */

/* A history that can go on by itself needs no choice, unless another one can too. */
static bool needs_choice(const struct quorum *q, size_t n)
{
	const size_t number = q->histories.of[n];
	const struct kmeta_info_voters *own = info_named_voters(q->at[n]);

	return number && history_has_content(&q->histories, q->disks, number) &&
	       (q->given < q->majority || !q->voters ||
	        (own && quorum_is_majority(q->histories.at[number].logs, own->count)));
}

static bool has_trouble(const struct quorum *q, size_t n, enum trouble trouble)
{
	const struct kmeta_info *info = q->at[n];
	const struct standing *s = &q->standings[n];

	switch (trouble) {
	case TROUBLE_UNREAD:
		return info->unread.size || s->totals.unreadable;
	case TROUBLE_HISTORIES:
		return needs_choice(q, n);
	case TROUBLE_VOTERS:
		return s->has_other_voters;
	case TROUBLE_DAMAGED:
		return !s->is_torn && (info->damage[0] || s->verdict.has_lost_end ||
		                       (info->state_fault[0] && info->kind != KMETA_INFO_FILE));
	case TROUBLE_STRANGER:
		return s->is_stranger;
	case TROUBLE_TWIN:
		return s->is_twin;
	case TROUBLE_ALONE:
		return s->leads_alone && !s->is_rival;
	case TROUBLE_RIVAL:
		return s->is_rival;
	case TROUBLE_APART:
		return s->apart_at >= 0;
	case TROUBLE_REPLACED:
		return s->is_other && (q->nodes < 2 || q->has_order);
	case TROUBLE_FAULTY:
		return s->is_faulty && !s->is_torn;
	case TROUBLE_PARTITIONS:
		return s->is_at_risk;
	default:
		return s->has_other_state;
	}
}

static bool find_faulty_disk(struct quorum *q)
{
	for (q->trouble = 0; q->trouble <= TROUBLE_OTHER_STATE; q->trouble++)
		for (q->troubled = 0; q->troubled < q->count; q->troubled++)
			if (has_trouble(q, q->troubled, q->trouble))
				return true;
	return false;
}

/* ---- risks of the quorum ---- */

bool quorum_has_voters_to_compare(const struct quorum *q)
{
	bool has_voter = false, has_records = false;

	for (size_t n = 0; n < q->count; n++) {
		has_voter |= q->standings[n].is_voter || q->standings[n].is_other;
		has_records |= q->at[n]->kind == KMETA_INFO_METADATA;
	}
	return q->nodes > 1 && has_voter && has_records;
}

static bool has_blank_voter(const struct quorum *q)
{
	for (size_t n = 0; n < q->count; n++)
		if (q->standings[n].is_blank && q->standings[n].is_voter)
			return true;
	return false;
}

bool quorum_runs(const struct quorum *q)
{
	size_t running = 0;
	bool has_leader = false;

	for (size_t n = 0; n < q->count; n++)
		if (q->standings[n].is_voter && standing_is_intact(&q->standings[n]) &&
		    disk_may_move_on(q->disks.at[n])) {
			running++;
			has_leader |= q->at[n]->leader_id == q->at[n]->node_id;
		}
	return has_leader && running >= q->majority;
}

/* An empty voter has to wait only for a leader. */
static bool needs_order(const struct quorum *q)
{
	for (size_t n = 0; n < q->count; n++)
		if (q->standings[n].forgot_lead && q->standings[n].is_voter)
			return true;
	return q->loss > LOSS_UNCOMMITTED || (has_blank_voter(q) && !quorum_runs(q)) ||
	       q->worst < 0;
}

/* Only a leader can write a new address into the log. */
static bool have_voters_moved(const struct quorum *q)
{
	size_t moved = 0;

	for (size_t n = 0; n < q->count; n++)
		moved += q->standings[n].is_voter && q->standings[n].has_moved;
	return moved && q->voters->count > 1 && q->voters->count - moved < q->majority;
}

/* Raft counts on voters that forget nothing, and an old copy of a disk looks like a voter that was down. */
bool quorum_may_drop_tail(const struct quorum *q)
{
	for (size_t n = 0; n < q->count; n++)
		if (disk_may_move_on(q->disks.at[n]))
			return false;
	return q->loss == LOSS_UNCOMMITTED;
}

static enum trouble find_risk(const struct quorum *q)
{
	size_t at = 0;

	if (quorum_has_voters_to_compare(q) && q->given < q->majority)
		return TROUBLE_NO_MAJORITY;
	if (have_voters_moved(q))
		return TROUBLE_MOVED;
	if (!quorum_has_voters_to_compare(q) || !needs_order(q))
		return quorum_next_unreachable(q, &at) ? TROUBLE_UNREACHABLE : TROUBLE_NONE;
	return q->has_order ? TROUBLE_ORDER : TROUBLE_NO_SAFE_ORDER;
}

/* ---- the headline ---- */

static bool is_damaged(const struct standing *s)
{
	return verdict_is_damaged(&s->verdict, &s->totals);
}

static int weigh_directory(const struct quorum *q, size_t n)
{
	enum { FAULTY = 4, DAMAGED = FAULTY + OUTLOOK_REFUSED + 1 };
	const struct standing *s = &q->standings[n];

	if (s->verdict.is_only_in_old_snapshots)
		return FAULTY;
	if (is_damaged(s) || q->at[n]->damage[0])
		return DAMAGED + (s->is_torn ? 0 : 1 + (int)s->verdict.outlook);
	if (s->is_faulty)
		return FAULTY + (int)s->verdict.outlook;
	return q->at[n]->kind != KMETA_INFO_METADATA ? s->is_node : s->totals.warnings ? 3 : 2;
}

/* Returns the worst directory, or else the first one with a log. */
static size_t main_directory(const struct quorum *q)
{
	size_t best = 0;

	for (size_t n = 1; n < q->count; n++)
		if (weigh_directory(q, n) > weigh_directory(q, best))
			best = n;
	return best;
}

/* ---- the first line: each of these says nothing if it does not apply ---- */

static void put_own_verdict(struct quorum *q, size_t n)
{
	struct verdict verdict = q->standings[n].verdict;

	if (q->nodes > 1) {
		info_put_name(&q->headline, q->at[n]);
		HEADLINE(q, ": ");
	}
	verdict.has_warnings |= q->has_doubts;
	verdict_put(&q->headline, &verdict, &q->standings[n].totals);
	q->tops_verdicts = verdict.is_only_in_old_snapshots && q->nodes < 2;
}

static void say_damage(struct quorum *q)
{
	const size_t n = main_directory(q);
	const struct kmeta_info *info = q->at[n];

	if (q->standings[n].is_torn) {
		HEADLINE(q, "damaged at offset %lld: the last batch ",
		         (long long)info->damage_offset);
		if (q->nodes > 1)
			HEADLINE(q, "on node %d ", info->node_id);
		HEADLINE(q, "is torn, typical of a crash");
	} else if (is_damaged(&q->standings[n])) {
		put_own_verdict(q, n);
	} else if (info->damage[0] && q->count > 1) {
		HEADLINE(q, "damaged: the log in directory %s is corrupt; %s",
		         quote_path(info->address).at, info->damage);
	}
}

static void say_histories(struct quorum *q)
{
	const size_t count = histories_with_logs(&q->histories);

	if (count > 1)
		HEADLINE(q, "at risk: these nodes have %zu metadata logs with no shared history",
		         count);
}

static void say_of_voters(struct quorum *q)
{
	if (q->trouble == TROUBLE_VOTERS)
		HEADLINE(q, q->recorded
		                    ? "at risk: the configured voters differ from those stored "
		                      "on disk"
		                    : "at risk: the nodes are configured with different voters");
}

static void say_fault(struct quorum *q)
{
	if (q->standings[main_directory(q)].is_faulty)
		put_own_verdict(q, main_directory(q));
}

static void say_partitions(struct quorum *q)
{
	const struct kmeta_finding *error = q->standings[q->troubled].faults.at;

	if (q->trouble != TROUBLE_PARTITIONS)
		return;
	while (kmeta_code_severity(error->code) != KMETA_ERROR)
		error++;
	HEADLINE(q, "at risk: %s",
	         verdict_risk(error->code) ? verdict_risk(error->code) : error->message);
}

static void say_election(struct quorum *q)
{
	if (q->trouble == TROUBLE_RIVAL)
		HEADLINE(q, "at risk: the logs have diverged, and each branch can elect a leader");
	else if (q->trouble == TROUBLE_MOVED)
		HEADLINE(q, "at risk: most voters have changed address, but the log still has "
		            "the old addresses");
	else if (quorum_has_voters_to_compare(q) && q->loss > LOSS_UNCOMMITTED)
		HEADLINE(q,
		         "at risk: node %d can be elected %s, and the others would then lose "
		         "records",
		         q->at[q->worst]->node_id,
		         q->standings[q->worst].is_blank ? "with an empty log"
		                                         : "with an incomplete log");
	else if (quorum_has_voters_to_compare(q) && q->worst < 0)
		HEADLINE(q, "no majority: these nodes alone cannot elect a leader");
}

static void say_misfit(struct quorum *q)
{
	if (q->standings[main_directory(q)].totals.judged && q->trouble != TROUBLE_NONE)
		HEADLINE(q, "at risk: %s",
		         q->trouble == TROUBLE_APART
		                 ? "two logs diverge within the same epoch, which Kafka cannot "
		                   "detect"
		         : q->trouble == TROUBLE_OTHER_STATE
		                 ? "two nodes have different states at the same offset"
		         : has_blank_voter(q)
		                 ? "a voter has an empty log"
		                 : "no log is damaged, but a node is inconsistent with the quorum");
	if (q->headline.size && quorum_is_odd_one_out(q, q->troubled)) {
		HEADLINE(q, "; ");
		info_put_name(&q->headline, q->at[q->troubled]);
		HEADLINE(q, " differs from the majority");
	}
}

static void say_soundness(struct quorum *q)
{
	const struct standing *s = &q->standings[q->troubled];

	if (q->awaits_log)
		HEADLINE(q,
		         "waiting: this node's metadata log was moved aside; Kafka will fetch it "
		         "from the leader on startup");
	else if ((s->totals.judged && q->nodes < 2) || q->disks.at[q->troubled]->text.files)
		put_own_verdict(q, q->troubled);
	else if (s->totals.judged)
		HEADLINE(q, "%s: %s",
		         s->totals.warnings || q->has_branch || q->has_doubts
		                 ? VERDICT_WITH_WARNINGS
		                 : "clean",
		         quorum_has_voters_to_compare(q)
		                 ? "these voters can elect a leader without losing committed "
		                   "metadata"
		                 : "no log is damaged");
}

/* What was found outranks what may follow from it. */
static void (*const headlines[])(struct quorum *) = { say_damage, say_histories,  say_of_voters,
	                                              say_fault,  say_partitions, say_election,
	                                              say_misfit, say_soundness };

/* ---- the whole line ---- */

/* True if the line names the directory of the disk, or begins with its node. */
static bool names_disk(const struct kmeta_buffer *line, const struct kmeta_info *info)
{
	char name[sizeof(struct quoted_path) + 16];
	size_t size = (size_t)snprintf(name, sizeof(name), "node %d: ", info->node_id);
	const char *found;

	if (bytes_begin_with(kmeta_buffer_bytes(line), bytes_at(name, size)))
		return true;
	size = (size_t)snprintf(name, sizeof(name), " directory %s", quote_path(info->address).at);
	found = memmem(line->at, line->size, name, size);
	return found && (found + size == line->at + line->size || strchr(",:; ", found[size]));
}

static bool has_colon(const struct kmeta_buffer *line)
{
	return quote_find(kmeta_buffer_bytes(line), ":") < line->size;
}

/* Nothing in a text shows whether the log went on. */
static void say_ends_of_texts(const struct quorum *q, struct kmeta_buffer *line)
{
	for (size_t n = 0; n < q->opened; n++) {
		const struct disk *disk = q->disks.at[n];

		if (!disk->text.files)
			continue;
		buffer_format(line, "%c %s ", has_colon(line) ? ';' : ':',
		              q->opened > 1 ? quote_path(disk->info.address).at : "the text");
		if (disk->text.end_offset)
			buffer_format(line, "ends at offset %lld; later records may exist",
			              (long long)disk->text.end_offset - 1);
		else
			buffer_text(line, "has an unknown end offset");
	}
}

/* Programs read a verdict up to its first punctuation mark, so a bare one gets a new clause. */
static void say_other_damage(const struct quorum *q, const struct kmeta_buffer *said,
                             struct kmeta_buffer *line)
{
	const char *opening = has_colon(line) ? " (also damaged: " : "; corruption in ";
	size_t count = 0;

	for (size_t n = 0; q->opened > 1 && n < q->opened; n++) {
		const struct disk *disk = q->disks.at[n];

		if (disk->is_directory && is_damaged(&q->standings[n]) &&
		    !q->standings[n].is_torn && !names_disk(said, &disk->info))
			buffer_format(line, "%s%s", count++ ? ", " : opening,
			              quote_path(disk->info.address).at);
	}
	buffer_text(line, count && *opening == ' ' ? ")" : "");
}

/* What nobody may miss goes into the first clause, since each later one is printed on its own line. */
void quorum_complete_headline(const struct quorum *q, struct kmeta_buffer *line)
{
	struct kmeta_buffer said = *line;
	const size_t first = quote_find(kmeta_buffer_bytes(&said), ";");

	if (!said.size)
		return;
	*line = (struct kmeta_buffer){ .failed = said.failed };
	buffer_add(line, said.at, first);
	say_other_damage(q, &said, line);
	if (q->nodes > 1 && node_set_count(&q->held_back)) {
		buffer_text(line, ", so do not start ");
		node_set_put(line, "node", &q->held_back);
		if (q->is_loss_past)
			buffer_text(line, "; a node that is ahead of its leader will truncate its "
			                  "log on startup");
	}
	buffer_add(line, said.at + first, said.size - first);
	kmeta_buffer_release(&said);
	say_ends_of_texts(q, line);
}

void quorum_give_verdict(struct quorum *q)
{
	const size_t n = main_directory(q);

	if (!find_faulty_disk(q)) {
		q->trouble = find_risk(q);
		q->troubled = n;
	}
	if (q->trouble == TROUBLE_NONE && q->standings[n].is_torn)
		q->trouble = TROUBLE_TORN;
	proof_judge_trouble(q);
	q->has_doubts = (q->count > 1 && q->remarks.size) || quorum_may_drop_tail(q) ||
	                (q->nodes > 1 && node_set_count(&q->unseen));
	q->tops_verdicts = q->trouble != TROUBLE_NONE || q->has_branch;
	for (size_t i = 0; !q->headline.size && i < sizeof(headlines) / sizeof(*headlines); i++)
		headlines[i](q);
	quorum_complete_headline(q, &q->headline);
}

void quorum_take_causes(struct quorum *q, const struct kmeta_causes *causes)
{
	const struct kmeta_problem_cause *cause;

	q->causes = causes;
	while ((cause = kmeta_causes_at(causes, q->bad_causes)) && cause->severity > KMETA_NOTE)
		q->bad_causes++;
	if (!q->bad_causes || !q->headline.size || q->trouble != TROUBLE_NONE)
		return;
	cause = kmeta_causes_at(causes, 0);
	if (cause_is_brief(cause))
		buffer_format(&q->sequel, "the cluster has a problem: %s\n", cause->message);
	else
		buffer_text(&q->sequel, "the cluster has problems\n");
}

static bool is_any_running(const struct quorum *q)
{
	for (size_t n = 0; n < q->count; n++)
		if (disk_may_move_on(q->disks.at[n]) || q->disks.at[n]->is_backup ||
		    q->disks.at[n]->text.files)
			return true;
	return false;
}

void quorum_take_causes_of(struct quorum *q, struct disk *log)
{
	enum { TWO_DAYS = 48 * 60 * 60 * 1000 };
	const bool is_stopped =
		log->causes && !is_any_running(q) && causes_take_as_stop(log->causes, log->node.id);
	const int64_t age = q->now - log->info.last_time;

	/* A state that was rebuilt has no brokers until they start. */
	for (size_t n = 0; log->causes && !log->info.brokers && n < q->count; n++)
		causes_await_broker(log->causes, q->at[n]->node_id);
	if (is_stopped && q->headline.size && q->trouble == TROUBLE_NONE) {
		buffer_text(&q->sequel, "Kafka was stopped");
		if (log->info.last_time > 0 && age >= TWO_DAYS) {
			buffer_char(&q->sequel, ' ');
			names_put_span(&q->sequel, age);
			buffer_text(&q->sequel, " ago");
		}
		buffer_char(&q->sequel, '\n');
	}
	for (size_t n = 0; log->causes && n < q->count; n++)
		q->remarks.failed |= !causes_borrow(log->causes, q->disks.at[n]->causes);
	quorum_take_causes(q, log->causes);
}
