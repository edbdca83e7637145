/* SPDX-License-Identifier: Apache-2.0 */
/* types.c: lists the types of records, and suggests types for a misspelled one. */
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "core/base/typed.h"
#include "core/record/kind.h"
#include "core/select/type_notes.h"
#include "dump.h"

enum { LISTED_NAME = 64 };

static void list_type(struct dump *d, bool control, int32_t type)
{
	const char *name = kmeta_type_name(control, type), *about = kmeta_type_about(control, type);
	struct kmeta_buffer *out = &d->common.out.buffer;

	if (!name)
		return;
	if (control)
		kmeta_buffer_format(out, " - ");
	else
		kmeta_buffer_format(out, "%2d ", type);
	kmeta_buffer_format(out, " %-28.*s  %s\n", (int)kind_type_size(name), name,
	                    about ? about : "");
}

void dump_list_types(struct dump *d)
{
	for (int control = 0; control < 2; control++)
		for (int32_t type = 0; type < kmeta_types_end(); type++)
			list_type(d, control, type);
}

static bool is_some_type(const char *text, size_t size)
{
	struct kmeta_filter *filter = kmeta_filter_new();
	struct kmeta_finding ignored; /* the caller suggests similar types */
	char word[LISTED_NAME];
	bool known = !filter;

	/* No type has a longer name. */
	if (filter && snprintf(word, sizeof(word), "%.*s", (int)size, text) < LISTED_NAME)
		known = kmeta_filter_add(filter, "type", word, (struct kmeta_clock){ 0 },
		                         &ignored) == KMETA_OK;
	kmeta_filter_free(filter);
	return known;
}

static bool is_type_name(const char *word)
{
	struct option_word type;

	for (size_t i = 0; *(type = words_types(i)).word; i++)
		if (!strcasecmp(type.word, word))
			return true;
	return false;
}

static _Noreturn void refuse_word(const struct dump *d, const struct command_option *option,
                                  const char *text, size_t size)
{
	struct kmeta_buffer nearest = { 0 };
	struct option_word word;
	struct near near;

	near_begin(&near, text, size);
	for (size_t i = 0; *(word = words_types(i)).word; i++)
		near_add(&near, word.word, strlen(word.word));
	for (size_t i = 0; *(word = words_kinds(i)).word; i++)
		if (!is_type_name(word.word))
			near_add(&near, word.word, strlen(word.word));
	near_put(&near, &nearest);
	common_usage(&d->common, "--%s: '%.*s' is not a known %s; see --type=list%s", option->name,
	             (int)size, text, option->value, buffer_string(&nearest));
}

void dump_refuse_type(const struct dump *d, const struct option_value *term)
{
	for (struct kmeta_bytes list = bytes_of(term->value), item; typed_item(&list, &item);)
		if (!is_some_type((const char *)item.data, item.size))
			refuse_word(d, term->option, (const char *)item.data, item.size);
}

void dump_note_types(struct dump *d)
{
	struct kmeta_buffer notes = { 0 };

	type_notes_put(&notes, d->unmet);
	for (struct kmeta_bytes rest = kmeta_buffer_bytes(&notes); rest.size;) {
		const struct kmeta_bytes line = bytes_take_until(&rest, '\n');

		common_note(&d->common, "%.*s", BYTES_ARGS(line));
	}
	kmeta_buffer_release(&notes);
}
