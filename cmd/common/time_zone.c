/* SPDX-License-Identifier: Apache-2.0 */
/* time_zone.c: finds out whether the C library can load the time zone that TZ names. */
#include "time_zone.h"

#include <ctype.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "core/base/buffer.h"

/* A rule, such as UTC0 or <+03>-3, begins with an abbreviation and an offset. */
static bool is_posix_rule(const char *zone)
{
	enum { SHORTEST_NAME = 3 };
	const char *at = zone;

	while (isalpha((unsigned char)*at))
		at++;
	if (*zone == '<' && strchr(zone, '>'))
		at = strchr(zone, '>') + 1;
	return at - zone >= SHORTEST_NAME && isdigit((unsigned char)at[*at == '+' || *at == '-']);
}

static bool names_utc(struct kmeta_bytes zone)
{
	bytes_skip(&zone, "Etc/");
	return !zone.size || bytes_are(zone, "UTC") || bytes_are(zone, "GMT");
}

static bool has_zone_file(const char *zone)
{
	const char *directory = getenv("TZDIR");
	char path[PATH_MAX], magic[sizeof("TZif")];
	FILE *file;
	bool has;

#ifndef __GLIBC__
	directory = NULL; /* musl ignores TZDIR */
#endif
	snprintf(path, sizeof(path), "%s/%s",
	         directory && *directory ? directory : "/usr/share/zoneinfo", zone);
	file = fopen(*zone == '/' ? zone : path, "r");
	if (!file)
		return false;
	has = fgets(magic, sizeof(magic), file) && !strcmp(magic, "TZif");
	fclose(file);
	return has;
}

/* Some systems keep their zones in other directories. */
static bool is_local_time_utc(void)
{
	const time_t epoch = 0;
	struct tm local;

	tzset();
	return localtime_r(&epoch, &local) && !local.tm_hour && !local.tm_min;
}

bool time_zone_is_missing(const char *zone)
{
	if (!zone)
		return false;
	zone += *zone == ':';
	return !names_utc(bytes_of(zone)) && !is_posix_rule(zone) && is_local_time_utc() &&
	       !has_zone_file(zone);
}
