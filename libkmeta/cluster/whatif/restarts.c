/* SPDX-License-Identifier: Apache-2.0 */
/* restarts.c: judges the restart of every broker and rack, in one pass over the partitions. */
#include "cluster/whatif/restarts.h"

#include <stdlib.h>

#include "cluster/problems/rule.h"
#include "cluster/state/health.h"
#include "cluster/state/settings.h"
#include "cluster/state/walk.h"
#include "cluster/whatif/departure.h"
#include "core/base/finding.h"

struct restarts {
	const struct kmeta_image *image;
	struct departure departure;
	const struct live_voters *live; /* may be NULL */
	bool is_unclean;                /* for the current topic */
	bool is_one;                    /* the only row is for those that leave */
	struct kmeta_restart *rows;     /* the brokers as in "departure", then the racks */
	size_t count;
	size_t *rack_rows; /* of each broker; 0: it has no rack */
};

static int by_rack(const void *a, const void *b)
{
	return strcmp(((const struct kmeta_restart *)a)->rack,
	              ((const struct kmeta_restart *)b)->rack);
}

/* Sorts a row for each broker with a rack, and keeps the first of each rack. */
static void list_racks(struct restarts *s)
{
	struct kmeta_restart *racks = s->rows + s->count;
	size_t count = 0;

	for (size_t i = 0; i < s->departure.count; i++)
		if (s->rows[i].rack)
			racks[count++] = (struct kmeta_restart){ .broker = (int32_t)i,
				                                 .rack = s->rows[i].rack };
	qsort(racks, count, sizeof(*racks), by_rack);
	for (size_t i = 0; i < count; i++) {
		const size_t broker = (size_t)racks[i].broker;

		if (!i || by_rack(&racks[i], &s->rows[s->count - 1]) != 0)
			s->rows[s->count++] = (struct kmeta_restart){ .broker = -1,
				                                      .rack = s->rows[broker].rack,
				                                      .is_down = true };
		s->rows[s->count - 1].is_down &= s->rows[broker].is_down;
		s->rack_rows[broker] = s->count - 1;
	}
}

static void list_restarts(struct restarts *s)
{
	const struct departure *d = &s->departure;

	if (s->is_one)
		s->rows[s->count++] = (struct kmeta_restart){ .broker = -1, .is_down = true };
	for (const struct departure_broker *b = d->brokers; b < d->brokers + d->count; b++)
		if (!s->is_one)
			s->rows[s->count++] = (struct kmeta_restart){ .broker = b->id,
				                                      .rack = b->rack,
				                                      .is_down = b->is_fenced };
		else if (b->leaves || b->kept.size < b->directories.size)
			s->rows->is_down &= b->is_fenced;
	if (!s->is_one)
		list_racks(s);
}

static void count_among(struct kmeta_restart_partitions *with, const struct partition *partition)
{
	if (with->count < KMETA_RESTART_NAMED) {
		with->topics[with->count] = topic_name(partition->topic);
		with->numbers[with->count] = partition->id;
	}
	with->count++;
}

/*
 * A partition is excused only for what the restart of any one of its brokers would do as well.
 * Otherwise they can be restarted one after the other.
 */
static void judge_restart(const struct restarts *s, struct kmeta_restart *row,
                          const struct partition *partition, const struct replicas *r,
                          uint64_t gone)
{
	const size_t minimum = health_min_isr(health_setting(s->image, partition), r->count);
	const size_t others = r->count - 1, in_sync = (size_t)__builtin_popcountll(r->isr & ~gone);
	const uint64_t electable = replicas_electable(r, gone);
	const uint64_t leader = replicas_next_leader(r, gone, s->is_unclean);
	/* A leader from outside the ISR is alone in it. */
	const size_t isr = leader & r->isr ? in_sync : 1;

	if (!(gone & r->isr) || !r->leader)
		return;
	/* A change of the ISR also ends the term of a leader that is shutting down itself. */
	if (electable && leader != r->leader)
		count_among(&row->effects[KMETA_RESTART_MOVES_LEADER], partition);
	if (!electable)
		count_among(&row->effects[KMETA_RESTART_LOSES_LEADER], partition);
	if (leader && isr < minimum)
		count_among(&row->effects[KMETA_RESTART_BELOW_MINIMUM], partition);
	if (electable && health_doubts_minimum(s->image, partition, isr))
		count_among(&row->unknown_minimum, partition);
	if (!electable && others)
		count_among(&row->avoidable[KMETA_RESTART_LOSES_LEADER], partition);
	else if (others < minimum)
		count_among(&row->effects[KMETA_RESTART_CANNOT_SPARE], partition);
	else if (isr <= minimum)
		count_among(isr < minimum ? &row->avoidable[KMETA_RESTART_BELOW_MINIMUM]
		                          : &row->effects[KMETA_RESTART_AT_MINIMUM],
		            partition);
}

static size_t rack_row_of(const struct restarts *s, const struct departure_broker *broker)
{
	return broker ? s->rack_rows[broker - s->departure.brokers] : 0;
}

static void judge_each_restart(struct restarts *s, const struct partition *partition,
                               const struct replicas *r)
{
	for (size_t i = 0; i < r->count; i++) {
		const size_t rack = rack_row_of(s, r->brokers[i]);
		const uint64_t own = UINT64_C(1) << i;
		uint64_t in_rack = 0;

		if (r->brokers[i])
			judge_restart(s, &s->rows[r->brokers[i] - s->departure.brokers], partition,
			              r, own);
		for (size_t other = 0; rack && other < r->count; other++)
			in_rack |= (uint64_t)(rack_row_of(s, r->brokers[other]) == rack) << other;
		if ((in_rack & -in_rack) == own)
			judge_restart(s, &s->rows[rack], partition, r, in_rack);
	}
}

