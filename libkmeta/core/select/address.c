/* SPDX-License-Identifier: Apache-2.0 */
/* address.c: parses addresses of the form PATH@POINT. */
#include "core/select/address.h"

#include <string.h>
#include <strings.h>
#include <sys/stat.h>

#include "core/base/finding.h"
#include "core/base/path.h"
#include "core/base/typed.h"
#include "core/log/logdir.h"
#include "core/select/timestamp.h"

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
	return finding_set(why, KMETA_BAD_ARGUMENT, "invalid offset or time '%s'%s", text,
	                   time_hint(text, strlen(text)).at);
}

enum kmeta_status address_clock(struct extent *extent, int64_t now, struct kmeta_clock *clock,
                                struct kmeta_finding *why)
{
	const bool has_end = extent_read_end(extent, true);

	*clock = (struct kmeta_clock){ now, has_end ? extent->end.time : now };
	if (extent->checkpoint.time > clock->latest || (!has_end && extent->checkpoint.time > 0))
		clock->latest = extent->checkpoint.time;
	if (extent->is_read_once)
		return finding_refuse(
			why, KMETA_BAD_ARGUMENT, NULL,
			"cannot infer the date when reading from %s. Include a date (for "
			"example, %.16sZ), or save the input to a file",
			path_pipe_name(extent->path), time_text(now).at);
	if (has_end || !finding_is_fatal(extent->fault.code))
		return KMETA_OK;
	*why = extent->fault;
	return KMETA_FAILED;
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
		"%lld looks like a timestamp, but is treated as an offset. For a timestamp, use "
		"%s or prefix the number with another @",
		(long long)point.value, time_text(time).at);
}

/* "snapshot" is the newest checkpoint, and "snapshot-2" the second before it. */
static bool parse_snapshot(const char *text, int64_t *back)
{
	static const char word[] = "snapshot";

	if (strncasecmp(text, word, strlen(word)) != 0)
		return false;
	text += strlen(word);
	*back = 0;
	return !*text || (*text == '-' && parse_offset(text + 1, back));
}

bool address_names_snapshot(const char *point)
{
	int64_t back;

	return point && parse_snapshot(point, &back);
}

static enum kmeta_status find_snapshot(const struct extent *extent, int64_t back,
                                       struct kmeta_point *point, struct kmeta_finding *why)
{
	struct logdir dir;
	enum kmeta_status status = logdir_open_for_checkpoints(&dir, extent->path, why);
	const size_t count = dir.checkpoints.count;

	if (status == KMETA_OK && (uint64_t)back < count)
		*point = (struct kmeta_point){
			.kind = KMETA_POINT_OFFSET,
			.value = dir.checkpoints.at[count - 1 - (size_t)back].offset
		};
	else if (status == KMETA_OK && extent->is_of_server)
		status = finding_set(
			why, KMETA_BAD_ARGUMENT,
			"only the newest snapshot is available from a server. Specify an offset "
			"or a time, or run kmeta on the server's log directory");
	else if (status == KMETA_OK && count)
		status = finding_set(why, KMETA_BAD_ARGUMENT,
		                     "there %s only %zu snapshot%s; see kmeta snapshots DIR",
		                     count > 1 ? "are" : "is", count, count > 1 ? "s" : "");
	else if (status == KMETA_OK)
		status = finding_set(why, KMETA_BAD_ARGUMENT,
		                     "no snapshot exists yet: use @start for the oldest state");
	logdir_release(&dir);
	return status;
}

size_t address_path_size(const char *address, int64_t now)
{
	const char *at = strrchr(address, '@'), *text;
	struct kmeta_point point;
	struct stat st;
	int64_t back;

	/* Release 2.8 named the directory itself @metadata-0. */
	if (!at || stat(address, &st) == 0)
		return strlen(address);
	/* PATH@@MILLISECONDS */
	at -= at > address && at[-1] == '@';
	text = at + 1;
	if ((at == address || at[-1] != ' ' || *text != ' ') &&
	    (parse_snapshot(text, &back) ||
	     parse_point(text, (struct kmeta_clock){ now, now }, true, &point)))
		return (size_t)(at - address);
	return strlen(address);
}

enum kmeta_status address_point(struct extent *extent, const char *text, int64_t now, bool last,
                                struct kmeta_point *point, struct kmeta_finding *why)
{
	struct kmeta_clock clock = { now, now };
	int64_t back;

	if (parse_snapshot(text, &back))
		return find_snapshot(extent, back, point, why);
	if (kmeta_point_parse(text, clock, last, point, why) != KMETA_OK)
		return KMETA_FAILED;
	if (!point->is_of_day && !time_is_from_end(text, strlen(text)))
		return kmeta_point_check(extent->path, *point, now, why);
	if (address_clock(extent, now, &clock, why) != KMETA_OK)
		return KMETA_FAILED;
	if (point->is_of_day && clock.latest > now)
		clock.latest = now;
	return kmeta_point_parse(text, clock, last, point, why);
}

enum kmeta_status address_check_path(const char *address, struct kmeta_finding *why)
{
	/* Dashboards have an @ of their own between date and time. */
	const char *first = strchr(address, '@');
	struct stat st;

	if (!first || stat(address, &st) == 0)
		return KMETA_OK;
	return finding_set(why, KMETA_BAD_ARGUMENT,
	                   "file '%s' not found, and the @ suffix is invalid: expected an end "
	                   "offset, a time, snapshot, snapshot-N, start or end%s",
	                   address, time_hint(first + 1, strlen(first + 1)).at);
}

enum kmeta_status kmeta_address_parse(const char *address, int64_t now, char **path,
                                      struct kmeta_point *point, struct kmeta_finding *why)
{
	const size_t size = address_path_size(address, now);
	struct extent extent;

	*point = (struct kmeta_point){ .kind = KMETA_POINT_END };
	if (!address[size] && address_check_path(address, why) != KMETA_OK)
		return KMETA_FAILED;
	*path = strndup(address, size);
	if (!*path)
		return finding_memory(why);
	extent_begin(&extent, *path);
	if (!address[size] ||
	    (address_point(&extent, address + size + 1, now, false, point, why) == KMETA_OK &&
	     extent_check(&extent, why) == KMETA_OK))
		return KMETA_OK;
	why->file = address;
	string_replace(path, NULL);
	return KMETA_FAILED;
}
