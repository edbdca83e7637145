/* SPDX-License-Identifier: Apache-2.0 */
/* series.c: compares each of many snapshots with the next, holding two states at a time. */
#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "../common/output/absent.h"
#include "core/base/search.h"
#include "diff.h"

struct series_member {
	struct input *input;
	int64_t offset, time; /* negative: unknown */
};

static int by_series_position(const void *a, const void *b)
{
	const struct series_member *x = a, *y = b;

	return order_by(x->offset, y->offset,
	                order_by(x->time, y->time, order_by(x->input - y->input, 0, 0)));
}

static struct series_member series_member_of(struct input *in)
{
	const struct kmeta_point until = in->window.until;
	const struct extent *e = &in->extent;
	struct series_member member = { in, -1, -1 };

	if (until.kind == KMETA_POINT_TIME) {
		member.time = until.value;
	} else if (until.kind != KMETA_POINT_END) {
		member.offset = until.kind == KMETA_POINT_OFFSET ? until.value : 0;
	} else if (input_end(in) || e->is_snapshot) {
		member.offset = e->end.offset;
		member.time = e->end.time;
	}
	if (until.kind == KMETA_POINT_END && member.offset < 0 &&
	    kmeta_file_named(in->path, &member.offset) != KMETA_NAMED_CHECKPOINT)
		member.offset = -1;
	return member;
}

/* A renamed snapshot has no offset. Then the times decide, or else the order of the operands. */
static void sort_series(struct common *c, struct series_member *members)
{
	bool has_offsets = true, has_times = true;

	for (size_t i = 0; i < c->inputs_count; i++) {
		members[i] = series_member_of(&c->inputs[i]);
		has_offsets &= members[i].offset >= 0;
		has_times &= members[i].time >= 0;
	}
	for (size_t i = 0; i < c->inputs_count && !has_offsets; i++)
		members[i].offset = -1;
	if (has_offsets || has_times)
		qsort(members, c->inputs_count, sizeof(*members), by_series_position);
}

/* An input that cannot be loaded is reported and skipped, so that the others are still compared. */
static enum kmeta_status advance_series(struct diff *d, struct input *next,
                                        struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_OK;

	d->sides[1] = next;
	if (common_load(&d->common, &d->images[1], next, &d->load, why) != KMETA_OK) {
		common_say(&d->common, why);
		d->common.trouble = true;
		return KMETA_OK;
	}
	if (d->images[0])
		status = diff_print(d, diff_compares_unknown(d) && d->common.unknown.kinds.count,
		                    why);
	kmeta_image_free(d->images[0]);
	d->images[0] = d->images[1];
	d->images[1] = NULL;
	d->sides[0] = next;
	return status;
}

/* A third operand that does not exist is more likely a topic than a snapshot. */
static void require_series_inputs(const struct common *c)
{
	for (const struct input *in = c->inputs; in < c->inputs + c->inputs_count; in++)
		if (strcmp(in->path, "-") != 0 && access(in->path, F_OK) != 0 && errno == ENOENT)
			common_usage(c, "%s: no such input; use --topic to select a topic",
			             in->path);
}

enum kmeta_status diff_series(struct diff *d, struct kmeta_finding *why)
{
	struct common *c = &d->common;
	struct series_member *members;
	enum kmeta_status status = KMETA_OK;

	require_series_inputs(c);
	members = array_new(c->inputs_count, sizeof(*members));
	if (!members)
		return finding_memory(why);
	sort_series(c, members);
	c->accepts_unknown |= diff_compares_unknown(d);
	for (size_t i = 0; i < c->inputs_count && status == KMETA_OK && output_drain(&c->out); i++)
		status = advance_series(d, members[i].input, why);
	free(members);
	diff_say_unmatched(d);
	if (status == KMETA_OK && !d->prefix)
		absent_say_terms(c);
	return status;
}
