/* SPDX-License-Identifier: Apache-2.0 */
/* window.c: resolves the two ends of a question, and holds them against what an input has. */
#include "core/select/window.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/port.h"
#include "core/base/typed.h"
#include "core/log/clock_step.h"
#include "core/log/logdir.h"
#include "core/select/address.h"
#include "core/select/timestamp.h"

enum { DAY = 24 * 60 * 60 * 1000 };

/* ---- choosing the day ---- */

enum kmeta_status window_clock_add(struct window_clock *clock, struct extent *extent,
                                   struct kmeta_finding *why)
{
	struct kmeta_clock own;
	const enum kmeta_status status = address_clock(extent, clock->now, &own, why);
	const int64_t start = extent_read_start(extent) ? extent->start.time : INT64_MIN;

	if (!clock->has_log || start < clock->start)
		clock->start = start;
	if (!clock->has_log || own.latest > clock->end)
		clock->end = own.latest;
	clock->last_day = clock->end < clock->now ? clock->end : clock->now;
	clock->has_log = true;
	return status;
}

/*
 * Returns the end of a range that a time of day names. That is the last such time in the log, unless it
 * is before the start of the range, or further before the log than the next one is after it.
 */
static int64_t choose_last_day(struct kmeta_range range, struct kmeta_bytes text,
                               const struct window_clock *clock, bool is_whole_unit)
{
	/* The text is parsed again, since a day has 23 or 25 hours when summer time begins or ends. */
	const struct kmeta_clock later = { clock->now, range.last + DAY + DAY / 2 };
	const double last = (double)range.last;

	if (range.first > INT64_MIN
	            ? range.last < range.first
	            : range.last < clock->start &&
	                      last + (double)DAY - (double)clock->end < (double)clock->start - last)
		time_parse((const char *)text.data, text.size, later, is_whole_unit, &range.last);
	return range.last;
}

/* ---- A..B ---- */

/* Without dots, both ends are the whole text. */
static void split_ends(struct kmeta_bytes text, struct kmeta_bytes ends[2])
{
	const uint8_t *dots = memmem(text.data, text.size, "..", 2);

	ends[0] = ends[1] = text;
	if (!dots)
		return;
	ends[0].size = (size_t)(dots - text.data);
	ends[1] = (struct kmeta_bytes){ dots + 2, text.size - ends[0].size - 2 };
}

static unsigned needs_of_end(struct kmeta_bytes text)
{
	if (time_is_from_end((const char *)text.data, text.size))
		return RANGE_FROM_END;
	return time_is_of_day((const char *)text.data, text.size) ? RANGE_OF_DAY : 0;
}

unsigned window_range_needs(struct kmeta_bytes text)
{
	struct kmeta_bytes ends[2];

	split_ends(text, ends);
	return needs_of_end(ends[0]) | needs_of_end(ends[1]);
}

bool window_point_repeats(const char *text, int64_t now)
{
	struct repeated_time repeat;
	int64_t time;

	return time_parse(text, strlen(text), (struct kmeta_clock){ now, now }, false, &time) &&
	       time_repeats(&repeat, bytes_of(text), time);
}

/* Leaves the value of an open end unchanged. */
static bool parse_end(struct kmeta_bytes text, const struct window_clock *clock, bool last,
                      int64_t *value)
{
	const char *at = (const char *)text.data, *open = last ? "end" : "start";

	if (!text.size || (text.size == strlen(open) && !strncasecmp(at, open, text.size)))
		return true;
	if (!clock)
		return typed_number(text, value);
	return time_parse(at, text.size,
	                  (struct kmeta_clock){ clock->now, needs_of_end(text) == RANGE_OF_DAY
	                                                            ? clock->last_day
	                                                            : clock->end },
	                  last, value);
}

/* "wrong" is the end that cannot be parsed. A time may continue after a comma, outside of "text". */
static enum kmeta_status refuse_range(const char *term, struct kmeta_bytes text, const char *wrong,
                                      struct kmeta_finding *why)
{
	const char *dots = strstr(wrong, "..");
	const size_t size = dots ? (size_t)(dots - wrong) : strlen(wrong);

