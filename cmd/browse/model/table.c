/* SPDX-License-Identifier: Apache-2.0 */
/* table.c: the entities of one kind in a state as rows, filtered by terms and sorted. */
#include "table.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/port.h"
#include "table_judge.h"

enum { ROWS_EVERY = 4096, DIGITS = 8, VALUES = 256 };

static bool table_goes_on(struct job *job, size_t done, size_t total)
{
	if (done % ROWS_EVERY == 0)
		job_progress(job, (int64_t)done, (int64_t)total);
	return !job_should_stop(job);
}

/* ---- beginning and end ---- */

bool table_open(struct entity_table *t, const struct kmeta_image *image,
                enum kmeta_entity_kind kind, unsigned flags, struct job *job)
{
	struct table_terms none = { 0 };
	struct kmeta_finding why;

	*t = (struct entity_table){ .kind = kind,
		                    .about = table_kind(kind),
		                    .image = image,
		                    .flags = flags & ~(unsigned)KMETA_SHOW_COLOR };
	if (table_rows_state(t) && kmeta_list_open(&t->list, table_rows_state(t), kind,
	                                           KMETA_WALK_ALL, &why) == KMETA_OK) {
		t->count = kmeta_list_count(t->list);
		if (t->count < UINT32_MAX &&
		    (!t->about->counts_partitions || table_tally(t, job_goes_on, job)) &&
		    table_choose(t, &none, job))
			return true;
	}
	table_close(t);
	return false;
}

void table_close(struct entity_table *t)
{
	kmeta_list_close(t->list);
	free(t->order);
	table_release_derived(t);
	*t = (struct entity_table){ 0 };
}

/* ---- rows ---- */

static bool entity_row(struct entity_table *t, size_t number, struct kmeta_entity *entity,
                       struct table_row *out)
{
	struct kmeta_finding why;

	*out = (struct table_row){ .table = t, .entity = entity, .number = number };
	return kmeta_list_entity(t->list, number, entity, &why) == KMETA_OK;
}

bool table_row(struct entity_table *t, size_t row, struct table_row *out)
{
	return row < t->count && entity_row(t, t->order[row], &t->entity, out);
}

/* Returns how many rows match. */
static size_t list_matching_rows(struct entity_table *t, struct table_terms *terms, uint32_t *order,
                                 struct job *job)
{
	const size_t all = kmeta_list_count(t->list);
	struct kmeta_entity entity;
	struct table_row row;
	size_t count = 0;

	for (size_t i = 0; order && i < all && table_goes_on(job, i, all); i++)
		if (!terms->list.count ||
		    (entity_row(t, i, &entity, &row) && table_terms_match(terms, &row)))
			order[count++] = (uint32_t)i;
	return count;
}

bool table_choose(struct entity_table *t, struct table_terms *terms, struct job *job)
{
	uint32_t *order = table_terms_begin(terms, t)
	                          ? malloc((kmeta_list_count(t->list) + 1) * sizeof(*order))
	                          : NULL;
	size_t count = list_matching_rows(t, terms, order, job);

	if (table_terms_use_patterns(terms, t->kind, count))
		count = list_matching_rows(t, terms, order, job);
	table_terms_forget(terms);
	if (!order || job_should_stop(job)) {
		free(order);
		return false;
	}
	free(t->order);
	t->order = order;
	t->count = count;
	return true;
}

/* ---- sorting by numbers: a radix sort, which keeps the order of equal rows ---- */

static uint64_t number_key(struct entity_table *t, uint32_t number, const struct column *column)
{
	struct kmeta_entity entity;
	struct table_value value;
	struct table_row row;

	if (column->flags & COLUMN_IN_ORDER)
		return number;
	if (!entity_row(t, number, &entity, &row))
		return 0;
	table_cell(&row, column, &value, NULL);
	return table_sort_key(&value);
}

/* Moves the rows into the order of one digit. */
static void sort_digit(const uint64_t *keys, const uint32_t *from, uint32_t *to, size_t count,
                       unsigned shift)
{
	size_t starts[VALUES] = { 0 }, start = 0;

	for (size_t i = 0; i < count; i++)
		starts[keys[from[i]] >> shift & (VALUES - 1)]++;
	for (size_t value = 0; value < VALUES; value++) {
		const size_t size = starts[value];

		starts[value] = start;
		start += size;
	}
	for (size_t i = 0; i < count; i++)
		to[starts[keys[from[i]] >> shift & (VALUES - 1)]++] = from[i];
}

