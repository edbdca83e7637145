/* SPDX-License-Identifier: Apache-2.0 */
/* copy.c: begins, continues and follows a copy. */
#include <stdio.h>
#include <string.h>

#include "core/base/search.h"
#include "fetch.h"

enum {
	BEGIN_TRIES = 3,    /* a checkpoint may be deleted meanwhile */
	LONG_POLL = 500,    /* milliseconds; also how soon a sync may be late */
	FLUSH_EVERY = 200,  /* so that readers of the copy see it */
	NOTE_EVERY = 10000, /* fetch.json while following */
	LOOK_EVERY = 10000  /* for a new checkpoint */
};

/* ---- where to continue ---- */

static enum kmeta_status take_cluster(struct fetch *f, struct kmeta_finding *why)
{
	const char *id = kmeta_quorum_about(f->quorum).cluster_id;

	if (*id && *f->cluster && strcmp(id, f->cluster) != 0)
		return common_fault(why, KMETA_OTHER_CLUSTER, f->out,
		                    "cluster ID mismatch: the backup has %s, the quorum has %s; "
		                    "nothing was changed",
		                    f->cluster, id);
	if (*id)
		snprintf(f->cluster, sizeof(f->cluster), "%s", id);
	return KMETA_OK;
}

/* Creates the directory, and writes fetch.json before anything else. */
static enum kmeta_status prepare_copy(struct fetch *f, struct kmeta_finding *why)
{
	enum kmeta_status status = take_cluster(f, why);

	if (status != KMETA_OK || f->to_stdout)
		return status;
	status = copy_make(&f->copy, why);
	return status == KMETA_OK ? about_write(f, why) : status;
}

/* Unlike a stream, a directory has room for the records before a checkpoint. */
static void continue_from(struct fetch *f, struct kmeta_checkpoint_id from)
{
	const int64_t log_start = kmeta_quorum_about(f->quorum).log_start;

	if (!f->to_stdout && !f->latest && log_start >= 0 && log_start >= f->copy.offset &&
	    log_start < from.end_offset)
		from = (struct kmeta_checkpoint_id){ log_start, 0 };
	f->copy.offset = from.end_offset;
	f->copy.epoch = from.epoch;
	kmeta_quorum_seek(f->quorum, from.end_offset, from.epoch);
}

/* Begins a copy, or its part after a gap, with a checkpoint that the leader may delete meanwhile. */
static enum kmeta_status begin_copy(struct fetch *f, struct kmeta_finding *why)
{
	struct kmeta_checkpoint_id from;
	enum kmeta_status status = KMETA_END;

	for (int i = 0; i < BEGIN_TRIES && status == KMETA_END; i++) {
		status = kmeta_quorum_begin(f->quorum, f->latest, &from, why);
		reader_note_leader(f);
		if (status == KMETA_OK && from.end_offset < f->copy.offset)
			status = kmeta_quorum_begin(f->quorum, true, &from, why);
		if (status == KMETA_OK)
			status = prepare_copy(f, why);
		if (status == KMETA_OK && from.end_offset > 0 &&
		    !copy_has_checkpoint(&f->copy, from))
			status = checkpoint_fetch(f, from, why);
	}
	if (status == KMETA_END)
		return common_fault(why, KMETA_LOG_GONE, NULL,
		                    "cannot fetch a snapshot: on each attempt, the leader "
		                    "deleted the snapshot mid-transfer");
	if (status == KMETA_OK)
		continue_from(f, from);
	return status;
}

/* A copy of the whole log also gets the newest checkpoint, which loads faster. */
static enum kmeta_status begin_new_copy(struct fetch *f, struct kmeta_finding *why)
{
	const enum kmeta_status status = begin_copy(f, why);

	f->is_new = true;
	if (status != KMETA_OK || f->to_stdout || f->copy.offset)
		return status;
	return kmeta_quorum_begin(f->quorum, true, &f->due, why);
}

/* Not before the log: a run that finds only a checkpoint would continue after it. */
static enum kmeta_status fetch_due(struct fetch *f, struct kmeta_finding *why)
{
	const struct kmeta_checkpoint_id due = f->due;

