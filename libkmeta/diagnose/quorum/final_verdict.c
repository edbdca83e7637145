/* SPDX-License-Identifier: Apache-2.0 */
/* final_verdict.c: chooses between the quorum's verdict and the disks', and completes it. */
#include <sys/param.h>

#include "core/base/finding.h"
#include "core/base/port.h"
#include "diagnose/node/collected.h"
#include "diagnose/quorum/quorum.h"

/* Nothing in a text shows whether the log went on. */
static void say_ends_of_texts(const struct quorum *q, struct headline *h)
{
	for (size_t n = 0; n < q->opened; n++) {
		const struct disk *disk = q->disks.at[n];

		if (!disk->text.files)
			continue;
		(h->claim.size ? headline_detail : headline_say)(
			h, "%s ", q->opened > 1 ? quoted_name(disk->info.address).at : "the text");
		if (disk->text.end_offset) {
			headline_say(h, "ends at offset %lld",
			             (long long)disk->text.end_offset - 1);
			headline_detail(h, "later records may exist");
		} else {
			headline_say(h, "has an unknown end offset");
		}
	}
}

static const struct kmeta_finding *find_corruption(const struct standing *s)
{
	FOR_EACH_IN (const struct kmeta_finding, fault, &s->faults)
		if (fault->file && finding_is_corruption(fault->code))
			return fault;
	return NULL;
}

/* An omitted file excuses missing records, but never corrupt bytes. */
static bool is_certainly_damaged(const struct quorum *q, size_t n)
{
	return q->disks.at[n]->is_incomplete ? find_corruption(&q->standings[n]) != NULL
	                                     : standing_is_damaged(&q->standings[n]);
}

/* What Kafka would do on startup depends on the omitted files, so this names only the corruption. */
static void describe_incomplete(const struct quorum *q, size_t n, struct headline *h)
{
	const struct kmeta_finding *corrupt = find_corruption(&q->standings[n]);

	h->word = corrupt ? VERDICT_DAMAGED : VERDICT_NOT_CHECKED;
	if (corrupt) {
		h->directory = q->disks.at[n]->info.address;
		h->has_offset = corrupt->offset >= 0 && logdir_segment_name(corrupt->file, NULL);
		h->offset = corrupt->offset;
		headline_say(
			h, "%s is corrupt",
			quoted_name(q->opened > 1 ? corrupt->file : port_basename(corrupt->file))
				.at);
		headline_detail(h, "%s", corrupt->message);
	}
	(corrupt ? headline_detail : headline_say)(h, "the archive is incomplete; " COLLECT_AGAIN);
}

/* Replaces a verdict of damage that only incomplete archives support. */
static void withdraw_damage(const struct quorum *q, struct headline *h)
{
	size_t chosen = q->opened;

	for (size_t n = q->opened; n-- > 0;) {
		if (!q->disks.at[n]->is_incomplete && is_certainly_damaged(q, n))
			return;
		if (q->disks.at[n]->is_incomplete &&
		    (chosen == q->opened || is_certainly_damaged(q, n)))
			chosen = n;
	}
	if (chosen == q->opened || h->word != VERDICT_DAMAGED)
		return;
	headline_release(h);
	*h = (struct headline){ 0 };
	describe_incomplete(q, chosen, h);
}

/* "Also" needs a damaged directory that the line has named. */
static void say_other_damage(const struct quorum *q, struct headline *h)
{
	struct kmeta_buffer others = { 0 };
	bool names_one = false;

	for (size_t n = 0; q->opened > 1 && n < q->opened; n++) {
		const struct disk *disk = q->disks.at[n];
		const struct standing *s = &q->standings[n];

		if (!disk->is_directory || !is_certainly_damaged(q, n) ||
		    (q->nodes < 2 && verdict_has_only_old_election(&s->verdict, &s->totals)))
			continue;
		if (h->directory && !strcmp(h->directory, disk->info.address)) {
			names_one = true;
		} else if (!s->is_torn) {
			buffer_text(&others, others.size ? ", " : "");
			quote_name(&others, disk->info.address);
		}
	}
	if (others.size && h->claim.size)
		buffer_format(&h->claim, " (%s %s)", names_one ? "also damaged:" : "corruption in",
		              buffer_string(&others));
	else if (others.size)
		headline_detail(h, "corruption in %s", buffer_string(&others));
	h->claim.failed |= !buffer_close(&others);
}

static void say_held_back(const struct quorum *q, struct headline *h)
{
	struct kmeta_buffer later = h->details;

	/* The verdict on compressed files has a conclusion of its own. */
	buffer_text(&h->claim, q->standings[q->troubled].verdict.has_compressed_files
	                               ? ", and do not start "
	                               : ", so do not start ");
	node_set_put(&h->claim, "node", &q->held_back);
	if (!q->is_loss_past)
		return;
	h->details = (struct kmeta_buffer){ 0 };
	headline_detail(h, "a node that is ahead of its leader will truncate its log on startup");
	buffer_append(&h->details, &later);
	kmeta_buffer_release(&later);
}

void quorum_describe_disk(const struct quorum *q, size_t n, struct headline *h)
{
	if (q->disks.at[n]->is_incomplete)
		describe_incomplete(q, n, h);
	else
		verdict_describe(h, &q->standings[n].verdict, &q->standings[n].totals);
}

/* What nobody may miss goes into the claim, since each detail is printed on its own line. */
void quorum_complete_headline(struct quorum *q)
{
	if (!headline_is_set(&q->headline))
		return;
	withdraw_damage(q, &q->headline);
	say_other_damage(q, &q->headline);
	if (q->nodes > 1 && node_set_count(&q->held_back))
		say_held_back(q, &q->headline);
	say_ends_of_texts(q, &q->headline);
}

bool quorum_has_whole_directories(const struct quorum *q)
{
	const struct kmeta_point *points = q->asked->verifying.points;

	for (size_t n = 0; n < q->opened; n++)
		if (!q->disks.at[n]->is_directory || q->disks.at[n]->scope.choice ||
		    (points && points[q->standings[n].number].kind != KMETA_POINT_END))
			return false;
	return q->opened && (!q->has_standings || q->count == q->opened);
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

/* People compare a directory with its copy, and the findings say what could not be read. */
static bool quorum_says_more(const struct quorum *q)
{
	return q->tops_verdicts && headline_is_set(&q->headline) && q->trouble != TROUBLE_TWIN &&
	       (q->trouble != TROUBLE_UNREAD || (q->unread && q->totals.unreadable)) &&
	       !(q->trouble == TROUBLE_NO_MAJORITY && agrees_with_backup(q));
}

static bool are_errors_in_old_snapshots(const struct quorum *q)
{
	int64_t errors = 0;

	for (size_t n = 0; n < q->opened; n++)
		if (q->standings[n].verdict.is_only_in_old_snapshots)
			errors += q->standings[n].totals.errors;
	return errors && errors == q->totals.errors;
}

bool quorum_choose_verdict(struct quorum *q, struct verdict *of_disks)
{
	if (quorum_says_more(q) &&
	    (!verdict_is_about_start(of_disks) || q->trouble == TROUBLE_RENAMED))
		return true;
	headline_release(&q->headline);
	of_disks->is_only_in_old_snapshots = are_errors_in_old_snapshots(q);
	verdict_describe(&q->headline, of_disks, &q->totals);
	if (agrees_with_backup(q))
		headline_detail(&q->headline, "the logs agree");
	quorum_complete_headline(q);
	return false;
}
