/* SPDX-License-Identifier: Apache-2.0 */
/* problems.c: kmeta-image --problems: prints the problems of a state, worst first. */
#include <string.h>

#include "../common/output/cause.h"
#include "cluster/problems/of_input.h"
#include "cluster/problems/since.h"
#include "cluster/state/partial.h"
#include "core/print/color.h"
#include "core/print/json_writer.h"
#include "image.h"

/* How many problems of one kind to print without --limit. */
enum { SHOWN = 20 };

static void put_colored(struct image *i, enum color color, const char *text)
{
	color_put(&i->common.out.buffer, i->common.flags, color);
	buffer_text(&i->common.out.buffer, text);
	color_put(&i->common.out.buffer, i->common.flags, COLOR_PLAIN);
}

static void put_severity(struct image *i, enum kmeta_severity severity)
{
	static const enum color colors[] = { COLOR_DIM, COLOR_YELLOW, COLOR_RED };

	put_colored(i, colors[severity], kmeta_severity_name(severity));
}

/* ---- text ---- */

/* Ends the list of one kind with the command for its first problem. */
static void end_group(struct image *i)
{
	struct kmeta_buffer *out = &i->common.out.buffer;

	if (i->group < 0)
		return;
	if (i->counts[i->group] > i->shown)
		kmeta_buffer_format(out, "  ... %zu more; use --limit=N to print N of each kind\n",
		                    i->counts[i->group] - i->shown);
	if (i->next.at && *i->next.at) {
		output_keep_whole(&i->common.out);
		kmeta_buffer_format(out, "  next: %s\n", i->next.at);
	}
	i->group = -1;
}

static void begin_group(struct image *i, const struct kmeta_problem *problem)
{
	struct kmeta_buffer *out = &i->common.out.buffer;

	kmeta_buffer_format(out, "\n");
	put_severity(i, problem_severity(problem));
	kmeta_buffer_format(out, " ");
	put_colored(i, COLOR_BOLD, kmeta_problem_name(problem->code));
	kmeta_buffer_format(out, ": %s\n", kmeta_problem_meaning(problem->code));
	buffer_set(&i->next, bytes_at(problem->command, strlen(problem->command) + 1));
	i->group = (int)problem->code;
	i->shown = 0;
}

static void put_since(struct image *i, const struct kmeta_problem *problem)
{
	struct kmeta_buffer *out = &i->common.out.buffer;

	if (problem->since_offset < 0)
		return;
	kmeta_buffer_format(out, "  since %s%lld", problem->since_before ? "before @" : "offset ",
	                    (long long)problem->since_offset);
	output_known_time(out, problem->since_time, i->common.flags);
}

static void put_text(struct image *i, const struct kmeta_problem *problem)
{
	struct kmeta_buffer *out = &i->common.out.buffer;

	if (i->group != (int)problem->code) {
		end_group(i);
		begin_group(i, problem);
	}
	kmeta_buffer_format(out, "  ");
	put_colored(i, COLOR_BOLD, problem->path[0] ? problem->path : "cluster");
	kmeta_buffer_format(out, "  %s", problem->message);
	put_since(i, problem);
	kmeta_buffer_format(out, "\n");
	i->shown++;
}

/* On a terminal, the command has a line of its own, so that the sentence can be wrapped. */
static void put_next_step(struct output *out, const struct kmeta_problem_cause *cause)
{
	struct kmeta_buffer step = { 0 };
	const char *between = out->width ? ":\n    " : ": ";

	kmeta_buffer_format(&step, "  next%s%s", *cause->next ? ": " : between, cause->next);
	kmeta_buffer_format(&step, "%s%s\n", *cause->next && *cause->command ? between : "",
	                    cause->command);
	output_steps(out, &step);
	kmeta_buffer_release(&step);
}

static void put_causes(struct image *i, const struct kmeta_causes *causes)
{
	struct kmeta_buffer *out = &i->common.out.buffer;
	const struct kmeta_problem_cause *cause;

	for (size_t n = 0, shown = 0; (cause = kmeta_causes_at(causes, n)); n++) {
		if (cause->severity < i->severity || !(cause = cause_in_text(cause)))
			continue;
		kmeta_buffer_format(out, "%s", shown++ ? "" : "\n");
		put_severity(i, cause->severity);
		kmeta_buffer_format(out, ": ");
		cause_put(out, cause, i->common.flags);
		kmeta_buffer_format(out, "\n");
		put_next_step(&i->common.out, cause);
	}
}

static void put_codes(struct image *i, const struct kmeta_causes *causes)
{
	const char *before = "\nto list the affected entities, use -v or --problems=";

	for (int code = 0; code < KMETA_PROBLEM_COUNT; code++) {
		if (!i->counts[code] || causes->severities[code] < i->severity)
			continue;
		kmeta_buffer_format(&i->common.out.buffer, "%s%s", before,
		                    kmeta_problem_name((enum kmeta_problem_code)code));
		before = ",";
	}
}

/* "2 errors, 1 warning, 0 notes" */
static void put_counts(struct image *i, const size_t of[])
{
	struct kmeta_buffer *out = &i->common.out.buffer;
	const bool any = of[KMETA_ERROR] || of[KMETA_WARNING] || of[KMETA_NOTE];

	kmeta_buffer_format(out, "%s",
	                    any                                       ? "\n"
	                    : kmeta_image_partial_from(i->state) >= 0 ? "no known problems: "
	                                                              : "no problems: ");
	buffer_format(out, "%s, %s, %s\n", form_count((int64_t)of[KMETA_ERROR], "error").at,
	              form_count((int64_t)of[KMETA_WARNING], "warning").at,
	              form_count((int64_t)of[KMETA_NOTE], "note").at);
}

