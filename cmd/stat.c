/* SPDX-License-Identifier: Apache-2.0 */
/* stat.c: kmeta-stat prints what fills a log. */
#include <stdio.h>

#include "cluster/stat/stat.h"
#include "common.h"
#include "common/output/absent.h"
#include "common/output/stats.h"
#include "core/base/quote.h"
#include "core/log/source.h"
#include "core/print/json_writer.h"
#include "core/select/filter.h"

enum stat_format { STAT_TEXT, STAT_JSON };

enum { DEFAULT_TOP = 10, DEFAULT_WIDTH = 80 };

struct stat_command {
	struct common common;
	enum stat_format format;
	size_t top;      /* SIZE_MAX: not given */
	size_t width;    /* of the terminal, in columns */
	size_t sections; /* printed so far, one for each address */
	const struct kmeta_stats *stats;
};

static const struct option_word stat_formats[] = { [STAT_TEXT] = { "text", "default" },
	                                           [STAT_JSON] = { "json", "one line per input" },
	                                           { "", NULL } };

static const struct command_option stat_options[] = {
	{ .letter = 'o',
	  .name = "output",
	  .argument = "FORMAT",
	  .group = GROUP_OUTPUT,
	  .help = "output format",
	  .manual = "The format: {words}.",
	  TO_WORD(struct stat_command, format),
	  .words = stat_formats,
	  .value = "format" },
	{ .name = "top",
	  .argument = "N",
	  .group = GROUP_OUTPUT,
	  .help = "list the top N topics and brokers (text: 10)",
	  .manual =
	          "Print the top *N* topics and brokers. The default is 10 in text, and all in JSON.",
	  TO_NUMBER(struct stat_command, top, 0, 0),
	  .value = "number of topics and brokers" },
	SCHEMAS_OPTION,
	ACCEPT_UNKNOWN_OPTION,
};

/* ---- JSON ---- */

static void put_json_rankings(struct kmeta_buffer *out, const struct kmeta_stats *s, size_t top)
{
	const struct space *space = stat_space(s);

	IN_ARRAY (out, "types")
		for (size_t i = 0; i < space->types_count; i++)
			IN_OBJECT (out, NULL) {
				const struct kmeta_schema *schema = space->types[i].schema;

				member_text_or_null(out, "type", schema ? schema->name : NULL);
				member_number_or_null(out, "version",
				                      schema ? schema->version : -1);
				member_number(out, "records", space->types[i].share.count.records);
				member_number(out, "bytes", space->types[i].share.count.bytes);
			}
	IN_ARRAY (out, "topics")
		for (size_t i = 0; i < space->topics_count && i < top; i++)
			IN_OBJECT (out, NULL) {
				kmeta_topic_json(member_key(out, "topic"),
				                 &space->topics[i]->topic);
				member_number(out, "records",
				              space->topics[i]->share.count.records);
				member_number(out, "bytes", space->topics[i]->share.count.bytes);
			}
	IN_ARRAY (out, "brokers")
		for (size_t i = 0; i < s->brokers_count && i < top; i++)
			IN_OBJECT (out, NULL) {
				member_number(out, "broker", s->brokers[i].broker);
				member_number(out, "registrations", s->brokers[i].registrations);
				member_number(out, "changes", s->brokers[i].changes);
				member_number(out, "leaderships", s->brokers[i].leaderships);
			}
}

static void put_json_lists(struct kmeta_buffer *out, const struct kmeta_stats *s)
{
	IN_ARRAY (out, "checkpoints")
		for (size_t i = 0; i < s->checkpoints_count; i++)
			IN_OBJECT (out, NULL) {
				member_number(out, "endOffset", s->checkpoints[i].end_offset);
				member_number(out, "epoch", s->checkpoints[i].epoch);
				member_number(out, "bytes", s->checkpoints[i].bytes);
			}
	IN_ARRAY (out, "batchSizes")
		for (size_t i = 0; i < KMETA_STAT_SIZES; i++)
			if (s->batch_sizes[i])
				IN_OBJECT (out, NULL) {
					member_number(out, "from", INT64_C(1) << i);
					member_number(out, "batches", s->batch_sizes[i]);
				}
	IN_ARRAY (out, "times")
		for (size_t i = 0; i < KMETA_STAT_TIMES; i++)
			if (s->times[i].records)
				IN_OBJECT (out, NULL) {
					member_number(out, "from",
					              s->time_start + (int64_t)i * s->time_width);
					member_number(out, "records", s->times[i].records);
					member_number(out, "bytes", s->times[i].bytes);
				}
}

