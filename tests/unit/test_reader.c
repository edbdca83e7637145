/* SPDX-License-Identifier: Apache-2.0 */
/* test_reader.c: batches from memory, and arrays. fuzz_reader.c compares a reader with a file. */
#include <criterion/criterion.h>
#include <kmeta.h>

#include "failing.h"

#define TOPIC \
	"{\"type\":\"TOPIC_RECORD\",\"version\":0,\"data\":{\"name\":\"orders\",\"topicId\":\"6Iw0X54eRwa0cl6YaNpYAg\"}}"
#define CHANGE                                                                             \
	"{\"type\":\"PARTITION_CHANGE_RECORD\",\"version\":2,\"data\":{\"partitionId\":0," \
	"\"topicId\":\"6Iw0X54eRwa0cl6YaNpYAg\",\"isr\":[70000,-1],"                       \
	"\"directories\":[\"AAAAAAAAAAAAAAAAAAAAAQ\",\"AAAAAAAAAAAAAAAAAAAAAg\"]}}"

static struct kmeta_reader *reader;
static struct kmeta_buffer bytes;
static struct kmeta_fields fields;
static struct kmeta_record record;
static struct kmeta_batch batch;
static struct kmeta_finding why;

static void begin(void)
{
	reader = kmeta_reader_new("fetch");
	cr_assert(reader);
}

static void end(void)
{
	kmeta_reader_free(reader);
	kmeta_buffer_release(&bytes);
	kmeta_fields_release(&fields);
}

TestSuite(reader, .init = begin, .fini = end);

/* Returns all batches so far. */
static struct kmeta_bytes add_batch(const char *json, int64_t offset, enum kmeta_codec codec)
{
	const struct kmeta_new_batch header = { .base_offset = offset, .codec = codec };
	struct kmeta_buffer key = { 0 }, value = { 0 };
	struct kmeta_new_record one = { 0 };

	cr_assert_eq(kmeta_record_from_json(&key, &value, json, strlen(json), &why), KMETA_OK, "%s",
	             why.message);
	one.value = kmeta_buffer_bytes(&value);
	cr_assert_eq(kmeta_write_batch(&bytes, &header, &one, 1, &why), KMETA_OK);
	kmeta_buffer_release(&key);
	kmeta_buffer_release(&value);
	return kmeta_buffer_bytes(&bytes);
}

static enum kmeta_status next(struct kmeta_bytes *input)
{
	return kmeta_reader_next(reader, input, false, &batch, &why);
}

static void decode(const char *json)
{
	struct kmeta_bytes input = add_batch(json, 0, KMETA_NONE);
	struct kmeta_cursor cursor = { 0 };
	struct kmeta_dialect dialect;

	cr_assert(kmeta_dialect_init(&dialect, NULL));
	cr_assert_eq(next(&input), KMETA_OK);
	cr_assert_eq(kmeta_batch_next(&batch, &cursor, &record, &why), KMETA_OK);
	cr_assert_eq(kmeta_decode(&dialect, &record, &fields, &why), KMETA_OK);
}

Test(reader, records_are_not_copied_and_can_be_replayed)
{
	struct kmeta_image *image = kmeta_image_new();

	decode(TOPIC);
	cr_expect_eq((const char *)batch.records.data + batch.records.size, bytes.at + bytes.size);
	cr_expect_eq(kmeta_image_apply(image, &batch, &record, &fields, NULL, NULL, &why),
	             KMETA_OK);
	cr_expect_eq(kmeta_image_count(image, KMETA_TOPIC), 1);
	kmeta_image_free(image);
}

Test(reader, an_incomplete_batch_is_damage_only_at_the_end)
{
	const struct kmeta_bytes all = add_batch(TOPIC, 5, KMETA_NONE);
	struct kmeta_bytes input = { 0 };

	cr_expect_eq(next(&input), KMETA_END);
	for (size_t size = 0; size < all.size; size++) {
		input = (struct kmeta_bytes){ all.data, size };
		cr_expect(next(&input) == KMETA_END && input.size == size);
	}
	cr_expect_eq(kmeta_reader_next(reader, &input, true, &batch, &why), KMETA_DAMAGED);
	cr_expect(why.code == KMETA_TRUNCATED && why.offset == 5 && !strcmp(why.file, "fetch"));
}

Test(reader, the_batch_after_damage_is_found_wherever_a_piece_ends)
{
	enum { MAGIC = 16, BODY = 70 };
	const size_t first = add_batch(TOPIC, 0, KMETA_NONE).size;
	const struct kmeta_bytes all = add_batch(TOPIC, 1, KMETA_NONE);

	for (size_t flipped = MAGIC; flipped <= BODY; flipped += BODY - MAGIC) {
		bytes.at[flipped] ^= 4;
		for (size_t cut = first; cut < all.size; cut++) {
			struct kmeta_bytes input = { all.data, cut };

			cr_assert_eq(next(&input), KMETA_DAMAGED);
			cr_assert_eq(next(&input), KMETA_END);
			input.size += all.size - cut;
			cr_assert_eq(next(&input), KMETA_OK);
			cr_assert(batch.base_offset == 1 && batch.skipped == (int64_t)first &&
			          !input.size);
		}
		bytes.at[flipped] ^= 4;
	}
}

