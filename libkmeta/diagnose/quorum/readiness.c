/* SPDX-License-Identifier: Apache-2.0 */
/*
 * readiness.c: decides whether a node may start unattended from its log directories. Every error
 * forbids that, except those that are known to cost no record.
 */
#include "diagnose/quorum/readiness.h"

#include <stdio.h>

#include "core/base/path.h"

/* ---- faults ---- */

static bool is_in_unread_snapshot(const struct standing *s, const struct kmeta_finding *f)
{
	int64_t end;

	return logdir_checkpoint_name(f->file, &end, NULL) && end < s->valid_snapshot;
}

bool readiness_is_blocked_by(const struct disk *disk, const struct standing *s,
                             const struct kmeta_finding *f)
{
	const struct logdir_files *segments = &disk->files.segments;

	if (is_in_unread_snapshot(s, f) ||
	    (s->has_torn_end && f->code == KMETA_TRUNCATED &&
	     !strcmp(f->file, segments->at[segments->count - 1].path)))
		return false;
	return kmeta_code_severity(f->code) == KMETA_ERROR || f->code == KMETA_CONTROLLER_ENDS;
}

static bool has_blocking_fault(const struct quorum *q, size_t n)
{
	const struct standing *s = &q->standings[n];

	FOR_EACH_IN (const struct kmeta_finding, f, &s->faults)
		if (readiness_is_blocked_by(q->disks.at[n], s, f))
			return true;
	return (s->verdict.outlook >= OUTLOOK_PARTLY && !s->has_torn_end) ||
	       (s->totals.unknown_states && !s->verdict.unknown.kinds.count) || s->is_stranger ||
	       s->is_twin || s->has_other_voters || s->leads_alone;
}

/* ---- directories ---- */

static bool is_empty_volume(const struct disk *disk)
{
	bool is_empty = disk->is_directory;

	FOR_EACH_FILE (entry, stream, disk->info.address)
		is_empty &= !strcmp(entry->d_name, ".") || !strcmp(entry->d_name, "..") ||
		            !strcmp(entry->d_name, "lost+found");
	return is_empty;
}

static bool has_no_kafka_files(const struct disk *disk)
{
	return disk->info.kind == KMETA_INFO_TOPIC ||
	       (disk->info.kind == KMETA_INFO_NOTHING && !disk->folders.count);
}

static bool is_beside_other_node(const struct quorum *q, const struct disk *disk)
{
	FOR_EACH_DISK (other, q->disks)
		if (disk->node.id >= 0 && other->node.id > disk->node.id)
			return true;
	return false;
}

/* Otherwise an empty directory is one that is being added. */
static bool lacks_registered_directory(const struct quorum *q)
{
	size_t formatted = 0, registered = 0;

	FOR_EACH_DISK (disk, q->disks) {
		/* A broker does not register a directory that is only for the metadata log. */
		formatted += disk->in_state.is_registered;
		registered = disk->in_state.directories > registered ? disk->in_state.directories
		                                                     : registered;
	}
	return formatted < registered;
}

static enum readiness readiness_of(const struct quorum *q, size_t n, bool accepts_unknown)
{
	const struct disk *disk = q->disks.at[n];
	const struct standing *s = &q->standings[n];

	if (disk->info.unread.size || s->totals.unreadable || s->verdict.has_bad_disk)
		return UNREADY_UNREAD;
	if (has_no_kafka_files(disk) && !is_empty_volume(disk))
		return UNREADY_FOREIGN;
	if (has_no_kafka_files(disk))
		return lacks_registered_directory(q) ? UNREADY_LOST_DIRECTORY : READY;
	if (is_beside_other_node(q, disk))
		return UNREADY_SEVERAL_NODES;
	if (s->verdict.needs_write_access)
		return UNREADY_READ_ONLY;
	if (has_blocking_fault(q, n))
		return UNREADY_FAULT;
	if (disk->lacks_properties)
		return UNREADY_NO_PROPERTIES;
	if (disk->folders.count && !disk_has_records(q->disks.at[q->histories.at->newest]) &&
	    !q->awaits_log)
		return UNREADY_NO_LOG;
	if (s->totals.unknown_states && !accepts_unknown)
		return UNREADY_UNKNOWN_WRITER;
	if (disk_has_records(disk) && !s->totals.judged)
		return UNREADY_TOO_OLD;
	if (s->verdict.needs_unstable)
		return UNREADY_UNSTABLE;
	return verdict_refuses(&s->verdict, &s->totals) ? UNREADY_NO_RELEASE : READY;
}

/* ---- the verdict ---- */

