/* SPDX-License-Identifier: Apache-2.0 */
/* field_names.c: checks the name of a record's field that a user has typed. */
#include "core/select/field_names.h"

#include <string.h>

/* Higher than any record type and version. */
enum { TYPES = 256, VERSIONS = 16 };

static bool type_has_field(bool control, int32_t type, const char *name, struct near *near)
{
	const struct kmeta_schema *schema;

	for (int32_t version = 0;
	     version < VERSIONS && (schema = kmeta_schema_find(control, type, version)); version++)
		for (size_t i = 0; i < schema->count; i++) {
			const char *field = schema->fields[i].name;

			if (!strcmp(field, name))
				return true;
			near_add(near, field, strlen(field));
		}
	return false;
}

bool field_name_is_known(const char *name, enum kmeta_entity_kind kind, struct near *near)
{
	for (int32_t type = 0; type < 2 * TYPES; type++) {
		const struct record_kind *about = record_kind(type >= TYPES, type % TYPES);

		if ((kind == KMETA_ENTITY_KINDS ||
		     (about && about->has_entity && about->entity == kind)) &&
		    type_has_field(type >= TYPES, type % TYPES, name, near))
			return true;
	}
	return false;
}
