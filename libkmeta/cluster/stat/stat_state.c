/* SPDX-License-Identifier: Apache-2.0 */
/* stat_state.c: replays the features, the nodes and the migration beside the count. */
#include "cluster/stat/stat_state.h"

#include <stdlib.h>

#include "cluster/state/partial.h"
#include "cluster/state/walk.h"
#include "core/base/finding.h"
#include "core/base/path.h"
#include "core/record/batch.h"
#include "core/record/decode.h"
#include "core/record/kind.h"

/* ---- from the loader ---- */

/* The count reports what cannot be read. END: the state is unknown. */
static enum kmeta_status ask_loader(const struct stat_state *s, struct kmeta_image **image,
                                    struct kmeta_point point, uint64_t flags,
                                    struct load_extras extras, struct kmeta_finding *why)
{
	const struct kmeta_load_options options = { .size = sizeof(options),
		                                    .dialect = s->options->dialect,
		                                    .walk_flags = KMETA_WALK_NEWEST,
		                                    .flags = flags };

	if (load_image(image, s->path, point, &options, extras, why) == KMETA_OK)
		return KMETA_OK;
	return why->code == KMETA_OUT_OF_MEMORY ? KMETA_FAILED : KMETA_END;
}

enum kmeta_status stat_state_load_base(struct stat_state *s, bool with_leaders,
                                       struct kmeta_finding *why)
{
	const struct load_extras extras = { .chosen = &no_partitions,
		                            .leaders = with_leaders ? &s->leaders : nullptr,
		                            .stops_at_base = true };

	return ask_loader(s, &s->base, s->options->until, KMETA_LOAD_REWIND, extras, why);
}

void stat_state_drop_base(struct stat_state *s)
{
	image_discard(&s->base);
	free(s->leaders.at);
	s->leaders = (struct snapshot_leaders){};
}

static void await_snapshot(struct stat_state *s, int64_t offset)
{
	s->renewal = 0;
	for (size_t i = s->stats->checkpoints_count;
	     i-- > 0 && s->stats->checkpoints[i].end_offset >= offset;)
		s->renewal = s->stats->checkpoints[i].end_offset;
}

enum kmeta_status stat_state_renew(struct stat_state *s, struct kmeta_finding *why)
{
	const struct load_extras extras = { .chosen = &no_partitions,
		                            .leaders = &s->leaders,
		                            .stops_at_base = true };
	const int64_t offset = s->renewal;
	enum kmeta_status status = KMETA_OK;

	if (!s->base || s->base->moment.end_offset != offset) {
		image_discard(&s->base);
		status = ask_loader(s, &s->base, point_at_offset(offset), 0, extras, why);
	}
	s->renewal = 0;
	if (status == KMETA_OK && s->base->moment.end_offset == offset) {
		image_swap(s->image, s->base);
		s->has_hole = false;
	} else if (status != KMETA_FAILED) {
		await_snapshot(s, offset_after(offset));
		status = KMETA_END;
	}
	image_discard(&s->base);
	return status;
}

/* ---- from the records ---- */

bool stat_state_enter(struct stat_state *s, const struct kmeta_batch *batch)
{
	if (batch->base_offset <= s->next ||
	    (s->next ? s->lacks_only_no_ops : batch_is_start(batch)))
		return true;
	s->has_hole = s->next > 0;
	s->next = batch->base_offset;
	await_snapshot(s, s->next);
	kmeta_image_free(s->image);
	s->image = kmeta_image_new();
	if (s->image)
		partial_begin(s->image, s->next);
	return s->image;
}

/* Topics, configs and ACLs are many, and the results do not depend on them. */
static bool is_replayed(const struct kmeta_record *record)
{
	constexpr unsigned wanted = 1U << KMETA_FEATURE | 1U << KMETA_BROKER |
	                            1U << KMETA_CONTROLLER | 1U << KMETA_ZK_MIGRATION;
	const struct record_kind *kind = record_kind(record->control, record->type);

	return kind && (kind->has_entity ? (wanted >> kind->entity & 1) != 0
	                                 : record->type != KMETA_NO_OP_RECORD);
}

