/* SPDX-License-Identifier: Apache-2.0 */
/* diff.c: kmeta-diff prints what changed between two states, or where two logs begin to differ. */
#include "diff/content.h"

#include "common/input/texts.h"
#include "common/output/absent.h"
#include "core/base/path.h"
#include "core/base/typed.h"
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const struct option_word diff_formats[] = {
	[DIFF_TEXT] = { "text", "default" },
	[DIFF_JSON] = { "json", "one line per change" },
	[DIFF_SH] = { "sh", "a script that applies the changes with Kafka's tools" },
	[DIFF_REASSIGNMENT] = { "reassignment", "the file for kafka-reassign-partitions" },
	{ "", NULL }
};

/* True if a comma is inside the name of a quota or principal, such as "user:a,client-id:b". */
static bool is_inside_name(const char *item, const char *comma)
{
	const char *part = comma;

	while (part > item && part[-1] != '/')
		part--;
	return strcspn(part, ":=") < strcspn(part, "/");
}

/* True if a comma is inside the value of a setting, such as "cleanup.policy=compact,delete". */
static bool is_inside_value(const char *item, const char *comma)
{
	(void)item;
	return comma[1 + strcspn(comma + 1, ",=")] != '=';
}

static void add_list_item(struct common *c, struct diff_words *words, struct kmeta_bytes text)
{
	const struct diff_word word = { .text = strndup((const char *)text.data, text.size) };

	if (!word.text || !ARRAY_APPEND(words->at, words->count, words->capacity, word))
		common_usage(c, "out of memory");
}

/* Adds the items of a list. "is_inside" tells the commas that belong to an item. */
static void add_list_items(struct common *c, struct diff_words *words, const char *list,
                           bool (*is_inside)(const char *item, const char *comma))
{
	struct kmeta_bytes left = bytes_of(list), item, more;

	/* An empty list is taken as an item, which diff_check() refuses. */
	if (!typed_item(&left, &item))
		item = bytes_of(list);
	while (typed_item(&left, &more)) {
		const char *end = (const char *)item.data + item.size;

		if (*end == ',' && is_inside((const char *)item.data, end)) {
			item.size = (size_t)(more.data - item.data) + more.size;
			continue;
		}
		add_list_item(c, words, item);
		item = more;
	}
	add_list_item(c, words, item);
}

static void release_words(struct diff_words *words)
{
	for (size_t i = 0; i < words->count; i++)
		free(words->at[i].text);
	free(words->at);
}

static void take_excluded(struct common *c, const struct command_option *option, const char *value)
{
	(void)option;
	add_list_items(c, &((struct diff *)c)->excluded, value, is_inside_name);
}

static void take_defaults(struct common *c, const struct command_option *option, const char *value)
{
	(void)option;
	add_list_items(c, &((struct diff *)c)->defaults, value, is_inside_value);
}

