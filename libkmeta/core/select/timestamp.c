/* SPDX-License-Identifier: Apache-2.0 */
/* timestamp.c: prints and parses times: ISO 8601, relative ones, and times of day. */
#include "core/select/timestamp.h"

#include <stdckdint.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#include "core/base/buffer.h"
#include "core/base/typed.h"

static char *two_digits(char *at, int value)
{
	memcpy(at, digit_pairs + value * 2, 2);
	return at + 2;
}

static void print_zone(char zone[8], long seconds_east)
{
	const long minutes = labs(seconds_east) / 60;
	char *at = zone;

	*at++ = seconds_east < 0 ? '-' : '+';
	at = two_digits(at, (int)(minutes / 60 % 100));
	*at++ = ':';
	at = two_digits(at, (int)(minutes % 60));
	*at = '\0';
}

static char *time_print(char *at, int64_t seconds, bool utc, char zone[8])
{
	const time_t when = (time_t)seconds;
	struct tm t;
	int year;

	/* Print a number for years of more than four digits, which come from damaged bytes. */
	if (seconds < -62135596800 || seconds > 253402300799 ||
	    !(utc ? gmtime_r(&when, &t) : localtime_r(&when, &t))) {
		zone[0] = '\0';
		*at++ = '@';
		return digits_signed(at, seconds);
	}
	year = t.tm_year + 1900;
	at = two_digits(at, year / 100);
	at = two_digits(at, year % 100);
	*at++ = '-';
	at = two_digits(at, t.tm_mon + 1);
	*at++ = '-';
	at = two_digits(at, t.tm_mday);
	*at++ = 'T';
	at = two_digits(at, t.tm_hour);
	*at++ = ':';
	at = two_digits(at, t.tm_min);
	*at++ = ':';
	at = two_digits(at, t.tm_sec);
	if (utc)
		strcpy(zone, "Z");
	else
		print_zone(zone, t.tm_gmtoff);
	return at;
}

int time_print_second(struct printed_second *last, int64_t milliseconds, bool utc)
{
	const int64_t second = milliseconds / 1000 - (milliseconds % 1000 < 0);

	if (second != last->second || !last->size) {
		last->size =
			(uint8_t)(time_print(last->time, second, utc, last->zone) - last->time);
		last->second = second;
	}
	return (int)(milliseconds % 1000 + (milliseconds % 1000 < 0 ? 1000 : 0));
}

void time_put_after(struct kmeta_buffer *out, struct printed_second *last, int64_t milliseconds,
                    bool utc)
{
	const int rest = time_print_second(last, milliseconds, utc);
	const size_t zone_size = strlen(last->zone);
	char *at = buffer_room(out, TIME_SIZE + 8);

	if (!at)
		return;
	memcpy(at, last->time, last->size);
	at += last->size;
	*at++ = '.';
	*at++ = (char)('0' + rest / 100);
	at = two_digits(at, rest % 100);
	memcpy(at, last->zone, zone_size);
	buffer_wrote(out, at + zone_size);
}

void time_put(struct kmeta_buffer *out, int64_t milliseconds, bool utc)
{
	time_put_after(out, &(struct printed_second){ 0 }, milliseconds, utc);
}

struct time_text time_text_in(int64_t milliseconds, bool utc)
{
	struct time_text text = { "" };
	/* It has all the room that printing asks for, so it never grows. */
	struct kmeta_buffer out = { .at = text.at, .capacity = sizeof(text.at) - 1 };

	time_put(&out, milliseconds, utc);
	return text;
}

/* ---- parsing ---- */

struct reader {
	const char *at, *end;
};

static bool take_char(struct reader *r, char c)
{
	if (r->at == r->end || *r->at != c)
		return false;
	r->at++;
	return true;
}

/* Takes a word in any letter case, and blanks before it. */
static bool take_phrase(struct reader *r, const char *word)
{
	const struct kmeta_bytes rest = typed_trim(bytes_at(r->at, (size_t)(r->end - r->at)));
	const size_t size = strlen(word);

	if (rest.size < size || strncasecmp((const char *)rest.data, word, size) != 0)
		return false;
	r->at = (const char *)rest.data + size;
	return true;
}

/* Leaves out blanks, and the brackets or quotes that logs put around a time. */
static struct reader reader_of_time(const char *text, size_t size)
{
	const struct kmeta_bytes trimmed = typed_trim(bytes_at(text, size));
	struct reader r = { (const char *)trimmed.data, (const char *)trimmed.data + trimmed.size };

	r.at += r.at < r.end && strchr("[\"'`", *r.at);
	r.end -= r.at < r.end && strchr("]\"'`", r.end[-1]);
	return r;
}