	if (strcmp(term, "time") != 0)
		return finding_set(why, KMETA_BAD_ARGUMENT,
		                   "%s '%.*s' is invalid; expected a number or range: A, A..B, "
		                   "A.. or ..B",
		                   term, (int)text.size, text.data);
	return finding_set(why, KMETA_BAD_ARGUMENT,
	                   "time '%.*s' is invalid; expected 2026-11-24T14:05[:00][Z], -10m, "
	                   "now, A..B, A.. or ..B%s",
	                   (int)text.size, text.data,
	                   size && strspn(wrong, "0123456789") == size
	                           ? "; use --offset for offsets"
	                           : time_hint(wrong, size).at);
}

enum kmeta_status window_parse_range(struct kmeta_range *range, const char *term,
                                     struct kmeta_bytes text, const struct window_clock *clock,
                                     struct kmeta_finding *why)
{
	struct repeated_time repeat;
	struct kmeta_bytes ends[2];

	split_ends(text, ends);
	*range = (struct kmeta_range){ INT64_MIN, INT64_MAX };
	if (!parse_end(ends[0], clock, false, &range->first) || !(ends[0].size || ends[1].size))
		return refuse_range(term, text, (const char *)ends[0].data, why);
	if (!parse_end(ends[1], clock, true, &range->last))
		return refuse_range(term, text, (const char *)ends[1].data, why);
	/* "-10m" alone means from then on. */
	if (clock && ends[0].size == text.size &&
	    time_is_relative((const char *)text.data, text.size))
		range->last = INT64_MAX;
	if (clock && needs_of_end(ends[1]) == RANGE_OF_DAY)
		range->last = choose_last_day(*range, ends[1], clock, true);
	if (clock && time_repeats(&repeat, ends[1], range->last))
		range->last = repeat.second;
	if (range->first > range->last)
		return finding_set(why, KMETA_BAD_ARGUMENT,
		                   "%s '%.*s' is invalid; the range starts after it ends", term,
		                   (int)text.size, text.data);
	return KMETA_OK;
}

/* Takes the times from "first" to "last" out of the parts. Returns their new number. */
static size_t cut_out_times(struct kmeta_range *parts, size_t count, int64_t first, int64_t last)
{
	for (size_t i = 0; i < count && first <= last; i++)
		if (parts[i].first < first && first <= parts[i].last) {
			if (last < parts[i].last)
				parts[count++] = (struct kmeta_range){ last + 1, parts[i].last };
			parts[i].last = first - 1;
			break;
		} else if (parts[i].first == first && last < parts[i].last) {
			parts[i].first = last + 1;
		}
	return count;
}

size_t window_split_times(struct kmeta_range parts[static TIME_PARTS], struct kmeta_bytes text)
{
	const struct kmeta_range whole = parts[0];
	struct repeated_time repeat;
	struct kmeta_bytes ends[2];
	size_t count = 1;

	split_ends(text, ends);
	if (time_repeats(&repeat, ends[1], whole.last))
		count = cut_out_times(parts, count, repeat.first + 1, repeat.turn - 1);
	if (time_repeats(&repeat, ends[0], whole.first))
		count = cut_out_times(parts, count, repeat.turn, repeat.second - 1);
	return count;
}

void window_take_range(struct window *w)
{
	const bool is_time = w->times.first > INT64_MIN || w->times.last < INT64_MAX;
	const enum kmeta_point_kind kind = is_time ? KMETA_POINT_TIME : KMETA_POINT_OFFSET;
	const struct kmeta_range range = is_time ? w->times : w->offsets;

	if (range.first > INT64_MIN)
		w->since = (struct kmeta_point){ .kind = kind, .value = range.first };
	if (range.last < INT64_MAX)
		w->until = (struct kmeta_point){ .kind = kind, .value = range.last + !is_time };
}

/* ---- --since, --until and @POINT ---- */

