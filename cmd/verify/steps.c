/* SPDX-License-Identifier: Apache-2.0 */
/* steps.c: gives kmeta-verify the verdict and the steps of the first screen. */
#include <sys/param.h>

#include "core/base/quote.h"
#include "repair/plan/advice.h"
#include "verify.h"

/* A verdict or a cure that rests on some of the findings may be wrong. */
static bool has_all_findings(const struct verify *v)
{
	return v->library.checks == KMETA_CHECK_ALL && !v->library.checksum_only &&
	       !v->library.findings_limit;
}

static bool are_whole_directories(const struct verify *v, const struct quorum *q)
{
	for (size_t n = 0; n < q->opened; n++)
		if (!q->disks.at[n]->is_directory ||
		    v->library.points[q->standings[n].number].kind != KMETA_POINT_END)
			return false;
	return q->opened && (!q->has_standings || q->count == q->opened);
}

/* That no majority is given is no fault: people compare any two disks. */
static void report_risk(struct verify *v, struct quorum *q)
{
	struct kmeta_finding risk;

	if (q->trouble == TROUBLE_NONE || q->trouble == TROUBLE_NO_MAJORITY || q->totals.errors ||
	    q->totals.warnings)
		return;
	finding_set(&risk, KMETA_QUORUM_AT_RISK, "%.*s", (int)q->headline.size, q->headline.at);
	risk.file = q->at[q->troubled]->address;
	verify_report(v, &risk);
	q->totals.warnings++;
}

/* True if a backup or a running quorum was compared with a disk, and has the same records. */
static bool agrees_with_backup(const struct quorum *q)
{
	int64_t start = 0, end = INT64_MAX;
	bool has_backup = false;

	for (size_t n = 0; n < q->count; n++) {
		has_backup |= q->disks.at[n]->is_backup;
		start = MAX(start, q->at[n]->start_offset);
		end = MIN(end, q->at[n]->end_offset);
	}
	return has_backup && q->count > 1 && q->are_alike && start < end && !q->totals.errors;
}

enum kmeta_status verify_conclude(struct verify *v, struct quorum *q, struct kmeta_finding *why)
{
	if (!has_all_findings(v) || !q->has_standings || !are_whole_directories(v, q))
		return KMETA_OK;
	if (quorum_conclude(q, why) != KMETA_OK)
		return KMETA_FAILED;
	/* People compare a directory with its copy, and the findings say what could not be read. */
	if (!q->tops_verdicts || q->trouble == TROUBLE_TWIN || q->trouble == TROUBLE_UNREAD ||
	    (q->trouble == TROUBLE_NO_MAJORITY && agrees_with_backup(q)) || !q->headline.size ||
	    verdict_is_about_start(&v->verdict))
		return KMETA_OK;
	v->verdict.headline = kmeta_buffer_bytes(&q->headline);
	v->may_be_copies = q->proof.may_be_copies;
	report_risk(v, q);
	return KMETA_OK;
}

void verify_complete_verdict(struct verify *v, struct quorum *q)
{
	if (v->verdict.headline.size)
		return;
	q->headline.size = 0;
	v->verdict.is_only_in_old_snapshots =
		q->opened == 1 && q->standings->verdict.is_only_in_old_snapshots;
	verdict_put(&q->headline, &v->verdict, &q->totals);
	buffer_text(&q->headline, agrees_with_backup(q) ? "; the logs agree" : "");
	quorum_complete_headline(q, &q->headline);
	v->verdict.headline = kmeta_buffer_bytes(&q->headline);
	v->common.out.buffer.failed |= q->headline.failed;
}

/* kmeta-verify prints no script, and kmeta-info takes only some of its options. */
static void offer_script(const struct verify *v, const struct quorum *q, struct kmeta_buffer *call)
{
	const struct configs *configs = &v->common.configs;

	if (!v->common.arguments.size)
		return;
	buffer_text(call, "kmeta info");
	for (size_t n = 0; n < configs->count; n++)
		quote_after(call, " --config=", bytes_of(configs->at[n].name));
	for (size_t n = 0; v->voters.size && n < v->library.static_voters_count; n++)
		buffer_format(call, "%s%d",
		              n ? "," : " --static-voters=", v->library.static_voters[n]);
	for (size_t n = 0; n < q->count; n++) {
		buffer_char(call, ' ');
		plan_put_address(call, q->disks.at[n]);
	}
	buffer_text(call, " -o sh");
}

static void put_steps(struct verify *v, struct quorum *q)
{
	struct plan plan = { 0 };

	if (q->trouble == TROUBLE_NONE)
		return;
	plan_advise(&plan, q);
	offer_script(v, q, &plan.script_call);
	plan_set_variables(&plan, q->configs);
	if (v->format == VERIFY_JSON)
		plan_put_json(&v->steps, &plan);
	else
		plan_put_text(&v->steps, &plan, false);
	plan_release(&plan);
}

static bool has_several_clusters(const struct quorum *q)
{
	for (size_t n = 1; q->histories.count > 1 && n < q->count; n++)
		if (!*q->at[n]->cluster_id ||
		    strcmp(q->at[n]->cluster_id, q->at[0]->cluster_id) != 0)
			return true;
	return false;
}

/* The steps for several disks depend on how they fit together. */
static void find_steps_again(struct verify *v, const char *const *paths, size_t count)
{
	struct quorum q = { .verifying = v->library, .configs = &v->common.configs };
	struct kmeta_finding ignored; /* the findings have said it */

	q.verifying.checks = KMETA_CHECK_ALL;
	q.verifying.checksum_only = false;
	q.verifying.findings_limit = 0;
	q.verifying.judged = NULL;
	if ((count == 1 || v->library.checks & KMETA_CHECK_NODES) &&
	    quorum_judge_disks(&q, paths, count, &ignored) == KMETA_OK && q.count &&
	    !(v->library.checksum_only && has_several_clusters(&q)))
		put_steps(v, &q);
	quorum_release(&q);
}

void verify_find_steps(struct verify *v, struct quorum *q, const char *const *paths, size_t count)
{
	if (!are_whole_directories(v, q))
		return;
	if (has_all_findings(v) && q->has_standings)
		put_steps(v, q);
	else
		find_steps_again(v, paths, count);
}
