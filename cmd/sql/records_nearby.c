/* SPDX-License-Identifier: Apache-2.0 */
/*
 * records_nearby.c: makes joins fast, which look up one offset after another. Opening the log and
 * seeking takes a millisecond each time, so this keeps the part of the log around the last offset
 * in memory, if it has no damage.
 */
#include <stdlib.h>
#include <string.h>

#include "core/base/path.h"
#include "records.h"

/* The largest distance between close offsets, and how many bytes of the log to keep. */
enum { NEARBY_OFFSETS = 4096, NEARBY_BYTES = 128 << 10 };

static bool is_lookup(const struct records_cursor *c)
{
	return c->wish.offsets.first == c->wish.offsets.last && !c->wish.is_reverse;
}

static bool is_kept_log(const struct records_nearby *n, const char *address)
{
	return address && n->address && !strcmp(n->address, address);
}

/*
 * Begins with the names of topics at the beginning of the page, unless the known ones are from
 * before the offset.
 */
static bool begin_names(struct records_cursor *c)
{
	struct records_nearby *n = &c->nearby;
	const int64_t first = n->page.rows[0].record.offset;

	if (n->topics && n->known >= first && n->known <= c->wish.offsets.first + 1)
		return true;
	kmeta_topics_free(n->topics);
	n->topics = kmeta_topics_new();
	n->known = first;
	if (!n->topics || !kmeta_dialect_init(&n->dialect, c->common.sql->options.dialect))
		return false;
	records_learn_names(c, n->topics, &n->dialect, n->path, first, false);
	return true;
}

/* Learns the names of topics up to the wanted offset. False: out of memory. */
static bool learn_nearby_names(struct records_cursor *c)
{
	struct records_nearby *n = &c->nearby;
	struct kmeta_finding ignored; /* then the column is null */

	if (!begin_names(c))
		return false;
	for (; n->known < c->wish.offsets.first; n->known++) {
		const struct kmeta_record *record =
			&n->page.rows[n->known - n->page.rows[0].record.offset].record;
		const bool learns = kmeta_topics_wants(record);

		if (learns && kmeta_decode(&n->dialect, record, &n->fields, &ignored) != KMETA_OK)
			continue;
		if (!kmeta_topics_learn(n->topics, record, learns ? &n->fields : NULL))
			return false;
	}
	/* The scan itself learns from this record. */
	n->known = c->wish.offsets.first + 1;
	c->topics = n->topics;
	c->dialect = n->dialect;
	return true;
}

bool records_nearby_find(struct records_cursor *c, const char *address)
{
	struct records_nearby *n = &c->nearby;
	const int64_t offset = c->wish.offsets.first;
	const struct kmeta_row *rows = n->page.rows;

	n->file = NULL;
	if (!n->is_sound || !is_lookup(c) || !is_kept_log(n, address) ||
	    offset < rows[0].record.offset || offset > rows[n->page.rows_count - 1].record.offset ||
	    !kmeta_dialect_init(&c->dialect, c->common.sql->options.dialect) ||
	    (c->wish.needs_names && !learn_nearby_names(c)))
		return false;
	n->offset = offset;
	c->until = n->until;
	c->found = &rows[offset - rows[0].record.offset];
	c->batch = n->page.batches[c->found->batch];
	c->is_in_batch = c->is_lookup = true;
	c->is_damaged = false;
	return true;
}

static uint64_t offset_distance(int64_t from, int64_t to)
{
	return (uint64_t)to - (uint64_t)from;
}

/* True if the page has all offsets once, in order. */
static bool is_page_sound(const struct kmeta_page *page)
{
	for (size_t i = 0; i < page->batches_count; i++)
		if (!page->batches[i].valid)
			return false;
	for (size_t i = 1; i < page->rows_count; i++)
		if (offset_distance(page->rows[i - 1].record.offset, page->rows[i].record.offset) !=
		    1)
			return false;
	return page->rows_count && !page->damage_count && page->rows[0].record.offset >= 0 &&
	       page->rows[page->rows_count - 1].record.offset < INT64_MAX;
}

/*
 * Reads a page that begins with the batch of the offset, or ends with it if the look-ups go
 * backwards.
 */
static void read_nearby(struct records_nearby *n, bool goes_back)
{
	int64_t begin = n->position;
	struct kmeta_finding ignored; /* then the log is opened each time */
	size_t file = 0;
	const char *name;

	while ((name = kmeta_pages_file(n->pages, file).name) && strcmp(name, n->file) != 0)
		file++;
	if (!name)
		return;
	if (goes_back)
		begin = kmeta_pages_find(n->pages, file,
		                         begin > NEARBY_BYTES ? begin - NEARBY_BYTES : 0, begin);
	n->is_sound = kmeta_pages_read(n->pages, file, begin, begin + NEARBY_BYTES, &n->page,
	                               &ignored) == KMETA_OK &&
	              is_page_sound(&n->page);
}

void records_nearby_keep(struct records_cursor *c, const char *address)
{
	struct records_nearby *n = &c->nearby;
	const int64_t offset = c->wish.offsets.first, before = n->offset;
	struct kmeta_finding ignored;
	const bool is_same = is_kept_log(n, address);

	/* Keep no page if the log ends at a time, which may be within the page. */
	if (!is_lookup(c) || !n->file || path_is_read_once(c->path) ||
	    (c->until.kind != KMETA_POINT_END && c->until.kind != KMETA_POINT_OFFSET))
		return;
	n->offset = offset;
	n->until = c->until;
	if (!is_same) {
		records_nearby_release(n);
		n->address = strdup(address);
		n->path = strdup(c->path);
		return;
	}
	if (offset_distance(before, offset) > NEARBY_OFFSETS &&
	    offset_distance(offset, before) > NEARBY_OFFSETS)
		return;
	n->is_sound = false;
	if (!n->path)
		return;
	if (n->pages || kmeta_pages_open(&n->pages, c->path, &ignored) == KMETA_OK)
		read_nearby(n, offset < before);
}

void records_nearby_release(struct records_nearby *n)
{
	kmeta_page_release(&n->page);
	kmeta_pages_close(n->pages);
	kmeta_topics_free(n->topics);
	kmeta_fields_release(&n->fields);
	free(n->address);
	free(n->path);
	n->pages = NULL;
	n->topics = NULL;
	n->address = n->path = NULL;
	n->is_sound = false;
}