/* Returns the sorted one of the two arrays; "spare" becomes the other. */
static uint32_t *sort_by_keys(const uint64_t *keys, uint32_t *order, uint32_t **spare, size_t count)
{
	uint64_t differ = 0;

	for (size_t i = 1; i < count; i++)
		differ |= keys[order[i]] ^ keys[order[0]];
	for (unsigned digit = 0; digit < DIGITS; digit++) {
		uint32_t *sorted = *spare;

		if (!(differ >> digit * 8 & (VALUES - 1)))
			continue;
		sort_digit(keys, order, sorted, count, digit * 8);
		*spare = order;
		order = sorted;
	}
	return order;
}

/*
 * Makes the sort keys in the order of the list, which is the order of the entities in memory: that
 * is several times as fast as the order of the rows.
 */
static bool make_number_keys(struct entity_table *t, const struct column *column, bool down,
                             uint64_t *keys, struct job *job)
{
	const bool has_all = t->count == kmeta_list_count(t->list);

	for (size_t i = 0; i < t->count; i++) {
		const uint32_t number = has_all ? (uint32_t)i : t->order[i];
		uint64_t key;

		if (!table_goes_on(job, i, t->count))
			return false;
		key = number_key(t, number, column);
		keys[number] = down ? ~key : key;
	}
	return true;
}

static bool sort_numbers(struct entity_table *t, const struct column *column, bool down,
                         struct job *job)
{
	uint64_t *keys = malloc((kmeta_list_count(t->list) + 1) * sizeof(*keys));
	uint32_t *spare = malloc((t->count + 1) * sizeof(*spare));
	const bool made = keys && spare && make_number_keys(t, column, down, keys, job);

	if (made)
		t->order = sort_by_keys(keys, t->order, &spare, t->count);
	free(spare);
	free(keys);
	return made;
}

/* ---- sorting by text: all texts are printed first, and dropped afterwards ---- */

struct texts {
	struct kmeta_buffer bytes;
	size_t *ends;
	bool down;
};

static struct kmeta_bytes text_of_slot(const struct texts *texts, uint32_t slot)
{
	const size_t start = slot ? texts->ends[slot - 1] : 0;

	return buffer_slice(&texts->bytes, start, texts->ends[slot] - start);
}

static int slots_by_text(const void *a, const void *b, void *context)
{
	const struct texts *texts = context;
	const uint32_t x = *(const uint32_t *)a, y = *(const uint32_t *)b;
	const int order = kmeta_bytes_compare(text_of_slot(texts, x), text_of_slot(texts, y));

	if (order)
		return texts->down ? -order : order;
	return (x > y) - (x < y);
}

/* Applies the order of the slots to the rows. */
static void take_slots(struct entity_table *t, uint32_t *slots)
{
	for (size_t i = 0; i < t->count; i++)
		slots[i] = t->order[slots[i]];
	memcpy(t->order, slots, t->count * sizeof(*slots));
}

static bool sort_texts(struct entity_table *t, const struct column *column, bool down,
                       struct job *job)
{
	uint32_t *slots = malloc((t->count + 1) * sizeof(*slots));
	struct texts texts = { .ends = malloc((t->count + 1) * sizeof(*texts.ends)), .down = down };
	struct kmeta_entity entity;
	struct table_value value;
	struct table_row row;
	bool made = slots && texts.ends;

	for (size_t i = 0; made && i < t->count; i++) {
		made = table_goes_on(job, i, t->count) && entity_row(t, t->order[i], &entity, &row);
		if (!made)
			break;
		table_cell(&row, column, &value, &texts.bytes);
		texts.ends[i] = texts.bytes.size;
		slots[i] = (uint32_t)i;
	}
	made = made && !texts.bytes.failed;
	/* If all texts are empty, there is no buffer to sort by. */
	if (made && texts.bytes.at)
		port_sort(slots, t->count, sizeof(*slots), slots_by_text, &texts);
	made = made && !job_should_stop(job);
	if (made)
		take_slots(t, slots);
	kmeta_buffer_release(&texts.bytes);
	free(texts.ends);
	free(slots);
	return made;
}

bool table_sort(struct entity_table *t, size_t column, bool down, struct job *job)
{
	const struct column *by = &t->about->columns[column];

	return by->flags & COLUMN_TEXT && !(by->flags & COLUMN_IN_ORDER)
	               ? sort_texts(t, by, down, job)
	               : sort_numbers(t, by, down, job);
}

