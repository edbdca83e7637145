/* SPDX-License-Identifier: Apache-2.0 */
/* bootstrap.c: adds users, ACLs and quotas to the first records of a new cluster. */
#include <stdio.h>
#include <stdlib.h>

#include "cluster/changes/diff.h"
#include "core/base/port.h"
#include "repair/recovery/recovery.h"
#include "repair/rewrite/entities.h"

struct transfer {
	const struct recovery *s;
	struct kmeta_image *result;
	struct roll passed_over, unknown;
	enum kmeta_status status;
	struct kmeta_finding *why;
};

static enum kmeta_status find_bootstrap_file(struct recovery *s, struct kmeta_finding *why)
{
	if (disk_open(&s->bootstrap_disk, s->asked->bootstrap, why) != KMETA_OK)
		return KMETA_FAILED;
	if (s->bootstrap_disk->is_directory && disk_has_records(s->bootstrap_disk))
		return finding_refuse(
			why, KMETA_BAD_ARGUMENT, s->asked->bootstrap,
			"the node already has a log; Kafka reads bootstrap metadata only for a "
			"new cluster");
	s->bootstrap_name = recovery_find_first_records(s->bootstrap_disk->home);
	if (s->bootstrap_name)
		return KMETA_OK;
	return finding_refuse(
		why, KMETA_BAD_ARGUMENT, s->asked->bootstrap,
		"bootstrap.checkpoint not found: --bootstrap expects a controller directory "
		"created by kafka-storage.sh format");
}

static enum kmeta_status load_bootstrap(const struct recovery *s, struct kmeta_image **image,
                                        struct kmeta_finding *why)
{
	char *path = logdir_join(s->bootstrap_disk->home, s->bootstrap_name);
	enum kmeta_status status =
		path ? recovery_load_formatted(image, path, why) : finding_memory(why);

	free(path);
	if (status == KMETA_OK && !kmeta_image_moment(*image).level)
		status = finding_set(
			why, KMETA_BAD_ARGUMENT,
			"%s is not valid bootstrap metadata: metadata.version is missing",
			s->bootstrap_name);
	if (status != KMETA_OK)
		why->file = s->asked->bootstrap;
	return status == KMETA_OK ? status : KMETA_FAILED;
}

/* What the new cluster has wins: its servers may log in with those passwords. */
static bool transfer_entity(void *context, const struct kmeta_change *change)
{
	struct transfer *t = context;
	const struct kmeta_entity *old = change->after;
	struct kmeta_record record;

	if (!old ||
	    (old->kind != KMETA_SCRAM && old->kind != KMETA_ACL && old->kind != KMETA_QUOTA) ||
	    t->s->asked->left_out_kinds & 1u << old->kind)
		return true;
	record = (struct kmeta_record){ .type = old->fields->schema->type,
		                        .version = old->fields->schema->version };
	if (change->before)
		roll_add(&t->passed_over, old, recovery_names_shown(t->s));
	else if (older_lacks_operation(old, kmeta_image_moment(t->result).level))
		roll_add(&t->unknown, old, recovery_names_shown(t->s));
	else
		t->status = kmeta_image_apply(t->result, &(struct kmeta_batch){ 0 }, &record,
		                              old->fields, NULL, NULL, t->why);
	return t->status == KMETA_OK;
}

static void say_passed_over(struct recovery *s, const char *reason, struct roll *roll)
{
	if (roll->all) {
		buffer_format(&s->result.text, "left out because the new cluster %s: ", reason);
		roll_put(&s->result.text, "", roll);
		buffer_char(&s->result.text, '\n');
	}
	roll_release(roll);
}

enum kmeta_status recovery_make_bootstrap(struct recovery *s, struct kmeta_finding *why)
{
	struct transfer t = { .s = s, .status = KMETA_OK, .why = why };
	struct kmeta_image *formatted = NULL;

	/* Loads it twice, since a state must not change while it is compared. */
	if (find_bootstrap_file(s, why) != KMETA_OK ||
	    load_bootstrap(s, &formatted, why) != KMETA_OK ||
	    load_bootstrap(s, &t.result, why) != KMETA_OK ||
	    diff_states(formatted, s->state, transfer_entity, &t, why) != KMETA_OK)
		t.status = KMETA_FAILED;
	say_passed_over(s, "already defines them", &t.passed_over);
	say_passed_over(s, "does not support the ACL operation", &t.unknown);
	kmeta_image_free(formatted);
	kmeta_image_free(s->state);
	s->state = t.result;
	if (t.status != KMETA_OK)
		return KMETA_FAILED;
	s->moment = kmeta_image_moment(s->state);
	snprintf(s->result.name, sizeof(s->result.name), "%s", port_basename(s->bootstrap_name));
	return recovery_check_acls(s, s->moment.level, why);
}
