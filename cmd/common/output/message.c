/* SPDX-License-Identifier: Apache-2.0 */
/* message.c: prints messages on standard error. */
#include "../command.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "../memory_limit.h"
#include "cluster/state/image.h"
#include "core/base/denied.h"
#include "core/base/directory.h"
#include "core/base/quote.h"
#include "core/select/learn_names.h"

/* Prints a line with a newline. */
static void say_line(struct common *c, struct kmeta_buffer *line, enum kmeta_severity severity)
{
	struct kmeta_buffer shown = { 0 };

	output_hide_temporary(&c->out, line);
	quote_terminal(&shown, kmeta_buffer_bytes(line));
	buffer_char(&shown, '\n');
	progress_hide(&c->progress);
	memory_limit_take_message(line->failed || shown.failed ? "out of memory"
	                                                       : buffer_string(line));
	output_keep_message(&c->out, kmeta_buffer_bytes(&shown), severity);
	if (line->failed || shown.failed)
		fprintf(stderr, "%s: out of memory\n", c->out.command);
	else if (restart_is_new_message(c, kmeta_buffer_bytes(&shown), severity == KMETA_NOTE))
		output_message(&c->out, kmeta_buffer_bytes(&shown));
	kmeta_buffer_release(&shown);
	kmeta_buffer_release(line);
}

static void put_code_name(struct kmeta_buffer *line, const char *name)
{
	const char *wanted = getenv("KMETA_CODES");

	if (wanted && *wanted)
		kmeta_buffer_format(line, " [%s]", name);
}

void common_put_code(struct kmeta_buffer *line, enum kmeta_code code)
{
	put_code_name(line, kmeta_code_name(code));
}

void common_put_finding(struct kmeta_buffer *line, const struct kmeta_finding *finding)
{
	if (finding->position >= 0)
		buffer_format(line, "byte %lld%s", (long long)finding->position,
		              finding->offset >= 0 ? " " : ": ");
	if (finding->offset >= 0)
		buffer_format(line, "(offset %lld): ", (long long)finding->offset);
	buffer_text(line, finding->message);
}

bool common_repeats_denial(struct common *c, const struct kmeta_finding *finding)
{
	const char *advice = denied_advice(finding);
	const bool repeats = advice && !strcmp(advice, c->denial);

	if (advice)
		snprintf(c->denial, sizeof(c->denial), "%s", advice);
	return repeats;
}

void common_say(struct common *c, const struct kmeta_finding *found)
{
	char text[PATH_MAX];
	const struct kmeta_finding located = text_locate(found, text), *finding = &located;
	const char *file = finding->file ? finding->file : c->address;
	struct kmeta_buffer line = { 0 };

	/* A command may do without a file, but a failing disk must not go unnoticed. */
	c->different |= is_read_error(finding->system_error) && finding->position < 0;
	/* With --quiet, still print what changes the exit status, or withdraws records. */
	if (c->quiet && !is_read_error(finding->system_error) &&
	    kmeta_code_severity(finding->code) != KMETA_ERROR && !common_hides(finding->code) &&
	    !divergence_withdraws(finding))
		return;
	if (common_repeats_denial(c, finding))
		return;
	kmeta_buffer_format(&line, "%s: ", c->out.command);
	if (file)
		kmeta_buffer_format(&line, "%s: ", file);
	common_put_finding(&line, finding);
	common_put_code(&line, finding->code);
	say_line(c, &line, common_hides(finding->code) ? KMETA_ERROR : KMETA_WARNING);
}

void common_say_denied_names(struct common *c, struct names *names)
{
	struct kmeta_finding why;

	if (!names_are_denied(names, &why))
		return;
	common_say(c, &why);
	c->trouble |= is_read_error(why.system_error);
}

/* Unknown records of a newer release are no error, but could not be read either. */
bool common_hides(enum kmeta_code code)
{
	return kmeta_code_severity(code) == KMETA_ERROR || code == KMETA_UNKNOWN_RECORD ||
	       code == KMETA_UNKNOWN_VERSION || code == KMETA_LATER_VERSION;
}