static enum kmeta_status judge_restarts(struct restarts *s, struct kmeta_finding *why)
{
	size_t count = 0;
	const struct topic **topics = walk_topics(s->image, &count);
	struct partition_list list = { 0 };
	enum kmeta_status status = topics ? KMETA_OK : finding_memory(why);
	struct replicas r;

	for (size_t t = 0; topics && status == KMETA_OK && t < count; t++) {
		s->is_unclean = departure_elects_unclean(&s->departure, s->image, topics[t]);
		if (!partition_list_fill(&list, topics[t]))
			status = finding_memory(why);
		for (size_t i = 0; status == KMETA_OK && i < list.count; i++) {
			status = departure_replicas(&s->departure, list.at[i], &r, why);
			if (status == KMETA_OK && s->is_one)
				judge_restart(s, s->rows, list.at[i], &r, r.leaving);
			else if (status == KMETA_OK)
				judge_each_restart(s, list.at[i], &r);
		}
	}
	free(list.at);
	free(topics);
	return status;
}

static bool is_restarted(const struct restarts *s, size_t row, size_t broker)
{
	return s->is_one ? s->departure.brokers[broker].leaves
	                 : row == broker ||
	                           (row >= s->departure.count && row == s->rack_rows[broker]);
}

static bool is_voter(const struct restarts *s, int32_t id)
{
	return s->live ? node_set_has(&s->live->all, id) : image_has_voter(s->image, id);
}

/* Kafka never removes the registration of a controller by itself, so those are not the voters. */
static enum kmeta_restart_quorum judge_quorum(const struct restarts *s, size_t row)
{
	const size_t voters = s->live ? node_set_count(&s->live->all)
	                              : image_voters(s->image).size / sizeof(int32_t);
	const bool has_controllers = s->image->counts[KMETA_CONTROLLER] > 0;
	size_t away = s->live ? node_set_count(&s->live->behind) : 0, stopped = 0;
	size_t unseen =
		s->live ? 0 : voters; /* in a log, only a broker shows whether a voter runs */

	for (size_t i = 0; i < s->departure.count; i++) {
		const struct departure_broker *b = &s->departure.brokers[i];
		const bool leaves = is_restarted(s, row, i);

		unseen -= !s->live && is_voter(s, b->id);
		if (!leaves && !b->is_fenced && !b->is_shutting_down)
			continue;
		if (voters ? is_voter(s, b->id)
		           : !has_controllers ||
		                     image_has_node(s->image, KMETA_CONTROLLER, b->id)) {
			away += !s->live || !node_set_has(&s->live->behind, b->id);
			stopped += leaves && !b->is_fenced;
		}
	}
	if (!stopped || (voters ? 2 * (away + unseen) < voters : away == 1))
		return KMETA_QUORUM_STAYS;
	if (2 * away < voters)
		return KMETA_QUORUM_MAY_BE_LOST;
	if (!voters)
		return has_controllers ? KMETA_QUORUM_MAY_BE_LOST : KMETA_QUORUM_UNCHECKED;
	return voters <= 2 ? KMETA_QUORUM_CANNOT_SPARE : KMETA_QUORUM_LOST;
}

enum kmeta_status restarts_judge(const struct kmeta_image *image, const char *who,
                                 const struct live_voters *live, kmeta_restart_seen *seen,
                                 void *context, struct kmeta_finding *why)
{
	struct restarts s = { .image = image, .live = live, .is_one = who };
	struct kmeta_causes *causes = NULL;
	enum kmeta_status status = departure_begin(&s.departure, image, who, why);

	if (status == KMETA_OK)
		status = problems_of_start(image, &causes, why);
	s.rows = calloc(2 * s.departure.count + 1, sizeof(*s.rows));
	s.rack_rows = calloc(s.departure.count + 1, sizeof(*s.rack_rows));
	if (!s.rows || !s.rack_rows) {
		status = finding_memory(why);
	} else if (status == KMETA_OK) {
		list_restarts(&s);
		status = judge_restarts(&s, why);
	}
	for (size_t i = 0; s.rows && s.rack_rows && status == KMETA_OK && i < s.count; i++) {
		struct kmeta_restart *row = &s.rows[i];

		row->size = sizeof(*row);
		row->quorum = judge_quorum(&s, i);
		row->is_safe = !row->unknown_minimum.count && row->quorum != KMETA_QUORUM_LOST &&
		               row->quorum != KMETA_QUORUM_MAY_BE_LOST &&
		               !row->avoidable[KMETA_RESTART_LOSES_LEADER].count &&
		               !row->avoidable[KMETA_RESTART_BELOW_MINIMUM].count &&
		               !causes_endanger_start(causes);
		seen(context, row);
	}
	kmeta_causes_free(causes);
	free(s.rack_rows);
	free(s.rows);
	departure_release(&s.departure);
	return status;
}

enum kmeta_status kmeta_restarts(const struct kmeta_image *image, const char *who,
                                 kmeta_restart_seen *seen, void *context, struct kmeta_finding *why)
{
	return restarts_judge(image, who, nullptr, seen, context, why);
}
