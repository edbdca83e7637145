/* SPDX-License-Identifier: Apache-2.0 */
/* recover.c: kmeta-recover writes a state with which Kafka starts, and prints how to install it. */
#include "recover/recover.h"

#include <string.h>
#include <unistd.h>

#include "common/merging.h"

/* ---- options ---- */

static const struct option_word recover_formats[] =
	PLAN_FORMATS("the report and steps as one object");

static const struct command_option recover_options[] = {
	{ .name = "out",
	  .argument = "PATH",
	  .help = "the new directory, or FILE.checkpoint, or - for standard output",
	  .manual = "Where to write: a new directory, a new file if the name ends in "
	            "`.checkpoint`, or `-` for standard output. The path must not already exist. "
	            "Required, except with `--dry-run`, which assumes a directory by default.",
	  TO_TEXT(struct recover, asked.out),
	  .value = "new directory or file" },
	{ .name = "voters",
	  .argument = "VOTER,...",
	  .help = "the new voters: keep (default), static, ID,... or ID@DIRECTORYID@HOST:PORT,...",
	  .manual = "The new voter set. `keep` (the default) keeps the current voters. `static` "
	            "writes no voters, so `controller.quorum.voters` applies. Otherwise, list the "
	            "voters by node ID or as *ID*@*DIRECTORYID*@*HOST*:*PORT*. See [VOTERS].",
	  TO_TEXT(struct recover, voters_text),
	  .value = "keep, static, or voters" },
	{ .name = "epoch",
	  .argument = "N",
	  .help = "the epoch to write (default: last epoch, plus 100 for a recovery)",
	  .manual = "The epoch to write. It must not be lower than the last batch's epoch. The "
	            "next leader will use a higher epoch. See [EPOCHS] for the default.",
	  TO_NUMBER(struct recover, asked.epoch, 0, INT32_MAX - 1),
	  .value = "epoch" },
	{ .name = "node-id",
	  .argument = "N",
	  .help = "the node.id to write (default: same as the input)",
	  .manual = "The `node.id` for the new `meta.properties`. Defaults to the input's value.",
	  TO_NUMBER(struct recover, asked.node_id, 0, INT32_MAX),
	  .value = "node ID" },
	{ .name = "cluster-id",
	  .argument = "ID",
	  .help = "the cluster.id to write (default: same as the input)",
	  .manual =
	          "The `cluster.id` for the new `meta.properties`. Defaults to the input's value.",
	  TO_TEXT(struct recover, asked.cluster_id),
	  .value = "cluster ID" },
	{ .name = "directory-id",
	  .argument = "ID",
	  .help = "the directory.id to write (default: same as the input)",
	  .manual = "The 22-character `directory.id` for the new `meta.properties`. Defaults to "
	            "the input's value or, if that is missing, the ID in the node's voter entry.",
	  TO_TEXT(struct recover, asked.directory_id),
	  .value = "log directory ID" },
	{ .name = "only",
	  .argument = "KIND,...",
	  .help = "write only these kinds of entities",
	  .manual = "Write only these entity kinds: {words}. Plurals and record names are also "
	            "accepted. See `kmeta help recovery`.",
	  TO_SET(struct recover, only),
	  .vocabulary = words_kinds,
	  .find = words_find_kind,
	  .value = "entity kind",
	  .excludes = "ignore" },
	{ .name = "ignore",
	  .argument = "WHAT,...",
	  .help = "omit entity kinds or single entities (e.g. controllers/8)",
	  .manual = "Omit these entity kinds, or individual entities by path. "
	            "See `kmeta help recovery`.",
	  TO_FUNCTION(recover_take_ignored),
	  .is_list = true,
	  .vocabulary = words_kinds,
	  .find = words_find_kind,
	  .value = "entity kind" },
	{ .name = "metadata-version",
	  .argument = "RELEASE",
	  .help = "rewrite the state for an older release, such as 3.9",
	  .manual = "Rewrite the state for an older release, such as `3.9`, or for a "
	            "metadata.version level, such as `3.9-IV0` or `21`. See `kmeta help recovery`.",
	  TO_TEXT(struct recover, level_text),
	  .value = "release or level" },
	{ .name = "keep-brokers",
	  .argument = "ID,...",
	  .help = "keep only these brokers in the replica assignments",
	  .manual = "Keep only these brokers. See `kmeta help recovery`.",
	  TO_TEXT(struct recover, kept_text),
	  .value = "broker IDs" },
	{ .name = "bootstrap",
	  .argument = "DIR",
	  .help = "write a bootstrap.checkpoint with the existing users, ACLs and quotas",
	  .manual = "Write the `bootstrap.checkpoint` for this newly formatted controller, with "
	            "the users, ACLs and quotas from the input. See `kmeta help recovery`.",
	  TO_TEXT(struct recover, asked.bootstrap),
	  .value = "formatted directory" },
	{ .name = "keep-log",
	  .help = "copy the log as is and append the new voters",
	  .manual = "Copy the log and snapshots byte for byte, and append a leader change with "
	            "the new voters at a higher epoch. This preserves the history and any data "
	            "written by a newer release or another distribution. Without this option, a "
	            "log that contains such data requires --force, and the unrecognized data is "
	            "lost.",
	  TO_FLAG(struct recover, asked.keep_log) },
	{ .name = "topics",
	  .argument = "TOPIC,...",
	  .help = "restore these topics from their partition directories (NAME:N also sets the "
	          "partition count)",
	  .manual = "Restore these topics from their partition directories, even if the log "
	            "shows that they were deleted. If several topics have had the same name, "
	            "specify the topic ID. Append the partition count, as in `orders:12`, if the "
	            "highest-numbered partitions may be missing on disk. See [FOLLOWING THE "
	            "DISKS].",
	  TO_TEXT(struct recover, asked.topics),
	  .value = "topic names" },
	{ .name = "exact",
	  .help = "write the state unchanged, even if the partition data is newer",
	  .manual = "Write the state unchanged, and report the risks. Only if a backup gets new "
	            "voters is the next producer ID raised. By default, a recovery updates "
	            "leaders, epochs and topics to match the partitions on disk. See [FOLLOWING "
	            "THE DISKS].",
	  TO_FLAG(struct recover, asked.exact),
	  .excludes = "topics" },
	{ .name = "no-hold",
	  .help = "do not suspend retention and compaction for topics whose configs may be outdated",
	  .manual = "Write topic configs unchanged. Outdated or guessed configs may cause Kafka "
	            "to delete records on first startup. See `kmeta help recovery`.",
	  TO_FLAG(struct recover, asked.no_hold) },
	{ .name = "tiered",
	  .argument = "TOPIC,...",
	  .help = "treat these topics as using tiered storage",
	  .manual = "Write `remote.storage.enable=true` for these topics, regardless of what is on "
	            "disk. See `kmeta help recovery`.",
	  TO_TEXT(struct recover, asked.tiered),
	  .value = "topic names" },
	{ .name = "not-tiered",
	  .argument = "TOPIC,...",
	  .help = "treat these topics as not using tiered storage",
	  .manual = "Do not treat these topics as tiered, even if their old segments are missing.",
	  TO_TEXT(struct recover, asked.not_tiered),
	  .value = "topic names" },
	{ .name = "users-of",
	  .argument = "DIR",
	  .help = "add the SCRAM users from this freshly formatted directory",
	  .manual = "Add the SCRAM users that `kafka-storage.sh format --add-scram` wrote to "
	            "this scratch directory or `bootstrap.checkpoint` file. Brokers that "
	            "authenticate with SCRAM need their credentials to exist on first startup.",
	  TO_TEXT(struct recover, asked.users_of),
	  .value = "formatted directory" },
	{ .name = "force",
	  .help = "write even if no leader could be elected or records would be lost",
	  .manual = "Override the safety checks. Without this option, nothing is written in any "
	            "of these cases: no node could be elected leader; `--epoch` is not above "
	            "every epoch found on disk; acknowledged records could be lost on startup; a "
	            "topic name is ambiguous; unrecognized records would be lost; or an older "
	            "release would ignore a DENY ACL.",
	  TO_FLAG(struct recover, asked.force) },
	CONFIG_OPTION,
	{ .name = "from-log",
	  .group = GROUP_READING,
	  .help = "ignore snapshots, and replay the log segments",
	  .manual = "Replay only the log segments; ignore snapshots.",
	  TO_FLAG(struct recover, asked.load.from_log) },
	{ .name = "log-of",
	  .argument = "INPUT",
	  .group = GROUP_READING,
	  .help = "use this input's log if the logs have diverged",
	  .manual = "Use this input's metadata log if the logs have diverged or share no "
	            "history. The other inputs' partitions are still used.",
	  TO_TEXT(struct recover, asked.log_of),
	  .value = "directory" },
	{ .name = "past-holes",
	  .group = GROUP_READING,
	  .help = "also replay the valid records after a corrupt range",
	  .manual = "If there is a gap that no input can fill, replay all valid records before "
	            "and after it, and reconstruct the rest from the partition directories. See "
	            "[FOLLOWING THE DISKS].",
	  TO_FLAG(struct recover, asked.past_holes),
	  .excludes = "keep-log" },
	{ .name = "skip-checksums",
	  .group = GROUP_READING,
	  .help = "do not verify each partition's last segment",
	  .manual = "Do not verify each partition's last segment, or the other segments that a "
	            "broker checks after a crash. The partitions are reported as not checked, "
	            "and a corrupt replica may be elected. See [FOLLOWING THE DISKS].",
	  TO_FLAG(struct recover, asked.skips_checksums) },
	OUTPUT_OPTION(struct recover, format, recover_formats, "STEPS"),
	{ .letter = 'v',
	  .name = "verbose",
	  .group = GROUP_OUTPUT,
	  .help = "do not shorten lists of names and commands",
	  .manual = "Print lists of names and commands in full. JSON output is never truncated.",
	  TO_FLAG(struct recover, asked.verbose) },
	WRITING_OPTIONS(struct recover),
};

