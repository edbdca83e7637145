/* SPDX-License-Identifier: Apache-2.0 */
/*
 * check_file.c: checks one segment or checkpoint: bytes, records, their order, and a checkpoint's
 * header and footer.
 */
#include "diagnose/check/check_file.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/log/source.h"
#include "core/log/truncation.h"
#include "core/print/scalar.h"
#include "core/record/batch.h"
#include "core/record/decode.h"
#include "core/record/kind.h"
#include "core/select/timestamp.h"
#include "diagnose/check/check_index.h"

enum {
	PROGRESS_STEP = 1 << 20, /* bytes */
	FORMATTING = 3600000     /* milliseconds; formatting a directory never takes longer */
};

struct checker {
	struct check_file *f;
	struct kmeta_fields defined; /* of a record that only --schemas knows */
	struct kmeta_dialect dialect;
	struct kmeta_source *source;
	struct ahead *ahead;               /* NULL: do not read records */
	const struct kmeta_schema *schema; /* of the current record */
	const struct kmeta_fields *fields; /* NULL: no need to check them */
	struct index_check index;
	bool has_footer;
	int64_t header_time;
	int32_t name_epoch;        /* from the name of a checkpoint; -1: unknown */
	struct kmeta_seam seam;    /* only for a file whose name does not have Kafka's form */
	bool lost;                 /* there was damage before the current batch */
	struct loss_edge believed; /* after the last believed batch, if later ones are doubted */
	int64_t corrupt_size;      /* of the last corrupt batch */
	int64_t latest;            /* the latest time of the current batch's records */
	int64_t untold;            /* bytes of progress not reported yet */
};

#define ADD(c, code, batch, ...)                                                       \
	findings_add(&(c)->f->findings, KMETA_##code, (c)->f->path, (batch)->position, \
	             (batch)->base_offset, __VA_ARGS__)

static bool wants(const struct checker *c, unsigned check)
{
	return c->f->checks & check;
}

/* ---- order ---- */

static void check_offsets(struct checker *c, const struct kmeta_batch *batch)
{
	const struct check_file *f = c->f;
	const int64_t expected = offset_after(f->last_offset);

	if (batch->base_offset < 0 || batch->last_offset < batch->base_offset - 1)
		ADD(c, BAD_BASE, batch, "invalid base offset %lld (last offset delta %d)",
		    (long long)batch->base_offset, batch->last_offset_delta);
	if (batch->last_offset_delta != (int64_t)batch->count - 1)
		ADD(c, BAD_DELTA, batch, "last offset delta %d does not match %d record%s",
		    batch->last_offset_delta, batch->count, batch->count == 1 ? "" : "s");
	if (f->first_offset < 0 ||
	    (batch->base_offset > expected && batch->base_offset <= f->lost_until))
		return;
	if (batch->base_offset > expected)
		ADD(c, OFFSET_GAP, batch,
		    "the batch starts at offset %lld, but the previous batch ends at %lld",
		    (long long)batch->base_offset, (long long)MAX(expected, f->lost_until) - 1);
	else if (batch->base_offset < expected)
		ADD(c, OFFSET_OVERLAP, batch,
		    "the batch starts at offset %lld, but the previous batch ends at %lld",
		    (long long)batch->base_offset, (long long)f->last_offset);
}

static bool keep_epoch(struct check_file *f, const struct kmeta_batch *batch)
{
	const bool may_be_elected =
		control_is_leader_change(batch_control_type(batch)) ||
		(f->first_offset >= 0 && batch->base_offset > offset_after(f->last_offset));
	const struct check_epoch first = { batch->epoch, batch->base_offset, f->path,
		                           batch->position, may_be_elected };

	return ARRAY_APPEND(f->epochs.at, f->epochs.count, f->epochs.capacity, first);
}

