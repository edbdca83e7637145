/* SPDX-License-Identifier: Apache-2.0 */
/* edit.c: finds how a text input differs from the disks, and checks that the result has these edits. */
#include <stdlib.h>

#include "cluster/changes/diff.h"
#include "core/base/path.h"
#include "core/base/quote.h"
#include "core/record/decode.h"
#include "diagnose/check/start_settings.h"
#include "repair/merge/merge_disks.h"
#include "repair/recovery/recovery.h"

/* The fields of a partition that a recovery sets from the replicas on the disks. */
#define EPOCH_FIELDS "leaderEpoch,partitionEpoch"
#define LEADERSHIP_FIELDS \
	EPOCH_FIELDS      \
	",leader,isr,eligibleLeaderReplicas,lastKnownElr,leaderRecoveryState,directories"

struct edit_walk {
	struct edit *edit;
	bool has_new_leaders;
	struct kmeta_buffer key;
	struct kmeta_buffer dropped; /* the path of an edit that is not in the result */
};

static struct kmeta_bytes key_of_edit(struct edit_walk *w, const struct kmeta_change *change)
{
	const struct kmeta_entity *entity = kmeta_change_entity(change);

	w->key.size = 0;
	buffer_char(&w->key, (char)entity->kind);
	buffer_add(&w->key, entity->key.data, entity->key.size);
	return kmeta_buffer_bytes(&w->key);
}

static bool collect_edit(void *context, const struct kmeta_change *change)
{
	struct edit_walk *w = context;

	byte_set_add(kmeta_change_shows(change, LEADERSHIP_FIELDS) ? &w->edit->entities
	                                                           : &w->edit->leaders,
	             key_of_edit(w, change));
	return true;
}

static bool find_dropped_edit(void *context, const struct kmeta_change *change)
{
	struct edit_walk *w = context;
	const struct kmeta_bytes key = key_of_edit(w, change);

	if ((byte_set_has(&w->edit->leaders, key) && kmeta_change_shows(change, EPOCH_FIELDS)) ||
	    (byte_set_has(&w->edit->entities, key) &&
	     kmeta_change_shows(change, w->has_new_leaders ? LEADERSHIP_FIELDS : NULL)))
		kmeta_entity_path(&w->dropped, kmeta_change_entity(change), 0);
	return !w->dropped.size;
}

static enum kmeta_status end_edit_walk(struct edit_walk *w, enum kmeta_status status,
                                       struct kmeta_finding *why)
{
	if (w->key.failed || w->dropped.failed || w->edit->entities.failed ||
	    w->edit->leaders.failed)
		status = finding_memory(why);
	kmeta_buffer_release(&w->key);
	kmeta_buffer_release(&w->dropped);
	return status;
}

/* Returns the refusal in "why", or with --force reports it as a risk. */
static enum kmeta_status refuse_edit(struct recovery *s, struct kmeta_finding *why)
{
	const size_t start = s->result.text.size;

	why->file = s->edit.text->info.address;
	if (!s->asked->force)
		return KMETA_FAILED;
	buffer_format(&s->result.text, AT_RISK "%s\n", why->message);
	recovery_note_risk(s, start);
	return KMETA_OK;
}

/* ---- the disks without the text ---- */

static enum kmeta_status compare_with_disks(struct recovery *s, struct disk_list disks,
                                            struct kmeta_finding *why)
{
	struct edit *e = &s->edit;
	const struct kmeta_image *newest = s->latest ? s->latest : s->state;
	struct kmeta_merge_options silent = s->asked->merging;
	struct kmeta_merge *merge = NULL;
	struct kmeta_image *original = NULL;
	struct edit_walk w = { .edit = e };
	enum kmeta_status status = KMETA_OK;

	silent.report = NULL;
	if (merge_disks(&merge, disks, &silent, why) != KMETA_OK)
		return KMETA_FAILED;
	e->newest_disk = disks.at[merge_newest_copy(merge)]->info.address;
	e->on_disks =
		source_state_of(s, merge, NULL, (struct kmeta_point){ .kind = KMETA_POINT_END });
	e->is_checked = e->on_disks && e->on_disks->moment.epoch >= newest->moment.epoch &&
	                e->on_disks->moment.end_offset >= newest->moment.end_offset;
	if (e->state)
		original = source_state_of(s, merge, NULL,
		                           point_at_offset(e->state->moment.end_offset));
	e->is_known = original && original->moment.end_offset == e->state->moment.end_offset;
	if (e->is_known)
		status = diff_states(original, e->state, collect_edit, &w, why);
	kmeta_image_free(original);
	kmeta_merge_close(merge);
	return end_edit_walk(&w, status, why);
}

/* A log whose checksums all match is what Kafka wrote. A snapshot may still be out of date. */
static enum kmeta_status take_text_input(struct recovery *s, const struct disk *text,
                                         struct kmeta_finding *why)
{
	struct edit *e = &s->edit;
	const char *path = text->info.address;
	int64_t ignored;
	const bool is_snapshot = kmeta_file_named(path, &ignored) == KMETA_NAMED_CHECKPOINT;
	const bool may_be_edited = text->text.unchecked > 0;

	if (e->state && e->is_snapshot && is_snapshot && may_be_edited)
		return finding_refuse(
			why, KMETA_BAD_ARGUMENT, path,
			"only one edited snapshot can be used: make all edits in the newest one");
	if (e->state ? !(is_snapshot && may_be_edited)
	             : !is_snapshot && !may_be_edited && !text->files.checkpoints.count)
		return KMETA_OK;
	kmeta_image_free(e->state);
	*e = (struct edit){ .text = text, .is_snapshot = is_snapshot };
	if (may_be_edited)
		e->state = source_other_state(s, path,
		                              (struct kmeta_point){ .kind = KMETA_POINT_END });
	return KMETA_OK;
}

