/* SPDX-License-Identifier: Apache-2.0 */
/* source.c: reads one input of kmeta-dump, and reports damage between batches. */
#include <stdlib.h>
#include <unistd.h>

#include "core/base/quote.h"
#include "core/log/names.h"
#include "core/log/source.h"
#include "core/record/batch.h"
#include "core/select/address.h"
#include "core/select/filter.h"
#include "dump.h"

enum { WAIT_MILLISECONDS = 1000, LEARN_FOR_SHOW = 64 << 20, CATCH_UP_AT = 16 << 20 };

/* ---- batches ---- */

static bool sees_all(const struct dump *d)
{
	struct kmeta_source_options window = { .size = sizeof(window) };

	kmeta_filter_window(d->common.filter, &window);
	return d->options->tail < 0 && !window.offsets && !window.times && !window.epochs &&
	       !d->in.is_backwards;
}

static void note_resumption(struct dump *d, const struct kmeta_batch *batch, int64_t skipped,
                            int64_t first_lost)
{
	if (first_lost < 0)
		common_note(&d->common, "%s: byte %lld: resuming after %lld corrupt bytes",
		            batch->file, (long long)batch->position, (long long)skipped);
	else
		common_note(
			&d->common,
			"%s: byte %lld (offset %lld): resuming after %lld corrupt bytes covering "
			"offsets %lld to %lld",
			batch->file, (long long)batch->position, (long long)batch->base_offset,
			(long long)skipped, (long long)first_lost,
			(long long)batch->base_offset - 1);
}

/* Notes where the offsets go on after damage, and where they go back. */
static void check_order(struct dump *d, const struct kmeta_batch *batch, bool is_doubted)
{
	const int64_t expected = d->in.next_offset, skipped = d->in.skipped + batch->skipped;
	const bool has_range = !is_doubted && !d->in.doubts_next_offset;

	d->in.skipped = 0;
	d->in.doubts_next_offset = is_doubted;
	/* After a checkpoint, the log has other offsets. */
	d->in.next_offset = batch->last_offset < INT64_MAX && !kmeta_batch_is_footer(batch)
	                            ? batch->last_offset + 1
	                            : -1;
	if (expected < 0 || batch->base_offset == expected || !sees_all(d) || !crew_catch_up(d))
		return;
	if (skipped && batch->base_offset > expected)
		note_resumption(d, batch, skipped, has_range ? expected : -1);
	else if (d->options->format != DUMP_KAFKA && batch->base_offset < expected)
		common_note(&d->common, "%s: byte %lld (offset %lld): the previous offset was %lld",
		            batch->file, (long long)batch->position, (long long)batch->base_offset,
		            (long long)expected - 1);
}

/* Scripts select by these names, so none may be missing. */
static bool needs_all_names(const struct dump *d)
{
	return kmeta_filter_needs_topics(d->common.filter) ||
	       kmeta_filter_needs_line(d->common.filter) || d->common.flags & KMETA_SHOW_NAMES;
}

static bool needs_topics(const struct dump *d)
{
	return d->options->format == DUMP_TEXT || needs_all_names(d);
}

/* Where names are only shown, it learns as many as can be read quickly. */
static void renew_names(struct dump *d)
{
	const struct kmeta_filter *filter = d->common.filter;

	names_close(&d->in.names);
	kmeta_topics_free(d->in.topics);
	d->in.topics = needs_topics(d) ? kmeta_topics_new() : NULL;
	d->common.out.buffer.failed |= needs_topics(d) && !d->in.topics;
	d->in.names =
		(struct names){ .address = d->common.address,
		                .topics = d->in.topics,
		                .dialect = &d->in.dialect,
		                .given = d->common.given,
		                .salvage = d->options->salvage,
		                .skips = (filter->times.count || filter->epochs.count) &&
		                         d->in.input->origin != ORIGIN_PIPE,
		                .limit = needs_all_names(d) ? 0 : LEARN_FOR_SHOW,
		                .progress = d->common.progress.wanted ? common_progress : NULL,
		                .context = &d->common };
	if (d->in.topics && d->matcher)
		kmeta_matcher_mark(d->matcher, d->in.topics);
}

