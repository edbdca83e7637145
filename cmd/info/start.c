/* SPDX-License-Identifier: Apache-2.0 */
/* start.c: finds out whether each directory is sound, and whether Kafka starts from it. */
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "info.h"

static bool info_take_finding(void *context, const struct kmeta_finding *finding)
{
	struct standing *s = context;
	const enum kmeta_code code = finding->code;
	struct stat st;

	if (!s->in_the_way && finding->file &&
	    (code == KMETA_BAD_EPOCHS || code == KMETA_STRAY_FILE) &&
	    stat(finding->file, &st) == 0 && S_ISREG(st.st_mode))
		s->in_the_way = strdup(finding->file);
	verdict_take_finding(&s->verdict, finding);
	return true;
}

static void info_take_start(void *standing, const struct kmeta_start *start)
{
	verdict_take_start(&((struct standing *)standing)->verdict, start);
}

static void info_progress(void *common, int64_t done, int64_t total)
{
	common_progress(common, done, total);
}

static enum kmeta_status verify_directory(struct info *i, const char *path, struct standing *s,
                                          struct kmeta_finding *why)
{
	struct stat st;

	if (i->partitions || stat(path, &st) < 0 || !S_ISDIR(st.st_mode))
		return KMETA_OK;
	i->verifying.size = sizeof(i->verifying);
	i->verifying.jobs = common_jobs(0);
	i->verifying.dialect = i->common.dialect;
	i->verifying.judged = info_take_start;
	i->verifying.progress = info_progress;
	i->verifying.context = &i->common;
	i->verifying.quick = true;
	i->verifying.infos = &i->at[i->count];
	return kmeta_verify(&path, 1, &i->verifying, info_take_finding, s, &s->totals, why);
}

static bool is_for_a_server(const struct kmeta_info *info)
{
	return info->kind == KMETA_INFO_METADATA ||
	       (info->kind == KMETA_INFO_FORMATTED && (info->has_properties || info->directory));
}

enum kmeta_status info_add(struct info *i, const char *path, struct kmeta_finding *why)
{
	const struct kmeta_info_options options = { .size = sizeof(options),
		                                    .dialect = i->common.dialect,
		                                    .progress = common_progress,
		                                    .context = &i->common };
	const struct standing unverified = { .verdict.options = &i->verifying };
	struct standing s = unverified;
	struct kmeta_info **info = &i->at[i->count];
	struct kmeta_finding failure;
	const enum kmeta_status verified = verify_directory(i, path, &s, &failure);
	const enum kmeta_status status =
		*info ? KMETA_OK : kmeta_info_read(info, path, &options, why);

	if (status != KMETA_OK || !is_for_a_server(*info)) {
		verdict_release(&s.verdict);
		free(s.in_the_way);
		s = unverified;
	} else if (verified != KMETA_OK && !(*info)->unread.size) {
		common_report(&i->common, &failure);
	}
	if (status != KMETA_OK)
		return status;
	/* A log without meta.properties is a copy for reading, which no server needs to start from. */
	s.is_faulty = verdict_is_damaged(&s.verdict, &s.totals) ||
	              (s.verdict.outlook >= OUTLOOK_PARTLY && (*info)->has_properties);
	i->standings[i->count++] = s;
	return KMETA_OK;
}
