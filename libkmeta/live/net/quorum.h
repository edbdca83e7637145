/* SPDX-License-Identifier: Apache-2.0 */
/* quorum.h: sends requests to the leader of a quorum, and finds it again when it changes. */
#ifndef KMETA_NET_QUORUM_H
#define KMETA_NET_QUORUM_H

#include "kmeta/net.h"
#include "live/net/connection.h"
#include "live/net/endpoints.h"

struct quorum {
	struct kmeta_quorum known;           /* first: callers have a pointer to it */
	struct kmeta_quorum_options options; /* its strings point to the two below */
	char *properties, *cluster_given;
	char *kept; /* the properties, if they came from a pipe */
	size_t kept_size;
	bool has_noted; /* ignored properties were reported */
	struct call_limits limits;

	char cluster_id[64];
	struct endpoints endpoints;
	bool hides_cluster;       /* DescribeCluster is not permitted */
	bool hides_log;           /* nor is Fetch */
	int32_t described_leader; /* by DescribeCluster on this connection; -1: none */

	/* The connection to the leader, as far as is known. */
	struct connection *connection;
	struct endpoint *at;
	unsigned connections; /* their number so far */

	/* The last leader that answered. In a search, "known" can get a leader before its epoch. */
	struct kmeta_quorum served;

	/* The search for a leader. */
	bool ever_led;         /* a leader has answered */
	bool ever_connected;   /* to a Kafka server */
	bool ever_admitted;    /* a controller has accepted the login and the permission */
	bool awaits_servers;   /* until the timeout, even if none listens */
	bool asks_all;         /* one controller's refusal does not end the search */
	int64_t failing_since; /* 0: it works */
	unsigned rounds;
	char said[512];
	struct kmeta_finding refusal; /* why the last address was refused */

	/* The stream of batches. */
	int64_t offset; /* of the next batch */
	int32_t last_epoch;
	struct kmeta_bytes records; /* the rest of the last response */
	bool is_fresh;              /* there was a response since the last result other than OK */
	bool has_given;             /* a batch of that response was returned */
	int64_t high_watermark, log_start;
	unsigned bad;          /* consecutive wrong batches */
	int64_t allowed_after; /* when the rate limit allows the next request */
};

/* The result of one try. */
enum outcome {
	OUTCOME_DONE,
	OUTCOME_AGAIN,     /* send the request again, with the epoch that is known now */
	OUTCOME_ELSEWHERE, /* this controller does not lead: ask another one */
	OUTCOME_BROKEN,    /* the connection failed: open another one */
	OUTCOME_FINAL      /* give up */
};

typedef enum outcome quorum_attempt(struct quorum *q, void *context, struct kmeta_finding *why);

/* Calls "attempt" until it succeeds or the search for a leader fails. */
KMETA_CHECKED enum kmeta_status quorum_ask(struct quorum *q, quorum_attempt *attempt, void *context,
                                           struct kmeta_finding *why);

/* Sends a note to the caller, unless it is the same as the last one. */
__attribute__((format(printf, 2, 3))) void quorum_note(struct quorum *q, const char *format, ...);

/* Closes the connection, and keeps the reason for later messages. */
void quorum_drop(struct quorum *q, const struct kmeta_finding *why);

/* Sends the current request, after waiting if the caller limits the rate. */
KMETA_CHECKED enum kmeta_status quorum_call(struct quorum *q, int64_t wait, struct wire *answer,
                                            struct kmeta_finding *why);

/*
 * Decides what to do about the error code of a response, and learns the leader and epoch in it.
 * DONE: no error.
 */
enum outcome quorum_judge(struct quorum *q, int16_t error, int32_t leader, int32_t epoch,
                          struct kmeta_finding *why);

/* Decides what to do after quorum_call() failed. */
enum outcome quorum_judge_failure(const struct kmeta_finding *why);

/* One fetch from the leader. The records of the response are valid until the next request. */
struct fetching {
	int64_t offset, wait;
	int32_t last_epoch;
	bool any_epoch; /* in place of "last_epoch": the leader's own fits every offset */
	bool only_one;  /* batch: only the other fields of the response matter */
	struct fetch_response response;
};
KMETA_CHECKED enum kmeta_status quorum_fetch(struct quorum *q, struct fetching *f,
                                             struct kmeta_finding *why);

/* Sends DescribeQuorum. DONE: there is a response, which may have an error. */
enum outcome quorum_ask_description(struct quorum *q, struct quorum_response *r,
                                    struct kmeta_finding *why);

/* Asks a controller which node leads, after it has refused DescribeQuorum. */
enum outcome quorum_ask_follower(struct quorum *q, struct kmeta_finding *why);

static inline const struct endpoints *quorum_endpoints(const struct kmeta_quorum *quorum)
{
	return &((const struct quorum *)quorum)->endpoints;
}

/* The node that has answered as the leader of the highest known epoch. -1: none has. */
static inline int32_t quorum_confirmed_leader(const struct kmeta_quorum *quorum)
{
	const struct quorum *q = (const struct quorum *)quorum;

	return q->served.leader_epoch == q->known.leader_epoch ? q->served.leader : -1;
}

static inline bool quorum_has_met_leader(const struct kmeta_quorum *quorum)
{
	return ((const struct quorum *)quorum)->ever_led;
}

/* For a caller that starts together with the servers, so that a closed port is no mistake. */
static inline void quorum_await_servers(struct kmeta_quorum *quorum)
{
	((struct quorum *)quorum)->awaits_servers = true;
}

/* ---- quorum_start.c ---- */

/* Reads the header of the first batch in the response. False: there is none. */
bool quorum_first_batch(const struct fetching *f, struct kmeta_batch *batch);

/* Where the leader's log begins. */
struct quorum_start {
	int64_t offset;
	int32_t epoch;             /* of its oldest checkpoint */
	bool is_before_checkpoint; /* false: the checkpoint may end here */
};

/* Takes the offset, which is above 0, and finds the rest. END: not found. */
KMETA_CHECKED enum kmeta_status quorum_find_start(struct quorum *q, struct quorum_start *start,
                                                  struct kmeta_finding *why);

/* Fetches with whichever epoch the leader accepts, so it does not check that the logs match. */
KMETA_CHECKED enum kmeta_status quorum_fetch_anyway(struct quorum *q, struct fetching *f,
                                                    struct kmeta_finding *why);

#endif