/* The filter now leaves out records that it should not. */
static void give_up_replicas(struct dump *d)
{
	struct kmeta_finding why;

	placement_failure(d->common.filter->placement, &why);
	common_report(&d->common, &why);
	d->in.learns_replicas = false;
}

/* A log that is read forwards needs a first pass only up to a complete state. */
static void follow_brokers(struct dump *d, int64_t first_offset)
{
	struct input *log = d->in.input;
	const bool is_forward_log = d->common.filter->brokers.count && !d->in.is_backwards &&
	                            d->options->tail < 0 && !d->options->checkpoint &&
	                            input_start(log) && !log->extent.has_snapshot_first;
	const struct kmeta_range offsets = { first_offset,
		                             is_forward_log ? first_offset : INT64_MAX };
	const bool is_followed = filter_follow_brokers(d->common.filter, d->common.address,
	                                               d->common.dialect, offsets);

	d->in.learns_replicas =
		d->common.filter->placement &&
		(is_forward_log || d->options->follow || d->in.input->origin == ORIGIN_PIPE);
	if (!is_followed)
		give_up_replicas(d);
}

/* The files tell about the batches that the reader has skipped, and a later snapshot about lost ones. */
static bool learn_replicas(struct dump *d, const struct kmeta_batch *batch)
{
	struct placement *placement = d->common.filter->placement;
	const struct kmeta_range own = { batch->base_offset, batch->base_offset };

	return (batch->base_offset <= placement_end(placement) ||
	        d->in.input->origin == ORIGIN_PIPE ||
	        placement_read(placement, d->common.address, own)) &&
	       placement_learn(placement, batch);
}

/* A withdrawn record may have deleted or moved a topic, and a fetched snapshot has new ones. */
static void learn_names_again(struct dump *d)
{
	crew_dismiss(d);
	renew_names(d);
	follow_brokers(d, INT64_MIN);
	where_states_forget(d->in.states);
	d->in.has_begun = false;
}

/* A pipe can be read only once, so its names and replicas are learned from the batches that the reader skips. */
static void learn_from_skipped(void *context, const struct kmeta_batch *batch)
{
	struct dump *d = context;

	if (!crew_catch_up(d))
		return;
	dump_enter_names(d, batch);
	if (!batch->valid)
		return;
	d->in.has_begun = true;
	d->in.next_offset = offset_after(batch->last_offset);
	d->common.out.buffer.failed |= !filter_learn(d->common.filter, batch) ||
	                               (d->in.topics && !names_learn_batch(&d->in.names, batch));
	dump_settle_names(d);
}

/* ---- inputs ---- */

static void file_opened(void *context, const char *file)
{
	struct dump *d = context;

	if (d->options->format == DUMP_KAFKA && crew_catch_up(d))
		kmeta_dumplog_file(&d->common.out.buffer, file);
}

/* kafka-dump-log prints this on standard output. */
static void print_kafka_tail(struct dump *d, const struct kmeta_finding *finding)
{
	if (d->options->format == DUMP_KAFKA && d->options->max_bytes < 0 &&
	    finding->code == KMETA_TRUNCATED)
		kmeta_dumplog_tail(&d->common.out.buffer, finding->file, finding->size);
}

/* Reports damage between batches, or of a whole batch. False: stop. */
static bool dump_meet_damage(struct dump *d, const struct kmeta_batch *batch,
                             const struct kmeta_finding *finding)
{
	const bool serious = kmeta_code_severity(finding->code) == KMETA_ERROR;
	const bool is_torn_end =
		d->in.is_backwards && !d->in.has_begun && finding->code == KMETA_TRUNCATED;
	struct printed_batch printed = { .batch = batch, .damage = finding };

	if (is_torn_end && file_is_being_written(finding->file, finding))
		return true;
	d->in.skipped += batch->skipped;
	dump_print_fold(d);
	print_kafka_tail(d, finding);
	output_flush(&d->common.out);
	dump_report_damage(d, finding);
	if (!serious || is_torn_end || finding->code == KMETA_NO_FOOTER)
		return true;
	if (!d->options->salvage) {
		dump_hint(d);
		return d->options->follow;
	}
	if (batch->size) {
		dump_enter_names(d, batch);
		dump_batch(d, &printed);
	}
	return true;
}

