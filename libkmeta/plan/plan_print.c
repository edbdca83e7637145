/* SPDX-License-Identifier: Apache-2.0 */
/* plan_print.c: prints a plan as text, and as JSON. */
#include "node/side_text.h"
#include "plan/plan.h"
#include "print/scalar.h"

/* ---- text ---- */

void plan_put_sentence(struct kmeta_buffer *out, const struct plan_step *step)
{
	buffer_add(out, step->before.at, step->before.size);
	buffer_text(out, step->before.size ? ", " : "");
	buffer_add(out, step->text.at, step->text.size);
}

static void put_indented(struct kmeta_buffer *out, const char *indent,
                         const struct kmeta_buffer *lines, size_t most)
{
	struct kmeta_bytes left = kmeta_buffer_bytes(lines), line;
	size_t count = 0;

	while (side_text_line(&left, &line))
		if (count++ < most) {
			buffer_text(out, indent);
			buffer_add(out, line.data, line.size);
			buffer_char(out, '\n');
		}
	if (count > most)
		buffer_format(out, "%s# and %zu more: -v shows all, and -o sh prints a script\n",
		              indent, count - most);
}

void plan_put_step(struct kmeta_buffer *out, const struct plan *p, size_t number, bool is_whole)
{
	enum { COMMANDS_SHOWN = 8 };
	const struct plan_step *step = &p->steps[number];
	const bool is_numbered = p->preface && *p->preface;
	const char *indent = is_numbered ? "     " : "    ";

	if (is_numbered)
		buffer_format(out, "  %zu. ", number + 1);
	else if (p->preface)
		buffer_text(out, "next: ");
	else if (!step->is_verdict)
		buffer_text(out, number ? "then: " : "first: ");
	plan_put_sentence(out, step);
	buffer_text(out, step->command.size || step->setting.size ? ":\n"
	                 : is_numbered                            ? ".\n"
	                                                          : "\n");
	put_indented(out, indent, &step->setting, SIZE_MAX);
	put_indented(out, indent, &step->command, is_whole ? SIZE_MAX : COMMANDS_SHOWN);
}

void plan_put_text(struct kmeta_buffer *out, const struct plan *p, bool is_whole)
{
	if (p->preface && *p->preface)
		buffer_format(out, "next: %s\n", p->preface);
	for (size_t n = 0; n < p->count; n++)
		plan_put_step(out, p, n, is_whole);
	out->failed |= plan_has_failed(p);
}

/* ---- JSON ---- */

static void put_step_member(struct kmeta_buffer *out, const char *key,
                            const struct kmeta_buffer *value)
{
	buffer_format(out, ",\"%s\":", key);
	if (value->size)
		scalar_string(out, kmeta_buffer_bytes(value));
	else
		buffer_text(out, "null");
}

static void put_step_nodes(struct kmeta_buffer *out, const struct node_set *nodes)
{
	for (size_t n = 0; n < node_set_count(nodes); n++)
		buffer_format(out, "%s%d", n ? "," : ",\"nodes\":[", node_set_ids(nodes)[n]);
	buffer_text(out, node_set_count(nodes) ? "]" : "");
}

void plan_put_json(struct kmeta_buffer *out, const struct plan *p)
{
	struct kmeta_buffer sentence = { 0 };

	buffer_char(out, '[');
	for (size_t n = 0; n < p->count; n++) {
		const struct plan_step *step = &p->steps[n];

		sentence.size = 0;
		plan_put_sentence(&sentence, step);
		buffer_text(out, n ? ",{\"text\":" : "{\"text\":");
		scalar_string(out, kmeta_buffer_bytes(&sentence));
		put_step_member(out, "command", &step->command);
		put_step_nodes(out, &step->nodes);
		if (step->before.size)
			put_step_member(out, "before", &step->before);
		if (step->setting.size)
			put_step_member(out, "setting", &step->setting);
		buffer_text(out, step->changes_files ? ",\"inScript\":true}" : "}");
	}
	buffer_char(out, ']');
	out->failed |= sentence.failed || plan_has_failed(p);
	kmeta_buffer_release(&sentence);
}