static void check_epoch(struct checker *c, const struct kmeta_batch *batch)
{
	struct check_epochs *epochs = &c->f->epochs;
	const int32_t highest = epochs->count ? epochs->at[epochs->count - 1].epoch : -1;
	/* After one flipped bit, all later batches would be below the highest epoch. */
	const int32_t previous = epochs->count ? c->f->end_epoch : -1;

	if ((batch->epoch < 0 || batch->epoch < previous) && wants(c, KMETA_CHECK_ORDER))
		ADD(c, EPOCH_BACK, batch, "leader epoch %d is lower than the previous epoch %d",
		    batch->epoch, previous);
	if (batch->epoch > highest && !keep_epoch(c->f, batch))
		c->f->findings.failed = true;
}

/* ---- records ---- */

static void check_irregular(struct checker *c, const struct kmeta_record *record)
{
	static const struct {
		unsigned bit;
		enum kmeta_code code;
	} codes[] = {
		{ KMETA_IRREGULAR_ORDER, KMETA_TAGS_UNSORTED },
		{ KMETA_IRREGULAR_REPEAT, KMETA_TAG_REPEATED },
		{ KMETA_IRREGULAR_DEFAULT, KMETA_TAG_DEFAULT },
		{ KMETA_IRREGULAR_BOOLEAN, KMETA_BAD_BOOLEAN },
	};

	for (size_t i = 0; i < sizeof(codes) / sizeof(codes[0]); i++)
		if (c->fields->irregular & codes[i].bit)
			findings_add(&c->f->findings, codes[i].code, c->f->path, record->position,
			             record->offset, "%s: %s", c->schema->name,
			             kmeta_code_meaning(codes[i].code));
}

static void keep_undecoded(struct checker *c, const struct kmeta_record *record,
                           struct kmeta_finding fault)
{
	if (decode_defined(record, &c->defined, &fault) == KMETA_OK) {
		fault.code = KMETA_DEFINED_RECORD;
		snprintf(fault.message, sizeof(fault.message),
		         "%s was decoded with a user-supplied definition", c->defined.schema->name);
	}
	if (!unknown_count(&c->f->unknown, &fault, 1))
		findings_keep(&c->f->findings, &fault);
}

static void count_unknown_tag(struct checker *c, const struct kmeta_record *record)
{
	struct kmeta_finding finding;

	finding_set(&finding, KMETA_UNKNOWN_TAG, "%s has an unknown tagged field", c->schema->name);
	finding_locate(&finding, c->f->path, record->position, record->offset);
	unknown_count(&c->f->unknown, &finding, 1);
}

static void check_strings(struct checker *c, const struct kmeta_record *record)
{
	FOR_EACH_IN (const struct kmeta_field, field, c->fields) {
		const bool array = field->schema->flags & KMETA_FIELD_ARRAY &&
		                   !(field->flags & KMETA_VALUE_ELEMENT);

		if (field->schema->kind == KMETA_STRING && !array &&
		    !utf8_is_valid(field->value.bytes))
			findings_add(&c->f->findings, KMETA_BAD_UTF8, c->f->path, record->position,
			             record->offset, "%s: %s is not UTF-8", c->schema->name,
			             field->schema->name);
	}
}

/*
 * True for types of records that Kafka writes into snapshots (MetadataImage.write(), and the
 * control records).
 */
static bool belongs_in_snapshot(const struct kmeta_record *record)
{
	if (record->control)
		return record->type >= KMETA_CONTROL_SNAPSHOT_HEADER &&
		       record->type <= KMETA_CONTROL_KRAFT_VOTERS;
	return kind_of_snapshot_record(record->type) != KMETA_ENTITY_KINDS;
}

/* True for a file with the first records of a new cluster. */
static bool is_of_nothing(const struct check_file *f)
{
	int64_t end_offset;

	return (logdir_checkpoint_name(f->path, &end_offset, NULL) && !end_offset) ||
	       logdir_is_bootstrap(f->path);
}

