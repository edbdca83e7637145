/* SPDX-License-Identifier: Apache-2.0 */
/* bins.c: collects the data for the charts, in a limited number of time intervals. */
#include <stdlib.h>
#include <sys/param.h>

#include "core/base/buffer.h"
#include "report.h"

/* Indexed by cause. New causes come at the end. */
static const uint8_t kinds_of_causes[KMETA_CAUSE_COUNT] = {
	[KMETA_CAUSE_CONTROLLER_ELECTED... KMETA_CAUSE_KRAFT_VERSION] = OF_CONTROLLERS,
	[KMETA_CAUSE_BROKER_REGISTERED... KMETA_CAUSE_BROKER_CHANGED] = OF_BROKERS,
	[KMETA_CAUSE_BROKER_SILENT] = OF_BROKERS,
	[KMETA_CAUSE_UNCLEAN_ELECTION... KMETA_CAUSE_LEADERS_PREFERRED] = OF_LEADERS,
	[KMETA_CAUSE_ISR_SHRUNK... KMETA_CAUSE_RECOVERED] = OF_ISRS,
	[KMETA_CAUSE_ISR_CHANGED] = OF_ISRS,
	[KMETA_CAUSE_REASSIGNMENT_BEGUN... KMETA_CAUSE_ELR_CLEARED] = OF_REPLICAS,
	[KMETA_CAUSE_REPLICAS_REORDERED] = OF_REPLICAS,
	[KMETA_CAUSE_TOPIC_MADE... KMETA_CAUSE_TOPIC_DELETED] = OF_TOPICS,
	[KMETA_CAUSE_SETTING... KMETA_CAUSE_TOKEN_REMOVED] = OF_SETTINGS,
};

/* Halves the resolution: combines each two intervals. */
static void bins_widen(struct bins *b)
{
	for (size_t i = 0; i < BINS; i++) {
		struct bin *to = &b->at[i];
		static const struct bin empty;
		const struct bin first = i < BINS / 2 ? b->at[2 * i] : empty,
				 second = i < BINS / 2 ? b->at[2 * i + 1] : empty;

		for (size_t s = 0; s <= KMETA_ERROR; s++)
			to->events[s] = first.events[s] + second.events[s];
		for (size_t k = 0; k < EVENT_KINDS; k++)
			to->worst[k] = MAX(first.worst[k], second.worst[k]);
		to->leaderless = MAX(first.leaderless, second.leaderless);
		to->under_replicated = MAX(first.under_replicated, second.under_replicated);
		to->is_set = first.is_set || second.is_set;
	}
	b->shift++;
}

void bins_add(struct bins *b, const struct kmeta_story_event *e, bool is_chosen)
{
	struct bin *bin;
	uint64_t since;
	int *worst;

	if (!b->is_begun) {
		b->start = e->first_time;
		b->is_begun = true;
	}
	/* The event is earlier than the first one if a clock went back. */
	if (e->first_time < b->start)
		return;
	since = (uint64_t)e->first_time - (uint64_t)b->start;
	while (since >> b->shift >= BINS)
		bins_widen(b);
	bin = &b->at[since >> b->shift];
	bin->events[e->severity] += is_chosen;
	worst = &bin->worst[kinds_of_causes[e->cause]];
	if (is_chosen && *worst <= (int)e->severity)
		*worst = (int)e->severity + 1;
	bin->is_set = true;
	bin->leaderless = MAX(bin->leaderless, e->leaderless);
	bin->under_replicated = MAX(bin->under_replicated, e->under_replicated);
}

static struct lane *lane_of(struct lanes *lanes, int32_t node)
{
	for (size_t i = 0; i < lanes->count; i++)
		if (lanes->at[i].node == node)
			return &lanes->at[i];
	if (lanes->count == LANES)
		return NULL;
	lanes->at[lanes->count] = (struct lane){ .node = node };
	return &lanes->at[lanes->count++];
}

void lanes_sort(struct lanes *lanes)
{
	qsort(lanes->at, lanes->count, sizeof(lanes->at[0]), numbers_order);
}

static void step_to(struct lanes *lanes, int32_t node, int64_t time, enum lane_state state)
{
	struct lane *lane = lane_of(lanes, node);

	if (!lane || lane->count == LANE_STEPS) {
		lanes->left_out++;
		return;
	}
	lane->at[lane->count].time = time;
	lane->at[lane->count].state = state;
	lane->count++;
}

void lanes_add(struct lanes *brokers, struct lanes *controllers, const struct kmeta_story_event *e)
{
	switch (e->cause) {
	case KMETA_CAUSE_BROKER_UNFENCED:
		step_to(brokers, e->broker, e->first_time, LANE_IN_SERVICE);
		break;
	case KMETA_CAUSE_BROKER_SHUTTING_DOWN:
		step_to(brokers, e->broker, e->first_time, LANE_STOPPING);
		break;
	case KMETA_CAUSE_BROKER_FENCED:
	case KMETA_CAUSE_BROKER_STOPPED:
	case KMETA_CAUSE_BROKER_REGISTERED:
	case KMETA_CAUSE_BROKER_RESTARTED:
		step_to(brokers, e->broker, e->first_time, LANE_FENCED);
		break;
	case KMETA_CAUSE_BROKER_UNREGISTERED:
		step_to(brokers, e->broker, e->first_time, LANE_GONE);
		break;
	case KMETA_CAUSE_CONTROLLER_ELECTED:
		for (size_t i = 0; i < controllers->count; i++)
			if (controllers->at[i].node != e->broker && controllers->at[i].count)
				step_to(controllers, controllers->at[i].node, e->first_time,
				        LANE_GONE);
		step_to(controllers, e->broker, e->first_time, LANE_IN_SERVICE);
		break;
	default:
		break;
	}
}
