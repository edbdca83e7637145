/* SPDX-License-Identifier: Apache-2.0 */
/* help.c: prints --help for one table, as in kmeta topics --help. */
#include <stdio.h>

#include "../common/options/tables.h"
#include "core/base/buffer.h"
#include "sheet.h"

static const struct option_word table_formats[] = { { "table", "the default" },
	                                            { "csv", "all columns" },
	                                            { "json", "all columns, in \"rows\"" },
	                                            { "", NULL } };

static const struct option_text table_texts[] = {
	{ "wide", "show all columns, and do not wrap rows", NULL }, { NULL, NULL, NULL }
};

/* NULL: the options so far are not those of a table. */
static const struct named_table *chosen_table(const struct image *i)
{
	const enum kmeta_entity_kind kind = image_the_kind(i);
	char option[40] = "--checkpoints";

	if (!i->takes_names || (!i->checkpoints && !i->access && kind == KMETA_ENTITY_KINDS))
		return NULL;
	if (i->access)
		snprintf(option, sizeof(option), "--access");
	else if (!i->checkpoints)
		snprintf(option, sizeof(option), "--kind=%s", kmeta_entity_kind_name(kind));
	for (size_t n = 0; n < NAMED_TABLES; n++)
		if (!strcmp(named_tables[n].option, option))
			return &named_tables[n];
	return NULL;
}

static bool is_option_of_table(const struct image *i, const char *name)
{
	char word[40];

	snprintf(word, sizeof(word), " %s ", name);
	if (i->access && strstr(" host config partial ", word))
		return strcmp(name, "partial") != 0;
	return (i->kinds == 1u << KMETA_CONFIG && strstr(" all config ", word)) ||
	       strstr(" output limit sort columns no-headers ", word) ||
	       (!i->checkpoints && strstr(" from-log partial accept-unknown ", word)) ||
	       (i->kinds & (1u << KMETA_TOPIC | 1u << KMETA_PARTITION) &&
	        strstr(" leaderless under-replicated under-min-isr reassigning on-broker on-directory "
	               "without min-isr config topics-with-overrides exclude-internal ",
	               word));
}

static unsigned filters_of_table(const struct image *i)
{
	const unsigned of_both = 1u << KMETA_TOPIC | 1u << KMETA_PARTITION | 1u << KMETA_CONFIG;

	return FILTER_UNTIL |
	       (i->access || i->kinds & (of_both | 1u << KMETA_ACL)
	                ? FILTER_TOPIC | FILTER_NOT_TOPIC
	                : 0u) |
	       (i->kinds & (of_both | 1u << KMETA_BROKER) ? FILTER_BROKER : 0u);
}

static void put_table_about(struct kmeta_buffer *text, const struct image *i,
                            const struct named_table *table)
{
	struct image all = { .format = IMAGE_CSV };
	struct sheet s = { .i = &all };

	buffer_format(text, "Lists the %s.\n\n", table->rows);
	if (table->names)
		buffer_format(text, "NAME is %s. Globs are allowed.", table->names);
	else
		buffer_text(text,
		            "To compare the last two, run kmeta diff DIR@snapshot-1 DIR@snapshot.");
	sheet_choose(&s,
	             i->checkpoints ? &checkpoint_table
	             : i->access    ? &access_table
	                            : table_kind(image_the_kind(i)),
	             NULL);
	for (size_t c = 0; c < s.count; c++)
		buffer_format(text, "%s%s", c ? ", " : "\n\nColumns: ", s.columns[c]->name);
	buffer_add(text, ".", sizeof("."));
}

static void print_table_help(const struct image *i, const struct named_table *table)
{
	const struct command *image = i->common.command;
	struct command_option options[OPTIONS_LIMIT];
	struct kmeta_buffer about = { 0 };
	char name[40], examples[240];
	struct command command = {
		.name = name,
		.synopsis = table->names ? "[options] INPUT[@POINT] [NAME...]"
		                         : "[options] DIR[@POINT]",
		.notes =
			table->names
				? "The exit status is 0 on success, 1 if nothing matches, and 2 if the state could not be determined reliably. "
				  "See also kmeta help image."
				: "The exit status is 0 if all snapshots are intact, 1 if any is "
				  "corrupt or incomplete, and 2 if something could not be read.",
		.examples = examples,
		.common_options =
			" all host leaderless under-replicated config output limit sort columns ",
		.needs = image->needs,
		.own_group = "Which rows",
		.options = options,
		.filters = filters_of_table(i),
		.texts = table_texts
	};

	snprintf(name, sizeof(name), "kmeta %s", table->name);
	snprintf(examples, sizeof(examples), "  %s DIR\n  %s %s\n  %s -o csv DIR@14:16\n", name,
	         name, table->example, name);
	for (size_t n = 0; n < image->options_count; n++) {
		struct command_option option = image->options[n];

		if (!strcmp(option.name, "output"))
			option.words = table_formats;
		if (is_option_of_table(i, option.name))
			options[command.options_count++] = option;
	}
	put_table_about(&about, i, table);
	command.about = about.failed ? "" : about.at;
	command_print_help(&command, i->common.wants_short_help);
	kmeta_buffer_release(&about);
}

void image_print_help(const struct common *c)
{
	const struct image *i = (const struct image *)c;
	const struct named_table *table = chosen_table(i);

	if (table)
		print_table_help(i, table);
	else
		command_print_help(c->command, c->wants_short_help);
}
