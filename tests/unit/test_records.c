/* SPDX-License-Identifier: Apache-2.0 */
/* test_records.c: the reader of records names topics, and never takes a failure for the end. */
#include <criterion/criterion.h>

#include <kmeta.h>

#include "failing.h"
#include "files.h"
#include "make.h"

TestSuite(records, .init = scratch_begin, .fini = scratch_end);

static void put_single(struct made *m, int64_t offset, struct made *value)
{
	struct made records = {};

	put_record(&records, &(struct record_plan){ .value = made_bytes(value) });
	put_batch(m,
	          &(struct batch_plan){ .base_offset = offset, .records = made_bytes(&records) });
	made_release(&records);
	made_release(value);
}

/* Partition 0 gets the leader 7. */
static void put_leader(struct made *m, int64_t offset, uint64_t topic)
{
	struct made value = {};
	uint8_t id[16];

	set_id(id, topic);
	put_head(&value, KMETA_PARTITION_CHANGE_RECORD, 0);
	put_number(&value, 0, 4);
	put(&value, id, sizeof(id));
	put_all(&value, BYTES("\1\1\4\0\0\0\7"));
	put_single(m, offset, &value);
}

static void put_bare(struct made *m, int64_t offset, unsigned type, uint64_t topic)
{
	struct made value = {};
	uint8_t id[16];

	set_id(id, topic);
	put_head(&value, type, 0);
	put(&value, id, topic ? sizeof(id) : 0);
	put_byte(&value, 0);
	put_single(m, offset, &value);
}

static void put_frame(struct made *m, int64_t offset, bool is_footer)
{
	static const uint8_t zeros[KMETA_SNAPSHOT_HEADER_SIZE];
	struct made records = {};

	put_record(&records,
	           &(struct record_plan){ .key = is_footer ? BYTES("\0\0\0\4") : BYTES("\0\0\0\3"),
	                                  .value = { zeros, is_footer ? 3 : sizeof(zeros) } });
	put_batch(m, &(struct batch_plan){ .base_offset = offset,
	                                   .attributes = KMETA_BATCH_CONTROL,
	                                   .records = made_bytes(&records) });
	made_release(&records);
}

static void save(const char *path, struct made *m)
{
	append_file(path, made_bytes(m));
	made_release(m);
}

/* It has topic-1 and topic-2. */
static void write_snapshot(const char *path)
{
	struct made m = {};

	put_frame(&m, 0, false);
	put_topic_batch(&m, 1, 2);
	put_frame(&m, 3, true);
	save(path, &m);
}

/* Offsets 1 and 2 create topics, in a batch that may be corrupt, and 3 and 4 change them. */
static void write_changes(bool is_corrupt)
{
	struct made m = {};

	cr_assert(mkdir("log", 0700) == 0);
	put_bare(&m, 0, KMETA_NO_OP_RECORD, 0);
	put_topic_batch(&m, 1, 2);
	if (is_corrupt)
		*(char *)memmem(m.at, m.size, "topic-1", 7) = 'T';
	put_leader(&m, 3, 1);
	put_leader(&m, 4, 2);
	save("log/" FIRST, &m);
}

/* Prints "OFFSET:TOPIC " for a record, "?" for an unknown name, and "!CODE " before damage. */
static struct story told_by(struct kmeta_records *records)
{
	const struct kmeta_item *item;
	struct kmeta_finding why;
	struct story s = {};
	enum kmeta_status status = KMETA_OK;

	while (status != KMETA_FAILED &&
	       (status = kmeta_records_next(records, &item, &why)) != KMETA_END) {
		char text[100];

		if (status != KMETA_OK) {
			snprintf(text, sizeof(text), "!%s ", kmeta_code_name(why.code));
			tell(&s, text);
		}
		if (!item)
			continue;
		cr_assert((status == KMETA_OK) == !item->line.error);
		snprintf(text, sizeof(text), "%lld:%s ", (long long)item->line.record->offset,
		         item->is_topic_unknown ? "?"
		         : item->topic          ? item->topic
		                                : "");
		tell(&s, text);
	}
	return s;
}

