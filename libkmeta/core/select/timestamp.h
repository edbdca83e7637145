/* SPDX-License-Identifier: Apache-2.0 */
/* timestamp.h: prints and parses times. */
#ifndef KMETA_SELECT_TIMESTAMP_H
#define KMETA_SELECT_TIMESTAMP_H

#include "kmeta/select.h"

/* The most bytes that time_print() writes. */
enum { TIME_SIZE = 32 };

/*
 * Writes a time as ISO 8601 up to the seconds and returns its end. Writes the offset or Z to
 * "zone".
 */
char *time_print(char *at, int64_t seconds, bool utc, char zone[8]);

/* Appends it with milliseconds and zone. */
void time_put(struct kmeta_buffer *out, int64_t milliseconds, bool utc);

/*
 * Parses "2026-11-24T14:05:00.123Z", "2026-11-24 14:05+02:00", "2026-11-24", "14:05" (the last one
 * that begins at or before clock.latest), "today", "yesterday 14:05",
 * "-10m", "10m", "10 minutes ago", "now", "end-10m" (before clock.latest), or a count since 1970. A day, minute or
 * second means its first millisecond, or its last one with "last". Times without a zone are local.
 * "02:00-04:00" is refused.
 */
bool time_parse(const char *text, size_t size, struct kmeta_clock clock, bool last,
                int64_t *milliseconds);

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
