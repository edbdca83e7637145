/* SPDX-License-Identifier: Apache-2.0 */
/* keep_log.c: recovers without understanding the records: it copies them, and appends an election. */
#include "recover.h"
#include "repair/store/new_log.h"

static enum kmeta_status check_keeping(const struct recover *s, struct kmeta_finding *why)
{
	if (s->asked.point.kind != KMETA_POINT_END)
		return common_fault(why, KMETA_BAD_ARGUMENT, NULL,
		                    "--keep-log copies the whole log, so @POINT is not supported");
	if (s->r.voters_choice == VOTERS_STATIC && kmeta_image_quorum(s->r.state).kraft_version > 0)
		return common_fault(
			why, KMETA_BAD_ARGUMENT, NULL,
			"--keep-log cannot convert a dynamic quorum to a static one: use "
			"--voters=ID");
	return KMETA_OK;
}

/* NULL: a new snapshot would have everything. */
static const char *find_unknown_data(const struct recover *s)
{
	if (s->common.unknown.kinds.count)
		return "a snapshot would omit these records";
	if (!kmeta_image_is_understood(s->r.state))
		return UNKNOWN_WRITER ", with an unknown feature level";
	return s->r.state->has_unknown_tags
	               ? "a snapshot would omit the unknown tagged fields of some records (see kmeta dump)"
	               : nullptr;
}

enum kmeta_status recover_check_understood(struct recover *s, struct kmeta_finding *why)
{
	const char *const fault = find_unknown_data(s);

	common_say_unknown(&s->common);
	if (s->asked.keep_log)
		return check_keeping(s, why);
	if (!fault)
		return KMETA_OK;
	recovery_note_loss(&s->r);
	return s->asked.force
	               ? KMETA_OK
	               : common_fault(why, KMETA_BAD_ARGUMENT, NULL,
	                              "%s. Use --keep-log to copy the log as is, or --force to "
	                              "write only the recognized data",
	                              fault);
}

/* ---- the copy ---- */

static enum kmeta_status copy_kept_batches(struct recover *s, struct new_log *log, int64_t first,
                                           struct kmeta_finding *why)
{
	struct kmeta_merge_step step;
	enum kmeta_status status;

	while ((status = kmeta_merge_next(s->r.merge, &step, why)) == KMETA_OK ||
	       status == KMETA_DAMAGED) {
		if (status != KMETA_OK || step.batch.base_offset < first)
			continue;
		if (new_log_add(log, step.batch.base_offset, step.bytes, why) != KMETA_OK)
			return KMETA_FAILED;
		s->bytes_written += (int64_t)step.bytes.size;
		common_progress(&s->common, s->bytes_written,
		                kmeta_merge_outcome(s->r.merge)->bytes);
	}
	return status == KMETA_END ? KMETA_OK : status;
}

static enum kmeta_status add_kept_election(const struct recover *s, struct new_log *log,
                                           struct kmeta_finding *why)
{
	const struct kmeta_voter own = { .id = s->r.result.node.id };
	const bool has_voters = s->r.result.voters && s->r.result.voters->count;
	const struct voters *listed =
		s->r.result.endpoints.count ? &s->r.result.endpoints : s->r.result.voters;
	const struct kmeta_checkpoint_options options = {
		.size = sizeof(options),
		.epoch = s->r.result.epoch_written,
		.voters = has_voters ? listed->at : &own,
		.voters_count = has_voters ? listed->count : 1,
		.static_voters =
			!has_voters || !s->r.result.is_dynamic || s->r.voters_choice == VOTERS_KEEP
	};
	struct kmeta_buffer batch = { 0 };
	enum kmeta_status status = kmeta_write_election(s->r.state, &options, &batch, why);

	if (status == KMETA_OK)
		status = new_log_add(log, s->r.moment.end_offset, kmeta_buffer_bytes(&batch), why);
	kmeta_buffer_release(&batch);
	return status;
}

enum kmeta_status recover_copy_log(struct recover *s, struct place *place,
                                   struct kmeta_finding *why)
{
	const struct kmeta_merged *m = kmeta_merge_outcome(s->r.merge);
	const int64_t first = m->usable.first;
	struct new_log log = { .place = place };
	struct kmeta_finding later;
	enum kmeta_status status = KMETA_OK;

	for (size_t i = 0; status == KMETA_OK && i < m->checkpoints_count; i++)
		if (!m->checkpoints[i].contradicts && m->checkpoints[i].end_offset >= first)
			status = new_log_copy_checkpoint(&log, &m->checkpoints[i], why);
	if (status == KMETA_OK)
		status = copy_kept_batches(s, &log, first, why);
	if (status == KMETA_OK)
		status = add_kept_election(s, &log, why);
	return new_log_end_segment(&log, status == KMETA_OK ? why : &later) == KMETA_OK
	               ? status
	               : KMETA_FAILED;
}
