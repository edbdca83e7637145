/* SPDX-License-Identifier: Apache-2.0 */
/*
 * time_hint.c: proposes a time for one from a dashboard or a chat. It is only a proposal, since the
 * order of day and month, the year or the zone may be in doubt.
 */
#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "core/select/timestamp.h"

enum { HINT_LONGEST = 80, HINT_PART = 16 };

static const char hint_digits[] = "0123456789";

/* "last 2h" */
static bool hint_span(const char *text, struct time_text *hint)
{
	const char *number = text + strcspn(text, hint_digits);
	const size_t size = strspn(number, hint_digits);
	const char *unit = number + size + strspn(number + size, " ");
	const int letter = tolower((unsigned char)*unit);

	if (!size || size > 6 || *number == '0' || !letter || !strchr("smhdw", letter) ||
	    strpbrk(unit, hint_digits) ||
	    (isalpha((unsigned char)unit[1]) &&
	     !strcasestr("seconds minutes hours hrs days weeks",
	                 (char[]){ unit[0], unit[1], unit[2], '\0' })))
		return false;
	snprintf(hint->at, sizeof(hint->at), "; did you mean -%.*s%c?", (int)size, number, letter);
	return true;
}

/* Finds a time of day, and blanks it out. Returns what follows it; NULL: there is none. */
static const char *hint_clock(char *text, char clock[HINT_PART])
{
	static const char *const forms[] = { "%I:%M:%S %p", "%I:%M %p", "%H:%M:%S", "%H:%M",
		                             "%I %p" };

	for (char *at = text; *at; at++) {
		if (!isdigit((unsigned char)*at) || (at > text && isdigit((unsigned char)at[-1])))
			continue;
		for (size_t i = 0; i < sizeof(forms) / sizeof(forms[0]); i++) {
			struct tm t = { 0 };
			const char *end = strptime(at, forms[i], &t);

			if (!end || isdigit((unsigned char)*end) || *end == ':')
				continue;
			if (t.tm_hour < 12 && strcasestr(end, " PM"))
				t.tm_hour += 12;
			strftime(clock, HINT_PART, strstr(forms[i], "%S") ? "%H:%M:%S" : "%H:%M",
			         &t);
			end += *end == '.' || *end == ',' ? 1 + strspn(end + 1, hint_digits) : 0;
			memset(at, ' ', (size_t)(end - at));
			return end + strspn(end, " ]");
		}
	}
	return NULL;
}

/* Finds up to two readings of a date at the start of a text. */
static size_t hint_dates(const char *text, char dates[2][HINT_PART])
{
	static const char *const forms[] = { "%Y-%m-%d",        "%Y/%m/%d",      "%Y.%m.%d",
		                             "%d.%m.%Y",        "%m/%d/%Y",      "%d/%m/%Y",
		                             "%d-%m-%Y",        "%d/%b/%Y",      "%d-%b-%Y",
		                             "%b %d, %Y",       "%b %d %Y",      "%d %b %Y",
		                             "%a, %d %b %Y",    "%a, %b %d, %Y", "%a %b %d %Y",
		                             "%a %b %d UTC %Y", "%a %Y-%m-%d" };
	size_t count = 0;

	for (size_t i = 0; i < sizeof(forms) / sizeof(forms[0]) && count < 2; i++) {
		struct tm t = { 0 }, real;

		if (!strptime(text, forms[i], &t) || t.tm_year < 100)
			continue;
		real = t;
		timegm(&real);
		strftime(dates[count], HINT_PART, "%Y-%m-%d", &t);
		count += real.tm_mday == t.tm_mday && (!count || strcmp(dates[0], dates[1]) != 0);
	}
	return count;
}

struct time_text time_hint(const char *text, size_t size)
{
	struct time_text hint = { "" };
	char copy[HINT_LONGEST], clock[HINT_PART] = "", dates[2][HINT_PART] = { "", "" },
				 second[3 * HINT_PART] = "";
	const char *rest, *date, *between;
	size_t count;

	snprintf(copy, sizeof(copy), "%.*s", (int)(size < HINT_LONGEST ? size : HINT_LONGEST),
	         text);
	if (hint_span(copy, &hint))
		return hint;
	rest = hint_clock(copy, clock);
	date = copy + strspn(copy, " [");
	count = hint_dates(date, dates);
	if (!count && !rest)
		return hint;
	/* Something stands where a date would, such as "Monday". */
	if (!count && date < rest)
		snprintf(dates[count++], HINT_PART, "YYYY-MM-DD");
	between = count && rest ? "T" : "";
	if (count > 1)
		snprintf(second, sizeof(second), " or %s%s%s", dates[1], between, clock);
	snprintf(hint.at, sizeof(hint.at), "; did you mean %s%s%s%s%s?", count ? dates[0] : "",
	         between, clock, second,
	         rest && *rest ? " (add a time zone, such as Z or +01:00)" : "");
	return hint;
}
