/* SPDX-License-Identifier: Apache-2.0 */
/* main.c: runs a command, from the command line to the exit status. */
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "command.h"
#include "core/base/quote.h"
#include "core/base/table.h"
#include "input/peek.h"
#include "memory_limit.h"
#include "sibling.h"
#include "signals.h"
#include "time_zone.h"

const struct command_operand common_operands[] = {
	{ .title = "segment, snapshot or directory", .many = true }, { .title = NULL }
};

static bool wants_color(const struct common *c)
{
	const char *none = getenv("NO_COLOR"), *terminal = getenv("TERM");
	const bool able = isatty(STDOUT_FILENO) && terminal && strcmp(terminal, "dumb") != 0 &&
	                  !(none && *none);

	return c->color == WHEN_ALWAYS || (c->color == WHEN_AUTO && able);
}

/* Shows no progress if the output goes to the same terminal. */
static bool wants_progress(const struct common *c)
{
	const bool fitting = isatty(STDERR_FILENO) && !isatty(STDOUT_FILENO) && !c->quiet;

	return c->show_progress == WHEN_ALWAYS || (c->show_progress == WHEN_AUTO && fitting);
}

static void load_schemas(const struct common *c)
{
	const char *path = c->schemas ? c->schemas : getenv("KMETA_SCHEMAS");
	struct kmeta_finding why;

	if (path && *path && kmeta_schemas_load(path, &why) != KMETA_OK)
		common_usage(c, "%s: %s", path, why.message);
}

/* A pipe cannot be read again, and no option can follow "--". */
static void keep_arguments(struct common *c, int argc, char **argv)
{
	for (int i = 1; i < argc; i++) {
		const size_t letters = strspn(argv[i], "-abcdefghijklmnopqrstuvwxyz");
		const size_t name = *argv[i] == '-' && argv[i][letters] == '=' ? letters + 1 : 0;

		if (!strcmp(argv[i] + name, "-") || !strcmp(argv[i], "--") ||
		    !strncmp(argv[i] + name, "/dev/", strlen("/dev/"))) {
			c->arguments.size = 0;
			return;
		}
		buffer_char(&c->arguments, ' ');
		buffer_add(&c->arguments, argv[i], name);
		quote_shell(&c->arguments, bytes_of(argv[i] + name));
	}
}

/* It reads the words itself, since an error in an earlier option ends the parsing. */
static bool asks_for_script(int argc, char **argv)
{
	for (int i = 1; i < argc; i++)
		if ((*argv[i] == '-' && argv[i][1] != '-' && text_ends_with(argv[i], "osh")) ||
		    !strcmp(argv[i], "--output=sh") ||
		    (!strcmp(argv[i], "sh") && *argv[i - 1] == '-' &&
		     (!strcmp(argv[i - 1], "--output") || text_ends_with(argv[i - 1], "o"))))
			return true;
	return false;
}

static void note_missing_zone(struct common *c)
{
	const char *zone = getenv("TZ");

	if (!time_zone_is_missing(zone))
		return;
	common_note(
		c,
		"cannot load the time zone '%s', so times are in UTC. Check its name, install tzdata, or set TZ to a rule such as EST5",
		zone);
	/* A kmeta-fetch that this command starts would repeat the note. */
	setenv("TZ", "UTC0", 1);
}

