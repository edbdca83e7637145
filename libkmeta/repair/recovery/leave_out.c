/* SPDX-License-Identifier: Apache-2.0 */
/* leave_out.c: removes single entities from the state, by their paths. */
#include "core/base/entity_path.h"
#include "core/base/quote.h"
#include "core/record/kind.h"
#include "repair/recovery/recovery.h"
#include "repair/rewrite/rewriter.h"

struct leaving {
	struct rewriter r;
	struct recovery *s;
	const char *wanted; /* NULL: all */
	struct kmeta_buffer path;
	struct name_list gone;
	bool drops;
};

/* Nothing else in a state refers to these. */
bool recovery_takes_paths_of(enum kmeta_entity_kind kind)
{
	return kind == KMETA_CONFIG || kind == KMETA_ACL || kind == KMETA_QUOTA ||
	       kind == KMETA_SCRAM || kind == KMETA_TOKEN || kind == KMETA_CONTROLLER;
}

static const char *current_path(struct leaving *l, unsigned flags)
{
	names_set_path(&l->path, &l->r.entity, flags);
	return buffer_string(&l->path);
}

static bool leave_out_entity(struct rewriter *r)
{
	struct leaving *l = (struct leaving *)r;

	if (l->wanted &&
	    !entity_path_matches(l->wanted, current_path(l, KMETA_SHOW_SECRETS), false))
		return !l->path.failed;
	name_list_add(l->s, &l->gone, bytes_of(current_path(l, 0)), -1);
	if (l->drops)
		rewriter_drop(r, KMETA_REWRITE_GONE);
	return true;
}

/* Paths may overlap, so a first pass only checks them. */
static enum kmeta_status pass_paths(struct leaving *l, struct kmeta_finding *why)
{
	const struct kmeta_buffer *paths = &l->s->asked->left_out_paths;

	for (size_t at = 0; at < paths->size; at += strlen(l->wanted) + 1) {
		const size_t before = l->gone.count;

		l->wanted = paths->at + at;
		if (!rewriter_each(&l->r,
		                   kmeta_entity_kind_find(l->wanted, strcspn(l->wanted, "/")),
		                   leave_out_entity))
			return finding_memory(why);
		if (l->drops)
			continue;
		if (l->gone.count == before)
			return finding_set(
				why, KMETA_BAD_ARGUMENT,
				"--ignore: %.200s not found; use kmeta image to list the paths",
				quote_path(l->wanted).at);
		if (l->gone.count > before + 1 && !strcmp(l->wanted, "tokens/" SECRET_HIDDEN))
			return finding_set(
				why, KMETA_BAD_ARGUMENT,
				"--ignore: there is more than one delegation token; use kmeta "
				"image --show-secrets to list their paths");
	}
	return KMETA_OK;
}

enum kmeta_status recovery_leave_out(struct recovery *s, struct kmeta_finding *why)
{
	struct leaving l = { .r.image = s->state, .s = s };
	enum kmeta_status status = pass_paths(&l, why);

	l.gone.count = l.gone.names.size = 0;
	l.drops = true;
	if (status == KMETA_OK)
		status = pass_paths(&l, why);
	name_list_say(s, "left out: ", &l.gone, "");
	if (status == KMETA_OK && s->asked->left_out_kinds & 1u << KMETA_CONFIG &&
	    !s->asked->bootstrap) {
		l.wanted = NULL;
		s->result.configs_left_out = (int64_t)s->state->counts[KMETA_CONFIG];
		s->result.omitted_kinds &= ~(1u << KMETA_CONFIG);
		if (!rewriter_each(&l.r, KMETA_CONFIG, leave_out_entity))
			status = finding_memory(why);
	}
	kmeta_buffer_release(&l.gone.names);
	kmeta_buffer_release(&l.path);
	return status;
}