/* A monitor that asks only for errors must not take "unknown" for "none". */
static bool may_hide_errors(const struct image *i, const struct kmeta_causes *causes)
{
	return causes->unknown_minimum && (!i->has_codes || i->codes[KMETA_PROBLEM_UNDER_MIN_ISR]);
}

static void put_moment(struct image *i)
{
	const struct kmeta_moment moment = kmeta_image_moment(i->state);
	struct kmeta_buffer *out = &i->common.out.buffer;
	const int64_t partial_from = kmeta_image_partial_from(i->state);
	const struct since *since = since_of(i->state);

	kmeta_buffer_format(out, "state %s", moment_text(moment).at);
	output_known_time(out, moment.timestamp, i->common.flags);
	if (partial_is_rewound(i->state))
		kmeta_buffer_format(out, ", partial");
	else if (partial_from >= 0)
		kmeta_buffer_format(out, ", partial (log starts @%lld)", (long long)partial_from);
	else if (since && since_begin(since).offset > 0)
		kmeta_buffer_format(out, ", history from @%lld",
		                    (long long)since_begin(since).offset);
	kmeta_buffer_format(out, "\n");
}

/* ---- JSON ---- */

static void put_problem_json(struct image *i, const struct kmeta_problem *problem)
{
	struct kmeta_buffer *out = &i->common.out.buffer;

	IN_JSON_LINE (out) {
		member_text(out, "severity", kmeta_severity_name(problem_severity(problem)));
		member_text(out, "code", kmeta_problem_name(problem->code));
		member_text_or_null(out, "entity", problem->path);
		member_known(out, problem->since_before ? "sinceBefore" : "since",
		             problem->since_offset);
		member_known(out, "sinceTimestamp", problem->since_time);
		member_text(out, "message", problem->message);
		member_text(out, "next", problem->command);
		member_text(out, "cause", kmeta_problem_cause_name(problem));
	}
}

static void put_json_summary(struct image *i, const size_t of[], const struct kmeta_causes *causes)
{
	struct kmeta_buffer *out = &i->common.out.buffer;
	const struct kmeta_moment moment = kmeta_image_moment(i->state);

	IN_JSON_LINE (out)
		IN_OBJECT (out, "summary") {
			member_number_or_null(out, "endOffset", moment_offset(moment));
			member_number(out, "timestamp", moment.timestamp);
			member_count(out, "errors", of[KMETA_ERROR]);
			member_count(out, "warnings", of[KMETA_WARNING]);
			member_count(out, "notes", of[KMETA_NOTE]);
			member_count(out, "unknownMinimum", causes->unknown_minimum);
			cause_put_counts_json(out, i->counts);
			causes_put_json(out, causes);
		}
}

/* ---- both formats ---- */

static bool is_chosen_problem(const struct image *i, size_t code, enum kmeta_severity severity)
{
	return severity >= i->severity && (!i->has_codes || i->codes[code]);
}

static bool put_problem(void *context, const struct kmeta_problem *problem)
{
	struct image *i = context;

	if (!is_chosen_problem(i, problem->code, problem_severity(problem)))
		return true;
	if (i->format == IMAGE_JSON)
		put_problem_json(i, problem);
	else
		put_text(i, problem);
	return output_drain(&i->common.out);
}

enum kmeta_status image_print_problems(struct image *i, struct kmeta_finding *why)
{
	const bool json = i->format == IMAGE_JSON;
	const bool lists = json || i->verbose || i->has_codes || i->limit >= 0;
	struct kmeta_causes *causes = NULL;
	const size_t limit = (uint64_t)i->limit < SIZE_MAX ? (size_t)i->limit : SIZE_MAX;
	const struct kmeta_problem_options options = {
		.size = sizeof(options),
		.most = i->limit > 0           ? limit
		        : json || i->has_codes ? 0
		                               : SHOWN,
		.address = i->common.address,
		.causes = &causes,
		.seen = lists && i->limit ? put_problem : NULL,
		.context = i,
		.all_counts = i->counts,
		.all_counts_length = KMETA_PROBLEM_COUNT,
	};
	const struct problems_input input = { .path = i->input->path, .state = i->state };
	size_t of[KMETA_ERROR + 1] = { 0 };
	enum kmeta_status status;

	i->group = -1;
	if (!json)
		put_moment(i);
	status = problems_of_input(&input, &options, why);
	if (status != KMETA_OK)
		return status;
	end_group(i);
	if (!lists) {
		put_causes(i, causes);
		put_codes(i, causes);
	}
	for (size_t code = 0; code < KMETA_PROBLEM_COUNT; code++) {
		of[causes->severities[code]] += i->counts[code];
		i->common.different |= i->strict && i->counts[code] &&
		                       is_chosen_problem(i, code, causes->severities[code]);
	}
	if (!json && may_hide_errors(i, causes))
		buffer_format(&i->common.out.buffer,
		              "\n%s " MAY_BE_BELOW_MINIMUM "; pass --config or --min-isr",
		              form_count((int64_t)causes->unknown_minimum, "partition").at);
	i->common.different |= i->strict && may_hide_errors(i, causes);
	if (json)
		put_json_summary(i, of, causes);
	else
		put_counts(i, of);
	kmeta_causes_free(causes);
	return KMETA_OK;
}
