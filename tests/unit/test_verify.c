/* SPDX-License-Identifier: Apache-2.0 */
/* test_verify.c: the findings in constructed directories. */
#include <kmeta.h>

#include "checkpoints.h"
#include "files.h"
#include "findings.h"

TestSuite(verify, .init = scratch_begin, .fini = scratch_end, .timeout = 60);

static struct told found_in(const char *address, unsigned checks)
{
	const char *const addresses[] = { address };
	const struct kmeta_verify_options options = { .size = sizeof(options), .checks = checks };
	struct kmeta_verify_totals totals;
	struct kmeta_finding why = { 0 };
	struct told told = { 0 };

	cr_assert_eq(kmeta_verify(addresses, 1, &options, note_finding, &told, &totals, &why),
	             KMETA_OK, "%s", why.message);
	return told;
}

/* Returns the findings of some classes of checks in the directory "d". */
static struct told found(unsigned checks)
{
	return found_in("d", checks);
}

/* Adds the batches to a file and damages the last one, whose offsets are then unknown. */
static void append_damaged(const char *path, int64_t base_offset)
{
	struct made m = { 0 };

	put_noops(&m, base_offset, 1);
	m.at[m.size - 1] ^= 1;
	append_file(path, made_bytes(&m));
	made_release(&m);
}

/* ---- several segments ---- */

/* Damage hides the records after the first batch, up to the beginning of the next segment. */
Test(verify, damage_after_the_start_of_a_segment)
{
	cr_assert_eq(mkdir("d", 0755), 0);
	append_run("d/" FIRST, 0, 3);
	append_run("d/" SECOND, 12, 1);
	append_damaged("d/" SECOND, 15);
	append_run("d/" SECOND, 18, 1);
	EXPECT_TEXT(found(KMETA_CHECK_ORDER), "crc-mismatch@15 offset-gap@12 ");
}

/* Damage at the beginning: only the name gives the first offset of the segment. */
Test(verify, damage_at_the_start_of_a_segment)
{
	cr_assert_eq(mkdir("d", 0755), 0);
	append_run("d/" FIRST, 0, 3);
	append_damaged("d/" SECOND, 9);
	append_run("d/" SECOND, 12, 2);
	EXPECT_TEXT(found(KMETA_CHECK_ORDER), "crc-mismatch@9 ");
}

/* ---- replay ---- */

static void append_begin_of_transaction(const char *path, int64_t offset)
{
	struct made m = { 0 }, records = { 0 };
	struct batch_plan plan = { .base_offset = offset };

	put_record(&records, &(struct record_plan){ .value = BYTES("\x01\x17\x00\0") });
	plan.records = made_bytes(&records);
	put_batch(&m, &plan);
	append_file(path, made_bytes(&m));
	made_release(&m);
	made_release(&records);
}

Test(verify, transaction_that_does_not_end)
{
	cr_assert_eq(mkdir("d", 0755), 0);
	append_run("d/" FIRST, 0, 2);
	append_begin_of_transaction("d/" FIRST, 6);
	append_run("d/" FIRST, 7, 1);
	EXPECT_TEXT(found(KMETA_CHECK_MEANING), "open-transaction@6 ");
}

/* Its end may be among the missing records, so it is not compared. */
Test(verify, replay_that_stopped_ends_there)
{
	cr_assert_eq(mkdir("d", 0755), 0);
	append_run("d/" FIRST, 0, 2);
	append_begin_of_transaction("d/" FIRST, 6);
	append_run("d/" FIRST, 10, 1);
	EXPECT_TEXT(found(KMETA_CHECK_MEANING), "not-checked@10 ");
}

/* Every checkpoint inside the log or at its end is compared with the state there. */
Test(verify, checkpoint_compared_with_the_log)
{
	cr_assert_eq(mkdir("d", 0755), 0);
	append_run("d/" FIRST, 0, 4);
	write_checkpoint("d/" CHECKPOINT_9, 2, true);
	/* The counts, and both topics; the header has no time. */
	EXPECT_TEXT(found(KMETA_CHECK_REPLAY_MATCH),
	            "bad-time@0 checkpoint-differs@9 checkpoint-differs@9 "
	            "checkpoint-differs@9 ");
	write_checkpoint("d/" CHECKPOINT_12, 2, true);
	EXPECT_TEXT(found(KMETA_CHECK_REPLAY_MATCH),
	            "bad-time@0 checkpoint-differs@9 checkpoint-differs@9 "
	            "checkpoint-differs@9 bad-time@0 checkpoint-differs@12 "
	            "checkpoint-differs@12 checkpoint-differs@12 ");
}

/* ---- the small files beside the log ---- */

#define META "meta.properties"

