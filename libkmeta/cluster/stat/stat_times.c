/* SPDX-License-Identifier: Apache-2.0 */
/* stat_times.c: counts records over time, in buckets that get wider with the length of the log. */
#include "cluster/stat/stat_times.h"

#include <time.h>

enum { SECOND = 1000, MINUTE = 60 * SECOND, HOUR = 60 * MINUTE, DAY = 24 * HOUR };

/*
 * The widths for counting. Each is a multiple of the one before. After the last one, widths double.
 */
static const int64_t fine_widths[] = { SECOND,      5 * SECOND, 30 * SECOND, MINUTE, 5 * MINUTE,
	                               30 * MINUTE, HOUR,       6 * HOUR,    DAY,    7 * DAY };

/* The widths for the result. */
static const int64_t widths[] = { SECOND,      2 * SECOND,  5 * SECOND, 10 * SECOND, 15 * SECOND,
	                          30 * SECOND, MINUTE,      2 * MINUTE, 5 * MINUTE,  10 * MINUTE,
	                          15 * MINUTE, 30 * MINUTE, HOUR,       2 * HOUR,    3 * HOUR,
	                          6 * HOUR,    12 * HOUR,   DAY,        2 * DAY,     7 * DAY };

static int64_t next_width(const int64_t *list, size_t count, int64_t width)
{
	for (size_t i = 0; i < count; i++)
		if (list[i] > width)
			return list[i];
	return 2 * width;
}

static int64_t round_down(int64_t time, int64_t width, int64_t origin)
{
	const int64_t rest = (time - origin) % width;

	return time - (rest < 0 ? rest + width : rest);
}

/* Returns a midnight between Sunday and Monday, in the time zone at this time. */
static int64_t origin_near(int64_t time)
{
	const time_t seconds = (time_t)(time / SECOND);
	const int64_t monday = 4 * (int64_t)DAY; /* 1970 began on a Thursday */
	struct tm local;

	return localtime_r(&seconds, &local) ? monday - (int64_t)local.tm_gmtoff * SECOND : monday;
}

static void add_count(struct kmeta_count *sum, const struct kmeta_count *count)
{
	sum->records += count->records;
	sum->bytes += count->bytes;
}

/*
 * Makes the buckets wider, so that a later time fits. Works in place, since each sum goes into an
 * earlier bucket than its parts, or the same.
 */
static void widen(struct stat_times *t)
{
	const int64_t width =
		next_width(fine_widths, sizeof(fine_widths) / sizeof(*fine_widths), t->width);
	const int64_t start = round_down(t->start, width, t->origin);

	for (int64_t i = 0; i < FINE_TIMES; i++) {
		const struct kmeta_count count = t->counts[i];

		t->counts[i] = (struct kmeta_count){ 0, 0 };
		add_count(&t->counts[(t->start - start + i * t->width) / width], &count);
	}
	t->start = start;
	t->width = width;
}

void stat_count_time(struct stat_times *t, const struct kmeta_batch *batch)
{
	const int64_t latest = INT64_MAX / 8;
	int64_t time = batch->max_timestamp < 0 ? 0 : batch->max_timestamp;

	time = time < latest ? time : latest;
	if (!t->width) {
		t->width = fine_widths[0];
		t->origin = origin_near(time);
		t->start = round_down(time, t->width, t->origin);
	}
	time = time > t->start ? time : t->start;
	while ((time - t->start) / t->width >= FINE_TIMES)
		widen(t);
	add_count(&t->counts[(time - t->start) / t->width],
	          &(struct kmeta_count){ batch->count, batch->size });
}

int64_t stat_bucket_end(const struct stat_times *t, int64_t time)
{
	if (time < t->start || time >= t->start + FINE_TIMES * t->width)
		return time;
	return round_down(time, t->width, t->start) + t->width - 1;
}

void stat_tell_times(const struct stat_times *t, struct kmeta_stats *stats)
{
	int64_t last = 0, width = t->width, start;

	if (!t->width)
		return;
	for (int64_t i = 0; i < FINE_TIMES; i++)
		last = t->counts[i].records || t->counts[i].bytes ? t->start + i * t->width : last;
	start = round_down(t->start, width, t->origin);
	while (width % t->width || (last - start) / width >= KMETA_STAT_TIMES) {
		width = next_width(widths, sizeof(widths) / sizeof(*widths), width);
		start = round_down(t->start, width, t->origin);
	}
	for (int64_t i = 0; i < FINE_TIMES && t->start + i * t->width <= last; i++)
		add_count(&stats->times[(t->start + i * t->width - start) / width], &t->counts[i]);
	stats->time_start = start;
	stats->time_width = width;
}