bool table_sort_as_usual(struct entity_table *t, struct job *job)
{
	const struct column *const *order = table_usual_order(t->kind);

	return !order ||
	       (sort_texts(t, order[1], false, job) && sort_texts(t, order[0], false, job));
}

/* ---- finding ---- */

/* Finds a key by bisection, since the list is in the order of keys. */
static bool find_number(struct entity_table *t, struct kmeta_bytes key, size_t *number)
{
	size_t low = 0, high = kmeta_list_count(t->list);
	struct kmeta_entity entity;
	struct table_row row;

	while (low < high) {
		const size_t middle = low + (high - low) / 2;
		int order;

		if (!entity_row(t, middle, &entity, &row))
			return false;
		order = kmeta_bytes_compare(entity.key, key);
		if (!order) {
			*number = middle;
			return true;
		}
		if (order < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return false;
}

bool table_row_of(struct entity_table *t, struct kmeta_bytes key, size_t *row)
{
	size_t number;

	if (!key.size || !find_number(t, key, &number))
		return false;
	for (*row = 0; *row < t->count; ++*row)
		if (t->order[*row] == number)
			return true;
	return false;
}

/* A cell that stands for several columns is searched as it is drawn, and before them. */
static bool joined_cell_matches(struct table_search *search, const struct table_row *row,
                                struct kmeta_buffer *text)
{
	struct table_value value;

	for (size_t i = 0; i < search->columns_count; i++) {
		const struct column *column = &row->table->about->columns[search->columns[i]];

		if (!(column->flags & COLUMN_JOINS))
			continue;
		search->column = i;
		text->size = 0;
		table_joined_cell(row, column, &value, text);
		return pattern_matches(search->pattern, kmeta_buffer_bytes(text));
	}
	return false;
}

static bool row_matches(struct entity_table *t, struct table_search *search, size_t number,
                        struct table_judge *judge, bool looks_at_path, struct kmeta_buffer *text)
{
	struct table_row row;

	if (!table_row(t, number, &row))
		return false;
	if (t->kind == KMETA_ACL && joined_cell_matches(search, &row, text))
		return true;
	for (size_t i = 0; i < search->columns_count; i++) {
		search->column = i;
		if (table_judge_cell(judge, &row, search->columns[i]))
			return true;
	}
	/* Also match "orders/3", which is in two columns here but one name in the log. */
	if (!looks_at_path)
		return false;
	search->column = 0;
	text->size = 0;
	kmeta_entity_path(text, row.entity, t->flags);
	return pattern_names(search->pattern, kmeta_buffer_bytes(text));
}

/* "terms" replace the pattern, unless they are NULL. */
static void look_through_rows(struct entity_table *t, struct table_search *search,
                              struct table_terms *terms, struct job *job)
{
	const bool looks_at_paths =
		t->kind == KMETA_PARTITION && strchr(pattern_text(search->pattern), '/');
	struct table_judge *judge = table_judge_new(t->about, search->pattern);
	struct kmeta_buffer text = { 0 };
	struct table_row row;

	search->found = search->wrapped = false;
	for (size_t i = 1; judge && i <= t->count && !search->found; i++) {
		const size_t at = search->backwards ? (search->from + t->count - i) % t->count
		                                    : (search->from + i) % t->count;

		if (!table_goes_on(job, i, t->count))
			break;
		search->found = terms ? table_row(t, at, &row) && table_terms_match(terms, &row)
		                      : row_matches(t, search, at, judge, looks_at_paths, &text);
		search->row = at;
		search->wrapped = search->backwards ? at >= search->from : at <= search->from;
	}
	kmeta_buffer_release(&text);
	table_judge_free(judge);
}

void table_look(struct entity_table *t, struct table_search *search, struct job *job)
{
	const char *text = pattern_text(search->pattern);
	struct table_terms terms;

	look_through_rows(t, search, NULL, job);
	if (search->found || !terms_have_operator(text))
		return;
	search->is_refused = !table_terms_parse(&terms, t->kind, text, search->index, &search->why);
	if (search->is_refused)
		return;
	search->column = 0;
	if (table_terms_begin(&terms, t))
		look_through_rows(t, search, &terms, job);
	else
		search->is_refused = finding_memory(&search->why) != KMETA_OK;
	if (!search->found && !search->is_refused &&
	    table_terms_use_patterns(&terms, t->kind, false))
		look_through_rows(t, search, &terms, job);
	table_terms_release(&terms);
}
