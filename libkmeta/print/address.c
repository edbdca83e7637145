/* SPDX-License-Identifier: Apache-2.0 */
/* address.c: parses addresses of the form PATH@POINT. */
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>

#include "base/finding.h"
#include "base/typed.h"
#include "print/timestamp.h"

static bool parse_offset(const char *text, int64_t *offset)
{
	return !strpbrk(text, "+-") && typed_number(bytes_of(text), offset);
}

static bool parse_point(const char *text, struct kmeta_clock clock, bool last,
                        struct kmeta_point *point)
{
	struct kmeta_point p = { .kind = KMETA_POINT_END };

	if (!strcasecmp(text, "end")) {
		p.value = 0;
	} else if (!strcasecmp(text, "start")) {
		p.kind = KMETA_POINT_START;
	} else if (parse_offset(text, &p.value)) {
		p.kind = KMETA_POINT_OFFSET;
	} else if (time_parse(text, strlen(text), clock, last, &p.value)) {
		p.kind = KMETA_POINT_TIME;
		p.is_of_day = time_is_of_day(text, strlen(text));
	} else {
		return false;
	}
	*point = p;
	return true;
}

enum kmeta_status kmeta_point_parse(const char *text, struct kmeta_clock clock, bool last,
                                    struct kmeta_point *point, struct kmeta_finding *why)
{
	if (parse_point(text, clock, last, point))
		return KMETA_OK;
	return finding_set(why, KMETA_BAD_ARGUMENT,
	                   "'%s' is neither an end offset nor a time, start or end%s", text,
	                   time_hint(text, strlen(text)).at);
}

/*
 * Finds the time that refers to the end of the log: "end-1h", or a time of day, which is the last one
 * in the log. If the end cannot be read, now stands for it.
 */
static void settle_by_end(const char *path, const char *text, int64_t now,
                          struct kmeta_point *point)
{
	const bool is_from_end = time_is_from_end(text, strlen(text));
	struct kmeta_clock clock = { now, now };
	struct kmeta_finding ignored; /* opening the log reports it */
	int64_t end_offset, time;

	if (!(point->is_of_day || is_from_end) ||
	    kmeta_log_end(path, &end_offset, &time, &ignored) != KMETA_OK ||
	    (time >= now && !is_from_end))
		return;
	clock.latest = time;
	parse_point(text, clock, true, point);
}

enum kmeta_status kmeta_point_check(const char *path, struct kmeta_point point, int64_t now,
                                    struct kmeta_finding *why)
{
	/* KRaft is from 2021. Round numbers that stand for "the end" are before that, or far ahead. */
	const int64_t earliest = INT64_C(1609459200000), year = INT64_C(365) * 86400000;
	struct kmeta_finding ignored; /* opening the log reports it */
	int64_t end_offset, end_time, time;
	char text[DIGITS_ROOM + 1] = "@";
	const char *end = digits_signed(text + 1, point.value);

	if (point.kind != KMETA_POINT_OFFSET ||
	    !time_parse(text, (size_t)(end - text), (struct kmeta_clock){ 0 }, false, &time) ||
	    time < earliest)
		return KMETA_OK;
	if (kmeta_log_end(path, &end_offset, &end_time, &ignored) != KMETA_OK)
		end_offset = end_time = 0;
	if (point.value <= end_offset || time - year > (now > end_time ? now : end_time))
		return KMETA_OK;
	return finding_set(
		why, KMETA_BAD_ARGUMENT,
		"%lld is an offset here, but looks like a time: write %s, or put one more @ before it",
		(long long)point.value, time_text(time).at);
}

enum kmeta_status kmeta_address_parse(const char *address, int64_t now, char **path,
                                      struct kmeta_point *point, struct kmeta_finding *why)
{
	const struct kmeta_clock clock = { now, now };
	const char *at = strrchr(address, '@'), *text;
	struct stat st;

	text = at ? at + 1 : NULL;
	/* PATH@@MILLISECONDS */
	if (at && at > address && at[-1] == '@') {
		at--;
		text--;
	}
	*point = (struct kmeta_point){ .kind = KMETA_POINT_END };
	/* Release 2.8 named the directory itself @metadata-0. */
	if (!at || stat(address, &st) == 0) {
		*path = strdup(address);
	} else if ((at == address || at[-1] != ' ' || at[1] != ' ') &&
	           parse_point(text, clock, true, point)) {
		*path = strndup(address, (size_t)(at - address));
		if (*path)
			settle_by_end(*path, text, now, point);
	} else {
		/* Dashboards have an @ of their own between date and time. */
		const char *whole = strchr(address, '@') + 1;

		return finding_set(why, KMETA_BAD_ARGUMENT,
		                   "there is no file '%s', and the text after its @ is not an end "
		                   "offset, a time, start or end%s",
		                   address, time_hint(whole, strlen(whole)).at);
	}
	if (!*path)
		return finding_memory(why);
	if (kmeta_point_check(*path, *point, now, why) == KMETA_OK)
		return KMETA_OK;
	free(*path);
	*path = NULL;
	return KMETA_FAILED;
}
