/* SPDX-License-Identifier: Apache-2.0 */
/* filters.c: the options that choose a time, topics and brokers, with one spelling in all commands. */
#include <string.h>

#include "../command.h"
#include "cluster/state/nameless.h"
#include "core/base/typed.h"
#include "core/select/filter.h"

static const struct command_option filter_options[] = {
	{ .name = "since",
	  .argument = "POINT",
	  .help = "start at this point: 1500, 14:05, -1h or snapshot",
	  .manual = "Start at this offset, time or `snapshot`.",
	  TO_TEXT(struct common, since),
	  .value = "point (1500, 14:05, -1h, snapshot)" },
	{ .name = "until",
	  .argument = "POINT",
	  .help = "stop at this point; 14:05 includes that minute",
	  .manual = "Stop at this point, as `@POINT` after an input does. Here, a day, minute or "
	            "second includes all of it.",
	  TO_TEXT(struct common, until),
	  .value = "point (1500, 14:05, -1h, snapshot)" },
	{ .name = "topic",
	  .argument = "TOPIC,...",
	  .help = "only these topics (name, glob or ID)",
	  .manual = "Only these topics, by name, pattern or ID, with their partitions, configs and "
	            "ACLs.",
	  TO_LIST(struct common, terms),
	  .value = "topic (name, glob or ID)" },
	{ .name = "not-topic",
	  .argument = "TOPIC,...",
	  .help = "exclude these topics",
	  .manual = "Exclude these topics.",
	  TO_LIST(struct common, terms),
	  .value = "topic (name, glob or ID)" },
	{ .name = "broker",
	  .argument = "RANGE,...",
	  .help = "only these brokers (IDs or ranges)",
	  .manual = "Only these brokers, their configs and their partitions.",
	  TO_LIST(struct common, terms),
	  .value = "brokers (number or range)" },
	{ .name = "offset",
	  .argument = "RANGE,...",
	  .help = "only these offsets: A, A..B, A.. or ..B (inclusive)",
	  .manual = "Only records with these offsets.",
	  TO_LIST(struct common, terms),
	  .value = "offsets (A..B)" },
	{ .name = "time",
	  .argument = "RANGE,...",
	  .help = "only these times: 14:00..15:00, -10m.., 2026-11-24",
	  .manual = "Only records in this time range, according to the controller's clock.",
	  TO_LIST(struct common, terms),
	  .value = "times (A..B, as in 2026-11-24T14:05Z, 14:05, -10m, now)" },
};

const struct command_option *filters_option(unsigned filters, size_t number)
{
	while (number--)
		filters &= filters - 1;
	return &filter_options[__builtin_ctz(filters)];
}

/* ---- times ---- */

bool common_is_time(const char *text)
{
	const struct kmeta_clock clock = { clock_now(), clock_now() };
	struct kmeta_point point;
	struct kmeta_finding ignored; /* then it is no address */

	return kmeta_point_parse(text, clock, false, &point, &ignored) == KMETA_OK &&
	       point.kind == KMETA_POINT_TIME;
}

static void refuse_dash_range(const struct common *c, const char *text)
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

/* ---- terms ---- */

/* True for 1,150, which may be one number or two. */
static bool may_have_thousands(const char *value)
{
	const char *number = value + strspn(value, ". "), *dots = strstr(number, "..");
	const struct kmeta_bytes first =
		bytes_at(number, dots ? (size_t)(dots - number) : strlen(number));
	int64_t ignored;

	return memchr(number, ',', first.size) && typed_number(first, &ignored);
}

void filters_add(struct common *c, const char *name, const char *value, bool is_list)
{
	const bool is_time = !strcmp(name, "time");
	struct window_clock clock = { .now = clock_now() };
	struct kmeta_finding why;

	if (is_time)
		refuse_dash_range(c, value);
	/* The command reports an input that cannot be read. */
	for (size_t i = 0; is_time && i < c->inputs_count && filter_time_needs_end(value); i++)
		if (window_clock_add(&clock, &c->inputs[i].extent, &why) != KMETA_OK &&
		    c->inputs[i].origin == ORIGIN_PIPE)
			common_usage(c, "--time: %s", why.message);
	if ((is_list ? filter_add(c->filter, name, value, &clock, &why)
	             : filter_add_value(c->filter, name, bytes_of(value), &clock, &why)) !=
	    KMETA_OK)
		common_usage(c, "%s%s%s", why.code == KMETA_BAD_ARGUMENT ? "--" : "", why.message,
		             !strcmp(name, "partition") && strpbrk(value, "-/")
		                     ? "; for a partition of one topic, use --topic=TOPIC-N"
		                     : "");
	if (is_list && !strcmp(name, "offset") && may_have_thousands(value))
		common_note(c,
		            "--offset=%s is parsed as a list; remove the commas if you meant a "
		            "single offset",
		            value);
}

void filters_prepare(struct common *c)
{
	c->filter = common_allocated(c, kmeta_filter_new());
	/* Options have the same names as the filter's terms. */
	for (size_t i = 0; i < c->terms.count; i++)
		filters_add(c, c->terms.at[i].option->name, c->terms.at[i].value, true);
}

/* False: there is nothing to say. */
static bool say_unjudged(struct common *c)
{
	struct kmeta_buffer text = { 0 };
	const bool has_any = filter_put_unjudged(c->filter, &text);

	if (has_any) {
		common_note(
			c, "%s",
			*c->denial
				? "matching records may be missing: topic names are in a snapshot that could not be read"
				: buffer_string(&text));
		c->trouble |= *c->denial != '\0';
	}
	kmeta_buffer_release(&text);
	return has_any;
}

void filters_say_left_out(struct common *c)
{
	if (c->filter && !c->out.closed)
		say_unjudged(c);
}

bool filters_say_unsure(struct common *c)
{
	const struct filter_tally *tally = c->filter->tally;
	const bool quiet = c->quiet;
	bool is_unsure;

	/* --grep has searched every line. Most logs have a deleted topic, which only gets the usual note. */
	if (tally->has_snapshot && !kmeta_filter_needs_topics(c->filter) &&
	    filter_unjudged(c->filter) == tally->only_id)
		return false;
	if (c->inputs_count == 1 &&
	    nameless_are_others(c->filter, c->inputs->path, c->dialect, nullptr, nullptr))
		c->filter->tally->only_id = 0;
	c->quiet = false;
	is_unsure = say_unjudged(c);
	c->quiet = quiet;
	c->trouble |= is_unsure;
	return is_unsure;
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
