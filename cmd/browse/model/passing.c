/* SPDX-License-Identifier: Apache-2.0 */
/* passing.c: skips stretches of the log that cannot have a match. */
#include "passing.h"

#include <stdlib.h>

#include "core/base/batch_frame.h"

/* Stretches above STRETCH_LIMIT are searched line by line. */
enum { STRETCH_LIMIT = 1 << 20 };

static bool stretch_holds(const struct kmeta_stretch *stretch, struct kmeta_place place)
{
	return stretch->file == place.file && stretch->begin <= place.position &&
	       place.position < stretch->end;
}

static bool is_uncompressed(struct kmeta_bytes bytes)
{
	while (bytes.size >= BATCH_HEADER) {
		const size_t size = (size_t)batch_frame_size(bytes.data);

		if (batch_frame_attributes(bytes.data) & KMETA_BATCH_CODEC || size < BATCH_HEADER ||
		    size > bytes.size)
			return false;
		bytes.data += size;
		bytes.size -= size;
	}
	return true;
}

/* Decompresses the records of a stretch to search their bytes. */
static bool may_match_unpacked(struct passing *p, const struct kmeta_stretch *stretch)
{
	struct kmeta_page *page = &p->page;
	struct kmeta_finding ignored; /* printing the lines reports the same failure */

	if (kmeta_pages_read(p->pages, stretch->file, stretch->begin, stretch->end, page,
	                     &ignored) != KMETA_OK ||
	    page->damage_count || page->end < stretch->end)
		return true;
	for (size_t i = 0; i < page->batches_count; i++)
		if (sieve_may_hold(&p->sieve, page->batches[i].records))
			return true;
	return false;
}

static bool may_match(struct passing *p, const struct kmeta_stretch *stretch)
{
	const int64_t file_end = kmeta_pages_file(p->pages, stretch->file).size;
	const int64_t end = stretch->end < file_end ? stretch->end : file_end;
	const size_t size = (size_t)(end - stretch->begin);
	struct kmeta_bytes bytes = { p->bytes, 0 };

	/* The text about damage is not in the bytes of the log. */
	if (stretch->flags & KMETA_STRETCH_DAMAGE || end <= stretch->begin || size > STRETCH_LIMIT)
		return true;
	bytes.size = kmeta_pages_bytes(p->pages, stretch->file, stretch->begin, p->bytes, size);
	if (bytes.size < size)
		return true;
	return is_uncompressed(bytes) ? sieve_may_hold(&p->sieve, bytes)
	                              : may_match_unpacked(p, stretch);
}

/* The names of all topics are known only when the index is complete. */
static bool have_sieve(struct passing *p, const char *expression, bool caseless)
{
	if (!p->is_ready && index_is_coming(p->index))
		return false;
	if (!p->is_ready) {
		p->is_ready = true;
		p->has_sieve = sieve_make(&p->sieve, expression, caseless, p->index->timeline);
		p->bytes = p->has_sieve ? malloc(STRETCH_LIMIT) : NULL;
	}
	return p->bytes != NULL;
}

bool passing_may_match(struct passing *p, const char *expression, bool caseless,
                       const struct kmeta_stretch *stretch)
{
	return !have_sieve(p, expression, caseless) || may_match(p, stretch);
}

const struct sieve *passing_sieve(const struct passing *p, const struct kmeta_stretch *stretch)
{
	return p->has_sieve && !(stretch->flags & KMETA_STRETCH_DAMAGE) ? &p->sieve : NULL;
}

bool passing_find(struct passing *p, const char *expression, bool caseless, bool back,
                  struct kmeta_place place, struct kmeta_place start, struct job *job,
                  size_t *number)
{
	struct kmeta_timeline *timeline = p->index->timeline;
	struct kmeta_stretch *stretch = &p->stretch;
	const size_t count = kmeta_timeline_count(timeline);
	size_t first;

	if ((p->is_in_stretch && stretch_holds(stretch, place)) ||
	    !have_sieve(p, expression, caseless) ||
	    !kmeta_timeline_find_place(timeline, place.file, place.position, number, stretch))
		return false;
	first = *number;
	while (!stretch_holds(stretch, start) && !may_match(p, stretch) && !job_should_stop(job)) {
		job_progress(job, (int64_t)(back ? first - *number : *number - first),
		             (int64_t)count);
		*number += back ? SIZE_MAX : 1;
		if (!kmeta_timeline_stretch(timeline, *number, stretch))
			break;
	}
	p->is_in_stretch = *number < count;
	return *number != first;
}

void passing_release(struct passing *p)
{
	free(p->bytes);
	p->bytes = NULL;
	kmeta_page_release(&p->page);
}