bool stat_state_apply(struct stat_state *s, const struct steps *steps)
{
	const struct ahead_record *r = &steps->record;
	struct kmeta_finding why;

	if (!is_replayed(r->record))
		return true;
	if (r->record->type == KMETA_ZK_MIGRATION_STATE_RECORD) {
		s->migration = fields_integer(r->fields, "zkMigrationState", -1);
		s->stats->migration_offset = r->record->offset;
		s->stats->migration_time = r->record->timestamp;
	}
	return ahead_apply(r, s->image, &steps->batch, nullptr, nullptr, &why) != KMETA_FAILED ||
	       why.code != KMETA_OUT_OF_MEMORY;
}

/* ---- the results ---- */

/* The nodes that the migration from ZooKeeper waits for have this value in a field. */
struct awaited {
	enum kmeta_entity_kind kind;
	const char *id, *field;
	bool value;
};

static enum kmeta_status list_awaited(const struct kmeta_image *image, struct awaited awaited,
                                      int32_t **ids, size_t *count, bool *is_whole,
                                      struct kmeta_finding *why)
{
	enum kmeta_status status;

	*is_whole &= !partial_lacks_base(image) && !partial_uncertain_count(image, awaited.kind);
	*ids = array_new(image->counts[awaited.kind], sizeof(**ids));
	if (!*ids)
		return finding_memory(why);
	FOR_EACH_ENTITY (node, image, awaited.kind, &status, why)
		if (kmeta_entity_is_unknown(&node, awaited.field))
			*is_whole = false;
		else if (fields_integer(node.fields, awaited.field, !awaited.value) ==
		         awaited.value)
			(*ids)[(*count)++] = (int32_t)fields_integer(node.fields, awaited.id, -1);
	return status;
}

static enum kmeta_status tell_migration(const struct stat_state *s, bool *knows_nodes,
                                        struct kmeta_finding *why)
{
	const struct awaited brokers = { KMETA_BROKER, "brokerId", "isMigratingZkBroker", true };
	const struct awaited controllers = { KMETA_CONTROLLER, "controllerId", "zkMigrationReady",
		                             false };
	struct kmeta_stats *stats = s->stats;

	stats->migration_state = image_migration(s->image);
	if (stats->migration_state != s->migration)
		stats->migration_offset = stats->migration_time = -1;
	/* A state has "none" without any record too. */
	if (!stats->migration_state && stats->migration_offset < 0)
		stats->migration_state = -1;
	*knows_nodes = true;
	if (list_awaited(s->image, brokers, &stats->migrating_brokers,
	                 &stats->migrating_brokers_count, knows_nodes, why) != KMETA_OK)
		return KMETA_FAILED;
	return list_awaited(s->image, controllers, &stats->unready_controllers,
	                    &stats->unready_controllers_count, knows_nodes, why);
}

enum kmeta_status stat_state_tell(struct stat_state *s, bool *knows_nodes,
                                  struct kmeta_finding *why)
{
	const struct load_extras extras = { .chosen = &no_partitions };
	struct kmeta_image *loaded = nullptr;

	stat_state_drop_base(s);
	/* The count has ended before a snapshot could make up for missing records. */
	if ((partial_lacks_base(s->image) || !s->next) &&
	    (s->stats->checkpoints_count || s->has_hole) && !path_is_read_once(s->path) &&
	    ask_loader(s, &loaded, s->options->until, KMETA_LOAD_REWIND, extras, why) ==
	            KMETA_FAILED)
		return KMETA_FAILED;
	if (loaded)
		image_swap(s->image, loaded);
	kmeta_image_free(loaded);
	s->stats->metadata_version = s->image->moment.level;
	s->stats->open_transaction = kmeta_image_open_transaction(s->image);
	return tell_migration(s, knows_nodes, why);
}
