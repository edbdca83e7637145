/* SPDX-License-Identifier: Apache-2.0 */
/* start.c: finds out whether each directory is sound, and whether Kafka starts from it. */
#include "info.h"

static bool info_take_finding(void *verdict, const struct kmeta_finding *finding)
{
	verdict_take_finding(verdict, finding);
	return true;
}

static void info_take_start(void *verdict, const struct kmeta_start *start)
{
	verdict_take_start(verdict, start);
}

static void info_progress(void *common, int64_t done, int64_t total)
{
	common_progress(common, done, total);
}

static void verify_directory(struct info *i, const struct kmeta_info *info, struct standing *s)
{
	const char *const address = info->address;
	struct kmeta_finding why;

	s->verdict.options = &i->verifying;
	if ((info->kind == KMETA_INFO_METADATA ||
	     (info->kind == KMETA_INFO_FORMATTED && (info->has_properties || info->directory))) &&
	    kmeta_verify(&address, 1, &i->verifying, info_take_finding, &s->verdict, &s->totals,
	                 &why) != KMETA_OK &&
	    !info->unread.size)
		common_report(&i->common, &why);
	/* A log without meta.properties is a copy for reading, which no server needs to start from. */
	s->is_faulty = verdict_is_damaged(&s->verdict, &s->totals) ||
	               (s->verdict.outlook >= OUTLOOK_PARTLY && info->has_properties);
}

void info_verify(struct info *i)
{
	i->verifying.size = sizeof(i->verifying);
	i->verifying.jobs = common_jobs(0);
	i->verifying.dialect = i->common.dialect;
	i->verifying.judged = info_take_start;
	i->verifying.progress = info_progress;
	i->verifying.context = &i->common;
	for (size_t n = 0; n < i->count; n++)
		verify_directory(i, i->at[n], &i->standings[n]);
	progress_hide(&i->common.progress);
}