static void check_frame(struct checker *c, const struct kmeta_batch *batch,
                        const struct kmeta_record *record)
{
	/* Release 2.8 wrote LEADER_CHANGE with this type. */
	const struct kmeta_field *time =
		record->control && record->type == KMETA_CONTROL_SNAPSHOT_HEADER
			? kmeta_fields_find(c->fields, "lastContainedLogTimestamp")
			: NULL;
	const bool header = time, first = !c->f->records;

	if (first && !header)
		ADD(c, NO_HEADER, batch, "the snapshot starts with %s instead of a header",
		    c->schema->name);
	if (header && !first)
		ADD(c, SECOND_HEADER, batch, "duplicate header at record %lld",
		    (long long)record->offset);
	if (c->has_footer)
		ADD(c, BEHIND_FOOTER, batch, "unexpected %s after the footer", c->schema->name);
	if (wants(c, KMETA_CHECK_MEANING) && !belongs_in_snapshot(record))
		ADD(c, NOT_FOR_SNAPSHOT, batch, "%s does not belong in a snapshot",
		    c->schema->name);
	if (header) {
		c->header_time = c->f->contained_time = time->value.integer;
		if (is_of_nothing(c->f) && c->header_time &&
		    record->timestamp - c->header_time > FORMATTING)
			ADD(c, BAD_TIME, batch,
			    "the header timestamp %s is far older than the snapshot's records, "
			    "so it cannot be the timestamp of the last log record",
			    time_text(c->header_time).at);
	}
	if (record->timestamp < c->header_time)
		ADD(c, BAD_TIME, batch, "timestamp %s is earlier than the snapshot timestamp %s",
		    time_text(record->timestamp).at, time_text(c->header_time).at);
	c->has_footer = record->control && record->type == KMETA_CONTROL_SNAPSHOT_FOOTER;
}

/*
 * True between a checkpoint and the first batch that its state does not contain. Damage there may
 * not matter.
 */
static bool is_in_seam(const struct checker *c)
{
	return c->seam.is_whole && c->seam.side != KMETA_SIDE_LOG;
}

static void tell_lost(struct checker *c, const struct kmeta_finding *why)
{
	if (c->f->observer && !is_in_seam(c))
		c->f->observer->lost(c->f->observer->context, why);
}

static void lose(struct checker *c, const struct kmeta_finding *why)
{
	c->lost = c->f->damaged = true;
	tell_lost(c, why);
}

/* False for batches that the checkpoint before them contains: do not replay them again. */
static bool observes(const struct checker *c)
{
	return c->f->observer && c->seam.side != KMETA_SIDE_CONTAINED;
}

static enum kmeta_status check_record(struct checker *c, const struct kmeta_batch *batch,
                                      const struct ahead_record *r, struct kmeta_finding *why)
{
	const struct kmeta_record *record = r->record;

	c->schema = r->schema;
	c->fields = r->fields;
	if (r->fault) {
		struct kmeta_finding fault = *r->fault;

		/*
		 * Report it whatever the classes of checks are, since all of them miss this record.
		 */
		fault.file = c->f->path;
		keep_undecoded(c, record, fault);
		tell_lost(c, &fault);
		c->f->records++;
		return KMETA_OK;
	}
	c->latest = record->timestamp > c->latest ? record->timestamp : c->latest;
	if (wants(c, KMETA_CHECK_RECORDS)) {
		if (c->fields && c->fields->irregular)
			check_irregular(c, record);
		if (c->fields && c->fields->irregular & KMETA_IRREGULAR_UNKNOWN)
			count_unknown_tag(c, record);
		if (c->fields)
			check_strings(c, record);
		if (record->timestamp < 0)
			ADD(c, BAD_TIME, batch, "record %lld has invalid timestamp %lld",
			    (long long)record->offset, (long long)record->timestamp);
	}
	if (c->f->is_checkpoint && wants(c, KMETA_CHECK_CHECKPOINT))
		check_frame(c, batch, record);
	c->f->records++;
	return observes(c) ? c->f->observer->record(c->f->observer->context, batch, r, why)
	                   : KMETA_OK;
}

/* False: check only the frames of records. */
static bool decodes(const struct check_file *f)
{
	return f->observer || f->checks & KMETA_CHECK_RECORDS ||
	       (f->is_checkpoint && f->checks & KMETA_CHECK_CHECKPOINT);
}

