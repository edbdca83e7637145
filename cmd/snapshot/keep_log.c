/* SPDX-License-Identifier: Apache-2.0 */
/* keep_log.c: recovers without understanding the records: it copies them, and appends an election. */
#include <stdio.h>

#include "base/file_names.h"
#include "snapshot.h"

/* Kafka's default for metadata.log.segment.bytes. */
enum { KEPT_SEGMENT_BYTES = 1 << 30 };

static enum kmeta_status check_keeping(const struct snapshot *s, struct kmeta_finding *why)
{
	if (s->point.kind != KMETA_POINT_END)
		return common_fault(why, KMETA_BAD_ARGUMENT, NULL,
		                    "--keep-log keeps all of the log, so it takes no @POINT");
	if (s->voters_choice == VOTERS_STATIC && kmeta_image_quorum(s->state).kraft_version > 0)
		return common_fault(
			why, KMETA_BAD_ARGUMENT, NULL,
			"this log names its voters, so it cannot become static: with --keep-log use --voters=ID");
	return KMETA_OK;
}

enum kmeta_status snapshot_check_understood(struct snapshot *s, struct kmeta_finding *why)
{
	const bool has_records = s->common.unknown.kinds.count;

	common_say_unknown(&s->common);
	if (s->keep_log)
		return check_keeping(s, why);
	if (!has_records && kmeta_image_is_understood(s->state))
		return KMETA_OK;
	s->lost = true;
	return s->force
	               ? KMETA_OK
	               : common_fault(
				 why, KMETA_BAD_ARGUMENT, NULL,
				 "%s: --keep-log copies the log as it is, and --force writes what kmeta knows",
				 has_records ? "a checkpoint would lack these records"
					     : UNKNOWN_WRITER
					 ", with a level that kmeta does not know");
}

/* ---- the copy ---- */

struct kept_log {
	struct place *place;
	struct place_file file;
	size_t size; /* of that segment; 0: none is open */
};

static enum kmeta_status end_kept_segment(struct kept_log *log, struct kmeta_finding *why)
{
	const bool is_open = log->size;

	log->size = 0;
	return is_open ? place_close_file(&log->file, why) : KMETA_OK;
}

static enum kmeta_status add_kept_batch(struct kept_log *log, int64_t offset,
                                        struct kmeta_bytes batch, struct kmeta_finding *why)
{
	char name[64];

	if (log->size + batch.size > KEPT_SEGMENT_BYTES && end_kept_segment(log, why) != KMETA_OK)
		return KMETA_FAILED;
	if (!log->size) {
		snprintf(name, sizeof(name), METADATA_DIRECTORY "/" SEGMENT_NAME,
		         (long long)offset);
		if (place_make_file(log->place, &log->file, name, why) != KMETA_OK)
			return KMETA_FAILED;
	}
	log->size += batch.size;
	return place_write(&log->file, batch.data, batch.size) ? KMETA_OK
	                                                       : end_kept_segment(log, why);
}

/* A log has no holes, so it begins after the last one. The state was loaded from there on. */
static int64_t first_kept_offset(const struct snapshot *s)
{
	const struct kmeta_merged *m = kmeta_merge_outcome(s->merge);
	int64_t first = m->last < s->moment.end_offset - 1 ? s->moment.end_offset : m->first;

	for (size_t i = 0; i < m->gaps_count; i++)
		if (m->gaps[i].last < s->moment.end_offset && m->gaps[i].last >= first)
			first = m->gaps[i].last + 1;
	return first;
}

static enum kmeta_status copy_kept_batches(struct snapshot *s, struct kept_log *log, int64_t first,
                                           struct kmeta_finding *why)
{
	struct kmeta_merge_step step;
	enum kmeta_status status;

	while ((status = kmeta_merge_next(s->merge, &step, why)) == KMETA_OK ||
	       status == KMETA_DAMAGED) {
		if (status != KMETA_OK || step.batch.base_offset < first)
			continue;
		if (add_kept_batch(log, step.batch.base_offset, step.bytes, why) != KMETA_OK)
			return KMETA_FAILED;
		s->bytes_written += (int64_t)step.bytes.size;
		common_progress(&s->common, s->bytes_written, kmeta_merge_outcome(s->merge)->bytes);
	}
	return status == KMETA_END ? KMETA_OK : status;
}

static enum kmeta_status add_kept_election(const struct snapshot *s, struct kept_log *log,
                                           struct kmeta_finding *why)
{
	const struct kmeta_voter own = { .id = s->node.id };
	const bool has_voters = s->voters && s->voters->count;
	const struct kmeta_checkpoint_options options = {
		.size = sizeof(options),
		.epoch = s->epoch_written,
		.voters = has_voters ? s->voters->at : &own,
		.voters_count = has_voters ? s->voters->count : 1,
		.static_voters = !has_voters || !s->is_dynamic || s->voters_choice == VOTERS_KEEP
	};
	struct kmeta_buffer batch = { 0 };
	enum kmeta_status status = kmeta_write_election(s->state, &options, &batch, why);

	if (status == KMETA_OK)
		status = add_kept_batch(log, s->moment.end_offset, kmeta_buffer_bytes(&batch), why);
	kmeta_buffer_release(&batch);
	return status;
}

enum kmeta_status snapshot_copy_log(struct snapshot *s, struct place *place,
                                    struct kmeta_finding *why)
{
	const struct kmeta_merged *m = kmeta_merge_outcome(s->merge);
	const int64_t first = first_kept_offset(s);
	struct kept_log log = { .place = place };
	struct kmeta_finding later;
	enum kmeta_status status = KMETA_OK;

	for (size_t i = 0; status == KMETA_OK && i < m->checkpoints_count; i++)
		if (!m->checkpoints[i].contradicts && m->checkpoints[i].end_offset >= first)
			status = place_copy_checkpoint(place, &m->checkpoints[i], why);
	if (status == KMETA_OK)
		status = copy_kept_batches(s, &log, first, why);
	if (status == KMETA_OK)
		status = add_kept_election(s, &log, why);
	return end_kept_segment(&log, status == KMETA_OK ? why : &later) == KMETA_OK ? status
	                                                                             : KMETA_FAILED;
}
