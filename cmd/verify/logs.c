/* SPDX-License-Identifier: Apache-2.0 */
/* logs.c: resolves the inputs of kmeta-verify into logs, and chooses the checks for each. */
#include <stdlib.h>
#include <unistd.h>

#include "core/base/quote.h"
#include "verify.h"

/* A running quorum has started, and no server starts from segments alone. */
static struct disk_scope scope_of_input(const struct verify *v, const struct input *in)
{
	if (in->files && in->files->choice.count)
		return (struct disk_scope){ &in->files->choice, true };
	return (struct disk_scope){
		.skips_start = (in->files || in->origin == ORIGIN_HOST) && !v->names_checks &&
		               !verdict_is_about_start(&(struct verdict){ .options = &v->library })
	};
}

/* Returns what an input is, if no start can be judged from it. The checks report a missing path. */
static const char *obstacle_to_release(struct input *in)
{
	if (in->origin == ORIGIN_TEXT)
		return "is a text dump";
	if (in->origin == ORIGIN_PIPE)
		return "can be read only once";
	if (in->window.until.kind != KMETA_POINT_END)
		return "ends at a point";
	if (in->files && in->files->choice.count)
		return "was given with only some of its segments";
	if (in->extent.is_directory || access(in->path, R_OK) != 0)
		return NULL;
	/* A renamed snapshot is known by its footer. */
	input_latest(in);
	return in->extent.is_snapshot ? NULL : "is neither";
}

static void require_answer_to_release(struct verify *v)
{
	struct common *c = &v->common;

	if (!(v->library.checks & KMETA_CHECK_START) || v->library.checksum_only) {
		common_warn(
			c, KMETA_NOT_CHECKED,
			"--release has no effect, because the other options skip the start check");
		return;
	}
	for (struct input *in = c->inputs; in < c->inputs + c->inputs_count; in++)
		if (obstacle_to_release(in))
			common_usage(
				c, "--release requires a whole directory or a snapshot, but %s %s",
				quote_path(in->name).at, obstacle_to_release(in));
}

bool verify_resolve_logs(struct verify *v)
{
	struct common *c = &v->common;
	struct verify_logs *logs = &v->logs;
	struct byte_set seen = { 0 };

	logs->inputs = common_allocated(c, array_new(c->inputs_count, sizeof(struct input *)));
	logs->paths = common_allocated(c, array_new(c->inputs_count, sizeof(*logs->paths)));
	logs->points = common_allocated(c, array_new(c->inputs_count, sizeof(*logs->points)));
	logs->scopes = common_allocated(c, array_new(c->inputs_count, sizeof(*logs->scopes)));
	/* The findings say what a text lacks, and give the exit status. */
	for (size_t i = 0; i < c->inputs_count; i++)
		c->trouble &= !c->inputs[i].text.files;
	for (struct input *in = c->inputs; in < c->inputs + c->inputs_count; in++) {
		struct kmeta_finding why;

		if (byte_set_has(&seen, bytes_of(in->address)))
			continue;
		byte_set_add(&seen, bytes_of(in->address));
		if (in->has_failed || input_resolve(c, in, USE_FILES, &why) != KMETA_OK) {
			if (!in->has_failed)
				common_say(c, &why);
			c->trouble = true;
			logs->inputs[c->inputs_count - ++logs->invalid] = in;
			continue;
		}
		logs->inputs[logs->count] = in;
		logs->paths[logs->count] = in->path;
		logs->points[logs->count] = in->window.until;
		logs->scopes[logs->count++] = scope_of_input(v, in);
	}
	byte_set_release(&seen);
	c->address = NULL;
	if (v->library.release)
		require_answer_to_release(v);
	return !logs->invalid;
}

void verify_release_logs(struct verify_logs *logs)
{
	free(logs->inputs);
	free(logs->paths);
	free(logs->points);
	free(logs->scopes);
}
