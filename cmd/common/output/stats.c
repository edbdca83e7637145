/* SPDX-License-Identifier: Apache-2.0 */
/* stats.c: prints statistics as text, for kmeta-stat and kmeta-browse. */
#include "stats.h"

#include <stdio.h>
#include <sys/param.h>

#include "../../common.h"
#include "cluster/stat/stat.h"
#include "cluster/state/image.h"
#include "core/base/buffer.h"
#include "core/base/levels.h"
#include "core/print/color.h"
#include "core/record/releases.h"

enum { SMALLEST_BAR = 8 };

/* The column with the names of types and topics, and the rest of such a row without its bar. */
enum { USUAL_NAME = 38, NARROWEST_NAME = 8, BESIDE_NAME = 30 };

static const char *const migration_states[] = { "none", "migration", "pre-migration",
	                                        "post-migration", "zk" };

#define SAY(c, ...) kmeta_buffer_format((c)->out, __VA_ARGS__)

static void put_title(const struct stats_text *c, const char *title)
{
	if (c->flags & KMETA_SHOW_COLOR)
		SAY(c, "\n\x1b[1m%s\x1b[0m\n", title);
	else
		SAY(c, "\n%s\n", title);
}

/*
 * Appends a bar after "used" columns. Its length shows "part" of "whole", which would fill the
 * line.
 */
static void put_bar(const struct stats_text *c, size_t used, int64_t part, int64_t whole)
{
	const size_t least = c->is_fitted ? 0 : SMALLEST_BAR;
	const size_t room = c->width > used + least ? c->width - used : least;
	const size_t filled =
		whole > 0 ? (size_t)((double)part / (double)whole * (double)room + 0.5) : 0;

	SAY(c, filled ? "  " : "");
	for (size_t i = 0; i < filled && i < room; i++)
		SAY(c, "#");
	SAY(c, "\n");
}

/* Returns a size for a column whose heading says "bytes". */
static struct form_text size_in_column(const struct stats_text *c, int64_t bytes)
{
	struct form_text form = form_size(bytes);

	if (!(c->flags & SHOW_FORMS) || bytes < 1024)
		snprintf(form.at, sizeof(form.at), "%lld", (long long)bytes);
	return form;
}

static int room_for_names(const struct stats_text *c)
{
	return c->is_fitted ? MAX((int)c->width - BESIDE_NAME, NARROWEST_NAME) : USUAL_NAME;
}

static int width_of_topics(const struct stats_text *c)
{
	const struct space *s = stat_space(c->stats);
	int width = MIN(room_for_names(c), USUAL_NAME);
	struct kmeta_buffer name = { 0 };

	for (size_t i = 0; i < s->topics_count && i < c->top; i++) {
		name.size = 0;
		kmeta_topic_text(&name, &s->topics[i]->topic);
		if (name.size <= (size_t)room_for_names(c))
			width = MAX(width, (int)name.size);
	}
	kmeta_buffer_release(&name);
	return width;
}

static void put_shares_title(const struct stats_text *c, const char *title, int width)
{
	buffer_char(c->out, '\n');
	color_put(c->out, c->flags, COLOR_BOLD);
	SAY(c, "%-*s   records       bytes share", width + 2, title);
	color_put(c->out, c->flags, COLOR_PLAIN);
	buffer_char(c->out, '\n');
}

static void put_row(const struct stats_text *c, const char *name, int width,
                    struct kmeta_count count, int64_t most)
{
	if (c->is_fitted && strlen(name) > (size_t)width)
		SAY(c, "  %s\n  %s%*s", name, columns_name_above(c->is_ascii), width - 1, "");
	else
		SAY(c, "  %-*s", width, name);
	SAY(c, " %9lld %11s %4.0f%%", (long long)count.records, size_in_column(c, count.bytes).at,
	    100 * (double)count.bytes / (double)MAX(stat_space(c->stats)->bytes, 1));
	put_bar(c, (size_t)width + BESIDE_NAME + 2, count.bytes, most);
}

static void put_types(const struct stats_text *c)
{
	const struct space *s = stat_space(c->stats);
	const int width = MIN(room_for_names(c), USUAL_NAME);

	put_shares_title(c, "by type", width);
	for (const struct type_share *t = s->types; t < s->types + s->types_count; t++) {
		char name[64] = "(not decoded)";

		if (t->schema)
			snprintf(name, sizeof(name), "%s v%d", t->schema->name, t->schema->version);
		else if (t->type >= 0)
			snprintf(name, sizeof(name), "unknown type %d v%d", t->type, t->version);
		put_row(c, name, width, t->share.count, s->types->share.count.bytes);
	}
}

