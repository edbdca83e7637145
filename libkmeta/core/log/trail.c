/* SPDX-License-Identifier: Apache-2.0 */
/* trail.c: what a reader remembers of a growing log, to notice a truncation and find its place again. */
#include "core/log/trail.h"

#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/record/batch.h"

struct anchor anchor_of(int64_t position, struct kmeta_bytes data)
{
	struct anchor anchor = { .position = position, .size = MIN(data.size, BATCH_HEADER) };

	memcpy(anchor.bytes, data.data, anchor.size);
	return anchor;
}

struct anchor anchor_read(int fd, int64_t position)
{
	struct anchor anchor = { .position = position };
	const ssize_t size = pread(fd, anchor.bytes, sizeof(anchor.bytes), position);

	anchor.size = size > 0 ? (size_t)size : 0;
	return anchor;
}

bool anchor_holds(const struct anchor *anchor, int fd)
{
	uint8_t now[BATCH_HEADER];
	struct stat st;
	ssize_t size;

	if (anchor->end && fstat(fd, &st) == 0 && st.st_size < anchor->end)
		return false;
	if (!anchor->size)
		return true;
	size = pread(fd, now, anchor->size, anchor->position);
	return size < 0 ||
	       ((size_t)size == anchor->size && !memcmp(now, anchor->bytes, anchor->size));
}

void trail_pass(struct trail *trail, const uint8_t *header, int64_t position)
{
	struct kmeta_batch batch;

	batch_read_header(&batch, header);
	trail->last = (struct trail_batch){ batch.base_offset, batch.epoch, batch.crc };
	trail->end_offset = offset_after(batch.last_offset);
	trail->batch = anchor_of(position, (struct kmeta_bytes){ header, BATCH_HEADER });
	trail->batch.end = position + batch.size;
	trail->damage.size = 0;
	while (trail->count && trail->starts[trail->count - 1].offset >= batch.base_offset)
		trail->count--;
	if (trail->count && trail->starts[trail->count - 1].epoch == batch.epoch)
		return;
	if (trail->count == TRAIL_EPOCHS)
		memmove(trail->starts, trail->starts + 1, --trail->count * sizeof(*trail->starts));
	trail->starts[trail->count++] = trail->last;
}

bool trail_holds(const struct trail *trail, int fd)
{
	return anchor_holds(&trail->batch, fd) && anchor_holds(&trail->damage, fd);
}

/* The CRC tells the log of another cluster, whose epochs mean nothing here. */
static bool is_in_epoch(const struct trail_batch *known, const struct kmeta_batch *batch)
{
	return batch->epoch == known->epoch &&
	       (batch->base_offset != known->offset || batch->crc == known->crc);
}

bool trail_has(const struct trail *trail, const struct kmeta_batch *batch)
{
	if (batch->last_offset >= trail->end_offset)
		return false;
	if (!trail->count)
		return true;
	if (batch->last_offset >= trail->last.offset)
		return batch->base_offset == trail->last.offset && is_in_epoch(&trail->last, batch);
	for (size_t i = trail->count; i-- > 0;)
		if (trail->starts[i].offset <= batch->base_offset)
			return is_in_epoch(&trail->starts[i], batch);
	return batch->epoch <= trail->starts[0].epoch;
}
