/* SPDX-License-Identifier: Apache-2.0 */
/* unknown_tags.c: sums up the unknown tagged fields of each entity in a digest of its state. */
#include "cluster/changes/unknown_tags.h"

#include "cluster/state/snapshot.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/path.h"
#include "core/log/log_walk.h"
#include "core/record/decode.h"
#include "core/record/kind.h"

struct tagged_entity {
	enum kmeta_entity_kind kind;
	const void *stored; /* its topic, partition or item */
	uint64_t hash;      /* of the tags of its last whole record, and of the changes since */
};

struct tags_survey {
	const struct tags_question *question;
	const struct kmeta_image *state;
	struct map entities;     /* by "stored" */
	struct kmeta_buffer key; /* scratch, which also fails for the map */
	bool is_incomplete;
	uint64_t digest;
};

/* Finds the entity that a record is about. NULL: there is none in the state. */
static const void *entity_of_record(struct tags_survey *s, const struct log_walk *w,
                                    enum kmeta_entity_kind kind)
{
	const uint8_t *id = fields_bytes(&w->fields, "topicId").data;
	const struct topic *topic = id ? image_topic(s->state, id) : nullptr;

	if (topic && kind == KMETA_PARTITION)
		return image_partition(s->state, topic,
		                       (int32_t)fields_integer(&w->fields, "partitionId", -1));
	if (kind == KMETA_TOPIC || kind == KMETA_PARTITION)
		return topic;
	s->key.size = 0;
	return image_key_of_record(&s->key, &w->record, &w->fields, &kind)
	               ? image_item(s->state, kind, kmeta_buffer_bytes(&s->key))
	               : nullptr;
}

static uint64_t hash_tags(uint64_t hash, const struct kmeta_fields *fields)
{
	for (size_t i = 0; i < fields->unknown_count; i++) {
		const struct kmeta_unknown_tag *tag = &fields->unknown[i];

		hash = table_hash(table_hash(hash, &tag->tag, sizeof(tag->tag)), tag->value.data,
		                  tag->value.size);
	}
	return hash;
}

static void survey_record(struct tags_survey *s, const struct log_walk *w)
{
	const struct record_kind *kind = record_kind(w->record.control, w->record.type);
	const void *stored =
		kind && kind->has_entity ? entity_of_record(s, w, kind->entity) : nullptr;
	struct tagged_entity *entity;

	if (!stored)
		return;
	if (kinds[kind->entity].type == w->record.type)
		map_remove(&s->entities, MAP_KEY(stored), sizeof(*entity));
	if (!w->fields.unknown_count)
		return;
	entity = map_get(&s->entities, MAP_KEY(stored), sizeof(*entity));
	s->key.failed |= !entity;
	if (!entity)
		return;
	*entity =
		(struct tagged_entity){ kind->entity, stored, hash_tags(entity->hash, &w->fields) };
	/* Hidden bytes are known to be equal only if they are those of one record. */
	if (s->question->hides_bytes)
		entity->hash =
			table_hash(entity->hash, &w->record.offset, sizeof(w->record.offset));
}

/* "offsets" NULL: all records of a snapshot. */
static enum kmeta_status survey_path(struct tags_survey *s, const char *path,
                                     const struct kmeta_range *offsets, struct kmeta_finding *why)
{
	struct log_walk w = { .path = path,
		              .window.offsets = offsets,
		              .release = s->question->dialect };

	while (log_walk_next(&w, UINT64_MAX))
		if (!offsets ||
		    (w.record.offset >= offsets->first && w.record.offset <= offsets->last))
			survey_record(s, &w);
	s->is_incomplete |= w.status != KMETA_END;
	return log_walk_close(&w, why);
}

