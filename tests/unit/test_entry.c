/* SPDX-License-Identifier: Apache-2.0 */
/* test_entry.c: without options, no public call takes a part of a log for all of it. */
#include <criterion/criterion.h>

#include <kmeta.h>

#include "files.h"
#include "make.h"

TestSuite(entry, .init = scratch_begin, .fini = scratch_end);

enum harm { SOUND, GAP, LOST_END, CORRUPT, BAD_FIELD, NEWER, HARMS };

static void put_record_of_type(struct made *m, int64_t offset, unsigned type)
{
	/* Frame version, type and version, without any field. */
	const uint8_t head[] = { 1, (uint8_t)type, 0 };
	struct made records = { 0 };

	put_record(&records, &(struct record_plan){ .value = { head, sizeof(head) } });
	put_batch(m,
	          &(struct batch_plan){ .base_offset = offset, .records = made_bytes(&records) });
	made_release(&records);
}

/* Writes three segments of nine records, each with its index. */
static void write_log(const char *directory, enum harm harm)
{
	cr_assert(mkdir(directory, 0700) == 0);
	for (int first = 0; first < 27; first += 9) {
		struct made m = { 0 };
		char path[80];

		snprintf(path, sizeof(path), "%s/%020d.index", directory, first);
		write_file(path, BYTES(""));
		if (first == (harm == GAP ? 9 : harm == LOST_END ? 18 : -1))
			continue;
		if (first == 9 && (harm == BAD_FIELD || harm == NEWER))
			put_record_of_type(&m, first, harm == NEWER ? 100 : KMETA_TOPIC_RECORD);
		else
			put_topic_batch(&m, first, 1);
		put_topic_batch(&m, first + 1, 8);
		if (first == 9 && harm == CORRUPT)
			m.at[MADE_HEADER + 5] ^= 1;
		snprintf(path, sizeof(path), "%s/%020d.log", directory, first);
		write_file(path, made_bytes(&m));
		made_release(&m);
	}
}

static bool count_finding(void *context, const struct kmeta_finding *finding)
{
	(void)finding;
	++*(int *)context;
	return true;
}

static bool see_event(void *context, const struct kmeta_event *event)
{
	(void)context;
	(void)event;
	return true;
}

static bool see_change(void *context, const struct kmeta_change *change)
{
	(void)change;
	++*(int *)context;
	return true;
}

/* ---- each call reads "log", and is true if it ends normally ---- */

static bool loads(kmeta_report *report, void *context, struct kmeta_finding *why)
{
	const struct kmeta_load_options options = { .report = report, .context = context };
	struct kmeta_image *image = NULL;
	const enum kmeta_status status =
		kmeta_image_load(&image, "log", (struct kmeta_point){ 0 }, &options, why);

	kmeta_image_free(image);
	return status == KMETA_OK;
}

static bool reaches(kmeta_report *report, void *context, struct kmeta_finding *why)
{
	const struct kmeta_reach_options options = { .report = report, .context = context };
	struct kmeta_timeline *timeline;
	struct kmeta_image *image = NULL;
	struct kmeta_pages *pages;
	enum kmeta_status status;

	cr_assert(kmeta_pages_open(&pages, "log", why) == KMETA_OK);
	cr_assert(kmeta_timeline_open(&timeline, pages, NULL, why) == KMETA_OK);
	status = kmeta_timeline_state(timeline, pages, (struct kmeta_point){ 0 }, &image, &options,
	                              why);
	kmeta_image_free(image);
	kmeta_timeline_close(timeline);
	kmeta_pages_close(pages);
	return status == KMETA_OK;
}

static bool replays(kmeta_report *report, void *context, struct kmeta_finding *why)
{
	static const char *const targets[] = { "topics" };
	const struct kmeta_history_options options = { .targets = targets,
		                                       .targets_count = 1,
		                                       .seen = see_event,
		                                       .report = report,
		                                       .context = context };
	struct kmeta_history_span span;

	return kmeta_history("log", &options, &span, why) == KMETA_OK;
}

static bool narrates(kmeta_report *report, void *context, struct kmeta_finding *why)
{
	const struct kmeta_story_options options = { .report = report, .context = context };
	struct kmeta_story *story = NULL;
	struct kmeta_story_event event;
	enum kmeta_status status = kmeta_story_open(&story, "log", &options, why);

	while (status == KMETA_OK)
		status = kmeta_story_next(story, &event, why);
	kmeta_story_close(story);
	return status == KMETA_END;
}