static const struct {
	enum verdict_word word;
	const char *claim;
	bool names_directory; /* before the claim */
} unready_verdicts[READY] = {
	[UNREADY_UNREAD] = { VERDICT_NOT_CHECKED, "a file or directory could not be read", false },
	[UNREADY_FOREIGN] = { VERDICT_NOT_CHECKED, "is neither empty nor a Kafka log directory",
	                      true },
	[UNREADY_SEVERAL_NODES] = { VERDICT_CANNOT_START, "the directories have different node IDs",
	                            false },
	[UNREADY_READ_ONLY] = { VERDICT_CANNOT_START,
	                        "a log directory or one of its files is read-only", false },
	[UNREADY_LOST_DIRECTORY] = { VERDICT_AT_RISK,
	                             "is empty, and one of the broker's registered log directories is missing",
	                             true },
	[UNREADY_NO_PROPERTIES] = { VERDICT_CANNOT_START, "has no meta.properties", true },
	[UNREADY_NO_LOG] = { VERDICT_AT_RISK, "has partitions, but the metadata log is missing",
	                     true },
	[UNREADY_UNKNOWN_WRITER] = { VERDICT_NOT_CHECKED, UNKNOWN_WRITER, false },
	[UNREADY_TOO_OLD] = { VERDICT_NOT_CHECKED,
	                      "kmeta cannot predict a start from a log of Kafka 2.8", false },
	[UNREADY_UNSTABLE] = { VERDICT_CANNOT_START,
	                       "the log needs unstable.feature.versions.enable=true", false },
	[UNREADY_NO_RELEASE] = { VERDICT_CANNOT_START,
	                         "no Kafka release can start from this log in both roles", false },
};

static void say_unready(struct quorum *q, enum readiness readiness)
{
	q->headline.word = unready_verdicts[readiness].word;
	if (unready_verdicts[readiness].names_directory)
		headline_say(&q->headline, "%s ", quote_path(q->at[q->troubled]->address).at);
	headline_say(&q->headline, "%s", unready_verdicts[readiness].claim);
}

static void say_tolerated(struct headline *h, const struct disk *disk, const struct standing *s)
{
	if (has_no_kafka_files(disk))
		headline_detail(h, "%s is empty, and must be formatted before Kafka starts",
		                quote_path(disk->info.address).at);
	if (s->has_torn_end)
		headline_detail(
			h, "Kafka will discard a torn batch at offset %lld, typical of a crash",
			(long long)disk->info.damage_offset);
	if (s->totals.errors > s->has_torn_end)
		headline_detail(h, "an old snapshot is corrupt, but Kafka will not read it");
}

static bool has_log_aside(const struct disk *disk)
{
	char path[PATH_MAX];

	if (!disk->last_aside)
		return false;
	snprintf(path, sizeof(path), "%s/" ASIDE_PREFIX "%d/" METADATA_DIRECTORY, disk->home,
	         disk->last_aside);
	return path_is_directory(path);
}

static void say_ready(struct quorum *q)
{
	const struct standing *s = &q->standings[q->troubled];
	struct headline *h = &q->headline;

	h->word = VERDICT_READY;
	if (q->awaits_log || (!quorum_newest_log(q) && has_log_aside(q->disks.at[q->troubled])))
		headline_say(
			h,
			"the metadata log was moved aside, and Kafka will fetch it from the leader");
	else if (!quorum_newest_log(q)) {
		headline_say(h, s->totals.judged ? "this node is formatted, and has never started"
		                                 : "this node has no data yet");
		headline_detail(h, "if it is not new, check that the right volume is mounted");
	} else if (s->totals.unknown_states)
		headline_say(h, "no fault was found in the records that kmeta knows");
	else
		verdict_say_who_starts(h, &s->verdict, &s->totals);
	for (size_t n = 0; n < q->count; n++)
		say_tolerated(h, q->disks.at[n], &q->standings[n]);
}

enum readiness readiness_judge(struct quorum *q, size_t given, bool accepts_unknown)
{
	enum readiness worst = q->count < given ? UNREADY_UNREAD : READY;
	size_t disk = q->troubled;

	for (size_t n = 0; n < q->count; n++) {
		const enum readiness own = readiness_of(q, n, accepts_unknown);

		disk = own < worst ? n : disk;
		worst = own < worst ? own : worst;
	}
	if (worst == UNREADY_FAULT)
		return worst;
	q->troubled = disk;
	headline_release(&q->headline);
	if (worst == READY)
		say_ready(q);
	else
		say_unready(q, worst);
	return worst;
}
