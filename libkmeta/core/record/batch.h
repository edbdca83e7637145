/* SPDX-License-Identifier: Apache-2.0 */
/* batch.h: reads and checks the header of a record batch, and computes checksums. */
#ifndef KMETA_RECORD_BATCH_H
#define KMETA_RECORD_BATCH_H

#include "core/base/batch_frame.h"
#include "kmeta/record.h"

/*
 * Reads the header at "at", which must have BATCH_HEADER bytes. Does not set file, position and
 * records.
 */
void batch_read_header(struct kmeta_batch *batch, const uint8_t *at);

/* Checks length and magic. OK: the size of the batch is plausible. */
KMETA_CHECKED enum kmeta_status batch_check_header(const struct kmeta_batch *batch,
                                                   struct kmeta_finding *why);

/* The CRC-32C of any bytes, at most INT_MAX of them. */
uint32_t crc32c(const uint8_t *at, size_t size);

/* Goes on with the checksum of the bytes before. */
uint32_t crc32c_more(uint32_t before, const uint8_t *at, size_t size);

/* The CRC-32C of a whole batch of "size" bytes, to compare with its header's. */
uint32_t batch_crc(const uint8_t *at, size_t size);

/*
 * Reads the header at "at", which must have BATCH_HEADER bytes. True: it may be the header of a
 * batch, and the caller should compute the checksum.
 */
bool batch_may_be_sound(struct kmeta_batch *batch, const uint8_t *at);

/*
 * True if no metadata comes before this batch. A leader may withhold offset 0 from kmeta-fetch. That
 * is its first LEADER_CHANGE, unless this comes second, as it can in older releases.
 */
static inline bool batch_is_start(const struct kmeta_batch *batch)
{
	return batch->base_offset <= 0 ||
	       (batch->base_offset == 1 && !(batch->attributes & KMETA_BATCH_CONTROL));
}

#define TYPE_BIT(name) ((uint64_t)1 << KMETA_##name##_RECORD)

/* Moves the cursor past usual metadata records before byte "end" whose types are among these bits. */
void batch_skip_types(const struct kmeta_batch *batch, struct kmeta_cursor *cursor, size_t end,
                      uint64_t types);

/* True if so many bytes cannot hold the records between two offsets. "from" is not negative. */
static inline bool offset_leaps(int64_t from, int64_t to, int64_t bytes)
{
	return to > from && to - from > bytes / SMALLEST_RECORD;
}

/* The offset after "last_offset". INT64_MAX stays. */
static inline int64_t offset_after(int64_t last_offset)
{
	return last_offset < INT64_MAX ? last_offset + 1 : INT64_MAX;
}

/* The header of a corrupt batch tells its number of records only if its offsets agree with that. */
static inline bool batch_has_sound_count(const struct kmeta_batch *batch)
{
	return batch->count > 0 && batch->last_offset_delta == batch->count - 1;
}

/* The sequence number of a record. As in Kafka, 0 follows the largest. */
int32_t batch_sequence(const struct kmeta_batch *batch, int32_t delta);

/*
 * DAMAGED: the log after a checkpoint has no batch at which the checkpoint's state ends, so
 * records may be missing between the two.
 */
KMETA_CHECKED enum kmeta_status seam_check(const struct kmeta_seam *seam,
                                           const struct kmeta_batch *batch,
                                           struct kmeta_finding *why);

/* The type of the first record of a control batch. -1: it is another batch, or damaged. */
int batch_control_type(const struct kmeta_batch *batch);

/* Release 2.8 wrote LEADER_CHANGE with the type that is now SNAPSHOT_HEADER. */
static inline bool control_is_leader_change(int type)
{
	return type == KMETA_CONTROL_LEADER_CHANGE || type == KMETA_CONTROL_SNAPSHOT_HEADER;
}

#endif
