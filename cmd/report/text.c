/* SPDX-License-Identifier: Apache-2.0 */
/* text.c: prints the report as text or markdown. */
#include <stdio.h>

#include "../common/output/cause.h"
#include "core/base/quote.h"
#include "text_lines.h"

/* Limits for markdown. */
enum { MARKDOWN_LINES = 60, MARKDOWN_PROBLEMS = 5, MARKDOWN_LIST = 3 };

/* ---- the head ---- */

static void say_change(struct report *r, const char *what, enum state_total total)
{
	const struct form_text was = count_text(r->before.of[total]);
	const struct form_text is = count_text(r->after.of[total]);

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

/* Names and messages in the verdict have no line breaks. */
static void say_verdict(struct report *r)
{
	struct kmeta_buffer text = { 0 };

	report_verdict(&text, r, r->wants_summary && !is_markdown(r) ? "\n" : NULL);
	for (struct kmeta_bytes left = kmeta_buffer_bytes(&text); left.size && !text.failed;) {
		say_safely(r, bytes_take_until(&left, '\n'));
		buffer_text(say_out(r), left.size ? "\n" : "");
	}
	say_out(r)->failed |= !buffer_close(&text);
}

static enum kmeta_status say_frame(struct report *r, struct kmeta_finding *why)
{
	enum kmeta_status status;
	struct kmeta_buffer *out = say_out(r);
	const char *const end = is_markdown(r) ? "  \n" : "\n";

	if (is_markdown(r))
		kmeta_buffer_format(out, "## What happened\n\n**");
	say_verdict(r);
	kmeta_buffer_format(out, is_markdown(r) ? "**\n\n" : "\n\n");
	status = say_nodes(r, end, why);
	if (r->records)
		buffer_format(out, "offsets %lld to %lld, %s to %s%s", (long long)r->first_offset,
		              (long long)r->last_offset,
		              form_time(r->first_time, r->common.flags).at,
		              form_time(r->last_time, r->common.flags).at, end);
	report_amount(out, r);
	report_gaps(out, r);
	kmeta_buffer_format(out, "%s", end);
	say_change(r, "brokers", TOTAL_BROKERS);
	say_change(r, ", fenced", TOTAL_FENCED);
	say_change(r, ", topics", TOTAL_TOPICS);
	say_change(r, ", partitions", TOTAL_PARTITIONS);
	kmeta_buffer_format(out, "%s", end);
	say_change(r, "partitions without a leader", TOTAL_LEADERLESS);
	if (r->worst_leaderless > r->after.of[TOTAL_LEADERLESS].least)
		buffer_format(out, " (peak: %s)",
		              count_text(report_down_count(r, KMETA_DOWNTIME_LEADERLESS,
		                                           r->worst_leaderless))
		                      .at);
	if (r->before.of[TOTAL_OFFLINE].least || r->after.of[TOTAL_OFFLINE].least)
		say_change(r, ", with an offline leader", TOTAL_OFFLINE);
	say_change(r, ", under-replicated", TOTAL_UNDER_REPLICATED);
	kmeta_buffer_format(out, "\n");
	return status;
}

/* ---- the summary ---- */

static void say_episode(struct report *r, const struct episode *e, int offset_width)
{
	enum { HEAD = sizeof("! 2026-12-09T23:59:59  ongoing  ") - 1, ROOMY = 100 };
	struct output *o = &r->common.out;
	struct kmeta_buffer *out = say_out(r);
	const struct form_text span = episode_duration(e);
	const bool bold = is_markdown(r) && e->severity == KMETA_ERROR;
	const size_t start = out->size;
	const struct form_text time = form_time(e->first_time, r->common.flags | SHOW_FORMS);

	say_mark(r, e->severity);
	if (is_markdown(r))
		buffer_format(out, *span.at ? "- %s%s @%lld (%s) " : "- %s%s @%lld%s ",
		              bold ? "**" : "", time.at, (long long)e->first_offset, span.at);
	else
		buffer_format(out, "%s  %7s  ", time.at, span.at);
	if (offset_width)
		buffer_format(out, "@%-*lld  ", offset_width, (long long)e->first_offset);
	say_safely(r, kmeta_buffer_bytes(&e->text));
	buffer_format(out, "%s\n", bold ? "**" : "");
	output_wrap(o, start,
	            o->width < ROOMY ? 2 * SENTENCE_INDENT
	                             : HEAD + (offset_width ? (size_t)offset_width + 3 : 0));
}

static void say_events_of(struct report *r, const struct episode *e)
{
	for (size_t i = 0; i < e->lines.count; i++) {
		buffer_text(say_out(r), "    ");
		say_event(r, &e->lines.at[i]);
	}
	if (!e->lines.dropped)
		return;
	buffer_text(say_out(r), "    ");
	begin_item(r);
	buffer_format(say_out(r), "... and %s of equal or lower severity; -v alone lists all\n",
	              form_count(e->lines.dropped, "more event").at);
}

static void say_routine(struct report *r, size_t first)
{
	const struct episode *e;

	for (size_t n = first; (e = episodes_at(r->episodes, n)); n++) {
		if (n == first || r->verbose)
			begin_item(r);
		buffer_text(say_out(r), n == first || r->verbose ? "routine: " : ", ");
		say_safely(r, kmeta_buffer_bytes(&e->text));
		buffer_text(say_out(r), r->verbose || !episodes_at(r->episodes, n + 1) ? "\n" : "");
		say_events_of(r, e);
	}
}

/* Prints at most "most" lines before that of the routine. */
static void say_summary(struct report *r, size_t most)
{
	const size_t left_out = episodes_limit(r->episodes, most);
	const int offset_width =
		is_markdown(r) ? 0 : snprintf(NULL, 0, "%lld", (long long)r->last_offset);
	const struct episode *e;
	size_t n = 0;

	begin_part(r, "Summary");
	for (; (e = episodes_at(r->episodes, n)) && !e->is_routine; n++) {
		if (e->is_left_out)
			continue;
		say_episode(r, e, offset_width);
		say_events_of(r, e);
	}
	if (left_out || !n) {
		begin_item(r);
		buffer_format(say_out(r),
		              n   ? "... and %zu more; use -o text to list all\n"
		              : e ? "nothing but routine\n"
		                  : "no events\n",
		              left_out);
	}
	say_routine(r, n);
}

/* ---- the tail ---- */

static void say_settings(struct report *r)
{
	const size_t count = r->settings_count < SETTINGS_KEPT ? r->settings_count : SETTINGS_KEPT;

	if (!r->has_bad || !count)
		return;
	begin_part(r, "Configs changed before the first error");
	for (size_t i = 0; i < count; i++) {
		const struct setting *s =
			&r->settings[(r->settings_count - count + i) % SETTINGS_KEPT];
		struct kmeta_buffer text = { 0 };

		begin_item(r);
		kmeta_print_time(say_out(r), s->time, r->common.flags);
		kmeta_buffer_format(
			&text, "  @%lld  %s  %s  (%s earlier)", (long long)s->offset, s->about,
			s->detail,
			duration_text(kmeta_time_span(s->time, r->bad_time), r->common.flags).at);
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

static void say_down_partitions(struct report *r, enum kmeta_downtime_kind kind,
                                const struct kmeta_downtime *d)
{
	struct kmeta_buffer *out = say_out(r);

	for (size_t i = 0; i < d->worst_count && !(is_markdown(r) && i == MARKDOWN_LIST); i++) {
		struct kmeta_buffer text = { 0 };

		begin_item(r);
		kmeta_topic_text(&text, &(struct kmeta_topic_count){ .name = d->worst[i].name });
		kmeta_buffer_format(&text, "/%d  ", d->worst[i].partition);
		report_down(&text, &d->worst[i], episodes_doubt(r->episodes, kind, &d->worst[i]),
		            r->common.flags);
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
	count_put(out, report_down_count(r, kind, d->partitions), "partition", "partitions");
	buffer_format(out, ", %s still affected at the end; ",
	              count_text(r->after.of[report_total_of(kind)]).at);
	duration_put(out, d->total, episodes_doubt(r->episodes, kind, NULL), r->common.flags);
	buffer_text(out, " total across all partitions\n");
	say_down_partitions(r, kind, d);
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
	for (size_t n = 0; (cause = kmeta_causes_at(causes, n)); n++) {
		if (!(cause = cause_in_text(cause)))
			continue;
		if (is_markdown(r) && (cause->severity == KMETA_NOTE || count == MARKDOWN_PROBLEMS))
			break;
		say_cause(r, cause);
		count++;
	}
	kmeta_causes_free(causes);
	if (status == KMETA_OK && !count) {
		begin_item(r);
		kmeta_buffer_format(say_out(r), "%s%s\n", report_no_problems(r),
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

static void say_command_in_range(struct report *r, const char *words, const char *comment)
{
	const char *const range[][2] = { { " --since=", r->common.since },
		                         { " --until=", r->log.best->point },
		                         { " --time=", r->time_text },
		                         { " --offset=", r->offset_text } };
	struct kmeta_buffer command = { 0 };

	buffer_text(&command, words);
	for (size_t n = 0; n < COUNT(range); n++)
		if (range[n][1])
			quote_after(&command, range[n][0], bytes_of(range[n][1]));
	say_command(r, buffer_string(&command), comment);
	say_out(r)->failed |= !buffer_close(&command);
}

static void say_commands(struct report *r)
{
	enum { AROUND = 100 };
	const int64_t end = kmeta_image_moment(kmeta_story_image(r->story)).end_offset;
	char text[96];

	if (!r->records)
		return;
	begin_part(r, "More details");
	if (r->wants_summary && !r->verbose)
		say_command_in_range(r, "kmeta report --summary -v",
		                     is_markdown(r) ? "" : "  # the events under each line");
	if (r->has_bad) {
		const int64_t stop = r->bad_offset + AROUND < end ? r->bad_offset + AROUND : end;

		snprintf(text, sizeof(text), "kmeta dump --offset=%lld..%lld",
		         (long long)r->bad_offset, (long long)stop - 1);
		say_command(r, text, "");
		snprintf(text, sizeof(text), "@%lld", (long long)r->bad_offset);
		say_command(r, "kmeta image --problems", text);
	}
	if (r->wants_summary)
		return;
	say_command_in_range(r, "kmeta history --brokers", "");
	snprintf(text, sizeof(text), "@%lld", (long long)r->last_offset + 1);
	say_command(r, "kmeta image --problems", text);
}

static enum kmeta_status say_tail(struct report *r, struct kmeta_finding *why)
{
	enum kmeta_status status;

	if (r->has_events)
		say_settings(r);
	if (r->has_events || is_markdown(r))
		say_downtimes(r);
	status = say_problems(r, why);
	say_commands(r);
	return status;
}

/* How many lines remain for the summary. Markdown limits them, but always has some. */
static size_t room_for_summary(const struct report *r, size_t others)
{
	enum { FRAME = 5, LEAST = 5 };

	if (!is_markdown(r) || r->verbose)
		return SIZE_MAX;
	return others + FRAME + LEAST < MARKDOWN_LINES ? MARKDOWN_LINES - FRAME - others : LEAST;
}

/* The head needs the whole log, so it follows a list that was too long to keep. */
static enum kmeta_status print_with_events(struct report *r, struct kmeta_finding *why)
{
	const bool is_head_late = r->has_begun_events;

	if (is_head_late) {
		say_events(r);
		buffer_char(say_out(r), '\n');
	}
	if (say_frame(r, why) != KMETA_OK)
		return KMETA_FAILED;
	if (!is_head_late)
		say_events(r);
	return say_tail(r, why);
}

/* Makes head and tail first, to know how many lines remain for the summary. */
static enum kmeta_status print_with_summary(struct report *r, struct kmeta_finding *why)
{
	struct kmeta_buffer *out = say_out(r), tail = { 0 };
	const size_t begin = out->size;
	enum kmeta_status status;

	status = say_tail(r, why);
	kmeta_buffer_add(&tail, out->at + begin, out->size - begin);
	out->size = begin;
	if (status == KMETA_OK)
		status = say_frame(r, why);
	say_summary(r, room_for_summary(r, output_lines(out, begin) + output_lines(&tail, 0)));
	kmeta_buffer_add(out, tail.at, tail.size);
	out->failed |= !buffer_close(&tail);
	return status;
}

enum kmeta_status report_text(struct report *r, struct kmeta_finding *why)
{
	return r->has_events ? print_with_events(r, why) : print_with_summary(r, why);
}