static void put_topics(const struct stats_text *c)
{
	const struct space *s = stat_space(c->stats);
	const int width = width_of_topics(c);

	if (!s->topics_count)
		return;
	put_shares_title(c, "by topic", width);
	for (size_t i = 0; i < s->topics_count && i < c->top; i++) {
		struct kmeta_buffer name = { 0 };

		kmeta_topic_text(&name, &s->topics[i]->topic);
		put_row(c, buffer_string(&name), width, s->topics[i]->share.count,
		        s->topics[0]->share.count.bytes);
		kmeta_buffer_release(&name);
	}
	if (s->topics_count > c->top)
		SAY(c, "  and %zu more (--top)\n", s->topics_count - c->top);
}

static void put_brokers(const struct stats_text *c)
{
	const struct kmeta_stats *s = c->stats;

	if (!s->brokers_count)
		return;
	put_title(c, "by broker     registrations       changes  became leader");
	for (size_t i = 0; i < s->brokers_count && i < c->top; i++)
		SAY(c, "  %-10d  %13lld %13lld  %13lld\n", s->brokers[i].broker,
		    (long long)s->brokers[i].registrations, (long long)s->brokers[i].changes,
		    (long long)s->brokers[i].leaderships);
	if (s->brokers_count > c->top)
		SAY(c, "  and %zu more (--top)\n", s->brokers_count - c->top);
}

static void put_times(const struct stats_text *c)
{
	const struct kmeta_stats *s = c->stats;
	int64_t most = 0;
	size_t last = 0;

	for (size_t i = 0; i < KMETA_STAT_TIMES; i++) {
		most = s->times[i].records > most ? s->times[i].records : most;
		last = s->times[i].records ? i : last;
	}
	if (!most || s->last_time < 0)
		return;
	put_title(c, "over time                          records");
	for (size_t i = 0; i <= last; i++) {
		SAY(c, "  %-29s %10lld",
		    form_time(s->time_start + (int64_t)i * s->time_width, c->flags).at,
		    (long long)s->times[i].records);
		put_bar(c, 45, s->times[i].records, most);
	}
}

static void put_sizes(const struct stats_text *c)
{
	const struct kmeta_stats *s = c->stats;
	int64_t most = 0;

	for (size_t i = 0; i < KMETA_STAT_SIZES; i++)
		most = s->batch_sizes[i] > most ? s->batch_sizes[i] : most;
	if (!most)
		return;
	put_title(c, "batch sizes, in bytes    batches");
	for (size_t i = 0; i < KMETA_STAT_SIZES; i++) {
		if (!s->batch_sizes[i])
			continue;
		SAY(c, "  from %-11lld %13lld", 1LL << i, (long long)s->batch_sizes[i]);
		put_bar(c, 34, s->batch_sizes[i], most);
	}
	SAY(c, "  largest batch: %s\n", output_size(s->largest_batch, c->flags).at);
}

static void put_checkpoints(const struct stats_text *c)
{
	const struct kmeta_stats *s = c->stats;

	if (!s->checkpoints_count)
		return;
	put_title(c, "snapshots         end offset   epoch         bytes   offsets since the last");
	for (size_t i = 0; i < s->checkpoints_count; i++) {
		SAY(c, "  %26lld %7d %13s", (long long)s->checkpoints[i].end_offset,
		    s->checkpoints[i].epoch, size_in_column(c, s->checkpoints[i].bytes).at);
		if (i)
			SAY(c, "   %lld",
			    (long long)(s->checkpoints[i].end_offset -
			                s->checkpoints[i - 1].end_offset));
		SAY(c, "\n");
	}
}

const char *stats_migration(int32_t state)
{
	return state >= 0 && (size_t)state < sizeof(migration_states) / sizeof(migration_states[0])
	               ? migration_states[state]
	               : "unknown";
}

