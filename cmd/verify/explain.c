/* SPDX-License-Identifier: Apache-2.0 */
/* explain.c: explains what a finding or a problem means, and what to do. */
#include <string.h>

#include "../common/output/plan_output.h"
#include "cluster/problems/rule.h"
#include "core/print/json_writer.h"
#include "repair/plan/advice.h"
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
	if (number >= CODES)
		return words_word(NULL, NULL);
	return words_word(explanation_at(number).name, explanation_at(number).meaning);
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
	common_usage(c, "--%s: unknown finding code '%s'; see --explain=all%s", option->name, name,
	             buffer_string(&nearest));
}

void verify_take_code(struct common *c, const struct command_option *option, const char *name)
{
	struct verify *v = (struct verify *)c;

	v->explain = name;
	for (size_t n = 0; n < CODES; n++)
		if (is_explained(v, n))
			return;
	/* No code has a blank or a capital letter. */
	if (!strpbrk(name, " E"))
		refuse_code(c, option, name);
}

/* ---- text ---- */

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

/* Returns the next row for a finding or a problem. NULL: there are no more. */
static const struct failure *next_failure(size_t number, size_t *row)
{
	const struct failure *failure;

	while ((failure = failure_at((*row)++)) && (size_t)failure->code != number + 1)
		continue;
	return failure;
}

static void put_kafka_words(struct kmeta_buffer *out, const char *words)
{
	for (; *words; words++)
		buffer_format(out, *words == '*' ? "..." : "%c", *words);
}

static void put_explanation(struct verify *v, size_t number)
{
	const struct explanation e = explanation_at(number);
	const struct failure *failure;
	struct kmeta_buffer *out = &v->common.out.buffer;

	color_put(&v->common.out.buffer, v->common.flags, COLOR_BOLD);
	kmeta_buffer_format(out, "%s", e.name);
	color_put(&v->common.out.buffer, v->common.flags, COLOR_PLAIN);
	kmeta_buffer_format(out, " (%s): %s\n", verify_severities[e.severity].word, e.meaning);
	put_paragraph(out, e.cause);
	kmeta_buffer_format(out, "What to do now:\n");
	put_paragraph(out, e.advice);
	for (size_t row = 0, shown = 0; (failure = next_failure(number, &row)); shown++) {
		buffer_text(out, shown ? "  " : "Kafka says:\n  ");
		put_kafka_words(out, failure->words);
		buffer_char(out, '\n');
	}
}

/* ---- JSON ---- */

static void put_failure_json(struct kmeta_buffer *out, const struct failure *failure)
{
	IN_OBJECT (out, NULL) {
		member_text(out, "words", failure->words);
		member_text(out, "releases", failure->releases);
		member_text(out, "cause", failure->cause);
		member_text(out, "cure", failure->cure);
		member_text(out, "area", area_facts(failure->area)->name);
		if (failure->with)
			member_text(out, "with", failure->with);
	}
}

/* "only" may be NULL. */
static void put_explanation_json(struct kmeta_buffer *out, size_t number,
                                 const struct failure *only)
{
	const struct explanation e = explanation_at(number);
	const struct failure *failure;

	IN_JSON_LINE (out) {
		member_text(out, "code", e.name);
		member_text(out, "severity", kmeta_severity_name(e.severity));
		member_text(out, "meaning", e.meaning);
		member_text(out, "cause", e.cause);
		member_text(out, "advice", e.advice);
		IN_ARRAY (out, "kafkaSays")
			for (size_t row = 0; (failure = next_failure(number, &row));)
				if (!only || failure == only)
					put_failure_json(out, failure);
	}
}

/* ---- a line of Kafka ---- */

static void put_pasted_failure(struct verify *v, const struct server_output *o)
{
	const struct failure *failure = o->decisive->failure;
	struct kmeta_buffer *out = &v->common.out.buffer;
	const size_t start = out->size;
	struct plan plan = { 0 };

	if (v->format == VERIFY_JSON) {
		put_explanation_json(out, (size_t)failure->code - 1, failure);
		return;
	}
	buffer_format(out, "%s (%s)\n", failure->cause, kmeta_code_name(failure->code));
	put_paragraph(out, kmeta_code_cause(failure->code));
	buffer_char(out, '\n');
	plan_advise_on_output(&plan, o);
	output_wrap(&v->common.out, start, INDENT);
	for (size_t n = 0; n < plan.count; n++)
		output_step(&v->common.out, &plan, n, true);
	out->failed |= plan_has_failed(&plan);
	plan_release(&plan);
}

static void explain_line(struct verify *v)
{
	struct server_outputs all = { .is_pasted = true };
	struct kmeta_finding why;
	const enum kmeta_status status = server_outputs_take(&all, bytes_of(v->explain), &why);

	if (status == KMETA_FAILED) {
		common_report(&v->common, &why);
	} else if (status == KMETA_OK && all.at->decisive && all.at->decisive->failure) {
		put_pasted_failure(v, all.at);
	} else {
		const char *place = status == KMETA_OK && all.at->decisive
		                            ? area_facts(all.at->decisive->area)->place
		                            : NULL;

		common_note(&v->common,
		            "unrecognized or ambiguous message%s%s. Include the exception that "
		            "follows the message, or run kmeta on the whole log: kmeta server.log",
		            place ? "; it may be related to " : "", place ? place : "");
		v->common.different = true;
	}
	server_outputs_release(&all);
}

void verify_explain(struct verify *v)
{
	size_t shown = 0;

	for (size_t n = 0; n < CODES; n++) {
		if (!is_explained(v, n))
			continue;
		if (v->format == VERIFY_JSON) {
			put_explanation_json(&v->common.out.buffer, n, NULL);
		} else {
			buffer_text(&v->common.out.buffer, shown ? "\n" : "");
			put_explanation(v, n);
		}
		shown++;
	}
	if (!shown)
		explain_line(v);
}
