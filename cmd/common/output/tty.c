/* SPDX-License-Identifier: Apache-2.0 */
/* tty.c: decides how to print to a terminal: with a pager, and with lines wrapped at its width. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../command.h"
#include "core/print/line_parts.h"

static const struct command_option *own_option(const struct command *command, const char *name)
{
	for (size_t i = 0; i < command->options_count; i++)
		if (!strcmp(command->options[i].name, name))
			return &command->options[i];
	return NULL;
}

bool command_prints(const struct command *command)
{
	return own_option(command, "output");
}

bool command_writes(const struct command *command)
{
	return own_option(command, "out");
}

static bool prints_format(const struct common *c, const char *format)
{
	const struct command_option *output = own_option(c->command, "output");
	const int *number = output ? (const void *)((const char *)c + output->at) : NULL;

	return !strcmp(output ? output->words[*number].word : "text", format);
}

/* With --out=-, standard output is a log. */
static bool prints_bytes(const struct common *c)
{
	const struct command_option *out = own_option(c->command, "out");
	const char *path =
		out ? *(const char *const *)(const void *)((const char *)c + out->at) : NULL;

	return path && !strcmp(path, "-");
}

bool common_has_flag(const struct common *c, const char *name)
{
	const struct command_option *flag = own_option(c->command, name);

	return flag && flag->target == OPTION_FLAG &&
	       *((const bool *)(const void *)((const char *)c + flag->at));
}

/* The web viewer shows the output to people, but is no terminal. */
static bool wants_forms(void)
{
	const char *wanted = getenv("KMETA_FORMS");

	return isatty(STDOUT_FILENO) || (wanted && !strcmp(wanted, "1"));
}

void common_prepare_terminal(struct common *c)
{
	const bool is_fitted = prints_format(c, "text") && !prints_bytes(c) && !c->wide;
	const enum command_text text = c->command->text;

	c->out.has_colors = c->flags & KMETA_SHOW_COLOR;
	c->out.is_for_people = isatty(STDOUT_FILENO) ||
	                       (!c->prints_harmless && !prints_bytes(c) &&
	                        (prints_format(c, "text") || prints_format(c, "markdown") ||
	                         prints_format(c, "hash") || prints_format(c, "table")));
	if (command_prints(c->command) && wants_forms() &&
	    (is_fitted || (prints_format(c, "table") && !c->wide)))
		c->flags |= SHOW_FORMS;
	if (!command_prints(c->command) || !isatty(STDOUT_FILENO))
		return;
	if (!columns_open(&c->out.columns, c->flags & KMETA_SHOW_COLOR))
		return;
	/* "kubectl exec -t" makes a terminal without a size if its own output is redirected. */
	if (!c->no_pager && !common_is_following(c) && columns_terminal_has_size())
		pager_choose(&c->out.pager, is_fitted && text == TEXT_TABLE);
	c->out.width = is_fitted && text != TEXT_TABLE ? output_terminal_width(&c->out) : 0;
	c->out.has_records = c->out.width && text == TEXT_RECORDS;
	if (c->out.has_records)
		c->flags |= SHOW_MARKS;
}