	if (!due.end_offset || f->copy.offset < due.end_offset)
		return KMETA_OK;
	f->due.end_offset = 0;
	if (copy_has_checkpoint(&f->copy, due))
		return KMETA_OK;
	if (copy_sync(&f->copy, why) != KMETA_OK || checkpoint_fetch(f, due, why) == KMETA_FAILED)
		return KMETA_FAILED;
	return retain_size(f, why);
}

/* The log of a restarted leader begins before the only checkpoint that it names. */
static void say_first_state(struct fetch *f, int64_t offset)
{
	const struct copy_files *checkpoints = &f->copy.checkpoints;
	const size_t before = COUNT_UP_TO(checkpoints->at, checkpoints->count, offset, offset - 1);

	if (f->copy.offset && before < checkpoints->count &&
	    checkpoints->at[before].offset > offset)
		common_note(&f->common,
		            "records before offset %lld were fetched, but there is no earlier "
		            "snapshot, so the state before that offset is unknown",
		            (long long)checkpoints->at[before].offset);
}

/* "first" is the first batch of a new copy; NULL: there is none after its checkpoint. */
static void say_beginning(struct fetch *f, const struct kmeta_batch *first)
{
	const int64_t offset = first ? first->base_offset : f->copy.offset;

	if (!f->is_new || offset <= 0)
		return;
	common_note(&f->common, "the backup starts at offset %lld%s%s: %s", (long long)offset,
	            first ? ", " : "",
	            first ? form_time(first->base_timestamp, f->common.flags).at : "",
	            !f->copy.offset ? "the leader does not serve the record at offset 0"
	            : f->latest     ? "--latest skips the earlier history"
	                            : "earlier records are available only as a snapshot");
	say_first_state(f, offset);
}

/* Even with --quiet: after the loss of a cluster it is too late to ask it. */
static void ask_for_cluster(struct fetch *f)
{
	struct kmeta_finding missing;

	if (*f->cluster || f->to_stdout || f->has_reader || (f->common.quiet && !f->is_new))
		return;
	common_fault(&missing, KMETA_BAD_ARGUMENT, f->out,
	             "the backup has no cluster ID, which is required for a restore. Rerun with "
	             "--cluster-id=ID, using cluster.id from any node's meta.properties. "
	             "Controllers report the ID only in Kafka 3.7 or later, and only to clients "
	             "with ALTER permission");
	common_say(&f->common, &missing);
}

/* Fetches the last batch of the copy again, to check that the log is still the same. */
static enum kmeta_status prove_copy(struct fetch *f, struct kmeta_finding *why)
{
	const struct copy *c = &f->copy;
	struct kmeta_batch batch;
	enum kmeta_status status;

	if (!c->has_last)
		return KMETA_OK;
	kmeta_quorum_seek(f->quorum, c->last_offset, c->before_epoch);
	status = kmeta_quorum_next(f->quorum, 0, &batch, NULL, why);
	/* The leader has deleted the batch, or does not know yet that it is committed. */
	if (status == KMETA_END || (status == KMETA_FAILED && why->code == KMETA_LOG_GONE))
		return KMETA_OK;
	if (status != KMETA_OK)
		return status;
	if (batch.base_offset == c->last_offset && batch.size == c->last_size &&
	    batch.crc == c->last_crc)
		return KMETA_OK;
	return common_fault(why, KMETA_DIVERGING, NULL,
	                    "batch mismatch at offset %lld: the quorum belongs to a different "
	                    "cluster or has lost committed records",
	                    (long long)c->last_offset);
}

/* Adds to some failures what the user can do. */
static enum kmeta_status explain(struct fetch *f, enum kmeta_status status,
                                 struct kmeta_finding *why)
{
	char message[sizeof(why->message)];

	if (status != KMETA_FAILED || f->to_stdout || f->has_reader ||
	    (why->code != KMETA_LOG_GONE && why->code != KMETA_DIVERGING))
		return status;
	memcpy(message, why->message, sizeof(message));
	snprintf(why->message, sizeof(why->message),
	         "%.280s; the backup in %.80s was not changed. To continue, %s", message, f->out,
	         why->code == KMETA_LOG_GONE
	                 ? "use --over-gap to fetch the remaining records"
	                 : "fetch into a new directory, then compare the two with kmeta diff "
	                   "--log");
	return KMETA_FAILED;
}