/* The file is beside a log of epoch 1 that begins at 0. NULL: no finding. */
/* clang-format off */
static const struct {
	const char *file, *content, *message;
} side_files[] = {
	{ "d/leader-epoch-checkpoint", "0\n1\n1 0\n", NULL },
	{ "d/leader-epoch-checkpoint", "0\r\n1\r\n1 0\r\n", NULL },
	{ "d/leader-epoch-checkpoint", "1\n1\n1 0\n", "invalid header: expected version 0 and an entry count" },
	{ "d/leader-epoch-checkpoint", "0\nmany\n", "invalid header: expected version 0 and an entry count" },
	{ "d/leader-epoch-checkpoint", "0\n-1\n", "invalid header: expected version 0 and an entry count" },
	{ "d/leader-epoch-checkpoint", "0\n2\n1 0\n1 3\n", "entries out of order: epoch 1 at offset 3 follows epoch 1 at offset 0" },
	{ "d/leader-epoch-checkpoint", "0\n1\n1 zero\n", "entry 1 of 1 is malformed: expected an epoch and a start offset" },
	{ "d/leader-epoch-checkpoint", "0\n1\n1 0\n2 3\n", "the file declares 1 line, but has 2" },
	{ "d/quorum-state",
	  "{\"data_version\":1,\"leaderId\":1,\"leaderEpoch\":1,\"votedId\":1,\"votedDirectoryId\":\"a\"}", NULL },
	{ "d/quorum-state",
	  "{\"data_version\":1,\"leaderId\":1,\"leaderEpoch\":1,\"votedId\":1}", "votedDirectoryId is not a valid string" },
	{ "d/quorum-state", "{\"data_version\":1,\"leaderId\":1,\"leaderEpoch\":1}", "votedId is not a valid number" },
	{ "d/quorum-state", "{\"data_version\":2}", "data_version must be 0 or 1" },
	{ "d/quorum-state", "{\"data_version\":1,\"leaderId\":1,\"leaderEpoch\":0,\"votedId\":1,\"votedDirectoryId\":\"a\"}",
	  "the leader epoch is 0, but the batch at offset 0 has epoch 1" },
	{ "d/quorum-state", "[]", "not a JSON object" },
	{ "d/partition.metadata", " version : 0\n\ttopic_id :  AAAAAAAAAAAAAAAAAAAAAQ\n", NULL },
	{ "d/partition.metadata", "version: x\n", "unsupported version (expected 0)" },
	{ "d/partition.metadata", "version 0\n", "unsupported version (expected 0)" },
	{ "d/partition.metadata", "version: 0\ntopic_id: BAAAAAAAAAAAAAAAAAAAAQ\n",
	  "topic_id is not the metadata topic ID, AAAAAAAAAAAAAAAAAAAAAQ" },
	{ META, "# by hand\nversion = 1\nnode.id=7\ncluster.id=c\n", NULL },
	{ META, "version=0\nbroker.id=7\ncluster.id=c\n", NULL },
	{ META, "version=2\n", "meta.properties has version 2, which is too new for this version of kmeta" },
	{ META, "node.id=7\n", "unsupported version (expected 0 or 1)" },
	{ META, "version=1\nbroker.id=7\ncluster.id=c\n", "node.id is missing" },
	{ META, "version=0\nbroker.id=x\ncluster.id=c\n", "broker.id is not a number: 'x'" },
	{ META, "version=1\nnode.id=7\n", "cluster.id is missing" },
	{ META, "version=1\nnode.id=7\ncluster.id=\n", NULL },
};
/* clang-format on */

ROWS(verify, side_file, side_files)
ParameterizedTest(const size_t *row, verify, side_file)
{
	const char *content = side_files[*row].content, *message = side_files[*row].message;
	struct told told;

	cr_assert_eq(mkdir("d", 0755), 0);
	append_run("d/" FIRST, 0, 3);
	write_file(side_files[*row].file,
	           (struct kmeta_bytes){ (const uint8_t *)content, strlen(content) });
	told = found(KMETA_CHECK_DIRECTORY);
	cr_assert_eq(told.count, message ? 1 : 0, "%s: %s %s", content, told.text,
	             told.last.message);
	if (message)
		cr_expect_str_eq(told.last.message, message);
}

/* If old segments were removed, the first epoch may begin at a checkpoint. */
Test(verify, epochs_of_a_truncated_log)
{
	cr_assert_eq(mkdir("d", 0755), 0);
	append_run("d/" FIRST, 0, 6);
	write_checkpoint("d/" CHECKPOINT_9, 2, true);
	write_checkpoint("d/" CHECKPOINT_12, 2, true);
	write_file("d/leader-epoch-checkpoint", BYTES("0\n1\n1 12\n"));
	EXPECT_TEXT(found(KMETA_CHECK_DIRECTORY), "");
	write_file("d/leader-epoch-checkpoint", BYTES("0\n1\n1 11\n"));
	EXPECT_TEXT(found(KMETA_CHECK_DIRECTORY), "other-epochs@-1 ");
}

