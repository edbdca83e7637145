/* SPDX-License-Identifier: Apache-2.0 */
/* window.c: resolves the two ends of a question, and holds them against what an input has. */
#include "select/window.h"

#include <string.h>

#include "base/finding.h"
#include "select/address.h"
#include "select/timestamp.h"

enum { DAY = 24 * 60 * 60 * 1000 };

/* ---- resolving ---- */

static bool is_from_end(const char *text)
{
	return text && time_is_from_end(text, strlen(text));
}

/* Parses the time of day again, since a day has 23 or 25 hours when summer time begins or ends. */
static void move_to_next_day(struct kmeta_point *point, const char *text, int64_t now)
{
	const struct kmeta_clock later = { now, point->value + DAY + DAY / 2 };

	time_parse(text, strlen(text), later, true, &point->value);
}

/*
 * A time of day is the last one in the log, so one that is a little after the end lands a day early. That
 * is not meant if it is then before the other end of the range, or far before the start of the log.
 */
static bool lands_a_day_early(const struct window *w, struct extent *extent)
{
	const int64_t until = w->until.value;

	if (w->since.kind == KMETA_POINT_TIME)
		return until < w->since.value && !time_is_same_day(until, w->since.value);
	return extent_read_start(extent) && until < extent->start.time &&
	       (double)until + (double)DAY - (double)extent->end.time <
	               (double)extent->start.time - (double)until;
}

enum kmeta_status window_resolve(struct window *w, struct extent *extent, const char *since,
                                 const char *until, int64_t now, bool *is_of_since,
                                 struct kmeta_finding *why)
{
	*is_of_since =
		since && address_point(extent, since, now, false, &w->since, why) != KMETA_OK;
	if (*is_of_since ||
	    (until && address_point(extent, until, now, true, &w->until, why) != KMETA_OK))
		return KMETA_FAILED;
	w->counts_from_end |= is_from_end(since) || is_from_end(until);
	if (until && w->until.is_of_day && lands_a_day_early(w, extent))
		move_to_next_day(&w->until, until, now);
	if (w->since.kind == KMETA_POINT_END && extent_read_end(extent, true) &&
	    extent->end.offset >= 0)
		w->since = (struct kmeta_point){ .kind = KMETA_POINT_OFFSET,
			                         .value = extent->end.offset };
	return KMETA_OK;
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
	if (!extent_read_end(extent, false) || (extent->is_snapshot && !w->is_about_state))
		return;
	w->is_past_end = is_offset ? until > extent->end.offset && until > extent->checkpoint.offset
	                           : until > extent->end.time && until > extent->checkpoint.time;
	if (w->is_past_end)
		w->until = (struct kmeta_point){ .kind = KMETA_POINT_END };
}

struct kmeta_point window_state_before(const struct window *w, struct extent *extent)
{
	if (w->since.kind != KMETA_POINT_TIME)
		return w->since;
	/* No state is known from before the log. */
	if (extent_read_start(extent) && w->since.value <= extent->start.time)
		return (struct kmeta_point){ .kind = KMETA_POINT_START };
	return (struct kmeta_point){ .kind = KMETA_POINT_TIME, .value = w->since.value - 1 };
}

enum kmeta_status window_of_address(const char *address, int64_t now, char **path,
                                    struct kmeta_point *until, struct kmeta_finding *why)
{
	struct window w = WINDOW_WHOLE;
	struct extent extent;

	if (kmeta_address_parse(address, now, path, &w.until, why) != KMETA_OK)
		return KMETA_FAILED;
	extent_begin(&extent, *path);
	if (w.until.is_of_day && extent_read_end(&extent, true) && lands_a_day_early(&w, &extent))
		move_to_next_day(&w.until, address + strlen(*path) + 1, now);
	window_settle(&w, &extent);
	*until = w.until;
	return KMETA_OK;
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
static struct log_mark known_end(const struct window *w, const struct extent *extent)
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
	return w->counts_from_end ||
	       (w->until.kind != KMETA_POINT_START && offsets.last >= end.offset &&
	        range_in(w, KMETA_POINT_TIME).last >= end.time);
}

static void say_lost_end(const struct extent *extent, int64_t end, struct kmeta_finding *why)
{
	const long long first = end, last = extent->named_end - 1;

	if (extent->next_segment >= 0)
		finding_set(why, KMETA_OFFSET_GAP,
		            "the records %lld to %lld are missing before the next segment", first,
		            last);
	else if (extent->lost_segment >= extent->named_end)
		finding_set(
			why, KMETA_OFFSET_GAP,
			"the records from %lld on are missing: other files show that a segment is gone",
			first);
	else if (extent->is_snapshot)
		finding_set(
			why, KMETA_OFFSET_GAP,
			"the records %lld to %lld are missing: there is no segment, so only the states of the snapshots are known",
			first, last);
	else
		finding_set(
			why, KMETA_OFFSET_GAP,
			"the records %lld to %lld are missing: other files show that the log was that long",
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
	            "the records %lld to %lld are missing: their segment is empty",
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
		            "the records of this range are missing: there is no segment");
		return WINDOW_LACKS_END;
	}
	end = known_end(w, extent);
	if (end.offset >= 0 && !finding_is_fatal(extent->fault.code) &&
	    reaches_past(w, extent, end) && lacks_end(extent, end.offset, why))
		return extent->fault.code != KMETA_SOUND || extent->ends_in_empty_segment
		               ? WINDOW_MEETS_DAMAGE
		               : WINDOW_LACKS_END;
	return loss_at_start(w, extent, why);
}
