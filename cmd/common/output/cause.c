/* SPDX-License-Identifier: Apache-2.0 */
/* cause.c: prints the cause of problems, for every command that shows it. */
#include "cause.h"

#include "core/base/buffer.h"
#include "core/print/forms.h"
#include "core/print/json_writer.h"

void cause_put(struct kmeta_buffer *out, const struct kmeta_problem_cause *cause, unsigned flags)
{
	buffer_text(out, cause->message);
	if (cause->since_time >= 0)
		buffer_format(out, " (since %s)", form_time(cause->since_time, flags).at);
	if (*cause->effects)
		buffer_format(out, "%s %s", cause_is_brief(cause) ? ":" : ";", cause->effects);
}

static void put_cause_json(struct kmeta_buffer *out, const struct kmeta_problem_cause *cause)
{
	member_text(out, "severity", kmeta_severity_name(cause->severity));
	member_text(out, "cause", cause->name);
	member_text(out, "message", cause->message);
	member_text(out, "effects", cause->effects);
	member_text(out, "next", cause->next);
	member_text(out, "command", cause->command);
	member_known(out, "sinceTimestamp", cause->since_time);
	cause_put_counts_json(out, cause->counts);
}

void cause_put_counts_json(struct kmeta_buffer *out, const size_t *counts)
{
	IN_OBJECT (out, "problems")
		for (enum kmeta_problem_code code = 0; code < KMETA_PROBLEM_COUNT; code++)
			if (counts[code])
				member_count(out, kmeta_problem_name(code), counts[code]);
}

void causes_put_json(struct kmeta_buffer *out, const struct kmeta_causes *causes)
{
	if (causes) {
		member_known(out, "historyFrom", causes->watched_offset);
		member_known(out, "historyFromTimestamp",
		             causes->watched_offset > 0 ? causes->watched_time : -1);
	}
	IN_ARRAY (out, "causes")
		for (size_t n = 0; kmeta_causes_at(causes, n); n++)
			IN_OBJECT (out, NULL)
				put_cause_json(out, kmeta_causes_at(causes, n));
}
