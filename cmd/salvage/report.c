/* SPDX-License-Identifier: Apache-2.0 */
/* report.c: prints the source of each part, what was lost, and what to do next. */
#include <stdarg.h>
#include <stdio.h>

#include "core/base/quote.h"
#include "core/print/json_writer.h"
#include "salvage.h"

static struct kmeta_buffer *lines(struct salvage *s)
{
	return s->format == PLAN_AS_SCRIPT ? &s->report : &s->common.out.buffer;
}

static bool is_json(const struct salvage *s)
{
	return s->format == PLAN_AS_JSON;
}

/* Ends a line, and writes the buffer if it is large. */
static void end_line(struct salvage *s)
{
	kmeta_buffer_add(lines(s), "\n", 1);
	if (s->common.quiet)
		lines(s)->size = 0;
	output_drain(&s->common.out);
}

void report_line(struct salvage *s, const char *what, const char *format, ...)
{
	char text[4096];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	if (is_json(s)) {
		IN_OBJECT (lines(s), NULL) {
			member_text(lines(s), "what", what);
			member_text(lines(s), "message", text);
		}
	} else {
		quote_line(lines(s), "%s: %s", what, text);
	}
	end_line(s);
}

/* ---- stretches ---- */

static void end_stretch(struct salvage *s)
{
	const struct stretch *t = &s->stretch;

	if (!t->batches)
		return;
	if (is_json(s)) {
		IN_OBJECT (lines(s), NULL) {
			member_text(lines(s), "what", "stretch");
			member_number(lines(s), "first", t->first);
			member_number(lines(s), "last", t->last);
			member_number(lines(s), "batches", t->batches);
			member_number(lines(s), "bytes", t->bytes);
			member_text(lines(s), "from", s->common.paths[t->input]);
		}
	} else {
		quote_line(lines(s), "%lld..%lld from %s, %s in %s", (long long)t->first,
		           (long long)t->last, s->common.paths[t->input],
		           form_count(t->batches, "batch").at, form_count(t->bytes, "byte").at);
	}
	end_line(s);
	s->stretch = (struct stretch){ 0 };
}

/* ---- missing records ---- */

static const char *meaning_of_hole(const struct salvage *s, struct kmeta_range hole)
{
	if (hole.last < s->merged->usable.first)
		return "the new log starts at a later snapshot that covers these offsets";
	if (s->past_holes)
		return "later records are still replayed";
	return hole.first == s->merged->usable.last + 1 ? "the new log ends at this gap"
	                                                : "this is an additional gap";
}

static void put_batch_time(struct kmeta_buffer *out, const struct salvage *s, const char *word,
                           const struct kmeta_batch *batch)
{
	buffer_format(out, "%s %s in epoch %d", word,
	              form_time(batch->max_timestamp, s->common.flags).at, batch->epoch);
}

static void report_hole(struct salvage *s, struct kmeta_range hole)
{
	struct kmeta_buffer between = { 0 };

	s->is_lost = true;
	if (s->before.size && s->step.batch.base_offset - 1 == hole.last) {
		put_batch_time(&between, s, ": between", &s->before);
		put_batch_time(&between, s, " and", &s->step.batch);
	}
	if (hole.last == INT64_MAX)
		report_line(s, "lost",
		            "offsets %lld and later: these records were written, but no input "
		            "has a valid copy",
		            (long long)hole.first);
	else
		report_line(s, "lost", "offsets %lld..%lld, missing from all inputs%.*s; %s",
		            (long long)hole.first, (long long)hole.last, (int)between.size,
		            between.at ? between.at : "", meaning_of_hole(s, hole));
	kmeta_buffer_release(&between);
}

static void report_holes_before(struct salvage *s, int64_t offset)
{
	const struct kmeta_merged *m = s->merged;

	end_stretch(s);
	while (s->holes_reported < m->gaps_count && m->gaps[s->holes_reported].first < offset)
		report_hole(s, m->gaps[s->holes_reported++]);
}

void report_batch(struct salvage *s)
{
	const struct kmeta_batch *batch = &s->step.batch;
	struct stretch *t = &s->stretch;

	common_progress(&s->common, s->bytes_read += batch->size, s->merged->bytes);
	if (!t->batches || t->input != s->step.copy || t->last + 1 != batch->base_offset) {
		report_holes_before(s, batch->base_offset);
		*t = (struct stretch){ .input = s->step.copy, .first = batch->base_offset };
	}
	if (batch->base_offset > s->merged->usable.last && !s->past_holes)
		return;
	t->last = batch->last_offset;
	t->batches++;
	t->bytes += batch->size;
}

static void report_input(struct salvage *s, size_t number)
{
	const struct kmeta_merge_copy *in = &s->merged->copies[number],
				      *winner = &s->merged->copies[in->winner];
	const char *const *addresses = s->common.paths;

	s->is_lost |= in->differs_from >= 0;
	if (in->differs_from >= 0)
		report_line(s, "dropped",
		            "%s, offsets %lld (epoch %d) to %lld: diverges from %s, which ends "
		            "in epoch %d",
		            addresses[number], (long long)in->differs_from, in->differs_epoch,
		            (long long)in->last, addresses[in->winner], winner->last_epoch);
	else if (in->is_being_written && in->last == s->merged->usable.last)
		report_line(s, "left out",
		            "incomplete batch at offset %lld of %s (still being written)",
		            (long long)in->last + 1, addresses[number]);
}