static enum kmeta_status check_records(struct checker *c, const struct kmeta_batch *batch,
                                       struct kmeta_finding *why)
{
	struct ahead_record record;
	enum kmeta_status status;

	while ((status = ahead_record(c->ahead, &record, why)) != KMETA_END) {
		if (status == KMETA_OK && decodes(c->f))
			status = check_record(c, batch, &record, why);
		if (status == KMETA_FAILED)
			return status;
		if (status == KMETA_DAMAGED) {
			why->file = c->f->path;
			findings_keep(&c->f->findings, why);
			lose(c, why);
		}
	}
	return KMETA_OK;
}

/* ---- batches ---- */

static void check_attributes(struct checker *c, const struct kmeta_batch *batch)
{
	enum { KNOWN = KMETA_BATCH_CODEC | KMETA_BATCH_CONTROL };

	if (batch->attributes & (unsigned)~KNOWN)
		ADD(c, BAD_ATTRIBUTES, batch, "unexpected batch attributes %04x",
		    batch->attributes);
	if (batch->producer_id != -1 || batch->producer_epoch != -1 || batch->base_sequence != -1)
		ADD(c, BAD_ATTRIBUTES, batch,
		    "unexpected producer ID %lld, producer epoch %d, base sequence %d (expected "
		    "-1)",
		    (long long)batch->producer_id, batch->producer_epoch, batch->base_sequence);
}

/*
 * Checks that all records of a batch have the same time, as Kafka's BatchAccumulator writes them.
 */
static void check_times(struct checker *c, const struct kmeta_batch *batch)
{
	if (c->latest > INT64_MIN && c->latest != batch->max_timestamp)
		ADD(c, BAD_TIME, batch,
		    "the max record timestamp is %s, but the batch header has %s",
		    time_text(c->latest).at, time_text(batch->max_timestamp).at);
}

static void note_batch(struct checker *c, const struct kmeta_batch *batch)
{
	struct check_file *f = c->f;

	if (f->first_offset < 0) {
		f->first_offset = batch->base_offset;
		f->first_time = batch->max_timestamp;
	} else if (batch->base_offset != offset_after(f->last_offset)) {
		f->has_jump = true;
	}
	f->last_offset = batch->last_offset;
	f->lost_until = -1;
	f->end_time = batch->max_timestamp;
	f->end_epoch = batch->epoch;
	if (batch->max_timestamp > f->last_time)
		f->last_time = batch->max_timestamp;
	f->batches++;
}

static void check_name_epoch(struct checker *c, const struct kmeta_batch *batch)
{
	if (c->name_epoch >= 0 && batch->epoch != c->name_epoch)
		ADD(c, OTHER_NAME, batch, "batch epoch %d does not match epoch %d in the file name",
		    batch->epoch, c->name_epoch);
	/* Report it once. */
	if (batch->epoch != c->name_epoch)
		c->name_epoch = -1;
}

static void check_end_of_checkpoint(struct checker *c);

/* Begins the checks again for a log after a checkpoint, as if it were another file. */
static void begin_log(struct checker *c)
{
	struct check_file *f = c->f;

	if (wants(c, KMETA_CHECK_CHECKPOINT))
		check_end_of_checkpoint(c);
	f->is_checkpoint = false;
	f->is_joined = true;
	f->first_offset = f->last_offset = f->first_time = f->last_time = -1;
	f->offsets = (struct kmeta_range){ -1, -1 };
	f->epochs.count = 0;
}

/*
 * Finds out whether a batch belongs to a checkpoint or a log, if the name of the file does not
 * tell.
 */
static void take_side(struct checker *c, const struct kmeta_batch *batch)
{
	const enum kmeta_side before = c->seam.side;
	struct kmeta_finding why;

	if (!c->f->is_nameless || kmeta_seam_take(&c->seam, batch) == before)
		return;
	if (before == KMETA_SIDE_CHECKPOINT)
		begin_log(c);
	else
		c->f->is_checkpoint |= c->seam.side == KMETA_SIDE_CHECKPOINT;
	/* Do not report this in addition to damage or a gap. */
	if (seam_check(&c->seam, batch, &why) != KMETA_OK && !c->lost &&
	    batch->base_offset == offset_after(c->f->last_offset))
		findings_keep(&c->f->findings, &why);
	if (c->f->observer)
		c->f->observer->turned(c->f->observer->context, &c->seam, batch);
}

