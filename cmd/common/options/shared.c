/* SPDX-License-Identifier: Apache-2.0 */
/* shared.c: the options of all commands, and of all that have --output. */
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "../command.h"

static const char *last_known_release(void)
{
	size_t release = 0;

	while (kmeta_release_name(release + 1))
		release++;
	return kmeta_release_name(release);
}

static void take_dialect(struct common *c, const struct command_option *option, const char *value)
{
	struct kmeta_dialect dialect;

	(void)option;
	if (!kmeta_dialect_init(&dialect, value))
		common_usage(c, "unknown release '%s': use 2.8 to %s, or auto", value,
		             last_known_release());
	c->dialect = value;
}

/* Sets TZ too, so that times without a zone are parsed as UTC. */
static void take_utc(struct common *c, const struct command_option *option, const char *value)
{
	(void)option, (void)value;
	c->flags |= KMETA_SHOW_UTC;
	setenv("TZ", "UTC0", 1);
	tzset();
}

static const struct command_option printing_options[] = {
	{ .name = "json",
	  .group = GROUP_OUTPUT,
	  .help = "same as -o json",
	  .manual = "The same as `-o json`.",
	  .format = "json" },
	{ .name = "wide",
	  .group = GROUP_OUTPUT,
	  .help = "do not wrap or shorten lines on a terminal",
	  .manual = "Do not fit `text` output to the terminal width; see kmeta(7).",
	  TO_FLAG(struct common, wide) },
	{ .name = "no-pager",
	  .group = GROUP_OUTPUT,
	  .help = "do not use a pager",
	  .manual = "Do not use a pager; see kmeta(7).",
	  TO_FLAG(struct common, no_pager) },
};

static const struct command_option input_options[] = {
	{ .letter = 's',
	  .name = "snapshot",
	  .argument = "FILE",
	  .group = GROUP_KAFKA,
	  .help = "read this file, or a directory's newest snapshot",
	  .manual =
	          "Read this file, as in `kafka-metadata-shell`, or the newest snapshot of a directory.",
	  .target = OPTION_ADDRESS,
	  .value = "file" },
	{ .name = "directory",
	  .argument = "DIR",
	  .group = GROUP_KAFKA,
	  .help = "read this directory",
	  .manual = "Read this directory, as if it were an operand.",
	  .target = OPTION_ADDRESS,
	  .value = "directory" },
};

static const struct command_option bootstrap_options[] = {
	{ .name = "bootstrap-server",
	  .argument = "ADDRESS",
	  .group = GROUP_KAFKA,
	  .help = "broker to connect to (Kafka 3.9+)",
	  .manual = "Connect to the cluster through this broker. Requires Kafka 3.9 or later.",
	  .target = OPTION_HOST,
	  .value = "host and port" },
	{ .name = "bootstrap-controller",
	  .argument = "ADDRESS",
	  .group = GROUP_KAFKA,
	  .help = "controller to connect to",
	  .manual = "Connect to the quorum through this controller.",
	  .target = OPTION_HOST,
	  .value = "host and port" },
};

static const struct command_option host_options[] = {
	{ .name = "command-config",
	  .argument = "FILE",
	  .group = GROUP_READING,
	  .help = "client properties (TLS, SASL) for HOST:PORT",
	  .manual = "Read the TLS and SASL properties for a running cluster from this file, as "
	            "kmeta-fetch(1) does. Specify one file for all hosts, or repeat the option "
	            "for each host, in the same order as the hosts.",
	  TO_LIST(struct common, client_settings),
	  .value = "file" },
	{ .name = "timeout",
	  .argument = "TIME",
	  .group = GROUP_READING,
	  .help = "how long to wait for HOST:PORT (default: 10s)",
	  .manual = "How long to wait for the quorum leader. The default is 10s.",
	  TO_TEXT(struct common, timeout),
	  .value = "time" },
};