static enum kmeta_status resume_copy(struct fetch *f, struct kmeta_finding *why)
{
	enum kmeta_status status = prove_copy(f, why);

	if (status == KMETA_OK)
		status = take_cluster(f, why);
	if (status == KMETA_OK)
		kmeta_quorum_seek(f->quorum, f->copy.offset, f->copy.epoch);
	return status;
}

/* ---- batches ---- */

/* Writes the gap into fetch.json before the segment after it exists. */
static enum kmeta_status record_gap(struct fetch *f, int64_t next, struct kmeta_finding *why)
{
	const struct kmeta_range gap = { f->gap_from, next - 1 };

	f->gap_from = -1;
	if (gap.last < gap.first)
		return KMETA_OK;
	if (!gaps_add(&f->gaps, gap))
		return finding_memory(why);
	return about_write(f, why);
}

static enum kmeta_status append_fetched(struct fetch *f, const struct kmeta_batch *batch,
                                        struct kmeta_bytes bytes, struct kmeta_finding *why)
{
	const bool is_gap = f->gap_from >= 0;
	enum kmeta_status status = is_gap ? record_gap(f, batch->base_offset, why) : KMETA_OK;

	if (status == KMETA_OK && (is_gap || copy_is_full(&f->copy, bytes.size)))
		status = retain_size(f, why);
	if (status == KMETA_OK)
		status = copy_append(&f->copy, batch, bytes, is_gap, why);
	return status == KMETA_OK ? fetch_due(f, why) : status;
}

static enum kmeta_status take_fetched(struct fetch *f, const struct kmeta_batch *batch,
                                      struct kmeta_bytes bytes, struct kmeta_finding *why)
{
	if (f->first_offset < 0) {
		f->first_offset = batch->base_offset;
		say_beginning(f, batch);
	}
	f->batches++;
	f->bytes += (int64_t)bytes.size;
	common_progress(&f->common, f->bytes, -1);
	if (!f->to_stdout)
		return append_fetched(f, batch, bytes, why);
	f->copy.offset = batch->last_offset + 1;
	f->copy.epoch = batch->epoch;
	kmeta_buffer_add(&f->common.out.buffer, bytes.data, bytes.size);
	output_drain(&f->common.out);
	return KMETA_OK;
}

/* True if something is due again, and remembers the time. */
static bool copy_is_due(int64_t *last, int64_t now, int64_t every)
{
	if (now - *last < every)
		return false;
	*last = now;
	return true;
}

/* Does everything that is due, also while batches arrive without a pause. */
static enum kmeta_status keep_up(struct fetch *f, bool is_idle, struct kmeta_finding *why)
{
	const int64_t now = clock_steady();
	enum kmeta_status status = KMETA_OK;

	if (f->to_stdout) {
		if (is_idle || copy_is_due(&f->flushed, now, FLUSH_EVERY))
			output_flush(&f->common.out);
		return KMETA_OK;
	}
	if (is_idle || copy_is_due(&f->flushed, now, FLUSH_EVERY))
		status = copy_flush(&f->copy, why);
	if (status == KMETA_OK && copy_is_due(&f->synced, now, f->sync_every))
		status = copy_sync(&f->copy, why);
	if (status == KMETA_OK && copy_is_due(&f->noted, now, NOTE_EVERY))
		status = about_write(f, why);
	if (status == KMETA_OK && f->checkpoints && copy_is_due(&f->looked, now, LOOK_EVERY)) {
		status = checkpoint_fetch_newest(f, why);
		if (status == KMETA_OK)
			status = retain_run(f, why);
	}
	return status;
}

/* For --over-gap: continues after records that the quorum has deleted. */
static enum kmeta_status step_over_gap(struct fetch *f, struct kmeta_finding *why)
{
	const int64_t end = f->copy.offset;
	const enum kmeta_status status = begin_copy(f, why);

	if (status != KMETA_OK)
		return status;
	if (f->gap_from < 0)
		f->gap_from = end;
	if (f->copy.offset > end)
		common_note(&f->common, "offsets %lld to %lld are lost: resuming after the gap",
		            (long long)end, (long long)f->copy.offset - 1);
	say_first_state(f, f->copy.offset);
	return KMETA_OK;
}

