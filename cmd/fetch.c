/* SPDX-License-Identifier: Apache-2.0 */
/* fetch.c: kmeta-fetch copies the metadata log of a live quorum. */
#include "fetch/fetch.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "common/options/amounts.h"
#include "core/base/path.h"
#include "live/net/quorum.h"

enum { DEFAULT_SYNC = 1000, DEFAULT_TIMEOUT = 30000 };

/* Kafka has 31 bits for positions in a segment. */
static const int64_t default_segment = 1LL << 30, largest_segment = INT32_MAX;

/* To move the beginning of a copy into a segment, the rest of that is written again. */
static const int64_t retained_segment = 64 << 20;

/* ---- options ---- */

static const struct option_word fetch_formats[] = { [FETCH_TEXT] = { "text", "default" },
	                                            [FETCH_JSON] = { "json", "one object" },
	                                            { "", NULL } };

static struct fetch *fetch_of(struct common *c)
{
	return (struct fetch *)c;
}

/* Accepts "-o -" as a place for the output, beside the formats. */
static void take_output(struct common *c, const struct command_option *option, const char *value)
{
	struct fetch *f = fetch_of(c);

	if (!strcmp(value, "-"))
		f->out = "-";
	else
		f->format =
			option_set(c, option, value) & 1u << FETCH_JSON ? FETCH_JSON : FETCH_TEXT;
}

static void take_sync_every(struct common *c, const struct command_option *option,
                            const char *value)
{
	fetch_of(c)->sync_every = amount_duration(c, option->name, value, 0);
}

static void take_timeout(struct common *c, const struct command_option *option, const char *value)
{
	fetch_of(c)->timeout = amount_duration(c, option->name, value, LEAST_TIMEOUT);
}

static void take_max_rate(struct common *c, const struct command_option *option, const char *value)
{
	fetch_of(c)->most_per_second = amount_bytes(value);
	if (fetch_of(c)->most_per_second < 1)
		common_usage(c, "--%s: expected bytes per second, such as 500K or 10MiB, got '%s'",
		             option->name, value);
}

static void take_segment_bytes(struct common *c, const struct command_option *option,
                               const char *value)
{
	const int64_t size = amount_bytes(value);

	if (size < 1 || size > largest_segment)
		common_usage(c,
		             "--%s: expected a size such as 100MiB (maximum 2147483647 bytes), got "
		             "'%s'",
		             option->name, value);
	fetch_of(c)->segment_bytes = size;
}

static void take_retain(struct common *c, const struct command_option *option, const char *value)
{
	struct fetch *f = fetch_of(c);
	const int64_t time = amount_time(value), size = amount_bytes(value);

	if (time < 1 && size < 1)
		common_usage(
			c,
			"--%s: expected a duration such as 30d or a size such as 10GiB, got '%s'",
			option->name, value);
	/* "5m" means minutes, "5M" a size. */
	if (time > 0)
		f->retain_time = time;
	else
		f->retain_bytes = size;
	f->checkpoints = true;
}