/* Parses exactly "digits" decimal digits. */
static bool number(struct reader *r, int digits, int *value)
{
	const struct kmeta_bytes text = bytes_at(r->at, (size_t)digits);
	int64_t n;

	if (r->end - r->at < digits || !typed_digits(text, INT32_MAX, &n))
		return false;
	r->at += digits;
	*value = (int)n;
	return true;
}

static bool long_number(struct reader *r, int64_t *value)
{
	const char *start = r->at;
	int64_t n = 0;

	while (r->at < r->end && *r->at >= '0' && *r->at <= '9') {
		if (ckd_mul(&n, n, 10) || ckd_add(&n, n, *r->at - '0'))
			return false;
		r->at++;
	}
	*value = n;
	return r->at > start;
}

/* Takes a unit of time, and returns its milliseconds, or 0. Case matters, since "M" may be months. */
static int64_t take_unit(struct reader *r)
{
	static const struct {
		const char *names[3]; /* all but the first have a plural */
		int64_t milliseconds;
	} units[] = { { { "ms", "msec", "millisecond" }, 1 }, { { "s", "sec", "second" }, 1000 },
		      { { "m", "min", "minute" }, 60000 },    { { "h", "hr", "hour" }, 3600000 },
		      { { "d", "day" }, 86400000 },           { { "w", "week" }, 604800000 } };
	struct kmeta_bytes word = { (const uint8_t *)r->at, 0 }, singular;

	for (; r->at < r->end && *r->at >= 'a' && *r->at <= 'z'; r->at++)
		word.size++;
	singular = (struct kmeta_bytes){ word.data, word.size - (word.size && r->at[-1] == 's') };
	for (size_t i = 0; i < sizeof(units) / sizeof(units[0]); i++)
		for (size_t n = 0; n < 3 && units[i].names[n]; n++)
			if (bytes_are(n ? singular : word, units[i].names[n]))
				return units[i].milliseconds;
	return 0;
}

/* Parses all of "10m", "1h30m" or "2 days ago" as milliseconds. */
static bool parse_span(struct reader r, int64_t *milliseconds)
{
	int64_t total = 0, n;

	while (long_number(&r, &n)) {
		int64_t unit;

		take_char(&r, ' ');
		unit = take_unit(&r);
		if (!unit || ckd_mul(&n, n, unit) || ckd_add(&total, total, n))
			return false;
		take_char(&r, ' ');
	}
	take_phrase(&r, "ago");
	*milliseconds = total;
	return total > 0 && r.at == r.end;
}

/* Parses "today" and "yesterday", in the local zone. */
static bool parse_day_name(struct reader *r, int64_t now, struct tm *t)
{
	const bool is_yesterday = take_phrase(r, "yesterday");
	const time_t seconds = (time_t)(now / 1000);
	struct tm day;

	if (!(is_yesterday || take_phrase(r, "today")) || !localtime_r(&seconds, &day))
		return false;
	day.tm_mday -= is_yesterday;
	timegm(&day);
	t->tm_year = day.tm_year;
	t->tm_mon = day.tm_mon;
	t->tm_mday = day.tm_mday;
	return true;
}

static bool parse_date(struct reader *r, struct tm *t)
{
	int year, month, day;

	if (!number(r, 4, &year) || !take_char(r, '-') || !number(r, 2, &month) ||
	    !take_char(r, '-') || !number(r, 2, &day))
		return false;
	t->tm_year = year - 1900;
	t->tm_mon = month - 1;
	t->tm_mday = day;
	return month >= 1 && month <= 12 && day >= 1 && day <= 31;
}

static bool parse_fraction(struct reader *r, int *milliseconds)
{
	const char *start = r->at;
	int64_t fraction;

	if (!long_number(r, &fraction) || r->at - start > 9)
		return false;
	for (long digits = r->at - start; digits < 3; digits++)
		fraction *= 10;
	for (long digits = r->at - start; digits > 3; digits--)
		fraction /= 10;
	*milliseconds = (int)fraction;
	return true;
}

/* Parses HH:MM[:SS[.fff]]. Missing parts get their lowest value, or the highest with "last". */
static bool parse_clock(struct reader *r, bool last, struct tm *t, int *milliseconds)
{
	if (!number(r, 2, &t->tm_hour) || !take_char(r, ':') || !number(r, 2, &t->tm_min))
		return false;
	t->tm_sec = last ? 59 : 0;
	*milliseconds = last ? 999 : 0;
	if (t->tm_hour > 23 || t->tm_min > 59)
		return false;
	if (!take_char(r, ':'))
		return true;
	if (!number(r, 2, &t->tm_sec) || t->tm_sec > 60)
		return false;
	/* Kafka's own logs have a comma. */
	return (!take_char(r, '.') && !take_char(r, ',')) || parse_fraction(r, milliseconds);
}