static const struct option_text recover_texts[] = {
	{ "show-secrets", "accepted and ignored",
	  "Ignored: credentials are always written to the output, and never printed." },
	{ "quiet", NULL, "Print only errors, plus the report if it names a loss or a risk." },
	{ NULL, NULL, NULL }
};

/* If --out has the name of a checkpoint, the output is this file and not a directory. */
static enum out_kind out_kind_of(struct recover *s)
{
	int64_t end_offset;

	if (!strcmp(s->asked.out, "-"))
		return OUT_STREAM;
	if (kmeta_file_named(s->asked.out, &end_offset) != KMETA_NAMED_CHECKPOINT)
		return OUT_DIRECTORY;
	if (strcmp(strrchr(s->asked.out, '.'), ".checkpoint") != 0)
		common_usage(&s->common,
		             "--out: '%s' has a compression suffix, but the output is not "
		             "compressed",
		             s->asked.out);
	return OUT_FILE;
}

static void recover_check_properties(const struct recover *s)
{
	uint8_t id[16];

	if (s->asked.out_kind != OUT_DIRECTORY &&
	    (s->asked.node_id >= 0 || s->asked.cluster_id || s->asked.directory_id))
		common_usage(&s->common, "--node-id, --cluster-id and --directory-id apply to "
		                         "meta.properties and require an output directory");
	if (s->asked.directory_id && !kmeta_uuid_parse(s->asked.directory_id, id))
		common_usage(&s->common, "--directory-id: expected a 22-character ID, got '%s'",
		             s->asked.directory_id);
	if (s->asked.cluster_id &&
	    (!*s->asked.cluster_id || strpbrk(s->asked.cluster_id, "\r\n") ||
	     strlen(s->asked.cluster_id) >= sizeof(s->r.result.node.cluster_id)))
		common_usage(&s->common, "--cluster-id: invalid cluster ID '%s'",
		             s->asked.cluster_id);
}

