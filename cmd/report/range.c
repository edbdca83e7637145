/* SPDX-License-Identifier: Apache-2.0 */
/* range.c: parses the options that choose a part of the log or events. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/typed.h"
#include "report.h"

/* Splits "A..B" into copies; NULL where an end is open. False: there are no dots, or no memory. */
static bool split_range(const char *text, char **from, char **to)
{
	const char *dots = strstr(text, "..");

	*from = *to = NULL;
	if (!dots)
		return false;
	if (dots > text)
		*from = strndup(text, (size_t)(dots - text));
	if (dots[2])
		*to = strdup(dots + 2);
	return (dots == text || *from) && (!dots[2] || *to);
}

static int64_t take_offset(const struct common *c, const char *text)
{
	int64_t number;

	if (!typed_number(bytes_of(text), &number) || number < 0 || number == INT64_MAX ||
	    text[0] == '+')
		common_usage(
			c,
			"--offset: '%s' is not an offset or range of offsets: use A..B, A.. or "
			"..B",
			text);
	return number;
}

static void take_offsets(struct report *r)
{
	char *from, *to;
	const bool is_range = split_range(r->offset_text, &from, &to);

	if (!is_range && !strstr(r->offset_text, "..")) {
		from = strdup(r->offset_text);
		to = strdup(r->offset_text);
	}
	/* 100,200 would be one number, but is a list for kmeta-dump. */
	if ((!from && !to) || (!is_range && strchr(r->offset_text, ',')))
		common_usage(&r->common,
		             "--offset: '%s' is not a range of offsets: use A..B, A.. or ..B",
		             r->offset_text);
	if (from) {
		r->story_options.has_from = true;
		r->story_options.from =
			(struct kmeta_point){ .kind = KMETA_POINT_OFFSET,
			                      .value = take_offset(&r->common, from) };
	}
	if (to)
		r->story_options.until =
			(struct kmeta_point){ .kind = KMETA_POINT_OFFSET,
			                      .value = take_offset(&r->common, to) + 1 };
	if (from && to && r->story_options.from.value >= r->story_options.until.value)
		common_usage(&r->common, "--offset: '%s' ends before it begins", r->offset_text);
	free(from);
	free(to);
}

static struct kmeta_point take_time(struct report *r, const char *text, bool last)
{
	const struct kmeta_clock clock = inputs_clock(&r->common, text);
	struct kmeta_point point;
	struct kmeta_finding why = { 0 };
	enum kmeta_status status = kmeta_point_parse(text, clock, last, &point, &why);
	const char *hint = strstr(why.message, "; did you mean");
	char marked[DIGITS_ROOM + 2];

	/* A number is a time if it looks like one. With --time=2..3 the user probably wants hours. */
	if (status == KMETA_OK && kmeta_point_check("-", point, clock.now, &why) != KMETA_OK) {
		snprintf(marked, sizeof(marked), "@%lld", (long long)point.value);
		status = kmeta_point_parse(marked, clock, last, &point, &why);
	}
	if (status != KMETA_OK || point.kind == KMETA_POINT_OFFSET)
		common_usage(&r->common,
		             "--time: '%s' is not a time: use 2026-11-24T14:05[Z], 14:05 or -10m, "
		             "and --offset for offsets%s",
		             text, hint ? hint : "");
	return point;
}

/* If the range ends before it begins, as from evening to morning, moves the end to the next day. */
static void order_times(struct report *r)
{
	enum { DAY = 86400000 };
	const struct kmeta_point *from = &r->story_options.from;
	struct kmeta_point *until = &r->story_options.until;

	if (from->kind != KMETA_POINT_TIME || until->kind != KMETA_POINT_TIME ||
	    from->value < until->value)
		return;
	if (!from->is_of_day || !until->is_of_day)
		common_usage(&r->common, "--time: '%s' begins after its end", r->time_text);
	until->value += DAY;
}

