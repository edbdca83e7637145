/* SPDX-License-Identifier: Apache-2.0 */
/* members.c: finds out whether each directory is sound, and runs the steps to the verdict. */
#include <stdlib.h>

#include "base/finding.h"
#include "check/check_config.h"
#include "check/verify.h"
#include "quorum/partitions.h"
#include "quorum/quorum.h"

/* A cure needs each file, and a broker may have so many. */
enum { FAULTS_KEPT = 1 << 18 };

static bool info_take_finding(void *context, const struct kmeta_finding *finding)
{
	struct standing *s = context;

	if (finding->file)
		findings_keep_copy(&s->faults, finding);
	verdict_take_finding(&s->verdict, finding);
	return true;
}

static bool take_contradiction(void *context, const struct kmeta_finding *finding)
{
	struct standing *s = context;

	findings_keep_copy(&s->contradictions, finding);
	verdict_take_finding(&s->verdict, finding);
	return true;
}

static void info_take_start(void *standing, const struct kmeta_start *start)
{
	verdict_take_start(&((struct standing *)standing)->verdict, start);
}

static bool pass_progress(void *context, int64_t done, int64_t total)
{
	const struct kmeta_verify_options *options = context;

	options->progress(options->context, done, total);
	return true;
}

static void report_failure(const struct quorum *q, const char *path, struct kmeta_finding *why)
{
	why->file = why->file ? why->file : path;
	if (q->report)
		q->report(q->verifying.context, why);
}

static enum kmeta_status verify_member(struct quorum *q, struct disk *disk, struct standing *s,
                                       struct kmeta_finding *why)
{
	struct verifier v = { .report = info_take_finding,
		              .report_context = s,
		              .totals = &s->totals,
		              .why = why,
		              .given = q->disks };
	const enum kmeta_status status = verifier_begin(&v, &q->verifying);

	if (status == KMETA_OK)
		verifier_check(&v, disk, (struct kmeta_point){ .kind = KMETA_POINT_END }, true);
	return verifier_end(&v) == KMETA_OK ? status : KMETA_FAILED;
}

static bool is_for_a_server(const struct kmeta_info *info)
{
	return info->kind == KMETA_INFO_METADATA ||
	       (info->kind == KMETA_INFO_FORMATTED && (info->has_properties || info->directory));
}

static void release_standing(struct standing *s)
{
	verdict_release(&s->verdict);
	findings_release(&s->faults);
	findings_release(&s->contradictions);
}

static bool is_beside_log(void *context, const struct kmeta_finding *finding)
{
	(void)context;
	return finding->code != KMETA_NOT_A_LOG;
}

/* No server starts from such a disk alone, but its files may have faults. */
static void drop_verdict(struct standing *s, bool keeps_faults)
{
	const struct kmeta_verify_options *options = s->verdict.options;

	verdict_release(&s->verdict);
	s->verdict = (struct verdict){ .options = options };
	s->totals = (struct kmeta_verify_totals){ 0 };
	if (keeps_faults)
		findings_select(&s->faults, is_beside_log, NULL);
	else
		findings_release(&s->faults);
	s->faults.limit = FAULTS_KEPT;
}

/* Kafka acknowledges a batch only when all of it is on the disk. */
static bool is_only_torn(const struct disk *disk, const struct standing *s)
{
	const struct logdir_files *segments = &disk->files.segments;
	size_t torn = 0;

	for (const struct kmeta_finding *f = s->faults.at; f && f < s->faults.at + s->faults.count;
	     f++) {
		if (f->code == KMETA_TRUNCATED && segments->count &&
		    !strcmp(f->file, segments->at[segments->count - 1].path))
			torn++;
		else if (kmeta_code_severity(f->code) == KMETA_ERROR ||
		         f->code == KMETA_WAS_LONGER || f->code == KMETA_LOG_BEHIND ||
		         f->code == KMETA_BAD_INDEX)
			return false;
	}
	return torn == 1 && s->verdict.outlook == OUTLOOK_CUT && disk->info.level > 0 &&
	       disk->info.damage_offset == disk->info.end_offset;
}

static enum kmeta_status read_member_disk(struct quorum *q, struct disk *disk, struct standing *s,
                                          struct kmeta_finding *why)
{
	const struct kmeta_info_options options = { .size = sizeof(options),
		                                    .dialect = q->verifying.dialect,
		                                    .progress = q->verifying.progress
		                                                        ? pass_progress
		                                                        : NULL,
		                                    .context = &q->verifying };
	const struct standing unverified = { .verdict.options = &q->verifying,
		                             .faults.limit = FAULTS_KEPT,
		                             .contradictions.limit = FAULTS_KEPT,
		                             .apart_at = -1 };
	struct kmeta_finding failure;
	enum kmeta_status verified, status;

