/* SPDX-License-Identifier: Apache-2.0 */
/* reader.c: reads batches from the caller's memory, with the code that reads a file. */
#include <stdlib.h>
#include <string.h>

#include "core/log/file.h"
#include "core/record/batch.h"

struct kmeta_reader {
	struct log_file file;
	size_t awaited;
	char name[];
};

struct kmeta_reader *kmeta_reader_new(const char *name)
{
	const char *given = name ? name : "(memory)";
	const size_t size = strlen(given) + 1;
	struct kmeta_reader *reader = malloc(sizeof(*reader) + size);

	if (!reader)
		return NULL;
	memcpy(reader->name, given, size);
	reader->awaited = 0;
	file_open_pieces(&reader->file, reader->name);
	return reader;
}

/* The length of a run of zeros is unknown, so any further byte may end it. */
static size_t count_awaited(struct kmeta_bytes rest)
{
	if (rest.size < BATCH_HEADER)
		return rest.size ? BATCH_HEADER - rest.size : 0;
	return batch_frame_size(rest.data) > (int64_t)rest.size
	               ? (size_t)batch_frame_size(rest.data) - rest.size
	               : 1;
}

enum kmeta_status kmeta_reader_next(struct kmeta_reader *reader, struct kmeta_bytes *input,
                                    bool is_last, struct kmeta_batch *batch,
                                    struct kmeta_finding *why)
{
	struct stream *stream = &reader->file.stream;
	enum kmeta_status status;
	size_t used;

	stream_borrow(stream, *input);
	status = file_next_of_piece(&reader->file, is_last, batch, why);
	used = input->size - stream_give_back(stream);
	if (used)
		*input = (struct kmeta_bytes){ input->data + used, input->size - used };
	reader->awaited = status == KMETA_END && !is_last ? count_awaited(*input) : 0;
	return status;
}

size_t kmeta_reader_awaited(const struct kmeta_reader *reader)
{
	return reader->awaited;
}

void kmeta_reader_free(struct kmeta_reader *reader)
{
	if (reader)
		file_close(&reader->file);
	free(reader);
}
