/* SPDX-License-Identifier: Apache-2.0 */
/* explain.c: explains what a finding or a problem means, and what to do. */
#include <stdio.h>
#include <string.h>

#include "../common/near.h"
#include "problems/rule.h"
#include "verify.h"

enum {
	WIDTH = 80,
	INDENT = 2,
	FINDINGS = KMETA_CODE_COUNT - 1,
	CODES = FINDINGS + KMETA_PROBLEM_COUNT
};

struct explanation {
	enum kmeta_severity severity;
	const char *name, *meaning, *cause, *advice;
};

/* The findings have the first numbers, and the problems of a state the rest. */
static struct explanation explanation_at(size_t number)
{
	const enum kmeta_code code = (enum kmeta_code)(number + 1);
	const enum kmeta_problem_code problem = (enum kmeta_problem_code)(number - FINDINGS);

	if (number < FINDINGS)
		return (struct explanation){ kmeta_code_severity(code), kmeta_code_name(code),
			                     kmeta_code_meaning(code), kmeta_code_cause(code),
			                     kmeta_code_advice(code) };
	return (struct explanation){ kmeta_problem_severity(problem), kmeta_problem_name(problem),
		                     kmeta_problem_meaning(problem), problem_rule(problem)->cause,
		                     problem_rule(problem)->advice };
}

struct option_word verify_codes(size_t number)
{
	struct option_word word = { .about = NULL };

	if (number >= CODES)
		return word;
	word.about = explanation_at(number).meaning;
	snprintf(word.word, sizeof(word.word), "%s", explanation_at(number).name);
	return word;
}

static bool is_explained(const struct verify *v, size_t number)
{
	return !strcmp(v->explain, explanation_at(number).name) ||
	       !strcmp(v->explain, number < FINDINGS ? "all" : "problems");
}

static _Noreturn void refuse_code(const struct common *c, const struct command_option *option,
                                  const char *name)
{
	struct kmeta_buffer nearest = { 0 };
	struct near near;

	near_begin(&near, name, strlen(name));
	for (size_t n = 0; n < CODES; n++)
		near_add(&near, explanation_at(n).name, strlen(explanation_at(n).name));
	near_put(&near, &nearest);
	kmeta_buffer_add(&nearest, "", 1);
	common_usage(c, "--%s: '%s' is not a finding, see --explain=all%s", option->name, name,
	             nearest.failed ? "" : nearest.at);
}

void verify_take_code(struct common *c, const struct command_option *option, const char *name)
{
	struct verify *v = (struct verify *)c;

	v->explain = name;
	for (size_t n = 0; n < CODES; n++)
		if (is_explained(v, n))
			return;
	refuse_code(c, option, name);
}

/* Appends a wrapped paragraph. */
static void put_paragraph(struct kmeta_buffer *out, const char *text)
{
	size_t column = 0;

	while (*text) {
		const size_t size = strcspn(text, " ");

		if (column && column + 1 + size > WIDTH) {
			kmeta_buffer_format(out, "\n");
			column = 0;
		}
		kmeta_buffer_format(out, "%*s%.*s", column ? 1 : INDENT, "", (int)size, text);
		column += (column ? 1 : INDENT) + size;
		text += size + (text[size] == ' ');
	}
	kmeta_buffer_format(out, "\n");
}

static void put_explanation(struct verify *v, struct explanation e)
{
	struct kmeta_buffer *out = &v->common.out.buffer;

	verify_put_color(v, "\x1b[1m");
	kmeta_buffer_format(out, "%s", e.name);
	verify_put_color(v, "\x1b[0m");
	kmeta_buffer_format(out, " (%s): %s\n", verify_severities[e.severity].word, e.meaning);
	put_paragraph(out, e.cause);
	kmeta_buffer_format(out, "What to do now:\n");
	put_paragraph(out, e.advice);
}

void verify_explain(struct verify *v)
{
	for (size_t n = 0, shown = 0; n < CODES; n++) {
		if (!is_explained(v, n))
			continue;
		verify_put(v, shown++ ? "\n" : "");
		put_explanation(v, explanation_at(n));
	}
}