enum kmeta_status recovery_find_edit(struct recovery *s, struct kmeta_finding *why)
{
	struct disk_list disks = { .at = array_new(s->logs.count, sizeof(struct disk *)) };
	enum kmeta_status status = KMETA_OK;

	if (!disks.at)
		return finding_memory(why);
	for (size_t n = 0; status == KMETA_OK && n < s->logs.count; n++) {
		struct disk *log = s->logs.at[n];

		if (log->text.unchecked && s->merge && copy_of_log(s, n)->end_offset <= 0)
			status = finding_refuse(
				why, KMETA_BAD_ARGUMENT, log->info.address,
				"this dump has no usable records, so its edits cannot be applied");
		else if (log->text.files)
			status = take_text_input(s, log, why);
		else if (disk_has_records(log) && !path_is_read_once(log->info.address))
			disks.at[disks.count++] = log;
	}
	if (status == KMETA_OK && s->edit.text && disks.count)
		status = compare_with_disks(s, disks, why);
	free(disks.at);
	return status;
}

/* ---- the edits in the result ---- */

static const char *find_newer_snapshot(const struct recovery *s)
{
	const struct kmeta_merged *m = kmeta_merge_outcome(s->merge);

	for (size_t i = m->checkpoints_count; i-- > 0;)
		if (!m->checkpoints[i].contradicts &&
		    m->checkpoints[i].end_offset > s->edit.state->moment.end_offset)
			return m->checkpoints[i].path;
	return NULL;
}

static void explain_dropped_edit(const struct recovery *s, const struct edit_walk *w,
                                 struct kmeta_finding *why)
{
	const char *newer = find_newer_snapshot(s);

	if (w->has_new_leaders)
		finding_set(why, KMETA_BAD_ARGUMENT,
		            "the partitions on disk would override your edit to %.*s. Make this "
		            "change on the running cluster, or rerun with --exact",
		            (int)w->dropped.size, w->dropped.at);
	else if (newer)
		finding_set(why, KMETA_BAD_ARGUMENT,
		            "a newer snapshot would override your edit. Edit the newer snapshot "
		            "instead: %s",
		            quote_path(path_for_people(newer)).at);
	else
		finding_set(why, KMETA_BAD_ARGUMENT,
		            "later log records would override your edit to %.*s. Create an "
		            "up-to-date snapshot and edit that instead: kmeta recover "
		            "--exact --out=latest %s",
		            (int)w->dropped.size, w->dropped.at,
		            quote_path(path_for_people(s->edit.newest_disk)).at);
}

enum kmeta_status recovery_check_edit(struct recovery *s, bool has_new_leaders,
                                      struct kmeta_finding *why)
{
	struct edit_walk w = { .edit = &s->edit, .has_new_leaders = has_new_leaders };
	enum kmeta_status status;

	if (!s->edit.state || !s->merge || s->edit.is_dropped)
		return KMETA_OK;
	status = diff_states(s->edit.state, s->state, find_dropped_edit, &w, why);
	s->edit.is_dropped = s->edit.is_known ? w.dropped.size > 0
	                                      : s->edit.is_snapshot && find_newer_snapshot(s);
	if (status == KMETA_OK && s->edit.is_dropped) {
		explain_dropped_edit(s, &w, why);
		status = refuse_edit(s, why);
	}
	return end_edit_walk(&w, status, why);
}

/* ---- configs, which no controller has validated ---- */

struct config_review {
	struct recovery *s;
	struct kmeta_finding *why;
	enum kmeta_status status;
};

static bool is_invalid_edit(const struct recovery *s, int64_t type, struct kmeta_bytes name,
                            struct kmeta_bytes value, struct config_fault *fault)
{
	const struct release_support releases = releases_of_level(s->moment.level);

	if (type == RESOURCE_TOPIC)
		return start_refuses_topic_config(releases.stable | releases.unstable, name, value,
		                                  fault);
	/* A controller stores these unchecked, so only the disks show that one is new. */
	return type == RESOURCE_BROKER && s->edit.is_known &&
	       config_is_ignored(KAFKA_NEWEST, name, value, fault);
}

static bool review_config(void *context, const struct kmeta_change *change)
{
	struct config_review *r = context;
	const struct kmeta_entity *entity = kmeta_change_entity(change);
	struct kmeta_bytes resource, name;
	struct config_fault fault;
	int64_t type;

	if (entity->kind != KMETA_CONFIG)
		return true;
	type = fields_must_have(entity->fields, "resourceType")->value.integer;
	resource = fields_must_have(entity->fields, "resourceName")->value.bytes;
	name = fields_must_have(entity->fields, "name")->value.bytes;
	if (change->after &&
	    is_invalid_edit(r->s, type, name,
	                    fields_must_have(entity->fields, "value")->value.bytes, &fault)) {
		finding_set(r->why, KMETA_REFUSED_SETTING, "invalid config for %s %s: %.*s %s",
		            type == RESOURCE_TOPIC ? "topic" : "broker", config_shown(resource).at,
		            (int)name.size, (const char *)name.data, fault.clause);
		r->status = refuse_edit(r->s, r->why);
	}
	return r->status == KMETA_OK;
}

enum kmeta_status recovery_check_configs(struct recovery *s, struct kmeta_finding *why)
{
	struct config_review r = { s, why, KMETA_OK };
	struct kmeta_image *empty;

	if (!s->edit.text)
		return KMETA_OK;
	empty = kmeta_image_new();
	if (!empty || diff_states(s->edit.on_disks ? s->edit.on_disks : empty, s->state,
	                          review_config, &r, why) != KMETA_OK)
		r.status = finding_memory(why);
	kmeta_image_free(empty);
	return r.status;
}
