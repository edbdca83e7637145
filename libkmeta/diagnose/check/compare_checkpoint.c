/* SPDX-License-Identifier: Apache-2.0 */
/* compare_checkpoint.c: compares a checkpoint with the replayed state at its end offset. */
#include "diagnose/check/compare_checkpoint.h"

#include "cluster/changes/diff.h"
#include "cluster/state/walk.h"
#include "core/base/directory.h"
#include "core/base/finding.h"
#include "core/base/quote.h"
#include "core/record/decode.h"
#include "core/record/kind.h"
#include "core/record/releases.h"
#include "core/select/timestamp.h"
#include "diagnose/check/left_behind.h"
#include "diagnose/check/rejoin.h"

enum { NAMED = 10 }; /* list so many entities, and count the others */

struct comparison {
	const struct checkpoint_comparison *c;
	const struct kmeta_image *image; /* the checkpoint's */
	int64_t differences, left;       /* entities that differ; settings left behind by Kafka */
	int64_t dropped;                 /* settings that Kafka dropped */
	struct left_behind left_behind;
	struct kmeta_buffer path;
	bool failed; /* out of memory */
};

static void add_compared_entity(struct comparison *w, enum kmeta_code code, int64_t number,
                                const struct kmeta_entity *entity, const char *about)
{
	if (number >= NAMED)
		return;
	w->path.size = 0;
	kmeta_entity_path(&w->path, entity, 0);
	findings_add(w->c->findings, code, w->c->checkpoint->path, 0, w->c->checkpoint->offset,
	             "%.*s%s: %s", (int)(w->path.size < 200 ? w->path.size : 200), w->path.at,
	             w->path.size < 200 ? "" : "...", about);
	w->failed |= w->path.failed;
}

static void add_difference(struct comparison *w, const struct kmeta_entity *entity,
                           const char *about)
{
	add_compared_entity(w, KMETA_CHECKPOINT_DIFFERS, w->differences++, entity, about);
}

bool setting_may_be_dropped(const struct kmeta_image *image, const struct kmeta_entity *entity)
{
	const release_set dropping = RELEASES_FROM(KAFKA_4_2) &
	                             releases_of_level(kmeta_image_moment(image).level).unstable;
	int64_t resource;

	if (entity->kind != KMETA_CONFIG)
		return false;
	resource = fields_must_have(entity->fields, "resourceType")->value.integer;
	return resource != RESOURCE_BROKER &&
	       dropping & ~releases_of_setting(
				  resource, fields_must_have(entity->fields, "name")->value.bytes);
}

static bool see_checkpoint_difference(void *context, const struct kmeta_change *change)
{
	struct comparison *w = context;

	if (!change->before && left_behind_may_be(change->after))
		w->failed |= !left_behind_add(&w->left_behind, w->image, change->after);
	else if (!change->after && setting_may_be_dropped(w->image, change->before))
		add_compared_entity(w, KMETA_SETTING_DROPPED, w->dropped++, change->before,
		                    "dropped by a Kafka release that does not support this config");
	else
		add_difference(w, change->after ? change->after : change->before,
		               !change->before  ? "only in the snapshot"
		               : !change->after ? "only in the log"
		                                : "differs between the snapshot and the log");
	return !w->failed;
}

/* Finds out which settings that are only in the checkpoint were left behind by Kafka. */
static enum kmeta_status settle_settings(struct comparison *w, struct kmeta_finding *why)
{
	const struct checkpoint_comparison *c = w->c;
	const struct kmeta_range offsets = { c->from, c->checkpoint->offset - 1 };
	enum kmeta_status status;

	if (!w->left_behind.settings)
		return KMETA_OK;
	status = left_behind_look(&w->left_behind, c->dir->path, offsets, c->dialect, why);
	if (status != KMETA_OK)
		return status;
	FOR_EACH_ENTITY (entity, w->left_behind.settings, KMETA_ENTITY_KINDS, &status, why)
		if (left_behind_is(&w->left_behind, &entity))
			add_compared_entity(
				w, KMETA_LEFT_BEHIND, w->left++, &entity,
				"left over from a deleted topic, and still in effect on this node (other nodes may differ)");
		else
			add_difference(w, &entity, "only in the snapshot");
	return status;
}