static void dump_meet_gap(struct dump *d, const struct kmeta_source *source,
                          const struct kmeta_finding *finding)
{
	if (d->options->follow && d->in.input->extent.is_directory)
		learn_names_again(d);
	if (!filter_wants_offsets(d->common.filter, source_sequence(source)->gap))
		return;
	output_flush(&d->common.out);
	dump_report_damage(d, finding);
}

/* The records that replace withdrawn ones are new, even before where --tail or a time began. */
static void dump_withdraw(struct dump *d, struct kmeta_source *source, int64_t offset)
{
	struct kmeta_filter *filter = d->common.filter;

	dump_print_fold(d);
	output_flush(&d->common.out);
	learn_names_again(d);
	d->in.tail_offset = offset < d->in.tail_offset ? offset : d->in.tail_offset;
	*d->in.tail_file = '\0';
	input_withdraw(&d->common, d->in.input, offset);
	source_want_from(source, offset > filter->since.first ? offset : filter->since.first);
}

/* Waits until the log grows. False: the reader has closed the output, or waiting failed. */
static bool dump_wait(struct dump *d, struct kmeta_source *source)
{
	struct kmeta_finding finding;
	enum kmeta_status status = KMETA_END;

	if (!d->holds_fold)
		dump_print_fold(d);
	d->holds_fold = isatty(STDOUT_FILENO);
	if (d->arrow)
		kmeta_arrow_flush(d->arrow, &d->common.out.buffer);
	while (status == KMETA_END && output_has_reader(&d->common.out) &&
	       hosts_keep_up(&d->common))
		status = kmeta_source_wait(source, WAIT_MILLISECONDS, &finding);
	/* Kafka may have written a snapshot meanwhile. */
	names_close(&d->in.names);
	if (status == KMETA_DAMAGED && divergence_withdraws(&finding))
		dump_withdraw(d, source, finding.offset);
	if (status == KMETA_DAMAGED || status == KMETA_FAILED)
		common_report(&d->common, &finding);
	d->in.next_offset = status == KMETA_DAMAGED ? -1 : d->in.next_offset;
	return status == KMETA_OK || status == KMETA_DAMAGED;
}

static bool is_batch_refused(const struct dump *d, const struct kmeta_batch *batch)
{
	struct kmeta_cursor cursor = { 0 };

	kmeta_filter_pass(d->common.filter, batch, &cursor, batch->records.size);
	return cursor.index && cursor.index == batch->count && cursor.at == batch->records.size;
}

static bool dump_sound_batch(struct dump *d, const struct kmeta_batch *batch, enum belief belief)
{
	d->in.bytes += batch->size;
	if (d->options->max_bytes >= 0 && d->in.bytes > d->options->max_bytes)
		return false;
	if (d->in.topics && names_may_change(&d->in.names, batch) && !crew_catch_up(d))
		return false;
	dump_enter_names(d, batch);
	if (d->in.learns_replicas && !learn_replicas(d, batch))
		give_up_replicas(d);
	check_order(d, batch, belief != BELIEVED);
	if (!d->in.is_backwards && filter_begins_with(d->common.filter, batch) && crew_catch_up(d))
		filter_begin_at(d->common.filter, batch->base_offset, INT64_MIN);
	if (d->threads.ended || !is_batch_refused(d, batch))
		return !d->threads.ended && crew_take(d, batch);
	/* Lines must not wait for more wanted records, which may never come. */
	d->threads.refused += batch->size;
	if (d->threads.refused < CATCH_UP_AT)
		return true;
	d->threads.refused = 0;
	return crew_catch_up(d);
}

