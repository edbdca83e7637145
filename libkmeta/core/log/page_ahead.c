/* SPDX-License-Identifier: Apache-2.0 */
/*
 * page_ahead.c: reads the next pages of a log in another thread, while the caller uses the current
 * one.
 */
#include "core/log/page_ahead.h"

#include <stdlib.h>

#include "core/base/port.h"
#include "core/base/ring.h"

enum { PAGES = 3, WORTH_A_THREAD = 1 << 20 /* bytes */ };

struct read_page {
	struct kmeta_page page;
	enum kmeta_status status;
	struct kmeta_finding why;
};

struct page_ahead {
	struct kmeta_pages *pages;
	size_t file; /* the next page to read: file and position */
	int64_t position, step;
	struct read_page read[PAGES];
	bool lent; /* the caller has the oldest page */
	struct ring ring;
};

static int64_t bytes_left(const struct page_ahead *a)
{
	int64_t size = -a->position;
	struct kmeta_pages_file file;

	for (size_t i = a->file; (file = kmeta_pages_file(a->pages, i)).name; i++)
		size += file.size;
	return size;
}

/* Reads the next page. After a failure, continues with the next file. */
static void read_page(struct page_ahead *a, struct read_page *to)
{
	struct kmeta_pages_file file = kmeta_pages_file(a->pages, a->file);

	while (file.name && a->position >= file.size) {
		a->position = 0;
		file = kmeta_pages_file(a->pages, ++a->file);
	}
	to->status = file.name ? kmeta_pages_read(a->pages, a->file, a->position,
	                                          a->position + a->step, &to->page, &to->why)
	                       : KMETA_END;
	a->position = to->status == KMETA_OK ? to->page.end : INT64_MAX;
}

/* ---- the thread ---- */

static void *read_pages(void *argument)
{
	struct page_ahead *a = argument;
	enum kmeta_status status = KMETA_OK;

	while (status != KMETA_END && ring_wait_for_place(&a->ring, PAGES)) {
		struct read_page *to = &a->read[a->ring.filled % PAGES];

		read_page(a, to);
		status = to->status;
		ring_filled(&a->ring);
	}
	return NULL;
}

/* ---- the caller ---- */

struct page_ahead *page_ahead_open(struct kmeta_pages *pages, size_t file, int64_t position,
                                   int64_t step)
{
	struct page_ahead *a = calloc(1, sizeof(*a));

	if (!a)
		return NULL;
	a->pages = pages;
	a->file = file;
	a->position = position;
	a->step = step;
	ring_begin(&a->ring);
	if (bytes_left(a) >= WORTH_A_THREAD && port_processors() > 1)
		ring_start(&a->ring, read_pages, a);
	return a;
}

void page_ahead_close(struct page_ahead *ahead)
{
	if (!ahead)
		return;
	ring_end(&ahead->ring);
	for (size_t i = 0; i < PAGES; i++)
		kmeta_page_release(&ahead->read[i].page);
	free(ahead);
}

enum kmeta_status page_ahead_next(struct page_ahead *ahead, const struct kmeta_page **page,
                                  struct kmeta_finding *why)
{
	const struct read_page *read;

	if (!ahead->ring.threaded) {
		read_page(ahead, &ahead->read[0]);
	} else {
		if (ahead->lent)
			ring_taken(&ahead->ring);
		ring_wait_for_more(&ahead->ring);
	}
	read = &ahead->read[ahead->ring.taken % PAGES];
	/*
	 * Do not free the page with the end: the thread has ended, so later calls return it again.
	 */
	ahead->lent = read->status != KMETA_END;
	*page = &read->page;
	if (read->status == KMETA_FAILED)
		*why = read->why;
	return read->status;
}