static void put_json_migration(struct kmeta_buffer *out, const struct kmeta_stats *s)
{
	if (s->migration_state < 0)
		return;
	IN_OBJECT (out, "zkMigration") {
		member_text(out, "state", stats_migration(s->migration_state));
		member_number(out, "offset", s->migration_offset);
		member_number(out, "timestamp", s->migration_time);
		if (stat_knows_nodes(s)) {
			member_count(out, "migratingBrokers", s->migrating_brokers_count);
			member_ids(out, "migratingBrokerIds", s->migrating_brokers,
			           s->migrating_brokers_count);
			member_ids(out, "unreadyControllerIds", s->unready_controllers,
			           s->unready_controllers_count);
		} else {
			member_null(out, "migratingBrokers");
			member_null(out, "migratingBrokerIds");
			member_null(out, "unreadyControllerIds");
		}
	}
}

static void put_json(struct stat_command *c)
{
	const struct kmeta_stats *s = c->stats;
	const bool any = s->lowest_release <= s->highest_release;
	const bool has_highest = any && kmeta_release_name(s->highest_release + 1);
	struct kmeta_buffer *out = &c->common.out.buffer;

	IN_JSON_LINE (out) {
		member_text(out, "address", c->common.address);
		member_number(out, "files", s->files);
		member_number(out, "bytes", s->bytes);
		member_number(out, "batches", s->batches);
		member_number(out, "compressedBatches", s->compressed_batches);
		member_number(out, "records", s->records);
		member_number(out, "controlRecords", s->control_records);
		member_number(out, "firstOffset", s->first_offset);
		member_number(out, "lastOffset", s->last_offset);
		member_number(out, "firstTimestamp", s->first_time);
		member_number(out, "lastTimestamp", s->last_time);
		member_number(out, "firstEpoch", s->first_epoch);
		member_number(out, "lastEpoch", s->last_epoch);
		member_number(out, "leaderChanges", s->leader_changes);
		member_number_or_null(out, "metadataVersion",
		                      stat_knows_level(s) ? s->metadata_version : -1);
		member_text_or_null(out, "lowestRelease",
		                    any ? kmeta_release_name(s->lowest_release) : NULL);
		member_text_or_null(out, "highestRelease",
		                    has_highest ? kmeta_release_name(s->highest_release) : NULL);
		member_number(out, "lowestMetadataVersion", s->lowest_level);
		member_number(out, "openTransaction", s->open_transaction);
		member_number(out, "largestBatch", s->largest_batch);
		member_number(out, "timeWidth", s->time_width);
		member_if_true(out, "needsUnstable", s->needs_unstable);
		put_json_migration(out, s);
		put_json_rankings(out, s, c->top);
		put_json_lists(out, s);
	}
}

/* ---- the command line ---- */

/*
 * A finding sets the exit status to 2, since some records were not counted. Snapshots and the records
 * before the range only tell names, leaders and releases.
 */
static bool stat_report(void *context, const struct kmeta_finding *finding)
{
	struct common *c = context;
	const bool is_outside =
		finding->code == KMETA_UNUSABLE_CHECKPOINT || finding->code == KMETA_RECORDED_GAP ||
		(source_is_gap(finding) &&
	         !filter_wants_offsets(c->filter,
	                               (struct kmeta_range){ INT64_MIN, finding->offset - 1 }));

	if (unknown_is_code(finding->code) && common_hides(finding->code))
		return common_report(c, finding);
	if (!is_outside || !c->quiet)
		common_say(c, finding);
	c->trouble |= !is_outside;
	return true;
}

static void print_statistics(struct stat_command *c)
{
	const struct stats_text text = { .out = &c->common.out.buffer,
		                         .stats = c->stats,
		                         .top = c->top == SIZE_MAX ? DEFAULT_TOP : c->top,
		                         .width = c->common.out.width ? c->common.out.width
		                                                      : c->width,
		                         .is_fitted = c->common.out.width,
		                         .is_ascii = c->common.out.pager.is_busybox,
		                         .flags = c->common.flags };
	const size_t start = c->common.out.buffer.size;

	if (c->format == STAT_JSON) {
		put_json(c);
		return;
	}
	if (c->common.inputs_count > 1) {
		buffer_text(&c->common.out.buffer, c->sections++ ? "\n" : "");
		quote_line(&c->common.out.buffer, "%s:\n", c->common.address);
	}
	stats_print_head(&text);
	output_wrap(&c->common.out, start, STATS_LABEL);
	stats_print_tables(&text);
}

