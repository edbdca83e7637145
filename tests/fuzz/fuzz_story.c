/* SPDX-License-Identifier: Apache-2.0 */
/*
 * fuzz_story.c: reads the events of its input, a segment or checkpoint, unchanged and with correct
 * checksums. Each event must have records and a subject, and must not end before it begins.
 */
#include <unistd.h>

#include "cluster/events/events.h"

#include "input.h"

static void take_events(struct kmeta_story *story)
{
	struct kmeta_story_event event;
	struct kmeta_finding why;

	while (kmeta_story_next(story, &event, &why) == KMETA_OK) {
		struct kmeta_buffer text = { 0 };

		CHECK(event.records > 0 && event.last_time >= event.first_time);
		CHECK(event.cause < KMETA_CAUSE_COUNT && event.about && event.detail);
		kmeta_event_json(&text, &event);
		CHECK(!text.failed);
		kmeta_buffer_release(&text);
	}
}

static void tell(const char *path, const struct kmeta_story_options *options)
{
	struct kmeta_story *story;
	struct kmeta_story_counts counts;
	struct kmeta_downtime downtime;
	struct kmeta_finding why;

	if (story_open(&story, path, (struct story_source){ 0 }, options, &why) != KMETA_OK)
		return;
	take_events(story);
	CHECK(kmeta_story_count(story, &counts, &why) == KMETA_OK);
	CHECK(counts.leaderless <= counts.partitions &&
	      counts.under_replicated <= counts.partitions);
	kmeta_story_downtime(story, KMETA_DOWNTIME_LEADERLESS, &downtime);
	CHECK(downtime.still <= downtime.partitions);
	kmeta_story_close(story);
}

static void tell_file(const uint8_t *data, size_t size)
{
	const struct kmeta_story_options late = { .size = sizeof(late),
		                                  .has_from = true,
		                                  .from = { .kind = KMETA_POINT_OFFSET,
		                                            .value = 20 } };
	char path[32];
	const int fd = file_of(data, size, path);

	tell(path, NULL);
	tell(path, &late);
	close(fd);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	as_it_is_and_sealed(data, size, tell_file);
	return 0;
}
