/* SPDX-License-Identifier: Apache-2.0 */
/* new_log.c: writes segments, checkpoints and meta.properties into a place. */
#include "repair/store/new_log.h"

#include <errno.h>
#include <stdio.h>
#include <sys/param.h>

#include "core/base/file_names.h"
#include "core/base/finding.h"
#include "core/log/file.h"
#include "diagnose/node/properties.h"

/* Kafka's default for metadata.log.segment.bytes. Positions in a segment have 31 bits. */
enum { SEGMENT_BYTES = 1 << 30, WRITE_AT = 1 << 20 };

enum kmeta_status new_log_end_segment(struct new_log *log, struct kmeta_finding *why)
{
	if (!log->size)
		return KMETA_OK;
	log->size = 0;
	place_drain(&log->segment, &log->buffer);
	kmeta_buffer_release(&log->buffer);
	return place_close_file(&log->segment, why);
}

enum kmeta_status new_log_add(struct new_log *log, int64_t offset, struct kmeta_bytes batch,
                              struct kmeta_finding *why)
{
	char name[64];

	if (log->size + batch.size > SEGMENT_BYTES && new_log_end_segment(log, why) != KMETA_OK)
		return KMETA_FAILED;
	if (!log->size) {
		snprintf(name, sizeof(name), METADATA_DIRECTORY "/" SEGMENT_NAME,
		         (long long)offset);
		if (place_make_file(log->place, &log->segment, name, why) != KMETA_OK)
			return KMETA_FAILED;
		log->segments++;
	}
	log->size += batch.size;
	kmeta_buffer_add(&log->buffer, batch.data, batch.size);
	return log->buffer.size < WRITE_AT || place_drain(&log->segment, &log->buffer)
	               ? KMETA_OK
	               : new_log_end_segment(log, why);
}

/* Kafka exits on zeros after a checkpoint. The reader tells them from bytes that cannot be read. */
static int64_t size_without_zeros(struct kmeta_pages_file checkpoint)
{
	struct kmeta_finding why;
	struct kmeta_batch batch;
	struct log_file f;
	enum kmeta_status status =
		file_open(&f, checkpoint.path, checkpoint.name, &file_whole, false, false, &why);

	while (status == KMETA_OK)
		status = file_next(&f, &batch, &why);
	file_close(&f);
	return status == KMETA_DAMAGED && why.code == KMETA_ZERO_TAIL ? why.position
	                                                              : checkpoint.size;
}

enum kmeta_status new_log_copy_checkpoint(struct new_log *log,
                                          const struct kmeta_merge_checkpoint *checkpoint,
                                          struct kmeta_finding *why)
{
	char name[80], bytes[64 << 10];
	struct kmeta_pages *pages;
	struct place_file file;
	enum kmeta_status status = kmeta_pages_open(&pages, checkpoint->path, why);
	int64_t at = 0, size;
	size_t n;

	if (status != KMETA_OK) {
		why->file = checkpoint->path;
		return status;
	}
	snprintf(name, sizeof(name), METADATA_DIRECTORY "/" CHECKPOINT_NAME,
	         (long long)checkpoint->end_offset, checkpoint->epoch);
	size = size_without_zeros(kmeta_pages_file(pages, 0));
	status = place_make_file(log->place, &file, name, why);
	while (status == KMETA_OK &&
	       (n = kmeta_pages_bytes(pages, 0, at, bytes,
	                              MIN(sizeof(bytes), (size_t)(size - at)))) &&
	       place_write(&file, bytes, n))
		at += (int64_t)n;
	status = place_close_after(&file, status, why);
	if (status == KMETA_OK && at < size)
		status = finding_system(why, checkpoint->path, EIO, "cannot read");
	kmeta_pages_close(pages);
	return status;
}

enum kmeta_status properties_write(struct place *place, const struct kmeta_node *node,
                                   struct kmeta_finding *why)
{
	struct kmeta_buffer text = { 0 };
	enum kmeta_status status;

	properties_put(&text, node);
	status = text.failed ? finding_memory(why)
	                     : place_write_file(place, "meta.properties", kmeta_buffer_bytes(&text),
	                                        why);
	kmeta_buffer_release(&text);
	return status;
}