/* ---- files without a telling name ---- */

static void write_control(const char *path, struct kmeta_bytes value)
{
	struct made m = { 0 }, records = { 0 };
	struct batch_plan plan = { .attributes = KMETA_BATCH_CONTROL };

	put_record(&records, &(struct record_plan){ .key = BYTES("\0\0\0\3"), .value = value });
	plan.records = made_bytes(&records);
	put_batch(&m, &plan);
	write_file(path, made_bytes(&m));
	append_run(path, 1, 1);
	made_release(&m);
	made_release(&records);
}

/* A file with a header is a checkpoint, which then needs a footer. */
Test(verify, nameless_checkpoint)
{
	write_control("x", BYTES("\0\0\0\0\0\0\0\0\0\7\0"));
	EXPECT_TEXT(found_in("x", KMETA_CHECK_CHECKPOINT | KMETA_CHECK_MEANING),
	            "odd-name@-1 not-for-snapshot@1 not-for-snapshot@1 not-for-snapshot@1 "
	            "no-footer@3 ");
}

/* Release 2.8 wrote leader changes with the type that headers have now. */
Test(verify, nameless_log_of_2_8)
{
	write_control("x", BYTES("\0\0\0\0\0\1\1\1\0"));
	EXPECT_TEXT(found_in("x", KMETA_CHECK_CHECKPOINT), "");
}

/* ---- options ---- */

Test(verify, classes_by_name)
{
	unsigned all = 0;

	for (size_t i = 0; kmeta_check_name(i); i++) {
		const char *name = kmeta_check_name(i);

		cr_expect_eq(kmeta_check_of(name, strlen(name)), 1u << i, "%s", name);
		cr_expect_eq(kmeta_check_of(name, strlen(name) - 1), 0, "%s", name);
		all |= 1u << i;
	}
	cr_expect_eq(all, (unsigned)KMETA_CHECK_ALL);
	cr_expect_eq(kmeta_check_of("", 0), 0);
}

struct progress {
	int64_t done, total;
	size_t calls;
};

static void note_progress(void *context, int64_t done, int64_t total)
{
	struct progress *p = context;

	cr_expect(done >= p->done && done <= total);
	p->done = done;
	p->total = total;
	p->calls++;
}

/* The progress function is called for many bytes at once, always with the same total. */
Test(verify, progress)
{
	static const char *const addresses[] = { "d" };
	struct progress p = { 0 };
	const struct kmeta_verify_options options = { .size = sizeof(options),
		                                      .checks =
		                                              KMETA_CHECK_ALL & ~KMETA_CHECK_START,
		                                      .progress = note_progress,
		                                      .context = &p };
	struct kmeta_verify_totals totals;
	struct kmeta_finding why;
	struct told told = { 0 };

	cr_assert_eq(mkdir("d", 0755), 0);
	append_run("d/" FIRST, 0, 30000);
	cr_assert_eq(kmeta_verify(addresses, 1, &options, note_finding, &told, &totals, &why),
	             KMETA_OK);
	cr_expect_str_eq(told.text, "");
	cr_expect_gt(p.calls, 1);
	cr_expect_eq(p.total, 30000 * NOOPS_SIZE);
	cr_expect_gt(p.done, p.total / 2);
}

/* ---- comparing logs ---- */

struct heard {
	int left; /* how many more findings it wants */
	struct story story;
};

static bool hear_damage(void *context, const struct kmeta_finding *finding)
{
	struct heard *h = context;

	tell_finding(&h->story, finding);
	return --h->left > 0;
}

Test(verify, compared_logs_report_damage)
{
	struct made m = { 0 };
	struct kmeta_logs logs;
	struct kmeta_finding why;
	struct heard all = { .left = 9 }, one = { .left = 1 };

	put_run(&m, 0, 5);
	write_file(FIRST, made_bytes(&m));
	m.at[NOOPS_SIZE + 70] ^= 1;
	m.at[3 * NOOPS_SIZE + 70] ^= 1;
	write_file(SECOND, made_bytes(&m));
	cr_expect_eq(kmeta_compare_logs(FIRST, SECOND, NULL, hear_damage, &all, &logs, &why),
	             KMETA_OK);
	cr_expect_str_eq(all.story.text, "!crc-mismatch@94 !crc-mismatch@282 ");
	cr_expect(!logs.differ && logs.last_common == 14);
	cr_expect_eq(kmeta_compare_logs(FIRST, SECOND, NULL, hear_damage, &one, &logs, &why),
	             KMETA_FAILED);
	cr_expect_eq(why.position, NOOPS_SIZE);
	cr_expect_str_eq(one.story.text, "!crc-mismatch@94 ");
	made_release(&m);
}