/* Sets the times. The state before a time is that up to the last millisecond before it. */
static void take_times(struct report *r)
{
	char *from, *to;

	common_check_range(&r->common, r->time_text);
	/*
	 * As in kmeta-dump, a single day or minute means all of it, and "-10m" everything since
	 * then.
	 */
	if (!split_range(r->time_text, &from, &to) && !strstr(r->time_text, "..")) {
		from = strdup(r->time_text);
		to = r->time_text[strspn(r->time_text, " nowNOW")] == '-' ? NULL
		                                                          : strdup(r->time_text);
	}
	if (!from && !to)
		common_usage(&r->common,
		             "--time: '%s' is not a range of times: use A..B, A.. or "
		             "..B",
		             r->time_text);
	if (from) {
		r->story_options.has_from = true;
		r->story_options.from = take_time(r, from, false);
		if (r->story_options.from.kind == KMETA_POINT_TIME)
			r->story_options.from.value--;
	}
	if (to)
		r->story_options.until = take_time(r, to, true);
	if (from && to)
		order_times(r);
	free(from);
	free(to);
}

/* Marks the causes in a list. */
static void take_causes(const struct common *c, const char *option, const char *list, bool *of)
{
	struct kmeta_bytes rest = bytes_of(list), item;

	if (!typed_item(&rest, &item))
		common_usage(c, "--%s names no event", option);
	for (rest = bytes_of(list); typed_item(&rest, &item);) {
		const char *at = (const char *)item.data;
		const size_t size = item.size;
		struct kmeta_buffer text = { 0 };
		struct near near;
		bool found = false;

		near_begin(&near, at, size);
		for (int i = 0; i < KMETA_CAUSE_COUNT; i++) {
			const char *name = kmeta_cause_name((enum kmeta_cause)i);

			near_add(&near, name, strlen(name));
			if (strlen(name) == size && !strncasecmp(name, at, size))
				of[i] = found = true;
		}
		if (!found) {
			near_put(&near, &text);
			common_usage(c, "--%s: there is no event '%.*s'%.*s", option, (int)size, at,
			             (int)text.size, text.at ? text.at : "");
		}
	}
}

static void choose_causes(struct report *r)
{
	bool only[KMETA_CAUSE_COUNT] = { false }, ignored[KMETA_CAUSE_COUNT] = { false };

	if (r->only_text)
		take_causes(&r->common, "only", r->only_text, only);
	if (r->ignore_text)
		take_causes(&r->common, "ignore", r->ignore_text, ignored);
	for (int i = 0; i < KMETA_CAUSE_COUNT; i++)
		r->only[i] = (!r->only_text || only[i]) && !ignored[i];
}

void report_take_range(struct report *r)
{
	choose_causes(r);
	if (r->offset_text)
		take_offsets(r);
	if (r->time_text)
		take_times(r);
}

/* The story begins with the state before the range. */
static void narrow_window(struct window *w, const struct kmeta_story_options *range)
{
	if (range->has_from && range->from.kind == KMETA_POINT_OFFSET)
		w->offsets.first = range->from.value;
	if (range->has_from && range->from.kind == KMETA_POINT_TIME)
		w->times.first = range->from.value + 1;
	if (range->until.kind == KMETA_POINT_OFFSET)
		w->offsets.last = range->until.value - 1;
	if (range->until.kind == KMETA_POINT_TIME)
		w->times.last = range->until.value;
}

enum kmeta_status report_resolve(struct report *r, struct kmeta_story_options *options,
                                 struct kmeta_finding *why)
{
	struct common *c = &r->common;
	struct input *in = r->log.best;
	const char *address = c->address;

	narrow_window(&in->window, options);
	if (input_resolve(c, in, USE_RECORDS, why) != KMETA_OK)
		return KMETA_FAILED;
	c->address = address;
	/* What one of several nodes lacks may be in another, and their merged log reports its own gaps. */
	in->is_held = r->log.nodes_count > 1;
	if (options->until.kind == KMETA_POINT_END)
		options->until = in->window.until;
	if (c->since) {
		options->has_from = true;
		options->from = window_state_before(&in->window, &in->extent);
	}
	return KMETA_OK;
}