static const struct command_option fetch_options[] = {
	{ .name = "out",
	  .argument = "DIR",
	  .help = "the backup directory, or - for standard output",
	  .manual = "The backup directory. It is created if needed; an existing backup is "
	            "resumed. `-` writes the snapshot and batches to standard output, as does "
	            "`-o -`.",
	  TO_TEXT(struct fetch, out),
	  .value = "backup directory" },
	{ .letter = 'f',
	  .name = "follow",
	  .help = "keep copying new records until ^C",
	  .manual = "Keep copying newly committed records across leader changes, restarts and "
	            "network failures. On SIGINT or SIGTERM, kmeta flushes the backup to disk "
	            "and exits.",
	  TO_FLAG(struct fetch, follow) },
	{ .name = "latest",
	  .help = "start at the newest snapshot instead of the oldest",
	  .manual = "Start from the newest snapshot when creating a backup or resuming after a "
	            "gap. By default, everything that the leader serves is copied.",
	  TO_FLAG(struct fetch, latest) },
	{ .name = "over-gap",
	  .help = "continue even if records were deleted before being backed up",
	  .manual = "If the quorum has deleted records that are not yet backed up, skip them and "
	            "record the gap in `fetch.json`. Fetching resumes in a new segment, at the "
	            "offset where a new backup would start.",
	  TO_FLAG(struct fetch, over_gap) },
	{ .name = "checkpoints",
	  .help = "also fetch each new snapshot from the leader",
	  .manual = "Also fetch the newest snapshot (with `--follow`, every new snapshot), so "
	            "that kmeta-verify(1) can compare it with the log. Before release 3.6, a "
	            "leader does not announce snapshots while its log start offset is 0.",
	  TO_FLAG(struct fetch, checkpoints) },
	{ .name = "retain",
	  .argument = "AMOUNT",
	  .help = "retention time or size, such as 30d or 10GiB (default: all)",
	  .manual = "Set a minimum retention time, such as `30d`, or a maximum size, such as "
	            "`10GiB`. Repeat the option to set both; the size takes precedence. This "
	            "option implies `--checkpoints`. By default nothing is deleted. See "
	            "[RETENTION].",
	  TO_FUNCTION(take_retain),
	  .value = "time or size" },
	{ .name = "segment-bytes",
	  .argument = "SIZE",
	  .help = "segment size (default: 1GiB)",
	  .manual = "The maximum segment size. The default is `1GiB`, or `64MiB` with "
	            "`--retain`. Segments are capped at one sixteenth of the `--retain` size.",
	  TO_FUNCTION(take_segment_bytes),
	  .value = "segment size" },
	{ .name = "sync-every",
	  .argument = "TIME",
	  .help = "fsync interval with --follow (default: 1s)",
	  .manual = "How often to sync the backup to disk with `--follow`. The default is `1s`. "
	            "The backup is always synced on exit.",
	  TO_FUNCTION(take_sync_every),
	  .value = "time" },
	{ .name = "status",
	  .help = "show the quorum status instead of copying",
	  .manual = "Print the quorum status as reported by the leader. See [STATUS].",
	  TO_FLAG(struct fetch, show_status),
	  .excludes = "out follow" },
	{ .name = "command-config",
	  .argument = "FILE",
	  .group = GROUP_READING,
	  .help = "client properties (TLS, SASL), as in Kafka's tools",
	  .manual = "A client properties file, as used by Kafka's tools. See [SECURITY].",
	  TO_TEXT(struct fetch, properties),
	  .value = "properties file" },
	{ .name = "cluster-id",
	  .argument = "ID",
	  .group = GROUP_READING,
	  .help = "fetch from this cluster only",
	  .manual = "Fetch only from the cluster with this ID. An existing backup already "
	            "records its cluster ID. Use this option if the controllers do not report "
	            "the ID; see [SECURITY].",
	  TO_TEXT(struct fetch, cluster_id),
	  .value = "cluster ID" },
	{ .name = "timeout",
	  .argument = "TIME",
	  .group = GROUP_READING,
	  .help = "how long to wait for a connection, a response or a leader (default: 30s)",
	  .manual = "How long to wait for a connection, a response or a leader; the default is "
	            "`30s`. With `--follow`, kmeta retries indefinitely once a leader has been "
	            "found.",
	  TO_FUNCTION(take_timeout),
	  .value = "time" },
	{ .name = "max-rate",
	  .argument = "SIZE",
	  .group = GROUP_READING,
	  .help = "rate limit in bytes per second",
	  .manual = "Fetch at most this many bytes per second, such as `10MiB`.",
	  TO_FUNCTION(take_max_rate),
	  .value = "bytes per second" },
	{ .letter = 'o',
	  .name = "output",
	  .argument = "FORMAT",
	  .group = GROUP_OUTPUT,
	  .help = "--status output format",
	  .manual = "The output format for `--status`: {words}. `-` means `--out=-`.",
	  TO_FUNCTION(take_output),
	  .at = offsetof(struct fetch, format),
	  .words = fetch_formats,
	  .value = "format" },
};

static const struct option_text fetch_texts[] = {
	{ "dialect", "accepted and ignored", "Ignored: nothing is decoded." },
	{ "show-secrets", "accepted and ignored",
	  "Ignored: secrets are always included in the backup, and never printed." },
	{ NULL, NULL, NULL }
};

static const struct command_operand fetch_operands[] = { { .title = "HOST:PORT of controllers" },
	                                                 { .title = NULL } };

static void fetch_check(struct common *c)
{
	struct fetch *f = fetch_of(c);

	if (!f->show_status && (!f->out || !*f->out))
		common_usage(c,
		             "--out is required: specify the backup directory, or - for standard "
		             "output");
	if (f->show_status && f->out)
		common_usage(c, "--status and --out cannot be combined");
	if (!f->segment_bytes)
		f->segment_bytes =
			f->retain_time || f->retain_bytes ? retained_segment : default_segment;
	f->to_stdout = f->out && !strcmp(f->out, "-");
	f->has_reader = f->out && spool_has_mark(f->out, SPOOL_TEMPORARY) &&
	                path_for_people(f->out) != f->out;
	if (f->to_stdout && isatty(STDOUT_FILENO))
		common_usage(c,
		             "refusing to write a binary log to a terminal: redirect the output to "
		             "a file or a pipe");
	if (f->to_stdout && (f->checkpoints || f->over_gap))
		common_usage(c,
		             "--checkpoints, --retain and --over-gap require an output directory");
}

/* ---- the work ---- */

/* Disables core dumps, since passwords are in memory for a moment. */
static void leave_no_core(void)
{
	const struct rlimit none = { 0, 0 };

	setrlimit(RLIMIT_CORE, &none);
}

