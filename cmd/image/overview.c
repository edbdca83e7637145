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

	kmeta_buffer_format(out, "%-17s @%lld, epoch %d", "state", (long long)moment.end_offset,
	                    moment.epoch);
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
	const struct kmeta_partition_counts counts = kmeta_image_partitions(i->state);
	const unsigned unknown = totals_unknown(i->state);
	struct kmeta_buffer *out = &i->common.out.buffer;

	put_position(i);
	for (enum kmeta_entity_kind kind = 0; kind < KMETA_ENTITY_KINDS; kind++) {
		if (!has_row(i, kind))
			continue;
		kmeta_buffer_format(out, "%-17s %zu", kmeta_entity_kind_group(kind),
		                    kmeta_image_count(i->state, kind));
		if (kind == KMETA_TOPIC)
			kmeta_buffer_format(
				out,
				", with %s partitions: %s without a leader, %s under-replicated, %s reassigning",
				total_text((int64_t)i->state->counts[KMETA_PARTITION], unknown,
			                   TOTAL_PARTITIONS)
					.at,
				total_text((int64_t)counts.leaderless, unknown, TOTAL_LEADERLESS)
					.at,
				total_text((int64_t)counts.under_replicated, unknown,
			                   TOTAL_UNDER_REPLICATED)
					.at,
				total_text((int64_t)counts.reassigning, unknown, TOTAL_REASSIGNING)
					.at);
		kmeta_buffer_format(out, "\n");
	}
	if (kmeta_image_open_transaction(i->state) >= 0)
		kmeta_buffer_format(
			out, "%-17s open since offset %lld: its records are not applied yet\n",
			"transaction", (long long)kmeta_image_open_transaction(i->state));
}
