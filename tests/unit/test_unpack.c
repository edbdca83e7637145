/* SPDX-License-Identifier: Apache-2.0 */
/* test_unpack.c: what an archive leaves of the partitions of topics, and its limits. */
#include <criterion/criterion.h>

#ifdef KMETA_WITH_ARCHIVE
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "core/base/buffer.h"
#include "core/log/spool.h"
#include "core/record/batch.h"
#include "diagnose/node/folder_scan.h"
#include "diagnose/node/unpack.h"

static char top[] = "/tmp/test_unpack-XXXXXX";

static void enter_top(void)
{
	cr_assert(mkdtemp(top) && chdir(top) == 0);
}

static void remove_top(void)
{
	spool_remove(top);
}

TestSuite(unpack, .timeout = 20, .init = enter_top, .fini = remove_top);

static bool shell(const char *command)
{
	/* NOLINTNEXTLINE(bugprone-command-processor): tar makes the archives, as for users */
	return system(command) == 0;
}

/* Packs a real broker, after a command has changed it. */
static enum kmeta_status unpack_broker(const char *change, struct unpack_limits limits,
                                       struct kmeta_finding *why)
{
	struct unpack unpack = { .archive = "a.tar", .directory = "out", .limits = limits };

	cr_assert(shell(
		"rm -rf in out && mkdir out && cp -r \"$TESTDATA/cases/broker-ahead-of-the-survivor/broker-11\" in && "
		"cp -r \"$TESTDATA/messages/.\" in"));
	cr_assert(shell(change) && shell("tar cf a.tar -C in ."));
	return unpack_archive(&unpack, why);
}

Test(unpack, partitions_keep_their_small_files_and_ends)
{
	struct kmeta_finding why;

	cr_assert_eq(
		unpack_broker(
			"cd in && truncate -s -1 late-0/*.log && truncate -s +999 late-1/*.log && "
			"mv early-1 early-1.0a-stray && mkdir new-0 packed-0 && "
			"touch new-0/00000000000000000007.log packed-0/00000000000000000000.log.gz "
			"early-0/00000000000000000000.index",
			UNPACK_LIMITS, &why),
		KMETA_OK);
	cr_expect(shell(
		"test \"$(echo out/early-0/* out/new-0/*)\" = "
		"'out/early-0/leader-epoch-checkpoint out/early-0/partition.metadata out/new-0/*'"));
	cr_expect(shell(
		"jq -e '.version == 1 and (.partitions | map_values([.endOffset, .epoch, .producerId, .bytes])) == {"
		"\"early-0\": [62, 0, 0, 4576], "
		"\"early-1.0a-stray\": [38, 0, 0, 2804], "
		"\"late-0\": [61, 0, 1, 4575], "
		"\"late-1\": [38, 0, 1, 3803], "
		"\"new-0\": [7, -1, -1, 0], \"packed-0\": [-1, -1, -1, 0]}' out/collect.json >/dev/null"));
}

Test(unpack, the_ends_that_an_archive_has_stay)
{
	struct kmeta_finding why;

	cr_assert_eq(unpack_broker("echo own >in/collect.json", UNPACK_LIMITS, &why), KMETA_OK);
	cr_expect(shell("cmp in/collect.json out/collect.json"));
}

Test(unpack, limits)
{
	enum { MANY = 1000000 };
	static const struct unpack_limits limits[] = { { 9, MANY, MANY, MANY, 0 },
		                                       { MANY, 5000, MANY, MANY, 0 },
		                                       { MANY, MANY, 9, MANY, 0 },
		                                       { MANY, MANY, MANY, 5000, 0 } };
	struct kmeta_finding why;

	for (size_t i = 0; i < sizeof(limits) / sizeof(limits[0]); i++) {
		cr_expect_eq(unpack_broker("true", limits[i], &why), KMETA_FAILED);
		cr_expect(strstr(why.message, "archives are limited to"), "%s", why.message);
	}
}

static void put_batch(struct kmeta_buffer *out, int64_t offset, int32_t epoch, int64_t producer)
{
	uint8_t checked[40] = { 0 };

	for (int i = 0; i < 8; i++)
		checked[22 + i] = (uint8_t)((uint64_t)producer >> (56 - 8 * i));
	buffer_big_endian(out, (uint64_t)offset, 8);
	buffer_big_endian(out, BATCH_HEADER - BATCH_OVERHEAD, 4);
	buffer_big_endian(out, (uint64_t)epoch, 4);
	buffer_char(out, 2);
	buffer_big_endian(out, crc32c(checked, sizeof(checked)), 4);
	buffer_add(out, checked, sizeof(checked));
}

/* Kafka wrote these before 0.11, and keeps them. */
static void put_old_message(struct kmeta_buffer *out, int64_t offset)
{
	static const uint8_t zeros[14];

	buffer_big_endian(out, (uint64_t)offset, 8);
	buffer_big_endian(out, sizeof(zeros), 4);
	buffer_add(out, zeros, sizeof(zeros));
}

static void scan_in_pieces(struct folder_scan *folder, int64_t base,
                           const struct kmeta_buffer *segment, size_t piece)
{
	struct segment_scan scan;

	segment_scan_begin(
		&scan, folder_scan_add(folder, FOLDER_FILE_SEGMENT, base, (int64_t)segment->size),
		0, true);
	for (size_t at = 0; at < segment->size; at += piece)
		segment_scan_take(&scan, (struct kmeta_bytes){ (const uint8_t *)segment->at + at,
		                                               piece < segment->size - at
		                                                       ? piece
		                                                       : segment->size - at });
	segment_scan_end(&scan);
}

Test(unpack, segments_in_any_order_and_in_any_pieces)
{
	static const uint8_t zeros[100];
	struct kmeta_buffer older = { 0 }, newer = { 0 };

	put_old_message(&older, 0);
	put_old_message(&older, 1);
	put_batch(&older, 2, 3, 1007);
	put_old_message(&older, 3);
	put_batch(&newer, 10, 4, 3);
	put_batch(&newer, 11, 4, -1);
	newer.at[newer.size - 1] ^= 1;
	buffer_add(&newer, zeros, sizeof(zeros));
	put_batch(&newer, 13, 5, 8);
	put_batch(&newer, 2, 7, 9999);
	for (size_t piece = 1; piece < 400; piece++) {
		struct folder_scan folder = { 0 };
		struct folder_end tail, loaded;

		scan_in_pieces(&folder, 10, &newer, piece);
		scan_in_pieces(&folder, 0, &older, piece);
		cr_assert_eq(folder_scan_close(&folder, 0), (int64_t)(older.size + newer.size));
		tail = folder_scan_tail(&folder);
		loaded = folder_scan_load(&folder, tail);
		cr_assert(tail.offset == 14 && tail.epoch == 5 && tail.producer_id == 8 &&
		          tail.bytes == (int64_t)(older.size + newer.size));
		cr_assert(loaded.offset == 11 && loaded.epoch == 4 && loaded.producer_id == 1007);
		folder_scan_release(&folder);
	}
	kmeta_buffer_release(&older);
	kmeta_buffer_release(&newer);
}

#else

Test(unpack, is_not_in_this_build)
{
	cr_skip("built without libarchive");
}

#endif
