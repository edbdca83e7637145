/* SPDX-License-Identifier: Apache-2.0 */
/* text.c: prints the report as text or markdown. */
#include <stdio.h>
#include <stdlib.h>

#include "../common/output/cause.h"
#include "core/base/quote.h"
#include "report.h"

/* Limits for markdown. */
enum { MARKDOWN_LINES = 60, MARKDOWN_PROBLEMS = 5, MARKDOWN_LIST = 3 };

static bool is_markdown(const struct report *r)
{
	return r->format == REPORT_MARKDOWN;
}

static struct kmeta_buffer *say_out(struct report *r)
{
	return &r->common.out.buffer;
}

/* Prints text that may have names, escaped for markdown. */
static void say_safely(struct report *r, struct kmeta_bytes text)
{
	(is_markdown(r) ? quote_markdown : quote_terminal)(say_out(r), text);
}

static void say_buffer(struct report *r, struct kmeta_buffer *text)
{
	if (!text->failed)
		say_safely(r, kmeta_buffer_bytes(text));
	kmeta_buffer_release(text);
}

static void begin_part(struct report *r, const char *title)
{
	kmeta_buffer_format(say_out(r), is_markdown(r) ? "\n### %s\n\n" : "\n%s\n", title);
}

static void begin_item(struct report *r)
{
	kmeta_buffer_format(say_out(r), is_markdown(r) ? "- " : "  ");
}

/* ---- the head ---- */

static void say_change(struct report *r, const char *what, enum state_total total, int64_t before,
                       int64_t after)
{
	const struct total_text was = total_text(before, r->unknown_before, total);
	const struct total_text is = total_text(after, r->unknown_after, total);

	kmeta_buffer_format(say_out(r), strcmp(was.at, is.at) ? "%s %s -> %s" : "%s %s", what,
	                    was.at, is.at);
}

/* Prints the nodes, and which part of the log each has if there are several. */
static enum kmeta_status say_nodes(struct report *r, const char *end, struct kmeta_finding *why)
{
	struct kmeta_buffer *out = say_out(r), text = { 0 };
	const struct story_log *log = &r->log;
	const bool is_one = log->nodes_count == 1;
	const enum kmeta_status status = report_members(&text, r, why);

	say_buffer(r, &text);
	kmeta_buffer_format(out, "%s", end);
	for (size_t i = 0; i < log->nodes_count; i++) {
		const struct node_log *node = &log->nodes[i];

		kmeta_buffer_format(out, "%s", is_one ? "" : is_markdown(r) ? "- " : "  ");
		if (node->id >= 0)
			kmeta_buffer_format(out, "node %-3d  ", node->id);
		(is_markdown(r) ? quote_markdown_code
		                : quote_terminal)(out, bytes_of(node->input->address));
		if (!is_one) {
			kmeta_buffer_format(out, "  ");
			report_node(&text, log, node);
			say_buffer(r, &text);
		}
		kmeta_buffer_format(out, "%s", is_one ? end : "\n");
	}
	if (!is_one && is_markdown(r))
		kmeta_buffer_format(out, "\n");
	return status;
}

static enum kmeta_status say_frame(struct report *r, struct kmeta_finding *why)
{
	enum kmeta_status status;
	struct kmeta_buffer *out = say_out(r), text = { 0 };
	const struct kmeta_story_counts *a = &r->before, *b = &r->after;
	const char *const end = is_markdown(r) ? "  \n" : "\n";