/* Two options in the wrong order within one day were probably swapped, and so stay reversed. */
static void choose_day_of_until(struct window *w, struct extent *extent, const char *text,
                                int64_t now)
{
	const struct kmeta_range range = { w->since.kind == KMETA_POINT_TIME ? w->since.value
		                                                             : INT64_MIN,
		                           w->until.value };
	struct window_clock clock = { .now = now };
	struct kmeta_finding ignored; /* the point could not have been resolved */

	if (w->until.is_of_day &&
	    (range.first == INT64_MIN || !time_is_same_day(range.first, range.last)) &&
	    window_clock_add(&clock, extent, &ignored) == KMETA_OK)
		w->until.value = choose_last_day(range, bytes_of(text), &clock, !w->ends_at_point);
}

static enum kmeta_status refuse_step(const struct clock_step *step, int64_t time,
                                     struct kmeta_finding *why)
{
	return finding_refuse(
		why, KMETA_BAD_ARGUMENT, NULL,
		"%s is ambiguous (@%lld or @%lld), because the controller's clock went back at "
		"offset %lld; use an offset instead",
		time_text(time).at, (long long)step->passed, (long long)step->again,
		(long long)step->back);
}

enum kmeta_status window_check_since(const struct window *w, struct extent *extent,
                                     struct kmeta_finding *why)
{
	const int64_t before = w->since.value - (w->since.value > 0);
	struct clock_step step;

	if (w->since.kind == KMETA_POINT_TIME &&
	    clock_step_find(&step, extent, (struct kmeta_range){ before, before }) &&
	    step.has_changes)
		return refuse_step(&step, w->since.value, why);
	return KMETA_OK;
}

enum kmeta_status window_place_until(struct window *w, struct extent *extent,
                                     struct kmeta_finding *why)
{
	const int64_t time = w->until.value;
	struct clock_step step;

	if (w->until.kind != KMETA_POINT_TIME ||
	    !clock_step_find(&step, extent, (struct kmeta_range){ time, time }))
		return KMETA_OK;
	if (step.has_changes && (w->is_about_state || w->ends_at_point))
		return refuse_step(&step, time, why);
	if (!w->is_about_state)
		w->until = (struct kmeta_point){ .kind = KMETA_POINT_OFFSET, .value = step.again };
	return KMETA_OK;
}

/* What a point is for, which decides between the two instants of a local time. */
enum point_use { POINT_OF_STATE, POINT_BEGINS_RANGE, POINT_ENDS_RANGE };

/* A range takes the instant that loses no record. */
static enum kmeta_status choose_instant(struct kmeta_point *point, const char *text,
                                        enum point_use use, struct extent *log,
                                        struct kmeta_finding *why)
{
	struct repeated_time repeat;
	struct clock_step step;
	bool has_first, has_second;

	if (!text || point->kind != KMETA_POINT_TIME ||
	    !time_repeats(&repeat, bytes_of(text), point->value))
		return KMETA_OK;
	has_first = !extent_read_start(log) ||
	            log->start.time <= (use == POINT_OF_STATE ? repeat.first : repeat.turn - 1);
	has_second = !extent_read_end(log, true) ||
	             log->end.time >= (use == POINT_OF_STATE ? repeat.second : repeat.turn);
	if (has_second && (!has_first || use == POINT_ENDS_RANGE))
		point->value = repeat.second;
	if (use != POINT_OF_STATE || !has_first || !has_second ||
	    !(log->is_read_once || log->has_snapshot_first ||
	      (clock_step_find(&step, log, (struct kmeta_range){ repeat.first, repeat.second }) &&
	       step.has_changes)))
		return KMETA_OK;
	return finding_refuse(
		why, KMETA_BAD_ARGUMENT, NULL,
		"%s is ambiguous, because the clocks go back in this hour; use %s or %s instead",
		text, time_text_in(repeat.first, false).at, time_text_in(repeat.second, false).at);
}

