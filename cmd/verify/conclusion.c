/* SPDX-License-Identifier: Apache-2.0 */
/* conclusion.c: gives kmeta-verify its verdict and its exit status. */
#include "verify.h"

/* That no majority is given is no fault: people compare any two disks. */
static void report_risk(struct verify *v, struct quorum *q)
{
	struct kmeta_finding risk;

	if (q->trouble == TROUBLE_NONE || q->trouble == TROUBLE_NO_MAJORITY || q->totals.errors ||
	    q->totals.warnings)
		return;
	finding_set(&risk, KMETA_QUORUM_AT_RISK, "%s", headline_text(&q->headline).at);
	risk.file = q->at[q->troubled]->address;
	verify_report(v, &risk);
	q->totals.warnings++;
	if (q->asked->each_log.take_findings)
		q->asked->each_log.take_findings(
			v, q->standings[q->troubled].number,
			&(struct findings){
				.at = &risk, .count = 1, .severities[KMETA_WARNING] = 1 });
}

static void say_what_hosts_gave(const struct verify *v, struct headline *headline)
{
	const struct host_list *hosts = &v->common.hosts;

	if (!hosts->count)
		return;
	headline_detail(headline, "for %s", hosts->at[0].name);
	for (size_t i = 1; i < hosts->count; i++)
		headline_say(headline, " and %s", hosts->at[i].name);
	headline_say(headline, ", kmeta checked the leader's committed log, not the files on disk");
}

/* Uses the totals, which include findings beyond --max-findings. */
bool verify_is_failed(const struct verify *v, const struct verdict *verdict,
                      const struct kmeta_verify_totals *t)
{
	const int64_t accepted = v->common.accepts_unknown && verdict->unknown.kinds.count
	                                 ? verdict->unknown_warnings
	                                 : 0;
	/* If another input has the missing records, the node is only behind. */
	const bool is_incomplete = verdict->outlook == OUTLOOK_MISSING &&
	                           !verdict_is_about_start(verdict) &&
	                           t->last_offset < verdict->missing_from;

	if (verdict_is_about_start(verdict) && (verdict_refuses(verdict, t) || t->unknown_states))
		return true;
	if (v->fail_on <= KMETA_WARNING && (verdict->outlook == OUTLOOK_REFUSED || is_incomplete))
		return true;
	return t->errors || (v->fail_on <= KMETA_WARNING && t->warnings > accepted) ||
	       (v->fail_on <= KMETA_NOTE && t->notes);
}

void verify_conclude(struct verify *v, struct quorum *q)
{
	if (quorum_choose_verdict(q, &v->verdict)) {
		v->may_be_copies = q->proof.may_be_copies;
		report_risk(v, q);
	}
	say_what_hosts_gave(v, &q->headline);
	v->common.different = verify_is_failed(v, &v->verdict, &q->totals);
}