	if (is_markdown(r))
		kmeta_buffer_format(out, "## What happened\n\n**");
	report_verdict(&text, r);
	say_buffer(r, &text);
	kmeta_buffer_format(out, is_markdown(r) ? "**\n\n" : "\n\n");
	status = say_nodes(r, end, why);
	if (r->records) {
		kmeta_buffer_format(out, "offsets %lld to %lld, ", (long long)r->first_offset,
		                    (long long)r->last_offset);
		kmeta_print_time(out, r->first_time, r->common.flags);
		kmeta_buffer_format(out, " to ");
		kmeta_print_time(out, r->last_time, r->common.flags);
		kmeta_buffer_format(out, "%s", end);
	}
	report_amount(out, r);
	report_gaps(out, r);
	kmeta_buffer_format(out, "%s", end);
	say_change(r, "brokers", TOTAL_BROKERS, a->brokers, b->brokers);
	say_change(r, ", fenced", TOTAL_FENCED, a->fenced, b->fenced);
	say_change(r, ", topics", TOTAL_TOPICS, a->topics, b->topics);
	say_change(r, ", partitions", TOTAL_PARTITIONS, a->partitions, b->partitions);
	kmeta_buffer_format(out, "%s", end);
	say_change(r, "partitions without a leader", TOTAL_LEADERLESS, a->leaderless,
	           b->leaderless);
	if (r->worst_leaderless > b->leaderless)
		kmeta_buffer_format(out, " (peak: %lld)", (long long)r->worst_leaderless);
	if (r->offline_before || r->offline_after)
		say_change(r, ", with an offline leader", TOTAL_OFFLINE, r->offline_before,
		           r->offline_after);
	say_change(r, ", under-replicated", TOTAL_UNDER_REPLICATED, a->under_replicated,
	           b->under_replicated);
	kmeta_buffer_format(out, "\n");
	return status;
}

/* ---- the story ---- */

static void say_mark(struct report *r, enum kmeta_severity severity)
{
	static const char *const marks[] = { "  ", "? ", "! " };
	static const char *const colors[] = { "", "\x1b[33m", "\x1b[31m" };
	const bool colored = r->common.flags & KMETA_SHOW_COLOR && severity != KMETA_NOTE;

	if (!is_markdown(r))
		kmeta_buffer_format(say_out(r), "%s%s%s", colored ? colors[severity] : "",
		                    marks[severity], colored ? "\x1b[0m" : "");
}

static void say_event(struct report *r, const struct line *line)
{
	struct kmeta_buffer *out = say_out(r), text = { 0 };
	const bool bold = is_markdown(r) && line->event.severity == KMETA_ERROR;

	say_mark(r, line->event.severity);
	if (is_markdown(r))
		kmeta_buffer_format(out, "- %s", bold ? "**" : "");
	kmeta_print_time(out, line->event.first_time, r->common.flags);
	kmeta_buffer_format(out, is_markdown(r) ? " @%lld " : "  @%-9lld ",
	                    (long long)line->event.first_offset);
	report_sentence(&text, line);
	say_buffer(r, &text);
	kmeta_buffer_format(out, "%s\n", bold ? "**" : "");
}

/*
 * Sorts lines, worst first: by severity, unclean elections, lost leaders, and then by cause and
 * time.
 */
static int order_of_worse(const void *a, const void *b)
{
	const struct line *x = *(const struct line *const *)a, *y = *(const struct line *const *)b;
	const struct kmeta_story_event *e = &x->event, *f = &y->event;

	if (e->severity != f->severity)
		return e->severity > f->severity ? -1 : 1;
	if (!e->effects.unclean != !f->effects.unclean)
		return e->effects.unclean ? -1 : 1;
	if (e->effects.lost != f->effects.lost)
		return e->effects.lost > f->effects.lost ? -1 : 1;
	if (e->cause != f->cause)
		return e->cause < f->cause ? -1 : 1;
	return (x > y) - (x < y);
}

/* Marks the least important lines if there are too many. False: out of memory. */
static bool leave_out_mildest(struct lines *lines, size_t most)
{
	struct line **worst;

	if (lines->count <= most)
		return true;
	worst = malloc(lines->count * sizeof(struct line *));
	if (!worst)
		return false;
	for (size_t i = 0; i < lines->count; i++)
		worst[i] = &lines->at[i];
	qsort(worst, lines->count, sizeof(struct line *), order_of_worse);
	for (size_t i = most; i < lines->count; i++)
		worst[i]->is_left_out = true;
	free(worst);
	return true;
}

static void say_events_left_out(struct report *r, int64_t count)
{
	begin_item(r);
	kmeta_buffer_format(say_out(r), "... and ");
	output_count(say_out(r), count, "more event", "more events");
	kmeta_buffer_format(say_out(r), " of equal or lower severity; use -o json to list all\n");
}