/* The search for a leader may take as long as the outage, in which somebody needs all of the copy. */
static void fetch_note(void *context, const char *message)
{
	struct fetch *f = context;
	struct kmeta_finding ignored; /* the next write fails too */

	if (f->to_stdout)
		output_flush(&f->common.out);
	else if (f->copy.fd >= 0)
		copy_sync(&f->copy, &ignored);
	common_note(&f->common, "%s", message);
}

static enum kmeta_status open_quorum(struct fetch *f, struct kmeta_finding *why)
{
	const struct kmeta_quorum_options options = {
		.size = sizeof(options),
		.properties = f->properties,
		.cluster_id = f->cluster_id ? f->cluster_id
		              : *f->cluster ? f->cluster
		                            : NULL,
		.timeout = f->timeout,
		.most_per_second = f->most_per_second,
		.endless = f->follow,
		.stop = f->stop,
		.note = fetch_note,
		.context = f,
	};

	if (kmeta_quorum_open(&f->quorum, f->common.typed[0], &options, why) != KMETA_OK)
		return KMETA_FAILED;
	if (f->reader.is_guard)
		quorum_await_servers(f->quorum);
	return KMETA_OK;
}

static enum kmeta_status open_copy(struct fetch *f, struct kmeta_finding *why)
{
	enum kmeta_status status;

	if (f->show_status || f->to_stdout)
		return KMETA_OK;
	f->copy.root = f->out;
	f->copy.segment_bytes = f->segment_bytes;
	status = copy_open(&f->copy, why);
	if (status == KMETA_OK)
		status = about_read(f, why);
	if (status == KMETA_FAILED)
		return status;
	if (f->cluster_id && *f->cluster && strcmp(f->cluster_id, f->cluster) != 0)
		return common_fault(why, KMETA_OTHER_CLUSTER, f->out,
		                    "the backup belongs to cluster %s", f->cluster);
	status = copy_settle(&f->copy, why);
	if (status != KMETA_OK)
		return status;
	if (f->copy.cut)
		common_note(&f->common, "truncated %lld bytes of an incomplete batch",
		            (long long)f->copy.cut);
	return KMETA_OK;
}

static enum kmeta_status fetch_run(struct common *c, struct kmeta_finding *why)
{
	struct fetch *f = fetch_of(c);
	enum kmeta_status status;

	f->began = clock_now();
	f->flushed = f->synced = f->noted = f->looked = clock_steady();
	if (f->properties)
		leave_no_core();
	if (f->has_reader)
		reader_begin(f);
	else
		f->stop = stop_on_signals();
	if (f->stop < 0)
		return common_fault(why, KMETA_CANNOT_READ, NULL, "cannot create a pipe: %s",
		                    strerror(errno));
	status = open_copy(f, why);
	if (status == KMETA_OK)
		status = open_quorum(f, why);
	if (status == KMETA_OK)
		status = f->show_status ? status_run(f, why) : copy_run(f, why);
	/* The temporary copy is shown under the controller's name, whose disk is not at fault. */
	if (status == KMETA_FAILED && why->code == KMETA_CANNOT_WRITE && why->system_error &&
	    (f->has_reader || f->to_stdout)) {
		spool_fault(why, NULL, why->system_error, "cannot write a temporary file");
		why->code = KMETA_CANNOT_WRITE;
	}
	if (status != KMETA_FAILED || !f->reader.is_guard || !f->reader.is_waiting)
		return status;
	reader_tell_failure(f, why);
	return KMETA_OK;
}

static const struct command fetch_command = {
	.name = "kmeta-fetch",
	.synopsis = "[options] HOST:PORT[,HOST:PORT...] --out=DIR",
	.about = "Backs up the committed metadata log of a running quorum, byte for byte. "
		 "HOST:PORT is a controller listener or, with Kafka 3.9 or later, a broker.",
	.examples = "  kmeta fetch --status controller-1:9093\n"
		    "  kmeta fetch --out=backup controller-1:9093\n"
		    "  kmeta fetch --follow --retain=30d --out=backup controller-1:9093\n",
	.common_options = " out follow retain status command-config ",
	.notes = "The exit status is 0 on success, 1 if --status finds that fewer than a majority "
		 "of voters are caught up, and 2 on failure.",
	.own_group = "What to fetch",
	COMMAND_OPTIONS(fetch_options),
	.texts = fetch_texts,
	.operands = fetch_operands,
	.takes = TAKES_NO_PATH,
	.least = 1,
	.most = 1,
	.missing = "specify the controllers as HOST:PORT,HOST:PORT",
	.check = fetch_check,
	.run = fetch_run,
};

int main(int argc, char **argv)
{
	struct fetch f = { .common.command = &fetch_command,
		           .copy = { .fd = -1, .lock = -1, .offset = -1 },
		           .first_offset = -1,
		           .gap_from = -1,
		           .sync_every = DEFAULT_SYNC,
		           .timeout = DEFAULT_TIMEOUT };
	const int status = common_main(&f.common, argc, argv);

	copy_close(&f.copy);
	free(f.gaps.at);
	free(f.reader.scratch);
	kmeta_quorum_close(f.quorum);
	return status;
}