	*s = unverified;
	disk->min_isr = q->configs ? configs_min_isr(q->configs) : 0;
	verified = disk->is_directory ? verify_member(q, disk, s, &failure) : KMETA_OK;
	status = disk_read(disk, DISK_LOG, &options, NULL, why);
	if (status != KMETA_OK) {
		release_standing(s);
		*s = unverified;
	} else if (!is_for_a_server(&disk->info)) {
		drop_verdict(s, disk->info.kind == KMETA_INFO_PARTITIONS || disk->folders.count);
	} else if (verified != KMETA_OK && !disk->info.unread.size) {
		report_failure(q, disk->info.address, &failure);
	}
	if (status == KMETA_OK && s->totals.judged)
		status = check_config(&(struct config_judge){ q->configs, &s->verdict, &s->totals,
		                                              take_contradiction, s },
		                      disk, why);
	s->is_faulty =
		verdict_is_damaged(&s->verdict, &s->totals) || s->verdict.outlook >= OUTLOOK_PARTLY;
	return status;
}

static void open_members(struct quorum *q, const char *const *paths, size_t count)
{
	struct kmeta_finding why;

	for (size_t n = 0; n < count; n++)
		if (disk_open(&q->disks.at[q->disks.count], paths[n], &why) == KMETA_OK)
			q->disks.count++;
		else
			report_failure(q, paths[n], &why);
}

static void read_members(struct quorum *q)
{
	struct kmeta_finding why;

	while (q->count < q->disks.count) {
		struct disk **disk = &q->disks.at[q->count];

		if (read_member_disk(q, *disk, &q->standings[q->count], &why) == KMETA_OK) {
			q->at[q->count++] = &(*disk)->info;
			continue;
		}
		report_failure(q, (*disk)->info.address, &why);
		disk_free(*disk);
		memmove(disk, disk + 1, (--q->disks.count - q->count) * sizeof(struct disk *));
	}
}

static void take_partition_faults(void *context, size_t n, const struct findings *findings,
                                  bool has_lost_topics)
{
	struct quorum *q = context;
	struct standing *s = &q->standings[n];

	for (size_t i = 0; i < findings->count; i++)
		findings_keep_copy(&s->faults, &findings->at[i]);
	s->has_lost_topics = has_lost_topics;
	s->is_torn = is_only_torn(q->disks.at[n], s);
	for (size_t i = 0; i < s->faults.count; i++)
		s->is_at_risk |=
			kmeta_code_severity(s->faults.at[i].code) == KMETA_ERROR && !s->is_faulty;
}

static enum kmeta_status check_members_partitions(struct quorum *q, struct kmeta_finding *why)
{
	const struct partitions_check check = { q->disks, q->verifying.dialect, FAULTS_KEPT,
		                                take_partition_faults, q };

	return partitions_check(&check, &q->replicas, why);
}

static struct disk *disk_of_log(const struct quorum *q, const struct kmeta_info *log)
{
	size_t n = 0;

	while (q->at[n] != log)
		n++;
	return q->disks.at[n];
}

enum kmeta_status quorum_judge_disks(struct quorum *q, const char *const *paths, size_t count,
                                     struct kmeta_finding *why)
{
	const struct kmeta_info *newest;

	q->verifying.size = sizeof(q->verifying);
	q->verifying.judged = info_take_start;
	q->verifying.quick = true;
	q->disks.at = calloc(count + 1, sizeof(struct disk *));
	q->at = calloc(count + 1, sizeof(struct kmeta_info *));
	q->standings = calloc(count + 1, sizeof(*q->standings));
	if (!q->disks.at || !q->at || !q->standings)
		return finding_memory(why);
	open_members(q, paths, count);
	read_members(q);
	if (!q->count)
		return KMETA_OK;
	if (histories_find(&q->histories, q->disks, why) != KMETA_OK || !quorum_find_voters(q) ||
	    quorum_hold_election(q, why) != KMETA_OK)
		return finding_memory(why);
	if (check_members_partitions(q, why) != KMETA_OK)
		return KMETA_FAILED;
	quorum_remark(q);
	quorum_give_verdict(q);
	newest = quorum_newest_log(q);
	/* The state of a damaged log is that of some moment in the past. */
	if (newest && !newest->damage[0] && q->trouble != TROUBLE_HISTORIES)
		quorum_take_causes_of(q, disk_of_log(q, newest));
	return q->headline.failed || q->remarks.failed || q->asides.failed ? finding_memory(why)
	                                                                   : KMETA_OK;
}

void quorum_release(struct quorum *q)
{
	for (size_t n = 0; n < q->count; n++)
		release_standing(&q->standings[n]);
	replicas_release(&q->replicas);
	disk_list_release(&q->disks);
	histories_release(&q->histories);
	free(q->at);
	free(q->standings);
	free(q->configured.at);
	kmeta_buffer_release(&q->headline);
	kmeta_buffer_release(&q->remarks);
	kmeta_buffer_release(&q->asides);
}