static void dump_source(struct dump *d, struct kmeta_source *source)
{
	bool first = true, going = true;

	source_retry_read_errors(source);
	while (going && !dump_is_done(d)) {
		struct kmeta_batch batch;
		struct kmeta_finding finding;
		const enum kmeta_status status = kmeta_source_next(source, &batch, &finding);

		if (d->options->hex &&
		    (status == KMETA_OK || (status == KMETA_DAMAGED && batch.size)))
			d->in.header = source_batch_header(source);
		d->in.has_begun |= status == KMETA_OK;
		if (status == KMETA_OK && first && d->in.input->origin == ORIGIN_PIPE)
			input_note_start(&d->common, d->in.input, source_sequence(source)->first);
		first = first && status != KMETA_OK;
		if (status == KMETA_OK)
			going = dump_sound_batch(d, &batch, source_belief(source));
		else if (!crew_catch_up(d))
			going = false;
		else if (status == KMETA_DAMAGED && source_is_gap(&finding))
			dump_meet_gap(d, source, &finding);
		else if (status == KMETA_DAMAGED)
			going = dump_meet_damage(d, &batch, &finding);
		else if (status == KMETA_END)
			going = d->options->follow && dump_wait(d, source);
		else {
			common_report(&d->common, &finding);
			going = false;
		}
		if (status == KMETA_OK && going)
			dump_no_ops_after(d, source, &batch);
		if (status == KMETA_OK)
			restart_note_records(&d->common, d->in.input, batch.epoch,
			                     d->in.next_offset);
		progress_step(&d->common.progress, source);
	}
}

/* Narrows the window to the last matching records. "range" has to live as long as it. */
static enum kmeta_status narrow_to_tail(struct dump *d, struct kmeta_source_options *window,
                                        struct kmeta_range *range, struct kmeta_finding *why)
{
	const struct kmeta_dialect dialect = d->in.dialect;
	const int64_t only_id = d->common.filter->tally->only_id,
		      only_name = d->common.filter->tally->only_name,
		      no_replicas = d->common.filter->tally->no_replicas;
	struct kmeta_source_options backwards = *window;
	struct kmeta_source *source = NULL;
	enum kmeta_status status;

	backwards.reverse = true;
	backwards.follow = false;
	backwards.opened = NULL;
	status = source_open_asking(&source, d->common.address, &backwards, &backwards, why);
	if (status == KMETA_OK)
		status = dump_find_tail(d, source, why);
	kmeta_source_close(source);
	if (status != KMETA_OK)
		return KMETA_FAILED;
	/* The count rests on the last records, whatever their epoch. */
	restart_note_records(&d->common, d->in.input, 0, offset_after(d->in.tail_last));
	renew_names(d);
	d->in.dialect = dialect;
	/* Only the records from the first printed one on count. */
	d->common.filter->tally->only_id = only_id;
	d->common.filter->tally->only_name = only_name;
	d->common.filter->tally->no_replicas = no_replicas;
	*range = window->offsets ? *window->offsets : (struct kmeta_range){ INT64_MIN, INT64_MAX };
	range->first = d->in.tail_offset > range->first ? d->in.tail_offset : range->first;
	/* The log may have grown since its end was read. */
	if (!d->options->follow && d->in.tail_last < range->last)
		range->last = d->in.tail_last;
	window->offsets = range;
	return KMETA_OK;
}

/* Finds the newest snapshot of a directory up to the point. The caller frees its path. */
static enum kmeta_status choose_snapshot(struct dump *d, char **path, struct kmeta_finding *why)
{
	const bool has_offset = d->in.until.kind == KMETA_POINT_OFFSET;
	enum kmeta_status status;
	int64_t end;

	/* --snapshot DIR has chosen it already. */
	if (d->in.until.kind == KMETA_POINT_END && !d->in.input->extent.is_directory &&
	    logdir_checkpoint_name(d->in.input->path, NULL, NULL))
		return KMETA_OK;
	if (!d->in.input->extent.is_directory ||
	    (!has_offset && d->in.until.kind != KMETA_POINT_END))
		common_usage(&d->common, "--checkpoint expects DIR, DIR@snapshot-N or DIR@OFFSET");
	status = kmeta_newest_checkpoint(
		d->in.input->path, has_offset ? d->in.until.value : INT64_MAX, path, &end, why);
	if (status == KMETA_END)
		return common_fault(why, KMETA_BAD_ARGUMENT, NULL,
		                    "no snapshot at or before this point");
	d->in.until = (struct kmeta_point){ .kind = KMETA_POINT_END };
	return status;
}

