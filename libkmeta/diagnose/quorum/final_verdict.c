/* SPDX-License-Identifier: Apache-2.0 */
/* final_verdict.c: chooses between the quorum's verdict and the disks', and completes it. */
#include <sys/param.h>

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

static void withdraw_damage(const struct quorum *q, struct headline *h)
{
	bool omits = false;

	for (size_t n = 0; n < q->opened; n++)
		if (q->disks.at[n]->folders.is_incomplete)
			omits = true;
		else if (standing_is_damaged(&q->standings[n]))
			return;
	if (!omits || h->word != VERDICT_DAMAGED)
		return;
	headline_release(h);
	*h = (struct headline){ .word = VERDICT_NOT_CHECKED };
	headline_say(h, "a file or directory could not be read");
}

/* "Also" needs a damaged directory that the line has named. */
static void say_other_damage(const struct quorum *q, struct headline *h)
{
	struct kmeta_buffer others = { 0 };
	bool names_one = false;

	for (size_t n = 0; q->opened > 1 && n < q->opened; n++) {
		const struct disk *disk = q->disks.at[n];
		const struct standing *s = &q->standings[n];

		if (!disk->is_directory || !standing_is_damaged(s) || disk->folders.is_incomplete ||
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

	buffer_text(&h->claim, ", so do not start ");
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
	if (!q->disks.at[n]->folders.is_incomplete) {
		verdict_describe(h, &q->standings[n].verdict, &q->standings[n].totals);
		return;
	}
	h->word = VERDICT_NOT_CHECKED;
	headline_say(h, "the archive is incomplete; " COLLECT_AGAIN);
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
	if (quorum_says_more(q) && !verdict_is_about_start(of_disks))
		return true;
	headline_release(&q->headline);
	of_disks->is_only_in_old_snapshots = are_errors_in_old_snapshots(q);
	verdict_describe(&q->headline, of_disks, &q->totals);
	if (agrees_with_backup(q))
		headline_detail(&q->headline, "the logs agree");
	quorum_complete_headline(q);
	return false;
}