/*
 * Parses a count since 1970. For the years of any log, its size tells the unit: seconds, milliseconds,
 * microseconds or nanoseconds. Other counts are milliseconds, but only if "is_marked" by an @.
 */
static bool parse_count(struct reader r, bool is_marked, bool last, int64_t *milliseconds)
{
	const int64_t billion = 1000000000;
	int fraction = last ? 999 : 0;
	int64_t n;

	if (!long_number(&r, &n))
		return false;
	if (n >= billion && n < 10 * billion) {
		if (take_char(&r, '.') && !parse_fraction(&r, &fraction))
			return false;
		n = n * 1000 + fraction;
	}
	for (int64_t unit = 1000; unit <= 1000000; unit *= 1000)
		if (n / unit / 1000 >= billion && n / unit / 1000 < 4 * billion)
			n /= unit;
	if (r.at != r.end || (!is_marked && (n / 1000 < billion || n / 1000 >= 2 * billion)))
		return false;
	*milliseconds = n;
	return true;
}

/* The offsets of the extreme time zones, in seconds east of Greenwich. */
enum { FARTHEST_WEST = -12 * 3600, FARTHEST_EAST = 14 * 3600 };

/* Parses +HH, +HH:MM or +HHMM, and the same with a minus sign. */
static bool parse_utc_offset(struct reader *r, int *seconds_east)
{
	const int sign = take_char(r, '-') ? -1 : 1;
	int hours, minutes = 0;

	if ((sign > 0 && !take_char(r, '+')) || !number(r, 2, &hours))
		return false;
	if ((take_char(r, ':') || r->at < r->end) && !number(r, 2, &minutes))
		return false;
	*seconds_east = sign * (hours * 3600 + minutes * 60);
	return minutes <= 59 && *seconds_east >= FARTHEST_WEST && *seconds_east <= FARTHEST_EAST;
}

/* Parses Z, UTC or an offset. Without a zone, sets "local". */
static bool parse_zone(struct reader *r, bool *local, int *seconds_east)
{
	*local = r->at == r->end;
	*seconds_east = 0;
	if (*local || take_phrase(r, "Z"))
		return true;
	if ((take_phrase(r, "UTC") || take_phrase(r, "GMT")) && r->at == r->end)
		return true;
	/* After a blank, a negative offset must be -HHMM, since "14:05 -10:00" may be a range. */
	if (r->end - r->at == sizeof(" -HHMM") - 1 || (r->end - r->at > 1 && r->at[1] == '+'))
		take_char(r, ' ');
	return parse_utc_offset(r, seconds_east);
}

/* Sets the date of "t" to that of a moment, in the time zone of "t". */
static bool set_date(struct tm *t, int64_t moment, bool local, int east)
{
	const time_t there = (time_t)(moment / 1000 + (local ? 0 : east));
	const struct tm clock = *t;

	if (!(local ? localtime_r(&there, t) : gmtime_r(&there, t)))
		return false;
	t->tm_hour = clock.tm_hour;
	t->tm_min = clock.tm_min;
	t->tm_sec = clock.tm_sec;
	return true;
}

static long zone_at(int64_t seconds)
{
	const time_t when = (time_t)seconds;
	struct tm t;

	return localtime_r(&when, &t) ? t.tm_gmtoff : 0;
}

/* Returns the other instant with the same local time, up to a day earlier (-1) or later (1); or this one. */
static int64_t twin_of_second(int64_t seconds, int direction)
{
	constexpr int64_t day = 24 * 60 * 60;
	const long other = zone_at(seconds + direction * day);
	const int64_t twin = seconds + zone_at(seconds) - other;

	return zone_at(twin) == other ? twin : seconds;
}

/* Of a local time that repeats, mktime() may take either instant. This takes the first. */
static int64_t seconds_of_calendar(struct tm *t, bool local, int east)
{
	t->tm_isdst = -1;
	return local ? twin_of_second((int64_t)mktime(t), -1) : (int64_t)timegm(t) - east;
}

/* Refuses dates such as February 30, which mktime() would turn into a day of March. */
static bool to_seconds(struct tm *t, bool local, int east, int64_t *seconds)
{
	const int day = t->tm_mday, month = t->tm_mon;

	*seconds = seconds_of_calendar(t, local, east);
	return t->tm_mday == day && t->tm_mon == month;
}

/*
 * Finds the date of a time of day: the last on which it begins at or before "latest". It begins
 * "length" seconds before "t".
 */
static bool last_of_day(struct tm *t, int length, int64_t latest, bool local, int east,
                        int64_t *seconds)
{
	const struct tm clock = *t;

	for (int days = 0; days < 2; days++) {
		*t = clock;
		if (!set_date(t, latest, local, east))
			return false;
		t->tm_mday -= days;
		*seconds = seconds_of_calendar(t, local, east);
		if (*seconds - length <= latest / 1000)
			break;
	}
	return true;
}