static const struct command_option diff_options[] = {
	{ .name = "only",
	  .argument = "KIND,...",
	  .help = "only these kinds",
	  .manual = "Compare only these entity kinds: {words}. Plurals (`topics`) and record names "
	            "(`TOPIC_RECORD`) work too, and case is ignored. `topic` includes the "
	            "replicas and configs of topics.",
	  TO_SET(struct diff, kinds),
	  .vocabulary = words_kinds,
	  .find = words_find_kind,
	  .value = "entity kind",
	  .excludes = "log" },
	{ .name = "ignore",
	  .argument = "FIELD,...",
	  .help = "ignore these fields, such as brokerEpoch or directories",
	  .manual = "Ignore differences in these fields, such as `brokerEpoch`, `partitionEpoch` "
	            "or `directories`. The fields are still shown for added and removed entities.",
	  TO_TEXT(struct diff, ignored),
	  .value = "record fields (brokerEpoch,directories)",
	  .excludes = "log" },
	{ .name = "by-name",
	  .help = "compare two clusters, ignoring IDs and leaders",
	  .manual = "Compare two clusters, matching entities by name; see [TWO CLUSTERS].",
	  TO_FLAG(struct diff, by_name),
	  .excludes = "log" },
	{ .name = "exclude",
	  .argument = "PATTERN,...",
	  .help = "with --summary, --by-name or -o sh, exclude topics or paths",
	  .manual =
	          "With --summary, --by-name, `-o sh` or `-o reassignment`, exclude the matching topics and their configs (`'__*'`), or the matching paths (`'configs/*/retention.ms'`). "
	          "On a terminal, it implies --summary. May be repeated.",
	  TO_FUNCTION(take_excluded),
	  .value = "pattern" },
	{ .name = "prefix",
	  .argument = "TEXT",
	  .help = "with --by-name, strip this prefix from topic names",
	  .manual = "With --by-name, strip this prefix from topic names on both sides, including "
	            "those in configs and ACLs. Useful for topics replicated by MirrorMaker, such "
	            "as `prod.orders`.",
	  TO_TEXT(struct diff, prefix),
	  .value = "prefix" },
	{ .name = "default",
	  .argument = "SETTING,...",
	  .help = "with --by-name, treat NAME=VALUE as unset",
	  .manual = "With --by-name, treat a config as unset if it has this value (for example, "
	            "`cleanup.policy=delete`). The log does not record the brokers' defaults. May "
	            "be repeated.",
	  TO_FUNCTION(take_defaults),
	  .value = "config name and value" },
	{ .name = "log",
	  .group = GROUP_READING,
	  .help = "find the batch at which two logs diverge",
	  .manual = "Compare the logs batch by batch instead of comparing states; see [LOGS].",
	  TO_FLAG(struct diff, log) },
	{ .name = "from-log",
	  .group = GROUP_READING,
	  .help = "ignore snapshots, and replay the log segments",
	  .manual = "Replay only the log segments. If the log does not start at offset 0, replay "
	            "begins at the oldest snapshot at or after the log start offset.",
	  TO_FLAG(struct diff, load.from_log),
	  .excludes = "log" },
	{ .name = "partial",
	  .group = GROUP_READING,
	  .help = "accept states with unknown values",
	  .manual =
	          "Also list the changes that depend on unknown values, which are marked, and accept "
	          "a log that starts after offset 0 and has no snapshot.",
	  TO_FLAG(struct diff, load.partial),
	  .excludes = "log" },
	OUTPUT_OPTION(struct diff, format, diff_formats, "OUTPUT"),
	{ .letter = 'n',
	  .name = "limit",
	  .argument = "N",
	  .group = GROUP_OUTPUT,
	  .help = "print at most N changes",
	  .manual = "Print at most *N* changes; the number omitted is reported on standard "
	            "error. The exit status and `--stat` cover all changes.",
	  TO_NUMBER(struct diff, limit, 0, 0),
	  .value = "number of changes",
	  .excludes = "log" },
	{ .name = "summary",
	  .group = GROUP_OUTPUT,
	  .help = "one line per operation (the default on a terminal)",
	  .manual = "Group the changes by name; see [SUMMARY]. This is the default on a terminal.",
	  TO_FLAG(struct diff, wants_summary),
	  .excludes = "log" },
	{ .name = "name-only",
	  .group = GROUP_OUTPUT,
	  .help = "print only the changed paths",
	  .manual = "Print only the changed paths.",
	  TO_FLAG(struct diff, name_only),
	  .excludes = "log" },
	{ .name = "stat",
	  .group = GROUP_OUTPUT,
	  .help = "print only the number of changes of each kind",
	  .manual = "Print only how many entities of each kind were added, removed and changed, "
	            "and how many partitions differ only in epochs or order.",
	  TO_FLAG(struct diff, stat),
	  .excludes = "log" },
	{ .letter = 'v',
	  .name = "verbose",
	  .group = GROUP_OUTPUT,
	  .help = "list every change",
	  .manual = "List every change. With `--summary`, changes are listed under each summary "
	            "line, and `--limit` applies to each line.",
	  TO_FLAG(struct diff, verbose) },
	ACCEPT_UNKNOWN_OPTION,
};

static const struct option_text diff_texts[] = {
	{ "quiet", "print only errors, --stat, a script or a reassignment",
	  "Print only errors, and set the exit status. `--stat`, a script and a reassignment are still "
	  "printed." },
	{ NULL, NULL, NULL }
};

static const struct command_operand diff_operands[] = {
	{ .title = "segment, snapshot or directory" },
	{ .title = "segment, snapshot or directory", .many = true },
	{ .title = NULL }
};