enum kmeta_status window_resolve(struct window *w, struct extent *extent, const char *since,
                                 const char *until, int64_t now, bool *is_of_since,
                                 struct kmeta_finding *why)
{
	*is_of_since =
		since && address_point(extent, since, now, false, &w->since, why) != KMETA_OK;
	if (*is_of_since || (until && address_point(extent, until, now, !w->ends_at_point,
	                                            &w->until, why) != KMETA_OK))
		return KMETA_FAILED;
	if (since)
		w->needs |= needs_of_end(bytes_of(since));
	if (until) {
		w->needs |= needs_of_end(bytes_of(until));
		choose_day_of_until(w, extent, until, now);
	}
	*is_of_since = choose_instant(&w->since, since,
	                              w->is_about_state ? POINT_OF_STATE : POINT_BEGINS_RANGE,
	                              extent, why) != KMETA_OK;
	if (*is_of_since || choose_instant(&w->until, until,
	                                   w->is_about_state || w->ends_at_point ? POINT_OF_STATE
	                                                                         : POINT_ENDS_RANGE,
	                                   extent, why) != KMETA_OK)
		return KMETA_FAILED;
	if (w->since.kind == KMETA_POINT_END && extent_read_end(extent, true) &&
	    extent->end.offset >= 0)
		w->since = (struct kmeta_point){ .kind = KMETA_POINT_OFFSET,
			                         .value = extent->end.offset };
	return window_place_until(w, extent, why) == KMETA_OK ? extent_check(extent, why)
	                                                      : KMETA_FAILED;
}

/* Returns the offset at which the log reaches a time; "otherwise" if it does not, or cannot tell. */
static int64_t offset_at_time(struct extent *extent, int64_t time, int64_t otherwise)
{
	int64_t offset;

	return extent_find_time(extent, time, &offset) || offset > INT64_MIN ? offset : otherwise;
}

bool window_is_reversed(const struct window *w, struct extent *extent)
{
	const struct kmeta_point since = w->since, until = w->until;

	if (since.kind == KMETA_POINT_START || since.kind == KMETA_POINT_END ||
	    until.kind == KMETA_POINT_END)
		return false;
	if (since.kind == until.kind)
		return since.value > until.value;
	if (until.kind == KMETA_POINT_TIME)
		return until.value < INT64_MAX && since.value > 0 &&
		       since.value > offset_at_time(extent, until.value + 1, INT64_MAX);
	if (until.kind == KMETA_POINT_START && !extent_read_start(extent))
		return false;
	return (since.kind == KMETA_POINT_TIME ? offset_at_time(extent, since.value, INT64_MIN)
	                                       : since.value) >
	       (until.kind == KMETA_POINT_START ? extent->start.offset : until.value);
}

void window_settle(struct window *w, struct extent *extent)
{
	const bool is_offset = w->until.kind == KMETA_POINT_OFFSET;
	const int64_t until = w->until.value;

	if (!is_offset && w->until.kind != KMETA_POINT_TIME)
		return;
	/* The records of a snapshot have their own offsets and times. */
	if ((!extent_read_end(extent, window_must_reach(w)) &&
	     !(is_offset && window_must_reach(w) && extent->end.offset >= 0)) ||
	    (extent->is_snapshot && !w->is_about_state))
		return;
	w->is_past_end = is_offset ? until > extent->end.offset && until > extent->checkpoint.offset
	                           : until > extent->end.time && until > extent->checkpoint.time;
	if (w->is_past_end && !window_must_reach(w))
		w->until = (struct kmeta_point){ .kind = KMETA_POINT_END };
}

struct kmeta_point window_state_before(const struct window *w, struct extent *extent)
{
	if (w->since.kind != KMETA_POINT_TIME)
		return w->since;
	/* No state is known from before the log. START is the oldest snapshot, which may be days later. */
	if (extent_read_start(extent) && w->since.value <= extent->start.time)
		return extent->is_directory && extent->start.offset > 1
		               ? (struct kmeta_point){ .kind = KMETA_POINT_OFFSET,
			                               .value = extent->start.offset }
		               : (struct kmeta_point){ .kind = KMETA_POINT_START };
	return (struct kmeta_point){ .kind = KMETA_POINT_TIME, .value = w->since.value - 1 };
}

