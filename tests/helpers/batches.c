/* SPDX-License-Identifier: Apache-2.0 */
/*
 * batches.c: decodes the first batches of a valid segment, from the file or one by one from memory,
 * and prints the number of records and the seconds that it took.
 *
 * usage: batches file|memory COUNT SEGMENT
 */
#include <kmeta.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "core/base/batch_frame.h"
#include "core/log/source.h"

struct decoding {
	struct kmeta_dialect dialect;
	struct kmeta_fields fields;
	struct kmeta_batch batch;
	struct kmeta_finding why;
	long left, records;
};

static void decode_records(struct decoding *d)
{
	struct kmeta_cursor cursor = { 0 };
	struct kmeta_record record;

	while (kmeta_batch_next(&d->batch, &cursor, &record, &d->why) == KMETA_OK)
		d->records += kmeta_decode(&d->dialect, &record, &d->fields, &d->why) == KMETA_OK;
	d->left--;
}

static void decode_file(struct decoding *d, const char *path)
{
	struct kmeta_source *source = NULL;

	if (source_open(&source, path, NULL, &d->why) != KMETA_OK)
		return;
	while (d->left && kmeta_source_next(source, &d->batch, &d->why) == KMETA_OK)
		decode_records(d);
	kmeta_source_close(source);
}

static void decode_one_by_one(struct decoding *d, struct kmeta_bytes all)
{
	struct kmeta_reader *reader = kmeta_reader_new(NULL);

	for (size_t at = 0; reader && d->left && at < all.size;) {
		struct kmeta_bytes one = { all.data + at, (size_t)batch_frame_size(all.data + at) };

		at += one.size;
		while (kmeta_reader_next(reader, &one, false, &d->batch, &d->why) == KMETA_OK)
			decode_records(d);
	}
	kmeta_reader_free(reader);
}

static void read_segment(struct kmeta_buffer *all, const char *path)
{
	FILE *file = fopen(path, "rb");
	char piece[1 << 16];

	if (!file)
		return;
	for (size_t size; (size = fread(piece, 1, sizeof(piece), file));)
		kmeta_buffer_add(all, piece, size);
	fclose(file);
}

int main(int argc, char **argv)
{
	struct decoding d = { 0 };
	struct kmeta_buffer all = { 0 };
	clock_t began;

	if (argc != 4 || !kmeta_dialect_init(&d.dialect, NULL))
		return 2;
	d.left = strtol(argv[2], NULL, 10);
	read_segment(&all, argv[3]);
	began = clock();
	if (strcmp(argv[1], "memory") == 0)
		decode_one_by_one(&d, kmeta_buffer_bytes(&all));
	else
		decode_file(&d, argv[3]);
	printf("%ld %f\n", d.records, (double)(clock() - began) / CLOCKS_PER_SEC);
	kmeta_buffer_release(&all);
	kmeta_fields_release(&d.fields);
	return d.left != 0;
}
