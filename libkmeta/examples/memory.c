/* SPDX-License-Identifier: Apache-2.0 */
/*
 * memory.c: decodes bytes that arrive in pieces, as from a socket, and prints the records as JSON.
 *
 *	cc -o memory memory.c $(pkg-config --cflags --libs libkmeta)
 *	./memory <00000000000000000000.log
 */
#include <kmeta.h>
#include <stdio.h>
#include <string.h>

struct decoder {
	struct kmeta_reader *reader;
	struct kmeta_dialect dialect;
	struct kmeta_fields fields;
	struct kmeta_buffer received, json;
	struct kmeta_finding why;
};

/* Returns KMETA_END unless it stops at a fault. */
static enum kmeta_status add_batch_as_json(struct decoder *d, const struct kmeta_batch *batch)
{
	struct kmeta_cursor cursor = { 0 };
	struct kmeta_record record;
	const struct kmeta_line line = { .batch = batch, .record = &record, .fields = &d->fields };
	enum kmeta_status status;

	while ((status = kmeta_batch_next(batch, &cursor, &record, &d->why)) == KMETA_OK &&
	       (status = kmeta_decode(&d->dialect, &record, &d->fields, &d->why)) == KMETA_OK)
		kmeta_json(&d->json, &line, 0);
	return status;
}

/* Prints the complete batches, and keeps the start of the next one. */
static bool print_received(struct decoder *d, bool is_last)
{
	struct kmeta_bytes input = kmeta_buffer_bytes(&d->received);
	struct kmeta_batch batch;
	enum kmeta_status status;

	d->json.size = 0;
	while ((status = kmeta_reader_next(d->reader, &input, is_last, &batch, &d->why)) ==
	               KMETA_OK &&
	       (status = add_batch_as_json(d, &batch)) == KMETA_END)
		continue;
	if (d->json.size)
		fwrite(d->json.at, 1, d->json.size, stdout);
	if (input.size < d->received.size)
		memmove(d->received.at, input.data, input.size);
	d->received.size = input.size;
	if (status != KMETA_END)
		fprintf(stderr, "byte %lld: %s\n", (long long)d->why.position, d->why.message);
	return status == KMETA_END;
}

int main(void)
{
	struct decoder d = { .reader = kmeta_reader_new("standard input") };
	bool ok = d.reader && kmeta_dialect_init(&d.dialect, NULL);

	while (ok && !feof(stdin)) {
		char piece[4096];

		kmeta_buffer_add(&d.received, piece, fread(piece, 1, sizeof(piece), stdin));
		ok = !ferror(stdin) && !d.received.failed && print_received(&d, feof(stdin)) &&
		     !d.json.failed;
	}
	if (!ok && d.why.code == KMETA_SOUND)
		perror("memory");
	kmeta_buffer_release(&d.json);
	kmeta_buffer_release(&d.received);
	kmeta_fields_release(&d.fields);
	kmeta_reader_free(d.reader);
	return ok ? 0 : 2;
}
