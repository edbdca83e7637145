/* SPDX-License-Identifier: Apache-2.0 */
/* help.c: prints -h and --help, wrapped to the width of the terminal. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../command.h"
#include "../version.h"

enum { HELP_WIDTH = 80, HELP_COLUMN = 27 };

/* Prints text, wrapped and indented to a column. Ends with a newline. */
static void print_wrapped(const char *text, size_t indent)
{
	size_t column = indent;

	for (bool first = true; *text; first = false) {
		const size_t size = strcspn(text, " \n");
		const bool fits = column + !first + size <= HELP_WIDTH;

		if (!first && !fits) {
			printf("\n%*s", (int)indent, "");
			column = indent;
		} else if (!first && column > indent) {
			putchar(' ');
			column++;
		}
		printf("%.*s", (int)size, text);
		column += size;
		text += size;
		if (*text == '\n') {
			printf("\n%*s", (int)indent, "");
			column = indent;
		}
		text += *text != '\0';
	}
	putchar('\n');
}

const char *command_group_title(const struct command *command, enum option_group group)
{
	static const char *const titles[] = { [GROUP_READING] = "Reading",
		                              [GROUP_OUTPUT] = "Output",
		                              [GROUP_KAFKA] = "Compatibility with other tools",
		                              [GROUP_GENERAL] = "General" };

	return group == GROUP_OWN ? command->own_group : titles[group];
}

/* True if an earlier option has the same words, so that help need not list them again. */
static bool words_stand_before(const struct command *command, const struct command_option *option)
{
	for (size_t i = 0; command_option_at(command, i) != option; i++)
		if (command_option_at(command, i)->vocabulary == option->vocabulary)
			return true;
	return false;
}

/* Appends the possible words. Leaves out their meanings for lists, which would fill the screen. */
static void put_option_words(struct kmeta_buffer *text, const struct command_option *option)
{
	struct option_word word;

	for (size_t i = 0; *(word = option_word(option, i)).word; i++) {
		kmeta_buffer_format(text, "%s%s", i ? ", " : ": ", word.word);
		if (word.about && option->target == OPTION_WORD)
			kmeta_buffer_format(text, " (%s)", word.about);
	}
}

static void print_explained(const struct command *command, const struct command_option *option)
{
	struct kmeta_buffer text = { 0 };

	kmeta_buffer_format(&text, "%s", command_text(command, option).help);
	if (option->target == OPTION_WORD ||
	    (option->target == OPTION_SET && !words_stand_before(command, option)))
		put_option_words(&text, option);
	kmeta_buffer_add(&text, "", 1);
	if (!text.failed)
		print_wrapped(text.at, HELP_COLUMN);
	kmeta_buffer_release(&text);
}

static void print_option(const struct command *command, const struct command_option *option)
{
	char left[64];

	snprintf(left, sizeof(left), "  %c%c%s --%s%s%s%s", option->letter ? '-' : ' ',
	         option->letter ? option->letter : ' ', option->letter ? "," : " ", option->name,
	         option->is_optional ? "[="
	         : option->argument  ? "="
	                             : "",
	         option->argument ? option->argument : "", option->is_optional ? "]" : "");
	printf("%-*s", HELP_COLUMN, left);
	if (strlen(left) >= HELP_COLUMN)
		printf("\n%*s", HELP_COLUMN, "");
	print_explained(command, option);
}

static void print_group(const struct command *command, enum option_group group)
{
	const struct command_option *option;
	bool any = false;

	for (size_t i = 0; (option = command_option_at(command, i)); i++) {
		if (option->group != group)
			continue;
		if (!any)
			printf("\n%s:\n", command_group_title(command, group));
		any = true;
		print_option(command, option);
	}
}

static void print_short_help(const struct command *command)
{
	const struct command_option *option;
	char text[3 * HELP_WIDTH];

	snprintf(text, sizeof(text), "%.*s", (int)strcspn(command->about, "\n"), command->about);
	print_wrapped(text, 0);
	puts("\nCommon options (--help shows all):");
	for (size_t i = 0; (option = command_option_at(command, i)); i++) {
		snprintf(text, sizeof(text), " %s ", option->name);
		if (strstr(command->common_options, text))
			print_option(command, option);
	}
}

static void print_inputs(const struct command *command)
{
	puts("\n"
	     "INPUT is a log directory or one of its parents, __cluster_metadata-0, a\n"
	     "segment (.log), a snapshot (.checkpoint), a tar or zip archive of these, or a\n"
	     "text dump from kafka-dump-log or kmeta dump --json.");
	if (command->needs)
		puts("It can also be the HOST:PORT of a running cluster, or - for standard input.");
	if (command->needs || strstr(command->synopsis, "@POINT"))
		puts("INPUT@POINT selects a point in the log: @1500 (just before that offset), @14:05,\n"
		     "@2026-11-24T14:05:30Z, @-10m, @snapshot, @snapshot-1, @start or @end (default).");
}

static void print_full_help(const struct command *command)
{
	print_wrapped(command->about, 0);
	if (strstr(command->synopsis, "INPUT"))
		print_inputs(command);
	for (size_t group = 0; group < OPTION_GROUPS; group++)
		print_group(command, (enum option_group)group);
	putchar('\n');
	print_wrapped(command->notes, 0);
}

void command_print_help(const struct command *command, bool is_short)
{
	printf("usage: %s %s\n\n", command->name, command->synopsis);
	if (is_short)
		print_short_help(command);
	else
		print_full_help(command);
	printf("\nExamples:\n%s", command->examples);
}

void command_exit_after_help(const struct common *c)
{
	struct command as_typed = *c->command;

	as_typed.name = c->out.command;
	if (c->wants_version)
		version_print(c->command->name);
	else if (c->command->help)
		c->command->help(c);
	else
		command_print_help(&as_typed, c->wants_short_help);
	if ((fflush(stdout) == 0 && !ferror(stdout)) || errno == EPIPE)
		exit(EXIT_CLEAN);
	fprintf(stderr, "%s: cannot write: %s\n", c->out.command, strerror(errno));
	exit(EXIT_TROUBLE);
}
