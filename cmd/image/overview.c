/* SPDX-License-Identifier: Apache-2.0 */
/* overview.c: prints the moment and the counts of a state. */
#include "cluster/state/partial.h"
#include "cluster/state/totals.h"
#include "core/base/levels.h"
#include "image.h"

static void put_position(struct image *i)
{
	const struct kmeta_moment moment = kmeta_image_moment(i->state);
	const struct kmeta_quorum quorum = kmeta_image_quorum(i->state);
	const int64_t partial_from = kmeta_image_partial_from(i->state);
	struct kmeta_buffer *out = &i->common.out.buffer;

	kmeta_buffer_format(out, "%-17s %s", "state", moment_text(moment).at);
	if (moment.epoch >= 0)
		kmeta_buffer_format(out, ", epoch %d", moment.epoch);
	output_known_time(out, moment.timestamp, i->common.flags);
	kmeta_buffer_format(out, "\n");
	if (partial_is_rewound(i->state))
		kmeta_buffer_format(out, "%-17s until @%lld: counts include only known entities\n",
		                    "partial", (long long)i->state->rewound.complete.end_offset);
	else if (partial_from >= 0)
		kmeta_buffer_format(out, "%-17s from @%lld: earlier records are unavailable\n",
		                    "partial", (long long)partial_from);
	kmeta_buffer_format(out, "%-17s ", "metadata.version");
	if (moment.level)
		level_put_metadata(out, moment.level);
	else
		kmeta_buffer_format(out, partial_from >= 0 ? "unknown" : "not in the log");
	kmeta_buffer_format(out, "\n");
	if (quorum.leader >= 0)
		kmeta_buffer_format(out, "%-17s leader %d since epoch %d\n", "quorum",
		                    quorum.leader, quorum.leader_epoch);
	if (quorum.kraft_version >= 0)
		kmeta_buffer_format(out, "%-17s %d\n", "kraft.version", quorum.kraft_version);
}

/* Partitions are in the row of topics. There is no row for voters if the log has none. */
static bool has_row(const struct image *i, enum kmeta_entity_kind kind)
{
	return kind != KMETA_PARTITION && !kmeta_entity_kind_is_single(kind) &&
	       (kind != KMETA_VOTER || kmeta_image_count(i->state, kind));
}

void image_print_overview(struct image *i)
{
	const struct totals totals = totals_of_state(i->state);
	struct kmeta_buffer *out = &i->common.out.buffer;

	put_position(i);
	for (enum kmeta_entity_kind kind = 0; kind < KMETA_ENTITY_KINDS; kind++) {
		if (!has_row(i, kind))
			continue;
		kmeta_buffer_format(out, "%-17s %s", kmeta_entity_kind_group(kind),
		                    count_text(totals_of_kind(i->state, kind)).at);
		if (kind == KMETA_TOPIC)
			kmeta_buffer_format(
				out,
				", with %s partitions: %s without a leader, %s under-replicated, %s reassigning",
				count_text(totals.of[TOTAL_PARTITIONS]).at,
				count_text(totals_unavailable(&totals)).at,
				count_text(totals.of[TOTAL_UNDER_REPLICATED]).at,
				count_text(totals.of[TOTAL_REASSIGNING]).at);
		kmeta_buffer_format(out, "\n");
	}
	if (kmeta_image_open_transaction(i->state) >= 0)
		kmeta_buffer_format(
			out, "%-17s open since offset %lld: its records are not applied yet\n",
			"transaction", (long long)kmeta_image_open_transaction(i->state));
}
