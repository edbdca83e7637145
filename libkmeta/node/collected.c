/* SPDX-License-Identifier: Apache-2.0 */
/* collected.c: writes and reads collect.json, which stands for the segments of partitions. */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include <jansson.h>

#include "base/finding.h"
#include "log/stream.h"
#include "node/folders.h"
#include "node/identity.h"
#include "print/scalar.h"

enum { COLLECTED_VERSION = 1 };

void folders_put_ends(struct kmeta_buffer *out, const struct folders *f)
{
	const char *between = "";

	buffer_format(out, "{\"version\":%d,\"partitions\":{", COLLECTED_VERSION);
	for (const struct folder *folder = f->at; folder && folder < f->at + f->count; folder++) {
		const struct folder_end *end = &folder->end;

		if (end->offset < 0 || folder->error)
			continue;
		buffer_format(out, "%s\n", between);
		scalar_string(out, bytes_of(folder->name));
		buffer_format(
			out,
			":{\"endOffset\":%lld,\"epoch\":%d,\"producerId\":%lld,\"bytes\":%lld,\"timestamp\":%lld}",
			(long long)end->offset, end->epoch, (long long)end->producer_id,
			(long long)end->bytes, (long long)end->time);
		between = ",";
	}
	buffer_text(out, "\n}}\n");
}

/* -1: it is missing, or out of range. */
static int64_t collected_number(const json_t *object, const char *key, int64_t most)
{
	const json_t *value = json_object_get(object, key);
	const int64_t number = json_is_integer(value) ? json_integer_value(value) : -1;

	return number >= 0 && number <= most ? number : -1;
}

static void take_collected_end(struct folder *folder, const json_t *end)
{
	/* The sum over all folders must not overflow. */
	const int64_t bytes = collected_number(end, "bytes", INT64_MAX >> 20);

	folder->end =
		(struct folder_end){ .offset = collected_number(end, "endOffset", INT64_MAX),
		                     .bytes = bytes < 0 ? 0 : bytes,
		                     .time = collected_number(end, "timestamp", INT64_MAX),
		                     .producer_id = collected_number(end, "producerId", INT64_MAX),
		                     .epoch = (int32_t)collected_number(end, "epoch", INT32_MAX) };
}

static enum kmeta_status take_collected(struct folders *f, const json_t *all,
                                        struct kmeta_finding *why)
{
	const json_t *partitions = json_object_get(all, "partitions");
	const int64_t version = collected_number(all, "version", INT32_MAX);

	if (version > COLLECTED_VERSION)
		return finding_set(why, KMETA_CANNOT_READ,
		                   COLLECTED_FILE " has version %lld: use a newer kmeta",
		                   (long long)version);
	if (version < COLLECTED_VERSION || !json_is_object(partitions))
		return finding_set(why, KMETA_CANNOT_READ,
		                   COLLECTED_FILE " is damaged: run kmeta collect again");
	for (size_t i = 0; i < f->count; i++)
		if (f->at[i].end.offset < 0)
			take_collected_end(&f->at[i], json_object_get(partitions, f->at[i].name));
	return KMETA_OK;
}

static size_t read_collected_bytes(void *at, size_t size, void *fd)
{
	return (size_t)read(*(const int *)fd, at, size);
}

static enum kmeta_status read_collected(struct folders *f, const char *directory,
                                        struct kmeta_finding *why)
{
	char *path = logdir_join(directory, COLLECTED_FILE);
	int fd = path ? stream_open_member(path, why) : -1;
	enum kmeta_status status;
	json_t *all;

	if (!path)
		return finding_memory(why);
	if (fd < 0)
		finding_detach(why, directory);
	free(path);
	if (fd < 0)
		return why->system_error == ENOENT ? KMETA_OK : KMETA_FAILED;
	all = json_load_callback(read_collected_bytes, &fd, 0, NULL);
	close(fd);
	status = take_collected(f, all, why);
	json_decref(all);
	return status;
}

enum kmeta_status folders_find_ends(struct folders *f, const char *path, kmeta_progress *progress,
                                    void *context, struct kmeta_finding *why)
{
	const int directory = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	bool goes_on = true;

	if (directory < 0)
		return finding_system(why, path, errno, "cannot open");
	for (size_t i = 0; i < f->count && goes_on; i++) {
		folder_find_end(directory, &f->at[i]);
		goes_on = !progress || progress(context, (int64_t)i + 1, (int64_t)f->count);
	}
	close(directory);
	if (!goes_on)
		return finding_stopped(why);
	if (read_collected(f, path, why) == KMETA_OK)
		return KMETA_OK;
	why->file = path;
	return KMETA_FAILED;
}
