/* SPDX-License-Identifier: Apache-2.0 */
/* plan_print.c: prints a plan as text, and as JSON. */
#include "core/print/json_writer.h"
#include "repair/plan/plan.h"

enum { COMMANDS_SHOWN = 3, RISKS_SHOWN = 3 };

/* ---- text ---- */

static void put_step_text(struct kmeta_buffer *out, const struct plan_step *step)
{
	buffer_add(out, step->before.at, step->before.size);
	buffer_text(out, step->before.size ? ", " : "");
	buffer_add(out, step->text.at, step->text.size);
}

static void put_step_cases(struct kmeta_buffer *out, const struct plan_step *step,
                           const char *before)
{
	for (struct kmeta_bytes left = kmeta_buffer_bytes(&step->cases), line;
	     side_text_line(&left, &line);)
		buffer_format(out, "%s%.*s", before, BYTES_ARGS(line));
}

void plan_put_sentence(struct kmeta_buffer *out, const struct plan_step *step)
{
	put_step_text(out, step);
	put_step_cases(out, step, ". ");
}

static void put_indented(struct kmeta_buffer *out, const struct kmeta_buffer *lines, size_t most)
{
	struct kmeta_bytes left = kmeta_buffer_bytes(lines), line;
	size_t count = 0;

	while (side_text_line(&left, &line))
		if (count++ < most) {
			buffer_text(out, "    ");
			buffer_add(out, line.data, line.size);
			buffer_char(out, '\n');
		}
	if (count > most)
		buffer_format(out, "    # and %zu more (use -v to show all)\n", count - most);
	out->failed |= lines->failed;
}

/* Returns the last step with changes. */
static size_t last_changing_step(const struct plan *p)
{
	return p->changes[p->changes_count - 1].step;
}

static size_t first_step_that_moves_aside(const struct plan *p)
{
	for (size_t i = 0; i < p->changes_count; i++)
		if (p->changes[i].verb == PLAN_ASIDE)
			return p->changes[i].step;
	return SIZE_MAX;
}

/* A plan with a preface is for several hosts. In any other, a cd would mislead the commands after it. */
static bool needs_script(const struct plan *p)
{
	bool is_long = !p->preface && p->changes_count &&
	               (p->changes_count > COMMANDS_SHOWN || p->places_count > 1);

	for (size_t n = 0; p->changes_count && n < p->count; n++)
		is_long |= p->steps[n].changes > COMMANDS_SHOWN ||
		           (!p->preface && n > p->changes->step && p->steps[n].command.size &&
		            bytes_find(kmeta_buffer_bytes(&p->steps[n].command), "kmeta "));
	return is_long && p->script_call.size;
}

static void put_step_commands(struct kmeta_buffer *out, const struct plan *p, size_t number,
                              bool is_short)
{
	buffer_append(out, &p->steps[number].variables);
	buffer_append(out, &p->steps[number].command);
	plan_put_changes(out, p, number, is_short);
}

void plan_put_step(struct kmeta_buffer *out, const struct plan *p, size_t number, bool is_whole)
{
	const struct plan_step *step = &p->steps[number];
	const size_t start = out->size;
	struct kmeta_buffer lines = { 0 };

	if (!step->is_verdict)
		buffer_text(out, number ? "then: " : "first: ");
	put_step_text(out, step);
	if (is_whole || !step->changes || !needs_script(p)) {
		if (number == first_step_that_moves_aside(p))
			buffer_format(out,
			              ". The commands below move files to " ASIDE_PREFIX
			              "%d, which Kafka ignores",
			              p->aside);
		put_step_commands(&lines, p, number, !is_whole);
	} else if (number == last_changing_step(p)) {
		buffer_text(
			out,
			". To make all the file changes, write them to a script, review it and run it");
		buffer_add(&lines, p->script_call.at, p->script_call.size);
		buffer_text(&lines, " >plan.sh\nsh plan.sh");
	}
	names_split_facts(out, start, step->is_verdict ? CLAUSE_ENDS : SENTENCE_ENDS);
	put_step_cases(out, step, "\n  - ");
	buffer_text(out, lines.size || step->setting.size ? ":\n" : "\n");
	put_indented(out, &step->setting, SIZE_MAX);
	put_indented(out, &lines,
	             is_whole || step->changes || step->variables.size || step->shows_all_commands
	                     ? SIZE_MAX
	                     : COMMANDS_SHOWN);
	kmeta_buffer_release(&lines);
}

/* A terminal shows no exit status. Each unreadable partition has a line, and many would hide the steps. */
void plan_put_reminder(struct kmeta_buffer *out, const struct plan *p)
{
	struct kmeta_bytes left = kmeta_buffer_bytes(&p->risks), line;

	buffer_append(out, &p->reminder);
	if (p->risks.size && p->checks_topics && !node_set_count(&p->partial))
		buffer_text(out,
		            "note: the check and the script refuse this result until you accept "
		            "its risks with " ACCEPT_RISKS "\n");
	for (int count = 0; count < RISKS_SHOWN && side_text_line(&left, &line); count++)
		buffer_format(out, "%.*s\n", BYTES_ARGS(line));
}

void plan_put_text(struct kmeta_buffer *out, const struct plan *p, bool is_whole)
{
	if (p->preface)
		buffer_format(out, "next: %s\n", p->preface);
	for (size_t n = 0; n < p->count; n++)
		plan_put_step(out, p, n, is_whole);
	plan_put_reminder(out, p);
	out->failed |= plan_has_failed(p);
}

/* ---- JSON ---- */

#define PLAN_NAME(constant, name) name,
static const char *const step_names[] = { PLAN_KINDS(PLAN_NAME) };

static void put_step_json(struct kmeta_buffer *out, const struct plan *p, size_t n)
{
	const struct plan_step *step = &p->steps[n];
	struct kmeta_buffer text = { 0 };

	plan_put_sentence(&text, step);
	member_bytes(out, "text", kmeta_buffer_bytes(&text));
	text.size = 0;
	put_step_commands(&text, p, n, false);
	if (text.size)
		member_bytes(out, "command", kmeta_buffer_bytes(&text));
	else
		member_null(out, "command");
	if (node_set_count(&step->nodes))
		member_ids(out, "nodes", node_set_ids(&step->nodes), node_set_count(&step->nodes));
	if (step->before.size)
		member_bytes(out, "before", kmeta_buffer_bytes(&step->before));
	if (step->setting.size)
		member_bytes(out, "setting", kmeta_buffer_bytes(&step->setting));
	member_text(out, "kind", step_names[step->kind]);
	member_json(out, NULL, kmeta_buffer_bytes(&step->details));
	member_if_true(out, "needsLeader", step->needs_leader);
	member_if_true(out, "inScript", step->changes);
	out->failed |= !buffer_close(&text);
}

void plan_put_json(struct kmeta_buffer *out, const struct plan *p)
{
	IN_ARRAY (out, "steps")
		for (size_t n = 0; n < p->count; n++)
			IN_OBJECT (out, NULL)
				put_step_json(out, p, n);
	out->failed |= plan_has_failed(p);
}
