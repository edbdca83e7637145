/* SPDX-License-Identifier: Apache-2.0 */
/* quorum_log.c: fetches the log of a quorum as a stream of committed batches. */

#include "core/base/finding.h"
#include "core/record/batch.h"
#include "live/net/quorum.h"
#include "live/net/waiting.h"

enum { BAD_LIMIT = 5, SHORTEST_LOOK = 20, LONGEST_LOOK = 500 };

void kmeta_quorum_seek(struct kmeta_quorum *quorum, int64_t offset, int32_t last_epoch)
{
	struct quorum *q = (struct quorum *)quorum;

	q->offset = offset;
	q->last_epoch = last_epoch;
	q->records = (struct kmeta_bytes){ 0 };
	q->is_fresh = false;
}

/* ---- the batches of a response ---- */

static enum kmeta_status wrong_batch(struct kmeta_finding *why, enum kmeta_code code,
                                     int64_t offset, const char *what)
{
	finding_set(why, code, "%s", what);
	why->offset = offset;
	return KMETA_DAMAGED;
}

/* Checks the checksum of a batch, and that it follows the last one. */
static enum kmeta_status check_fetched(const struct quorum *q, struct kmeta_batch *batch,
                                       struct kmeta_finding *why)
{
	batch->computed_crc = batch_crc(q->records.data, (size_t)batch->size);
	batch->valid = batch->computed_crc == batch->crc;
	if (!batch->valid)
		return wrong_batch(why, KMETA_CRC_MISMATCH, batch->base_offset,
		                   "the server sent a batch with an invalid CRC");
	/* The batch may begin before the wanted offset if a checkpoint ends inside it. */
	if (batch->base_offset > q->offset)
		return wrong_batch(why, KMETA_BAD_RESPONSE, q->offset,
		                   "the server skipped records");
	if (batch->epoch < q->last_epoch)
		return wrong_batch(why, KMETA_BAD_RESPONSE, batch->base_offset,
		                   "the batch epoch went backwards");
	return KMETA_OK;
}

/* Finds the next new batch that is committed. END: the response has no more. */
static enum kmeta_status next_in_response(struct quorum *q, struct kmeta_batch *batch,
                                          struct kmeta_finding *why)
{
	while (q->records.size >= BATCH_HEADER) {
		*batch = (struct kmeta_batch){ .file = q->at ? q->at->text : NULL };
		if (!batch_may_be_sound(batch, q->records.data) ||
		    batch->last_offset < batch->base_offset || batch->last_offset == INT64_MAX)
			return wrong_batch(why, KMETA_BAD_RESPONSE, q->offset,
			                   "the server sent an invalid batch");
		if ((uint64_t)batch->size > q->records.size ||
		    batch->last_offset >= q->high_watermark)
			return KMETA_END;
		if (batch->last_offset >= q->offset)
			return check_fetched(q, batch, why);
		q->records.data += batch->size;
		q->records.size -= (size_t)batch->size;
	}
	return KMETA_END;
}

static void take_committed(struct quorum *q, struct kmeta_batch *batch, struct kmeta_bytes *bytes)
{
	const struct kmeta_bytes all = { q->records.data, (size_t)batch->size };

	if (bytes)
		*bytes = all;
	if (!(batch->attributes & KMETA_BATCH_CODEC))
		batch->records =
			(struct kmeta_bytes){ all.data + BATCH_HEADER, all.size - BATCH_HEADER };
	q->records.data += all.size;
	q->records.size -= all.size;
	q->offset = batch->last_offset + 1;
	q->last_epoch = batch->epoch;
	q->has_given = true;
	q->bad = 0;
}

/* ---- responses ---- */

static enum kmeta_status log_is_other(const struct quorum *q, const struct fetch_response *response,
                                      struct kmeta_finding *why)
{
	finding_set(why, KMETA_DIVERGING,
	            "log divergence at offset %lld (epoch %d): the quorum's epoch %d ends at "
	            "%lld. The quorum belongs to another cluster, or has lost committed records",
	            (long long)q->offset, q->last_epoch, response->diverging_epoch,
	            (long long)response->diverging_end);
	why->offset = -1;
	why->file = q->at ? q->at->text : NULL;
	return KMETA_FAILED;
}

static enum kmeta_status log_is_gone(const struct quorum *q, const struct fetch_response *response,
                                     struct kmeta_finding *why)
{
	return finding_refuse(
		why, KMETA_LOG_GONE, q->at ? q->at->text : NULL,
		"the leader has deleted the records after offset %lld: its log starts at %lld, "
		"and its newest snapshot ends at %lld",
		(long long)q->offset, (long long)response->log_start,
		(long long)response->snapshot_end);
}

/*
 * Makes the check that the leader skips for an epoch before its oldest checkpoint: in Raft, two logs
 * are the same up to a record with the same offset and epoch. END: that cannot be shown.
 */
static enum kmeta_status check_last_epoch_fetched(struct quorum *q, struct kmeta_finding *why)
{
	const bool has_record = q->offset > q->log_start;
	struct fetching f = { .offset = q->offset - has_record, .only_one = true };
	struct kmeta_batch batch = { 0 };

	if (quorum_fetch_anyway(q, &f, why) != KMETA_OK)
		return KMETA_FAILED;
	if (f.response.diverging)
		return log_is_other(q, &f.response, why);
	if (!quorum_first_batch(&f, &batch))
		return KMETA_END;
	if (batch.epoch == q->last_epoch)
		return KMETA_OK;
	if (!has_record)
		return KMETA_END;
	return finding_refuse(
		why, KMETA_DIVERGING, q->at ? q->at->text : NULL,
		"offset %lld has epoch %d in this quorum's log, expected %d: the quorum belongs "
		"to another cluster or has lost committed records",
		(long long)f.offset, batch.epoch, q->last_epoch);
}

