/* SPDX-License-Identifier: Apache-2.0 */
/*
 * events_json.c: prints events as JSON, without printf(), since a long log has a million of them.
 */
#include "core/base/buffer.h"
#include "kmeta/events.h"

/* A literal, whose size the compiler knows. */
#define TEXT(out, literal) buffer_add(out, literal, sizeof(literal) - 1)

/* ,"KEY":NUMBER */
#define NUMBER(out, key, number)             \
	do {                                 \
		TEXT(out, ",\"" key "\":");  \
		buffer_integer(out, number); \
	} while (0)

static void put_effects(struct kmeta_buffer *out, const struct kmeta_effects *e)
{
	TEXT(out, ",\"effects\":{\"partitions\":");
	buffer_integer(out, e->partitions);
	NUMBER(out, "moved", e->moved);
	NUMBER(out, "lost", e->lost);
	NUMBER(out, "found", e->found);
	NUMBER(out, "unclean", e->unclean);
	NUMBER(out, "shrunk", e->shrunk);
	NUMBER(out, "grown", e->grown);
	TEXT(out, ",\"to\":{");
	for (size_t i = 0; i < e->to_count; i++) {
		buffer_label(out, i ? ",\"" : "\"", e->to[i].broker);
		TEXT(out, "\":");
		buffer_integer(out, e->to[i].leaders);
	}
	TEXT(out, "}");
	NUMBER(out, "toOthers", e->to_others);
	TEXT(out, "}");
}

void kmeta_event_json(struct kmeta_buffer *out, const struct kmeta_story_event *e)
{
	TEXT(out, "{\"event\":\"");
	buffer_text(out, kmeta_cause_name(e->cause));
	TEXT(out, "\",\"severity\":\"");
	buffer_text(out, kmeta_severity_name(e->severity));
	TEXT(out, "\"");
	NUMBER(out, "offset", e->first_offset);
	NUMBER(out, "lastOffset", e->last_offset);
	NUMBER(out, "records", e->records);
	NUMBER(out, "timestamp", e->first_time);
	NUMBER(out, "lastTimestamp", e->last_time);
	NUMBER(out, "epoch", e->epoch);
	if (e->broker >= 0)
		NUMBER(out, "broker", e->broker);
	TEXT(out, ",\"about\":");
	kmeta_string_json(out, e->about);
	TEXT(out, ",\"detail\":");
	if (*e->detail)
		kmeta_string_json(out, e->detail);
	else
		TEXT(out, "\"\""); /* as for most events */
	if (e->effects.partitions)
		put_effects(out, &e->effects);
	if (e->after >= 0) {
		NUMBER(out, "endsOffset", e->ends_offset);
		NUMBER(out, "after", e->after);
	}
	NUMBER(out, "leaderless", e->leaderless);
	NUMBER(out, "underReplicated", e->under_replicated);
	TEXT(out, "}");
}