/* "1 broker is still under ZooKeeper (5)" */
static void put_nodes(const struct stats_text *c, const char *node, const char *state,
                      const int32_t *ids, size_t count)
{
	enum { SHOWN = 20 };

	SAY(c, stat_knows_nodes(c->stats) ? "" : "at least ");
	SAY(c, "%zu %s%s %s %s", count, node, count == 1 ? "" : "s", count == 1 ? "is" : "are",
	    state);
	for (size_t i = 0; i < count && i < SHOWN; i++)
		SAY(c, "%s%d", i ? ", " : " (", ids[i]);
	if (count)
		SAY(c, "%s)", count > SHOWN ? ", ..." : "");
}

static void put_migration(const struct stats_text *c)
{
	const struct kmeta_stats *s = c->stats;

	if (s->migration_state < 0)
		return;
	SAY(c, "ZooKeeper          state %s", stats_migration(s->migration_state));
	if (s->migration_offset >= 0)
		SAY(c, " since offset %lld, %s", (long long)s->migration_offset,
		    form_time(s->migration_time, c->flags).at);
	if (s->migration_state > 0 && !s->migrating_brokers_count && !stat_knows_nodes(s)) {
		SAY(c, ": missing records hide which brokers are still registered as migrating\n");
	} else if (s->migration_state == POST_MIGRATION && !s->migrating_brokers_count) {
		SAY(c, ": the migration is finished\n");
	} else if (s->migration_state > 0) {
		SAY(c, ": the migration is not finished; ");
		put_nodes(c, "broker", "still registered as migrating", s->migrating_brokers,
		          s->migrating_brokers_count);
		if (s->unready_controllers_count) {
			SAY(c, "; ");
			put_nodes(c, "controller", "not ready", s->unready_controllers,
			          s->unready_controllers_count);
		}
		SAY(c, "\n");
	} else {
		SAY(c, ": never migrated; this log cannot be used to migrate from ZooKeeper\n");
	}
}

/* Prints no upper bound if the newest known release can read the log. */
static void put_releases(const struct stats_text *c)
{
	const struct kmeta_stats *s = c->stats;
	const char *lowest = release_series((int)s->lowest_release);

	if (s->lowest_release > s->highest_release)
		SAY(c, "no known release");
	else if (!kmeta_release_name(s->highest_release + 1))
		SAY(c, "release %s or later", lowest);
	else if (s->lowest_release == s->highest_release)
		SAY(c, "release %s only", lowest);
	else
		SAY(c, "releases %s to %s", lowest, release_series((int)s->highest_release));
}

void stats_print_head(const struct stats_text *c)
{
	const struct kmeta_stats *s = c->stats;

	SAY(c, "log                %s, %s, %s (%lld compressed), %s\n",
	    form_count(s->files, "file").at, output_size(s->bytes, c->flags).at,
	    form_count(s->batches, "batch").at, (long long)s->compressed_batches,
	    form_count(s->records, "record").at);
	if (s->first_offset >= 0) {
		SAY(c, "offsets            %lld to %lld, ", (long long)s->first_offset,
		    (long long)s->last_offset);
		if (s->last_epoch >= 0)
			SAY(c, "epochs %d to %d, ", s->first_epoch, s->last_epoch);
		SAY(c, "%s\n", form_count(s->leader_changes, "leader change").at);
	}
	if (s->first_offset >= 0 && s->last_time >= 0)
		SAY(c, "time               %s to %s\n", form_time(s->first_time, c->flags).at,
		    form_time(s->last_time, c->flags).at);
	SAY(c, "metadata.version   ");
	if (s->metadata_version)
		level_put_metadata(c->out, s->metadata_version);
	else
		SAY(c, stat_knows_level(s) ? "not set in this log" : "unknown");
	SAY(c, "\nreadable by        ");
	put_releases(c);
	if (!s->metadata_version && s->first_offset > 0)
		SAY(c, " (only these records were checked)");
	if (s->needs_unstable)
		SAY(c, " with unstable.feature.versions.enable=true");
	if (s->lowest_level) {
		SAY(c, "; metadata.version ");
		level_put_metadata(c->out, s->lowest_level);
		SAY(c, " or later");
	}
	SAY(c, "\n");
	if (s->open_transaction >= 0)
		SAY(c, "transaction        open since offset %lld\n",
		    (long long)s->open_transaction);
	put_migration(c);
}

void stats_print_tables(const struct stats_text *c)
{
	put_types(c);
	put_topics(c);
	put_brokers(c);
	put_times(c);
	put_sizes(c);
	put_checkpoints(c);
}