static enum kmeta_status resolve_input(struct dump *d, char **snapshot, struct kmeta_finding *why)
{
	struct common *c = &d->common;
	struct input *in = d->in.input;

	if (input_resolve(c, in, d->options->checkpoint ? USE_FILES : USE_RECORDS, why) != KMETA_OK)
		return KMETA_FAILED;
	d->in.until = in->window.until;
	if (d->options->checkpoint)
		return choose_snapshot(d, snapshot, why);
	if (!c->until && address_names_snapshot(in->point))
		common_note(c,
		            "showing the log up to the snapshot; to dump the snapshot itself, "
		            "run kmeta dump --checkpoint %s%s",
		            d->options->format == DUMP_JSON ? "--json " : "",
		            quote_path(in->address).at);
	return KMETA_OK;
}

static enum kmeta_status open_source(struct dump *d, struct kmeta_source **source,
                                     struct kmeta_finding *why)
{
	const bool is_pipe = d->in.input->origin == ORIGIN_PIPE && !d->in.is_backwards;
	struct kmeta_source_options asked = { .size = sizeof(asked),
		                              .until = &d->in.until,
		                              .reverse = d->in.is_backwards,
		                              .follow = d->options->follow,
		                              .opened = file_opened,
		                              .context = d,
		                              .flags = (d->options->salvage ? SOURCE_EACH_CORRUPT
		                                                            : 0u) |
		                                       (is_pipe ? SOURCE_NO_SEEKING : 0u) };
	struct kmeta_range last;

	kmeta_filter_window(d->common.filter, &asked);
	if ((d->options->tail >= 0 && narrow_to_tail(d, &asked, &last, why) != KMETA_OK) ||
	    source_open_asking(source, d->common.address, &asked, &asked, why) != KMETA_OK)
		return KMETA_FAILED;
	if (is_pipe && (d->in.topics || d->common.filter->placement))
		source_watch_skipped(*source, (struct skip_watcher){ learn_from_skipped, d });
	return KMETA_OK;
}

static int64_t first_wanted_offset(const struct dump *d)
{
	struct kmeta_source_options window = { .size = sizeof(window) };

	kmeta_filter_window(d->common.filter, &window);
	return window.offsets ? window.offsets->first : INT64_MIN;
}

void dump_input(struct dump *d, struct input *in)
{
	struct kmeta_source *source = NULL;
	struct kmeta_finding finding;
	char *snapshot = NULL;
	enum kmeta_status status;

	d->in.input = in;
	d->in.is_backwards = d->options->reverse;
	d->in.next_offset = -1;
	d->threads.read = d->in.skipped = d->in.bytes = 0;
	d->threads.crew_tried = d->threads.ended = d->in.has_begun = false;
	if (!kmeta_dialect_init(&d->in.dialect, d->common.dialect))
		return;
	status = resolve_input(d, &snapshot, &finding);
	if (status == KMETA_OK) {
		d->common.address = snapshot ? snapshot : in->path;
		renew_names(d);
		follow_brokers(d, first_wanted_offset(d));
		if (d->options->where.entity)
			d->in.states = common_allocated(
				&d->common, where_states_new(&d->options->where, d->common.address,
			                                     d->common.dialect));
		/* It has no end at which to say so. */
		if (d->options->follow)
			input_hold(&d->common, in, common_report, &d->common);
		status = open_source(d, &source, &finding);
	}
	if (status == KMETA_OK)
		dump_source(d, source);
	else
		common_report(&d->common, &finding);
	d->was_opened |= source != NULL;
	crew_dismiss(d);
	dump_print_fold(d);
	output_flush(&d->common.out);
	dump_report_passed(d);
	if (!d->in.is_backwards && d->options->tail < 0 &&
	    (dump_is_done(d) ||
	     (d->options->max_bytes >= 0 && d->in.bytes > d->options->max_bytes)))
		input_stop_early(in);
	input_hold(&d->common, in, common_report, &d->common);
	kmeta_source_close(source);
	names_close(&d->in.names);
	kmeta_topics_free(d->in.topics);
	d->in.topics = NULL;
	where_states_free(d->in.states);
	d->in.states = nullptr;
	d->common.address = NULL;
	free(snapshot);
}