static bool counts(kmeta_report *report, void *context, struct kmeta_finding *why)
{
	const struct kmeta_stat_options options = { .report = report, .context = context };
	struct kmeta_stats *stats = NULL;
	const enum kmeta_status status = kmeta_stat(&stats, "log", &options, why);

	kmeta_stats_free(stats);
	return status == KMETA_OK;
}

static bool compares(kmeta_report *report, void *context, struct kmeta_finding *why)
{
	struct kmeta_logs logs;

	return kmeta_compare_logs("log", "log", NULL, report, context, &logs, why) == KMETA_OK;
}

static const struct {
	const char *name;
	bool (*call)(kmeta_report *report, void *context, struct kmeta_finding *why);
	bool decodes, needs_every_batch;
} calls[] = {
	{ "load", loads, true, true },       { "timeline", reaches, true, true },
	{ "history", replays, true, false }, { "story", narrates, true, false },
	{ "stat", counts, true, false },     { "compare", compares, false, false },
};

static const enum harm harms[HARMS] = { SOUND, GAP, LOST_END, CORRUPT, BAD_FIELD, NEWER };

ROWS(entry, a_call_fails_unless_a_callback_takes_the_finding, harms)
ParameterizedTest(const size_t *row, entry, a_call_fails_unless_a_callback_takes_the_finding)
{
	const enum harm harm = harms[*row];

	write_log("log", harm);
	for (size_t i = 0; i < COUNT(calls); i++) {
		const bool is_seen = harm != SOUND && (calls[i].decodes || harm < BAD_FIELD);
		struct kmeta_finding why = { 0 };
		int findings = 0;

		cr_expect_eq(calls[i].call(NULL, NULL, &why), !is_seen || harm == NEWER,
		             "%s, harm %d: %s", calls[i].name, harm, why.message);
		if (calls[i].needs_every_batch && (harm == GAP || harm == CORRUPT))
			continue;
		cr_expect(calls[i].call(count_finding, &findings, &why), "%s, harm %d: %s",
		          calls[i].name, harm, why.message);
		cr_expect_eq(findings > 0, is_seen, "%s, harm %d", calls[i].name, harm);
	}
}

static struct story read_publicly(const char *address, uint64_t flags)
{
	const struct kmeta_source_options options = { .flags = flags };
	struct story story = { 0 };
	struct kmeta_source *source;
	struct kmeta_finding why;

	cr_assert(kmeta_source_open(&source, address, &options, &why) == KMETA_OK);
	tell_rest(&story, source);
	kmeta_source_close(source);
	return story;
}

Test(entry, a_source_goes_on_after_a_gap_only_on_request)
{
	write_log("gap", GAP);
	write_log("short", LOST_END);
	EXPECT_TEXT(read_publicly("gap", 0), "0..0 1..8 !offset-gap@0 !offset-gap@-1 ");
	EXPECT_TEXT(read_publicly("gap", KMETA_SOURCE_REPORT_MISSING),
	            "0..0 1..8 !offset-gap@0 18..18 19..26 ");
	EXPECT_TEXT(read_publicly("short", 0),
	            "0..0 1..8 9..9 10..17 !offset-gap@-1 !offset-gap@-1 ");
}

Test(entry, states_with_skipped_records_are_never_equal)
{
	const struct kmeta_point end = { 0 };
	struct kmeta_image *sound, *newer;
	struct kmeta_finding why;
	uint8_t hash[32];
	int changes = 0;

	write_log("sound", SOUND);
	write_log("newer", NEWER);
	cr_assert(kmeta_image_load(&sound, "sound", end, NULL, &why) == KMETA_OK);
	cr_assert(kmeta_image_load(&newer, "newer", end, NULL, &why) == KMETA_OK);
	cr_expect(kmeta_diff(sound, sound, see_change, &changes, &why) == KMETA_OK && !changes);
	cr_expect(kmeta_diff(newer, newer, see_change, &changes, &why) == KMETA_FAILED);
	cr_expect_eq(why.code, KMETA_UNKNOWN_RECORD);
	cr_expect(kmeta_diff(sound, newer, see_change, &changes, &why) == KMETA_OK && changes == 1);
	cr_expect(kmeta_image_hash(sound, hash, &why) == KMETA_OK);
	cr_expect(kmeta_image_hash(newer, hash, &why) == KMETA_FAILED);
	kmeta_image_free(newer);
	kmeta_image_free(sound);
}
