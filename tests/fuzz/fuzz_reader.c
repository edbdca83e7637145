/* SPDX-License-Identifier: Apache-2.0 */
/*
 * fuzz_reader.c: a reader returns the batches and findings of a file with the same bytes: all of them
 * for one piece, and those up to the first fault for random pieces. make check runs it on every test
 * log, with pieces that depend on KMETA_TEST_SEED.
 */
#include "core/log/file.h"
#include "core/record/codec.h"
#include "input.h"

struct result {
	enum kmeta_status status;
	struct kmeta_batch batch;
	struct kmeta_finding why;
};

struct pieces {
	struct kmeta_reader *reader;
	struct kmeta_bytes all, input;
	size_t received;
	uint8_t *
		copy; /* exactly as large as the piece, so that a sanitizer sees a read beyond it */
	unsigned seed;
	bool is_whole;
};

static void receive_piece(struct pieces *p)
{
	const size_t most = ((size_t)2 << (rand_r(&p->seed) % 12)) + p->input.size / 4;
	const size_t wanted = p->is_whole ? SIZE_MAX : (size_t)rand_r(&p->seed) % most;
	const size_t more = wanted < p->all.size - p->received ? wanted : p->all.size - p->received;

	p->received += more;
	p->input.size += more;
	free(p->copy);
	p->input.data = p->copy = malloc(p->input.size + !p->input.size);
	CHECK(p->copy);
	memcpy(p->copy, p->all.data + p->received - p->input.size, p->input.size);
}

static void next_of_pieces(struct pieces *p, struct result *r)
{
	for (;; receive_piece(p)) {
		const bool is_last = p->received == p->all.size;

		r->status = kmeta_reader_next(p->reader, &p->input, is_last, &r->batch, &r->why);
		if (r->status != KMETA_END || is_last)
			return;
	}
}

static void check_same(const struct result *a, const struct result *b)
{
	CHECK(a->status == b->status);
	if (a->status == KMETA_OK) {
		CHECK(a->batch.position == b->batch.position && a->batch.size == b->batch.size);
		CHECK(a->batch.base_offset == b->batch.base_offset &&
		      a->batch.skipped == b->batch.skipped);
		CHECK(!kmeta_bytes_compare(a->batch.records, b->batch.records));
	} else if (a->status == KMETA_DAMAGED) {
		CHECK(a->why.code == b->why.code && a->why.position == b->why.position);
	}
}

static void check_arrays(const struct kmeta_batch *batch, struct kmeta_fields *fields)
{
	struct kmeta_cursor cursor = { 0 };
	struct kmeta_dialect dialect;
	struct kmeta_record record;
	struct kmeta_finding why;
	struct kmeta_field element;

	CHECK(kmeta_dialect_init(&dialect, NULL));
	while (kmeta_batch_next(batch, &cursor, &record, &why) == KMETA_OK) {
		CHECK(kmeta_decode(&dialect, &record, fields, &why) != KMETA_FAILED);
		for (size_t n = 0; n < fields->count; n++) {
			size_t count = 0;

			while (kmeta_array_get(&fields->at[n], count, &element)) {
				CHECK(element.at + element.size <= record.value.size);
				count++;
			}
			CHECK(count == kmeta_array_length(&fields->at[n]) ||
			      fields->at[n].schema->kind == KMETA_STRUCT);
		}
	}
}

static void compare_with_file(struct pieces p, const char *path)
{
	struct kmeta_fields fields = { 0 };
	struct result got, wanted;
	struct log_file file;
	bool compares = true;

	p.reader = kmeta_reader_new(path);
	CHECK(p.reader);
	CHECK(file_open(&file, path, path, &file_whole, false, false, &wanted.why) == KMETA_OK);
	do {
		next_of_pieces(&p, &got);
		CHECK(got.status != KMETA_FAILED);
		if (got.status == KMETA_OK && p.is_whole)
			check_arrays(&got.batch, &fields);
		if (!compares)
			continue;
		wanted.status = file_next(&file, &wanted.batch, &wanted.why);
		check_same(&got, &wanted);
		compares = p.is_whole || got.status == KMETA_OK;
	} while (got.status != KMETA_END);
	CHECK(!p.input.size);
	file_close(&file);
	kmeta_fields_release(&fields);
	kmeta_reader_free(p.reader);
	free(p.copy);
}

static void try_reader(const uint8_t *data, size_t size)
{
	const char *seed = getenv("KMETA_TEST_SEED");
	struct pieces p = { .all = { data, size },
		            .seed = (unsigned)(size + strtoul(seed ? seed : "1", NULL, 10)) };
	char path[32];
	const int fd = file_of(data, size, path);

	compare_with_file(p, path);
	p.is_whole = true;
	compare_with_file(p, path);
	close(fd);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	/* Only a file may be compressed as a whole. */
	if (codec_of_file(data, size) == KMETA_NONE)
		as_it_is_and_sealed(data, size, try_reader);
	return 0;
}