/* "02:00-04:00" looks like a time in a zone west of Greenwich, but most users mean a range. */
static bool looks_like_range(const struct reader *r)
{
	return r->at < r->end && *r->at == '-' && memchr(r->at, ':', (size_t)(r->end - r->at));
}

static bool parse_calendar(struct reader *r, struct kmeta_clock clock, bool last, int64_t *result,
                           bool *is_local)
{
	const struct reader start = *r;
	struct tm t = { .tm_hour = last ? 23 : 0,
		        .tm_min = last ? 59 : 0,
		        .tm_sec = last ? 59 : 0 };
	int milliseconds = last ? 999 : 0, length, east, hour;
	const bool dated = parse_day_name(r, clock.now, &t) || parse_date(r, &t);
	bool local, has_clock;
	int64_t seconds;

	if (!dated)
		*r = start;
	has_clock = !dated || take_char(r, 'T') || take_char(r, ' ') || take_phrase(r, ", ");
	if (has_clock && !parse_clock(r, last, &t, &milliseconds))
		return false;
	/* server.log.2026-11-24-09 has an hour there, and no zone. */
	if (!has_clock && r->end - r->at == sizeof("-HH") - 1 && *r->at == '-')
		return false;
	hour = has_clock && t.tm_sec < 60 ? t.tm_hour : -1;
	length = last && r->at - start.at == sizeof("HH:MM") - 1 ? 59 : 0;
	if ((!dated && looks_like_range(r)) || !parse_zone(r, &local, &east) || r->at != r->end)
		return false;
	if (!dated && !last_of_day(&t, length, clock.latest, local, east, &seconds))
		return false;
	/* mktime() moves an hour that summer time skips. */
	if (dated && (!to_seconds(&t, local, east, &seconds) || (hour >= 0 && t.tm_hour != hour)))
		return false;
	*result = seconds * 1000 + milliseconds;
	*is_local = local;
	return true;
}

bool time_is_of_day(const char *text, size_t size)
{
	const struct reader r = reader_of_time(text, size);

	return r.end - r.at >= 5 && r.at[2] == ':';
}

bool time_is_same_day(int64_t a, int64_t b)
{
	const time_t first = (time_t)(a / 1000), second = (time_t)(b / 1000);
	struct tm x, y;

	return localtime_r(&first, &x) && localtime_r(&second, &y) && x.tm_year == y.tm_year &&
	       x.tm_yday == y.tm_yday;
}

bool time_is_relative(const char *text, size_t size)
{
	struct reader r = reader_of_time(text, size);
	int64_t span;

	return parse_span(r, &span) || take_char(&r, '-') || take_phrase(&r, "now-") ||
	       take_phrase(&r, "end-");
}

bool time_is_from_end(const char *text, size_t size)
{
	struct reader r = reader_of_time(text, size);

	return take_phrase(&r, "end-");
}

bool time_parse(const char *text, size_t size, struct kmeta_clock clock, bool last,
                int64_t *milliseconds)
{
	struct reader r = reader_of_time(text, size);
	const bool is_now = take_phrase(&r, "now");
	const bool is_from_end = time_is_from_end(text, size) && take_phrase(&r, "end");
	int64_t span = 0;

	if (is_now || time_is_relative(text, size)) {
		if ((r.at < r.end && ((!take_char(&r, '-') && is_now) || !parse_span(r, &span))) ||
		    ckd_sub(&span, is_from_end ? clock.latest : clock.now, span))
			return false;
		*milliseconds = span;
		return true;
	}
	if (take_char(&r, '@'))
		return parse_count(r, true, last, milliseconds);
	return parse_count(r, false, last, milliseconds) ||
	       parse_calendar(&r, clock, last, milliseconds, &(bool){});
}

bool time_repeats(struct repeated_time *repeat, struct kmeta_bytes text, int64_t time)
{
	struct reader r = reader_of_time((const char *)text.data, text.size);
	const int64_t seconds = time / 1000;
	int64_t low, high, ignored;
	bool is_local;

	if (time <= 0 ||
	    !parse_calendar(&r, (struct kmeta_clock){ time, time }, false, &ignored, &is_local) ||
	    !is_local)
		return false;
	low = twin_of_second(seconds, -1);
	high = twin_of_second(seconds, 1);
	if (low == high)
		return false;
	repeat->first = low * 1000 + time % 1000;
	repeat->second = high * 1000 + time % 1000;
	while (high - low > 1) {
		const int64_t middle = low + (high - low) / 2;

		*(zone_at(middle) == zone_at(low) ? &low : &high) = middle;
	}
	repeat->turn = high * 1000;
	return true;
}