static bool trusts_batches(const struct checker *c)
{
	/* Without the check of the order, only the index reveals a wrong offset. */
	return !c->f->damaged && (c->f->doubt_position < 0 || !wants(c, KMETA_CHECK_ORDER));
}

static enum kmeta_status check_batch(struct checker *c, const struct kmeta_batch *batch,
                                     struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_OK;

	if (wants(c, KMETA_CHECK_BYTES))
		check_attributes(c, batch);
	if (c->f->first_offset >= 0 && batch->base_offset <= c->f->last_offset &&
	    c->f->back_offset < 0)
		c->f->back_offset = offset_after(c->f->last_offset);
	if (wants(c, KMETA_CHECK_ORDER))
		check_offsets(c, batch);
	check_epoch(c, batch);
	if (c->f->is_checkpoint && wants(c, KMETA_CHECK_CHECKPOINT))
		check_name_epoch(c, batch);
	/* After damage, an index entry may be right and its batch gone. */
	if (wants(c, KMETA_CHECK_DIRECTORY) && trusts_batches(c))
		index_check_batch(&c->index, batch);
	c->lost = false;
	c->latest = INT64_MIN;
	if (c->ahead)
		status = check_records(c, batch, why);
	if (wants(c, KMETA_CHECK_RECORDS) && !c->lost)
		check_times(c, batch);
	note_batch(c, batch);
	if (observes(c))
		c->f->observer->batch_done(c->f->observer->context, batch);
	return status;
}

/* ---- files ---- */

static void check_segment_name(struct checker *c)
{
	struct check_file *f = c->f;
	int64_t named;

	if (!f->bytes)
		return;
	if (!logdir_segment_name(f->path, &named)) {
		findings_add(&f->findings, KMETA_ODD_NAME, f->path, -1, -1,
		             "unexpected file name; expected OFFSET.log (20-digit offset)");
		return;
	}
	if (f->batches && f->first_offset != named && !f->damaged)
		findings_add(&f->findings, KMETA_OTHER_NAME, f->path, 0, f->first_offset,
		             "the file name has offset %lld, but the segment starts at %lld",
		             (long long)named, (long long)f->first_offset);
}

static void check_end_of_checkpoint(struct checker *c)
{
	struct check_file *f = c->f;

	if (!(f->checksum_only ? f->batches : f->records) && !f->damaged)
		findings_add(&f->findings, KMETA_NO_HEADER, f->path, 0, -1,
		             "the snapshot is empty");
	else if (!c->has_footer)
		findings_add(&f->findings, KMETA_NO_FOOTER, f->path, f->bytes, f->last_offset,
		             "the snapshot is incomplete: the footer is missing");
	if (f->batches && f->first_offset > 0 && !f->damaged)
		findings_add(&f->findings, KMETA_OFFSET_GAP, f->path, 0, f->first_offset,
		             "the snapshot starts at record %lld, expected 0",
		             (long long)f->first_offset);
}

/*
 * Compares the name of a file with its content. No name is right for a checkpoint with a log after
 * it.
 */
static void check_name(struct checker *c)
{
	struct check_file *f = c->f;

	if (f->is_joined || !strcmp(f->path, "-"))
		return;
	if (!f->is_checkpoint && wants(c, KMETA_CHECK_ORDER))
		check_segment_name(c);
	if (f->is_checkpoint && f->is_nameless && wants(c, KMETA_CHECK_CHECKPOINT))
		findings_add(&f->findings, KMETA_ODD_NAME, f->path, -1, -1,
		             "unexpected file name; expected OFFSET-EPOCH.checkpoint (20-digit "
		             "offset, 10-digit epoch)");
}

