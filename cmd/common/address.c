/* SPDX-License-Identifier: Apache-2.0 */
/* address.c: resolves addresses of the command line, PATH[@POINT]. */
#include <stdlib.h>
#include <string.h>

#include "base/buffer.h"
#include "base/path.h"
#include "command.h"
#include "select/address.h"
#include "select/timestamp.h"
#include "state/settings.h"

/* Says which day a time of day means, if it is not today. */
static void say_day(struct common *c, const char *address, int64_t time)
{
	const time_t then = (time_t)(time / 1000), now = (time_t)(clock_now() / 1000);
	struct kmeta_buffer text = { 0 };
	struct tm day, today;

	if (!localtime_r(&then, &day) || !localtime_r(&now, &today) ||
	    (day.tm_year == today.tm_year && day.tm_yday == today.tm_yday))
		return;
	kmeta_print_time(&text, time, c->flags);
	common_note(c, "%s is on another day: %.*s", address, (int)text.size,
	            text.at ? text.at : "");
	kmeta_buffer_release(&text);
}

/* The text after the @ of an address. */
static const char *point_of(const char *address, const char *path)
{
	const char *rest = address + strlen(path);

	return rest + (*rest == '@');
}

static enum kmeta_status check_end_is_known(const char *address, const char *path,
                                            struct kmeta_finding *why)
{
	const char *given = point_of(address, path);
	enum kmeta_status status;
	int64_t end_offset, time;

	if (!time_is_from_end(given, strlen(given)))
		return KMETA_OK;
	status = kmeta_log_end(path, &end_offset, &time, why);
	if (status != KMETA_END)
		return status;
	return common_fault(
		why, KMETA_BAD_ARGUMENT, address,
		"the end of a pipe, a compressed log or a checkpoint is not known in advance: give the time itself");
}

/* Replaces a point after the end of the log by the end. */
static void settle_end(struct common *c, const char *address, const char *path,
                       struct kmeta_point *point)
{
	const bool is_offset = point->kind == KMETA_POINT_OFFSET;
	const char *given = point_of(address, path);
	const char *span = time_is_relative(given, strlen(given)) ? strchr(given, '-') : NULL;
	struct kmeta_buffer text = { 0 };
	struct kmeta_finding ignored; /* the command reports it when it opens the log */
	int64_t end_offset, time;

	if ((!is_offset && point->kind != KMETA_POINT_TIME) ||
	    address_names_snapshot(address + strlen(path)) ||
	    kmeta_log_end(path, &end_offset, &time, &ignored) != KMETA_OK ||
	    point->value <= (is_offset ? end_offset : time))
		return;
	kmeta_print_time(&text, time, c->flags);
	if (span)
		kmeta_buffer_format(&text, ": this is the end; @end%s counts from there", span);
	else
		kmeta_buffer_format(&text, ": this is the end");
	if (strcmp(given, "now") != 0)
		common_note(c, "%s is after the end of the log, @%lld at %.*s", address,
		            (long long)end_offset, (int)text.size, text.at ? text.at : "");
	kmeta_buffer_release(&text);
	*point = (struct kmeta_point){ .kind = KMETA_POINT_END };
}

bool common_log_start(const char *path, int64_t *offset, int64_t *time)
{
	struct kmeta_finding ignored; /* then there is no first batch */
	struct kmeta_source *source;
	struct kmeta_batch batch;
	struct kmeta_seam seam = { 0 };
	bool found;

	if (path_is_read_once(path) || kmeta_source_open(&source, path, NULL, &ignored) != KMETA_OK)
		return false;
	/* Skip a checkpoint, which has its own offsets and times. */
	do
		found = kmeta_source_next(source, &batch, &ignored) == KMETA_OK;
	while (found && kmeta_seam_take(&seam, &batch) == KMETA_SIDE_CHECKPOINT);
	if (found) {
		*offset = batch.base_offset;
		*time = batch.base_timestamp;
	}
	kmeta_source_close(source);
	return found;
}

/*
 * If a log ends at 14:16, the last 14:20 before its end is a day earlier. If that is before the
 * start of the log, the user means the day of the log.
 */
static void settle_own_day(const char *path, int64_t start, struct kmeta_point *point)
{
	enum { DAY = 86400000 };
	int64_t offset, end;

	if (point->value < start && common_log_end(path, &offset, &end) == KMETA_OK &&
	    point->value + DAY - end < start - point->value)
		point->value += DAY;
}