Test(reader, a_corrupt_length_hides_no_batch_wherever_a_piece_ends)
{
	enum { LENGTH_END = 11, BATCHES = 4 };
	struct kmeta_bytes all = { 0 };

	for (int n = 0; n < BATCHES; n++)
		all = add_batch(TOPIC, n, KMETA_NONE);
	bytes.at[LENGTH_END] ^= (char)0x80;
	for (size_t cut = 0; cut < all.size; cut++) {
		struct kmeta_bytes input = { all.data, cut };
		enum kmeta_status status;
		int valid = 0;

		for (int piece = 0; piece < 2; piece++, input.size += all.size - cut)
			while ((status = next(&input)) != KMETA_END)
				valid += status == KMETA_OK;
		cr_assert_eq(valid, BATCHES - 1, "%zu", cut);
	}
}

Test(reader, it_tells_how_many_bytes_an_incomplete_batch_awaits)
{
	enum { HEADER = 61 };
	const struct kmeta_bytes all = add_batch(TOPIC, 0, KMETA_NONE);
	struct kmeta_bytes input = all;

	for (size_t cut = 1; cut < all.size; cut++) {
		cr_assert_eq(next(&(struct kmeta_bytes){ all.data, cut }), KMETA_END);
		cr_assert_eq(kmeta_reader_awaited(reader),
		             (cut < HEADER ? HEADER : all.size) - cut);
	}
	cr_expect_eq(next(&input), KMETA_OK);
	cr_expect_eq(next(&input), KMETA_END);
	cr_expect_not(kmeta_reader_awaited(reader));
	bytes.at[9] ^= 1;
	input = all;
	cr_expect(next(&input) == KMETA_END && kmeta_reader_awaited(reader) == 1 << 16);
}

Test(reader, a_caller_may_drop_a_corrupt_piece)
{
	struct kmeta_bytes input = add_batch(TOPIC, 0, KMETA_NONE);

	bytes.at[16] = 9;
	cr_assert_eq(next(&input), KMETA_DAMAGED);
	bytes.size = 0;
	input = add_batch(TOPIC, 1, KMETA_NONE);
	cr_expect(next(&input) == KMETA_OK && batch.base_offset == 1);
}

Test(reader, only_the_first_batch_of_a_codec_allocates)
{
	for (enum kmeta_codec codec = KMETA_NONE; codec <= KMETA_ZSTD; codec++) {
		struct kmeta_bytes input;
		enum kmeta_status status;

		if (!kmeta_codec_is_built(codec))
			continue;
		bytes.size = 0;
		add_batch(TOPIC, 0, codec);
		input = add_batch(TOPIC, 1, codec);
		cr_assert_eq(next(&input), KMETA_OK);
		allocations_left = 0;
		status = next(&input);
		allocations_left = -1;
		cr_expect(status == KMETA_OK && !memory_failed, "%s", kmeta_codec_name(codec));
	}
}

Test(reader, arrays_of_numbers_and_uuids)
{
	const struct kmeta_field *isr;
	struct kmeta_field element;

	decode(CHANGE);
	isr = kmeta_fields_find(&fields, "isr");
	cr_expect_eq(kmeta_array_length(isr), 2);
	cr_expect(kmeta_array_get(isr, 0, &element) && element.value.integer == 70000);
	cr_expect(kmeta_array_get(isr, 1, &element) && element.value.integer == -1);
	cr_expect(!kmeta_array_get(isr, 2, &element) && !kmeta_array_length(&element));
	cr_assert(kmeta_array_get(kmeta_fields_find(&fields, "directories"), 1, &element));
	cr_expect(element.value.bytes.size == 16 && element.value.bytes.data[15] == 2);
	cr_expect_eq(element.value.bytes.data, record.value.data + element.at);
	cr_expect_eq(kmeta_array_length(kmeta_fields_find(&fields, "replicas")), 0);
	cr_expect_eq(kmeta_array_length(kmeta_fields_find(&fields, "topicId")), 0);
}

Test(reader, an_array_of_strings)
{
	struct kmeta_field element;

	decode("{\"type\":\"DELEGATION_TOKEN_RECORD\",\"version\":0,\"data\":{\"owner\":\"\","
	       "\"requester\":\"\",\"renewers\":[\"a\",\"bc\"],\"issueTimestamp\":0,"
	       "\"maxTimestamp\":0,\"expirationTimestamp\":0,\"tokenId\":\"\"}}");
	cr_assert(kmeta_array_get(kmeta_fields_find(&fields, "renewers"), 1, &element));
	cr_expect(element.value.bytes.size == 2 && !memcmp(element.value.bytes.data, "bc", 2));
}
