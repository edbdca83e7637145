/* SPDX-License-Identifier: Apache-2.0 */
/* report.c: prints what was written, and the warnings that apply. */
#include <sys/stat.h>

#include "core/print/json_writer.h"
#include "recover.h"
#include "repair/plan/advice.h"

/* ---- lines ---- */

static bool any_count(const int64_t counts[KMETA_ENTITY_KINDS])
{
	int64_t all = 0;

	for (size_t i = 0; i < KMETA_ENTITY_KINDS; i++)
		all += counts[i];
	return all > 0;
}

static const char *out_name(const struct recover *s)
{
	return s->asked.out_kind == OUT_STREAM ? "standard output"
	       : s->asked.out                  ? s->asked.out
	       : s->asked.bootstrap            ? "a file"
	                                       : "a directory";
}

static void say_kept(struct recover *s, struct kmeta_buffer *out)
{
	for (size_t kind = 0; kind < KMETA_ENTITY_KINDS; kind++)
		s->totals.entities[kind] =
			(int64_t)kmeta_image_count(s->r.state, (enum kmeta_entity_kind)kind);
	buffer_format(
		out,
		"%s %s: a copy of the log, with a leader change appended at offset %lld, epoch "
		"%d\n",
		s->dry_run ? "would write" : "wrote", out_name(s),
		(long long)s->r.moment.end_offset, s->r.result.epoch_written);
}

static void say_made(const struct recover *s, struct kmeta_buffer *out)
{
	kmeta_buffer_format(out, "%s %s", s->dry_run ? "would write" : "wrote", out_name(s));
	if (s->asked.out_kind == OUT_DIRECTORY)
		kmeta_buffer_format(out, " with __cluster_metadata-0/%s", s->r.result.name);
	if (s->asked.bootstrap)
		buffer_text(out, ": bootstrap metadata for a new cluster, ");
	else
		kmeta_buffer_format(out, ": the state @%lld, epoch %d, ",
		                    (long long)s->r.moment.end_offset, s->r.result.epoch_written);
	buffer_format(out, "%s in %s", form_count(s->totals.records, "record").at,
	              form_count(s->totals.bytes, "byte").at);
	if (!s->dry_run)
		kmeta_buffer_format(out, s->no_verify || s->asked.out_kind == OUT_STREAM
		                                 ? ", not verified"
		                                 : ", read back and verified");
	kmeta_buffer_format(out, "\nholds: ");
	names_put_counts(out, s->totals.entities);
	kmeta_buffer_format(out, "%s\n", any_count(s->totals.entities) ? "" : "nothing");
}

/* Warns about references to entities that were left out. */
static void say_left_out(const struct recover *s, struct kmeta_buffer *out)
{
	if (!any_count(s->left_out))
		return;
	kmeta_buffer_format(out, "left out: ");
	names_put_counts(out, s->left_out);
	kmeta_buffer_add(out, "\n", 1);
	if (s->topics_without_partitions)
		kmeta_buffer_format(out, "warning: %lld %s no partitions\n",
		                    (long long)s->topics_without_partitions,
		                    s->topics_without_partitions == 1 ? "topic has"
		                                                      : "topics have");
	if (s->partitions_without_brokers)
		kmeta_buffer_format(out,
		                    "warning: %lld %s replicas on omitted brokers; the replicas "
		                    "will return when those brokers register\n",
		                    (long long)s->partitions_without_brokers,
		                    s->partitions_without_brokers == 1 ? "partition has"
		                                                       : "partitions have");
	if (s->configs_without_brokers)
		kmeta_buffer_format(out, "warning: configs that belong to omitted brokers: %lld\n",
		                    (long long)s->configs_without_brokers);
}

/* ---- warnings ---- */

static void say_voters(const struct recover *s, struct kmeta_buffer *out)
{
	const bool starts_quorum =
		s->asked.out_kind == OUT_DIRECTORY || s->r.voters_choice != VOTERS_KEEP;

	if (s->r.result.voters->count > 1 && starts_quorum) {
		buffer_text(out, "warning: the voters are ");
		node_set_put(out, NULL, &s->r.result.voter_ids);
		buffer_format(out, "; %zu of them must be running to elect a leader\n",
		              s->r.result.voters->count / 2 + 1);
	}
	if (s->r.voters_choice != VOTERS_KEEP && !s->r.result.is_other_cluster &&
	    recovery_changes_voters(&s->r) && s->r.result.epoch_written <= s->r.highest_epoch)
		buffer_format(out,
		              "warning: other voters may have elected a leader since epoch %d; "
		              "use --epoch %lld to stay ahead of that leader's epoch\n",
		              s->r.highest_epoch, (long long)s->r.highest_epoch + EPOCH_MARGIN);
}

static void say_release(const struct recover *s, struct kmeta_buffer *out)
{
	const char *name = kmeta_metadata_version_name(s->r.moment.level);

	if (s->r.voters_choice == VOTERS_GIVEN &&
	    s->r.moment.level < kmeta_metadata_version_find("3.9"))
		buffer_format(out,
		              "warning: a dynamic quorum needs Kafka 3.9 or later, but "
		              "metadata.version is %s; use --voters=static\n",
		              name ? name : "not set");
	if (name && !kmeta_metadata_version_is_stable(s->r.moment.level))
		buffer_format(out,
		              "warning: metadata.version %s is unstable; set "
		              "unstable.feature.versions.enable=true\n",
		              name);
	if (s->asked.level)
		buffer_text(
			out,
			"warning: the older release may be unable to read __consumer_offsets and "
			"__transaction_state, because only the metadata is downgraded\n");
}