static void begin_file(struct checker *c)
{
	struct check_file *f = c->f;

	c->header_time = INT64_MIN;
	if (!logdir_checkpoint_name(f->path, NULL, &c->name_epoch))
		c->name_epoch = -1;
	if (!f->is_checkpoint && wants(c, KMETA_CHECK_DIRECTORY))
		index_check_open(&c->index, f->path, &f->findings);
}

static void end_file(struct checker *c)
{
	struct check_file *f = c->f;

	if (f->lost.awaits_offset)
		loss_resume(&f->lost, -1);
	/* The checksums of a cut snapshot are all right, so this goes with them. */
	if (f->is_checkpoint && !f->failed &&
	    (wants(c, KMETA_CHECK_CHECKPOINT) || (f->checksum_only && !f->damaged)))
		check_end_of_checkpoint(c);
	check_name(c);
	if (!f->is_checkpoint && wants(c, KMETA_CHECK_DIRECTORY))
		index_check_close(&c->index, !trusts_batches(c) || check_file_ends_early(f));
	f->index_paths[0] = c->index.offsets.path;
	f->index_paths[1] = c->index.times.path;
}

/* ---- damage ---- */

/* The next offset according to the last batch or the name. -1: unknown. */
static int64_t next_offset(const struct checker *c)
{
	const struct check_file *f = c->f;
	int64_t named;

	/* After a checkpoint, the log has other offsets. */
	if (c->seam.is_whole && f->is_checkpoint)
		return -1;
	if (f->last_offset >= 0)
		return offset_after(f->last_offset);
	if (f->is_checkpoint)
		return 0;
	return logdir_segment_name(f->path, &named) ? named : -1;
}

/* Takes the reader's decision on a batch with a valid checksum, before note_batch(). */
static void take_belief(struct checker *c, const struct kmeta_batch *batch, enum belief belief)
{
	struct check_file *f = c->f;

	if (belief == BELIEVED && f->lost.awaits_offset)
		loss_resume(&f->lost, batch->base_offset);
	if (belief != BELIEVED && !c->believed.is_doubted)
		c->believed.offset = next_offset(c);
	c->believed.is_doubted = belief != BELIEVED;
	if (belief != BELIEVED && f->doubt_position < 0) {
		f->doubt_position = batch->position;
		f->doubt_offset = c->believed.offset;
	}
	if (belief >= CONTRADICTED)
		return;
	if (f->offsets.first < 0 || batch->base_offset < f->offsets.first)
		f->offsets.first = batch->base_offset;
	f->offsets.last = batch->last_offset;
}

/* Returns where a corrupt batch ends, if its header can tell. */
static int64_t end_of_corrupt(const struct kmeta_batch *batch, int64_t first)
{
	return batch->size && batch->base_offset == first && batch_has_sound_count(batch)
	               ? offset_after(batch->last_offset)
	               : INT64_MAX;
}

/* Reports damage whatever the classes of checks are, since all of them miss the damaged records. */
static void check_damage(struct checker *c, const struct kmeta_batch *batch, enum belief belief,
                         const struct kmeta_finding *why)
{
	struct findings *findings = &c->f->findings;
	const bool error = kmeta_code_severity(why->code) == KMETA_ERROR;
	/* The next offset is known if the header of the batch is readable. */
	const bool framed = batch->size && why->code != KMETA_CRC_MISMATCH;
	const int64_t first = next_offset(c);

	/* Old batches before the damage do not move the truncation back. */
	if (c->f->cut_offset < 0 && finding_cuts_log(why->code) && !truncation_spares(why))
		c->f->cut_offset = c->believed.is_doubted ? MAX(first, c->believed.offset) : first;
	c->f->lost_start |= error && !c->f->batches;
	if (framed)
		take_belief(c, batch, belief);
	if (error && c->believed.is_doubted)
		loss_begin(&c->f->lost, findings, c->believed, -1);
	else if (error)
		loss_begin(&c->f->lost, findings,
		           (struct loss_edge){ .offset = framed ? batch->base_offset : first },
		           framed ? offset_after(batch->last_offset) : -1);
	if (error || wants(c, KMETA_CHECK_BYTES))
		findings_keep(findings, why);
	if (framed)
		note_batch(c, batch);
	else if (error)
		c->f->lost_until = end_of_corrupt(batch, MAX(first, c->f->lost_until));
	c->corrupt_size = batch->size;
	if (error)
		lose(c, why);
}