/* Warns that the point is before the start of the log, where the state is empty. */
static void say_before_start(struct common *c, const char *address, int64_t start)
{
	struct kmeta_buffer text = { 0 };

	kmeta_print_time(&text, start, c->flags);
	common_note(c,
	            "%s is before the beginning of the log, at %.*s: the state is still "
	            "empty",
	            address, (int)text.size, text.at ? text.at : "");
	kmeta_buffer_release(&text);
}

const char *common_apply_until(struct common *c, const char *address)
{
	if (!c->until || address[address_path_size(address, clock_now())])
		return address;
	c->with_until.size = 0;
	buffer_format(&c->with_until, "%s@%s", address, c->until);
	buffer_char(&c->with_until, '\0');
	if (c->with_until.failed)
		common_usage(c, "out of memory");
	return c->with_until.at;
}

enum kmeta_status common_address(struct common *c, const char *input, char **path,
                                 struct kmeta_point *point, struct kmeta_finding *why)
{
	const char *address = common_apply_until(c, input);
	const enum kmeta_status status =
		kmeta_address_parse(address, clock_now(), path, point, why);
	int64_t offset, start;
	bool has_start;

	if (status != KMETA_OK)
		return status;
	if (check_end_is_known(address, *path, why) != KMETA_OK) {
		why->file = address;
		free(*path);
		*path = NULL;
		return KMETA_FAILED;
	}
	has_start = point->kind == KMETA_POINT_TIME && common_log_start(*path, &offset, &start);
	if (point->is_of_day) {
		if (has_start)
			settle_own_day(*path, start, point);
		say_day(c, address, point->value);
	}
	if (has_start && !offset && point->value < start)
		say_before_start(c, address, start);
	settle_end(c, address, *path, point);
	return KMETA_OK;
}

void common_check_follow(const struct common *c, const char *address,
                         const struct kmeta_point *point)
{
	if (point->kind != KMETA_POINT_END)
		common_usage(c, "--follow waits for new records, but %s has an end point", address);
}

enum kmeta_status common_log_end(const char *address, int64_t *end_offset, int64_t *time)
{
	struct kmeta_finding ignored; /* the command reports it when it opens the log */
	struct kmeta_point point;
	char *path = NULL;
	enum kmeta_status status =
		kmeta_address_parse(address, clock_now(), &path, &point, &ignored);

	if (status == KMETA_OK)
		status = kmeta_log_end(path, end_offset, time, &ignored);
	free(path);
	return status;
}

struct kmeta_clock common_clock(const char *const *addresses, size_t count)
{
	struct kmeta_clock clock = { clock_now(), INT64_MIN };

	for (size_t i = 0; i < count; i++) {
		int64_t end_offset, time;

		if (common_log_end(addresses[i], &end_offset, &time) != KMETA_OK)
			time = clock.now;
		clock.latest = time > clock.latest ? time : clock.latest;
	}
	if (!count || clock.latest > clock.now)
		clock.latest = clock.now;
	return clock;
}

bool common_is_time(const char *text)
{
	const struct kmeta_clock clock = { clock_now(), clock_now() };
	struct kmeta_point point;
	struct kmeta_finding ignored; /* then it is no address */

	return kmeta_point_parse(text, clock, false, &point, &ignored) == KMETA_OK &&
	       point.kind == KMETA_POINT_TIME;
}

void common_check_range(const struct common *c, const char *text)
{
	enum { LONGEST = 64 };
	char from[LONGEST];
	const char *dash =
		strlen(text) < LONGEST && !common_is_time(text) ? strchr(text, '-') : NULL;

	for (; dash; dash = strchr(dash + 1, '-')) {
		const char *to = dash + 1 + strspn(dash + 1, " ");
		size_t size = (size_t)(dash - text);

		while (size && text[size - 1] == ' ')
			size--;
		memcpy(from, text, size);
		from[size] = '\0';
		if (common_is_time(from) && common_is_time(to))
			common_usage(c, "--time: '%s' is not a range: use %s..%s", text, from, to);
	}
}

enum kmeta_status common_load(struct common *c, struct kmeta_image **image, const char *address,
                              const struct kmeta_load_options *options, struct kmeta_finding *why)
{
	struct kmeta_point point;
	char *path = NULL;
	enum kmeta_status status = common_address(c, address, &path, &point, why);

	if (status == KMETA_OK)
		status = kmeta_image_load(image, path, point, options, why);
	if (status == KMETA_OK)
		image_take_files(*image, &c->configs);
	free(path);
	return status;
}
