/* SPDX-License-Identifier: Apache-2.0 */
/* fields.c: checks names of fields on the command line. */
#include <stdio.h>
#include <string.h>

#include "../output/absent.h"
#include "core/base/typed.h"

/* Higher than any record type and version. */
enum { TYPES = 256, VERSIONS = 16, NAME_ROOM = 64 };

/* True if any record has a field of this name. Otherwise adds all names to the suggestions. */
static bool is_field(const char *name, struct near *near)
{
	const struct kmeta_schema *schema;

	for (int32_t type = 0; type < 2 * TYPES; type++)
		for (int32_t version = 0;
		     version < VERSIONS &&
		     (schema = kmeta_schema_find(type >= TYPES, type % TYPES, version)) != NULL;
		     version++)
			for (size_t i = 0; i < schema->count; i++) {
				const char *field = schema->fields[i].name;

				if (!strcmp(field, name))
					return true;
				near_add(near, field, strlen(field));
			}
	return false;
}

void absent_check_fields(const struct common *c, const char *option, const char *list)
{
	struct kmeta_buffer text = { 0 };
	struct near near;

	for (struct kmeta_bytes rest = bytes_of(list ? list : ""), item;
	     typed_item(&rest, &item);) {
		char name[NAME_ROOM];

		snprintf(name, sizeof(name), "%.*s", BYTES_ARGS(item));
		near_begin(&near, name, strlen(name));
		if (is_field(name, &near))
			continue;
		near_put(&near, &text);
		common_usage(c, "--%s: unknown record field '%s'%.*s", option, name, (int)text.size,
		             text.at ? text.at : "");
	}
}
