/* SPDX-License-Identifier: Apache-2.0 */
/* truncation.c: tells at which faults of a segment Kafka truncates the log on startup (LogLoader). */
#include "core/log/truncation.h"

#include "core/base/path.h"
#include "core/log/stream.h"
#include "core/record/batch.h"

bool truncation_spares(const struct kmeta_finding *fault)
{
	struct kmeta_finding ignored; /* then the batch counts as corrupt */
	struct kmeta_batch batch = { 0 };
	struct stream s;
	bool is_valid;

	if (fault->code != KMETA_BAD_MAGIC || !fault->file || path_is_read_once(fault->file) ||
	    stream_open(&s, fault->file, fault->file, false, &ignored) != KMETA_OK)
		return false;
	if (s.seekable)
		stream_skip(&s, fault->position);
	if (s.seekable && stream_need(&s, BATCH_HEADER) >= BATCH_HEADER)
		batch_read_header(&batch, stream_at(&s));
	is_valid = batch.magic > 2 && batch.size >= BATCH_HEADER &&
	           (uint64_t)batch.size <= KMETA_BATCH_LIMIT &&
	           stream_need(&s, (size_t)batch.size) >= (size_t)batch.size &&
	           batch_crc(stream_at(&s), (size_t)batch.size) == batch.crc;
	stream_close(&s);
	return is_valid;
}
