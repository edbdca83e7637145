/* SPDX-License-Identifier: Apache-2.0 */
/*
 * families.c: puts similar changes on one line, by the rules of group.h. Unlike in a diff, an item
 * may change several times here, and its last line must show its last change.
 */
#include <sys/param.h>

#include "cluster/episodes/kinds.h"

/* The lines of a family that add or set something, or those that remove it. */
struct family_side {
	struct change *lines[FAMILY_LINES + 1]; /* oldest first */
	size_t count;
	bool is_folded;  /* its only line takes any shape */
	int64_t follows; /* the last line of the other side that had one of its items before */
};

/* A line is known by its first offset. */
struct family_item {
	int64_t line;
	bool is_removal;
};

struct family {
	struct family_side sides[2];
	bool is_mixed; /* the first side has all changes */
	struct table items;
	int64_t active_time;
};

/* ---- lines ---- */

static int64_t start_of_change(const struct change *line)
{
	return line->draft.episode.first_offset;
}

static bool has_room_for_change(const struct episodes *s)
{
	return !s->rest && s->incidents.count + s->changes.count < MOST_EPISODES;
}

static void begin_line_of(struct episodes *s, struct change *c)
{
	group_add(&c->group, &c->first);
	s->failed |= c->group.failed;
	draft_move(&c->draft, &s->changes);
}

/* "later" is a single change, or another line. */
static void add_to_change_line(struct episodes *s, struct change *line, struct change *later)
{
	if (later->group.changes)
		group_merge(&line->group, &later->group);
	else
		group_add(&line->group, &later->first);
	s->failed |= line->group.failed;
	line->partitions += later->partitions;
	draft_merge(&line->draft, &later->draft);
}

void families_keep_apart(struct episodes *s, struct change *c)
{
	if (!has_room_for_change(s) && !draft_has_harm(&c->draft)) {
		draft_merge(rest_draft(s), &c->draft);
		return;
	}
	begin_line_of(s, c);
	group_seal(&c->group);
}

/* ---- folding ---- */

static void fold_side(struct episodes *s, struct family_side *side)
{
	for (size_t i = 1; i < side->count; i++)
		add_to_change_line(s, side->lines[0], side->lines[i]);
	side->count = 1;
	side->is_folded = true;
}

/* The lines are added in their order, so that each member ends with its last change. */
static void mix_sides(struct episodes *s, struct family *f)
{
	const struct family_side *a = &f->sides[0], *b = &f->sides[1];
	struct change *first = NULL;

	for (size_t i = 0, j = 0; i < a->count || j < b->count;) {
		const bool is_a = j == b->count ||
		                  (i < a->count &&
		                   start_of_change(a->lines[i]) < start_of_change(b->lines[j]));
		struct change *line = is_a ? a->lines[i++] : b->lines[j++];

		if (first)
			add_to_change_line(s, first, line);
		else
			first = line;
	}
	f->sides[0] = (struct family_side){ .lines = { first }, .count = 1, .is_folded = true };
	f->sides[1].count = 0;
	f->is_mixed = true;
}

/* ---- families ---- */

static void empty_family(struct episodes *s, struct family *f)
{
	for (size_t side = 0; side < COUNT(f->sides); side++)
		for (size_t i = 0; i < f->sides[side].count; i++)
			group_seal(&f->sides[side].lines[i]->group);
	FOR_EACH_VALUE (struct family_item, item, &f->items)
		pool_put(&s->items, item, sizeof(*item));
	table_release(&f->items);
	memset(f->sides, 0, sizeof(f->sides));
	f->is_mixed = false;
}

/* A family begins anew after a quiet time. NULL: out of memory. */
static struct family *family_of_change(struct episodes *s, const struct change *c)
{
	struct family *f = map_get(&s->families, bytes_of(c->family), sizeof(*f));

	if (f && kmeta_time_span(f->active_time, c->draft.episode.first_time) >
	                 (*c->key ? TUNING_WAIT : SHORT_WAIT))
		empty_family(s, f);
	return f;
}

/* Items are told apart by their hash alone: a collision costs at most a line. NULL: out of memory. */
static struct family_item *item_of_change(struct episodes *s, struct family *f,
                                          const struct change *c)
{
	const uint64_t hash = table_hash((uintptr_t)s, c->item, strlen(c->item));
	struct family_item *item = table_likely(&f->items, hash);

	if (item || !(item = pool_get(&s->items, sizeof(*item))))
		return item;
	*item = (struct family_item){ INT64_MIN, c->is_removal };
	return table_add(&f->items, hash, item) ? item : NULL;
}

/* NULL: the change needs a new line. */
static struct change *line_to_join(const struct family_side *side, const struct change *c,
                                   const struct family_item *item)
{
	if (side->is_folded)
		return side->follows <= start_of_change(side->lines[0]) ? side->lines[0] : NULL;
	for (size_t i = 0; i < side->count; i++)
		if (start_of_change(side->lines[i]) >= item->line &&
		    !strcmp(side->lines[i]->shape, c->shape) &&
		    kmeta_time_span(side->lines[i]->draft.active_time,
		                    c->draft.episode.first_time) <= SHORT_WAIT)
			return side->lines[i];
	return NULL;
}

static void add_to_side(struct episodes *s, struct family *f, struct change *c,
                        struct family_item *item)
{
	struct family_side *side = &f->sides[c->is_removal];
	struct change *line;

	if (item->is_removal != c->is_removal)
		side->follows = MAX(side->follows, item->line);
	line = line_to_join(side, c, item);
	*item = (struct family_item){ start_of_change(line ? line : c), c->is_removal };
	if (line) {
		add_to_change_line(s, line, c);
		return;
	}
	begin_line_of(s, c);
	side->lines[side->count++] = c;
	if (side->count <= FAMILY_LINES && !side->is_folded)
		return;
	if (side->follows <= start_of_change(side->lines[0]))
		fold_side(s, side);
	else
		mix_sides(s, f);
}

void families_add(struct episodes *s, struct change *c)
{
	struct family_item *item = NULL;
	struct family *f;

	if (!has_room_for_change(s)) {
		families_keep_apart(s, c);
		return;
	}
	f = family_of_change(s, c);
	if (!f || (!f->is_mixed && !(item = item_of_change(s, f, c)))) {
		s->failed = true;
		return;
	}
	f->active_time = c->draft.episode.first_time;
	if (item)
		add_to_side(s, f, c, item);
	else
		add_to_change_line(s, f->sides[0].lines[0], c);
}

void families_close(struct episodes *s)
{
	FOR_EACH_VALUE (struct family, family, &s->families.table)
		empty_family(s, family);
	map_release(&s->families);
}

void families_make_room(struct episodes *s)
{
	while (s->changes.count && s->incidents.count + s->changes.count > MOST_EPISODES &&
	       rest_draft(s)) {
		families_close(s);
		if (draft_has_harm(s->changes.first))
			draft_move(s->changes.first, &s->incidents);
		else
			draft_merge(s->rest, s->changes.first);
	}
}
