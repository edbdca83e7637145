/* SPDX-License-Identifier: Apache-2.0 */
/* rewrite.c: applies --keep-brokers and --metadata-version, and says what they changed. */
#include "core/record/acl.h"
#include "repair/recovery/recovery.h"
#include "repair/rewrite/entities.h"
#include "repair/rewrite/rewriter.h"

/* The line for each change, around its entities. */
static const struct {
	const char *before, *after;
} rewrite_lines[] = {
	[KMETA_REWRITE_UNKNOWN] = { "left out because the older release does not support them: ",
	                            "" },
	[KMETA_REWRITE_UNSTABLE] = { "left out because the older release considers the level unstable: ",
	                             "" },
	[KMETA_REWRITE_LOWERED] = { "lowered to the highest level that the older release supports: ",
	                            "" },
	[KMETA_REWRITE_UNCORDONED] = { "changed: the log directories of ",
	                               " are no longer cordoned" },
	[KMETA_REWRITE_DIRECTORIES] = { "warning: multiple log directories require metadata.version 3.7-IV2. Affected: ",
	                                "" },
	[KMETA_REWRITE_GONE] = { "left out: ", "" },
	[KMETA_REWRITE_CUT] = { "changed: the replicas, ISR and leader of ",
	                        " are limited to the remaining brokers; add replicas with "
	                        "kafka-reassign-partitions.sh" },
	[KMETA_REWRITE_ELIGIBLE] = { "changed: the ELR is promoted to the ISR for ", "" },
	[KMETA_REWRITE_UNCLEAN] = { OUT_OF_SYNC_LEADER, "" },
	[KMETA_REWRITE_NO_COPY] = { "lost: no remaining broker has a replica, so there is no leader for ",
	                            "" },
};

enum { REWRITES = sizeof(rewrite_lines) / sizeof(rewrite_lines[0]) };

struct rewrites {
	struct roll of[REWRITES];
	int64_t named;
};

static void note_rewrite(void *context, enum kmeta_rewrite what, const struct kmeta_entity *entity)
{
	struct rewrites *rolls = context;

	roll_add(&rolls->of[what], entity, what == KMETA_REWRITE_CUT ? 0 : rolls->named);
}

/* ---- ACLs that an older release reads differently ---- */

#define MISREAD "releases before 4.4 treat a CIDR range as a host name, so these "

struct misread {
	struct rewriter r;
	struct recovery *s;
	int64_t level;
	struct name_list denying, allowing;
};

static bool note_misread(struct rewriter *r)
{
	struct misread *m = (struct misread *)r;
	struct kmeta_buffer name = { 0 };

	if (!older_misreads(&r->entity, m->level))
		return true;
	kmeta_entity_path(&name, &r->entity, 0);
	buffer_text(&name, " for ");
	buffer_add(&name, rewriter_bytes(r, "host").data, rewriter_bytes(r, "host").size);
	name_list_add(m->s,
	              rewriter_integer(r, "permissionType") == ACL_DENY ? &m->denying
	                                                                : &m->allowing,
	              kmeta_buffer_bytes(&name), -1);
	m->s->result.text.failed |= !buffer_close(&name);
	return true;
}

enum kmeta_status recovery_check_acls(struct recovery *s, int64_t level, struct kmeta_finding *why)
{
	struct misread m = { .r.image = s->state, .s = s, .level = level };
	enum kmeta_status status = KMETA_OK;

	if (!(s->asked->left_out_kinds & 1u << KMETA_ACL) &&
	    !rewriter_each(&m.r, KMETA_ACL, note_misread))
		status = finding_memory(why);
	else if (m.denying.count && !s->asked->force)
		status = finding_set(
			why, KMETA_BAD_ARGUMENT,
			MISREAD
			"ACLs would no longer apply, and denied users would gain access (use "
			"--force to override): %.*s",
			(int)m.denying.names.size, m.denying.names.at);
	if (m.denying.count || m.allowing.count)
		recovery_note_loss(s);
	name_list_say(s, "lost: " MISREAD "DENY ACLs will no longer apply: ", &m.denying, "");
	name_list_say(s, "lost: " MISREAD "ALLOW ACLs will no longer apply: ", &m.allowing, "");
	return status;
}

/* ---- the state ---- */

static enum kmeta_status lower_state(struct recovery *s, struct rewrites *rolls,
                                     struct kmeta_finding *why)
{
	const bool had_voters = kmeta_image_quorum(s->state).kraft_version > 0;

	if (kmeta_image_lower(s->state, s->asked->level, note_rewrite, rolls, why) != KMETA_OK ||
	    recovery_check_acls(s, s->asked->level, why) != KMETA_OK)
		return KMETA_FAILED;
	if (s->asked->level != s->moment.level)
		buffer_format(
			&s->result.text, "changed: metadata.version %s becomes %s (level %lld)\n",
			kmeta_metadata_version_name(s->moment.level),
			kmeta_metadata_version_name(s->asked->level), (long long)s->asked->level);
	if (had_voters && !kmeta_image_quorum(s->state).kraft_version)
		buffer_text(&s->result.text,
		            "changed: the quorum becomes static, since kraft.version 1 requires "
		            "Kafka 3.9\n");
	s->moment.level = s->asked->level;
	return KMETA_OK;
}

static void say_rewrite(struct recovery *s, enum kmeta_rewrite what, const struct roll *roll)
{
	const size_t start = s->result.text.size;

	if (what == KMETA_REWRITE_UNCLEAN)
		buffer_text(&s->result.text, recovery_condition_label(s));
	buffer_text(&s->result.text, rewrite_lines[what].before);
	roll_put(&s->result.text, "", roll);
	buffer_format(&s->result.text, "%s\n", rewrite_lines[what].after);
	if (what == KMETA_REWRITE_UNCLEAN)
		recovery_note_condition(s, start);
	else if (what == KMETA_REWRITE_NO_COPY)
		recovery_note_risk(s, start);
}

enum kmeta_status recovery_rewrite(struct recovery *s, struct kmeta_finding *why)
{
	struct rewrites rolls = { .named = recovery_names_shown(s) };
	enum kmeta_status status = KMETA_OK;

	/* The brokers come first, since the choice of their leaders needs the ELR. */
	if (node_set_count(&s->asked->kept))
		status = kmeta_image_keep_brokers(s->state, node_set_ids(&s->asked->kept),
		                                  node_set_count(&s->asked->kept), note_rewrite,
		                                  &rolls, why);
	if (s->asked->level && status == KMETA_OK)
		status = lower_state(s, &rolls, why);
	s->cuts_replicas = rolls.of[KMETA_REWRITE_CUT].all > 0;
	for (enum kmeta_rewrite what = 0; (size_t)what < REWRITES; what++) {
		if (rolls.of[what].all)
			say_rewrite(s, what, &rolls.of[what]);
		roll_release(&rolls.of[what]);
	}
	return status;
}
