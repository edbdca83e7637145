/* SPDX-License-Identifier: Apache-2.0 */
/*
 * leader.c: keeps a state from standard input, and prints a partition's leader whenever it changes.
 *
 *	cc -o leader leader.c $(pkg-config --cflags --libs libkmeta)
 *	snapshot=00000000000000000424-0000000002.checkpoint
 *	cat $snapshot *.log | ./leader topics/orders/3 $snapshot
 */
#include <kmeta.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct agent {
	struct kmeta_reader *reader;
	struct kmeta_image *image;
	struct kmeta_buffer received;
	struct kmeta_finding why;
	const char *path;
	long long leader; /* -1: none */
};

/* Without this callback, a record of a newer release would be skipped silently. */
static bool warn(void *context, const struct kmeta_finding *finding)
{
	fprintf(context, "warning: offset %lld: %s\n", (long long)finding->offset,
	        finding->message);
	return true;
}

/* Only the name of a snapshot has its end offset and epoch: END_OFFSET-EPOCH.checkpoint */
static struct kmeta_image *image_for_snapshot(const char *path)
{
	int64_t end;

	if (kmeta_file_named(path, &end) != KMETA_NAMED_CHECKPOINT || end < 0)
		return NULL;
	return kmeta_image_new_at(end, (int32_t)strtol(strrchr(path, '-') + 1, NULL, 10));
}

static enum kmeta_status apply_and_print(struct agent *a, const struct kmeta_batch *batch)
{
	const struct kmeta_field *field = NULL;
	struct kmeta_entity entity;
	enum kmeta_status status = kmeta_image_add_batch(a->image, batch, warn, stderr, &a->why);
	const long long end = kmeta_image_moment(a->image).end_offset; /* 0 within a snapshot */
	const long long before = a->leader;

	if (status == KMETA_OK && end &&
	    (status = kmeta_image_find(a->image, a->path, &entity, &a->why)) == KMETA_OK)
		field = kmeta_fields_find(entity.fields, "leader");
	a->leader = field ? field->value.integer : -1;
	if (status != KMETA_FAILED && a->leader != before)
		printf("@%lld %lld\n", end, a->leader);
	return status == KMETA_END ? KMETA_OK : status;
}

/* Applies the complete batches, and keeps the start of the next one. */
static bool take_received(struct agent *a, bool is_last)
{
	struct kmeta_bytes input = kmeta_buffer_bytes(&a->received);
	struct kmeta_batch batch;
	enum kmeta_status status;

	do
		status = kmeta_reader_next(a->reader, &input, is_last, &batch, &a->why);
	while (status == KMETA_OK && (status = apply_and_print(a, &batch)) == KMETA_OK);
	if (input.size < a->received.size)
		memmove(a->received.at, input.data, input.size);
	a->received.size = input.size;
	return fflush(stdout) == 0 && status == KMETA_END;
}

int main(int argc, char **argv)
{
	struct agent a = { kmeta_reader_new(NULL), .path = argv[argc > 1], .leader = -1 };
	const char *const usage = "usage: leader PATH [SNAPSHOT] <LOG";
	char piece[4096];
	bool ok;

	if (argc == 2)
		a.image = kmeta_image_new();
	else if (argc == 3)
		a.image = image_for_snapshot(argv[2]);
	ok = a.reader && a.image;
	for (ssize_t size = 1; ok && size;) {
		size = read(STDIN_FILENO, piece, sizeof(piece));
		kmeta_buffer_add(&a.received, piece, size > 0 ? (size_t)size : 0);
		ok = size >= 0 && !a.received.failed && take_received(&a, !size);
	}
	if (!ok)
		fprintf(stderr, "%s\n", a.why.code ? a.why.message : usage);
	kmeta_buffer_release(&a.received);
	kmeta_image_free(a.image);
	kmeta_reader_free(a.reader);
	return ok ? 0 : 2;
}