/* Fetches records that the leader has, although it answered with its checkpoint. */
static enum kmeta_status fetch_withheld(struct quorum *q, struct fetching *f,
                                        struct kmeta_finding *why)
{
	const enum kmeta_status status =
		q->last_epoch ? check_last_epoch_fetched(q, why) : KMETA_OK;

	if (status == KMETA_OK)
		return quorum_fetch_anyway(q, f, why);
	return status == KMETA_END ? KMETA_OK : status;
}

static enum kmeta_status fetch_more(struct quorum *q, int64_t wait, struct kmeta_finding *why)
{
	struct fetching f = { .offset = q->offset,
		              .last_epoch = q->last_epoch,
		              .any_epoch = q->offset == 1 && !q->last_epoch,
		              .wait = wait };
	const struct fetch_response *response = &f.response;
	enum kmeta_status status = quorum_fetch(q, &f, why);

	if (status != KMETA_OK)
		return status;
	q->log_start = response->log_start;
	if (response->has_snapshot && q->offset > 0 && q->offset >= q->log_start &&
	    fetch_withheld(q, &f, why) != KMETA_OK)
		return KMETA_FAILED;
	q->high_watermark = response->high_watermark;
	if (response->diverging)
		return log_is_other(q, response, why);
	/*
	 * The leader answers offset 0 with its checkpoint although it has the log (KAFKA-15078). It
	 * answers offset 1 with the batch that has it. The same helps at any other start of the log.
	 */
	if (response->has_snapshot && !q->last_epoch && q->offset == response->log_start &&
	    q->offset < response->snapshot_end) {
		kmeta_quorum_seek(&q->known, q->offset + 1, 0);
		return KMETA_OK;
	}
	if (response->has_snapshot)
		return log_is_gone(q, response, why);
	q->records = response->records;
	q->is_fresh = true;
	q->has_given = false;
	return KMETA_OK;
}

/* After a wrong batch, closes the connection, so that another one fetches the batch again. */
static enum kmeta_status after_wrong_batch(struct quorum *q, struct kmeta_finding *why)
{
	if (++q->bad >= BAD_LIMIT && !q->options.endless) {
		why->file = q->at ? q->at->text : NULL;
		return KMETA_FAILED;
	}
	quorum_note(q, "%s: offset %lld: %s; retrying", q->at ? q->at->text : "",
	            (long long)why->offset, why->message);
	quorum_drop(q, why);
	return waiting_pause(q->options.stop, (int64_t)SHORTEST_LOOK << (q->bad < 5 ? q->bad : 5),
	                     why);
}

/*
 * True if there may be committed batches to fetch. A new leader does not know the high watermark at
 * first.
 */
static bool lacks_committed(const struct quorum *q)
{
	return q->high_watermark < 0 || q->high_watermark > q->offset;
}

/* The times of one call of kmeta_quorum_next(). */
struct look {
	int64_t until;    /* when to return if there is no new batch */
	int64_t patience; /* when to fail if the leader does not send a committed batch */
	int64_t pause;    /* before the next fetch */
};

/*
 * Decides what to do after the last batch of a response. OK: fetch again; END: there is no new
 * batch yet. The leader does not wait until a batch is committed before it answers, so the waiting
 * is done here.
 */
static enum kmeta_status judge_response(struct quorum *q, struct look *look,
                                        struct kmeta_finding *why)
{
	const int64_t now = clock_steady(), end = lacks_committed(q) ? look->patience : look->until;
	const int64_t pause = look->pause < end - now ? look->pause : end - now;

	if (!lacks_committed(q) && now >= look->until)
		return KMETA_END;
	if (q->has_given)
		return KMETA_OK;
	if (now >= end && q->options.endless)
		return KMETA_END;
	if (now >= end)
		return finding_refuse(why, KMETA_CANNOT_CONNECT, NULL,
		                      "the leader is not sending committed records");
	look->pause = look->pause * 2 < LONGEST_LOOK ? look->pause * 2 : LONGEST_LOOK;
	return waiting_pause(q->options.stop, pause, why);
}

enum kmeta_status kmeta_quorum_next(struct kmeta_quorum *quorum, int64_t wait,
                                    struct kmeta_batch *batch, struct kmeta_bytes *bytes,
                                    struct kmeta_finding *why)
{
	struct quorum *q = (struct quorum *)quorum;
	const int64_t now = clock_steady();
	const int64_t longer = wait > q->options.timeout ? wait : q->options.timeout;
	struct look look = { .until = now + wait,
		             .patience = now + longer,
		             .pause = SHORTEST_LOOK };
	enum kmeta_status status;

	for (;;) {
		int64_t left;

		status = next_in_response(q, batch, why);
		if (status == KMETA_OK) {
			take_committed(q, batch, bytes);
			return KMETA_OK;
		}
		if (status == KMETA_DAMAGED)
			status = after_wrong_batch(q, why);
		else
			status = q->is_fresh ? judge_response(q, &look, why) : KMETA_OK;
		if (status != KMETA_OK)
			break;
		left = look.until - clock_steady();
		status = fetch_more(q, left > 0 ? left : 0, why);
		if (status != KMETA_OK)
			break;
	}
	q->is_fresh = false;
	return status;
}
