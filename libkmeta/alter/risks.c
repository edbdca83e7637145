/* SPDX-License-Identifier: Apache-2.0 */
/*
 * risks.c: decides whether a change of a setting can cost records. The brokers' files are not
 * in the log, so a value that comes from there may be the best before, and the worst after.
 */
#include <errno.h>
#include <stdlib.h>
#include <strings.h>

#include "base/chars.h"
#include "alter/parts.h"
#include "record/kind.h"
#include "state/settings.h"

enum keeping {
	KEEPS_BY_NUMBER, /* a larger one keeps more, a negative one all */
	KEEPS_IF_FALSE,
	KEEPS_IF_SAME
};

static const struct guarded {
	const char *of_topic, *of_broker; /* of_broker NULL: a topic without it has "false" */
	enum keeping keeping;
	const char *risk;
} guarded[] = {
	{ "retention.ms", "log.retention.ms", KEEPS_BY_NUMBER, "retention may get shorter" },
	{ "retention.bytes", "log.retention.bytes", KEEPS_BY_NUMBER, "retention may get smaller" },
	{ "local.retention.ms", "log.local.retention.ms", KEEPS_BY_NUMBER,
	  "local retention may get shorter" },
	{ "local.retention.bytes", "log.local.retention.bytes", KEEPS_BY_NUMBER,
	  "local retention may get smaller" },
	{ "delete.retention.ms", "log.cleaner.delete.retention.ms", KEEPS_BY_NUMBER,
	  "tombstones may go sooner" },
	{ "min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms", KEEPS_BY_NUMBER,
	  "compaction may begin sooner" },
	{ "max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms", KEEPS_BY_NUMBER,
	  "compaction may be forced sooner" },
	{ "cleanup.policy", "log.cleanup.policy", KEEPS_IF_SAME, "another cleanup policy" },
	{ "remote.storage.enable", NULL, KEEPS_IF_SAME,
	  "switching tiered storage may delete remote segments" },
	{ "remote.log.delete.on.disable", NULL, KEEPS_IF_FALSE, "remote segments may be deleted" },
	{ "unclean.leader.election.enable", "unclean.leader.election.enable", KEEPS_IF_FALSE,
	  "an unclean election may lose records" },
};

static const struct guarded *guarded_find(const struct alter_setting *s)
{
	for (size_t i = 0; i < sizeof(guarded) / sizeof(guarded[0]); i++) {
		const char *name = s->type == RESOURCE_TOPIC    ? guarded[i].of_topic
		                   : s->type == RESOURCE_BROKER ? guarded[i].of_broker
		                                                : NULL;

		if (name && bytes_are(s->name, name))
			return &guarded[i];
	}
	return NULL;
}

/* Returns what a resource without a value of its own has. Without "data": it is not in the log. */
static struct kmeta_bytes inherited(const struct alter *a, const struct kmeta_image *image,
                                    const struct alter_setting *s, const struct guarded *g)
{
	if (!g->of_broker)
		return bytes_of("false");
	if (!s->resource.size || (s->type == RESOURCE_TOPIC &&
	                          byte_set_has(&a->of_single_brokers, bytes_of(g->of_broker))))
		return (struct kmeta_bytes){ 0 };
	return image_setting(image, RESOURCE_BROKER, bytes_of(""), g->of_broker);
}

static bool is_spelled(struct kmeta_bytes value, const char *text)
{
	return value.size == strlen(text) &&
	       !strncasecmp((const char *)value.data, text, value.size);
}

/* Returns how much a value keeps, from 0 to INT64_MAX for all. */
static int64_t kept_by(struct kmeta_bytes value, enum keeping keeping, int64_t if_unknown)
{
	char text[24] = "", *end;
	long long number;

	value = value.data ? chars_trim(value) : value;
	if (!value.data || !value.size || value.size >= sizeof(text))
		return if_unknown;
	if (keeping == KEEPS_IF_FALSE)
		return is_spelled(value, "false")  ? INT64_MAX
		       : is_spelled(value, "true") ? 0
		                                   : if_unknown;
	memcpy(text, value.data, value.size);
	errno = 0;
	number = strtoll(text, &end, 10);
	return *end || errno ? if_unknown : number < 0 ? INT64_MAX : number;
}

static bool is_known_and_same(struct kmeta_bytes x, struct kmeta_bytes y)
{
	return x.data && y.data && !kmeta_bytes_compare(x, y);
}

static bool keeps_as_much(const struct guarded *g, struct kmeta_bytes before,
                          struct kmeta_bytes after)
{
	return g->keeping == KEEPS_IF_SAME
	               ? is_known_and_same(before, after)
	               : kept_by(after, g->keeping, 0) >= kept_by(before, g->keeping, INT64_MAX);
}

/* The change of a default may be skipped or left out, so both of its values count. */
const char *alter_risk(struct alter *a, const struct alter_setting *s)
{
	const struct guarded *g = guarded_find(s);
	struct kmeta_bytes now;

	if (!g)
		return NULL;
	now = inherited(a, a->from, s, g);
	if (s->after.data)
		return keeps_as_much(g, s->before.data ? s->before : now, s->after) ? NULL
		                                                                    : g->risk;
	return keeps_as_much(g, s->before, now) &&
	                       keeps_as_much(g, s->before, inherited(a, a->to, s, g))
	               ? NULL
	               : g->risk;
}

static bool loses_by(const struct alter *a, struct kmeta_bytes topic, const struct guarded *g)
{
	const struct alter_setting s = {
		.type = RESOURCE_TOPIC,
		.resource = topic,
		.before = image_setting(a->from, RESOURCE_TOPIC, topic, g->of_topic),
		.after = image_setting(a->to, RESOURCE_TOPIC, topic, g->of_topic)
	};

	if (!s.before.data && !s.after.data &&
	    (!g->of_broker || !byte_set_has(&a->changed_defaults, bytes_of(g->of_broker))))
		return false;
	return !is_known_and_same(s.before, s.after) &&
	       !keeps_as_much(g, s.before.data ? s.before : inherited(a, a->from, &s, g),
	                      s.after.data ? s.after : inherited(a, a->to, &s, g));
}

bool alter_may_cost_records(struct alter_comparison *c, struct kmeta_bytes topic)
{
	for (size_t i = 0; i < sizeof(guarded) / sizeof(guarded[0]); i++)
		if (loses_by(&c->a, topic, &guarded[i]))
			return true;
	return false;
}

bool alter_waits_for_default(struct alter *a, const struct alter_setting *s)
{
	const struct guarded *g = guarded_find(s);

	return g && g->of_broker && !s->after.data && s->resource.size &&
	       byte_set_has(&a->changed_defaults, bytes_of(g->of_broker));
}

void alter_note_default(struct alter *a, const struct kmeta_change *pair, void *context)
{
	const struct kmeta_entity *e = kmeta_change_entity(pair);

	(void)context;
	if (alter_number(e, "resourceType") != RESOURCE_BROKER)
		return;
	if (alter_text(e, "resourceName").size)
		byte_set_add(&a->of_single_brokers, alter_text(e, "name"));
	if (alter_differs(pair))
		byte_set_add(&a->changed_defaults, alter_text(e, "name"));
}
