/* SPDX-License-Identifier: Apache-2.0 */
/* quorum_status.c: asks the leader for the state of the quorum. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/finding.h"
#include "live/net/errors.h"
#include "live/net/quorum.h"

/* The response is too large for the stack. Its texts are copied while they are valid. */
struct describing {
	struct quorum_response response;
	struct kmeta_quorum_status *status;
	bool no_memory;
};

static void put_listeners(const struct quorum_response *r, int32_t id, char *text, size_t size)
{
	size_t used = 0;

	*text = '\0';
	for (size_t i = 0; i < r->listeners_count; i++) {
		const struct quorum_listener *l = &r->listeners[i];
		char name[64], host[256];

		if (l->node != id)
			continue;
		packet_text(name, sizeof(name), l->name);
		packet_text(host, sizeof(host), l->host);
		if (used + strlen(name) + strlen(host) + 16 > size)
			break;
		used += (size_t)snprintf(text + used, size - used, "%s%s://%s:%u", used ? "," : "",
		                         name, host, l->port);
	}
}

static bool take_described(struct describing *d)
{
	const struct quorum_response *r = &d->response;
	struct kmeta_quorum_status *status = d->status;

	status->leader = r->leader;
	status->epoch = r->epoch;
	status->high_watermark = r->high_watermark;
	status->leader_time = -1;
	status->replicas = calloc(r->replicas_count + 1, sizeof(*status->replicas));
	if (!status->replicas)
		return false;
	status->count = r->replicas_count;
	for (size_t i = 0; i < r->replicas_count; i++) {
		struct kmeta_quorum_replica *to = &status->replicas[i];
		const struct quorum_replica *from = &r->replicas[i];

		to->id = from->id;
		to->is_voter = from->is_voter;
		memcpy(to->directory, from->directory, sizeof(to->directory));
		to->end_offset = from->end_offset;
		to->last_fetch = from->last_fetch;
		to->last_caught_up = from->last_caught_up;
		put_listeners(r, from->id, to->endpoints, sizeof(to->endpoints));
		/* The leader is always caught up with itself, so this is its current time. */
		if (from->is_voter && from->id == r->leader)
			status->leader_time = from->last_caught_up;
	}
	return true;
}

static enum outcome describe_attempt(struct quorum *q, void *context, struct kmeta_finding *why)
{
	struct describing *d = context;
	enum outcome outcome = quorum_ask_description(q, &d->response, why);

	if (outcome != OUTCOME_DONE)
		return outcome;
	if (d->response.error == SERVER_NOT_LEADER && !q->at->is_broker)
		return quorum_ask_follower(q, why);
	/* With an error, Kafka leaves both fields at 0. */
	if (d->response.error && d->response.epoch <= 0)
		d->response.leader = d->response.epoch = -1;
	outcome = quorum_judge(q, d->response.error, d->response.leader, d->response.epoch, why);
	if (outcome == OUTCOME_DONE)
		d->no_memory = !take_described(d);
	return outcome;
}

enum kmeta_status kmeta_quorum_describe(struct kmeta_quorum *quorum,
                                        struct kmeta_quorum_status *status,
                                        struct kmeta_finding *why)
{
	struct quorum *q = (struct quorum *)quorum;
	struct describing *d = calloc(1, sizeof(*d));
	enum kmeta_status result;

	*status = (struct kmeta_quorum_status){ 0 };
	if (!d)
		return finding_memory(why);
	d->status = status;
	q->asks_all = true;
	result = quorum_ask(q, describe_attempt, d, why);
	q->asks_all = false;
	if (result == KMETA_OK && d->no_memory)
		result = finding_memory(why);
	if (result == KMETA_OK)
		snprintf(status->cluster_id, sizeof(status->cluster_id), "%s", q->cluster_id);
	free(d);
	return result;
}

const char *kmeta_quorum_tried(const struct kmeta_quorum *quorum, size_t index, const char **reason,
                               bool *answers)
{
	const struct endpoints *endpoints = &((const struct quorum *)quorum)->endpoints;

	if (index >= endpoints->count)
		return NULL;
	*reason = endpoints->at[index].reason;
	*answers = endpoints->at[index].answers;
	return endpoints->at[index].text;
}

void kmeta_quorum_status_release(struct kmeta_quorum_status *status)
{
	free(status->replicas);
	*status = (struct kmeta_quorum_status){ 0 };
}
