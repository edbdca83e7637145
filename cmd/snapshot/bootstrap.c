/* SPDX-License-Identifier: Apache-2.0 */
/* bootstrap.c: adds users, ACLs and quotas to the first records of a new cluster. */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/port.h"
#include "snapshot.h"

struct transfer {
	const struct snapshot *snapshot;
	struct kmeta_image *result;
	struct roll passed_over;
	enum kmeta_status status;
	struct kmeta_finding *why;
};

/* Release 4.4 keeps the first records in the checkpoint at offset 0, earlier ones in a file of their own. */
static enum kmeta_status find_bootstrap_file(struct snapshot *s, struct kmeta_finding *why)
{
	static const char *const names[] = { "bootstrap.checkpoint", METADATA_DIRECTORY
		                             "/00000000000000000000-0000000000.checkpoint" };
	int64_t offset, time;

	if (common_log_start(s->bootstrap, &offset, &time))
		return common_fault(
			why, KMETA_BAD_ARGUMENT, s->bootstrap,
			"it has a log already, and Kafka reads the bootstrap records only for a new cluster");
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		char *path;

		if (asprintf(&path, "%s/%s", s->bootstrap, names[i]) < 0)
			return finding_memory(why);
		if (access(path, F_OK) == 0) {
			s->bootstrap_file = path;
			return KMETA_OK;
		}
		free(path);
	}
	return common_fault(
		why, KMETA_BAD_ARGUMENT, s->bootstrap,
		"no bootstrap.checkpoint is found there: --bootstrap takes a controller's directory after kafka-storage.sh format");
}

static enum kmeta_status load_bootstrap(const struct snapshot *s, struct kmeta_image **image,
                                        struct kmeta_finding *why)
{
	const struct kmeta_load_options options = { .size = sizeof(options),
		                                    .strict = true,
		                                    .regular = true };
	const struct kmeta_point end = { .kind = KMETA_POINT_END };

	if (kmeta_image_load(image, s->bootstrap_file, end, &options, why) != KMETA_OK) {
		why->file = s->bootstrap_file;
		return KMETA_FAILED;
	}
	if (!kmeta_image_moment(*image).level)
		return common_fault(
			why, KMETA_BAD_ARGUMENT, s->bootstrap_file,
			"it sets no metadata.version, so it does not have the bootstrap records");
	return KMETA_OK;
}

/* What the new cluster has wins: its servers may log in with those passwords. */
static bool transfer_entity(void *context, const struct kmeta_change *change)
{
	struct transfer *t = context;
	const struct kmeta_entity *old = change->after;
	struct kmeta_record record;

	if (!old ||
	    (old->kind != KMETA_SCRAM && old->kind != KMETA_ACL && old->kind != KMETA_QUOTA) ||
	    !snapshot_wants_kind(t->snapshot, old->kind))
		return true;
	record = (struct kmeta_record){ .type = old->fields->schema->type,
		                        .version = old->fields->schema->version };
	if (change->before)
		roll_add(&t->passed_over, old, INT64_MAX);
	else
		t->status = kmeta_image_apply(t->result, &(struct kmeta_batch){ 0 }, &record,
		                              old->fields, NULL, NULL, t->why);
	return t->status == KMETA_OK;
}

enum kmeta_status snapshot_make_bootstrap(struct snapshot *s, struct kmeta_finding *why)
{
	struct transfer t = { .snapshot = s, .status = KMETA_OK, .why = why };
	struct kmeta_image *formatted = NULL;

	/* Loads it twice, since a state must not change while it is compared. */
	if (find_bootstrap_file(s, why) != KMETA_OK ||
	    load_bootstrap(s, &formatted, why) != KMETA_OK ||
	    load_bootstrap(s, &t.result, why) != KMETA_OK ||
	    kmeta_diff(formatted, s->state, transfer_entity, &t, why) != KMETA_OK)
		t.status = KMETA_FAILED;
	if (t.passed_over.all) {
		buffer_text(&s->text, "left out, since the new cluster has its own: ");
		roll_put(&s->text, "", &t.passed_over);
		buffer_char(&s->text, '\n');
	}
	roll_release(&t.passed_over);
	kmeta_image_free(formatted);
	kmeta_image_free(s->state);
	s->state = t.result;
	if (t.status != KMETA_OK)
		return KMETA_FAILED;
	s->moment = kmeta_image_moment(s->state);
	snprintf(s->name, sizeof(s->name), "%s", port_basename(s->bootstrap_file));
	return KMETA_OK;
}