static struct story told_of(const char *address, struct kmeta_records_options options)
{
	struct kmeta_records *records = nullptr;
	struct kmeta_finding why;
	struct story s = {};

	if (kmeta_records_open(&records, address, &options, &why) == KMETA_OK)
		s = told_by(records);
	else
		tell(&s, kmeta_code_name(why.code));
	kmeta_records_close(records);
	return s;
}

#define TOLD(address, ...) told_of(address, (struct kmeta_records_options){ __VA_ARGS__ })

static struct story filtered_by(const char *term, const char *value)
{
	struct kmeta_filter *filter = kmeta_filter_new();
	struct kmeta_finding why;
	struct story s;

	cr_assert(kmeta_filter_add(filter, term, value, (struct kmeta_clock){}, &why) == KMETA_OK);
	s = TOLD("log", .filter = filter);
	kmeta_filter_free(filter);
	return s;
}

Test(records, names_the_topics_of_a_range_a_point_and_a_filter)
{
	write_changes(false);
	EXPECT_TEXT(TOLD("log"), "0: 1:topic-1 2:topic-2 3:topic-1 4:topic-2 ");
	EXPECT_TEXT(TOLD("log@4", .flags = KMETA_RECORDS_REVERSE),
	            "3:topic-1 2:topic-2 1:topic-1 0: ");
	EXPECT_TEXT(TOLD("log@2"), "0: 1:topic-1 ");
	EXPECT_TEXT(TOLD("log", .offsets = &(struct kmeta_range){ 4, 9 }), "4:topic-2 ");
	EXPECT_TEXT(filtered_by("topic", "topic-2"), "2:topic-2 4:topic-2 ");
	EXPECT_TEXT(filtered_by("grep", "topic-1/0"), "3:topic-1 ");
	EXPECT_TEXT(filtered_by("offset", "1,3"), "1:topic-1 3:topic-1 ");
	EXPECT_TEXT(filtered_by("broker", "7"), "3:topic-1 4:topic-2 ");
}

Test(records, reads_a_range_of_standard_input_with_names)
{
	write_changes(false);
	cr_assert(freopen("log/" FIRST, "r", stdin));
	EXPECT_TEXT(TOLD("-", .flags = KMETA_RECORDS_REVERSE), "bad-argument");
	EXPECT_TEXT(TOLD("-", .offsets = &(struct kmeta_range){ 3, 3 }), "3:topic-1 ");
}

Test(records, takes_names_from_a_snapshot_after_retention_or_says_that_they_are_unknown)
{
	struct made m = {};

	cr_assert(mkdir("log", 0700) == 0);
	put_leader(&m, 9, 2);
	save("log/" SECOND, &m);
	EXPECT_TEXT(TOLD("log"), "9:? ");
	EXPECT_TEXT(filtered_by("topic", "topic-2"), "!missing-records ");
	write_snapshot("log/00000000000000000010-0000000001.checkpoint");
	EXPECT_TEXT(TOLD("log"), "9:topic-2 ");
	EXPECT_TEXT(TOLD("log/" SECOND), "9:topic-2 ");
	EXPECT_TEXT(TOLD("log/00000000000000000010-0000000001.checkpoint"),
	            "0: 1:topic-1 2:topic-2 3: ");
}

Test(records, trusts_a_corrupt_batch_only_on_request_and_least)
{
	write_changes(true);
	EXPECT_TEXT(TOLD("log"), "0: !crc-mismatch 3:? 4:? ");
	EXPECT_TEXT(TOLD("log", .flags = KMETA_RECORDS_SALVAGE),
	            "0: !crc-mismatch !crc-mismatch 1:Topic-1 !crc-mismatch 2:topic-2 3:Topic-1 "
	            "4:topic-2 ");
	write_snapshot("log/00000000000000000005-0000000001.checkpoint");
	EXPECT_TEXT(TOLD("log"), "0: !crc-mismatch 3:topic-1 4:topic-2 ");
	EXPECT_TEXT(TOLD("log", .flags = KMETA_RECORDS_SALVAGE,
	                 .offsets = &(struct kmeta_range){ 3, 3 }),
	            "3:topic-1 ");
}

