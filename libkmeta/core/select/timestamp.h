/* SPDX-License-Identifier: Apache-2.0 */
/* timestamp.h: prints and parses times. */
#ifndef KMETA_SELECT_TIMESTAMP_H
#define KMETA_SELECT_TIMESTAMP_H

#include "kmeta/select.h"

/* The most bytes of a time up to the seconds. */
enum { TIME_SIZE = 32 };

/* A time as ISO 8601 up to the seconds, and its offset or Z. Begin with zeros. */
struct printed_second {
	int64_t second;
	char time[TIME_SIZE], zone[8];
	uint8_t size;
};

/*
 * Prints the second of a time, and returns the milliseconds after it. Only a new second is formatted,
 * since consecutive records often have the same one. Each call must have the same "utc".
 */
int time_print_second(struct printed_second *last, int64_t milliseconds, bool utc);

/* Appends a time with milliseconds and zone. */
void time_put_after(struct kmeta_buffer *out, struct printed_second *last, int64_t milliseconds,
                    bool utc);
void time_put(struct kmeta_buffer *out, int64_t milliseconds, bool utc);

/*
 * Parses "2026-11-24T14:05:00.123Z", "2026-11-24 14:05+02:00", "2026-11-24", "14:05" (the last one
 * that begins at or before clock.latest), "today", "yesterday 14:05",
 * "-10m", "10m", "10 minutes ago", "now", "end-10m" (before clock.latest), or a count since 1970. A day, minute or
 * second means its first millisecond, or its last one with "last". Times without a zone are local.
 * One that repeats means its first instant. "02:00-04:00" is refused.
 */
bool time_parse(const char *text, size_t size, struct kmeta_clock clock, bool last,
                int64_t *milliseconds);

/* A local time in the hour that repeats when summer time ends. The clocks go back at "turn". */
struct repeated_time {
	int64_t first, turn, second;
};

/* "time" is either instant that the text stands for. False: the text has a zone, or only one instant. */
bool time_repeats(struct repeated_time *repeat, struct kmeta_bytes text, int64_t time);

/* True if the text is a time of day. time_parse() must accept it. */
bool time_is_of_day(const char *text, size_t size);

/* True if two times have the same date in the local zone. */
bool time_is_same_day(int64_t a, int64_t b);

/* True for "-10m", "10m", "10 minutes ago", "now-10m" and "end-10m". */
bool time_is_relative(const char *text, size_t size);

/* True for "end-10m". */
bool time_is_from_end(const char *text, size_t size);

/* A text for one expression, as in printf("%s", time_text(time).at). */
struct time_text {
	char at[160];
};

/* Returns a time for a message: in UTC, or else in the local zone. */
struct time_text time_text_in(int64_t milliseconds, bool utc);

static inline struct time_text time_text(int64_t milliseconds)
{
	return time_text_in(milliseconds, true);
}

/* time_hint.c: returns "; did you mean ...?" for a text that time_parse() refuses, or "". */
struct time_text time_hint(const char *text, size_t size);

#endif
