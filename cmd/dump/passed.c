/* SPDX-License-Identifier: Apache-2.0 */
/* passed.c: reports the damage that --tail has passed while counting backwards, each fault once. */
#include "core/log/file.h"
#include "dump.h"

void dump_keep_passed(struct dump *d, const struct kmeta_finding *finding)
{
	enum { MOST_KEPT = 100 };

	d->in.passed.limit = MOST_KEPT;
	if (common_hides(finding->code) &&
	    !(d->options->follow && finding->code == KMETA_TRUNCATED) &&
	    !file_is_being_written(finding->file, finding))
		findings_keep_copy(&d->in.passed, finding);
}

void dump_report_damage(struct dump *d, const struct kmeta_finding *finding)
{
	for (size_t i = 0; i < d->in.passed.count; i++)
		if (d->in.passed.at[i].position == finding->position && finding->file &&
		    !strcmp(d->in.passed.at[i].file, finding->file))
			d->in.passed.at[i].code = KMETA_SOUND;
	common_report(&d->common, finding);
}

void dump_report_passed(struct dump *d)
{
	for (size_t i = d->in.passed.count; i-- > 0 && !d->common.out.closed;)
		if (d->in.passed.at[i].code != KMETA_SOUND)
			common_report(&d->common, &d->in.passed.at[i]);
	d->common.out.buffer.failed |= d->in.passed.failed;
	findings_release(&d->in.passed);
	d->in.passed = (struct findings){ 0 };
}