/* A directory by itself is compared with its newest snapshot. */
static void start_at_snapshot(struct diff *d)
{
	const struct kmeta_point end = { .kind = KMETA_POINT_END };
	struct common *c = &d->common;

	if (d->log || diff_alters(d) || c->inputs->point || !c->inputs->extent.is_directory ||
	    !input_end(c->inputs))
		common_usage(c, "%s", c->command->missing);
	if (extent_checkpoint(&c->inputs->extent, end).offset < 0)
		common_usage(c,
		             "%s has no snapshot to compare with; use --since=start, or specify a "
		             "second input",
		             c->inputs->name);
	c->since = "snapshot";
}

/* A script changes a cluster, so it takes each name only as it was typed, and changes no other topic's ACLs. */
static void prepare_diff_filter(struct diff *d)
{
	if (diff_alters(d) || d->by_name || (d->kinds && !(d->kinds >> KMETA_PARTITION & 1))) {
		filters_prepare(&d->common);
		d->common.filter->omits_shared_acls = d->format == DIFF_SH;
		return;
	}
	filters_prepare_partitions(&d->common);
	FOR_EACH_IN (struct diff_word, word, &d->excluded)
		filters_respell_partition(&d->common, word->text);
}

static void check_altering_options(struct diff *d)
{
	struct common *c = &d->common;
	const char *format = diff_formats[d->format].word;

	if (c->inputs_count > 2)
		common_usage(c, "-o %s expects 2 inputs, got %zu", format, c->inputs_count);
	if (d->wants_summary || d->name_only)
		common_usage(c, "--%s cannot be combined with -o %s",
		             d->name_only ? "name-only" : "summary", format);
	if (d->log || d->stat || d->ignored || d->prefix || d->limit >= 0)
		common_usage(c,
		             "-o %s cannot be combined with --log, --stat, --ignore, --prefix or "
		             "--limit. To narrow the %s or --exclude",
		             format,
		             d->format == DIFF_SH ? "script, use --only" : "file, use --topic");
	if (d->format == DIFF_SH)
		return;
	if (d->by_name)
		common_usage(c, "-o reassignment cannot be combined with --by-name, which does not "
		                "compare replicas");
	if (d->kinds && !(d->kinds & (1U << KMETA_TOPIC | 1U << KMETA_PARTITION)))
		common_usage(c, "-o reassignment moves partitions, which --only leaves out");
}

/* Without output, no pager is needed. */
static void diff_check(struct common *c)
{
	struct diff *d = (struct diff *)c;

	prepare_diff_filter(d);
	if (d->format == DIFF_SH)
		texts_refuse_hidden(c, "script");
	if (d->log && (c->since || c->terms.count))
		common_usage(c,
		             "--log compares whole batches and supports no filter except --until");
	if (d->by_name && c->filter->brokers.count)
		common_usage(c,
		             "--broker cannot be combined with --by-name, which does not compare "
		             "brokers");
	for (enum kmeta_entity_kind kind = 0; d->by_name && kind < KMETA_ENTITY_KINDS; kind++)
		if (d->kinds >> kind & 1 && !content_has_kind(kind))
			common_usage(
				c,
				"--by-name does not compare the kind %s; omit it from --only, or omit --by-name",
				kmeta_entity_kind_name(kind));
	if (c->inputs_count > 1 && c->since)
		common_usage(c, "--since compares two points in the same log, so it requires "
		                "exactly one input");
	if (c->inputs_count == 1 && !c->since && !c->until)
		start_at_snapshot(d);
	if (diff_alters(d))
		check_altering_options(d);
	if (c->inputs_count > 2 && d->log)
		common_usage(c, "--log expects 2 inputs, got %zu", c->inputs_count);
	d->wants_summary |= d->excluded.count && !d->by_name && !d->stat && !d->log &&
	                    !diff_alters(d) && isatty(STDOUT_FILENO);
	if (d->wants_summary && d->stat)
		common_usage(c, "--summary cannot be combined with --stat");
	if (d->name_only && (d->stat || d->format != DIFF_TEXT))
		common_usage(c, "--name-only cannot be combined with --stat or --json");
	if (!d->by_name && ((d->excluded.count && !diff_alters(d) && !d->wants_summary) ||
	                    d->prefix || d->defaults.count))
		common_usage(c,
		             "--prefix and --default require --by-name; --exclude requires "
		             "--by-name, --summary, -o sh or -o reassignment. To exclude topics in "
		             "other modes, use --not-topic");
	for (size_t i = 0; i < d->excluded.count; i++)
		absent_check_word(c, d->excluded.at[i].text);
	for (size_t i = 0; i < d->defaults.count; i++)
		if (!strchr(d->defaults.at[i].text, '='))
			common_usage(c, "--default: expected NAME=VALUE, got '%s'",
			             d->defaults.at[i].text);
	c->no_pager |= c->quiet && !d->stat;
	d->printer = common_allocated(c, kmeta_printer_new(KMETA_LINE_TEXT, c->flags));
}