/* Prints at most "most" lines, in the order of time. */
static void say_story(struct report *r, size_t most)
{
	int64_t left_out = r->lines.dropped;

	begin_part(r, "Story");
	if (!leave_out_mildest(&r->lines, most))
		say_out(r)->failed = true;
	for (size_t i = 0; i < r->lines.count; i++) {
		if (r->lines.at[i].is_left_out) {
			left_out += r->lines.at[i].count;
			continue;
		}
		say_event(r, &r->lines.at[i]);
		if (!report_drain(r))
			return;
	}
	if (!r->lines.count) {
		begin_item(r);
		kmeta_buffer_format(say_out(r), r->events ? "no events to show\n" : "no events\n");
	}
	if (left_out)
		say_events_left_out(r, left_out);
}

/* ---- after the story ---- */

static void say_settings(struct report *r)
{
	const size_t count = r->settings_count < SETTINGS_KEPT ? r->settings_count : SETTINGS_KEPT;

	if (!r->has_bad || !count)
		return;
	begin_part(r, "Configs changed before the first error");
	for (size_t i = is_markdown(r) && count > MARKDOWN_LIST ? count - MARKDOWN_LIST : 0;
	     i < count; i++) {
		const struct setting *s =
			&r->settings[(r->settings_count - count + i) % SETTINGS_KEPT];
		struct kmeta_buffer text = { 0 };

		begin_item(r);
		kmeta_print_time(say_out(r), s->time, r->common.flags);
		kmeta_buffer_format(&text, "  @%lld  %s  %s  (", (long long)s->offset, s->about,
		                    s->detail);
		report_duration(&text, kmeta_time_span(s->time, r->bad_time));
		kmeta_buffer_format(&text, " earlier)");
		say_buffer(r, &text);
		kmeta_buffer_format(say_out(r), "\n");
	}
}

static bool is_same_downtime(const struct kmeta_downtime *a, const struct kmeta_downtime *b)
{
	for (size_t i = 0; i < a->worst_count && i < b->worst_count; i++)
		if (a->worst[i].partition != b->worst[i].partition ||
		    a->worst[i].milliseconds != b->worst[i].milliseconds ||
		    kmeta_bytes_compare(a->worst[i].name, b->worst[i].name) != 0)
			return false;
	return a->partitions == b->partitions && a->still == b->still && a->total == b->total;
}

static void say_down_partitions(struct report *r, const struct kmeta_downtime *d)
{
	struct kmeta_buffer *out = say_out(r);

	for (size_t i = 0; i < d->worst_count && !(is_markdown(r) && i == MARKDOWN_LIST); i++) {
		struct kmeta_buffer text = { 0 };

		begin_item(r);
		kmeta_topic_text(&text, &(struct kmeta_topic_count){ .name = d->worst[i].name });
		kmeta_buffer_format(&text, "/%d  ", d->worst[i].partition);
		report_down(&text, &d->worst[i]);
		say_buffer(r, &text);
		kmeta_buffer_format(out, "\n");
	}
}

/*
 * "told" is the list printed before: a partition without a leader is also below its minimum ISR,
 * but need not be listed twice.
 */
static void say_downtime(struct report *r, const char *title, enum kmeta_downtime_kind kind,
                         const struct kmeta_downtime *d, const struct kmeta_downtime *told)
{
	struct kmeta_buffer *out = say_out(r);

	if (!d->partitions)
		return;
	begin_part(r, title);
	begin_item(r);
	if (told && is_same_downtime(told, d)) {
		kmeta_buffer_format(out, "same partitions and durations as above\n");
		return;
	}
	kmeta_buffer_format(out, report_downtime_is_bound(r, kind) ? "at least " : "");
	output_count(out, d->partitions, "partition", "partitions");
	kmeta_buffer_format(out, ", %lld still affected at the end; ", (long long)d->still);
	report_duration(out, d->total);
	kmeta_buffer_format(out, " total across all partitions\n");
	say_down_partitions(r, d);
}

static void say_downtimes(struct report *r)
{
	struct kmeta_downtime leaderless, under;

	kmeta_story_downtime(r->story, KMETA_DOWNTIME_LEADERLESS, &leaderless);
	say_downtime(r, "Without leader", KMETA_DOWNTIME_LEADERLESS, &leaderless, NULL);
	kmeta_story_downtime(r->story, KMETA_DOWNTIME_UNDER_MIN_ISR, &under);
	say_downtime(r, "Below min.insync.replicas", KMETA_DOWNTIME_UNDER_MIN_ISR, &under,
	             &leaderless);
}