Test(records, goes_on_after_an_unknown_record_a_gap_and_a_lost_end)
{
	static const uint8_t zeros[200];
	struct made m = {};

	cr_assert(mkdir("log", 0700) == 0);
	put_bare(&m, 0, 100, 0);
	put_topic_batch(&m, 1, 1);
	save("log/" FIRST, &m);
	put_leader(&m, 9, 1);
	save("log/" SECOND, &m);
	EXPECT_TEXT(TOLD("log"), "!unknown-record 0: 1:topic-1 !offset-gap 9:topic-1 ");
	write_file("log/00000000000000000018.index", BYTES(""));
	EXPECT_TEXT(TOLD("log", .offsets = &(struct kmeta_range){ 9, 99 }),
	            "9:topic-1 !offset-gap ");
	append_file("log/" FIRST, (struct kmeta_bytes){ zeros, sizeof(zeros) });
	EXPECT_TEXT(TOLD("log/" FIRST), "!unknown-record 0: 1:topic-1 ");
}

Test(records, follows_a_log_and_takes_back_a_withdrawn_deletion)
{
	const struct kmeta_records_options options = { .flags = KMETA_RECORDS_FOLLOW };
	struct kmeta_records *records;
	struct kmeta_finding why;
	struct made m = {};
	struct stat before;

	write_changes(false);
	cr_assert(stat("log/" FIRST, &before) == 0);
	cr_assert(kmeta_records_open(&records, "log", &options, &why) == KMETA_OK);
	EXPECT_TEXT(told_by(records), "0: 1:topic-1 2:topic-2 3:topic-1 4:topic-2 ");
	put_bare(&m, 5, KMETA_REMOVE_TOPIC_RECORD, 1);
	put_leader(&m, 6, 2);
	save("log/" FIRST, &m);
	cr_expect(kmeta_records_wait(records, 1000, &why) == KMETA_OK);
	EXPECT_TEXT(told_by(records), "5:topic-1 6:topic-2 ");
	cr_assert(truncate("log/" FIRST, before.st_size) == 0);
	cr_expect(kmeta_records_wait(records, 1000, &why) == KMETA_DAMAGED && why.offset == 5);
	put_leader(&m, 5, 1);
	save("log/" FIRST, &m);
	cr_expect(kmeta_records_wait(records, 1000, &why) == KMETA_OK);
	EXPECT_TEXT(told_by(records), "5:topic-1 ");
	kmeta_records_close(records);
}

Test(records, refuses_options_that_it_cannot_meet)
{
	write_changes(false);
	EXPECT_TEXT(TOLD("log", .flags = 1 << 9), "bad-argument");
	EXPECT_TEXT(TOLD("log", .flags = KMETA_RECORDS_REVERSE | KMETA_RECORDS_FOLLOW),
	            "bad-argument");
	EXPECT_TEXT(TOLD("log", .dialect = "0.8"), "bad-argument");
	EXPECT_TEXT(TOLD("nowhere"), "cannot-read");
}

Test(records, has_every_name_or_reports_that_memory_ran_out)
{
	struct made m = {};

	cr_assert(mkdir("log", 0700) == 0);
	put_leader(&m, 9, 2);
	save("log/" SECOND, &m);
	write_snapshot("log/00000000000000000010-0000000001.checkpoint");
	fails_once = memory_failed = true;
	for (long left = 0; memory_failed; left++) {
		struct story s;

		memory_failed = false;
		allocations_left = left;
		s = TOLD("log");
		allocations_left = -1;
		cr_expect(!strcmp(s.text, "9:topic-2 ") || strstr(s.text, "out-of-memory"),
		          "allocation %ld: %s", left, s.text);
	}
}