static void recover_check_rewrites(struct recover *s)
{
	s->asked.level = s->level_text ? kmeta_metadata_version_find(s->level_text) : 0;
	if (s->level_text && !s->asked.level)
		common_usage(&s->common,
		             "--metadata-version: expected a release (3.3 or later) or a feature "
		             "level, such as 3.9, 3.9-IV0 or 21; got '%s'",
		             s->level_text);
	if (s->asked.topics && !recovery_are_topics(s->asked.topics))
		common_usage(&s->common,
		             "--topics: expected names such as 'orders,payments:12', got '%s'",
		             s->asked.topics);
	if (s->kept_text && !node_set_parse(&s->asked.kept, s->kept_text))
		common_usage(&s->common,
		             "--keep-brokers: expected broker IDs such as '1,4', got '%s'",
		             s->kept_text);
	if (s->asked.bootstrap &&
	    (s->voters_text || s->asked.epoch >= 0 || s->asked.level || s->kept_text))
		common_usage(
			&s->common,
			"--bootstrap cannot be combined with --voters, --epoch, --metadata-version or --keep-brokers");
	if (s->asked.keep_log && (s->asked.out_kind != OUT_DIRECTORY || s->only || s->ignored ||
	                          s->asked.left_out_paths.size || s->asked.level || s->kept_text))
		common_usage(
			&s->common,
			"--keep-log requires an output directory, and can change only the voters "
			"and epoch");
	if (s->asked.bootstrap && s->asked.out_kind == OUT_DIRECTORY)
		common_usage(&s->common,
		             "--bootstrap writes one file: use --out=bootstrap.checkpoint");
}