static void say_cause(struct report *r, const struct kmeta_problem_cause *cause)
{
	struct kmeta_buffer text = { 0 };

	begin_item(r);
	kmeta_buffer_format(&text, "%s: ", kmeta_severity_name(cause->severity));
	cause_put(&text, cause, r->common.flags & ~(unsigned)KMETA_SHOW_COLOR);
	say_buffer(r, &text);
	kmeta_buffer_format(say_out(r), "\n");
}

static enum kmeta_status say_problems(struct report *r, struct kmeta_finding *why)
{
	const struct kmeta_problem_cause *cause;
	struct kmeta_causes *causes = NULL;
	const enum kmeta_status status = report_causes(r, &causes, why);
	size_t count = 0;

	begin_part(r, "Problems at the end");
	for (; (cause = kmeta_causes_at(causes, count)); count++) {
		if (is_markdown(r) && (cause->severity == KMETA_NOTE || count == MARKDOWN_PROBLEMS))
			break;
		say_cause(r, cause);
	}
	kmeta_causes_free(causes);
	if (status == KMETA_OK && !count) {
		begin_item(r);
		kmeta_buffer_format(say_out(r), "none%s\n",
		                    is_markdown(r) ? " at warning level or above" : "");
	}
	return status;
}

static void say_command(struct report *r, const char *command, const char *point)
{
	output_keep_whole(&r->common.out);
	kmeta_buffer_format(say_out(r), "%s%s ", is_markdown(r) ? "    " : "  ", command);
	quote_address(say_out(r), r->log.best->path);
	kmeta_buffer_format(say_out(r), "%s\n", point);
}

static void say_commands(struct report *r)
{
	enum { AROUND = 100 };
	const int64_t end = kmeta_image_moment(kmeta_story_image(r->story)).end_offset;
	char text[96];

	if (!r->records)
		return;
	begin_part(r, "More details");
	if (r->has_bad) {
		const int64_t stop = r->bad_offset + AROUND < end ? r->bad_offset + AROUND : end;

		snprintf(text, sizeof(text), "kmeta dump --offset=%lld..%lld",
		         (long long)r->bad_offset, (long long)stop - 1);
		say_command(r, text, "");
		snprintf(text, sizeof(text), "@%lld", (long long)r->bad_offset);
		say_command(r, "kmeta image --problems", text);
	}
	say_command(r, "kmeta history --brokers", "");
	snprintf(text, sizeof(text), "@%lld", (long long)r->last_offset + 1);
	say_command(r, "kmeta image --problems", text);
}

static enum kmeta_status say_tail(struct report *r, struct kmeta_finding *why)
{
	enum kmeta_status status;

	say_settings(r);
	say_downtimes(r);
	status = say_problems(r, why);
	say_commands(r);
	return status;
}

/* How many lines remain for events in markdown, but always some. */
static size_t room_for_story(size_t others)
{
	enum { STORY_FRAME = 4, LEAST = 5 };

	return others + STORY_FRAME + LEAST < MARKDOWN_LINES ? MARKDOWN_LINES - STORY_FRAME - others
	                                                     : LEAST;
}

/* Makes head and tail first, to know how many lines remain for the story. */
enum kmeta_status report_text(struct report *r, struct kmeta_finding *why)
{
	struct kmeta_buffer *out = say_out(r), tail = { 0 };
	const size_t begin = out->size;
	size_t most = SIZE_MAX;
	enum kmeta_status status;

	status = say_tail(r, why);
	kmeta_buffer_add(&tail, out->at + begin, out->size - begin);
	out->size = begin;
	if (status == KMETA_OK)
		status = say_frame(r, why);
	if (is_markdown(r) && !r->verbose)
		most = room_for_story(output_lines(out, begin) + output_lines(&tail, 0));
	say_story(r, most);
	kmeta_buffer_add(out, tail.at, tail.size);
	out->failed |= !buffer_close(&tail);
	return status;
}
