/* SPDX-License-Identifier: Apache-2.0 */
/* filters.c: the options that choose a time, topics and brokers, with one spelling in all commands. */
#include <stdlib.h>
#include <string.h>

#include "base/typed.h"
#include "command.h"
#include "select/address.h"
#include "select/timestamp.h"

static const struct command_option filter_options[] = {
	{ .name = "since",
	  .argument = "POINT",
	  .help = "start at this point: 1500, 14:05, -1h or snapshot",
	  .manual = "Begin at this offset, time or `snapshot`; see FILTERS in kmeta(7).",
	  TO_TEXT(struct common, since),
	  .value = "point (1500, 14:05, -1h, snapshot)",
	  .yields = true },
	{ .name = "until",
	  .argument = "POINT",
	  .help = "stop at this point, like INPUT@POINT",
	  .manual = "End at this point, as `@` after an input does; see FILTERS in kmeta(7).",
	  TO_TEXT(struct common, until),
	  .value = "point (1500, 14:05, -1h, snapshot)",
	  .yields = true },
	{ .name = "topic",
	  .argument = "TOPIC,...",
	  .help = "only these topics (name, glob or ID)",
	  .manual = "Only these topics: names, patterns or ids.",
	  TO_LIST(struct common, terms),
	  .value = "topic (name, glob or id)",
	  .yields = true },
	{ .name = "not-topic",
	  .argument = "TOPIC,...",
	  .help = "exclude these topics",
	  .manual = "Leave out these topics.",
	  TO_LIST(struct common, terms),
	  .value = "topic (name, glob or id)",
	  .yields = true },
	{ .name = "broker",
	  .argument = "RANGE,...",
	  .help = "only what involves these brokers (IDs or ranges)",
	  .manual = "Only these brokers, their configs and their partitions.",
	  TO_LIST(struct common, terms),
	  .value = "brokers (number or range)",
	  .yields = true },
	{ .name = "offset",
	  .argument = "RANGE,...",
	  .help = "only these offsets: A, A..B, A.. or ..B (inclusive)",
	  .manual = "Only records with these offsets.",
	  TO_LIST(struct common, terms),
	  .value = "offsets (A..B)",
	  .yields = true },
	{ .name = "time",
	  .argument = "RANGE,...",
	  .help = "only these times: 14:00..15:00, -10m.., 2026-11-24",
	  .manual = "Only records with these times, by the controller's clock.",
	  TO_LIST(struct common, terms),
	  .value = "times (A..B, as in 2026-11-24T14:05Z, 14:05, -10m, now)",
	  .yields = true },
};

const struct command_option *filters_option(unsigned filters, size_t number)
{
	while (number--)
		filters &= filters - 1;
	return &filter_options[__builtin_ctz(filters)];
}

/* ---- points ---- */

static struct kmeta_point point_of_option(const struct common *c, const char *name,
                                          const char *path, bool last)
{
	const char *text = last ? c->until : c->since;
	struct kmeta_finding why;
	struct kmeta_point point;

	if (address_point(path, text, clock_now(), last, &point, &why) != KMETA_OK)
		common_usage(c, "--%s: %s", name, why.message);
	return point;
}

struct kmeta_point filters_since(struct common *c, const char *path)
{
	struct kmeta_point point = { .kind = KMETA_POINT_START };
	int64_t offset, time;

	if (!c->since)
		return point;
	point = point_of_option(c, "since", path, false);
	if (point.kind == KMETA_POINT_END && common_log_end(path, &offset, &time) == KMETA_OK)
		return (struct kmeta_point){ .kind = KMETA_POINT_OFFSET, .value = offset };
	if (point.kind != KMETA_POINT_TIME || !common_log_start(path, &offset, &time) ||
	    point.value >= time)
		return point;
	common_note(c, "--since=%s is %s, and the log begins later, at %s", c->since,
	            time_text(point.value).at, time_text(time).at);
	return point;
}

struct kmeta_point filters_state_before(struct common *c, const char *path)
{
	struct kmeta_point point = filters_since(c, path);
	int64_t offset, time;

	/* No state is known from before the log. */
	if (point.kind == KMETA_POINT_TIME && common_log_start(path, &offset, &time) &&
	    point.value <= time)
		return (struct kmeta_point){ .kind = KMETA_POINT_START };
	point.value -= point.kind == KMETA_POINT_TIME;
	return point;
}

static void check_until(struct common *c, const char *input)
{
	struct kmeta_point since, until;

	if (input[address_path_size(input, clock_now())])
		common_usage(c, "%s has a point already: leave out that or --until", input);
	until = point_of_option(c, "until", input, true);
	since = c->since ? point_of_option(c, "since", input, false) : until;
	/* A time of day after the end of the log gets its day later. */
	if (since.kind == until.kind && since.value > until.value && !until.is_of_day)
		common_usage(c, "--since=%s is after --until=%s", c->since, c->until);
}

/* ---- terms ---- */

/* True for 1,150, which may be one number or two. */
static bool may_have_thousands(const char *value)
{
	const char *number = value + strspn(value, ". "), *dots = strstr(number, "..");
	const struct kmeta_bytes first = { (const uint8_t *)number,
		                           dots ? (size_t)(dots - number) : strlen(number) };
	int64_t ignored;

	return memchr(number, ',', first.size) && typed_number(first, &ignored);
}

static void add_term(struct common *c, const struct option_value *term, size_t inputs)
{
	/* Options have the same names as the filter's terms. */
	const char *name = term->option->name;
	struct kmeta_clock clock = { 0 };
	struct kmeta_finding why;

	if (!strcmp(name, "time")) {
		common_check_range(c, term->value);
		clock = common_clock(c->operands, inputs);
	}
	if (kmeta_filter_add(c->filter, name, term->value, clock, &why) != KMETA_OK)
		common_usage(c, "%s%s", why.code == KMETA_BAD_ARGUMENT ? "--" : "", why.message);
	if (!strcmp(name, "offset") && may_have_thousands(term->value))
		common_note(c, "--offset=%s is read as a list: write a number without commas",
		            term->value);
}

void filters_prepare(struct common *c, size_t inputs, const char *except)
{
	c->filter = kmeta_filter_new();
	if (!c->filter)
		common_usage(c, "out of memory");
	for (size_t i = 0; i < c->terms.count; i++)
		if (!except || strcmp(c->terms.at[i].option->name, except) != 0)
			add_term(c, &c->terms.at[i], inputs);
	for (size_t i = 0; c->until && i < inputs; i++)
		check_until(c, c->operands[i]);
}

char *filters_values(const struct common *c, const char *name)
{
	struct kmeta_buffer list = { 0 };

	for (size_t i = 0; i < c->terms.count; i++)
		if (!strcmp(c->terms.at[i].option->name, name))
			buffer_format(&list, "%s,", c->terms.at[i].value);
	if (list.failed)
		common_usage(c, "out of memory");
	if (list.size)
		list.at[list.size - 1] = '\0';
	return list.at;
}
