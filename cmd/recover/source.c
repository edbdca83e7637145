/* SPDX-License-Identifier: Apache-2.0 */
/* source.c: turns the command line into the source of a recovery. */

#include "../common/merging.h"
#include "core/base/quote.h"
#include "recover.h"

/* A point is one of the merged log, so it may be after the end of the disk that it is written at. */
static enum kmeta_status take_disk_point(struct recover *s, struct input *in,
                                         struct kmeta_finding *why)
{
	struct kmeta_point point;

	in->window.accepts_late = LATE_END_TIME;
	if ((s->common.inputs_count == 1 ? input_resolve(&s->common, in, USE_FILES, why)
	                                 : input_point(in, &point, why)) != KMETA_OK)
		return KMETA_FAILED;
	point = in->window.until;
	if (point.kind == KMETA_POINT_END)
		return KMETA_OK;
	if (s->asked.point.kind != KMETA_POINT_END &&
	    (s->asked.point.kind != point.kind || s->asked.point.value != point.value))
		return common_fault(why, KMETA_BAD_ARGUMENT, in->address,
		                    "the inputs are merged into one log, so append @POINT to "
		                    "only one input");
	s->asked.point = point;
	return KMETA_OK;
}

/* Reports problems while loading. The result may then be incomplete. */
static bool report_loading(void *context, const struct kmeta_finding *finding)
{
	struct recover *s = context;

	if (unknown_count(&s->common.unknown, finding, 1))
		return true;
	common_say(&s->common, finding);
	if (common_hides(finding->code))
		recovery_note_loss(&s->r);
	return true;
}

static void announce_reading(void *recover, const char *sentence)
{
	common_note(&((struct recover *)recover)->common, "%s", sentence);
}

static void watch_recovery(struct recover *s)
{
	s->asked.load.size = sizeof(s->asked.load);
	s->asked.load.dialect = s->common.dialect;
	s->asked.load.report = report_loading;
	s->asked.load.progress = common_progress;
	s->asked.load.context = s;
	s->asked.announce = announce_reading;
	s->asked.configs = &s->common.configs;
	s->asked.merging = common_merge_options(&s->common);
	s->asked.flags = s->common.flags & ~(unsigned)KMETA_SHOW_COLOR;
}

/* --keep-log cannot be combined with --keep-brokers, and the inputs that options name are operands too. */
static bool is_option_repeated(const struct command_option *option)
{
	static const char *const replaced[] = { "out",   "output",       "dry-run",
		                                "quiet", "keep-brokers", "keep-log" };

	for (size_t n = 0; n < sizeof(replaced) / sizeof(*replaced); n++)
		if (!strcmp(option->name, replaced[n]))
			return false;
	return !option->format && option->target != OPTION_ADDRESS && option->target != OPTION_HOST;
}

static void put_other_arguments(struct kmeta_buffer *out, const struct common *c)
{
	bool has_dash = false;

	FOR_EACH_IN (const struct option_value, at, &c->parsed) {
		has_dash |= !at->option && *at->value == '-';
		if (!at->option || !is_option_repeated(at->option))
			continue;
		buffer_format(out, " --%s", at->option->name);
		if (at->option->argument && at->value)
			quote_after(out, "=", bytes_of(at->value));
	}
	buffer_text(out, has_dash ? " --" : "");
	FOR_EACH_IN (const struct option_value, at, &c->parsed)
		if (!at->option)
			quote_after(out, " ", bytes_of(at->value));
}

/* The voters of the call may be those of another log, so each choice gets its own. */
static enum kmeta_status open_recovery(struct recover *s, struct kmeta_finding *why)
{
	struct kmeta_buffer command = { 0 };
	enum kmeta_status status;

	buffer_format(&command, "kmeta %s --out=", s->common.out.command + strlen("kmeta-"));
	names_put_word(&command, s->asked.out ? s->asked.out : "new");
	buffer_char(&command, '\0');
	status = command.failed ? finding_memory(why)
	                        : recovery_open(&s->r, s->common.paths, s->common.inputs_count,
	                                        command.at, why);
	kmeta_buffer_release(&command);
	if (status != KMETA_OK)
		common_print_choices(&s->common,
		                     s->asked.out_kind == OUT_STREAM ? PLAN_AS_TEXT : s->format,
		                     &s->r.result.plan, &s->r.result.text);
	return status;
}

enum kmeta_status recover_open(struct recover *s, struct kmeta_finding *why)
{
	watch_recovery(s);
	put_other_arguments(&s->asked.other_arguments, &s->common);
	s->asked.prints_script = s->format == PLAN_AS_SCRIPT;
	s->asked.point.kind = KMETA_POINT_END;
	for (size_t i = 0; i < s->common.inputs_count; i++)
		if (take_disk_point(s, &s->common.inputs[i], why) != KMETA_OK)
			return KMETA_FAILED;
	return open_recovery(s, why);
}
