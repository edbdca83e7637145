/* SPDX-License-Identifier: Apache-2.0 */
/* usage.c: ends the process with a message. */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "../command.h"
#include "../memory_limit.h"
#include "cluster/state/settings.h"
#include "core/base/quote.h"

/* The shell has created the file already, and an empty script would succeed at every step. */
void common_fail_script(const struct common *c)
{
	if (c->owes_script && !isatty(STDOUT_FILENO))
		printf("#!/bin/sh\n"
		       "echo \"$0: %s failed, and generated no script. Correct the error that it reported, and run it again.%s\" >&2\n"
		       "exit 2\n",
		       c->command->name,
		       c->command->writes_records
		               ? " If an earlier run has succeeded, its script is " INSTALL_FILE
		                 " in its --out directory."
		               : "");
}

void common_give_up(const struct common *c)
{
	common_fail_script(c);
	exit(EXIT_TROUBLE);
}

void common_usage(const struct common *c, const char *format, ...)
{
	struct kmeta_buffer shown = { 0 };
	va_list arguments;
	char text[4096];

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	memory_limit_take_message(text);
	quote_terminal(&shown, bytes_of(text));
	output_hide_temporary(&c->out, &shown);
	fprintf(stderr, "%s: %.*s (%s --help)\n", c->out.command, (int)shown.size,
	        shown.at ? shown.at : "", c->out.command);
	kmeta_buffer_release(&shown);
	common_give_up(c);
}
