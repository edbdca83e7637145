/* SPDX-License-Identifier: Apache-2.0 */
/* points.c: chooses the two points of a diff, and says where they are not what they seem. */
#include <stdlib.h>

#include "base/buffer.h"
#include "base/path.h"
#include "base/quote.h"
#include "diff.h"
#include "select/address.h"

/* ---- --since and --until ---- */

static char *input_before_since(struct common *c, const char *input)
{
	struct kmeta_buffer text = { 0 };
	struct kmeta_point point;

	buffer_add(&text, input, address_path_size(input, clock_now()));
	buffer_char(&text, '\0');
	if (text.failed)
		common_usage(c, "out of memory");
	point = filters_state_before(c, text.at);
	text.at[text.size - 1] = '@';
	if (point.kind == KMETA_POINT_TIME)
		kmeta_print_time(&text, point.value, c->flags & KMETA_SHOW_UTC);
	else if (point.kind == KMETA_POINT_OFFSET)
		buffer_integer(&text, point.value);
	else
		buffer_text(&text, point.kind == KMETA_POINT_START ? "start" : "end");
	buffer_char(&text, '\0');
	if (text.failed)
		common_usage(c, "out of memory");
	return text.at;
}

void diff_choose_sides(struct diff *d)
{
	struct common *c = &d->common;

	if (c->operands_count == 2 && c->since)
		common_usage(c, "--since compares two states of one log: name the input once");
	if (c->operands_count == 2)
		return;
	if (!c->since && !c->until)
		common_usage(c, "%s", c->command->missing);
	d->sides[0] = input_before_since(c, c->operands[0]);
	d->sides[1] = strdup(c->operands[0]);
	if (!d->sides[1])
		common_usage(c, "out of memory");
	c->operands = (const char *const *)d->sides;
	c->operands_count = 2;
}

/* ---- a time stands for its end ---- */

static bool batch_changes_state(const struct kmeta_batch *batch)
{
	struct kmeta_finding ignored; /* loading the state reports it */
	struct kmeta_cursor cursor = { 0 };
	struct kmeta_record record;

	while (kmeta_batch_next(batch, &cursor, &record, &ignored) == KMETA_OK)
		if (record.control ? record.type == KMETA_CONTROL_KRAFT_VOTERS
		                   : record.type != KMETA_NO_OP_RECORD)
			return true;
	return false;
}

/* Returns the offset of the first batch in these times that changes the state, or -1. */
static int64_t first_change_within(const char *path, struct kmeta_range times)
{
	const struct kmeta_source_options window = { .size = sizeof(window), .times = &times };
	struct kmeta_finding ignored; /* loading the state reports it */
	struct kmeta_source *source = NULL;
	struct kmeta_batch batch;
	int64_t offset = -1;

	if (kmeta_source_open(&source, path, &window, &ignored) != KMETA_OK)
		return -1;
	while (offset < 0 && kmeta_source_next(source, &batch, &ignored) == KMETA_OK)
		if (batch.max_timestamp >= times.first && batch.max_timestamp <= times.last &&
		    batch_changes_state(&batch))
			offset = batch.base_offset;
	kmeta_source_close(source);
	return offset;
}

static const char *name_of_span(int64_t milliseconds)
{
	enum { SECOND = 1000, MINUTE = 60 * SECOND };

	if (milliseconds == SECOND)
		return "second";
	return milliseconds == MINUTE ? "minute" : "time";
}

void diff_note_named_time(struct common *c, const char *address)
{
	const int64_t now = clock_now();
	const char *at = address + address_path_size(address, now);
	char *path = *at ? strndup(address, (size_t)(at - address)) : NULL;
	struct kmeta_finding ignored; /* loading the state reports it */
	struct kmeta_point first, last;
	int64_t offset = -1;

	if (path && !path_is_read_once(path) &&
	    address_point(path, at + 1, now, false, &first, &ignored) == KMETA_OK &&
	    first.kind == KMETA_POINT_TIME &&
	    address_point(path, at + 1, now, true, &last, &ignored) == KMETA_OK)
		offset = first_change_within(path, (struct kmeta_range){ first.value, last.value });
	if (offset >= 0)
		common_note(
			c,
			"%s is the end of that %s, after the changes inside it; the point before them is %s@%lld",
			at, name_of_span(last.value - first.value + 1), quote_path(path).at,
			(long long)offset);
	free(path);
}

/* ---- one copy is behind the other ---- */

static bool stop_at_hidden_records(void *context, const struct kmeta_finding *finding)
{
	(void)context;
	return !common_hides(finding->code);
}

void diff_note_lag(struct diff *d, const char *first, const char *second)
{
	const char *const paths[] = { first, second };
	const int64_t ends[] = { kmeta_image_moment(d->images[0]).end_offset,
		                 kmeta_image_moment(d->images[1]).end_offset };
	const size_t behind = ends[1] < ends[0];
	const struct kmeta_point end = { .kind = KMETA_POINT_OFFSET, .value = ends[behind] };
	struct kmeta_finding ignored; /* then the logs are not known to agree */
	struct kmeta_logs logs;

	if (ends[0] == ends[1] || path_is_read_once(first) || path_is_read_once(second) ||
	    kmeta_compare_logs(first, second, (struct kmeta_point[]){ end, end },
	                       stop_at_hidden_records, NULL, &logs, &ignored) != KMETA_OK ||
	    logs.differ || logs.last_common < 0 || logs.last_common + 1 != end.value)
		return;
	common_note(
		&d->common,
		"the log of %s is only behind: it ends at @%lld and the other at @%lld, and they agree up to there; --until=%lld compares the states at that offset",
		paths[behind], (long long)end.value, (long long)ends[!behind],
		(long long)end.value);
}
