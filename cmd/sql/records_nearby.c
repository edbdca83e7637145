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
	return c->wish.window.offsets.first == c->wish.window.offsets.last && !c->wish.is_reverse;
}

static bool is_kept_log(const struct records_nearby *n, const char *address)
{
	return address && n->address && !strcmp(n->address, address);
}

static bool put_nearby_row(struct records_nearby *n, int64_t offset)
{
	const struct kmeta_row *row = &n->page.rows[offset - n->page.rows[0].record.offset];

	return record_scan_put(&n->scan, &n->page.batches[row->batch], &row->record,
	                       row->place.index);
}

/* Learns the names of topics before an offset, from the start of the page unless they are known. */
static bool learn_nearby_names(struct records_nearby *n, int64_t offset)
{
	const int64_t first = n->page.rows[0].record.offset;
	struct kmeta_finding why;

	if (!n->scan.names.topics || n->known < first || n->known > offset + 1) {
		if (!record_scan_renew_names(&n->scan))
			return false;
		names_learn(&n->scan.names, first);
		n->known = first;
	}
	/* The scan of the log reports it. */
	names_are_denied(&n->scan.names, &why);
	for (; n->known < offset; n->known++)
		if (!put_nearby_row(n, n->known))
			return false;
	return !n->scan.names.was_denied;
}

bool records_nearby_find(struct records_cursor *c, const char *address)
{
	struct records_nearby *n = &c->nearby;
	const struct kmeta_point until = n->scan.until;
	const int64_t offset = c->wish.window.offsets.first;
	const struct kmeta_row *rows = n->page.rows;

	n->file = NULL;
	n->scan.needs_names = c->wish.needs_names;
	if (!n->is_sound || !is_lookup(c) || !is_kept_log(n, address) ||
	    offset < rows[0].record.offset || offset > rows[n->page.rows_count - 1].record.offset ||
	    (until.kind == KMETA_POINT_OFFSET && offset >= until.value) ||
	    !kmeta_dialect_init(&n->scan.dialect, c->common.sql->options.dialect) ||
	    (c->wish.needs_names && !learn_nearby_names(n, offset)))
		return false;
	n->offset = offset;
	/* Learning a deletion twice would drop the name that its record has. */
	n->scan.needs_names &= n->known == offset;
	n->known += n->scan.needs_names;
	return put_nearby_row(n, offset);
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
	const struct record_scan *log = &c->log;
	const int64_t offset = c->wish.window.offsets.first, before = n->offset;
	struct kmeta_finding ignored;

	/* Keep no page if the log ends at a time, which may be within the page. */
	if (!is_lookup(c) || !n->file || path_is_read_once(log->path) ||
	    (log->until.kind != KMETA_POINT_END && log->until.kind != KMETA_POINT_OFFSET))
		return;
	n->offset = offset;
	if (!is_kept_log(n, address)) {
		records_nearby_release(n);
		n->address = strdup(address);
		n->scan = (struct record_scan){ .path = strdup(log->path),
			                        .flags = log->flags,
			                        .given = log->given };
		return;
	}
	n->scan.until = log->until;
	if (offset_distance(before, offset) > NEARBY_OFFSETS &&
	    offset_distance(offset, before) > NEARBY_OFFSETS)
		return;
	n->is_sound = false;
	if (!n->scan.path)
		return;
	if (n->pages || kmeta_pages_open(&n->pages, log->path, &ignored) == KMETA_OK)
		read_nearby(n, offset < before);
}

void records_nearby_release(struct records_nearby *n)
{
	kmeta_page_release(&n->page);
	kmeta_pages_close(n->pages);
	record_scan_close(&n->scan);
	free(n->address);
	n->pages = NULL;
	n->address = NULL;
	n->is_sound = false;
}