/* ---- the stream ---- */

static void report_bytes(struct checker *c)
{
	struct check_file *f = c->f;
	const int64_t told = f->bytes;
	int64_t total;

	if (c->ahead)
		ahead_progress(c->ahead, &f->bytes, &total);
	else
		kmeta_source_progress(c->source, &f->bytes, &total);
	if (!f->progress)
		return;
	c->untold += f->bytes - told;
	if (c->untold < PROGRESS_STEP)
		return;
	f->progress(f->progress_context, c->untold);
	c->untold = 0;
}

static enum kmeta_status check_fail(struct checker *c, const struct kmeta_finding *why)
{
	c->f->why = *why;
	c->f->why.file = c->f->path;
	c->f->failed = c->f->damaged = true;
	c->f->lost_until = INT64_MAX;
	findings_keep(&c->f->findings, &c->f->why);
	return KMETA_FAILED;
}

static enum kmeta_status begin_records(struct checker *c, struct kmeta_batch *first,
                                       struct kmeta_finding *why)
{
	const struct check_file *f = c->f;
	const struct ahead_options options = { .undecoded = !decodes(f) && !f->is_nameless,
		                               .scans = true,
		                               .first = first,
		                               .alone = f->alone || !f->observer,
		                               .image = f->observer ? f->observer->image : NULL };

	c->ahead = ahead_open(c->source, &c->dialect, &options);
	return c->ahead ? ahead_batch(c->ahead, first, why) : finding_memory(why);
}

/* Reads the next batch: from the source, until the first one whose records are checked. */
static enum kmeta_status check_next_batch(struct checker *c, struct kmeta_batch *batch,
                                          struct kmeta_finding *why)
{
	enum kmeta_status status;

	if (c->ahead)
		return ahead_batch(c->ahead, batch, why);
	status = kmeta_source_next(c->source, batch, why);
	if (status != KMETA_OK || c->f->checksum_only ||
	    (c->f->records_from && batch->last_offset < c->f->records_from))
		return status;
	return begin_records(c, batch, why);
}

/*
 * True if the check ends before the batch. The source cannot decide this after a checkpoint, whose
 * offsets are its own.
 */
static bool ends_before(const struct checker *c, const struct kmeta_batch *batch)
{
	return c->f->is_nameless && c->f->until && c->seam.side > KMETA_SIDE_CHECKPOINT &&
	       source_is_past(c->f->until, batch);
}

/* The reader has checked the no-ops that repeat a batch. Only an index or the replay may need one. */
static void pass_checked_no_ops(struct checker *c, const struct kmeta_batch *batch)
{
	struct check_file *f = c->f;
	struct no_op_limit limit = { batch->last_offset, INT64_MAX };
	int64_t count;

	if (batch->size != NO_OP_BATCH || batch->last_offset < 0 || !c->ahead || f->is_checkpoint ||
	    f->is_nameless || batch->epoch < 0)
		return;
	limit.offset = trusts_batches(c) ? limit.offset + index_check_distance(&c->index, batch)
	                                 : INT64_MAX;
	count = f->observer ? f->observer->skip_no_ops(f->observer->context, batch, c->ahead, limit)
	                    : ahead_skip_no_ops(c->ahead, limit);
	f->last_offset += count;
	f->batches += count;
	f->records += decodes(f) ? count : 0;
}

/* "next" is what the reader has returned after damage. */
static void end_hole(struct checker *c, const struct kmeta_batch *next, bool is_batch,
                     enum belief belief)
{
	struct loss *lost = &c->f->lost;
	const struct loss_edge edge = { is_batch ? next->base_offset : lost->hole.next,
		                        is_batch && belief != BELIEVED };

