/* SPDX-License-Identifier: Apache-2.0 */
/* reading.c: reads a story once, and collects the data for the report. */
#include <stdlib.h>
#include <string.h>

#include "cluster/problems/of_input.h"
#include "cluster/state/walk.h"
#include "core/select/filter.h"
#include "report.h"

static bool is_of_broker(const struct kmeta_filter *filter, const struct kmeta_story_event *e)
{
	if (!filter->brokers.count || (e->broker >= 0 && filter_wants_broker(filter, e->broker)))
		return true;
	for (size_t i = 0; i < e->effects.to_count; i++)
		if (filter_wants_broker(filter, e->effects.to[i].broker))
			return true;
	return false;
}

/* Keeps the last settings before the first error. */
static void report_note_setting(struct report *r, const struct kmeta_story_event *e)
{
	struct setting *s = &r->settings[r->settings_count % SETTINGS_KEPT];

	if (r->has_bad || e->cause != KMETA_CAUSE_SETTING)
		return;
	free(s->about);
	free(s->detail);
	*s = (struct setting){ e->first_offset, e->first_time, strdup(e->about),
		               strdup(e->detail) };
	r->lines.failed |= !s->about || !s->detail;
	r->settings_count++;
}

static void note_bad(struct report *r, const struct kmeta_story_event *e)
{
	if (e->severity != KMETA_ERROR || r->has_bad)
		return;
	r->has_bad = true;
	r->bad_offset = e->first_offset;
	r->bad_time = e->first_time;
}

/* Counts an event for the range, also if the options leave it out. */
static void judge_event(struct report *r, const struct kmeta_story_event *e)
{
	if (!r->events++) {
		r->first_offset = e->first_offset;
		r->first_time = e->first_time;
	}
	r->last_offset = e->last_offset;
	r->last_time = e->last_time > r->last_time ? e->last_time : r->last_time;
	r->records += e->records;
	if (e->leaderless > r->worst_leaderless)
		r->worst_leaderless = e->leaderless;
}

static bool take_event(struct report *r, const struct kmeta_story_event *e)
{
	const bool is_chosen =
		r->only[e->cause] && e->touches_topic && is_of_broker(r->common.filter, e);

	report_note_setting(r, e);
	lanes_add(&r->brokers, &r->controllers, e);
	judge_event(r, e);
	bins_add(&r->bins, e, is_chosen && e->cause != KMETA_CAUSE_NO_OP);
	if (!episodes_add(r->episodes, e, is_chosen && r->has_summary))
		r->lines.failed = true;
	if (!is_chosen) {
		lines_pass_over(&r->lines, e);
		return !r->lines.failed;
	}
	note_bad(r, e);
	r->chosen_events++;
	r->chosen_records += e->records;
	if (!r->has_events)
		return !r->lines.failed;
	if (r->format == REPORT_JSON) {
		report_json_event(r, e);
		return report_drain(r);
	}
	if (report_is_text(r))
		report_text_make_room(r);
	if (e->cause != KMETA_CAUSE_NO_OP || r->verbose || r->only_text)
		lines_add(&r->lines, e, story_event_facts(r->story), episodes_lead(r->episodes));
	return !r->lines.failed && (!r->has_begun_events || report_drain(r));
}

bool report_drain(struct report *r)
{
	enum { MUCH = 1 << 16 };
	struct kmeta_buffer *out = &r->common.out.buffer;

	if (!r->file)
		return output_drain(&r->common.out);
	if (out->size < MUCH)
		return true;
	output_hide_temporary(&r->common.out, out);
	return place_drain(r->file, out);
}

/* Reports a finding, and keeps the first error for the report. */
bool report_finding(void *context, const struct kmeta_finding *finding)
{
	struct report *r = context;
	const bool is_gap = finding->code == KMETA_RECORDED_GAP;

	if (!r->is_broken && common_hides(finding->code)) {
		r->is_broken = true;
		r->damage = *finding;
	}
	if (is_gap && !r->gaps++)
		r->gap_offset = finding->offset;
	r->has_unknown_record |= finding->code == KMETA_UNKNOWN_RECORD;
	return common_report(&r->common, finding);
}

/* Begins a lane for each broker in the first state, or in that after a hole. */
static enum kmeta_status begin_lanes(struct report *r, struct kmeta_finding *why)
{
	const struct kmeta_image *image = kmeta_story_image(r->story);
	const struct kmeta_quorum quorum = kmeta_image_quorum(image);
	const int64_t time = kmeta_image_moment(image).timestamp;
	struct kmeta_story_event event = { .first_time = time,
		                           .cause = KMETA_CAUSE_CONTROLLER_ELECTED,
		                           .broker = quorum.leader };
	enum kmeta_status status;

	r->leaps = story_leaps(r->story);
	lines_note_hole(&r->lines);
	if (!r->complete_from && image->is_partial)
		r->complete_from = image->rewound.complete.end_offset;
	if (quorum.leader >= 0)
		lanes_add(&r->brokers, &r->controllers, &event);
	FOR_EACH_WALKED (entity, image, KMETA_BROKER, 0, &status, why) {
		const struct kmeta_field *id = kmeta_fields_find(entity.fields, "brokerId"),
					 *fenced = kmeta_fields_find(entity.fields, "fenced");

		if (!fenced && entity.unknown)
			continue;
		event.broker = (int32_t)id->value.integer;
		event.cause = fenced && fenced->value.integer ? KMETA_CAUSE_BROKER_FENCED
		                                              : KMETA_CAUSE_BROKER_UNFENCED;
		lanes_add(&r->brokers, &r->controllers, &event);
	}
	return status;
}

enum kmeta_status report_causes(const struct report *r, struct kmeta_causes **causes,
                                struct kmeta_finding *why)
{
	const struct kmeta_problem_options options = { .size = sizeof(options),
		                                       .address = r->log.best->path,
		                                       .causes = causes };
	const struct problems_input input = { .path = r->log.best->path,
		                              .dialect = r->common.dialect,
		                              .files = &r->common.configs,
		                              .state = kmeta_story_image(r->story),
		                              .watched = story_watched_state(r->story) };

	return problems_of_input(&input, &options, why);
}

const char *report_no_problems(const struct report *r)
{
	return kmeta_story_image(r->story)->is_partial ? "none known" : "none";
}

/* Returns how many lines of events to keep for each line of the summary. */
static size_t lines_of_episode(const struct report *r)
{
	enum { IN_PAGE = 200 };

	if (r->format == REPORT_HTML)
		return IN_PAGE;
	return r->wants_summary && r->verbose && r->format != REPORT_JSON ? LINES_KEPT : 0;
}

enum kmeta_status report_read(struct report *r, struct kmeta_finding *why)
{
	struct kmeta_story_event event;
	enum kmeta_status status;

	r->complete_from = 0;
	if (!(r->episodes = episodes_new(r->story, lines_of_episode(r), why)))
		return KMETA_FAILED;
	status = begin_lanes(r, why);
	while (status == KMETA_OK &&
	       (status = kmeta_story_next(r->story, &event, why)) == KMETA_OK) {
		if (!take_event(r, &event))
			break;
		if (r->leaps != story_leaps(r->story))
			status = begin_lanes(r, why);
	}
	progress_hide(&r->common.progress);
	if (r->lines.failed || (status == KMETA_END && !episodes_finish(r->episodes)))
		return finding_memory(why);
	r->before = story_first_totals(r->story);
	r->after = totals_of_state(kmeta_story_image(r->story));
	return status == KMETA_END ? KMETA_OK : status;
}