/* Returns the snapshot that a state was loaded from. NULL: it cannot be read by itself. */
static const char *snapshot_of_state(const struct kmeta_image *state, const char *path,
                                     const struct logdir *dir)
{
	FOR_EACH_IN (const struct logdir_file, file, &dir->checkpoints)
		if (file->offset == state->past.base.end_offset)
			return file->path;
	return !dir->segments.count && state->past.base.end_offset == state->moment.end_offset
	               ? path
	               : nullptr;
}

static enum kmeta_status survey_input(struct tags_survey *s, const char *path,
                                      struct kmeta_finding *why)
{
	const struct image_past *past = &s->state->past;
	const bool has_snapshot = past->has_base && !s->state->is_partial;
	const struct kmeta_range log = { has_snapshot ? past->base.end_offset : 0,
		                         s->state->moment.end_offset - 1 };
	struct logdir dir = {};
	enum kmeta_status status = log_walk_list(&dir, path, why);

	/* The snapshot at offset 0 only has what a node would write as the first leader. */
	if (status == KMETA_OK && has_snapshot && (log.first || !dir.segments.count)) {
		const char *snapshot = snapshot_of_state(s->state, path, &dir);

		s->is_incomplete |= !snapshot;
		if (snapshot)
			status = survey_path(s, snapshot, nullptr, why);
	}
	/* What the log does not set before that point has the tags that this later snapshot has. */
	if (status == KMETA_OK && s->state->rewound.snapshot)
		status = survey_path(s, s->state->rewound.snapshot, nullptr, why);
	logdir_release(&dir);
	return status == KMETA_OK && log.first <= log.last ? survey_path(s, path, &log, why)
	                                                   : status;
}

static bool show_tagged(struct snapshot *from, const struct tagged_entity *tagged,
                        struct kmeta_entity *entity)
{
	struct kmeta_finding ignored; /* it was decoded before, so only memory can run out */

	if (tagged->kind == KMETA_TOPIC)
		return snapshot_topic(from, tagged->stored, entity);
	if (tagged->kind == KMETA_PARTITION)
		return snapshot_partition(from, tagged->stored, entity);
	return snapshot_item(from, tagged->stored, entity, &ignored) == KMETA_OK;
}

/* A sum does not depend on the order, and paths also match between two clusters. */
static void sum_tags(struct tags_survey *s)
{
	struct snapshot from = { .image = s->state, .flags = KMETA_WALK_NEWEST };
	struct kmeta_entity entity;

	FOR_EACH_VALUE (const struct tagged_entity, tagged, &s->entities.table) {
		s->key.failed |= !show_tagged(&from, tagged, &entity);
		if (s->key.failed || !s->question->wanted(s->question->context, &entity))
			continue;
		s->key.size = 0;
		kmeta_entity_path(&s->key, &entity, KMETA_SHOW_SECRETS);
		s->digest += table_hash(tagged->hash, s->key.at, s->key.size);
	}
	snapshot_release(&from);
}

static enum kmeta_status survey_side(struct tags_survey *s, const char *path,
                                     struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_OK;

	if (!s->state->has_unknown_tags)
		return KMETA_OK;
	s->is_incomplete = path_is_read_once(path);
	if (!s->is_incomplete)
		status = survey_input(s, path, why);
	sum_tags(s);
	map_release(&s->entities);
	return buffer_close(&s->key) ? status : finding_memory(why);
}

enum kmeta_status unknown_tags_compare(const struct tags_question *question, bool *may_differ,
                                       struct kmeta_finding *why)
{
	struct tags_survey sides[2];

	for (size_t i = 0; i < 2; i++) {
		sides[i] =
			(struct tags_survey){ .question = question, .state = question->states[i] };
		if (survey_side(&sides[i], question->paths[i], why) != KMETA_OK)
			return KMETA_FAILED;
	}
	*may_differ = sides[0].is_incomplete || sides[1].is_incomplete ||
	              sides[0].digest != sides[1].digest ||
	              (sides[0].digest && question->hides_bytes &&
	               strcmp(question->paths[0], question->paths[1]) != 0);
	return KMETA_OK;
}