	/* The reader has skipped more than the corrupt batch. */
	if (next->skipped != c->corrupt_size)
		c->f->lost_until = INT64_MAX;
	loss_end(lost, &c->f->findings, next->skipped, edge);
}

static enum kmeta_status check_stream(struct checker *c)
{
	struct kmeta_batch batch = { 0 };
	struct kmeta_finding why;
	enum kmeta_status status = KMETA_OK;

	while (status != KMETA_END) {
		enum belief belief;

		status = check_next_batch(c, &batch, &why);
		belief = status == KMETA_FAILED ? BELIEVED
		         : c->ahead             ? ahead_belief(c->ahead)
		                                : source_belief(c->source);
		/* Findings outlive the source, which owns the name in the batch. */
		batch.file = why.file = c->f->path;
		if (c->f->lost.hole.open)
			end_hole(c, &batch,
			         status == KMETA_OK || (status == KMETA_DAMAGED && batch.size),
			         belief);
		if (status == KMETA_DAMAGED && why.code == KMETA_TRUNCATED &&
		    c->f->drops_torn_batch)
			break;
		if (status == KMETA_DAMAGED)
			check_damage(c, &batch, belief, &why);
		else if (status == KMETA_FAILED)
			return check_fail(c, &why);
		else if (status == KMETA_OK) {
			take_side(c, &batch);
			if (c->f->checksum_only)
				c->has_footer = kmeta_batch_is_footer(&batch);
			if (ends_before(c, &batch))
				return source_check_rest(c->source, *c->f->until, &why) == KMETA_OK
				               ? KMETA_OK
				               : check_fail(c, &why);
			take_belief(c, &batch, belief);
			if (check_batch(c, &batch, &why) != KMETA_OK)
				return check_fail(c, &why);
			pass_checked_no_ops(c, &batch);
		}
		report_bytes(c);
	}
	return KMETA_OK;
}

static enum kmeta_status check_open(struct checker *c, struct kmeta_finding *why)
{
	const struct check_file *f = c->f;
	const struct kmeta_source_options plain = { .size = sizeof(plain),
		                                    .until = f->is_nameless ? NULL : f->until,
		                                    .regular = f->is_member };

	return source_open(&c->source, f->path, &plain, why);
}

enum kmeta_status check_file(struct check_file *f)
{
	struct checker c = { .f = f };
	struct kmeta_finding why;
	enum kmeta_status status;

	f->first_offset = f->last_offset = f->first_time = f->last_time = f->contained_time = -1;
	f->lost.first = f->lost.last = f->cut_offset = f->back_offset = f->lost_until = -1;
	f->offsets.first = f->offsets.last = f->doubt_position = f->doubt_offset = -1;
	if (!kmeta_dialect_init(&c.dialect, f->dialect)) {
		finding_set(&why, KMETA_BAD_ARGUMENT, "unknown release '%s'", f->dialect);
		return check_fail(&c, &why);
	}
	begin_file(&c);
	status = check_open(&c, &why) == KMETA_OK ? check_stream(&c) : check_fail(&c, &why);
	end_file(&c);
	ahead_close(c.ahead);
	kmeta_fields_release(&c.defined);
	f->learned = c.dialect;
	kmeta_source_close(c.source);
	return status;
}

bool check_file_ends_early(const struct check_file *f)
{
	return f->until && f->until->kind != KMETA_POINT_END;
}

int64_t check_file_doubted_damage(const struct check_file *f)
{
	if (f->is_checkpoint || f->doubt_position < 0)
		return -1;
	FOR_EACH_IN (const struct kmeta_finding, finding, &f->findings)
		if (kmeta_code_severity(finding->code) == KMETA_ERROR && finding->offset >= 0 &&
		    finding->position < f->doubt_position)
			return -1;
	return f->doubt_offset;
}

void check_file_release(struct check_file *f)
{
	findings_release(&f->unknown.kinds);
	findings_release(&f->findings);
	findings_release(&f->meaning);
	free(f->epochs.at);
	free(f->index_paths[0]);
	free(f->index_paths[1]);
	f->epochs = (struct check_epochs){ 0 };
}
