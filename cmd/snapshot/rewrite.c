/* SPDX-License-Identifier: Apache-2.0 */
/* rewrite.c: applies --keep-brokers and --metadata-version, and says what they changed. */
#include "snapshot.h"

/* The line for each change, around its entities. What needs a person's care is named in full. */
static const struct {
	const char *before, *after;
	int64_t named;
} rewrite_lines[] = {
	[KMETA_REWRITE_UNKNOWN] = { "left out, since the older release does not know them: ", "",
	                            INT64_MAX },
	[KMETA_REWRITE_UNSTABLE] = { "left out, since the older release calls the level unstable: ",
	                             "", INT64_MAX },
	[KMETA_REWRITE_LOWERED] = { "lowered to the highest level of the older release: ", "",
	                            INT64_MAX },
	[KMETA_REWRITE_UNCORDONED] = { "changed: no directory of ", " is cordoned any more",
	                               INT64_MAX },
	[KMETA_REWRITE_DIRECTORIES] = { "beware: several log directories need metadata.version 3.7-IV2: ",
	                                "", INT64_MAX },
	[KMETA_REWRITE_GONE] = { "left out: ", "", 10 },
	[KMETA_REWRITE_CUT] = { "changed: replicas, ISR and leader of ",
	                        " are cut to the kept brokers; kafka-reassign-partitions.sh adds replicas again",
	                        0 },
	[KMETA_REWRITE_ELIGIBLE] = { "changed: the members of the ELR become the ISR of ", "", 10 },
	[KMETA_REWRITE_UNCLEAN] = { "beware: a replica that was not in sync will lead, and may lack records: ",
	                            "", INT64_MAX },
	[KMETA_REWRITE_NO_COPY] = { "lost: no kept broker has a copy, so there is no leader for ",
	                            "", INT64_MAX },
};

enum { REWRITES = sizeof(rewrite_lines) / sizeof(rewrite_lines[0]) };

static void note_rewrite(void *context, enum kmeta_rewrite what, const struct kmeta_entity *entity)
{
	roll_add((struct roll *)context + what, entity, rewrite_lines[what].named);
}

static enum kmeta_status lower_state(struct snapshot *s, struct roll *rolls,
                                     struct kmeta_finding *why)
{
	const bool had_voters = kmeta_image_quorum(s->state).kraft_version > 0;

	if (kmeta_image_lower(s->state, s->level, note_rewrite, rolls, why) != KMETA_OK)
		return KMETA_FAILED;
	buffer_format(&s->text, "changed: metadata.version %s becomes %s (level %lld)\n",
	              kmeta_metadata_version_name(s->moment.level),
	              kmeta_metadata_version_name(s->level), (long long)s->level);
	if (had_voters && !kmeta_image_quorum(s->state).kraft_version)
		buffer_text(
			&s->text,
			"changed: the voters become static, since kraft.version 1 needs release 3.9\n");
	s->moment.level = s->level;
	return KMETA_OK;
}

enum kmeta_status snapshot_rewrite(struct snapshot *s, struct kmeta_finding *why)
{
	struct roll rolls[REWRITES] = { 0 };
	enum kmeta_status status = KMETA_OK;

	/* The brokers come first, since the choice of their leaders needs the ELR. */
	if (s->kept_text)
		status = kmeta_image_keep_brokers(s->state, node_set_ids(&s->kept),
		                                  node_set_count(&s->kept), note_rewrite, rolls,
		                                  why);
	if (s->level && status == KMETA_OK)
		status = lower_state(s, rolls, why);
	s->lost |= rolls[KMETA_REWRITE_NO_COPY].all > 0;
	for (size_t i = 0; i < REWRITES; i++) {
		if (rolls[i].all) {
			buffer_text(&s->text, rewrite_lines[i].before);
			roll_put(&s->text, "", &rolls[i]);
			buffer_format(&s->text, "%s\n", rewrite_lines[i].after);
		}
		roll_release(&rolls[i]);
	}
	return status;
}