/* Old bytes followed by new ones look corrupt. common_main() reports the truncation instead. */
static bool is_due_to_truncation(struct common *c, const struct kmeta_finding *finding)
{
	const struct kmeta_finding *truncation = &c->restart.truncation;

	if (!finding_cuts_log(finding->code))
		return false;
	restart_if_changed(c);
	return truncation->code != KMETA_SOUND && finding->file &&
	       text_starts_with(finding->file, truncation->file);
}

bool common_report(void *context, const struct kmeta_finding *finding)
{
	struct common *c = context;
	/* Who follows a log would not see a note at its end. */
	const bool is_counted = c->command->is_about_state ||
	                        (finding->code == KMETA_UNKNOWN_RECORD && !common_is_following(c));

	if (!is_due_to_truncation(c, finding) &&
	    (!is_counted || !unknown_count(&c->unknown, finding, 1)))
		common_say(c, finding);
	c->trouble |= common_hides(finding->code) &&
	              !(c->accepts_unknown && unknown_is_code(finding->code));
	return true;
}

static bool has_unknown_type(const struct unknown_tally *unknown)
{
	for (size_t kind = 0; kind < unknown->kinds.count; kind++)
		if (unknown->kinds.at[kind].code == KMETA_UNKNOWN_RECORD)
			return true;
	return false;
}

void common_say_unknown(struct common *c)
{
	struct kmeta_buffer kinds = { 0 };
	struct kmeta_finding all;

	if (!c->unknown.kinds.count)
		return;
	all = c->unknown.kinds.at[0];
	unknown_put(&kinds, &c->unknown);
	if (c->command->takes_schemas && has_unknown_type(&c->unknown))
		buffer_text(&kinds, "; use --schemas to decode them");
	snprintf(all.message, sizeof(all.message), UNKNOWN_WRITER ": %.*s", (int)kinds.size,
	         kinds.at);
	common_say(c, &all);
	kmeta_buffer_release(&kinds);
	findings_release(&c->unknown.kinds);
	c->unknown = (struct unknown_tally){ 0 };
}

[[gnu::format(printf, 3, 0)]] static void say_note(struct common *c, bool is_remark,
                                                   const char *format, va_list arguments)
{
	struct kmeta_buffer line = { 0 };

	if (c->quiet)
		return;
	buffer_format(&line, "%s: ", c->out.command);
	buffer_vformat(&line, format, arguments);
	if (is_remark)
		put_code_name(&line, "remark");
	say_line(c, &line, KMETA_NOTE);
}

void common_note(struct common *c, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	say_note(c, false, format, arguments);
	va_end(arguments);
}

void common_vremark(struct common *c, const char *format, va_list arguments)
{
	say_note(c, true, format, arguments);
}

void common_remark(struct common *c, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	common_vremark(c, format, arguments);
	va_end(arguments);
}

void common_warn(struct common *c, enum kmeta_code code, const char *format, ...)
{
	struct kmeta_buffer line = { 0 };
	va_list arguments;

	buffer_format(&line, "%s: warning: ", c->out.command);
	va_start(arguments, format);
	buffer_vformat(&line, format, arguments);
	va_end(arguments);
	common_put_code(&line, code);
	say_line(c, &line, KMETA_WARNING);
}

void common_note_unknown_tags(struct common *c, const struct kmeta_image *state,
                              const char *consequence)
{
	if (state->has_unknown_tags)
		common_note(c, "some records have unknown tagged fields (see kmeta dump): %s",
		            consequence);
}

void common_note_more(struct common *c, int64_t more)
{
	if (!more)
		return;
	/* The note follows what was shown. */
	output_flush(&c->out);
	common_note(c, "%lld more %s not shown", (long long)more, more == 1 ? "is" : "are");
}