static enum kmeta_status diff_run(struct common *c, struct kmeta_finding *why)
{
	struct diff *d = (struct diff *)c;

	if (!d->by_name)
		absent_check_fields(c, "ignore", d->ignored);
	d->load.size = sizeof(d->load);
	d->load.dialect = c->dialect;
	d->load.report = common_report;
	d->load.progress = common_progress;
	d->load.context = c;
	d->load.flags = KMETA_LOAD_REWIND;
	d->load.walk_flags = KMETA_WALK_NEWEST;
	if (diff_choose_sides(d, why) != KMETA_OK)
		return KMETA_FAILED;
	return d->log ? diff_logs(d, why) : diff_series(d, why);
}

static bool name_one_path(const char *a, const char *b)
{
	return a && b &&
	       bytes_equal(bytes_at(a, input_path_size(a)), bytes_at(b, input_path_size(b)));
}

static struct host_needs diff_needs(const struct common *c)
{
	const struct diff *d = (const struct diff *)c;
	bool rereads = c->typed_count == 1 || d->load.partial;

	for (size_t i = 1; i < c->typed_count; i++)
		rereads |= name_one_path(c->typed[0], c->typed[i]) ||
		           name_one_path(c->typed[i - 1], c->typed[i]);
	return (struct host_needs){ .is_about_end = !d->log && !d->load.from_log,
		                    .rereads = rereads };
}

static unsigned diff_joins(const struct common *c)
{
	return ((const struct diff *)c)->log ? 0 : FILES_WHOLE | FILES_STATE;
}

static const struct command diff_command = {
	.name = "kmeta-diff",
	.synopsis = "[options] INPUT[@POINT] [INPUT[@POINT]...]",
	.about = "Compares two snapshots, points in time, nodes or clusters.\n\n"
		 "It lists what was added (+), removed (-) and changed (~) from the first state "
		 "to the second. With more than two snapshots, each is compared with the next. "
		 "To undo a change, use -o sh and put the later point first. For example, "
		 "DIR@726 DIR@725 reverts the record at offset 725. kmeta prints the script for "
		 "you to review, and never runs it.",
	.examples = "  kmeta diff A.checkpoint B.checkpoint    # two snapshot files\n"
		    "  kmeta diff DIR                          # changes since the last snapshot\n"
		    "  kmeta diff -o sh DIR@726 DIR@725        # a script that undoes offset 725\n",
	.common_options = " since topic only by-name output summary verbose ",
	.notes = "The exit status is 0 if the states are equal, 1 if they differ, and 2 if a "
		 "state could not be read or determined.",
	.own_group = "Which changes",
	COMMAND_OPTIONS(diff_options),
	.texts = diff_texts,
	.operands = diff_operands,
	.takes = TAKES_ONE_LOG,
	.filters = FILTERS_OF_CHANGES,
	.least = 1,
	.missing = "specify two states (such as two snapshot files, 'DIR@snapshot-1 "
		   "DIR@snapshot' or 'DIR@1500 DIR'), or one input with --since",
	.check = diff_check,
	.is_about_state = true,
	.needs = diff_needs,
	.joins_with = diff_joins,
	.shows_state = true,
	.compares_states = true,
	.run = diff_run,
};

int main(int argc, char **argv)
{
	struct diff d = { .common.command = &diff_command, .limit = -1 };
	const int status = common_main(&d.common, argc, argv);

	kmeta_printer_free(d.printer);
	input_release(&d.earlier);
	release_words(&d.excluded);
	release_words(&d.defaults);
	kmeta_image_free(d.images[0]);
	kmeta_image_free(d.images[1]);
	return status;
}
