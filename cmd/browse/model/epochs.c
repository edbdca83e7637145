/* SPDX-License-Identifier: Apache-2.0 */
/* epochs.c: the offset where each epoch of a log begins. */
#include "epochs.h"

#include <stdlib.h>

#include "core/base/buffer.h"
#include "core/log/source.h"
#include "core/record/batch.h"

static bool epochs_add(struct epochs *epochs, const struct kmeta_batch *batch)
{
	if (epochs->count && epochs->at[epochs->count - 1].epoch == batch->epoch)
		return true;
	return ARRAY_APPEND(epochs->at, epochs->count, epochs->capacity,
	                    (struct epoch){ batch->epoch, batch->base_offset });
}

bool epochs_read(struct epochs *epochs, const char *path, const struct kmeta_point *until,
                 struct job *job)
{
	const struct kmeta_source_options options = { .size = sizeof(options), .until = until };
	struct kmeta_source *source = NULL;
	struct kmeta_batch batch;
	struct kmeta_finding why;
	enum kmeta_status status = source_open(&source, path, &options, &why);
	int64_t done, total;
	bool good = status == KMETA_OK;

	epochs->count = 0;
	epochs->end_offset = epochs->damage = -1;
	while (good && (status == KMETA_OK || status == KMETA_DAMAGED)) {
		status = kmeta_source_next(source, &batch, &why);
		if (epochs->damage < 0 &&
		    (status == KMETA_OK ? epochs->count && batch.base_offset > epochs->end_offset
		                        : status != KMETA_END))
			epochs->damage = epochs->count    ? epochs->end_offset
			                 : why.offset > 0 ? why.offset
			                                  : 0;
		if (status != KMETA_OK)
			continue;
		good = epochs_add(epochs, &batch) && !job_should_stop(job);
		epochs->end_offset = offset_after(batch.last_offset);
		kmeta_source_progress(source, &done, &total);
		job_progress(job, done, total);
	}
	kmeta_source_close(source);
	return good && status == KMETA_END;
}

void epochs_release(struct epochs *epochs)
{
	free(epochs->at);
	*epochs = (struct epochs){ 0 };
}

int64_t epochs_first_offset(const struct epochs *epochs, int32_t epoch)
{
	for (size_t i = 0; i < epochs->count; i++)
		if (epochs->at[i].epoch == epoch)
			return epochs->at[i].first_offset;
	return -1;
}
