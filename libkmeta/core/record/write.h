/* SPDX-License-Identifier: Apache-2.0 */
/* write.h: collects records and writes them as a batch. */
#ifndef KMETA_RECORD_WRITE_H
#define KMETA_RECORD_WRITE_H

#include "kmeta/record.h"

/*
 * Set "batch", add the records, and end the batch; then begin the next one. Release the writer
 * once.
 */
struct batch_writer {
	struct kmeta_new_batch batch;
	struct kmeta_buffer records; /* the encoded records, not compressed */
	int64_t base_timestamp, max_timestamp;
	int32_t count;
};

/* Copies a record to the end of the batch. Sets records.failed if memory runs out. */
void batch_writer_add(struct batch_writer *w, const struct kmeta_new_record *record);

/* Appends the batch to "out" and clears the records. BAD_ARGUMENT: there are no records. */
KMETA_CHECKED enum kmeta_status batch_writer_end(struct batch_writer *w, struct kmeta_buffer *out,
                                                 struct kmeta_finding *why);
void batch_writer_release(struct batch_writer *w);

#endif