/* Neither --quiet nor a redirected script may hide this loss. */
static void report_omitted_end(struct salvage *s)
{
	struct kmeta_finding loss;

	if (!common_loses_end(&s->common, &loss))
		return;
	s->is_lost = s->omits_end = true;
	report_line(s, "lost", "%s", loss.message);
	if (s->common.quiet || s->format == PLAN_AS_SCRIPT)
		common_say(&s->common, &loss);
}

void report_losses(struct salvage *s)
{
	const struct kmeta_merged *m = s->merged;

	if (!s->past_holes && m->usable.last < m->last)
		report_line(s, "lost",
		            "offsets %lld..%lld (after the gap); use --past-holes to include "
		            "these records in a snapshot",
		            (long long)s->step.batch.base_offset, (long long)m->last);
	report_holes_before(s, INT64_MAX);
	report_omitted_end(s);
	if (m->first >= 0 && m->last < m->usable.first)
		report_line(s, "dropped",
		            "the log up to offset %lld, which is covered by a newer snapshot",
		            (long long)m->last);
	for (size_t i = 0; i < m->copies_count; i++)
		report_input(s, i);
	for (size_t i = 0; i < m->checkpoints_count; i++) {
		if (!m->checkpoints[i].contradicts)
			continue;
		s->is_lost = true;
		report_line(s, "dropped",
		            "%s is inconsistent with the log: no batch matches the snapshot's "
		            "end offset and epoch",
		            port_basename(m->checkpoints[i].path));
	}
	if (s->witness.lack == WITNESS_BEHIND_PARTITIONS) {
		s->is_lost = true;
		report_line(s, "lost", "offsets %lld and later: %s", (long long)m->last + 1,
		            witness_lack_text(&s->witness).at);
	} else if (witness_restores_backup(s->disks, s->merge)) {
		s->is_lost = true;
		report_line(
			s, "lost",
			"any records after the end of the backup, because no node's own log is left");
	}
	s->is_lost |= m->doubts_count > 0;
	for (size_t i = 0; i < m->doubts_count; i++)
		report_line(s, "doubtful", "offset %lld in %s: %s", (long long)m->doubts[i].offset,
		            m->doubts[i].file, m->doubts[i].message);
}

/* ---- the result ---- */

/* Salvage copies the log as it is, so it cannot hold retention. --quiet must not hide this. */
static void warn_of_retention(struct salvage *s)
{
	struct kmeta_finding risk;

	if (s->witness.lack == WITNESS_FOUND)
		return;
	common_fault(
		&risk, KMETA_BAD_ARGUMENT, NULL,
		"the retention configs may be outdated, because %s. Unless a leader has a newer "
		"log, use kmeta recover, which suspends retention",
		witness_lack_text(&s->witness).at);
	if (s->common.quiet || is_json(s))
		common_say(&s->common, &risk);
	else
		report_line(s, "warning", "%s", risk.message);
}

static void say_next_steps(struct salvage *s)
{
	struct kmeta_buffer text = { 0 };

	/* JSON keeps the released value of "what". */
	report_line(
		s, is_json(s) ? "beware" : "warning",
		"a node that lost records may vote for a leader that is missing committed "
		"records. If the other controllers still have a majority, let the node replicate "
		"from them instead");
	if (s->format == PLAN_AS_SCRIPT) {
		common_print_script(&s->common, &s->plan, kmeta_buffer_bytes(&s->report),
		                    s->dry_run ? nullptr : &s->place);
	} else if (is_json(s)) {
		for (size_t n = 0; n < s->plan.count; n++) {
			buffer_text(&text, n ? "; " : "");
			plan_put_sentence(&text, &s->plan.steps[n]);
		}
		report_line(s, "next", "%.*s", (int)text.size, text.size ? text.at : "");
	} else if (!s->common.quiet) {
		plan_put_text(&text, &s->plan, false);
		output_steps(&s->common.out, &text);
	}
	lines(s)->failed |= !buffer_close(&text);
}

static void put_summary(struct salvage *s)
{
	struct kmeta_buffer *out = lines(s);

	IN_OBJECT (out, NULL)
		IN_OBJECT (out, "summary") {
			member_number(out, "first", s->log.segments ? s->merged->usable.first : -1);
			member_number(out, "last", s->log.segments ? s->merged->usable.last : -1);
			member_count(out, "segments", s->log.segments);
			member_count(out, "checkpoints", s->checkpoints_count);
			member_bool(out, "lost", s->is_lost);
			member_text_or_null(out, "out", s->out);
			plan_put_json(out, &s->plan);
		}
	end_line(s);
}

void report_made(struct salvage *s)
{
	struct kmeta_buffer content = { 0 };

	if (s->log.segments)
		buffer_format(&content, "offsets %lld..%lld in %s, ",
		              (long long)s->merged->usable.first, (long long)s->merged->usable.last,
		              form_count((int64_t)s->log.segments, "segment").at);
	if (s->past_holes)
		kmeta_buffer_format(&content, "the state in snapshot %s", s->state_name);
	else
		names_put_count(&content, (int64_t)s->checkpoints_count, "snapshot", "snapshots");
	report_line(s, s->dry_run ? "would write" : "wrote", "%s%s%s%s", s->out ? s->out : "",
	            s->out ? ": " : "", buffer_string(&content),
	            s->dry_run     ? ""
	            : s->no_verify ? ", not verified"
	                           : ", read back and verified");
	kmeta_buffer_release(&content);
	warn_of_retention(s);
	say_next_steps(s);
	if (is_json(s))
		put_summary(s);
}
