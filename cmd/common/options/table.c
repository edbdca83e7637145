/* SPDX-License-Identifier: Apache-2.0 */
/* table.c: prints the table of options as JSON, for tools/generate. */
#include <stdio.h>

#include "../command.h"
#include "core/print/json_writer.h"

static void table_put_string(struct kmeta_buffer *out, const char *name, const char *text)
{
	if (text)
		member_text(out, name, text);
}

static void table_put_words(struct kmeta_buffer *out, const struct command_option *option)
{
	struct option_word word;

	if (!*option_word(option, 0).word)
		return;
	IN_ARRAY (out, "words")
		for (size_t i = 0; *(word = option_word(option, i)).word; i++)
			IN_ARRAY (out, NULL) {
				member_text(out, NULL, word.word);
				member_text(out, NULL, word.about ? word.about : "");
			}
}

static void put_option(struct kmeta_buffer *out, const struct command *command,
                       const struct command_option *option)
{
	const struct option_text text = command_text(command, option);
	const char letter[] = { option->letter, '\0' };

	member_text(out, "name", option->name);
	table_put_string(out, "letter", option->letter ? letter : NULL);
	table_put_string(out, option->is_optional ? "optionalArgument" : "argument",
	                 option->argument);
	table_put_string(out, "group", command_group_title(command, option->group));
	table_put_string(out, "help", text.help);
	table_put_string(out, "manual", text.manual);
	table_put_string(out, "value", option->value);
	table_put_words(out, option);
	member_if_true(out, "isList", option->is_list);
	member_if_true(out, "anyCase", option->any_case);
	member_if_true(out, "repeatable", option->target == OPTION_LIST && option->argument);
	table_put_string(out, "excludes", option->excludes);
}

static void put_operands(struct kmeta_buffer *out, const struct command_operand *operand)
{
	for (size_t i = 0; operand[i].title; i++) {
		const struct command_option words = { .vocabulary = operand[i].vocabulary };

		IN_OBJECT (out, NULL) {
			member_text(out, "title", operand[i].title);
			table_put_words(out, &words);
			member_if_true(out, "many", operand[i].many);
		}
	}
}

/* Each option has a line of its own. */
static void put_options(struct kmeta_buffer *out, const struct command *command)
{
	const struct command_option *option;

	for (size_t group = 0; group < OPTION_GROUPS; group++)
		for (size_t i = 0; (option = command_option_at(command, i)); i++)
			if (option->group == group) {
				buffer_char(member_key(out, NULL), '\n');
				IN_OBJECT (out, NULL)
					put_option(out, command, option);
			}
	buffer_char(out, '\n');
}

void command_print_table(const struct command *command)
{
	struct kmeta_buffer out = { 0 };

	IN_JSON_LINE (&out) {
		member_text(&out, "name", command->name);
		IN_ARRAY (&out, "operands")
			put_operands(&out, command->operands);
		IN_ARRAY (&out, "options")
			put_options(&out, command);
	}
	fwrite(out.at, 1, out.size, stdout);
	kmeta_buffer_release(&out);
}