static enum kmeta_status fetch_batches(struct fetch *f, struct kmeta_finding *why)
{
	for (;;) {
		struct kmeta_batch batch;
		struct kmeta_bytes bytes;
		enum kmeta_status status = kmeta_quorum_next(
			f->quorum, f->follow && !f->reader.is_waiting ? LONG_POLL : 0, &batch,
			&bytes, why);

		if (status == KMETA_FAILED && why->code == KMETA_LOG_GONE && f->over_gap)
			status = step_over_gap(f, why);
		else if (status == KMETA_OK)
			status = take_fetched(f, &batch, bytes, why);
		else if (status == KMETA_END && !f->follow)
			return KMETA_OK;
		if (status == KMETA_END && f->reader.is_waiting)
			status = reader_wake(f, why);
		else if (status != KMETA_FAILED && f->follow)
			status = keep_up(f, status == KMETA_END, why);
		if (status != KMETA_OK)
			return status;
		if (f->common.out.closed || f->common.out.failed)
			return KMETA_OK;
	}
}

/* ---- the whole copy ---- */

/* Completes the files, also after a failure. */
static enum kmeta_status finish_copy(struct fetch *f, bool is_done, struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_OK;

	progress_hide(&f->common.progress);
	if (f->to_stdout) {
		output_flush(&f->common.out);
		return KMETA_OK;
	}
	if (f->copy.lock < 0 || f->copy.offset < 0 || f->copy.has_failed)
		return KMETA_OK;
	if (f->copy.fd >= 0)
		status = copy_sync(&f->copy, why);
	/* Do not write the ids of a quorum that was refused. */
	if (status == KMETA_OK && (is_done || f->batches))
		status = about_write(f, why);
	return status;
}

static void report_copy(struct fetch *f)
{
	const struct kmeta_quorum_info about = kmeta_quorum_about(f->quorum);

	common_note(&f->common,
	            "fetched %s, %lld bytes: %s ends at offset %lld, epoch %d, high watermark "
	            "%lld",
	            form_count(f->batches, "batch").at, (long long)f->bytes,
	            f->to_stdout ? "the output" : f->out, (long long)f->copy.offset, f->copy.epoch,
	            (long long)about.high_watermark);
}

/* With --follow, a signal is the normal end. Otherwise the copy is incomplete. */
static enum kmeta_status judge_stop(struct fetch *f, enum kmeta_status status,
                                    struct kmeta_finding *why)
{
	if (status != KMETA_FAILED || why->code != KMETA_STOPPED || f->stop <= 0)
		return status;
	if (f->follow || f->has_reader)
		return KMETA_OK;
	return common_fault(why, KMETA_CANNOT_CONNECT, NULL,
	                    "the backup is incomplete: rerun the command to resume");
}

static enum kmeta_status fetch_all(struct fetch *f, struct kmeta_finding *why)
{
	enum kmeta_status status =
		f->copy.offset < 0 ? begin_new_copy(f, why) : resume_copy(f, why);

	if (status != KMETA_OK)
		return status;
	ask_for_cluster(f);
	status = retain_size(f, why);
	if (status == KMETA_OK)
		status = fetch_batches(f, why);
	if (status == KMETA_OK && !f->batches)
		say_beginning(f, NULL);
	if (status == KMETA_OK && f->checkpoints && !f->to_stdout)
		status = checkpoint_fetch_newest(f, why);
	if (status == KMETA_OK && !f->to_stdout)
		status = retain_run(f, why);
	return status;
}

enum kmeta_status copy_run(struct fetch *f, struct kmeta_finding *why)
{
	struct kmeta_finding second;
	enum kmeta_status status, end;

	status = judge_stop(f, fetch_all(f, why), why);
	if (status == KMETA_FAILED && why->code == KMETA_LOG_GONE && f->reader.is_waiting)
		return reader_ask_again(why);
	end = finish_copy(f, status == KMETA_OK, status == KMETA_OK ? why : &second);
	if (status == KMETA_OK)
		status = end;
	if (status == KMETA_OK)
		report_copy(f);
	return explain(f, status, why);
}
