/* SPDX-License-Identifier: Apache-2.0 */
/* calls.c: pairs the entities of two states, and writes calls, comments and limits. */
#include <stdarg.h>
#include <stdio.h>

#include "cluster/alter/parts.h"
#include "cluster/state/setting_values.h"
#include "cluster/state/walk.h"
#include "core/base/chars.h"
#include "core/base/quote.h"

const char *const alter_tool_names[ALTER_TOOLS] = { [ALTER_TOPICS] = "kafka-topics",
	                                            [ALTER_CONFIGS] = "kafka-configs",
	                                            [ALTER_ACLS] = "kafka-acls" };

struct kmeta_bytes alter_keep(struct alter *a, struct kmeta_bytes text)
{
	const char *copy = text.size ? pool_text(&a->texts, text) : "";

	a->failed |= !copy;
	return copy ? bytes_at(copy, text.size) : bytes_of("");
}

struct kmeta_bytes alter_describe(struct alter *a, const struct kmeta_change *change)
{
	a->scratch.size = 0;
	kmeta_change_text(&a->scratch, NULL, change, NULL, 0);
	return alter_keep(a, kmeta_buffer_bytes(&a->scratch));
}

struct kmeta_bytes alter_path(struct alter *a, const struct kmeta_entity *entity)
{
	a->scratch.size = 0;
	kmeta_entity_path(&a->scratch, entity, 0);
	return alter_keep(a, kmeta_buffer_bytes(&a->scratch));
}

/* The key of a topic has its id too. */
static int pair_order(const struct kmeta_entity *x, const struct kmeta_entity *y)
{
	return x->kind == KMETA_TOPIC ? kmeta_bytes_compare(x->topic_name, y->topic_name)
	                              : kmeta_bytes_compare(x->key, y->key);
}

void alter_pairs(struct alter *a, enum kmeta_entity_kind kind, alter_seen *seen, void *context)
{
	enum kmeta_status of_from, of_to;
	struct kmeta_finding ignored;
	struct kmeta_walk *from = walk_begin(a->from, kind, KMETA_WALK_NEWEST, &of_from, &ignored);
	struct kmeta_walk *to = walk_begin(a->to, kind, KMETA_WALK_NEWEST, &of_to, &ignored);
	struct kmeta_entity before, after;
	bool has_before = walk_step(from, &before, &of_from, &ignored);
	bool has_after = walk_step(to, &after, &of_to, &ignored);

	while (!a->failed && of_from == KMETA_OK && of_to == KMETA_OK &&
	       (has_before || has_after)) {
		const int order = !has_before ? 1 : !has_after ? -1 : pair_order(&before, &after);
		const struct kmeta_change pair = { order <= 0 ? &before : NULL,
			                           order >= 0 ? &after : NULL };

		seen(a, &pair, context);
		if (order <= 0)
			has_before = walk_step(from, &before, &of_from, &ignored);
		if (order >= 0)
			has_after = walk_step(to, &after, &of_to, &ignored);
	}
	a->failed |= of_from != KMETA_OK || of_to != KMETA_OK;
	kmeta_walk_close(from);
	kmeta_walk_close(to);
}

struct kmeta_change alter_narrow(const struct alter *a, const struct kmeta_change *pair)
{
	return (struct kmeta_change){
		pair->before && alter_wants(a, pair->before) ? pair->before : NULL,
		pair->after && alter_wants(a, pair->after) ? pair->after : NULL
	};
}

bool alter_differs(const struct kmeta_change *pair)
{
	const struct kmeta_entity *before = pair->before, *after = pair->after;

	if (!before || !after)
		return before || after;
	return !kmeta_entity_same(before, after) &&
	       (after->kind != KMETA_CONFIG || before->unknown || after->unknown ||
	        !config_values_equal(alter_number(after, "resourceType"), alter_text(after, "name"),
	                             alter_text(before, "value"), alter_text(after, "value")));
}

void alter_limit(struct alter *a, struct kmeta_bytes what, const char *format, ...)
{
	char cause[200];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(cause, sizeof(cause), format, arguments);
	va_end(arguments);
	quote_terminal(&a->script->limits, what);
	buffer_format(&a->script->limits, ": %s\n", cause);
}

void alter_comment(struct alter *a, struct kmeta_bytes change)
{
	buffer_text(&a->calls, "\t# ");
	quote_terminal(&a->calls, change);
	buffer_char(&a->calls, '\n');
}

void alter_stage(struct alter *a)
{
	buffer_text(&a->calls, "\tstage\n");
}

void alter_call(struct alter *a, enum alter_tool tool, const char *words)
{
	a->uses[tool] = true;
	a->script->calls++;
	buffer_format(&a->calls, "\trun %s %s", alter_tool_names[tool], words);
}

/* Not every sh has $'\n', so the script has a variable for it. */
void alter_join(struct alter *a, struct kmeta_buffer *out, const char *lead,
                struct kmeta_bytes text)
{
	size_t start = 0;

	buffer_text(out, lead);
	for (size_t i = 0; i < text.size; i++) {
		a->needs_utf8 |= text.data[i] >= 0x80;
		if (text.data[i] != '\n')
			continue;
		quote_shell(out, (struct kmeta_bytes){ text.data + start, i - start });
		buffer_text(out, "\"$newline\"");
		start = i + 1;
	}
	quote_shell(out, (struct kmeta_bytes){ text.data + start, text.size - start });
}

void alter_word(struct alter *a, struct kmeta_buffer *out, const char *lead,
                struct kmeta_bytes text)
{
	buffer_char(out, ' ');
	alter_join(a, out, lead, text);
}

bool alter_is_word(struct kmeta_bytes text)
{
	bool is_word = text.size > 0;

	while (is_word && text.size)
		is_word = utf8_take(&text) > 0;
	return is_word;
}

bool alter_is_name(struct kmeta_bytes text)
{
	return text.size && bytes_have_only(text, NAME_CHARACTERS);
}