enum kmeta_status window_of_address(const char *address, int64_t now, char **path,
                                    struct kmeta_point *until, struct kmeta_finding *why)
{
	struct window w = WINDOW_WHOLE;
	struct extent extent;
	const char *text;

	if (kmeta_address_parse(address, now, path, &w.until, why) != KMETA_OK)
		return KMETA_FAILED;
	extent_begin(&extent, *path);
	w.ends_at_point = true;
	text = address + strlen(*path) + 1;
	choose_day_of_until(&w, &extent, text, now);
	if (choose_instant(&w.until, text, POINT_OF_STATE, &extent, why) == KMETA_OK &&
	    window_place_until(&w, &extent, why) == KMETA_OK) {
		window_settle(&w, &extent);
		*until = w.until;
		if (extent_check(&extent, why) == KMETA_OK)
			return KMETA_OK;
	}
	why->file = address;
	string_replace(path, NULL);
	return KMETA_FAILED;
}

struct kmeta_point window_present_end(const char *path)
{
	struct extent log;

	extent_begin(&log, path);
	/* An offset would hide a damaged or lost end. */
	if ((logdir_has_lock(path, ".lock") || logdir_has_lock(path, "../.lock")) &&
	    extent_read_end(&log, false) && !log.is_snapshot && log.fault.code == KMETA_SOUND &&
	    log.named_end <= log.end.offset)
		return (struct kmeta_point){ .kind = KMETA_POINT_OFFSET, .value = log.end.offset };
	return (struct kmeta_point){ .kind = KMETA_POINT_END };
}

/* ---- holding ---- */

/* The ends of the window in offsets or in times. */
static struct kmeta_range range_in(const struct window *w, enum kmeta_point_kind kind)
{
	struct kmeta_range range = kind == KMETA_POINT_TIME ? w->times : w->offsets;
	const int64_t last = w->until.value - (kind == KMETA_POINT_OFFSET);

	if (w->since.kind == kind && w->since.value > range.first)
		range.first = w->since.value;
	if (w->until.kind == kind && last < range.last)
		range.last = last;
	return range;
}

static bool has_bound_before(struct kmeta_range range, int64_t start)
{
	return (range.first > INT64_MIN && range.first < start) || range.last < start;
}

bool window_precedes(const struct window *w, struct log_mark start)
{
	/* Offset 0 has no metadata, and a leader may withhold it. Deleted records may have the time of the start. */
	return start.offset > 1 &&
	       (has_bound_before(range_in(w, KMETA_POINT_OFFSET), start.offset) ||
	        (start.time > INT64_MIN &&
	         has_bound_before(range_in(w, KMETA_POINT_TIME),
	                          start.time + (start.time < INT64_MAX))));
}

int64_t window_first_offset(const struct window *w)
{
	return range_in(w, KMETA_POINT_OFFSET).first;
}

static bool has_range(const struct window *w)
{
	return w->since.kind != KMETA_POINT_START || w->offsets.first > INT64_MIN ||
	       w->offsets.last < INT64_MAX || w->times.first > INT64_MIN ||
	       w->times.last < INT64_MAX;
}

bool window_has_bounds(const struct window *w)
{
	return has_range(w) || w->until.kind != KMETA_POINT_END;
}

/* Returns up to where the input can answer. */
static struct log_mark known_end(const struct window *w, struct extent *extent)
{
	struct log_mark base;

	if (!w->is_about_state || extent->checkpoint.offset < 0)
		return extent->end;
	base = extent_checkpoint(extent, w->until);
	if (base.offset < extent->end.offset && !extent->is_snapshot)
		return extent->end;
	/* Its state is that of its very millisecond. */
	base.time += base.time < INT64_MAX;
	base.offset += base.offset < 0;
	return base;
}

static bool reaches_past(const struct window *w, const struct extent *extent, struct log_mark end)
{
	const struct kmeta_range offsets = range_in(w, KMETA_POINT_OFFSET);

	if (extent->next_segment >= 0 && offsets.first >= extent->next_segment)
		return false;
	/* The most recent time of day may be in a lost end. */
	return w->needs || w->until.is_of_day ||
	       (w->until.kind != KMETA_POINT_START && offsets.last >= end.offset &&
	        range_in(w, KMETA_POINT_TIME).last >= end.time);
}