static void recover_check(struct common *c)
{
	struct recover *s = (struct recover *)c;
	struct kmeta_finding why;

	c->no_pager = true;
	s->asked.verbose |= s->format == PLAN_AS_JSON;
	c->address = c->inputs_count == 1 ? c->inputs->address : NULL;
	if (s->asked.out ? !*s->asked.out : !s->dry_run)
		common_usage(c,
		             "--out is required: specify a new directory, a .checkpoint file, or "
		             "- for standard output");
	s->asked.out_kind = s->asked.out         ? out_kind_of(s)
	                    : s->asked.bootstrap ? OUT_FILE
	                                         : OUT_DIRECTORY;
	if (s->asked.out_kind == OUT_STREAM && !s->dry_run && isatty(STDOUT_FILENO))
		common_usage(c, "refusing to write a binary snapshot to a terminal: redirect the "
		                "output to a file or a pipe");
	if (s->format != PLAN_AS_TEXT && s->asked.out_kind == OUT_STREAM)
		common_usage(c, "-o cannot be combined with --out=-, which writes the snapshot to "
		                "standard output");
	if (s->format == PLAN_AS_SCRIPT && s->asked.out_kind == OUT_FILE && !s->asked.bootstrap)
		common_usage(c, "-o sh requires an output directory: use --out=DIR");
	common_require_all_directories(c);
	s->mode = place_parse_mode(c, s->mode_text);
	recover_check_properties(s);
	recover_check_rewrites(s);
	recover_take_kinds(s);
	if (recovery_take_voters(&s->r, s->voters_text, &why) != KMETA_OK)
		common_usage(c, "%s", why.message);
}

/* ---- the command ---- */

/* Finds mistakes before a replay, which may take long. */
static enum kmeta_status check_paths(struct recover *s, struct kmeta_finding *why)
{
	struct place place = { .path = s->asked.out };
	enum kmeta_status status =
		s->asked.out_kind == OUT_STREAM ? KMETA_OK : place_check(&place, why);