static enum kmeta_status count_chosen(struct common *c, struct kmeta_stats **stats,
                                      struct input *in, const struct kmeta_stat_options *options,
                                      struct kmeta_finding *why)
{
	struct kmeta_dialect dialect;
	struct names names = { .address = in->path,
		               .topics = kmeta_topics_new(),
		               .dialect = &dialect,
		               .given = c->given };
	enum kmeta_status status;

	if (!names.topics || !kmeta_dialect_init(&dialect, c->dialect) ||
	    !filter_follow_brokers(c->filter, in->path, c->dialect,
	                           (struct kmeta_range){ c->filter->since.first, INT64_MAX })) {
		kmeta_topics_free(names.topics);
		return placement_failure(c->filter->placement, why);
	}
	status = stat_chosen(stats, in->path, options,
	                     (struct stat_choice){ c->filter, &names, in->origin == ORIGIN_PIPE },
	                     why);
	common_say_denied_names(c, &names);
	if (status == KMETA_OK && !(*stats)->records && !filters_say_unsure(c))
		absent_nothing(c, "no record matches");
	names_close(&names);
	kmeta_topics_free(names.topics);
	return status;
}

/* A failure is reported, and the other inputs are counted. */
static void count_input(struct stat_command *c, struct input *in, struct kmeta_finding *why)
{
	struct common *common = &c->common;
	struct kmeta_stat_options library = { .size = sizeof(library),
		                              .dialect = common->dialect,
		                              .report = stat_report,
		                              .progress = common_progress,
		                              .context = common };
	struct kmeta_stats *stats = NULL;
	enum kmeta_status status = input_resolve(common, in, USE_RECORDS, why);

	library.until = in->window.until;
	if (status == KMETA_OK)
		status = common->since || common->terms.count
		                 ? count_chosen(common, &stats, in, &library, why)
		                 : stat_chosen(&stats, in->path, &library,
		                               (struct stat_choice){ 0 }, why);
	progress_hide(&common->progress);
	if (status == KMETA_OK) {
		c->stats = stats;
		print_statistics(c);
	} else {
		common_report(common, why);
	}
	kmeta_stats_free(stats);
}

static enum kmeta_status stat_run(struct common *common, struct kmeta_finding *why)
{
	struct stat_command *c = (struct stat_command *)common;

	filters_prepare_partitions(common);
	for (size_t i = 0; i < common->inputs_count; i++)
		count_input(c, &common->inputs[i], why);
	absent_say_terms(common);
	return KMETA_OK;
}

static const struct command stat_command = {
	.name = "kmeta-stat",
	.synopsis = "[options] INPUT...",
	.about = "Shows which record types, topics and brokers use the most space in a log.\n\n"
		 "It also shows activity over time, batch sizes, leader changes, snapshots, the "
		 "progress of a ZooKeeper migration, and which Kafka releases can read the log.",
	.examples = "  kmeta stat DIR                           # the entire log\n"
		    "  kmeta stat --top=3 --since=snapshot DIR  # the busiest topics lately\n"
		    "  kmeta stat --json DIR                    # for scripts\n",
	.common_options = " since until topic broker top json ",
	.notes =
		"The exit status is 0 on success, 1 if no record matches, and 2 if something could not be read.",
	.own_group = "Which records",
	.filters = FILTERS_OF_RECORDS,
	COMMAND_OPTIONS(stat_options),
	.operands = common_operands,
	.least = 1,
	.missing = "specify a directory, segment or snapshot",
	.is_about_state = true,
	.lists_records = true,
	.takes_schemas = true,
	.needs = common_needs_all,
	.run = stat_run,
};

int main(int argc, char **argv)
{
	const size_t width = columns_of_terminal();
	struct stat_command c = { .common.command = &stat_command,
		                  .top = SIZE_MAX,
		                  .width = width ? width : DEFAULT_WIDTH };

	return common_main(&c.common, argc, argv);
}
