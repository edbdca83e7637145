/* SPDX-License-Identifier: Apache-2.0 */
/* quorum_checkpoint.c: finds and fetches the checkpoints of the leader. */

#include "core/base/finding.h"
#include "core/record/batch.h"
#include "live/net/errors.h"
#include "live/net/quorum.h"

enum {
	CHECKPOINT_PIECE = 1 << 20,
	BEGIN_TRIES = 5 /* the start of the log may move meanwhile */
};

/* ---- fetching a checkpoint ---- */

struct snapshotting {
	struct kmeta_checkpoint_id id;
	int64_t position;
	int32_t most;        /* bytes in a response */
	unsigned connection; /* the number of the connection that sent the bytes so far */
	struct snapshot_response response;
};

static bool is_gone(int16_t error)
{
	return error == SERVER_UNKNOWN || error == SERVER_NO_SNAPSHOT ||
	       error == SERVER_BAD_POSITION;
}

static enum outcome snapshot_attempt(struct quorum *q, void *context, struct kmeta_finding *why)
{
	struct snapshotting *s = context;
	struct snapshot_request request = { .end_offset = s->id.end_offset,
		                            .epoch = s->id.epoch,
		                            .leader_epoch = q->known.leader_epoch < 0
		                                                    ? 0
		                                                    : q->known.leader_epoch,
		                            .most = s->most,
		                            .cluster_id = *q->cluster_id ? q->cluster_id : NULL };
	struct wire answer;

	/*
	 * Begin again on a new connection: each controller writes its own checkpoints, and the
	 * bytes may differ.
	 */
	if (s->connection != q->connections)
		s->position = 0;
	s->connection = q->connections;
	request.position = s->position;
	request_put_snapshot(connection_begin(q->connection, REQUEST_SNAPSHOT, 0), &request);
	if (quorum_call(q, 0, &answer, why) != KMETA_OK)
		return quorum_judge_failure(why);
	response_snapshot(&answer, &s->response);
	if (answer.fault) {
		connection_bad_response(q->connection, &answer, why);
		return OUTCOME_BROKEN;
	}
	if (is_gone(s->response.error))
		return OUTCOME_DONE;
	return quorum_judge(q, s->response.error, s->response.leader, s->response.leader_epoch,
	                    why);
}

/* True if the piece has the requested position and ends within the checkpoint. */
static bool piece_fits(const struct snapshotting *s, int64_t total)
{
	const struct snapshot_response *r = &s->response;

	return r->position == s->position && (s->position == 0 || r->size == total) &&
	       r->size >= s->position && (int64_t)r->bytes.size <= r->size - s->position &&
	       (r->bytes.size || r->size == s->position);
}

enum kmeta_status kmeta_quorum_checkpoint(struct kmeta_quorum *quorum,
                                          struct kmeta_checkpoint_id id,
                                          kmeta_checkpoint_write *write, void *context,
                                          struct kmeta_finding *why)
{
	struct quorum *q = (struct quorum *)quorum;
	struct snapshotting s = { .id = id, .most = CHECKPOINT_PIECE };
	int64_t total = 0;

	q->records = (struct kmeta_bytes){ 0 };
	do {
		const enum kmeta_status status = quorum_ask(q, snapshot_attempt, &s, why);

		if (status != KMETA_OK)
			return status;
		if (s.response.error)
			return KMETA_END;
		if (!piece_fits(&s, total))
			return finding_refuse(why, KMETA_BAD_RESPONSE, NULL,
			                      "inconsistent snapshot chunks");
		total = s.response.size;
		if (!write(context, s.position, s.response.bytes, total))
			return finding_stopped(why);
		s.position += (int64_t)s.response.bytes.size;
	} while (s.position < total);
	return KMETA_OK;
}

/* ---- finding a checkpoint ---- */

/* A log from offset 0 has no checkpoint there. It needs the newest one if its start is withheld. */
static enum kmeta_status find_first_record(struct quorum *q, struct kmeta_checkpoint_id *from,
                                           struct kmeta_finding *why)
{
	struct fetching f = { .offset = 1, .any_epoch = true, .only_one = true };
	struct kmeta_batch first = { 0 };

	if (quorum_fetch(q, &f, why) != KMETA_OK)
		return KMETA_FAILED;
	if (!quorum_first_batch(&f, &first))
		return KMETA_END;
	if (batch_is_start(&first))
		*from = (struct kmeta_checkpoint_id){ 0, 0 };
	return KMETA_OK;
}

/*
 * Sets "from" to the checkpoint that ends where the leader's log begins, if there is one. Only asking
 * for it tells, which leaves an error in the server's log if there is none. END: try again.
 */
static enum kmeta_status find_oldest(struct quorum *q, struct kmeta_checkpoint_id *from,
                                     struct kmeta_finding *why)
{
	struct quorum_start start = { .offset = q->log_start };
	struct snapshotting s = { .most = 1 };
	enum kmeta_status status = quorum_find_start(q, &start, why);

	if (status != KMETA_OK || start.is_before_checkpoint)
		return status;
	s.id = (struct kmeta_checkpoint_id){ start.offset, start.epoch };
	status = quorum_ask(q, snapshot_attempt, &s, why);
	if (status == KMETA_OK && !s.response.error)
		*from = s.id;
	return status;
}

enum kmeta_status kmeta_quorum_begin(struct kmeta_quorum *quorum, bool newest,
                                     struct kmeta_checkpoint_id *from, struct kmeta_finding *why)
{
	struct quorum *q = (struct quorum *)quorum;

	for (int i = 0; i < BEGIN_TRIES; i++) {
		struct fetching f = { .only_one = true };
		const struct fetch_response *r = &f.response;
		enum kmeta_status status = quorum_fetch(q, &f, why);

		if (status != KMETA_OK)
			return status;
		*from = (struct kmeta_checkpoint_id){ 0, 0 };
		q->high_watermark = r->high_watermark;
		q->log_start = r->log_start;
		if (!r->has_snapshot)
			return KMETA_OK;
		*from = (struct kmeta_checkpoint_id){ r->snapshot_end, r->snapshot_epoch };
		if (newest || r->snapshot_end <= r->log_start)
			return KMETA_OK;
		status = r->log_start > 0 ? find_oldest(q, from, why)
		                          : find_first_record(q, from, why);
		if (status != KMETA_END)
			return status;
	}
	/* Return the newest one: it works too, but the log from it on is shorter. */
	return KMETA_OK;
}