	if (status == KMETA_OK)
		status = recover_open(s, why);
	for (size_t i = 0;
	     i < s->r.disks.count && status == KMETA_OK && s->asked.out_kind == OUT_DIRECTORY; i++)
		status = place_check_outside(&place, s->common.paths[i], why);
	place_close(&place);
	/* If there is no log, loading reports the real problem. */
	if (status == KMETA_OK && input_end(s->common.inputs))
		status = recovery_check_node(&s->r, why);
	return status;
}

/* A directory is meant to replace the log. With a point, the user has chosen an earlier end. */
static void say_omitted_end(struct recover *s)
{
	struct kmeta_finding loss;

	if (s->asked.out_kind != OUT_DIRECTORY || s->common.until ||
	    !common_loses_end(&s->common, &loss))
		return;
	recovery_note_loss(&s->r);
	buffer_format(&s->r.result.text, "lost: %s\n", loss.message);
	if (s->format == PLAN_AS_SCRIPT)
		common_say(&s->common, &loss);
}

static enum kmeta_status recover_run(struct common *c, struct kmeta_finding *why)
{
	struct recover *s = (struct recover *)c;

	if (check_paths(s, why) != KMETA_OK || recovery_load(&s->r, why) != KMETA_OK ||
	    recover_check_understood(s, why) != KMETA_OK || recovery_decide(&s->r, why) != KMETA_OK)
		return KMETA_FAILED;
	say_omitted_end(s);
	recover_print(s, s->r.result.has_loss || s->r.result.has_warning);
	if (c->out.failed)
		return common_fault(why, KMETA_CANNOT_WRITE, s->asked.out,
		                    "cannot write the output; no files were created");
	if (recover_write(s, why) != KMETA_OK) {
		/* It is trouble also if the reader of the messages has gone. */
		c->trouble |= s->asked.out_kind != OUT_STREAM;
		return KMETA_FAILED;
	}
	recover_report(s);
	return s->r.result.text.failed ? finding_memory(why) : KMETA_OK;
}

static const struct command recover_command = {
	.name = "kmeta-recover",
	.synopsis = "[options] --out=PATH INPUT[@POINT]...",
	.about = "Rebuilds a lost quorum, or restores a backup or an earlier state. It writes a "
		 "new log directory and prints the installation steps; no input is changed.\n\n"
		 "Run it on the log directories of all surviving controllers and brokers. kmeta "
		 "picks the most up-to-date metadata log, writes its state as a snapshot, and "
		 "reports what is kept and lost. It uses the partition directories to choose "
		 "leaders, and to restore topics missing from the log. Read kmeta help recovery "
		 "first.",
	.examples =
		"  kmeta recover --dry-run --voters=1 node-1 node-11  # preview, with one voter\n"
		"  kmeta recover --voters=1,2,3 --out=new node-*      # rebuild the quorum\n"
		"  kmeta recover --out=earlier node-2@700 node-11     # go back to offset 700\n",
	.common_options = " out voters keep-brokers output dry-run ",
	.notes =
		"The exit status is 0 on success, 1 if the result was written but something is lost or at risk, and 2 if nothing was written.",
	.own_group = "What to write",
	COMMAND_OPTIONS(recover_options),
	.texts = recover_texts,
	.operands = common_operands,
	.takes = TAKES_DISKS,
	.writes_records = true,
	.drops_unknown = true,
	.prints_plan = true,
	.least = 1,
	.missing = "specify one or more directories, snapshots or segments",
	.check = recover_check,
	.joins = FILES_WHOLE | FILES_ONLY_SEGMENT,
	.shows_state = true,
	.run = recover_run,
};

int main(int argc, char **argv)
{
	struct recover s = { .common.command = &recover_command,
		             .asked = { .epoch = -1, .node_id = -1 },
		             .r = { .asked = &s.asked,
		                    .result.node = { .id = -1, .leader_epoch = -1 } } };
	const int status = common_main(&s.common, argc, argv);

	recovery_release(&s.r);
	recovery_question_release(&s.asked);
	return status;
}
