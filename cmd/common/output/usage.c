/* SPDX-License-Identifier: Apache-2.0 */
/* usage.c: ends the process with a message. */
#include <stdio.h>
#include <stdlib.h>

#include "../command.h"
#include "../memory_limit.h"
#include "core/base/quote.h"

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
	exit(EXIT_TROUBLE);
}
