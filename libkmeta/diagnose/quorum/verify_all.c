/* SPDX-License-Identifier: Apache-2.0 */
/* verify_all.c: kmeta_verify(), which reads the disks as the first screen does, and gives no verdict. */
#include "core/base/options.h"
#include "diagnose/check/verify.h"
#include "diagnose/quorum/quorum.h"

static bool ignore_finding(void *context, const struct kmeta_finding *finding)
{
	(void)context, (void)finding;
	return true;
}

/* The caller owns these overviews from now on. */
static void hand_over_infos(struct quorum *q)
{
	for (size_t n = 0; q->asked->verifying.infos && n < q->opened; n++) {
		struct disk *disk = q->disks.at[n];

		if (!disk->is_directory || !(disk->parts & DISK_LOG))
			continue;
		image_discard(&disk->state);
		q->asked->verifying.infos[q->standings[n].number] = &disk->info;
		q->disks.at[n] = NULL;
	}
}

enum kmeta_status kmeta_verify(const char *const *addresses, size_t count,
                               const struct kmeta_verify_options *options, kmeta_report *report,
                               void *context, struct kmeta_verify_totals *totals,
                               struct kmeta_finding *why)
{
	struct quorum_question asked = { .paths = addresses,
		                         .count = count,
		                         .take_finding = report ? report : ignore_finding,
		                         .findings_context = context };
	struct quorum q = { .asked = &asked };
	enum kmeta_status status = OPTIONS_TAKE(asked.verifying, options, why);

	verify_totals_begin(&q.totals);
	if (status == KMETA_OK)
		status = quorum_read_disks(&q, why);
	*totals = q.totals;
	hand_over_infos(&q);
	quorum_release(&q);
	return status;
}