static void compare_kraft_version(struct comparison *w)
{
	const int log = kmeta_image_quorum(w->c->log).kraft_version;
	const int checkpoint = kmeta_image_quorum(w->image).kraft_version;

	/* -1 means that there is no record, and counts as 0. */
	if ((log < 0 ? 0 : log) != (checkpoint < 0 ? 0 : checkpoint))
		findings_add(w->c->findings, KMETA_CHECKPOINT_DIFFERS, w->c->checkpoint->path, 0,
		             w->c->checkpoint->offset,
		             "kraft.version is %d in the snapshot, but %d in the log", checkpoint,
		             log);
}

/*
 * The header of a checkpoint has the time of the last batch in its state. An active controller uses
 * the time when it appended the batch, which may be later if it is busy (KafkaRaftClient,
 * BatchAccumulator.CompletedBatch).
 */
enum { APPENDED_LATER = 60 * 1000 };

static void compare_moments(struct comparison *w)
{
	const struct kmeta_moment log = kmeta_image_moment(w->c->log);
	const struct kmeta_moment checkpoint = kmeta_image_moment(w->image);

	if (log.end_offset != checkpoint.end_offset)
		return;
	if (checkpoint.timestamp < log.timestamp ||
	    checkpoint.timestamp - log.timestamp > APPENDED_LATER)
		findings_add(w->c->findings, KMETA_BAD_TIME, w->c->checkpoint->path, 0, 0,
		             "the snapshot header has timestamp %s, but the last batch it covers "
		             "has %s",
		             time_text(checkpoint.timestamp).at, time_text(log.timestamp).at);
	if (log.epoch != checkpoint.epoch)
		findings_add(w->c->findings, KMETA_OTHER_NAME, w->c->checkpoint->path, 0, 0,
		             "the file name has epoch %d, but the last batch in the snapshot's "
		             "range has epoch %d",
		             checkpoint.epoch, log.epoch);
}

static void add_counts(struct comparison *w)
{
	const struct logdir_file *checkpoint = w->c->checkpoint;

	if (w->differences)
		findings_add(
			w->c->findings, KMETA_CHECKPOINT_DIFFERS, checkpoint->path, 0,
			checkpoint->offset,
			"the snapshot differs from the log in %lld %s; see: kmeta diff --from-log %s@%lld %s",
			(long long)w->differences, w->differences == 1 ? "entity" : "entities",
			quote_path(w->c->dir->path).at, (long long)checkpoint->offset,
			quote_path(checkpoint->path).at);
	if (w->left > NAMED)
		findings_add(w->c->findings, KMETA_LEFT_BEHIND, checkpoint->path, 0,
		             checkpoint->offset, "%lld more configs for deleted topics",
		             (long long)w->left - NAMED);
}

static enum kmeta_status compare_all_of_it(struct comparison *w, struct kmeta_finding *why)
{
	enum kmeta_status status =
		diff_states(w->c->log, w->image, see_checkpoint_difference, w, why);

	if (status == KMETA_OK && !w->failed)
		status = settle_settings(w, why);
	if (status == KMETA_OK && w->failed)
		status = finding_memory(why);
	if (status != KMETA_OK)
		return status;
	compare_kraft_version(w);
	compare_moments(w);
	add_counts(w);
	return KMETA_OK;
}

void compare_checkpoint(const struct checkpoint_comparison *c)
{
	struct comparison w = { .c = c };
	struct kmeta_image *image = NULL;
	struct kmeta_finding why;
	enum kmeta_status status = rejoin_load(&image, c->checkpoint, c->dialect, &why);

	w.image = image;
	if (status == KMETA_OK)
		status = compare_all_of_it(&w, &why);
	if (status != KMETA_OK)
		findings_add(c->findings, code_of_unchecked_snapshot(&why), c->checkpoint->path, -1,
		             -1, "not compared with the log: %s", why.message);
	left_behind_release(&w.left_behind);
	kmeta_buffer_release(&w.path);
	kmeta_image_free(image);
}

enum kmeta_code code_of_unchecked_snapshot(const struct kmeta_finding *why)
{
	if (why->code == KMETA_OUT_OF_MEMORY ||
	    (why->code == KMETA_CANNOT_READ && is_read_error(why->system_error)))
		return why->code;
	return KMETA_NOT_CHECKED;
}