static void say_beware(const struct recover *s, struct kmeta_buffer *out)
{
	const int64_t open = kmeta_image_open_transaction(s->r.state);
	const int64_t *entities = s->totals.entities;
	const bool is_exposed = s->asked.out_kind == OUT_STREAM || s->mode & (S_IRGRP | S_IROTH);

	if (!s->asked.bootstrap)
		say_voters(s, out);
	say_release(s, out);
	if (open >= 0)
		buffer_format(out,
		              "warning: a transaction has been open since offset %lld; its "
		              "records are not included\n",
		              (long long)open);
	if (entities[KMETA_TOKEN] && s->r.result.is_other_cluster)
		buffer_text(out, "warning: delegation tokens need the old cluster's "
		                 "delegation.token.secret.key (before 3.8: master.key)\n");
	if (is_exposed &&
	    (entities[KMETA_SCRAM] || entities[KMETA_TOKEN] || entities[KMETA_CONFIG]))
		buffer_text(out,
		            "warning: anyone who can read the output can see the credentials and "
		            "configs it contains\n");
}

/*
 * Warns about entities that the metadata.version does not support. They are lost, as in Kafka's own
 * snapshots.
 */
static void say_lost(struct recover *s, struct kmeta_buffer *out)
{
	const char *version = kmeta_metadata_version_name(s->r.moment.level);
	int64_t lost[KMETA_ENTITY_KINDS] = { 0 };

	for (size_t i = 0; i < KMETA_ENTITY_KINDS; i++)
		if (i != KMETA_VOTER && i != KMETA_ZK_MIGRATION)
			lost[i] =
				(int64_t)kmeta_image_count(s->r.state, (enum kmeta_entity_kind)i) -
				s->totals.entities[i] - s->left_out[i];
	if (!any_count(lost))
		return;
	recovery_note_loss(&s->r);
	kmeta_buffer_format(out, "lost: ");
	names_put_counts(out, lost);
	kmeta_buffer_format(out, " (not supported by metadata.version %s)\n",
	                    version ? version : "(unset)");
}

/* ---- printing ---- */

/* Prints to standard error if the snapshot goes to standard output, or despite --quiet. */
void recover_print(struct recover *s, bool is_about_loss)
{
	struct common *c = &s->common;

	if (s->format != PLAN_AS_TEXT)
		return;
	if ((!c->quiet || is_about_loss) && s->r.result.text.size) {
		progress_hide(&c->progress);
		if (s->asked.out_kind == OUT_STREAM || c->quiet)
			output_message(&c->out, kmeta_buffer_bytes(&s->r.result.text));
		else
			output_steps(&c->out, &s->r.result.text);
		output_flush(&c->out);
	}
	s->r.result.text.size = 0;
}

static void put_recover_json(const struct recover *s, struct kmeta_buffer *out)
{
	IN_JSON_LINE (out)
		IN_OBJECT (out, "summary") {
			member_text_or_null(out, "out", s->asked.out);
			member_number(out, "endOffset", s->r.moment.end_offset);
			member_number(out, "epoch", s->r.result.epoch_written);
			member_bool(out, "lost", s->r.result.has_loss);
			output_lines_as_json(out, "report", kmeta_buffer_bytes(&s->r.result.text));
			plan_put_json(out, &s->r.result.plan);
		}
}

void recover_report(struct recover *s)
{
	const bool is_written = s->asked.out_kind == OUT_DIRECTORY && s->asked.out && !s->dry_run;
	const struct place result = { .path = s->asked.out, .mode = s->mode };

	if (s->asked.keep_log) {
		say_kept(s, &s->r.result.text);
	} else {
		say_lost(s, &s->r.result.text);
		recover_print(s, true);
		s->left_out[KMETA_CONFIG] += s->r.result.configs_left_out;
		say_left_out(s, &s->r.result.text);
		say_made(s, &s->r.result.text);
	}
	say_beware(s, &s->r.result.text);
	if (is_written)
		common_offer_script(&s->common, &s->r.result.plan, s->asked.out);
	plan_set_variables(&s->r.result.plan, &s->common.configs);
	s->common.different |= s->r.result.has_loss;
	progress_hide(&s->common.progress);
	if (s->format == PLAN_AS_SCRIPT)
		plan_put_reminder(&s->r.result.text, &s->r.result.plan);
	if (s->format == PLAN_AS_JSON)
		put_recover_json(s, &s->common.out.buffer);
	else if (s->format == PLAN_AS_SCRIPT)
		common_print_script(&s->common, &s->r.result.plan,
		                    kmeta_buffer_bytes(&s->r.result.text),
		                    is_written ? &result : nullptr);
	else
		plan_put_text(&s->r.result.text, &s->r.result.plan, s->asked.verbose);
	recover_print(s, false);
}
