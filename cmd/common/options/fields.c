/* SPDX-License-Identifier: Apache-2.0 */
/* fields.c: checks names of fields on the command line. */
#include <stdio.h>
#include <string.h>

#include "../output/absent.h"
#include "core/base/typed.h"
#include "core/select/field_names.h"

enum { NAME_ROOM = 64 };

void absent_check_fields(const struct common *c, const char *option, const char *list)
{
	struct kmeta_buffer text = { 0 };
	struct near near;

	for (struct kmeta_bytes rest = bytes_of(list ? list : ""), item;
	     typed_item(&rest, &item);) {
		char name[NAME_ROOM];

		snprintf(name, sizeof(name), "%.*s", BYTES_ARGS(item));
		near_begin(&near, name, strlen(name));
		if (field_name_is_known(name, KMETA_ENTITY_KINDS, &near))
			continue;
		near_put(&near, &text);
		common_usage(c, "--%s: unknown record field '%s'%.*s", option, name, (int)text.size,
		             text.at ? text.at : "");
	}
}
