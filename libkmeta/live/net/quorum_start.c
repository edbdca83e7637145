/* SPDX-License-Identifier: Apache-2.0 */
/*
 * quorum_start.c: fetches records that the leader gives only for the right epoch.
 *
 * By Kafka's validateOffsetAndEpoch(), a leader answers with its newest checkpoint if the epoch in the
 * request is below that of its oldest checkpoint, and at the start of its log if it is any other. It
 * never tells that epoch. After a restart its log begins at the first segment, before that checkpoint.
 */
#include "core/record/batch.h"
#include "live/net/quorum.h"

enum { EPOCH_TRIES = 1000 /* epochs between two batches */ };

bool quorum_first_batch(const struct fetching *f, struct kmeta_batch *batch)
{
	return f->response.records.size >= BATCH_HEADER &&
	       batch_may_be_sound(batch, f->response.records.data);
}

/* OK: the leader gives the records at the offset for this epoch. END: it names its checkpoint. */
static enum kmeta_status try_epoch(struct quorum *q, int64_t offset, int32_t epoch,
                                   struct kmeta_finding *why)
{
	struct fetching f = { .offset = offset, .last_epoch = epoch, .only_one = true };

	if (quorum_fetch(q, &f, why) != KMETA_OK)
		return KMETA_FAILED;
	return f.response.has_snapshot ? KMETA_END : KMETA_OK;
}

/* Raises an epoch that is refused at the offset to the lowest one that is not. */
static enum kmeta_status raise_epoch(struct quorum *q, int64_t offset, int32_t *epoch,
                                     struct kmeta_finding *why)
{
	int32_t refused = *epoch;

	*epoch = q->known.leader_epoch;
	while (*epoch - refused > 1) {
		const int32_t middle = refused + (*epoch - refused) / 2;
		const enum kmeta_status status = try_epoch(q, offset, middle, why);

		if (status == KMETA_FAILED)
			return status;
		*(status == KMETA_OK ? epoch : &refused) = middle;
	}
	return KMETA_OK;
}

static enum kmeta_status lower_epoch(struct quorum *q, int64_t offset, int32_t *epoch,
                                     struct kmeta_finding *why)
{
	for (int i = 0; i < EPOCH_TRIES && *epoch >= 0; i++, --*epoch) {
		const enum kmeta_status status = try_epoch(q, offset, *epoch, why);

		if (status != KMETA_END)
			return status;
	}
	return KMETA_END;
}

enum kmeta_status quorum_find_start(struct quorum *q, struct quorum_start *start,
                                    struct kmeta_finding *why)
{
	struct fetching f = { .offset = start->offset + 1, .any_epoch = true, .only_one = true };
	struct kmeta_batch first = { 0 };
	enum kmeta_status status = quorum_fetch(q, &f, why);

	if (status != KMETA_OK)
		return status;
	if (!quorum_first_batch(&f, &first) || first.epoch < 0 ||
	    first.epoch > q->known.leader_epoch)
		return KMETA_END;
	start->epoch = first.epoch;
	status = try_epoch(q, f.offset, start->epoch, why);
	start->is_before_checkpoint = status == KMETA_END;
	if (status == KMETA_FAILED)
		return status;
	return start->is_before_checkpoint ? raise_epoch(q, f.offset, &start->epoch, why)
	                                   : lower_epoch(q, start->offset, &start->epoch, why);
}

enum kmeta_status quorum_fetch_anyway(struct quorum *q, struct fetching *f,
                                      struct kmeta_finding *why)
{
	struct quorum_start start = { .offset = q->log_start };
	const enum kmeta_status status = f->offset && f->offset == start.offset
	                                         ? quorum_find_start(q, &start, why)
	                                         : KMETA_END;

	if (status == KMETA_FAILED)
		return status;
	f->any_epoch = status == KMETA_END;
	f->last_epoch = f->any_epoch ? 0 : start.epoch;
	return quorum_fetch(q, f, why);
}