static const struct command_option shared_options[] = {
	{ .name = "dialect",
	  .argument = "RELEASE",
	  .group = GROUP_READING,
	  .help = "use this Kafka release's record layouts: 2.8, 3.2, ... (default: auto)",
	  .manual = "Use the record layouts of this Kafka release: {words}. `auto`, the default, "
	            "detects them from the log. See kmeta-dump(1).",
	  TO_FUNCTION(take_dialect),
	  .vocabulary = words_releases,
	  .value = "release" },
	{ .name = "color",
	  .argument = "WHEN",
	  .group = GROUP_OUTPUT,
	  .help = "use colors",
	  .manual = "`auto` (the default; uses color only on a terminal), `always` or `never`.",
	  TO_WORD(struct common, color),
	  .vocabulary = words_whens,
	  .value = "when" },
	{ .name = "utc",
	  .group = GROUP_OUTPUT,
	  .help = "use UTC instead of local time",
	  .manual = "Use UTC instead of local time, including for times in options and inputs.",
	  TO_FUNCTION(take_utc) },
	{ .name = "show-secrets",
	  .group = GROUP_OUTPUT,
	  .help = "print credentials and sensitive configs",
	  .manual = "Print credentials and the values of sensitive configs instead of "
	            "\"[hidden]\".",
	  TO_BITS(struct common, flags, KMETA_SHOW_SECRETS) },
	{ .name = "progress",
	  .argument = "WHEN",
	  .group = GROUP_OUTPUT,
	  .help = "show progress",
	  .manual = "When to show a progress bar on standard error: `always`, `never` or `auto`. "
	            "The bar appears after one second, and numbers each further pass over the "
	            "input. The default, `auto`, shows it if standard "
	            "error is a terminal and standard output is not.",
	  TO_WORD(struct common, show_progress),
	  .vocabulary = words_whens,
	  .value = "when" },
	{ .letter = 'q',
	  .name = "quiet",
	  .group = GROUP_OUTPUT,
	  .help = "print only errors on standard error",
	  .manual =
	          "Print only errors on standard error, and a warning if the start offset has expired.",
	  TO_FLAG(struct common, quiet) },
	{ .letter = 'h',
	  .name = "help",
	  .group = GROUP_GENERAL,
	  .help = "print this help; -h prints a short version",
	  .manual =
	          "`-h` prints the common options and three examples. `--help` prints all options.",
	  TO_FLAG(struct common, wants_help) },
	{ .letter = 'V',
	  .name = "version",
	  .group = GROUP_GENERAL,
	  .help = "print the version",
	  .manual = "Print the version.",
	  TO_FLAG(struct common, wants_version) },
};

const struct command_option *command_option_at(const struct command *command, size_t number)
{
	const size_t filters = (size_t)__builtin_popcount(command->filters);

	if (number < filters)
		return filters_option(command->filters, number);
	number -= filters;
	if (number < command->options_count)
		return &command->options[number];
	number -= command->options_count;
	if (command->needs || command->asks_hosts) {
		if (number < sizeof(host_options) / sizeof(host_options[0]))
			return &host_options[number];
		number -= sizeof(host_options) / sizeof(host_options[0]);
	}
	if (command->needs || command->asks_hosts || command->takes == TAKES_NO_PATH) {
		if (number < sizeof(bootstrap_options) / sizeof(bootstrap_options[0]))
			return &bootstrap_options[number];
		number -= sizeof(bootstrap_options) / sizeof(bootstrap_options[0]);
	}
	if (command_prints(command)) {
		if (number < sizeof(printing_options) / sizeof(printing_options[0]))
			return &printing_options[number];
		number -= sizeof(printing_options) / sizeof(printing_options[0]);
	}
	/* Beside --out, people could take them for the place to write to. */
	if (!command_writes(command)) {
		if (number < sizeof(input_options) / sizeof(input_options[0]))
			return &input_options[number];
		number -= sizeof(input_options) / sizeof(input_options[0]);
	}
	if (number < sizeof(shared_options) / sizeof(shared_options[0]))
		return &shared_options[number];
	return NULL;
}

struct option_text command_text(const struct command *command, const struct command_option *option)
{
	struct option_text text = { option->name, option->help, option->manual };

	for (const struct option_text *t = command->texts; t && t->name; t++) {
		if (strcmp(t->name, option->name) != 0)
			continue;
		text.help = t->help ? t->help : text.help;
		text.manual = t->manual ? t->manual : text.manual;
	}
	return text;
}

struct option_word option_word(const struct command_option *option, size_t number)
{
	static const struct option_word end;

	if (option->vocabulary)
		return option->vocabulary(number);
	return option->words ? option->words[number] : end;
}