static void prepare_command(struct common *c, int argc, char **argv)
{
	const struct command *command = c->command;
	struct kmeta_finding why;
	bool is_harmless = true;
	const char *accepts = getenv("KMETA_ACCEPT_UNKNOWN");

	/* Among our own colours, one in the name of a file would pass. */
	for (int i = 1; i < argc; i++)
		is_harmless &= !strchr(argv[i], '\x1b');
	c->owes_script = command->prints_plan && asks_for_script(argc, argv);
	keep_arguments(c, argc, argv);
	restart_begin(c, argc, argv);
	command_parse(c, argc, argv);
	note_missing_zone(c);
	/* Before a start, no Kafka needs protection, and a failure would keep it down. */
	if (!common_has_flag(c, "before-start"))
		memory_limit_begin(c->out.command);
	if (common_is_following(c))
		sibling_require("--follow");
	common_fold_directories(c);
	if (is_harmless && wants_color(c))
		c->flags |= KMETA_SHOW_COLOR;
	if (command->most && c->typed_count > command->most)
		common_usage(c, "unexpected argument '%s'; %s", c->typed[command->most],
		             command->missing);
	if (c->typed_count < command->least && !(command->judges_settings && c->configs.count))
		common_usage(c, "%s", command->missing);
	c->accepts_unknown |= command->is_about_state && accepts && !strcmp(accepts, "1");
	if (command->takes_schemas)
		load_schemas(c);
	progress_begin(&c->progress, wants_progress(c), &c->out.pager.running);
	common_open_operands(c);
	if (peek_check_pipes(&why) != KMETA_OK)
		common_usage(c, "%s", why.message);
	restart_watch(c);
	if (command->check)
		command->check(c);
	common_prepare_terminal(c);
}

/* A state is complete before it is printed, so a later truncation cannot affect it. */
static void say_truncation(struct common *c)
{
	const struct kmeta_finding *truncation;

	/* Without further output, the answer stands if anything was printed, even a note. */
	if (c->out.buffer.size || !(c->restart.is_ruled_out || c->restart.notes.size))
		restart_if_changed(c);
	truncation = restart_harmful_truncation(c);
	if (!truncation || c->out.closed)
		return;
	common_warn(c, truncation->code,
	            "%s: %s; the output is incomplete, so run the command again", truncation->file,
	            truncation->message);
	c->trouble = true;
}

int common_main(struct common *c, int argc, char **argv)
{
	struct kmeta_finding why;
	enum kmeta_status status;

	/* Let writing to a closed pipe fail instead of killing the process. */
	signal(SIGPIPE, SIG_IGN);
	signals_catch_as_first_process();
	c->out.command = argc && text_starts_with(argv[0], SIBLING_TYPED) && !strchr(argv[0], '/')
	                         ? argv[0]
	                         : c->command->name;
	c->progress.command = c->out.command;
	if (argc == 2 && !strcmp(argv[1], "--print-table-of-options")) {
		command_print_table(c->command);
		return EXIT_CLEAN;
	}
	prepare_command(c, argc, argv);
	status = c->command->run(c, &why);
	if (status == KMETA_OK)
		status = peek_check_pipes(&why);
	for (size_t i = 0; i < c->inputs_count && status == KMETA_OK && !c->out.closed; i++)
		input_hold(c, &c->inputs[i], common_report, c);
	for (size_t i = 0; i < c->inputs_count && status == KMETA_OK && !c->trouble; i++)
		if ((status = extent_check(&c->inputs[i].extent, &why)) != KMETA_OK)
			why.file = c->inputs[i].path;
	say_truncation(c);
	filters_say_left_out(c);
	common_say_unknown(c);
	progress_hide(&c->progress);
	output_end(&c->out);
	if (status != KMETA_OK && !c->out.closed) {
		common_say(c, &why);
		c->trouble = true;
	}
	output_close(&c->out);
	c->trouble |= memory_limit_explain();
	if (c->trouble)
		common_fail_script(c);
	restart_release(c);
	common_release_operands(c);
	free(c->typed);
	free(c->parsed.at);
	if (c->pool)
		pool_release(c->pool);
	free(c->pool);
	free(c->terms.at);
	free(c->client_settings.at);
	kmeta_filter_free(c->filter);
	kmeta_buffer_release(&c->arguments);
	if (c->trouble || c->out.failed)
		return EXIT_TROUBLE;
	return c->different ? EXIT_DIFFERENT : EXIT_CLEAN;
}
