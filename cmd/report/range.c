/* SPDX-License-Identifier: Apache-2.0 */
/* range.c: parses the options that choose a part of the log or events. */
#include <string.h>
#include <strings.h>

#include "core/base/typed.h"
#include "report.h"

/* Marks the causes in a list. */
static void take_causes(const struct common *c, const char *option, const char *list, bool *of)
{
	struct kmeta_bytes rest = bytes_of(list), item;

	if (!typed_item(&rest, &item))
		common_usage(c, "--%s requires an event", option);
	for (rest = bytes_of(list); typed_item(&rest, &item);) {
		const char *at = (const char *)item.data;
		const size_t size = item.size;
		struct kmeta_buffer text = { 0 };
		struct near near;
		bool found = false;

		near_begin(&near, at, size);
		for (int i = 0; i < KMETA_CAUSE_COUNT; i++) {
			const char *name = kmeta_cause_name((enum kmeta_cause)i);

			near_add(&near, name, strlen(name));
			if (strlen(name) == size && !strncasecmp(name, at, size))
				of[i] = found = true;
		}
		if (!found) {
			near_put(&near, &text);
			common_usage(c, "--%s: unknown event '%.*s'%.*s", option, (int)size, at,
			             (int)text.size, text.at ? text.at : "");
		}
	}
}

static void choose_causes(struct report *r)
{
	bool only[KMETA_CAUSE_COUNT] = { false }, ignored[KMETA_CAUSE_COUNT] = { false };

	if (r->only_text)
		take_causes(&r->common, "only", r->only_text, only);
	if (r->ignore_text)
		take_causes(&r->common, "ignore", r->ignore_text, ignored);
	for (int i = 0; i < KMETA_CAUSE_COUNT; i++)
		r->only[i] = (!r->only_text || only[i]) && !ignored[i];
}

void report_take_range(struct report *r)
{
	struct common *c = &r->common;
	const char *offsets = r->offset_text;

	choose_causes(r);
	if (r->time_text)
		filters_add(c, "time", r->time_text, false);
	if (!offsets)
		return;
	/* 100,200 would be one number, but is a list for kmeta-dump. */
	if (strpbrk(offsets, strstr(offsets, "..") ? "-" : "-,"))
		common_usage(c, "--offset: invalid range '%s'; expected A..B, A.. or ..B", offsets);
	filters_add(c, "offset", offsets, false);
}

enum kmeta_status report_resolve(struct report *r, struct kmeta_story_options *options,
                                 struct kmeta_finding *why)
{
	struct common *c = &r->common;
	struct input *in = r->log.best;
	const char *address = c->address;

	if (input_resolve(c, in, USE_RECORDS, why) != KMETA_OK)
		return KMETA_FAILED;
	c->address = address;
	/* What one of several nodes lacks may be in another, and their merged log reports its own gaps. */
	in->is_held = r->log.nodes_count > 1;
	window_take_range(&in->window);
	if (r->time_text && window_place_until(&in->window, &in->extent, why) != KMETA_OK)
		return KMETA_FAILED;
	options->until = in->window.until;
	options->has_from = c->since || in->window.since.kind != KMETA_POINT_START;
	options->from = window_state_before(&in->window, &in->extent);
	return KMETA_OK;
}