static void say_lost_end(const struct extent *extent, int64_t end, struct kmeta_finding *why)
{
	const long long first = end, last = extent->named_end - 1;

	if (extent->next_segment >= 0)
		finding_set(why, KMETA_OFFSET_GAP,
		            "records %lld to %lld are missing before the next segment", first,
		            last);
	else if (extent->lost_segment >= extent->named_end)
		finding_set(why, KMETA_OFFSET_GAP,
		            "records from offset %lld onward are missing: leftover files refer "
		            "to a segment that no longer exists",
		            first);
	else if (extent->is_snapshot)
		finding_set(why, KMETA_OFFSET_GAP,
		            "records %lld to %lld are missing: the directory has snapshots but "
		            "no segments",
		            first, last);
	else
		finding_set(why, KMETA_OFFSET_GAP,
		            "records %lld to %lld are missing: other files in the directory "
		            "refer to a later end offset",
		            first, last);
}

static bool lacks_end(const struct extent *extent, int64_t end, struct kmeta_finding *why)
{
	if (extent->named_end > end || extent->lost_segment >= end)
		say_lost_end(extent, end, why);
	else if (extent->fault.code != KMETA_SOUND &&
	         extent->checkpoint.offset <= extent->end.offset)
		*why = extent->fault;
	else
		return false;
	return true;
}

/* The first segments are there, but empty. A state needs no check, since its load finds that. */
static enum window_loss loss_at_start(const struct window *w, struct extent *extent,
                                      struct kmeta_finding *why)
{
	const struct kmeta_range offsets = range_in(w, KMETA_POINT_OFFSET);

	if (w->is_about_state || extent->named_start < 0 || !extent_read_start(extent) ||
	    extent->start_segment <= extent->named_start + 1 || offsets.last < extent->named_start)
		return WINDOW_WHOLLY_THERE;
	finding_set(why, KMETA_OFFSET_GAP,
	            "records %lld to %lld are missing: their segment is empty",
	            (long long)extent->named_start, (long long)extent->start_segment - 1);
	return offsets.first >= extent->start_segment ||
	                       range_in(w, KMETA_POINT_TIME).first > extent->start.time
	               ? WINDOW_FOLLOWS_LOSS
	               : WINDOW_MEETS_DAMAGE;
}

enum window_loss window_hold(const struct window *w, struct extent *extent,
                             struct kmeta_finding *why)
{
	struct log_mark end;

	extent_read_end(extent, false);
	if (extent->is_snapshot && extent->is_directory && !w->is_about_state && has_range(w)) {
		finding_set(why, KMETA_OFFSET_GAP,
		            "the records in this range are missing: there are no segments");
		return WINDOW_LACKS_END;
	}
	end = known_end(w, extent);
	/* A compressed last segment stays unread only if no other file refers to a later offset. */
	if (end.offset >= 0 && !extent->is_end_hidden && !finding_is_fatal(extent->fault.code) &&
	    reaches_past(w, extent, end) && lacks_end(extent, end.offset, why))
		return extent->fault.code != KMETA_SOUND || extent->ends_in_empty_segment
		               ? WINDOW_MEETS_DAMAGE
		               : WINDOW_LACKS_END;
	return loss_at_start(w, extent, why);
}

bool window_lacks_end(const struct window *w, const char *path, struct kmeta_finding *why)
{
	struct extent extent;
	bool lacks;

	extent_begin(&extent, path);
	lacks = window_hold(w, &extent, why) > WINDOW_FOLLOWS_LOSS && why->code == KMETA_OFFSET_GAP;
	if (!lacks && extent_check(&extent, why) == KMETA_OK)
		return false;
	why->file = path;
	return true;
}

bool window_lacks_end_before(struct kmeta_point until, const char *path, struct kmeta_finding *why)
{
	struct window window = WINDOW_WHOLE;

	window.until = until;
	return window_lacks_end(&window, path, why);
}
